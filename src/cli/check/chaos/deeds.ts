/** What one line of a chaos test logs, in a few words. It also reads the messages that the check ignores. */
import {
  describeLoggedWrite,
  Interpreter,
  openMapping,
  Rejection,
} from "../../../../trace-check/index.ts";
import { counted } from "../../../support/counted.ts";
import { truncate } from "../../../support/text.ts";
import { isObject } from "../../../support/unknown.ts";
import { FormatError } from "../../../trace/error.ts";
import type { Fields } from "./files.ts";

/** One thing that a server has done. */
export interface Deed {
  /** `error` is a message with a text of its own. */
  readonly kind: "restart" | "snapshot" | "error" | "stored" | "note" | "fault" | "usual";
  readonly text: string;
  /** The same for deeds that differ only in their numbers. */
  readonly shape: string;
  readonly message?: Envelope;
}

interface Envelope {
  readonly isSent: boolean;
  readonly peer: string;
  readonly id: unknown;
  /** Undefined if its type does not say. */
  readonly isRequest: boolean | undefined;
  /** The message alone, without its term and its peer. */
  readonly words: string;
}

const MAX_TEXT = 120;
const MAX_DEPTH = 3;
const MAX_VALUES = 3;
const ENVELOPE = /^(id|from|to|term|preVote)$/i;
const ERROR_FIELD = /err|reason|exception|fail/i;
const DATA_FIELD = /^(data|command|snapshot|state|payload|id|type|from|to)$/i;

/** Reads the lines of one trace, in their order. A reply may get its type from its request. */
export class DeedReader {
  readonly #interpreter: Interpreter;
  readonly #servers: readonly string[];

  /** @param mapping the entries of `--mapping` and `--read` */
  constructor(header: Fields, mapping: readonly string[]) {
    const stated = [...toList(header.read).map(String), ...mapping];
    this.#interpreter = new Interpreter(openMapping(header, stated), true);
    this.#servers = toList(header.servers).map(String);
  }

