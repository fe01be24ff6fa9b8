/**
 * A user has copied the folder of models of a release. Each small model still has that release's
 * result, with today's spec and program. store.mjs adds a release.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { splitTokens } from "../../../src/tla/edits/outline.ts";
import type { Model } from "../../../src/tla/model-check/manifest.ts";
import { readModules } from "../../../src/tla/setup/read-modules.ts";
import { runHere } from "../../tla/model-check/run-here.ts";

const stored = brotliDecompressSync(readFileSync(new URL("models.json.br", import.meta.url)));
const RELEASES: Record<string, { files: Record<string, string>; models: Model[] }> = JSON.parse(
  `${stored}`,
);

const scratch = mkdtempSync(join(tmpdir(), "lockstep-released-"));
afterAll(() => rmSync(scratch, { recursive: true }));

/** A model that several releases have, with the same text and the same result, is run once. */
const cases = new Map<string, Model & { readonly version: string }>();
for (const [version, { files, models }] of Object.entries(RELEASES)) {
  const folder = join(scratch, version);
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  for (const model of models) {
    const modules = [...readModules(model.module, [folder]).values()];
    const words = modules.flatMap(({ text }) => splitTokens(text).map((token) => token.text));
    const key = [words, files[model.config], model.expected, model.distinctStates].join();
    if (!cases.has(key)) cases.set(key, { ...model, version });
  }
}

test("each earlier release is stored", () => {
  const notes = readFileSync(new URL("../../../CHANGELOG.md", import.meta.url), "utf8");
  const [, ...earlier] = [...notes.matchAll(/^## \[(.+?)\]/gm)].map(([, version]) => version);
  expect(Object.keys(RELEASES)).toEqual(expect.arrayContaining(earlier));
});

test.each([...cases.values()])("$name of $version", { timeout: 600_000 }, async (model) => {
  const { version, module, config, expected, distinctStates, depth, kind } = model;
  const result = expected === "pass" ? `states:${distinctStates}` : `violated:${expected}`;
  const check = async (engine: string) => {
    const flags = ["--engine", engine, "--workers", "1", "--expect", result, "--json"];
    const { stdout } = await runHere(join(scratch, version), [`${module}.tla`, config, ...flags]);
    return JSON.parse(stdout).models[0];
  };
  const compiled = await check("compiled");
  // The stored counts are TLC's, but TLC takes much longer.
  const mayCountOtherwise = compiled.countsDiffer && !compiled.countsAsTlc;
  const verdict = mayCountOtherwise ? await check("tlc") : compiled;

  expect(verdict.problems).toEqual([]);
  // Only the counterexample of a safety property is the shortest one.
  if (depth !== undefined && kind !== "liveness" && !module.includes("Liveness"))
    expect(verdict.depth).toBe(depth);
  // Only a count of SafeRaft's states may need an earlier text.
  if (expected !== "pass") expect(verdict.warnings.join()).not.toMatch(/SafeRaft of release/);
});
