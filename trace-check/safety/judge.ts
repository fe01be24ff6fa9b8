/** Judges the calls of one execution, one after the other: by SafeRaft, and by their outcome. */

import type { State } from "../../src/tla/engine/spec.ts";
import { FormatError } from "../../src/trace/error.ts";
import { noActions, type TraceAction } from "../../src/trace/format.ts";
import { type ClientOptions, Clients } from "../clients/clients.ts";
import type { Call, HandlerHeader, LoggedMessage, LoggedState } from "../handlers/call.ts";
import type { Indexing } from "../handlers/indexing.ts";
import { isSameMessage } from "../handlers/same-message.ts";
import { Undecided } from "../handlers/undecided.ts";
import { addAnswers, emptyRuleCounts, type RuleCounts } from "../judging/coverage.ts";
import { OutcomeJudge } from "../outcome/judge.ts";
import type { Violation } from "../outcome/violation.ts";
import { CausalOrder, type Wait } from "../reading/causal-order.ts";
import { atLine, refuse } from "../reading/traces.ts";
import { faultInAllowed } from "./allowable.ts";
import { takeSteps } from "./call-steps.ts";
import { Cluster, type Server } from "./cluster.ts";
import { actionsOf, answersOf } from "./coverage.ts";
import { noteDifferences, type TakenCall } from "./differences.ts";
import { type Fault, LineFails, type Refused } from "./faults.ts";
import { noteGuesses, refuseIfGuessed } from "./guesses.ts";
import { isIdle } from "./idle-lines.ts";
import { waitOf } from "./order.ts";
import { isRefusal, sentAs } from "./receiving.ts";
import { continueLeadership } from "./start-leader.ts";
import type { ServerView } from "./state.ts";
import type { Sent } from "./wire.ts";

export interface JudgeOptions extends ClientOptions {
  /** What reports call the execution. */
  readonly name: string;
  /** Whether a safe difference from the paper fails. */
  readonly strict?: boolean | undefined;
  /** Rules that may be false, besides those of the header. */
  readonly allow?: readonly string[] | undefined;
  /**
   * The first string of its result is the rule that a report names. A user may allow that name too.
   */
  readonly diagnose?: (judge: CallJudge, failure: Failure) => readonly string[];
  /** Whether to keep the steps, for TLC. */
  readonly recordsSteps?: boolean;
  /** Whether to keep all calls, and not only the last ones. */
  readonly keepsCalls?: boolean;
  /** The rules whose results are counted. */
  readonly rules?: readonly string[] | null;
}

/** A call that was judged. */
export interface JudgedCall {
  /** Its log has only the entries that changed. */
  readonly call: Call;
  /** Its number among all calls, from 1. `seq` is its number among the calls of its server. */
  readonly number: number;
  readonly seq: number;
  readonly action: TraceAction | undefined;
  /** What the lines before it showed of its server. */
  readonly shown: LoggedState;
  /** The last index of the log before the call. `kept` is how many of those entries it kept. */
  readonly lastIndex: number;
  readonly kept: number;
  readonly after: State;
}

/** The first call that fails. The cluster keeps its state from just before the failing step. */
export interface Failure {
  readonly fault: Fault;
  readonly call: Call;
  readonly s: Server;
  readonly before: ServerView;
}

/** An explanation looks at this many calls before the failure. */
const RECENT_CALLS = 200;

export class CallJudge {
  readonly name: string;
  readonly rules: RuleCounts | null;
  readonly cluster: Cluster;
  readonly clients: Clients;
  /** The second judge. */
  readonly outcome: OutcomeJudge;
  readonly undecided = new Undecided();
  readonly indexing: Indexing;
  readonly order: CausalOrder<Call>;
  readonly coverage = noActions();
  readonly initial: Call[] = [];
  failure: Failure | null = null;
  calls = 0;
  /** The actions of Raft that the calls stand for. A call that stands for none counts as one. */
  events = 0;
  /** How many messages and lists of applied commands the calls had. */
  readonly seen = { messages: 0, bareReplies: 0 };
  readonly #options: JudgeOptions;
  #recent: JudgedCall[] = [];
  /** By server, the last call that changed its term or vote. */
  readonly #lastVoteChanges = new Map<Server, JudgedCall>();
  /** By server, how many of its calls had a message or a client. Only separate files count them. */
  readonly #busyCalls = new Map<string, number>();
  readonly #firstCalls = new Map<string, Call>();
  /** The calls that fail at the end, unless a later one clears them. */
  readonly #pendingFailures = new WeakMap<Violation, Failure & { readonly judged: JudgedCall }>();
  /** The call that is being judged. */
  #current: Omit<Failure, "fault"> | null = null;
  #initialCallsTaken = 0;
  #isInOrder: boolean;
  /** A cache: the call that `#waitOf` saw last, and the message that it found for that call. */
  #lookedUpCall: Call | null = null;
  #found: Sent | undefined;

