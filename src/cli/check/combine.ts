/** Adds up the results of several checks. */
import { type CheckResult, emptyRuleCounts, Tally } from "../../../trace-check/index.ts";

/** @param unread what is known about the paths that no check has got */
export function combineResults(
  results: readonly CheckResult[],
  { engine, countRules }: { readonly engine: string; readonly countRules: boolean },
  unread: Partial<CheckResult> = {},
): CheckResult {
  const rules = countRules ? emptyRuleCounts(Object.keys(results[0]?.rules ?? {})) : null;
  // A result of two engines names them as "tlc and compiled". Each name must appear only once.
  const engines = new Set(results.flatMap((each) => each.engine.split(" and ")));
  const tally = new Tally([...engines].join(" and ") || engine, rules);
  for (const part of [unread, ...results]) tally.add(part);
  // A result has only its speed, so its time is computed from that. A speed of 0 counts as no time.
  const seconds = results.map(({ events, eventsPerSecond: rate }) => rate && events / rate);
  return tally.result(seconds.reduce((sum, each) => sum + each, 0));
}
