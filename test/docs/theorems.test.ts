/** Holds what docs/theorems.md says of each rule against rules.json and the manifest. */
import { expect, test } from "vitest";
import { blocksOf } from "../../src/teach/explorer/page/book/markdown.ts";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { readRules } from "../spec/rule-names.ts";
import { readDocument } from "./documents.ts";

const FIGURE_3 = [
  "ElectionSafety",
  "LeaderAppendOnly",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
  "AppliedEntriesAgree",
];

const [, SECTION = ""] =
  /# What each rule is needed for\n(.*?)\n#/s.exec(readDocument("docs/theorems.md")) ?? [];

const RULES = readRules().filter(({ module }) => module === undefined);

const quotedIn = (text = "") => [...text.matchAll(/`(\w+)`/g)].map(([, name = ""]) => name);

const namesOf = (kind: string) =>
  RULES.filter((rule) => rule.kind === kind).map(({ name }) => name);

test("each safety rule stands beside the property that its model violates", () => {
  const rows = blocksOf(SECTION).flatMap((block) =>
    block.kind === "table" ? block.rows.slice(1) : [],
  );
  const shown = rows.flatMap(([property, , isInFigure, rules]) =>
    quotedIn(rules).map((rule) => [rule, quotedIn(property)[0], isInFigure]),
  );
  const models = readManifest();
  const found = RULES.filter(({ kind }) => kind === "safety").map(({ name, model }) => {
    const violated = models.find((each) => each.name === model)?.expected ?? "";
    return [name, violated, FIGURE_3.includes(violated) ? "yes" : "no"];
  });
  expect(shown.sort()).toEqual(found.sort());

  const inFigure = found.filter(([, , isInFigure]) => isInFigure === "yes").length;
  expect(SECTION).toContain(`these ${found.length} rules`);
  expect(SECTION).toContain(`For ${inFigure} of them`);
  expect(SECTION).toContain(`For the other ${found.length - inFigure},`);
});

test("the other rules are named with what they are for", () => {
  const namedBefore = (words: string) =>
    quotedIn(new RegExp(`Without ([^.]*), ${words}`).exec(SECTION)?.[1]);
  expect(namedBefore("the cluster may never elect")).toEqual(namesOf("liveness"));
  expect(namedBefore("the models stay safe")).toEqual(namesOf("cost"));
});
