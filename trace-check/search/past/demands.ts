/** What the first lines of a late trace need of the time before them. */
import type { Line } from "../../kernel/read-line.ts";
import type { Message } from "../../kernel/read-message.ts";
import { byKey, obtain } from "../../violations/wire/collections.ts";
import { type FirstCommits, findFirstCommits } from "./credits.ts";
import { findFirstLog } from "./first-log.ts";
import { findLastIndex, isOfLeader } from "./made-up.ts";
import type { Opening, ServerOpening } from "./opening.ts";
import { chooseLonger, EMPTY, type Log, type LogTree } from "./tree.ts";

/** A server must have got this log before the trace, and by the end of this term. */
export interface Need {
  readonly log: Log;
  readonly term: number;
  /** Whether it has nothing more then. */
  readonly isWhole: boolean;
}

/** A claim is traced back through so many of the requests that its server has received first. */
const MAX_REQUESTS = 256;

export class Demands {
  readonly opening: Opening;
  /** Whether threads may have logged sends long after their decisions. That allows more of a past. */
  readonly hasLateSends: boolean;
  /** The entries of earlier terms are in the first state, and their leaders do nothing more. */
  readonly firstTerm: number;
  /** The terms from there on whose leaders were elected before the trace. */
  readonly led = new Map<number, FirstCommits>();
  /** By server: its log after its first line, if that has a state. */
  readonly firstLogs = new Map<number, Log>();
  /** The received messages that the past must send. All others in flight have no effect. */
  readonly inFlight = new Set<Message>();
  /** What was committed before the trace. */
  committed = EMPTY;
  readonly #tree: LogTree;
  readonly #needs = new Map<number, Need[]>();

