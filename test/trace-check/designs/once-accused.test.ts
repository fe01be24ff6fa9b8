/** Safe runs that are easily accused pass, and their unsafe twins fail. */

import { expect, test } from "vitest";
import { hasJava } from "../../support/java.ts";
import { checkTraces } from "../assuming.ts";
import { filesOf, verdictOf } from "../handlers/lines.ts";
import { Script } from "./script.ts";

const LOST = ["RecoveredCurrentTerm", "RecoveredVotedFor"];
const lateVote = (to: string) => ({
  sent: [{ type: "RequestVoteResponse", to, term: 1, voteGranted: true }],
});

/** n2 has entry 1, and learns from the reply to a read that it is committed. */
function readReply(isCommitted: boolean, isSent: boolean): Script {
  const run = new Script()
    .elect("n1", 1, "n2")
    .propose("n1", "a")
    .replicate("n1", "n2", isCommitted);
  const reply = {
    type: "ReadIndexResponse",
    from: "n1",
    to: "n2",
    term: 1,
    commit: 1,
    commitTerm: 1,
  };
  run.call("n1", { commitIndex: Number(isCommitted) }, { sent: isSent ? [reply] : [] });
  return run.call("n2", { commitIndex: 1 }, { received: reply });
}

/** n3 loses its vote for itself, votes for n1 in that term, and sends a vote in the next term. */
function votesAgain(currentTerm: number, to: string): Script {
  const run = new Script().campaign("n3", 1).ask("n3", "n2", false);
  run.restart("n3", { currentTerm, votedFor: null }).campaign("n1", 1).ask("n1", "n3", false);
  return run.campaign("n1", 2).ask("n1", "n3", false).call("n3", {}, lateVote(to));
}

const CASES: readonly (readonly [name: string, verdict: string, run: Script, allow?: string[]])[] =
  [
    ["a reply to a read names a committed entry", "passes", readReply(true, true)],
    ["it names an entry that is not committed", "IsMajority", readReply(false, true)],
    ["nobody sent it", "IsCommitted", readReply(true, false)],
    ["a late vote after a lost term", "passes", votesAgain(0, "n1"), LOST],
    ["it goes to another server", "sent", votesAgain(0, "n2"), LOST],
    ["a late vote after a lost vote", "passes", votesAgain(1, "n1"), LOST],
    ["it goes to another server too", "sent", votesAgain(1, "n2"), LOST],
  ];

for (const [name, verdict, { lines }, allow = []] of CASES)
  test(`${name}: ${verdict}`, async () => {
    expect(verdictOf(await checkTraces({ lines }, { allow }))).toBe(verdict);
    expect(verdictOf(await checkTraces(filesOf(lines), { allow }))).toBe(verdict);
  });

test.runIf(hasJava)("TLC agrees on all of them", { timeout: 600_000 }, async () => {
  const traces = CASES.map(([, , { lines }]) => ({ lines }));
  const report = await checkTraces(traces, { engine: "tlc", allow: LOST });
  expect(report).toMatchObject({ valid: 3, invalid: 4, malformed: [] });
});

test.each([
  ["a log", { log: [1, 2].map((term) => ({ term, command: `set x ${term}` })) }],
  ["a snapshot", { log: [], snapshotIndex: 2, snapshotTerm: 2 }],
])("a witness starts beside %s, unless it has committed another term", async (_, stored) => {
  const verdictWith = async (...terms: number[]) => {
    const state = { currentTerm: 3, commitIndex: 2 };
    const { lines } = new Script({ witnesses: ["n3"] })
      .call("n3", { ...state, log: terms.map((term) => ({ term })) }, { initial: true })
      .call("n1", { ...state, ...stored }, { initial: true })
      .campaign("n1", 4);
    return verdictOf(await checkTraces({ lines }));
  };
  expect(await verdictWith(1, 2)).toBe("passes");
  expect(await verdictWith(1, 3)).toMatch(/committed.* at index 2/);
});
