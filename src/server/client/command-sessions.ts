import { randomBytes } from "node:crypto";
import { MAX_UNDER_WAY } from "../../store/index.ts";
import type { Numbered } from "../session-commands.ts";
import { unlessAborted, unlessLate } from "./abort.ts";
import { ClientError, maybeExecuted, notExecuted } from "./client-error.ts";
import type { Executed, ReadOptions } from "./client-options.ts";
import type { ClusterClient } from "./cluster-client.ts";

/** How the state machine's commands and answers are written. */
export interface SessionProtocol<Answer> {
  /** The command that opens a session. */
  register(secret: string): string;
  /** Throws a ClientError if the text is not an answer of that state machine. */
  answerOf(text: string, sent: { wasCommand: boolean }): Answer;
  /** Why a session was not opened. */
  errorOf(answer: Answer): ClientError;
}

/** The fields that the answers of all state machines with sessions have. */
interface AnyAnswer {
  readonly status: string;
  readonly session?: number;
}

/** The session that commands are numbered in (§8). */
interface Session {
  readonly number: number;
  readonly secret: string;
  lastSequence: number;
  /** The sequence numbers of unanswered commands, in ascending order. */
  readonly unanswered: Set<number>;
  /** Commands that wait until the lowest unanswered number is near enough to theirs. */
  waiting: (() => void)[];
}

type Limits = ReadOptions & { deadline: number };

/** At the deadline, the error of the awaited request comes first. It names the servers' faults. */
const GRACE_MILLISECONDS = 50;

/** A session's secret is long enough that nobody can guess it. */
const SECRET_BYTES = 16;

/** Numbers commands in a session (§8), so that each runs once, however often it is sent. */
export class CommandSessions<Answer extends AnyAnswer> {
  readonly #cluster: ClusterClient;
  readonly #maxUnderWay: number;
  readonly #protocol: SessionProtocol<Answer>;
  #session: Promise<Session> | null = null;
  /** The result of `#session`, once it is there. */
  #open: Session | null = null;
  /** No command that waits for its turn times out before this. Each answer moves it. */
  #queueDeadline = 0;
  #inFlight = 0;
  readonly #slotWaiters: (() => void)[] = [];

  /** @param maxUnderWay the most commands that run at the same time; others wait */
  constructor(cluster: ClusterClient, maxUnderWay: number, protocol: SessionProtocol<Answer>) {
    this.#cluster = cluster;
    this.#maxUnderWay = maxUnderWay;
    this.#protocol = protocol;
  }

  /** @param encode writes the command together with its session fields */
  async run(
    encode: (numbered: Numbered) => string,
    options: ReadOptions = {},
  ): Promise<Executed<Answer>> {
    const { signal } = options;
    const limits = { ...options, deadline: this.#cluster.computeDeadline() };
    // Slots are given in the order of the calls. So those that this call waits for end before it must.
    const slot = this.#acquireSlot();
    try {
      await (signal === undefined ? slot : unlessAborted(signal, slot, aborted));
      this.#extendAfterQueue(limits);
      for (;;) {
        const session = this.#open ?? (await waitWithin(limits, () => this.#openSession()));
        const executed = await this.#runIn(session, encode, limits);
        if (executed.answer.status !== "noSession") return executed;
        // Another command may have opened a new session already.
        if (this.#open === session) [this.#session, this.#open] = [null, null];
        // A command that was sent only once has not run, so the loop sends it in a new session. An
        // earlier attempt may have run while the old session still existed.
        if (executed.wasRepeated) {
          const fault = "the session was dropped before the outcome was known";
          throw maybeExecuted("unknown", `${fault}: it may have been executed`);
        }
      }
    } finally {
      // An aborted command still gets its slot, so the slot is released only after that.
      slot.then(() => {
        const next = this.#slotWaiters.shift();
        if (next === undefined) this.#inFlight--;
        else next();
      });
    }
  }

  #extendAfterQueue(limits: Limits): void {
    limits.deadline = Math.max(limits.deadline, this.#queueDeadline);
  }

  async #acquireSlot(): Promise<void> {
    if (this.#inFlight < this.#maxUnderWay) this.#inFlight++;
    else await new Promise<void>((resolve) => this.#slotWaiters.push(resolve));
  }

  /** The session that is open or being opened. Opens a new one if there is none. */
  #openSession(): Promise<Session> {
    if (this.#session !== null) return this.#session;
    const opening = this.#register();
    this.#session = opening;
    opening.catch(() => {
      if (this.#session === opening) this.#session = null;
    });
    return opening;
  }

  async #register(): Promise<Session> {
    const secret = randomBytes(SECRET_BYTES).toString("base64url");
    const { register, answerOf, errorOf } = this.#protocol;
    try {
      const { answer: text } = await this.#cluster.proposeInSession(register(secret));
      const answer = answerOf(text, { wasCommand: false });
      const { session: number } = answer;
      if (answer.status !== "registered" || number === undefined) throw errorOf(answer);
      this.#open = { number, secret, lastSequence: 0, unanswered: new Set(), waiting: [] };
      return this.#open;
    } catch (error) {
      // The command has not been sent, and an unused session does no harm. So we report only the
      // reason: the full message might say that the command may have been executed.
      if (!(error instanceof ClientError)) throw error;
      const fault = `no session could be opened: ${error.reason}`;
      throw notExecuted(error.code, fault);
    }
  }

  async #runIn(
    session: Session,
    encode: (numbered: Numbered) => string,
    limits: Limits,
  ): Promise<Executed<Answer>> {
    // The store rejects a number that is too far ahead. No `await` may come between the end of this
    // loop and the next line.
    while (session.lastSequence + 1 >= lowestUnansweredOf(session) + MAX_UNDER_WAY) {
      await waitWithin(limits, () => new Promise<void>((resolve) => session.waiting.push(resolve)));
      this.#extendAfterQueue(limits);
    }
    const sequence = ++session.lastSequence;
    session.unanswered.add(sequence);
    const lowestUnanswered = lowestUnansweredOf(session);
    const command = encode({
      session: session.number,
      secret: session.secret,
      sequence,
      ...(lowestUnanswered === sequence ? {} : { lowestUnanswered }),
    });
    try {
      const executed = await this.#cluster.proposeInSession(command, limits);
      const answer = this.#protocol.answerOf(executed.answer, { wasCommand: true });
      if (answer.status !== "noSession") this.#queueDeadline = this.#cluster.computeDeadline();
      return { ...executed, answer };
    } finally {
      session.unanswered.delete(sequence);
      for (const resume of session.waiting.splice(0)) resume();
    }
  }
}

/** Waits for something that a command needs before it is sent. */
async function waitWithin<Value>(
  { signal, deadline }: Limits,
  begin: () => Promise<Value>,
): Promise<Value> {
  const late = () =>
    notExecuted("timeout", "no answer in time: it waited for earlier requests of this client");
  const left = deadline - performance.now();
  if (left <= 0) throw late();
  const work = unlessLate(left + GRACE_MILLISECONDS, begin(), late);
  return await (signal === undefined ? work : unlessAborted(signal, work, aborted));
}

/** The error for a command that was aborted before it was sent. */
function aborted(): ClientError {
  return notExecuted("aborted", "the request was aborted");
}

/** The lowest unanswered sequence number, or the next number if all are answered. */
function lowestUnansweredOf({ unanswered, lastSequence }: Session): number {
  const [lowest = lastSequence + 1] = unanswered;
  return lowest;
}
