/** The file of `--expect`: each line has a pattern of names, what is expected, and a reason. */

import { suggestion } from "../../src/support/suggest.ts";
import type { RowCause } from "../report/explain/explain.ts";
import { printable } from "../report/formats/result.ts";
import { type Expectation, nameCauses, type TraceRow } from "../report/formats/rows.ts";
import { isUnknownHarm, mayPropose, writeReason } from "./proposed-entries.ts";
import { nameFile } from "./row-names.ts";

/** The rows of a run, and the files and folders that the user has named. */
export interface Suite {
  readonly rows: readonly TraceRow[];
  readonly paths: readonly string[];
}

const FORM =
  "Write an expectation like this: TestRestore*  IsCommitted  # the test replaces the log";

/** A name in quotes is a string of JSON. */
const QUOTED = /"(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4})*"/u.source;
const ENTRY = new RegExp(`^(${QUOTED}(?=\\s)|\\S+)([^#]*)#?(.*)$`, "su");
const EXACT_NAME = new RegExp(`^${QUOTED}$`, "u");

/** With a pattern for all traces, these would leave a check that cannot fail. */
const CATCH_ALLS = ["FAILED", "NO_VERDICT", "invalidInput"];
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

    const [, pattern = "", what = "", reason = ""] = ENTRY.exec(trimmed) ?? [];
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
  if (expects.join() === "") return `the line does not say what is expected. ${FORM}`;
  if (reason === "") return `the line has no reason after a #. ${FORM}`;
  const odd = expects.find((name) => !/^\w+$/.test(name));
  if (odd !== undefined)
    return `${JSON.stringify(odd)} is not one name. Put commas between rules, and put a name with a blank in double quotes`;
  if (expects.includes("PASSED")) return "a pass needs no expectation. Remove it";
  if (expects.includes("NoError"))
    return "NoError would accept any error. Write the name that the report gives this one";
  if (ALL_TRACES.test(pattern) && expects.some((name) => CATCH_ALLS.includes(name)))
    return "the line would accept anything in any trace. Name the test, or the rule";
  return null;
}

/** The named folder may be a temporary one. With several paths, it tells their traces apart. */
function omitFolder(name: string, [first = "", ...others]: readonly string[]): string {
  const folder = nameFile(first).replace(/\/*$/, "/");
  return others.length === 0 && name.startsWith(folder) ? name.slice(folder.length) : name;
}

/** The texts that a pattern is held against. */
function listSpellings({ name, execution }: TraceRow): readonly string[] {
  const withoutEnding = name.replace(/\.(ndjson|jsonl|log)(\.gz)?(?=$|[#@])/, "");
  return [name, withoutEnding, ...(execution === undefined ? [] : [execution])];
}

/** Returns a test of whether a pattern fits a row. */
function compilePattern(pattern: string, paths: readonly string[]) {
  if (EXACT_NAME.test(pattern)) {
    const name: string = JSON.parse(pattern);
    return (row: TraceRow): boolean => omitFolder(row.name, paths) === name;
  }

  const source = pattern
    .replaceAll("\\", "/")
    .replace(/^\.\//, "")
    .replace(/\*+|\?|[^*?]+/g, (part) => {
      if (part === "?") return ".";
      return part.startsWith("*") ? ".*" : RegExp.escape(part);
    });
  // A pattern may leave out the first folders, so it fits wherever the traces are.
  const names = new RegExp(`(^|/)${source}$`, "s");

  return (row: TraceRow): boolean => listSpellings(row).some((it) => names.test(it));
}

/** Returns a test of whether the entry expects a cause of a row. */
export function compileEntry({ pattern, expects }: Expectation, { paths }: Suite) {
  const fitsName = compilePattern(pattern, paths);
  return (row: TraceRow, { name, fits, cause, rulesAtStake = [] }: RowCause): boolean => {
    const isRule = !OTHER_CAUSES.includes(name) || rulesAtStake.length > 0;
    // The other traces of its folder may decide whether a guessed name gets a question.
    const asQuestion = cause === "guessedName" ? ["NO_VERDICT", "unconfirmedGuess"] : [];
    const words = [name, fits, cause, ...rulesAtStake, isRule && "FAILED", ...asQuestion];
    return name !== "ERROR" && expects.some((word) => words.includes(word)) && fitsName(row);
  };
}

/** Whether the entry would accept anything in each of several files, as `test_* FAILED` may. */
export function acceptsAll({ pattern, expects }: Expectation, { rows, paths }: Suite): boolean {
  if (!expects.some((name) => CATCH_ALLS.includes(name))) return false;
  const countFiles = (some: readonly TraceRow[]) =>
    new Set(some.map(({ name }) => name.replace(/(#\d+)?(@[^/.]*)?$/, ""))).size;
  return (
    countFiles(rows) > 1 &&
    countFiles(rows.filter(compilePattern(pattern, paths))) === countFiles(rows)
  );
}

/** Notes about entries that are too wide, or that misspell a cause of a red row. */
export function reviewEntries(entries: readonly Expectation[], suite: Suite): readonly string[] {
  const red = suite.rows
    .filter((row) => !row.accepted)
    .flatMap(({ causes }) => [...nameCauses(causes), ...causes.map(({ name }) => name)]);
  return entries.flatMap((entry) => {
    const place = `line ${entry.line} of the expectations`;
    if (acceptsAll(entry, suite))
      return `${place} is not used, because it would accept anything in each file. Name the test, or the rule`;
    const misspelled = entry.expects.filter((name) => !red.includes(name) && suggestion(name, red));
    return misspelled.map((name) => `${place} has ${name}${suggestion(name, red)}`);
  });
}

/** Returns a function that writes the entry for some causes of a row. That gives null if none is safe. */
export function prepareEntries({ rows, paths }: Suite, isRacy = false) {
  // By each pattern without a wildcard: how many rows it fits.
  const fitting = new Map<string, number>();
  for (const row of rows)
    for (const end of new Set(listSpellings(row).flatMap(listEnds)))
      fitting.set(end, (fitting.get(end) ?? 0) + 1);

  const writePattern = (row: TraceRow) => {
    const name = omitFolder(row.name, paths);
    const isPlain = fitting.get(name) === 1 && !/^[#"]|[\s*?\\\p{C}]/u.test(name);
    // The escapes of `printable` are those of JSON.
    return isPlain ? name : printable(JSON.stringify(name));
  };

  return (row: TraceRow, causes: readonly RowCause[]): string | null => {
    if (causes.length === 0 || !causes.every(mayPropose)) return null;
    if (isRacy && causes.some(isUnknownHarm)) return null;
    // A race shows in another test in each run.
    const pattern = isRacy || causes.every(({ fits }) => fits) ? "*" : writePattern(row);
    const reason = writeReason(pattern === "*" ? pattern : row.name);
    // In a race, the same causes come in any order.
    const names = isRacy ? nameCauses(causes).toSorted() : nameCauses(causes);
    return `${pattern}  ${names.join()}  # ${reason}`;
  };
}

/** A path, and the same without each number of its first folders. */
function listEnds(path: string): readonly string[] {
  return path.split("/").map((_, first, parts) => parts.slice(first).join("/"));
}
