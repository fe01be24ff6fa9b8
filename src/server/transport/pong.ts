/** The answer to a ping. A later release may append fields, so a reader ignores the rest. */
import type { ServerId } from "../../core/index.ts";
import { ByteReader, type ByteWriter, DecodeError } from "../codec/index.ts";
import type { Introduction } from "../history/history.ts";
import { WRAPPERS } from "../machine/snapshot-marks.ts";
import { OWNERS } from "../meaning/session-limit.ts";
import { readIntroduction } from "./admission.ts";
import type { PeerReport } from "./transport.ts";

/** What a server says about itself, and about the sender of the ping. */
export interface Pong {
  readonly introduction: Introduction;
  readonly isAdmitted: boolean;
  readonly whyUnfitToLead: string | null;
  readonly isBacklogFull: boolean;
  /** Those that its state machine declares. */
  readonly wrappers: readonly string[];
  readonly report: PeerReport;
}

/** Why two servers do not work together. It must fit into a line of the other's log. */
export const TOO_OLD = "its release is too old for a rolling upgrade: upgrade all servers together";

/** A frame lacks what each release since then sends. */
export class TooOldError extends DecodeError {
  constructor() {
    super(TOO_OLD);
  }
}

/** Two bytes have this value. Peers read them as the support of pre-votes and changes of members. */
const SUPPORTED = 1;

const HAS_SESSIONS = [null, false, true];
const NO_LIMIT = 0;

/** Writes the rest of a frame after its kind byte. */
export function writePong(writer: ByteWriter, pong: Pong): void {
  const { diskCosts, hasSessions, unrecordedLimits } = pong.report;
  writer.byte(SUPPORTED);
  writer.text(JSON.stringify(pong.introduction));
  writer.boolean(pong.isAdmitted);
  writer.text(pong.whyUnfitToLead ?? "");
  writer.boolean(pong.isBacklogFull);
  for (const wrapper of WRAPPERS) writer.boolean(pong.wrappers.includes(wrapper));
  writeTime(writer, diskCosts.recent);
  writer.byte(HAS_SESSIONS.indexOf(hasSessions));
  for (const owner of OWNERS) writer.integer(unrecordedLimits[owner] ?? NO_LIMIT);
  writeTime(writer, diskCosts.lasting);
  writer.byte(SUPPORTED);
  writer.boolean(pong.report.hasRealSnapshots === true);
  writer.integer(pong.report.storeBytes ?? NO_LIMIT);
}

/** Reads a whole frame. Throws a DecodeError, which is a TooOldError if the frame ends early. */
export function readPong(body: Buffer, from: ServerId): Pong {
  const reader = new ByteReader(body.subarray(1));
  try {
    return readFields(reader, from);
  } catch (error) {
    throw reader.remaining === 0 ? new TooOldError() : error;
  }
}

function readFields(reader: ByteReader, from: ServerId): Pong {
  reader.byte();
  const introduction = readIntroduction(reader, from);
  const isAdmitted = reader.boolean();
  const whyUnfitToLead = reader.text() || null;
  const isBacklogFull = reader.boolean();
  const wrappers = WRAPPERS.filter(() => reader.boolean());
  const recent = readTime(reader);
  const hasSessions = HAS_SESSIONS[reader.byte()] ?? null;
  const limits = OWNERS.map((owner) => [owner, reader.integer()] as const);
  const unrecordedLimits = Object.fromEntries(limits.filter(([, limit]) => limit !== NO_LIMIT));
  const lasting = readTime(reader);
  reader.byte();
  // A peer of the last release ends here.
  const later = reader.remaining > 0 && {
    hasRealSnapshots: reader.boolean(),
    storeBytes: reader.integer() || null,
  };
  const report = { diskCosts: { recent, lasting }, hasSessions, unrecordedLimits, ...later };
  return { introduction, isAdmitted, whyUnfitToLead, isBacklogFull, wrappers, report };
}

function writeTime(writer: ByteWriter, milliseconds: number | null): void {
  writer.boolean(milliseconds !== null);
  if (milliseconds !== null) writer.integer(Math.ceil(1000 * milliseconds));
}

function readTime(reader: ByteReader): number | null {
  return reader.boolean() ? reader.integer() / 1000 : null;
}
