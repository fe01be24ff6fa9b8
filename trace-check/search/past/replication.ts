import type { Message } from "../../kernel/read/read-message.ts";
import { listSets } from "../../violations/wire/quorums.ts";
import { mayCommit } from "../wire/quorums.ts";
import type { FirstCommit } from "./credits.ts";
import { findLastIndex, findToldCommit, makeReply, makeRequest } from "./made-up.ts";
import type { Player, Stage } from "./stage.ts";
import { chooseLonger, EMPTY, type Log } from "./tree.ts";

/** Plays a leader, from its election to its first logged line. */
export class Replication {
  readonly #stage: Stage;
  readonly #leader: Player;
  /** The leader's log, without the entries that it writes within the trace. */
  readonly #whole: Log;
  /** The acknowledgements that the trace has, and whose requests the past has not sent yet. */
  readonly #replies: Set<Message>;
  /** The requests that the trace receives, and that the past has not sent yet. */
  readonly #requests: Set<Message>;
  /** The followers that have got all that their first lines need. */
  readonly #served = new Set<Player>();

  constructor(stage: Stage, leader: Player) {
    const snapshots = stage.listInFlight("Commit").filter(({ from }) => from === leader.id);
    this.#stage = stage;
    this.#leader = leader;
    this.#whole = stage.demands.keepOld(stage.tree.findLog(stage.term));
    this.#replies = new Set([...stage.listInFlight("Ack"), ...stage.listOrphans("Ack")]);
    this.#requests = new Set([...stage.listInFlight("Entries"), ...snapshots]);
  }

