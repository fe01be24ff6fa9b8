/** Reads messages by the certificate's table of translations, and records each row that it uses. */
import type { Translation } from "./certificate.ts";
import { hasCorrection, requireCorrections } from "./corrections.ts";
import { type Fields, isObject, nameOf } from "./json.ts";
import { MissingFields } from "./missing.ts";
import {
  type Kind,
  type Message,
  type MessagePlace,
  readMessage,
  readsField,
  typeOf,
} from "./read-message.ts";
import { OWN_NAMES, obviousName, type Reader } from "./reader.ts";
import { sourceOf, valueAt } from "./source.ts";
import { rowFor, translate, typeNameIn } from "./translate.ts";
import { need } from "./verdict.ts";

const REQUESTS: Partial<Record<Kind, string>> = {
  Ask: "RequestVoteRequest",
  Entries: "AppendEntriesRequest",
  Commit: "InstallSnapshotRequest",
};

export class Translator {
  readonly #table: readonly Translation[];
  readonly #reader: Reader;
  readonly #used = new Set<Translation>();
  /** The type of the last message with each id, by its server, its end and its peer. */
  readonly #requests: Map<string, string | undefined> | undefined;
  /** The paths that occur in some message, each with the type of that message. */
  readonly #present = new Set<string>();
  /** By such a path: the correction that has read a missing value as true. */
  readonly #absent = new Map<string, string>();
  /** By each correction with `=word` that was used: whether some message has that word. */
  readonly #words = new Map<string, boolean>();
  readonly #missing = new MissingFields();

  constructor(table: readonly Translation[], reader: Reader) {
    table.forEach(requireWellFormed);
    this.#table = table;
    this.#reader = reader;
    if (table.some(({ answers }) => answers !== undefined)) this.#requests = new Map();
  }

  /** Reads a message. Call it in the order of its server's lines. */
  read(logged: unknown, place: MessagePlace, header: Fields): Message {
    const reader = this.#reader;
    if (!isObject(logged)) return readMessage(logged, place, reader);
    const { server, end } = place;
    const other = end === "from" ? "to" : "from";
    const [own] = reader.split("message", logged);
    const key = `${server} ${nameOf(own[other])} ${nameOf(own.id)}`;
    const row = rowFor(this.#table, logged, this.#requests?.get(`${other} ${key}`));
    const fields = row ? this.#translate(logged, row, header) : logged;
    const message = readMessage(fields, place, reader);
    // A handler trace without states is read here too, and takes no corrections.
    if (header.format === "lockstep-raft-wire") {
      const [translated] = row ? reader.split("message", fields) : [own];
      const type = row?.type ?? typeOf(own, logged, reader) ?? "ignore";
      const reading = { logged, own, row, type, message };
      requireCorrections(header, reading);
      if (message.kind !== "PreVote") this.#missing.note(reading, translated);
    }
    if (message.id !== undefined) this.#requests?.set(`${end} ${key}`, REQUESTS[message.kind]);
    return message;
  }

  finish(): void {
    this.#missing.finish();
    for (const [correction, occurs] of this.#words)
      need(occurs, `no message has the word of ${correction}. Use a word that the trace has`);
    // If no message has `x`, then `!x` is a constant, and a constant needs the header.
    for (const [path, correction] of this.#absent)
      need(this.#present.has(path), needsHeader(correction));
  }

  #translate(logged: Fields, row: Translation, header: Fields): Fields {
    const reader = this.#reader;
    if (!this.#used.has(row)) {
      this.#used.add(row);
      const { shape, tags = [], answers, type, fields, onlyNames = [] } = row;
      const condition = [shape, ...tags, ...(answers ? [`after ${answers}`] : [])].join(" ");
      reader.readAs.push({ place: "message", logged: condition, name: type });
      for (const [name, source] of Object.entries(fields))
        reader.readAs.push({ place: "field", logged: `${source} of ${type}`, name });
      for (const name of onlyNames)
        reader.readAs.push({ place: "field", logged: `no other field of ${type}`, name });
    }
    for (const [field, text] of Object.entries(row.fields)) {
      const correction = `${field}=${text}`;
      if (text.includes("=") && this.#words.get(correction) !== true)
        this.#words.set(correction, sourceOf(text.replace(/^!/, "")).read(logged) === true);
    }
    // Only the trace itself can give one of the format's own names another meaning.
    const name = typeNameIn(logged);
    const isInHeader = (correction: string) => hasCorrection(header, name, correction);
    const replace = (correction: string) => need(isInHeader(correction), needsHeader(correction));
    // In a message of the format, a missing field has a meaning too.
    for (const [field, text] of obviousName("type", name) ? Object.entries(row.fields) : []) {
      if (field.startsWith("entry.")) continue;
      const { path, read } = sourceOf(text);
      const correction = `${field}=${text}`;
      if (isConstantOrDerived(row.type, field, text)) replace(correction);
      else if (valueAt(logged, path as string) !== undefined) this.#present.add(`${name} ${path}`);
      else if (read(logged) === true && !isInHeader(correction))
        this.#absent.set(`${name} ${path}`, correction);
    }
    return translate(logged, row, {
      replace,
      drop: (fields) => reader.leaveUnread("fields of entries besides the command", fields),
    });
  }
}

const needsHeader = (correction: string) =>
  `${correction} changes the meaning of a name of the format, so the header needs it in "read"`;

/** The format's field at the top of a path. */
const ownFieldOf = (path: string | null) => obviousName("message", path?.split(".")[0] ?? "");

/** Whether a source is a constant, or is computed from a field that has a meaning already. */
function isConstantOrDerived(type: string, field: string, text: string): boolean {
  const { path } = sourceOf(text);
  const own = ownFieldOf(path);
  if (own === undefined) return path === null;
  const isFree = !readsField(type, own) || (own === "commit" && field === "leaderCommit");
  return text !== path || !(own === field || isFree);
}

/** Otherwise a row could bypass the checks with `Success`, or select one message by its id. */
function requireWellFormed({ fields, tags = [] }: Translation): void {
  for (const field of Object.keys(fields))
    need(
      OWN_NAMES.message.has(field) || field === "entry.term" || field === "entry.command",
      `${field} is not a name of the format`,
    );
  for (const tag of tags)
    need(ownFieldOf(sourceOf(tag).path) === undefined, `the tag ${tag} uses a name of the format`);
}
