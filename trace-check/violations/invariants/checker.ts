/**
 * The invariant check. It compares the logged values with each other, by the properties of
 * spec/checker/Outcome.tla. It knows no rule of Raft and nothing of the mapping to SafeRaft. So it finds
 * only harm that has already happened. No option turns it off.
 */

import type {
  Call,
  HandlerHeader,
  LoggedEntry,
  LoggedMessage,
  OtherMessage,
} from "../../read/handlers/call.ts";
import { hasNoContent, isInBatch } from "../../read/handlers/entries.ts";
import type { Indexing } from "../../read/handlers/indexing.ts";
import { Undecided } from "../../read/handlers/undecided.ts";
import { Answers } from "./answers.ts";
import type { KnownLog } from "./applied-list.ts";
import { Committed } from "./committed.ts";
import { Digests } from "./digests.ts";
import { Kept } from "./kept.ts";
import { LaterLeaders } from "./later-leaders.ts";
import { MissingLists } from "./missing-lists.ts";
import { ObservedLog } from "./observed-log.ts";
import { Sequences } from "./sequences.ts";
import type { SharedByMachines } from "./shared-lists.ts";
import { StateMachine } from "./state-machine.ts";
import { UndecidedEntries } from "./undecided-entries.ts";
import { lineText, type Origin, originOf, Violation } from "./violation.ts";

interface ServerRecord {
  readonly log: ObservedLog;
  /** Null for a witness, which has no commands. */
  readonly machine: StateMachine | null;
  /** The term that it leads if it is logged as leader; undefined if no line has logged one. */
  term: number | undefined;
}

/** A server's log, as the checker of its state machine reads it. */
class LogView implements KnownLog {
  readonly #log: ObservedLog;
  readonly #committed: Committed;
  readonly #indexing: Indexing;

  constructor(log: ObservedLog, committed: Committed, indexing: Indexing) {
    this.#log = log;
    this.#committed = committed;
    this.#indexing = indexing;
  }

  at(index: number): LoggedEntry {
    const logged = this.#log.at(index);
    const committed = this.#committed;
    const entry: LoggedEntry = committed.isOnlyAnswered(index)
      ? { ...logged, isPart: true }
      : logged;
    if (!hasNoContent(entry) && !this.splitsBatches) return entry;

    const other = committed.isLogged(index) ? committed.at(index) : committed.offered.find(index);
    // An answer names only one command of a batch.
    return other && (hasNoContent(entry) || isInBatch(other, entry.command ?? "")) ? other : entry;
  }

  get splitsBatches(): boolean {
    return this.#committed.offered.areSplit;
  }

