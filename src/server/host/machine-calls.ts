/** Calls the user's state machine, and checks that it keeps to its interface. */
import { performance } from "node:perf_hooks";
import type { Command, Index } from "../../core/index.ts";
import { isError } from "../../support/unknown.ts";
import { type SnapshotText, stringsOf, wholeText } from "../codec/index.ts";
import { MissingWrapper, restoreInParts, restoreWhole } from "../machine/checked-restore.ts";
import { checkedAnswer, TEXTS, WrongResult } from "../machine/checks.ts";
import { findRestoreParts, givesCopy } from "../machine/layers.ts";
import { readSnapshot, type Skipping, SnapshotPieces } from "../machine/read-snapshot.ts";
import { SealInState, withSeal } from "../machine/snapshot-marks.ts";
import { findCursor, withCursor } from "../machine/stable-cursor.ts";
import { quoteValue } from "../settings/settings.ts";
import type { CommandContext, ServedMachine } from "../state-machine.ts";
import { SnapshotDamage } from "../storage/snapshots.ts";
import { LogDamage } from "../storage/storage.ts";
import { isThenable, type MaybePromise, mapResult } from "../thenable.ts";

/**
 * A state machine broke the rules of its interface. The message names the method, the problem and
 * the index.
 *
 * It also reports a used state, a `restore` without effect, and wrappers that differ from those of the log. A
 * server cannot notice other wrappers in these cases:
 *
 * - The log has no snapshot, and was begun by a release before 0.8.0. So it may have no record of
 *   them. Declare the wrappers, and call `takeSnapshot`.
 * - The server has a needless BytesMachine that `snapshotWrappers` does not declare.
 * - The snapshot is from release 0.5.0 or earlier, or from an undeclared wrapper. A server without
 *   the wrapper gives the whole text to `restore`. It continues if its state keeps the wrapper's
 *   mark, as a list of lines does, or if its own snapshot is empty.
 * - Your snapshot begins with the text of a wrapper's snapshot. If you add that wrapper, it takes
 *   the text for its own. If the text is of the very same index, the server stops instead of
 *   storing it. To rule out both, begin with a text of your own.
 */
export class StateMachineFault extends Error {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.name = "StateMachineFault";
  }
}

/**
 * Applies a command. The answer must be a text even if no client waits for it, so that a fault is
 * found at once and on every server.
 *
 * @throws StateMachineFault
 */
export function applyTo(
  machine: ServedMachine,
  command: Command,
  index: Index,
  isAwaited: boolean,
  context: CommandContext,
): MaybePromise<string> {
  let answer: unknown;
  try {
    answer = machine.apply(command, index, isAwaited, context);
  } catch (error) {
    throw faultOf("apply", `for the command at index ${index}`, error);
  }
  // The fast path: most commands need no closure.
  if (typeof answer === "string") return answer;
  const result = () => mapResult(answer, (value) => checkedAnswer(value, TEXTS));
  return withFaults("apply", () => `for the command at index ${index}`, result);
}

/** Answers a query, or returns the fault. A query changes nothing, so the server can continue. */
export function answerOf(
  machine: ServedMachine,
  query: string,
  executed: Index,
): string | StateMachineFault {
  try {
    return checkedAnswer(machine.query(query), TEXTS);
  } catch (error) {
    const text = faultText("query", `for a query at index ${executed}`, error);
    return new StateMachineFault(text, causeOf(error));
  }
}

/**
 * The current state, in pieces. All pieces are read at once, because a generator would read the
 * state only later. If the state machine sets `snapshotIsCopy`, or has given a stable cursor, they are
 * read one by one instead: give them to `dropRest` in the end.
 *
 * @throws StateMachineFault, also while the pieces are read
 */
export function snapshotOf(
  machine: ServedMachine,
  index: Index,
  skipping: Skipping = new Set(),
): MaybePromise<string[] | SnapshotPieces> {
  const where = () => `at index ${index}`;
  function* read(pieces: Iterable<string>): Generator<string> {
    try {
      yield* withSeal(pieces, machine.snapshotWrappers ?? [], index);
    } catch (error) {
      throw faultOf("snapshot", where(), error);
    }
  }
  const result = withFaults("snapshot", where, () => readSnapshot(machine, TEXTS));
  const cursor = findCursor(result);
  const take = (pieces: Iterable<string>) =>
    givesCopy(machine) || cursor?.isOpen === true
      ? new SnapshotPieces(read(pieces), skipping)
      : [...read(pieces)];
  return withCursor(mapResult(result, take), cursor);
}

