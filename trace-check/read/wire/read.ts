/** Reads the lines of a wire trace as events. */

import { FormatError } from "../../../src/trace/error.ts";
import {
  countLostLines,
  type DecodedMessage,
  type DecodedWireLine,
  isNextSeq,
} from "../../kernel/read/decode.ts";
import { decodeAt, oneOrMany } from "../../kernel/read/forms.ts";
import { toList } from "../../kernel/read/json.ts";
import { LogEndReader } from "../../kernel/read/read-log-end.ts";
import { indexOfApplied } from "../../kernel/read/reader.ts";
import type { Fields } from "../files/fields.ts";
import { canonicalJson } from "../files/json.ts";
import { requireSame } from "../files/merge.ts";
import type { Section } from "../files/sections.ts";
import { atLine } from "../files/traces.ts";
import { receive, type Work } from "../files/work.ts";
import type { OtherMessage } from "../handlers/call.ts";
import { readApplied } from "../handlers/read-entry.ts";
import { MessageReader, readOther } from "../handlers/read-message.ts";
import {
  type EventPlace,
  type Gap,
  type ObservedEvent,
  readWireHeader,
  type ServerEvent,
  type WireHeader,
} from "./format.ts";
import { readObservation } from "./observed.ts";
import { readChange } from "./stored.ts";

/** The lines of one server so far. */
interface Writer {
  readonly file: string;
  /** That of its last line. Undefined if that line had none: the next one is then not checked. */
  seq: number | undefined;
}

/** They read the messages of one section. */
interface Readers {
  readonly messages: MessageReader;
  readonly ends: LogEndReader;
}

/** Reads the sections of one execution, one after the other. */
export class WireReader {
  readonly header: WireHeader;
  /** The rules that the headers allow. */
  readonly allow: readonly string[];
  /** The empty entries that the indexes of `applied` do not count. */
  uncounted: readonly number[] = [];
  /** Whether each line so far has had a `seq`, so that none is lost unnoticed. */
  isNumbered = true;
  /** Whether a line has `stored`, although the header has no `stores`. */
  hasUndeclaredWrites = false;
  readonly #sections: readonly Section[];

  readonly skipsInvalid: boolean;

  /** With `skipsInvalid`, invalid lines are left out. @throws TraceFormatError */
  constructor(sections: readonly Section[], { skipsInvalid = false } = {}) {
    this.skipsInvalid = skipsInvalid;
    const headers = sections.map(({ file, header: { value, line } }) => ({
      file,
      line,
      header: readWireHeader(value),
    }));
    requireSame(headers, [
      "servers",
      "voters",
      "witnesses",
      "goesByApplied",
      "commitQuorum",
      "firstIndex",
      "startIndex",
      "lateStart",
      "votersChange",
      "stores",
    ]);
    this.#sections = sections;
    this.header = headers[0]?.header as WireHeader;
    this.allow = headers.flatMap(({ header }) => header.allow ?? []);
  }

  /**
   * Calls `take` for each event. Each reading gives the events the same numbers.
   *
   * @param onObserved takes the lines `chaos`, which `take` never gets
   * @throws TraceFormatError also for a FormatError of `take`
   */
  *read(
    take: (event: ServerEvent) => void,
    onGap?: (gap: Gap) => void,
    onObserved?: (event: ObservedEvent) => void,
  ): Work<void> {
    const writers = new Map<string, Writer>();
    let count = 0;
    for (const { file, read, notices, mapping } of this.#sections) {
      const readers = { messages: new MessageReader(file, true), ends: new LogEndReader(mapping) };
      const readLine = (fields: DecodedWireLine, line: number) => {
        const { server } = fields;
        this.isNumbered &&= fields.seq !== undefined;
        const isFirst = !writers.has(server);
        const lost = followSeq(fields, file, writers);
        if (lost > 0) onGap?.({ at: count, file, line, server, count: lost, isFirst });
        const placeNext = () => ({ at: count++, file, line, server });
        this.#readEvents(fields, placeNext, readers, take);
        if (fields.chaos === undefined) return;
        const place = placeNext();
        onObserved?.({ kind: "observed", ...place, observation: readObservation(fields.chaos) });
      };

      try {
        for (const batch of read(this.skipsInvalid ? () => {} : undefined))
          for (const { value, line } of yield* receive(batch))
            atLine(file, line, () => readLine(value as DecodedWireLine, line));
      } finally {
        notices.addAll(readers.messages.notices);
      }
    }
  }

