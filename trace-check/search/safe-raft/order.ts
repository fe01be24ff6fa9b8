/** Decides when a call can be checked: after the call that sent its message. */

import type { Wait } from "../../read/files/causal-order.ts";
import { ANY_SERVER } from "../../read/files/causal-order.ts";
import type { Call, LoggedMessage } from "../../read/handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import type { Sent } from "./inbox.ts";
import { loggedLastIndex } from "./logs.ts";
import { isAckWithoutIndex, isUnloggedBallot, unloggedAck } from "./matching.ts";
import { waitOfOther } from "./other-messages.ts";
import type { Message } from "./state.ts";
import { unloggedReceipts } from "./unlogged-calls.ts";

/**
 * A priority above every term. A call that needs a message waits longer than one that only may need
 * it.
 */
const MESSAGE_REQUIRED = 2 ** 32;

/** Other priorities are terms. In one term, a call waits longer for a request than for a reply. */
const AFTER_REPLIES = 0.5;

/**
 * A call waits for a vote message that it may not need, until the sender is this many terms ahead.
 */
const MAX_TERMS_AHEAD = 64;

/**
 * What a call must wait for. Null if it can be checked now.
 *
 * @param found the result of `sentAs`. Undefined if the call receives nothing, or if no line has
 * sent its message so far.
 * @param isInOrder whether the lines so far were in the order of time
 */
export function waitOf(
  cluster: Cluster,
  call: Call,
  found: Sent | undefined,
  isInOrder: boolean,
): Wait | null {
  const server = cluster.server(call.server);
  const { received } = call;
  // Any server may have sent the entries that a restarted one has found on its disk.
  // But a single voter leads at once, and writes its own. A wait would only reorder the trace.
  const leadsAtOnce = isInOrder && call.state.role === "Leader";
  if (call.isRestart && !leadsAtOnce && unloggedReceipts(server, call) === null)
    return { server: ANY_SERVER, waitPriority: MESSAGE_REQUIRED - 1 };
  if (received === null) return waitOfOther(server, call);
  const sender = cluster.server(received.from);
  const waitAt = (waitPriority: number): Wait => ({ server: sender.name, waitPriority });
  // A wait is not final. If lines wait for each other, the one with the lowest priority is checked
  // all the same. So a call that only may need a later line waits with a low one: its term.
  const { term } = received;
  if (found === undefined && isUnloggedBallot(cluster, received)) {
    // The sender may still lose this term in a restart, reach it again, and only then send.
    const mayBeLater =
      !isInOrder && sender.shownTerm <= term && sender.term < term + MAX_TERMS_AHEAD;
    return mayBeLater ? waitAt(term) : null;
  }
  // The index in the message. Null if no line has sent it, unless `unloggedAck` explains it.
  const index = found === undefined ? unloggedAck(cluster, received) : (found.message?.index ?? 0);
  if (index === null) return waitAt(MESSAGE_REQUIRED);
  // A sender that logs its replies will probably log this one too.
  if (found === undefined && sender.hasLoggedReplies) return waitAt(term);
  if (found?.message && mayBeLaterRequest(server, call, found.message))
    return waitAt(term + AFTER_REPLIES);
  if (!isAckWithoutIndex(received) || term !== server.term || server.role !== "Leader") return null;
  // A reply without an index may be one that its sender has not sent yet.
  // In the order of time, it waits only if the line relies on more than the reply that was found.
  // In separate files, any entry of the leader's log may have been acknowledged.
  const claimed = isInOrder ? claimedBy(server, call, received) : server.lastIndex;
  return index < Math.min(server.lastIndex, claimed) ? waitAt(term) : null;
}

/** A request without its entries or leaderCommit may be a later one that looks the same. */
function mayBeLaterRequest(server: Server, { state, received }: Call, request: Message): boolean {
  if (request.type !== "Entries" || request.term < server.term) return false;
  // In both cases the line shows more than this request can have brought.
  const hasMoreEntries =
    !server.cluster.showsEntries && (loggedLastIndex(state) ?? 0) > request.last;
  const knowsMoreCommits =
    received?.leaderCommit === undefined &&
    (state.commitIndex ?? 0) > Math.max(request.leaderCommit, server.commitIndex);
  return hasMoreEntries || knowsMoreCommits;
}

/** The index that a leader takes a reply to acknowledge, by its matchIndex or by a new commit. */
function claimedBy(server: Server, { state }: Call, { from, id }: LoggedMessage): number {
  const { commitIndex = 0, matchIndex } = state;
  const logged = matchIndex?.get(from);
  // An old reply may arrive after a newer one. The line then relies on nothing new.
  if (logged !== undefined) return logged > server.matchOf(server.cluster.idOf(from)) ? logged : 0;

  // A leader that waits for its disk commits in a later call than that of the deciding reply.
  const needsReply =
    commitIndex > server.commitIndex && !server.cluster.spec.couldCommit(server.id, commitIndex);
  if (!needsReply) return 0;

  // The reply may allow a change of the voters, and the new ones may commit the rest without it.
  // Its id says that no other reply is meant.
  return id !== undefined && appendsChange(server, state) ? server.commitIndex + 1 : commitIndex;
}

function appendsChange({ lastIndex }: Server, { log }: Call["state"]): boolean {
  const appended = log?.entries.slice(Math.max(0, lastIndex + 1 - log.from)) ?? [];
  return appended.some(({ configuration }) => configuration !== undefined);
}
