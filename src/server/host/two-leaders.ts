import type { Message, Server, ServerId } from "../../core/index.ts";
import { leaderOf } from "./leadership.ts";

/** The messages that only a leader sends. */
const LEADER_MESSAGES: readonly Message["type"][] = [
  "AppendEntriesRequest",
  "InstallSnapshotRequest",
  "ConfirmLeadershipRequest",
];

/**
 * If the message comes from a second leader of the current term, returns the first leader, which
 * may be this server. Otherwise returns null. Raft rules out two leaders (Election Safety, §5.2),
 * so a server has voted twice: it lost its disk, or two servers have the same name.
 */
export function rivalOf(core: Server, { type, from, term }: Message): ServerId | null {
  if (term !== core.currentTerm || !LEADER_MESSAGES.includes(type)) return null;
  const leader = leaderOf(core);
  return leader === from ? null : leader;
}
