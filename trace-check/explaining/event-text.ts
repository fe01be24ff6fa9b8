/** What an event did, and what a message says, as a colleague would tell it. */
import { ACTION, messageNoun } from "../../src/protocol/index.ts";
import { counted } from "../../src/trace/counted.ts";
import type {
  TraceConfiguration,
  TraceEntry,
  TraceEvent,
  TraceLogChange,
  TraceMessage,
} from "../../src/trace/format.ts";
import type { TraceToCheck } from "../reading/traces.ts";
import { cut, joined, oneLine } from "./text.ts";

/** A description of an event is cut to so many characters. */
const MOST_TEXT = 160;

function membersText(configuration: TraceConfiguration | undefined): string {
  if (configuration === undefined) return "";
  const { voters, newVoters, learners } = configuration;
  const together = newVoters.length === 0 ? "" : ` together with ${newVoters.join(", ")}`;
  const learning = learners.length === 0 ? "" : `, and the learners ${learners.join(", ")}`;
  return ` to the voters ${voters.join(", ")}${together}${learning}`;
}

/**
 * What the event did, in one sentence without its full stop.
 *
 * @param received the message that it received; undefined where it received none, or one that was
 * never sent
 */
export function summarizeEvent(event: TraceEvent, received: TraceMessage | undefined): string {
  const { server: who, changed = {} } = event;
  switch (event.action) {
    case "Timeout":
      return `${who} began an election${changed.currentTerm === undefined ? "" : ` for term ${changed.currentTerm}`}`;
    case "HandleRequestVoteRequest":
      return `${who} ${voteText(event, received)}`;
    case "HandleTimeoutNow":
      return `${who} took up ${receivedText(received)}`;
    case "BecomeLeader":
      return `${who} became leader`;
    case "ClientRequest":
      return `${who} took the command ${oneLine(event.command ?? "")}${ownEntryText(changed.log, event.command ?? null)}`;
    case "AppendNoOp":
      return `${who} appended an empty entry${ownEntryText(changed.log, null)}`;
    case "HandleAppendEntriesRequest":
      return `${who} ${answerText(event, received)}${takenText(changed.log, received)}${adoptedText(event)}`;
    case "AdvanceCommitIndex":
      return `${who} committed up to index ${event.index}${reachedText("commitIndex", event)}`;
    case "Apply":
      return `${who} applied up to index ${event.index}${reachedText("lastApplied", event)}`;
    case "Restart":
      return `${who} came back after a crash${recoveredText(event)}`;
    case "CompactLog":
      return `${who} compacted its log up to index ${event.index}${reachedText("snapshotIndex", event)}`;
    case "HandleInstallSnapshotRequest":
      return `${who} took in ${receivedText(received)}${adoptedText(event)}`;
    case "ReadRequest":
      return `${who} took a read at index ${event.index}`;
    case "AnswerRead":
      return `${who} answered a read at index ${event.index}`;
    case "ChangeConfiguration":
      return `${who} changed the members${membersText(event.configuration)}`;
    case "StepDown":
      return `${who} stepped down`;
    default: {
      if (ACTION[event.action].receives !== null) {
        return `${who} heard ${receivedText(received)}${adoptedText(event)}`;
      }
      const sent = (event.sent ?? []).map((message) => `${message.to} ${messageNoun(message)}`);
      return sent.length === 0
        ? `${who} took the step ${event.action}`
        : `${who} sent ${sent.join(", ")}`;
    }
  }
}

function voteText(event: TraceEvent, received: TraceMessage | undefined): string {
  const answer = answerIn(event, "RequestVoteResponse", received);
  const candidate = received?.from ?? answer?.to ?? "the candidate";
  if (answer?.type !== "RequestVoteResponse")
    return `gave ${candidate} no answer to its request for a vote`;
  if (answer.to !== candidate) return wrongAnswerText(answer, received);
  return answer.voteGranted
    ? `granted ${candidate} its vote in term ${answer.term}`
    : `refused ${candidate} its vote in term ${answer.term}`;
}

function answerText(event: TraceEvent, received: TraceMessage | undefined): string {
  const answer = answerIn(event, "AppendEntriesResponse", received);
  const what = receivedText(received);
  if (answer?.type !== "AppendEntriesResponse") return `did not answer ${what}`;
  if (received !== undefined && answer.to !== received.from) {
    return wrongAnswerText(answer, received);
  }
  return answer.success ? `acknowledged index ${answer.matchIndex} to ${what}` : `refused ${what}`;
}

/** The answer to who has asked; where there is none, the one to somebody else. */
function answerIn(
  { sent = [] }: TraceEvent,
  type: TraceMessage["type"],
  received: TraceMessage | undefined,
): TraceMessage | undefined {
  const answers = sent.filter((message) => message.type === type);
  return answers.find(({ to }) => to === received?.from) ?? answers[0];
}

