/**
 * What a leader knows about each peer. Each field is a collection by peer, because the spec and the
 * traces have the same variables: `nextIndex[s][p]` there is `server.nextIndex.get(p)` here.
 */
import type { ServerId } from "./configuration.ts";
import type { Index } from "./entries.ts";

/** The variables of the spec. They begin anew with each role. */
export interface Progress {
  /** The next entry to send. A guess: `matchIndex < nextIndex <= lastIndex + 1`. */
  nextIndex: Map<ServerId, Index>;
  /**
   * The peer has acknowledged the leader's log up to here, in this term. It never decreases, and it
   * alone counts for a commit.
   */
  matchIndex: Map<ServerId, Index>;
  /** The last round in which the peer confirmed this leader (§8). It is at most `round`. */
  confirmedRound: Map<ServerId, number>;
}

/** Hints that the spec does not have. A wrong one costs time, never safety. */
export interface ProgressHints {
  /** Unanswered requests with entries, at most `maxRequestsInFlight`. A heartbeat resets it. */
  requestsInFlight: Map<ServerId, number>;
  /** Peers whose logs may differ before `nextIndex`. They get one request at a time. */
  probing: Set<ServerId>;
  /** The peers that the leader has heard since its election timeout began. */
  heard: Set<ServerId>;
}

type Leader = Progress & ProgressHints & { readonly peers: readonly ServerId[] };

/** `nextIndex` of one peer. */
export function nextIndexOf(server: Leader, peer: ServerId): Index {
  return server.nextIndex.get(peer) ?? ofOutsider(server, peer, 1);
}

/** `matchIndex` of one peer. */
export function matchIndexOf(server: Leader, peer: ServerId): Index {
  return server.matchIndex.get(peer) ?? ofOutsider(server, peer, 0);
}

/** `confirmedRound` of one peer. */
export function confirmedRoundOf(server: Leader, peer: ServerId): number {
  return server.confirmedRound.get(peer) ?? ofOutsider(server, peer, 0);
}

/** `requestsInFlight` of one peer. */
export function requestsInFlightTo(server: Leader, peer: ServerId): number {
  return server.requestsInFlight.get(peer) ?? ofOutsider(server, peer, 0);
}

/** Every member has a value. The spec also lets a leader address others, from their first values. */
function ofOutsider(server: Leader, peer: ServerId, first: number): number {
  if (server.peers.includes(peer))
    throw new RangeError(`the progress of member ${peer} is missing`);
  return first;
}
