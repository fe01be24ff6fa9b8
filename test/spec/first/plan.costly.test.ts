/** Which models `lockstep model First` chooses for an edit, and which edits stay unchecked. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { findOtherChecks } from "../../../src/cli/model/first/other-checks.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { planFirst } from "../../../src/tla/model-check/first/plan.ts";
import { readSpecEdits } from "../../../src/tla/model-check/first/spec-edits.ts";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { applyAll, before, extend, type SpecEdit, swap, within } from "./text-edits.ts";

const { folder, remove } = makeScratchFolder("lockstep-test-");
afterAll(remove);
cpSync(specFolders()[0] as string, folder, { recursive: true });

function plan(edit: SpecEdit) {
  for (const [module, steps] of Object.entries(edit)) {
    const file = join(folder, `${module}.tla`);
    const text = readFileSync(file, "utf8");
    writeFileSync(file, applyAll(text, steps));
    onTestFinished(() => writeFileSync(file, text));
  }
  const edits = readSpecEdits(specFolders(folder));
  const { runs, unchecked } = planFirst(edits, readManifest());
  return {
    models: runs.map(({ model }) => model.name),
    added: [...new Set(runs.flatMap(({ added }) => added))],
    unchecked: findOtherChecks(unchecked, edits),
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

test("a guard in CompleteNext leaves out the models that would bypass it", () => {
  const guard = swap("\\/ DoTimeout(s)", "\\/ log[s] = <<>> /\\ DoTimeout(s)");

  expect(plan({ RaftComplete: [guard] }).models).toEqual(["FirstComplete", "FirstCompleteFour"]);
});

test("beside such a guard, a rule for servers that go by what they have applied stays unchecked", () => {
  const { unchecked } = plan({
    RaftComplete: [swap("\\/ DoTimeout(s)", "\\/ log[s] = <<>> /\\ DoTimeout(s)")],
    RaftMembership: [touch("EveryChangeIsApplied")],
  });

  expect(unchecked.map(({ commands }) => commands)).toEqual([
    ["npx lockstep model CompleteApplied", "npx lockstep prove RaftComplete"],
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
