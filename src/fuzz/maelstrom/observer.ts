/** Follows a run by its messages: who leads, and which hard cases occur. It checks nothing. */
import type { Packet } from "./network.ts";
import type { Gist } from "./reading/dialect.ts";
import type { Timers } from "./timers.ts";

/** The cases in which Rafts often go wrong. */
export const HARD_CASES = {
  newLeader: "a new leader",
  rivals: "two candidates ask one server in one term",
  shortLog: "a candidate lacks an entry that its voter has received",
  lateVote: "a vote arrives in a later term",
  oldTerm: "entries arrive from a replaced leader",
  overtaken: "a request arrives after one with later entries",
  afterVote: "a candidate is stopped just after a vote",
  firstEntries: "a new leader is stopped at its first entries",
  uncommitted: "a leader is stopped with an acknowledged, uncommitted entry",
  restartAfterVote: "a server restarts just after its vote",
} as const;
export type HardCase = keyof typeof HARD_CASES;

/** One of Raft's messages, when it is sent or received. */
export interface Moment extends Gist {
  readonly event: "sent" | "received";
  readonly from: string;
  readonly to: string;
  readonly id: number;
  readonly packet: Packet;
}

/** What a server's messages have shown. */
interface Observed {
  term: number;
  /**
   * The AppendEntries request that reached furthest in the newest term. `end` is its last index.
   */
  heard: { term: number; end: number; id: number };
  /** The last vote request that it got, other than of an old term. */
  asked: { term: number; by: string };
}

export class Observer {
  readonly cases = Object.fromEntries(Object.keys(HARD_CASES).map((name) => [name, 0])) as Record<
    HardCase,
    number
  >;
  /** The sender of the AppendEntries request with the largest term; null before the first. */
  leader: { readonly server: string; readonly term: number } | null = null;
  /** The last other server that led before it; null if there is none. */
  formerLeader: string | null = null;
  largestTerm = 0;
  /** The last index of the earliest snapshot that was sent. */
  leastSnapshotIndex = Number.POSITIVE_INFINITY;
  /** When a leader last went further back in its log, to bring a follower up to date. */
  lastCatchUp = Number.NEGATIVE_INFINITY;
  /** How many replies came soon after their request, and how many did not. */
  replies = { quick: 0, slow: 0 };
  /** The milliseconds after which a reply is slow. */
  slowAfter = Number.POSITIVE_INFINITY;
  readonly #timers: Timers;
  readonly #observed = new Map<string, Observed>();
  /** By server: when it got the first request since its last reply. */
  readonly #askedAt = new Map<string, number>();
  /** For each follower, the least `prevLogIndex` that the leader has sent it. */
  readonly #leastIndex = new Map<string, number>();
  readonly #waiters = new Set<(moment: Moment) => void>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  see(event: Moment["event"], packet: Packet): void {
    const { gist, from, to, id } = packet;
    if (gist === null) return;
    const moment = { ...gist, event, from, to, id, packet };
    if (event === "sent") this.#sent(moment);
    else this.#received(moment);
    for (const waiter of this.#waiters) waiter(moment);
  }

  /** The moments that fit, from now until `during` has ended. */
  async collect(
    fits: (moment: Moment) => boolean,
    during: () => Promise<unknown>,
  ): Promise<Moment[]> {
    const moments: Moment[] = [];
    const waiter = (moment: Moment) => fits(moment) && moments.push(moment);
    this.#waiters.add(waiter);
    await during();
    this.#waiters.delete(waiter);
    return moments;
  }

  /** The next moment that fits; null if none comes in time. */
  next(fits: (moment: Moment) => boolean, milliseconds: number): Promise<Moment | null> {
    return new Promise((resolve) => {
      const end = (moment: Moment | null) => {
        this.#waiters.delete(waiter);
        resolve(moment);
      };
      const waiter = (moment: Moment) => fits(moment) && end(moment);
      this.#waiters.add(waiter);
      this.#timers.after(milliseconds, () => end(null));
    });
  }

  #observedOf(server: string): Observed {
    const first = { term: 0, heard: { term: 0, end: 0, id: 0 }, asked: { term: -1, by: "" } };
    const observed = this.#observed.getOrInsertComputed(server, () => first);
    return observed;
  }

  /**
   * Notes a sent message: how fast its sender replies, who leads, and whether a leader is going
   * back in its log.
   */
  #sent({ kind, term, from, to, index }: Moment): void {
    const observed = this.#observedOf(from);
    observed.term = Math.max(observed.term, term);
    this.largestTerm = Math.max(this.largestTerm, term);
    const askedAt = this.#askedAt.get(from);
    if (kind.endsWith("Response") && askedAt !== undefined) {
      this.replies[this.#timers.now - askedAt > this.slowAfter ? "slow" : "quick"]++;
      this.#askedAt.delete(from);
    }
    if (kind === "InstallSnapshotRequest" && index > 0)
      this.leastSnapshotIndex = Math.min(this.leastSnapshotIndex, index);
    if (kind !== "AppendEntriesRequest") return;
    if (this.leader === null || term > this.leader.term) {
      if (this.leader?.server !== from) this.formerLeader = this.leader?.server ?? null;
      this.leader = { server: from, term };
      this.#leastIndex.clear();
      this.cases.newLeader++;
    }
    // `#leastIndex` is about the newest leader only.
    if (term < this.leader.term) return;
    const least = this.#leastIndex.get(to) ?? index;
    // `awaitProgress` does not blame a cluster whose leader went back a moment ago.
    if (index < least) this.lastCatchUp = this.#timers.now;
    this.#leastIndex.set(to, Math.min(least, index));
  }

  /** Counts the hard cases that the arrival of this message is. */
  #received({ kind, term, from, to, id, index, entries, isPositive }: Moment): void {
    const observed = this.#observedOf(to);
    const { heard, asked } = observed;
    if (kind.endsWith("Request") && !this.#askedAt.has(to)) this.#askedAt.set(to, this.#timers.now);
    // `observed.term` is the highest term in which the receiver has sent a message.
    if (kind === "RequestVoteResponse" && isPositive && term < observed.term) this.cases.lateVote++;
    if (kind === "RequestVoteRequest" && term >= observed.term) {
      if (term === asked.term && from !== asked.by) this.cases.rivals++;
      if (index < heard.end) this.cases.shortLog++;
      observed.asked = { term, by: from };
    }
    if (kind !== "AppendEntriesRequest") return;
    const end = index + entries;
    // A heartbeat of an old term has no entries, and does not count.
    if (term < observed.term) this.cases.oldTerm += Math.min(1, entries);
    else if (term > heard.term || end >= heard.end) observed.heard = { term, end, id };
    // It ends before a request that has arrived already, and it was sent before that one.
    else if (id < heard.id) this.cases.overtaken++;
  }
}
