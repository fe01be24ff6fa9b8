import {
  type AnsweredKey,
  AnsweredKeys,
  KEPT_CHARACTERS,
  MAX_ANSWERED_CHARACTERS,
} from "./answered-keys.ts";
import { countCharacters, FORGOTTEN, type Remembered } from "./kept-answers.ts";

/**
 * The idempotency keys of a SessionMachine. A long answer must not push out a key, or that command
 * could run again. So the oldest answers are dropped, and their keys stay.
 */
export class KeyedAnswers<Answer extends object> extends AnsweredKeys<Remembered<Answer>> {
  /** It only decides when the answers are counted. */
  #atMost = 0;

  constructor() {
    super(() => 0);
  }

  /** The answers have at most this many characters. */
  get maxCharacters(): number {
    return this.#atMost;
  }

  override restore(answers: readonly AnsweredKey<Remembered<Answer>>[]): void {
    super.restore(answers);
    this.#atMost = countAll(answers);
  }

  /** Called after each new answer. Drops the oldest answers if all together are too long. */
  limitAnswers(added: Answer): void {
    this.#atMost += countCharacters(added);
    if (this.#atMost <= MAX_ANSWERED_CHARACTERS) return;
    const all = this.list();
    this.#atMost = countAll(all);
    if (this.#atMost <= MAX_ANSWERED_CHARACTERS) return;

    let left = this.#atMost;
    const kept = all.map(([key, digest, answer]): AnsweredKey<Remembered<Answer>> => {
      if (left <= KEPT_CHARACTERS) return [key, digest, answer];
      left -= countCharacters(answer);
      return [key, digest, FORGOTTEN];
    });
    this.restore(kept);
  }
}

function countAll(answers: readonly AnsweredKey<Remembered<object>>[]): number {
  return answers.reduce((sum, [, , answer]) => sum + countCharacters(answer), 0);
}
