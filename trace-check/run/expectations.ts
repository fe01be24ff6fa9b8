/** The file of `--expect`: each line has a pattern of names, what is expected, and a reason. */
import { suggestion } from "../../src/support/suggest.ts";
import type { RowCause } from "../report/explain/explain.ts";
import { type Expectation, nameCauses, type TraceRow } from "../report/formats/rows.ts";

const FORM = "Write an entry like this: TestRestore*  IsCommitted  # the test replaces the log";

/** With a pattern for all traces, these would leave a check that cannot fail. */
const CATCH_ALLS = ["FAILED", "NO_VERDICT"];
const ALL_TRACES = /^[*?/]*\*[*?/]*(\.\w+\**)?$/;

/** The causes that are no broken rule. */
const OTHER_CAUSES = ["UNCERTIFIED", "NO_VERDICT", "ERROR"];

/** The entries of a file, or its first mistake. */
export function parseExpectations(
  text: string,
): readonly Expectation[] | { line: number; fault: string } {
  const entries: Expectation[] = [];
  for (const [position, whole] of text.split(/\r\n?|\n/).entries()) {
    const trimmed = whole.trim();
    if (trimmed === "" || trimmed.startsWith("#")) continue;

    const [, pattern = "", what = "", reason = ""] = /^(\S+)([^#]*)#?(.*)$/s.exec(trimmed) ?? [];
    const expects = what
      .replace("NO VERDICT", "NO_VERDICT")
      .split(",")
      .map((it) => it.trim());
    const entry = { line: position + 1, pattern, expects, reason: reason.trim(), matches: 0 };
    const fault = findFault(entry);
    if (fault !== null) return { line: entry.line, fault };
    entries.push(entry);
  }
  return entries;
}

function findFault({ pattern, expects, reason }: Expectation): string | null {
  if (expects.join() === "") return `the entry does not say what is expected. ${FORM}`;
  if (reason === "") return `the entry has no reason after a #. ${FORM}`;
  const odd = expects.find((name) => !/^\w+$/.test(name));
  if (odd !== undefined)
    return `${JSON.stringify(odd)} is not one name. Put commas between rules, and write ? for a blank in the pattern`;
  if (expects.includes("PASSED")) return "a pass needs no entry. Remove it";
  if (ALL_TRACES.test(pattern) && expects.some((name) => CATCH_ALLS.includes(name)))
    return "the entry would accept anything in any trace. Name the test, or the rule";
  return null;
}

/** Returns a test of whether a pattern fits a row. */
function compilePattern(pattern: string) {
  const source = pattern
    .replaceAll("\\", "/")
    .replace(/^\.\//, "")
    .replace(/[.+^${}()|[\]]/g, "\\$&")
    .replaceAll("?", ".")
    .replace(/\*+/g, ".*");
  // A pattern may leave out the first folders, so it fits wherever the traces are.
  const names = new RegExp(`(^|/)${source}$`, "s");

  return (row: TraceRow): boolean => {
    const spellings = [
      row.name,
      row.name.replace(/\.(ndjson|jsonl|log)(\.gz)?(?=$|[#@])/, ""),
      row.execution,
    ];
    return spellings.some((it) => it !== undefined && names.test(it));
  };
}

/** Returns a test of whether the entry expects a cause of a row. */
export function compileEntry({ pattern, expects }: Expectation) {
  const fitsName = compilePattern(pattern);
  return (row: TraceRow, { name, fits, rulesAtStake = [] }: RowCause): boolean => {
    const isRule = !OTHER_CAUSES.includes(name) || rulesAtStake.length > 0;
    const words = [name, fits, ...rulesAtStake, isRule && "FAILED"];
    return name !== "ERROR" && expects.some((word) => words.includes(word)) && fitsName(row);
  };
}

/** Whether the entry would accept anything in each of several files, as `test_* FAILED` may. */
export function acceptsAll({ pattern, expects }: Expectation, rows: readonly TraceRow[]): boolean {
  if (!expects.some((name) => CATCH_ALLS.includes(name))) return false;
  const countFiles = (some: readonly TraceRow[]) =>
    new Set(some.map(({ name }) => name.replace(/(#\d+)?(@[^/.]*)?$/, ""))).size;
  return (
    countFiles(rows) > 1 && countFiles(rows.filter(compilePattern(pattern))) === countFiles(rows)
  );
}

/** Notes about entries that are too wide, or that misspell a cause of a red row. */
export function reviewEntries(
  entries: readonly Expectation[],
  rows: readonly TraceRow[],
): readonly string[] {
  const red = rows.filter((row) => !row.accepted).flatMap(({ causes }) => nameCauses(causes));
  return entries.flatMap((entry) => {
    const place = `line ${entry.line} of the expectations`;
    if (acceptsAll(entry, rows))
      return `${place} is not used, because it would accept anything in each file. Name the test, or the rule`;
    const misspelled = entry.expects.filter((name) => !red.includes(name) && suggestion(name, red));
    return misspelled.map((name) => `${place} has ${name}${suggestion(name, red)}`);
  });
}

/** The entry that expects these causes of the trace with this name. Null if none can. */
export function writeEntry(name: string, causes: readonly RowCause[]): string | null {
  if (causes.length === 0 || causes.some((cause) => cause.name === "ERROR")) return null;
  // A race shows in another test in each run.
  const pattern = causes.every(({ fits }) => fits) ? "*" : name.replace(/^#|[\s*\p{C}]/gu, "?");
  return `${pattern}  ${nameCauses(causes).join()}  # TODO: say why`;
}