  constructor(opening: Opening, { hasLateSends }: { hasLateSends: boolean }) {
    this.opening = opening;
    this.hasLateSends = hasLateSends;
    this.#tree = opening.tree;
    this.firstTerm = this.#findFirstTerm();

    const early = [...opening.inFlight.keys(), ...opening.orphans];
    for (const [term, { leader }] of byKey(this.#tree.terms))
      if (leader > 0 && term >= this.firstTerm && this.#wasElected(term, early))
        this.led.set(term, findFirstCommits(opening, term));

    for (const [term, first] of this.led) this.#addLeader(term, first);
    for (const server of opening.servers) this.#addServer(server);
    for (const message of opening.inFlight.keys())
      if (this.#addInFlight(message)) this.inFlight.add(message);
    this.#addChanges();
    for (const needs of this.#needs.values())
      needs.sort((a, b) =>
        a.term === b.term ? Number(a.isWhole) - Number(b.isWhole) : a.term - b.term,
      );
  }

  /** By rising term. */
  listNeeds(server: number): readonly Need[] {
    return this.#needs.get(server) ?? [];
  }

  /** The highest term in which a server may have been before the trace. */
  findLastTerm(server: number): number {
    const { highestTerm, likelyTerm } = this.opening.get(server);
    return this.hasLateSends ? highestTerm : likelyTerm;
  }

  /** A log without the entries that were written within the trace. */
  keepOld(log: Log): Log {
    for (let last = log; ; last = this.#tree.findBase(last)) {
      if (last.term < this.firstTerm) return last;
      const horizon = this.led.get(last.term)?.horizon;
      if (horizon !== undefined) return this.#tree.cut(last, horizon);
    }
  }

  /** The lowest term in which a logged line leads or follows. */
  #findFirstTerm(): number {
    const { terms } = this.#tree;
    let first = 1 + (byKey(terms).findLast(([, { leader }]) => leader > 0)?.[0] ?? 0);
    const lower = (term = 0) => {
      if (terms.get(term)?.leader) first = Math.min(first, term);
    };

    for (const { lines, answered } of this.opening.servers)
      for (const { sent, received, state } of lines) {
        if (state.role === "Leader") lower(state.currentTerm);
        for (const message of received)
          if (
            message.kind === "Commit" ||
            (message.kind === "Entries" && message.term === state.currentTerm)
          )
            lower(message.term);
        for (const message of sent) {
          const { kind, index, term = 0 } = message;
          if (kind === "Entries" || (kind === "Ack" && index !== 0))
            lower(answered.get(message)?.term ?? term);
          // A server that votes or campaigns may get its entries only afterwards.
          if (kind === "Ask" || kind === "Vote") first = Math.min(first, Math.max(1, term));
        }
      }
    return first;
  }

  #wasElected(term: number, early: readonly Message[]): boolean {
    const { lines, highestTerm, id } = this.opening.get(this.#tree.get(term).leader);
    if (highestTerm < term) return false;
    const follows = ({ kind, index }: Message) =>
      kind === "Entries" || (kind === "Ack" && index !== 0);
    if (early.some((it) => it.term === term && follows(it))) return true;
    if (this.findLastTerm(id) < term) return false;

    for (const { received, sent, state } of lines) {
      const isVoted = received.some((it) => it.kind === "Vote" && it.term === term);
      if (state.currentTerm === term && (state.role ?? "Leader") !== "Leader")
        return state.role === "Follower" && !isVoted;
      // The vote may be one that it no longer needed.
      if (isVoted) return this.hasLateSends && this.#mayHaveVoters(term);
      if (state.role === "Leader" || sent.some((it) => it.kind === "Entries" && it.term === term))
        break;
    }
    return true;
  }

  #mayHaveVoters(term: number): boolean {
    const { voters } = this.opening.header;
    return 2 * voters.filter((it) => this.findLastTerm(it) >= term).length > voters.length;
  }

  #need(server: number, log: Log, term: number, { isWhole = false } = {}): void {
    const old = this.keepOld(log);
    const needs = obtain(this.#needs, server, () => []);
    const isKnown = needs.some((it) => it.term <= term && this.#tree.has(it.log, old));
    if (isWhole || !isKnown) needs.push({ log: old, term, isWhole });
  }

  #commit(index: number): void {
    this.committed = chooseLonger(
      this.committed,
      this.keepOld(this.#tree.cut(this.#tree.trunk, index)),
    );
  }

  #addLeader(term: number, { commits }: FirstCommits): void {
    const { leader, base = EMPTY } = this.#tree.get(term);
    this.#need(leader, base, term - 1, { isWhole: true });
    for (const { index, isFirst, holders, followsReply } of commits) {
      const hasQuorum =
        index > base.index && 2 * (holders.length + 1) > this.opening.header.voters.length;
      if (!hasQuorum && (isFirst || (this.hasLateSends && !followsReply))) this.#commit(index);
    }
  }

  /** A server needs each entry that it shows, unless a logged request has brought it. */
  #addServer(server: ServerOpening): void {
    const { id, lines, answered, highestTerm } = server;
    const tree = this.#tree;
    this.#addKnownCommit(server);

    const first = findFirstLog(tree, server);
    if (first !== undefined) {
      this.firstLogs.set(id, first);
      this.#need(id, first, highestTerm, { isWhole: true });
      return;
    }

    const requests: Message[] = [];
    let shownTerm = this.firstTerm;
    const show = (log: Log, term: number, { isWhole = false } = {}) => {
      const usable = requests.filter(({ term: its = 0 }) => its <= term);
      const old = this.#traceBack(id, log, usable);
      this.#need(id, old, Math.min(term, highestTerm), {
        isWhole: isWhole && old.index === log.index,
      });
    };

    for (const line of lines) {
      const lowest = this.hasLateSends
        ? Math.max(shownTerm, Math.min(highestTerm, this.#lastLed))
        : shownTerm;
      requests.push(
        ...line.received.filter((it) => (it.isDone || it.count) && (it.term ?? 0) >= lowest),
      );
      if (requests.length > MAX_REQUESTS) break;

      for (const message of line.sent) {
        const { kind, term = 0, index, indexTerm = 0 } = message;
        const request = answered.get(message) ?? message;
        if (kind === "Ask")
          show({ index: index ?? 0, term: indexTerm }, term - 1, { isWhole: true });
        if (kind === "Ack")
          show(tree.cut(tree.findLog(request.term ?? 0), index ?? findLastIndex(request)), term);
        if (kind === "Ask" || kind === "Vote" || kind === "Ack")
          shownTerm = Math.max(shownTerm, term);
      }
      const committed = findKnownCommit(line);
      if (committed > 0) show(tree.cut(tree.trunk, committed), Number.POSITIVE_INFINITY);
    }

    // A candidate's requests may all lie before the trace.
    for (const [term, { leader, base = EMPTY }] of tree.terms)
      if (leader === id && term >= this.firstTerm && term <= highestTerm)
        show(base, term - 1, { isWhole: true });
  }

  get #lastLed(): number {
    return Math.max(0, ...this.led.keys());
  }

  /** The part of a log that its server has neither written nor received within the trace. */
  #traceBack(server: number, log: Log, requests: readonly Message[]): Log {
    const tree = this.#tree;
    let rest = log;
    for (let before = -1; before !== rest.index; ) {
      before = rest.index;
      if (rest.term >= this.firstTerm && tree.get(rest.term).leader === server)
        rest = tree.findBase(rest);
      for (const request of requests.toReversed()) {
        const { kind, term = 0, index = 0 } = request;
        const [after, source] = kind === "Commit" ? [0, tree.trunk] : [index, tree.findLog(term)];
        const brings = after < rest.index && rest.index <= findLastIndex(request);
        if (brings && tree.has(source, rest)) rest = tree.cut(rest, after);
      }
    }
    return rest;
  }

