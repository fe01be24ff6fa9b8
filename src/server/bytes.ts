import type { Index } from "../core/index.ts";
import { BYTES, checkedAnswer, checkMachine } from "./machine/checks.ts";
import { noteWrapped } from "./machine/layers.ts";
import { readSnapshot } from "./machine/read-snapshot.ts";
import { watchRestored } from "./machine/sightings.ts";
import { MARKS } from "./machine/snapshot-marks.ts";
import { mapSnapshot } from "./machine/stable-cursor.ts";
import type { Outcome } from "./running-server.ts";
import type { AsyncStateMachine, CommandContext } from "./state-machine.ts";
import { mapResult } from "./thenable.ts";

/** A command or a query: text, or bytes for a `BytesMachine`. */
export type Data = string | Uint8Array;

/** The answer has the type of what was sent: text for text, bytes for bytes. */
export type AnswerTo<Sent extends Data> = Sent extends string ? string : Uint8Array;

/** A state machine of bytes. See ReplicatedStateMachine for the rules; methods may be async. */
export interface BytesStateMachine {
  apply(
    command: Uint8Array,
    index: Index,
    isAwaited: boolean,
    context: CommandContext,
  ): Uint8Array | Promise<Uint8Array>;
  query(query: Uint8Array): Uint8Array;
  /** The state at the call, in pieces: `restore` gets them as one, of at most 384 MiB. */
  snapshot(): Iterable<Uint8Array> | Promise<Iterable<Uint8Array>>;
  /** The server waits if it returns a promise. */
  restore(snapshot: Uint8Array): unknown;
  readonly snapshotIsCopy?: boolean;
  readonly timestamps?: boolean;
  readonly isReusable?: boolean;
  readonly mayBeEmpty?: boolean;
}

/** The same, with a snapshot that is read as that of a CursorStateMachine is. */
export interface BytesCursorStateMachine extends Omit<BytesStateMachine, "snapshot"> {
  snapshot(): AsyncIterable<Uint8Array> | Promise<AsyncIterable<Uint8Array>>;
  readonly cursorIsStable?: boolean;
}

/**
 * Runs a state machine of bytes: `startServer({ machine: new BytesMachine(mine), ... })`. Send it
 * commands and queries as `Uint8Array`. The log and the traces have them as base64.
 *
 * Send it no strings: they are taken for base64.
 */
export class BytesMachine implements AsyncStateMachine {
  readonly #machine: BytesStateMachine | BytesCursorStateMachine;
  readonly snapshotIsCopy: boolean;
  readonly snapshotWrappers: readonly ("SessionMachine" | "BytesMachine")[] = ["BytesMachine"];
  readonly timestamps: boolean;

  /** Throws a SettingError for a state machine that `startServer` would reject. */
  constructor(machine: BytesStateMachine | BytesCursorStateMachine) {
    checkMachine(machine, "in the BytesMachine");
    this.#machine = machine;
    noteWrapped(this, { inner: machine, form: BYTES });
    this.snapshotIsCopy = machine.snapshotIsCopy === true;
    this.timestamps = machine.timestamps === true;
  }

  apply(
    command: string,
    index: Index,
    isAwaited: boolean,
    context: CommandContext,
  ): string | Promise<string> {
    const answer = this.#machine.apply(bytesOf(command), index, isAwaited, context);
    return mapResult(answer, (bytes) => textOf(checkedAnswer(bytes, BYTES)));
  }

  query(query: string): string {
    return textOf(checkedAnswer(this.#machine.query(bytesOf(query)), BYTES));
  }

  snapshot(): Iterable<string> | Promise<Iterable<string>> {
    return mapSnapshot(readSnapshot(this.#machine, BYTES), textsOf);
  }

  restore(snapshot: string): unknown {
    return this.#machine.restore(watchRestored(this.#machine, bytesOfSnapshot(snapshot)));
  }
}

function* textsOf(pieces: Iterable<Uint8Array>): Generator<string> {
  yield MARKS.BytesMachine;
  for (const piece of pieces) yield `${textOf(piece)},`;
}

/** Node's decoder skips what is not base64. So a text without the mark is checked first. */
function bytesOfSnapshot(snapshot: string): Uint8Array {
  const pieces = snapshot.split(",");
  if (snapshot.startsWith(MARKS.BytesMachine)) return Buffer.concat(pieces.slice(1).map(bytesOf));
  // Earlier releases wrote a comma after each piece, so "1234" is not one of their snapshots.
  const isComplete = pieces.pop() === "";
  if (isComplete && pieces.every(isBase64)) return Buffer.concat(pieces.map(bytesOf));
  // Earlier releases wrote each byte as a number, if `snapshot` returned a single Uint8Array.
  if (isComplete && pieces.every(isByte)) return Buffer.from(pieces.map(Number));
  throw new Error(
    "no BytesMachine has written this snapshot. Run the state machine of text that wrote it",
  );
}

/** Whether a client could have made this text of bytes. */
export function isBase64(text: string): boolean {
  return textOf(bytesOf(text)) === text;
}

function isByte(text: string): boolean {
  return /^\d{1,3}$/.test(text) && Number(text) <= 0xff;
}

function bytesOf(text: string): Uint8Array {
  return Buffer.from(text, "base64");
}

/** The text that the log stores. Any other value is returned unchanged, and rejected later. */
export function textOf(data: Data): string {
  if (!(data instanceof Uint8Array)) return data;
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString("base64");
}

/** The answer to what was sent, in the same form. */
export function answerTo<Sent extends Data>(sent: Sent, answer: string): AnswerTo<Sent> {
  return (sent instanceof Uint8Array ? bytesOf(answer) : answer) as AnswerTo<Sent>;
}

/** Converts the answer of an outcome to the form of what was sent. */
export function outcomeFor<Sent extends Data>(
  sent: Sent,
  outcome: Outcome,
): Outcome<AnswerTo<Sent>> {
  if (outcome.status !== "executed") return outcome;
  return { ...outcome, answer: answerTo(sent, outcome.answer) };
}
