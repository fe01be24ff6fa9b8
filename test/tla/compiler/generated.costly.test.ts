import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { compileSpecs } from "../../../src/tla/compiler/targets.ts";
import { locateJava } from "../../../src/tla/setup/java.ts";
import { locateTlc } from "../../../src/tla/setup/tlc.ts";

test("the committed modules are what the specs give", { timeout: 120_000 }, async () => {
  const { java } = await locateJava();
  const folder = packageFolder();
  const options = { java, jar: await locateTlc(), specFolder: join(folder, "spec") };
  const files = await compileSpecs(options);
  expect(files.map(({ file }) => file)).toEqual([
    "spec/generated/TraceActions.tla",
    "src/tla/engine/generated/trace-raft.ts",
    "src/tla/engine/generated/explained-raft.ts",
    "src/trace/protocol/generated.ts",
    "spec/trace.schema.json",
    "src/tla/engine/generated/safe-steps.ts",
    "src/tla/engine/generated/safe-clients.ts",
  ]);
  for (const { file, text } of files) {
    expect(await readFile(join(folder, file), "utf8"), file).toBe(text);
  }
});
