import { expect, test } from "vitest";
import { record } from "../record.ts";
import { callsOfSteps } from "./as-wire.ts";
import { expectToPass } from "./correct-runs.setup.ts";

test("runs of our core, with snapshots, restarts and changes of members", async () => {
  const runs = [3, 4, 5].flatMap((servers) =>
    [1, 2, 3].map((seed) => {
      const recording = { seed, servers, events: 1000, compactions: 40, changes: 40 };
      const { header, events } = record({ ...recording, timeouts: 15, crashes: 10 });
      return [`${servers} servers, seed ${seed}`, callsOfSteps([header, ...events])] as const;
    }),
  );
  const counts = await expectToPass(runs);
  for (const action of ["Restart", "ChangeConfiguration", "SendInstallSnapshot"])
    expect(counts[action], action).toBeGreaterThan(2);
});
