/** Reads and writes verdicts.tsv, which has the truth and the verdict of each stored trace. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const TABLE = join(import.meta.dirname, "..", "verdicts.tsv");
const COLUMNS = ["trace", "options", "truth", "verdict", "cause", "line"] as const;
const EMPTY = "-";

/** CONTRIBUTING.md says what each one means. */
const TRUTHS = ["safe", "unsafe", "hidden", "unclear"];

/** A new row has no verdict yet. */
export type Row = Readonly<Record<(typeof COLUMNS)[number], string>>;

export function readRows(): readonly Row[] {
  const lines = readFileSync(TABLE, "utf8").split(/\r?\n/);
  return lines.flatMap((text, position) =>
    position === 0 || text.trim() === "" ? [] : parseRow(text, position + 1),
  );
}

function parseRow(text: string, number: number): Row {
  const cells = text.split("\t").map((cell) => (cell === EMPTY ? "" : cell.trim()));
  const [trace = "", options = "", truth = "", verdict = "", cause = "", line = ""] = cells;
  if (!TRUTHS.includes(truth))
    throw new Error(
      `verdicts.tsv:${number}: write the trace, its options or "-", and one of ${TRUTHS.join(", ")}. Put a tab between them.`,
    );
  return { trace, options, truth, verdict, cause, line };
}

/** What tells a row from all others. */
export function nameRow({ trace, options }: Row): string {
  return `${trace} ${options}`.trim();
}

/** The file or the folder, without the number of a header or the name of a group. */
export function findPath({ trace }: Row): string {
  return trace.replace(/[#@].*/, "");
}

/** Replaces the rows of the same names, and sorts the table. */
export function storeRows(renewed: readonly Row[]): void {
  const rows = new Map([...readRows(), ...renewed].map((row) => [nameRow(row), row]));
  const lines = [...rows.values()].map((row) => COLUMNS.map((it) => row[it] || EMPTY).join("\t"));
  writeFileSync(TABLE, `${[COLUMNS.join("\t"), ...lines.sort()].join("\n")}\n`);
}
