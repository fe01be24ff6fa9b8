/** The voters at each place in a log, and their quorums: "Voters" in spec/checker/Wire.tla. */

import { byKey, firstPosition } from "../../../src/support/collections.ts";
import type { Facts } from "./facts.ts";
import type { CarriedEntry, LogPoint, Logs, Stretch } from "./logs.ts";
import { isQuorum, isSameSet, listSets, type VoterSets } from "./quorums.ts";

export type Voters = VoterSets<string>;

/** The voters from one index on, up to the next change. */
export interface Phase {
  readonly index: number;
  /** Null from an entry on that no message shows: it may have changed them. */
  readonly members: Voters | null;
  readonly previous: Phase | undefined;
  /** The entry that begins it. */
  readonly shown?: CarriedEntry | undefined;
  /** Up to this index, one server may have committed entries alone, without a message. */
  readonly aloneUpTo: number;
}

export const isJoint = ({ newVoters }: Voters) => newVoters.length > 0;

const countIn = (servers: readonly string[], voters: readonly string[]) =>
  voters.filter((name) => servers.includes(name)).length;

/** What the voters follow from. */
type Source = Pick<Facts, "logs" | "header" | "participants" | "leaders">;

/** In place of the voters, from an entry on that no message shows. */
const UNKNOWN_VOTERS = null;

/**
 * The voters at each entry of the leaders' logs. Where they are unknown, any servers count as a
 * quorum.
 */
export class Members {
  /** Whether the trace shows that the voters change, or has a joiner. */
  readonly mayChange: boolean;
  /** The servers that may have led without a message. */
  readonly mayLeadAlone = new Set<string>();
  /** Those of them that the header or an entry makes a set of voters by themselves. */
  readonly soleVoters: ReadonlySet<string>;
  /** Whether a leader may also have removed a voter, in an entry that it has not sent. */
  readonly showsChange: boolean;
  /** The servers of the header that take part, and are not among the first voters. */
  readonly #joiners: readonly string[];
  readonly #facts: Source;
  readonly #logs: Logs;
  readonly #start: number;
  readonly #first: Phase;
  /** By term: the phase before its first entry, and those that its entries begin. */
  readonly #phases = new Map<number, { readonly before: Phase; readonly own: readonly Phase[] }>();

  /** @param start the index of the last entry that all servers begin with */
  constructor(facts: Source, start: number) {
    const { logs, header } = facts;
    this.#facts = facts;
    this.#logs = logs;
    this.#start = start;
    const first = { voters: header.voters, newVoters: [] };
    this.#first = { index: start, members: first, previous: undefined, aloneUpTo: start };
    const all: Voters[] = [first];
    for (const { entries } of logs.stretches.values())
      for (const [index, { entry }] of entries)
        if (index > start && entry.configuration !== undefined) all.push(entry.configuration);

    // After a late start, a server that does not vote may have been removed in the missing lines.
    const others = header.servers.filter((name) => !header.voters.includes(name));
    const hasOldChange = header.lateStart === true && others.length > 0;
    this.showsChange = header.votersChange || all.length > 1 || hasOldChange;
    this.#joiners = others.filter((name) => facts.participants.has(name));
    this.mayChange = this.showsChange || this.#joiners.length > 0;

    this.soleVoters = new Set(all.flatMap(listSets).flatMap((it) => (it.length === 1 ? it : [])));
    const maxVoters = maxVotersToActAlone(header.commitQuorum, this.showsChange);
    for (const voters of all.flatMap(listSets))
      if (voters.length <= maxVoters) for (const name of voters) this.mayLeadAlone.add(name);
    if (this.mayChange) for (const [, stretch] of byKey(logs.stretches)) this.#addPhases(stretch);
  }

