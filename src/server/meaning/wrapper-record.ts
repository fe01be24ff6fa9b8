/**
 * What a leader records with a command about its wrappers. The record is a number of zeros before
 * the command's time. It is removed with the time, so no state machine gets it.
 */
import type { Command } from "../../core/index.ts";
import { isBase64 } from "../bytes.ts";
import { beginsLikeTime, timeOf, withTime } from "../host/timestamps.ts";
import { decodeSessionCommand } from "../session-commands.ts";

/** The wrappers that a command needs. */
export interface WrapperRecord {
  /** True for each command of a session. A leader without a SessionMachine takes none. */
  readonly needsSessions: boolean;
  /** Whether the leader had a BytesMachine. Null except for the log's first command with a payload. */
  readonly hasBytes: boolean | null;
}

/** There is one zero, and as many more as these bits say. */
const BIT = { sessions: 1, bytes: 2, bytesBitIsExact: 4 } as const;

const ZEROS = /^§time (0{1,8})[1-9]\d* /;

/** The command as the log stores it, with its time and its record. */
export function writeRecord(sent: Command, time: number, record: WrapperRecord): Command {
  let bits = 0;
  if (record.needsSessions) bits |= BIT.sessions;
  if (record.hasBytes === true) bits |= BIT.bytes;

  // The shorter form is enough where it says the same.
  if (record.hasBytes !== readBytes(bits, sent)) bits |= BIT.bytesBitIsExact;

  return withTime(sent, time, 1 + bits);
}

/** The record of a stored command; null if it has none. */
export function readRecord(stored: Command): WrapperRecord | null {
  const zeros = beginsLikeTime(stored) ? ZEROS.exec(stored)?.[1] : undefined;
  if (zeros === undefined) return null;

  const bits = zeros.length - 1;
  return {
    needsSessions: (bits & BIT.sessions) !== 0,
    hasBytes: readBytes(bits, timeOf(stored)[0]),
  };
}

function readBytes(bits: number, sent: Command): boolean | null {
  const isSet = (bits & BIT.bytes) !== 0;
  if ((bits & BIT.bytesBitIsExact) !== 0) return isSet;

  // Release 0.7.0 ignores the bit on other commands, and its logs must open as they did there.
  return isSet && hasBase64Payload(sent) ? true : null;
}

/** What a client has sent for the user's state machine. The opening of a session has none. */
export function readPayload(sent: Command): string | null {
  const ofSession = decodeSessionCommand(sent);
  if (ofSession === null) return sent;
  return ofSession.type === "register" ? null : ofSession.command;
}

/** Whether a client could have sent this command as bytes. */
export function hasBase64Payload(sent: Command): boolean {
  const payload = readPayload(sent);
  return payload !== null && isBase64(payload);
}
