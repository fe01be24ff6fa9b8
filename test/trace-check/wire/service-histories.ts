/** Histories of clients, written in few words, and what the checker says about them. */
import { checkTraces } from "../../../src/check.ts";
import { readDocument } from "../../docs/documents.ts";

/** A correct beginning, so that the trace has something to check. */
const OPENING = readDocument("docs/examples/wire-votes-twice.ndjson").split("\n").slice(0, 4);

/** Such as "propose c1", "answered c1" or "answered r1 [c1 c2]". */
export function parseLine(text: string) {
  const [, word = "", id = "", state] = /^(\w+) (\w+)(?: \[(.*)\])?$/.exec(text) ?? [];
  return {
    kind: word === "rejected" ? "refused" : word,
    id,
    state: state?.split(" ").filter(Boolean),
  };
}

/** The result for a trace with these lines `chaos`. */
export function checkLines(lines: readonly unknown[]) {
  return checkAfterOpening(lines.map((chaos) => ({ server: "n1", chaos })));
}

/** The result for a trace that ends in these lines. */
export function checkAfterOpening(lines: readonly object[]) {
  return checkTraces({ lines: [...OPENING.map((it) => JSON.parse(it)), ...lines] });
}

/** The sorted names of the rules that a history breaks. */
export async function listBroken(history: readonly string[]): Promise<readonly string[]> {
  const lines = history.map(parseLine).map(({ kind, id, state }) => ({ [kind]: id, state }));
  const { rows } = await checkLines(lines);
  return [...new Set(rows.flatMap(({ causes }) => causes.map(({ name }) => name)))].sort();
}
