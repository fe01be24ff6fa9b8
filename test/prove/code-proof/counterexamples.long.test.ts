/** The long cases of counterexamples.costly.test.ts. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { explanationLines } from "../../../src/cli/prove-counterexample.ts";
import type { Sources } from "../../../src/prove/code-proof/source.ts";
import { type Explanation, explainerOf } from "../../../src/prove/code-replay/counterexample.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { DEFECTS } from "../../mutants/defects/index.ts";
import { chooseCount, thin } from "../../sample.ts";
import { treeOf } from "../prover/tools.ts";
import { beforeHandOver } from "./counterexamples.edits.ts";
import { CORE, type Edit, edited } from "./translation/tools.ts";

/** For a search that finds nothing, and so tries all of its states. */
const STATES = chooseCount({ long: 600, soak: 3000 });

async function explained(sources: Sources, name: string, states?: number): Promise<Explanation> {
  const tree = await treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
  const explanation = explainerOf(sources, tree, 0, states)({ name, lost: [] });
  if (explanation === undefined) throw new Error(`${name} is not a function.`);
  return explanation;
}

function withDefect(name: string): Sources {
  const { planted = [] } = DEFECTS.find((each) => each.name === name) ?? {};
  return edited(...planted.map(({ file, find, by }): Edit => [basename(file), find, by]));
}

test("states outside the hypotheses are not counted", async () => {
  const { tried } = await explained(CORE, "handleRequestVoteResponse", STATES);
  expect(tried).toBeGreaterThan(0);
  expect(tried).toBeLessThan(STATES);
});

/** For each function: defects of test/mutants, each with a pattern for what must be shown to differ. */
const SHOWN: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  timeout: { DoesNotVoteForItself: "votedFor" },
  handleRequestVoteRequest: {
    LeaderVotesForOthers: "sends",
    VotesByAnotherTerm: "votedFor|sends",
    VotesForAnyLog: "sends",
    ComparesLogsByLength: "sends",
    LeadsOnInALargerTerm: "role",
  },
  handleRequestVoteResponse: { CountsAVoteTwice: "votesGranted" },
  becomeLeader: {
    HalfIsAMajority: "outcome",
    CountsLearners: "outcome",
    CountsItselfThoughItLeaves: "outcome",
  },
  sendAppendEntries: { LeavesAnEntryOut: "sends" },
  handleAppendEntriesRequest: {
    ForgetsItsVoteUnderALeader: "votedFor",
    ErasesWhatMatches: "log",
    KeepsTheTailBehindAConflict: "log",
    DoesNotCompareThePreviousTerm: "sends",
    AcknowledgesItsWholeLog: "sends",
    CommitIndexGoesBack: "commitIndex",
    CommitsBeyondWhatMatched: "commitIndex",
    ConfigurationOutlivesItsEntry: "PlacedAreEntries",
  },
  handleAppendEntriesResponse: { CountsStaleAcknowledgements: "matchIndex|nextIndex" },
  advanceCommitIndex: { CommitsOlderTermsByCounting: "outcome", CountsOneEntryTooFar: "outcome" },
  apply: { AppliesBeforeCommitted: "outcome" },
  changeConfiguration: {
    CountsTheUnion: "CountsTheVoters",
    BeginsASecondChange: "outcome",
    ChangesBeforeItsTermIsCommitted: "outcome",
  },
  compactLog: { CompactsWhatIsNotApplied: "outcome" },
  handleInstallSnapshotRequest: {
    DropsWhatFollowsASnapshot: "snapshotIndex",
    SnapshotBringsNoMembers: "SnapshotHasMembers",
  },
  restart: {
    RestartsWithTheFirstMembers: "UsesTheLatest",
    ForgetsThatItsSnapshotIsCommitted: "log",
  },
  readRequest: { ReadsBeforeItCommits: "outcome", ReadsByAnEarlierRound: "reads|result.round" },
  answerRead: { ReadsWithoutAMajority: "outcome", ReadsWhatIsNotApplied: "outcome" },
  electionTimeout: { CampaignsWithoutAVote: "timeout requires KnowsMembers" },
};

const defects = Object.entries(SHOWN).flatMap(([name, all]) =>
  Object.entries(all).map(([defect, what]) => [defect, name, what] as const),
);

test.each(thin(defects, 6))("%s is shown in %s", async (defect, name, what) => {
  const { counterexample } = await explained(withDefect(defect), name);
  expect(counterexample?.differences.map((each) => each.what).join()).toMatch(new RegExp(what));
});

test.each([
  ["a change outside of an action", "server.votedFor = null;", /votedFor +code: +none +\(step-/],
  ["a disabled action", "stepDown(server);", /it called stepDown.*throws ActionNotEnabled/s],
  ["a fault in one term", "if (currentTerm === 1_000_003) server.round++;", /Term +1000003/],
])("a step function with %s is explained", async (_, text, shown) => {
  const explanation = await explained(edited(beforeHandOver(text)), "handOver");
  expect(explanationLines(explanation).join("\n")).toMatch(shown);
});

test("a step function with a loop that does not end gets no state", async () => {
  const sources = edited(beforeHandOver("while (server.round >= 0) {}"));
  const lines = explanationLines(await explained(sources, "handOver", STATES));
  expect(lines.join("\n")).toMatch(/No state was found: on \d+ small/);
});

test("the right code gets no state", async () => {
  expect(await explained(CORE, "timeout", STATES)).toMatchObject({
    counterexample: null,
    failure: null,
  });
});

test("the command prints what the manual shows", () => {
  const { folder, remove } = makeScratchFolder("lockstep-core-");
  onTestFinished(remove);
  for (const [name, text] of withDefect("CountsStaleVotes"))
    writeFileSync(join(folder, name), text);
  const main = join(packageFolder(), "dist", "src", "cli", "main.js");
  const args = [main, "prove", "Code", "--core", folder, "--only", "handleRequestVoteResponse"];
  const { stdout, status } = spawnSync(process.execPath, args, { encoding: "utf8" });
  const manual = readFileSync(join(packageFolder(), "src/prove/code-proof/README.md"), "utf8");
  const withoutLines = (text: string) => text.replace(/\.ts:\d+/g, ".ts");
  const shown = stdout.slice(stdout.indexOf("NOT PROVED")).replace(/--core \S+/, "--core my-core");
  expect(status).toBe(1);
  expect(shown).toContain("What differs");
  expect(withoutLines(manual)).toContain(withoutLines(shown));
});
