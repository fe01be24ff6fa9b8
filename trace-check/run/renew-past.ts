/**
 * A certificate of release 0.8.0 may assume a leader without its votes, or more in a gap than fits
 * there. One of 0.9.0 may assume too late a term. The search can supply other missing lines.
 * The kernel then checks the result like any other.
 */
import { checkRules } from "../checks/checks.ts";
import { NO_WITNESS } from "../kernel/assumed.ts";
import type { Certificate } from "../kernel/certificate.ts";
import type { Verdict } from "../kernel/verdict.ts";
import type { Section } from "../read/files/sections.ts";
import { runAsync } from "../read/files/work.ts";

/** Whether the kernel has accepted all steps and lines, and has rejected only the missing ones. */
export function lacksOnlyWitness(verdict: Verdict): boolean {
  return !verdict.isCertified && Object.values<string>(NO_WITNESS).includes(verdict.reason);
}

/** Undefined if no possible past is found. @param sections as the stored certificate reads them */
export async function renewPast(sections: readonly Section[]): Promise<Certificate | undefined> {
  const { part } = await runAsync(checkRules(sections, { keepsCertificate: true }));
  return part.certificate;
}
