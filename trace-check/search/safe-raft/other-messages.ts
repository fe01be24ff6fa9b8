/**
 * A message of an unknown type, such as the reply to a ReadIndex request, may name a committed
 * entry.
 */

import type { Wait } from "../../read/files/causal-order.ts";
import { ANY_SERVER } from "../../read/files/causal-order.ts";
import type { Call, LoggedMessage, OtherMessage } from "../../read/handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import type { Message } from "./state.ts";

/** The term of such a message is not compared, because its meaning is unknown. */
const NO_TERM = 0;

/** A message without its sender or receiver may be from or to any server. */
export function serversAt(cluster: Cluster, name: string | undefined): readonly Server[] {
  return cluster.servers.filter((each) => each.name === (name ?? each.name));
}

export function routeOfOther({ type }: OtherMessage, from: Server, to: Server) {
  return to.inbox.route(`other ${type}`, from.id, NO_TERM);
}

/**
 * A message of an unknown type in the form that a route takes. A pre-vote is the known type that
 * claims nothing but a committed entry.
 */
export function asLogged({ id, commit, commitTerm }: OtherMessage, from: Server, to: Server) {
  const ends = { from: from.name, to: to.name };
  return {
    type: "PreVote",
    ...ends,
    term: NO_TERM,
    id,
    commit,
    commitTerm,
  } satisfies LoggedMessage;
}

/** The committed entry of the sent message that looks like this received one. */
export function namedCommit(server: Server, other: OtherMessage): Message | undefined {
  for (const from of serversAt(server.cluster, other.from)) {
    const [sent] = routeOfOther(other, from, server).findCompatible(asLogged(other, from, server));
    if (sent?.commit) return sent.commit;
  }
  return undefined;
}

/** A line that takes a commit from such a message comes after the line that sent it. */
export function waitOfOther(server: Server, { otherReceived: other }: Call): Wait | null {
  if (!other?.commit || other.commit <= server.commitIndex || namedCommit(server, other))
    return null;
  return { server: other.from ?? ANY_SERVER, waitPriority: server.term };
}
