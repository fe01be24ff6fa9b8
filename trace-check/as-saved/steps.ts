/**
 * A trace of steps as programs write it, turned into the format's own spelling: a name as a number, a
 * command as an object, the whole log, several requests in one event. What then breaks the format's
 * rules is refused as in any trace.
 */
import {
  EVENT_FIELDS,
  formOf,
  MESSAGES,
  messageToPeer,
  VARIABLE,
} from "../../src/protocol/index.ts";
import { FormFault, TraceFormatError } from "../../src/trace/error.ts";
import { checkEvent } from "../../src/trace/event.ts";
import { ACTIONS, VARIABLES } from "../../src/trace/format.ts";
import { checkHeader } from "../../src/trace/header.ts";
import { noEvents } from "../../src/trace/parser.ts";
import { asObject, told } from "../../src/trace/shape.ts";
import { traceForm } from "../../src/trace/trace-form.ts";
import type { SavedLine, Section } from "../reading/sections.ts";
import { atLine, type SavedTrace } from "../reading/traces.ts";
import { plain, Spelling } from "./spelling.ts";
import { commandText, fieldsOfMessage, messageType, numberOf, roleNamed } from "./values.ts";

type Fields = Record<string, unknown>;

/** What a program has in place of a server that it has not voted for. */
const NOBODY: ReadonlySet<unknown> = new Set(["", -1, 0]);

/** Reads a trace of steps. @throws TraceFormatError for what has no meaning, or more than one */
export async function stepsAsSaved(section: Section): Promise<SavedTrace> {
  const { file, name, header: first, notices } = section;
  const rest: SavedLine[] = [];
  for await (const lines of section.read()) rest.push(...lines);
  const reader = new StepReader();
  const header = atLine(file, first.line, () =>
    checkHeader(reader.header(first.value), { keys: 0 }),
  );
  const spelled = rest.flatMap(({ value, line }) =>
    atLine(file, line, () => reader.events(value)).map((event) => ({ event, line })),
  );
  const form = traceForm(header);
  const events = spelled.map(({ event, line }) =>
    atLine(file, line, () => checkEvent(reader.withReceipt(event), form)),
  );
  if (events.length === 0 && header.server === undefined) {
    throw new TraceFormatError(file, first.line, noEvents());
  }
  const differences = Object.entries({
    "read as intended": reader.otherwise,
    "ignored, because they are not in the format": reader.ignored,
  }).flatMap(([what, names]) => (names.size === 0 ? [] : `${what}: ${[...names].join(", ")}`));
  return {
    file,
    name,
    header,
    events,
    lines: spelled.map(({ line }) => line),
    ids: reader.ids,
    notices:
      differences.length === 0 ? notices : [...notices, `${file}: ${differences.join("; ")}`],
  };
}

const HEADER = new Spelling("the header", [
  ...["format", "version", "servers", "variables", "implementation"],
  ...["server", "execution", "seed", "replay", "voters", "initial", "goesByApplied"],
]);
const EVENT = new Spelling("an event", [
  ...["server", "seq", "action", "received", "command", "index", "round", "sent", "changed"],
  "applied",
]);
const HEADER_DOMAINS = {
  version: "natural",
  seed: "natural",
  servers: "names",
  voters: "names",
  server: "server",
  execution: "server",
};
const EVENT_DOMAINS = { server: "server", seq: "natural", index: "natural", round: "natural" };
const CHANGED = new Spelling("changed", VARIABLES);
const ENTRY = new Spelling("an entry", ["term", "command"], {
  data: "command",
  value: "command",
});

/** Names that have a place in the format: where they are in another one, the format says so. */
const NAMES = new Set([
  ...VARIABLES,
  ...Object.keys(Object.assign({}, ...Object.values(EVENT_FIELDS))),
]);

class StepReader {
  /** Fields that mean nothing here, each once. */
  readonly ignored = new Set<string>();
  /** What is not written as the format has it, each once. */
  readonly otherwise = new Set<string>();
  /** By the ids as they are written, those that the format gives the messages. */
  readonly ids = new Map<string, string>();
  #servers: ReadonlySet<string> = new Set();
  /** How many events a server has more than it numbered. */
  readonly #added = new Map<string, number>();
  /** Where the log of a server begins behind its snapshot. */
  readonly #logStarts = new Map<string, number>();

