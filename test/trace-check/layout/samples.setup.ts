/** What samples.test.ts and its long cases share. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Line } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";

export const SAMPLES = [
  ["unsafe/all-lose-a-write.ndjson", "AcknowledgedIsKept"],
  ["unsafe/answer-at-an-old-index", "AcknowledgedIsCommitted"],
  ["unsafe/command-applied-for-a-change.ndjson", "applied"],
  ["unsafe/delete-is-skipped.ndjson", "applied"],
  ["unsafe/lease-read-after-a-message", "ReadsAreFresh"],
  ["unsafe/minority-confirms", "LeaderIsConfirmed"],
  ["unsafe/old-reply-confirms-read", "LeaderIsConfirmed"],
  ["unsafe/payload-is-missed.ndjson", "ReadSeesCommitIndex"],
  ["unsafe/read-before-apply.ndjson", "ReadsAreApplied"],
  ["unsafe/rejected-command-ran", "RefusedCannotCommit"],
  ["unsafe/rejected-in-a-batch.ndjson", "RefusedNeverRuns"],
  ["unsafe/two-answers-one-copy.ndjson", "AcknowledgedIsCommitted"],
  ["unsafe/witness-serves-read.ndjson", "ReadsAreApplied"],
  ["safe/retry-through-a-follower", "passes"],
  ["safe/session-answers-a-retry.ndjson", "passes"],
] as const;

export const pathOf = (name: string) => join(import.meta.dirname, "samples", name);

export function allLines(name: string): Line[] {
  if (name.endsWith(".ndjson")) return linesOf(pathOf(name));
  const files = readdirSync(pathOf(name)).map((file) => linesOf(join(pathOf(name), file)));
  return [files[0]?.[0] as Line, ...files.flatMap((lines) => lines.slice(1))];
}
