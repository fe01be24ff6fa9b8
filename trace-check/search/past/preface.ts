/** Plays the terms from a first state up to the first logged line, and writes that as lines. */
import type { Line, State } from "../../kernel/read-line.ts";
import type { Message } from "../../kernel/read-message.ts";
import { byKey } from "../../violations/wire/collections.ts";
import { isLater } from "../../violations/wire/logs.ts";
import { areSame, type Configuration } from "../wire/log-tree.ts";
import { type Counting, mayCommit, mayElect } from "../wire/quorums.ts";
import type { FirstCommit } from "./credits.ts";
import type { Demands } from "./demands.ts";
import {
  findLastIndex,
  makeEntries,
  makeLine,
  makeReply,
  makeRequest,
  makeVoteRequest,
} from "./made-up.ts";
import type { Opening, ServerOpening } from "./opening.ts";
import { chooseLonger, EMPTY, type Log, type LogTree } from "./tree.ts";

export interface FirstState {
  /** 0 for none. */
  readonly leader: number;
  readonly committed: Log;
  /** By server, from 0. */
  readonly logs: readonly Log[];
  readonly voters: readonly number[];
}

/** One server while the past is played. */
interface Player {
  readonly id: number;
  readonly opening: ServerOpening;
  log: Log;
  promised: Log;
  commitIndex: number;
  /** In the present term: its vote, and how much it has acknowledged. */
  vote: number;
  acknowledged: number;
}

/** The lines that meet the demands. If none can, the search gets stuck at one of them or later. */
export function writePreface(demands: Demands, first: FirstState): readonly Line[] {
  const preface = new Preface(demands, first);
  for (const [term] of byKey(demands.opening.tree.terms)) preface.play(term);
  return preface.lines;
}

class Preface {
  readonly lines: Line[] = [];
  readonly #demands: Demands;
  readonly #opening: Opening;
  readonly #tree: LogTree;
  readonly #first: FirstState;
  readonly #players: readonly Player[];
  readonly #allOrphans: readonly Message[];
  #term = 0;

