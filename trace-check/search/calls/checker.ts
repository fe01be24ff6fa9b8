/**
 * Checks the calls of one execution, one after the other. A call must pass three checks:
 * - search/safe-raft/ checks its conformance to SafeRaft.
 * - search/safe-clients/ checks its conformance to SafeClients.
 * - violations/invariants/ compares the logged values with each other: the invariant check.
 */

import { FormatError } from "../../../src/trace/error.ts";
import { noActions, type TraceAction } from "../../../src/trace/format.ts";
import { CausalOrder, type Wait } from "../../read/files/causal-order.ts";
import { atLine, HEADER_LINE, invalid } from "../../read/files/traces.ts";
import type { Call, HandlerHeader, LoggedMessage } from "../../read/handlers/call.ts";
import type { FromZero, Indexing } from "../../read/handlers/indexing.ts";
import type { LearnedEntries } from "../../read/handlers/learned-entries.ts";
import { isSameMessage } from "../../read/handlers/same-message.ts";
import { Undecided } from "../../read/handlers/undecided.ts";
import { InvariantChecker } from "../../violations/invariants/checker.ts";
import type { Violation } from "../../violations/invariants/violation.ts";
import { type BrokenPreVote, PreVoteWatch } from "../../violations/pre-votes.ts";
import { type ClientOptions, Clients } from "../safe-clients/clients.ts";
import { takeSteps } from "../safe-raft/call-steps.ts";
import { Cluster, type Server } from "../safe-raft/cluster.ts";
import { actionsOf, answersOf } from "../safe-raft/coverage.ts";
import { noteDifferences, type TakenCall } from "../safe-raft/differences.ts";
import { type Fault, LineFails, type NotEnabled } from "../safe-raft/faults.ts";
import { noteFields, noteGuesses } from "../safe-raft/guesses.ts";
import { isIdle } from "../safe-raft/idle-lines.ts";
import type { Sent } from "../safe-raft/inbox.ts";
import { sentAs } from "../safe-raft/matching.ts";
import { waitOf } from "../safe-raft/order.ts";
import { continueLeadership } from "../safe-raft/start-leader.ts";
import type { ServerView } from "../safe-raft/state.ts";
import { addAnswers, emptyRuleCounts, type RuleCounts } from "../steps/coverage.ts";
import { faultInAllowed } from "./allowable.ts";
import type { AssumedPast, LateSteps } from "./assumed-past.ts";
import { nameCase } from "./cases.ts";
import { type CheckedCall, History } from "./history.ts";

export interface AnswerCheckOptions extends ClientOptions {
  /** What reports call the execution. */
  readonly name: string;
  /** Another program's own format. */
  readonly from?: "etcd-raft" | undefined;
  /** Whether a safe difference from the paper fails. */
  readonly strict?: boolean | undefined;
  /** Rules that may be false, besides those of the header. */
  readonly allow?: readonly string[] | undefined;
  /**
   * The first string of its result is the rule that a report names. `--allow` takes that name too,
   * so the verdict depends on it. It is passed in because `diagnosis/` imports this folder.
   */
  readonly diagnose?: (checker: CallChecker, failure: Failure) => readonly [string, ...unknown[]];
  /** The safe designs that a failure fits. `--allow` takes their names too. */
  readonly listDesigns?: (checker: CallChecker, failure: Failure) => readonly string[];
  /** The types of messages that mean nothing, as the user has said by `TYPE=ignore`. */
  readonly ignoredTypes?: readonly string[];
  /** What the survey has learned from later lines. */
  readonly learned?: LearnedEntries | undefined;
  /** The numbering, if no empty log shows it. */
  readonly fromZero?: FromZero | undefined;
  /** What is assumed before the first line of a trace that begins late. */
  readonly past?: AssumedPast | undefined;
  /** Whether to keep the steps, for TLC. */
  readonly recordsSteps?: boolean;
  /** Whether to keep all calls, and not only the last ones. */
  readonly keepsCalls?: boolean;
  /** The rules whose results are counted. */
  readonly rules?: readonly string[] | null;
}

