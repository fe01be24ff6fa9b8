/**
 * A trace may begin while a server already leads. The constant Start has only the entries that are
 * committed or of earlier terms. Steps add the rest: the leader resumes and appends its entries,
 * and each follower acknowledges those that it has.
 */
import type { Value } from "../../../src/tla/engine/values.ts";
import { FormatError } from "../../../src/trace/error.ts";
import type { Cluster, Server } from "./cluster.ts";
import { LineFails } from "./faults.ts";
import { hear } from "./hearing.ts";
import { commandOf, termOf } from "./state.ts";

/** Takes those steps for the initial states that are new. @throws FormatError */
export function continueLeadership(cluster: Cluster): void {
  const { start } = cluster;
  if (start.leader === null) return;
  const leader = cluster.server(start.leader);
  try {
    if (!leader.hasJoinedStart) resume(leader);
    for (const call of start.calls) {
      const server = cluster.server(call.server);
      // This runs again for each initial state that is read later. It skips the leader, the servers
      // that have joined before, and those that have begun their calls.
      if (!server.hasJoinedStart && server.calls === 0) follow(server, leader);
    }
  } catch (error) {
    throw error instanceof LineFails ? doesNotFit(leader) : error;
  }
}

/** The error for initial states that no steps of their leader lead to. */
function doesNotFit({ name }: Server): FormatError {
  const problem = `these initial states do not fit that of their leader, ${name}`;
  return new FormatError(
    "initial",
    problem,
    "Take all initial states while the servers are idle, and log them first",
  );
}

/** The leader takes up its term, and appends the entries of that term which its initial log has. */
function resume(server: Server): void {
  server.hasJoinedStart = true;
  server.cluster.leaders++;
  server.take("Resume");
  const entries = server.cluster.start.logOf(server.name).slice(server.lastIndex);
  for (const entry of entries) server.take("Propose", commandOf(entry));
}

/**
 * Replicates to a follower the entries that it shares with the leader at the start, so that the
 * leader may count them.
 */
function follow(server: Server, leader: Server): void {
  server.hasJoinedStart = true;
  const log = server.cluster.start.logOf(server.name);
  const isShared = (index: number) => {
    const [own, other] = [log[index - 1] as Value, leader.entryAt(index)];
    return termOf(own) === termOf(other) && commandOf(own) === commandOf(other);
  };
  let shared = Math.min(log.length, leader.lastIndex);
  while (shared > 0 && !isShared(shared)) shared--;
  // An initial state may be read late, when the leader has stepped down.
  if (leader.role === "Leader" && server.term === leader.term) {
    const prevLogIndex = Math.min(shared, server.lastIndex);
    const leaderCommit = 0;
    const request = leader.take("SendEntries", server.id, prevLogIndex, shared, leaderCommit);
    hear(server, request, leader.id);
    while (server.lastIndex < shared) server.use("Take", request);
    leader.use("CountAck", server.take("Acknowledge", leader.id, shared));
  }
  // The server has initial entries that neither Start nor the leader has given it.
  if (server.lastIndex < log.length) throw doesNotFit(leader);
}
