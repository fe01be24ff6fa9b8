import { keepParsed, type LongValue, writeWithGaps } from "./kept-answers.ts";

/** The lowest unanswered number of a session, and its answers from there on, in the order of their numbers. */
export type SessionList<Answer> = readonly [
  lowestUnanswered: number,
  ...(readonly [sequence: number, answer: Answer])[],
];

/** A longer text stays a LongValue of its own, so that unpacking a session has a bounded cost. */
const MAX_PACKED_CHARACTERS = 4096;

/** A session that was not used lately, as bytes outside the heap. It never changes. */
export class PackedSession<Answer> {
  readonly #bytes: Uint8Array;
  readonly #long: readonly LongValue[];

  constructor(list: SessionList<Answer>) {
    const { json, long } = writeWithGaps(list, MAX_PACKED_CHARACTERS);
    this.#bytes = new TextEncoder().encode(json);
    this.#long = long;
  }

  list(): SessionList<Answer> {
    const long = this.#long.values();
    return keepList(JSON.parse(new TextDecoder().decode(this.#bytes)), () => long.next().value);
  }
}

/** Gives the answers of a session that was just parsed their kept form. */
export function keepList<Answer>(
  [lowestUnanswered, ...answers]: SessionList<Answer>,
  takeLong?: Parameters<typeof keepParsed>[1],
): SessionList<Answer> {
  const kept = answers.map(
    ([sequence, answer]) => [sequence, keepParsed(answer, takeLong)] as const,
  );
  return [lowestUnanswered, ...kept];
}
