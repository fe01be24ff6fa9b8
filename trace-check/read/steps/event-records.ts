/** Events and messages of a trace as the records of `spec/traces/TraceData.tla`. */
import {
  EMPTY_TUPLE,
  field,
  fieldName,
  Len,
  record,
  recordShape,
  setOf,
  tuple,
} from "../../../src/tla/engine/runtime.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import {
  ACTIONS,
  type TraceAction,
  type TraceChanges,
  type TraceEntry,
  type TraceEvent,
  type TraceMessage,
  type TraceVariable,
  VARIABLES,
} from "../../../src/trace/format.ts";
import {
  ACTION,
  type Domain,
  formsOf,
  MESSAGES,
  messageToPeer,
  VARIABLE,
} from "../../../src/trace/protocol/index.ts";
import { type Names, NIL, NOBODY } from "./names.ts";
import type { MessageKey, Receipts } from "./receipts.ts";

const NOTHING = EMPTY_TUPLE;

/** The fields of an event besides its variables, with their default values. */
const FIELDS = {
  action: "",
  server: "",
  command: 0,
  index: 0,
  readRound: 0,
  configuration: NOTHING,
  applied: NOTHING,
  to: NOBODY,
  prevLogIndex: 0,
  count: 0,
  received: NOTHING,
  notSent: false,
  isLast: false,
  sent: setOf([]),
  kept: setOf([]),
};

/** The fields of an event, in the order of its record. */
export const EVENT_FIELDS = [...Object.keys(FIELDS), ...VARIABLES].sort();
const EVENT = recordShape(EVENT_FIELDS);
const EMPTY_EVENT = EVENT_FIELDS.map((name): Value => Reflect.get(FIELDS, name) ?? NOTHING);
const FIELD_POSITIONS = EVENT_FIELDS.map((name, position) => [name, position]);
/** The position of each field. */
export const AT: Readonly<Record<keyof typeof FIELDS | TraceVariable, number>> =
  Object.fromEntries(FIELD_POSITIONS);
const CHANGES = new Map(
  VARIABLES.map((name) => [`${name}`, { ...VARIABLE[name], position: EVENT_FIELDS.indexOf(name) }]),
);

/**
 * What a record needs to know about each action. It includes the name as a literal, because the
 * spec compares it often: V8 compares literals by address, but strings from a file by their
 * characters.
 */
const ACTION_INFO = new Map(
  ACTIONS.map((action) => [action, { action, hasPeer: messageToPeer(action) !== null }]),
);

/**
 * TLC's integers have 32 bits. This index is too large for any log, and does not overflow in a sum.
 */
const BEYOND_ANY_LOG = 2 ** 30;

export const ENTRY = recordShape(["command", "term"]);
export const APPLIED = recordShape(["command"]);
export const CONFIGURATION = recordShape(["learners", "newVoters", "voters"]);

/** By type, the forms of a message. The form of a rejection is second. */
export const FORMS = new Map(
  MESSAGES.map((type) => {
    // No trace logs the entries that a snapshot includes.
    const unlogged = type === "InstallSnapshotRequest" ? ["included"] : [];
    const forms = formsOf(type).map((form) => {
      const names = ["type", ...Object.keys(form), ...unlogged].sort();
      const fields = Object.entries(form).map(([name, domain]) => ({
        name,
        domain,
        position: names.indexOf(name),
      }));
      const blank = names.map((name): Value => (name === "type" ? type : NOTHING));
      return { blank, fields, shape: recordShape(names), isRejection: form.success === "false" };
    });
    return [type, forms.sort((a, b) => Number(a.isRejection) - Number(b.isRejection))];
  }),
);

/** The messages of an event as values of the spec. Messages with equal content share one value. */
export interface MessagesOfEvent {
  /** Undefined if the event receives nothing, or a message that nobody sent. */
  readonly received: Value | undefined;
  /** Whether this is the last receipt of that content. */
  readonly isLast: boolean;
  readonly sent: readonly Value[];
  /** The sent messages that are received later. */
  readonly kept: readonly Value[];
}

/** An event as values of the spec, before the network has found the message that it receives. */
export interface DecodedEvent {
  /** The trace's name of the server. */
  readonly server: string;
  readonly seq: number;
  readonly action: TraceAction;
  /**
   * The values of its record. An optional field is an empty sequence, or a sequence of its value.
   */
  readonly fields: Value[];
  received: MessageKey | undefined;
  sent: readonly Value[];
  /** The key of each sent message. */
  keys: readonly MessageKey[];
}

const NONE: readonly never[] = [];

/** An event without parameters, messages and changes. */
export function blankEvent(
  server: string,
  serverInSpec: string,
  seq: number,
  action: TraceAction,
): DecodedEvent {
  const fields = EMPTY_EVENT.slice();
  fields[AT.action] = action;
  fields[AT.server] = serverInSpec;
  return { server, seq, action, fields, received: undefined, sent: NONE, keys: NONE };
}

/**
 * Converts an event to values of the spec.
 *
 * @param receipts gives the keys of messages. Without it, they are the ids.
 */