  constructor(demands: Demands, first: FirstState) {
    const { opening } = demands;
    this.#demands = demands;
    this.#opening = opening;
    this.#tree = opening.tree;
    this.#first = first;
    this.#allOrphans = opening.orphans;
    this.#players = opening.servers.map((own, at) => {
      const log = first.logs[at] as Log;
      const commitIndex = opening.tree.share(log, first.committed).index;
      return {
        id: own.id,
        opening: own,
        log,
        promised: log,
        commitIndex,
        vote: 0,
        acknowledged: 0,
      };
    });
  }

  play(term: number): void {
    this.#term = term;
    for (const player of this.#players) Object.assign(player, { vote: 0, acknowledged: 0 });

    // The losers go first, so that the winner takes none of their voters.
    const { leader } = this.#tree.get(term);
    const isLed = leader > 0 && term >= this.#demands.firstTerm;
    for (const player of this.#players)
      if (!isLed || player.id !== leader) this.#campaign(player, { wins: false });
    const leadsAlready = term === this.#demands.firstTerm && this.#first.leader > 0;
    if (isLed && !leadsAlready) this.#campaign(this.#get(leader), { wins: true });

    if (this.#demands.led.has(term)) this.#lead(this.#get(leader));
    for (const snapshot of this.#listInFlight("Commit"))
      this.#write(this.#get(snapshot.from), { sent: [snapshot] });
  }

  #get(server: number): Player {
    return this.#players[server - 1] as Player;
  }

  #listInFlight(kind: Message["kind"]): Message[] {
    return [...this.#demands.inFlight].filter((it) => it.kind === kind && it.term === this.#term);
  }

  #listOrphans(kind: Message["kind"]): Message[] {
    return this.#allOrphans.filter((it) => it.kind === kind && it.term === this.#term);
  }

  /** @param log what the server has after the line */
  #write(player: Player, parts: Partial<Line>, log = player.log): void {
    const kept = this.#tree.share(player.log, log).index;
    const entries = makeEntries(this.#tree, log, kept);
    player.log = log;
    player.promised = this.#tree.share(player.promised, log);
    const state = {
      currentTerm: this.#term,
      log: { from: kept + 1, entries },
      commitIndex: 0,
      ...parts.state,
    };
    this.lines.push(makeLine(player.id, { ...parts, state }));
  }

  /** The other servers that may have been in this term, the likeliest first. */
  #listPeers({ id }: Player): Player[] {
    const isLikely = ({ opening }: Player) => Number(opening.likelyTerm >= this.#term);
    const peers = this.#players.filter(
      (it) => it.id !== id && it.opening.highestTerm >= this.#term,
    );
    return peers.sort((a, b) => isLikely(b) - isLikely(a));
  }

  /** A server's first logged state, if that is of this term. */
  #findState({ opening }: Player): State {
    const state = opening.lines[0]?.state;
    return state?.currentTerm === this.#term ? state : {};
  }

  #count(log: Log, commitIndex: number): Counting {
    const { voters, committed } = this.#first;
    let latest: Configuration = { voters, newVoters: [], index: 0, previous: undefined };
    for (const { index, voters: next } of this.#tree.listVoters(log))
      if (index > committed.index && !areSame(next, latest))
        latest = { ...next, index, previous: latest };
    return { header: this.#opening.header, latest, commitIndex };
  }

  #campaign(candidate: Player, { wins }: { wins: boolean }): void {
    const { id: from } = candidate;
    const term = this.#term;
    if (candidate.opening.highestTerm < term) return;
    const { claims, base } = this.#tree.get(term);
    const claim = claims.get(from) ?? (wins ? base : undefined) ?? candidate.log;

    const send = (request: Message) => {
      const votedFor = this.#findState(candidate).votedFor === 0 ? undefined : from;
      candidate.vote = from;
      this.#write(candidate, { sent: [request], state: { role: "Candidate", votedFor } }, claim);
    };
    const ask = (to: number, id: unknown, reply: (request: Message) => Message[]) => {
      const request = makeVoteRequest({ from, to, term, id }, claim);
      const sent = reply(request);
      send(request);
      this.#get(to).vote = from;
      this.#write(this.#get(to), { received: [request], sent, state: { votedFor: from } });
      return sent;
    };
    const collect = (voter: number) =>
      this.#write(candidate, {
        received: ask(voter, undefined, (request) => [makeReply(request)]),
      });

    for (const request of this.#listInFlight("Ask")) if (request.from === from) send(request);
    for (const vote of this.#listInFlight("Vote"))
      if (vote.to === from) ask(vote.from, vote.id, () => [vote]);
    for (const vote of this.#listOrphans("Vote"))
      if (vote.to === from) ask(vote.from, vote.id, () => []);

    const logged = this.#demands.led.has(term) && wins ? [] : this.#listLoggedVoters(candidate);
    const voters = new Set([from, ...logged]);
    const { role, votesGranted = [] } = this.#findState(candidate);
    const [first] = candidate.opening.lines[0]?.received ?? [];
    for (const voter of role === "Candidate" ? votesGranted : []) {
      if (voter !== from && !(first?.kind === "Vote" && first.from === voter)) collect(voter);
      voters.add(voter);
    }
    if (!wins || (this.#demands.findLastTerm(from) < term && !this.#demands.led.has(term))) return;

    const counting = this.#count(claim, candidate.commitIndex);
    const isElected = () => mayElect(counting, (it) => voters.has(it));
    // A candidate that still asks a server has its vote only by a logged reply.
    const asked = candidate.opening.lines.flatMap(({ sent }) =>
      sent.flatMap((it) => (it.kind === "Ask" && it.term === term ? it.to : [])),
    );
    const granted = this.#listLoggedVoters(candidate);
    const awaited = asked.filter((it) => !granted.includes(it));
    const rank = (it: Player) => (awaited.includes(it.id) ? 0 : this.#rankVoter(it, from, claim));
    for (const peer of this.#listPeers(candidate).sort((a, b) => rank(b) - rank(a))) {
      if (isElected() || voters.has(peer.id) || rank(peer) === 0) continue;
      collect(peer.id);
      voters.add(peer.id);
    }
    if (candidate.vote === 0 && this.#demands.led.has(term))
      this.#write(candidate, { state: { role: "Candidate", votedFor: from } }, claim);
  }

  /** The voters whose votes the candidate receives within the trace, before it leads. */
  #listLoggedVoters({ opening }: Player): number[] {
    const voters: number[] = [];
    const isOf = (kind: Message["kind"]) => (it: Message) =>
      it.kind === kind && it.term === this.#term;
    for (const { received, sent, state } of opening.lines) {
      voters.push(...received.filter(isOf("Vote")).map(({ from }) => from));
      if (
        sent.some(isOf("Entries")) ||
        (state.role === "Leader" && state.currentTerm === this.#term)
      )
        break;
    }
    return voters;
  }

  /** How likely a server has voted for a candidate before the trace. 0 if it cannot have. */
  #rankVoter(voter: Player, candidate: number, claim: Log): number {
    const logged = [...voter.opening.answered.keys()].find(
      (it) => it.kind === "Vote" && it.term === this.#term,
    );
    const own = this.#tree.get(this.#term).claims.has(voter.id) ? voter.id : undefined;
    const vote = voter.vote || (this.#findState(voter).votedFor ?? logged?.to ?? own);
    const log = this.#opening.header.format === "wire" ? voter.promised : voter.log;
    if ((vote ?? candidate) !== candidate || isLater(log, claim)) return 0;
    return 1 + Number(vote === candidate) + 2 * Number(voter.opening.likelyTerm >= this.#term);
  }

  #lead(leader: Player): void {
    const tree = this.#tree;
    const term = this.#term;
    const { commits = [] } = this.#demands.led.get(term) ?? {};
    const whole = this.#demands.keepOld(tree.findLog(term));
    const replies = [...this.#listInFlight("Ack"), ...this.#listOrphans("Ack")];

    let committed = this.#demands.committed;
    for (const [later, own] of tree.terms)
      if (later >= term && own.leader > 0) committed = tree.share(committed, tree.findLog(later));
    leader.commitIndex = Math.max(leader.commitIndex, this.#first.committed.index);

    // It writes what any server needs. Each change of the voters waits for the commits before it.
    const ends = [
      ...this.#players.map((it) => this.#findNeeded(it, whole).index),
      ...[...this.#listInFlight("Entries"), ...replies].map(findLastIndex),
    ];
    const log = tree.cut(whole, Math.max(leader.log.index, committed.index, ...ends));
    const changes = tree.listVoters(log).filter(({ index }) => index > leader.log.index);
    for (const end of [...changes.map(({ index }) => index - 1), log.index]) {
      this.#write(leader, { state: { role: "Leader" } }, tree.cut(log, end));
      const own = changes.filter(({ index }) => index <= end).at(-1)?.index ?? 0;
      for (const index of [own, end]) this.#commit(leader, tree.cut(committed, index));
    }

    const [first] = leader.opening.lines[0]?.received ?? [];
    const { role, matchIndex = [] } = this.#findState(leader);
    for (const [server, index] of role === "Leader" ? matchIndex : []) {
      const isNew = first?.kind === "Ack" && first.from === server && first.index === index;
      if (server !== leader.id && !isNew)
        this.#collect(leader, this.#get(server), tree.cut(log, index));
    }
    for (const commit of commits)
      if (commit.index <= whole.index) this.#credit(leader, tree.cut(whole, commit.index), commit);

    for (const reply of replies) {
      const follower = this.#get(reply.from);
      const end = tree.cut(leader.log, reply.index ?? this.#findNeeded(follower, whole).index);
      const sent = this.#demands.inFlight.has(reply) ? [reply] : [];
      this.#replicate(leader, follower, end);
      for (const id of [reply.id].flat()) this.#replicate(leader, follower, end, { id, sent });
    }
    for (const peer of this.#listPeers(leader))
      this.#replicate(leader, peer, this.#findNeeded(peer, leader.log));

    // A search by messages learns from this one where the term's entries are.
    const envelope = { from: leader.id, to: (leader.id % this.#players.length) + 1, term };
    const after = Math.max(tree.get(term).base?.index ?? 0, this.#first.committed.index);
    const last = makeRequest(tree, envelope, leader.log, after, leader.commitIndex);
    this.#write(leader, { sent: [last, ...this.#listInFlight("Entries")] });
  }

  /** How much of a leader's log a server needs from this term on. */
  #findNeeded({ id }: Player, log: Log): Log {
    let needed = EMPTY;
    for (const need of this.#demands.listNeeds(id)) {
      if (need.term < this.#term) continue;
      needed = chooseLonger(needed, this.#tree.share(need.log, log));
      if (need.isWhole) break;
    }
    return needed;
  }

  /** Whether a server can have had a committed entry. It would never have lost it. */
  #mayHold(player: Player, entry: Log): boolean {
    const isShorter = this.#demands
      .listNeeds(player.id)
      .some(
        ({ log, term, isWhole }) => isWhole && term >= this.#term && !this.#tree.has(log, entry),
      );
    const votesForLess = [...player.opening.answered.values()].some(
      (it) =>
        it?.kind === "Ask" &&
        (it.term ?? 0) >= this.#term &&
        isLater(entry, { index: it.index ?? 0, term: it.indexTerm ?? 0 }),
    );
    return !isShorter && !votesForLess;
  }

  /**
   * Lets followers acknowledge an entry, until they are a quorum together with `holders`.
   *
   * @param mayAssume whether a follower may have the entry, although its lines do not need that
   */
  #gather(
    leader: Player,
    entry: Log,
    holders: readonly number[],
    mayAssume: (server: number) => boolean,
  ) {
    const counting = this.#count(chooseLonger(leader.log, entry), leader.commitIndex);
    const holds = (it: number) =>
      it === leader.id || holders.includes(it) || this.#get(it).acknowledged >= entry.index;
    const hasQuorum = () => mayCommit(counting, entry.index, holds);
    const needs = (it: Player) => this.#findNeeded(it, entry).index === entry.index;

    for (const peer of this.#listPeers(leader).sort((a, b) => Number(needs(b)) - Number(needs(a))))
      if (
        !hasQuorum() &&
        !holds(peer.id) &&
        (needs(peer) || mayAssume(peer.id)) &&
        this.#mayHold(peer, entry)
      )
        this.#collect(leader, peer, entry);
    return hasQuorum();
  }

  #commit(leader: Player, entry: Log): void {
    if (entry.term !== this.#term || entry.index <= leader.commitIndex) return;
    if (!this.#gather(leader, entry, [], () => true)) return;
    leader.commitIndex = entry.index;
    leader.promised = entry;
    this.#write(leader, { state: { commitIndex: entry.index } });
  }

  /** Adds the acknowledgements that a commit within the trace lacks. */
  #credit(leader: Player, entry: Log, { holders, followsReply, behind }: FirstCommit): void {
    if (entry.term !== this.#term || entry.index <= leader.commitIndex) return;
    this.#gather(leader, entry, holders, (it) => followsReply && !behind.includes(it));
  }

  /** A follower acknowledges a log, and the leader receives that. */
  #collect(leader: Player, follower: Player, log: Log): void {
    if (log.index <= follower.acknowledged) return;
    const envelope = { from: leader.id, to: follower.id, term: this.#term };
    const reply = makeReply(makeRequest(this.#tree, envelope, log, log.index));
    this.#replicate(leader, follower, log, { sent: [reply] });
    this.#write(leader, { received: [reply] });
    follower.acknowledged = log.index;
  }

  #replicate(
    leader: Player,
    follower: Player,
    log: Log,
    { id, sent = [] }: { id?: unknown; sent?: Message[] } = {},
  ) {
    const tree = this.#tree;
    const envelope = { from: leader.id, to: follower.id, term: this.#term, id };
    const request = makeRequest(
      tree,
      envelope,
      log,
      tree.share(follower.log, log).index,
      leader.commitIndex,
    );
    this.#write(leader, { sent: [request] }, chooseLonger(leader.log, log));

    const isNews = !tree.has(follower.log, log);
    const state = isNews ? { role: "Follower" } : {};
    this.#write(follower, { received: [request], sent, state }, isNews ? log : follower.log);
    follower.commitIndex = Math.max(follower.commitIndex, Math.min(leader.commitIndex, log.index));
    if (sent.length > 0) follower.promised = chooseLonger(follower.promised, log);
  }
}
