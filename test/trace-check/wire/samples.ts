/**
 * Unsafe wire traces. The file of the same name in samples/safe is a correct run that differs in a
 * few lines.
 */
import { join } from "node:path";
import type { WireRuleName } from "../../../trace-check/violations/wire/rules.ts";

/** The name, the broken rule, the line that breaks it, and the lines that the report must cite. */
const TABLE: readonly (readonly [string, WireRuleName, number, readonly number[]])[] = [
  ["bare-reply-counted-twice", "IsCommitted", 13, [10]],
  ["changed-rejection", "WasSent", 9, [8]],
  ["changed-vote", "WasSent", 14, [13]],
  ["claim-longer-log", "ClaimsOwnLog", 16, [7]],
  ["claim-rejected-entry", "ClaimsOwnLog", 20, [17]],
  ["early-follower", "MayApply", 14, [13]],
  ["early-leader", "MayApply", 14, [13]],
  ["once-received-overwritten", "PreviousTermMatches", 40, [23, 24, 39]],
  ["once-received-rejected", "PreviousTermMatches", 13, [8, 12]],
  ["order-swapped", "AppliedInOrder", 19, [18]],
  ["order-twice", "AppliedInOrder", 19, [18]],
  ["overwritten-after-restart", "OneEntryPerIndex", 18, [12]],
  ["overwritten-figure-8", "MayApply", 19, [15, 18]],
  ["wrong-term-after-snapshot", "KeepsPromise", 13, [11]],
];

const path = (folder: string, name: string) =>
  join(import.meta.dirname, "samples", folder, `${name}.ndjson`);

export const SAMPLES = TABLE.map(([name, rule, line, evidence]) => {
  return { name, rule, line, evidence, safe: path("safe", name), unsafe: path("unsafe", name) };
});
