/** A process that is killed loses its last lines. The lines of other servers show what it has sent. */
import type { MessageName } from "../../kernel/certificate.ts";
import type { PackedLines } from "../../kernel/read/packed-lines.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import type { Copies } from "./copies.ts";
import { isEvidence, Line, matters } from "./trace.ts";

export class LostLines {
  #count = 0;
  #turn = 0;
  readonly #window: number;
  readonly #packed: PackedLines;
  /** The lines with a send that no line receives, each with its turn in the order. */
  readonly #senders: (readonly [turn: number, Line])[] = [];

  constructor(packed: PackedLines, window: number) {
    this.#packed = packed;
    this.#window = window;
  }

  /** Call it for each logged line, in the causal order. */
  see(line: Line): void {
    const turn = this.#turn++;
    if (line.sent.some(({ isDelivered }) => !isDelivered)) this.#senders.push([turn, line]);
    if (this.#senders[0]?.[0] === turn - this.#window) this.#senders.shift();
  }

  /** A line that receives all that is under way to the sender of a message, and then sends it. */
  add(receipt: Line, message: Copies): Line {
    const server = message.from;
    const received: Copies[] = [];
    const names: MessageName[] = [];
    for (const [, line] of this.#senders)
      line.sent.forEach(({ message: it, isDelivered }, offset) => {
        if (isDelivered || it.to !== server) return;
        received.push(it);
        names.push(this.#name(line, "sent", isEvidence, offset));
      });
    const sent = this.#name(receipt, "received", matters, receipt.received.indexOf(message));
    const line = new Line(this.#packed.length + this.#count++, server, received, [message]);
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
