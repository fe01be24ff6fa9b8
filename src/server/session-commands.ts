/** What SessionClient sends and SessionMachine answers, as text. */

import { MAX_KEY_LENGTH } from "../store/commands.ts";

/** The prefix of a session command. Other commands go to the state machine unchanged. */
const MARK = "§session ";

/** The fields by which the servers recognize a repeated command of a session (§8). */
export interface Numbered {
  readonly session: number;
  readonly secret: string;
  readonly sequence: number;
  /** The client has the answers to all commands before this one. By default that is this command. */
  readonly lowestUnanswered?: number;
}

export type SessionCommand =
  | { readonly type: "register"; readonly secret: string }
  | (Numbered & { readonly type: "numbered"; readonly command: string })
  /** A command that is identified by a key, whichever client sends it. */
  | { readonly type: "keyed"; readonly key: string; readonly command: string };

export type SessionAnswer =
  | { readonly status: "registered"; readonly session: number }
  | { readonly status: "done"; readonly answer: string }
  /** The session is unknown or has expired. The command was not run. */
  | { readonly status: "noSession" }
  | { readonly status: "superseded" }
  /** The command has run before, and its answer was dropped. It was not run again. */
  | { readonly status: "answerForgotten" }
  | { readonly status: "tooManyUnderWay" }
  /** The key was used for another command before. This one was not run. */
  | { readonly status: "otherCommand" };

export function encodeSessionCommand(command: SessionCommand): string {
  return MARK + JSON.stringify(command);
}

/** Null if the text is not a session command. */
export function decodeSessionCommand(text: string): SessionCommand | null {
  if (!text.startsWith(MARK)) return null;
  try {
    const command = JSON.parse(text.slice(MARK.length));
    return hasRequiredFields(command) ? command : null;
  } catch {
    return null;
  }
}

/** A cheap test that every session command passes. */
export function beginsLikeSession(text: string): boolean {
  return text.startsWith(MARK);
}

/** Whether a SessionMachine would take what a program sends for a command of a SessionClient. */
export function isSessionCommand(sent: unknown): boolean {
  return typeof sent === "string" && decodeSessionCommand(sent) !== null;
}

/** Why a program cannot send such a text itself. */
export const RESERVED_FOR_SESSIONS = `a SessionMachine would take this command for one of its own, which are "${MARK}" and JSON: send it with a SessionClient, or begin it otherwise`;

/** A SessionMachine answers this query itself. So a server finds one that another object hides. */
export const PROBE = { query: `${MARK}?`, answer: `${MARK}yes` } as const;

/** Its beginning makes it final for clients: see `decodeRejection`. */
export const KEY_TOO_LONG = `the state machine's sessions take a key or a secret of at most ${MAX_KEY_LENGTH} characters`;

/**
 * Found in each command that has a key or secret to remember, however its JSON is escaped: `\u006`
 * and `\u007` begin the escapes of the letters. Other commands need not be parsed.
 */
const MAY_BE_REMEMBERED = /"keyed"|"register"|\\u00[67]/;

/**
 * Whether a SessionMachine would remember too long a key or secret for this command. The leader
 * rejects it. The state machine must not: a stored log may have such a command.
 */
export function hasLongKey(text: string): boolean {
  if (text.length <= MAX_KEY_LENGTH || !text.startsWith(MARK)) return false;
  const command = MAY_BE_REMEMBERED.test(text) ? decodeSessionCommand(text) : null;
  if (command?.type === "register") return command.secret.length > MAX_KEY_LENGTH;
  return command?.type === "keyed" && command.key.length > MAX_KEY_LENGTH;
}

function hasRequiredFields(value: Readonly<Record<string, unknown>> | null): boolean {
  if (value?.type === "register") return typeof value.secret === "string";
  if (typeof value?.command !== "string") return false;
  if (value.type === "keyed") return typeof value.key === "string";
  const { session, secret, sequence, lowestUnanswered = sequence } = value;
  return (
    [session, sequence, lowestUnanswered].every(Number.isSafeInteger) &&
    typeof secret === "string" &&
    Number(lowestUnanswered) <= Number(sequence)
  );
}
