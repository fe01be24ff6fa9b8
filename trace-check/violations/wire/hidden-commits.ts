/** How much leaders may have committed in lines that are missing. */

import { byKey, firstPosition } from "../../../src/support/collections.ts";
import { type At, NO_INDEX } from "../../read/wire/format.ts";
import type { Facts, WireServer } from "./facts.ts";
import type { Members } from "./members.ts";

const ANY_INDEX = Number.POSITIVE_INFINITY;

/** The highest index that a server may have acknowledged to a leader, in logged or in missing lines. */
export function findReach(follower: WireServer, leader: WireServer, term: number): number {
  const tenure = follower.tenures.get(term);
  const logged = tenure?.exchanges.get(leader.name)?.reach ?? NO_INDEX;
  if (!follower.missing.hides(term)) return logged;
  return Math.max(logged, follower.missing.findAcknowledged(term, tenure?.compared ?? NO_INDEX));
}

/** The highest index of which a leader may have got a follower's acknowledgement in missing lines. */
export function findHiddenCredit(
  { servers }: Facts,
  { leader, follower, term }: { leader: WireServer; follower: WireServer; term: number },
  before: At,
): number {
  const credit = leader.missing.findCredit(follower.name, term, before, servers.size - 1);
  return Math.min(credit, findReach(follower, leader, term));
}

/** Gives a function for the highest index that may be committed unseen by the end of a term. */
export function boundHiddenCommits(facts: Facts, members: Members): (term: number) => number {
  const { servers, leaders, logs } = facts;
  if (![...servers.values()].some(({ missing }) => missing.isAny)) return () => NO_INDEX;

  const findEnd = boundByLaterEntries(facts);
  const shown = [...new Set([...leaders.keys(), ...logs.stretches.keys()])].sort((a, b) => a - b);
  const bounds = [{ term: Number.NEGATIVE_INFINITY, index: findEnd(0) }];
  const add = (term: number, index: number) =>
    bounds.push({
      term,
      index: Math.max(bounds.at(-1)?.index ?? NO_INDEX, Math.min(index, findEnd(term))),
    });

  for (const [position, term] of shown.entries()) {
    add(term, boundInTerm(facts, members, term));
    const last = (shown[position + 1] ?? Number.POSITIVE_INFINITY) - 1;
    if (term < last && mayHideLeader(facts, members, term + 1, last)) add(term + 1, ANY_INDEX);
  }
  return (term) => bounds[firstPosition(bounds, (it) => it.term > term) - 1]?.index ?? NO_INDEX;
}

/** A later leader has all committed entries, so they end before the first of its own. */
function boundByLaterEntries({ logs }: Facts): (term: number) => number {
  let lowest = ANY_INDEX;
  const ends = byKey(logs.stretches)
    .reverse()
    .map(([term, { low }]) => {
      lowest = Math.min(lowest, low - 1);
      return { term, end: lowest };
    })
    .reverse();
  return (term) => ends[firstPosition(ends, (it) => it.term > term)]?.end ?? ANY_INDEX;
}

/** Whether one of these terms may have had a leader and a quorum, of which no line shows anything. */
function mayHideLeader({ servers, header }: Facts, members: Members, first: number, last: number) {
  const hidden = [...servers.values()].filter(({ missing }) => missing.hidesAnyOf(first, last));
  return members.mayChange ? hidden.length > 0 : 2 * hidden.length >= header.voters.length;
}

/** The most that the leader of a term can have committed with acknowledgements in missing lines. */
function boundInTerm(facts: Facts, members: Members, term: number): number {
  const all = [...facts.servers.values()];
  const leader = facts.leaders.get(term)?.server;
  if (!(leader ? [leader] : all).some(({ missing }) => missing.hidesAnyOf(term, term)))
    return NO_INDEX;
  if (leader === undefined || members.mayChange) return ANY_INDEX;

  const credits = new Map(
    all.map((follower) => [
      follower.name,
      findHiddenCredit(facts, { leader, follower, term }, Number.POSITIVE_INFINITY),
    ]),
  ).set(leader.name, ANY_INDEX);
  for (const { from, index } of leader.tenure(term).credits)
    credits.set(from, Math.max(index, credits.get(from) ?? NO_INDEX));

  const listHolders = (index: number) =>
    [...credits].flatMap(([name, its]) => (its >= index ? name : []));
  const committable = [...credits.values()].filter((it) =>
    members.canCommit(listHolders(it), term, it),
  );
  return Math.max(NO_INDEX, ...committable);
}
