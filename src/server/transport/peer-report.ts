/** The end of a pong. Releases before 0.9.0 ignore these bytes, and send none. */
import type { ByteReader, ByteWriter } from "../codec/index.ts";
import { OWNERS } from "../meaning/session-limit.ts";
import type { PeerReport } from "./transport.ts";

const HAS_SESSIONS = [null, false, true];
const NO_LIMIT = 0;

export function writeReport(writer: ByteWriter, report: PeerReport): void {
  const { diskCosts, hasSessions, unrecordedLimits, readsPreVotes } = report;
  writeTime(writer, diskCosts.recent);
  writer.byte(HAS_SESSIONS.indexOf(hasSessions));
  for (const owner of OWNERS) writer.integer(unrecordedLimits[owner] ?? NO_LIMIT);
  // The report of release 0.9.0 ends here.
  writeTime(writer, diskCosts.lasting);
  writer.boolean(readsPreVotes);
}

/** Null if the pong has no report. Throws a DecodeError. */
export function readReport(reader: ByteReader): PeerReport | null {
  if (reader.remaining === 0) return null;
  const recent = readTime(reader);
  const hasSessions = HAS_SESSIONS[reader.byte()] ?? null;
  const limits = OWNERS.map((owner) => [owner, reader.integer()] as const);
  const unrecordedLimits = Object.fromEntries(limits.filter(([, limit]) => limit !== NO_LIMIT));
  const lasting = reader.remaining > 0 ? readTime(reader) : null;
  const readsPreVotes = reader.remaining > 0 && reader.boolean();
  return { diskCosts: { recent, lasting }, hasSessions, unrecordedLimits, readsPreVotes };
}

function writeTime(writer: ByteWriter, milliseconds: number | null): void {
  writer.boolean(milliseconds !== null);
  if (milliseconds !== null) writer.integer(Math.ceil(1000 * milliseconds));
}

function readTime(reader: ByteReader): number | null {
  return reader.boolean() ? reader.integer() / 1000 : null;
}
