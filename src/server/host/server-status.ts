import type { Server, ServerId } from "../../core/index.ts";
import type { ServerStatus } from "../running-server.ts";
import { earliest } from "../storage/timed-files.ts";
import { stallMilliseconds } from "./disk-stall.ts";
import type { HostOptions } from "./host-options.ts";
import { leaderOf } from "./leadership.ts";
import type { HostParts } from "./parts.ts";

/**
 * A stopping server rejects new requests, but still takes steps to finish accepted ones. A server
 * that has failed is stopped at once.
 */
export type HostState = "starting" | "running" | "stopping" | "stopped";

/** The status that a server reports. The core of a stopped server keeps the role that it had. */
export function statusOf(options: HostOptions, parts: HostParts, state: HostState): ServerStatus {
  const { core, clusterId, trace } = options;
  const { execution, heard, history, leadership, members, peerTraces } = parts;
  const notReady = whyNotReady(options, parts, state);
  const { id } = core;
  const role = state === "stopped" ? "Follower" : core.role;
  const isLeader = role === "Leader";
  return {
    id,
    clusterId,
    role,
    currentTerm: core.currentTerm,
    knownLeader: state === "stopped" ? null : leaderOf(core),
    leaderSince: leadership.since,
    lastIndex: core.log.lastIndex,
    commitIndex: core.commitIndex,
    lastApplied: execution.executed,
    snapshotIndex: core.snapshotIndex,
    ...(isLeader ? { hearsMajority: heard.areMajority } : {}),
    ...(leadership.hasLostMajority ? { hearsMajority: false } : {}),
    ...(trace === null ? {} : { untracedPeers: peerTraces.untraced }),
    ...members.status(),
    ...history?.status(),
    ...(notReady === null ? {} : { notReady }),
  };
}

/**
 * A server is not ready while a call of its state machine has taken this many election timeouts.
 * `HungMachine` has a limit of its own for giving up the leadership.
 */
const HUNG_TIMEOUTS = 4;

/** Why a server cannot serve, whether there is a leader or not; null if it can. */
export function whyNotReady(options: HostOptions, parts: HostParts, state: HostState) {
  if (state === "stopped") return "it has stopped";
  const trouble = troubleOf(options, parts);
  if (trouble !== null) return trouble;
  if (state === "stopping") return "it is stopping";
  return parts.replay.obstacle() ?? (parts.execution.isRestoring ? "it restores a snapshot" : null);
}

/** When the oldest unfinished operation on the disk began; null if there is none. */
export function waitsForDiskSince({ diskWaits }: HostOptions, { history, persistence }: HostParts) {
  return earliest([persistence.writingSince, history?.writingSince, ...(diskWaits?.() ?? [])]);
}

/** The reasons for not being ready that an operator must look into. A replay or a stop is none. */
export function troubleOf(options: HostOptions, parts: HostParts): string | null {
  const { timing } = options;
  const { backlog, history, members, replay, turns } = parts;
  if (history?.hasLostData === true) return "it has lost data and must be replaced";
  const limit = stallMilliseconds(timing);
  const since = waitsForDiskSince(options, parts);
  if (since !== null && performance.now() - since > limit) {
    return `its disk has stalled: a write has not been flushed within ${limit} ms`;
  }
  const obstacle = history?.obstacle ?? null;
  if (obstacle !== null) return obstacle;
  if (members.status().standing === "removed") return "it is not a member of the cluster";

  // After a burst all servers are behind. Clients must then still find one, as long as it works.
  const countsLag = replay.obstacle() === null && members.hasFitVoter;
  const lag = countsLag ? backlog.describeLag(limit) : null;
  return (
    turns.overdue(HUNG_TIMEOUTS * timing.electionTimeoutMs) ?? lag ?? parts.hungMachine.whyBlocked
  );
}

/** On a leader: for each follower, the number of entries that it has not acknowledged. */
export function lagsOf({ role, peers, log, matchIndex }: Server): readonly [ServerId, number][] {
  if (role !== "Leader") return [];
  return peers.map((peer) => [peer, log.lastIndex - (matchIndex.get(peer) ?? 0)]);
}
