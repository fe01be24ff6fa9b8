/** The simulator notices a core that breaks a hypothesis of the theorem of availability. */
import { expect, test } from "vitest";
import { DEFAULT_SIZES } from "../../../src/cli/fuzz/options.ts";
import { type Rules, raftRules, type Server } from "../../../src/core/index.ts";
import { defaultParameters } from "../../../src/fuzz/targets/core/campaign.ts";
import { SeededRun } from "../../../src/fuzz/targets/core/seeded-run.ts";

type Fault = (server: Server) => object;

/** The first violation in some runs under faults, where each server gets these fields. */
function violatedWith(fault: Fault): string | undefined {
  for (let seed = 1; seed <= 20; seed++) {
    const random = defaultParameters({ sizes: DEFAULT_SIZES, forgotten: null })(seed);
    if (random.firstVoters > 0) continue;
    const parameters = { ...random, appendsNoOp: true };
    const run = SeededRun.ofCore({ parameters, seed });
    const { world } = run;
    do {
      for (const { server } of world.hosts) if (server) Object.assign(server, fault(server));
    } while (world.steps < parameters.steps && world.violation === null && run.step());
    if (world.violation !== null) return world.violation.property;
  }
  return undefined;
}

const withRules = (rules: Partial<Rules>) => () => ({ rules: { ...raftRules, ...rules } });

test("the core keeps the hypotheses", () => {
  expect(violatedWith(() => ({}))).toBeUndefined();
});

test.each<[string, Fault]>([
  [
    "GoesBack",
    withRules({ responseIsOfThisTerm: (s, m) => m.success && m.term === s.currentTerm }),
  ],
  ["StaysBack", () => ({ wentBack: new Set() })],
  ["SendsNext", () => ({ maxRequestsInFlight: 0 })],
  ["StableReceive", withRules({ mayBeOverwritten: () => false })],
  ["ElectionBegins", () => ({ firstConfiguration: { voters: [], newVoters: [], learners: [] } })],
  ["BecomeLeader", withRules({ isMajority: () => false })],
  ["AppendNoOp", ({ role }) => ({ appendsNoOp: role === "Leader" })],
  ["Advances", withRules({ entryIsOfThisTerm: () => false })],
  ["Applies", () => ({ maxEntriesPerApply: 0 })],
])("a core that breaks %s is found", (property, fault) => {
  expect(violatedWith(fault)).toBe(property);
});
