/** No rule needs these values, so a pass must say that it has not compared them. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { written } from "../clients/cases.ts";

const vote = { type: "RequestVote", from: "n1", to: "n3", term: 1 };
const denial = { type: "VoteReply", from: "n3", to: "n1", term: 1, voteGranted: false };

async function notCompared(lines: readonly object[]): Promise<string> {
  const { passed, basis } = await checkTraces({ lines }, { engine: "compiled" });
  expect(passed).toBe(true);
  return basis.notCompared.join("\n");
}

test.each([
  ["whether a refusal", { server: "n1", received: denial, state: {} }],
  ["only its receiver logs it", { server: "n3", received: vote, state: {} }],
  ["is no candidate", { server: "n1", state: { role: "Leader", votesGranted: ["n3"] } }],
  ["own matchIndex", { server: "n1", state: { role: "Leader", matchIndex: { n1: 9 } } }],
  ["is below snapshotIndex", { server: "n1", state: { snapshotIndex: 1, lastLogIndex: 0 } }],
  ["of other servers", { server: "n2", state: { matchIndex: { n1: 9 } } }],
])("a pass names: %s", async (text, line) => {
  const { lines } = written();
  expect(await notCompared(lines)).not.toContain(text);
  expect(await notCompared([...lines, line])).toContain(text);
});

test("a command may have a field that an entry could not have", async () => {
  const command = { configuration: { voters: 3 } };
  const run = written().write("n1", "c2", command).commit("n1", "n2").answer("n1", "c2", 2);
  expect(await notCompared(run.lines)).not.toContain("equals no earlier request");
});
