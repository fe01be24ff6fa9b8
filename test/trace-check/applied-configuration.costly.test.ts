import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseTrace } from "../../src/trace/index.ts";
import { TLC_MILLISECONDS, tlcForTests } from "./tlc.ts";

const tlc = tlcForTests();

const header = {
  format: "lockstep-raft-trace",
  version: 2,
  servers: ["a", "b"],
  voters: ["a"],
  goesByApplied: true,
  implementation: { name: "by hand", version: "1" },
  variables: ["currentTerm", "role", "log", "commitIndex", "lastApplied"],
};

/** A cluster of one replaces its only server in one step. Only a removed rule allows that. */
function replacement() {
  const configuration = { voters: ["b"], newVoters: [], learners: [] };
  const steps = [
    { action: "Timeout", changed: { currentTerm: 1, role: "Candidate" } },
    { action: "BecomeLeader", changed: { role: "Leader" } },
    { action: "AppendNoOp", changed: { log: [1, [{ term: 1, command: null }]] } },
    { action: "AdvanceCommitIndex", index: 1, changed: { commitIndex: 1 } },
    { action: "Apply", index: 1, changed: { lastApplied: 1 } },
    {
      action: "ChangeConfiguration",
      command: "b alone",
      configuration,
      changed: { log: [2, [{ term: 1, command: "b alone" }]] },
    },
    { action: "AdvanceCommitIndex", index: 2, changed: { commitIndex: 2 } },
    { action: "Apply", index: 2, changed: { lastApplied: 2 } },
  ];
  const events = steps.map((step, at) => ({ server: "a", seq: at + 1, ...step }));
  const text = [header, ...events].map((line) => JSON.stringify(line)).join("\n");
  return { name: "replacement", ...parseTrace(text, "replacement") };
}

test("where the applied configuration counts, its majorities must meet those of the next one", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const forgetful = tlc({
    overrides: { IsOneVoterApart: "AnyVoters" },
    definitions: ["AnyVoters(voters, next) == TRUE"],
  });
  const [verdict] = await forgetful.check([replacement()]);
  expect(verdict?.divergence).toMatchObject({ event: 7, action: "Apply", kind: "violated" });
  expect(verdict?.divergence?.findings.map(({ name }) => name)).toContain(
    "SuccessiveMajoritiesMeet",
  );
});

test("a server does not lead two changes behind its log, or append a change before it has applied the last", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const text = readFileSync(new URL("leads-with-one-of-three.ndjson", import.meta.url), "utf8");
  const behind = { name: "behind", ...parseTrace(text, "behind") };
  const events = behind.events
    .slice(0, 6)
    .filter(({ action }) => action !== "Apply")
    .map((event, at) => ({ ...event, seq: at + 1 }));
  const verdicts = await tlc().check([behind, { ...behind, name: "early", events }]);
  expect(verdicts.map(({ divergence }) => divergence?.findings[0]?.name)).toEqual([
    "AtMostOneChangeIsUnapplied",
    "EveryChangeIsApplied",
  ]);
});
