/**
 * The lines of an execution, while they wait for their turn. A certificate must take each once, and
 * each server's in order.
 */

import type { MessageName, Reading } from "../certificate.ts";
import type { Host } from "../host.ts";
import { LineShape } from "../missing/gaps.ts";
import { need, reject } from "../verdict.ts";
import type { DecodedCall, DecodedWireLine } from "./decode.ts";
import { type Header, readHeader, type Section } from "./header.ts";
import type { Ignored } from "./interpreter.ts";
import { countValues, list } from "./json.ts";
import { Mapping } from "./mapping.ts";
import { PackedLines } from "./packed-lines.ts";
import { readRejectedId } from "./read-chaos.ts";
import { type Line, readLine } from "./read-line.ts";
import { isReply } from "./read-message.ts";
import { Reader } from "./reader.ts";

/** A JSON value, and the number of its line from 1. */
export interface ParsedLine {
  readonly value: unknown;
  readonly line: number;
  /** How many values the line has, as it is logged. */
  readonly values?: number | undefined;
  /** Those that the mapping has left out. */
  readonly ignored?: readonly Ignored[] | undefined;
}

/** Where the kernel is. A rejection names this line. */
export interface Place {
  file: string;
  line: number;
}

/** The waiting lines move to a new map this often, if they are few. */
const LINES_PER_MAP = 512;

export class Lines {
  readonly reader: Reader;
  /** The lines of a wire trace. They wait until the rules have seen them all. */
  readonly packed = new PackedLines();
  readonly shape = new LineShape();
  readonly isOneFile: boolean;
  /** How many values the headers and the lines so far have. */
  values = 0;
  /** Whether the lines have begun in the order of their file. Separate files have no such order. */
  isInOrder = true;
  /** Whether a wire trace has lines of a chaos test. */
  hasChaos = false;
  readonly place: Place;
  readonly #sections: readonly Section[];
  readonly #header: Header;

  /** The lines of other traces, by their positions. */
  #waiting = new Map<unknown, readonly [Section, ParsedLine]>();
  /** How many lines were added and not taken. */
  #left = 0;
  #lastBegun = 0;

  constructor(sections: readonly Section[], reading: Reading, place: Place) {
    this.#sections = sections;
    this.place = place;
    this.reader = new Reader(reading.mapping ?? new Mapping(), reading.numbering, place);
    this.#header = readHeader(sections, reading, this.reader);
    this.reader.addsServers = this.#header.format === "wire";
    this.isOneFile = sections.every(({ file }) => file === place.file);
    for (const { header, ignored = [] } of sections) {
      this.values += countValues([header, ignored.map(([, , value]) => value)]);
      this.reader.leaveIgnored(ignored);
    }
  }

  get header(): Header {
    return { ...this.#header, size: this.reader.servers.size };
  }

  /** @param position what the certificate calls the line. In a wire trace they count from 0. */
  add(sectionNumber: number, parsed: ParsedLine, position: number): void {
    const section = this.#sections[sectionNumber] as Section;
    this.values += parsed.values ?? countValues(parsed.value);
    this.reader.leaveIgnored(parsed.ignored);
    this.#left++;
    if (this.#header.format !== "wire") {
      // V8 links the outgrown tables of a map. In an old map, they keep the taken lines alive.
      if (position % LINES_PER_MAP === 0 && this.#left < 2 * LINES_PER_MAP)
        this.#waiting = new Map(this.#waiting);
      this.#waiting.set(position, [section, parsed]);
      return;
    }
    this.#goTo(section, parsed.line);
    const line = readLine(parsed.value as DecodedCall, true, this.reader);
    this.shape.add(line);
    this.packed.add(sectionNumber, parsed.line, line);
    const { chaos } = parsed.value as DecodedWireLine;
    if (chaos === undefined) return;
    this.hasChaos = true;
    this.packed.refused.add(readRejectedId(chaos));
  }

  /** Takes and reads the line at a position. */
  take(position: unknown): Line {
    if (this.#header.format !== "wire") {
      const [, { value }] = this.takeParsed(position);
      return readLine(value as DecodedCall, false, this.reader);
    }
    // `requireNext` rejects a line that is taken twice.
    need(this.packed.has(position), "the certificate takes a line that the trace lacks");
    this.goToPacked(position as number);
    this.#left--;
    return this.packed.read(position as number);
  }

  takeParsed(position: unknown): readonly [Section, ParsedLine] {
    const waiting =
      this.#waiting.get(position) ??
      reject("the certificate takes a line twice, or one that the trace lacks");
    this.#waiting.delete(position);
    this.#left--;
    this.#goTo(waiting[0], waiting[1].line);
    return waiting;
  }

  /** Builds a lost line from the messages of other lines. No line of its server can follow it. */
  buildLost(host: Host, receipts: unknown, send: unknown): Line {
    const { packed } = this;
    const find = (name: unknown, field: "sent" | "received") => {
      const [position, offset] = name as MessageName;
      const message = packed.has(position) ? packed.read(position)[field].at(offset) : undefined;
      return message ?? reject("the certificate names a message that the trace lacks");
    };
    const received = list(receipts, "the receipts").map((it) => find(it, "sent"));
    const sent = find(send, "received");
    const isAsked =
      received.some(({ from }) => from === sent.to) || (host.unanswered[sent.to] ?? 0) > 0;
    need(
      host.lastLine > 0 && sent.from === host.server && (isAsked || !isReply(sent)),
      "no earlier line sends this message",
      { cause: "unloggedSend" },
    );
    const [section, line] = packed.locate((send as MessageName)[0]);
    const { file } = this.#sections[section] as Section;
    this.reader.excuses.addAt("cutOffSend", { file, line });
    host.lastLine = Number.POSITIVE_INFINITY;
    this.reader.leaveUnread("sends after the last line of their server", sent.from);
    const empty = { isInitial: false, isRestart: false, state: {}, asked: [], answered: [] };
    return { ...empty, server: host.server, received, sent: [sent] };
  }

  goToPacked(position: number): void {
    const [section, line] = this.packed.locate(position);
    this.#goTo(this.#sections[section] as Section, line);
  }

  #goTo({ file }: Section, line: number): void {
    this.place.file = file;
    this.place.line = line;
  }

  /** The line that was taken last is this server's. It must come after all its earlier ones. */
  requireNext(host: Host): void {
    const { file, line } = this.place;
    host.file ??= file;
    need(host.file === file, "a server has lines in two files, so their order is unknown");
    need(host.lastLine < line, "the certificate changes the order of a server's lines");
    host.lastLine = line;
  }

  /** The line that was taken last begins now. */
  noteOrder(): void {
    if (this.isOneFile && this.place.line < this.#lastBegun) this.isInOrder = false;
    this.#lastBegun = this.place.line;
  }

  finish(): void {
    const [first] = this.#waiting.values();
    if (first !== undefined) this.#goTo(first[0], first[1].line);
    need(this.#left === 0, `the certificate leaves out ${first ? "this" : "a"} line`);
  }
}
