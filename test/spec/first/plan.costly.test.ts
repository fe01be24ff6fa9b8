/** Which models `lockstep model First` chooses for an edit, and which edits stay unchecked. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { findOtherChecks } from "../../../src/cli/model/first/other-checks.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { digestOwnFiles } from "../../../src/tla/model-check/first/model-edits.ts";
import { planFirst } from "../../../src/tla/model-check/first/plan.ts";
import { readSpecEdits } from "../../../src/tla/model-check/first/spec-edits.ts";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFile, specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { applyAll, before, extend, type SpecEdit, swap, within } from "./text-edits.ts";

const { folder, remove } = makeScratchFolder("lockstep-test-");
afterAll(remove);
cpSync(specFolders()[0] as string, folder, { recursive: true });

/** A name in `edit` may be that of a `.cfg` too. */
function plan(edit: SpecEdit) {
  for (const [module, steps] of Object.entries(edit)) {
    const file = specFile(module.endsWith(".cfg") ? module : `${module}.tla`, specFolders(folder));
    const text = readFileSync(file, "utf8");
    writeFileSync(file, applyAll(text, steps));
    onTestFinished(() => writeFileSync(file, text));
  }
  const edits = readSpecEdits(specFolders(folder));
  const planned = planFirst(edits, readManifest());
  const { runs } = planned;
  return {
    models: runs.map(({ model }) => model.name),
    added: [...new Set(runs.flatMap(({ added }) => added))],
    unchecked: findOtherChecks(planned, edits),
  };
}

const touch = (name: string) => within(name, (text) => `${text} /\\ TRUE`);
const OF_RAFT = ["First", "FirstFour", "FirstFive"];
const OF_EXTENSIONS = ["FirstComplete", "FirstCompleteFour", "Complete"];

test.each<[string, SpecEdit, string[]]>([
  ["nothing", {}, OF_RAFT],
  ["Raft", { Raft: [touch("Restart")] }, OF_RAFT],
  ["snapshots", { RaftSnapshots: [touch("MayCompact")] }, OF_EXTENSIONS],
  [
    "both",
    { Raft: [touch("BecomeLeader")], RaftReads: [touch("MayAnswer")] },
    [...OF_RAFT, ...OF_EXTENSIONS],
  ],
  [
    "members",
    { RaftMembership: [touch("Configurations")] },
    [...OF_EXTENSIONS, "CompleteApplied", "MembershipAppliedLate"],
  ],
])("an edit of %s runs its models as they are", (_, edit, models) => {
  expect(plan(edit)).toEqual({ models, added: [], unchecked: [] });
});

test.each([
  ["Raft", "SendSomeEntries", "CONSTANT CalmStepIsAllowed <- NextAllowsStep"],
  ["Raft", "HistoryTypeOK", "INVARIANT TypeOK"],
  ["RaftTyping", "TypeInvariant", "INVARIANT TypeInvariant"],
  ["RaftReads", "AnswerRead", "CONSTANT MoreOfReads <- StepOfReads"],
  ["RaftReads", "ReadsTypeOKOf", "INVARIANT ReadsTypeOK"],
  ["RaftSnapshots", "SnapshotStep", "CONSTANT MoreOfSnapshots <- StepOfSnapshots"],
  ["RaftMembership", "IsRemoved", "CONSTANT MoreOfMembership <- StepOfMembership"],
  ["RaftLeadership", "LeadershipStep", "CONSTANT MoreOfLeadership <- StepOfLeadership"],
])("an edit in %s of %s adds %s", (module, name, line) => {
  expect(plan({ [module]: [touch(name)] })).toMatchObject({ added: [line], unchecked: [] });
});

test("an edit of AnswerRead also runs the model with fixed members", () => {
  expect(plan({ RaftReads: [touch("AnswerRead")] }).models).toEqual([...OF_EXTENSIONS, "Reads"]);
});

