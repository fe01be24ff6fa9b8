import { describe, expect, test } from "vitest";
import { exploreModel } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../../src/tla/model-check/compiled/spec-of-model.ts";
import { type Model, readManifest } from "../../../src/tla/model-check/manifest.ts";

const models = readManifest();

function modelNamed(name: string): Model {
  const model = models.find((each) => each.name === name);
  if (model === undefined) throw new Error(`there is no model ${name}`);
  return model;
}

function withoutParser(): ModelCompiler {
  return new ModelCompiler(() => Promise.reject(new Error("SANY was asked for")));
}

describe("the compiled engine on a model", () => {
  test("has TLC's counts under a symmetry and a view that leaves out what the rest determines", async () => {
    const model = modelNamed("RefinesReduced");
    const verdict = exploreModel(model, await withoutParser().compile(model));
    expect(verdict).toMatchObject({ ok: true, problems: [], result: "pass", notCompared: null });
  });
});
