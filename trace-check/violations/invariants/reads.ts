/** Checks what a read has seen: ReadsAreFresh and ReadsAreApplied. */
import type { Call } from "../../read/handlers/call.ts";
import { entryJson, hasNoContent } from "../../read/handlers/entries.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import { type Answer, answerText } from "./answered-before.ts";
import type { Committed } from "./committed.ts";
import type { StateMachine } from "./state-machine.ts";
import { lineText, type Origin, Violation, valueText } from "./violation.ts";

/** What happens if a read lacks the command at an index. `call` is the line that shows this. */
type OnMissed = (index: number, call: Call) => void;

/** A read at an index that its state machine had not reached. */
interface EarlyRead {
  readonly answer: Answer;
  /** A command that the state machine lacked. */
  readonly index: number;
}

export class Reads {
  readonly #committed: Committed;
  /** By index, a read that lacks an entry whose command no line has logged yet. */
  readonly #missed = new Map<number, { readonly id: string; readonly onMissed: OnMissed }>();
  readonly #undecided: Undecided;
  /**
   * A cache: the last run of entries that were all logged without a command, and the last of them
   * for which that is a guess. The run is (after, last]. `doubtful` is 0 if none is a guess.
   */
  #emptyRun = { after: 0, last: 0, doubtful: 0 };
  /** By server, the highest read at an index that its state machine may not have reached. */
  readonly #early = new Map<string, Answer>();
  /** How many reads were served early before any line showed applying. */
  #doubtsBeforeApplying = 0;
  /** Whether a line has had a list of applied commands, or a lastApplied above 0. */
  #showsApplying = false;
  /**
   * The first read that is ahead of a lastApplied of 0. The program may never set that field, so
   * the read fails only once `#showsApplying` is true.
   */
  #readAtZero: EarlyRead | null = null;

  constructor(committed: Committed, undecided: Undecided) {
    this.#undecided = undecided;
    this.#committed = committed;
  }

  get size(): number {
    return this.#missed.size + this.#early.size;
  }

