/** A report names a safe design that fails. Its unsafe twin breaks the same rule, and is not named. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { SAFE_DESIGNS } from "../../../trace-check/report/explain/safe-designs.ts";
import { explanationText } from "../../../trace-check/report/formats/failure-text.ts";
import type { DesignName } from "../../../trace-check/search/calls/cases.ts";
import { verdictOf } from "../handlers/lines.ts";
import { Script } from "./script.ts";

const proposed = () => new Script().elect("n1", 1, "n2").propose("n1", "a");
const alone = () => new Script({ voters: ["n1"] }).elect("n1", 1);

/** Term 2 commits entry 1, which n3 has got in term 1. */
function committedLater(): Script {
  const run = proposed().replicate("n1", "n2").replicate("n1", "n3");
  return run.elect("n2", 2, "n1").propose("n2", "b").commit("n2", "n1");
}

/** The twin changes its vote only when it is asked, as it would for any candidate. */
function votesForLeader(isSafe: boolean): Script {
  const run = new Script().campaign("n3", 1).elect("n1", 1, "n2").heartbeat("n1", "n3");
  return run.call("n3", isSafe ? { votedFor: "n1" } : {}).ask("n1", "n3");
}

const CASES: readonly (readonly [DesignName, rule: string, (isSafe: boolean) => Script])[] = [
  ["voteForKnownLeader", "VoteIsFree", votesForLeader],
  [
    "candidateTakesSnapshot",
    "IsCandidate",
    (isSafe) => {
      // The twin wins after it lost an entry.
      if (!isSafe) {
        const run = proposed().replicate("n1", "n3", false).campaign("n3", 2).ask("n3", "n2");
        return run.call("n3", { log: [] }).call("n3", { role: "Leader" });
      }
      const run = proposed().commit("n1", "n2").campaign("n3", 2);
      const ask = {
        type: "RequestVoteRequest",
        from: "n3",
        to: "n2",
        term: 2,
        lastLogIndex: 0,
        lastLogTerm: 0,
      };
      const snapshot = {
        type: "InstallSnapshotRequest",
        from: "n1",
        to: "n3",
        term: 1,
        lastIncludedIndex: 1,
        lastIncludedTerm: 1,
      };
      const installed = { commitIndex: 1, snapshotIndex: 1, snapshotTerm: 1 };
      run.call("n3", {}, { sent: [ask] }).call("n1", {}, { sent: [snapshot] });
      run.call("n3", installed, { received: snapshot });
      return run.call("n3", {}, { sent: [{ ...ask, lastLogIndex: 1, lastLogTerm: 1 }] });
    },
  ],
  [
    "ownVoteNotRecorded",
    "LeaderVotedForItself",
    (isSafe) => {
      const run = new Script().call("n1", { currentTerm: 1, role: "Candidate" }).ask("n1", "n2");
      return run.call("n1", { votedFor: isSafe ? null : "n3" }).call("n1", { role: "Leader" });
    },
  ],
  [
    "soleVoterSkipsVote",
    "LeaderVotedForItself",
    (isSafe) => {
      const run = new Script({ voters: ["n1"] }).call("n1", { currentTerm: 1 });
      return run.call("n1", { currentTerm: isSafe ? 2 : 1, role: "Leader" });
    },
  ],
  [
    "largeChange",
    "MayFollow",
    (isSafe) => {
      const servers = Array.from({ length: 17 }, (_, position) => `n${position + 1}`);
      const run = new Script({ servers, voters: ["n1"] }).elect("n1", 1);
      run.change("n1", ["n1"], ["n2"]).commit("n1", "n2");
      return run.change("n1", [isSafe ? "n1" : "n4", "n2", "n3"]);
    },
  ],
  [
    "resumesWithoutUnsent",
    "HasWholeLog",
    (isSafe) => {
      const run = isSafe ? proposed() : proposed().replicate("n1", "n2", false);
      return run.restart("n1", { log: [], role: "Leader" });
    },
  ],
  [
    "soleVoterInMemory",
    "RecoveredCurrentTerm",
    (isSafe) => {
      const run = isSafe ? alone() : alone().heartbeat("n1", "n2");
      return run.restart("n1", { currentTerm: 0, votedFor: null });
    },
  ],
  [
    "soleVoterInMemory",
    "RecoveredLog",
    (isSafe) => {
      const run = alone().propose("n1", "a").commit("n1");
      return run.call("n1", {}, { applied: isSafe ? [] : ["a"] }).restart("n1", { log: [] });
    },
  ],
  [
    "soleVoterInMemory",
    "RecoveredLog",
    (isSafe) => {
      const run = new Script({ voters: isSafe ? ["n1", "n2"] : ["n1", "n2", "n3"] });
      run.elect("n1", 1, "n2").propose("n1", "a").commit("n1", "n2");
      const { log } = run.state("n1");
      if (isSafe) run.change("n1", ["n1"]).change("n1", ["n1", "n3"]);
      else run.change("n1", ["n1", "n2"]).commit("n1", "n2");
      return run.restart("n1", { log });
    },
  ],
  [
    "rejectsUnsent",
    "RefusedCannotCommit",
    (isSafe) => {
      const run = new Script().elect("n1", 1, "n2");
      run.call("n1", {}, { asked: [{ id: "c", command: "a" }] }).propose("n1", "a");
      if (!isSafe) run.replicate("n1", "n2", false);
      return run
        .restart("n1", { log: [] })
        .call("n1", {}, { answered: [{ id: "c", refused: true }] });
    },
  ],
  [
    "commitOutlivesTerm",
    "IsCommitted",
    (isSafe) => {
      const run = isSafe ? committedLater().replicate("n2", "n3", false) : committedLater();
      const log = run.state("n3").log.slice(0, 1);
      return run.restart("n3", { currentTerm: 1, log, commitIndex: 1 });
    },
  ],
  [
    "commitFromPreVote",
    "IsCommitted",
    (isSafe) => {
      // The twin lacks the entry that is named.
      const named = isSafe ? { commit: 1, commitTerm: 1 } : { commit: 2, commitTerm: 2 };
      const preVote = { type: "PreVote", from: "n1", to: "n3", term: 3, ...named };
      const run = committedLater()
        .replicate("n2", "n1")
        .call("n1", {}, { sent: [preVote] });
      return run.call("n3", { commitIndex: 1 }, { received: preVote });
    },
  ],
  [
    "allVotersHold",
    "EntryIsOfThisTerm",
    (isSafe) => {
      const run = new Script({ servers: ["n1", "n2", "n3", "n4"], voters: ["n1", "n2", "n3"] });
      run.elect("n1", 1, "n2").propose("n1", "a").elect("n1", 2, "n2");
      return run.commit("n1", "n2", ...(isSafe ? ["n3"] : []));
    },
  ],
  [
    "losesUncommitted",
    "RecoveredLog",
    (isSafe) => {
      const run = new Script();
      run.omitted = ["commitIndex"];
      run.elect("n1", 1, "n2").propose("n1", "a").replicate("n1", "n2");
      if (!isSafe) run.commit("n1").heartbeat("n1", "n2");
      return run.call("n1", { role: "Follower" }).restart("n1", { log: [] });
    },
  ],
  [
    "readsBeforeApply",
    "ReadSeesCommitIndex",
    (isSafe) => {
      const run = proposed().propose("n1", "b").commit("n1", "n2");
      run.call("n1", {}, { asked: [{ id: "r", read: true }] }).replicate("n1", "n2");
      return run.call("n1", {}, { answered: [{ id: "r", index: isSafe ? 1 : 0 }] });
    },
  ],
  [
    "rejectionShowsMatch",
    "IsAcknowledgement",
    (isSafe) => {
      // In the twin, n2 names an entry that it lacks.
      const run = isSafe ? proposed().replicate("n1", "n2", false) : proposed();
      run.propose("n1", "b").propose("n1", "c");
      const [there, back] = [
        { from: "n1", to: "n2" },
        { from: "n2", to: "n1" },
      ];
      const place = { prevLogIndex: 3, prevLogTerm: 1, entries: [], leaderCommit: 0 };
      const request = { type: "AppendEntriesRequest", term: 1, ...there, ...place };
      const reply = {
        type: "AppendEntriesResponse",
        term: 1,
        ...back,
        success: false,
        lastLogIndex: 1,
      };
      run.call("n1", {}, { sent: [request] }).call("n2", {}, { received: request, sent: [reply] });
      return run.call("n1", { commitIndex: 1 }, { received: reply });
    },
  ],
];

