/** Moves states from one numbering to another: to a new one, or to that of another thread. */
import type { Value } from "../values.ts";
import { hasParts, OBJECT, partsFirst } from "./kinds.ts";
import type { Numbering } from "./numbering.ts";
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
  const isPacked = (old: number): boolean => packed.has(old);
  const add = (old: number): void => {
    const start = rows.starts[old] as number;
    const end = rows.starts[old + 1] as number;
    const kind = rows.words[start] as number;
    words.push(kind > 0 ? (packed.get(kind) as number) : kind);
    for (let at = start + 1; at < end; at++) {
      const word = rows.words[at] as number;
      if (kind === OBJECT) words.push(lazyValues.push(allLazy[word] as Value) - 1);
      else words.push(hasParts(kind) ? (packed.get(word) as number) : word);
    }
    packed.set(old, starts.push(words.length) - 2);
  };
  const states = new Int32Array(vectors.length);
  for (let i = 0; i < vectors.length; i++) {
    const old = vectors[i] as number;
    if (!packed.has(old)) partsFirst(rows, old, isPacked, add);
    states[i] = packed.get(old) as number;
  }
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
      kind === OBJECT
        ? numbering.numberOfSettled(lazyValues[row[1] as number] as Value)
        : numbering.numberOfRow(row, length);
  }
  const vectors = new Int32Array(states.length);
  for (let i = 0; i < states.length; i++) vectors[i] = numbers[states[i] as number] as number;
  return vectors;
}
