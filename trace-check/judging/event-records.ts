/** Events and messages of a trace as the records of `spec/TraceData.tla`. */
import {
  EMPTY_TUPLE,
  type RecordShape,
  record,
  recordShape,
  setOf,
  tuple,
} from "../../src/engine/runtime.ts";
import type { Value } from "../../src/engine/values.ts";
import {
  ACTION,
  ACTIONS,
  type ActionName,
  type Domains,
  formsOf,
  LOGGED_VARIABLES,
  MESSAGES,
  type MessageName,
  messageToPeer,
  VARIABLE,
} from "../../src/protocol/index.ts";
import type {
  TraceConfiguration,
  TraceEntry,
  TraceEvent,
  TraceMessage,
} from "../../src/trace/format.ts";
import { type Names, NIL, NOBODY } from "./names.ts";

const NOTHING = EMPTY_TUPLE;
const NO_MESSAGES = setOf([]);

/** The fields of an event besides its variables, with what they are where nothing is said of them. */
const FIELDS = {
  action: "",
  server: "",
  command: 0,
  configuration: NOTHING,
  applied: NOTHING,
  index: 0,
  readRound: 0,
  to: NOBODY,
  prevLogIndex: 0,
  count: 0,
  received: NOTHING,
  notSent: false,
  isLast: false,
  sent: NO_MESSAGES,
  kept: NO_MESSAGES,
} as const;

/** The fields of an event in the order in which a record has them. */
export const EVENT_FIELDS = [...Object.keys(FIELDS), ...LOGGED_VARIABLES].sort();
const EVENT = recordShape(EVENT_FIELDS);
const EMPTY_EVENT = EVENT_FIELDS.map((name): Value => Reflect.get(FIELDS, name) ?? NOTHING);

/** Where each field of FIELDS stands. */
const AT = Object.fromEntries(
  Object.keys(FIELDS).map((name) => [name, EVENT_FIELDS.indexOf(name)]),
) as Readonly<Record<keyof typeof FIELDS, number>>;

type Domain = keyof Domains | "indexes";

/** Where each variable stands, and what it may be. */
const VARIABLES = new Map<string, { readonly place: number; readonly domain: Domain }>(
  LOGGED_VARIABLES.map((name) => {
    const { domain, isByPeer } = VARIABLE[name];
    return [name, { place: EVENT_FIELDS.indexOf(name), domain: isByPeer ? "indexes" : domain }];
  }),
);

/**
 * What a record needs of each action. The spec compares its name with many others. V8 compares the
 * strings of a program by their address, but a string that was read from a file by its characters.
 */
interface OfAction {
  readonly action: ActionName;
  readonly receives: boolean;
  /** Its message tells to whom it goes, and in part what about. */
  readonly hasPeer: boolean;
}

const OF_ACTION = new Map<string, OfAction>(
  ACTIONS.map((action) => {
    const receives = ACTION[action].receives !== null;
    return [action, { action, receives, hasPeer: messageToPeer(action) !== null }];
  }),
);

/** TLC's integers have 32 bits: where an index only has to be too large, this is, also in a sum. */
const BEYOND_ANY_LOG = 2 ** 30;

const ENTRY = recordShape(["command", "term"]);
const APPLIED = recordShape(["command"]);
const CONFIGURATION = recordShape(["learners", "newVoters", "voters"]);

/** What the spec has in a message and no trace tells: the entries that a snapshot includes. */
const NOT_LOGGED: Readonly<Partial<Record<MessageName, readonly string[]>>> = {
  InstallSnapshotRequest: ["included"],
};

/** A form that messages of a type have. */
interface Form {
  /** The values in the order of the shape, as far as all messages of the form have the same. */
  readonly blank: readonly Value[];
  /** The others: where each stands, and what it may be. */
  readonly fields: readonly { name: string; place: number; domain: Domain }[];
  readonly shape: RecordShape;
}

/** By type; a message that says that it is no success has another form. */
const FORMS = new Map<string, Form>();
const REFUSALS = new Map<string, Form>();
for (const type of MESSAGES) {
  for (const form of formsOf(type)) {
    const names = ["type", ...Object.keys(form), ...(NOT_LOGGED[type] ?? [])].sort();
    const fields = Object.entries(form).map(([name, domain]) => {
      return { name, place: names.indexOf(name), domain };
    });
    const blank = names.map((name) => (name === "type" ? type : NOTHING));
    const forms = form.success === "false" ? REFUSALS : FORMS;
    forms.set(type, { blank, fields, shape: recordShape(names) });
  }
}

/** An entry of a log as the spec has it. */
export function entryValue(names: Names, { command, term }: TraceEntry): Value {
  return record(ENTRY, [names.command(command), term]);
}