  /** What a server takes for committed before a message can have told it was committed earlier. */
  #addKnownCommit({ id, lines }: ServerOpening): void {
    let told = 0;
    let lowestNew = Number.POSITIVE_INFINITY;
    for (const line of lines) {
      for (const { kind, term = 0, index, count, leaderCommit = 0 } of line.received) {
        if (term < this.firstTerm) continue;
        told = Math.max(told, kind === "Commit" ? (index ?? 0) : leaderCommit);
        const { leader, base = EMPTY } = this.#tree.get(term);
        if (kind === "Ack" && leader === id) lowestNew = Math.min(lowestNew, base.index + 1);
        if (count && !this.hasLateSends) lowestNew = Math.min(lowestNew, (index ?? 0) + 1);
      }

      const requests = line.sent.filter(({ kind }) => kind === "Entries");
      const index = Math.max(findKnownCommit(line), ...requests.map((it) => it.leaderCommit ?? 0));
      const hasState = line.state.commitIndex !== undefined;
      if (index > told && (index < lowestNew || (hasState && line.state.role !== "Leader")))
        this.#commit(index);
      if (hasState || requests.some((it) => findLastIndex(it) > 0)) return;
    }
  }

  /** @returns whether the past must send it */
  #addInFlight(message: Message): boolean {
    const {
      kind,
      from,
      to,
      term = 0,
      index = 0,
      indexTerm = 0,
      leaderCommit = 0,
      commit,
    } = message;
    const tree = this.#tree;
    const named = { index, term: indexTerm };
    const isOld = (log: Log) => this.keepOld(log).index === log.index;
    if (commit !== undefined) this.#commit(commit[0]);
    if (term < this.firstTerm && kind !== "Commit") return false;

    if (kind === "Ask") {
      const { answered, lines } = this.opening.get(to);
      const isGranted = [...answered.keys()].some(
        (it) => it.kind === "Vote" && it.to === from && it.term === term,
      );
      if (
        !isGranted &&
        !lines.some(({ state }) => state.currentTerm === term && state.votedFor === from)
      )
        return false;
      this.#need(from, named, term - 1, { isWhole: true });
      return true;
    }
    if (kind === "Vote") return true;
    if (kind === "Commit" && isOld(named)) {
      this.#commit(index);
      this.#need(from, named, term);
      return true;
    }

    const log = tree.cut(tree.findLog(term), findLastIndex(message));
    if (!this.led.has(term) || !isOld(log)) return false;
    if (kind === "Ack" && index > 0) this.#need(from, log, term);
    this.#commit(leaderCommit);
    // A logged matchIndex may rest on a reply that has none.
    const mayCount = index > 0 || (message.index === undefined && this.firstLogs.has(from));
    return isOfLeader(message) || (kind === "Ack" && mayCount);
  }

  /** A change of the voters follows only a committed one. The first state has no open change. */
  #addChanges(): void {
    const tree = this.#tree;
    for (const { log } of [...this.#needs.values()].flat()) {
      const before = tree.listVoters(log).at(-2);
      if (before !== undefined && tree.has(tree.trunk, before)) this.#commit(before.index);
    }
    this.#commit(tree.listVoters(tree.cutBefore(tree.trunk, this.firstTerm)).at(-1)?.index ?? 0);
  }
}

/** The highest index that a line takes for committed, without a leader's requests. */
function findKnownCommit({ state, sent, applied = [] }: Line): number {
  const named = sent.map(({ kind, index, commit }) => (kind === "Commit" ? index : commit?.[0]));
  const all = [state.commitIndex, state.lastApplied, state.snapshotIndex, applied.at(-1)?.index];
  return Math.max(...[...all, ...named].map((it) => it ?? 0));
}
