/** Puts the lines of all servers into one order, in which each message is sent before it arrives. */

import type { Header } from "../../kernel/header.ts";
import type { PackedLines } from "../../kernel/packed-lines.ts";
import type { Copies } from "./copies.ts";
import { LostLines } from "./lost-lines.ts";
import { Stuck } from "./stuck.ts";
import { isEvidence, type Line } from "./trace.ts";

/**
 * Orders the lines, and notes which sends each receipt delivers. It keeps the order of the trace
 * where it can.
 *
 * @throws Stuck at a receipt that no send can come before
 */
export function inCausalOrder(
  header: Header,
  lines: readonly Line[],
  packed: PackedLines,
): readonly Line[] {
  // Each queue has the first line of its server last.
  const queues = Array.from({ length: header.size }, (): Line[] => []);
  for (const line of lines.toReversed()) queues[line.server - 1]?.push(line);
  const firstWhere = (isChosen: (line: Line) => boolean) => {
    let first: Line | undefined;
    for (const queue of queues) {
      const line = queue[queue.length - 1];
      if (line === undefined || (first !== undefined && first.position < line.position)) continue;
      if (isChosen(line)) first = line;
    }
    return first;
  };
  const order: Line[] = [];
  const lost = new LostLines(packed);
  const hasEnded = (server: number) => queues[server - 1]?.length === 0;
  while (order.length < lines.length + lost.count) {
    let line = firstWhere(gainsNothingByWaiting) ?? firstWhere(mayBeNext);
    if (line !== undefined) queues[line.server - 1]?.pop();
    else {
      const isCutOff = (it: Copies) => !mayArrive(it) && hasEnded(it.from);
      const waiting = queues
        .flatMap((queue) => queue.slice(-1))
        .flatMap((it) => it.received.filter(isCutOff).map((message) => [it, message] as const));
      // The message that claims least is likely the one that was sent first.
      const [first] = waiting.sort(
        ([, a], [, b]) => a.term - b.term || a.leaderCommit - b.leaderCommit,
      );
      if (first === undefined)
        throw new Stuck(
          (firstWhere(() => true) as Line).position,
          "no earlier line sends this message",
        );
      line = lost.add(order, ...first);
    }
    deliver(line);
    order.push(line);
  }
  return order;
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
    const { underWay, kind } = message;
    if (underWay === undefined) continue;
    message.underWay = undefined;
    if (kind === "Ack" || kind === "Vote") line.deliver(underWay);
    for (let send: typeof underWay | undefined = underWay; send; send = send.earlier)
      send.isDelivered = true;
  }
  for (const send of line.sent) {
    const { message } = send;
    message.first ??= send;
    message.unsent--;
    send.earlier = message.underWay;
    message.underWay = send;
  }
}
