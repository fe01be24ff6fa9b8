/** Describes each difference between an event and the spec in a sentence. */

import { contrast } from "../../../src/support/contrast.ts";
import { counted, withArticle } from "../../../src/support/counted.ts";
import { joined, truncate } from "../../../src/support/text.ts";
import { LOGGED_VARIABLES } from "../../../src/trace/protocol/index.ts";
import { hasSameFields } from "../../diagnosis/phrases.ts";
import type { Finding, Value } from "../../search/steps/engine.ts";
import { list, recordOf, type ServerState } from "../../search/steps/plain-values.ts";
import {
  differingFields,
  entryText,
  firstDifference,
  isByPeer,
  quoteBoth,
  without,
} from "./text.ts";

/** One difference between an event and the spec. */
export interface EventDifference {
  /** The guard, the variable, "sent", or the field of the event. */
  readonly name: string;
  /**
   * The peer, or the field of the message. Empty if the whole value differs. It is never shown:
   * with `name`, it identifies the same difference under another set of rules.
   */
  readonly part: string;
  /** What the spec has and what the trace says, as a sentence. */
  readonly text: string;
  /** The size of the difference: 1, or the number of fields for a whole message. */
  readonly weight: number;
}

/** The most useful differences come first: persistent state, then volatile state, then messages. */
const ORDER: readonly string[] = [...LOGGED_VARIABLES, "read", "sent"];

const MAX_MESSAGE_LENGTH = 160;

/** Verbs for what the spec does. The conditional forms are for an action that is not enabled. */
const INDICATIVE = { keep: "keeps", give: "gives", have: "has", send: "sends", not: "does not" };
const CONDITIONAL = {
  keep: "would keep",
  give: "would give",
  have: "would have",
  send: "would send",
  not: "would not",
};

type Verbs = typeof INDICATIVE;

/**
 * Splits a finding into differences: a message by its fields, and a variable by its peers.
 *
 * @param isPossible whether the action is enabled
 */
export function differencesIn(
  { name, expected, actual }: Finding,
  state: ServerState,
  isPossible: boolean,
): readonly EventDifference[] {
  const verbs = isPossible ? INDICATIVE : CONDITIONAL;
  const single = (text: string, part = "") => [{ name, part, text, weight: 1 }];
  const both = (own: string, other: string, start = "The") =>
    single(`${start} spec ${verbs.have} ${own}, the trace ${other}.`);
  // `own` is the spec's value and `other` the trace's. The spec "keeps" a value that the step
  // leaves as it was.
  const values = (own: Value, other: Value, before: unknown) => {
    const verb = JSON.stringify(own) === JSON.stringify(before) ? verbs.keep : verbs.give;
    const [bySpec, inTrace] = quoteBoth(own, other);
    return `spec ${verb} ${bySpec}, the trace says ${inTrace}.`;
  };
  const [right, wrong, before] = [list(expected), list(actual), Reflect.get(state, name)];
  if (name === "sent") return messageDifferences(right, wrong, verbs);
  if (name === "read") return both(...contrastFields(expected, actual));
  if (name === "votesGranted") return both(joined(right) || "nobody", joined(wrong) || "nobody");
  if (isByPeer(name)) {
    return differingFields(expected, actual).flatMap(([peer, own, other]) =>
      single(`Of ${peer} the ${values(own, other, recordOf(before)[peer])}`, peer),
    );
  }
  if (name !== "log") return single(`The ${values(expected, actual, before)}`);
  const position = firstDifference(right, wrong);
  const [own, other] = [right[position], wrong[position]];
  if (own && other)
    return both(entryText(own, other), entryText(other, own), `At index ${position + 1} the`);
  // No entry differs where both logs have one, so only their lengths do.
  const size = ({ length }: typeof right) =>
    length ? counted(length, "entry", "entries") : "none";
  return both(size(right), size(wrong));
}

/** Sorts by ORDER. A name that it lacks comes first. */
export function inOrder(differences: readonly EventDifference[]): readonly EventDifference[] {
  return differences.toSorted((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name));
}

