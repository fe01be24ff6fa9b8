/** Who the members of an adapter's cluster are, as the servers' logs show it. */
import type { Call } from "../../../../../trace-check/index.ts";
import type { AdapterHost } from "./host.ts";

/** The members from one entry on. The first configuration has index 0. */
export interface Configuration {
  readonly index: number;
  readonly term: number;
  /** One set, or two in a joint phase. A quorum needs a majority of each. */
  readonly voterSets: readonly (readonly string[])[];
  readonly learners: readonly string[];
  /** Voters and learners. */
  readonly members: readonly string[];
}

/** A Raft may keep at least so many voters, the fewest that survive a crash. */
const SMALLEST_USUAL_CLUSTER = 3;

/**
 * Tracks the configuration entries. It also knows those in snapshots, since each was in a log
 * first.
 *
 * Servers disagree about the members while a change is under way. For example, the leader has
 * appended an entry that adds s4, and has not committed it. Then `lastInLog` of the leader has s4,
 * and `committed` does not. `inUse` has s4 only if the Raft goes by an entry as soon as it is
 * appended.
 */
export class Members {
  readonly #takesEffect: "append" | "apply";
  /** In the order of the log. */
  readonly #committed: Configuration[];
  #lastCommitted: Configuration;
  #commitIndex = 0;
  #hasSeenChange = false;
  #knowsLogs = true;
  /** By server: the changes in its log above its own commit index, after its last call. */
  readonly #uncommitted: (readonly Configuration[])[] = [];
  /** By server: the term of each entry, by index. */
  readonly #terms: number[][] = [];

  constructor(voters: readonly string[], takesEffect: "append" | "apply") {
    this.#takesEffect = takesEffect;
    this.#lastCommitted = { index: 0, term: 0, voterSets: [voters], learners: [], members: voters };
    this.#committed = [this.#lastCommitted];
  }

  /** The last configuration that any server has committed. */
  get committed(): Configuration {
    return this.#lastCommitted;
  }

  /** The highest commit index that any server has reported. */
  get commitIndex(): number {
    return this.#commitIndex;
  }

  /** All committed configurations, from the first one on. */
  get history(): readonly Configuration[] {
    return this.#committed;
  }

  /** False if a log has grown without showing its entries. One of them may be a change. */
  get knowsLogs(): boolean {
    return this.#knowsLogs;
  }