  /** Counts the reads as undecided that still wait for a line. Call it after the last line. */
  end(): void {
    for (const { id } of this.#missed.values()) this.#undecided.add(id);
    if (this.#showsApplying || this.#readAtZero !== null)
      this.#undecided.addMore(this.#doubtsBeforeApplying);
    this.#doubtsBeforeApplying = 0;
  }

  /** An entry that looked empty may turn out to be a client's write. */
  onAcknowledged(index: number): void {
    const { after, last, doubtful } = this.#emptyRun;
    if (after < index && index <= last) this.#emptyRun = { after: index, last, doubtful };
  }

  /**
   * Checks the read that lacks the entry at an index, now that a line logs its command.
   *
   * @throws Violation
   */
  onCommandLogged(index: number, call: Call): void {
    const missed = this.#missed.get(index);
    if (missed === undefined) return;
    this.#missed.delete(index);
    if (this.#committed.hasCommand(index)) missed.onMissed(index, call);
    else if (this.#committed.isDoubtful(index)) this.#undecided.add(missed.id);
  }

  /** Whether a read may lack a command that an answer has revealed. */
  mayBeBehind({ id, index }: Answer, before: Answer): boolean {
    return this.#lastPossibleCommand(id, index, before.index) !== null;
  }

  /**
   * Checks ReadsAreFresh. A read may be behind an earlier answer only by entries without a command.
   *
   * @param began the line that took the read
   * @param report gets the violation, which may come with a later line
   */
  requireFresh(
    answer: Answer,
    before: Answer,
    began: Origin,
    call: Call,
    report: (violation: Violation) => void,
  ): void {
    this.#requireEmpty(answer.id, answer.index, before.index, call, (index, later) => {
      const facts = `${answerText(before, later)} The read ${answer.id} began after that, on ${lineText(began, later)}. ${answerText(answer, later)} It lacks ${this.#entryText(index)}.`;
      report(new Violation("ReadsAreFresh", later, facts, [index, answer.index]));
    });
  }

  /**
   * Checks ReadsAreApplied: the state machine lacks no command up to the read's index. If the line
   * does not show how far it is, `takeLine` decides with the server's next lines.
   *
   * @param machine null for a witness
   * @throws Violation
   */
  requireApplied(answer: Answer, machine: StateMachine | null, call: Call): void {
    // `reach` is a generous estimate, and a read can fail only beyond it. `loggedReach` is the
    // least that the state machine has. Without lastApplied, a read of a command beyond that is
    // undecided.
    const reach = machine?.reachAfter(call) ?? 0;
    const { server, state } = call;
    if (machine !== null && state.lastApplied === undefined) {
      const least = machine.loggedReach;
      if (this.#lastPossibleCommand(answer.id, least, answer.index) !== null) this.#doubt(answer);
    }
    if (reach >= answer.index) return;
    if (machine === null || state.lastApplied !== undefined) {
      const why =
        machine === null
          ? `${server} is a witness, and has no commands.`
          : `Its lastApplied there is ${state.lastApplied}.`;
      this.#requireEmpty(answer.id, reach, answer.index, call, (index, later) => {
        if (machine === null || this.#showsApplying)
          throw this.#notApplied({ answer, index }, why, later);
        // The program may never set lastApplied. `takeLine` fails this read once a line logs
        // applying.
        this.#readAtZero ??= { answer, index };
        this.#doubt(answer);
      });
      return;
    }
    // The line does not say how far its state machine is. The server's next lines may say so.
    if (answer.index <= (this.#early.get(server)?.index ?? 0)) return;
    if (this.#lastPossibleCommand(answer.id, reach, answer.index) !== null)
      this.#early.set(server, answer);
  }

  /**
   * Compares a line with a read that its server served before its state machine was logged as
   * that far. The read fails if the state machine is still behind.
   *
   * @throws Violation
   */
  takeLine(call: Call, machine: StateMachine | null): void {
    this.#showsApplying ||= call.applied !== undefined || (call.state.lastApplied ?? 0) > 0;
    if (this.#showsApplying && this.#readAtZero !== null)
      throw this.#notApplied(this.#readAtZero, "Its lastApplied there is 0.", call);
    const early = this.#early.size === 0 ? undefined : this.#early.get(call.server);
    if (early === undefined || machine === null) return;
    const { lastApplied } = call.state;
    const reach = machine.reachAfter(call);
    const isListed = Boolean(call.applied?.length);
    // A restart or a snapshot may take the state machine back.
    const isReset = call.isRestart || call.received?.type === "InstallSnapshotRequest";
    // This line logs no position, so the read waits for a later one.
    if (!isReset && lastApplied === undefined && !isListed) return;
    this.#early.delete(call.server);
    if (isReset) return;
    // The commands of this list were applied after the read, so only the start of the list counts.
    const reachAtRead = isListed ? Math.min(machine.listedFrom, reach) : reach;
    const index = this.#lastPossibleCommand(early.id, reachAtRead, early.index);
    // An entry that no line has logged may be empty, so it cannot fail the read.
    if (index === null || hasNoContent(this.#committed.at(index))) return;
    const why = isListed
      ? "This line shows that it had not applied that far."
      : `Its lastApplied is still ${lastApplied}.`;
    throw this.#notApplied({ answer: early, index }, why, call);
  }

  /**
   * Counts a read as undecided, because its state machine may have been behind. A trace that never
   * shows applying claims nothing about that.
   */
  #doubt({ id }: Answer): void {
    if (this.#showsApplying) this.#undecided.add(id);
    else this.#doubtsBeforeApplying++;
  }

  /**
   * The last index in (after, last] that is not known to be empty; null if there is none. If one of
   * them only looks empty, the read `id` counts as undecided.
   */
  #lastPossibleCommand(id: string, after: number, last: number): number | null {
    const run = this.#emptyRun;
    let isDoubtful = false;
    for (let index = last; index > after; index--) {
      // All indexes that are left are in the cached run of empty entries.
      if (index <= run.last && run.after <= after) {
        isDoubtful ||= run.doubtful > after;
        break;
      }
      const entry = this.#committed.at(index);
      if (hasNoContent(entry) || this.#committed.hasCommand(index)) return index;
      isDoubtful ||= this.#committed.isDoubtful(index);
    }
    if (isDoubtful) this.#undecided.add(id);
    return null;
  }

  #notApplied({ answer, index }: EarlyRead, why: string, call: Call): Violation {
    const facts = `${answerText(answer, call)} ${why} The read lacks ${this.#entryText(index)}.`;
    return new Violation("ReadsAreApplied", call, facts, [index - 1, answer.index]);
  }

  #entryText(index: number): string {
    return `entry ${index}, ${valueText(entryJson(this.#committed.at(index)))}`;
  }

  /**
   * The entries in (after, last] must have no command. `onMissed` is called for one that has: now,
   * or when a later line logs it. A cached run of empty entries is not searched again.
   */
  #requireEmpty(id: string, after: number, last: number, call: Call, onMissed: OnMissed): void {
    const end = Math.min(last, this.#committed.lastPossible);
    const run = this.#emptyRun;
    const isInRun = run.after <= after && after <= run.last;
    let areAllLogged = true;
    let doubtful = isInRun && run.doubtful > after ? run.doubtful : 0;
    for (let index = end; index > (isInRun ? run.last : after); index--) {
      const entry = this.#committed.at(index);
      if (hasNoContent(entry)) {
        areAllLogged = false;
        // Only one read waits at an index. Another read is not checked later, so it is undecided.
        const first = this.#missed.get(index);
        if (first === undefined) this.#missed.set(index, { id, onMissed });
        else if (first.id !== id) this.#undecided.add(id);
      } else if (this.#committed.hasCommand(index)) {
        onMissed(index, call);
        return;
      } else if (index > doubtful && this.#committed.isDoubtful(index)) doubtful = index;
    }
    if (doubtful > 0) this.#undecided.add(id);
    // An entry that is not logged may still prove to be a command, so such a run is not cached.
    if (areAllLogged)
      this.#emptyRun = { after, last: isInRun ? Math.max(end, run.last) : end, doubtful };
  }
}
