/** The quorums of a configuration with any number of voter sets. A server is a name or a number. */

/** A quorum has a majority of each set. */
export interface VoterSets<Server> {
  readonly voters: readonly Server[];
  /** The last set. It is empty, except in a joint phase. */
  readonly newVoters: readonly Server[];
  /** The sets between the first and the last, if there are any. */
  readonly middleSets?: readonly (readonly Server[])[];
}

/** All voter sets, from the first to the last. */
export function listSets<Server>(members: VoterSets<Server>): readonly (readonly Server[])[] {
  const { voters, middleSets = [], newVoters } = members;
  return newVoters.length === 0 ? [voters] : [voters, ...middleSets, newVoters];
}

/** Whether two lists without duplicates have the same servers. */
export function isSameSet<Server>(one: readonly Server[], other: readonly Server[]): boolean {
  return one.length === other.length && one.every((server) => other.includes(server));
}

/** Whether these servers are one of the voter sets. */
export function hasSet<Server>(members: VoterSets<Server>, servers: readonly Server[]): boolean {
  return listSets(members).some((set) => isSameSet(set, servers));
}

/** `KeepsLastSet` of SafeRaft. */
export function keepsLastSet<Server>(now: VoterSets<Server>, next: VoterSets<Server>): boolean {
  return hasSet(next, now.newVoters.length > 0 ? now.newVoters : now.voters);
}

/** Whether the servers that agree are a majority of each voter set. */
export function hasMajorities<Server>(
  { voters, newVoters, middleSets }: VoterSets<Server>,
  agrees: (server: Server) => boolean,
): boolean {
  if (!hasMajority(voters, agrees)) return false;
  if (newVoters.length === 0) return true;
  return hasMajority(newVoters, agrees) && !middleSets?.some((set) => !hasMajority(set, agrees));
}

function hasMajority<Server>(set: readonly Server[], agrees: (server: Server) => boolean): boolean {
  let count = 0;
  for (const server of set) if (agrees(server)) count++;
  return 2 * count > set.length;
}

/** `MajoritiesMeet` of SafeRaft. */
function majoritiesMeet<Server>(one: readonly Server[], other: readonly Server[]): boolean {
  const needed = Math.floor(one.length / 2) + 1 + Math.floor(other.length / 2) + 1;
  return needed > new Set([...one, ...other]).size;
}

/** A quorum of `now` and one of `next` without a common server. Undefined if all quorums meet. */
export function findDisjointQuorums<Server>(
  now: VoterSets<Server>,
  next: VoterSets<Server>,
): readonly [Server[], Server[]] | undefined {
  const [before, after] = [listSets(now), listSets(next)];
  if (before.some((one) => after.some((other) => majoritiesMeet(one, other)))) return undefined;
  const [old, coming] = [[...new Set(before.flat())], [...new Set(after.flat())]];
  // Servers that are in the same sets can replace each other, so only their number matters.
  const alike = new Map<string, Server[]>();
  for (const server of old.filter((each) => coming.includes(each))) {
    const key = `${[...before, ...after].map((set) => set.includes(server))}`;
    alike.getOrInsertComputed(key, () => []).push(server);
  }
  // A server counts on both sides until its group is divided.
  const divide = (
    [group, ...rest]: readonly Server[][],
    left: Server[],
    right: Server[],
  ): readonly [Server[], Server[]] | undefined => {
    if (!isQuorum(left, now) || !isQuorum(right, next)) return undefined;
    if (group === undefined) return [trimQuorum(left, now), trimQuorum(right, next)];
    for (let count = 0; count <= group.length; count++) {
      const [toLeft, toRight] = [group.slice(0, count), group.slice(count)];
      const found = divide(rest, remove(left, toRight), remove(right, toLeft));
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return divide([...alike.values()], old, coming);
}

/** Whether these servers have a majority of each voter set. */
export function isQuorum<Server>(servers: readonly Server[], members: VoterSets<Server>): boolean {
  return hasMajorities(members, (server) => servers.includes(server));
}

function remove<Server>(servers: readonly Server[], removed: readonly Server[]): Server[] {
  return servers.filter((server) => !removed.includes(server));
}

/** Leaves out the servers that the quorum does not need. */
function trimQuorum<Server>(quorum: Server[], members: VoterSets<Server>): Server[] {
  return quorum.reduceRight((kept, server) => {
    const fewer = remove(kept, [server]);
    return isQuorum(fewer, members) ? fewer : kept;
  }, quorum);
}

/** The sentence about two quorums that do not meet, without its period. */
export function describeDisjoint(quorums: readonly (readonly unknown[])[]): string {
  const [old, coming] = quorums.map((names) => `[${names.join(", ")}]`);
  return `The old quorum ${old} and the new quorum ${coming} have no server in common`;
}

/** The advice for a Raft that commits with half of an even number of voters, and changes its voters. */
export const HALF_COMMITS =
  "A commit by half of the voters is unsafe when voters are added: two of four, and three of five, need not have a server in common. If that is your design, commit by a majority";
