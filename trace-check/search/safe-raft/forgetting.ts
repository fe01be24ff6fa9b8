/** A long trace must not keep all its messages. certifying.ts sees to it that no verdict changes. */
import type { Call } from "../../read/handlers/call.ts";
import { partsOf } from "../../read/handlers/same-message.ts";
import type { Cluster } from "./cluster.ts";
import type { Message } from "./state.ts";

const HASH_BITS = 24;

/** The last line that receives each message. A collision of hashes only keeps a message longer. */
export class Receipts {
  readonly #lastLines = new Int32Array(2 ** HASH_BITS);

  add({ received, server, line }: Call): void {
    if (received === null) return;
    const slot = hash(server, received.term, partsOf(received).join());
    this.#lastLines[slot] = Math.max(this.#lastLines[slot] as number, line);
  }

  findLastLine(server: string, term: number, key: string): number {
    return this.#lastLines[hash(server, term, key)] as number;
  }
}

function hash(server: string, term: number, key: string): number {
  const text = server + key;
  let sum = term;
  for (let at = 0; at < text.length; at++)
    sum = Math.imul(sum ^ (sum >>> 15) ^ text.charCodeAt(at), 0x9e3779b1);
  return sum >>> (32 - HASH_BITS);
}

/**
 * Ends a period, and forgets the messages of the periods before it.
 *
 * @param awaited if it is given, a message stays until its last receipt
 * @returns the messages that a later step may still use
 */
export function forgetOldMessages(cluster: Cluster, awaited?: Receipts): readonly Message[] {
  return cluster.servers.flatMap((server) => {
    const { name, inbox, heard, lastLine } = server;
    const isAwaited = (term: number, key: string) =>
      (awaited?.findLastLine(name, term, key) ?? 0) > lastLine;
    return [
      ...inbox.forget(server.term, isAwaited),
      ...heard.voteRequests.values(),
      ...heard.requests,
      ...heard.acksWithoutIndex.values(),
      ...server.early.map(({ message }) => message),
      ...server.commits,
      ...server.usedCommits,
      heard.leader?.message,
      server.highestCommitRequest,
      server.unloaded,
    ].filter((message) => message !== null && message !== undefined);
  });
}
