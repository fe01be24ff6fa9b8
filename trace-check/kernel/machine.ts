/** A server's state machine. It applies the committed entries in their order, and each once. */

import type { Excuses, Origin } from "./assumptions/excuses.ts";
import type { Context, Entries } from "./entries.ts";
import { isSame } from "./read/json.ts";
import type { Mapping } from "./read/mapping.ts";
import type { Spec, Value } from "./spec.ts";
import { LASTING, reject } from "./verdict.ts";

/** A retry comes at most this many entries after the attempt before it. */
const MAX_RETRY_DISTANCE = 1000;

export class StateMachine {
  /** Whether a line has had a list `applied`. Only then must each command be in such a list. */
  logsApplied = false;
  /** Whether a list has had a command that an earlier lastApplied had passed. */
  listsLate = false;
  /** Whether a line has logged that it applied an entry. */
  hasApplied = false;
  /** The first command that a snapshot of its own server covers, and that it had not applied. */
  notInSnapshot: number | undefined;
  /** Its last lastApplied since it started. */
  #claimed = 0;
  /** It holds the entries up to this index. Undefined after a start, until a line logs it. */
  #position: number | undefined;
  /** The highest index that it may have on disk: applied, or in a snapshot before a restart. */
  #stored = 0;
  /** The snapshots that the server has received, and that it has not loaded. */
  readonly #snapshots = new Set<number>();
  /** The highest snapshot that the server has received since it started. */
  #lastSnapshot = 0;
  /** The highest index of a read that it has served since it started. */
  #served = 0;
  /** The first entry that it passed before the first list, and that is not known to be empty. */
  #unlisted: number | undefined;
  /** The highest snapshot that its server has received, or has logged. */
  #highestSnapshot = 0;
  /** Whether its server has restarted, and has logged no snapshotIndex since. */
  #isSnapshotUnknown = false;
  /** Missing lines may have taken it to any index up to here; -1 if it has shown one since. */
  #hiddenUpTo = -1;
  /** Lost lines may have applied so many commands, up to that index. */
  #lost = { commands: 0, upTo: 0, overflow() {} };
  /** The line that has last raised lastApplied. */
  #claimedAt: Origin | undefined;
  readonly #excuses: Excuses;
  readonly #server: number;
  readonly #spec: Spec;
  readonly #entries: Entries;
  readonly #mapping: Mapping;

  constructor(server: number, { spec, entries, reader }: Context) {
    this.#mapping = reader.mapping;
    this.#excuses = reader.excuses;
    this.#server = server;
    this.#spec = spec;
    this.#entries = entries;
  }

