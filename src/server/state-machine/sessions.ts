/**
 * The most commands of a session at the same time. This must be the same on every server.
 * @limit sessions
 */
export const MAX_UNDER_WAY = 256;

/**
 * The answers that a client may not have received yet. With them each command runs only once,
 * however often it is sent, and in whatever order concurrent commands reach the log.
 */
export class Session<Answer> {
  /** The client has had the answers to all commands before this one. */
  #lowestUnanswered = 1;
  readonly #answers = new Map<number, Answer>();

  /**
   * Runs a command unless it has run.
   *
   * @claim CommandsRunOnce
   * @param sequence the command's number in the session
   * @param lowestUnanswered the client has received all answers before this number
   * @returns the answer, which is the same for each repetition; or why the command did not run: the
   * client already has the answer, or too many commands are in flight
   */
  runOnce(
    sequence: number,
    lowestUnanswered: number,
    run: () => Answer,
  ): Answer | "superseded" | "tooManyUnderWay" {
    this.#forgetBefore(lowestUnanswered);
    if (sequence < this.#lowestUnanswered) return "superseded";
    const known = this.#answers.get(sequence);
    if (known !== undefined) return known;
    if (sequence >= this.#lowestUnanswered + MAX_UNDER_WAY) return "tooManyUnderWay";
    const answer = run();
    this.#answers.set(sequence, answer);
    return answer;
  }

  /** Whether a command with this number would not run again. */
  hasRun(sequence: number): boolean {
    return sequence < this.#lowestUnanswered || this.#answers.has(sequence);
  }

  /** The lowest unanswered number, and the answers from there on, in the order of their numbers. */
  list(): readonly [lowestUnanswered: number, ...(readonly [sequence: number, answer: Answer])[]] {
    return [this.#lowestUnanswered, ...[...this.#answers].sort(([a], [b]) => a - b)];
  }

  /** Creates a session from the result of `list`. */
  static of<Answer>([lowestUnanswered, ...answers]: ReturnType<
    Session<Answer>["list"]
  >): Session<Answer> {
    const session = new Session<Answer>();
    session.#lowestUnanswered = lowestUnanswered;
    for (const [sequence, answer] of answers) session.#answers.set(sequence, answer);
    return session;
  }

  #forgetBefore(lowestUnanswered: number): void {
    if (lowestUnanswered <= this.#lowestUnanswered) return;
    this.#lowestUnanswered = lowestUnanswered;
    for (const sequence of this.#answers.keys()) {
      if (sequence < lowestUnanswered) this.#answers.delete(sequence);
    }
  }
}

interface OpenSession<Answer> {
  /** Null for a session that needs only its number. */
  readonly secret: string | null;
  readonly session: Session<Answer>;
}

/** A session's number, its secret, and what it remembers. */
type ListedSession<Answer> = readonly [
  number: number,
  secret: string | null,
  ...remembered: ReturnType<Session<Answer>["list"]>,
];

/** The fields that a leader adds to the opening of a session. */
export interface RecordedLimit {
  readonly maxSessions: number;
  /** Whether all sessions above a lowered limit end now, and not only one. */
  readonly endsAllExcess: boolean;
}

/** The limit in the JSON of an opening; null if it has none. */
export function readLimit(opening: Readonly<Record<string, unknown>>): RecordedLimit | null {
  const { maxSessions, endsAllExcess } = opening;
  const isCount =
    typeof maxSessions === "number" && Number.isSafeInteger(maxSessions) && maxSessions > 0;
  return isCount && typeof endsAllExcess === "boolean" ? { maxSessions, endsAllExcess } : null;
}

/**
 * The open sessions of a state machine. The least recently used one is
 * dropped first, which depends only on the log.
 */
export class Sessions<Answer> {
  readonly #limit: number;
  /** In the order of use, the oldest first: a Map keeps the order of insertion. */
  readonly #sessions = new Map<number, OpenSession<Answer>>();

  /** Throws a RangeError unless `limit` is a positive integer. */
  constructor(limit: number) {
    if (!Number.isSafeInteger(limit) || limit < 1) {
      throw new RangeError(`maxSessions is ${limit}: a positive integer is expected`);
    }
    this.#limit = limit;
  }

  /**
   * Opens a session, and drops the least recently used if there are too many.
   *
   * @param recorded the limit in the log. This object's own limit counts only without one.
   */
  open(number: number, secret: string | null, recorded: RecordedLimit | null): void {
    this.#sessions.set(number, { secret, session: new Session() });

    const limit = recorded?.maxSessions ?? this.#limit;
    for (const oldest of this.#sessions.keys()) {
      if (this.#sessions.size <= limit) return;
      this.#sessions.delete(oldest);
      if (recorded?.endsAllExcess !== true) return;
    }
  }

  /**
   * Returns the session and marks it as used; null if the number or the secret is wrong. Without
   * the secret, a client cannot use a session, keep it open, or learn that it exists.
   */
  use(number: number, secret: string | null): Session<Answer> | null {
    const open = this.#sessions.get(number);
    if (open === undefined || open.secret !== secret) return null;
    this.#sessions.delete(number);
    this.#sessions.set(number, open);
    return open.session;
  }

  /** Whether that command of a session would not run again. It does not count as a use. */
  hasRun(number: number, sequence: number): boolean {
    return this.#sessions.get(number)?.session.hasRun(sequence) === true;
  }

  /** All sessions in the order of their last use, each with what it remembers. */
  list(): readonly ListedSession<Answer>[] {
    return [...this.#sessions].map(([number, { secret, session }]) => [
      number,
      secret,
      ...session.list(),
    ]);
  }

  /** Replaces all sessions with the result of `list`. */
  restore(sessions: ReturnType<Sessions<Answer>["list"]>): void {
    this.#sessions.clear();
    for (const [number, secret, ...remembered] of sessions) {
      this.#sessions.set(number, { secret, session: Session.of(remembered) });
    }
  }
}
