import type { Server, ServerId } from "../../core/index.ts";
import type { ServerStatus } from "../running-server.ts";
import { stallMilliseconds } from "./disk-stall.ts";
import type { HostOptions } from "./host-options.ts";
import { leaderOf } from "./leadership.ts";
import type { HostParts } from "./parts.ts";

/** The status that a server reports. */
export function statusOf(options: HostOptions, parts: HostParts): ServerStatus {
  const { core, clusterId, trace } = options;
  const { execution, heard, history, leadership, members, peerTraces } = parts;
  const notReady = whyNotReady(options, parts);
  const { id, role } = core;
  const isLeader = role === "Leader";
  return {
    id,
    clusterId,
    role,
    currentTerm: core.currentTerm,
    knownLeader: leaderOf(core),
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
export function whyNotReady(
  { timing, diskWaits }: HostOptions,
  { history, members, persistence, turns }: HostParts,
): string | null {
  if (history?.hasLostData === true) return "it has lost data and must be replaced";
  const limit = stallMilliseconds(timing);
  // For each kind of disk operation, when the pending one began. It is not a number if none is
  // pending.
  const writes = [persistence.writingSince, history?.writingSince, ...(diskWaits?.() ?? [])];
  if (writes.some((since) => typeof since === "number" && performance.now() - since > limit)) {
    return `its disk has stalled: a write has not been flushed within ${limit} ms`;
  }
  const obstacle = history?.obstacle ?? null;
  if (obstacle !== null) return obstacle;
  if (members.status().standing === "removed") return "it is not a member of the cluster";
  return turns.overdue(HUNG_TIMEOUTS * timing.electionTimeoutMs);
}

/** On a leader: for each follower, the number of entries that it has not acknowledged. */
export function lagsOf({ role, peers, log, matchIndex }: Server): readonly [ServerId, number][] {
  if (role !== "Leader") return [];
  return peers.map((peer) => [peer, log.lastIndex - (matchIndex.get(peer) ?? 0)]);
}
