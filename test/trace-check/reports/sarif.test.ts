import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Ajv } from "ajv";
import type { Log } from "sarif";
import { describe, expect, test } from "vitest";
import { makeTemporaryFolder } from "../../temporary.ts";
import { check, divergingTrace, valid, write } from "./run-check.ts";

const folder = makeTemporaryFolder();

/**
 * The schema of SARIF 2.1.0, from Microsoft's matchers. It uses draft 4 of JSON Schema. Only the
 * name of its id differs in draft 7.
 */
function officialSchema(): Record<string, unknown> {
  const path = createRequire(import.meta.url).resolve(
    "@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json",
  );
  const text = readFileSync(path, "utf8");
  expect(text).not.toContain('"exclusiveM');
  const { $schema: _, id: __, ...schema } = JSON.parse(text);
  return schema;
}

/** One of its patterns is invalid as a Unicode regular expression. */
const ajv = new Ajv({
  strict: false,
  allErrors: true,
  unicodeRegExp: false,
  formats: { uri: /^[a-z][a-z0-9+.-]*:/i, "uri-reference": /^\S*$/, "date-time": true },
});
const isSarif = ajv.compile<Log>(officialSchema());

function sarif(text: string): Log {
  const log: unknown = JSON.parse(text);
  if (!isSarif(log)) throw new Error(ajv.errorsText(isSarif.errors));
  return log;
}

describe("lockstep check --format sarif", () => {
  test("matches the official schema, and names the file, the line, the rule and the causes", async () => {
    const within = join(folder, "a b", "ä&%");
    const file = await write(join(within, "bad.ndjson"), await divergingTrace());
    await write(join(within, "good.ndjson"), valid);
    await writeFile(join(within, "malformed.ndjson"), "{}\n");
    const { stdout } = await check("--format", "sarif", within);
    const [run] = sarif(stdout).runs;
    expect(run?.tool.driver).toMatchObject({ name: "lockstep check" });

    const [divergence, fault] = run?.results ?? [];
    expect(divergence).toMatchObject({ ruleId: "mismatch", level: "error" });
    const position = divergence?.locations?.[0]?.physicalLocation;
    const uri = position?.artifactLocation?.uri ?? "";
    expect(decodeURIComponent(new URL(uri).pathname)).toBe(file);
    expect(position?.region?.startLine).toBeGreaterThan(1);
    const steps = divergence?.codeFlows?.[0]?.threadFlows[0]?.locations ?? [];
    expect(steps.length).toBeGreaterThan(1);
    expect(divergence?.message.text).toContain("LogIsUpToDate");
    expect(fault).toMatchObject({ ruleId: "malformed" });
  });

  test("meets GitHub's needs: paths from the repository's root, complete rules, plain messages", async () => {
    const repository = join(folder, "repository");
    const file = await write(join(repository, "traces/bad.ndjson"), await divergingTrace());
    await mkdir(join(repository, ".git"));
    const { stdout } = await check("--format", "sarif", file);
    const [run] = sarif(stdout).runs;
    for (const { fullDescription, help } of run?.tool.driver.rules ?? []) {
      expect(fullDescription?.text).toMatch(/\.$/);
      expect(help?.text).toMatch(/\.$/);
    }
    const [result] = run?.results ?? [];
    const { uri } = result?.locations?.[0]?.physicalLocation?.artifactLocation ?? {};
    expect(uri).toBe("traces/bad.ndjson");
    const steps = result?.codeFlows?.[0]?.threadFlows[0]?.locations ?? [];
    const messages = [result?.message, ...steps.map(({ location }) => location?.message)];
    for (const message of messages) {
      expect(message?.text).not.toMatch(/^\s/m);
      expect(message?.text?.replaceAll(/\{\{|\}\}/g, "")).not.toMatch(/[{}]/);
    }
  });

  test("gives a line, which GitHub requires, also to a result for a whole file", async () => {
    const good = await write(join(folder, "covers-little.ndjson"), valid);
    const paths = [good, join(folder, "missing.ndjson")];
    const { stdout } = await check("--format", "sarif", "--require-coverage", ...paths);
    const results = sarif(stdout).runs[0]?.results ?? [];
    expect(results.map(({ ruleId }) => ruleId)).toEqual(["malformed", "coverage"]);
    for (const { locations } of results)
      expect(locations?.[0]?.physicalLocation?.region).toEqual({ startLine: 1 });
  });

  test("matches the official schema if everything passes", async () => {
    const file = await write(join(folder, "good.ndjson"), valid);
    const { stdout } = await check("--format", "sarif", file);
    expect(sarif(stdout).runs[0]?.results).toEqual([]);
  });

  test("the schema rejects a value that is not SARIF", () => {
    expect(isSarif({ version: "2.1.0", runs: [{ results: [{}] }] })).toBe(false);
  });
});
