/** No rule needs these values. So they are listed as unread, or the trace is not certified. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { written } from "../clients/cases.ts";
import { standingOf } from "./lines.ts";

const vote = { type: "RequestVote", from: "n1", to: "n3", term: 1 };
const denial = { type: "VoteReply", from: "n3", to: "n1", term: 1, voteGranted: false };

/** The kinds of unread values, or the verdict if there is no certificate. */
async function unreadIn(lines: readonly object[]): Promise<readonly string[]> {
  const report = await checkTraces({ lines }, { engine: "compiled" });
  return report.certified ? report.unread.map(({ kind }) => kind) : [standingOf(report)];
}

test.each([
  ["rejections", { server: "n1", received: denial, state: {} }],
  ["ids that only a receiver logs", { server: "n3", received: { ...vote, id: 99 }, state: {} }],
  [
    "votesGranted outside a campaign",
    { server: "n1", state: { role: "Leader", votesGranted: ["n3"] } },
  ],
  [
    "matchIndex that no commit rests on",
    { server: "n1", state: { role: "Leader", matchIndex: { n1: 9 } } },
  ],
  ["the end of an empty log", { server: "n1", state: { snapshotIndex: 1, lastLogIndex: 0 } }],
  ["matchIndex that no commit rests on", { server: "n2", state: { matchIndex: { n1: 9 } } }],
])("%s: %j", async (text, line) => {
  const { lines } = written();
  expect(await unreadIn(lines)).not.toContain(text);
  expect(await unreadIn([...lines, line])).toContain(text);
});

test("a command may have a field that an entry could not have", async () => {
  const command = { configuration: { voters: 3 } };
  const run = written().write("n1", "c2", command).commit("n1", "n2").answer("n1", "c2", 2);
  expect(standingOf(await checkTraces(run))).toBe("certified");
});

test("notCompared has the variables that are not logged, and then the unread kinds", async () => {
  const lines = [...written().lines, { server: "n2", state: { nextIndex: { n1: 9 } } }];
  const { basis, unread } = await checkTraces([{ lines }, { lines }]);
  expect(basis.notCompared).toContain("nextIndex");
  expect(basis.notCompared).toEqual(["votedFor", ...unread.map(({ kind }) => kind)]);
});
