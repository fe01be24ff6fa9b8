/** Phase 2: finds the received message in the spec, and hands it to the server. */
import type { Call, LoggedMessage } from "../../../read/handlers/call.ts";
import type { Cluster, Server } from "../cluster.ts";
import { LineFails, mismatch } from "../faults.ts";
import { hear } from "../hearing.ts";
import type { Sent } from "../inbox.ts";
import {
  firstMismatch,
  isAckWithoutIndex,
  isUnloggedBallot,
  sentAs,
  unloggedAck,
} from "../matching.ts";
import { namedCommit } from "../other-messages.ts";
import { grantedVoteOf, sendAck, voteRequestOf } from "../past-terms.ts";
import type { Message } from "../state.ts";

/**
 * Takes the steps that the line's message enables at once. If its term is later than the server's,
 * it waits until a later phase enters that term.
 *
 * @returns the message in the spec; null if there is none, or if it claims nothing
 * @throws LineFails if nobody sent it to this server
 */
export function receive(server: Server, call: Call, found: Sent | undefined): Message | null {
  const request = call.received && receiveKnown(server, call, call.received, found);
  receiveOther(server, call);
  return request;
}

/** Receives a message of a type that Raft has. */
function receiveKnown(
  server: Server,
  call: Call,
  logged: LoggedMessage,
  found: Sent | undefined,
): Message | null {
  if (logged.to !== server.name)
    mismatch({ name: "received", part: "to", expected: server.name, actual: logged.to });
  const { cluster } = server;
  const sender = cluster.server(logged.from);
  const { message, commit, isInexact } =
    found ?? sentAs(cluster, logged) ?? sendUnlogged(cluster, logged);
  if (isInexact && message !== null) cluster.spec.noteReceipt(message);
  // The committed entry that a message names counts even if the message itself claims nothing.
  if (commit !== null) hear(server, commit, sender.id);
  if (message === null) return null;
  // The line's matchIndex will show which of several equal-looking replies this was.
  if (
    isAckWithoutIndex(logged) &&
    message.term === server.term &&
    call.state.matchIndex?.has(logged.from)
  ) {
    // It is not counted yet. `countAcksWithoutIndex` does that in phase 5.
    const known = server.heard.acksWithoutIndex.get(sender.id);
    if (known === undefined || message.index > known.index)
      server.heard.acksWithoutIndex.set(sender.id, message);
  } else hear(server, message, sender.id);
  return message;
}

/**
 * Sends a vote, a request for one or an acknowledgement that only its receiver has logged. The spec
 * must allow its sender that step.
 *
 * @throws LineFails for any other message
 */
function sendUnlogged(cluster: Cluster, logged: LoggedMessage): Sent {
  if (isUnloggedBallot(cluster, logged)) {
    const send = logged.type === "RequestVoteRequest" ? voteRequestOf : grantedVoteOf;
    const message = send(cluster.server(logged.from), cluster.server(logged.to), logged.term);
    if (message !== undefined && !firstMismatch(cluster, logged, message))
      return { message, commit: null, isInexact: true };
  }
  const index = unloggedAck(cluster, logged);
  if (index === null) throw new LineFails({ kind: "notSent" });
  return {
    message: sendAck(cluster.server(logged.from), logged, index),
    commit: null,
    isInexact: true,
  };
}

/**
 * Receives a message of an unknown type. If no line has sent it, it shows nothing, and a server
 * that relies on it fails.
 */
function receiveOther(server: Server, { otherReceived }: Call): void {
  const commit = otherReceived && namedCommit(server, otherReceived);
  if (commit) hear(server, commit, server.id);
}
