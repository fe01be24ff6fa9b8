/** What the kernel remembers about a server between its lines, besides the spec's state. */

import type { Context } from "./entries.ts";
import { StateMachine } from "./machine.ts";
import { Offers } from "./offers.ts";
import type { Value } from "./spec.ts";
import type { SpecMessage } from "./spec-message.ts";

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
  /** By peer: that term when the first of those requests arrived. */
  readonly shownWhenAsked: number[] = [];
  readonly offers: Offers;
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
    const { type, from } = request;
    if (!this.unanswered[from]) this.shownWhenAsked[from] = this.shownTerm;
    this.unanswered[from] = (this.unanswered[from] ?? 0) + 1;
    if (type === "Entries" || type === "Commit") this.offers.receive(request);
  }

  showTerm(term = 0): void {
    this.shownTerm = Math.max(this.shownTerm, term);
  }
}
