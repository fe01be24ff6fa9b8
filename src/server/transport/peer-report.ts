/** The end of a pong. Releases before 0.9.0 ignore these bytes, and send none. */
import type { ByteReader, ByteWriter } from "../codec/index.ts";
import { OWNERS } from "../meaning/session-limit.ts";
import type { PeerReport } from "./transport.ts";

const HAS_SESSIONS = [null, false, true];
const NO_LIMIT = 0;

export function writeReport(writer: ByteWriter, report: PeerReport): void {
  const { flushMilliseconds, hasSessions, unrecordedLimits } = report;
  writer.boolean(flushMilliseconds !== null);
  if (flushMilliseconds !== null) writer.integer(Math.ceil(1000 * flushMilliseconds));
  writer.byte(HAS_SESSIONS.indexOf(hasSessions));
  for (const owner of OWNERS) writer.integer(unrecordedLimits[owner] ?? NO_LIMIT);
}

/** Null if the pong has no report. Throws a DecodeError. */
export function readReport(reader: ByteReader): PeerReport | null {
  if (reader.remaining === 0) return null;
  const flushMilliseconds = reader.boolean() ? reader.integer() / 1000 : null;
  const hasSessions = HAS_SESSIONS[reader.byte()] ?? null;
  const limits = OWNERS.map((owner) => [owner, reader.integer()] as const);
  const unrecordedLimits = Object.fromEntries(limits.filter(([, limit]) => limit !== NO_LIMIT));
  return { flushMilliseconds, hasSessions, unrecordedLimits };
}
