import type { Line } from "../damage/correct-runs.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { numberLines } from "./cuts.ts";

/** n1 leads term 7 before the first line, and commits the entries 41 and 42. */
export function running(header: Line = {}): Script {
  return new Script("123", header)
    .copy(1, "23", 7, [40, 7], [entry(7)], 40)
    .copy(1, "23", 7, [41, 7], [entry(7)], 41)
    .commit(1, 7, [42, 7]);
}

/** A new cluster commits four entries. `seq` shows that the lines of the second are lost. */
export function withGap(goOn: (script: Script) => unknown = () => {}): Line[] {
  const script = new Script().elect(1, "23", 1).copy(1, "23", 1, EMPTY, [entry(1)]);
  const first = script.lines.length;
  for (const index of [1, 2, 3]) script.copy(1, "23", 1, [index, 1], [entry(1)], index);
  goOn(script);
  return numberLines(script.lines).toSpliced(first, 8);
}
