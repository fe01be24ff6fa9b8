/** In what an event differs from what the spec does, one thing after the other, in words. */
import { LOGGED_VARIABLES } from "../../src/protocol/index.ts";
import { counted, withArticle } from "../../src/trace/counted.ts";
import type { Finding, Value } from "../judging/engine.ts";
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

/** One thing that is not as the spec has it. */
export interface Difference {
  /** The guard, the variable, "sent", or the field of the event. */
  readonly name: string;
  /** Of what in it: the peer, or the field of the message; empty where it is all one. */
  readonly part: string;
  /** What the spec has and what the trace says, as a sentence. */
  readonly text: string;
  /** How much of a difference it is: 1, but for a whole message, which counts by its fields. */
  readonly weight: number;
}

/** One difference in a finding. */
type Part = Omit<Difference, "name">;

/** How the spec is spoken of: what it does, or what it would do where it does nothing at all. */
export type Mood = "does" | "would do";

/** The most telling first: what is persisted, then what follows of it, then what is told others. */
const ORDER: readonly string[] = [...LOGGED_VARIABLES, "read", "sent"];

const MOST_MESSAGE = 160;

/**
 * The differences in one thing that an engine found, taken apart: a message is compared field by
 * field, a variable that has a value for each peer peer by peer.
 *
 * @param state its server before the event, by the spec
 */
export function differencesIn(
  finding: Finding,
  state: ServerState,
  mood: Mood,
): readonly Difference[] {
  const { name } = finding;
  return partsOf(finding, state, mood).map((part) => ({ name, ...part }));
}

/** The most telling first. */
export function inOrder(differences: readonly Difference[]): readonly Difference[] {
  return [...differences].sort((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name));
}

function partsOf(finding: Finding, state: ServerState, mood: Mood): readonly Part[] {
  const { name, expected, actual } = finding;
  if (name === "sent") return messageParts(list(expected), list(actual), mood);
  if (name === "log") return [one(logText(list(expected), list(actual), mood))];
  if (isByPeer(name)) return peerParts(finding, state, mood);
  if (name === "read" || name === "votesGranted") {
    const text = name === "read" ? fieldsText : serversText;
    return [one(`The spec ${has(mood)} ${text(expected)}, the trace ${text(actual)}.`)];
  }
  return [one(`The ${valueText(expected, actual, Reflect.get(state, name), mood)}`)];
}

function one(text: string): Part {
  return { part: "", text, weight: 1 };
}

function valueText(expected: Value, actual: Value, before: unknown, mood: Mood): string {
  const verb = JSON.stringify(expected) === JSON.stringify(before) ? keeps(mood) : gives(mood);
  return `spec ${verb} ${quoteValue(expected)}, the trace says ${quoteValue(actual)}.`;
}

function peerParts(
  { name, expected, actual }: Finding,
  state: ServerState,
  mood: Mood,
): readonly Part[] {
  const before: unknown = Reflect.get(state, name);
  return Object.keys(Object(expected)).flatMap((peer): readonly Part[] => {
    const own = fieldOf(expected, peer);
    const other = fieldOf(actual, peer);
    if (own === other) return [];
    const text = `Of ${peer} the ${valueText(own, other, Reflect.get(Object(before), peer), mood)}`;
    return [{ part: peer, text, weight: 1 }];
  });
}

function logText(expected: readonly Value[], actual: readonly Value[], mood: Mood): string {
  const place = firstDifference(expected, actual);
  const [own, other] = [expected[place], actual[place]];
  if (own === undefined || other === undefined) {
    const length = (log: readonly Value[]) =>
      log.length === 0 ? "none" : counted(log.length, "entry", "entries");
    return `The spec ${has(mood)} ${length(expected)}, the trace ${length(actual)}.`;
  }
  return `At index ${place + 1} the spec ${has(mood)} ${entryText(own)}, the trace ${entryText(other)}.`;
}

/** What is to be said of a message to one server, and may be said of another too. */
interface OfMessage {
  readonly part: string;
  readonly to: string;
  readonly weight: number;
  /** The sentence, for all to whom it goes. */
  readonly tell: (receivers: readonly string[]) => string;
}

