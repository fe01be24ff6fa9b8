/**
 * The one way from the files of an execution to its verdict: read, survey, check, decide, report.
 * Each stage runs once. `verdict/decide.ts` has the table.
 */
import { type ChecksOptions, checkHarm, checkRules } from "./checks.ts";
import { type Outcome, report } from "./outcome.ts";
import type { Section } from "./read/files/sections.ts";
import { surveyEntries } from "./survey/entries.ts";
import { surveyLines } from "./survey/lines.ts";
import { decide } from "./verdict/decide.ts";
import { weigh } from "./verdict/findings.ts";

/**
 * Checks a handler trace or a wire trace.
 *
 * @param sections canonical ones
 * @throws TraceFormatError with the question, for NO VERDICT
 */
export async function checkCanonical(
  sections: readonly Section[],
  options: ChecksOptions,
): Promise<Outcome> {
  // Survey: what the lines leave open. A server may have run before its first line, or the applied
  // commands may have another form than the entries. The format of etcd's raft leaves neither open.
  const survey = options.from === undefined ? await surveyLines(sections) : null;
  const unknowns = survey?.unknowns ?? [];
  // A line without `log` may append an entry that only a later line shows.
  const learned = survey === null ? undefined : await surveyEntries(sections);

  // Check. The rules end at the first line that breaks one, and need a trace without invalid lines.
  // If none is broken, the search looks for a certificate, and the kernel checks it. A rule that
  // `--allow` waives is no finding, but leaves the trace without a certificate.
  const checked = await checkRules(sections, { ...options, learned });

  // Harm is sought up to the last line, among the values that are known. Nothing waives it.
  const harm = await checkHarm(sections, survey, checked);

  // Decide. An accusation that rests on an unknown is only a question.
  const findings = [...checked.findings, ...harm].map((finding) => weigh(finding, unknowns));
  const decision = decide(findings);

  const notes = [...(survey?.slips.notes ?? []), ...checked.notes];
  return await report(decision, { ...checked, notes });
}
