/** The proof of availability needs the rules of Raft and its hypotheses, and these can be met. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { prove } from "../../../src/prove/prover/prove.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { isLong, nightly, sampled } from "../../nightly.ts";
import { outputOfTlc, treeOf, writeModules, Z3 } from "./tools.ts";

const TEN_MINUTES = { timeout: 600_000 };

/** The obligations that are not proved, of those with this name. */
async function lostOf(proof: string, obligation: string, forgotten?: string): Promise<string[]> {
  const options = { ...Z3, only: new RegExp(`^${obligation}$`), attempts: 2, stopsEarly: true };
  const { notProved, obligations } = await prove(await treeOf(proof), { ...options, forgotten });
  expect(obligations).toBeGreaterThan(0);
  return notProved.map(({ lemma, action }) => `${lemma}:${action}`);
}

/** A copy of the proof, beside a changed copy of one module. */
function planted(module: string, right: string, wrong: string): string {
  const folder = writeModules({});
  for (const name of new Set(["AvailabilityProof", module])) {
    const text = readFileSync(specFile(`${name}.tla`), "utf8");
    if (name === module) expect(text).toContain(right);
    writeFileSync(join(folder, `${name}.tla`), name === module ? text.replace(right, wrong) : text);
  }
  return join(folder, "AvailabilityProof.tla");
}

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

sampled(BUGS, (_, position) => position === 0)(
  "$lost is lost if $bug",
  TEN_MINUTES,
  async ({ lost, change: [module, right, wrong] }) => {
    // Without the bug the same effort is enough, so it is the bug that prevents the proof.
    if (isLong) expect(await lostOf("Availability", lost)).toEqual([]);
    expect(await lostOf(planted(module, right, wrong), lost)).toEqual([lost]);
  },
);

/** For each rule that liveness needs, an obligation that fails without it. */
const LOST = {
  TermIsLarger: "Informed:reached",
  VoteInLargerTerm: "OtherVotesAreForRivals:HandleRequestVoteRequest",
};

test("every rule that costs liveness has its obligation here", () => {
  const { rules }: { rules: { name: string; kind: string }[] } = JSON.parse(
    readFileSync(specFile("rules.json"), "utf8"),
  );
  const names = rules.filter(({ kind }) => kind === "liveness").map(({ name }) => name);
  expect(Object.keys(LOST)).toEqual(names);
});

nightly.each(Object.entries(LOST))("without %s, %s is lost", TEN_MINUTES, async (rule, lost) => {
  expect(await lostOf("Availability", lost)).toEqual([]);
  expect(await lostOf("Availability", lost, rule)).toEqual([lost]);
});

// If the stages contradicted each other, they would prove anything.
nightly.each([
  "FALSE",
  "\\A s \\in Server : lastApplied[s] >= Index",
  "\\A s \\in Working : currentTerm[s] <= Bound + 2",
])("the false claim %s does not follow from all stages", TEN_MINUTES, async (claim) => {
  const stages = /^Stages ==\n(.*?)>>\n/ms.exec(
    readFileSync(specFile("AvailabilityProof.tla"), "utf8"),
  );
  const [whole = "", all = ""] = stages ?? [];
  const more = `Wrong == ${claim}\nWrongBy == <<Kept, Lemmas, Consequences, ${all}>> >>\nStages ==\n${all}, Wrong>>\n`;
  const proof = planted("AvailabilityProof", whole, more);
  expect(await lostOf(proof, "Wrong:follows")).toEqual(["Wrong:follows"]);
});

nightly(
  "TLC replays why each hypothesis is needed, and that all can be met with split votes",
  TEN_MINUTES,
  async () => {
    const config = readFileSync(specFile("MCHypotheses.cfg"), "utf8");
    const output = await outputOfTlc("EXTENDS MCHypotheses", config, { findsDeadlock: true });
    expect(output).toContain("initial states: 11 distinct");
  },
);

nightly("the hypotheses alone elect nobody if a rule is wrong", TEN_MINUTES, async () => {
  const config = readFileSync(specFile("MCHypotheses.cfg"), "utf8").replace(
    "CONSTANTS",
    "CONSTANTS Stories <- OnlyWrongRule VoteInLargerTerm <- KeptVote",
  );
  const module = 'EXTENDS MCHypotheses\nOnlyWrongRule == {"WrongRule"}\nKeptVote(s) == votedFor[s]';
  const output = await outputOfTlc(module, config, { findsDeadlock: true });
  expect(output).toContain("initial states: 1 distinct");
});

nightly(
  "with pre-votes, the sixth hypothesis is needed, and all six can be met",
  TEN_MINUTES,
  async () => {
    const config = readFileSync(specFile("MCHypotheses.cfg"), "utf8")
      .replace("CONSTANTS", "CONSTANTS Stories <- OnlyMet")
      .replace("INVARIANT", "INVARIANTS OnlyTheSixthHelps")
      .replace("PROPERTIES", "PROPERTIES MeetsTheSixth");
    // After the opening, x leads the term of a. If nothing happened any more, no working server would
    // ever lead, and only the sixth hypothesis would be broken.
    const module = String.raw`EXTENDS MCHypotheses, RaftServerAvailability
OnlyMet == {"Met"}
OnlyTheSixthHelps ==
  step = OpeningSteps =>
    /\ ~HasLeader /\ TermsAreBounded /\ ENABLED OutsiderStepsDown(a) /\ ~ENABLED ElectionBeginsAfterPreVote
    /\ \A action \in FairActions : action[1] = "ElectionBegins" \/ ~ENABLED Takes(action)
MeetsTheSixth == <>[](\A p \in Working : ~ENABLED (OutsiderStepsDown(p) \/ ElectionBeginsAfterPreVote))`;
    const output = await outputOfTlc(module, config, { findsDeadlock: true });
    expect(output).toContain("initial states: 1 distinct");
  },
);
