/**
 * Decodes a step trace leniently. It accepts a number as a name, an object as a command, a
 * whole log, and several requests in one event, and converts them to the format's own form. It
 * rejects a line that still breaks the format's rules.
 */

import { TraceFormatError } from "../../../src/trace/error.ts";
import { checkEvent } from "../../../src/trace/event.ts";
import {
  ACTIONS,
  type TraceEvent,
  type TraceHeader,
  VARIABLES,
} from "../../../src/trace/format.ts";
import { checkHeader } from "../../../src/trace/header.ts";
import { noEvents } from "../../../src/trace/parser.ts";
import {
  EVENT_FIELDS,
  formOf,
  MESSAGES,
  messageToPeer,
  VARIABLE,
} from "../../../src/trace/protocol/index.ts";
import { asObject, describeValue } from "../../../src/trace/shape.ts";
import { recoverAfter, type TraceForm, traceForm } from "../../../src/trace/trace-form.ts";
import { ROLES } from "../../kernel/read/canonical.ts";
import { decodeRole } from "../../kernel/read/decode.ts";
import { parseDigits } from "../../kernel/read/forms.ts";
import { fieldsOf } from "../files/fields.ts";
import { canonicalJson, largeInteger } from "../files/json.ts";
import type { StepLine } from "../files/merge.ts";
import { noteText } from "../files/note.ts";
import type { OnLineError, ParsedLine, Section } from "../files/sections.ts";
import { atLine, QuietTrace } from "../files/traces.ts";
import { fieldsOfMessage, messageType } from "./messages.ts";
import type { References } from "./references.ts";
import { fieldNamed, normalizeName, Spelling } from "./spelling.ts";
import { UnreadValues } from "./unread-values.ts";

type MutableFields = Record<string, unknown>;

const HEADER = new Spelling(
  "the header",
  "format version servers variables implementation server execution seed replay voters initial goesByApplied",
);
const EVENT = new Spelling(
  "an event",
  "server seq action received command index round sent changed applied",
);
const CHANGED = new Spelling("changed", VARIABLES.join(" "));
const ENTRY = new Spelling("an entry", "term command", { data: "command", value: "command" });

/** The types of values that the fields of a header and of an event may have. */
const DOMAINS = {
  version: "natural",
  seed: "natural",
  seq: "natural",
  index: "natural",
  round: "natural",
  servers: "names",
  voters: "names",
  server: "server",
  execution: "server",
};

/**
 * Field names of the format. One at the wrong level is kept, so that the format check reports it.
 */
const NAMES = new Set([...VARIABLES, ...Object.values(EVENT_FIELDS).flatMap(Object.keys)]);

/** Values that programs write for "has not voted". */
const NO_VOTE: ReadonlySet<unknown> = new Set(["", -1, 0]);

export class StepReader {
  readonly header: TraceHeader;
  readonly section: Section;
  readonly values = new UnreadValues();
  readonly #references: References;
  readonly #form: TraceForm;
  /** For the notes: unknown fields, and spellings that were converted. */
  readonly #ignored = new Set<string>();
  readonly #converted = new Set<string>();
  /** By server, how many events were added by splitting broadcasts. */
  readonly #added = new Map<unknown, number>();
  /** Maps the logger's own id to the format's, if they differ. It has only this file's messages. */
  readonly #ids = new Map<string, string>();
  /** By server, the first index of the log after its snapshot. */
  readonly #logStarts = new Map<unknown, number>();
  /** Whether all lines so far have the format's own spelling. Such lines need no conversion. */
  #isExact = true;

  /** @param references shared by the files of an execution @throws TraceFormatError */
  constructor(section: Section, references: References) {
    const { file, header } = section;
    this.section = section;
    this.#references = references;
    this.header = atLine(file, header.line, () => {
      const read = this.#withValues(this.#fieldsOf(header.value, HEADER), DOMAINS);
      // Without a header, the other fields of the line show which format to advise.
      return checkHeader(fieldsOf(read).format === undefined ? header.value : read, { keys: 0 });
    });
    this.#form = traceForm(this.header);
    this.values.see(header.value);
  }

