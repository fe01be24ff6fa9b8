/** Counts what arrives over a cut link. If most does, the test's partitions test nothing, or other links. */
import type { Message } from "../plan/message.ts";
import type { Network } from "../plan/network.ts";
import type { Server } from "../plan/server.ts";

/** Only a cut in one direction shows whether a test has swapped the two ends, or spares its replies. */
export const CROSSINGS = {
  requestOneWay: "requests on a link that was cut in their direction only",
  replyOneWay: "replies on a link that was cut in their direction only",
  both: "messages on a link that was cut in both directions",
} as const;

export type Crossing = keyof typeof CROSSINGS;

export type CrossingCounts = Record<Crossing, { sent: number; arrived: number }>;

const REPLIES: readonly Message["kind"][] = ["vote", "preVoteReply", "reply"];

export function countNoCrossings(): CrossingCounts {
  const none = () => ({ sent: 0, arrived: 0 });
  return { requestOneWay: none(), replyOneWay: none(), both: none() };
}

export class Crossings {
  readonly counts = countNoCrossings();
  /** By link and kind: the messages since its cut that have not arrived. An older one may still come. */
  readonly #open = new Map<string, number>();

  /** Takes a message after the plan, which may cut the link for it. */
  noteSent(network: Network, sender: Server, receiver: Server, message: Message): void {
    const key = `${sender.number} ${receiver.number} ${message.kind}`;
    // A stopped server gets nothing, whatever the test does.
    if (!network.isCut(sender, receiver) || !receiver.isReachable)
      return void this.#open.delete(key);
    if (message.kind === "other") return;
    this.#open.set(key, (this.#open.get(key) ?? 0) + 1);
    this.counts[classify(network, sender, receiver, message)].sent++;
  }

  noteReceived(network: Network, sender: Server, receiver: Server, message: Message): void {
    if (!network.isCut(sender, receiver)) return;
    const key = `${sender.number} ${receiver.number} ${message.kind}`;
    const open = this.#open.get(key) ?? 0;
    if (open === 0) return;
    this.#open.set(key, open - 1);
    this.counts[classify(network, sender, receiver, message)].arrived++;
  }
}

function classify(network: Network, sender: Server, receiver: Server, { kind }: Message): Crossing {
  if (network.isCut(receiver, sender)) return "both";
  return REPLIES.includes(kind) ? "replyOneWay" : "requestOneWay";
}
