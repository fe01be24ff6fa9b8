/** Shrinks a handler trace to a few calls that still fail in the same way. */

import { TraceFormatError } from "../../../../src/trace/error.ts";
import { accuseCall } from "../../../diagnosis/accusation.ts";
import { callsText } from "../../../diagnosis/call-json.ts";
import { diagnosisOf } from "../../../diagnosis/diagnosis.ts";
import { listDesigns } from "../../../diagnosis/find-design.ts";
import type { Call } from "../../../read/handlers/call.ts";
import { CallChecker, type Failure } from "../../../search/calls/checker.ts";
import { LineSurvey } from "../../../survey/lines.ts";
import { decide } from "../../../verdict/decide.ts";
import { weigh } from "../../../verdict/findings.ts";
import { Guessed } from "../../../verdict/question.ts";
import { Effort, removeKinds, removeRuns, type Search } from "../shrink.ts";
import { statesBefore } from "./later-start.ts";

/**
 * If a failure seems to need more calls than these, the trace begins later, with initial states.
 */
const MANY_CALLS = 100;
/** With at most this many calls, the search first tries to keep the trace's real start. */
const MAX_CALLS_FROM_START = 400;
/** A later start is abandoned if more than this many calls depend on earlier ones. */
const MAX_ORPHANS = 30;

/** The effort is counted in calls. This many of each cost about as much as checking one call. */
const PER_CALL = { steps: 8, copiedCalls: 64, entries: 4, entriesInSnapshot: 1024 };

/** With `mayGuess`, the short trace may leave the search to guess. */
type Goal = Failure & { readonly mayGuess?: boolean };

/** Finds a short trace that fails with the same diagnosis. The checker must have kept all calls. */
export async function shrinkCalls(checker: CallChecker, failure: Goal) {
  const history = checker.history.map(({ call }) => call);
  let initial: readonly Call[] = checker.initial.map((call) => checker.indexing.fromOne(call));
  let search = searcher(checker, failure, new Effort())(initial);
  let calls = await removeKinds(history, search);
  const searchesFromStart = calls.length <= MAX_CALLS_FROM_START;
  if (searchesFromStart) calls = await removeRuns(calls, search);
  const whole = failure.mayGuess ? failure : completeState(failure);
  const later = calls.length > MANY_CALLS ? await laterStart(checker, whole, calls.length) : null;
  if (later !== null) ({ initial, search, calls } = later);
  if (later !== null || !searchesFromStart) calls = await removeRuns(calls, search);
  return {
    text: callsText(checker.cluster, [...initial, ...calls, (later ? whole : failure).call]),
    events: calls.length + 1,
    gaveUp: search.effort.gaveUp,
  };
}

/** A logger may leave out what has not changed. After a later start, no earlier call would have it. */
function completeState(failure: Failure): Failure {
  const { call, before, server } = failure;
  const { currentTerm = before.term, role = server.lastLogged.role } = call.state;
  const { log = { from: before.lastIndex + 1, entries: [] } } = call.state;
  const state = { ...call.state, currentTerm, role, log };
  return call.isRestart ? failure : { ...failure, call: { ...call, state } };
}

/**
 * Finds initial states and fewer than `limit` calls that fail in the same way. Null if there are
 * none.
 */
async function laterStart(checker: CallChecker, failure: Goal, limit: number) {
  const effort = new Effort();
  const searchFrom = searcher(checker, failure, effort);
  const history = checker.history.map(({ call }) => call);
  // Keeps the last `count` calls, and about half as many again in each round.
  for (let count = 0; count < limit && effort.mayContinue(); count += 1 + Math.floor(count / 2)) {
    const start = history.length - count;
    for (const initial of statesBefore(checker, start)) {
      const search = searchFrom(initial);
      const calls = await withoutOrphans(history.slice(start), search);
      if (calls !== null) return { initial, search, calls };
    }
  }
  return null;
}

/** Returns a function that builds the search for the calls after given initial states. */
function searcher(checker: CallChecker, failure: Goal, effort: Effort) {
  const { name, cluster } = checker;
  // The kept calls count from 1.
  const servers = cluster.servers.map((server) => server.name);
  const header = { ...cluster.header, servers, firstIndex: undefined };
  const options = {
    name,
    strict: failure.fault.kind === "note",
    diagnose: diagnosisOf,
    listDesigns,
    learned: cluster.learned,
  };
  // The diagnosis must stay the same. Otherwise a removed call could be the cause of the failure.
  const wanted = diagnosisOf(checker, failure).join();
  return (initial: readonly Call[]): Search<Call> => ({
    effort,
    kindOf,
    attempt: async (calls) => {
      const again = new CallChecker(header, options);
      try {
        for (const call of initial) {
          again.admit(call);
          await effort.spend(weightOf(call));
        }
        for (const call of [...calls, failure.call]) {
          const before = again.cluster.spec.now.time;
          if (!again.take(call)) break;
          // A call may append many entries, and each is a step.
          await effort.spend(
            1 + Math.floor((again.cluster.spec.now.time - before) / PER_CALL.steps),
          );
        }
        again.end();
      } catch (error) {
        // Without some calls the trace may be malformed. That is only an attempt that has failed.
        if (!(error instanceof TraceFormatError)) throw error;
      }
      await effort.spend(1 + Math.floor(calls.length / PER_CALL.copiedCalls));
      const found = again.failure;
      if (found?.call !== failure.call)
        return { left: null, obstacle: calls.find((call) => call === found?.call) };
      const isSame = diagnosisOf(again, found).join() === wanted;
      if (isSame && isFailed(again, { ...failure, ...found }, [...initial, ...calls]))
        return { left: calls };
      return { left: null, obstacle: undefined };
    },
  });
}

/** Without some calls, a fault may look like a late start or a slip of logging. */
function isFailed(checker: CallChecker, failure: Goal, earlier: readonly Call[]): boolean {
  const survey = new LineSurvey(checker.cluster.header);
  for (const call of [...earlier, failure.call]) survey.takeCall(call, checker.indexing);
  const decision = decide(weigh([accuseCall(checker, failure)], survey.unknowns));
  if (decision.verdict !== "NO VERDICT") return decision.verdict === "FAILED";
  return failure.mayGuess === true && decision.question instanceof Guessed;
}

/** The cost of checking an initial state, as an approximate number of calls. */
function weightOf({ state: { log, snapshotIndex = 0 } }: Call): number {
  const logged = Math.floor((log?.entries.length ?? 0) / PER_CALL.entries);
  return 1 + logged + Math.floor(snapshotIndex / PER_CALL.entriesInSnapshot);
}

/** Equal for calls of one server with the same kinds of messages: see `Search.kindOf`. */
function kindOf({ server, isRestart, received, sent, state }: Call): string {
  const messages = [received, ...sent].map((it) => it && [it.type, it.to, !it.entries?.length]);
  return JSON.stringify([server, isRestart, messages, !state.log?.entries.length]);
}

/**
 * Removes the calls that now fail, such as receipts of removed messages. Null if the original
 * failure disappears.
 */
async function withoutOrphans(calls: readonly Call[], { attempt, effort }: Search<Call>) {
  let kept = calls;
  while (calls.length - kept.length <= MAX_ORPHANS && effort.mayContinue()) {
    const result = await attempt(kept);
    if (result.left !== null || result.obstacle === undefined) return result.left;
    kept = kept.filter((call) => call !== result.obstacle);
  }
  return null;
}