test("the manifest has the digest of each model for edits", () => {
  const models = readManifest().filter(({ isForEdits }) => isForEdits);

  expect(models.map(({ digest }) => digest)).toEqual(
    models.map((model) => digestOwnFiles(model, specFolders())),
  );
});

const OWN_PROPERTY = [(text: string) => `${text}INVARIANT TypeOK\n`];
const WITH_BUDGETS = [...OF_RAFT, "FirstComplete", "FirstCompleteFour"];

test.each<[string, SpecEdit, string[]]>([
  ["MCFirstComplete.cfg alone", { "MCFirstComplete.cfg": OWN_PROPERTY }, WITH_BUDGETS],
  ["MCFirstCompleteFour.tla alone", { MCFirstCompleteFour: [touch("FourBudgets")] }, WITH_BUDGETS],
  [
    "MCFirst.cfg and an extension",
    { "MCFirst.cfg": OWN_PROPERTY, RaftReads: [touch("MayAnswer")] },
    [...OF_RAFT, ...OF_EXTENSIONS],
  ],
])("an edit of %s runs the edited model", (_, edit, models) => {
  expect(plan(edit)).toEqual({ models, added: [], unchecked: [] });
});

const GUARD = swap("\\/ DoTimeout(s)", "\\/ log[s] = <<>> /\\ DoTimeout(s)");

test("a guard in CompleteNext leaves out the models that would bypass it", () => {
  expect(plan({ RaftComplete: [GUARD] })).toMatchObject({
    models: ["FirstComplete", "FirstCompleteFour"],
    unchecked: [],
  });
});

test.each([
  ["RaftMembership", "EveryChangeIsApplied", "MembershipAppliedLate"],
  ["RaftMembership", "BecomeLeaderByVoters", "MembershipAppliedLate"],
  ["RaftSnapshots", "MayCompact", "Complete"],
  ["RaftReads", "AnswerRead", "Reads"],
])("beside such a guard, an edit in %s of %s stays unchecked", (module, name, model) => {
  const { unchecked } = plan({ RaftComplete: [GUARD], [module]: [touch(name)] });

  expect(unchecked.map(({ commands }) => commands[0])).toEqual([`npx lockstep model ${model}`]);
});

test("so does an edit whose model would hide a new variable", () => {
  const { models, unchecked } = plan({
    RaftSnapshots: [
      before("SnapshotsInit", "VARIABLE mine"),
      extend("SnapshotsInit", "  /\\ mine = 0"),
    ],
    RaftMembership: [touch("BecomeLeaderByVoters")],
  });

  expect(models).toEqual([...OF_EXTENSIONS, "CompleteApplied"]);
  expect(unchecked.map(({ commands }) => commands[0])).toEqual([
    "npx lockstep model MembershipAppliedLate",
  ]);
});

test("an edit of leases names their checks", () => {
  const { models, unchecked } = plan({ RaftLeases: [touch("MayCampaign")] });

  expect(models).toEqual([]);
  expect(unchecked.map(({ commands }) => commands)).toEqual([
    ["npx lockstep model Leases", "npx lockstep prove Leases"],
  ]);
});

test("a definition that nothing uses stays unchecked", () => {
  const { unchecked } = plan({ RaftReads: [before("ReadStep", "Mine == TRUE")] });

  expect(unchecked).toEqual([{ definition: expect.stringMatching(/^Mine /), commands: [] }]);
});

test("a Spec may gain a variable, and nothing else", () => {
  const variable = [
    before("SnapshotsInit", "VARIABLE mine"),
    extend("SnapshotsInit", "  /\\ mine = 0"),
    within("SnapshotsSpec", swap("snapshotIndex>>", "snapshotIndex, mine>>")),
  ];

  expect(plan({ RaftSnapshots: variable }).unchecked).toEqual([]);
  expect(plan({ RaftReads: [touch("ReadsSpec")] }).unchecked).toHaveLength(1);
});