/** The first call that fails. The cluster keeps its state from just before the failing step. */
export interface Failure {
  readonly fault: Fault;
  readonly call: Call;
  readonly server: Server;
  readonly before: ServerView;
}

export class CallChecker {
  readonly name: string;
  readonly rules: RuleCounts | null;
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly past: AssumedPast | undefined;
  /** The invariant check. */
  readonly invariants: InvariantChecker;
  readonly undecided = new Undecided();
  readonly indexing: Indexing;
  readonly order: CausalOrder<Call>;
  readonly coverage = noActions();
  readonly initial: Call[] = [];
  /** By rule: the first call that breaks it. That changes no verdict. */
  readonly brokenPreVotes = new Map<string, BrokenPreVote & Pick<Call, "file" | "line">>();
  failure: Failure | null = null;
  calls = 0;
  /** The actions of Raft that the calls stand for. A call that stands for none counts as one. */
  events = 0;
  /** How many messages the calls had. */
  messages = 0;
  readonly #options: AnswerCheckOptions;
  readonly #lateSteps: LateSteps | undefined;
  readonly #history: History;
  readonly #preVotes: PreVoteWatch;
  /** By server, how many of its calls had a message or a client. Only separate files count them. */
  readonly #busyCalls = new Map<string, number>();
  readonly #firstCalls = new Map<string, Call>();
  /** The calls that fail at the end, unless a later one clears them. */
  readonly #pendingFailures = new WeakMap<Violation, Failure & { readonly checked: CheckedCall }>();
  /** The call that is being checked. */
  #current: Omit<Failure, "fault"> | null = null;
  #initialCallsTaken = 0;
  /** Whether the lines so far may be in the order of time. Once false, it stays false. */
  #isInOrder: boolean;
  /** A cache: the call that `#waitOf` saw last, and the message that it found for that call. */
  #lookedUpCall: Call | null = null;
  #found: Sent | undefined;

