import { ACTIONS, type TraceEvent, type TraceHeader } from "../../../src/trace/index.ts";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";

/** A trace with one thing changed. */
export interface Mutation {
  readonly kind: "change" | "drop" | "repeat" | "swap";
  /** What was done, for messages: `change 12 sent.0.term 1 -> 2`. */
  readonly what: string;
  /** The position, from 0, of the first changed event. */
  readonly position: number;
  /** In a swap, the position of the other event. */
  readonly other: number;
  /** The path of the changed field. Empty for other kinds of mutation. */
  readonly path: readonly string[];
  /** The events. After a change they may be any JSON value. */
  readonly events: readonly unknown[];
}

/** Every drop, repetition, swap of neighbours and change of a field to a value near it. */
export function mutationsOf(
  header: TraceHeader,
  events: readonly TraceEvent[],
): readonly Mutation[] {
  return [
    ...events.map((_, position) => drop(events, position)),
    ...events.map((_, position) => repeat(events, position)),
    ...events.slice(1).map((_, position) => swap(events, position, position + 1)),
    ...events.slice(5).map((_, position) => swap(events, position, position + 5)),
    ...events.flatMap((_, position) => changes(header, events, position)),
  ];
}

function drop(events: readonly TraceEvent[], position: number): Mutation {
  const left = events.filter((_, each) => each !== position);
  return structural("drop", `drop ${position}`, position, position, renumbered(left));
}

function repeat(events: readonly TraceEvent[], position: number): Mutation {
  const event = events[position];
  const copied = event === undefined ? events : events.toSpliced(position + 1, 0, event);
  return structural("repeat", `repeat ${position}`, position + 1, position, renumbered(copied));
}

function swap(events: readonly TraceEvent[], position: number, other: number): Mutation {
  const [a, b] = [events[position], events[other]];
  const swapped =
    a === undefined || b === undefined ? events : events.with(position, b).with(other, a);
  return structural("swap", `swap ${position} ${other}`, position, other, renumbered(swapped));
}

function structural(
  kind: Mutation["kind"],
  what: string,
  position: number,
  other: number,
  events: readonly TraceEvent[],
): Mutation {
  return { kind, what, position, other, path: [], events };
}

/**
 * Renumbers the events of each server, with the ids in their messages and receipts. If a message
 * was sent twice, its receipt refers to the first.
 */
function renumbered(events: readonly TraceEvent[]): readonly TraceEvent[] {
  const seqs = new Map<string, number>();
  const ids = new Map<string, string>();
  const numbered = events.map((event) => {
    const seq = (seqs.get(event.server) ?? 0) + 1;
    seqs.set(event.server, seq);
    if (event.sent === undefined) return { ...event, seq };
    const sent = event.sent.map((message, k) => {
      const id = `${event.server}:${seq}:${k + 1}`;
      if (!ids.has(message.id)) ids.set(message.id, id);
      return { ...message, id };
    });
    return { ...event, seq, sent };
  });
  return numbered.map((event) =>
    event.received === undefined
      ? event
      : { ...event, received: ids.get(event.received) ?? lostId(event.received) },
  );
}

/** The id of a message that is no longer sent. No other message has this number. */
function lostId(id: string): string {
  const [sender = ""] = id.split(":");
  return `${sender}:999999:1`;
}

function changes(
  header: TraceHeader,
  events: readonly TraceEvent[],
  position: number,
): readonly Mutation[] {
  const event = events[position];
  if (event === undefined) return [];
  const ids = events.flatMap(({ sent = [] }) => sent.map(({ id }) => id));
  return [...alternatives(event, [], { header, ids })].map(({ path, from, to, value }) => ({
    kind: "change" as const,
    what: `change ${position} ${path.join(".")} ${short(from)} -> ${short(to)}`,
    position,
    other: position,
    path,
    events: (events as readonly unknown[]).with(position, value),
  }));
}

interface Alternative {
  readonly path: readonly string[];
  readonly from: unknown;
  readonly to: unknown;
  /** The whole value with that one part replaced. */
  readonly value: unknown;
}

interface Surroundings {
  readonly header: TraceHeader;
  readonly ids: readonly string[];
}

/** All values that differ from this one in one part. */
function* alternatives(
  value: unknown,
  path: readonly string[],
  around: Surroundings,
): Generator<Alternative> {
  for (const to of nearTo(value, path, around)) yield { path, from: value, to, value: to };
  if (typeof value !== "object" || value === null) return;
  for (const key of Object.keys(value)) {
    const part: unknown = Reflect.get(value, key);
    for (const inner of alternatives(part, [...path, key], around)) {
      yield { ...inner, value: withPart(value, key, inner.value) };
    }
    yield {
      path: [...path, key],
      from: part,
      to: undefined,
      value: Array.isArray(value)
        ? value.filter((_, position) => String(position) !== key)
        : Object.fromEntries(Object.entries(value).filter(([name]) => name !== key)),
    };
  }
}

function withPart(value: object, key: string, part: unknown): unknown {
  return Array.isArray(value)
    ? value.map((element: unknown, position) => (String(position) === key ? part : element))
    : { ...value, [key]: part };
}

/** Other values of the same kind, as a wrong implementation or logger might give them. */
function nearTo(value: unknown, path: readonly string[], around: Surroundings): readonly unknown[] {
  const { servers } = around.header;
  const field = path.at(-1);
  if (typeof value === "number") return [value - 1, value + 1, value + 3];
  if (typeof value === "boolean") return [!value];
  if (Array.isArray(value)) {
    const last: unknown = value.at(-1);
    return last === undefined ? [] : [[...value, last]];
  }
  if (value === null) return field === "votedFor" ? servers : ["another command"];
  if (typeof value !== "string") {
    if (field === "changed") return added(value, around);
    const isEventWithoutChanges = path.length === 0 && !Reflect.has(value ?? {}, "changed");
    if (!isEventWithoutChanges) return [];
    return added({}, around).map((changed) => ({ ...fieldsOf(value), changed }));
  }
  switch (field) {
    case "action":
      return ACTIONS.filter((action) => action !== value);
    case "role":
      return ["Follower", "Candidate", "Leader"].filter((role) => role !== value);
    case "command":
      return [`${value} or so`, null];
    case "received":
      return around.ids.filter((id) => id !== value);
    case "votedFor":
      return [null, ...servers.filter((server) => server !== value)];
    default:
      return servers.filter((server) => server !== value);
  }
}

/** Variables that the event does not log, with values that any of them may have. */
function added(value: unknown, { header }: Surroundings): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [];
  const candidates: Readonly<Record<string, unknown>> = {
    currentTerm: 1,
    votedFor: header.servers[0],
    role: "Follower",
    commitIndex: 1,
    lastApplied: 1,
    votesGranted: header.servers.slice(0, 1),
    nextIndex: { [header.servers[1] ?? "none"]: 1 },
    matchIndex: { [header.servers[1] ?? "none"]: 1 },
    log: [1, [{ term: 1, command: "another command" }]],
    snapshotIndex: 1,
    round: 1,
    confirmedRound: { [header.servers[1] ?? "none"]: 1 },
  };
  return header.variables
    .filter((variable) => !(variable in value))
    .map((variable) => ({ ...value, [variable]: candidates[variable] }));
}

function short(value: unknown): string {
  const text = JSON.stringify(value) ?? "nothing";
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