  header(value: unknown): unknown {
    const fields = this.#fieldsOf(value, HEADER, "");
    if (Array.isArray(fields.servers)) this.#servers = new Set(fields.servers.map(String));
    return this.#withValues(fields, HEADER_DOMAINS);
  }

  /** Reads the fields that have these domains. */
  #withValues(fields: Fields, domains: Readonly<Record<string, string>>): Fields {
    for (const [name, domain] of Object.entries(domains))
      if (fields[name] !== undefined) fields[name] = this.#valueOf(domain, fields[name]);
    return fields;
  }

  /** The event of a line; several where it sends requests to several servers. */
  events(value: unknown): readonly Fields[] {
    const event = this.#withValues(this.#fieldsOf(value, EVENT, ""), EVENT_DOMAINS);
    const action = ACTIONS.find((name) => plain(name) === plain(String(event.action)));
    if (action !== undefined) event.action = action;
    for (const name of ["changed", "sent", "applied"]) if (event[name] === null) delete event[name];
    if (Array.isArray(event.sent)) event.sent = event.sent.map((message) => this.#message(message));
    if (event.changed !== undefined)
      event.changed = this.#changes(event.changed, String(event.server));
    if (event.command !== undefined) event.command = this.#commandOf(event);
    if (Array.isArray(event.applied)) event.applied = event.applied.map(commandText);
    const toPeer = action === undefined ? null : messageToPeer(action);
    return toPeer === null ? this.#numbered([event]) : this.#numbered(oneForEachMessage(event));
  }

  /** The event with what it receives under the format's id. */
  withReceipt(event: Fields): Fields {
    const received = this.ids.get(String(event.received));
    return received === undefined ? event : { ...event, received };
  }

  /** Gives events and messages the numbers that they have in the format. */
  #numbered(events: readonly Fields[]): readonly Fields[] {
    return events.map((event, place) => {
      const server = String(event.server);
      const added = (this.#added.get(server) ?? 0) + (place === 0 ? 0 : 1);
      this.#added.set(server, added);
      const seq = typeof event.seq === "number" ? event.seq + added : event.seq;
      const sent = Array.isArray(event.sent)
        ? (event.sent as readonly Fields[]).map((message, k) => {
            const id = `${server}:${seq}:${k + 1}`;
            if (message.id !== undefined) this.#remember(String(message.id), id);
            return { ...message, id };
          })
        : event.sent;
      return { ...event, seq, ...(sent === undefined ? {} : { sent }) };
    });
  }

  #remember(written: string, id: string): void {
    if (this.ids.has(written) && this.ids.get(written) !== id) {
      throw new FormFault(
        "sent",
        `two messages have the id ${told(written)}`,
        "Give each message of a broadcast an id of its own, server:seq:k",
      );
    }
    this.ids.set(written, id);
  }

  #fieldsOf(value: unknown, spelling: Spelling, where: string): Fields {
    const { fields, unknown } = spelling.read(value);
    const kept: Fields = { ...fields };
    for (const name of unknown) {
      const its: unknown = Reflect.get(Object(value), name);
      if (NAMES.has(name) || (name === "note" && typeof its === "string")) kept[name] = its;
      else this.ignored.add(`${where}${name}`);
    }
    return kept;
  }

  #message(value: unknown): Fields {
    const given = asObject(value, "a message");
    const type = MESSAGES.find((name) => name === given.type) ?? messageType(given);
    if (type === null) return { ...given };
    if (type !== given.type) this.otherwise.add(`${told(given.type)} for ${type}`);
    const known = new Spelling(`a message ${type}`, fieldsOfMessage(type));
    const { fields, unknown } = known.read(value);
    for (const name of unknown) this.ignored.add(`${type}.${name}`);
    const form = formOf(type, { success: this.#valueOf("boolean", fields.success) === true });
    const own = Object.entries(fields).filter(([name]) => name in form);
    return this.#withValues({ id: fields.id, ...Object.fromEntries(own), type }, form);
  }

  #changes(value: unknown, server: string): Fields {
    const fields = this.#fieldsOf(value, CHANGED, "changed.");
    const changed: Fields = {};
    for (const [name, its] of Object.entries(fields)) {
      const variable = VARIABLES.find((known) => known === name);
      if (variable === undefined) changed[name] = its;
      else if (variable === "log") changed.log = its;
      else if (VARIABLE[variable].isByPeer) changed[name] = indexesOf(its, server);
      else changed[name] = this.#valueOf(VARIABLE[variable].domain, its);
    }
    const { snapshotIndex } = changed;
    if (typeof snapshotIndex === "number") this.#logStarts.set(server, snapshotIndex + 1);
    if (Array.isArray(changed.log)) changed.log = this.#logOf(changed.log, server);
    return changed;
  }

  /** A change of the log, or the whole log as a change from its start on. */
  #logOf(log: readonly unknown[], server: string): unknown {
    const isWhole = log.every((entry) => typeof entry === "object" && !Array.isArray(entry));
    if (isWhole) this.otherwise.add("whole logs");
    if (isWhole) return [this.#logStarts.get(server) ?? 1, this.#valueOf("entries", log)];
    const [from, entries, ...rest] = log;
    return [numberOf(from), this.#valueOf("entries", entries), ...rest];
  }

  #valueOf(domain: string, value: unknown): unknown {
    switch (domain) {
      case "natural":
      case "positive":
        return numberOf(value);
      case "server":
        return nameOf(value);
      case "names":
        return Array.isArray(value) ? value.map(nameOf) : value;
      case "vote":
        return NOBODY.has(value) && !this.#servers.has(String(value)) ? null : nameOf(value);
      case "servers":
        return this.#votesOf(value);
      case "role":
        return roleNamed(value);
      case "entries":
        return Array.isArray(value) ? value.map((entry) => this.#entry(entry)) : value;
      case "boolean":
      case "true":
      case "false":
        return value === "true" || (value === "false" ? false : value);
      default:
        return value;
    }
  }

  #votesOf(value: unknown): unknown {
    if (!Array.isArray(value)) return value;
    const votes = value.map(nameOf);
    const twice = votes.find((voter, place) => votes.indexOf(voter) < place);
    if (twice !== undefined) {
      this.otherwise.add(`${twice} twice in votesGranted`);
    }
    return [...new Set(votes)];
  }

  #entry(value: unknown): unknown {
    const { fields, unknown } = ENTRY.read(value);
    const { term, command } = fields;
    for (const name of unknown) this.ignored.add(`entry.${name}`);
    return { term: numberOf(term), command: this.#command(command) };
  }

  #command(value: unknown): unknown {
    if (value === undefined || value === null || typeof value === "string") return value;
    this.otherwise.add("commands that are not strings");
    return commandText(value);
  }

  /** The command of a ClientRequest: as its entry has it, where only that is written as an object. */
  #commandOf({ command, changed }: Fields): unknown {
    const log: unknown = Reflect.get(Object(changed), "log");
    const own = this.#command(command);
    const [entry, ...others] = Array.isArray(log) && Array.isArray(log[1]) ? log[1] : [];
    const logged: unknown = Reflect.get(Object(entry), "command");
    const isOtherwiseWritten =
      others.length === 0 && typeof logged === "string" && /^[[{]/.test(logged) && own === command;
    return isOtherwiseWritten && !/^[[{]/.test(String(own)) ? logged : own;
  }
}

/** An event for each message that a leader sends, with what changed for its receiver. */
function oneForEachMessage(event: Fields): readonly Fields[] {
  const { sent, changed, ...rest } = event;
  if (!Array.isArray(sent) || sent.length < 2) return [event];
  const { nextIndex, ...others } = Object(changed) as Fields;
  return sent.map((message: Fields, place) => {
    const next: unknown = Reflect.get(Object(nextIndex), String(message.to));
    const its = {
      ...(place === 0 ? others : {}),
      ...(next === undefined ? {} : { nextIndex: { [String(message.to)]: next } }),
    };
    return { ...rest, sent: [message], ...(Object.keys(its).length === 0 ? {} : { changed: its }) };
  });
}

/** The name of a server, or of an execution, may be written as a number. */
function nameOf(value: unknown): unknown {
  return Number.isInteger(value) ? String(value) : value;
}

/** A leader may have an index for itself as well, which says nothing. */
function indexesOf(value: unknown, server: string): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([peer, index]) =>
      peer === server ? [] : [[peer, numberOf(index)]],
    ),
  );
}
