/** The end of a pong. Releases before 0.9.0 ignore these bytes, and send none. */
import type { ByteReader, ByteWriter } from "../codec/index.ts";
import type { PeerReport } from "./transport.ts";

const HAS_SESSIONS = [null, false, true];

export function writeReport(writer: ByteWriter, report: PeerReport): void {
  const { flushMilliseconds, hasSessions } = report;
  writer.boolean(flushMilliseconds !== null);
  if (flushMilliseconds !== null) writer.integer(Math.ceil(1000 * flushMilliseconds));
  writer.byte(HAS_SESSIONS.indexOf(hasSessions));
}

/** Null if the pong has no report. Throws a DecodeError. */
export function readReport(reader: ByteReader): PeerReport | null {
  if (reader.remaining === 0) return null;
  const flushMilliseconds = reader.boolean() ? reader.integer() / 1000 : null;
  return { flushMilliseconds, hasSessions: HAS_SESSIONS[reader.byte()] ?? null };
}