export function decodeEvent(names: Names, event: TraceEvent, receipts?: Receipts): DecodedEvent {
  const { server, changed, configuration, applied, received, sent } = event;
  const { action = event.action, hasPeer } = ACTION_INFO.get(event.action) ?? {};
  const decoded = blankEvent(server, names.server(server), event.seq, action);
  const { fields } = decoded;
  if (received !== undefined) decoded.received = receipts?.keyOf(received) ?? received;
  if (sent !== undefined) {
    decoded.sent = sent.map((message) => messageRecord(names, message));
    decoded.keys = sent.map(({ id }) => receipts?.keyOf(id) ?? id);
  }
  fields[AT.command] = names.command(event.command ?? null);
  if (configuration !== undefined) {
    const { learners, newVoters, voters } = configuration;
    const members = [learners, newVoters, voters].map((each) => specValue(names, "servers", each));
    fields[AT.configuration] = tuple([record(CONFIGURATION, members)]);
  }
  if (applied !== undefined)
    fields[AT.applied] = tuple([tuple(applied.map((it) => record(APPLIED, [names.command(it)])))]);
  fields[AT.index] = event.index ?? 0;
  fields[AT.readRound] = event.round ?? 0;
  if (hasPeer && decoded.sent.length > 0) addPeerParameters(decoded);
  if (changed !== undefined) addChanges(fields, names, changed);
  return decoded;
}

const TYPE = fieldName("type");
const TO = fieldName("to");
const PREV_LOG_INDEX = fieldName("prevLogIndex");
const ENTRIES = fieldName("entries");

/** The parameters of an action that sends to one peer are not logged. Its message shows them. */
export function addPeerParameters({ action, fields, sent }: DecodedEvent): void {
  const message = sent[0] as Value;
  fields[AT.to] = field(message, TO);
  if (action !== "SendAppendEntries" || field(message, TYPE) !== "AppendEntriesRequest") return;
  fields[AT.prevLogIndex] = Math.min(field(message, PREV_LOG_INDEX) as number, BEYOND_ANY_LOG);
  fields[AT.count] = Len(field(message, ENTRIES));
}

const RECEIVING = new Set(ACTIONS.filter((action) => ACTION[action].receives));

/**
 * The spec's record of an event. It takes over the event's fields, so call it only once for each.
 */
export function eventRecord({ action, fields }: DecodedEvent, messages: MessagesOfEvent): Value {
  const { received, sent, kept } = messages;
  if (received !== undefined) fields[AT.received] = tuple([received]);
  else if (RECEIVING.has(action)) fields[AT.notSent] = true;
  fields[AT.isLast] = messages.isLast;
  if (sent.length > 0) fields[AT.sent] = setOf(sent);
  // `kept` is a part of `sent`. So at the same length they are equal, and share one set.
  if (kept.length > 0)
    fields[AT.kept] = kept.length === sent.length ? (fields[AT.sent] as Value) : setOf(kept);
  return record(EVENT, fields);
}

/** Writes the changed variables into the values of an event's record. */
function addChanges(values: Value[], names: Names, changed: TraceChanges): void {
  for (const name in changed) {
    const variable = CHANGES.get(name);
    const value: unknown = changed[name as keyof typeof changed];
    if (variable === undefined || value === undefined) continue;
    const { position, domain, isByPeer } = variable;
    if (isByPeer) values[position] = indexesOf(names, value as Record<string, number>);
    else if (domain !== "entries") values[position] = tuple([specValue(names, domain, value)]);
    else if (changed.log !== undefined) {
      const [from, entries] = changed.log;
      values[position] = tuple([from, specValue(names, domain, entries)]);
    }
  }
}

/** Converts a message to a record of the spec. The spec has no message ids. */
function messageRecord(names: Names, message: TraceMessage): Value {
  const isRejection = "success" in message && !message.success;
  const form = FORMS.get(message.type)?.[isRejection ? 1 : 0];
  const { blank, fields, shape } = form as NonNullable<typeof form>;
  const values = blank.slice();
  for (const { name, position, domain } of fields)
    values[position] = specValue(names, domain, message[name as keyof typeof message]);
  return record(shape, values);
}

/** Converts a value of a trace to a value of the spec. */
export function specValue(names: Names, domain: Domain, value: unknown): Value {
  if (domain === "server" || domain === "vote")
    return value === null ? NIL : names.server(value as string);
  if (domain === "servers") return setOf((value as string[]).map((each) => names.server(each)));
  if (domain !== "entries") return value as Value;
  const entries = value as readonly TraceEntry[];
  if (entries.length === 0) return NOTHING;
  return tuple(entries.map(({ command, term }) => record(ENTRY, [names.command(command), term])));
}

const MAX_SHAPES = 1000;

/** Caches the shape of a record for each set of peers. There are few such sets. */
const SHAPES = new Map<string, ReturnType<typeof recordShape>>();

/** Indexes by peer, as an optional record with the spec's names of the peers. */
function indexesOf(names: Names, indexes: Readonly<Record<string, number>>): Value {
  const peers = Object.keys(indexes).map((peer) => names.server(peer));
  // To the spec, any empty sequence is not a value. This one marks that the line has the variable.
  if (peers.length === 0) return tuple([]);
  return tuple([record(shapeOfPeers(peers), Object.values(indexes))]);
}

/** The shape of a record with a field for each of these peers. */
export function shapeOfPeers(peers: readonly string[]): ReturnType<typeof recordShape> {
  const key = peers.length === 1 ? (peers[0] ?? "") : peers.join();
  let shape = SHAPES.get(key);
  if (shape === undefined) {
    shape = recordShape(peers);
    if (SHAPES.size < MAX_SHAPES) SHAPES.set(key, shape);
  }
  return shape;
}
