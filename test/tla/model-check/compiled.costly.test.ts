import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { checkModel, locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { exploreModel } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../../src/tla/model-check/compiled/spec-of-model.ts";
import { type Model, readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFile, specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { isLong, sampled, thinned } from "../../sample.ts";
import { TLC_MILLISECONDS } from "../../spec/checker.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { compare, sanyOf, warmSanyOf } from "../parser/against-sany.ts";

const models = readManifest();

/** `.ci/run` compares these modules with SANY. The long run compares every module. */
const COMPARED = ["MCReplicatedLogForgetMayApply"];

function modelNamed(name: string): Model {
  const model = models.find((each) => each.name === name);
  if (model === undefined) throw new Error(`there is no model ${name}`);
  return model;
}

function withoutParser(): ModelCompiler {
  return new ModelCompiler(() => Promise.reject(new Error("SANY was asked for")));
}

describe("our parser on the models", async () => {
  const modules = [...new Set(models.map(({ module }) => module))];
  const checker = await locateModelChecker(process.env);
  const sany = isLong ? warmSanyOf(checker) : sanyOf(checker);

  test("reads all of them, so none needs Java", async () => {
    const compiler = withoutParser();
    for (const module of modules) expect((await compiler.treeOf(module)).rootModule).toBe(module);
  });

  thinned(
    modules,
    (module) => COMPARED.includes(module),
    20,
  )("%s has SANY's tree", async (module) => {
    const comparison = await compare(sany, specFile(`${module}.tla`), specFolders());
    expect(comparison).toEqual({ outcome: "same tree", detail: "" });
  });

  describe("when a module has changed", () => {
    const copy = makeTemporaryFolder();
    beforeAll(async () => {
      await cp(join(packageFolder(), "spec"), join(copy, "spec"), { recursive: true });
    });

    test("SANY parses only the modules that depend on a label", async () => {
      const file = join(copy, "spec", "RaftReads.tla");
      await writeFile(
        file,
        (await readFile(file, "utf8")).replace(/^====/m, "Labelled == here :: TRUE\n$&"),
      );
      const parser = () => Promise.reject(new Error("SANY was asked for"));
      const compiler = new ModelCompiler(parser, specFolders(join(copy, "spec")));
      await expect(compiler.compile(modelNamed("Smoke"))).resolves.toMatchObject({
        name: "MCSmoke",
      });
      await expect(compiler.compile(modelNamed("Reads"))).rejects.toThrow("SANY was asked for");
    });
  });
});

describe("the compiled engine on a model", () => {
  test("has TLC's counts, and takes TLC's actions", async () => {
    const model = modelNamed("ForgetMatchIndexAfter");
    const verdict = exploreModel(model, await withoutParser().compile(model));
    expect(verdict).toMatchObject({ ok: true, problems: [], result: "pass", notCompared: null });
    expect(verdict.distinctStates).toBe(model.distinctStates);
    expect(verdict.generatedStates).toBe(model.generatedStates);
    const never = Object.entries(verdict.actions).filter(([, taken]) => taken === 0);
    expect(never.map(([name]) => name).sort()).toEqual([...(model.notTaken ?? [])].sort());
  });

  sampled(
    ["ForgetTermIsLarger", "Plain", "ForgetVoteInLargerTerm"],
    (_, position) => position === 0,
  )("%s: names and counts the actions as TLC does", { timeout: TLC_MILLISECONDS }, async (name) => {
    const model = modelNamed(name);
    const checker = await locateModelChecker(process.env);
    const byTlc = await checkModel(model, checker, { workers: 1 });
    const compiled = exploreModel(model, await withoutParser().compile(model));
    expect(Object.keys(byTlc.actions).length).toBeGreaterThan(5);
    expect(compiled.actions).toEqual(byTlc.actions);
  });

  test("fails it if the count, depth, result or actions differ from the manifest", async () => {
    const model = modelNamed("ForgetNextIndexChoices");
    const spec = await withoutParser().compile(model);
    const others: readonly (readonly [Partial<Model>, RegExp])[] = [
      [{ distinctStates: 60 }, /distinct states: the manifest says 60, the compiled engine 59/],
      [{ generatedStates: 1 }, /generated states: the manifest says 1, the compiled engine 290/],
      [{ depth: 16 }, /depth: the manifest says 16, the compiled engine 15/],
      [{ expected: "LogMatching" }, /LogMatching should be violated, but every property holds/],
      [{ notTaken: [] }, /the action TakeApply was never taken/],
    ];
    for (const [other, problem] of others) {
      const { ok, problems } = exploreModel({ ...model, ...other }, spec);
      expect(ok).toBe(false);
      expect(problems.join("\n")).toMatch(problem);
    }
    expect(exploreModel(model, spec).ok).toBe(true);
  });

  test("explains a counterexample in the same way as TLC's", async () => {
    const model = modelNamed("ForgetVoteIsFree");
    const verdict = exploreModel(model, await withoutParser().compile(model));
    expect(verdict).toMatchObject({ ok: true, result: "fail", violated: "ElectionSafety" });
    const [first, second] = verdict.counterexample;
    expect(first).toMatchObject({ number: 1, action: "Init", changes: [] });
    expect(second?.action).toBe("Timeout");
    expect(second?.changes.map(({ place }) => place)).toContainEqual(
      expect.stringMatching(/^role\[s\d\]$/),
    );
    expect(verdict.counterexample).toHaveLength(model.depth ?? 0);
  });

  test("finds a violation of liveness", async () => {
    const model = modelNamed("LivenessWithoutMajority");
    const verdict = exploreModel(model, await withoutParser().compile(model));
    expect(verdict).toMatchObject({ ok: true, violated: "LeaderIsElected" });
    expect(verdict.counterexample.at(-1)?.action).toBe("(nothing more happens)");
  });

  test("says when its counts may differ from TLC's, and does not compare them", async () => {
    // The view leaves out `step`, which comes from the first state that was found: TLC finds 223
    // and 837.
    const model = {
      ...modelNamed("ForgetTermIsLarger"),
      distinctStates: 223,
      generatedStates: 837,
    };
    const spec = await withoutParser().compile(model);
    const permuted = await withoutParser().compile(modelNamed("ForgetRoleInLargerTerm"));
    const verdict = exploreModel(model, { ...spec, symmetry: permuted.symmetry });
    expect(verdict.notCompared).toMatch(/VIEW.*SYMMETRY/);
    expect(verdict).toMatchObject({ ok: true, distinctStates: 106, generatedStates: 413 });
    const { ok, problems } = exploreModel(model, spec);
    expect(ok).toBe(false);
    expect(problems[0]).toMatch(/distinct states: the manifest says 223, the compiled engine 516/);
  });

  test("takes random behaviors where the model asks for those", async () => {
    const model = modelNamed("RefinesReducedSimulation");
    const simulate = { behaviours: 5, depth: 20, seed: 1 };
    const verdict = exploreModel({ ...model, simulate }, await withoutParser().compile(model));
    expect(verdict).toMatchObject({ ok: true, result: "pass", distinctStates: null });
    expect(verdict.generatedStates).toBeGreaterThan(20);
  });
});
