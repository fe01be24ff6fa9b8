/** Shows the events of a finding, in the form that reports and pictures take. */

import { counted } from "../../../src/support/counted.ts";
import { truncate } from "../../../src/support/text.ts";
import {
  TRACE_FORMAT,
  type TraceAction,
  type TraceEvent,
  type TraceMessage,
} from "../../../src/trace/format.ts";
import { messageData } from "../../diagnosis/call-json.ts";
import type { LoadedTrace } from "../../read/files/traces.ts";
import { partsOf } from "../../read/handlers/same-message.ts";
import type { At, MessageEvent, WireEvent, WireHeader } from "../../read/wire/format.ts";
import { OBLIGATIONS, type Observation } from "../../read/wire/observed.ts";
import { actionOf } from "../../violations/wire/checker.ts";
import { isPositiveReply } from "../../violations/wire/collect-replies.ts";
import { DISK_RULES } from "../../violations/wire/disks/rules.ts";
import type { Facts } from "../../violations/wire/facts.ts";
import type { WireFinding } from "../../violations/wire/findings.ts";
import type { WireRule } from "../../violations/wire/rule.ts";
import { ALL_WIRE_RULES } from "../../violations/wire/rules.ts";
import { CLIENT_HARMS } from "../../violations/wire/service-rules.ts";
import { messageText } from "./calls/call-text.ts";
import { baseExplanation, type Explanation } from "./explain.ts";
import { describeWrite } from "./write-text.ts";

/** Events in an order in which each receipt follows its send. */
export interface Picture {
  readonly loaded: LoadedTrace;
  readonly events: readonly WireEvent[];
}

const MAX_COMMAND_LENGTH = 60;

export const isMessage = (event: WireEvent): event is MessageEvent =>
  event.kind === "sent" || event.kind === "received";

/** The same for both ends of a message. */
export function keyOf({ message }: MessageEvent): string {
  return [message.type, message.from, message.to, message.term, ...partsOf(message)].join(" ");
}

/** The index that an event builds on; undefined if it names none. */
function indexBefore(event: WireEvent): number | undefined {
  if (event.kind === "applied") return event.index - 1;
  if (!isMessage(event)) return undefined;
  const { type, lastLogIndex, prevLogIndex } = event.message;
  if (type === "RequestVoteRequest") return lastLogIndex ?? 0;
  return type === "AppendEntriesRequest" ? (prevLogIndex ?? 0) : undefined;
}

/**
 * The snapshots that may have led to a failing event, and that its evidence lacks. Its server may
 * have received one since its other evidence, or one that covers the index which the event builds
 * on. It may also have sent one that ends there, which shows that it has compacted its log.
 */
export function snapshotsBefore(
  facts: Facts,
  failing: WireEvent,
  evidence: readonly WireEvent[],
): At[] {
  const { snapshots, tenures } = facts.server(failing.server);
  const index = indexBefore(failing) ?? Number.POSITIVE_INFINITY;
  const own = evidence.filter(({ server }) => server === failing.server);
  const last = snapshots.findLast(({ at }) => at < failing.at);
  const isLatest = own.length > 0 && own.every(({ at }) => at < (last?.at ?? 0));
  const received = last && (isLatest || last.index >= index) ? last : undefined;
  const commits = [...tenures.values()].flatMap((tenure) => tenure.commits);
  const sent = commits.findLast((it) => it.isSnapshot && it.index === index && it.at < failing.at);
  const found = (received ?? sent)?.at;
  return found === undefined || evidence.some(({ at }) => at === found) ? [] : [found];
}

/**
 * Keeps the order of each server, and moves a send before its receipt. It is a depth-first search
 * with a stack of its own, because a chain of causes may be long.
 */
function inCausalOrder(
  events: readonly WireEvent[],
  sendOf: (it: WireEvent) => WireEvent | undefined,
) {
  const previous = new Map<WireEvent, WireEvent | undefined>();
  const last = new Map<string, WireEvent>();
  for (const event of events) {
    previous.set(event, last.get(event.server));
    last.set(event.server, event);
  }
  const ordered: WireEvent[] = [];
  const begun = new Set<WireEvent>();
  for (const event of events) {
    const path = begun.has(event) ? [] : [event];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      begun.add(top);
      // A cause that is begun is either placed or on the path. So a cycle of events ends the search
      // too.
      const cause = [previous.get(top), sendOf(top)].find((it) => it && !begun.has(it));
      if (cause === undefined) ordered.push(path.pop() as WireEvent);
      else path.push(cause);
    }
  }
  return ordered;
}

