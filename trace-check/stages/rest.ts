/**
 * A name accepts one failure, or one missing certificate. It must not also accept another cause in
 * another line of that trace. So the trace is cut at each stop, and the pieces are certified apart.
 */
import { TraceFormatError } from "../../src/trace/error.ts";
import type { CertifiedPart } from "../checks/certifying.ts";
import type { Checked } from "../checks/checked.ts";
import { locateStop, MAX_BISECTED_LINES } from "../checks/longest-prefix.ts";
import { type Prefixes, readPrefixes } from "../checks/prefixes.ts";
import type { Section } from "../read/files/sections.ts";
import type { FileLocation } from "../read/files/traces.ts";
import { countLines } from "../read/files/watch.ts";
import type { Work } from "../read/files/work.ts";
import { markLateStart } from "../read/late-start.ts";
import type { UncertifiedTrace } from "../report/formats/certification.ts";
import type { Assumption } from "../verdict/assumptions.ts";
import { isAccusation } from "../verdict/findings.ts";
import type { UncertifiedCause } from "../verdict/uncertified.ts";
import { type Piece, Surroundings } from "./surroundings.ts";

/** Checks some of the lines of a trace. */
type Check = (sections: readonly Section[]) => Work<Checked>;

interface Rest extends Pick<CertifiedPart["counts"], "assumptions" | "certifiedLines"> {
  /** The other lines that have no certificate, each for a cause of its own. */
  readonly stops: readonly UncertifiedTrace[];
}

/** What the check of a piece has found in the line at this position. */
type Placed<Found> = readonly [found: Found, at: number, piece: Piece];

/** Any bug may stop the search with these, some lines before a rule sees it. */
const OF_ANY_BUG: readonly UncertifiedCause[] = [
  "unexplainedCommit",
  "unexplainedElection",
  "unexplainedLine",
  "unsentChange",
];

/**
 * Behind a stop the start is guessed, and a bug may have left a state that no safe run has. Both
 * can stop the search. But this cause rests only on what one server has shown within the piece.
 */
const OF_ANY_START: UncertifiedCause = "shortenedLog";

/** Each stop costs two checks. These are enough for the pieces around 16 stops. */
const MAX_CHECKS = 32;

/** The checks end earlier once they have read so many lines. */
const MAX_LINES = 4 * MAX_BISECTED_LINES;

/** What to report for a trace whose pieces are not checked. */
export function skipRest(sections: readonly Section[]): Rest {
  return { certifiedLines: { count: 0, of: countLines(sections) }, stops: [] };
}

/**
 * The assumptions and the other stops around a stop, and how many first lines have a certificate.
 *
 * @param sections canonical ones
 */
export function* examineRest(
  sections: readonly Section[],
  stop: FileLocation,
  check: Check,
): Work<Rest> {
  if (countLines(sections) > MAX_BISECTED_LINES) return skipRest(sections);
  const prefixes = yield* readPrefixes(sections);
  const { lines } = prefixes;
  const position = locate(prefixes, stop);
  if (position < 0) return skipRest(sections);

  const { count, assumed, stopped } = yield* checkPieces(prefixes, position, check);
  // The later lines are explained only from a guessed start, so they do not count.
  const certifiedLines = { count, of: lines.length };
  if (assumed.length + stopped.length === 0) return { certifiedLines, stops: [] };

  const around = yield* Surroundings.read(sections, lines);
  const assumptions = assumed
    .filter(([{ name }, at, piece]) => !around.mayExplain(name, at, piece))
    .map(([it]) => it)
    .filter((it, at, all) => all.findIndex(({ name }) => name === it.name) === at);
  const stops = stopped
    .filter(([{ cause }, at, piece]) => !around.mayExplain(cause, at, piece))
    .filter(([{ cause }, at]) => !(OF_ANY_BUG.includes(cause) && around.leadsUpTo(at, position)))
    .map(([it]) => it);
  return { certifiedLines, stops, ...(assumptions.length > 0 && { assumptions }) };
}

/** Checks the pieces on both sides of a position, the earliest first. One that stops is cut again. */
function* checkPieces(prefixes: Prefixes, position: number, check: Check) {
  const assumed: Placed<Assumption>[] = [];
  const stopped: Placed<UncertifiedTrace>[] = [];
  let [count, checks, read] = [0, 0, 0];

  const open = split({ start: 0, end: prefixes.lines.length }, position);
  while (open.length > 0 && checks++ < MAX_CHECKS && read < MAX_LINES) {
    const piece = open.shift() as Piece;
    read += piece.end;
    const { part, accused } = yield* checkPiece(prefixes, piece, check);
    if (part?.isCertified) {
      if (piece.start === 0) count = piece.end;
      for (const it of part.counts.assumptions ?? [])
        assumed.push([it, locate(prefixes, it), piece]);
      continue;
    }

    const [stop] = part?.counts.uncertified ?? [];
    const at = locate(prefixes, accused ?? stop);
    const isOwn = piece.start === 0 || stop?.cause === OF_ANY_START;
    if (stop !== undefined && isOwn) stopped.push([stop, at, piece]);
    if (piece.start <= at && at < piece.end) open.unshift(...split(piece, at));
  }
  return { count, assumed, stopped };
}

/** It gives neither if the piece is invalid, or has nothing to check. */
function* checkPiece(
  { cut }: Prefixes,
  { start, end }: Piece,
  check: Check,
): Work<{ part?: CertifiedPart; accused?: FileLocation }> {
  const piece = start === 0 ? cut(end) : markLateStart(cut(end, start));
  try {
    const { part, findings } = yield* check(piece);
    const accused = part.isCertified ? undefined : findings.find(isAccusation);
    if (accused !== undefined) return { accused };
    if (part.showsNothing) return {};
    if (start > 0) return { part };
    return {
      part: yield* locateStop(piece, part, function* (beginning) {
        return (yield* check(beginning)).part;
      }),
    };
  } catch (error) {
    // A cut can make a trace invalid, as when a reply loses its request.
    if (error instanceof TraceFormatError) return {};
    throw error;
  }
}

/** The lines of a piece before this position, and those after it. */
function split({ start, end }: Piece, at: number): Piece[] {
  return [
    { start, end: at },
    { start: at + 1, end },
  ].filter((it) => it.start < it.end);
}

function locate({ lines }: Prefixes, place: FileLocation | undefined): number {
  return lines.findIndex(({ file, line }) => file === place?.file && line === place.line);
}