  /** Records the state that a call has logged. */
  note(host: AdapterHost, { log, snapshotTerm, lastLogIndex }: Call["state"]): void {
    const { serverIndex, state } = host;
    // The log is replaced from the index `from` on. Without `log`, it has not changed.
    const { from = Infinity, entries = [] } = log ?? {};
    const terms = this.#terms[serverIndex] ?? [];
    this.#terms[serverIndex] = terms;
    if (snapshotTerm !== undefined) terms[state.snapshotIndex] = snapshotTerm;
    if (log === undefined && lastLogIndex && terms[lastLogIndex] === undefined)
      this.#knowsLogs = false;
    // This call may have committed a change, and compacted it at once.
    const changes = (this.#uncommitted[serverIndex] ?? []).filter(({ index }) => index < from);
    const commitIndex = Math.max(state.commitIndex, state.snapshotIndex);
    entries.forEach(({ term = 0, configuration }, offset) => {
      terms[from + offset] = term;
      if (configuration === undefined) return;
      this.#hasSeenChange = true;
      const { voters, newVoters, learners = [] } = configuration;
      const voterSets = newVoters?.length ? [voters, newVoters] : [voters];
      const members = [...new Set([...voterSets.flat(), ...learners])];
      changes.push({ index: from + offset, term, voterSets, learners, members });
    });
    for (const change of changes) {
      if (change.index <= this.#commitIndex || change.index > commitIndex) continue;
      this.#committed.push(change);
      this.#lastCommitted = change;
    }
    this.#commitIndex = Math.max(this.#commitIndex, commitIndex);
    this.#uncommitted[serverIndex] = changes.filter(({ index }) => index > commitIndex);
  }

  /** The last configuration in a server's log. */
  lastInLog({ serverIndex, state }: AdapterHost): Configuration {
    return this.#uncommitted[serverIndex]?.at(-1) ?? this.#committedAt(state.commitIndex);
  }

  /** The configuration by which a server counts votes. */
  inUse(host: AdapterHost): Configuration {
    return this.#takesEffect === "append" ? this.lastInLog(host) : this.#committedAt(host.applied);
  }

  /** The configurations that hold at some index from `first` to `last`. Both must be committed. */
  listBetween(first: number, last: number): readonly Configuration[] {
    const oldest = this.#committedAt(first).index;
    // If a Raft counts from 0, its last committed entry is still among these.
    const newest = this.#uncommitted.flat().filter(({ index }) => index > this.#commitIndex);
    return [...this.#committed, ...newest].filter(({ index }) => oldest <= index && index <= last);
  }

  /**
   * The configurations that a correct server may show: the one that it has applied, a later
   * committed one, or one in its log. Rafts differ in when a change takes effect.
   */
  listUsable({ serverIndex, applied }: AdapterHost, shift: number): readonly Configuration[] {
    const own = this.#uncommitted[serverIndex] ?? [];
    return [...this.listBetween(applied, this.#commitIndex + shift), ...own];
  }

  /** A leader need not send to a server that it is still adding, or already removing. */
  isServedBy(leader: AdapterHost, { id }: AdapterHost): boolean {
    const all = [this.committed, this.inUse(leader), this.lastInLog(leader)];
    return all.every(({ members }) => members.includes(id));
  }

  /** Whether a server's log has a change that it has not applied yet, or ends in a joint phase. */
  isChanging(host: AdapterHost): boolean {
    const { index, voterSets } = this.lastInLog(host);
    return index > host.applied || voterSets.length > 1;
  }

  /** How many changes in a server's log it has not applied. */
  countUnapplied({ serverIndex, applied, state }: AdapterHost): number {
    let count = this.#uncommitted[serverIndex]?.length ?? 0;
    for (const { index } of this.#committed)
      if (index > applied && index <= state.commitIndex) count++;
    return count;
  }

  /** Whether a server has applied the last committed change. */
  isUpToDate(host: AdapterHost): boolean {
    return host.applied >= this.#lastCommitted.index;
  }

  /**
   * Whether a further change can be demanded of this Raft. It must have made a change before. Some
   * Rafts only add servers, and some never add a server again that they have removed.
   */
  canChange(hosts: readonly AdapterHost[]): boolean {
    const earlier = this.#committed.flatMap(({ members }) => members);
    const hasRemoved = earlier.some((id) => !this.#lastCommitted.members.includes(id));
    const canRemove = hasRemoved && countVoters(this.#lastCommitted) > 1;
    return this.#hasSeenChange && (this.#canDoWithoutRemoval(hosts) || canRemove);
  }

  /**
   * Whether a correct Raft may reject each further change: the cluster is small, and this run has
   * shown neither that it shrinks further, nor that a removed server may return.
   */
  mayBeAtMinimum(hosts: readonly AdapterHost[]): boolean {
    const voters = countVoters(this.#lastCommitted);
    if (voters > SMALLEST_USUAL_CLUSTER || this.#canDoWithoutRemoval(hosts)) return false;

    return !this.#committed.some((next, position) => {
      const before = this.#committed[position - 1];
      if (before === undefined) return false;
      const isSmaller = countVoters(next) < Math.min(voters, countVoters(before));
      const earlier = this.#committed.slice(0, position).flatMap(({ members }) => members);
      const returns = (id: string) => earlier.includes(id) && !before.members.includes(id);
      return isSmaller || next.members.some(returns);
    });
  }

  /** Whether a joint phase must end, or a server was never a member. */
  #canDoWithoutRemoval(hosts: readonly AdapterHost[]): boolean {
    const isNew = ({ id }: AdapterHost) =>
      !this.#committed.some(({ members }) => members.includes(id));
    return this.#lastCommitted.voterSets.length > 1 || hosts.some(isNew);
  }

  /** The servers that are members now, or become members if an entry of some log is committed. */
  possibleMembers(hosts: readonly AdapterHost[]): readonly AdapterHost[] {
    const joinsIn = (changes: readonly Configuration[], id: string) =>
      changes.some(({ index, members }) => index > this.#commitIndex && members.includes(id));
    return hosts.filter(
      ({ id }) =>
        this.#lastCommitted.members.includes(id) ||
        this.#uncommitted.some((each) => joinsIn(each, id)),
    );
  }

  /**
   * Every set of voters in which a leader among these servers may need a majority. A leader has all
   * committed entries. So an older set matters only to a server that began its election with that
   * set.
   */
  voterSetsOf(hosts: readonly AdapterHost[]): readonly (readonly string[])[] {
    const contenders = hosts.filter(({ state }) => state.role !== "Follower");
    const oldest = Math.min(
      this.#lastCommitted.index,
      ...contenders.map((host) => this.inUse(host).index),
    );
    const uncommitted = hosts.flatMap(({ serverIndex }) => this.#uncommitted[serverIndex] ?? []);
    return [...this.#committed, ...uncommitted]
      .filter(({ index }) => index >= oldest)
      .flatMap(({ voterSets }) => voterSets);
  }

  /** Whether these servers are a majority of each of those sets. */
  isQuorum(hosts: readonly AdapterHost[]): boolean {
    const names = hosts.map(({ id }) => id);
    return this.voterSetsOf(hosts).every((voters) => isMajority(names, voters));
  }

  /** Whether one of these servers may lead, knows that it is a voter, and could get a quorum of their votes. */
  hasElectable(hosts: readonly AdapterHost[]): boolean {
    return hosts.some((candidate) => {
      const { voterSets } = this.inUse(candidate);
      const votes = hosts.filter((voter) => this.#mayVoteFor(voter, candidate)).map(({ id }) => id);
      return (
        !candidate.isWitness &&
        voterSets.some((voters) => voters.includes(candidate.id)) &&
        voterSets.every((voters) => isMajority(votes, voters))
      );
    });
  }

  #mayVoteFor(voter: AdapterHost, candidate: AdapterHost): boolean {
    const lastTerm = ({ serverIndex, state }: AdapterHost) =>
      this.#terms[serverIndex]?.[state.lastIndex] ?? 0;
    if (lastTerm(candidate) !== lastTerm(voter)) return lastTerm(candidate) > lastTerm(voter);
    return candidate.state.lastIndex >= voter.state.lastIndex;
  }

  /** The last committed configuration up to the index `last`. */
  #committedAt(last: number): Configuration {
    if (this.#lastCommitted.index <= last) return this.#lastCommitted;
    return (
      this.#committed.findLast(({ index }) => index <= Math.max(0, last)) ?? this.#lastCommitted
    );
  }
}

/** In a joint phase: the new voters. */
function countVoters({ voterSets }: Configuration): number {
  return voterSets.at(-1)?.length ?? 0;
}

/** Whether these servers are more than half of the voters. */
export function isMajority(servers: readonly string[], voters: readonly string[]): boolean {
  return 2 * voters.filter((voter) => servers.includes(voter)).length > voters.length;
}
