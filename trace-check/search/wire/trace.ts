/** Keeps what the search needs of the lines that the kernel has read. */

import type { Move } from "../../kernel/certificate.ts";
import { type Few, NONE, toList } from "../../kernel/json.ts";
import type { PackedLines } from "../../kernel/packed-lines.ts";
import type { Line as LoggedLine } from "../../kernel/read-line.ts";
import { claimsNothing, type Message } from "../../kernel/read-message.ts";
import { type Copies, CopiesTable, type Send } from "./copies.ts";

/** Most lists of a line have one item. It is kept without its list, which needs more memory. */
const toFew = <Item>(items: readonly Item[]) => (items.length > 1 ? items : (items[0] ?? NONE));

export class Line {
  /** The kernel's name for it. It grows from each line of a server to the next. */
  readonly position: number;
  readonly server: number;
  isRestart = false;
  /** The highest index that it applies, or 0. */
  applied = 0;
  /** If the trace lacks this line: the move that begins it. */
  lost: Extract<Move, { 0: "lost" }> | undefined;
  readonly #received: Few<Copies>;
  readonly #sent: Few<Send>;
  #delivered: Few<Send> = NONE;

  constructor(
    position: number,
    server: number,
    received: readonly Copies[],
    sent: readonly Copies[],
  ) {
    this.position = position;
    this.server = server;
    this.#received = toFew(received);
    this.#sent = toFew(sent.map(sendOf));
  }

  get received(): readonly Copies[] {
    return toList(this.#received);
  }

  get sent(): readonly Send[] {
    return toList(this.#sent);
  }

  /** For each receipt of a reply, the last send that it delivers. */
  get delivered(): readonly Send[] {
    return toList(this.#delivered);
  }

  deliver(send: Send): void {
    this.#delivered = this.#delivered === NONE ? send : [...this.delivered, send];
  }
}

export function readTrace(lines: PackedLines): readonly Line[] {
  const { length } = lines;
  const known = new CopiesTable(length);
  return Array.from({ length }, (_, position) => lineOf(lines.read(position), position, known));
}

function lineOf(logged: LoggedLine, position: number, known: CopiesTable): Line {
  const received: Copies[] = [];
  const sent: Copies[] = [];
  for (const it of logged.received) if (matters(it)) received.push(known.copiesOf(it));
  for (const it of logged.sent) if (isEvidence(it)) sent.push(known.copiesOf(it));
  const line = new Line(position, logged.server, received, sent);
  line.isRestart = logged.isRestart;
  for (const { index = 0 } of logged.applied ?? NONE) line.applied = Math.max(line.applied, index);
  return line;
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
