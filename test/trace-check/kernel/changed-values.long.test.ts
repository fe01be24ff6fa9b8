import { test } from "vitest";
import { chooseCount } from "../../sample.ts";
import { fullRun } from "../damage/correct-runs.ts";
import { BY_FORMAT, CLAIM, expectNoneAccepted, recorded } from "./changed-values.setup.ts";
import { CertifiedTrace } from "./changed-values.ts";
import { certifiedSeeds } from "./whole-path.ts";

const CHANGES = chooseCount({ long: 200, soak: 1000 });

test.each(Object.entries(BY_FORMAT))(`${CLAIM}, many times`, async (format, names) => {
  // Each trace listens to the kernel through a prototype, so they must not load together.
  const traces: CertifiedTrace[] = [];
  for (const name of names) traces.push(await recorded(name, 600));
  console.log(format, await expectNoneAccepted(traces, CHANGES));
});

test("a changed value of a run of our Raft is rejected or unread, many times", async () => {
  const seeds = await certifiedSeeds(10, fullRun);
  const traces: CertifiedTrace[] = [];
  for (const seed of seeds) traces.push(await CertifiedTrace.of(`seed ${seed}`, fullRun(seed)));
  console.log(await expectNoneAccepted(traces, CHANGES));
});
