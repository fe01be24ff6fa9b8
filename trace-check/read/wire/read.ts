/** Reads the lines of a wire trace as events. */
import { FormatError } from "../../../src/trace/error.ts";
import { asObject, boolean } from "../../../src/trace/shape.ts";
import { indexOfApplied } from "../../kernel/reader.ts";
import type { Fields } from "../files/fields.ts";
import { canonicalJson } from "../files/json.ts";
import { requireSame } from "../files/merge.ts";
import type { Section } from "../files/sections.ts";
import { atLine } from "../files/traces.ts";
import type { OtherMessage } from "../handlers/call.ts";
import { readApplied } from "../handlers/read-entry.ts";
import { MessageReader, readOther } from "../handlers/read-message.ts";
import { inField, integer, readOptional } from "../lenient/values.ts";
import { readWireHeader, type WireEvent, type WireHeader } from "./format.ts";

/** The lines of one server so far. */
interface Writer {
  readonly file: string;
  /** That of its last line. Undefined if that line had none: the next one is then not checked. */
  seq: number | undefined;
}

/** Reads the sections of one execution, one after the other. */
export class WireReader {
  readonly header: WireHeader;
  /** The rules that the headers allow. */
  readonly allow: readonly string[];
  /** The empty entries that the indexes of `applied` do not count. */
  uncounted: readonly number[] = [];
  readonly #sections: readonly (readonly [Section, WireHeader])[];

  /** @throws TraceFormatError */
  constructor(sections: readonly Section[]) {
    const headers = sections.map(({ file, header: { value, line } }) => ({
      file,
      line,
      header: atLine(file, line, () => readWireHeader(value)),
    }));
    requireSame(headers, [
      "servers",
      "voters",
      "witnesses",
      "goesByApplied",
      "commitQuorum",
      "startIndex",
      "votersChange",
    ]);
    this.#sections = headers.map(({ header }, position) => [sections[position] as Section, header]);
    this.header = headers[0]?.header as WireHeader;
    this.allow = headers.flatMap(({ header }) => header.allow ?? []);
  }

  /**
   * Calls `take` for each event. Each reading gives the events the same numbers.
   *
   * @throws TraceFormatError also for a FormatError of `take`
   */
  async read(take: (event: WireEvent) => void): Promise<void> {
    const shared = {
      count: 0,
      writers: new Map<string, Writer>(),
      take,
      uncounted: this.uncounted,
    };
    for (const [section, header] of this.#sections) {
      const reader = new LineReader(section.file, header, shared);
      try {
        for await (const lines of section.read()) {
          for (const { value, line } of lines)
            atLine(section.file, line, () => reader.read(value, line));
        }
      } finally {
        for (const notice of reader.parts.notices) section.notices.add(notice);
      }
    }
  }
}

/** What the readers of an execution's files share. */
interface SharedByReaders extends Readonly<Pick<WireReader, "uncounted">> {
  count: number;
  readonly writers: Map<string, Writer>;
  readonly take: (event: WireEvent) => void;
}

class LineReader {
  readonly parts: MessageReader;
  readonly #file: string;
  readonly #header: WireHeader;
  readonly #shared: SharedByReaders;

  constructor(file: string, header: WireHeader, shared: SharedByReaders) {
    this.#file = file;
    this.#header = header;
    this.#shared = shared;
    // A -1 stays as it is. `Numbering` sees it in the messages.
    this.parts = new MessageReader(file, header, () => {});
  }

