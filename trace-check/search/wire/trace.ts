/** Reads a wire trace as the kernel will, and keeps only what the search needs. */
import type { Certificate, Numbering } from "../../kernel/certificate.ts";
import type { Execution, Section, TextLine } from "../../kernel/files.ts";
import { type Header, readHeader } from "../../kernel/header.ts";
import { list, nameOf, parseLine } from "../../kernel/json.ts";
import { keyOf } from "../../kernel/network.ts";
import type { Voters } from "../../kernel/read-entry.ts";
import { readLine } from "../../kernel/read-line.ts";
import { claimsNothing, type Kind, type Message } from "../../kernel/read-message.ts";
import { Reader } from "../../kernel/reader.ts";
import { Rejection } from "../../kernel/verdict.ts";
import { lenientNames } from "../names.ts";
import { Stuck } from "./stuck.ts";

export interface LoggedEntry {
  readonly term: number;
  readonly configuration: Voters | undefined;
}

/** All logged messages that look the same. A receipt may be a copy of any that was sent. */
export interface Copies {
  readonly kind: Kind;
  readonly from: number;
  readonly to: number;
  /** 0 in a message that claims nothing, and whose term is not read. */
  readonly term: number;
  /** Its id, or the ids that a reply lists. */
  readonly ids: string | readonly string[] | undefined;
  readonly isYes: boolean | undefined;
  /** Undefined in an acknowledgement without matchIndex. */
  readonly index: number | undefined;
  readonly indexTerm: number;
  readonly leaderCommit: number;
  readonly entries: readonly LoggedEntry[];
  /** Whether it completes a snapshot. */
  readonly isDone: boolean;
  readonly commit: Message["commit"];
  /** The copy that was sent first. order.ts sets these three. */
  first: Send | undefined;
  /** The last of the copies that were sent since the last receipt. */
  underWay: Send | undefined;
  /** How many copies are still to be sent. */
  unsent: number;
}

/** One logged send. */
export interface Send {
  readonly message: Copies;
  /** The copy before it, if both were under way together. */
  earlier: Send | undefined;
  isDelivered: boolean;
  /** The number of its decision in the agenda of its sender, or -1. */
  decision: number;
  /** For a yes: its term in the spec, and the most that its receiver may count. A vote is 1. */
  term: number;
  promise: number;
  /** The numbers of the steps that send it, and that tell the commit which it names. 0 for none. */
  step: number;
  commitStep: number;
}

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

export const NONE: readonly never[] = [];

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
export function readTrace(execution: Execution, numbering: Numbering): Trace {
  const reader = new SearchReader(lenientNames, numbering);
  const asWire = { isWire: true, otherServers: NONE } as unknown as Certificate;
  const header = readHeader(execution, asWire, reader);
  const known = new Map<string, Copies>();
  const lines: Line[] = [];
  try {
    for (const section of execution)
      for (const line of section.lines)
        lines.push(lineOf(line, lines.length, section, reader, known));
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
  reader: Reader,
  known: Map<string, Copies>,
): Line {
  const value = LONG_NUMBER.test(text) ? parseLine(text) : JSON.parse(text);
  const line = readLine(value, section, true, reader);
  let received: readonly Copies[] = NONE;
  let sent: readonly Send[] = NONE;
  // The yes to a pre-vote may look like a vote. Only its id shows the difference.
  const matters = (it: Message) => isEvidence(it) || (it.kind === "PreVote" && it.id !== undefined);
  if (line.received.length > 0)
    received = line.received.filter(matters).map((it) => copiesOf(it, known));
  if (line.sent.length > 0)
    sent = line.sent.filter(isEvidence).map((it) => sendOf(copiesOf(it, known)));
  let applied = 0;
  for (const { index = 0 } of line.applied ?? NONE) applied = Math.max(applied, index);
  const { server, isRestart } = line;
  return { position, server, isRestart, received, sent, applied, delivered: NONE };
}

/** Whether a step of the spec may send or use it. */
export function isEvidence({ kind, commit }: Message | Copies): boolean {
  return !claimsNothing(kind) || commit !== undefined;
}

function copiesOf(message: Message, known: Map<string, Copies>): Copies {
  const key = keyOf(message);
  const found = known.get(key);
  if (found !== undefined) return found;
  const { id, entries = NONE } = message;
  const copies: Copies = {
    kind: message.kind,
    from: message.from,
    to: message.to,
    term: message.term ?? 0,
    ids: Array.isArray(id) ? id.map(nameOf) : id === undefined ? undefined : nameOf(id),
    isYes: message.isYes,
    index: message.index,
    indexTerm: message.indexTerm ?? 0,
    leaderCommit: message.leaderCommit ?? 0,
    entries:
      entries.length === 0
        ? NONE
        : entries.map(({ term = 0, configuration }) => ({ term, configuration })),
    isDone: message.isDone === true,
    commit: message.commit,
    first: undefined,
    underWay: undefined,
    unsent: 0,
  };
  known.set(key, copies);
  return copies;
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

/** The index up to which a yes to this request speaks. A part of a snapshot has none. */
export function endOf({ kind, index = 0, entries, isDone }: Copies): number {
  return kind === "Entries" || isDone ? index + entries.length : 0;
}
