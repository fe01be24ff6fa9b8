/**
 * A certificate of release 0.8.0 may assume a leader without its votes, or more in a gap than fits
 * there. One of 0.9.0 may assume too late a term, or count a reply without an index for too much.
 * The search can supply other steps. The kernel then checks the result like any other.
 */
import { checkRules } from "../checks/checks.ts";
import type { Certificate } from "../kernel/certificate.ts";
import { openExecution } from "../read/execution.ts";
import type { Section } from "../read/files/sections.ts";
import { runAsync } from "../read/files/work.ts";
import { EFFORT } from "../survey/effort.ts";

/** Undefined if no possible past is found. @param sections as the stored certificate reads them */
export async function renewPast(sections: readonly Section[]): Promise<Certificate | undefined> {
  const options = { effort: EFFORT.certificate, keepsCertificate: true };
  const { part } = await runAsync(checkRules(openExecution(sections), options));
  return part.certificate;
}
