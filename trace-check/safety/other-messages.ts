/** A message of an unknown type, such as the reply to a ReadIndex request, may name a committed entry. */
import type { Call, LoggedMessage, OtherMessage } from "../handlers/call.ts";
import type { Wait } from "../reading/causal-order.ts";
import type { Cluster, Server } from "./cluster.ts";
import { hear } from "./receiving.ts";
import { sendCommittedEntry } from "./sending.ts";
import type { Message } from "./state.ts";

/** A message without its sender or receiver may be from or to any server. */
function serversAt(cluster: Cluster, name: string | undefined): readonly Server[] {
  return cluster.servers.filter((each) => each.name === (name ?? each.name));
}

function routeOf({ type }: OtherMessage, from: Server, to: Server) {
  return to.inbox.route(`other ${type}`, from.id, 0);
}

/** A pre-vote is the known type that claims nothing but a committed entry. */
function asLogged({ id, commit, commitTerm }: OtherMessage, from: Server, to: Server) {
  const ends = { from: from.name, to: to.name };
  return { type: "PreVote", ...ends, term: 0, id, commit, commitTerm } satisfies LoggedMessage;
}

/** Sends the committed entries that a line's messages of unknown types name. @throws LineFails */
export function sendOthers(s: Server, { otherSent }: Call): void {
  for (const other of otherSent ?? []) {
    if (!other.commit) continue;
    for (const to of serversAt(s.cluster, other.to)) {
      const commit = sendCommittedEntry(s, other, to.id);
      routeOf(other, s, to).add(asLogged(other, s, to), { message: null, commit });
    }
  }
}

/** The committed entry of the sent message that looks like this received one. */
function namedCommit(s: Server, other: OtherMessage): Message | undefined {
  for (const from of serversAt(s.cluster, other.from)) {
    const [sent] = routeOf(other, from, s).findCompatible(asLogged(other, from, s));
    if (sent?.commit) return sent.commit;
  }
  return undefined;
}

/** If no line has sent the message, it shows nothing. A server that relies on it then fails. */
export function receiveOther(s: Server, { otherReceived }: Call): void {
  const commit = otherReceived && namedCommit(s, otherReceived);
  if (commit) hear(s, commit, s.id);
}

/** A line that takes a commit from such a message comes after the line that sent it. */
export function waitOfOther(s: Server, { otherReceived: other }: Call): Wait | null {
  if (!other?.commit || other.commit <= s.commitIndex || namedCommit(s, other)) return null;
  return { server: other.from ?? null, waitPriority: s.term };
}
