/**
 * `maxSessions` matters only when a session is opened. So the leader writes its own value into each
 * opening, and all servers obey that. A snapshot needs no record: the next opening has its own.
 *
 * The value is a field of the command's JSON. So it reaches a wrapper in another thread too.
 */
import type { Command, Index } from "../../core/index.ts";
import { decodeCommand } from "../../store/commands.ts";
import { type RecordedLimit, readLimit } from "../../store/sessions.ts";
import { beginsLikeSession, decodeSessionCommand } from "../session-commands.ts";
import type { SessionLimits } from "../state-machine.ts";

/** Each opening has this, however its JSON is escaped. Other commands need not be parsed. */
const MAY_OPEN = /"register"|\\u00[67]/;

/** The answer to an opening, up to the number of the session. */
const OPENED = '{"status":"registered","session":';

/** The state machines that have sessions. A pong lists their limits in this order. */
export const OWNERS = ["SessionMachine", "KeyValueMachine"] as const;

/** A command that opens a session. */
export interface Opening {
  /** Whose session it is. */
  readonly owner: keyof SessionLimits;
  readonly limit: RecordedLimit | null;
}

/** Null for any other command. */
export function readOpening(sent: Command): Opening | null {
  if (!MAY_OPEN.test(sent)) return null;

  if (beginsLikeSession(sent)) {
    const command = decodeSessionCommand(sent);
    if (command?.type !== "register") return null;
    return { owner: "SessionMachine", limit: readLimit(command) };
  }

  const command = decodeCommand(sent);
  if (typeof command === "string" || !("type" in command)) return null;
  return { owner: "KeyValueMachine", limit: readLimit(JSON.parse(sent)) };
}

/** Who has opened a session with this answer; null if nobody has. */
export function findOpened(sent: Command, index: Index, answer: string): Opening["owner"] | null {
  const isOpened = answer.startsWith(OPENED) && answer === `${OPENED}${index}}`;
  return isOpened ? (readOpening(sent)?.owner ?? null) : null;
}

/** The fields come last, so they replace any that a client has sent. */
export function writeLimit(opening: Command, limit: RecordedLimit): Command {
  return `${opening.slice(0, opening.lastIndexOf("}"))},${JSON.stringify(limit).slice(1)}`;
}
