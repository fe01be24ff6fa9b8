import { expect, test } from "vitest";
import { listSeeds } from "../../sample.ts";
import { checkTraces } from "../assuming.ts";
import { byHandler } from "../handlers/by-handler.ts";
import { filesOf } from "../handlers/lines.ts";
import { record } from "../record.ts";

test("runs of five servers with restarts, snapshots and changing members are certified", {
  timeout: 600_000,
}, async () => {
  const seeds = listSeeds({ daily: 2, long: 16, soak: 300 });
  const withHardCase = { Restart: 0, HandleInstallSnapshotRequest: 0, ChangeConfiguration: 0 };
  for (const seed of seeds) {
    const faults = { crashes: 12, timeouts: 10, compactions: 60, changes: 40 };
    const trace = record({ seed, servers: 5, events: 800, longestLog: 200, ...faults });
    for (const action of Object.keys(withHardCase) as (keyof typeof withHardCase)[])
      if (trace.events.some((event) => event.action === action)) withHardCase[action]++;
    const isInOrder = seed % 2 === 0;
    const lines = byHandler(trace, isInOrder).text.trimEnd().split("\n");
    for (const input of [{ lines }, filesOf(lines.map((line) => JSON.parse(line)))]) {
      const { certified, uncertified } = await checkTraces(input);
      expect({ seed, certified, uncertified }).toEqual({ seed, certified: true, uncertified: [] });
    }
  }
  for (const count of Object.values(withHardCase))
    expect(count).toBeGreaterThanOrEqual(seeds.length / 2);
});
