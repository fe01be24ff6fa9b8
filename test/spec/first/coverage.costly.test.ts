/** What `lockstep model First` says that its proof does not cover, and when it is green. */
import { describe, expect, test } from "vitest";
import { hasEdits } from "../../../src/cli/model/first/check-edits.ts";
import { findCoverage, RECORDERS, RECORDING_ITEMS } from "../../../src/cli/model/first/coverage.ts";
import { reviewEdits } from "../../../src/cli/model/review-edits.ts";
import { describeProof } from "../../../src/prove/prover/describe-proof.ts";
import { findUnchecked } from "../../../src/tla/edits/unchecked.ts";
import { Uses } from "../../../src/tla/edits/uses.ts";
import { readSpecEdits } from "../../../src/tla/model-check/first/spec-edits.ts";
import { readModules } from "../../../src/tla/setup/read-modules.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { DESIGNS } from "./designs.ts";
import { COMPILED, UNPROVED, useEditedClone } from "./edited-clone.ts";
import { addVariable, before, define, extend, type SpecEdit, swap, within } from "./text-edits.ts";

const tla = String.raw;
const { editSpec, locate, lockstep, run, shrinkBudgets } = useEditedClone();

function cover(edit: SpecEdit) {
  editSpec(edit);
  const home = locate("spec");
  const coverage = findCoverage(readSpecEdits(specFolders(home)), reviewEdits(home).restated);
  return { ...coverage, claims: coverage.changedClaims.map(({ name, kind }) => `${kind} ${name}`) };
}

const UNRECORDED = tla`reads' = [reads EXCEPT ![s] = @ \ {read}] /\ UNCHANGED answered`;
const WEAKER = { RaftProperties: [define("LogMatching", "LogMatching == TRUE")] };

test.each<[string, SpecEdit]>([
  ["property LogMatching", WEAKER],
  ["property TermAt", { Raft: [swap("THEN 0 ELSE entries[index].term", "THEN 0 ELSE 1")] }],
  [
    "property SeesWhatWasCommitted",
    { RaftReads: [swap("read.lastApplied >= read.committedBefore", "TRUE")] },
  ],
  ["start Init", { Raft: [extend("Init", tla`  /\ Cardinality(Server) < 9`)] }],
  ["assumption Few", { Raft: [before("Follower", "ASSUME Few == Cardinality(Server) < 9")] }],
  ["history ReadRequest", { RaftReads: [swap("|-> Len(committed)]", "|-> 0]")] }],
  [
    "history Answer",
    { RaftReads: [swap("answered' = AnsweredAfter(s, read)", "UNCHANGED answered")] },
  ],
  [
    "history AnsweredAfter",
    { RaftReads: [define("AnsweredAfter", "AnsweredAfter(s, read) == {}")] },
  ],
  [
    "history Answer",
    {
      RaftReads: [
        swap(
          "answered' = AnsweredAfter(s, read)",
          "IF lastApplied[s] < read.index THEN UNCHANGED answered ELSE answered' = AnsweredAfter(s, read)",
        ),
      ],
    },
  ],
  [
    "history AnswerRead",
    { RaftReads: [within("AnswerRead", swap(tla`/\ Answer(s, read)`, tla`/\ ${UNRECORDED}`))] },
  ],
  [
    "history AnswerRead",
    { RaftReads: [extend("AnswerRead", tla`  \/ read \in reads[s] /\ ${UNRECORDED}`)] },
  ],
  ["history Lead", { Raft: [swap("leader |-> s]}", tla`leader |-> s]} \cap {}`)] }],
  ["theorem RaftProof", { RaftProof: [swap(tla` /\ CommittedOnMajority`, "")] }],
  ["theorem LeasesProof", { LeasesProof: [swap(tla`ExclusiveWithMargin /\ Fresh`, "Fresh")] }],
  ["theorem Counting", { Counting: [within("LargeSetsMeet", swap("==", "== FALSE /\\"))] }],
  [
    "theorem RaftCompleteProof",
    { RaftCompleteProof: [swap("[]ReadsSeeWhatWasCommitted", "[]ReadsTypeOK")] },
  ],
])("the user must accept the %s", (claim, edit) => {
  expect(cover(edit).claims).toEqual([claim]);
});

test.each<[string, SpecEdit]>([
  ...Object.entries(DESIGNS).map(([name, { safe }]): [string, SpecEdit] => [name, safe]),
  [
    "a guard beside a record",
    { RaftReads: [within("AnswerRead", swap("= Leader", tla`= Leader /\ TRUE`))] },
  ],
])("nothing is left open by: %s", (_, edit) => {
  expect(cover(edit)).toMatchObject({ claims: [], unprovedSteps: [], unreadVariables: [] });
});

