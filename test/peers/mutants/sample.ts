/** Draws a sample of mutants. */
import { createHash } from "node:crypto";

/** One small change of a library. */
export interface Mutant {
  readonly id: number;
  /** Its place, its function and its kind, such as "log.go:140:2 append call". */
  readonly name: string;
  /** The line that it changes. */
  readonly line: string;
}

/** In the order of the source. A larger sample of a seed contains each smaller one. */
export function drawSample(all: readonly Mutant[], count: number, seed: number): readonly Mutant[] {
  const drawLot = ({ name }: Mutant) =>
    createHash("sha256").update(`${seed} ${name}`).digest("hex");
  const drawn = new Set(all.map(drawLot).sort().slice(0, count));
  return all.filter((each) => drawn.has(drawLot(each)));
}
