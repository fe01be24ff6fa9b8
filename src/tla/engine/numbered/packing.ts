/** Moves states from one numbering to another: to a new one, or to that of another thread. */
import type { Value } from "../values.ts";
import { hasParts, LAZY, type Numbering } from "./numbering.ts";
import type { RowList } from "./rows.ts";

/** States with the rows of their values, which are numbered anew. A part comes before its whole. */
export interface PackedStates extends RowList {
  readonly states: Int32Array;
  /** If there are any, the states cannot be sent to another thread. */
  readonly lazyValues: readonly Value[];
}

/** Packs vectors of numbers, with all the values that they need. */
export function pack(
  { rows, lazyValues: allLazy }: Pick<Numbering, "rows" | "lazyValues">,
  vectors: Int32Array,
): PackedStates {
  const words: number[] = [];
  const starts = [0, 0];
  const lazyValues: Value[] = [];
  const packed = new Map<number, number>();
  const numberOf = (old: number): number => packed.get(old) ?? add(old);
  const add = (old: number): number => {
    const start = rows.starts[old] as number;
    const end = rows.starts[old + 1] as number;
    const kind = rows.words[start] as number;
    if (hasParts(kind)) {
      const row = [kind > 0 ? numberOf(kind) : kind];
      for (let at = start + 1; at < end; at++) row.push(numberOf(rows.words[at] as number));
      for (const word of row) words.push(word);
    } else if (kind === LAZY) {
      words.push(LAZY, lazyValues.push(allLazy[rows.words[start + 1] as number] as Value) - 1);
    } else {
      for (let at = start; at < end; at++) words.push(rows.words[at] as number);
    }
    const number = starts.push(words.length) - 2;
    packed.set(old, number);
    return number;
  };
  const states = new Int32Array(vectors.length);
  for (let i = 0; i < vectors.length; i++) states[i] = numberOf(vectors[i] as number);
  return { states, lazyValues, words: new Int32Array(words), starts: new Int32Array(starts) };
}

/** The vectors of packed states in a numbering. */
export function unpack(
  numbering: Numbering,
  { words, starts, states, lazyValues }: PackedStates,
): Int32Array {
  const numbers = new Int32Array(starts.length - 1);
  const row: number[] = [];
  for (let packed = 1; packed < numbers.length; packed++) {
    const start = starts[packed] as number;
    const length = (starts[packed + 1] as number) - start;
    const kind = words[start] as number;
    row[0] = kind > 0 ? (numbers[kind] as number) : kind;
    for (let i = 1; i < length; i++) {
      const word = words[start + i] as number;
      row[i] = hasParts(kind) ? (numbers[word] as number) : word;
    }
    numbers[packed] =
      kind === LAZY
        ? numbering.numberOfSettled(lazyValues[row[1] as number] as Value)
        : numbering.numberOfRow(row, length);
  }
  const vectors = new Int32Array(states.length);
  for (let i = 0; i < states.length; i++) vectors[i] = numbers[states[i] as number] as number;
  return vectors;
}
