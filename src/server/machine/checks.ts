/** The checks of a state machine and of its results. The server and both wrappers use these. */

import { isObject } from "../../support/unknown.ts";
import { quoteValue, SettingError } from "../settings/settings.ts";
import { isThenable } from "../thenable.ts";
import { WRAPPERS } from "./snapshot-marks.ts";

const METHODS = ["apply", "query", "snapshot", "restore"] as const;

type Unchecked = { readonly [Name in (typeof METHODS)[number] | "restoreParts"]?: unknown } & {
  readonly snapshotIsCopy?: unknown;
  readonly snapshotWrappers?: unknown;
  readonly sessionLimits?: unknown;
};

/**
 * Rejects a state machine that would fail at its first command, or write a wrong snapshot.
 *
 * @param where names it in the message, such as `(machine)`
 * @throws SettingError
 */
export function checkMachine(machine: Unchecked | null | undefined, where: string): void {
  const fault = (what: string) => new SettingError(`the state machine ${where} ${what}.`);
  for (const method of METHODS) {
    if (typeof machine?.[method] !== "function") throw fault(`has no method ${method}`);
  }
  if (machine?.restoreParts && typeof machine.restoreParts !== "function") {
    throw fault(`has ${quoteValue(machine.restoreParts)} as restoreParts: a method is expected`);
  }
  const wrappers = machine?.snapshotWrappers ?? [];
  if (!Array.isArray(wrappers) || !wrappers.every((name) => WRAPPERS.includes(name))) {
    throw fault(
      `has ${quoteValue(wrappers)} as snapshotWrappers: a list of "SessionMachine" or "BytesMachine" is expected`,
    );
  }
  const limits = machine?.sessionLimits ?? {};
  if (!isObject(limits) || !Object.entries(limits).every(isSessionLimit)) {
    throw fault(
      `has ${quoteValue(limits)} as sessionLimits: an object such as { SessionMachine: 1000 } or { KeyValueMachine: 1000 } is expected`,
    );
  }
  const isGenerator = Object.prototype.toString
    .call(machine?.snapshot)
    .endsWith("GeneratorFunction]");
  if (machine?.snapshotIsCopy !== true || !isGenerator) return;
  throw fault(
    "has snapshotIsCopy, and its snapshot is a generator, which copies nothing when it is called: copy the state in snapshot, and return a generator of the copy's pieces",
  );
}

function isSessionLimit([owner, limit]: [string, unknown]): boolean {
  const hasSessions = owner === "SessionMachine" || owner === "KeyValueMachine";
  return hasSessions && Number.isSafeInteger(limit) && Number(limit) > 0;
}

/** What a state machine's answers and the pieces of its snapshot are made of. */
export interface Form<Value> {
  has(value: unknown): value is Value;
  /** For messages: what one value must be, and what several are called. */
  readonly one: string;
  readonly many: string;
}

export const TEXTS: Form<string> = {
  has: (value) => typeof value === "string",
  one: "a text",
  many: "texts",
};

export const BYTES: Form<Uint8Array> = {
  has: (value) => value instanceof Uint8Array,
  one: "a Uint8Array",
  many: "Uint8Array",
};

export const TEXTS_OR_BYTES: Form<string | Uint8Array> = {
  has: (value) => TEXTS.has(value) || BYTES.has(value),
  one: "a text or bytes",
  many: "texts or bytes",
};

/** A method's result has the wrong type. The server adds the method and the index to the message. */
export class WrongResult extends TypeError {
  /** Such as `returned 5`. */
  readonly what: string;
  /** Such as `a text is expected`. */
  readonly expected: string;
  /** Whether the result is empty, as that of a stub is. */
  readonly isNothing: boolean;

  constructor(verb: "returned" | "gave", result: unknown, expected: string) {
    const what = `${verb} ${quoteValue(result)}`;
    const wanted = `${expected} is expected${isThenable(result) ? " (it cannot be async)" : ""}`;
    super(`the state machine ${what}: ${wanted}`);
    this.what = what;
    this.expected = wanted;
    this.isNothing = (result ?? "") === "";
    // An unhandled rejection would end the process.
    if (isThenable(result)) Promise.resolve(result).catch(() => {});
  }
}

/** The answer of `apply` or `query`. Throws a WrongResult. */
export function checkedAnswer<Value>(answer: unknown, form: Form<Value>): Value {
  if (form.has(answer)) return answer;
  throw new WrongResult("returned", answer, form.one);
}

/**
 * The result of `snapshot`, as pieces. A single value counts as one piece.
 *
 * @throws WrongResult, also while the pieces are read
 */
export function checkedPieces<Value>(result: unknown, form: Form<Value>): Iterable<Value> {
  if (form.has(result)) return [result];
  if (typeof result === "object" && result !== null && Symbol.iterator in result) {
    return eachChecked(result as Iterable<unknown>, form);
  }
  throw new WrongResult("returned", result, `an iterable of ${form.many}`);
}

function* eachChecked<Value>(pieces: Iterable<unknown>, form: Form<Value>): Generator<Value> {
  let wrong: WrongResult | null = null;
  for (const piece of pieces) {
    // Joining any other value with the pieces would give a corrupt state.
    if (!form.has(piece)) wrong ??= new WrongResult("gave", piece, form.one);
    else if (wrong === null) yield piece;
  }
  // Only now, so that the generator has reached its end.
  if (wrong !== null) throw wrong;
}
