/** Describes events and messages in plain words. */

import { counted } from "../../../src/support/counted.ts";
import { joined, truncate } from "../../../src/support/text.ts";
import type { TraceEntry, TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import { ACTION, messageNoun } from "../../../src/trace/protocol/index.ts";
import { entriesText } from "../../diagnosis/phrases.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { oneLine } from "./text.ts";

/** A longer description of an event is truncated. */
const MAX_TEXT_LENGTH = 160;

/** What the event did, in one sentence without its full stop. @param received if it was sent */
export function summarizeEvent(event: TraceEvent, received: TraceMessage | undefined): string {
  const { server, action, index, command, changed = {}, sent = [] } = event;
  const { currentTerm } = changed;
  const message = received
    ? `${received.from}'s ${messageNoun(received)}`
    : "a message that nobody sent";
  const adopted = currentTerm === undefined ? "" : `, and went on to term ${currentTerm}`;
  // The variable may get a different value than the event's index.
  const upTo = (name: "commitIndex" | "lastApplied" | "snapshotIndex") =>
    `up to index ${index}${(changed[name] ?? index) === index ? "" : `, and set ${name} to ${changed[name]}`}`;
  const texts: Partial<Record<TraceEvent["action"], () => string>> = {
    Timeout: () =>
      `began an election${currentTerm === undefined ? "" : ` for term ${currentTerm}`}`,
    HandleRequestVoteRequest: () => answerText(event, "RequestVoteResponse", received, message),
    HandleTimeoutNow: () => `took up ${message}`,
    BecomeLeader: () => "became leader",
    ClientRequest: () => `took the command ${oneLine(command ?? "")}${logText(event, received)}`,
    AppendNoOp: () => `appended an empty entry${logText(event, received)}`,
    HandleAppendEntriesRequest: () =>
      answerText(event, "AppendEntriesResponse", received, message) +
      logText(event, received) +
      adopted,
    AdvanceCommitIndex: () => `committed ${upTo("commitIndex")}`,
    Apply: () => `applied ${upTo("lastApplied")}`,
    Restart: () => `came back after a crash${recoveredText(event)}`,
    CompactLog: () => `compacted its log ${upTo("snapshotIndex")}`,
    HandleInstallSnapshotRequest: () => `took in ${message}${adopted}`,
    ReadRequest: () => `took a read at index ${index}`,
    AnswerRead: () => `answered a read at index ${index}`,
    ChangeConfiguration: () => `changed the members${membersText(event)}`,
    StepDown: () => "stepped down",
  };
  const sends = sent.map((each) => `${each.to} ${messageNoun(each)}`).join(", ");
  // An action without a text above is described by what it receives, or else by what it sends.
  const other = sends === "" ? `took the step ${action}` : `sent ${sends}`;
  return `${server} ${texts[action]?.() ?? (ACTION[action].receives ? `heard ${message}${adopted}` : other)}`;
}

/**
 * Describes the reply to the requester. If there is none, it describes a reply to another server.
 */
function answerText(
  { sent = [] }: TraceEvent,
  type: string,
  received: TraceMessage | undefined,
  request: string,
): string {
  const answers = sent.filter((message) => message.type === type);
  const answer = answers.find(({ to }) => to === received?.from) ?? answers[0];
  if (answer && received && answer.to !== received.from)
    return `sent ${answer.to}, and not ${received.from}, its ${messageNoun(answer)}, to ${request}`;
  if (answer?.type === "RequestVoteResponse")
    return `${answer.voteGranted ? "granted" : "did not grant"} ${answer.to} its vote in term ${answer.term}`;
  if (answer?.type === "AppendEntriesResponse")
    return answer.success
      ? `acknowledged index ${answer.matchIndex} to ${request}`
      : `rejected ${request}`;
  if (type === "AppendEntriesResponse") return `did not answer ${request}`;
  return `gave ${received?.from ?? "the candidate"} no answer to its RequestVote`;
}

/** Describes how a leader's new entry, or the entries of a request, changed the log. */
function logText({ action, command, changed }: TraceEvent, received?: TraceMessage): string {
  if (changed?.log === undefined) return "";
  const [from, entries] = changed.log;
  if (entries.length === 0) return `, and cut its log before index ${from}`;
  const which = `${entriesText(from, from + entries.length - 1)} of its log`;
  // What the log should have from `from` on: the leader's own new entry, or those of the request.
  let incoming: readonly TraceEntry[] = [{ term: entries[0]?.term ?? 0, command: command ?? null }];
  if (received?.type === "AppendEntriesRequest" && from > received.prevLogIndex)
    incoming = received.entries.slice(from - 1 - received.prevLogIndex);
  else if (action === "HandleAppendEntriesRequest") return `, and wrote ${which}`;
  // Three cases remain: the log has other entries than came in, all of them, or only the first
  // ones.
  if (!entries.every((entry, position) => isSameEntry(entry, incoming[position])))
    return `, and wrote ${which}, not as ${entries.length === 1 ? "it" : "they"} came`;
  return entries.length === incoming.length
    ? `, now ${which}`
    : `, and wrote no more than ${which}`;
}

/** Whether two entries have the same term and command. */
export function isSameEntry(entry: TraceEntry, other: TraceEntry | undefined): boolean {
  return entry.term === other?.term && entry.command === other.command;
}

/** The configuration of an event, as the end of a sentence. Empty if it has none. */
function membersText({ configuration }: TraceEvent): string {
  const { voters = [], newVoters = [], learners = [] } = configuration ?? {};
  const some = (words: string, all: readonly string[]) =>
    all.length > 0 ? words + all.join(", ") : "";
  return (
    some(" to the voters ", voters) +
    some(" together with ", newVoters) +
    some(", and the learners ", learners)
  );
}

/** What a restart found on disk, as the end of a sentence. Empty if the event shows nothing. */
function recoveredText({ changed: { currentTerm, votedFor, log } = {} }: TraceEvent): string {
  const parts = [
    currentTerm !== undefined && `term ${currentTerm}`,
    votedFor !== undefined && (votedFor === null ? "no vote" : `a vote for ${votedFor}`),
    log && `a log of ${counted(log[0] - 1 + log[1].length, "entry", "entries")}`,
  ].filter((part) => typeof part === "string");
  return parts.length === 0 ? "" : ` with ${joined(parts)}`;
}

/** Describes the event or call at a position. */
export function summaryAt({ events, summaries }: TraceToCheck, position: number): string {
  return (
    summaries?.[position] ??
    summarizeEvent(events[position] as TraceEvent, receivedBy(events, position))
  );
}

/** The message that the event at a position receives. Undefined if no earlier event sent its id. */
export function receivedBy(
  events: readonly TraceEvent[],
  position: number,
): TraceMessage | undefined {
  const id = events[position]?.received;
  for (let before = position - 1; id !== undefined && before >= 0; before--) {
    const found = events[before]?.sent?.find((message) => message.id === id);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** An event as one line: the server, the action, its messages and its changes. */
export function describeEvent(event: TraceEvent, received = event.received ?? null): string {
  const { server, seq, action, command, index, sent = [], changed = {} } = event;
  const changes = Object.entries(changed).map(
    ([name, value]) => `${name} ${JSON.stringify(value)}`,
  );
  const parts = [
    `${server} #${seq} ${action}`,
    JSON.stringify(command),
    index !== undefined && `index ${index}`,
    received && `receives ${received}`,
    sent.length > 0 && `sends ${sent.map(({ type, to }) => `${type} to ${to}`).join(", ")}`,
    changes.length > 0 && `changes ${changes.join(", ")}`,
  ];
  return truncate(parts.filter(Boolean).join("  "), MAX_TEXT_LENGTH);
}