  constructor(header: HandlerHeader, options: AnswerCheckOptions) {
    this.name = options.name;
    this.rules = options.rules ? emptyRuleCounts(options.rules) : null;
    this.#options = options;
    this.#history = new History({ keepsAll: options.keepsCalls === true });
    this.#isInOrder = options.isMerged !== true;
    const allow = [...(header.allow ?? []), ...(options.allow ?? [])];
    const fault = faultInAllowed(allow);
    if (fault !== null) throw new FormatError("allow", ...fault);
    this.past = options.past;
    const voters = this.past?.voters ?? header.voters;
    this.cluster = new Cluster({ ...header, voters, allow }, options.recordsSteps === true);
    this.cluster.isStrict = options.strict === true;
    this.#lateSteps = this.past?.play(this.cluster);
    if (options.learned !== undefined) this.cluster.learned = options.learned;
    this.cluster.showsEntries = this.cluster.learned.showsEntries;
    this.cluster.allowed.listOtherNames = this.#listOtherNames.bind(this);
    this.clients = new Clients(this.cluster, this.undecided, options);
    this.indexing = this.cluster.indexing;
    if (options.fromZero) this.indexing.fix(options.fromZero);
    if (options.learned?.countsCommitsFromZero) this.indexing.countCommitsFromZero();
    this.invariants = new InvariantChecker(header, this.indexing, this.undecided);
    this.#preVotes = new PreVoteWatch({ ...header, voters });
    this.order = new CausalOrder({
      rankOf: options.isMerged === true ? (call) => this.#rankOf(call) : ({ line }) => line,
      waitOf: (call) => atLine(call.file, call.line, () => this.#waitOf(call)),
    });
  }

  /** Whether the format has the term, the role and the end of the log in each line, and takes no more. */
  get hasFixedFields(): boolean {
    return this.#options.from !== undefined;
  }

  /** Whether the user has said that messages of this type mean nothing. */
  isIgnoredByUser(type: string): boolean {
    return this.#options.ignoredTypes?.includes(type) === true;
  }

  /** The calls that are kept for a report, in their order. */
  get history(): readonly CheckedCall[] {
    return this.#history.calls;
  }

  /** The lines of a server that were read and not checked, with indexes from 1. */
  waiting(server: string): readonly Call[] {
    return this.order.waiting(server).map((call) => this.indexing.fromOne(call));
  }

  /** The file that has the lines of a server; undefined if none was read. */
  findFileOf(server: string): string | undefined {
    return this.#firstCalls.get(server)?.file;
  }

  /**
   * Registers a line as soon as it is read, which may be long before its turn. Each server must
   * have one file, and its initial state must come first.
   *
   * @returns false for an initial state, which is not a call
   * @throws TraceFormatError
   */
  admit(call: Call): boolean {
    const { server, file, line } = call;
    const known = this.#firstCalls.get(server);
    if (known === undefined) this.#firstCalls.set(server, call);
    else if (known.file !== file) {
      const problem = `${server} has calls in ${known.file} too, and both files are of execution ${this.cluster.header.execution}`;
      const remedy = 'If these are two runs, give each another "execution". If not, write one file';
      invalid({ file, line: HEADER_LINE }, "execution", problem, remedy);
    } else if (call.isInitial || line < known.line) {
      const remedy = 'Write "restarted":true where a server comes back in the middle of a trace';
      invalid(line < known.line ? known : call, "initial", `${server} has begun already`, remedy);
    }
    this.clients.admit(call);
    if (call.isInitial) this.initial.push(call);
    return !call.isInitial;
  }

  /** Gives the spec the initial states that were read. @throws TraceFormatError */
  begin(): void {
    if (this.#initialCallsTaken === this.initial.length) return;
    const calls = this.initial
      .slice(this.#initialCallsTaken)
      .map((call) => this.indexing.fromOne(call));
    const { file, line } = calls.at(-1) as Call;
    this.#initialCallsTaken = this.initial.length;
    atLine(file, line, () => {
      this.cluster.beginWith(calls);
      continueLeadership(this.cluster);
    });
    for (const call of calls) {
      const facts = this.invariants.takeInitial(call)?.message.replace(/\.$/, "");
      if (facts) invalid(call, "initial", facts, "Log the states of all servers at one moment");
    }
  }

  /** Checks the next call. False if it fails. @throws TraceFormatError */
  take(read: Call): boolean {
    this.begin();
    const found = this.#lookedUpCall === read ? this.#found : undefined;
    this.#lookedUpCall = null;
    return atLine(read.file, read.line, () => this.#take(this.indexing.fromOne(read), found));
  }

  /**
   * Ends the execution. A call whose violation no later line has cleared fails now, and the checker
   * goes back to that call for the report.
   */
  end(): void {
    const isWaived = this.cluster.allowed.all.some(({ count }) => count > 0);
    this.clients.end(isWaived);
    const violation = this.failure === null ? this.invariants.end({ isWaived }) : null;
    const pending = violation && this.#pendingFailures.get(violation);
    if (!pending) return;
    const { checked, ...failure } = pending;
    this.failure = failure;
    this.calls = checked.number;
    failure.server.calls = checked.seq;
    failure.server.lastLogged = checked.lastLogged;
    this.#history.cutAt(checked);
  }

  /** The names that allow a step of the current call. The cheap ones come first. */
  *#listOtherNames(fault: NotEnabled): Iterable<string> {
    const failure = { ...(this.#current as Failure), fault };
    const rule = this.#options.diagnose?.(this, failure)[0] ?? fault.guard.name;
    yield rule;
    for (const name of [rule, fault.guard.name])
      yield nameCase(name, failure.call, failure.server.lastLogged.role);
    yield* this.#options.listDesigns?.(this, failure) ?? [];
  }

  /**
   * Of the calls that do not wait, the one with the lowest rank is checked first. Among separate
   * files, the file with the fewest lines about messages or clients so far goes first. So idle
   * lines, and the names of the files, do not change the order of the other lines.
   */
  #rankOf({ server }: Call): number {
    const { servers } = this.cluster.header;
    const position = servers.indexOf(server) + 1;
    return (this.#busyCalls.get(server) ?? 0) * (servers.length + 1) + position;
  }

  /**
   * What a call must wait for; null if it can be checked now. If a message comes before its send,
   * the lines are not in the order of time.
   */
  #waitOf(read: Call): Wait | null {
    this.begin();
    const awaited = this.#lateSteps?.findAwaited(read.server);
    if (awaited !== undefined) return { server: awaited, waitPriority: Number.MAX_SAFE_INTEGER };

    const call = this.indexing.fromOne(read);
    this.#lookedUpCall = read;
    this.#found = call.received === null ? undefined : sentAs(this.cluster, call.received);
    const wait = waitOf(this.cluster, call, this.#found, this.#isInOrder);
    if (wait !== null && this.#found === undefined) this.#isInOrder = false;
    if (wait !== null) return wait;
    const other = this.clients.waitOf(call);
    // A message may come from a client, or from a server that has no file.
    return other !== null && this.#firstCalls.has(other.server as string) ? other : null;
  }

  /** Runs the three checks on a call. Returns false if it fails. */
  #take(call: Call, found: Sent | undefined): boolean {
    const server = this.cluster.server(call.server);
    const before = server.frozen();
    this.#beginCall(server, call);
    // The invariant check goes first, because the mapping needs to know how far the lists of
    // applied commands reach. Its violation is thrown later: a false rule explains the harm better.
    // After a late start, only a lastApplied shows where such lists begin.
    const isPlaced = this.past === undefined || server.lastLogged.lastApplied !== undefined;
    const violation = this.invariants.take(
      isPlaced ? call : { ...call, applied: undefined },
      this.#isInOrder,
    );
    // With 0, the mapping applies no entry for a list in a call that has a violation.
    if (call.applied !== undefined) {
      const { from, upTo } = this.invariants.findLikelyList(server.name);
      server.listedUpTo = violation ? 0 : upTo;
      if (call.applied.length > 0) server.listedFrom = from;
    }
    if (!isPlaced && call.applied?.length) {
      server.listedUpTo = call.state.lastApplied ?? call.state.commitIndex ?? 0;
      server.listedFrom = Math.max(0, server.listedUpTo - call.applied.length);
    }
    this.#current = { call, server, before };
    try {
      this.cluster.spec.beginCall(call);
      this.clients.beginCall(server, call);
      const request = takeSteps(server, call, found);
      noteGuesses(server, call);
      this.clients.endCall(server, call, before);
      if (violation !== null) throw new LineFails({ kind: "violated", violation });
      this.cluster.spec.endCall();
      const kept = keptEntries(before, server);
      this.#pass({ cluster: this.cluster, call, server, before, request, kept });
      this.#lateSteps?.follow(call);
      return true;
    } catch (error) {
      if (!(error instanceof LineFails)) throw error;
      this.#fail({ fault: error.fault, call, server, before });
      return false;
    } finally {
      noteFields(server, call, before);
      this.cluster.allowed.endLine(call);
    }
  }

  /** Counts a call, whatever its verdict will be. */
  #beginCall(server: Server, call: Call): void {
    server.lastLine = call.line;
    server.calls++;
    this.calls++;
    // `#count` adds the other actions of the call, if it passes.
    this.events++;
    // `#rankOf` reads this count to choose the file that goes next.
    if (this.#options.isMerged === true && !isIdle(call))
      this.#busyCalls.set(server.name, (this.#busyCalls.get(server.name) ?? 0) + 1);
    if (!this.#isInOrder) this.clients.leaveOrder();
    server.hasLoggedLog ||= call.state.log !== undefined || call.state.lastLogIndex !== undefined;
  }

  /**
   * Records a call that has passed all three checks.
   *
   * @throws LineFails if it differs from the paper in a strict check
   */
  #pass(taken: TakenCall): void {
    const { call, server, before } = taken;
    noteDifferences(taken);
    // The first call of a late server is compared with a made-up state.
    if (this.past !== undefined && server.calls === 1) this.cluster.notes.forgetLine();
    const name = this.cluster.notes.endLine(call);
    if (name !== undefined && this.#options.strict) throw new LineFails({ kind: "note", name });
    const checked = this.#history.add(taken, this.calls, this.#count(taken));
    server.noteLogged(call.state);
    for (const broken of this.#preVotes.take(call, this.indexing.shift)) {
      if (!this.brokenPreVotes.has(broken.rule))
        this.brokenPreVotes.set(broken.rule, { ...broken, file: call.file, line: call.line });
    }
    for (const violation of this.invariants.pendingViolations) {
      const fault = { kind: "violated", violation } as const;
      this.#pendingFailures.set(violation, { fault, call, server, before, checked });
    }
  }

  /** Records the failure. @throws TraceFormatError if an initial state is at fault */
  #fail(failure: Failure): void {
    const { fault, call } = failure;
    if (fault.kind === "notEnabled" && fault.guard.name === "ContinuesStart")
      this.#requireNoLaterStart(call);
    const blamed = fault.kind === "notSent" ? this.#firstUnsent(failure) : failure;
    this.failure = blamed;
  }

  /**
   * Throws if an initial state is logged after the election that it contradicts. A state from later
   * in the run, such as a backup, is not an initial state.
   */
  #requireNoLaterStart({ file, line }: Call): void {
    const later = this.initial.find((each) => each.file === file && each.line > line);
    if (later === undefined) return;
    const problem = `this state does not fit before the election on line ${line}`;
    const remedy =
      "If the server was given a copy of another one's state, log that as a snapshot which it received";
    invalid(later, "initial", problem, remedy);
  }

  /**
   * Finds the receipt to blame for a message that nobody has sent. Its sender may only be stuck at
   * an earlier receipt. So this follows the waiting servers to a receipt that no later line sends.
   */
  #firstUnsent(failure: Failure): Failure {
    const first = failure.call;
    let call = first;
    // The servers may wait for each other in a circle, so this takes at most one turn for each.
    for (const _ of this.cluster.servers) {
      const received = call.received as LoggedMessage;
      const later = [
        ...(received.from === first.server ? [first] : []),
        ...this.waiting(received.from),
      ];
      if (!later.some(({ sent }) => sent.some((each) => isSameMessage(each, received)))) {
        const server = this.cluster.server(call.server);
        // The report numbers the failing call by `server.calls`, and this call was never begun.
        if (call !== first) server.calls++;
        return { fault: { kind: "notSent" }, call, server, before: server.frozen() };
      }
      call = later[0] as Call;
      if (call.received === null || sentAs(this.cluster, call.received) !== undefined) break;
    }
    return failure;
  }

  /** Adds a call to the coverage. Returns its first action. */
  #count(taken: TakenCall): TraceAction | undefined {
    const { received, sent } = taken.call;
    const { rules } = this;
    this.messages += sent.length + Number(received !== null);
    const actions = actionsOf(taken);
    // `#beginCall` has counted one event already.
    this.events += Math.max(0, actions.length - 1);
    for (const action of actions) {
      this.coverage[action]++;
      if (rules) addAnswers(rules, Object.entries(answersOf(action, taken)));
    }
    return actions[0];
  }
}

/** How many entries of its log a server has left as they were. Equal terms mean equal prefixes. */
function keptEntries(before: ServerView, after: ServerView): number {
  let kept = Math.min(before.lastIndex, after.lastIndex);
  while (kept > 0 && before.termAt(kept) !== after.termAt(kept)) kept--;
  return kept;
}
