/** The manual's library examples run from the tarball, in test runners and in bundles. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { expect } from "vitest";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { readDocument } from "../docs/documents.ts";
import { ROOT, runProgram } from "./program.ts";

/** The code of a page after its import of `name`. */
function readExample(page: string, name: string): string {
  const example = new RegExp(`^import \\{ ${name} \\}.*?\\n(.*?)^\`{3}`, "ms");
  const [, code] = example.exec(readDocument(`docs/${page}.md`)) ?? [];
  if (code === undefined) throw new Error(`${page} has no example with ${name}`);
  return code;
}

/** Writes `server.mjs` and `check.mjs`, which expect the globals of a test runner. */
async function writeExamples(cwd: string): Promise<void> {
  cpSync(join(ROOT, "docs/examples/one-write.ndjson"), join(cwd, "traces/one-write.ndjson"));
  cpSync(join(ROOT, "test/fuzz/adapter/alone.mjs"), join(cwd, "alone.mjs"));
  const [port] = await freePorts(1);
  const server = `import assert from "node:assert";
    import { ClusterClient, startServer } from "lockstep-raft";
    test("counts", async () => {
      process.argv.push("--founding");
      ${readExample("embedding", "startServer")}
      ${readExample("embedding", "ClusterClient")}
      await server.stop();
      assert.equal(count, 42);
    }, 200_000);`;
  // This Raft runs only alone.
  const fuzzing = readExample("fuzz", "fuzzRaft").replace("keepGoing", "servers: [1], runs: 3, $&");
  const check = `import { assertCertified, fuzzRaft } from "lockstep-raft/check";
    import { alone } from "./alone.mjs";
    const answer = alone();
    test("checks", async () => { ${readExample("record", "assertCertified")} console.log("certified"); }, 200_000);
    ${fuzzing}`;
  writeFileSync(join(cwd, "server.mjs"), server.replaceAll("7101", String(port)));
  writeFileSync(join(cwd, "check.mjs"), check);
  writeFileSync(join(cwd, "all.test.mjs"), 'import "./server.mjs"; import "./check.mjs";');
}

/** Runs Node with the arguments of a test runner, in a new folder of a project with the package. */
export async function expectPassInRunner(cwd: string, args: readonly string[]): Promise<void> {
  await writeExamples(cwd);
  const { exitCode, stdout, stderr } = await runProgram(process.execPath, args, { cwd });
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout + stderr).toContain("3 passed");
}

const GLOBALS = "globalThis.test = (_, run) => run();";

/** A bundled server works. A bundled checker gives advice, and that advice works. */
export async function expectBundlesWork(cwd: string, format: "esm" | "cjs"): Promise<void> {
  await writeExamples(cwd);
  async function runBundle(file: string, external: string[] = []) {
    const outfile = join(cwd, format === "esm" ? "app.mjs" : "app.cjs");
    const files = { entryPoints: [join(cwd, file)], outfile, external, banner: { js: GLOBALS } };
    await build({ ...files, format, bundle: true, platform: "node", logLevel: "error" });
    return await runProgram(process.execPath, [outfile], { cwd });
  }

  expect(await runBundle("server.mjs")).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining("42"),
  });
  expect((await runBundle("check.mjs")).stderr).toContain("keep lockstep-raft external");
  expect(await runBundle("check.mjs", ["lockstep-raft"])).toMatchObject({
    exitCode: 0,
    stdout: "certified\n",
  });
}
