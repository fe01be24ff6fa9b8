/**
 * What a run has reached. A feature is a small fact, such as "a learner with a pending write got a
 * vote request of a later term". Terms and indexes are only compared, so the features are finite.
 */

import { type Reached, SLOTS } from "../../engine/corpus.ts";
import type { Envelope } from "../network.ts";
import type { MadeMove, ServerView } from "./cluster.ts";
import { bits, combine, hashOf } from "./hash.ts";

const ROLES = { Follower: 0, PreCandidate: 1, Candidate: 2, Leader: 3 };
const MEMBERSHIPS = { voter: 0, leaving: 1, learner: 2, outside: 3 };
const CHANGES = { none: 0, appended: 1, committed: 2, joint: 3 };
/** Each of those three tables has so many values. */
const VALUES_OF_A_FIELD = 4;

const READS = { none: 0, one: 1, several: 2, repeated: 3 };

/** The lowest bits of a hash are mixed least, so a slot does not use them. */
const UNUSED_BITS = 8;

const COVERAGE = hashOf("coverage");
const CLUSTER = hashOf("cluster");

/** One server, as the features see it. Its fine class also compares it with the others. */
interface Classified {
  readonly view: ServerView;
  readonly coarse: number;
  readonly fine: number;
  /** Its commit index when its term or role last changed. */
  readonly commitAtChange: number;
  /** Its reads since it last answered a client: a value of READS. */
  readonly reads: number;
}

/** Collects the features of one run. */
export class Features {
  readonly #servers: Classified[];
  readonly #firstAfter = new Map<number, number>();
  readonly #coverage = new Map<number | string, number>();
  /** The moves so far. */
  moves = 0;

  constructor(views: readonly ServerView[]) {
    this.#servers = views.map((view) => ({
      view,
      coarse: 0,
      fine: 0,
      commitAtChange: 0,
      reads: 0,
    }));
  }

  get reached(): Reached {
    return { slots: [...this.#firstAfter.keys()], after: [...this.#firstAfter.values()] };
  }

  /** The server after its last move. */
  viewOf(server: number): ServerView {
    return this.#classOf(server).view;
  }

  /** Notes that a server got an input in its present state. */
  noteInput(server: number, input: number): void {
    const { coarse, fine } = this.#classOf(server);
    this.#note(combine(coarse, input));
    this.#note(combine(fine, input));
  }

  /** Notes the state after a move. @returns whether the server's class has changed */
  noteState({ server, move, hasAnswered }: MadeMove<Envelope>, view: ServerView): boolean {
    const before = this.#classOf(server);
    const keepsTermAndRole = view.term === before.view.term && view.role === before.view.role;
    const commitAtChange = keepsTermAndRole ? before.commitAtChange : view.commitIndex;
    let reads = keepsTermAndRole && !hasAnswered ? before.reads : READS.none;
    // The values of READS are ordered, so `repeated` stays until the count begins anew.
    if (move?.type === "read") {
      const several = move.again ? READS.repeated : READS.several;
      reads = reads === READS.none ? READS.one : Math.max(reads, several);
    }
    const coarse = combine(coarseClass(view, view.commitIndex > commitAtChange), reads);
    const fine = this.#fineClass(view, coarse);
    this.#servers[server] = { view, coarse, fine, commitAtChange, reads };
    if (coarse !== before.coarse || !keepsTermAndRole) this.#note(clusterClass(this.#servers));
    // A class does not have the term itself, so a new term is tested apart.
    return fine !== before.fine || !keepsTermAndRole;
  }

  /** Records the program's own coverage. Each doubling of a count within a run is a new feature. */
  noteCoverage(name: number | string): void {
    const times = (this.#coverage.get(name) ?? 0) + 1;
    this.#coverage.set(name, times);
    const isPowerOfTwo = (times & (times - 1)) === 0;
    if (isPowerOfTwo) this.#note(combine(COVERAGE + times, hashOf(String(name))));
  }

  /**
   * The coarse class, together with how the server stands to the others. A new flag makes the
   * search distinguish more states, and changes the runs of each seed.
   */
  #fineClass(view: ServerView, coarse: number): number {
    let term = 0;
    let commitIndex = 0;
    let snapshotIndex = 0;
    let shortestLog = view.lastIndex;
    for (const { view: other } of this.#servers) {
      term = Math.max(term, other.term);
      commitIndex = Math.max(commitIndex, other.commitIndex);
      snapshotIndex = Math.max(snapshotIndex, other.snapshotIndex);
      shortestLog = Math.min(shortestLog, other.lastIndex);
    }
    const hasOldTerm = view.term < term;
    const lacksCommitted = view.lastIndex < commitIndex;
    const isSnapshotDue =
      view.role === "Leader" ? shortestLog < view.snapshotIndex : view.lastIndex < snapshotIndex;
    const hasUncommitted = view.lastIndex > view.commitIndex;
    const isWhollyCompacted = view.snapshotIndex > 0 && view.snapshotIndex === view.lastIndex;
    const hasSeveralWrites = view.pendingWrites > 1;
    return combine(
      coarse,
      bits(
        hasOldTerm,
        lacksCommitted,
        isSnapshotDue,
        hasUncommitted,
        isWhollyCompacted,
        hasSeveralWrites,
      ),
    );
  }

  /** The first starts of the servers are not moves, and what they reach is not counted. */
  #note(feature: number): void {
    const slot = slotOf(feature);
    if (this.moves > 0 && !this.#firstAfter.has(slot)) this.#firstAfter.set(slot, this.moves);
  }

  #classOf(server: number): Classified {
    const known = this.#servers[server];
    if (known === undefined) throw new RangeError(`there is no server ${server + 1}`);
    return known;
  }
}

/** Who leads, and who is ahead of whom. The names of the servers do not matter. */
function clusterClass(servers: readonly Classified[]): number {
  let sum = 0;
  for (const { view } of servers) {
    let hasLaterTerm = false;
    let hasLongerLog = false;
    let needsSnapshot = false;
    for (const { view: other } of servers) {
      hasLaterTerm ||= other.term > view.term;
      hasLongerLog ||= other.lastIndex > view.lastIndex;
      needsSnapshot ||= other.snapshotIndex > view.lastIndex;
    }
    const isJoint = view.change === "joint";
    const position = bits(
      hasLaterTerm,
      hasLongerLog,
      needsSnapshot,
      isJoint,
      view.membership === "voter",
    );
    // A sum does not depend on the order of the servers.
    sum = (sum + combine(view.role === "Leader" ? 1 : 2, position)) | 0;
  }
  return combine(CLUSTER, sum);
}

function slotOf(feature: number): number {
  return (feature >>> UNUSED_BITS) % SLOTS;
}

/** One number for a server's own state. It is 0 for a server that is down. */
function coarseClass(view: ServerView, hasCommitted: boolean): number {
  if (!view.isUp) return 0;
  const servesReads = view.role === "Leader" && hasCommitted;
  const hasWrites = view.pendingWrites > 0;
  const hasApplies = view.pendingApplies > 0;
  const mustRestore = view.snapshotIndex > view.applied;
  const hasSeveralChanges = view.unappliedChanges > 1;
  let digits = bits(servesReads, hasWrites, hasApplies, mustRestore, hasSeveralChanges);
  digits = digits * VALUES_OF_A_FIELD + CHANGES[view.change];
  digits = digits * VALUES_OF_A_FIELD + MEMBERSHIPS[view.membership];
  digits = digits * VALUES_OF_A_FIELD + ROLES[view.role];
  return 1 + digits;
}
