/** Which texts a model gets if it has a name of ours. MCFirst got KeepsResponses after 0.10.0. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { findCustomModel } from "../../../src/tla/model-check/custom/find-model.ts";
import { saveModel } from "./name-clashes.setup.ts";

const OWN = "KeepsResponses == 1";

function findRelease(Mine: string, settings = "") {
  const folder = saveModel({ Mine, Helper: OWN }, `SPECIFICATION Spec ${settings}`);
  return findCustomModel([join(folder, "Mine.cfg")]).clash?.release;
}

test.each([
  `EXTENDS MCFirstFour\n${OWN}`,
  "EXTENDS MCFirst, Helper",
  "EXTENDS MCFirst\nCONSTANT KeepsResponses",
  `EXTENDS MCFirst\nOne == LET ${OWN} IN 1`,
  `CONSTANT Server\nINSTANCE MCFirst\n${OWN}`,
])("%j gets the last text without the name", (text) => {
  expect(findRelease(text)).toBe("0.10.0");
});

test.each([
  ["EXTENDS MCFirst\nOne == KeepsResponses", ""],
  ["EXTENDS MCFirst\nH == INSTANCE Helper", ""],
  ["EXTENDS MCFirst\nBudgets == {}", ""],
  [`EXTENDS MCFirst\n${OWN}\nOne == MaySendPartOfLog`, ""],
  [`EXTENDS MCFirst\n${OWN}`, "CONSTANT MaySendPartOfLog = TRUE"],
])("%j gets the current text with %j", (text, settings) => {
  expect(findRelease(text, settings)).toBeUndefined();
});
