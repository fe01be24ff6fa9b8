import { describe, expect, it } from "vitest";
import { DEFAULT_SIZES } from "../../../src/cli/fuzz/options.ts";
import { propose, type Rules, raftRules } from "../../../src/core/index.ts";
import { checkCalm } from "../../../src/fuzz/sim/calm.ts";
import { defaultParameters } from "../../../src/fuzz/sim/campaign.ts";
import {
  faultFreeParameters,
  type SimulationParameters,
} from "../../../src/fuzz/sim/parameters.ts";
import { runExecution } from "../../../src/fuzz/sim/run.ts";
import { SeededRun } from "../../../src/fuzz/sim/seeded-run.ts";
import { World } from "../../../src/fuzz/sim/world.ts";

/** The property that falls with these rules; null for none. */
function fallen(
  rules: Partial<Rules>,
  parameters: Partial<SimulationParameters> = {},
): string | null {
  const options = { parameters: { ...faultFreeParameters, readRate: 500, ...parameters }, seed: 1 };
  const { violation } = runExecution({ ...options, rules: { ...raftRules, ...rules } });
  return violation?.property ?? null;
}

/** The same for rules that hold until the cluster is calm, and no longer. */
function fallenOnceCalm(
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
  checkCalm(run, faultFreeParameters);
  return run.world.violation?.property ?? null;
}

describe("where nothing goes wrong", () => {
  it("nothing is held against the servers", () => {
    expect(fallen({})).toBe(null);
    expect(fallenOnceCalm({})).toBe(null);
  });

  // In both runs a disk holds back what was begun before: a message in one, an entry in the other.
  it.each([6030, 900_103])("nor is what waited for a disk, seed %i", (seed) => {
    const parameters = defaultParameters({ sizes: DEFAULT_SIZES, forgotten: null })(seed);
    expect(runExecution({ parameters, seed }).violation).toBeNull();
  });

  it("entries are not sent again and again", () => {
    // All that a follower has not acknowledged, each time: the spec leaves the choice.
    expect(fallen({ nextIndexChoices: (match) => match + 1 })).toBe("MessagesAreBounded");
  });

  it("leaders append nothing that nobody asked for", () => {
    const appendsMore = (world: World): void => {
      const { heartbeat } = world;
      world.heartbeat = (place, held) => {
        const server = world.hosts[place]?.server;
        if (server != null) propose(server, ["{}"]);
        return heartbeat.call(world, place, held);
      };
    };
    expect(fallenOnceCalm({}, appendsMore)).toBe("EntriesAreBounded");
  });

  it("clients are answered, and followers do not miss their leader", () => {
    // What a leader sends is dropped: all of it, or heartbeats alone.
    expect(fallenOnceCalm({ mayBeOverwritten: () => false })).toBe("AnswersInTime");
    const mayBeOverwritten: Rules["mayBeOverwritten"] = (_, message) =>
      "entries" in message && message.entries.length > 0;
    expect(fallenOnceCalm({ mayBeOverwritten })).toBe("LeadersStay");
  });

  it("leaders answer reads, also once their log is compacted", () => {
    const hasCommittedInTerm: Rules["hasCommittedInTerm"] = (server) =>
      server.snapshotIndex < server.commitIndex && raftRules.hasCommittedInTerm(server);
    expect(fallen({ hasCommittedInTerm }, { compactEvery: 1 })).toBe("ReadsAreServed");
  });

  it("who is named as the leader leads", () => {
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