  /**
   * Finds the phases that the entries of one term begin. An entry that no message carries may be
   * any change, so the voters are unknown from there on.
   */
  #addPhases({ term, low, base, entries }: Stretch): void {
    const inherited = low - 1 <= this.#start ? this.#first : base && this.at(base);
    const before = inherited ?? this.#phaseAfter(this.#first, low - 1, UNKNOWN_VOTERS);
    const own: Phase[] = [];
    let now = before;
    let next = Math.max(low, this.#start + 1);
    const begin = (index: number, members: Voters | null, shown?: CarriedEntry) => {
      if (isSameVoters(now.members, members)) return;
      now = this.#phaseAfter(now, index, members, shown);
      own.push(now);
    };
    for (const [index, shown] of byKey(entries)) {
      if (index < next) continue;
      if (index > next) begin(next, UNKNOWN_VOTERS);
      if (shown.entry.configuration !== undefined) begin(index, shown.entry.configuration, shown);
      next = index + 1;
    }
    // The leader may have written more entries than messages carry.
    begin(next, UNKNOWN_VOTERS);
    this.#phases.set(term, { before, own });
  }

  #phaseAfter(previous: Phase, index: number, members: Voters | null, shown?: CarriedEntry): Phase {
    const aloneUpTo = this.#mayBeAlone(previous) ? index : previous.aloneUpTo;
    return { index, members, previous, shown, aloneUpTo };
  }

  /** The phases whose voters may decide while `phase` is the latest. */
  #counting(phase: Phase): readonly Phase[] {
    return this.#facts.header.goesByApplied && phase.previous ? [phase, phase.previous] : [phase];
  }

  /** Whether one server may be a quorum by itself in a phase. */
  #mayBeAlone(phase: Phase): boolean {
    return this.#counting(phase).some(
      ({ members }) => members === null || (members.voters.length === 1 && !isJoint(members)),
    );
  }

  /** The phase at an entry; undefined if the entry is not known. */
  at(point: LogPoint | undefined): Phase | undefined {
    if (!this.mayChange || (point !== undefined && point.index <= this.#start)) return this.#first;
    const phases = point && this.#phases.get(point.term);
    if (point === undefined || phases === undefined) return undefined;
    // The phase before the first one that begins after the entry. A change counts at its own index.
    const position = firstPosition(phases.own, ({ index }) => index > point.index);
    return phases.own[position - 1] ?? phases.before;
  }

  /** The phase at an index in the log of a term's leader. */
  inLog(term: number, index: number): Phase | undefined {
    return index <= this.#start ? this.#first : this.at(this.#logs.pointAt(term, index));
  }

  /** The phases that the entries of a term begin. */
  changesOf(term: number): readonly Phase[] {
    return this.#phases.get(term)?.own ?? [];
  }

  /** The phase in which the leader of a term was elected; undefined if it is not known. */
  atElection(term: number): Phase | undefined {
    if (!this.mayChange) return this.#first;
    return this.#phases.get(term)?.before ?? this.at(this.#findElectedEnd(term));
  }

  /** Whether a server may have been a voter before the election of a term, and is known not to be one in it. */
  wasRemoved(server: string, term: number): boolean {
    const latest = this.atElection(term);
    const mayVote = ({ members }: Phase) => !members || listSets(members).flat().includes(server);
    if (!latest?.members || isJoint(latest.members) || mayVote(latest)) return false;
    for (let phase = latest.previous; phase; phase = phase.previous)
      if (mayVote(phase)) return true;
    return this.#facts.header.lateStart === true;
  }

  /** `ElectedWith` of spec/checker/Wire.tla. */
  #findElectedEnd(term: number): LogPoint | undefined {
    const end = this.#logs.endOf(term);
    const leader = this.#facts.leaders.get(term)?.server;
    const own =
      leader?.tenures.get(term)?.ballots.filter((it) => it.candidate === leader.name) ?? [];
    const isClaimed = own.every(
      ({ request }) => request.index === end?.index && request.indexTerm === end.term,
    );
    return own.length > 0 && isClaimed ? end : undefined;
  }

  /** How much of the log up to `end` one server may have committed without a message. */
  aloneUpTo(end: LogPoint | undefined): number {
    const phase = end && this.at(end);
    if (end === undefined || phase === undefined) return this.#start;
    return this.#mayBeAlone(phase) ? end.index : phase.aloneUpTo;
  }

  /** Whether these servers can elect the leader of a term. */
  canElect(servers: readonly string[], term: number): boolean {
    const { voters, commitQuorum } = this.#facts.header;
    // The quorum must intersect every other election quorum, and every commit quorum.
    if (commitQuorum !== null)
      return (
        countIn(servers, voters) >
        Math.max(Math.floor(voters.length / 2), voters.length - commitQuorum)
      );
    return this.#isQuorum(servers, this.atElection(term));
  }

  /** Whether a server may have written the entries of a term without a message. */
  mayHaveWritten(server: string, term: number): boolean {
    const leader = this.#facts.leaders.get(term)?.server.name ?? server;
    return leader === server && this.mayLeadAlone.has(server);
  }

  /** Whether these servers can commit an entry of the leader's own term, at this index. */
  canCommit(
    servers: readonly string[],
    term: number,
    index: number,
    { mayHideChange = true } = {},
  ): boolean {
    const { voters, commitQuorum, goesByApplied } = this.#facts.header;
    // `checkEvents` throws if a trace has both a commitQuorum and changes of the voters.
    if (commitQuorum !== null) return countIn(servers, voters) >= commitQuorum;
    const phase = this.inLog(term, index - 1);
    if (this.#isQuorum(servers, phase)) return true;
    const mayRestOnChange = this.showsChange || countIn(servers, this.#joiners) > 0;
    if (!mayRestOnChange || goesByApplied) return false;
    // The leader may have appended one more change, which counts at once.
    const changes = this.changesOf(term);
    const next = changes[firstPosition(changes, (it) => it.index >= index)];
    if (next?.members) return isQuorum(servers, next.members);
    // The voters are known here: `#isQuorum` accepts any servers if they are not.
    return mayHideChange && isQuorumOfNext(servers, phase?.members as Voters);
  }

  /** The number of voters at an entry, if these servers are exactly half, and no logged change helps them. */
  findHalved(servers: readonly string[], term: number, index: number): number | undefined {
    const members = this.inLog(term, index - 1)?.members;
    if (!members || isJoint(members) || this.#facts.header.commitQuorum !== null) return undefined;
    const changes = this.changesOf(term);
    const next = changes[firstPosition(changes, (it) => it.index >= index)]?.members;
    const count = countIn(servers, members.voters);
    const isHalf = count > 1 && 2 * count === members.voters.length;
    return isHalf && !(next && isQuorum(servers, next)) ? members.voters.length : undefined;
  }

  /**
   * Whether these servers are a quorum in a phase. If its voters are unknown they are, and a pass
   * says so.
   */
  #isQuorum(servers: readonly string[], phase: Phase | undefined): boolean {
    const all =
      phase === undefined ? [UNKNOWN_VOTERS] : this.#counting(phase).map((it) => it.members);
    if (all.some((members) => members !== null && isQuorum(servers, members))) return true;
    return all.includes(UNKNOWN_VOTERS);
  }
}

/** The most voters among which one may commit without a message: `Loners` of spec/checker/Wire.tla. */
function maxVotersToActAlone(commitQuorum: number | null, mayRemove: boolean): number {
  if (commitQuorum === 1) return Number.POSITIVE_INFINITY;
  // One of two voters may remove the other, in an entry that it never sends.
  return mayRemove ? 2 : 1;
}

/**
 * Whether the servers are a quorum after some change that may follow these voters. They must meet
 * each present quorum, so they need half of one set.
 */
function isQuorumOfNext(servers: readonly string[], members: Voters): boolean {
  return listSets(members).some((voters) => 2 * countIn(servers, voters) >= voters.length);
}

export function isSameVoters(one: Voters | null, other: Voters | null): boolean {
  if (one === null || other === null) return one === other;
  const [own, theirs] = [listSets(one), listSets(other)];
  return own.length === theirs.length && own.every((set, at) => isSameSet(set, theirs[at] ?? []));
}

/** The voters in words. */
export function votersText(members: Voters): string {
  return listSets(members)
    .map((voters) => `[${voters.join(", ")}]`)
    .join(" and ");
}
