/** The table of small cases, and how the kernel is asked about one. */

import type { findExecutions, verify } from "../../../../trace-check/run/verify-files.ts";
import { type Case, type Run, toSource } from "../run.ts";
import { BOUNDS } from "./bounds.ts";
import { CERTIFICATES } from "./certificates.ts";
import { CLIENTS } from "./clients.ts";
import { ETCD } from "./etcd.ts";
import { FILES } from "./files.ts";
import { HABITS } from "./habits.ts";
import { LATE } from "./late.ts";
import { LATE_REQUESTS } from "./late-requests.ts";
import { MAPPINGS } from "./mappings.ts";
import { MESSAGES } from "./messages.ts";
import { STATES } from "./states.ts";

export const CASES: Readonly<Record<string, readonly Case[]>> = {
  files: FILES,
  certificates: CERTIFICATES,
  messages: MESSAGES,
  mappings: MAPPINGS,
  states: STATES,
  clients: CLIENTS,
  habits: HABITS,
  etcd: ETCD,
  late: LATE,
  lateRequests: LATE_REQUESTS,
  bounds: BOUNDS,
};

/** The real kernel, or a changed copy. */
export interface Kernel {
  readonly findExecutions: typeof findExecutions;
  readonly verify: typeof verify;
}

export const CERTIFIED = "certified";

/** CERTIFIED, or the reason why the run is not. */
export async function answerOf(kernel: Kernel, { files, certificate }: Run): Promise<string> {
  const executions = await kernel.findExecutions(files.map(toSource)).catch(String);
  if (typeof executions === "string") return executions;
  const [execution = { sections: [], ends: [], values: 0 }] = executions;
  const verdict = await kernel.verify(execution, certificate);
  return verdict.isCertified ? CERTIFIED : verdict.reason;
}