/** Messages of one type are compared by their fields, those to the same server first. */
function messageDifferences(expected: readonly Value[], actual: readonly Value[], verbs: Verbs) {
  const extra = without(actual, expected);
  const takeExtra = (message: Value, ...fields: string[]) => {
    const position = extra.findIndex((other) => hasSameFields(fields, message, other));
    return position < 0 ? undefined : extra.splice(position, 1)[0];
  };
  // Two passes: all messages are paired by type and receiver, before any is paired by type alone.
  // `takeExtra` removes the partner from `extra`, so what stays there has none.
  const pairs = without(expected, actual).map((it) => [it, takeExtra(it, "type", "to")] as const);
  const ofExpected = pairs.flatMap(([message, other = takeExtra(message, "type")]) =>
    other === undefined
      ? wholeMessage(message, `The spec ${verbs.send}`, "the trace does not")
      : fieldDifferences(message, other, verbs),
  );
  const ofExtra = extra.map((it) => wholeMessage(it, "The trace sends", `the spec ${verbs.not}`));
  return joinReceivers([...ofExpected, ...ofExtra]);
}

/** A difference in a message to one server. Its sentence is `start`, the receiver, and `end`. */
interface MessageDifference extends Pick<EventDifference, "part" | "weight"> {
  readonly to: Value;
  readonly start: string;
  readonly end: string;
}

/** A message that only one side sends. @param otherSide what the other side does */
function wholeMessage(message: Value, start: string, otherSide: string): MessageDifference {
  const fields = recordOf(message);
  const end = `${withArticle(String(fields.type))} with ${fieldsText(message)}, ${otherSide}.`;
  return {
    to: fields.to ?? null,
    start,
    end,
    part: start + end,
    weight: Object.keys(fields).length,
  };
}

/**
 * One difference for each field. If the two messages have different fields, they differ as a whole.
 */
function fieldDifferences(expected: Value, actual: Value, verbs: Verbs): MessageDifference[] {
  const { type, to = null } = recordOf(expected);
  const differs = (field: string, own: string, other: string, weight = 1) => {
    const end = `${verbs.have} ${own} by the spec, ${other} in the trace.`;
    return { to, start: `The ${type} to`, end, part: `${type} ${field}`, weight };
  };
  const [names, others] = [Object.keys(recordOf(expected)), Object.keys(recordOf(actual))];
  if (names.join() !== others.join())
    return [differs("", ...contrastFields(expected, actual), new Set([...names, ...others]).size)];
  return differingFields(expected, actual).map(([field, own, other]) => {
    const texts = contrast(JSON.stringify(own), JSON.stringify(other), MAX_MESSAGE_LENGTH);
    return differs(field, `${field} ${texts[0]}`, texts[1]);
  });
}

/** The same difference for several receivers is reported and counted once. */
function joinReceivers(differences: readonly MessageDifference[]): readonly EventDifference[] {
  const bySentence = new Map<string, MessageDifference & { readonly receivers: Value[] }>();
  for (const each of differences) {
    const key = each.start + each.end;
    bySentence.set(key, {
      ...each,
      receivers: [...(bySentence.get(key)?.receivers ?? []), each.to],
    });
  }
  return [...bySentence.values()].map(({ start, receivers, end, part, weight }) => {
    return { name: "sent", part, weight, text: `${start} ${joined(receivers)} ${end}` };
  });
}

function contrastFields(one: Value, other: Value): [string, string] {
  return contrast(joinFields(one), joinFields(other), MAX_MESSAGE_LENGTH);
}

function fieldsText(record: Value): string {
  return truncate(joinFields(record), MAX_MESSAGE_LENGTH);
}

/** The fields of a message, without its type, sender and receiver. */
function joinFields(record: Value): string {
  const { type: _type, from: _from, to: _to, ...fields } = recordOf(record);
  const texts = Object.entries(fields).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  return joined(texts);
}