/** Messages of one type are compared by their fields, those to the same server first. */
function messageParts(
  expected: readonly Value[],
  actual: readonly Value[],
  mood: Mood,
): readonly Part[] {
  const extra = [...without(actual, expected)];
  const take = (fields: readonly string[], message: Value): Value | undefined => {
    const place = extra.findIndex((other) => isAlike(fields, message, other));
    return place < 0 ? undefined : extra.splice(place, 1)[0];
  };
  const missing = without(expected, actual);
  const toSame = missing.map((message) => ({ message, other: take(["type", "to"], message) }));
  const all = toSame.flatMap(({ message, other = take(["type"], message) }) =>
    other === undefined ? [missed(message, mood)] : fieldsOf(message, other, mood),
  );
  return together([...all, ...extra.map((message) => surplus(message, mood))]);
}

/** What is the same of several receivers is said, and counts, once. */
function together(all: readonly OfMessage[]): readonly Part[] {
  const byText = new Map<string, OfMessage[]>();
  for (const each of all) {
    const text = each.tell([]);
    byText.set(text, [...(byText.get(text) ?? []), each]);
  }
  return [...byText.values()].flatMap((alike) =>
    alike
      .slice(0, 1)
      .map(({ part, tell, weight }) => ({ part, text: tell(alike.map(({ to }) => to)), weight })),
  );
}

function missed(message: Value, mood: Mood): OfMessage {
  const sends = would(mood, "sends", "send");
  return whole(message, (text) => `The spec ${sends} ${text}, the trace does not.`);
}

function surplus(message: Value, mood: Mood): OfMessage {
  const not = mood === "does" ? "does not" : "would not";
  return whole(message, (text) => `The trace sends ${text}, the spec ${not}.`);
}

function whole(message: Value, tell: (text: string) => string): OfMessage {
  const what = `${withArticle(String(fieldOf(message, "type")))} with ${fieldsText(message)}`;
  return {
    part: tell(what),
    to: String(fieldOf(message, "to")),
    weight: Object.keys(Object(message)).length,
    tell: (receivers) => tell(`${joined(receivers, "and")} ${what}`),
  };
}

function fieldsOf(message: Value, other: Value, mood: Mood): readonly OfMessage[] {
  const [names, others] = [Object.keys(Object(message)), Object.keys(Object(other))];
  const type = String(fieldOf(message, "type"));
  const told = (field: string, weight: number, own: string, its: string): OfMessage => ({
    part: `${type} ${field}`,
    to: String(fieldOf(message, "to")),
    weight,
    tell: (receivers) =>
      `The ${type} to ${joined(receivers, "and")} ${has(mood)} ${own} by the spec, ${its} in the trace.`,
  });
  if (names.join() !== others.join()) {
    const size = new Set([...names, ...others]).size;
    return [told("", size, fieldsText(message), fieldsText(other))];
  }
  return names.flatMap((name): readonly OfMessage[] => {
    const [own, its] = [message, other].map((each) =>
      cut(JSON.stringify(fieldOf(each, name)), MOST_MESSAGE),
    );
    return own === undefined || its === undefined || own === its
      ? []
      : [told(name, 1, `${name} ${own}`, its)];
  });
}

/** The fields of a message but for who sends it to whom. */
function fieldsText(record: Value): string {
  const { type: _type, from: _from, to: _to, ...fields } = Object(record);
  const texts = Object.entries(fields).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  return cut(joined(texts, "and"), MOST_MESSAGE);
}

function serversText(servers: Value): string {
  const names = list(servers).map(String);
  return names.length === 0 ? "nobody" : joined(names, "and");
}

function would(mood: Mood, does: string, base: string): string {
  return mood === "does" ? does : `would ${base}`;
}

const keeps = (mood: Mood): string => would(mood, "keeps", "keep");
const gives = (mood: Mood): string => would(mood, "gives", "give");
const has = (mood: Mood): string => would(mood, "has", "have");
