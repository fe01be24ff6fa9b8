/** What the server should have done in place of what it did. */
import { ACTION, ACTION_WORDS } from "../../src/protocol/index.ts";
import { counted, withArticle } from "../../src/trace/counted.ts";
import type { TraceAction } from "../../src/trace/format.ts";
import type { Divergence, Finding, Value } from "../judging/engine.ts";
import type { ServerState } from "../judging/plain-values.ts";
import {
  cut,
  entryText,
  fieldOf,
  firstDifference,
  isAlike,
  isByPeer,
  joined,
  list,
  quoteValue,
  without,
} from "./text.ts";

/** So much of a message's fields is told, and of so many messages. */
const MOST_FIELDS = 120;
const MOST_MESSAGES = 4;

/** Where an action that handles no message was not possible at all: what to wait for. */
const WHAT_TO_WAIT_FOR: Readonly<Partial<Record<TraceAction, string>>> = {
  Timeout:
    "It should not begin an election: a leader continues to lead until it sees a larger term.",
  BecomeLeader:
    "It should remain a candidate until more than half of all servers have voted for it in its term.",
  ClientRequest: "It should redirect the client to the leader: only a leader appends commands.",
  AppendNoOp:
    "It should append the empty entry only as leader, and once, at the start of its term.",
  SendAppendEntries:
    "It should send only as leader, only entries that its log holds, and from an index that it may still have to send.",
  AdvanceCommitIndex:
    "It should leave its commit index until an entry of its own term is on more than half of all servers.",
  Apply: "It should apply only entries that are committed, in the order of its log.",
  Restart: "It should restart with what it had persisted.",
  CompactLog: "It should compact only what it has applied, beyond its last snapshot.",
  SendInstallSnapshot: "It should send its snapshot only as leader, and once it has one.",
  ReadRequest: "It should take reads only as leader, once it has committed an entry of its term.",
  ConfirmLeadership: "It should ask only as leader, in a new round.",
  AnswerRead:
    "It should answer once a majority has confirmed that it leads, and it has applied up to the read's index.",
  ChangeConfiguration:
    "It should begin one change at a time, with both sets of voters together where more than one voter comes or goes.",
  SendTimeoutNow: "It should hand over only as leader, to another server.",
  StepDown: "It should step down only as leader.",
};

/** What the server should have done, in a sentence or two. */
export function expectedBehavior(divergence: Divergence, state: ServerState | null): string {
  const { kind, action, findings } = divergence;
  switch (kind) {
    case "notEnabled":
      return expectedForGuard(findings) ?? WHAT_TO_WAIT_FOR[action] ?? expectedForStep(action);
    case "mismatch": {
      const parts = findings.flatMap((finding) => instead(finding, state));
      return `It should ${joined(parts, "and")}.`;
    }
    case "violated":
      return "The step is one of Raft's by itself: what led there went wrong before, where the trace shows too little to tell.";
    case "notSent":
      return "It can only receive what a server sent before, under the id that the message was sent with.";
  }
}

function expectedForStep(action: TraceAction): string {
  const { receives } = ACTION[action];
  return receives === null
    ? `It should wait until the spec allows this step. ${ACTION_WORDS[action].sentence}`
    : `It should handle only ${withArticle(receives)} that was sent to it.`;
}

/** Of a guard that is not about whether to take the action, but how. */
function expectedForGuard(findings: readonly Finding[]): string | undefined {
  const [first] = findings;
  if (first === undefined) return undefined;
  switch (first.name) {
    case "NextIndexChoices": {
      const [low, high] = list(first.expected);
      const choices = low === high ? `${low}` : `${low} to ${high}`;
      return `It should have a nextIndex of ${choices} for that server, and not of ${JSON.stringify(first.actual)}.`;
    }
    case "AtMostOneChangeIsUnapplied":
    case "EveryChangeIsApplied":
      return "It should first apply the changes of the members that are committed.";
    case "to":
      return "It should leave to others what was sent to them.";
    case "type":
      return "It should handle a message in the action of its type.";
    default:
      return undefined;
  }
}

/** What a variable was before the event, where it is one value; undefined for any other. */
export function valueBefore(name: string, state: ServerState | null): Value | undefined {
  const value: unknown = Reflect.get(Object(state), name);
  return typeof value === "object" && value !== null ? undefined : (value as Value | undefined);
}

function instead(finding: Finding, state: ServerState | null): readonly string[] {
  const { name, expected, actual } = finding;
  if (name === "sent") return [expectedMessages(list(expected), list(actual))];
  if (name === "log") return [expectedLog(list(expected), list(actual))];
  const ofPeers = expectedForPeers(finding);
  if (ofPeers.length > 0) return ofPeers;
  const value = name === "votedFor" ? quoteValue(expected) : cut(JSON.stringify(expected), 80);
  const isAsBefore = expected === valueBefore(name, state);
  return [isAsBefore ? `leave ${name} at ${value}` : `set ${name} to ${value}`];
}

/** Of a variable that has a value for each peer, those that differ; none of any other. */
function expectedForPeers({ name, expected, actual }: Finding): readonly string[] {
  if (!isByPeer(name)) return [];
  const peersByValue = new Map<unknown, string[]>();
  for (const [peer, value] of Object.entries(Object(expected))) {
    if (value === Reflect.get(Object(actual), peer)) continue;
    peersByValue.set(value, [...(peersByValue.get(value) ?? []), peer]);
  }
  return [...peersByValue].map(
    ([value, peers]) => `have a ${name} of ${value} for ${joined(peers, "and")}`,
  );
}

/** The one field that differs where there is one message, else what is missing and what is too much. */
function expectedMessages(expected: readonly Value[], actual: readonly Value[]): string {
  const [one, other] = [expected[0], actual[0]];
  if (expected.length === 1 && actual.length === 1 && isAlike(["type", "to"], one, other)) {
    const fields = Object.entries(Object(one)).filter(
      ([name, value]) => JSON.stringify(Reflect.get(Object(other), name)) !== JSON.stringify(value),
    );
    return `send its ${fieldOf(one, "type")} with ${joined(fieldTexts(fields), "and")}`;
  }
  const missing = without(expected, actual).map((message) => `send ${messageText(message)}`);
  const extra = without(actual, expected).map((message) => `not send ${messageText(message)}`);
  const all = [...missing, ...extra];
  const more = all.length - MOST_MESSAGES;
  if (more <= 0) return joined(all, "and");
  return `${all.slice(0, MOST_MESSAGES).join(", ")}, and so on for ${counted(more, "more message")}`;
}

/** As many fields as a reader takes in, each of them whole; the first in any case. */
function fieldTexts(fields: readonly (readonly [string, unknown])[]): readonly string[] {
  const texts = fields.map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  const fits = texts.findIndex(
    (_, place) => place > 0 && texts.slice(0, place + 1).join(", ").length > MOST_FIELDS,
  );
  return fits < 0 ? texts : [...texts.slice(0, fits), "…"];
}

function messageText(message: Value): string {
  const { type, from: _, to, ...fields } = Object(message);
  return `${to} ${withArticle(type)} (${fieldTexts(Object.entries(fields)).join(", ")})`;
}

function expectedLog(expected: readonly Value[], actual: readonly Value[]): string {
  const place = firstDifference(expected, actual);
  if (place < 0) {
    return `have a log of ${counted(expected.length, "entry", "entries")} and not of ${actual.length}`;
  }
  const there = actual[place];
  const has = there === undefined ? "and not end before it" : `and not ${entryText(there)}`;
  return `have at index ${place + 1} of its log ${entryText(expected[place] ?? null)}, ${has}`;
}
