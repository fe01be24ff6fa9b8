/** A certificate fits only its own trace, apart from the values that the verdict lists as unread. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { nightly } from "../../nightly.ts";
import { fullRun, randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { ROOT } from "./changed-copy.ts";
import { CertifiedTrace } from "./changed-values.ts";
import { certifiedSeeds } from "./whole-path.ts";

/** The first lines of a recorded run. */
const recorded = (name: string, length: number) =>
  CertifiedTrace.of(name, linesOf(join(ROOT, "test", `${name}.ndjson.gz`)).slice(0, length));

const BY_FORMAT = {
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

async function expectNoneAccepted(traces: readonly CertifiedTrace[], changes: number) {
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

const CLAIM = "a changed value of a %s trace is rejected or unread";

test.each(Object.entries(BY_FORMAT))(CLAIM, async (_, [name = ""]) => {
  await expectNoneAccepted([await recorded(name, 80)], 25);
});

nightly.each(Object.entries(BY_FORMAT))(`${CLAIM}, 1,000 times`, async (format, names) => {
  // Each trace listens to the kernel through a prototype, so they must not load together.
  const traces: CertifiedTrace[] = [];
  for (const name of names) traces.push(await recorded(name, 600));
  console.log(format, await expectNoneAccepted(traces, 1000));
});

nightly("a changed value of a run of our Raft is rejected or unread, 1,000 times", async () => {
  const seeds = await certifiedSeeds(10, fullRun);
  const traces: CertifiedTrace[] = [];
  for (const seed of seeds) traces.push(await CertifiedTrace.of(`seed ${seed}`, fullRun(seed)));
  console.log(await expectNoneAccepted(traces, 1000));
});
