/**
 * The answers that sessions and idempotency keys keep. One of the store has the value that its command
 * has replaced. Such texts may together be larger than the store, and no delete frees them. So the
 * long ones stay outside the heap.
 */
import { CHARACTER_BYTES } from "./values.ts";

/** A text with more characters is kept as bytes. */
const LONG_CHARACTERS = 256;

/** About what an answer takes of the heap without its text, and what a LongValue takes. */
const ANSWER_BYTES = 100;
const LONG_VALUE_BYTES = 300;

/** A long text, as the UTF-8 of its JSON. That keeps half of a surrogate pair too. */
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

/** A text as it is kept. */
export type KeptText = string | LongValue;

/**
 * Takes the place of an answer that was dropped, so that its command still counts as executed. Stored
 * snapshots have this text.
 */
export const FORGOTTEN = "answerForgotten";

/** A stored answer, which is returned again if its command is repeated. */
export type Remembered<Answer> = Answer | typeof FORGOTTEN;

/** The store's answers have their text in `value`, and those of a SessionMachine in `answer`. */
interface HasText {
  readonly value?: KeptText | null;
  readonly answer?: KeptText;
}

function findText(answer: Remembered<object>): KeptText | null | undefined {
  if (answer === FORGOTTEN) return null;
  return (answer as HasText).value ?? (answer as HasText).answer;
}

/** The text itself if it is short. */
export function keepText(text: string): KeptText {
  return text.length > LONG_CHARACTERS ? new LongValue(text) : text;
}

/** The text that `keepText` was given. */
export function recallText(kept: KeptText): string {
  return kept instanceof LongValue ? JSON.parse(kept.json) : kept;
}

/** The characters that count for the limit of all answers. That is the same on every server. */
export function countCharacters(answer: Remembered<object>): number {
  // A stored snapshot may have an answer of another type.
  return findText(answer)?.length ?? 0;
}

/** The most that the answer takes of the heap. */
export function measureAnswer(answer: Remembered<object>): number {
  const isLong = findText(answer) instanceof LongValue;
  return ANSWER_BYTES + (isLong ? LONG_VALUE_BYTES : CHARACTER_BYTES * countCharacters(answer));
}

/** Stands in JSON for a long text that is elsewhere. No text has this, because its quotes are escaped. */
const GAP = { "": "long" };
export const GAP_JSON = JSON.stringify(GAP);

/** JSON with gaps, and the long texts that belong into them, in their order. */
export interface JsonWithGaps {
  readonly json: string;
  readonly long: readonly LongValue[];
}

/** @param maxInline long texts up to this length are written into the JSON */
export function writeWithGaps(answers: unknown, maxInline = 0): JsonWithGaps {
  const long: LongValue[] = [];
  const json = JSON.stringify(answers, (_, value) => {
    if (!(value instanceof LongValue)) return value;
    if (value.length <= maxInline) return recallText(value);
    long.push(value);
    return GAP;
  });
  return { json, long };
}

/** The whole JSON of some answers. Each long text is a piece of its own, between two `margin`s. */
export function* writeAnswers(before: string, answers: unknown, margin: string): Generator<string> {
  const { json, long } = writeWithGaps(answers);
  const [first, ...rest] = json.split(GAP_JSON);
  yield before + first;
  for (const [position, after] of rest.entries()) {
    yield `${margin}${long[position]?.json}${margin}${after}`;
  }
}

/** Gives an answer that was just parsed its kept form. `takeLong` gives the text for a gap. */
export function keepParsed<Answer>(answer: Answer, takeLong?: () => KeptText | undefined): Answer {
  if (answer === FORGOTTEN) return answer;
  const field = "answer" in (answer as object) ? "answer" : "value";
  const text: unknown = (answer as HasText)[field];
  if (typeof text === "string")
    return Object.assign(answer as object, { [field]: keepText(text) }) as Answer;
  const isGap = takeLong !== undefined && JSON.stringify(text) === GAP_JSON;
  return isGap ? { ...answer, [field]: takeLong() } : answer;
}
