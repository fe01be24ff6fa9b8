import { describe, expect, it } from "vitest";
import { endsWithin } from "../../../src/cli/fuzz/time-limit.ts";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";
import { runCampaign } from "../../../src/fuzz/targets/core/campaign.ts";
import { replaySchedule } from "../../../src/fuzz/targets/core/schedule.ts";

describe("a run that does not end", () => {
  it("is ended in the middle of a loop", () => {
    let turns = 0;
    const loop = (): void => {
      for (;;) turns++;
    };
    // On a busy machine the time may be over before the loop begins.
    for (let milliseconds = 5; turns === 0; milliseconds *= 2) {
      expect(endsWithin(milliseconds, loop)).toBe(false);
    }
    expect(endsWithin(60_000, () => {})).toBe(true);
  });

  it("is a failure of its seed", async () => {
    const options = { seed: 5, runs: 9, sizes: [3], forgotten: null, checker: null, checkEvery: 1 };
    let runs = 0;
    const { failure } = await runCampaign({
      ...options,
      runUnlessEndless: async (run) => {
        if (++runs === 3) return false;
        run();
        return true;
      },
    });
    expect(failure).toMatchObject({ seed: 7, violation: { property: "EndsInTime" } });
  });

  it("is a schedule up to the move that never ends", () => {
    const moves = ["timeout", "restart", "heartbeat"].map((type) => ({
      type,
      server: 0,
      held: false,
    }));
    const schedule = { parameters: faultFreeParameters, forgotten: null, moves } as Parameters<
      typeof replaySchedule
    >[0];
    const { violation, applied } = replaySchedule(schedule, { isTraced: false }, (run) => {
      run();
      return false;
    });
    expect(violation?.property).toBe("EndsInTime");
    expect(applied.length).toBeGreaterThan(0);
  });
});
