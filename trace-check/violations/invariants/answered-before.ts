/**
 * Finds the answers that were given before a line. In one file, that is the order of the lines. The
 * files of several servers have no common clock. There, an answer is earlier only if a chain of
 * messages leads from it to the line.
 */
import { type Call, sendsAnything } from "../../read/handlers/call.ts";
import { Channels, namedOrAll } from "../../read/handlers/channel.ts";
import { lineText, type Origin } from "./violation.ts";

export interface Answer extends Origin {
  readonly id: string;
  readonly index: number;
  /** Null if no line has asked. */
  readonly isRead: boolean | null;
}

/** An answer as a sentence, for the report on `call`. */
export function answerText(answer: Answer, call: Call): string {
  const { server, id, index, isRead } = answer;
  const what = isRead ? "served the read" : "acknowledged the command of";
  const did = isRead === null ? "answered" : what;
  return `${server} ${did} ${id} at index ${index} (${lineText(answer, call)}).`;
}

/**
 * A message that comes after this many later ones gives no order here. No violation is lost: a
 * request whose verdict needs this order is counted as undecided.
 */
const KEPT_MESSAGES = 256;

export class AnsweredBefore {
  readonly #servers: Set<string>;
  /** By server, the highest answer that it has given or certainly heard of. */
  readonly #known = new Map<string, Answer>();
  /** Null while the lines are in the order of time. */
  #channels: Channels<Answer | null> | null = null;
  #hasSent = false;
  #highest: Answer | null = null;

  constructor(servers: readonly string[]) {
    this.#servers = new Set(servers);
  }

  /**
   * A server learns the highest answer that the sender of its message certainly knew. Call it
   * before the requests and answers of a line.
   */
  receive(call: Call, isInTimeOrder: boolean): void {
    if (isInTimeOrder) return;
    const { server } = call;
    this.#channels ??= new Channels({ isComplete: !this.#hasSent, keptById: KEPT_MESSAGES });
    this.#servers.add(server);
    const message = call.received ?? call.otherReceived;
    // A server that knows the highest answer can learn nothing.
    if (message === undefined || (this.#known.get(server) ?? null) === this.#highest) return;
    // If the message names no sender, only the least that any sender knew is certain.
    let least: Answer | undefined;
    for (const from of namedOrAll(message.from, this.#servers)) {
      const sources = this.#channels.of(from, server, message).receive(message);
      if (sources === undefined) continue;
      // `first` is undefined if that line is forgotten, and null if its server knew no answer. In
      // both cases the server learns nothing. A message without a sender needs an exact id.
      // Learning too much here would make a correct read look stale.
      if (!sources.first || (message.from === undefined && !sources.isExact)) return;
      if (sources.first.index < (least?.index ?? Infinity)) least = sources.first;
    }
    if (least !== undefined) this.#learn(server, least);
  }

  /** Call it after the requests and answers of a line. */
  send(call: Call): void {
    this.#hasSent ||= sendsAnything(call);
    this.#channels?.send(call, this.#known.get(call.server) ?? null, this.#servers);
  }

  add(answer: Answer): void {
    this.#learn(answer.server, answer);
    if (answer.index > (this.#highest?.index ?? 0)) this.#highest = answer;
  }

  /**
   * The highest answer that was certainly given before a line.
   *
   * @param isInTimeOrder whether the line numbers are the order of time
   */
  highest({ server, file, line }: Call, isInTimeOrder: boolean): Answer | null {
    const highest = this.#highest;
    const isEarlier = isInTimeOrder && highest?.file === file && highest.line < line;
    return isEarlier ? highest : (this.#known.get(server) ?? null);
  }

  #learn(server: string, answer: Answer): void {
    if (answer.index > (this.#known.get(server)?.index ?? 0)) this.#known.set(server, answer);
  }
}
