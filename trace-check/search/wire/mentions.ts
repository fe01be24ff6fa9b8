/** What the messages of a trace say about each term. */

import { decodeMembers } from "../../kernel/read/decode.ts";
import { NONE } from "../../kernel/read/json.ts";
import { isWholeChange, joinSets, type Voters } from "../../kernel/read/read-entry.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import { type Point, Tip } from "./tips.ts";

export class TermMentions {
  /** The server that leads in its messages, or that names an entry of it before it hears of one. */
  leader = 0;
  /** False while only a receipt shows that leader. Its sender may have heard from another. */
  isLeaderSure = false;
  /** The server that sends entries in this term, and the first one that names `highest`; or 0. */
  sender = 0;
  firstWithHighest = 0;
  /** By server: whether a message has named an entry of this term to it. */
  readonly hasHeard: boolean[] = [];
  /** The lowest and the highest index that is named with this term. */
  lowest = Number.POSITIVE_INFINITY;
  highest = 0;
  /** The entry before the first of this term, if a message shows both. */
  before: Point | undefined;
  /** The last entry that its leader had taken from others, when it first named this term. */
  tip: Point | undefined;
  /** By candidate: the end of its log. */
  readonly claims = new Map<number, Point>();
  /** By candidate: the servers that it asks for their votes, and itself. */
  readonly asked = new Map<number, Set<number>>();
  /** By index: the entries that messages carry, with their voters. */
  readonly logged = new Map<number, Voters | undefined>();
  /** By server: the highest entry of this term that it has received. */
  readonly received = new Map<number, number>();

  /** Keeps the first claim, unless a slow thread has built that one after the election. */
  addClaim(candidate: number, claim: Point, term: number): void {
    const known = this.claims.get(candidate);
    if (known === undefined || (known[1] === term && claim[0] < known[0]))
      this.claims.set(candidate, claim);
  }

  confirmLeader(server: number, tip: Tip | undefined): void {
    if (!this.isLeaderSure) [this.leader, this.tip] = [server, tip?.point];
    this.isLeaderSure = true;
  }
}

export class Mentions {
  readonly terms = new Map<number, TermMentions>();
  /** The lowest term in which a server campaigns or leads. */
  firstTerm = Number.POSITIVE_INFINITY;
  /** The highest index that any line takes for committed. */
  committed = 0;
  /** The lowest index that a request with entries, or a heartbeat, follows. */
  lowestPrevious = Number.POSITIVE_INFINITY;
  /** The indexes at which a state machine gets a command, and the other applied ones. */
  readonly #commands = new Set<number>();
  readonly #applied = new Set<number>();
  /** By server. */
  readonly #tips: Tip[] = [];
  lines = 0;
  readonly #servers: ReadonlyMap<string, number>;

  /** @param servers the number of each server, by its name */
  constructor(servers: ReadonlyMap<string, number>) {
    this.#servers = servers;
  }

  /** Only the lines of one server must be in order. Receipts count, because a send may be lost. */
  add({ server, sent, received, applied = NONE }: Line): void {
    this.lines++;
    this.#tips[server] ??= new Tip();
    const tip = this.#tips[server];
    for (const message of received) {
      this.#read(message, false);
      tip.receive(message);
    }
    for (const message of sent) {
      this.#read(message, true);
      tip.send(message);
    }
    for (const { index = 0, value } of applied) {
      this.committed = Math.max(this.committed, index);
      if (value !== undefined && value !== null && !isWholeChange(value)) this.#commands.add(index);
      else this.#applied.add(index);
      if (!isWholeChange(value)) continue;
      // A server that applies an entry has written it, unless it has heard of its term.
      const { logged } = this.#name({ from: server, to: server }, true, index, value.term);
      const { sets = [] } = decodeMembers(value.configuration) ?? {};
      logged.set(index, joinSets(sets.map((names) => this.#number(names))));
    }
  }

  /** The first index from this one on at which no state machine gets a command. A change may be there. */
  findGap(from: number): number {
    let index = from;
    while (this.#commands.has(index)) index++;
    return index;
  }

  /** Whether this index is committed, and no line applies it. */
  isSkipped(index: number): boolean {
    return index <= this.committed && !this.#commands.has(index) && !this.#applied.has(index);
  }

  /** The kernel rejects a change with an unknown name, so the search may leave it out. */
  #number(names: readonly string[] = NONE): number[] {
    return [...new Set(names.flatMap((name) => this.#servers.get(name) ?? []))].sort(
      (a, b) => a - b,
    );
  }

  #of(term: number): TermMentions {
    return this.terms.getOrInsertComputed(term, () => new TermMentions());
  }

  #name(
    { from, to }: Pick<Message, "from" | "to">,
    isSent: boolean,
    index: number,
    term: number,
  ): TermMentions {
    const mentions = this.#of(term);
    if (index === 0) return mentions;
    mentions.leader ||= from;
    if (!isSent) mentions.hasHeard[to] = true;
    else if (!mentions.hasHeard[from]) mentions.confirmLeader(from, this.#tips[from]);
    mentions.lowest = Math.min(mentions.lowest, index);
    if (index > mentions.highest) mentions.firstWithHighest = from;
    mentions.highest = Math.max(mentions.highest, index);
    return mentions;
  }

  #read(message: Message, isSent: boolean): void {
    const { kind, from, to, term = 0, index = 0, indexTerm = 0, commit } = message;
    const { entries = NONE, leaderCommit = 0 } = message;
    if (commit !== undefined) this.#name(message, isSent, ...commit);
    const committed = kind === "Commit" ? index : leaderCommit;
    this.committed = Math.max(this.committed, committed, commit?.[0] ?? 0);
    if (kind !== "Ask" && kind !== "Entries" && kind !== "Commit") return;
    this.#name(message, isSent, index, indexTerm);
    if (!isSent && (kind === "Commit" ? message.isDone : entries.length > 0)) {
      const { received } = this.#of(entries.at(-1)?.term ?? indexTerm);
      received.set(to, Math.max(received.get(to) ?? 0, index + entries.length));
    }
    if (kind === "Commit") return;
    this.firstTerm = Math.min(this.firstTerm, term);
    if (kind === "Entries") this.lowestPrevious = Math.min(this.lowestPrevious, index);
    const own = this.#of(term);
    if (kind === "Entries") {
      own.confirmLeader(from, isSent ? this.#tips[from] : undefined);
      own.sender ||= from;
    } else {
      own.addClaim(from, [index, indexTerm], term);
      own.asked.getOrInsertComputed(from, () => new Set([from])).add(to);
    }
    let termBefore = indexTerm;
    let at = index;
    for (const { term = 0, configuration } of entries) {
      at++;
      const mentions = this.#name(message, isSent, at, term);
      // A witness may get an entry without its voters.
      if (configuration || !mentions.logged.has(at)) mentions.logged.set(at, configuration);
      if (term !== termBefore) mentions.before ??= [at - 1, termBefore];
      termBefore = term;
    }
  }
}
