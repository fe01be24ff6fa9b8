/** The proof of availability needs the rules of Raft and its hypotheses, and these can be met. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { isLong, thinned } from "../../sample.ts";
import { LOST, lostOf, planted, TEN_MINUTES } from "./availability.setup.ts";

const BUGS = [
  {
    bug: "a rejection need not lower nextIndex",
    lost: "CaughtUp:reached",
    change: ["RaftAvailability", "GoesBack(s, m) /\\ StaysBack", "StaysBack"],
  },
  {
    bug: "a vote is denied at equal logs",
    lost: "Voted:reached",
    change: ["Raft", "m.lastLogIndex >= LastIndex(s)", "m.lastLogIndex > LastIndex(s)"],
  },
  {
    bug: "a heartbeat does not move the commit index",
    lost: "Learned:reached",
    change: [
      "Raft",
      "== Min(m.leaderCommit,",
      "== Min(IF Len(m.entries) = 0 THEN 0 ELSE m.leaderCommit,",
    ],
  },
  {
    bug: "a request raises nextIndex again after a rejection",
    lost: "NextStopsFalling:SendAppendEntries",
    change: ["RaftAvailability", "(s \\in Working => StaysBack(s, p))", "TRUE"],
  },
  {
    bug: "a leader commits only what all servers hold",
    lost: "Decided:enabled",
    change: ["Raft", "IsMajority(HoldersOf(s, index))", "HoldersOf(s, index) = Server"],
  },
  {
    bug: "a candidate does not count its own vote",
    lost: "CandidatesHaveAsked:Timeout",
    change: ["Raft", "[votesGranted EXCEPT ![s] = {s}]", "[votesGranted EXCEPT ![s] = {}]"],
  },
  {
    bug: "a candidate never begins another election",
    lost: "SomeoneLeads:enabled",
    change: ["Raft", "/\\ role[s] # Leader\n", "/\\ role[s] = Follower\n"],
  },
  {
    bug: "a leader appends its empty entry only to an empty log",
    lost: "Begun:enabled",
    change: ["Raft", "/\\ LastTerm(s) # currentTerm[s]", "/\\ LastIndex(s) = 0"],
  },
] as const;

thinned(BUGS, (_, position) => position === 0, 3)(
  "$lost is lost if $bug",
  TEN_MINUTES,
  async ({ lost, change: [module, right, wrong] }) => {
    // Without the bug the same effort is enough, so it is the bug that prevents the proof.
    if (isLong) expect(await lostOf("Availability", lost)).toEqual([]);
    expect(await lostOf(planted(module, right, wrong), lost)).toEqual([lost]);
  },
);

test("every rule that costs liveness has its obligation here", () => {
  const { rules }: { rules: { name: string; kind: string }[] } = JSON.parse(
    readFileSync(specFile("rules.json"), "utf8"),
  );
  const names = rules.filter(({ kind }) => kind === "liveness").map(({ name }) => name);
  expect(Object.keys(LOST)).toEqual(names);
});
