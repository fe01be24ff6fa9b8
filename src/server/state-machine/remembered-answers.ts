import { MAX_ANSWERED_CHARACTERS } from "./answered-keys.ts";
import type { Sessions } from "./sessions.ts";

/**
 * Takes the place of an answer that was dropped, so that its command still counts as executed. Stored
 * snapshots have this text.
 */
export const FORGOTTEN = "answerForgotten";

/** A stored answer, which is returned again if its command is repeated. */
export type Remembered<Answer> = Answer | typeof FORGOTTEN;

/** What remains when answers are dropped. The free room makes the next count rare. */
const KEPT_CHARACTERS = (MAX_ANSWERED_CHARACTERS / 4) * 3;

/** A collection of answers, in an order that a snapshot keeps. */
export interface Answers<Answer> {
  /** The oldest first. */
  list(): readonly Remembered<Answer>[];
  /** Puts FORGOTTEN in the place of these answers, which are the very objects from `list`. */
  forget(answers: ReadonlySet<Remembered<Answer>>): void;
}

/**
 * Drops the oldest answers when all together are too long. That depends only on the answers and
 * their order, so a server that restored a snapshot drops the same ones as the others.
 */
export class AnswerLimit<Answer extends object> {
  readonly #answers: Answers<Answer>;
  readonly #sizeOf: (remembered: Remembered<Answer>) => number;
  /** The answers have at most this many characters. It only decides when they are counted. */
  #atMost = 0;

  constructor(answers: Answers<Answer>, sizeOf: (answer: Answer) => number) {
    this.#sizeOf = (remembered) => (remembered === FORGOTTEN ? 0 : sizeOf(remembered));
    this.#answers = answers;
  }

  /** A snapshot has replaced the answers. */
  noteRestored(): void {
    // The size is unknown, so the next `noteAdded` counts all answers.
    this.#atMost = Number.POSITIVE_INFINITY;
  }

  /** An answer was added to the collection. */
  noteAdded(added: Answer): void {
    this.#atMost += this.#sizeOf(added);
    if (this.#atMost <= MAX_ANSWERED_CHARACTERS) return;
    const all = this.#answers.list();
    this.#atMost = all.reduce((sum, each) => sum + this.#sizeOf(each), 0);
    if (this.#atMost <= MAX_ANSWERED_CHARACTERS) return;
    const dropped = new Set<Remembered<Answer>>();
    for (const each of all) {
      if (this.#atMost <= KEPT_CHARACTERS) break;
      dropped.add(each);
      this.#atMost -= this.#sizeOf(each);
    }
    this.#answers.forget(dropped);
  }
}

/** The answers that sessions remember. */
export function answersOfSessions<Answer>(sessions: Sessions<Remembered<Answer>>): Answers<Answer> {
  return {
    list: () =>
      sessions.list().flatMap(([, , , ...answers]) => answers.map(([, answer]) => answer)),
    forget: (dropped) =>
      sessions.restore(
        sessions
          .list()
          .map(([number, secret, lowestUnanswered, ...answers]) => [
            number,
            secret,
            lowestUnanswered,
            ...answers.map(
              ([sequence, answer]) => [sequence, dropped.has(answer) ? FORGOTTEN : answer] as const,
            ),
          ]),
      ),
  };
}