async function explain({ lines }: Script, allow: readonly string[] = []) {
  const report = await checkTraces({ lines }, { allow });
  return report.divergences[0] ?? expect.fail(verdictOf(report));
}

test.each(CASES)("%s is named for %s, and its twin is not", async (name, property, write) => {
  const safe = await explain(write(true));
  expect(safe).toMatchObject({ property, safeDesign: { name }, looksLike: [] });
  expect(safe.known).toBeUndefined();
  expect(explanationText(safe)).toMatch(/^FAILED.*fits a safe design[^$]*--allow[^$]*why not/);

  const allow = safe.safeDesign?.allow ?? [];
  expect(allow).toEqual([name]);
  const allowed = await checkTraces({ lines: write(true).lines }, { allow });
  expect([verdictOf(allowed), allowed.coveredByProof]).toEqual(["passes", false]);

  const twin = await explain(write(false));
  expect([twin.property, twin.safeDesign]).toEqual([property, undefined]);
  expect((await explain(write(false), allow)).property).toBe(property);
});

test("the design of a sole voter hides nothing among three voters, but the rule's name does", async () => {
  const run = new Script().call("n1", { currentTerm: 1, role: "Candidate" }).ask("n1", "n2");
  const { lines } = run.call("n1", { role: "Leader" });
  for (const name of ["soleVoterSkipsVote", "LeaderVotedForItself@other"])
    expect((await explain(run, [name])).property).toBe("LeaderVotedForItself");
  for (const name of ["LeaderVotedForItself", "LeaderVotedForItself@election"])
    expect(verdictOf(await checkTraces({ lines }, { allow: [name] }))).toBe("passes");
  await expect(explain(run, ["VoteIsFree@vote"])).rejects.toThrow("one of RequestVoteRequest");
});

