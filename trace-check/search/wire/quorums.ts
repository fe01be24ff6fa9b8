/** SafeRaft's rules for quorums and changes of the voters. The kernel checks them again. */
import type { Header } from "../../kernel/read/header.ts";
import type { Voters } from "../../kernel/read/read-entry.ts";
import {
  findDisjointQuorums,
  hasMajorities,
  keepsLastSet,
  listSets,
} from "../../violations/wire/quorums.ts";
import type { Configuration } from "./log-tree.ts";

/** Whether a server has voted, or holds an entry. */
export type Agrees = (server: number) => boolean;

/** What a server knows when it counts. */
export interface Counting {
  readonly header: Header;
  readonly latest: Configuration;
  readonly commitIndex: number;
}

export function mayElect({ header, latest, commitIndex }: Counting, agrees: Agrees): boolean {
  const { goesByApplied, commitQuorum, voters } = header;
  const size =
    commitQuorum && 1 + Math.max(Math.floor(voters.length / 2), voters.length - commitQuorum);
  if ((!goesByApplied || latest.index <= commitIndex) && isQuorum(latest, size, agrees))
    return true;
  return goesByApplied && isQuorum(latest.previous ?? latest, size, agrees);
}

export function mayCommit(counting: Counting, index: number, agrees: Agrees): boolean {
  const { header, latest, commitIndex } = counting;
  const { goesByApplied, commitQuorum: size } = header;
  if ((!goesByApplied || latest.index <= commitIndex) && isQuorum(latest, size, agrees))
    return true;
  const previousCounts = goesByApplied || index <= latest.index;
  return previousCounts && isQuorum(latest.previous ?? latest, size, agrees);
}

/** @param size 0 for majorities */
export function isQuorum(members: Voters, size: number, agrees: Agrees): boolean {
  return size > 0 ? members.voters.filter(agrees).length >= size : hasMajorities(members, agrees);
}

/** Whether an entry with these voters may come next, once enough is committed. */
export function mayFollow(now: Voters, next: Voters): boolean {
  return findDisjointQuorums(now, next) === undefined;
}

/**
 * A change that may follow `now`, and that `next` may follow.
 *
 * @param servers those that it may add, the likeliest first
 */
export function changeBetween(
  now: Voters,
  next: Voters,
  servers: readonly number[],
): Voters | undefined {
  const settled = now.newVoters.length > 0 ? now.newVoters : now.voters;
  const added = servers.filter((server) => !settled.includes(server));
  const candidates = [
    plain(settled),
    ...added.map((server) => plain([...settled, server].sort((a, b) => a - b))),
    { voters: settled, newVoters: next.voters },
  ];
  return candidates.find((between) => mayFollow(now, between) && mayFollow(between, next));
}

/** Whether a leader must have committed an entry of its term before this change. */
export function needsOwnCommit(now: Voters, next: Voters): boolean {
  return !keepsLastSet(now, next) && now.voters.length + now.newVoters.length > 1;
}

/** The changes after which a leader needs fewer of the other servers, the likeliest first. */
export function smallerQuorums(members: Voters, leader: number): readonly Voters[] {
  const sets = listSets(members).toReversed();
  const removeOne = (voters: readonly number[]) =>
    voters
      .filter((voter) => voter !== leader)
      .map((removed) => voters.filter((voter) => voter !== removed));
  const smaller = sets.filter((voters) => voters.length % 2 === 0).flatMap(removeOne);
  return [...(sets.length > 1 ? sets : []), ...smaller].map(plain);
}

function plain(voters: readonly number[]): Voters {
  return { voters, newVoters: [] };
}
