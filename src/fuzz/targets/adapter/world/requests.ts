/** The commands and reads of the clients of an adapter, and their answers. */

import { excerpt } from "../../../../support/text.ts";
import type { Summary } from "../protocol/answer.ts";
import { AdapterError, type ClientAnswer } from "../protocol/protocol.ts";
import type { AdapterHost } from "./host.ts";

/**
 * One command or read. A read that is repeated stays one request.
 *
 * For example, the third command of a run has the id "c3" and the command "x3". If an answer has
 * `"answered":[{"id":"c3","index":5}]`, its client knows that it is committed at index 5.
 */
export interface ClientRequest {
  readonly id: string;
  /** Null for a read. */
  readonly command: string | null;
  /** The last answer. An index is never replaced by a rejection. */
  answer: ClientAnswer | null;
  /** Whether the leader that took this command has committed its index. */
  isCommitted: boolean;
}

interface Appended {
  readonly request: ClientRequest;
  readonly index: number;
}

/** Gives each request its id, and follows it to its answer. */
export class ClientRequests {
  readonly #byId = new Map<string, ClientRequest>();
  readonly #lastReads = new Map<number, ClientRequest>();
  /** By server: the commands that it took as the leader, and has not committed yet. */
  readonly #appended: (readonly Appended[])[] = [];
  #commands = 0;
  #reads = 0;

  newCommand(command?: string): ClientRequest {
    const number = ++this.#commands;
    return this.#add(`c${number}`, command ?? `x${number}`);
  }

  /** `SituationObserver` recognizes a read by the "r" of its id. */
  newRead(client: number): ClientRequest {
    const read = this.#add(`r${++this.#reads}`, null);
    this.#lastReads.set(client, read);
    return read;
  }

  lastReadOf(client: number): ClientRequest | undefined {
    return this.#lastReads.get(client);
  }

  /** Records the answers that a call gave to clients. */
  noteAnswers(answers: readonly ClientAnswer[]): void {
    for (const answer of answers) {
      const request = this.#byId.get(answer.id);
      if (request === undefined) {
        throw new AdapterError(
          `"answered" has the id "${excerpt(answer.id)}", which no request of this run had. Give the "id" of "propose", "read" or "change", and forget waiting clients at "start".`,
        );
      }
      if (request.answer?.index === undefined) request.answer = answer;
    }
  }

  /** Infers from a leader's log which commands are committed. That needs no offer. */
  noteCommits(host: AdapterHost, before: Summary, asked: ClientRequest | undefined): void {
    let appended = this.#appended[host.serverIndex] ?? [];
    if (asked !== undefined && asked.command !== null)
      appended = [...appended, { request: asked, index: before.lastIndex + 1 }];
    if (appended.length === 0) return;
    const waiting: Appended[] = [];
    // Once the server no longer leads, other entries may take these indexes.
    if (host.leads) {
      for (const each of appended) {
        if (each.index > host.state.commitIndex) waiting.push(each);
        else each.request.isCommitted = true;
      }
    }
    this.#appended[host.serverIndex] = waiting;
  }

  #add(id: string, command: string | null): ClientRequest {
    const request = { id, command, answer: null, isCommitted: false };
    this.#byId.set(id, request);
    return request;
  }
}