  /** Gives deeds only for a line of this server. */
  read(logged: Fields, server: string): readonly Deed[] {
    try {
      const line = this.#interpreter.readLine(logged) as Fields;
      return String(logged.server) === server ? listDeeds(line, logged, this.#servers) : [];
    } catch (error) {
      // The check explains an invalid line.
      if (error instanceof Rejection || error instanceof FormatError) return [];
      throw error;
    }
  }
}

/** The remark of `run.note`, if the line has one. */
export function readNote({ note }: Fields): string | undefined {
  return typeof note === "string" ? truncate(note, MAX_TEXT) : undefined;
}

function listDeeds(line: Fields, logged: Fields, servers: readonly string[]): readonly Deed[] {
  const listMessages = (field: "sent" | "received") => {
    const [read, own] = [listObjects(line[field]), listObjects(logged[field])];
    return read.map((it, at) => readMessage(it, own[at] ?? own[0] ?? it, field));
  };
  const note = readNote(logged);
  return [
    ...(line.restarted === true ? [createDeed("restart", "restarted")] : []),
    ...listMessages("received"),
    ...(line.stored
      ? [createDeed("stored", `stored ${describeLoggedWrite(line.stored, servers)}`)]
      : []),
    ...listMessages("sent"),
    ...listObjects(line.applied).map(({ index }) => createDeed("usual", `applied index ${index}`)),
    ...describeClient(line.chaos).map((text) => createDeed("usual", text)),
    ...(note === undefined ? [] : [createDeed("note", `note: ${note}`)]),
  ];
}

function createDeed(kind: Deed["kind"], text: string): Deed {
  return { kind, text, shape: omitNumbers(text) };
}

function omitNumbers(text: string): string {
  return text.replace(/\d+/g, "").replace(/entries {2}to |entry /, "entries");
}

/** Inspections and rejections are many, and change nothing. */
function describeClient(chaos: unknown): readonly string[] {
  const { propose, retry, read, answered, state } = isObject(chaos) ? chaos : {};
  if (propose ?? retry) return [`was asked to propose ${propose ?? retry}`];
  if (read) return [`was asked to read: ${read}`];
  if (!answered || /^i\d+$/.test(String(answered))) return [];
  if (!Array.isArray(state)) return [`acknowledged ${answered} to its client`];
  return [`answered ${answered} with ${counted(state.length, "command")}`];
}

/** @param own the same message in the user's names */
function readMessage(fields: Fields, own: Fields, direction: "sent" | "received"): Deed {
  const isSent = direction === "sent";
  const [end, type] = [isSent ? "to" : "from", String(fields.type)];
  const peer = String(fields[end] ?? own[end] ?? "a server");
  const remark = findRemark(own, MAX_DEPTH);
  const words = nameMessage(fields, own) + (remark ? ` "${truncate(remark, MAX_TEXT)}"` : "");
  const term = fields.term === undefined ? "" : ` (term ${fields.term})`;
  const commit = fields.leaderCommit ? `, commit index ${fields.leaderCommit}` : "";
  const isRequest = /Request$|Response$/.test(type) ? type.endsWith("Request") : undefined;
  return {
    kind: remark ? "error" : type === "InstallSnapshotRequest" ? "snapshot" : "usual",
    text: `${isSent ? "sent" : "got"} ${words}${term} ${end} ${peer}${commit}`,
    shape: `${direction} ${omitNumbers(words)} ${peer}`,
    message: { isSent, peer, id: own.id ?? fields.id, isRequest, words },
  };
}

function nameMessage(fields: Fields, own: Fields): string {
  const { type, preVote, prevLogIndex = 0, lastIncludedIndex } = fields;
  const vote = preVote === true ? "pre-vote" : "vote";
  switch (type) {
    case "RequestVoteRequest":
      return preVote === true ? "a pre-vote request" : "a RequestVote";
    case "RequestVoteResponse":
      return fields.voteGranted === true ? `a ${vote}` : `a ${vote} rejection`;
    case "AppendEntriesRequest": {
      const [count, before] = [toList(fields.entries).length, Number(prevLogIndex)];
      if (count === 0) return "a heartbeat";
      return count === 1 ? `entry ${before + 1}` : `entries ${before + 1} to ${before + count}`;
    }
    case "AppendEntriesResponse":
    case "InstallSnapshotResponse":
      if (fields.success === undefined) return "a reply";
      return fields.success === true
        ? "an acknowledgement"
        : `a rejection${listValues(own, "number")}`;
    case "InstallSnapshotRequest":
      return `a snapshot${lastIncludedIndex === undefined ? "" : ` up to index ${lastIncludedIndex}`}`;
    case "PreVote":
      return `a pre-vote message${listValues(own, "boolean")}`;
    default:
      return truncate(String(fields.name ?? own.type ?? "another message"), MAX_TEXT);
  }
}

/** The user's own fields of one type, such as the hint of a rejection. */
function listValues(own: Fields, type: "number" | "boolean"): string {
  const values = Object.entries(own).filter(
    ([name, it]) => typeof it === type && !ENVELOPE.test(name),
  );
  const words = values.slice(0, MAX_VALUES).map(([name, it]) => `${name} ${it}`);
  return words.length === 0 ? "" : ` with ${words.join(", ")}`;
}

/** A text with blanks is for people, and so is one in a field such as `error`. */
function findRemark(fields: Fields, depth: number, isError = false): string | undefined {
  for (const [name, value] of Object.entries(fields)) {
    if (DATA_FIELD.test(name) && typeof value === "string") continue;
    const isNamed = isError || ERROR_FIELD.test(name);
    if (typeof value === "string" && (isNamed ? value !== "" : value.includes(" "))) return value;
    const inner = isObject(value) && depth > 1 && findRemark(value, depth - 1, isNamed);
    if (inner) return inner;
  }
  return undefined;
}

function toList(value: unknown): readonly unknown[] {
  return value === undefined || value === null ? [] : Array.isArray(value) ? value : [value];
}

function listObjects(value: unknown): readonly Fields[] {
  return toList(value).filter(isObject);
}
