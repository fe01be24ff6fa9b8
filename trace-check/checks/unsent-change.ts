/** Tries whether `votersChange` in the header would help a wire trace, before a report advises it. */
import type { Section } from "../read/files/sections.ts";
import type { Work } from "../read/files/work.ts";
import { extendHeaders } from "../read/late-start.ts";
import type { WireHeader } from "../read/wire/format.ts";
import type { WireReader } from "../read/wire/read.ts";
import type { Certification } from "../search/feed.ts";
import { type RulesReading, WireCertifier } from "../search/wire/certifier.ts";
import { WireChecker } from "../violations/wire/checker.ts";
import type { WireFinding } from "../violations/wire/findings.ts";
import type { Ended } from "../violations/wire/leaders.ts";

/** Whether the header lacks the field, and may have it. */
export function takesVotersChange(header: WireHeader): boolean {
  return !header.votersChange && !header.isByHandler && header.commitQuorum === null;
}

/**
 * Whether a leader lacks a majority that it would have with `votersChange` in the header. That
 * needs an even number of voters: only then does a removal make the majority smaller. The option
 * excuses other faults too, but they are not a reason to recommend it.
 */
export function* mayBeUnsentChange(
  reader: WireReader,
  { members }: Ended,
  finding: WireFinding,
): Work<boolean> {
  const { header } = reader;
  if (!finding.lacksMajority || !takesVotersChange(header)) return false;
  if (members.showsChange || header.voters.length % 2 === 1) return false;

  const checker = new WireChecker({ ...header, votersChange: true });
  yield* reader.read((event) => checker.take(event));
  checker.end();
  return checker.facts.findings.countOf(finding.rule) === 0;
}

/** The same result. Its cause is `unsentChange` if the trace is certified with `votersChange`. */
export function* suspectUnsentChange(
  result: Certification,
  sections: readonly Section[],
  reading: RulesReading,
): Work<Certification> {
  if (result.verdict.isCertified || result.cause === "exceedsLimit") return result;

  const changing = extendHeaders(sections, { votersChange: true });
  const { verdict } = yield* new WireCertifier(changing).certify(reading);
  return verdict.isCertified ? { ...result, cause: "unsentChange" } : result;
}
