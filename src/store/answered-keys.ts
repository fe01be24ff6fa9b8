/**
 * The most idempotency keys that are remembered. The same on every server. The oldest is dropped
 * first.
 * @limit sessions
 */
export const MAX_ANSWERED_KEYS = 10_000;

/**
 * The most characters of the remembered answers of all sessions, and again of all idempotency keys.
 * The same on every server. The oldest answers are dropped first. With the answer of a key, the
 * store drops the key too; a `SessionMachine` keeps it.
 * @limit sessions
 */
export const MAX_ANSWERED_CHARACTERS = 32 * 1024 * 1024;

/** What remains when answers are dropped. The free room makes the next round rare. */
export const KEPT_CHARACTERS = (MAX_ANSWERED_CHARACTERS / 4) * 3;

/** A key, the digest of its command, and that command's answer. */
export type AnsweredKey<Answer> = readonly [key: string, digest: string, answer: Answer];

/**
 * The answers to commands with an idempotency key, so that a repeated command runs only once. The
 * oldest are dropped when there are too many. That depends only on the log, so all servers agree.
 */
export class AnsweredKeys<Answer> {
  readonly #sizeOf: (answer: Answer) => number;
  readonly #answers = new Map<string, AnsweredKey<Answer>>();
  #characters = 0;

  constructor(sizeOf: (answer: Answer) => number) {
    this.#sizeOf = sizeOf;
  }

  /** Returns the first answer for this key; null if the key was used for another command. */
  runOnce(key: string, command: string, run: () => Answer): Answer | null {
    const digest = digestOf(command);
    const known = this.#answers.get(key);
    if (known !== undefined) return known[1] === digest ? known[2] : null;
    const answer = run();
    this.#add([key, digest, answer]);
    this.#dropOldest();
    return answer;
  }

  has(key: string): boolean {
    return this.#answers.has(key);
  }

  /** The oldest first. */
  list(): readonly AnsweredKey<Answer>[] {
    return [...this.#answers.values()];
  }

  /** Replaces all answers with the result of `list`. */
  restore(answers: readonly AnsweredKey<Answer>[]): void {
    this.#answers.clear();
    this.#characters = 0;
    for (const answer of answers) this.#add(answer);
  }

  #add(answered: AnsweredKey<Answer>): void {
    this.#answers.set(answered[0], answered);
    this.#characters += this.#sizeOf(answered[2]);
  }

  #dropOldest(): void {
    for (const [key, [, , answer]] of this.#answers) {
      const isWithinLimits =
        this.#answers.size <= MAX_ANSWERED_KEYS && this.#characters <= MAX_ANSWERED_CHARACTERS;
      if (isWithinLimits) return;
      this.#answers.delete(key);
      this.#characters -= this.#sizeOf(answer);
    }
  }
}

/** Detects different commands that a client sends with one key by mistake: length and FNV-1a. */
function digestOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  }
  return `${text.length}-${hash >>> 0}`;
}
