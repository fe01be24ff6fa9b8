/** The table of small cases, and how the kernel is asked about one. */
import type { executionsOf, sectionsOf } from "../../../../trace-check/kernel/files.ts";
import type { verify } from "../../../../trace-check/kernel/verify.ts";
import type { Case, Run } from "../run.ts";
import { CERTIFICATES } from "./certificates.ts";
import { CLIENTS } from "./clients.ts";
import { ETCD } from "./etcd.ts";
import { FILES } from "./files.ts";
import { MESSAGES } from "./messages.ts";
import { STATES } from "./states.ts";
import { TRANSLATIONS } from "./translations.ts";

export const CASES: Readonly<Record<string, readonly Case[]>> = {
  files: FILES,
  certificates: CERTIFICATES,
  messages: MESSAGES,
  translations: TRANSLATIONS,
  states: STATES,
  clients: CLIENTS,
  etcd: ETCD,
};

/** The real kernel, or a changed copy. */
export interface Kernel {
  readonly sectionsOf: typeof sectionsOf;
  readonly executionsOf: typeof executionsOf;
  readonly verify: typeof verify;
}

export const CERTIFIED = "certified";

/** CERTIFIED, or the reason why the run is not. */
export async function answerOf(kernel: Kernel, { files, certificate }: Run): Promise<string> {
  const sections = await Promise.all(files.map(kernel.sectionsOf)).catch(String);
  if (typeof sections === "string") return sections;
  const [execution = []] = kernel.executionsOf(sections.flat());
  const verdict = kernel.verify(execution, certificate);
  return verdict.isCertified ? CERTIFIED : verdict.reason;
}
