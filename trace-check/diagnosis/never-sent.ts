/** Says why no line sends a message that a call has received. */

import type { LoggingMistake } from "../read/files/traces.ts";
import type { Call, LoggedMessage } from "../read/handlers/call.ts";
import type { CallChecker } from "../search/calls/checker.ts";
import { routeOf } from "../search/safe-raft/matching.ts";
import { messageData } from "./call-json.ts";
import { contrastLogged, hasSameFields } from "./phrases.ts";

const SENDERS = {
  PreVote: "the handlers of pre-votes",
  RequestVoteRequest: "the election timer's handler",
  RequestVoteResponse: "the handler of RequestVoteRequest",
  AppendEntriesRequest: "the handlers of the heartbeat timer and of clients' requests",
  AppendEntriesResponse: "the handler of AppendEntriesRequest",
  InstallSnapshotRequest: "the handler that sends snapshots",
} as const;

const LOG_UNCHANGED =
  "Log each message as it was sent, and as it came: before the handler changes it.";

/**
 * Explains why no line sends the message that a call received, and what should have been logged.
 */
export function neverSent(checker: CallChecker, call: Call): LoggingMistake {
  const received = call.received as LoggedMessage;
  const { from, to, type } = received;
  // The sender's calls that were read, and are not checked yet.
  const later = checker.waiting(from);
  if (later.length === 0 && checker.cluster.server(from).calls === 0) {
    const remedy = `Log the calls of every server. If each server writes a file of its own, give all files of a run the same "execution" in their headers, and check them together.`;
    return [`There is no call of ${from}.`, remedy];
  }
  const receivedData = messageData(received);
  const differing = (sent: typeof receivedData) =>
    Object.keys(receivedData).filter(
      (it) => it in sent && JSON.stringify(sent[it]) !== JSON.stringify(receivedData[it]),
    );
  // Of the messages of the same type, term and servers, the one that differs in the fewest fields.
  const [nearest] = [...checker.history.map((each) => each.call).reverse(), ...later]
    .flatMap((sender) => sender.sent.map((each) => ({ sender, sent: messageData(each) })))
    .filter(({ sent }) => hasSameFields(["type", "from", "to", "term"], sent, received))
    .sort((a, b) => differing(a.sent).length - differing(b.sent).length);
  // The history has only the last calls. The route shows whether any call has sent such a message.
  if (nearest === undefined && routeOf(checker.cluster, received).isEmpty) {
    const remedy = `Log ${SENDERS[type]} of ${from} too, with the messages that it sends.`;
    return [`No call of ${from} sends it.`, remedy];
  }
  const fields = differing(nearest?.sent ?? {});
  // No line can be named: none is kept, or a checked one differs in no field that both lines have.
  if (nearest === undefined || (fields.length === 0 && !later.includes(nearest.sender)))
    return [`${from} sent no message with these fields.`, LOG_UNCHANGED];
  const { sender, sent } = nearest;
  const where = sender.file === call.file ? `line ${sender.line}` : `${sender.file}:${sender.line}`;
  // The message is in a line that still waits, so the order of the lines is at fault.
  if (fields.length === 0) {
    const remedy = "Log each call before its messages leave, and do not lose the end of a file.";
    return [`${from} sends it on ${where}, which needs calls that come after this one.`, remedy];
  }
  const pairs = fields.map((name) =>
    contrastLogged(JSON.stringify(sent[name]), JSON.stringify(receivedData[name])).map(
      (value) => `${name} ${value}`,
    ),
  );
  const [asSent, asReceived] = [0, 1].map((end) => pairs.map((pair) => pair[end]).join(" and "));
  const facts = `${from} sent no such message. The nearest one, on ${where}, has ${asSent}. The one that ${to} received has ${asReceived}.`;
  return [facts, LOG_UNCHANGED];
}
