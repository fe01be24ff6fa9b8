/** An early sign must be true: each line that `model First` can add holds on the unedited spec. */
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { exploreCompiled } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../../src/tla/model-check/compiled/spec-of-model.ts";
import { FAMILIES } from "../../../src/tla/model-check/first/plan.ts";
import { reconfigure } from "../../../src/tla/model-check/first/properties.ts";
import { RandomSearch } from "../../../src/tla/model-check/first/random/random-search.ts";
import { readSpecEdits } from "../../../src/tla/model-check/first/spec-edits.ts";
import { folderOf, readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";

const LONG = { timeout: 3_600_000 };

/** A line that adds steps only adds behaviors, so one search tries all lines together. */
const PLANS = FAMILIES.map(({ head, onDemand }) => ({
  head,
  runs: readManifest()
    .filter((model) => (model.actionsCountedBy ?? model.name) === head && model.isForEdits)
    .map((model) => ({ model, added: onDemand })),
}));
const RUNS = PLANS.flatMap(({ runs }) => runs);

/** The two further searches of FirstComplete. */
const REPEATED = RUNS.filter(({ model }) => model.name === "FirstComplete").flatMap((run) =>
  ["CONSTANT MembersChange = FALSE", "CONSTANT Budgets <- FurtherBudgets"].map((line) => ({
    model: { ...run.model, name: `${run.model.name} with ${line}` },
    added: [...run.added, line],
  })),
);

test.each([...RUNS, ...REPEATED])("all hold in $model.name", LONG, async ({ model, added }) => {
  await withScratchFolder("lockstep-test-", async (scratch) => {
    const changed = reconfigure(model, { added, dropped: [] }, folderOf(model), scratch);
    const spec = await new ModelCompiler((why) => Promise.reject(why)).compile(changed);

    expect(exploreCompiled(spec)).toMatchObject({ result: "pass", violated: null });
  });
});

test.each(PLANS)("all hold in the random behaviors of $head", LONG, async ({ runs }) => {
  await withScratchFolder("lockstep-test-", async (scratch) => {
    const random = new RandomSearch(runs, {
      edits: readSpecEdits(specFolders()),
      scratch,
      randomSteps: 100_000,
      announce: () => {},
      check: ({ name }) => Promise.reject(new Error(`${name} have found a violation.`)),
    });

    expect(await random.findHarm()).toBeNull();
    expect(await random.confirmOthers([]).next()).toMatchObject({ done: true });
    expect(random.coverage).toMatchObject({ servers: [3, 4, 5], gaps: [] });
    expect(random.coverage.eventful).toBeGreaterThan(random.coverage.behaviors / 3);
  });
});
