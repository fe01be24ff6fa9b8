/** A process that is killed loses its last lines. The lines of other servers show what it has sent. */
import type { MessageName } from "../../kernel/certificate.ts";
import type { PackedLines } from "../../kernel/packed-lines.ts";
import type { Message } from "../../kernel/read-message.ts";
import type { Copies } from "./copies.ts";
import { isEvidence, Line, matters } from "./trace.ts";

export class LostLines {
  count = 0;
  readonly #packed: PackedLines;
  /** By server: how many lines of the order its lost lines have looked at. */
  readonly #seen: number[] = [];

  constructor(packed: PackedLines) {
    this.#packed = packed;
  }

  /** A line that receives all that is under way to the sender of a message, and then sends it. */
  add(order: readonly Line[], receipt: Line, message: Copies): Line {
    const server = message.from;
    const received: Copies[] = [];
    const names: MessageName[] = [];
    for (const line of order.slice(this.#seen[server] ?? 0))
      line.sent.forEach(({ message: it, isDelivered }, offset) => {
        if (isDelivered || it.to !== server || line.lost !== undefined) return;
        received.push(it);
        names.push(this.#name(line, "sent", isEvidence, offset));
      });
    this.#seen[server] = order.length;
    const sent = this.#name(receipt, "received", matters, receipt.received.indexOf(message));
    const line = new Line(this.#packed.length + this.count++, server, received, [message]);
    line.lost = ["lost", server, names, sent];
    return line;
  }

  /** @param offset among the messages that the search has kept */
  #name(
    { position }: Line,
    field: "sent" | "received",
    isKept: (message: Message) => boolean,
    offset: number,
  ): MessageName {
    const all = this.#packed.read(position)[field];
    return [position, all.indexOf(all.filter(isKept)[offset] as Message)];
  }
}