/** What an event means beyond its line: the messages, as the one value of each content. */
export interface MessagesOfEvent {
  /** Undefined where it receives nothing, or what nobody sent. */
  readonly received: Value | undefined;
  /** Whether nobody receives that content again. */
  readonly isLast: boolean;
  readonly sent: readonly Value[];
  /** Those of them that somebody receives later. */
  readonly kept: readonly Value[];
}

/** Makes the records of one trace. */
export class EventRecords {
  readonly #names: Names;
  readonly #shapes = new Map<string, RecordShape>();

  constructor(names: Names) {
    this.#names = names;
  }

  event(event: TraceEvent, { received, isLast, sent, kept }: MessagesOfEvent): Value {
    const names = this.#names;
    const { changed } = event;
    const { action, receives, hasPeer } = OF_ACTION.get(event.action) as OfAction;
    const values = EMPTY_EVENT.slice();
    values[AT.action] = action;
    values[AT.server] = names.server(event.server);
    if (event.command !== undefined) values[AT.command] = names.command(event.command);
    if (event.configuration !== undefined) {
      values[AT.configuration] = tuple([this.#configuration(event.configuration)]);
    }
    if (event.applied !== undefined) {
      const commands = event.applied.map((each) => record(APPLIED, [names.command(each)]));
      values[AT.applied] = tuple([tuple(commands)]);
    }
    if (event.index !== undefined) values[AT.index] = event.index;
    if (event.round !== undefined) values[AT.readRound] = event.round;
    if (received !== undefined) values[AT.received] = tuple([received]);
    else if (receives) values[AT.notSent] = true;
    values[AT.isLast] = isLast;
    if (sent.length > 0) values[AT.sent] = setOf(sent);
    if (kept.length > 0)
      values[AT.kept] = kept.length === sent.length ? (values[AT.sent] as Value) : setOf(kept);
    const toPeer = event.sent?.[0];
    if (toPeer !== undefined && hasPeer) {
      values[AT.to] = names.server(toPeer.to);
      if (action === "SendAppendEntries" && toPeer.type === "AppendEntriesRequest") {
        values[AT.prevLogIndex] = Math.min(toPeer.prevLogIndex, BEYOND_ANY_LOG);
        values[AT.count] = toPeer.entries.length;
      }
    }
    for (const name in changed) {
      const variable = VARIABLES.get(name);
      const value: unknown = changed[name as keyof typeof changed];
      if (variable === undefined || value === undefined) continue;
      values[variable.place] = this.#change(variable.domain, value);
    }
    return record(EVENT, values);
  }

  /** A message as the spec has it: without the id, which is a trace's own. */
  message(message: TraceMessage): Value {
    const forms = "success" in message && !message.success ? REFUSALS : FORMS;
    const { blank, fields, shape } = forms.get(message.type) as Form;
    const values = blank.slice();
    for (const { name, place, domain } of fields) {
      values[place] = this.#value(domain, message[name as keyof typeof message]);
    }
    return record(shape, values);
  }

  #configuration({ learners, newVoters, voters }: TraceConfiguration): Value {
    const members = [learners, newVoters, voters].map((each) => this.#value("servers", each));
    return record(CONFIGURATION, members);
  }

  /** A change: nothing, or the value in a tuple; of a log, from which index, and the entries. */
  #change(domain: Domain, value: unknown): Value {
    if (domain === "entries") {
      const [from, entries] = value as readonly [number, readonly TraceEntry[]];
      return tuple([from, this.#value(domain, entries)]);
    }
    if (domain === "indexes") return this.#indexes(value as Readonly<Record<string, number>>);
    return tuple([this.#value(domain, value)]);
  }

  #value(domain: Domain, value: unknown): Value {
    switch (domain) {
      case "server":
        return this.#names.server(value as string);
      case "vote":
        return value === null ? NIL : this.#names.server(value as string);
      case "servers":
        return setOf((value as readonly string[]).map((server) => this.#names.server(server)));
      case "entries": {
        const entries = value as readonly TraceEntry[];
        return entries.length === 0
          ? NOTHING
          : tuple(entries.map((entry) => entryValue(this.#names, entry)));
      }
      default:
        return value as Value;
    }
  }

  #indexes(indexes: Readonly<Record<string, number>>): Value {
    const peers = Object.keys(indexes);
    if (peers.length === 0) return NOTHING;
    const key = peers.length === 1 ? (peers[0] ?? "") : peers.join();
    let shape = this.#shapes.get(key);
    if (shape === undefined) {
      shape = recordShape(peers.map((peer) => this.#names.server(peer)));
      this.#shapes.set(key, shape);
    }
    return tuple([record(shape, Object.values(indexes))]);
  }
}
