/** Each theorem has a model that meets its hypotheses. situations.costly.test.ts runs those. */
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { folderOf, readManifest } from "../../src/tla/model-check/manifest.ts";
import { readConfiguration } from "../../src/tla/model-check/verdict.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { specFolders } from "../../src/tla/setup/spec-folders.ts";
import { readDocument } from "../docs/documents.ts";
import { WITNESSES } from "./witnesses.ts";

const FILES = [
  ...readdirSync("spec/proofs")
    .filter((file) => file.endsWith("Proof.tla"))
    .map((file) => `spec/proofs/${file}`),
  "spec/tlaps/raft/RaftSafety.tla",
  "spec/tlaps/safe-raft/SafeRaftSafety.tla",
];

test("spec/proofs/README.md pairs each theorem with a model", () => {
  const stated = FILES.flatMap((file) => {
    const proof = /(\w+)(Proof|Safety)\.tla/.exec(file)?.[1];
    return [...readDocument(file).matchAll(/^THEOREM\s+(\S+)/gm)].map(
      ([, name]) => `${proof}.${name}`,
    );
  });
  const paired = WITNESSES.flatMap(({ proofs, theorems }) =>
    proofs.flatMap((proof) => theorems.map((name) => `${proof}.${name}`)),
  );

  expect(stated).toContain("Raft.Safety");
  expect(new Set(paired)).toEqual(new Set(stated));
});

test.each(WITNESSES)("$model has the assumptions and situations of $theorems", (row) => {
  const model = readManifest().find(({ name }) => name === row.model) ?? expect.unreachable();
  expect(model.expected).toBe("pass");
  expect(model.rule).toBeUndefined();
  expect(row.situations).not.toEqual([]);
  expect(model.reaches).toEqual(expect.arrayContaining(row.situations));

  // Both engines evaluate the ASSUMEs of the modules that a model extends.
  const modules = readModules(model.module, specFolders());
  const replaced = readConfiguration(model, folderOf(model)).overrides.map(({ name }) => name);
  for (const proof of row.proofs) {
    for (const [name, { text }] of readModules(`${proof}Proof`, specFolders())) {
      const assumed = text.match(/^ASSUME .*/gm)?.join() ?? "";
      if (assumed !== "") expect([...modules.keys()]).toContain(name);
      for (const each of replaced) expect(assumed).not.toContain(` ${each}(`);
    }
  }
});
