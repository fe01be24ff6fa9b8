/** Puts the lines of all servers into one order, in which each message is sent before it arrives. */

import { type Copies, CopiesTable, type Send } from "./copies.ts";
import { LostLines } from "./lost-lines.ts";
import { Stuck } from "./stuck.ts";
import { isEvidence, type Line, type Trace } from "./trace.ts";

/** It keeps the order of the trace where it can, and notes which sends each receipt delivers. */
export class CausalOrder {
  /** The messages that later lines send or receive. */
  readonly awaited: CopiesTable;
  readonly #trace: Trace;
  readonly #lost: LostLines;
  /** By server, from 0: its next line. */
  readonly #heads: (Line | undefined)[];

  /** @param window a lost line receives only what this many lines before it have sent */
  constructor(trace: Trace, window: number) {
    this.awaited = new CopiesTable(trace.hashes);
    this.#trace = trace;
    this.#lost = new LostLines(trace.packed, window);
    this.#heads = trace.firsts.map((position) => trace.read(this.awaited, position));
  }

  get hasEnded(): boolean {
    return this.#heads.every((line) => line === undefined);
  }

  /**
   * Gives so many further lines. It goes on while a server will still send in a term that it has left.
   *
   * @throws Stuck at a receipt that no send can come before
   */
  *take(count: number): Generator<Line> {
    const late = new Set<number | undefined>();
    for (let taken = 0; (taken < count || late.size > 0) && !this.hasEnded; taken++) {
      const line =
        this.#findFirst(gainsNothingByWaiting) ?? this.#findFirst(mayBeNext) ?? this.#makeLost();
      if (line.lost === undefined) {
        for (const message of line.received) this.awaited.count(message, "unreceived");
        for (const { message } of line.sent) this.awaited.count(message, "unsent");
        this.#heads[line.server - 1] = this.#trace.read(
          this.awaited,
          this.#trace.nexts[line.position],
        );
      }
      const { lateSends } = this.#trace;
      if (lateSends.has(line.position)) late.add(lateSends.get(line.position));
      late.delete(line.position);
      deliver(line);
      if (line.lost === undefined) this.#lost.see(line);
      yield line;
    }
  }

  #findFirst(isChosen: (line: Line) => boolean): Line | undefined {
    let first: Line | undefined;
    for (const line of this.#heads) {
      if (line === undefined || (first !== undefined && first.position < line.position)) continue;
      if (isChosen(line)) first = line;
    }
    return first;
  }

  #makeLost(): Line {
    const isCutOff = (it: Copies) => !mayArrive(it) && this.#heads[it.from - 1] === undefined;
    const waiting = this.#heads.flatMap(
      (it) => it?.received.filter(isCutOff).map((message) => [it, message] as const) ?? [],
    );
    // The message that claims least is likely the one that was sent first.
    const [first] = waiting.sort(
      ([, a], [, b]) => a.term - b.term || a.leaderCommit - b.leaderCommit,
    );
    if (first !== undefined) return this.#lost.add(...first);
    const { position } = this.#findFirst(() => true) as Line;
    throw Stuck.withoutSend(position);
  }
}

function mayBeNext({ received }: Line): boolean {
  return received.every(mayArrive);
}

function mayArrive(message: Copies): boolean {
  const isEmptyAck = message.kind === "Ack" && message.index === 0 && message.commit === undefined;
  return message.first !== undefined || !isEvidence(message) || isEmptyAck;
}

function gainsNothingByWaiting({ received }: Line): boolean {
  for (const message of received)
    if (!mayArrive(message) || mayMeanMoreLater(message)) return false;
  return true;
}

/** Replies with neither an id nor a matchIndex all look the same, and a later one promises more. */
function mayMeanMoreLater({ kind, ids, index, unsent }: Copies): boolean {
  return kind === "Ack" && ids === undefined && index === undefined && unsent > 0;
}

/** As in the kernel, a receipt delivers all copies that are under way. */
function deliver(line: Line): void {
  for (const message of line.received) {
    const sends = listUnderWay(message);
    message.underWay = undefined;
    if (message.kind === "Ack" || message.kind === "Vote")
      line.delivered = line.delivered.length === 0 ? sends : line.delivered.concat(sends);
    for (const send of sends) send.isDelivered = true;
  }
  for (const send of line.sent) {
    const { message } = send;
    message.first ??= send;
    send.isDelivered = message.unreceived > 0;
    send.earlier = message.underWay;
    message.underWay = send;
  }
}

/** The copies that were sent since the last receipt, the latest first. */
export function listUnderWay({ underWay }: Copies): readonly Send[] {
  const sends: Send[] = [];
  for (let send = underWay; send; send = send.earlier) sends.push(send);
  return sends;
}