  /**
   * A line with several things has them in this order: restart, receipts, sends, applied entries.
   */
  read(value: unknown, line: number): void {
    const fields = asObject(value, "a line");
    const server = this.parts.server(fields.server ?? this.#header.server, "server");
    const isRestart = readOptional(fields.restarted, "restarted", boolean) === true;
    this.#requireNoLoss(server, fields.seq, isRestart);
    const shared = this.#shared;
    const file = this.#file;
    if (isRestart) shared.take({ kind: "restarted", at: shared.count++, file, line, server });
    eachOf(fields.received, "received", (it) => this.#message(it, "received", server, line));
    eachOf(fields.sent, "sent", (it) => this.#message(it, "sent", server, line));
    eachOf(fields.applied, "applied", (it) => {
      const applied = asObject(it, "what was applied");
      const number = integer(applied.index, "index");
      const index = indexOfApplied(number, shared.uncounted);
      const [command] = applied.command === undefined ? [] : readApplied([applied.command]);
      shared.take({
        kind: "applied",
        at: shared.count++,
        file,
        line,
        server,
        index,
        number,
        command,
        stateDigest: readOptional(applied.stateDigest, "stateDigest", canonicalJson),
      });
    });
  }

  /** Reads one message, and passes it on as an event. @throws FormatError */
  #message(logged: unknown, kind: "sent" | "received", server: string, line: number): void {
    const shared = this.#shared;
    const file = this.#file;
    const isSent = kind === "sent";
    const end = isSent ? "from" : "to";
    const message = this.parts.message(logged, server, end);
    const at = shared.count++;
    if (message === null || message.type === "PreVote") {
      const fields = logged as Fields;
      const other = readOther(fields);
      const read = { message: other, hasContent: hasContent(fields, other) };
      shared.take({ kind: "other", at, file, line, server, isSent, ...read });
      return;
    }
    if (message[end] !== server) {
      const problem = `${server} logs it as ${kind}, but the message names ${message[end]}`;
      throw new FormatError(end, problem, "Log each message at the server that sends or gets it");
    }
    shared.take({ kind, at, file, line, server, message });
  }

  /**
   * A server's lines must be in one file, and their `seq` must have no gap. A lost line would make
   * a correct server look wrong.
   *
   * @throws FormatError
   */
  #requireNoLoss(server: string, value: unknown, isRestart: boolean): void {
    const seq = value === undefined || value === null ? undefined : integer(value, "seq");
    const writer = this.#shared.writers.get(server);
    if (writer !== undefined && writer.file !== this.#file) {
      const problem = `${writer.file} has lines of ${server} too, so their order is not known`;
      throw new FormatError("server", problem, "Join the files of a server, the oldest first");
    }
    const isFirst = writer === undefined;
    // Undefined if the server's last line had no `seq`. This one is then not checked.
    const lastSeq = isFirst ? 0 : writer.seq;
    // The numbers may begin at 0 or at 1, and again after a restart.
    const beginsAgain = (isFirst || isRestart) && seq !== undefined && seq <= 1;
    if (seq !== undefined && lastSeq !== undefined && seq !== lastSeq + 1 && !beginsAgain) {
      const expected = lastSeq + 1;
      const problem = `${server} should go on with ${expected}, and has ${seq}: a line is lost or out of order`;
      const remedy = 'Log every line of a server in order, and "restarted" when it starts again';
      throw new FormatError("seq", problem, remedy);
    }
    if (isFirst) this.#shared.writers.set(server, { file: this.#file, seq });
    else writer.seq = seq;
  }
}

/**
 * Reads each item of a field. An error names the field and the position. A field has one item, or a
 * list of them.
 */
function eachOf(value: unknown, field: string, read: (item: unknown) => void): void {
  if (value === undefined || value === null) return;
  if (!Array.isArray(value)) inField(field, () => read(value));
  else
    for (const [position, item] of value.entries())
      inField(field, () => inField(`[${position}]`, () => read(item)));
}

/** Whether a message has more than its type, its term and its two ends. */
function hasContent(fields: Fields, { type, term, from, to }: OtherMessage): boolean {
  const read = [type, fields.name, term, from, to].filter((it) => it !== undefined);
  // A type may be an enum with a value, such as "Commit(7)".
  return Object.keys(fields).length > read.length || Number.isNaN(term) || /\d/.test(type);
}
