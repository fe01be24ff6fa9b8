import { createHash } from "node:crypto";
import type { Entry } from "../../core/index.ts";
import { ByteWriter, DecodeError } from "../codec/index.ts";

/**
 * The trace has a hash instead of a longer command, so that no line is too long.
 * @limit tracing
 */
export const MAX_TRACED_COMMAND_CHARACTERS = 1024;

/** The command as the trace shows it. The result is the same in every event. */
export function shortCommand(command: string): string {
  if (command.length <= MAX_TRACED_COMMAND_CHARACTERS) return command;
  return `sha256:${createHash("sha256").update(command).digest("hex")}`;
}

/** The JSON of a command in the trace; `null` for the empty entry. */
export function commandJson(command: string | null): string {
  return command === null ? "null" : JSON.stringify(shortCommand(command));
}

/** How many bytes the JSON of an entry takes in a trace. */
export function entryJsonBytes(term: number, command: string | null): number {
  return entryJson(term, "").length + commandJsonBytes(command);
}

const HASHED_BYTES = commandJson("x".repeat(MAX_TRACED_COMMAND_CHARACTERS + 1)).length;

/** The size of `commandJson` in bytes, usually without building that text. */
function commandJsonBytes(command: string | null): number {
  if (command === null) return "null".length;
  if (command.length > MAX_TRACED_COMMAND_CHARACTERS) return HASHED_BYTES;
  if (MAY_NEED_MORE_BYTES.test(command)) return Buffer.byteLength(commandJson(command));
  // Two quotes around it, and a backslash for each quote in it.
  let bytes = command.length + 2;
  for (let at = command.indexOf('"'); at >= 0; at = command.indexOf('"', at + 1)) bytes++;
  return bytes;
}

/** Characters that need more than one byte in JSON. Quotes are counted separately. */
const MAY_NEED_MORE_BYTES = /[^ -[\]-\x7f]/;

/** The JSON of an entry. `json` is the JSON of its command. */
export function entryJson(term: number, json: string): string {
  return `{"term":${term},"command":${json}}`;
}

/**
 * The size of a command on a server that traces. It is the size of its entry in the trace, where
 * one character may need six bytes. A long command is traced as a hash, so its length in memory
 * counts instead.
 */
export function tracedSize(command: string): number {
  return Math.max(command.length, entryJsonBytes(Number.MAX_SAFE_INTEGER, command));
}

/**
 * Traced lines in a record refer to that record's entries, which are numbered from 0. `␁N␃` stands
 * for the JSON of the command of entry N. `␂N,COUNT␃` stands for the JSON of COUNT entries from N
 * on, separated by commas. JSON never contains these control characters.
 */
const COMMAND = 0x01;
const ENTRIES = 0x02;
const END = 0x03;

export function commandReference(position: number): string {
  return `\u0001${position}\u0003`;
}

export function entriesReference(position: number, count: number): string {
  return `\u0002${position},${count}\u0003`;
}

/**
 * Expands the references in the lines to the texts of the record's entries.
 *
 * @throws DecodeError for a reference to an entry that the record lacks
 */
export function expandReferences(lines: Uint8Array, entries: readonly Entry[]): Buffer {
  const writer = new ByteWriter(2 * lines.length);
  let copied = 0;
  for (let at = 0; at < lines.length; at++) {
    const marker = lines[at];
    if (marker !== COMMAND && marker !== ENTRIES) continue;
    writer.bytes(lines.subarray(copied, at));
    const end = lines.indexOf(END, at);
    if (end < 0) throw new DecodeError("a reference of the trace has no end");
    const numbers = Buffer.from(lines.subarray(at + 1, end)).toString("latin1");
    const text = marker === COMMAND ? commandOf(numbers, entries) : entriesOf(numbers, entries);
    writer.bytes(Buffer.from(text));
    at = end;
    copied = end + 1;
  }
  writer.bytes(lines.subarray(copied));
  return writer.written();
}

function commandOf(numbers: string, entries: readonly Entry[]): string {
  const entry = /^\d{1,9}$/.test(numbers) ? entries[Number(numbers)] : undefined;
  if (entry === undefined) throw new DecodeError(`the trace refers to entry ${numbers}`);
  return commandJson(entry.command);
}

function entriesOf(numbers: string, entries: readonly Entry[]): string {
  const [, position = "", count = ""] = /^(\d{1,9}),(\d{1,9})$/.exec(numbers) ?? [];
  const first = Number(position);
  const referenced = entries.slice(first, first + Number(count));
  if (count === "" || referenced.length === 0 || referenced.length !== Number(count)) {
    throw new DecodeError(`the trace refers to entries ${numbers}`);
  }
  return referenced.map(({ term, command }) => entryJson(term, commandJson(command))).join(",");
}