/** What an event logs, in a sentence without its full stop. */
function eventText(event: WireEvent): string {
  const { server } = event;
  if (event.kind === "restarted") return `${server} restarted`;
  if (event.kind === "stored") return `${server} stored ${describeWrite(event.changes)}`;
  if (event.kind === "observed") return describeObservation(server, event.observation);
  if (event.kind === "other" && event.logEnd)
    return `${server} sent a pre-vote of term ${event.logEnd.term}, last entry ${event.logEnd.index}`;
  if (event.kind === "other") return `${server} logged another message`;
  if (event.kind === "applied") {
    const command = event.command ? `${truncate(event.command.json, MAX_COMMAND_LENGTH)} at ` : "";
    const number = event.number === event.index ? "" : `, which it numbers ${event.number}`;
    return `${server} applied ${command}index ${event.index}${number}`;
  }
  const { message } = event;
  const { lastLogIndex, lastLogTerm, leaderCommit, type } = message;
  const peer = event.kind === "sent" ? `to ${message.to}` : `from ${message.from}`;
  const index = lastLogIndex === undefined ? "" : ` ${lastLogIndex}`;
  const term = lastLogTerm === undefined ? "" : ` of term ${lastLogTerm}`;
  const end = index + term === "" ? ", no last entry" : `, last entry${index}${term}`;
  const log = type === "RequestVoteRequest" && end;
  const commit = leaderCommit !== undefined && `, commit index ${leaderCommit}`;
  return `${server} ${event.kind} ${messageText(message)} ${peer}${log || commit || ""}`;
}

function describeObservation(server: string, it: Observation): string {
  if (it.is === "failure") return `the test found that ${it.name} does not hold`;
  if (it.is === "retry") return `a client asked ${server} again to propose: ${it.id}`;
  if (it.is === "rejection") return `${server} rejected ${it.id}`;
  if (it.is === "unknown") return `${server} ended ${it.id} with an error`;
  if (it.is === "change") return `a client asked ${server} to ${it.kind} ${it.member}`;
  if (it.is === "request") return `a client asked ${server} to ${it.kind}: ${it.id}`;
  if (it.state === undefined) return `${server} acknowledged ${it.id}`;
  const last = it.state.length === 0 ? "" : `, the last of them ${it.state.at(-1)}`;
  return `${server} answered ${it.id} with ${counted(it.state.length, "command")}${last}`;
}

/**
 * The fields of a message that the program calls by other names than the format, with their values.
 */
function ownFieldsText(event: WireEvent, names: FieldNames): string {
  if (!isMessage(event)) return "";
  const values = Object.entries(event.message).flatMap(([field, value]) => {
    const isShown = Object.hasOwn(names, field) && /^(number|boolean)$/.test(typeof value);
    return isShown ? `${names[field]} ${value}` : [];
  });
  return values.length === 0 ? "" : `: ${values.join(", ")}`;
}

/**
 * A sentence with the program's names of fields. Words such as "term" are plain English, and stay.
 */
function withOwnNames(text: string, names: FieldNames): string {
  return text.replace(
    /\b[a-z]+[A-Z]\w+/g,
    (word) => (Object.hasOwn(names, word) ? names[word] : undefined) ?? word,
  );
}

/**
 * The term and the role that a server seems to have. A request that it receives says nothing of
 * them.
 */
function shownBy(event: WireEvent): TraceEvent["changed"] {
  if (event.kind === "restarted") return { role: "Follower" };
  if (!isMessage(event)) return {};
  const { type, term } = event.message;
  const isRequest = type.endsWith("Request");
  const role = type.startsWith("RequestVote") ? "Candidate" : "Leader";
  if (event.kind === "sent") return { currentTerm: term, role: isRequest ? role : "Follower" };
  // A positive reply goes to a candidate or a leader. It may be of an old term, so it shows no
  // term.
  return !isRequest && isPositiveReply(event.message) ? { role } : {};
}

/**
 * Converts events to steps, for diagrams. These steps are never checked. A pre-vote is drawn only if it
 * fails.
 *
 * @param remarks by event, what its text adds
 * @param observed the lines of clients that are drawn
 */