  /** An upper bound for the index that it holds now. Without lists `applied` there is none. */
  get limit(): number {
    if (!this.logsApplied) return Number.POSITIVE_INFINITY;
    return Math.max(this.#position ?? this.#stored, this.#lastSnapshot);
  }

  /**
   * It may begin with up to this many entries from before the trace.
   *
   * @param position where it begins, if a line logs that
   */
  beginWith(index: number, position?: number): void {
    this.#stored = index;
    this.#position = position;
    if (index > (position ?? index)) this.receiveSnapshot(index);
  }

  /** Whether lastApplied has passed a command that no list has had yet. */
  get isBehind(): boolean {
    return this.#claimed > (this.#position ?? this.#claimed);
  }

  /** Call it where no later list can follow. */
  requireListed(): void {
    if (this.isBehind) this.#skipTo(this.#claimed);
  }

  /** A crash or the end of the trace may cut off a list that comes late. */
  excuseUnlisted(): void {
    const isOwed = this.isBehind && this.#waitsForList(this.#position ?? 0, this.#claimed);
    if (isOwed) this.#excuses.addAt("cutOffApplied", this.#claimedAt);
  }

  restart(): void {
    this.#isSnapshotUnknown = true;
    if (!this.listsLate) this.requireListed();
    else this.excuseUnlisted();
    this.#claimed = 0;
    this.#stored = Math.max(this.#stored, this.#lastSnapshot);
    this.#position = undefined;
    this.#lastSnapshot = 0;
    this.#served = 0;
  }

  /**
   * Its server has run before its first line. The next index that it shows says where it is.
   *
   * @param offered the last entry in the requests that stand for those lines
   */
  loseTrack(offered: number): void {
    this.#position = undefined;
    this.#hiddenUpTo = Math.max(this.#spec.lastIndex(this.#server), offered);
    this.#stored = Math.max(this.#stored, Math.min(this.#hiddenUpTo, this.#spec.committed()));
    this.#isSnapshotUnknown = true;
  }

  /**
   * Some lines of its server are lost here. One of them may be a restart.
   *
   * @param commands how many those lines can have applied
   * @param snapshot the last entry that a snapshot in them can have had
   * @param overflow is called if its next applied index needs more commands
   */
  loseLines(commands: number, snapshot: number, overflow: () => void): void {
    const upTo = Math.max(this.#spec.lastIndex(this.#server), this.#spec.committed());
    this.#position = undefined;
    this.#hiddenUpTo = Math.max(this.#hiddenUpTo, snapshot);
    this.#lost = { commands: this.#lost.commands + commands, upTo, overflow };
    this.#isSnapshotUnknown = true;
  }

  receiveSnapshot(index: number): void {
    this.#snapshots.add(index);
    this.#highestSnapshot = Math.max(this.#highestSnapshot, index);
    this.#lastSnapshot = Math.max(this.#lastSnapshot, index);
  }

  /** A line logs snapshotIndex. The first after a restart may be from a call that was not logged. */
  keepSnapshot(index: number): void {
    if (this.#isSnapshotUnknown) this.#highestSnapshot = Math.max(this.#highestSnapshot, index);
    this.#isSnapshotUnknown = false;
    this.showSnapshot(index);
  }

  /** Its server keeps or sends a snapshot. Unless it has received that, this state machine made it. */
  showSnapshot(end: number): void {
    const known = Math.max(this.#stored, this.#claimed, this.#highestSnapshot);
    this.#highestSnapshot = Math.max(this.#highestSnapshot, end);
    if (end <= known) return;

    const last = Math.min(end, this.#spec.lastIndex(this.#server));
    for (let index = known + 1; index <= last && this.notInSnapshot === undefined; index++) {
      const entry = this.#spec.entry(this.#server, index);
      if (!this.#entries.contentOf(entry).firstLogged || this.#entries.isEmpty(entry)) continue;
      if (!this.#entries.listCommands(entry).every((it) => this.#isRetry(it, index)))
        this.notInSnapshot = index;
    }
  }

  /** It has served a read from the state after this index. No later line may log less. */
  serve(index: number): void {
    this.#served = Math.max(this.#served, index);
  }

  /** A line has a list `applied`, which may be empty. */
  noteAppliedList(): void {
    if (this.#unlisted !== undefined) {
      this.#position = this.#stored = this.#unlisted - 1;
      this.#unlisted = undefined;
    }
    this.logsApplied = true;
  }

  /**
   * It applies the entry at this index.
   *
   * @param values one for the entry, or the commands of a batch. Undefined if the line has none.
   */
  apply(index: number, values: readonly unknown[]): void {
    const [value] = values;
    this.hasApplied = true;
    this.#spec.take("Apply", this.#server, index);
    // An index without a command may stand for a snapshot that is restored.
    const isNext = this.#position === index - 1;
    if (value === undefined && !isNext && this.#snapshots.delete(index)) {
      this.#moveTo(index);
      return;
    }
    if (index <= (this.#position ?? 0)) this.#claimed = 0;
    this.listsLate ||= this.isBehind && index <= this.#claimed;
    this.#skipTo(index - 1);
    this.#requireServed(index - 1);
    const entry = this.#spec.entry(this.#server, index);
    const { command } = this.#entries.contentOf(entry).firstLogged ?? {};
    if (Array.isArray(command) && this.#takesParts(values, index))
      this.#entries.use(entry, index, "isApplied");
    else if (values.length > 1) reject(`the applied values are not the commands of entry ${index}`);
    else if (value === undefined) this.#entries.use(entry, index, "isApplied");
    else this.#entries.apply(value, entry, index);
    this.#moveTo(index);
  }

  /** Whether these are the commands of an entry, less some retries: `OneByOne` of Outcome.tla. */
  #takesParts(values: readonly unknown[], index: number): boolean {
    const entry = this.#spec.entry(this.#server, index);
    let count = 0;
    for (const command of this.#entries.listCommands(entry)) {
      if (values[count] !== undefined && isSame(values[count], command)) count++;
      else if (!this.#isRetry(command, index)) return false;
    }
    if (count === values.length) this.#entries.applyParts(values, entry, index);
    return count === values.length;
  }

  #isRetry(command: unknown, index: number): boolean {
    if (!this.#mapping.hasMark("serial", command)) return false;
    for (let before = index - 1; before >= Math.max(1, index - MAX_RETRY_DISTANCE); before--) {
      const earlier = this.#entries.listCommands(this.#spec.entry(this.#server, before));
      if (earlier.some((it) => isSame(it, command))) return true;
    }
    return false;
  }

  /** A line logs `lastApplied`. The lists may be in earlier lines, or in later ones. */
  reach(index: number): void {
    const position = this.#position ?? (this.#stored === 0 ? 0 : undefined);
    this.hasApplied ||= index > 0;
    const isRising = index >= this.#claimed;
    this.#requireServed(index);
    if (!isRising) this.requireListed();
    if (index > this.#claimed) this.#claimedAt = this.#excuses.mark();
    this.#claimed = index;
    if (index === this.#position) return;
    this.#spec.take("Apply", this.#server, index);
    if (
      this.logsApplied &&
      position !== undefined &&
      isRising &&
      this.#waitsForList(position, index)
    ) {
      this.#position = position;
      return;
    }
    this.#skipTo(index);
    this.#moveTo(index);
  }

  /** Whether only a list of commands can lie between its position and a lastApplied. */
  #waitsForList(position: number, lastApplied: number): boolean {
    for (let index = lastApplied; index !== position && !this.#snapshots.has(index); index--) {
      if (index === 0) return true;
      const entry = this.#spec.entry(this.#server, index);
      if (this.#entries.contentOf(entry).firstLogged && !this.#entries.isEmpty(entry))
        return !this.#entries.listCommands(entry).every((it) => this.#isRetry(it, index));
    }
    return false;
  }

  /**
   * It reaches this index without applying a logged entry. It starts from its position, its disk or
   * a snapshot, and skips the entries in between.
   */
  #skipTo(end: number): void {
    for (let index = end; !this.#mayHold(index); index--) {
      if (index === 0)
        reject(
          `the state machine goes back to entry ${end} without a restart or a snapshot`,
          LASTING,
        );
      const entry = this.#spec.entry(this.#server, index);
      const isEmpty = this.#entries.isEmpty(entry);
      if (this.#mayBeLost(entry, index)) continue;
      if (!this.logsApplied) {
        if (!isEmpty) this.#unlisted = Math.min(this.#unlisted ?? index, index);
      } else if (isEmpty || !this.#takesParts([], index)) this.#entries.skip(entry, index);
    }
  }

  /** Whether a lost line may have applied an entry. Each command uses up a line. */
  #mayBeLost(entry: Value, index: number): boolean {
    if (index > this.#lost.upTo) return false;
    const { firstLogged, isApplied } = this.#entries.contentOf(entry);
    const isCommand = firstLogged === undefined ? isApplied : !this.#entries.isEmpty(entry);
    const isRetry = this.#entries.listCommands(entry).every((it) => this.#isRetry(it, index));
    if (isCommand && !isRetry && this.#lost.commands-- <= 0) this.#lost.overflow();
    return true;
  }

  /** It holds only this many entries. No read that it has served may have needed more. */
  #requireServed(count: number): void {
    for (; this.#served > count; this.#served--)
      if (!this.#entries.isEmpty(this.#spec.entry(this.#server, this.#served)))
        reject(`a read was served before the state machine had entry ${this.#served}`);
  }

  /** Whether it may be at this index without a step. A snapshot serves only once. */
  #mayHold(index: number): boolean {
    const isThere = this.#position === undefined ? index <= this.#stored : index === this.#position;
    return isThere || index <= this.#hiddenUpTo || this.#snapshots.delete(index);
  }

  #moveTo(index: number): void {
    this.#hiddenUpTo = -1;
    if (index > this.#stored) this.#lost.commands = this.#lost.upTo = 0;
    this.#position = index;
    this.#stored = Math.max(this.#stored, index);
  }
}
