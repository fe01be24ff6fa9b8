/**
 * After a late start, a leader's first heartbeat may show a commit from before the trace. A leader
 * that commits too early writes the same lines. So this gives no certificate, and only names the cause.
 */
import type { Section } from "../read/files/sections.ts";
import type { Work } from "../read/files/work.ts";
import type { Certification } from "../search/feed.ts";
import { type RulesReading, WireCertifier } from "../search/wire/certifier.ts";

const REASON =
  "no logged replies explain this commit, but its leader may have known it before the first line";

/** The same result. Its cause is `missingLines` if such a commit would explain the trace. */
export function* suspectOldCommit(
  result: Certification,
  sections: readonly Section[],
  reading: RulesReading,
): Work<Certification> {
  const { verdict, cause } = result;
  if (verdict.isCertified || cause !== "unexplainedCommit") return result;

  const tried = yield* new WireCertifier(sections, { assumesOldCommits: true }).certify(reading);
  if (!tried.verdict.isCertified) return result;
  return { ...result, verdict: { ...verdict, reason: REASON }, cause: "missingLines" };
}
