/** Few calls that still fail in the same way. */
import { TraceFormatError } from "../../../src/trace/error.ts";
import type { Call } from "../../handlers/call.ts";
import { CallJudge, type Failure } from "../../safety/judge.ts";
import { diagnosisOf } from "./diagnosis.ts";
import { callsText } from "./written.ts";

/** The search ends after it has judged so many calls. */
const MAX_WORK = 1_000_000;

/** Removes runs of calls, from long ones to single ones. The judge must have kept all calls. */
export function minimiseCalls(
  judge: CallJudge,
  failure: Failure,
): { text: string; events: number } {
  const header = {
    ...judge.cluster.header,
    servers: judge.cluster.servers.map(({ name }) => name),
  };
  const initial = judge.initial.map((call) => judge.counting.fromOne(call));
  // The same facts, so that no removed call is the reason why the last one fails.
  const wanted = JSON.stringify(diagnosisOf(judge, failure));
  let work = 0;
  const stillFails = (calls: readonly Call[]): boolean => {
    const again = new CallJudge(header, { strict: failure.fault.kind === "note" });
    try {
      for (const call of initial) again.admit(call);
      if (calls.every((call) => again.take(call))) again.take(failure.call);
    } catch (error) {
      if (!(error instanceof TraceFormatError)) throw error;
    }
    work += again.calls;
    return (
      again.failure?.call === failure.call &&
      JSON.stringify(diagnosisOf(again, again.failure)) === wanted
    );
  };
  let calls = judge.history.map(({ call }) => call);
  for (let size = calls.length; size >= 1; size >>= 1) {
    for (let end = calls.length; end > 0 && work < MAX_WORK; end -= size) {
      const fewer = [...calls.slice(0, Math.max(0, end - size)), ...calls.slice(end)];
      if (stillFails(fewer)) calls = fewer;
    }
  }
  return {
    text: callsText(header, [...initial, ...calls, failure.call]),
    events: calls.length + 1,
  };
}
