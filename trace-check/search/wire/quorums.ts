/** SafeRaft's rules for quorums and changes of the voters. The kernel checks them again. */
import type { Header } from "../../kernel/header.ts";
import type { Voters } from "../../kernel/read-entry.ts";
import { areSame, type Configuration } from "./log-tree.ts";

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
export function isQuorum({ voters, newVoters }: Voters, size: number, agrees: Agrees): boolean {
  if (size > 0) return countOf(voters, agrees) >= size;
  if (2 * countOf(voters, agrees) <= voters.length) return false;
  return newVoters.length === 0 || 2 * countOf(newVoters, agrees) > newVoters.length;
}

function countOf(servers: readonly number[], agrees: Agrees): number {
  let count = 0;
  for (const server of servers) if (agrees(server)) count++;
  return count;
}

/** Whether an entry with these voters may come next, once enough is committed. */
export function mayFollow(now: Voters, next: Voters): boolean {
  if (areSame(now, next)) return true;
  const keepsVoters = `${next.voters}` === `${now.voters}`;
  if (now.newVoters.length > 0) return keepsVoters || `${next.voters}` === `${now.newVoters}`;
  if (next.newVoters.length > 0) return keepsVoters;
  const kept = now.voters.filter((voter) => next.voters.includes(voter)).length;
  return now.voters.length + next.voters.length - 2 * kept <= 1;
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
  if (now.newVoters.length > 0) return `${next.voters}` !== `${now.newVoters}`;
  return next.newVoters.length === 0 && now.voters.length > 1;
}

/** The changes after which a leader needs fewer of the other servers. */
export function smallerQuorums({ voters, newVoters }: Voters, leader: number): readonly Voters[] {
  if (newVoters.length > 0) return [newVoters, voters].map(plain);
  if (voters.length % 2 === 1) return [];
  const others = voters.filter((voter) => voter !== leader);
  return others.map((removed) => plain(voters.filter((voter) => voter !== removed)));
}

function plain(voters: readonly number[]): Voters {
  return { voters, newVoters: [] };
}