/** A SessionMachine gets a longer snapshot in parts. */
const LONG_BYTES = 1024 * 1024;

/**
 * Replaces the state machine's state with that of a snapshot.
 *
 * @param beforePart resolves when the next part, of the given length, may be read
 * @throws StateMachineFault, or the error from reading the text
 * @internal
 */
export async function restoreTo(
  machine: ServedMachine,
  text: SnapshotText,
  index: Index,
  beforePart: (characters: number) => Promise<void> = async () => {},
): Promise<void> {
  let readError: unknown = null;
  async function* parts(): AsyncGenerator<string> {
    try {
      for await (const part of stringsOf(text)) {
        await beforePart(part.length);
        yield part;
      }
    } catch (error) {
      readError = asLogDamage(error);
      throw readError;
    }
  }
  const restoreParts =
    machine.restoreParts?.bind(machine) ?? (text.bytes > LONG_BYTES && findRestoreParts(machine));
  const call = restoreParts
    ? () => restoreInParts(machine, restoreParts, parts(), index)
    : await wholeText(text).then(
        (whole) => () => restoreWhole(machine, whole, index),
        (error: unknown) => Promise.reject(asLogDamage(error)),
      );
  const where = () => `for the snapshot up to index ${index}`;
  try {
    await withFaults("restore", where, call);
  } catch (error) {
    throw readError ?? error;
  }
  // The state machine may have caught the error, and has only a part of the state then.
  if (readError !== null) throw readError;
}

/** A server cannot repair the snapshot that it restores: it has that state nowhere else. */
function asLogDamage(error: unknown): unknown {
  return error instanceof SnapshotDamage ? new LogDamage(error.file, 0, error.reason) : error;
}

/** Makes a call, which may be async. Any error of it becomes a StateMachineFault. */
function withFaults<Value>(
  method: string,
  where: () => string,
  call: () => MaybePromise<Value>,
): MaybePromise<Value> {
  const fail = (error: unknown): never => {
    throw faultOf(method, where(), error);
  };
  try {
    const result = call();
    if (!isThenable(result)) return result;
    return withCursor(Promise.resolve(result).catch(fail), findCursor(result));
  } catch (error) {
    return fail(error);
  }
}

/** The fatal error for a failed call of the state machine. */
function faultOf(method: string, where: string, error: unknown): StateMachineFault {
  const advice = "Nothing is lost: fix it, and start the server again";
  return new StateMachineFault(`${faultText(method, where, error)}. ${advice}`, causeOf(error));
}

function faultText(method: string, where: string, error: unknown): string {
  const subject = `the state machine's ${method}`;
  if (error instanceof WrongResult) return `${subject} ${error.what} ${where}: ${error.expected}`;
  if (error instanceof SealInState) return `${subject} was not stored ${where}: ${error.message}`;
  const verb = error instanceof MissingWrapper ? error.verb : "threw";
  const message = isError(error) ? error.message : quoteValue(error);
  return `${subject} ${verb} ${where}: ${message}`;
}

/** Only an error of the user's own code is a cause. */
function causeOf(error: unknown): unknown {
  const isOurs = [WrongResult, MissingWrapper, SealInState].some((kind) => error instanceof kind);
  return isOurs ? undefined : error;
}

/** Answers are written to their clients when the turn ends, some 20 microseconds each. */
const MAX_ITEMS = 128;
const MAX_CHARACTERS = 1024 * 1024;

/** Many calls that each block the thread briefly must not add up to an election timeout. */
const MAX_MILLISECONDS = 20;

/**
 * Limits the commands and reads that the state machine handles before messages, timers and other
 * clients get their turn. The characters of requests and answers count too: a few thousand reads of
 * a long value would block a server for seconds, and a leader would lose its leadership.
 */
export class TurnBudget {
  #items = 0;
  #characters = 0;
  /** Counted from the end of the first item. */
  #endsAt = 0;
  #isLate = false;

  /** Whether the rest has to wait. One item is always allowed, however long it is. */
  get isSpent(): boolean {
    return this.#isLate || this.#items >= MAX_ITEMS || this.#characters >= MAX_CHARACTERS;
  }

  /** Counts one item, with the total length of its request and its answer. */
  spend(characters: number): void {
    const now = performance.now();
    if (this.#items++ === 0) this.#endsAt = now + MAX_MILLISECONDS;
    this.#isLate = now > this.#endsAt;
    this.#characters += characters;
  }
}
