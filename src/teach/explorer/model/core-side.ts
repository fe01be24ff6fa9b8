/** Runs the servers of src/core in the page. Each step works on a copy of its server. */

import {
  createServer,
  followConfiguration,
  Log,
  type Message,
  type Rules,
  raftRules,
  restart,
  type Server,
  type ServerId,
  type Step,
  takeOutput,
} from "../../../core/index.ts";
import { forgetRule } from "../../../fuzz/moves/forgotten-rules.ts";
import { storedOf } from "../../../fuzz/replay/server-state.ts";
import { type ReplayStep, takeStep } from "../../../fuzz/replay/take-step.ts";
import type { TraceEvent } from "../../../trace/format.ts";
import { createRecorder } from "../../../trace/recorder.ts";

/** The servers of a cluster. They never change, because each step makes a copy of its server. */
export type Cluster = ReadonlyMap<ServerId, Server>;

/** What a rule of src/core/rules.ts answered in a step. */
export interface RuleCall {
  /** By its name in the spec: `VoteIsFree`. */
  readonly rule: string;
  readonly answer: unknown;
}

/** The result of a step in the implementation. */
export interface CoreStep {
  readonly server: Server;
  /** The step as the implementation reports it. Its messages have no ids yet. */
  readonly step: Step;
  readonly sent: readonly Message[];
  /** Whether the host resets the server's election timer. */
  readonly resetsTimer: boolean;
  readonly calls: readonly RuleCall[];
}

/** @param voters who votes at first; the others may join */
export function createCluster(
  servers: readonly ServerId[],
  voters: readonly ServerId[] = servers,
): Cluster {
  const options = (id: ServerId) => ({ id, servers: voters, joins: !voters.includes(id) });
  return new Map(servers.map((id) => [id, createServer(options(id))]));
}

/**
 * Takes a step by calling the implementation's function for its action.
 *
 * @param forgotten the rule that the implementation forgets; null for none
 * @returns the result, or a sentence that says why the step is not enabled in the code
 */
export function takeInCore(
  cluster: Cluster,
  step: ReplayStep,
  forgotten: string | null,
): CoreStep | string {
  const before = cluster.get(step.server);
  if (before === undefined) return `there is no server ${step.server}`;
  const calls: RuleCall[] = [];
  const rules = recordingRules(forgotten, calls);
  const seen: Step[] = [];
  const observer = (_server: Server, each: Step): void => void seen.push(each);
  const { id, servers } = before;
  const options = { id, servers, joins: !servers.includes(id), rules, observer };
  // `restart` takes the step itself, and calls the observer of `options`. Any other step is taken
  // on a copy, because earlier frames still have the server.
  const server =
    step.action === "Restart" ? restart(options, storedOf(before)) : copyOf(before, rules);
  server.observer = observer;
  const reason = step.action === "Restart" ? null : takeOrStop(server, step, forgotten);
  if (reason !== null) return reason;
  const { messages, electionTimerReset } = takeOutput(server);
  server.observer = null;
  const [seenStep] = seen;
  if (seenStep === undefined) throw new RangeError(`${step.action} was not seen to be taken`);
  return {
    server,
    step: seenStep,
    sent: messages,
    resetsTimer: electionTimerReset || step.action === "Restart",
    calls,
  };
}

/** What the rules answer when a server is asked for a step, whether it takes it or not. */
export function rulesAskedFor(
  server: Server,
  step: ReplayStep,
  forgotten: string | null,
): readonly RuleCall[] {
  const calls: RuleCall[] = [];
  takeOrStop(copyOf(server, recordingRules(forgotten, calls)), step, forgotten);
  return calls;
}

/**
 * Without a rule, a server may need an entry that its log no longer has. It then stops with an
 * error.
 */
function takeOrStop(server: Server, step: ReplayStep, forgotten: string | null): string | null {
  try {
    return takeStep(server, step);
  } catch (error) {
    if (forgotten === null || !(error instanceof RangeError)) throw error;
    return `without ${forgotten}, ${server.id} stops with an error: ${error.message}`;
  }
}

/**
 * The event of a step, made by the same recorder as every trace. The recorder logs changes since
 * its last observation, so it first observes the server before the step.
 *
 * @param servers all servers of the cluster
 */
export function eventOf(
  servers: readonly ServerId[],
  before: Server,
  { server, step, sent }: CoreStep,
  received: Message | null,
  seq: number,
): TraceEvent {
  const events: TraceEvent[] = [];
  const recorder = createRecorder({
    servers,
    write: (event) => void events.push(event),
    // The first observation takes the number before `seq`. Its event is thrown away.
    lastSeq: { [before.id]: seq - 2 },
  });
  const emptyStep = { received: null, sent: [], logChangedFrom: 0, command: null, index: 0 };
  recorder.observe(before, { ...emptyStep, action: "Timeout" });
  recorder.observe(server, { ...step, received, sent });
  const event = events[1];
  if (event === undefined) throw new RangeError("the recorder gave no event");
  return event;
}

function copyOfLog(log: Log): Log {
  const { snapshotIndex, snapshotTerm, lastIndex, snapshotConfiguration } = log;
  const entries = log.slice(snapshotIndex + 1, lastIndex);
  return new Log(entries, snapshotIndex, snapshotTerm, undefined, snapshotConfiguration);
}

/**
 * A server that a step may change. Every field that the core changes in place must be copied here,
 * or the step would also change earlier frames.
 */
function copyOf(server: Server, rules: Rules): Server {
  const copy = {
    ...server,
    rules,
    log: copyOfLog(server.log),
    votesGranted: new Set(server.votesGranted),
    nextIndex: new Map(server.nextIndex),
    matchIndex: new Map(server.matchIndex),
    confirmedRound: new Map(server.confirmedRound),
    reads: [...server.reads],
    requestsInFlight: new Map(server.requestsInFlight),
    probing: new Set(server.probing),
    wentBack: new Set(server.wentBack),
    output: { ...server.output, messages: [] },
  };
  // Recompute the voters, because a rule about them may have been forgotten since the last step.
  followConfiguration(copy);
  return copy;
}

/** The rules without the forgotten one. Each answer is added to `calls`. */
function recordingRules(forgotten: string | null, calls: RuleCall[]): Rules {
  const rules = (forgotten === null ? null : forgetRule(forgotten)) ?? raftRules;
  const wrapped = Object.entries(rules).map(([name, rule]) => [
    name,
    (...operands: unknown[]): unknown => {
      const answer: unknown = Reflect.apply(rule, rules, operands);
      // The core names a rule `voteIsFree`, and the spec `VoteIsFree`.
      calls.push({ rule: name.charAt(0).toUpperCase() + name.slice(1), answer });
      return answer;
    },
  ]);
  return Object.fromEntries(wrapped) as unknown as Rules;
}
