import { expect, test } from "vitest";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { type ExecutionTrace, runCampaign } from "../../../src/fuzz/targets/core/campaign.ts";
import { executionHeader } from "../../../src/fuzz/targets/core/execution-header.ts";
import { runExecution } from "../../../src/fuzz/targets/core/run.ts";
import type { TraceEvent, TraceHeader } from "../../../src/trace/format.ts";
import { createCompiledEngine, type Divergence, Watch } from "../../../trace-check/index.ts";
import { isLong } from "../../sample.ts";

const watch = (name: string, header: TraceHeader) => new Watch(name, header);
const RUNS = isLong ? 40 : 12;
const CAMPAIGN = { seed: 1, sizes: [3, 5], checker: null, checkEvery: 1 };

test("every step is checked, and a correct implementation runs to its end", async () => {
  const result = await runCampaign<Divergence>({ ...CAMPAIGN, runs: RUNS, forgotten: null, watch });
  expect(result.failure).toBeNull();
  expect(result.checkedTraces).toBe(RUNS);
  expect(result.checkedEvents).toBe(result.events);
});

test.each(["TermIsStale", "EntriesAgree", "AcknowledgedIndex", "LogIsAtLeastAsLong"])(
  "a run without %s stops at the event that a check of its whole trace reports",
  async (forgotten) => {
    const { failure } = await runCampaign<Divergence>({
      ...CAMPAIGN,
      runs: 200,
      forgotten,
      watch,
    });
    const { seed, parameters, divergence } = failure ?? {};
    if (seed === undefined || parameters === undefined) throw new Error("nothing was noticed");
    const trace: TraceEvent[] = [];
    const rules = forgetRule(forgotten) ?? undefined;
    runExecution({ parameters, seed, rules, trace: (event) => trace.push(event) });
    const header = executionHeader(parameters, { seed, forgotten });
    const whole: ExecutionTrace = { name: `run of seed ${seed}`, header, events: trace };
    const [verdict] = await createCompiledEngine().check([whole]);
    expect(divergence).toEqual(verdict?.divergence);
    expect(divergence).not.toBeNull();
    const once = { ...CAMPAIGN, seed, runs: 1, forgotten, watch };
    const { events } = await runCampaign<Divergence>(once);
    expect(events).toBeGreaterThan(divergence?.event ?? 0);
    // The steps of the current scheduled event are still taken, and no more.
    expect(events).toBeLessThan((divergence?.event ?? 0) + 60);
  },
);