  /**
   * Decodes the lines after the header, in batches. At the end it adds a notice on what it
   * converted or ignored.
   *
   * @throws TraceFormatError if a line is invalid or ambiguous, unless `onError` is given
   */
  async *lines(onError?: OnLineError): AsyncGenerator<readonly StepLine[]> {
    const { file, header, notices, read } = this.section;
    const decode = (each: ParsedLine) => atLine(file, each.line, () => this.#line(each));
    let hasLines = false;
    for await (const lines of read(onError)) {
      hasLines ||= lines.length > 0;
      yield onError === undefined ? lines.map(decode) : this.#decodeValid(lines, decode, onError);
    }
    // The file of one server may have no events. `openSteps` throws if no file has any.
    if (!hasLines && this.header.server === undefined) {
      const fault = noEvents();
      if (notices.size > 0) throw new TraceFormatError(file, header.line, fault);
      throw new QuietTrace(file, header.line, fault.problem, fault.remedy);
    }
    const ignored = { kind: "notInFormat", names: [...this.#ignored] } as const;
    if (this.#converted.size > 0) {
      const converted = `read as intended: ${[...this.#converted].join(", ")}`;
      const text = this.#ignored.size > 0 ? `${converted}; ${noteText(ignored)}` : converted;
      const subject = [...this.#converted, ...this.#ignored].join();
      notices.add({ kind: "readAsIntended", subject, place: file, text });
    } else if (this.#ignored.size > 0) notices.add({ ...ignored, place: file });
  }

  /**
   * Decodes the valid lines. After an invalid one it recovers, so that later lines do not fail too.
   */
  #decodeValid(
    lines: readonly ParsedLine[],
    decode: (line: ParsedLine) => StepLine,
    onError: OnLineError,
  ): readonly StepLine[] {
    const decoded: StepLine[] = [];
    for (const each of lines) {
      try {
        decoded.push(decode(each));
      } catch (error) {
        if (!(error instanceof TraceFormatError)) throw error;
        onError(error);
        const fields: MutableFields = fieldsOf(each.value);
        const server = nameOf(fieldNamed(fields, "server"));
        const seq = Number(fieldNamed(fields, "seq")) + (this.#added.get(server) ?? 0);
        recoverAfter({ server, seq }, this.#form);
      }
    }
    return decoded;
  }

  /**
   * Decodes one line. It tries the format's own form first, which is fast. After the first line in
   * another form, every line is converted.
   */
  #line({ value, line }: ParsedLine): StepLine {
    let written = value;
    let events: TraceEvent[] | undefined;
    try {
      if (this.#isExact) events = [checkEvent(value, this.#form)];
    } catch {
      // If the line is really invalid, the check after the conversion reports that.
      this.#isExact = false;
    }
    if (events === undefined) {
      written = this.#event(value);
      events = this.#numbered(written as MutableFields).map((event) => this.#checked(event));
    }
    const { server, seq, changed, note } = written as TraceEvent;
    this.values.see(value);
    this.values.add("note", note);
    if (changed?.snapshotIndex !== undefined)
      this.#logStarts.set(server, changed.snapshotIndex + 1);
    return { file: this.section.file, line, server, seq, events };
  }

  /**
   * Converts the names and values of an event to the format's own. It checks nothing: `checkEvent`
   * does that afterwards.
   */
  #event(value: unknown): MutableFields {
    const event = this.#withValues(this.#fieldsOf(value, EVENT), DOMAINS);
    event.action =
      ACTIONS.find((name) => normalizeName(name) === normalizeName(`${event.action}`)) ??
      event.action;
    for (const name of ["changed", "sent", "applied"]) if (event[name] === null) delete event[name];
    if (Array.isArray(event.sent)) event.sent = event.sent.map((message) => this.#message(message));
    if (event.changed !== undefined) event.changed = this.#changes(event.changed, event.server);
    // `#commandOf` reads the converted log, so it must come after `#changes`.
    if (event.command !== undefined) event.command = this.#commandOf(event);
    if (Array.isArray(event.applied)) event.applied = event.applied.map(commandText);
    return event;
  }

  /**
   * Splits a broadcast into one event for each request, and assigns the format's numbers and ids.
   */
  #numbered(whole: MutableFields): readonly MutableFields[] {
    const { server } = whole;
    const isBroadcast = ACTIONS.some((name) => name === whole.action && messageToPeer(name));
    // Each split adds events, so all later numbers of this server move up by that many.
    const added = this.#added.get(server) ?? 0;
    const events = isBroadcast ? oneForEachMessage(whole, this.values) : [whole];
    this.#added.set(server, added + events.length - 1);
    return events.map((event, position) => {
      // A `seq` that is not a number stays, so that the format check reports it.
      const seq = typeof event.seq === "number" ? event.seq + added + position : event.seq;
      const withId = (message: MutableFields, offset: number) => {
        const id = `${server}:${seq}:${offset + 1}`;
        const written = String(message.id ?? id);
        // Receipts still have the logger's id. `resolveIds` converts them after all files are read.
        if (written !== id) {
          this.#references.writtenIds.set(id, written);
          this.#ids.set(written, id);
        }
        return { ...message, id };
      };
      return { ...event, seq, ...(Array.isArray(event.sent) && { sent: event.sent.map(withId) }) };
    });
  }

  /**
   * Checks the form of an event. The check needs the format's id in `received`, but the event keeps
   * the logger's own: `resolveIds` converts that after all files are read.
   */
  #checked(event: MutableFields): TraceEvent {
    // The logger's id may be a number. `#numbered` has stored it as a string.
    const received = String(event.received);
    // The event has no receipt, or the format's id, or an id that this file has not sent so far.
    // It is checked as it is written.
    if (!this.#ids.has(received)) return checkEvent(event, this.#form);
    return { ...checkEvent({ ...event, received: this.#ids.get(received) }, this.#form), received };
  }

  /**
   * The known fields of an object, in a copy. The others go into the notes.
   *
   * @param where the path of the object, with a dot at its end
   */
  #fieldsOf(value: unknown, spelling: Spelling, where = ""): MutableFields {
    const { fields, unknown } = spelling.read(value);
    const kept: MutableFields = { ...fields };
    for (const name of unknown) {
      const fieldValue: unknown = fieldsOf(value)[name];
      if (NAMES.has(name) || (name === "note" && typeof fieldValue === "string"))
        kept[name] = fieldValue;
      else this.#ignore(`${where}${name}`, fieldValue);
    }
    return kept;
  }

  #ignore(name: string, value: unknown): void {
    this.#ignored.add(name);
    this.values.add(name, value);
  }

  /** Converts each field that `domains` lists, in place. */
  #withValues(fields: MutableFields, domains: Readonly<Record<string, string>>): MutableFields {
    for (const name in fields) fields[name] = this.#valueOf(domains[name], fields[name]);
    return fields;
  }

  /**
   * Converts a message, and drops the fields that its type does not have. An unknown type stays, so
   * that the format check reports it.
   */
  #message(value: unknown): MutableFields {
    const object = asObject(value, "a message");
    const type = MESSAGES.find((name) => name === object.type) ?? messageType(object);
    if (type === null) return { ...object };
    if (type !== object.type) this.#converted.add(`${describeValue(object.type)} for ${type}`);
    const { fields, unknown } = new Spelling(`a message ${type}`, fieldsOfMessage(type)).read(
      value,
    );
    for (const name of unknown) this.#ignore(`${type}.${name}`, object[name]);
    const form = formOf(type, { success: this.#valueOf("boolean", fields.success) === true });
    const own = Object.entries(fields).filter(([name]) => name in form);
    for (const name in fields)
      if (!(name in form || name === "id" || name === "type"))
        this.values.add(`${type}.${name}`, fields[name]);
    return this.#withValues({ id: fields.id, ...Object.fromEntries(own), type }, form);
  }

  /**
   * Converts the field `changed`. A whole log becomes `[from, entries]`, and begins after the
   * server's snapshot.
   */
  #changes(value: unknown, server: unknown): MutableFields {
    const changed = this.#fieldsOf(value, CHANGED, "changed.");
    for (const name of VARIABLES.filter((each) => each in changed && each !== "log")) {
      const { isByPeer, domain } = VARIABLE[name];
      const fieldValue = changed[name];
      if (isByPeer) this.values.add(`changed.${name}`, fieldsOf(fieldValue)[`${server}`]);
      changed[name] = isByPeer ? indexesOf(fieldValue, server) : this.#valueOf(domain, fieldValue);
    }
    const { log, snapshotIndex } = changed;
    if (!Array.isArray(log)) return changed;
    const isWhole = log.every((entry) => typeof entry === "object" && !Array.isArray(entry));
    if (isWhole) this.#converted.add("whole logs");
    // `#line` updates `#logStarts` only after this event, so a snapshot in the event comes first.
    // If the event has no snapshotIndex, the sum is NaN, and `||` takes the earlier start.
    const afterNewSnapshot = Number(snapshotIndex) + 1;
    const earlierStart = this.#logStarts.get(server) ?? 1;
    const start = afterNewSnapshot || earlierStart;
    const [from, entries, ...rest] = isWhole ? [start, log] : log;
    return { ...changed, log: [parseDigits(from), this.#valueOf("entries", entries), ...rest] };
  }

  /**
   * Converts a value to the type that the format has for it. A value that does not fit stays, so
   * that the format check reports it.
   */
  #valueOf(domain: string | undefined, value: unknown): unknown {
    if (domain === "natural" || domain === "positive") return parseDigits(value);
    if (domain === "role") return roleNamed(value);
    // A server may be named "0". Then that value is a vote for it.
    if (domain === "vote" && NO_VOTE.has(value) && !this.#form.servers.has(`${value}`)) return null;
    if (domain === "server" || domain === "vote") return nameOf(value);
    if (domain === "boolean" || domain === "true" || domain === "false") return booleanOf(value);
    if (!Array.isArray(value)) return value;
    if (domain === "entries") return value.map((entry) => this.#entry(entry));
    if (domain === "names") return value.map(nameOf);
    if (domain !== "servers") return value;
    // "servers" is a set, so a duplicate is removed. In "names" it stays.
    const names = value.map(nameOf);
    const duplicate = names.find((voter, position) => names.indexOf(voter) < position);
    if (duplicate !== undefined) this.#converted.add(`${duplicate} twice in votesGranted`);
    return [...new Set(names)];
  }

  /** Converts an entry. The spec has no extra fields, so `References` compares those. */
  #entry(value: unknown): unknown {
    const { fields, unknown } = ENTRY.read(value);
    const entry = { term: parseDigits(fields.term), command: this.#command(fields.command) };
    for (const name of unknown) {
      this.#converted.add(`entry.${name} (compared like the command)`);
      this.#references.addField(entry, name, fieldsOf(value)[name]);
    }
    return entry;
  }

  /** A command that is not a string becomes its canonical JSON. */
  #command(value: unknown): unknown {
    if (value === undefined || value === null || typeof value === "string") return value;
    this.#converted.add("commands that are not strings");
    return commandText(value);
  }

  /**
   * The command of a ClientRequest. If only the new entry has it as an object, that form is used.
   */
  #commandOf({ command, changed }: MutableFields): unknown {
    const own = this.#command(command);
    const { log } = fieldsOf(changed);
    const entries: unknown = Array.isArray(log) ? log[1] : undefined;
    const logged = Array.isArray(entries) && entries.length === 1 ? entries[0].command : null;
    const isObjectOrList = (text: unknown) => typeof text === "string" && /^[[{]/.test(text);
    // A command that `#command` has converted was not written as a string, and stays.
    const lacksObjectForm = own === command && !isObjectOrList(own);
    return lacksObjectForm && isObjectOrList(logged) ? logged : own;
  }
}

/** An event for each message that a leader sends, with what changed for its receiver. */
function oneForEachMessage(event: MutableFields, values: UnreadValues): readonly MutableFields[] {
  const { sent, changed, ...rest } = event;
  if (!Array.isArray(sent) || sent.length < 2) return [event];
  const { nextIndex, ...others } = fieldsOf(changed);
  for (const [peer, index] of Object.entries(fieldsOf(nextIndex)))
    if (!sent.some(({ to }) => to === peer)) values.add("changed.nextIndex", index);
  return sent.map((message, position) => {
    const next = fieldsOf(nextIndex)[message.to];
    const moved = next !== undefined && { nextIndex: { [message.to]: next } };
    const ownChanges = { ...(position === 0 && others), ...moved };
    return {
      ...rest,
      sent: [message],
      ...(Object.keys(ownChanges).length > 0 && { changed: ownChanges }),
    };
  });
}

/** The role that a name ends with, as in `StateLeader`. @throws FormatError */
function roleNamed(value: unknown): string {
  return decodeRole(
    ROLES.find((each) => normalizeName(String(value)).endsWith(normalizeName(each))) ?? value,
  );
}

/** A command as a string. Equal values give the same string, whatever the order of their fields. */
function commandText(value: unknown): string | null {
  if (value === null || typeof value === "string") return largeInteger(value) ?? value;
  return canonicalJson(value);
}

/** The name of a server, or of an execution, may be written as a number. */
function nameOf(value: unknown): unknown {
  return Number.isInteger(value) ? String(value) : value;
}

/** A boolean may be written as a string. */
function booleanOf(value: unknown): unknown {
  if (value === "true") return true;
  if (value === "false") return false;
  return value;
}

/** Reads indexes by peer. A leader's index for itself is ignored. */
function indexesOf(value: unknown, server: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const peers = Object.entries(value).filter(([peer]) => peer !== server);
  return Object.fromEntries(peers.map(([peer, index]) => [peer, parseDigits(index)]));
}
