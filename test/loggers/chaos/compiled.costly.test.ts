/** The chaos test in Go, Rust and Java: the stored table, the faults, and the ways to be red. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readDocument } from "../../docs/documents.ts";
import { has, run } from "../wire/folder.ts";
import { createFolder } from "./project.ts";

const TABLE = readDocument("test/loggers/chaos/plan.tsv");

const FAILURES =
  /No run committed.*has not taken all steps.*No message has met.*seed 2 had an error:.*zero.*LOCKSTEP_SEEDS=2 /s;

/** Runs the commands with a check that always passes, and gives the output of the last. */
function runAll(folder: string, ...commands: string[]): string {
  const LOCKSTEP = join(folder, "passes.mjs");
  writeFileSync(LOCKSTEP, "");
  const results = commands.map((command) => run(command, folder, { LOCKSTEP }));
  for (const { status, output } of results) expect(status, output).toBe(0);
  return results.at(-1)?.output ?? "";
}

test.skipIf(!has("go", "version"))("Go", () => {
  const folder = createFolder();
  cpSync(join(folder, "go"), join(folder, "rafttrace"), { recursive: true });
  expect(runAll(folder, "go test -trimpath -v ./rafttrace").match(/--- PASS/g)).toHaveLength(3);
});

test.skipIf(!has("rustc"))("Rust", () => {
  const output = runAll(
    createFolder(),
    "rustc --edition 2021 cases.rs -o cases.exe",
    "./cases.exe",
  );
  expect(output.slice(0, TABLE.length)).toBe(TABLE);
  expect(output).toMatch(FAILURES);
  expect(output).toContain('Unordered {"arrives", "crash", "outOfOrder"}');
  expect(output).toContain('Ordered {"arrives", "crash"}');
});

test.skipIf(!has("javac", "-version"))("Java", () => {
  const output = runAll(
    createFolder(),
    "javac -J-XX:TieredStopAtLevel=1 -d classes ChaosCases.java",
    "java -XX:TieredStopAtLevel=1 -cp classes ChaosCases",
  );
  expect(output.slice(0, TABLE.length)).toBe(TABLE);
  expect(output).toMatch(FAILURES);
  expect(output).toContain("UNORDERED [arrives, crash, outOfOrder]");
  expect(output).toContain("\nORDERED [arrives, crash]");
});
