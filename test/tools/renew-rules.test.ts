import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { findStaleRuleFiles } from "../../tools/scripts/renew-rules.mjs";
import { readDocument } from "../docs/documents.ts";

const read = (file: string) => (existsSync(file) ? readDocument(file) : "");

/** A block of the manual's example. The name differs, since a reader may have added that rule. */
function readExample(language: string): string {
  const [, block = ""] = read("CONTRIBUTING.md").split(`\`\`\`${language}`);
  return block.slice(0, block.indexOf("```")).trim().replaceAll("MaySendSnapshot", "IsNew");
}

/** Reads the clone as if it had the example, with these fields changed. */
function addExample(fields: object = {}) {
  const { rules } = JSON.parse(read("spec/data/rules.json"));
  const row = { ...JSON.parse(readExample("json")), ...fields };
  const module = "spec/RaftSnapshots.tla";
  const edited: Record<string, string> = {
    "spec/data/rules.json": JSON.stringify({ rules: [...rules, row] }),
    [module]: read(module).replace(/\(\* Rules .*?(?=\n-----)/s, `$&\n${readExample("tla")}\n`),
  };
  return (file: string) => edited[file] ?? read(file);
}

test("what is derived from spec/data/rules.json is up to date", () => {
  expect([...findStaleRuleFiles(read).keys()], "run npm run renew").toEqual([]);
});

test("a new row gives a type, a forgotten form and a model, and only once", () => {
  const readEdited = addExample();
  const files = findStaleRuleFiles(readEdited);
  const has = (text: string) => expect.stringContaining(text);
  expect(Object.fromEntries(files)).toEqual({
    "src/core/rule-types.ts": has("isNew(server: Server): boolean;"),
    "spec/models/ForgottenSnapshotRules.tla": has("ForgottenIsNew(s) == TRUE"),
    "spec/models/forgotten/MCSnapshotsForgetIsNew.cfg": has("  IsNew <- ForgottenIsNew\n"),
    "spec/models/forgotten/MCSnapshotsForgetIsNew.tla": has("EXTENDS MCSnapshots,"),
    "spec/models/manifest.json": has('"rule": "IsNew"'),
  });
  expect(findStaleRuleFiles((file) => files.get(file) ?? readEdited(file)).size).toBe(0);
});

test.each([
  [{ signature: undefined }, "The row IsNew needs signature."],
  [{ modellike: "Plain" }, "unknown field modellike"],
  [{ kind: "safety" }, 'needs a property in "lost"'],
  [{ modelLike: "None" }, "needs another model"],
  [{ module: "Raft", model: "ForgetIsNew" }, "spec/Raft.tla has no definition"],
])("a row with %o is rejected", (fields, message) => {
  expect(() => findStaleRuleFiles(addExample(fields))).toThrow(message);
});
