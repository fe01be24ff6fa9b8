import { counted } from "../../../src/support/counted.ts";
import { type Engine, EngineError, type Verdict } from "./engine.ts";

/**
 * Runs two engines, and returns the verdicts of the first. It throws an EngineError if they differ.
 */
export function crossCheck(first: Engine, second: Engine): Engine {
  return {
    ...(first.confirm && { confirm: first.confirm }),
    name: "both",
    async check(traces) {
      const [verdicts, others] = [await first.check(traces), await second.check(traces)];
      for (const [position, verdict] of verdicts.entries()) {
        const [own, other] = [outline(verdict), outline(others[position])];
        if (own === other) continue;
        const problem = `the engines do not agree on ${verdict.trace}: ${first.name} says ${own}, ${second.name} says ${other}`;
        throw new EngineError(
          `${problem}. One of them has a bug: please report it, with the trace`,
        );
      }
      return verdicts;
    },
  };
}

/** The part of a verdict on which two engines must agree, in words. */
function outline(verdict: Verdict | undefined): string {
  if (verdict === undefined) return "nothing";
  if (verdict.divergence === null) return `valid, ${counted(verdict.eventsChecked, "event")}`;
  const { kind, event, findings } = verdict.divergence;
  return `${kind} at event ${event + 1} (${findings.map(({ name }) => name).join(", ")})`;
}
