/** A code cache may only save time. Each test runs a small bundle in new processes. */
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ROOT, runProgram } from "../cli/program.ts";

const LOADER = pathToFileURL(join(ROOT, "dist/src/support/cached-script.js"));

/** Prints the bundle's word, and whether V8 has taken a cache. */
const PROGRAM = `import vm from "node:vm";
  import { requireCached } from "${LOADER}";
  let isCached;
  vm.Script = class extends vm.Script {
    constructor(...args) {
      super(...args);
      isCached = this.cachedDataRejected === false;
    }
  };
  const word = requireCached(new URL("./bundle.cjs", import.meta.url)).run();
  console.log(word, isCached ? "cached" : "compiled");`;

let folder = "";
const writeBundle = (body: string) =>
  writeFileSync(join(folder, "bundle.cjs"), `module.exports.run = () => { ${body} };`);
const listCaches = () =>
  readdirSync(folder).flatMap((name) => (name.startsWith(".") ? join(folder, name) : []));

async function run(...flags: string[]): Promise<string> {
  const result = await runProgram(process.execPath, [...flags, join(folder, "program.mjs")]);
  expect(result).toMatchObject({ exitCode: 0, stderr: "" });
  return result.stdout.trim();
}

/** Runs the bundle for the first time. */
async function makeCache(): Promise<string> {
  expect(await run()).toBe("one compiled");
  expect(listCaches()).toHaveLength(1);
  return listCaches()[0] as string;
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "lockstep-cache-"));
  writeFileSync(join(folder, "program.mjs"), PROGRAM);
  writeBundle('return "one"');
});
afterEach(() => rmSync(folder, { recursive: true }));

test("the second start uses the cache, and does not write it again", async () => {
  const cache = await makeCache();
  const { ino, mtimeMs } = statSync(cache);
  expect(await run()).toBe("one cached");
  expect(statSync(cache)).toMatchObject({ ino, mtimeMs });
});

test("an edited bundle of the same length does not run its old code", async () => {
  await makeCache();
  writeBundle('return "two"');
  expect(await run()).toBe("two compiled");
  expect(await run()).toBe("two cached");
});

test.each([
  ["empty", () => Buffer.alloc(0)],
  ["damaged", (bytes: Buffer) => bytes.fill(7, 100)],
])("a cache that is %s is not used", async (_, damage) => {
  const cache = await makeCache();
  writeFileSync(cache, damage(readFileSync(cache)));
  expect(await run()).toBe("one compiled");
});

test("other flags of V8 get a cache of their own", async () => {
  await makeCache();
  expect(await run("--no-opt")).toBe("one compiled");
  expect(await run()).toBe("one cached");
});

test("a run that changes a flag leaves a cache that the next one can use", async () => {
  writeBundle('require("node:v8").setFlagsFromString("--no-opt"); return "one"');
  await makeCache();
  expect(await run()).toBe("one cached");
});

test("processes that start together leave one whole cache", async () => {
  await Promise.all([run(), run(), run()]);
  expect(listCaches()).toHaveLength(1);
  expect(await run()).toBe("one cached");
});

test("a cache that cannot be written is no error, and leaves no file", async () => {
  const cache = await makeCache();
  rmSync(cache);
  mkdirSync(cache);
  expect(await run()).toBe("one compiled");
  expect(listCaches()).toEqual([cache]);
});

test.skipIf(process.platform === "win32")("a cache that others can write is not used", async () => {
  chmodSync(await makeCache(), 0o666);
  expect(await run()).toBe("one compiled");
});

// Only root can give a file away.
test.runIf(process.geteuid?.() === 0)("only the bundle's owner makes its cache", async () => {
  const cache = await makeCache();
  chownSync(join(folder, "bundle.cjs"), 1234, 1234);
  expect(await run()).toBe("one compiled");
  rmSync(cache);
  await run();
  expect(listCaches()).toEqual([]);
});