  constructor(header: HandlerHeader, options: JudgeOptions) {
    this.name = options.name;
    this.rules = options.rules ? emptyRuleCounts(options.rules) : null;
    this.#options = options;
    this.#isInOrder = options.isMerged !== true;
    const allow = [...(header.allow ?? []), ...(options.allow ?? [])];
    const fault = faultInAllowed(allow);
    if (fault !== null) throw new FormatError("allow", ...fault);
    this.cluster = new Cluster({ ...header, allow }, options.recordsSteps === true);
    this.cluster.allowed.reportedName = this.#reportedName.bind(this);
    this.clients = new Clients(this.cluster, this.undecided, options);
    this.indexing = this.cluster.indexing;
    this.outcome = new OutcomeJudge(header, this.indexing, this.undecided);
    this.order = new CausalOrder({
      rankOf: options.isMerged === true ? (call) => this.#rankOf(call) : ({ line }) => line,
      waitOf: (call) => atLine(call.file, call.line, () => this.#waitOf(call)),
    });
  }

  /** The calls that are kept, in their order. */
  get history(): readonly JudgedCall[] {
    const all = new Set([...this.#lastVoteChanges.values(), ...this.#recent]);
    return [...all].sort((a, b) => a.number - b.number);
  }

  /** The lines of a server that were read and not judged, with indexes from 1. */
  waiting(server: string): readonly Call[] {
    return this.order.waiting(server).map((call) => this.indexing.fromOne(call));
  }

  /**
   * Is called when a line is read. Returns false for an initial state, which is not a call.
   *
   * @throws TraceFormatError
   */
  admit(call: Call): boolean {
    const { server, file, line } = call;
    const known = this.#firstCalls.get(server);
    if (known === undefined) this.#firstCalls.set(server, call);
    else if (known.file !== file) {
      const problem = `${server} has calls in ${known.file} too, and both files are of execution ${this.cluster.header.execution}`;
      const remedy = 'If these are two runs, give each another "execution". If not, write one file';
      refuse({ file, line: 1 }, "execution", problem, remedy);
    } else if (call.isInitial || line < known.line) {
      const remedy = 'Write "restarted":true where a server comes back in the middle of a trace';
      refuse(line < known.line ? known : call, "initial", `${server} has begun already`, remedy);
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
      const facts = this.outcome.take(call, false)?.message.replace(/\.$/, "");
      if (facts) refuse(call, "initial", facts, "Log the states of all servers at one moment");
    }
  }

  /** Judges the next call. False if it fails. @throws TraceFormatError */
  take(read: Call): boolean {
    this.begin();
    const found = this.#lookedUpCall === read ? this.#found : undefined;
    this.#lookedUpCall = null;
    return atLine(read.file, read.line, () => this.#take(this.indexing.fromOne(read), found));
  }

  /** Call it after the last call. An earlier call fails now if no later one has cleared it. */
  end(): void {
    const isWaived = this.cluster.allowed.all.some(({ count }) => count > 0);
    this.clients.end(isWaived);
    const violation = this.failure === null ? this.outcome.end(isWaived) : null;
    const pending = violation && this.#pendingFailures.get(violation);
    if (!pending) return;
    const { judged, ...failure } = pending;
    this.failure = failure;
    this.calls = judged.number;
    failure.s.calls = judged.seq;
    failure.s.shown = judged.shown;
    const isEarlier = ({ number }: JudgedCall) => number < judged.number;
    this.#recent = this.history.filter(isEarlier);
    this.#lastVoteChanges.clear();
  }

  #reportedName(fault: Refused): string {
    const failure = { ...(this.#current as Failure), fault };
    return this.#options.diagnose?.(this, failure)[0] ?? fault.guard.name;
  }

  /**
   * Of separate files, the one goes first that has had the fewest lines with messages or clients. So
   * idle lines, and the names of the files, do not change the order of the other lines.
   */
  #rankOf({ server }: Call): number {
    const { servers } = this.cluster.header;
    const position = servers.indexOf(server) + 1;
    return (this.#busyCalls.get(server) ?? 0) * (servers.length + 1) + position;
  }

  #waitOf(read: Call): Wait | null {
    this.begin();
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

  #take(call: Call, found: Sent | undefined): boolean {
    const { cluster } = this;
    const s = cluster.server(call.server);
    const before = s.frozen();
    s.calls++;
    this.calls++;
    this.events++;
    if (this.#options.isMerged === true && !isIdle(call))
      this.#busyCalls.set(s.name, (this.#busyCalls.get(s.name) ?? 0) + 1);
    if (!this.#isInOrder) this.clients.leaveOrder();
    s.showsLog ||= call.state.log !== undefined || call.state.lastLogIndex !== undefined;
    // The first judge names the rule that leads to harm, so its failure comes first.
    const violation = this.outcome.take(call, this.#isInOrder);
    if (call.applied !== undefined) s.listedUpTo = violation ? 0 : this.outcome.listedUpTo(s.name);
    this.#current = { call, s, before };
    try {
      this.clients.beginCall(s, call);
      const request = takeSteps(s, call, found);
      noteGuesses(s, call);
      this.clients.endCall(s, call, before);
      if (violation !== null) throw new LineFails({ kind: "violated", violation });
      let kept = Math.min(before.lastIndex, s.lastIndex);
      while (kept > 0 && before.termAt(kept) !== s.termAt(kept)) kept--;
      const taken = { cluster, call, s, before, request, kept };
      noteDifferences(taken);
      const name = cluster.notes.endLine(call);
      if (name !== undefined && this.#options.strict) throw new LineFails({ kind: "note", name });
      this.#remember(taken, this.#count(taken));
      for (const each of this.outcome.pendingViolations) this.#deferFailure(each, taken);
      return true;
    } catch (error) {
      if (!(error instanceof LineFails)) throw error;
      if (error.fault.kind === "notEnabled" && error.fault.guard.name === "ContinuesStart")
        this.#refuseLaterStart(call);
      this.failure = { fault: error.fault, call, s, before };
      if (error.fault.kind === "notSent") this.#blameFirstUnsent();
      const { failure } = this;
      if (violation === null)
        atLine(failure.call.file, failure.call.line, () => refuseIfGuessed(failure));
      return false;
    } finally {
      cluster.allowed.endLine(call);
    }
  }

  #deferFailure(violation: Violation, { call, s, before }: TakenCall): void {
    const judged = this.#recent.at(-1) as JudgedCall;
    this.#pendingFailures.set(violation, {
      fault: { kind: "violated", violation },
      call,
      s,
      before,
      judged,
    });
  }

  /** A state from later in the run, such as a backup, is not an initial state. */
  #refuseLaterStart({ file, line }: Call): void {
    const later = this.initial.find((each) => each.file === file && each.line > line);
    if (later === undefined) return;
    const problem = `this state does not fit before the election on line ${line}`;
    const remedy =
      "If the server was given a copy of another one's state, log that as a snapshot which it received";
    refuse(later, "initial", problem, remedy);
  }

  /**
   * If servers wait for each other, this moves the failure to the receipt that no later line sends.
   */
  #blameFirstUnsent(): void {
    const first = (this.failure as Failure).call;
    let call = first;
    for (const _ of this.cluster.servers) {
      const received = call.received as LoggedMessage;
      const later = [
        ...(received.from === first.server ? [first] : []),
        ...this.waiting(received.from),
      ];
      if (!later.some(({ sent }) => sent.some((each) => isSameMessage(each, received)))) {
        const s = this.cluster.server(call.server);
        if (call !== first) s.calls++;
        this.failure = { fault: { kind: "notSent" }, call, s, before: s.frozen() };
        return;
      }
      call = later[0] as Call;
      if (call.received === null || sentAs(this.cluster, call.received) !== undefined) return;
    }
  }

  #count(taken: TakenCall): TraceAction | undefined {
    const { received, sent } = taken.call;
    const { rules } = this;
    const { harmless } = this.cluster;
    if ((received !== null && isRefusal(received)) || sent.some(isRefusal)) harmless.add("refusal");
    harmless.takeCounts(taken.call, taken.s.role === "Leader");
    this.seen.messages += sent.length + Number(received !== null);
    if (received?.success === true && (received.matchIndex ?? received.id) === undefined)
      this.seen.bareReplies++;
    const actions = actionsOf(taken);
    this.events += Math.max(0, actions.length - 1);
    for (const action of actions) {
      this.coverage[action]++;
      if (rules) addAnswers(rules, Object.entries(answersOf(action, taken)));
    }
    return actions[0];
  }

  #remember({ call, s, before, kept }: TakenCall, action: TraceAction | undefined): void {
    const { state } = call;
    const { shown } = s;
    const repeated = state.log === undefined ? 0 : kept + 1 - state.log.from;
    const log = repeated > 0 && {
      from: kept + 1,
      entries: state.log?.entries.slice(repeated) ?? [],
    };
    const judged: JudgedCall = {
      call: log ? { ...call, state: { ...state, log } } : call,
      number: this.calls,
      seq: s.calls,
      action,
      shown,
      lastIndex: before.lastIndex,
      kept,
      after: this.cluster.spec.state,
    };
    if (s.term !== before.term || s.vote !== before.vote) this.#lastVoteChanges.set(s, judged);
    this.#recent.push(judged);
    if (this.#recent.length > 2 * RECENT_CALLS && !this.#options.keepsCalls) {
      this.#recent = this.#recent.slice(RECENT_CALLS);
    }
    s.shown = {
      currentTerm: state.currentTerm ?? shown.currentTerm,
      votedFor: state.votedFor === undefined ? shown.votedFor : state.votedFor,
      role: state.role ?? shown.role,
      commitIndex: state.commitIndex ?? shown.commitIndex,
      lastApplied: state.lastApplied ?? shown.lastApplied,
      snapshotIndex: state.snapshotIndex ?? shown.snapshotIndex,
      matchIndex: state.matchIndex,
      nextIndex: state.nextIndex,
    };
  }
}
