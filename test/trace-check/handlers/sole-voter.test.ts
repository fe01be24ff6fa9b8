import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { verdictOf } from "./lines.ts";

test.each([
  ["Leader", "passes"],
  ["Follower", "TakesCommands"],
  [undefined, "Log its role"],
])("a sole voter that appends with the role %s: %s", async (role, verdict) => {
  const header = { format: "lockstep-raft-handlers", version: 1, servers: ["n1"] };
  const state = { currentTerm: 1, role, log: [{ term: 1, command: "x" }] };
  const lines = [header, { server: "n1", state }];
  expect(verdictOf(await checkTraces({ lines }, { engine: "compiled" }))).toContain(verdict);
});
