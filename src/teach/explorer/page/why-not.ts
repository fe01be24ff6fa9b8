/** Explains the divergence of a recorded trace with the code of `lockstep check`. */

import {
  type Divergence,
  type Explanation,
  explain,
  MEANINGS,
  type TraceToCheck,
  type Words,
} from "../../../../trace-check/browser.ts";
import { lineOfEvent } from "../../../trace/reader.ts";
import { cached } from "../model/cached.ts";
import type { TakenStep } from "../model/frame.ts";
import { sources } from "./texts.ts";

const words: Words = new Map([
  ...MEANINGS,
  ...sources.rules.map((rule) => [rule.name, rule] as const),
]);

/** The result is cached, because explaining tries every rule. */
export const whyNotOf = cached((divergence: Divergence, trace: TraceToCheck): Explanation => {
  const locationOf = (event: number) => ({ file: trace.name, line: lineOfEvent(event) });
  return explain({ trace, locationOf }, divergence, words);
});

/**
 * The rules that forbid a step; none if the spec allows it.
 *
 * @param forgotten the rule that the code forgets; null for none
 */
export function rulesAgainst(step: TakenStep, forgotten: string | null): ReadonlySet<string> {
  const { divergence, trace } = step;
  if (divergence === null) return new Set();
  if (trace !== null) return new Set(whyNotOf(divergence, trace).because.map(({ name }) => name));
  const names = divergence.findings.map(({ name }) => name);
  return new Set(forgotten === null ? names : [...names, forgotten]);
}
