/** Harmless runs pass behind an allowed rule, and their unsafe twins fail. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { hasJava } from "../../support/java.ts";
import { filesOf, verdictOf, verdictOfFiles } from "../handlers/lines.ts";
import { TLC_MILLISECONDS } from "../tlc.ts";
import { Script } from "./script.ts";

const allow = ["RecoveredCurrentTerm", "RecoveredLog", "IsCommitted"];

const request = (lastLogIndex: number) => ({
  type: "RequestVoteRequest",
  from: "n3",
  to: "n1",
  term: 1,
  lastLogIndex,
  lastLogTerm: lastLogIndex,
});
const ack = (matchIndex: number) => ({
  type: "AppendEntriesResponse",
  from: "n2",
  to: "n1",
  term: 1,
  success: true,
  matchIndex,
});

/** n3 asks for a vote in a term, and restarts in term 0. */
function losesTerm(term = 1): Script {
  const run = new Script().campaign("n3", term).ask("n3", "n2", false);
  return run.restart("n3", { currentTerm: 0, votedFor: null });
}

function asksLate(run: Script, lastLogIndex = 0): Script {
  return run.campaign("n3", 2).call("n3", {}, { sent: [request(lastLogIndex)] });
}

function getsUnloggedRequest(run: Script): Script {
  return run.call("n1", { currentTerm: 1, votedFor: "n3" }, { received: request(0) });
}

/** n3 leads term 1. n1 and n2 lose that term, and n1 wins it in a second campaign. */
function twoLeaders(): Script {
  const run = new Script().campaign("n1", 1).ask("n1", "n3", false);
  run.restart("n3", { currentTerm: 0, votedFor: null }).elect("n3", 1, "n2");
  for (const server of ["n1", "n2"]) run.restart(server, { currentTerm: 0, votedFor: null });
  return run.elect("n1", 1, "n2");
}

const proposed = () => new Script().elect("n1", 1, "n2").propose("n1", "a");

/** n2 has not acknowledged entry 1 to n1 yet. It loses entry 2, which it acknowledged to n3. */
function losesLaterEntry(): Script {
  const run = proposed().replicate("n1", "n2", false).replicate("n1", "n3");
  run.elect("n3", 2, "n2").propose("n3", "b").replicate("n3", "n2");
  return run.restart("n2", { log: run.state("n1").log });
}

/** n2 loses entry 1, and helps n3 to commit another entry there. */
function overwrites(isCommitted: boolean): Script {
  const run = proposed()
    .replicate("n1", "n2")
    .call("n1", { commitIndex: Number(isCommitted) });
  return run.restart("n2", { log: [] }).elect("n3", 2, "n2").propose("n3", "b").commit("n3", "n2");
}

/** n3 stays in term 1, and learns from a pre-vote that term 2 has committed entry 1. Then it leads. */
function leadsAfterPreVote(): Script {
  const run = proposed().replicate("n1", "n2").replicate("n1", "n3");
  run.elect("n2", 2, "n1").propose("n2", "b").commit("n2", "n1");
  const preVote = { type: "PreVote", from: "n1", to: "n3", term: 3, commit: 1, commitTerm: 1 };
  run.call("n1", {}, { sent: [preVote] }).call("n3", { commitIndex: 1 }, { received: preVote });
  return run.replicate("n2", "n3").elect("n3", 3, "n1").propose("n3", "c").commit("n3", "n1");
}

/** n1 has entry 1 alone, and calls it committed. */
function claimsLostEntry(): Script {
  const run = proposed().call("n1", { role: "Follower" }).call("n1", { commitIndex: 1 });
  return run.elect("n3", 2, "n2").propose("n3", "b").commit("n3", "n2");
}

const CASES: readonly (readonly [name: string, verdict: string, run: Script])[] = [
  ["a server wins a term that it lost", "passes", losesTerm().elect("n3", 1, "n1")],
  ["it wins a term before the lost one", "passes", losesTerm(2).elect("n3", 1, "n1")],
  ["it leads without votes", "IsMajority", losesTerm().elect("n3", 1)],
  ["another server has led that term", "OneLeaderPerTerm", twoLeaders()],
  ["a late request of the second campaign", "passes", asksLate(losesTerm().campaign("n3", 1))],
  ["it overstates the log", "sent", asksLate(losesTerm().campaign("n3", 1), 1)],
  ["it has no second campaign", "sent", asksLate(losesTerm())],
  ["an unlogged request of it", "passes", getsUnloggedRequest(losesTerm().campaign("n3", 1))],
  ["an unlogged request of the lost one", "received", getsUnloggedRequest(losesTerm())],
  ["a late reply for a kept entry", "passes", losesLaterEntry().call("n2", {}, { sent: [ack(1)] })],
  ["it claims the lost entry", "sent", losesLaterEntry().call("n2", {}, { sent: [ack(2)] })],
  ["a lost entry is replaced", "passes", overwrites(false)],
  ["it was committed", "OneEntryPerIndex", overwrites(true)],
  ["a server leads after a commit from a pre-vote", "passes", leadsAfterPreVote()],
  ["a claimed commit is replaced", "OneEntryPerIndex", claimsLostEntry()],
];

for (const [name, verdict, { lines }] of CASES)
  test(`${name}: ${verdict}`, async () => {
    const report = await checkTraces({ lines }, { allow });
    expect([verdictOf(report), report.coveredByProof]).toEqual([verdict, false]);
    expect(verdictOfFiles(await checkTraces(filesOf(lines), { allow }))).toBe(verdict);
  });

test.runIf(hasJava)("TLC agrees on all of them", { timeout: TLC_MILLISECONDS }, async () => {
  const traces = CASES.map(([name, , { lines }]) => ({ name, lines }));
  const report = await checkTraces(traces, { engine: "tlc", allow });
  const failures = CASES.filter(([, verdict]) => verdict !== "passes");
  expect(report).toMatchObject({ valid: CASES.length - failures.length, malformed: [] });
  expect(report.divergences.map(({ file, property }) => [file, property]).sort()).toEqual(
    failures.map(([name, verdict]) => [name, verdict]).sort(),
  );
});
