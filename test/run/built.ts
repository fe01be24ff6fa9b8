/**
 * Tests load the sources as they are built: Node runs modules of its own faster than those that Vite
 * makes of them. What no test loads so, as the page, comes from the source.
 */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Plugin } from "vitest/config";
import type { TestProject } from "vitest/node";
import { renew } from "../../src/support/renew.mjs";
import { PRODUCTS, type Product } from "../../tools/build/derived.mjs";
import { prepare, ROOT, say } from "../../tools/build/prepare.mjs";
import { describeEditedSpec, listChangedModules } from "./edited-spec.ts";

const SOURCE = /^(src|trace-check|tools)\/.*\.ts$/;

/** Takes a module from `dist` where it is there. */
export const built: Plugin = {
  name: "built",
  enforce: "pre",
  resolveId(source, importer) {
    if (importer === undefined || !source.startsWith(".")) return null;
    const file = relative(ROOT, resolve(dirname(importer), source)).replaceAll("\\", "/");
    if (!SOURCE.test(file)) return null;
    const module = join(ROOT, "dist", file.replace(/\.ts$/, ".js"));
    return existsSync(module) ? { id: module, external: true } : null;
  },
};

/** Before the tests: builds what is out of date, and gets z3 and TLC, so that no test downloads them. */
export default async function setUp(project: TestProject): Promise<void> {
  prepare();
  project.onTestsRerun(prepare);
  // The commands that the tests start inherit this, and do not look at the sources again.
  for (const product of Object.keys(PRODUCTS) as Product[]) renew(product);
  const unproved: typeof import("../../src/tla/engine/unproved.ts") = await import(
    pathToFileURL(join(ROOT, "dist", "src", "tla", "engine", "unproved.js")).href
  );
  const note = describeEditedSpec(listChangedModules(), unproved.IS_SPEC_PROVED);
  if (note !== null) say(note);
  const z3: typeof import("../../src/tla/setup/z3.ts") = await import(
    pathToFileURL(join(ROOT, "dist", "src", "tla", "setup", "z3.js")).href
  );
  const native = await z3.locateNativeZ3({ env: process.env, onProgress: say });
  if (native.program === undefined) say(`${native.why}\nz3 runs as WebAssembly, which is slower.`);
  process.env.LOCKSTEP_Z3 = native.program ?? z3.WEBASSEMBLY;
  await prepareTlc();
}

async function prepareTlc(): Promise<void> {
  const tlc: typeof import("../../src/tla/setup/tlc.ts") = await import(
    pathToFileURL(join(ROOT, "dist", "src", "tla", "setup", "tlc.js")).href
  );
  try {
    await tlc.locateJava();
  } catch (error) {
    say(`${(error as Error).message}\nThe quick tests that need Java are skipped.`);
    process.env.LOCKSTEP_TESTS_LACK_JAVA = "1";
    return;
  }
  await tlc.locateTlc({ onProgress: say });
}