  get lastCommand(): number {
    // A wrong snapshotIndex can put a line's entries at any index, and searches walk up to here.
    const { offered, lastPlausible } = this.#committed;
    const ownEnd = Math.min(Math.max(this.#log.end, offered.end), lastPlausible);
    return Math.max(this.#committed.lastCommand, ownEnd);
  }

  get shift(): number {
    return this.#indexing.shift;
  }
}

export class InvariantChecker {
  /**
   * The violations of the last line that a later line may still clear. `end` reports one that
   * stays.
   */
  readonly pendingViolations: Violation[] = [];
  readonly #witnesses: ReadonlySet<string>;
  readonly #indexing: Indexing;
  readonly #committed = new Committed();
  /** What the lists of applied commands are compared with. */
  readonly #known: Committed;
  readonly #answers: Answers;
  readonly #kept = new Kept();
  readonly #laterLeaders = new LaterLeaders(this.#committed);
  readonly #undecided: Undecided;
  readonly #servers = new Map<string, ServerRecord>();
  /** By term, the first line that showed a leader. */
  readonly #leaders = new Map<number, Origin>();
  readonly #digests = new Digests();
  readonly #shared: SharedByMachines = {
    committed: this.#committed,
    sequences: new Sequences(),
    listsLate: false,
    missingLists: new MissingLists(),
    gaps: new UndecidedEntries(this.#committed),
  };

  /**
   * @param undecided gets the requests that the order of the lines cannot decide
   * @param known what an earlier pass over the same lines has found to be committed
   */
  constructor(
    header: HandlerHeader,
    indexing: Indexing,
    undecided = new Undecided(),
    known?: Committed,
  ) {
    this.#known = known ?? this.#committed;
    const onPending = (violation: Violation) => this.pendingViolations.push(violation);
    this.#answers = new Answers(header, this.#committed, undecided, onPending);
    this.#undecided = undecided;
    this.#witnesses = new Set(header.witnesses);
    this.#indexing = indexing;
  }

  /**
   * Checks the next line. The lines of a server come in their order, and a receipt after its
   * sending.
   *
   * @param call with indexes from 1
   * @param isInTimeOrder whether the line numbers are the order of time
   * @param lacksSender whether the sender of its message has no lines, so that only receipts show it
   */
  take(call: Call, isInTimeOrder: boolean, lacksSender = false): Violation | null {
    try {
      if (lacksSender && call.received?.type === "AppendEntriesRequest")
        this.#requireOnlyLeader(call.received.term, call, call.received.from);
      this.#take(call, isInTimeOrder);
      return null;
    } catch (error) {
      if (error instanceof Violation) return error;
      throw error;
    }
  }

  /** Lines of a server are missing here. What they have shown as committed stays known. */
  forget(server: string): void {
    this.#servers.delete(server);
  }

  /** Checks an initial state. Its line has no place in the order of time. */
  takeInitial(call: Call): Violation | null {
    const isInTimeOrder = false;
    return this.take(call, isInTimeOrder);
  }

  /**
   * The first pending violation that no later line has cleared.
   *
   * @param isWaived whether an allowed rule was false
   */
  end({ isWaived } = { isWaived: false }): Violation | null {
    this.#answers.end();
    const write = this.#answers.lastWrite;
    if (write !== null && !this.#kept.isLogged(write, isWaived)) this.#undecided.add(write.id);
    const all = this.#answers.pendingViolations;
    if (this.#kept.violation !== null) all.push(this.#kept.violation);
    if (this.#digests.violation !== null) all.push(this.#digests.violation);
    all.push(...this.#shared.missingLists.violations);
    // If lists are logged later than lastApplied, the trace may have ended between the two.
    if (this.#shared.gaps.hasListed && !this.#shared.listsLate) {
      for (const { machine } of this.#servers.values())
        if (machine?.skipped) all.push(machine.skipped.violation);
    }
    // An initial state is not a call that could fail, and must not hide one that does.
    const ofCalls = all.filter(({ call }) => !call.isInitial);
    ofCalls.sort((a, b) => a.call.line - b.call.line);
    // If no rule was false, the proof of SafeRaft says that each leader has the committed entries.
    // Other harm goes first, because users expect it by its name.
    const lacking = isWaived ? this.#laterLeaders.violation : null;
    return ofCalls.find(({ lacksList }) => !lacksList) ?? lacking ?? ofCalls[0] ?? null;
  }

  /** Where a server's last list of applied commands most likely begins and ends. */
  findLikelyList(server: string): { readonly from: number; readonly upTo: number } {
    return this.#servers.get(server)?.machine?.likelyList ?? { from: 0, upTo: 0 };
  }

  /** The lowest index at which a server's lists of applied commands may end. */
  listedUpTo(server: string): number {
    return this.#servers.get(server)?.machine?.listedUpTo ?? 0;
  }

  /** The highest index after which the last of those lists may have begun. */
  listedFrom(server: string): number {
    return this.#servers.get(server)?.machine?.listedFrom ?? 0;
  }

  /** What the lines so far show at each committed index. */
  get committed(): Committed {
    return this.#committed;
  }

  /** Whether any line has had an applied command. */
  get hasLists(): boolean {
    return this.#shared.gaps.hasListed;
  }

  /** Whether a command was applied before a line had its entry, so that the two were not compared. */
  get hasAppliedBeforeLogged(): boolean {
    return this.#shared.gaps.hasLoggedLater;
  }

  /** Whether a rejected command may be among applied ones that no line ties to an entry. */
  get mayHideRejected(): boolean {
    return this.#answers.hasRejectedCommand && this.#shared.gaps.hasUnlogged;
  }

  /** Whether a list has come after the lastApplied that passed its commands. */
  get listsLate(): boolean {
    return this.#shared.listsLate;
  }

  /** How many requests, commands and indexes of clients are kept in memory. */
  get clientMemory(): number {
    return this.#answers.size;
  }

  /** How many entries a state machine may have skipped, although no line fails. */
  get undecidedEntries(): number {
    return this.#shared.gaps.count;
  }

  /**
   * Gives a line to each check. The requests come before the entries, because one call may accept a
   * command and commit it. The answers come last, because they rest on all the rest.
   *
   * @throws Violation
   */
  #take(call: Call, isInTimeOrder: boolean): void {
    const server = this.#servers.get(call.server) ?? this.#add(call.server);
    const { log, machine } = server;
    if (this.pendingViolations.length > 0) this.pendingViolations.length = 0;
    this.#takeState(server, call);
    this.#answers.takeRequests(call, isInTimeOrder);
    // The log of a server that joins later may have the command of an earlier request.
    if (call.isInitial && call.state.log && !this.#answers.hasRequests)
      this.#committed.initial.add(call.state.log);
    this.#committed.offered.take(call);
    log.take(call);
    this.#takeMessages(log, call);
    if (machine !== null) this.#takeApplied(machine, log, call);
    // Another server may only pass the leader's answer on, and still have old entries.
    if (call.answered?.length && this.#isLeader(call.server, server.term))
      for (const { index } of call.answered) log.decide(index ?? 0, call);
    this.#answers.takeAnswers(call, machine);
    const lost = this.#kept.take(call, this.#answers.lastWrite);
    if (lost !== null) this.pendingViolations.push(lost);
    const lacking = this.#laterLeaders.take(call, log);
    if (lacking !== null) this.pendingViolations.push(lacking);
  }

  /** Follows a server's term and role. */
  #takeState(server: ServerRecord, call: Call): void {
    const { currentTerm, role } = call.state;
    server.term = currentTerm ?? termByMessages(call, server.term);
    if (role === "Leader" && server.term !== undefined) this.#requireOnlyLeader(server.term, call);
  }

  /** Messages show committed entries. A sent request also shows a leader, and a part of its log. */
  #takeMessages(log: ObservedLog, call: Call): void {
    if (call.received !== null) this.#takeMessage(call.received, call);
    if (call.otherReceived) this.#takeOtherMessage(call.otherReceived, call);
    if (call.otherSent) for (const message of call.otherSent) this.#takeOtherMessage(message, call);
    for (const message of call.sent) {
      this.#takeMessage(message, call);
      if (message.type !== "AppendEntriesRequest") continue;
      // If the line has a role, `#takeState` goes by that, and a request does not count as leading.
      if (call.state.role === undefined) this.#requireOnlyLeader(message.term, call);
      log.takeSent(this.#hasContents(message) ? message : { ...message, entries: undefined }, call);
    }
  }

  /** Checks what a state machine got. Its server has then logged those entries as committed. */
  #takeApplied(machine: StateMachine, log: ObservedLog, call: Call): void {
    machine.take(call);
    const atZero = this.#digests.take(call);
    if (atZero !== null) this.pendingViolations.push(atZero);
    if (machine.unlisted?.call === call) this.pendingViolations.push(machine.unlisted);
    if (machine.skipped?.violation.call === call)
      this.pendingViolations.push(machine.skipped.violation);
    if (call.applied?.length && !call.isInitial) log.decide(machine.listedUpTo, call);
  }

  #isLeader(name: string, term: number | undefined): boolean {
    return term !== undefined && this.#leaders.get(term)?.server === name;
  }

  /** Creates the record of a server at its first line. */
  #add(name: string): ServerRecord {
    const log = new ObservedLog(this.#committed, !this.#witnesses.has(name));
    const view = new LogView(log, this.#known, this.#indexing);
    const machine = this.#witnesses.has(name) ? null : new StateMachine(view, this.#shared);
    const server = { log, machine, term: undefined };
    this.#servers.set(name, server);
    this.#kept.add(name, log);
    return server;
  }

  /**
   * Checks OneLeaderPerTerm for a line that shows a server as the leader of a term.
   *
   * @throws Violation
   */
  #requireOnlyLeader(term: number, call: Call, server = call.server): void {
    const first = this.#leaders.get(term);
    if (first === undefined) this.#leaders.set(term, { ...originOf(call), server });
    if (first === undefined || first.server === server) return;
    const facts = `${first.server} leads term ${term} (${lineText(first, call)}), and so does ${server}.`;
    throw new Violation("OneLeaderPerTerm", call, facts, [first.server, server]);
  }

  /** Of the entries in a message from or to a witness, only the terms count. */
  #hasContents({ from, to }: LoggedMessage): boolean {
    return this.#witnesses.size === 0 || !(this.#witnesses.has(to) || this.#witnesses.has(from));
  }

  /** A message of an unknown type may name one committed entry. */
  #takeOtherMessage({ commit, commitTerm }: OtherMessage, call: Call): void {
    if (!commit || !commitTerm) return;
    this.#committed.show(commit, { term: commitTerm }, "message", call);
  }

  /**
   * Gives `Committed` the entries that a message shows as committed: those up to leaderCommit, or
   * the last one of a snapshot.
   */
  #takeMessage(message: LoggedMessage, call: Call): void {
    const { prevLogIndex, entries, leaderCommit = 0 } = message;
    const index = message.lastIncludedIndex ?? message.commit;
    const term = message.lastIncludedTerm ?? message.commitTerm;
    // An index or a term of 0 names no entry.
    if (index && term) this.#committed.show(index, { term }, "message", call);
    if (prevLogIndex === undefined || entries === undefined) return;
    // Entries above leaderCommit may still be replaced, so they must not reach `Committed`.
    const count = Math.min(entries.length, leaderCommit - prevLogIndex);
    for (let offset = 0; offset < count; offset++) {
      const entry = entries[offset] as LoggedEntry;
      const logged = this.#hasContents(message) ? entry : { term: entry.term };
      this.#committed.show(prevLogIndex + 1 + offset, logged, "message", call);
    }
  }
}

/**
 * Infers the term of a line without currentTerm. A server can lead a term only after its own
 * election.
 */
function termByMessages({ received, sent, isRestart }: Call, before: number | undefined) {
  let term = isRestart ? undefined : before;
  // Only votes and its own requests count. Any other message may have the term of another leader,
  // and a line that still shows the old role would then break OneLeaderPerTerm.
  if (received?.voteGranted === true) term = Math.max(term ?? 0, received.term);
  for (const each of sent) if (each.type.endsWith("Request")) term = Math.max(term ?? 0, each.term);
  return term;
}
