/** Tests load the sources. The programs that they start are built, because those start faster. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import type { TestProject } from "vitest/node";
import { prepare, ROOT, say } from "../../tools/build/prepare.ts";
import { describeEditedSpec, listChangedModules } from "./edited-spec.ts";

/** Node keeps each module here without its types, for the workers and for what they start. */
const CODE_CACHE = `${ROOT}/.lockstep/code-of-tests`;

/** The cache also gets the modules of temporary folders, which nobody loads again. */
const MAX_CACHED_MODULES = 20_000;

/** Before the tests: builds what is out of date, and gets z3 and TLC, so that no test downloads them. */
export default async function setUp(project: TestProject): Promise<void> {
  prepare();
  project.onTestsRerun(() => prepare());
  // The commands that the tests start inherit this, and do not look at the sources again.
  process.env.LOCKSTEP_BUILT = ROOT;
  const cached = existsSync(CODE_CACHE) ? readdirSync(CODE_CACHE, { recursive: true }) : [];
  if (cached.length > MAX_CACHED_MODULES) rmSync(CODE_CACHE, { recursive: true, force: true });
  process.env.NODE_COMPILE_CACHE = CODE_CACHE;

  // These modules need the compiled spec, which may be new.
  const { IS_SPEC_PROVED } = await import("../../src/tla/engine/unproved.ts");
  const note = describeEditedSpec(listChangedModules(), IS_SPEC_PROVED);
  if (note !== null) say(note);
  const z3 = await import("../../src/tla/setup/z3.ts");
  const native = await z3.locateNativeZ3({ env: process.env, onProgress: say });
  if (native.program === undefined) say(`${native.why}\nz3 runs as WebAssembly, which is slower.`);
  process.env.LOCKSTEP_Z3 = native.program ?? z3.WEBASSEMBLY;
  await prepareTlc();
}

async function prepareTlc(): Promise<void> {
  const tlc = await import("../../src/tla/setup/tlc.ts");
  try {
    await tlc.locateJava();
  } catch (error) {
    say(`${(error as Error).message}\nThe quick tests that need Java are skipped.`);
    process.env.LOCKSTEP_TESTS_LACK_JAVA = "1";
    return;
  }
  await tlc.locateTlc({ onProgress: say });
}
