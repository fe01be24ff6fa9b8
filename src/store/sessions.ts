import { KEPT_CHARACTERS, MAX_ANSWERED_CHARACTERS } from "./answered-keys.ts";
import { countCharacters, FORGOTTEN, measureAnswer, type Remembered } from "./kept-answers.ts";
import { PackedSession, type SessionList } from "./packed-session.ts";

/**
 * The most commands of a session at the same time. This must be the same on every server.
 * @limit sessions
 */
export const MAX_UNDER_WAY = 256;

/** What the answers of all sessions add up to. */
interface Tally {
  characters: number;
  /** Packed answers take none. */
  heapBytes: number;
}

/**
 * The answers that a client may not have received yet. With them each command runs only once,
 * however often it is sent, and in whatever order concurrent commands reach the log.
 */
export class Session<Answer extends object> {
  /** The client has had the answers to all commands before this one. */
  #lowestUnanswered = 1;
  readonly #answers = new Map<number, Remembered<Answer>>();
  readonly #tally: Tally;

  constructor(tally: Tally = { characters: 0, heapBytes: 0 }) {
    this.#tally = tally;
  }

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
  ): Remembered<Answer> | "superseded" | "tooManyUnderWay" {
    this.#forgetBefore(lowestUnanswered);
    if (sequence < this.#lowestUnanswered) return "superseded";
    const known = this.#answers.get(sequence);
    if (known !== undefined) return known;
    if (sequence >= this.#lowestUnanswered + MAX_UNDER_WAY) return "tooManyUnderWay";
    const answer = run();
    this.set(sequence, answer);
    return answer;
  }

  /** Keeps the answer to this command, in the place of any that it had. */
  set(sequence: number, answer: Remembered<Answer>): void {
    const earlier = this.#answers.get(sequence);
    if (earlier !== undefined) count(this.#tally, earlier, -1);
    this.#answers.set(sequence, answer);
    count(this.#tally, answer, 1);
  }

  /** Whether a command with this number would not run again. */
  hasRun(sequence: number): boolean {
    return sequence < this.#lowestUnanswered || this.#answers.has(sequence);
  }

  list(): SessionList<Remembered<Answer>> {
    return [this.#lowestUnanswered, ...[...this.#answers].sort(([a], [b]) => a - b)];
  }

  /** Creates a session from the result of `list`, and adds its answers to the tally. */
  static of<Answer extends object>(
    [lowestUnanswered, ...answers]: SessionList<Remembered<Answer>>,
    tally?: Tally,
  ): Session<Answer> {
    const session = new Session<Answer>(tally);
    session.#lowestUnanswered = lowestUnanswered;
    for (const [sequence, answer] of answers) session.set(sequence, answer);
    return session;
  }

  #forgetBefore(lowestUnanswered: number): void {
    if (lowestUnanswered <= this.#lowestUnanswered) return;
    this.#lowestUnanswered = lowestUnanswered;
    for (const [sequence, answer] of this.#answers) {
      if (sequence >= lowestUnanswered) continue;
      this.#answers.delete(sequence);
      count(this.#tally, answer, -1);
    }
  }
}

function count(tally: Tally, answer: Remembered<object>, sign: 1 | -1): void {
  tally.characters += sign * countCharacters(answer);
  tally.heapBytes += sign * measureAnswer(answer);
}

interface OpenSession<Answer extends object> {
  /** Null for a session that needs only its number. */
  readonly secret: string | null;
  session: Session<Answer> | PackedSession<Remembered<Answer>>;
}

/** A session's number, its secret, and what it remembers. */
export type ListedSession<Answer> = readonly [
  number: number,
  secret: string | null,
  ...remembered: SessionList<Remembered<Answer>>,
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

/** For a store outside a server, which does not know its heap. */
const DEFAULT_HEAP_BYTES = 16 * 1024 * 1024;

/**
 * The open sessions of a state machine. The least recently used one is dropped first, and so are its
 * answers. Both depend only on the log.
 *
 * Beyond their share of the heap, the oldest sessions are packed. That changes no answer and no
 * snapshot, so servers with unequal heaps keep equal data.
 */
export class Sessions<Answer extends object> {
  readonly #limit: number;
  readonly #maxHeapBytes: number;
  /** In the order of use, the oldest first: a Map keeps the order of insertion. */
  readonly #sessions = new Map<number, OpenSession<Answer>>();
  readonly #tally: Tally = { characters: 0, heapBytes: 0 };

  /** Throws a RangeError unless `limit` is a positive integer. */
  constructor(limit: number, maxHeapBytes = DEFAULT_HEAP_BYTES) {
    if (!Number.isSafeInteger(limit) || limit < 1) {
      throw new RangeError(`maxSessions is ${limit}: a positive integer is expected`);
    }
    this.#limit = limit;
    this.#maxHeapBytes = maxHeapBytes;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** The characters of all answers. */
  get characters(): number {
    return this.#tally.characters;
  }

  /** An empty table with the same limits, for `add`. */
  makeEmpty(): Sessions<Answer> {
    return new Sessions(this.#limit, this.#maxHeapBytes);
  }

  /**
   * Opens a session, and drops the least recently used if there are too many.
   *
   * @param recorded the limit in the log. This object's own limit counts only without one.
   */
  open(number: number, secret: string | null, recorded: RecordedLimit | null): void {
    this.#end(number);
    this.#sessions.set(number, { secret, session: new Session(this.#tally) });

    const limit = recorded?.maxSessions ?? this.#limit;
    for (const oldest of this.#sessions.keys()) {
      if (this.#sessions.size <= limit) return;
      this.#end(oldest);
      if (recorded?.endsAllExcess !== true) return;
    }
  }

  /**
   * Returns the session and marks it as used; null if the number or the secret is wrong. Without
   * the secret, a client cannot use a session, keep it open, or learn that it exists.
   *
   * The result is valid until the next call of this object.
   */
  use(number: number, secret: string | null): Session<Answer> | null {
    const open = this.#sessions.get(number);
    if (open === undefined || open.secret !== secret) return null;
    this.#sessions.delete(number);
    this.#sessions.set(number, open);
    this.#keepShareOfHeap();
    return this.#unpack(open);
  }

  /** Called after each new answer. Drops the oldest answers if all together are too long. */
  limitAnswers(): void {
    if (this.#tally.characters <= MAX_ANSWERED_CHARACTERS) return;
    for (const open of this.#sessions.values()) {
      const session = this.#unpack(open);
      const [, ...answers] = session.list();
      for (const [sequence] of answers) {
        session.set(sequence, FORGOTTEN);
        if (this.#tally.characters <= KEPT_CHARACTERS) return;
      }
      this.#pack(open);
    }
  }

  /** Whether that command of a session would not run again. It does not count as a use. */
  hasRun(number: number, sequence: number): boolean {
    const session = this.#sessions.get(number)?.session;
    const unpacked = session instanceof PackedSession ? Session.of(session.list()) : session;
    return unpacked?.hasRun(sequence) === true;
  }

  /** All sessions as they are now, in the order of their last use. Each is unpacked when it is read. */
  list(): IteratorObject<ListedSession<Answer>> {
    const copies = Array.from(this.#sessions, ([number, { secret, session }]) => {
      const copy = session instanceof PackedSession ? session : session.list();
      return { number, secret, copy };
    });
    return copies.values().map(({ number, secret, copy }) => {
      const remembered = copy instanceof PackedSession ? copy.list() : copy;
      return [number, secret, ...remembered];
    });
  }

  /** Adds the next session of a `list`. */
  add([number, secret, ...remembered]: ListedSession<Answer>): void {
    this.#keepShareOfHeap();
    this.#sessions.set(number, { secret, session: Session.of(remembered, this.#tally) });
  }

  #end(number: number): void {
    const open = this.#sessions.get(number);
    if (open === undefined) return;
    const [, ...answers] = this.#unpack(open).list();
    for (const [, answer] of answers) count(this.#tally, answer, -1);
    this.#sessions.delete(number);
  }

  /** Packing down to half of the share makes the next round rare. */
  #keepShareOfHeap(): void {
    if (this.#tally.heapBytes <= this.#maxHeapBytes) return;
    for (const open of this.#sessions.values()) {
      this.#pack(open);
      if (this.#tally.heapBytes <= this.#maxHeapBytes / 2) return;
    }
  }

  #pack(open: OpenSession<Answer>): void {
    if (open.session instanceof PackedSession) return;
    const list = open.session.list();
    const [, ...answers] = list;
    for (const [, answer] of answers) this.#tally.heapBytes -= measureAnswer(answer);
    open.session = new PackedSession(list);
  }

  #unpack(open: OpenSession<Answer>): Session<Answer> {
    if (open.session instanceof PackedSession) {
      // The characters of packed answers are in the tally already.
      const { characters } = this.#tally;
      open.session = Session.of(open.session.list(), this.#tally);
      this.#tally.characters = characters;
    }
    return open.session;
  }
}
