/** A message that is not read accuses nobody of a commit. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { Script } from "../designs/script.ts";
import { verdictOf } from "../handlers/lines.ts";

const proposed = () => new Script().elect("n1", 1, "n2").propose("n1", "a");
const committed = () => proposed().commit("n1", "n2");
const check = ({ lines }: Script) => checkTraces({ lines });

function tell(run: Script, fields: object, commitIndex = 1): Script {
  const received = { type: "Confirm", from: "n1", to: "n2", term: 1, ...fields };
  return run
    .call(received.from, {}, { sent: [received] })
    .call(received.to, { commitIndex }, { received });
}

test("a follower's commit gets a question, and each answer to it gives a certificate", async () => {
  const { malformed, divergences } = await check(tell(committed(), { leaderCommit: 1 }));
  expect(divergences).toEqual([]);
  expect(JSON.stringify(malformed)).toMatch(/Confirm.*commitTerm.*Heartbeat.*IsCommitted/);

  for (const fields of [
    { commit: 1, commitTerm: 1 },
    { type: "Heartbeat", leaderCommit: 1 },
  ])
    expect((await check(tell(committed(), fields))).certifiedTraces).toBe(1);
});

test("a leader's commit gets the question about an acknowledgement", async () => {
  const stored = () => proposed().replicate("n1", "n2", false);
  const ends = { from: "n2", to: "n1" };
  expect((await check(tell(stored(), ends))).malformed[0]?.remedy).toContain("matchIndex");

  const ack = { ...ends, type: "AppendEntriesResponse", success: true, matchIndex: 1 };
  expect(verdictOf(await check(tell(stored(), ack)))).toBe("passes");
});

test.each([
  ["without a message", committed().call("n2", { commitIndex: 1 })],
  ["beyond the log", tell(committed(), {}, 2)],
  [
    "beyond what the message tells",
    tell(
      committed().propose("n1", "b").commit("n1", "n2"),
      { type: "Other", commit: 1, commitTerm: 1 },
      2,
    ),
  ],
  ["with harm", tell(committed(), {}).call("n2", { role: "Leader" })],
])("a commit %s still fails", async (_, run) => {
  const report = await check(run);
  expect(report.divergences, verdictOf(report)).toHaveLength(1);
});
