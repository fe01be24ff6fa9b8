/** Explains a trace of calls or messages, and carries the explanation out of a worker thread. */

import type { Counted } from "../checks/wire.ts";
import type { FileLocation, TraceToCheck } from "../read/files/traces.ts";
import { asEvents } from "../report/explain/calls/as-events.ts";
import { explainCall } from "../report/explain/calls/explain-call.ts";
import type { Explanation } from "../report/explain/explain.ts";
import type { Words } from "../report/explain/meanings.ts";
import type { CallChecker } from "../search/calls/checker.ts";
import type { HelpingSetting, SeenHarm } from "../verdict/findings.ts";
import type { CheckedTrace } from "./check-options.ts";

/** A checked trace as plain data, which a thread can send. */
export interface PackedTrace extends Pick<CheckedTrace, "verdict" | "explanation" | "fromThread"> {
  readonly trace: TraceToCheck;
  readonly locations: readonly FileLocation[];
}

/** What the stages know of a failure, beyond its own explanation. */
export interface Sequel {
  readonly harm?: SeenHarm | null;
  readonly setting?: HelpingSetting | undefined;
  readonly needsMapping?: boolean | undefined;
}

const MAP_FIRST =
  "Some types of messages are not known. Run --write-mapping before you expect this failure.";

function addSequel(
  explanation: Explanation,
  { harm = null, setting, needsMapping }: Sequel,
): Explanation {
  if (needsMapping)
    return { ...explanation, harm, hints: [...explanation.hints, MAP_FIRST], needsMapping };
  if (setting === undefined) return { ...explanation, harm };
  const others = explanation.hints.filter((it) => !it.startsWith(setting.advice));
  const hints = [`${setting.advice}. The check then gets past this line.`, ...others];
  return { ...explanation, harm, hints, setting: setting.text };
}

/** Takes the verdict from the checker, and explains a failure. The failing call is the last event. */
export function showCalls(
  calls: CallChecker,
  { group, ...sequel }: Sequel & { readonly group: string | undefined },
  getWords: () => Words,
): CheckedTrace {
  const loaded = asEvents(calls);
  const explanation = calls.failure && {
    ...addSequel(explainCall(calls, calls.failure, loaded, getWords()), sequel),
    ...(group !== undefined && { group }),
  };
  const divergence = explanation && { ...explanation, event: loaded.trace.events.length - 1 };
  const verdict = { trace: calls.name, eventsChecked: calls.calls, divergence };
  return { loaded, verdict, explanation, calls };
}

/** Adds the harm and the setting to what a check has explained already. */
export function showCounted({ checked }: Counted, sequel: Sequel): CheckedTrace | undefined {
  const explanation = checked?.explanation ? addSequel(checked.explanation, sequel) : null;
  return checked && { ...checked, explanation };
}

/** Gives a packed trace its usual form again. */
export function unpackTrace({ trace, locations, ...others }: PackedTrace): CheckedTrace {
  return { ...others, loaded: { trace, locationOf: (event) => locations[event] as FileLocation } };
}
