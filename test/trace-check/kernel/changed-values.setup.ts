/** What changed-values.test.ts and its long cases share. */
import { join } from "node:path";
import { expect } from "vitest";
import { randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { ROOT } from "./changed-copy.ts";
import { CertifiedTrace } from "./changed-values.ts";

/** The first lines of a recorded run. */
export const recorded = (name: string, length: number) =>
  CertifiedTrace.of(name, linesOf(join(ROOT, "test", `${name}.ndjson.gz`)).slice(0, length));

export const BY_FORMAT = {
  wire: ["peers/recorded/hashicorp-wire", "peers/recorded/ratis-corrected"],
  handler: [
    "peers/recorded/hashicorp-clients",
    "peers/recorded/openraft",
    "trace-check/clients/samples/etcd-raft",
    "trace-check/handlers/samples/raft-rs/part-reorder-restart-snap-prevote-quorum-0",
  ],
  etcd: [
    "trace-check/etcd-raft/unchanged/crash-before-write",
    "trace-check/etcd-raft/unchanged/joint-auto",
    "trace-check/etcd-raft/snapshot",
    "peers/recorded/etcd-tracer",
  ],
};

export async function expectNoneAccepted(traces: readonly CertifiedTrace[], changes: number) {
  const random = randomFrom(changes);
  const counts = { rejected: 0, unread: 0, "also true": 0, accepted: 0 };
  for (let change = 0; change < changes; change++) {
    const position = change % traces.length;
    const { result, what } = await (traces[position] as CertifiedTrace).change(random);
    expect.soft(result, `trace ${position}, ${what}`).not.toBe("accepted");
    counts[result]++;
  }
  expect(counts.rejected).toBeGreaterThan(changes / 4);
  expect(counts["also true"]).toBeLessThanOrEqual(changes / 100);
  return counts;
}

export const CLAIM = "a changed value of a %s trace is rejected or unread";