  /** A line with several things has them in this order: restart, receipts, write, sends, applied entries. */
  #readEvents(
    fields: DecodedWireLine,
    placeNext: () => EventPlace,
    readers: Readers,
    take: (event: ServerEvent) => void,
  ): void {
    const { restarted, seq = 0, stored } = fields;
    const takeMessages = (kind: "received" | "sent") => {
      const takeMessage = (it: unknown) =>
        take(readMessage(it as DecodedMessage, kind, placeNext(), readers));
      if (fields[kind]) this.#readEach(kind, fields[kind], takeMessage);
    };

    if (restarted) take({ kind: "restarted", ...placeNext(), isNewProcess: seq <= 1 });
    takeMessages("received");
    if (stored && this.header.stores === undefined) this.hasUndeclaredWrites = true;
    else if (stored) take({ kind: "stored", ...placeNext(), changes: stored.map(readChange) });
    takeMessages("sent");

    for (const applied of toList(fields.applied)) take(this.#readApplied(applied, placeNext()));
  }

  #readEach(field: string, messages: unknown, takeMessage: (message: unknown) => void): void {
    try {
      decodeAt(field, oneOrMany(takeMessage), messages);
    } catch (error) {
      // A reply is invalid too if the line of its request is lost.
      if (!(this.skipsInvalid && error instanceof FormatError)) throw error;
    }
  }

  #readApplied(
    {
      index: number,
      command,
      stateDigest,
    }: { index: number; command?: unknown; stateDigest?: unknown },
    { at, file, line, server }: EventPlace,
  ): ServerEvent {
    return {
      kind: "applied",
      at,
      file,
      line,
      server,
      index: indexOfApplied(number, this.uncounted),
      number,
      command: command === undefined ? undefined : readApplied(command),
      stateDigest: stateDigest === undefined ? undefined : canonicalJson(stateDigest),
    };
  }
}

/** A -1 stays as it is, because `Numbering` looks for it. @throws FormatError */
function readMessage(
  fields: DecodedMessage,
  kind: "sent" | "received",
  { at, file, line, server }: EventPlace,
  { messages, ends }: Readers,
): ServerEvent {
  const isSent = kind === "sent";
  const end = isSent ? "from" : "to";
  const message = messages.read(fields, server, end);
  const logEnd = isSent ? ends.read(fields, server) : undefined;
  if ("isOther" in message || message.type === "PreVote") {
    const other = readOther(fields);
    const read = { message: other, hasContent: hasContent(fields, other) };
    return { kind: "other", at, file, line, server, isSent, logEnd, ...read };
  }
  if (message[end] === server) return { kind, at, file, line, server, message, logEnd };
  const problem = `${server} logs it as ${kind}, but the message names ${message[end]}`;
  throw new FormatError(end, problem, "Log each message at the server that sends or gets it");
}

/**
 * A server's lines must be in one file, and in their order.
 *
 * @returns how many lines are lost before this one
 * @throws FormatError
 */
function followSeq(
  { server, seq, restarted }: DecodedWireLine,
  file: string,
  writers: Map<string, Writer>,
): number {
  const writer = writers.get(server) ?? { file, seq: 0 };
  if (writer.file !== file) {
    const problem = `${writer.file} has lines of ${server} too, so their order is not known`;
    throw new FormatError("server", problem, "Join the files of a server, the oldest first");
  }
  const lost = countLostLines(seq, writer.seq);
  if (lost === 0 && !isNextSeq(seq, writer.seq, restarted || !writers.has(server))) {
    const problem = `${server} should go on with ${(writer.seq ?? 0) + 1}, and has ${seq}: a line is lost or out of order`;
    const remedy = 'Log every line of a server in order, and "restarted" when it starts again';
    throw new FormatError("seq", problem, remedy);
  }
  writer.seq = seq;
  writers.set(server, writer);
  return lost;
}

/** Whether a message has more than its type, its term and its two ends. */
function hasContent(fields: Fields, { type, term, from, to }: OtherMessage): boolean {
  const read = [type, fields.name, term, from, to].filter((it) => it !== undefined);
  // A type may be an enum with a value, such as "Commit(7)".
  return Object.keys(fields).length > read.length || Number.isNaN(term) || /\d/.test(type);
}
