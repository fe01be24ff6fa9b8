/**
 * A name accepts one failure, or one missing certificate. It must not also accept an assumption in
 * another line of that trace. So the lines before the stop and those after it are certified apart.
 */
import { TraceFormatError } from "../../src/trace/error.ts";
import type { CertifiedPart } from "../checks/certifying.ts";
import type { Checked } from "../checks/checked.ts";
import { MAX_BISECTED_LINES } from "../checks/longest-prefix.ts";
import { readPrefixes } from "../checks/prefixes.ts";
import type { Section } from "../read/files/sections.ts";
import type { FileLocation } from "../read/files/traces.ts";
import { countLines } from "../read/files/watch.ts";
import type { Work } from "../read/files/work.ts";
import { markLateStart } from "../read/late-start.ts";
import type { Assumption, AssumptionName } from "../verdict/assumptions.ts";
import { isAccusation } from "../verdict/findings.ts";

/** Checks some of the lines of a trace. */
type Check = (sections: readonly Section[]) => Work<Checked>;

type Rest = Pick<CertifiedPart["counts"], "assumptions" | "certifiedLines">;

/** A piece may need these only because the lines beyond its ends are cut off. */
const OF_THE_CUT: ReadonlySet<string> = new Set<AssumptionName>([
  "cutOffApplied",
  "cutOffCall",
  "cutOffSend",
  "hiddenChange",
  "unlistedServer",
  "unmarkedChange",
  "unseenEmptyEntry",
]);

/** The same for a piece that lacks its beginning. */
const OF_A_LATE_START: ReadonlySet<string> = new Set<AssumptionName>([
  "forwardedTwice",
  "freshReply",
  "lostLines",
]);

/** A piece that stops again is tried once more, up to that stop. */
const TRIES = 2;

/** What to report for a trace whose pieces are not checked. */
export function skipRest(sections: readonly Section[]): Rest {
  return { certifiedLines: { count: 0, of: countLines(sections) } };
}

/**
 * The assumptions of the lines around a stop, and how many lines before it have a certificate.
 *
 * @param sections canonical ones
 */
export function* examineRest(
  sections: readonly Section[],
  stop: FileLocation,
  check: Check,
): Work<Rest> {
  if (countLines(sections) > MAX_BISECTED_LINES) return skipRest(sections);
  const { lines, cut } = yield* readPrefixes(sections);
  const locate = (place: FileLocation | undefined) =>
    lines.findIndex(({ file, line }) => file === place?.file && line === place.line);

  function* certifyPiece(start: number, last: number) {
    for (let end = last, tries = 0; start < end && tries < TRIES; tries++) {
      const piece = start === 0 ? cut(end) : markLateStart(cut(end, start));
      const checked = yield* checkIfValid(piece, check);
      if (checked === null) break;

      const { part, findings } = checked;
      if (part.isCertified) return { count: end - start, found: part.counts.assumptions ?? [] };
      end = locate(findings.find(isAccusation) ?? part.stuck);
    }
    return { count: 0, found: [] };
  }

  const position = locate(stop);
  const before = yield* certifyPiece(0, position);
  const after = yield* certifyPiece(position + 1, position < 0 ? 0 : lines.length);
  const isNew = ({ name }: Assumption) =>
    !OF_A_LATE_START.has(name) && before.found.every((it) => it.name !== name);
  const assumptions = [...before.found, ...after.found.filter(isNew)].filter(
    ({ name }) => !OF_THE_CUT.has(name),
  );
  return {
    // The later lines are explained only from a guessed start, so they do not count.
    certifiedLines: { count: before.count, of: lines.length },
    ...(assumptions.length > 0 && { assumptions }),
  };
}

/** A cut can make a trace invalid, as when a reply loses its request. */
function* checkIfValid(piece: readonly Section[], check: Check): Work<Checked | null> {
  try {
    return yield* check(piece);
  } catch (error) {
    if (error instanceof TraceFormatError) return null;
    throw error;
  }
}
