/** Each unsafe order of writes fails, and its model fails for no other reason. */
import { expect, test } from "vitest";
import { exploreModel } from "../../src/tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../src/tla/model-check/compiled/spec-of-model.ts";
import { type Model, readManifest } from "../../src/tla/model-check/manifest.ts";
import { readDocument } from "../docs/documents.ts";
import { sampled } from "../sample.ts";

const MODELS = readManifest().filter(({ module }) => module === "MCWrites");
const FAILING = MODELS.filter(({ expected }) => expected !== "pass");

const OVERRIDE = /^ +\w+ <- (AnyOrder|ReplyBefore\w+|KeptUpToPrevious|NeverRepairs)\n/gm;
const textOf = ({ config }: Model) => readDocument(`spec/models/${config}`);

const compiler = new ModelCompiler((why) => Promise.reject(why));

sampled(MODELS, ({ name }) => ["WritesFive", "WritesDeleteAfterPrevious"].includes(name))(
  "$name has the result that TLC has found",
  async (model) => {
    const verdict = exploreModel(model, await compiler.compile(model));
    expect(verdict).toMatchObject({ ok: true, problems: [] });
  },
);

test("each failing model is a passing one with another order", () => {
  const passing = MODELS.filter(({ expected }) => expected === "pass").map(textOf);
  for (const model of FAILING)
    expect(passing, model.name).toContain(textOf(model).replaceAll(OVERRIDE, ""));
});

test("each rule of the order has a model that fails without it", () => {
  const spec = readDocument("spec/extensions/RaftWrites.tla");
  const [, order = ""] = /^Precedes\(a, b\) ==(.*?)\n\n/ms.exec(spec) ?? [];
  const rules = order.match(/\w+(?=\(a, b\))/g) ?? [];
  expect(rules).toContain("TermBeforeEntries");
  // That rule matters only if the members change. The book's LostMembers fails without it.
  const ofFixedMembers = rules.filter((rule) => rule !== "SnapshotBeforeDelete");
  for (const rule of [...ofFixedMembers, "RepairsLog"])
    expect(FAILING.map(textOf).join()).toContain(`  ${rule} <- `);
});
