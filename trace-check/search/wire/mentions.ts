/** What the messages of a trace say about each term. */
import type { Voters } from "../../kernel/read-entry.ts";
import { type Copies, endOf } from "./copies.ts";
import type { Line } from "./trace.ts";

export type Point = readonly [index: number, term: number];

export class TermMentions {
  /** The first server that sends in this term as a leader, or that names an entry of it. */
  leader = 0;
  /** The lowest and the highest index that is named with this term. */
  lowest = Number.POSITIVE_INFINITY;
  highest = 0;
  /** The entry before the first of this term, if a message shows both. */
  before: Point | undefined;
  /** By candidate: the end of its log. */
  readonly claims = new Map<number, Point>();
  /** By index: the entries that messages carry, with their voters. */
  readonly logged = new Map<number, Voters | undefined>();
  /** By server: the highest entry of this term that it has received. */
  readonly received = new Map<number, number>();
}

export class Mentions {
  readonly terms = new Map<number, TermMentions>();
  /** The lowest term in which a server campaigns or leads. */
  firstTerm = Number.POSITIVE_INFINITY;
  /** The highest index that any line takes for committed. */
  committed = 0;

  /** @param order the lines, each receipt after its send */
  constructor(order: readonly Line[]) {
    for (const { sent, received, applied } of order) {
      this.committed = Math.max(this.committed, applied);
      for (const message of received) this.#receive(message);
      for (const send of sent) if (send === send.message.first) this.#send(send.message);
    }
  }

  #of(term: number): TermMentions {
    const mentions = this.terms.get(term) ?? new TermMentions();
    this.terms.set(term, mentions);
    return mentions;
  }

  #name(server: number, index: number, term: number): TermMentions {
    const mentions = this.#of(term);
    if (index === 0) return mentions;
    mentions.leader ||= server;
    mentions.lowest = Math.min(mentions.lowest, index);
    mentions.highest = Math.max(mentions.highest, index);
    return mentions;
  }

  #send({ kind, from, term, index = 0, indexTerm, entries, leaderCommit, commit }: Copies): void {
    if (commit !== undefined) this.#name(from, ...commit);
    const committed = kind === "Commit" ? index : leaderCommit;
    this.committed = Math.max(this.committed, committed, commit?.[0] ?? 0);
    if (kind !== "Ask" && kind !== "Entries" && kind !== "Commit") return;
    this.#name(from, index, indexTerm);
    if (kind === "Commit") return;
    this.firstTerm = Math.min(this.firstTerm, term);
    const own = this.#of(term);
    if (kind === "Entries") own.leader ||= from;
    else if (!own.claims.has(from)) own.claims.set(from, [index, indexTerm]);
    let termBefore = indexTerm;
    for (const [offset, entry] of entries.entries()) {
      const at = index + offset + 1;
      const mentions = this.#name(from, at, entry.term);
      // A witness may get an entry without its voters.
      mentions.logged.set(at, entry.configuration ?? mentions.logged.get(at));
      if (entry.term !== termBefore) mentions.before ??= [at - 1, termBefore];
      termBefore = entry.term;
    }
  }

  #receive(message: Copies): void {
    const { kind, to, entries, indexTerm, isDone } = message;
    if (kind === "Commit" ? !isDone : entries.length === 0) return;
    const { received } = this.#of(entries.at(-1)?.term ?? indexTerm);
    received.set(to, Math.max(received.get(to) ?? 0, endOf(message)));
  }
}
