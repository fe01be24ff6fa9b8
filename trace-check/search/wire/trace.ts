/** Keeps what the search needs of the lines that the kernel has read. */
import type { Move } from "../../kernel/certificate.ts";
import type { PackedLines } from "../../kernel/packed-lines.ts";
import type { Line as LoggedLine } from "../../kernel/read-line.ts";
import { claimsNothing, type Message } from "../../kernel/read-message.ts";
import { type Copies, CopiesTable, NONE, type Send } from "./copies.ts";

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
  /** If the trace lacks this line: the move that begins it. */
  readonly lost?: Extract<Move, { 0: "lost" }>;
}

export function readTrace(lines: PackedLines): readonly Line[] {
  const { length } = lines;
  const known = new CopiesTable(length);
  return Array.from({ length }, (_, position) => lineOf(lines.read(position), position, known));
}

function lineOf(line: LoggedLine, position: number, known: CopiesTable): Line {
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
export function matters(received: Message): boolean {
  return isEvidence(received) || (received.kind === "PreVote" && received.id !== undefined);
}

/** Whether a step of the spec may send or use it. */
export function isEvidence({ kind, commit }: Message | Copies): boolean {
  return !claimsNothing(kind) || commit !== undefined;
}

export function sendOf(message: Copies): Send {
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
