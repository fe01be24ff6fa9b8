/** Describes what the server should have done. */

import { counted, withArticle } from "../../../src/support/counted.ts";
import { joined, truncate } from "../../../src/support/text.ts";
import type { TraceAction } from "../../../src/trace/format.ts";
import { ACTION, ACTION_WORDS, fileOfModule } from "../../../src/trace/protocol/index.ts";
import { hasSameFields } from "../../diagnosis/phrases.ts";
import { fieldsOf } from "../../read/files/fields.ts";
import type { Divergence, Finding, Value } from "../../search/steps/engine.ts";
import { list, recordOf, type ServerState } from "../../search/steps/plain-values.ts";
import { EXPLAINED_RULES } from "./rules/index.ts";
import {
  differingFields,
  entryText,
  firstDifference,
  isByPeer,
  quoteValue,
  without,
} from "./text.ts";

/** At most this many characters of a message's fields are shown, and this many messages. */
const MAX_FIELDS_LENGTH = 120;
const MAX_MESSAGES = 4;
const MAX_VALUE_LENGTH = 80;

/** Advice for an action that handles no message and was not enabled. */
const WHAT_TO_WAIT_FOR: Readonly<Partial<Record<TraceAction, string>>> = {
  Timeout:
    "It should not begin an election: a leader continues to lead until it sees a larger term.",
  BecomeLeader:
    "It should remain a candidate until a majority of the voters has voted for it in its term.",
  ClientRequest: "It should redirect the client to the leader: only a leader appends commands.",
  AppendNoOp:
    "It should append the empty entry only as leader, and once, at the start of its term.",
  SendAppendEntries:
    "It should send only as leader, only entries that its log holds, and from an index that it may still have to send.",
  AdvanceCommitIndex:
    "It should not raise commitIndex until an entry of its own term is on a majority of the voters.",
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
export function expectedBehavior(
  { kind, action, findings }: Divergence,
  state: ServerState | null,
): string {
  if (kind === "violated")
    return "Raft allows this step by itself. Something went wrong earlier, and the trace logs too little to show where.";
  if (kind === "notSent")
    return "The trace should show each message as sent before it is received, with the same id in both lines.";
  if (kind === "mismatch")
    return [
      `It should ${joined(findings.flatMap((it) => instead(it, state)))}.`,
      ...findings.flatMap((it) => locateLackingFields(it, action)),
    ].join(" ");
  // The action was not enabled. The advice is about the first guard that is false.
  const { name = "", expected, actual } = findings[0] ?? {};
  if (name === "NextIndexChoices")
    return `It should have a nextIndex of ${[...new Set(list(expected))].join(" to ")} for that server, and not of ${JSON.stringify(actual)}.`;
  const { receives } = ACTION[action];
  const general = receives
    ? `It should handle only ${withArticle(receives)} that was sent to it.`
    : `It should wait until the spec allows this step. ${ACTION_WORDS[action].sentence}`;
  return EXPLAINED_RULES.get(name)?.instead ?? WHAT_TO_WAIT_FOR[action] ?? general;
}

/** What the server should do about one differing variable, as the words after "It should". */
function instead(
  { name, expected, actual }: Finding,
  state: ServerState | null,
): string | string[] {
  if (name === "sent") return expectedMessages(list(expected), list(actual));
  if (name === "log") return expectedLog(list(expected), list(actual));
  const peers = isByPeer(name) ? differingFields(expected, actual) : [];
  // Peers with the same expected value share one phrase.
  const having = (index: Value) =>
    joined(peers.flatMap(([peer, own]) => (own === index ? peer : [])));
  if (peers.length > 0)
    return [
      ...new Set(peers.map(([, index]) => `have a ${name} of ${index} for ${having(index)}`)),
    ];
  const value =
    name === "votedFor"
      ? quoteValue(expected)
      : truncate(JSON.stringify(expected), MAX_VALUE_LENGTH);
  return expected === fieldsOf(state)[name]
    ? `leave ${name} at ${value}`
    : `set ${name} to ${value}`;
}

/**
 * For a single message, names the fields that differ. Otherwise lists the missing and the extra
 * messages.
 */
function expectedMessages(expected: readonly Value[], actual: readonly Value[]): string {
  const one = expected[0] ?? null;
  const other = actual[0] ?? null;
  if (isOneMessage(expected, actual)) {
    const [differing, surplus] = [differingFields(one, other), listSurplusFields(one, other)];
    const parts = [
      ...(differing.length > 0 ? [`with ${joined(fieldTexts(differing))}`] : []),
      ...(surplus.length > 0 ? [`without ${joined(surplus)}`] : []),
    ];
    return `send its ${recordOf(one).type} ${parts.join(", and ")}`;
  }
  const sending = (verb: string) => (message: Value) => {
    const { type, from: _, to, ...fields } = recordOf(message);
    return `${verb} ${to} ${withArticle(String(type))} (${fieldTexts(Object.entries(fields)).join(", ")})`;
  };
  const missing = without(expected, actual).map(sending("send"));
  const extra = without(actual, expected).map(sending("not send"));
  const all = [...missing, ...extra];
  const more = all.length - MAX_MESSAGES;
  if (more <= 0) return joined(all);
  return `${all.slice(0, MAX_MESSAGES).join(", ")}, and so on for ${counted(more, "more message")}`;
}

function isOneMessage(expected: readonly Value[], actual: readonly Value[]): boolean {
  if (expected.length !== 1 || actual.length !== 1) return false;
  return hasSameFields(["type", "to"], expected[0] ?? null, actual[0] ?? null);
}

/** The fields that only the trace has. If one message is a rejection, the other's are no news. */
function listSurplusFields(expected: Value, actual: Value): string[] {
  const [ofSpec, ofTrace] = [recordOf(expected), recordOf(actual)];
  if (ofSpec.success !== ofTrace.success) return [];
  return Object.keys(ofTrace).filter((name) => !(name in ofSpec));
}

/** A trace has only declared fields. So an action that sends a message without one is wrong itself. */
function locateLackingFields({ name, expected, actual }: Finding, action: TraceAction): string[] {
  if (name !== "sent") return [];
  const fields = list(expected).flatMap((ofSpec) =>
    list(actual)
      .filter((ofTrace) => hasSameFields(["type", "to"], ofSpec, ofTrace))
      .flatMap((ofTrace) => listSurplusFields(ofSpec, ofTrace)),
  );
  if (fields.length === 0) return [];
  const { module, line } = ACTION[action];
  return [
    `But the spec declares ${joined([...new Set(fields)])}, so correct ${action} in ${fileOfModule(module)}:${line}, which leaves that out.`,
  ];
}

/** As many whole fields as fit in MAX_FIELDS_LENGTH. The first field is always included. */
function fieldTexts(fields: readonly (readonly [string, ...unknown[]])[]): readonly string[] {
  const texts = fields.map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  const fits = texts.filter(
    (_, at) => at === 0 || texts.slice(0, at + 1).join(", ").length <= MAX_FIELDS_LENGTH,
  );
  return fits.length < texts.length ? [...fits, "…"] : texts;
}

/** Names the first entry that differs, or else the length. */
function expectedLog(expected: readonly Value[], actual: readonly Value[]): string {
  const position = firstDifference(expected, actual);
  if (position < 0)
    return `have a log of ${counted(expected.length, "entry", "entries")} and not of ${actual.length}`;
  const [own = null, other] = [expected[position], actual[position]];
  const there = other ? entryText(other, own) : "end before it";
  return `have at index ${position + 1} of its log ${entryText(own, other ?? null)}, and not ${there}`;
}
