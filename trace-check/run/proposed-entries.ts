/**
 * Which red rows get a proposed expectation. Users copy each proposal, and keep it for years. So a
 * proposal must not accept the next bug in its trace.
 */
import type { RowCause } from "../report/explain/explain.ts";
import { LACK_RULES } from "../violations/wire/obligation-rules.ts";
import { HARMS } from "../violations/wire/rules.ts";
import { STALL_RULES } from "../violations/wire/service-rules.ts";

/** A setting or a better log answers these. An expectation would leave the trace unchecked. */
const ANSWERABLE = [
  "guessedName",
  "unmatchedCommand",
  "unsentChange",
  "skippedEntry",
  "lostCharacters",
  "unprovedSpec",
  "unlistedServer",
  "unmarkedChange",
];

/** Any bug that no rule knows gets this cause. */
const UNNAMED = "unexplainedLine";

/** The loggers give this name to a trace whose test they cannot find. */
const NAMED_BY_ORDER = /(^|\/)cluster(-\d+)?\.ndjson/;

/** Whether the report may propose to expect this cause. */
export function mayPropose({ name, cause, fits, setting, needsMapping }: RowCause): boolean {
  if (setting !== undefined || needsMapping) return false;
  // The advice of such a rule says what to correct, or when to allow it.
  if (name in LACK_RULES && fits === undefined) return false;
  switch (name) {
    case "ERROR":
      return false;
    // Behind a question, the check does not know which rules hold. But no line follows this one.
    case "NO_VERDICT":
      return cause === "unendedStep";
    case "UNCERTIFIED":
      if (fits !== undefined) return true;
      return cause !== undefined && cause !== UNNAMED && !ANSWERABLE.includes(cause);
    default:
      return true;
  }
}

/** With the pattern `*`, a line for this cause would accept that harm from any bug. A stall loses nothing. */
export function isUnknownHarm({ name, fits }: RowCause): boolean {
  return fits === undefined && HARMS.includes(name) && !(name in STALL_RULES);
}

/** The reason of a proposal for the trace with this name, which the user completes. */
export function writeReason(name: string): string {
  if (!NAMED_BY_ORDER.test(name)) return "TODO: say why";
  return "TODO: say why. In the next run, this name may be another test's: name the trace with record_as";
}
