/**
 * What a message of an unknown type may say about commits: `MayTell` of spec/checker/Wire.tla. No name of a
 * field shows what it means, so only the sender's own lines limit that.
 */

import { firstPosition } from "../../../src/support/collections.ts";
import { NO_INDEX, type OtherEvent } from "../../read/wire/format.ts";
import { isWholeAt } from "./both-ends.ts";
import type { Claim, WireServer } from "./facts.ts";
import type { Ended } from "./leaders.ts";

const ANY_INDEX = Number.POSITIVE_INFINITY;

/** Records a message of an unknown type. One that names its commit says no more than that. */
export function noteUnknown(server: WireServer, event: OtherEvent): void {
  const { type, from, commit } = event.message;
  if (!event.hasContent || commit !== undefined) return;
  const { sent, received } = server.unknown;
  if (event.isSent)
    sent.set(
      type,
      received.size > 0 ? ANY_INDEX : Math.max(server.announcedCommit, server.acknowledged),
    );
  else
    received.getOrInsertComputed(`${from} ${type}`, () => ({ first: event, last: event })).last =
      event;
}

/** From which line on a server may have learned of which commit. Both numbers rise. */
function announcedByUnknown({ facts, members }: Ended, server: WireServer): Claim[] {
  const all = [...server.unknown.received.values()].map(({ first, last }) => {
    const { from = "", type } = first.message;
    const sender = facts.servers.get(from);
    const isLimited =
      sender &&
      !sender.missing.isAny &&
      !members.mayLeadAlone.has(from) &&
      isWholeAt(facts, sender, server, last.at);
    return { at: first.at, index: (isLimited ? sender.unknown.sent.get(type) : null) ?? ANY_INDEX };
  });
  const rising: Claim[] = [];
  for (const each of all) if (each.index > (rising.at(-1)?.index ?? NO_INDEX)) rising.push(each);
  return rising;
}

/** Clears `isEarly` of each applied entry whose commit such a message may have carried. */
export function excuseByUnknown(ended: Ended): void {
  const { facts } = ended;
  const announced = new Map<string, Claim[]>();
  for (const [index, all] of facts.applied) {
    for (const applied of all) {
      if (!applied.isEarly) continue;
      const { server, at } = applied;
      const rising = announced.getOrInsertComputed(server, () =>
        announcedByUnknown(ended, facts.server(server)),
      );
      const first = rising[firstPosition(rising, (it) => it.index >= index)];
      if (first !== undefined && first.at < at) applied.isEarly = false;
    }
  }
  for (const { tenures } of facts.servers.values())
    for (const tenure of tenures.values())
      tenure.counted = tenure.counted.filter(({ isEarly }) => isEarly);
}
