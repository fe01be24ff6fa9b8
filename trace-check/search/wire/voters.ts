/**
 * Gives each entry its voters. Most changes are in a message. But a single voter commits without
 * one, and a snapshot hides what it covers.
 */
import { firstPosition } from "../../../src/support/collections.ts";
import type { Header } from "../../kernel/read/header.ts";
import type { Voters } from "../../kernel/read/read-entry.ts";
import type { Entry, Leadership } from "./log-tree.ts";
import type { Mentions, TermMentions } from "./mentions.ts";
import { changeBetween, isQuorum, mayFollow, smallerQuorums } from "./quorums.ts";

/**
 * @param leaderships in the order of their terms
 * @param committed the longest log that a line takes for committed
 */
export function assignVoters(
  header: Header,
  leaderships: readonly Leadership[],
  mentions: Mentions,
  committed: Entry,
): void {
  for (const { term, leader, base, last } of leaderships) {
    const { logged } = mentions.terms.get(term) as TermMentions;
    const changes = [...logged]
      .filter(([, voters]) => voters !== undefined)
      .sort(([a], [b]) => a - b);
    let gap = 0;
    for (const entry of last.after(base)) {
      // An entry that is applied as a command is no change, if a later one can be that.
      if (gap < entry.index) gap = mentions.findGap(entry.index);
      const mayWait = entry.index < gap && gap <= last.index && !logged.has(gap);
      entry.isLogged = logged.has(entry.index);
      entry.isPrivate = !entry.isLogged && !committed.has(entry);
      entry.voters = logged.get(entry.index);
      const mayChange = header.votersChange || entry.parent.configuration.index > 0;
      if (entry.isLogged) insertChangeBefore(entry, mentions);
      else if (!entry.isPrivate && mayChange && !(mayWait && committed.has(last.upTo(gap))))
        entry.voters = votersAlone(entry, leader, findNextChange(changes, entry));
      entry.configure(entry.voters);
    }
  }
  // An inserted change also counts in the logs that had branched off after it.
  for (const { base, last } of leaderships)
    for (const entry of last.after(base)) entry.configure(entry.voters);

  const showsChange = leaderships.some(({ last }) => last.configuration.index > 0);
  if (header.votersChange || showsChange) for (const it of leaderships) noteAsked(it, mentions);
}

/**
 * A candidate asks its voters, so its requests suggest a change among the entries that only it has.
 * They prove none: it may not have reached the others. A certificate that uses it assumes it.
 */
function noteAsked({ term, leader, base }: Leadership, mentions: Mentions): void {
  const asked = mentions.terms.get(term)?.asked.get(leader);
  if (asked === undefined || !base.isPrivate) return;

  let first = base;
  while (!first.isFirstPrivate) first = first.parent;
  // A candidate that counts only the servers which it reaches would fit a larger change too.
  const { voters, newVoters } = first.configuration;
  const isJoint = newVoters.length > 0;
  const old = isJoint ? newVoters : voters;
  const changed = [...old, ...asked].filter((it) => old.includes(it) !== asked.has(it));
  const isStep = changed.length === (isJoint ? 0 : 1);
  if (isStep) first.asked ??= { voters: [...asked].sort((a, b) => a - b), newVoters: [] };
}

/** @param changes the logged ones of the entry's term, by rising index */
function findNextChange(
  changes: readonly (readonly [number, Voters | undefined])[],
  entry: Entry,
): Voters | undefined {
  return changes[firstPosition(changes, ([index]) => index > entry.index)]?.[1];
}

/**
 * A leader has committed an entry that it has sent to nobody. So it must be the only voter, unless
 * its next change makes it that. Such a change commits the entries before it.
 */
function votersAlone(
  { parent: { configuration } }: Entry,
  leader: number,
  next: Voters | undefined,
): Voters | undefined {
  const isEnough = (voters: Voters) => isQuorum(voters, 0, (server) => server === leader);
  if (isEnough(configuration)) return undefined;
  if (next !== undefined && isEnough(next) && mayFollow(configuration, next)) return undefined;
  return smallerQuorums(configuration, leader).find(isEnough);
}

/** If this change cannot follow the one before, the last unsent entry between them is a third. */
function insertChangeBefore({ voters, parent, term }: Entry, mentions: Mentions): void {
  const { configuration } = parent;
  if (voters === undefined || mayFollow(configuration, voters)) return;
  let unsent = parent;
  while (unsent.index > configuration.index && unsent.isLogged) unsent = unsent.parent;
  if (unsent.index === configuration.index) return;
  // A server that leads or keeps up has more likely been a voter already.
  const { leader } = mentions.terms.get(term) as TermMentions;
  const progressOf = (server: number) =>
    server === leader ? Infinity : (mentions.terms.get(parent.term)?.received.get(server) ?? 0);
  const likeliest = voters.voters.toSorted((a, b) => progressOf(b) - progressOf(a));
  unsent.voters = changeBetween(configuration, voters, likeliest);
  for (const entry of parent.after(unsent.parent)) entry.configure(entry.voters);
}
