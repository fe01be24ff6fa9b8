/** What a call did, in words. It reports only what the lines log. */
import { counted } from "../../../../src/support/counted.ts";
import { joined } from "../../../../src/support/text.ts";
import { describeValue } from "../../../../src/trace/shape.ts";
import { entriesText } from "../../../diagnosis/phrases.ts";
import type { Answered, Call, LoggedMessage, OtherMessage } from "../../../read/handlers/call.ts";
import type { CheckedCall } from "../../../search/calls/history.ts";
import { loggedLastIndex } from "../../../search/safe-raft/logs.ts";

/** A message in words, with its term. */
export function messageText(message: LoggedMessage): string {
  const { term, prevLogIndex, entries = [], matchIndex, lastIncludedIndex } = message;
  const inTerm = `(term ${term})`;
  switch (message.type) {
    case "PreVote":
      return "a pre-vote message";
    case "RequestVoteRequest":
      return `a RequestVote ${inTerm}`;
    case "RequestVoteResponse":
      if (message.voteGranted === undefined) return `a reply ${inTerm}`;
      return `${message.voteGranted ? "a vote" : "a vote rejection"} ${inTerm}`;
    case "AppendEntriesRequest":
      if (prevLogIndex === undefined)
        return `${entries.length > 0 ? counted(entries.length, "entry", "entries") : "a heartbeat"} ${inTerm}`;
      if (entries.length === 0) return `a heartbeat after index ${prevLogIndex} ${inTerm}`;
      return `${entriesText(prevLogIndex + 1, prevLogIndex + entries.length)} ${inTerm}`;
    case "AppendEntriesResponse":
      if (matchIndex !== undefined) return `an acknowledgement of index ${matchIndex} ${inTerm}`;
      if (message.success === undefined) return `a reply ${inTerm}`;
      return `${message.success ? "an acknowledgement" : "a rejection"} ${inTerm}`;
    case "InstallSnapshotRequest":
      return `${message.done === false ? "a part of " : ""}a snapshot${lastIncludedIndex === undefined ? "" : ` up to index ${lastIncludedIndex}`} ${inTerm}`;
  }
}

function otherText({ type }: OtherMessage): string {
  return type === "PreVote" ? "a pre-vote message" : `a message of the type ${describeValue(type)}`;
}

const MAX_LISTED_REQUESTS = 3;

/** Lists a few requests of clients. A large batch is only counted. */
function listOrCount(parts: readonly string[], verb: string): readonly string[] {
  return parts.length > MAX_LISTED_REQUESTS
    ? [`${verb} ${counted(parts.length, "request")}`]
    : parts;
}

/** One sentence without its full stop. Its parts are in the order in which a call does them. */
export function callText(checked: CheckedCall): string {
  const { call } = checked;
  const parts = [
    ...restartParts(checked),
    ...receivedParts(call),
    ...electionParts(checked),
    ...logParts(checked),
    ...sentParts(call),
  ];
  return `${call.server} ${joined(parts) || "logged its state"}`;
}

/** An older term, and the vote in it, can only come from the disk. */
function hasTermFromDisk({ call, lastLogged }: CheckedCall): boolean {
  const { currentTerm } = call.state;
  return call.isRestart && currentTerm !== undefined && currentTerm < (lastLogged.currentTerm ?? 0);
}

/** Whether its server has logged a vote in this term, and now logs none. */
export function forgetsVote({
  call,
  lastLogged,
}: Pick<CheckedCall, "call" | "lastLogged">): boolean {
  const term = lastLogged.currentTerm ?? 0;
  const { currentTerm = term, votedFor } = call.state;
  return currentTerm === term && votedFor === null && (lastLogged.votedFor ?? null) !== null;
}

function voteText({ server, state }: Call): string {
  return state.votedFor === server ? "itself" : `${state.votedFor}`;
}

/** The restart, and an older term that the server found on its disk. */
function restartParts(checked: CheckedCall): readonly string[] {
  const { call } = checked;
  if (!hasTermFromDisk(checked)) return call.isRestart ? ["restarted"] : [];
  const vote = call.state.votedFor ? ` with a vote for ${voteText(call)}` : "";
  return [`restarted in term ${call.state.currentTerm}${vote}`];
}

