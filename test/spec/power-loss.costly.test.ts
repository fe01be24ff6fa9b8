/** Servers that keep the rules for disks are safe, and each rule is needed. */
import { expect, test } from "vitest";
import { exploreModel } from "../../src/tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../src/tla/model-check/compiled/spec-of-model.ts";
import { type Model, readManifest } from "../../src/tla/model-check/manifest.ts";
import { readDocument } from "../docs/documents.ts";
import { findChecker } from "./checker.ts";
import { unreached } from "./situations.ts";

const MODELS = readManifest().filter(({ module }) => module === "MCPowerLoss");
const PASSING = MODELS.filter(({ expected }) => expected === "pass");
const textOf = ({ config }: Model) => readDocument(`spec/models/${config}`);

const compiler = new ModelCompiler((why) => Promise.reject(why));
const checker = await findChecker();

test.for(MODELS)("$name has the result that TLC has found", async (model) => {
  const verdict = exploreModel(model, await compiler.compile(model));
  expect(verdict).toMatchObject({ ok: true, problems: [] });
});

test.for(PASSING)("$name reaches its situations", async (model, { skip }) => {
  if (typeof checker === "string") return skip(checker);
  expect(await unreached(model, model.reaches ?? [], checker)).toEqual([]);
});

test("each failing model is a passing one without one rule", () => {
  const failing = MODELS.filter((it) => !PASSING.includes(it)).map(textOf);
  const dropped = failing.map((text) => /(\w+) <- Anything/.exec(text)?.[1]);
  expect(dropped).toEqual(["KeepsTerm", "KeepsVote", "KeepsEntries", "MayCommit"]);
  for (const text of failing)
    expect(PASSING.map(textOf)).toContain(text.replace(/^.* <- Anything\n/m, ""));
});
