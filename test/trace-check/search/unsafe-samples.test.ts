/** Unsafe traces in which a crash, a start or a reply without an id hides the harm from a rule. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";

const sample = (name: string) => join(import.meta.dirname, "samples", name);

test.each([
  ["lost-behind-replies-without-ids", "KeepsPromise is false"],
  ["lost-behind-a-heartbeat-of-an-old-term", "KeepsPromise is false"],
  ["sends-itself-a-snapshot", "did not get entry 2"],
  ["joiner-skips-the-start", "did not get entry 2"],
  ["applies-twice-after-a-snapshot", "did not get entry 1"],
  ["skips-a-command-beside-voters", "did not get entry 2"],
])("%s gets no certificate", async (name, reason) => {
  expect(await checkTraces(sample(`${name}.ndjson`))).toMatchObject({
    certified: false,
    uncertified: [{ reason: expect.stringContaining(reason) }],
  });
});

test.each([
  ["etcd-commits-a-stale-entry-and-crashes", "shows a new commit"],
  ["etcd-loses-its-log-in-the-start", "had more before its start"],
])("%s gets no certificate", async (name, reason) => {
  expect(await checkTraces(sample(`${name}.ndjson.gz`), { from: "etcd-raft" })).toMatchObject({
    certified: false,
    uncertified: [{ reason: expect.stringContaining(reason) }],
  });
});
