/** A server that ignores a larger term is safe, but it differs from the paper. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";

const read = (name: string) =>
  readFileSync(join(import.meta.dirname, `samples/verdicts/ignores-a-later-${name}.ndjson`), "utf8")
    .trimEnd()
    .split("\n");

test("a leader that sends again after a reply of a larger term gets a note", async () => {
  const lines = read("reply");
  expect(await checkTraces({ lines })).toMatchObject({
    passed: true,
    differences: [{ kind: "LargerTermIgnored", line: 8 }],
  });
  expect((await checkTraces({ lines }, { strict: true })).divergences).toMatchObject([{ line: 8 }]);
});

const AFTER_REPLY = read("reply").slice(0, -1);
const TO_C = { type: "RequestVoteRequest", from: "a", to: "c", lastLogIndex: 0, lastLogTerm: 0 };
const asks = (term: number) => ({
  server: "a",
  sent: [{ ...TO_C, term }],
  state: { currentTerm: term, votedFor: "a", role: "Candidate", log: [], commitIndex: 0 },
});
const RESTART = {
  server: "a",
  restarted: true,
  state: { currentTerm: 1, votedFor: "a", role: "Follower", log: [], commitIndex: 0 },
};

test.for([
  ["ignores a candidate while it leads", read("candidate")],
  ["sends nothing more", AFTER_REPLY],
  ["reaches that term before it sends", [...AFTER_REPLY, RESTART, asks(2)]],
] as const)("a server that %s passes a strict check", async ([, lines]) => {
  expect(await checkTraces({ lines }, { strict: true })).toMatchObject({ passed: true });
});
