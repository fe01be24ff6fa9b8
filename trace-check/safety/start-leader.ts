/**
 * A trace may begin while a server already leads. The constant Start has only the entries that are
 * committed or of earlier terms. Steps add the rest: the leader resumes and appends its entries,
 * and each follower acknowledges those that it has.
 */
import type { Value } from "../../src/tla/engine/values.ts";
import { FormatError } from "../../src/trace/error.ts";
import type { Cluster, Server } from "./cluster.ts";
import { LineFails } from "./faults.ts";
import { hear } from "./receiving.ts";
import { commandOf, termOf } from "./state.ts";

/** Takes those steps for the initial states that are new. @throws FormatError */
export function continueLeadership(cluster: Cluster): void {
  const { start } = cluster;
  if (start.leader === null) return;
  const leader = cluster.server(start.leader);
  try {
    if (!leader.hasJoinedStart) resume(leader);
    for (const { server } of start.calls) {
      const s = cluster.server(server);
      if (!s.hasJoinedStart && s.calls === 0) follow(s, leader);
    }
  } catch (error) {
    throw error instanceof LineFails ? doesNotFit(leader) : error;
  }
}

function doesNotFit({ name }: Server): FormatError {
  const problem = `these initial states do not fit that of their leader, ${name}`;
  return new FormatError(
    "initial",
    problem,
    "Take all initial states while the servers are idle, and log them first",
  );
}

function resume(s: Server): void {
  s.hasJoinedStart = true;
  s.cluster.leaders++;
  s.take("Resume");
  const entries = s.cluster.start.logOf(s.name).slice(s.lastIndex);
  for (const entry of entries) s.take("Propose", commandOf(entry));
}

function follow(s: Server, leader: Server): void {
  s.hasJoinedStart = true;
  const log = s.cluster.start.logOf(s.name);
  const isShared = (index: number) => {
    const [own, other] = [log[index - 1] as Value, leader.entryAt(index)];
    return termOf(own) === termOf(other) && commandOf(own) === commandOf(other);
  };
  let shared = Math.min(log.length, leader.lastIndex);
  while (shared > 0 && !isShared(shared)) shared--;
  if (leader.role === "Leader" && s.term === leader.term) {
    const request = leader.take("SendEntries", s.id, Math.min(shared, s.lastIndex), shared, 0);
    hear(s, request, leader.id);
    while (s.lastIndex < shared) s.use("Take", request);
    leader.use("CountAck", s.take("Acknowledge", leader.id, shared));
  }
  if (s.lastIndex < log.length) throw doesNotFit(leader);
}
