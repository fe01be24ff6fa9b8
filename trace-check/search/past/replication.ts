import type { Message } from "../../kernel/read-message.ts";
import { isLater } from "../../violations/wire/logs.ts";
import { mayCommit } from "../wire/quorums.ts";
import type { FirstCommit } from "./credits.ts";
import { findLastIndex, makeLine, makeReply, makeRequest } from "./made-up.ts";
import type { LeadInLine, Player, Stage } from "./stage.ts";
import { chooseLonger, EMPTY, type Log } from "./tree.ts";

export class Replication {
  readonly #stage: Stage;
  /** The leader's log, without the entries that it writes within the trace. */
  readonly #whole: Log;
  /** The acknowledgements that the trace has, and whose requests it lacks. */
  readonly #replies: readonly Message[];

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#whole = stage.demands.keepOld(stage.tree.findLog(stage.term));
    this.#replies = [...stage.listInFlight("Ack"), ...stage.listOrphans("Ack")];
  }

  play(leader: Player): void {
    const { tree, term, demands } = this.#stage;
    this.#writeLog(leader);
    this.#collectMatchIndexes(leader);
    for (const commit of demands.led.get(term)?.commits ?? [])
      if (commit.index <= this.#whole.index)
        this.#credit(leader, tree.cut(this.#whole, commit.index), commit);

    for (const reply of this.#replies) this.#sendRequestFor(leader, reply);
    for (const peer of this.#stage.listPeers(leader))
      this.#replicate(leader, peer, this.#findNeeded(peer, leader.log));

    // A search by messages learns from this one where the term's entries are.
    const envelope = { from: leader.id, to: (leader.id % this.#stage.players.length) + 1, term };
    const after = Math.max(tree.get(term).base?.index ?? 0, this.#stage.first.committed.index);
    const last = makeRequest(tree, envelope, leader.log, after, leader.commitIndex);
    this.#stage.write(leader, { sent: [last, ...this.#stage.listInFlight("Entries")] });
  }

  /** It writes what any server needs. Each change of the voters waits for the commits before it. */
  #writeLog(leader: Player): void {
    const { tree, term } = this.#stage;
    let committed = this.#stage.demands.committed;
    for (const [later, own] of tree.terms)
      if (later >= term && own.leader > 0) committed = tree.share(committed, tree.findLog(later));
    leader.commitIndex = Math.max(leader.commitIndex, this.#stage.first.committed.index);

    const ends = [
      ...this.#stage.players.map((it) => this.#findNeeded(it, this.#whole).index),
      ...[...this.#stage.listInFlight("Entries"), ...this.#replies].map(findLastIndex),
    ];
    const log = tree.cut(this.#whole, Math.max(leader.log.index, committed.index, ...ends));
    const changes = tree.listVoters(log).filter(({ index }) => index > leader.log.index);
    for (const end of [...changes.map(({ index }) => index - 1), log.index]) {
      this.#stage.write(leader, { state: { role: "Leader" } }, tree.cut(log, end));
      const own = changes.filter(({ index }) => index <= end).at(-1)?.index ?? 0;
      for (const index of [own, end]) this.#commit(leader, tree.cut(committed, index));
    }
  }

  /** The acknowledgements that the leader's first state shows. */
  #collectMatchIndexes(leader: Player): void {
    const [first] = leader.opening.lines[0]?.received ?? [];
    const { role, matchIndex = [] } = this.#stage.findState(leader);
    for (const [server, index] of role === "Leader" ? matchIndex : []) {
      const isNew = first?.kind === "Ack" && first.from === server && first.index === index;
      if (server === leader.id || isNew) continue;

      const follower = this.#stage.get(server);
      const log = this.#stage.tree.cut(leader.log, index);
      const receipt = this.#mayHold(follower, log)
        ? undefined
        : this.#receiveLogged(leader, follower, index);
      if (receipt === undefined) this.#collect(leader, follower, log);
      else this.#stage.lateReceipts.push(receipt);
    }
  }

  /** A follower whose lines begin before its leader's may have logged the acknowledgement. */
  #receiveLogged(leader: Player, { opening }: Player, index: number): LeadInLine | undefined {
    const [first] = leader.opening.lines;
    const covers = (it: Message) =>
      it.kind === "Ack" &&
      it.term === this.#stage.term &&
      (it.index ?? findLastIndex(opening.answered.get(it) ?? it)) >= index;

    for (const { server, file, position, sent } of opening.lines) {
      if (file === first?.file && position > first.position) break;
      const reply = sent.find(covers);
      if (reply)
        return { ...makeLine(leader.id, { received: [reply] }), after: { server, position } };
    }
    return undefined;
  }

  #sendRequestFor(leader: Player, reply: Message): void {
    const follower = this.#stage.get(reply.from);
    const end = this.#stage.tree.cut(
      leader.log,
      reply.index ?? this.#findNeeded(follower, this.#whole).index,
    );
    const sent = this.#stage.demands.inFlight.has(reply) ? [reply] : [];
    this.#replicate(leader, follower, end);
    for (const id of [reply.id].flat()) this.#replicate(leader, follower, end, { id, sent });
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

  /** Whether a server can have had a committed entry. It would never have lost it. */
  #mayHold(player: Player, entry: Log): boolean {
    const isShorter = this.#stage.demands
      .listNeeds(player.id)
      .some(
        ({ log, term, isWhole }) =>
          isWhole && term >= this.#stage.term && !this.#stage.tree.has(log, entry),
      );
    const votesForLess = [...player.opening.answered.values()].some(
      (it) =>
        it?.kind === "Ask" &&
        (it.term ?? 0) >= this.#stage.term &&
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
    const counting = this.#stage.count(chooseLonger(leader.log, entry), leader.commitIndex);
    const holds = (it: number) =>
      it === leader.id || holders.includes(it) || this.#stage.get(it).acknowledged >= entry.index;
    const hasQuorum = () => mayCommit(counting, entry.index, holds);
    const needs = (it: Player) => this.#findNeeded(it, entry).index === entry.index;

    for (const peer of this.#stage
      .listPeers(leader)
      .sort((a, b) => Number(needs(b)) - Number(needs(a))))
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
    if (entry.term !== this.#stage.term || entry.index <= leader.commitIndex) return;
    if (!this.#gather(leader, entry, [], () => true)) return;
    leader.commitIndex = entry.index;
    leader.promised = entry;
    this.#stage.write(leader, { state: { commitIndex: entry.index } });
  }

  /** Adds the acknowledgements that a commit within the trace lacks. */
  #credit(leader: Player, entry: Log, { holders, followsReply, behind }: FirstCommit): void {
    if (entry.term !== this.#stage.term || entry.index <= leader.commitIndex) return;
    this.#gather(leader, entry, holders, (it) => followsReply && !behind.includes(it));
  }

  /** A follower acknowledges a log, and the leader receives that. */
  #collect(leader: Player, follower: Player, log: Log): void {
    if (log.index <= follower.acknowledged) return;
    const envelope = { from: leader.id, to: follower.id, term: this.#stage.term };
    const reply = makeReply(makeRequest(this.#stage.tree, envelope, log, log.index));
    this.#replicate(leader, follower, log, { sent: [reply] });
    this.#stage.write(leader, { received: [reply] });
    follower.acknowledged = log.index;
  }

  #replicate(
    leader: Player,
    follower: Player,
    log: Log,
    { id, sent = [] }: { id?: unknown; sent?: Message[] } = {},
  ) {
    const tree = this.#stage.tree;
    const envelope = { from: leader.id, to: follower.id, term: this.#stage.term, id };
    const request = makeRequest(
      tree,
      envelope,
      log,
      tree.share(follower.log, log).index,
      leader.commitIndex,
    );
    this.#stage.write(leader, { sent: [request] }, chooseLonger(leader.log, log));

    const isNews = !tree.has(follower.log, log);
    const state = isNews ? { role: "Follower" } : {};
    this.#stage.write(follower, { received: [request], sent, state }, isNews ? log : follower.log);
    follower.commitIndex = Math.max(follower.commitIndex, Math.min(leader.commitIndex, log.index));
    if (sent.length > 0) follower.promised = chooseLonger(follower.promised, log);
  }
}
