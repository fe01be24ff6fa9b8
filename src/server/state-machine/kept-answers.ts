/**
 * A remembered answer has the value that its command has replaced. Such values may together be larger
 * than the store, and no delete frees them. So the long ones stay outside the heap.
 */
import type { StoreAnswer } from "./store-answer.ts";

/** A value with more characters is kept as bytes. */
const LONG_CHARACTERS = 256;

/** A long value, as the UTF-8 of its JSON. That keeps half of a surrogate pair too. */
export class LongValue {
  readonly length: number;
  readonly #bytes: Uint8Array;

  constructor(value: string) {
    this.length = value.length;
    this.#bytes = new TextEncoder().encode(JSON.stringify(value));
  }

  get json(): string {
    return new TextDecoder().decode(this.#bytes);
  }
}

/** An answer as the store remembers it. */
export type KeptAnswer =
  StoreAnswer | { readonly status: "done" | "different"; readonly value: LongValue };

/** The value itself if it is short. */
export function keepValue(value: string): string | LongValue {
  return value.length > LONG_CHARACTERS ? new LongValue(value) : value;
}

/** The answer in the form in which it is remembered. */
export function keepAnswer(answer: StoreAnswer): KeptAnswer {
  const isLong = "value" in answer && (answer.value?.length ?? 0) > LONG_CHARACTERS;
  return isLong ? { status: answer.status, value: new LongValue(answer.value ?? "") } : answer;
}

/** The answer that `keepAnswer` was given. */
export function recallAnswer(kept: KeptAnswer): StoreAnswer {
  if (!("value" in kept && kept.value instanceof LongValue)) return kept as StoreAnswer;
  return { status: kept.status, value: JSON.parse(kept.value.json) };
}
