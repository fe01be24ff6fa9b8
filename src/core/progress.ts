/**
 * What a leader knows about each peer (§5.3).
 *
 * Keep knowledge and guesses apart. `matchIndex` and `confirmedRound` are knowledge: they grow only
 * by an answer of this term, and decisions count them. They begin at 0 in each term, because
 * another leader may have overwritten the peer's log meanwhile. All the rest is a guess about what
 * to send next. The follower checks every request, so a wrong guess costs only time.
 */

import type { ServerId } from "./configuration.ts";
import type { Index } from "./entries.ts";

/** What a leader knows about one peer's log. `test/core/progress.test.ts` checks the invariants. */
export interface Progress {
  /**
   * The peer has acknowledged the leader's log up to here, in this term. It never decreases, and it
   * alone counts for a commit.
   */
  readonly matchIndex: Index;
  /** The next entry to send. A guess: `matchIndex < nextIndex <= lastIndex + 1`. */
  readonly nextIndex: Index;
  /**
   * The peer's log may differ before `nextIndex`, so it gets one request at a time. True from an
   * election or a rejection until the peer acknowledges.
   */
  readonly isProbed: boolean;
  /** The peer is probed because of a rejection. Then sending does not move `nextIndex`. */
  readonly wentBack: boolean;
  /** Unanswered requests with entries, at most `maxRequestsInFlight`. A heartbeat resets it. */
  readonly requestsInFlight: number;
}

/**
 * How a server stores the progress of its peers: by variable, as the spec and the traces do.
 * `nextIndex[s][p]` there is `server.nextIndex.get(p)` here. A change of role resets them.
 */
export interface PeerVariables {
  /**
   * The next entry to send. On a leader, `matchIndex < nextIndex <= log.lastIndex + 1`; otherwise
   * 1.
   */
  nextIndex: Map<ServerId, Index>;
  /**
   * While the peer is in this leader's term, their logs are equal up to here. It never decreases
   * while the server leads, and is 0 in other roles.
   */
  matchIndex: Map<ServerId, Index>;
  /** The last round in which the peer confirmed this leader (§8). It is at most `round`. */
  confirmedRound: Map<ServerId, number>;
}

/** Guesses about peers that the spec does not have. A wrong one costs time, never safety. */
export interface PeerHints {
  /** Unanswered requests with entries, for each peer. At most `maxRequestsInFlight`. */
  requestsInFlight: Map<ServerId, number>;
  /** The peers that get one request at a time, because their logs may differ before `nextIndex`. */
  probing: Set<ServerId>;
  /** The peers that are probed because of a rejection. Each is also in `probing`. */
  wentBack: Set<ServerId>;
  /** The peers that the leader has heard since its election timeout began. Empty in other roles. */
  heard: Set<ServerId>;
}

type Leader = PeerVariables & PeerHints & { readonly peers: readonly ServerId[] };

/** The progress of one peer, as it is now. */
export function progressOf(server: Leader, peer: ServerId): Progress {
  return {
    matchIndex: matchIndexOf(server, peer),
    nextIndex: server.nextIndex.get(peer) ?? ofOutsider(server, peer, 1),
    isProbed: server.probing.has(peer),
    wentBack: server.wentBack.has(peer),
    requestsInFlight: server.requestsInFlight.get(peer) ?? ofOutsider(server, peer, 0),
  };
}

/** The leader knows nothing about the peer's log, and begins to probe it at `next`. */
export function resetProgress(server: Leader, peer: ServerId, next: Index): void {
  server.matchIndex.set(peer, 0);
  server.nextIndex.set(peer, next);
  server.probing.add(peer);
  server.wentBack.delete(peer);
  server.requestsInFlight.set(peer, 0);
}

/** `matchIndex` alone, for counting. */
export function matchIndexOf(server: Leader, peer: ServerId): Index {
  return server.matchIndex.get(peer) ?? ofOutsider(server, peer, 0);
}

/** `confirmedRound` of one peer. */
export function confirmedRoundOf(server: Leader, peer: ServerId): number {
  return server.confirmedRound.get(peer) ?? ofOutsider(server, peer, 0);
}

/**
 * The value for a server that is not a member: `initial`. The spec lets a leader address such a
 * server. A member always has a value of its own, so this throws for one.
 */
function ofOutsider(server: Leader, peer: ServerId, initial: number): number {
  if (server.peers.includes(peer))
    throw new RangeError(`the progress of member ${peer} is missing`);
  return initial;
}
