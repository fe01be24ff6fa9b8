/** Finds the requests that a reply may answer. */
import type { Body } from "./body.ts";

/** A request that a node has received. */
export interface Asked {
  readonly id: number;
  readonly term: number;
  /** Requests with the same content are the same for the checker. */
  readonly content: string;
  /** False for a pre-vote or a bare heartbeat, which are not in the trace. */
  readonly isChecked: boolean;
}

/**
 * The requests since the last moment at which all were answered. A reply removes none, because it
 * is not known which one it answers.
 */
class Open {
  readonly requests = new Map<string, Asked>();
  #unanswered = 0;

  add(request: Asked): void {
    if (this.#unanswered === 0) this.requests.clear();
    this.#unanswered++;
    if (!this.requests.has(request.content)) this.requests.set(request.content, request);
  }

  answer(): void {
    this.#unanswered = Math.max(0, this.#unanswered - 1);
  }
}

/** The requests that one node has received since its start. */
export class Pairing {
  readonly #open = new Map<string, Open>();

  /** @param channel names the sender, and whether the request is about votes or entries */
  received(channel: string, body: Body, request: Asked): void {
    const keys = [channel, ...(isId(body.msg_id) ? [`${channel} ${body.msg_id}`] : [])];
    for (const key of keys) {
      const open = this.#open.getOrInsertComputed(key, () => new Open());
      open.add(request);
    }
  }

  /** Whether a reply has an `in_reply_to` that no request had. */
  isStray(channel: string, { in_reply_to: id }: Body): boolean {
    return isId(id) && !this.#open.has(`${channel} ${id}`);
  }

  /**
   * Counts a reply, and gives the requests that it may answer: those with its `in_reply_to`, or
   * else all open ones. An id may name several too: some nodes give all the same one, or restart at
   * 1.
   */
  replied(channel: string, body: Body): { requests: readonly Asked[]; isById: boolean } {
    const all = this.#open.get(channel);
    const { in_reply_to: id } = body;
    const named = isId(id) ? this.#open.get(`${channel} ${id}`) : undefined;
    all?.answer();
    named?.answer();
    return {
      requests: [...((named ?? all)?.requests.values() ?? [])],
      isById: named !== undefined,
    };
  }
}

function isId(value: unknown): boolean {
  return typeof value === "number" || typeof value === "string";
}
