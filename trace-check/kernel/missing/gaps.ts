/**
 * What fits into the lines that a wire trace has lost. A lost line looks like the logged ones: if
 * each of those has one message, it has one too. No line receives anything after it has sent.
 */
import type { Line } from "../read/read-line.ts";

type Messages = Pick<Line, "received" | "sent">;

/** What the logged lines of a trace have together. */
export class LineShape {
  #hasReceipts = false;
  #hasSends = false;
  #hasBoth = false;
  #hasCommands = false;
  #hasCommandAndMessage = false;

  /** Takes a logged line. */
  add({ received, sent, applied }: Line): void {
    this.#hasReceipts ||= received.length > 1;
    this.#hasSends ||= sent.length > 1;
    this.#hasBoth ||= received.length > 0 && sent.length > 0;
    this.#hasCommands ||= applied !== undefined && applied.length > 1;
    this.#hasCommandAndMessage ||= Boolean(applied?.length) && received.length + sent.length > 0;
  }

  /** The fewest lines of this shape that have these messages, in this order. */
  countLines(parts: readonly Messages[]): number {
    let count = 0;
    let last: keyof Messages | undefined;
    for (const { received, sent } of parts) {
      for (const _ of received) {
        if (!(last === "received" && this.#hasReceipts)) count++;
        last = "received";
      }
      for (const _ of sent) {
        const joins = last === "sent" ? this.#hasSends : last === "received" && this.#hasBoth;
        if (!joins) count++;
        last = "sent";
      }
    }
    return count;
  }

  /** The most commands that so many lines apply, if some of them have messages. */
  countCommands(lines: number, withMessages: number): number {
    const free = this.#hasCommandAndMessage ? lines : lines - withMessages;
    return this.#hasCommands && free > 0 ? Number.POSITIVE_INFINITY : free;
  }
}