test("an allowed sole voter may lead its lost term again", async () => {
  const run = alone().propose("n1", "a").restart("n1", { currentTerm: 0, votedFor: null, log: [] });
  const { lines } = run.elect("n1", 1).propose("n1", "b").commit("n1");
  expect(verdictOf(await checkTraces({ lines }, { allow: ["soleVoterInMemory"] }))).toBe("passes");
});

test.each(CASES.filter(([, rule]) => rule === "IsCommitted"))(
  "after %s, the server may use that commit, and no later one",
  async (name, _, write) => {
    const { lines } = write(true).call("n3", {}, { applied: ["a"] });
    expect(verdictOf(await checkTraces({ lines }, { allow: [name] }))).toBe("passes");
    expect((await explain(write(true).call("n3", { commitIndex: 2 }), [name])).property).toBe(
      "IsCommitted",
    );
  },
);

test("a candidate without its own vote may send its request late, and a follower may not", async () => {
  const ask = { type: "RequestVote", to: "n2", term: 1, lastLogIndex: 0, lastLogTerm: 0 };
  const write = (role: string) =>
    new Script()
      .call("n1", {})
      .call("n1", { currentTerm: 1, role })
      .call("n1", { currentTerm: 2 })
      .call("n1", {}, { sent: [ask] });
  expect((await checkTraces({ lines: write("Candidate").lines })).certifiedTraces).toBe(1);
  expect((await explain(write("Follower"))).line).toBe(5);
});

test("a leader that shows its commit late may change the voters, if it could have committed", async () => {
  const write = (left: string[]) => {
    const run = new Script({ voters: [...left, "n3"] }).elect("n1", 1, "n3");
    run.propose("n1", "a").commit("n1", "n3").change("n1", left).restart("n1");
    run.elect("n1", 2, ...left.slice(1)).propose("n1", "b");
    return run.change("n1", [...left, "n3"]);
  };
  expect((await checkTraces({ lines: write(["n1"]).lines })).certified).toBe(true);
  expect((await explain(write(["n1", "n2"]))).property).toBe("LatestChangeIsCommitted");
});

test("beside harm, a report does not advise --allow", async () => {
  const text = explanationText(await explain(votesForLeader(true).call("n2", { role: "Leader" })));
  expect(text).toContain("but harm was seen too");
  expect(text).not.toContain("--allow");
});

test("the manual lists these designs, and each has a case", () => {
  const [, section = ""] = readFileSync("docs/safe-designs.md", "utf8").split(
    "## Safe designs that fail",
  );
  const rows = Object.entries(SAFE_DESIGNS).map(
    ([name, { design, safety, rules }]) =>
      `| \`${name}\` | ${design} ${safety} | \`${rules.join("`, `")}\` |`,
  );
  expect(section.match(/^\|.*` \|$/gm)).toEqual(rows);
  expect([...new Set(CASES.map(([name]) => name))]).toEqual(Object.keys(SAFE_DESIGNS));
});
