/** The rows of a run as text, and what `--expect` has made of them. */

import { counted, withCommas } from "../../../src/support/counted.ts";
import { keepWhole } from "../../../src/support/keep-whole.ts";
import { truncate } from "../../../src/support/text.ts";
import { type CheckResult, printable } from "./result.ts";
import { groupRows } from "./row-details.ts";
import { nameCauses, type TraceRow } from "./rows.ts";

/** Without `--verbose`, a list has at most this many lines. */
const MAX_LISTED = 30;
const MAX_FIRST_ENTRIES = 4;
const MAX_CAUSE_LENGTH = 160;

/** The traces by cause. Empty if the verdict's own line says as much. */
export function tabulateRows(result: CheckResult, isVerbose: boolean): readonly string[] {
  const { rows, expectations } = result;
  if (rows.length < 2 && expectations === undefined) return [];
  if (!isVerbose && rows.every(({ verdict }) => verdict === "PASSED")) return [];
  return listGroups(result, isVerbose);
}

/** One line for each cause, and below it the names of its traces. */
export function listGroups(result: CheckResult, isVerbose: boolean): readonly string[] {
  const width = withCommas(result.rows.length).length;
  const lines = groupRows(result).flatMap(({ verdict, cause, rows: own }) => {
    // Only the verdict of the run is in capitals, because scripts look for it.
    const head = `${withCommas(own.length).padStart(width)} ${verdict.toLowerCase()}  ${truncate(cause, MAX_CAUSE_LENGTH)}`;
    const names =
      verdict === "PASSED" && !isVerbose ? [] : shorten(own.map(describeRow), isVerbose);
    return [head.trimEnd(), ...names.map((name) => " ".repeat(width + 3) + name)];
  });
  return lines.map(printable);
}

/** One line for each cause that `--expect` has accepted, with a count and an example. */
export function listExpected(result: CheckResult): readonly string[] {
  const groups = groupRows(result).filter(({ rows }) => rows[0]?.expected !== undefined);
  return groups.map(({ verdict, cause, rows }) => {
    const count = `${withCommas(rows.length)} ${verdict.toLowerCase()}`;
    const example = rows.slice(0, 1).map(describeRow);
    const lead = rows.length > 1 ? "as in" : "in";
    return printable(`  ${count}  ${truncate(cause, MAX_CAUSE_LENGTH)}, ${lead} ${example}`);
  });
}

function describeRow({ name, execution, verdict, causes }: TraceRow): string {
  const [first] = causes;
  const others = verdict === "FAILED" ? nameCauses(causes).slice(1) : [];
  const parts = [
    keepWhole(name),
    execution !== undefined && `execution ${execution}`,
    first?.line &&
      (name.startsWith(first.file) ? `line ${first.line}` : `${first.file}:${first.line}`),
    others.length > 0 && `also ${others.join(", ")}`,
  ];
  return parts.filter(Boolean).join(", ");
}

function shorten(lines: readonly string[], isVerbose: boolean): readonly string[] {
  if (isVerbose || lines.length <= MAX_LISTED) return lines;
  return [
    ...lines.slice(0, MAX_LISTED),
    `# and ${withCommas(lines.length - MAX_LISTED)} more: add --verbose`,
  ];
}

/** The entries that would accept the red rows, ready to be copied. */
export function proposeEntries(
  { rows, expectations }: CheckResult,
  isVerbose: boolean,
): readonly string[] {
  // The advice for an assumption names `--allow`, which is enough for a user without such a file.
  const isAdvised = ({ verdict, assumptions }: TraceRow) =>
    !isVerbose && expectations === undefined && verdict === "UNCERTIFIED" && assumptions;
  const entries = [...new Set(rows.flatMap((row) => (isAdvised(row) ? [] : (row.entry ?? []))))];
  if (entries.length === 0) return [];
  // Who has no such file yet first fixes the causes that are bugs.
  if (!isVerbose && expectations === undefined && entries.length > MAX_FIRST_ENTRIES)
    return [
      "If a test does this on purpose, or the bug is known, --verbose prints its line for --expect.",
    ];
  return [
    "If a test does this on purpose, or the bug is known, add its line to the --expect file:",
    ...shorten(entries, isVerbose).map((entry) => keepWhole(printable(`  ${entry}`))),
  ];
}

/** How many traces were expected, and the entries that matched nothing. */
export function describeExpectations({ rows, expectations }: CheckResult): readonly string[] {
  if (expectations === undefined) return [];
  const expected = rows.filter((row) => row.expected !== undefined).length;
  const red = rows.filter((row) => !row.accepted).length;
  const idle = expectations.filter(({ matches }) => matches === 0);
  return [
    `expected: ${counted(expected, "trace")}; not expected: ${withCommas(red)}`,
    ...idle.map(({ line, pattern, expects }) =>
      printable(`matched nothing: ${pattern} ${expects.join()} (line ${line} of the expectations)`),
    ),
  ];
}
