/** Decides when a call can be judged: after the call that sent its message. */

import type { Call, LoggedMessage } from "../handlers/call.ts";
import type { Wait } from "../reading/causal-order.ts";
import type { Cluster } from "./cluster.ts";
import { shownEnd } from "./logs.ts";
import { waitOfOther } from "./other-messages.ts";
import { isBareAck, isUnloggedBallot, unloggedAck } from "./receiving.ts";
import { unloggedReceipts } from "./restarts.ts";
import type { Sent } from "./wire.ts";

/**
 * A priority above every term. A call that needs a message waits longer than one that only may need
 * it.
 */
const MESSAGE_REQUIRED = 2 ** 32;

/**
 * A call waits for a vote message that it may not need, until the sender is this many terms ahead.
 */
const MAX_TERMS_AHEAD = 64;

/**
 * What a call must wait for. Null if it can be judged now.
 *
 * @param found the received message, if it was sent
 * @param isInOrder whether the lines so far were in the order of time
 */
export function waitOf(
  cluster: Cluster,
  call: Call,
  found: Sent | undefined,
  isInOrder: boolean,
): Wait | null {
  const s = cluster.server(call.server);
  const { received } = call;
  if (call.isRestart && unloggedReceipts(s, call) === null)
    return { server: null, waitPriority: MESSAGE_REQUIRED - 1 };
  if (received === null) return waitOfOther(s, call);
  const sender = cluster.server(received.from);
  let index = found?.message?.index ?? 0;
  if (found === undefined && isUnloggedBallot(cluster, received)) {
    // The sender may still lose this term in a restart, reach it again, and only then send.
    const mayBeLater =
      !isInOrder &&
      sender.shownTerm <= received.term &&
      sender.term < received.term + MAX_TERMS_AHEAD;
    return mayBeLater ? { server: sender.name, waitPriority: received.term } : null;
  }
  if (found === undefined) {
    const unlogged = unloggedAck(cluster, received);
    if (unlogged === null) return { server: sender.name, waitPriority: MESSAGE_REQUIRED };
    if (sender.showsReplies) return { server: sender.name, waitPriority: received.term };
    index = unlogged;
  }
  const request = found?.message;
  if (request?.type === "Entries" && request.term >= s.term) {
    // A request without its entries or leaderCommit may be a later one that looks the same.
    const hasMore = !cluster.showsEntries && (shownEnd(call.state) ?? 0) > request.last;
    const knowsMore =
      received.leaderCommit === undefined &&
      (call.state.commitIndex ?? 0) > Math.max(request.leaderCommit, s.commitIndex);
    if (hasMore || knowsMore) return { server: sender.name, waitPriority: received.term + 0.5 };
  }
  if (!isBareAck(received) || received.term !== s.term || s.role !== "Leader") return null;
  // A reply without an index may be one that its sender has not sent yet.
  const mayBeLater =
    index <
    Math.min(s.lastIndex, isInOrder ? claimedBy(call, received, s.commitIndex) : s.lastIndex);
  return mayBeLater ? { server: sender.name, waitPriority: received.term } : null;
}

function claimedBy({ state }: Call, { from }: LoggedMessage, committed: number): number {
  const { commitIndex = 0, matchIndex } = state;
  return matchIndex?.get(from) ?? (commitIndex > committed ? commitIndex : 0);
}
