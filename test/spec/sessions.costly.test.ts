/** Each rule of sessions is needed, and its model fails for no other reason. */
import { expect, test } from "vitest";
import { chooseProofs } from "../../src/cli/model/safety-proofs.ts";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../src/tla/compiler/model.ts";
import { explore } from "../../src/tla/engine/search.ts";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { readTree } from "../../src/tla/parser/in-node.ts";
import { specFolders } from "../../src/tla/setup/spec-folders.ts";
import { readDocument } from "../docs/documents.ts";

const forgotten = readDocument("spec/models/ForgottenSessionRules.tla");
const RULES: string[] = forgotten.match(/(?<=^Forgotten)\w+/gm) ?? [];
const WITH_ALL_RULES = readDocument("spec/models/MCSessions.cfg");
const spec = await readTree("MCSessions", specFolders());

const search = (text: string) =>
  explore(compileModel({ spec, configuration: parseConfiguration(text) })).violation?.name;

test("each rule has a model, and its name in chapter 8", () => {
  expect(RULES).toContain("WriteHasRun");
  const models = readManifest().flatMap(({ name }) => /^SessionsWithout(.*)/.exec(name)?.[1] ?? []);
  expect(models).toEqual(RULES);
  for (const rule of RULES)
    expect(readDocument("docs/book/08-clients.md")).toContain(`\`${rule}\``);
});

test.each([
  ["WriteHasRun", "Sessions", ["LinearizabilityProof"]],
  ["ChosenEntries", "RaftIsReplicatedLog", ["ReplicatedLogProof", "LinearizabilityProof"]],
  ["MayAnswer", "RaftReads", ["RaftCompleteProof"]],
])("an edit of %s in %s needs the proofs %j", (name, module, proofs) => {
  expect(chooseProofs("spec", { edited: [{ name, module }], removed: [] }).proofs).toEqual(proofs);
});

test("with all rules, the model implements the service", () => {
  expect(search(WITH_ALL_RULES)).toBeUndefined();
});

test.each(RULES)("a client gets a wrong answer without %s", (rule) => {
  const without = readDocument(`spec/models/MCSessionsWithout${rule}.cfg`);

  expect(search(without)).toMatch(/^(NoAnswerIsTooHigh|DepositsGetDifferentAnswers)$/);
  expect(without.replace(`  ${rule} <- Forgotten${rule}\n`, "")).toBe(
    WITH_ALL_RULES.replace("PROPERTIES\n  ServiceSpec\n", ""),
  );
});
