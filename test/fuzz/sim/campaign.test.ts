import { describe, expect, it } from "vitest";
import { FAULT_KINDS } from "../../../src/fuzz/moves/faults.ts";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";
import { type ExecutionTrace, runCampaign } from "../../../src/fuzz/targets/core/campaign.ts";
import { runExecution } from "../../../src/fuzz/targets/core/run.ts";
import { chooseCount, isLong, SEED_OFFSET } from "../../sample.ts";

const RUNS = Number(
  process.env.LOCKSTEP_FUZZ_RUNS ?? chooseCount({ daily: 120, long: 250, soak: 2000 }),
);

describe("a campaign", () => {
  // @claim SafeWhateverTheNetwork SafeWhateverTheClocks
  it("sees every kind of fault and every action, and nothing goes wrong", {
    timeout: 600_000,
  }, async () => {
    const sizes = [1, 2, 3, 4, 5, 6, 7];
    const options = {
      seed: SEED_OFFSET + 100_000,
      runs: RUNS,
      sizes,
      forgotten: null,
      checkEvery: 1,
    };
    const result = await runCampaign({ ...options, checker: null });
    expect(result.failure).toBe(null);
    expect(result.runs).toBe(RUNS);
    expect(result.undecided).toEqual([]);
    for (const kind of FAULT_KINDS) expect(result.faults[kind], kind).toBeGreaterThan(0);
    for (const [action, count] of Object.entries(result.actions)) {
      expect(count, action).toBeGreaterThan(0);
    }
  });

  it("gives its traces to the checker, and stops where one diverges", async () => {
    const checked: ExecutionTrace[] = [];
    const divergence = { kind: "mismatch", event: 3, server: "s1", action: "Apply", findings: [] };
    const options = { seed: 5, runs: 50, sizes: [3], forgotten: null, checkEvery: 10 };
    const result = await runCampaign({
      ...options,
      checker: async (traces) => {
        checked.push(...traces);
        return traces.map((_, index) => ({ divergence: index === 2 ? divergence : null }));
      },
    });
    expect(checked.map(({ header }) => header.seed)).toEqual([5, 15, 25, 35, 45]);
    expect(result.failure).toMatchObject({ seed: 25, divergence });
  });

  it("fails if the checker gives no verdict", async () => {
    const options = { seed: 5, runs: 2, sizes: [3], forgotten: null, checkEvery: 1 };
    await expect(runCampaign({ ...options, checker: async () => [] })).rejects.toThrow(
      "no verdict",
    );
  });
});

describe("liveness", () => {
  // @claim CommittedIsExecuted
  it("holds with a minority down for good, for every size of cluster", () => {
    for (let servers = 1; servers <= 7; servers++) {
      const downForGood = Math.floor((servers - 1) / 2);
      const parameters = {
        ...faultFreeParameters,
        servers,
        downForGood,
        crashEvery: 60,
        downtime: 100,
      };
      for (let seed = 0; seed < (isLong ? 10 : 4); seed++) {
        const result = runExecution({ parameters, seed });
        expect(result.violation).toBe(null);
        expect(result.answered).toBeGreaterThan(0);
      }
    }
  });

  it("holds with a link or a disk that stays broken, unless a majority needs it", () => {
    for (const broken of [{ brokenLink: 1 }, { brokenLink: 2 }, { slowDisk: 400 }] as const) {
      const parameters = { ...faultFreeParameters, ...broken, crashEvery: 100, downtime: 50 };
      for (let seed = 0; seed < 5; seed++) {
        expect(runExecution({ parameters, seed }).violation).toBe(null);
      }
    }
    const parameters = { ...faultFreeParameters, servers: 2, brokenLink: 1 } as const;
    expect(runExecution({ parameters, seed: 1 }).violation?.property).toBe("Liveness");
  });

  it("is violated if a majority is down", () => {
    const parameters = { ...faultFreeParameters, servers: 3, downForGood: 2 };
    expect(runExecution({ parameters, seed: 1 }).violation?.property).toBe("Liveness");
  });

  it.each(["TermIsLarger", "VoteInLargerTerm"])("is violated without %s", (rule) => {
    const rules = forgetRule(rule) ?? undefined;
    const parameters = {
      ...faultFreeParameters,
      servers: 5,
      crashEvery: 100,
      downtime: 50,
      lossRate: 50,
    };
    const properties = [1, 2, 3, 4, 5].map(
      (seed) => runExecution({ parameters, seed, rules }).violation?.property,
    );
    expect(properties).toContain("Liveness");
  });
});