test("an edit of a theorem alone counts as an edit", async () => {
  const read = () => readSpecEdits(specFolders(locate("spec")));
  expect(await hasEdits(read())).toBe(false);
  editSpec({ RaftProof: [swap(tla` /\ CommittedOnMajority`, "")] });

  expect(await hasEdits(read())).toBe(true);
});

test("each definition that records history, or calls one that does, is listed", () => {
  const { units } = new Uses(readModules("RaftComplete", specFolders(locate("spec"))));
  const listUsing = (pattern: RegExp) =>
    units.filter(({ words }) => pattern.test(words.join(" "))).map(({ name }) => name);
  const writers = listUsing(/\b(elections|committed|answered) ' =/);

  expect(RECORDERS).toEqual(expect.arrayContaining(writers));
  expect(listUsing(new RegExp(tla`\b(${writers.join("|")}) \(`)).sort()).toEqual(
    Object.keys(RECORDING_ITEMS).sort(),
  );
});

test("a new variable is named unless a property reads it, and its name alone needs no trust", () => {
  const Raft = [...addVariable("told", "0", {}), ...addVariable("seen", "0", {}).slice(1)];
  Raft.push(swap("vars == <<told,", "VARIABLE seen\n\nvars == <<told, seen,"));
  const RaftProperties = [before("LogMatching", tla`Mine == \A s \in Server : seen[s] = 0`)];

  expect(cover({ Raft, RaftProperties })).toMatchObject({
    claims: ["start Init"],
    unreadVariables: ["told"],
  });
  const trusted = reviewEdits(locate("spec")).uncoveredUnits.map(({ name }) => name);
  expect(trusted).toContain("Init");
  expect(trusted.filter((name) => ["told", "seen", "vars"].includes(name))).toEqual([]);
});

describe("a new action of an extension", () => {
  const { RaftReads = [], RaftComplete = [] } =
    DESIGNS["a leader repeats a round, and gives up its reads"]?.safe ?? {};
  const listIgnored = () => {
    const modules = readModules("RaftCompleteProof", specFolders(locate("spec")));
    return findUnchecked(describeProof("RaftCompleteProof", modules)).problems.join();
  };

  test("is proved if CompleteNext has it too", () => {
    editSpec({ RaftReads, RaftComplete });

    expect(listIgnored()).toBe("");
  });

  test("is not proved otherwise", () => {
    expect(cover({ RaftReads }).unprovedSteps.join()).toMatch(/RepeatRound.*AbortReads.*ReadStep/);
    expect(listIgnored()).toContain("AbortReads");
  });
});

describe("the command", () => {
  const FIRST = `model First ${COMPILED} --random-steps 0`;
  const runWithoutZ3 = () =>
    run({ LOCKSTEP_Z3: "no-such-z3" }, "bin/lockstep.mjs", ...FIRST.split(" "));

  test("needs no prover without an edit, and names a missing one after an edit", async () => {
    shrinkBudgets();
    expect(await runWithoutZ3()).toMatchObject({ exitCode: 0 });
    editSpec({ Raft: [extend("AppendNoOp", tla`  /\ TRUE`)] });

    const { exitCode, stdout } = await runWithoutZ3();

    expect(stdout).toMatch(/^✓ FirstFive.*^NOT PROVED .*no-such-z3.*--allow Unproved/ms);
    expect(exitCode).toBe(1);
  });

  test("is green with an edited property only by that name", async () => {
    shrinkBudgets();
    editSpec(WEAKER);

    const { exitCode, stdout } = await lockstep(`${FIRST} ${UNPROVED} --allow Edited:Init`);

    expect(stdout).toMatch(/^NEEDS REVIEW .*Edited: LogMatching .*--allow Edited:LogMatching/ms);
    expect(exitCode).toBe(1);
    const accepted = await lockstep(`${FIRST} ${UNPROVED} --allow Edited:LogMatching`);
    expect(accepted.stdout).toMatch(/^ALL HOLDS .*Safety\s+is\s+NOT\s+PROVED/ms);
    expect(accepted.exitCode).toBe(0);
  });

  test("takes a new action about as often as a timeout", async () => {
    shrinkBudgets();
    editSpec(DESIGNS["a follower fetches entries"]?.safe ?? {});

    const { stdout } = await lockstep(
      `model First ${COMPILED} --random-steps 4000 ${UNPROVED} --json`,
    );

    const { SendFetch, HandleFetch, Timeout } = JSON.parse(stdout).random.taken;
    expect(SendFetch).toBeGreaterThan(Timeout / 5);
    expect(HandleFetch).toBeGreaterThan(0);
  });
});
