/** What the first lines of a late trace need of the time before them. */

import { byKey } from "../../../src/support/collections.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import { isLater } from "../../violations/wire/logs.ts";
import { type FirstCommits, findFirstCommits } from "./credits.ts";
import { findFirstLog } from "./first-log.ts";
import { findFirstTerm } from "./first-term.ts";
import type { LateServer } from "./late-servers.ts";
import { findLastIndex, findNamed, findToldCommit, isOfLeader, showsLeader } from "./made-up.ts";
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

/** How a past reads the first lines. */
export interface PastKind {
  readonly hasLateSends: boolean;
  readonly lateServers: readonly LateServer[];
  /** The result of `findOldCommits`, if this past goes by it. */
  readonly oldCommits?: ReadonlyMap<number, number>;
}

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
  /** The sent replies whose requests the past must send. */
  readonly orphans: readonly Message[];
  /** By server: the logs that it needs, and that have entries from within the trace. */
  readonly newLogs = new Map<number, Log[]>();
  /** By server: how much it must know to be committed before its first line. */
  readonly knownCommits = new Map<number, number>();
  /** What was committed before the trace. */
  committed = EMPTY;
  readonly #tree: LogTree;
  readonly #needs = new Map<number, Need[]>();

  constructor(opening: Opening, { hasLateSends, lateServers, oldCommits }: PastKind) {
    this.opening = opening;
    this.hasLateSends = hasLateSends;
    this.#tree = opening.tree;
    this.firstTerm = findFirstTerm(opening);

    const answers = new Map(lateServers.flatMap((it) => [...it.answers]));
    const early = [...opening.inFlight.keys(), ...opening.orphans].filter((it) => !answers.has(it));
    for (const [term, { leader }] of byKey(this.#tree.terms))
      if (leader > 0 && term >= this.firstTerm && this.#wasElected(term, early))
        this.led.set(term, findFirstCommits(opening, term));

    for (const [term, first] of this.led) this.#addLeader(term, first);
    for (const server of opening.servers) this.#addServer(server);
    for (const [server, index] of oldCommits ?? []) this.#know(server, index);

    // A late server answers logged requests after the past, so it must not have left their terms.
    const isOfPast = (it: Message) => !answers.has(it) || (it.term ?? 0) < this.lastLed;
    this.orphans = opening.orphans.filter(isOfPast);
    for (const message of [...opening.inFlight.keys()].filter(isOfPast))
      if (this.#addInFlight(message)) this.inFlight.add(message);
    for (const { request } of answers.values())
      if (request.kind === "Entries") this.#need(request.to, findNamed(request), request.term ?? 0);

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

  /** Whether a server can have had a committed entry by the end of a term. It never loses one. */
  mayHold(server: number, entry: Log, term: number): boolean {
    const isShorter = this.listNeeds(server).some(
      (it) => it.isWhole && it.term >= term && !this.#tree.has(it.log, entry),
    );
    const votesForLess = [...this.opening.get(server).answered.values()].some(
      (it) => it?.kind === "Ask" && (it.term ?? 0) >= term && isLater(entry, findNamed(it)),
    );
    return !isShorter && !votesForLess;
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

  #wasElected(term: number, early: readonly Message[]): boolean {
    const { highestTerm, id } = this.opening.get(this.#tree.get(term).leader);
    if (highestTerm < term) return false;
    if (early.some((it) => it.term === term && showsLeader(it))) return true;
    return this.findLastTerm(id) >= term && this.#beginsElected(id, term);
  }

  /** Whether the lines of a leader lack the end of its campaign. */
  #beginsElected(leader: number, term: number): boolean {
    for (const { received, sent, state } of this.opening.get(leader).lines) {
      const isVoted = received.some((it) => it.kind === "Vote" && it.term === term);
      if (state.currentTerm === term && (state.role ?? "Leader") !== "Leader")
        return state.role === "Follower" && !isVoted;
      // The vote may be one that it no longer needed.
      if (isVoted)
        return this.hasLateSends && this.#mayHaveVoters(term) && !this.#logsQuorum(leader, term);
      if (state.role === "Leader" || sent.some((it) => it.kind === "Entries" && it.term === term))
        break;
    }
    return true;
  }

  /** Whether a leader logs a majority of votes before its first request. That is then its election. */
  #logsQuorum(leader: number, term: number): boolean {
    const voters = new Set([leader]);
    for (const { received, sent } of this.opening.get(leader).lines) {
      for (const it of received) if (it.kind === "Vote" && it.term === term) voters.add(it.from);
      if (sent.some((it) => it.kind === "Entries" && it.term === term)) break;
    }
    return 2 * voters.size > this.opening.header.voters.length;
  }

  #mayHaveVoters(term: number): boolean {
    const { voters } = this.opening.header;
    return 2 * voters.filter((it) => this.findLastTerm(it) >= term).length > voters.length;
  }

  #need(server: number, log: Log, term: number, { isWhole = false } = {}): void {
    const old = this.keepOld(log);
    if (old.index < log.index) this.newLogs.getOrInsertComputed(server, () => []).push(log);
    const needs = this.#needs.getOrInsertComputed(server, () => []);
    const isKnown = needs.some((it) => it.term <= term && this.#tree.has(it.log, old));
    if (isWhole || !isKnown) needs.push({ log: old, term, isWhole });
  }

  #commit(index: number): void {
    this.committed = chooseLonger(
      this.committed,
      this.keepOld(this.#tree.cut(this.#tree.trunk, index)),
    );
  }

  #know(server: number, index: number): void {
    this.#commit(index);
    this.knownCommits.set(server, Math.max(index, this.knownCommits.get(server) ?? 0));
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

  #addServer(server: ServerOpening): void {
    this.#addKnownCommit(server);

    const first = findFirstLog(this.#tree, server);
    if (first === undefined) this.#addShownLogs(server);
    else {
      this.firstLogs.set(server.id, first);
      this.#need(server.id, first, server.highestTerm, { isWhole: true });
    }
  }

  /** A server needs each entry that it shows, unless a logged request has brought it. */
  #addShownLogs(server: ServerOpening): void {
    const { id, lines, highestTerm } = server;
    const requests: Message[] = [];
    const lateTerm = this.hasLateSends ? Math.min(highestTerm, this.lastLed) : 0;
    let lowestTerm = Math.max(this.firstTerm, lateTerm);
    const show = ({ log, term, isWhole }: Need) => {
      const usable = requests.filter(({ term: its = 0 }) => its <= term);
      const old = this.#traceBack(id, log, usable);
      this.#need(id, old, Math.min(term, highestTerm), {
        isWhole: isWhole && old.index === log.index,
      });
    };

    for (const line of lines) {
      requests.push(
        ...line.received.filter(
          ({ isDone, count, term = 0 }) => (isDone || count) && term >= lowestTerm,
        ),
      );
      if (requests.length > MAX_REQUESTS) break;

      for (const shown of this.#listShown(server, line)) show(shown);
      const binding = line.sent.filter(({ kind }) => ["Ask", "Vote", "Ack"].includes(kind));
      lowestTerm = Math.max(lowestTerm, ...binding.map(({ term = 0 }) => term));
    }

    // A candidate's requests may all lie before the trace.
    for (const [term, { leader, base = EMPTY }] of this.#tree.terms)
      if (leader === id && term >= this.firstTerm && term <= highestTerm)
        show({ log: base, term: term - 1, isWhole: true });
  }

  /** The logs that a line claims, acknowledges, or takes for committed. */
  *#listShown({ answered }: ServerOpening, line: Line): Generator<Need> {
    const tree = this.#tree;
    for (const message of line.sent) {
      const { kind, term = 0, index } = message;
      if (kind === "Ask") yield { log: findNamed(message), term: term - 1, isWhole: true };
      if (kind !== "Ack") continue;
      const request = answered.get(message) ?? message;
      const log = tree.cut(tree.findLog(request.term ?? 0), index ?? findLastIndex(request));
      yield { log, term, isWhole: false };
    }

    const committed = findKnownCommit(line);
    if (committed > 0)
      yield { log: tree.cut(tree.trunk, committed), term: Infinity, isWhole: false };
  }

  /** The last term whose leader was elected before the trace; 0 for none. */
  get lastLed(): number {
    return Math.max(0, ...this.led.keys());
  }

  /** The part of a log that its server has neither written nor received within the trace. */
  #traceBack(server: number, log: Log, requests: readonly Message[]): Log {
    const tree = this.#tree;
    let rest = log;
    for (let before = -1; before !== rest.index;) {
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
      const receipts = line.received.filter(({ term = 0 }) => term >= this.firstTerm);
      told = Math.max(told, ...receipts.map(findToldCommit));
      lowestNew = Math.min(lowestNew, ...receipts.map((it) => this.#findLowestNew(id, it)));

      const requests = line.sent.filter(({ kind }) => kind === "Entries");
      const index = Math.max(findKnownCommit(line), ...requests.map((it) => it.leaderCommit ?? 0));
      const hasState = line.state.commitIndex !== undefined;
      if (index > told && (index < lowestNew || (hasState && line.state.role !== "Leader")))
        this.#know(id, index);
      if (hasState || requests.some((it) => findLastIndex(it) > 0)) return;
    }
  }

  /** The lowest index whose commit may follow from a receipt. */
  #findLowestNew(server: number, { kind, term = 0, index = 0, count }: Message): number {
    const { leader, base = EMPTY } = this.#tree.get(term);
    if (kind === "Ack" && leader === server) return base.index + 1;
    return count && !this.hasLateSends ? index + 1 : Number.POSITIVE_INFINITY;
  }

  #isOld(log: Log): boolean {
    return this.keepOld(log).index === log.index;
  }

  /** @returns whether the past must send it */
  #addInFlight(message: Message): boolean {
    const { kind, from, term = 0, commit } = message;
    const named = findNamed(message);
    if (commit !== undefined) this.#commit(commit[0]);
    if (kind === "Commit" && this.#isOld(named)) {
      this.#commit(named.index);
      this.#need(from, named, term);
      return true;
    }

    if (term < this.firstTerm) return false;
    if (kind === "Vote") return true;
    return kind === "Ask" ? this.#addVoteRequest(message) : this.#addReplication(message);
  }

  /** It matters only if its receiver votes for its sender. */
  #addVoteRequest(request: Message): boolean {
    const { from, to, term = 0 } = request;
    const { answered, lines } = this.opening.get(to);
    const isGranted =
      [...answered.keys()].some((it) => it.kind === "Vote" && it.to === from && it.term === term) ||
      lines.some(({ state }) => state.currentTerm === term && state.votedFor === from);
    if (isGranted) this.#need(from, findNamed(request), term - 1, { isWhole: true });
    return isGranted;
  }

  #addReplication(message: Message): boolean {
    const { kind, from, term = 0, index = 0, leaderCommit = 0 } = message;
    const tree = this.#tree;
    const log = tree.cut(tree.findLog(term), findLastIndex(message));
    if (!this.led.has(term) || !this.#isOld(log)) return false;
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
export function findKnownCommit({ state, sent, applied = [] }: Line): number {
  const named = sent.map(({ kind, index, commit }) => (kind === "Commit" ? index : commit?.[0]));
  const all = [state.commitIndex, state.lastApplied, state.snapshotIndex, applied.at(-1)?.index];
  return Math.max(...[...all, ...named].map((it) => it ?? 0));
}