export function pictureOf(
  name: string,
  header: WireHeader,
  all: readonly WireEvent[],
  failing?: At,
  remarks?: ReadonlyMap<At, string>,
  observed: readonly WireEvent[] = [],
): Picture {
  const sends = new Map<string, WireEvent>();
  for (const event of all)
    if (event.kind === "sent") sends.getOrInsertComputed(keyOf(event), () => event);
  const sendOf = (it: WireEvent) => (it.kind === "received" ? sends.get(keyOf(it)) : undefined);
  const isDrawn = ({ kind, at }: WireEvent) =>
    kind === "observed" ? observed.some((it) => it.at === at) : kind !== "other" || at === failing;
  const events = inCausalOrder(all.filter(isDrawn), sendOf);
  const steps = events.map((event) => {
    const send = sendOf(event);
    const sent =
      event.kind === "sent" ? [{ ...messageData(event.message), id: `${event.at}` }] : [];
    const step = {
      server: event.server,
      seq: event.line,
      action: actionOf(event) ?? (event.kind === "observed" ? "ClientRequest" : "Timeout"),
      sent,
      changed: shownBy(event),
    };
    return (send ? { ...step, received: `${send.at}` } : step) as unknown as TraceEvent;
  });
  const servers = [...new Set([...header.servers, ...events.map(({ server }) => server)])];
  const implementation = { name: "by messages", version: "1" };
  const trace = {
    name,
    header: { format: TRACE_FORMAT, version: 1, servers, variables: [], implementation } as const,
    isWire: true as const,
    events: steps,
    summaries: events.map((it) => [eventText(it), remarks?.get(it.at)].filter(Boolean).join(": ")),
  };
  const locationOf = (position: number) => {
    const { file, line } = events[position] as WireEvent;
    return { file, line };
  };
  return { events, loaded: { trace, locationOf } };
}

/** A leader that is accused has decided something, besides sending a message. */
const DECISIONS: Readonly<Record<string, TraceAction>> = {
  IsMajority: "BecomeLeader",
  IsCommitted: "AdvanceCommitIndex",
  EntryIsOfThisTerm: "AdvanceCommitIndex",
};

/**
 * The divergence and the explanation of a finding, in the form that step traces have.
 *
 * @param drawn the events that the timeline shows, besides the one that breaks the rule
 */
export function explainFinding(
  finding: WireFinding,
  { events, loaded: whole }: Picture,
  drawn: ReadonlySet<At>,
  names: FieldNames,
) {
  const { rule, text } = finding;
  const position = events.findIndex(({ at }) => at === finding.at);
  const positionsOf = (all: ReadonlySet<At>) =>
    events.flatMap(({ at }, each) => (each !== position && all.has(at) ? each : []));
  const withCauses = (all: ReadonlySet<At>) => ({
    ...whole,
    trace: { ...whole.trace, causes: positionsOf(all) },
  });
  const step = whole.trace.events[position] as TraceEvent;
  const { section, sentence, instead, hint }: WireRule = ALL_WIRE_RULES[rule];
  const meaning = { section, sentence };
  const divergence = {
    server: step.server,
    seq: step.seq,
    action: DECISIONS[rule] ?? step.action,
    event: position,
    kind: "violated" as const,
    findings: [{ name: rule, expected: null, actual: null }],
    decisions: [],
  };
  const event = events[position] as WireEvent;
  const explanation: Explanation = {
    ...baseExplanation(withCauses(new Set(finding.evidence)), divergence, null, () => meaning),
    byMessages: true,
    ...(finding.subject !== undefined && { subject: finding.subject }),
    did: `${withOwnNames(text, names)}.`,
    because: [{ name: rule, holds: false, meaning, facts: null }],
    instead: withOwnNames(instead, names),
    hints: hint === undefined ? [] : [withOwnNames(hint, names)],
    event: eventText(event) + ownFieldsText(event, names),
    received:
      event.kind === "received" ? (messageData(event.message) as unknown as TraceMessage) : null,
    spec: locateRule(rule),
  };
  return { loaded: withCauses(drawn), divergence, explanation };
}

function locateRule(rule: string): string | null {
  if (OBLIGATIONS.some((name) => name === rule)) return null;
  if (rule in DISK_RULES) return `spec/extensions/PowerLoss.tla, ${rule}`;
  return `${rule in CLIENT_HARMS ? "spec/checker/ServiceHistory.tla" : "spec/checker/Wire.tla"}, ${rule}`;
}

/** By the format's name of a field: the program's. */
export type FieldNames = Readonly<Record<string, string>>;
