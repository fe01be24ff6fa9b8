/**
 * The fair orders in which the messages of one unit of time arrive. Each keeps the order of every
 * link, so each is what equally fast connections may do. A correct Raft makes progress in all.
 */
import type { Random } from "../../../../support/random.ts";
import type { DeliveryOrder } from "../../../moves/schedule.ts";
import type { Packet } from "../world/move-record.ts";

/**
 * For example, s1 has sent a and b to s2, and then c and d to s3. `byTurns` gives a, c, b, d.
 * `backwards` gives c, d, a, b. `shuffled` gives any order with a before b, and c before d.
 */
export function orderArrivals(
  sent: readonly Packet[],
  order: DeliveryOrder,
  random: Random,
): readonly Packet[] {
  if (order === "asSent" || sent.length < 2) return sent;
  const links = groupByLink(sent);
  if (order === "backwards") return links.reverse().flat();

  const arrivals: Packet[] = [];
  for (let position = 0; links.length > 0;) {
    position = order === "shuffled" ? random.below(links.length) : position % links.length;
    const link = links[position] as Packet[];
    arrivals.push(link.shift() as Packet);
    if (link.length === 0) links.splice(position, 1);
    else position++;
  }
  return arrivals;
}

/** The messages of each link, in the order of their sending. */
export function groupByLink(sent: readonly Packet[]): Packet[][] {
  const links: Packet[][] = [];
  for (const packet of sent) {
    const link = links.find(([first]) => first?.to === packet.to && first.from === packet.from);
    if (link === undefined) links.push([packet]);
    else link.push(packet);
  }
  return links;
}
