/** Reads a wire trace as the kernel will, and keeps only what the search needs. */
import type { Certificate, Numbering, Translation } from "../../kernel/certificate.ts";
import type { Execution, Section, TextLine } from "../../kernel/files.ts";
import { type Header, readHeader } from "../../kernel/header.ts";
import { type Fields, list, nameOf, parseLine } from "../../kernel/json.ts";
import { type Line as LoggedLine, readLine } from "../../kernel/read-line.ts";
import { claimsNothing, type Message } from "../../kernel/read-message.ts";
import { Reader } from "../../kernel/reader.ts";
import { Translator } from "../../kernel/translator.ts";
import { Rejection } from "../../kernel/verdict.ts";
import { lenientNames } from "../names.ts";
import { type Copies, CopiesTable, NONE, type Send } from "./copies.ts";
import { Stuck } from "./stuck.ts";

export interface Line {
  /** The kernel's name for it. It grows from each line of a server to the next. */
  readonly position: number;
  readonly server: number;
  readonly isRestart: boolean;
  readonly received: readonly Copies[];
  readonly sent: readonly Send[];
  /** The highest index that it applies, or 0. */
  readonly applied: number;
  /** For each receipt of a reply, the last send that it delivers. order.ts sets it. */
  delivered: readonly Send[];
}

export interface Trace {
  readonly header: Header;
  readonly otherServers: readonly string[];
  readonly lines: readonly Line[];
}

/** Takes each new name for a further server, and does not count the unread values. */
class SearchReader extends Reader {
  override server(value: unknown): number {
    const name = nameOf(value);
    if (!this.servers.has(name)) this.servers.set(name, this.servers.size + 1);
    return this.servers.get(name) as number;
  }

  override leaveUnread(_kind: string, _value: unknown, _count = 0): void {}
}

/** @throws Stuck at a line that the kernel cannot read */
export function readTrace(
  execution: Execution,
  numbering: Numbering,
  translations: readonly Translation[] = [],
): Trace {
  const reader = new SearchReader(lenientNames, numbering);
  const translator = translations.length > 0 ? new Translator(translations, reader) : undefined;
  const read = (value: Fields, section: Section) =>
    readLine(value, section, true, reader, translator);
  const asWire = { isWire: true, otherServers: NONE } as unknown as Certificate;
  const header = readHeader(execution, asWire, reader);
  const known = new CopiesTable(execution.reduce((sum, { lines }) => sum + lines.length, 0));
  const lines: Line[] = [];
  try {
    for (const section of execution)
      for (const line of section.lines)
        lines.push(lineOf(line, lines.length, section, read, known));
  } catch (error) {
    if (!(error instanceof Rejection)) throw error;
    throw new Stuck(lines.length, error.message);
  }
  const listed = list(execution[0]?.header.servers, "servers").length;
  const otherServers = [...reader.servers.keys()].slice(listed);
  return { header: { ...header, size: reader.servers.size }, otherServers, lines };
}

/** Only such a line may have an id that JSON.parse rounds. */
const LONG_NUMBER = /\d{16}/;

function lineOf(
  { text }: TextLine,
  position: number,
  section: Section,
  read: (value: Fields, section: Section) => LoggedLine,
  known: CopiesTable,
): Line {
  const value = LONG_NUMBER.test(text) ? parseLine(text).fields : JSON.parse(text);
  const line = read(value, section);
  let received: readonly Copies[] = NONE;
  let sent: readonly Send[] = NONE;
  if (line.received.length > 0)
    received = line.received.filter(matters).map((it) => known.copiesOf(it));
  if (line.sent.length > 0)
    sent = line.sent.filter(isEvidence).map((it) => sendOf(known.copiesOf(it)));
  let applied = 0;
  for (const { index = 0 } of line.applied ?? NONE) applied = Math.max(applied, index);
  const { server, isRestart } = line;
  return { position, server, isRestart, received, sent, applied, delivered: NONE };
}

/** A granted pre-vote may look like a vote. Only its id shows the difference. */
function matters(received: Message): boolean {
  return isEvidence(received) || (received.kind === "PreVote" && received.id !== undefined);
}

/** Whether a step of the spec may send or use it. */
export function isEvidence({ kind, commit }: Message | Copies): boolean {
  return !claimsNothing(kind) || commit !== undefined;
}

function sendOf(message: Copies): Send {
  message.unsent++;
  const { term } = message;
  return {
    message,
    earlier: undefined,
    isDelivered: false,
    decision: -1,
    term,
    promise: 0,
    step: 0,
    commitStep: 0,
  };
}
