/** A user's own modules: their names, and their encoding. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { findUnchecked } from "../../../src/tla/edits/unchecked.ts";
import { describeModel } from "../../../src/tla/model-check/describe-model.ts";
import { readModules } from "../../../src/tla/setup/read-modules.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const folder = makeTemporaryFolder();

function check(module: string, text: string, specification: string) {
  writeFileSync(join(folder, `${module}.tla`), text);
  const configuration = parseConfiguration(`SPECIFICATION ${specification}`);
  return findUnchecked(describeModel(module, configuration, [folder, ...specFolders()]));
}

test.each([
  ["RaftPreVote", "PreVoteNext"],
  ["MCComplete", "RandomNext"],
])("an own %s gets no warning for its name", (module, next) => {
  const text = `---- MODULE ${module} ----
EXTENDS Raft
${next} == \\E s \\in Server : Timeout(s)
Own == Init /\\ [][${next}]_vars
====`;
  expect(check(module, text, "Own")).toEqual({ problems: [], warnings: [] });
});

test("a variant of our module is still told of an action that it leaves out", () => {
  const ours = readFileSync("spec/extensions/RaftPreVote.tla", "utf8");
  const variant = ours.replaceAll(/\bRestart\(/g, "Timeout(");
  const { warnings } = check("RaftPreVote", variant, "PreVoteSpec");
  expect(warnings.join()).toContain("Restart");
});

test.each(["\ufeff", ""])("a module in UTF-16 is named so, with the mark %j", (mark) => {
  writeFileSync(join(folder, "Wide.tla"), `${mark}---- MODULE Wide ----\n====`, "utf16le");
  expect(() => readModules("Wide", [folder])).toThrow("Wide.tla is in UTF-16. Save it as UTF-8");
});
