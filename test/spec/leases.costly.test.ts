/** Each rule of RaftLeases.tla is needed, and its model fails for no other reason. */
import { expect, test } from "vitest";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../src/tla/compiler/model.ts";
import { explore } from "../../src/tla/engine/search.ts";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { readTree } from "../../src/tla/parser/in-node.ts";
import { specFolders } from "../../src/tla/setup/spec-folders.ts";
import { readDocument } from "../docs/documents.ts";
import { sampled } from "../sample.ts";

const [, section = ""] =
  /^\(\* Rules\.(.*?)^-{9}/ms.exec(readDocument("spec/extensions/RaftLeases.tla")) ?? [];
const RULES: string[] = section.match(/^\w+/gm) ?? [];
const spec = await readTree("MCLeases", specFolders());

const readModel = (name: string) => readDocument(`spec/models/MC${name}.cfg`);
const search = (text: string) =>
  explore(compileModel({ spec, configuration: parseConfiguration(text) })).violation?.name;

test("each rule has a model, and a row in the manual", () => {
  expect(RULES).toContain("LeaseHasTimeLeft");
  const without = readManifest().flatMap(({ name }) => /^LeasesWithout(.*)/.exec(name)?.[1] ?? []);
  expect(without).toEqual(RULES);
  for (const rule of RULES)
    expect(readDocument("spec/extensions/LEASES.md")).toContain(`| \`${rule}\` |`);
});

sampled(RULES, (rule) => rule === "LeaseHasTimeLeft")("a read is stale only without %s", (rule) => {
  const without = readModel(`LeasesWithout${rule}`);
  const restored =
    rule === "MarginCoversDrift"
      ? without.replace("Lease = 2", "Lease = 1")
      : without.replace(new RegExp(`${rule} <- \\w+`), "");

  expect(search(without)).toBe("LeaseReadsAreFresh");
  expect(search(restored)).toBeUndefined();
});

test("a wrong clock gives a stale read, and the same behaviors keep the logs", () => {
  const [stale, kept] = [readModel("LeasesWrongClock"), readModel("LeasesWrongClockKeepsLogs")];

  expect(stale.split("INVARIANTS")[0]).toBe(kept.split("INVARIANTS")[0]);
  expect(search(stale)).toBe("LeaseReadsAreFresh");
  expect(search(kept)).toBeUndefined();
});
