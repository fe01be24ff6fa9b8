/** Calls the user's state machine, and checks that it keeps to its interface. */
import type { Command, Index } from "../../core/index.ts";
import { type SnapshotText, stringsOf, wholeText } from "../codec/index.ts";
import { quoteValue } from "../settings/settings.ts";
import type { AnyStateMachine, CommandContext } from "../state-machine.ts";
import { SnapshotDamage } from "../storage/snapshots.ts";
import { LogDamage } from "../storage/storage.ts";
import { isThenable } from "../thenable.ts";

/**
 * A state machine broke the rules of its interface. The message names the method, the fault and the
 * index.
 */
export class StateMachineFault extends Error {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.name = "StateMachineFault";
  }
}

/** The result of a call: a promise if the state machine is async. */
export type MaybePromise<Value> = Value | Promise<Value>;

/**
 * Applies a command. The answer must be a text even if no client waits for it, so that a fault is
 * found at once and on every server.
 *
 * @throws StateMachineFault
 */
export function applyTo(
  machine: AnyStateMachine,
  command: Command,
  index: Index,
  isAwaited: boolean,
  context: CommandContext,
): MaybePromise<string> {
  let answer: unknown;
  try {
    answer = machine.apply(command, index, isAwaited, context);
  } catch (error) {
    throw threwFault("apply", `for the command at index ${index}`, error);
  }
  // The fast path: most commands need no closure.
  if (typeof answer === "string") return answer;
  const where = () => `for the command at index ${index}`;
  return checkResult("apply", where, answer, (result) => {
    if (typeof result === "string") return result;
    throw wrongResult("apply", `returned ${quoteValue(result)} ${where()}`, result);
  });
}

/** Answers a query, or returns the fault. A query changes nothing, so the server can continue. */
export function answerOf(
  machine: AnyStateMachine,
  query: string,
  executed: Index,
): string | StateMachineFault {
  let answer: unknown;
  const at = `for a query at index ${executed}`;
  try {
    answer = machine.query(query);
  } catch (error) {
    return new StateMachineFault(
      `the state machine's query threw ${at}: ${messageOf(error)}`,
      error,
    );
  }
  if (typeof answer === "string") return answer;
  ignoreRejection(answer);
  return new StateMachineFault(
    `the state machine's query returned ${quoteValue(answer)} ${at}: a text is expected${hintFor(answer)}`,
  );
}

/**
 * The current state, in pieces. All pieces are read at once, because a generator would read the
 * state only later. If the state machine sets `snapshotIsCopy`, they are read one by one instead. A
 * single text counts as one piece.
 *
 * @throws StateMachineFault, also while the pieces are read
 */
export function snapshotOf(machine: AnyStateMachine, index: Index): MaybePromise<Iterable<string>> {
  const where = () => `at index ${index}`;
  return callAndCheck(
    "snapshot",
    where,
    () => machine.snapshot(),
    (pieces) => {
      if (typeof pieces === "string") return [pieces];
      if (!isIterable(pieces)) {
        const what = `returned ${quoteValue(pieces)} ${where()}`;
        throw wrongResult("snapshot", what, pieces, "an iterable of texts");
      }
      const checked = checkedPieces(pieces, index);
      return machine.snapshotIsCopy === true ? checked : [...checked];
    },
  );
}

/**
 * Replaces the state machine's state with that of a snapshot.
 *
 * @param beforePart resolves when the next part, of the given length, may be read
 * @throws StateMachineFault, or the error from reading the text
 * @internal
 */
export async function restoreTo(
  machine: AnyStateMachine,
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
  const call = machine.restoreParts
    ? () => machine.restoreParts?.(parts())
    : await wholeText(text).then(
        (whole) => () => machine.restore(whole),
        (error: unknown) => Promise.reject(asLogDamage(error)),
      );
  const where = () => `for the snapshot up to index ${index}`;
  try {
    await callAndCheck("restore", where, call, () => {});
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

/** Calls a method, and checks its result. */
function callAndCheck<Value>(
  method: string,
  where: () => string,
  call: () => unknown,
  check: (result: unknown) => Value,
): MaybePromise<Value> {
  let result: unknown;
  try {
    result = call();
  } catch (error) {
    throw threwFault(method, where(), error);
  }
  return checkResult(method, where, result, check);
}

/** Checks the result of a method, which may be a promise. */
function checkResult<Value>(
  method: string,
  where: () => string,
  result: unknown,
  check: (result: unknown) => Value,
): MaybePromise<Value> {
  if (!isThenable(result)) return check(result);
  return Promise.resolve(result).then(check, (error) => {
    throw threwFault(method, where(), error);
  });
}

function* checkedPieces(pieces: Iterable<unknown>, index: Index): Generator<string> {
  const iterator = pieces[Symbol.iterator]();
  for (;;) {
    let next: IteratorResult<unknown>;
    try {
      next = iterator.next();
    } catch (error) {
      throw threwFault("snapshot", `at index ${index}`, error);
    }
    if (next.done === true) return;
    // Joining any other value with the texts would give a corrupt state.
    if (typeof next.value === "string") yield next.value;
    else
      throw wrongResult("snapshot", `gave ${quoteValue(next.value)} at index ${index}`, next.value);
  }
}

const ADVICE = "Nothing is lost: mend it, and start the server again";

function threwFault(method: string, where: string, error: unknown): StateMachineFault {
  const text = `the state machine's ${method} threw ${where}: ${messageOf(error)}. ${ADVICE}`;
  return new StateMachineFault(text, error);
}

function wrongResult(method: string, what: string, result: unknown, expected = "a text") {
  const hint = hintFor(result);
  ignoreRejection(result);
  return new StateMachineFault(
    `the state machine's ${method} ${what}: ${expected} is expected${hint}. ${ADVICE}`,
  );
}

function hintFor(result: unknown): string {
  return isThenable(result) ? " (it cannot be async)" : "";
}

/** Avoids an unhandled rejection, which would end the process, for a promise that we reject. */
function ignoreRejection(result: unknown): void {
  if (isThenable(result)) Promise.resolve(result).catch(() => {});
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : quoteValue(error);
}

function isIterable(result: unknown): result is Iterable<unknown> {
  return typeof result === "object" && result !== null && Symbol.iterator in result;
}

/** Answers are written to their clients when the turn ends, some 20 microseconds each. */
const MAX_ITEMS = 128;
const MAX_CHARACTERS = 1024 * 1024;

/**
 * Limits the commands and reads that the state machine handles before messages, timers and other
 * clients get their turn. The characters of requests and answers count too: a few thousand reads of
 * a long value would block a server for seconds, and a leader would lose its leadership.
 */
export class TurnBudget {
  #items = 0;
  #characters = 0;

  /** Whether the rest has to wait. One item is always allowed, however long it is. */
  get isSpent(): boolean {
    return this.#items >= MAX_ITEMS || this.#characters >= MAX_CHARACTERS;
  }

  /** Counts one item, with the total length of its request and its answer. */
  spend(characters: number): void {
    this.#items++;
    this.#characters += characters;
  }
}
