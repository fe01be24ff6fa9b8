/** What the kernel remembers about a server between its lines, besides the spec's state. */

import { Offers } from "./assumptions/offers.ts";
import { PlannedChanges } from "./assumptions/planned-changes.ts";
import type { Context } from "./entries.ts";
import { StateMachine } from "./machine.ts";
import { NONE } from "./read/json.ts";
import { Recent } from "./recent.ts";
import type { Value } from "./spec.ts";
import type { SpecMessage } from "./spec-message.ts";

/** A thread may send a message so many terms later. */
const KEPT_TERMS = 64;

/** A reply without an id may answer any request that waits for one. */
interface Waiting {
  /** The term that the server had shown when the first of them arrived. */
  readonly shownTerm: number;
  /** Their lowest term. It is 0 if one is a RequestVote, whose term a server need not adopt. */
  readonly leaderTerm: number;
  /** Whether each has arrived after the server had shown a later term. */
  readonly areStale: boolean;
  /** The last of their terms. */
  readonly terms: readonly number[];
}

export class Host {
  /** Its number in the spec. */
  readonly server: number;
  readonly isWitness: boolean;
  /** The number of its last line, the file of all its lines, and its last sequence number. */
  lastLine = -1;
  file: string | undefined;
  seq: number | undefined = 0;
  /** Whether lines of its own are missing just before its last logged one. */
  followsHole = false;
  /** How often it has restarted. */
  incarnation = 0;
  /** Whether it has restarted, and has not logged its term and its vote since. */
  isRecovering = false;
  /**
   * Up to this index, no step has changed its log since its last line. Infinite if that line did
   * not have the log.
   */
  unchangedUpTo = 0;
  /** The index of the last snapshot that has replaced its log. */
  installedIndex = 0;
  /** The last AppendEntries that it has received, among those of the highest term. */
  lastAppendEntries: Value | undefined;

  /** By peer: how many more requests it has received than it has logged replies. */
  readonly unanswered: number[] = [];
  /** The highest term that its logged messages show it to have reached. */
  shownTerm = 0;
  /** The term on its disk, if the lines show that. */
  storedTerm: number | undefined;
  /** The same as `shownTerm`, since its last restart. */
  termSinceRestart = 0;
  /** The highest term since then that a rejected vote has, and that may be only the candidate's. */
  repeatedTerm = 0;
  /** By peer: what all those requests have in common. */
  readonly waiting: Waiting[] = [];
  /** By term: whether it has asked for votes, or has voted for another server. */
  readonly ballots = new Recent<number, "Ask" | "Vote">(KEPT_TERMS);
  readonly offers: Offers;
  readonly plannedChanges = new PlannedChanges();
  readonly machine: StateMachine;
  /** The first line with a snapshot that is ahead of that state machine. */
  earlySnapshotLine: number | undefined;
  /** The entries that it has appended since its last line. */
  readonly appended: (readonly [index: number, entry: Value])[] = [];

  constructor(server: number, isWitness: boolean, context: Context) {
    this.machine = new StateMachine(server, context);
    this.server = server;
    this.isWitness = isWitness;
    this.offers = new Offers(server, context);
  }

  receiveRequest(request: SpecMessage): void {
    const { type, from, term } = request;
    const isOfLeader = type === "Entries" || type === "Commit";
    const earlier = this.unanswered[from] ? this.waiting[from] : undefined;
    const terms = earlier?.terms ?? NONE;
    this.waiting[from] = {
      shownTerm: earlier?.shownTerm ?? this.shownTerm,
      leaderTerm: Math.min(earlier?.leaderTerm ?? term, isOfLeader ? term : 0),
      areStale: (earlier?.areStale ?? true) && term < this.shownTerm,
      terms: terms.includes(term) ? terms : [...terms.slice(1 - KEPT_TERMS), term],
    };
    this.unanswered[from] = (this.unanswered[from] ?? 0) + 1;
    if (isOfLeader) this.offers.receive(request);
  }

  showTerm(term = 0): void {
    this.shownTerm = Math.max(this.shownTerm, term);
    this.termSinceRestart = Math.max(this.termSinceRestart, term);
  }
}
