/** The explanation of harm in a call that the search has not reached. It has only logged values. */

import { diagnoseViolation } from "../../../diagnosis/diagnosis.ts";
import { OUTCOME_PROPERTIES, type Violation } from "../../../violations/invariants/violation.ts";
import { baseExplanation, type Explanation } from "../explain.ts";
import { asLoneEvent } from "./as-events.ts";

/**
 * @param name what reports call the execution
 * @param seq the number of the call among those of its server
 */
export function explainHarm(
  name: string,
  servers: readonly string[],
  violation: Violation,
  seq: number,
) {
  const { call, property, expected, actual } = violation;
  const loaded = asLoneEvent(name, servers, call, seq);
  const [event] = loaded.trace.events;
  if (event === undefined) throw new RangeError("a call has no event");

  const [section, sentence] = OUTCOME_PROPERTIES[property];
  const meaning = { section, sentence };
  const [, facts, instead] = diagnoseViolation(violation);
  const findings = [{ name: property, expected, actual }];
  const divergence = { ...event, event: 0, kind: "violated" as const, findings, decisions: [] };

  const explanation: Explanation = {
    ...baseExplanation(loaded, divergence, null, () => meaning),
    because: [{ name: property, holds: null, meaning, facts }],
    instead,
  };
  return { loaded, verdict: { trace: name, eventsChecked: 0, divergence }, explanation };
}
