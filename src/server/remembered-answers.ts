import { MAX_ANSWERED_CHARACTERS } from "./state-machine/answered-keys.ts";

/**
 * Takes the place of an answer that was dropped, so that its command still counts as executed. It is
 * a status, and not an object: earlier releases also answer with a status that they find there.
 */
export const FORGOTTEN = "answerForgotten";

/** A stored answer, which is returned again if its command is repeated. */
export type Remembered = { answer: string } | typeof FORGOTTEN;

/** What remains when answers are dropped. The free room makes the next count rare. */
const KEPT_CHARACTERS = (MAX_ANSWERED_CHARACTERS / 4) * 3;

/** A collection of answers, in an order that a snapshot keeps. */
export interface Answers {
  /** The oldest first. */
  list(): readonly Remembered[];
  forget(answers: ReadonlySet<Remembered>): void;
}

/**
 * Drops the oldest answers when all together are too long. That depends only on the answers and
 * their order, so a server that restored a snapshot drops the same ones as the others.
 */
export class AnswerLimit {
  readonly #answers: Answers;
  /** The answers have at most this many characters. It only decides when they are counted. */
  #atMost = 0;

  constructor(answers: Answers) {
    this.#answers = answers;
  }

  /** A snapshot has replaced the answers. */
  noteRestored(): void {
    this.#atMost = Number.POSITIVE_INFINITY;
  }

  /** An answer was added to the collection. */
  noteAdded(added: Remembered): void {
    this.#atMost += sizeOf(added);
    if (this.#atMost <= MAX_ANSWERED_CHARACTERS) return;
    const all = this.#answers.list();
    this.#atMost = all.reduce((sum, each) => sum + sizeOf(each), 0);
    if (this.#atMost <= MAX_ANSWERED_CHARACTERS) return;
    const dropped = new Set<Remembered>();
    for (const each of all) {
      if (this.#atMost <= KEPT_CHARACTERS) break;
      dropped.add(each);
      this.#atMost -= sizeOf(each);
    }
    this.#answers.forget(dropped);
  }
}

function sizeOf(remembered: Remembered): number {
  // A state machine in JavaScript may have returned nothing.
  return remembered === FORGOTTEN ? 0 : (remembered.answer?.length ?? 0);
}
