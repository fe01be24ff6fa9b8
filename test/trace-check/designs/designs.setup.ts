/** What designs.test.ts and its long cases share. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export function sample(name: string): Record<string, unknown>[] {
  const text = readFileSync(join(import.meta.dirname, "samples", `${name}.ndjson`), "utf8");
  return text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** By sample, the note that says how it differs from the paper. */
export const SAFE = {
  "term-lost-nothing-sent": "RecoveredCurrentTerm",
  "sole-voter-commits-old-entry": "AllServersHold",
  "old-entry-on-all-servers": "AllServersHold",
  "commit-index-left-out": "RecoveredLog",
  "leader-resumes": "LeaderResumes",
  "joint-goes-back": "MayFollow",
  "joint-to-joint": "MayFollow",
  "grows-from-one": "HasOneVoter",
  "starts-with-a-leader": "passes",
  "starts-with-durable-machine": "passes",
  "starts-behind-a-change": "passes",
};
