import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  faultFreeParameters,
  type SimulationParameters,
} from "../../../src/fuzz/moves/parameters.ts";
import { formatSchedule, parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { defaultParameters } from "../../../src/fuzz/targets/core/campaign.ts";
import { executionHeader } from "../../../src/fuzz/targets/core/execution-header.ts";
import { runExecution } from "../../../src/fuzz/targets/core/run.ts";
import { recordSchedule, replaySchedule } from "../../../src/fuzz/targets/core/schedule.ts";
import { Random } from "../../../src/support/random.ts";
import type { TraceEvent } from "../../../src/trace/format.ts";
import { traceText } from "../../../src/trace/writer.ts";
import { isLong } from "../../sample.ts";

/** Every fault at once. The values are fixed, so that only the simulator decides the trace. */
const allFaults: SimulationParameters = {
  ...faultFreeParameters,
  servers: 5,
  steps: 600,
  maxEntriesPerRequest: 2,
  maxRequestsInFlight: 3,
  delaySpread: 12,
  lossRate: 60,
  duplicateRate: 60,
  detourRate: 60,
  slowServers: 1,
  slowness: 15,
  partitionEvery: 200,
  partitionLength: 100,
  persistDelay: 4,
  crashEvery: 150,
  downtime: 60,
  clockDrift: 200,
  clockJumpEvery: 200,
  clients: 3,
  proposalDelay: 3,
  answerLossRate: 100,
  maxSessions: 2,
  downForGood: 1,
};

function trace(parameters: SimulationParameters, seed: number): string {
  const events: TraceEvent[] = [];
  runExecution({ parameters, seed, trace: (event) => events.push(event) });
  return traceText(executionHeader(parameters, { seed, forgotten: null }), events);
}

describe("the same seed", () => {
  it("gives the same bytes of trace on every run and machine", () => {
    const hash = createHash("sha256").update(trace(allFaults, 7)).digest("hex");
    expect(hash).toBe("a0d376af3ae02da3ce03d99f9e9cb2cfbf26f3273b546184d404de1042c49c58");
  });

  it("gives the same bytes as before in the same process, and another seed gives others", () => {
    expect(trace(allFaults, 1)).toBe(trace(allFaults, 1));
    expect(trace(allFaults, 2)).not.toBe(trace(allFaults, 1));
  });

  it("gives the same parameters", () => {
    const options = { sizes: [3, 5], forgotten: null };
    const [one, other] = [defaultParameters(options), defaultParameters(options)];
    for (const seed of [0, 1, 2, 1000]) expect(other(seed)).toEqual(one(seed));
    expect(one(1)).not.toEqual(one(2));
  });

  it("gives the numbers of xoshiro128**, within the requested range", async () => {
    const random = new Random(42);
    expect([random.next(), random.next(), random.next()]).toEqual([
      2837322924, 544945897, 479756282,
    ]);
    await fc.assert(
      fc.property(fc.integer(), fc.integer({ min: 1, max: 1000 }), (seed, count) => {
        const value = new Random(seed).below(count);
        expect(Number.isInteger(value) && value >= 0 && value < count).toBe(true);
      }),
    );
  });
});

describe("a recorded schedule", () => {
  it("gives the same trace as the seed that it was recorded from, without the seed", () => {
    const parametersOf = defaultParameters({ sizes: [1, 2, 3, 4, 5, 6, 7], forgotten: null });
    for (let seed = 0; seed < (isLong ? 40 : 14); seed++) {
      const parameters = parametersOf(seed);
      const events: TraceEvent[] = [];
      runExecution({ parameters, seed, trace: (event) => events.push(event) });
      const schedule = recordSchedule(parameters, seed, null);
      const again = parseSchedule(formatSchedule(schedule));
      expect(again).toEqual(schedule);
      expect(replaySchedule(again, { isTraced: true }).events).toEqual(events);
    }
  });
});
