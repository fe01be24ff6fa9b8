/** Each rule of pre-votes is needed, and its model fails for no other reason. */
import { expect, test } from "vitest";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../src/tla/compiler/model.ts";
import { explore } from "../../src/tla/engine/search.ts";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { readTree } from "../../src/tla/parser/in-node.ts";
import { specFolders } from "../../src/tla/setup/spec-folders.ts";
import { readDocument } from "../docs/documents.ts";
import { sampled } from "../sample.ts";

const RULES = ["spec/extensions/RaftPreVote.tla", "spec/models/MCPreVoteCalm.tla"].flatMap(
  (file) => {
    const [, section = ""] = /^\(\* Rules\b(.*?)^-{9}/ms.exec(readDocument(file)) ?? [];
    return section.match(/^\w+/gm) ?? [];
  },
);
const MODELS = readManifest().filter(({ name }) => name.startsWith("PreVoteWithout"));

test("each rule has a model, and a row in the manual", () => {
  expect(RULES).toContain("AnswerIsOfThisRound");
  expect(MODELS.map(({ name }) => name)).toEqual(RULES.map((rule) => `PreVoteWithout${rule}`));
  for (const rule of RULES)
    expect(readDocument("spec/extensions/PRE-VOTES.md")).toContain(`| \`${rule}\` |`);
});

sampled(MODELS, ({ name }) => name.endsWith("AnswerIsOfThisRound"))(
  "$name passes with its rule",
  async ({ name, module, config, expected }) => {
    const spec = await readTree(module, specFolders());
    const search = (text: string) =>
      explore(compileModel({ spec, configuration: parseConfiguration(text) })).violation?.name;
    const without = readDocument(`spec/models/${config}`);
    const override = new RegExp(`${name.replace("PreVoteWithout", "")} <- \\w+`);

    expect(search(without)).toBe(expected);
    expect(search(without.replace(override, ""))).toBeUndefined();
  },
);