/** The message and the requests of clients that a call received. */
function receivedParts({ received, otherReceived: other, asked = [] }: Call): readonly string[] {
  const parts: string[] = [];
  if (received !== null) parts.push(`received ${messageText(received)} from ${received.from}`);
  if (other !== undefined)
    parts.push(
      `received ${otherText(other)}${other.from === undefined ? "" : ` from ${other.from}`}`,
    );
  const requests = asked.map(
    ({ id, command }) => `took the ${command === null ? "read" : "command"} ${describeValue(id)}`,
  );
  return [...parts, ...listOrCount(requests, "took")];
}

/**
 * The changes of the term, the vote and the role. `restartParts` has those that come from the disk.
 */
function electionParts(checked: CheckedCall): readonly string[] {
  const { call, lastLogged } = checked;
  const { currentTerm, votedFor, role } = call.state;
  const isFromDisk = hasTermFromDisk(checked);
  const parts: string[] = [];
  const isNewTerm = currentTerm !== undefined && currentTerm !== (lastLogged.currentTerm ?? 0);
  if (isNewTerm && !isFromDisk) parts.push(`moved to term ${currentTerm}`);
  // A vote is null if the server has not voted, and undefined if the lines do not show it.
  // A new term begins without a vote, so even a vote for the same server is new there.
  const voteBefore = isNewTerm ? null : (lastLogged.votedFor ?? null);
  const isNewVote = !isFromDisk && votedFor !== voteBefore;
  // In a new term, a leader that shows its old vote has probably not voted again.
  const keepsVoteAsLeader = votedFor === lastLogged.votedFor && role === "Leader";
  if (forgetsVote(checked)) parts.push("forgot its vote");
  else if (votedFor !== undefined && isNewVote)
    parts.push(keepsVoteAsLeader ? "kept its vote" : `voted for ${voteText(call)}`);
  if (role !== undefined && role !== (lastLogged.role ?? "Follower"))
    parts.push(`became ${role.toLowerCase()}`);
  else if (role === "Leader" && (isNewTerm || call.isRestart)) parts.push("stayed leader");
  return parts;
}

/** The changes of the log and of the indexes, and what was applied. */
function logParts({ call, lastLogged, lastIndex, kept }: CheckedCall): readonly string[] {
  const { state, applied = [] } = call;
  const parts: string[] = [];
  // `lastIndex` is the end of the log before the call. The first `kept` entries are unchanged.
  const end = loggedLastIndex(state) ?? lastIndex;
  if (kept < lastIndex) parts.push(`erased ${entriesText(kept + 1, lastIndex)}`);
  // Entries that came in a snapshot are not reported as written.
  const first = Math.max(kept, state.snapshotIndex ?? 0) + 1;
  if (first <= end) parts.push(`wrote ${entriesText(first, end)}`);
  for (const [peer, index] of state.role === "Leader" ? (state.matchIndex ?? []) : []) {
    const isNew = peer !== call.server && index !== (lastLogged.matchIndex?.get(peer) ?? 0);
    if (isNew) parts.push(`set matchIndex of ${peer} to ${index}`);
  }
  for (const name of ["commitIndex", "lastApplied", "snapshotIndex"] as const) {
    const index = state[name];
    if (index !== undefined && index !== (lastLogged[name] ?? 0))
      parts.push(`set ${name} to ${index}`);
  }
  if (applied.length > 0) parts.push(`applied ${counted(applied.length, "command")}`);
  return parts;
}

/** The sent messages and the answers to clients. Messages with the same text share one part. */
function sentParts({ sent, otherSent = [], answered = [] }: Call): readonly string[] {
  const receivers = new Map<string, Set<string>>();
  for (const message of [...sent, ...otherSent]) {
    const text = "isOther" in message ? otherText(message) : messageText(message);
    receivers.getOrInsertComputed(text, () => new Set<string>()).add(message.to ?? "all");
  }
  const parts = [...receivers].map(([text, all]) => `sent ${text} to ${[...all].join(", ")}`);
  const answerText = ({ id, index }: Answered) =>
    index === null
      ? `rejected ${describeValue(id)}`
      : `answered ${describeValue(id)} at index ${index}`;
  return [...parts, ...listOrCount(answered.map(answerText), "answered")];
}
