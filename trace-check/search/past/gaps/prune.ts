/**
 * Chooses the messages that stay in each gap. A gap is offered all messages that are under way, but
 * it has room for only as many lines as it has lost. So it keeps what later lines need, and little
 * else.
 *
 * For example, a leader of five servers loses one line, and then commits entry 9. It has logged one
 * acknowledgement of that entry. Three more replies were under way, and only one of them
 * acknowledges entry 9. The gap keeps that one.
 */

import type { LineShape } from "../../../kernel/missing/gaps.ts";
import type { Line } from "../../../kernel/read/read-line.ts";
import type { Message } from "../../../kernel/read/read-message.ts";
import { Needs, type Offer, type Setting } from "./needs.ts";
import type { Gap, GapLine } from "./track.ts";

/** A kept reply needs its request, and that may need further replies. Each pass follows one level. */
const MAX_PASSES = 16;

export class Pruner {
  /** For each line that the kept messages do not explain: the last gap of its server. */
  suspects = new Set<Gap>();
  readonly #lines: readonly (number | GapLine)[];
  readonly #shape: LineShape;
  readonly #isReceived: (message: Message) => boolean;
  readonly #byGap = new Map<Gap, GapLine[]>();
  /** By each invented message: the line that may send it. */
  readonly #senders = new Map<Message, GapLine>();
  /** The invented messages that are sent, and those of them that the present pass has needed. */
  #sent = new Set<Message>();
  #needed = new Set<Message>();
  /** The invented messages whose senders have lacked a reason for them. */
  readonly #unfounded = new Set<Message>();
  /** By gap: at most how many messages it has now. */
  readonly #counts = new Map<Gap, number>();
  readonly #receipts = new Map<GapLine, Set<Message>>();

  /** @param lines in a causal order. A logged line is its position. */
  constructor(
    lines: readonly (number | GapLine)[],
    shape: LineShape,
    isReceived: (message: Message) => boolean,
  ) {
    this.#isReceived = isReceived;
    this.#lines = lines;
    this.#shape = shape;
    for (const line of lines) {
      if (typeof line === "number") continue;
      this.#byGap.getOrInsertComputed(line.gap, () => []).push(line);
      this.#receipts.set(line, new Set());
      if (line.isInvented) for (const message of line.sent) this.#senders.set(message, line);
    }
  }

  prune(
    setting: Setting,
    preface: readonly Line[],
    read: (position: number) => Line,
  ): (number | Line)[] {
    for (let pass = 0; pass < MAX_PASSES; pass++) {
      const before = new Set(this.#sent);
      this.#keepNeeded(setting, preface, read);
      this.#sent = this.#needed;
      if (before.size === this.#sent.size && before.isSubsetOf(this.#sent)) break;
    }

    for (const [gap, lines] of this.#byGap) if (gap.skipped === 0) this.#fillUp(lines);
    return this.#lines
      .map((line) => (typeof line === "number" ? line : this.#trim(line)))
      .filter((line) => typeof line === "number" || line.received.length + line.sent.length > 0);
  }

  /** Chooses all receipts anew, for the sends that the last pass has needed. */
  #keepNeeded(setting: Setting, preface: readonly Line[], read: (position: number) => Line): void {
    const servers = new Map<number, Needs>();
    const find = ({ server }: Line) =>
      servers.getOrInsertComputed(
        server,
        () => new Needs(server, setting, (offers) => this.#keepOne(offers)),
      );
    const lastGaps = new Map<number, Gap>();
    this.#needed = new Set();
    this.suspects = new Set();
    for (const receipts of this.#receipts.values()) receipts.clear();
    for (const [gap, lines] of this.#byGap)
      this.#counts.set(gap, lines.flatMap((it) => this.#trim(it).sent).length);

    for (const line of preface) find(line).take(line);
    for (const each of this.#lines) {
      const line = typeof each === "number" ? read(each) : this.#trim(each);
      if (typeof each !== "number") {
        find(line).offer(each);
        lastGaps.set(line.server, each.gap);
      }
      if (find(line).take(line)) continue;

      const gap = lastGaps.get(line.server);
      if (gap !== undefined) this.suspects.add(gap);
      for (const message of line.sent) if (this.#sent.delete(message)) this.#unfounded.add(message);
    }
  }

  /** Keeps the first receipt for which there is room. One whose send is logged goes before an invented one. */
  #keepOne(offers: readonly Offer[]): Offer | undefined {
    const cost = ({ message }: Offer) =>
      Number(this.#senders.has(message)) + Number(!this.#isSent(message));
    const kept = offers.toSorted((a, b) => cost(a) - cost(b)).find((it) => this.#tryToKeep(it));
    if (kept !== undefined && this.#senders.has(kept.message)) this.#needed.add(kept.message);
    return kept;
  }

  #isSent(message: Message): boolean {
    return !this.#senders.has(message) || this.#sent.has(message);
  }

  #tryToKeep({ line, message }: Offer): boolean {
    const receipts = this.#receipts.get(line) as Set<Message>;
    if (receipts.has(message) || this.#unfounded.has(message)) return false;

    const sender = this.#isSent(message) ? undefined : this.#senders.get(message);
    receipts.add(message);
    if (sender) this.#sent.add(message);
    if (this.#fits(line.gap) && (!sender || this.#fits(sender.gap))) return true;

    receipts.delete(message);
    if (sender) this.#sent.delete(message);
    return false;
  }

  /** Whether a gap has room for the message that it has just got. Few messages need no exact count. */
  #fits(gap: Gap): boolean {
    const count = 1 + (this.#counts.get(gap) ?? 0);
    this.#counts.set(gap, count);
    if (count <= gap.size) return true;
    return (
      this.#shape.countLines((this.#byGap.get(gap) ?? []).map((it) => this.#trim(it))) <= gap.size
    );
  }

  /** The needs are only an estimate. So the latest messages that no line receives take the room that is left. */
  #fillUp(lines: readonly GapLine[]): void {
    for (const line of lines.toReversed())
      for (const message of line.received.toReversed()) {
        const isFree =
          !this.#senders.has(message) &&
          !this.#isReceived(message) &&
          !this.#receipts.get(line)?.has(message);
        if (isFree && !this.#tryToKeep({ line, message })) return;
      }
  }

  #trim(line: GapLine): Line {
    const received = [...(this.#receipts.get(line) ?? [])];
    return { ...line, received, sent: line.sent.filter((it) => this.#isSent(it)) };
  }
}
