/** The commands of the key-value store and their encoding as JSON. */

import { isObject } from "../support/unknown.ts";
import { isCostlyJson, TOO_MANY_PARTS } from "./costly-json.ts";

/** An operation on the store. Values are text; a key without a value has `null`. */
export type Operation =
  | { readonly type: "get"; readonly key: string }
  | { readonly type: "put"; readonly key: string; readonly value: string }
  | { readonly type: "delete"; readonly key: string }
  | {
      readonly type: "compareAndSet";
      readonly key: string;
      /** The value that the key must have; null if it must have none. */
      readonly expected: string | null;
      readonly value: string;
    };

/**
 * Opens a session. The client chooses a secret that nobody can guess, and sends it with each
 * command, because the number of a session can be guessed.
 */
export interface RegisterCommand {
  readonly type: "register";
  readonly secret: string;
}

/**
 * Opens a session without a secret, `{"type":"register","nonce":"..."}`. Old logs may have such
 * commands.
 */
export interface RegisterWithoutSecret {
  readonly type: "register";
  readonly secret: null;
}

/** An operation within a session. Sequence numbers of a session count up from 1. */
export interface SessionCommand {
  readonly session: number;
  /** The session's secret; absent if it has none. */
  readonly secret?: string;
  readonly sequence: number;
  /**
   * The client has the answers to all earlier commands of the session. By default this command is
   * the only one in progress.
   */
  readonly lowestUnanswered?: number;
  readonly operation: Operation;
}

/**
 * An operation outside of a session. It runs as often as it is in the log, unless it has an
 * idempotency key.
 */
export interface SingleCommand {
  /** The idempotency key. A command that is sent again with it gets the first answer. */
  readonly once?: string;
  readonly operation: Operation;
}

/** Any command of the key-value store. */
export type StoreCommand = RegisterCommand | SessionCommand | SingleCommand;

/** A command in an entry, decoded. */
export type DecodedCommand = StoreCommand | RegisterWithoutSecret;

/** A query, which needs no entry in the log (§8). */
export type Query = Extract<Operation, { readonly type: "get" }>;

/**
 * The most characters of a key, an idempotency key or a secret.
 * @limit requests
 */
export const MAX_KEY_LENGTH = 1024;

/** The form of a key or a secret. */
export const KEY_FORM = `a text of 1 to ${MAX_KEY_LENGTH} characters`;

/** Whether a value can be a key or a secret. */
export function isKey(value: unknown): value is string {
  return typeof value === "string" && value.length > 0 && value.length <= MAX_KEY_LENGTH;
}

/** Encodes a command as the text of a log entry. */
export function encodeCommand(command: StoreCommand): string {
  return JSON.stringify(command);
}

/**
 * Decodes the command in a log entry.
 *
 * @returns a description of the problem if the command is invalid; the same on every server
 */
export function decodeCommand(text: string): DecodedCommand | string {
  const value = parseJson(text);
  if (!isObject(value)) return "not a JSON object";
  if (value.type === "register") {
    // Only old logs have this form: see `RegisterWithoutSecret`.
    if (value.secret === undefined && isKey(value.nonce)) return { type: "register", secret: null };
    if (!isKey(value.secret)) return `secret: ${KEY_FORM} is expected`;
    return { type: "register", secret: value.secret };
  }
  const isSingle = value.session === undefined && value.sequence === undefined;
  return isSingle ? decodeSingle(value) : decodeInSession(value);
}

function decodeSingle(value: Readonly<Record<string, unknown>>): SingleCommand | string {
  const { once } = value;
  if (once !== undefined && !isKey(once)) return `once: ${KEY_FORM} is expected`;
  const operation = decodeOperation(value.operation);
  if (typeof operation === "string") return operation;
  return once === undefined ? { operation } : { once, operation };
}

/** The command, or a text that says what is wrong with it. */
function decodeInSession(value: Readonly<Record<string, unknown>>): SessionCommand | string {
  const { session, secret, sequence, lowestUnanswered = sequence } = value;
  if (!isCount(session)) return "session: a positive integer is expected";
  if (secret !== undefined && !isKey(secret)) {
    return `secret: ${KEY_FORM} is expected`;
  }
  if (!isCount(sequence)) return "sequence: a positive integer is expected";
  if (!isCount(lowestUnanswered) || lowestUnanswered > sequence) {
    return "lowestUnanswered: a positive integer up to sequence is expected";
  }
  const operation = decodeOperation(value.operation);
  if (typeof operation === "string") return operation;
  const command = { session, sequence, lowestUnanswered, operation };
  return secret === undefined ? command : { ...command, secret };
}

/** Encodes a query as text. */
export function encodeQuery(query: Query): string {
  return JSON.stringify(query);
}

/** Decodes a query. Returns what is wrong, as text, if it is not a query. */
export function decodeQuery(text: string): Query | string {
  if (isCostlyJson(text)) return TOO_MANY_PARTS;
  const operation = decodeOperation(parseJson(text));
  if (typeof operation === "string") return operation;
  return operation.type === "get" ? operation : "type: only get can be asked without an entry";
}

/** The operation, or a text that says what is wrong with it. */
function decodeOperation(value: unknown): Operation | string {
  if (!isObject(value)) return "operation: an object is expected";
  const { type, key } = value;
  if (!isKey(key)) return `operation.key: ${KEY_FORM} is expected`;
  switch (type) {
    case "get":
    case "delete":
      return { type, key };
    case "put":
      if (typeof value.value !== "string") return "operation.value: a text is expected";
      return { type, key, value: value.value };
    case "compareAndSet":
      if (typeof value.value !== "string") return "operation.value: a text is expected";
      if (value.expected !== null && typeof value.expected !== "string") {
        return "operation.expected: a text or null is expected";
      }
      return { type, key, expected: value.expected, value: value.value };
    default:
      return "operation.type: get, put, delete or compareAndSet is expected";
  }
}

/**
 * Undefined if the text is not JSON. The parser's message is not used: it differs between versions.
 */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value > 0;
}
