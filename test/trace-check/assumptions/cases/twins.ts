/** The form of a case, and what its writers share. */
import type { Excuse } from "../../../../trace-check/kernel/assumptions/excuses.ts";
import type { Line } from "../../damage/correct-runs.ts";
import type { Script } from "../../wire/script.ts";

/** A safe run that needs no assumption, and its twin, which needs these. */
export type Twins = readonly [
  title: string,
  assumptions: Excuse | readonly Excuse[],
  write: (isSafe: boolean) => { readonly lines: readonly Line[] },
];

/** The request arrives, and is rejected at once. */
export function reject(run: Script, request: Line, fields: Line = {}): Script {
  const answer = request.type === "RequestVoteRequest" ? "voteGranted" : "success";
  run.agree(run.receive(request), { [answer]: false, ...fields });
  return run;
}

export function dropIds(run: Script): Script {
  for (const { sent } of run.lines) if (sent) sent.id = undefined;
  return run;
}

/** The same run as a handler trace without states. Each reply must follow its request. */
export function toCalls({ lines: [header, ...events] }: Script): { lines: readonly Line[] } {
  const calls: Line[] = [];
  for (const { sent, ...event } of events) {
    const isReply = sent?.type.endsWith("Response");
    calls.push({ ...(isReply && calls.pop()), ...event, ...(sent && { sent: [sent] }) });
  }
  return { lines: [{ ...header, format: "lockstep-raft-handlers" }, ...calls] };
}