function wrongAnswerText(answer: TraceMessage, received: TraceMessage | undefined): string {
  return `sent ${answer.to}, and not ${received?.from}, its ${messageNoun(answer)}, to ${receivedText(received)}`;
}

function receivedText(received: TraceMessage | undefined): string {
  if (received === undefined) return "a message that nobody sent";
  return `${received.from}'s ${messageNoun(received)}`;
}

/** What became of a command, or of the empty entry, in the log of the leader that takes it. */
function ownEntryText(change: TraceLogChange | undefined, command: string | null): string {
  const [only, ...rest] = change?.[1] ?? [];
  const isTaken = only?.command === command && rest.length === 0;
  return logText(change, isTaken ? "as it came" : "otherwise");
}

/** What became of the entries of a message. */
function takenText(change: TraceLogChange | undefined, received: TraceMessage | undefined): string {
  const isUnknown = received?.type !== "AppendEntriesRequest" || change === undefined;
  if (isUnknown || change[0] <= received.prevLogIndex) return logText(change, "unknown");
  const brought = received.entries.slice(change[0] - 1 - received.prevLogIndex);
  const isAsCame = change[1].every((entry, place) => isSameEntry(entry, brought[place]));
  if (!isAsCame) return logText(change, "otherwise");
  return logText(change, change[1].length === brought.length ? "as it came" : "in part");
}

/** Whether two entries have the same term and command. */
export function isSameEntry(entry: TraceEntry, other: TraceEntry | undefined): boolean {
  return entry.term === other?.term && entry.command === other.command;
}

/** How what was written to a log is to what came; unknown where it begins before that. */
type Taken = "as it came" | "in part" | "otherwise" | "unknown";

function logText(change: TraceLogChange | undefined, taken: Taken): string {
  if (change === undefined) return "";
  const [from, entries] = change;
  if (entries.length === 0) return `, and cut its log before index ${from}`;
  const isOne = entries.length === 1;
  const which = isOne ? `entry ${from}` : `entries ${from} to ${from + entries.length - 1}`;
  switch (taken) {
    case "as it came":
      return `, now ${which} of its log`;
    case "in part":
      return `, and wrote no more than ${which} of its log`;
    case "otherwise":
      return `, and wrote ${which} of its log, not as ${isOne ? "it" : "they"} came`;
    case "unknown":
      return `, and wrote ${which} of its log`;
  }
}

/** Where the variable went elsewhere than the event is about. */
function reachedText(
  name: "commitIndex" | "lastApplied" | "snapshotIndex",
  { index, changed }: TraceEvent,
): string {
  const reached = changed?.[name];
  return reached === undefined || reached === index ? "" : `, and set ${name} to ${reached}`;
}

function adoptedText({ changed }: TraceEvent): string {
  return changed?.currentTerm === undefined ? "" : `, and went on to term ${changed.currentTerm}`;
}

function recoveredText({ changed = {} }: TraceEvent): string {
  const parts = [
    ...(changed.currentTerm === undefined ? [] : [`term ${changed.currentTerm}`]),
    ...(changed.votedFor === undefined
      ? []
      : [changed.votedFor === null ? "no vote" : `a vote for ${changed.votedFor}`]),
    ...(changed.log === undefined
      ? []
      : [`a log of ${counted(changed.log[0] - 1 + changed.log[1].length, "entry", "entries")}`]),
  ];
  return parts.length === 0 ? "" : ` with ${joined(parts, "and")}`;
}

/** What the event or the call at a place did. */
export function summaryAt({ events, summaries }: TraceToCheck, place: number): string {
  return (
    summaries?.[place] ?? summarizeEvent(events[place] as TraceEvent, receivedBy(events, place))
  );
}

/** The message that the event at a place receives, where one was sent before under that id. */
export function receivedBy(events: readonly TraceEvent[], place: number): TraceMessage | undefined {
  const id = events[place]?.received;
  if (id === undefined) return undefined;
  for (let before = place - 1; before >= 0; before--) {
    const found = events[before]?.sent?.find((message) => message.id === id);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** An event as one line: who did what to which, and what changed. */
export function describeEvent(event: TraceEvent, received = event.received ?? null): string {
  const parts = [`${event.server} #${event.seq} ${event.action}`];
  if (event.command !== undefined) parts.push(JSON.stringify(event.command));
  if (event.index !== undefined) parts.push(`index ${event.index}`);
  if (received !== null) parts.push(`receives ${received}`);
  const sent = event.sent ?? [];
  if (sent.length > 0) {
    parts.push(`sends ${sent.map((message) => `${message.type} to ${message.to}`).join(", ")}`);
  }
  const changed = Object.entries(event.changed ?? {});
  if (changed.length > 0) {
    parts.push(
      `changes ${changed.map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(", ")}`,
    );
  }
  return cut(parts.join("  "), MOST_TEXT);
}
