/** Notices a test that delivers what the network has lost. Its partitions would test nothing. */
import type { Message } from "./plan/message.ts";
import type { Network } from "./plan/network.ts";
import type { Server } from "./plan/server.ts";

/** A few messages may be logged before a healing, and meet the network after it. */
const LEAST_CROSSINGS = 20;
const LEAST_SHARE = 0.8;

/** It groups messages by their kind, their term and their link. */
export class Crossings {
  /** The groups that were only ever sent on a cut link, and how many messages of each have arrived. */
  readonly #cut = new Map<string, number>();
  readonly #open = new Set<string>();

  /** Takes a message after the plan, which may cut the link for it. */
  noteSent(network: Network, sender: Server, receiver: Server, message: Message): void {
    const group = nameGroup(sender, receiver, message);
    if (!network.isCut(sender, receiver)) this.#open.add(group);
    if (this.#open.has(group)) this.#cut.delete(group);
    // A stopped server gets nothing, whatever the test does.
    else if (receiver.runs) this.#cut.set(group, this.#cut.get(group) ?? 0);
  }

  noteReceived(sender: Server, receiver: Server, message: Message): void {
    const group = nameGroup(sender, receiver, message);
    const count = this.#cut.get(group);
    if (count !== undefined) this.#cut.set(group, count + 1);
  }

  /** Whether nearly all messages on cut links have arrived. */
  get areUsual(): boolean {
    const counts = [...this.#cut.values()].filter((count) => count > 0);
    const total = counts.reduce((sum, count) => sum + count, 0);
    return total >= LEAST_CROSSINGS && counts.length > LEAST_SHARE * this.#cut.size;
  }
}

function nameGroup(sender: Server, receiver: Server, { kind, term }: Message): string {
  return `${kind} ${term} ${sender.number} ${receiver.number}`;
}