  play(): void {
    const { tree, term, demands, players } = this.#stage;
    const leader = this.#leader;
    this.#writeLog();

    const matched = this.#listMatched();
    for (const [follower, log] of matched)
      if (this.#mayHold(follower, log)) this.#collect(follower, log);
    const { base = EMPTY } = tree.get(term);
    for (const commit of demands.led.get(term)?.commits ?? []) {
      // An entry of an earlier term is committed by the first of this one.
      const index = Math.max(commit.index, base.index + 1);
      if (commit.index > leader.commitIndex && index <= this.#whole.index)
        this.#credit(tree.cut(this.#whole, index), commit);
    }
    this.#serve(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);

    // A search by messages learns from this one where the term's entries are.
    const envelope = { from: leader.id, to: (leader.id % players.length) + 1, term };
    const last = makeRequest(tree, envelope, leader.log, base.index, leader.commitIndex);
    this.#stage.write(leader, { sent: [last] });

    for (const [follower, log] of matched) this.#receiveLogged(follower, log);
  }

  /** It writes what any server needs. Each change of the voters waits for the commits before it. */
  #writeLog(): void {
    const { tree, term } = this.#stage;
    const leader = this.#leader;
    let committed = this.#stage.demands.committed;
    for (const [later, own] of tree.terms)
      if (later >= term && own.leader > 0) committed = tree.share(committed, tree.findLog(later));
    leader.commitIndex = Math.max(leader.commitIndex, this.#stage.first.committed.index);

    const ends = [
      ...this.#stage.players.map((it) => this.#findNeeded(it, this.#whole).index),
      ...[...this.#requests, ...this.#replies].map(findLastIndex),
    ];
    const log = tree.cut(this.#whole, Math.max(leader.log.index, committed.index, ...ends));
    const changes = tree.listVoters(log).filter(({ index }) => index > leader.log.index);
    for (const end of [...changes.map(({ index }) => index - 1), log.index]) {
      this.#stage.write(leader, { state: { role: "Leader" } }, tree.cut(log, end));
      const own = changes.filter(({ index }) => index <= end).at(-1)?.index ?? 0;
      for (const index of [own, end]) this.#commit(tree.cut(committed, index));
    }
  }

  /** Sends all that the first lines need, as far as it lies within an index and a commit index. */
  #serve(end: number, commitIndex: number): void {
    const { knownCommits } = this.#stage.demands;
    for (const reply of this.#replies) if (findLastIndex(reply) <= end) this.#sendRequestFor(reply);

    for (const peer of this.#stage.listPeers(this.#leader)) {
      if (this.#served.has(peer) || (knownCommits.get(peer.id) ?? 0) > commitIndex) continue;
      this.#replicate(peer, this.#findNeeded(peer, this.#leader.log));
      if (this.#findNeeded(peer, this.#whole).index <= end) this.#served.add(peer);
    }

    const sent = [...this.#requests].filter(
      (it) => findLastIndex(it) <= end && findToldCommit(it) <= commitIndex,
    );
    for (const request of sent) this.#requests.delete(request);
    if (sent.length > 0) this.#stage.write(this.#leader, { sent });
  }

  /** The acknowledgements that the leader's first state shows. */
  #listMatched(): (readonly [follower: Player, Log])[] {
    const { id, opening, log } = this.#leader;
    const [first] = opening.lines[0]?.received ?? [];
    const { role, matchIndex = [] } = this.#stage.findState(this.#leader);
    const isNew = (server: number, index: number) =>
      first?.kind === "Ack" && first.from === server && first.index === index;

    return (role === "Leader" ? matchIndex : [])
      .filter(([server, index]) => server !== id && !isNew(server, index))
      .map(([server, index]) => [this.#stage.get(server), this.#stage.tree.cut(log, index)]);
  }

  /** A follower whose lines begin before its leader's may have logged the acknowledgement. */
  #receiveLogged(follower: Player, { index }: Log): void {
    const covers = (it: Message) =>
      it.kind === "Ack" &&
      (it.index ?? findLastIndex(follower.opening.answered.get(it) ?? it)) >= index;
    if (follower.acknowledged < index && this.#stage.receiveLogged(this.#leader, follower, covers))
      follower.acknowledged = index;
  }

  #sendRequestFor(reply: Message): void {
    const follower = this.#stage.get(reply.from);
    const end = this.#stage.tree.cut(
      this.#leader.log,
      reply.index ?? this.#findNeeded(follower, this.#whole).index,
    );
    const sent = this.#stage.demands.inFlight.has(reply) ? [reply] : [];
    this.#replies.delete(reply);
    this.#replicate(follower, end);
    for (const id of [reply.id].flat()) this.#replicate(follower, end, { id, sent });
  }

  /** How much of a leader's log a server needs from this term on. */
  #findNeeded({ id }: Player, log: Log): Log {
    let needed = EMPTY;
    for (const need of this.#stage.demands.listNeeds(id)) {
      if (need.term < this.#stage.term) continue;
      needed = chooseLonger(needed, this.#stage.tree.share(need.log, log));
      if (need.isWhole) break;
    }
    return needed;
  }

  #mayHold({ id, hasBegun }: Player, entry: Log): boolean {
    return !hasBegun && this.#stage.demands.mayHold(id, entry, this.#stage.term);
  }

  /** @param holders the followers whose acknowledgements the trace has */
  #hasQuorum(entry: Log, holders: readonly number[] = []): boolean {
    const { id, log, commitIndex } = this.#leader;
    const holds = (it: number) =>
      it === id || holders.includes(it) || this.#stage.get(it).acknowledged >= entry.index;
    return mayCommit(this.#stage.count(chooseLonger(log, entry), commitIndex), entry.index, holds);
  }

  /**
   * Lets followers acknowledge an entry, until they are a quorum together with `holders`.
   *
   * @param mayAssume whether a follower may have the entry, although its lines do not need that
   */
  #gather(
    entry: Log,
    holders: readonly number[] = [],
    mayAssume = (_server: number) => true,
  ): boolean {
    const needs = (it: Player) => this.#findNeeded(it, entry).index === entry.index;
    const peers = this.#stage
      .listPeers(this.#leader)
      .filter((it) => this.#counts(it, entry))
      .filter((it) => !holders.includes(it.id) && (needs(it) || mayAssume(it.id)))
      .sort((a, b) => Number(needs(b)) - Number(needs(a)));

    for (const peer of peers)
      if (!this.#hasQuorum(entry, holders) && this.#mayHold(peer, entry))
        this.#collect(peer, entry);
    return this.#hasQuorum(entry, holders);
  }

  /** Whether a follower is a voter for the commit of an entry. */
  #counts({ id }: Player, entry: Log): boolean {
    const { latest } = this.#stage.count(chooseLonger(this.#leader.log, entry), 0);
    return [latest, latest.previous ?? latest].flatMap(listSets).some((set) => set.includes(id));
  }

  #isOpen({ term, index }: Log): boolean {
    return term === this.#stage.term && index > this.#leader.commitIndex;
  }

  #commit(entry: Log): void {
    if (!this.#isOpen(entry)) return;
    if (this.#gather(entry)) this.#noteCommit(entry);
    else this.#commitWithLogged(entry);
  }

  /**
   * Too few followers can have had the entry before their first lines. So the leader's lines begin
   * later, and it takes turns with theirs: each commit index that they show is one turn.
   */
  #commitWithLogged(goal: Log): void {
    const { tree, demands, players } = this.#stage;
    const leader = this.#leader;
    const shown = [...[...this.#requests].map(findToldCommit), ...demands.knownCommits.values()];

    for (const index of new Set([...shown, goal.index].sort((a, b) => a - b))) {
      const entry = tree.cut(goal, index);
      if (!this.#isOpen(entry)) continue;
      if (!this.#gather(entry)) this.#serve(leader.log.index, leader.commitIndex);

      const followers = players.filter((it) => it !== leader && this.#counts(it, entry));
      const findTurn = (it: Player) => this.#findTurn(it, entry);
      for (const follower of followers.sort((a, b) => findTurn(a) - findTurn(b)))
        if (!this.#hasQuorum(entry)) this.#receiveLogged(follower, entry);
      if (!this.#hasQuorum(entry)) return;
      this.#noteCommit(entry);
    }
  }

  /** The highest commit index that a follower has heard of when it acknowledges an entry. */
  #findTurn({ id, opening }: Player, { index }: Log): number {
    let told = this.#stage.demands.knownCommits.get(id) ?? 0;
    for (const { received, sent } of opening.lines) {
      told = Math.max(told, ...received.map(findToldCommit));
      const ends = sent
        .filter(({ kind, term }) => kind === "Ack" && term === this.#stage.term)
        .map((it) => it.index ?? findLastIndex(opening.answered.get(it) ?? it));
      if (ends.some((end) => end >= index)) break;
    }
    return told;
  }

  #noteCommit(entry: Log): void {
    this.#leader.commitIndex = entry.index;
    this.#leader.promised = entry;
    this.#stage.write(this.#leader, { state: { commitIndex: entry.index } });
  }

  /** Adds the acknowledgements that a commit within the trace lacks. */
  #credit(entry: Log, { holders, followsReply, behind }: FirstCommit): void {
    if (this.#isOpen(entry))
      this.#gather(entry, holders, (it) => followsReply && !behind.includes(it));
  }

  /** A follower acknowledges a log, and the leader receives that. */
  #collect(follower: Player, log: Log): void {
    if (log.index <= follower.acknowledged) return;
    const envelope = { from: this.#leader.id, to: follower.id, term: this.#stage.term };
    const reply = makeReply(makeRequest(this.#stage.tree, envelope, log, log.index));
    this.#replicate(follower, log, { sent: [reply] });
    this.#stage.write(this.#leader, { received: [reply] });
    follower.acknowledged = log.index;
  }

  #replicate(
    follower: Player,
    log: Log,
    { id, sent = [] }: { id?: unknown; sent?: Message[] } = {},
  ) {
    const { tree, term } = this.#stage;
    const leader = this.#leader;
    const envelope = { from: leader.id, to: follower.id, term, id };
    const after = tree.share(follower.log, log).index;
    const request = makeRequest(tree, envelope, log, after, leader.commitIndex);
    this.#stage.write(leader, { sent: [request] }, chooseLonger(leader.log, log));

    const isNews = !tree.has(follower.log, log);
    const state = isNews ? { role: "Follower" } : {};
    this.#stage.write(follower, { received: [request], sent, state }, isNews ? log : follower.log);
    follower.commitIndex = Math.max(follower.commitIndex, Math.min(leader.commitIndex, log.index));
    if (sent.length > 0) follower.promised = chooseLonger(follower.promised, log);
  }
}
