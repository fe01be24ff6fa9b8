import { describe, expect, it } from "vitest";
import { DEFAULT_SIZES } from "../../../src/cli/fuzz/options.ts";
import { propose, type Rules, raftRules } from "../../../src/core/index.ts";
import {
  faultFreeParameters,
  type SimulationParameters,
} from "../../../src/fuzz/moves/parameters.ts";
import { defaultParameters } from "../../../src/fuzz/targets/core/campaign.ts";
import { runExecution } from "../../../src/fuzz/targets/core/run.ts";
import { SeededRun } from "../../../src/fuzz/targets/core/seeded-run.ts";
import { checkSteadyState } from "../../../src/fuzz/targets/core/steady-state.ts";
import { World } from "../../../src/fuzz/targets/core/world.ts";

/** The property that is violated with these rules; null for none. */
function violatedWith(
  rules: Partial<Rules>,
  parameters: Partial<SimulationParameters> = {},
): string | null {
  const options = { parameters: { ...faultFreeParameters, readRate: 500, ...parameters }, seed: 1 };
  const { violation } = runExecution({ ...options, rules: { ...raftRules, ...rules } });
  return violation?.property ?? null;
}

/** The same, but the rules change only when the steady state begins. */
function violatedInSteadyState(
  rules: Partial<Rules>,
  change: (world: World) => void = () => {},
): string | null {
  const mixed: Rules = { ...raftRules };
  const run = SeededRun.ofCore({ parameters: faultFreeParameters, seed: 1, rules: mixed });
  while (run.world.steps < faultFreeParameters.steps) run.step();
  run.heal();
  while (!run.areClientsServed()) run.step();
  Object.assign(mixed, rules);
  change(run.world);
  checkSteadyState(run, faultFreeParameters);
  return run.world.violation?.property ?? null;
}

describe("in the steady state", () => {
  it("correct servers pass", () => {
    expect(violatedWith({})).toBe(null);
    expect(violatedInSteadyState({})).toBe(null);
  });

  // In both runs, a disk delays earlier work: a message in one, an entry in the other.
  it.each([6030, 900_103])("work that waited for a disk is not counted, seed %i", (seed) => {
    const parameters = defaultParameters({ sizes: DEFAULT_SIZES, forgotten: null })(seed);
    expect(runExecution({ parameters, seed }).violation).toBeNull();
  });

  it("entries are not sent again and again", () => {
    // The leader resends all unacknowledged entries each time. The spec allows that.
    expect(violatedWith({ nextIndexChoices: (match) => match + 1 })).toBe("MessagesAreBounded");
  });

  it("leaders append nothing that nobody asked for", () => {
    const appendsMore = (world: World): void => {
      const { heartbeat } = world;
      world.heartbeat = (serverIndex, held) => {
        const server = world.hosts[serverIndex]?.server;
        if (server != null) propose(server, ["{}"]);
        return heartbeat.call(world, serverIndex, held);
      };
    };
    expect(violatedInSteadyState({}, appendsMore)).toBe("EntriesAreBounded");
  });

  it("clients are answered, and followers do not time out", () => {
    // What a leader sends is dropped: all of it, or heartbeats alone.
    expect(violatedInSteadyState({ mayBeOverwritten: () => false })).toBe("AnswersInTime");
    const mayBeOverwritten: Rules["mayBeOverwritten"] = (_, message) =>
      "entries" in message && message.entries.length > 0;
    expect(violatedInSteadyState({ mayBeOverwritten })).toBe("LeadersStay");
  });

  it("leaders answer reads, also once their log is compacted", () => {
    const hasCommittedInTerm: Rules["hasCommittedInTerm"] = (server) =>
      server.snapshotIndex < server.commitIndex && raftRules.hasCommittedInTerm(server);
    expect(violatedWith({ hasCommittedInTerm }, { compactEvery: 1 })).toBe("ReadsAreServed");
  });

  it("a redirect names the real leader", () => {
    const world = new World({ parameters: faultFreeParameters });
    world.timeout(0, false);
    for (const message of world.takeSent()) world.deliver(message, false);
    const follower = world.hosts[1]?.server;
    if (follower == null) throw new Error("s2 is down");
    follower.knownLeader = "s3";
    expect(world.ask([0], 1, false)).toEqual({ type: "redirected", leader: 2 });
    expect(world.violation?.property).toBe("HintsNameLeaders");
  });
});
