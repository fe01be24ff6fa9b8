/** Keeps what the search needs of the lines that the kernel has read. */

import { firstPosition } from "../../../src/support/collections.ts";
import type { Move } from "../../kernel/certificate.ts";
import { NONE } from "../../kernel/read/json.ts";
import type { PackedLines } from "../../kernel/read/packed-lines.ts";
import type { PlannedChange } from "../../kernel/read/read-chaos.ts";
import { claimsNothing, type Message } from "../../kernel/read/read-message.ts";
import { type Copies, type CopiesTable, hashCopies, type Send } from "./copies.ts";
import { Mentions } from "./mentions.ts";

export class Line {
  /** The kernel's name for it. It grows from each line of a server to the next. */
  readonly position: number;
  readonly server: number;
  readonly received: readonly Copies[];
  readonly sent: readonly Send[];
  /** The sends of the replies that it receives. */
  delivered: readonly Send[] = NONE;
  isRestart = false;
  /** The highest index that it applies, or 0. */
  applied = 0;
  /** The change that a chaos test asks its server for. */
  planned: PlannedChange | undefined = undefined;
  /** If the trace lacks this line: the move that begins it. */
  lost: Extract<Move, { 0: "lost" }> | undefined;

  constructor(
    position: number,
    server: number,
    received: readonly Copies[],
    sent: readonly Copies[],
  ) {
    this.position = position;
    this.server = server;
    this.received = received;
    this.sent = sent.length === 0 ? NONE : sent.map(sendOf);
  }
}

/** An index of the packed lines. With it, the search unpacks each only when its turn is near. */
export class Trace {
  readonly packed: PackedLines;
  readonly mentions: Mentions;
  /** By server, from 0: the position of its first line. */
  readonly firsts: number[] = [];
  /** By position: that of the same server's next line, or -1. */
  readonly nexts: Int32Array;
  /** By the line in which a server leaves a term: its last line that still sends in that term. */
  readonly lateSends = new Map<number, number>();
  /** By server: each send with a higher term than all before it. */
  readonly #rises: { term: number; position: number }[][] = [];
  /** See `CopiesTable`. */
  readonly hashes: Int32Array;

  /** @param servers the number of each server, by its name */
  constructor(packed: PackedLines, servers: ReadonlyMap<string, number>) {
    this.mentions = new Mentions(servers);
    this.packed = packed;
    this.nexts = new Int32Array(packed.length).fill(-1);
    const lasts: number[] = [];
    const hashes = new Int32Array(packed.messages);
    let count = 0;
    for (let position = 0; position < packed.length; position++) {
      const line = packed.read(position);
      const { server, received, sent } = line;
      const last = lasts[server];
      if (last === undefined) this.firsts[server - 1] = position;
      else this.nexts[last] = position;
      lasts[server] = position;
      this.mentions.add(line);
      for (const it of sent) if (!claimsNothing(it.kind)) this.#noteTerm(it, position);
      for (const it of received) if (matters(it)) hashes[count++] = hashCopies(it);
      for (const it of sent) if (isEvidence(it)) hashes[count++] = hashCopies(it) + 1;
    }
    this.hashes = hashes.subarray(0, count).sort();
  }

  #noteTerm({ from, term = 0 }: Message, position: number): void {
    this.#rises[from] ??= [];
    const rises = this.#rises[from];
    const highest = rises.at(-1)?.term ?? 0;
    if (term > highest) rises.push({ term, position });
    const left = term < highest && term > 0 && rises[firstPosition(rises, (it) => it.term > term)];
    if (left) this.lateSends.set(left.position, position);
  }

  read(known: CopiesTable, position = -1): Line | undefined {
    if (position < 0) return undefined;
    const {
      server,
      received,
      sent,
      isRestart,
      planned,
      applied = NONE,
    } = this.packed.read(position);
    const line = new Line(
      position,
      server,
      findCopies(known, received, matters),
      findCopies(known, sent, isEvidence),
    );
    line.isRestart = isRestart;
    line.planned = planned;
    for (const { index = 0 } of applied) line.applied = Math.max(line.applied, index);
    return line;
  }
}

function findCopies(known: CopiesTable, messages: readonly Message[], isKept: typeof matters) {
  if (messages.length === 0) return NONE;
  return (messages.every(isKept) ? messages : messages.filter(isKept)).map(known.copiesOf, known);
}

/** A granted pre-vote may look like a vote. Only its id shows the difference. */
export function matters(received: Message): boolean {
  return isEvidence(received) || (received.kind === "PreVote" && received.id !== undefined);
}

/** Whether a step of the spec may send or use it. */
export function isEvidence({ kind, commit }: Message | Copies): boolean {
  return !claimsNothing(kind) || commit !== undefined;
}

function sendOf(message: Copies): Send {
  const { term } = message;
  return {
    message,
    earlier: undefined,
    isDelivered: false,
    decision: -1,
    term,
    promise: 0,
    limit: undefined,
    step: 0,
    commitStep: 0,
  };
}
