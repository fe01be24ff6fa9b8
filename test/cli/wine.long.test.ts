/**
 * The README's commands, with Node for Windows under Wine, in a path with a space and an accent.
 * With the folder of a JDK for Windows in LOCKSTEP_WINDOWS_JDK, they use TLC and run the proofs.
 *
 * Wine 8 cannot start TypeScript's compiler or esbuild, make the link that npx needs, or download.
 * So the build and the downloads happen outside, and `npm install` and `npm test` are not tried.
 */
import { copyFileSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findProgram } from "../../src/support/environment.ts";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { locateModelChecker } from "../../src/tla/model-check/check-model.ts";
import { fetchZ3, Z3_BUILDS, Z3_VERSION, type Z3Build } from "../../src/tla/setup/z3-wheel.ts";
import { readDocument } from "../docs/documents.ts";
import { installUnderWine, toWindowsPath } from "./wine.ts";

const JDK = process.env.LOCKSTEP_WINDOWS_JDK;
const OF_README = readDocument("README.md").match(/(?<=^(\$ )?)(npx lockstep|npm start)[^#\n]*/gm);
const OTHERS = [
  "npx lockstep lab new python my-raft",
  "npx lockstep cluster --seconds 3",
  "npx lockstep fuzz --whole-servers --runs 1",
  "npx lockstep check - <docs\\examples\\votes-twice.ndjson",
  "npx lockstep adapter javascript --out adapter.mjs",
  'node dist/lockstep.mjs fuzz --exec "node adapter.mjs" --servers 1 --runs 2',
];

/** The exit code and the output of a command. */
function predict(command: string): readonly [number, RegExp] {
  if (command.includes("votes-twice")) return [1, /^FAILED.*VoteIsFree/s];
  if (command.includes(" model ")) return JDK ? [0, /ElectionSafety/] : [3, /winget install/];
  if (command === "npm start") return [0, JDK ? /✓ the code's proof/ : /✓ checked, compiled/];
  return [0, / (fuzz|cluster)\b/.test(command) ? /PASSED/ : /\w/];
}

describe.skipIf(findProgram("wine") === undefined)("under Wine", { timeout: 1_000_000 }, () => {
  let scratch: ReturnType<typeof makeScratchFolder>;
  let wine: ReturnType<typeof installUnderWine>;

  beforeAll(async () => {
    scratch = makeScratchFolder("lockstep-wine-");
    wine = installUnderWine(scratch.folder);
    mkdirSync(wine.cache);
    const { jar } = await locateModelChecker(process.env);
    copyFileSync(jar, join(wine.cache, basename(jar)));
    const z3 = join(wine.cache, `z3-${Z3_VERSION}-win32-x64.exe`);
    expect(await fetchZ3(Z3_BUILDS["win32-x64"] as Z3Build, z3, process.env, () => {})).toBeNull();
  }, 1_000_000);

  afterAll(async () => {
    wine?.stop();
    await scratch.remove();
  });

  test("the README has commands", () => expect(OF_README?.length).toBeGreaterThan(4));

  test.each([...(OF_README ?? []), ...OTHERS].map((line) => line.trim()))("%s", (command) => {
    const line = command.replace("npx lockstep", "node dist/src/cli/main.js");
    const { status, output } = wine.run(line, JDK ? { JAVA_HOME: toWindowsPath(JDK) } : {});
    const [code, printed] = predict(command);
    expect([status, output]).toEqual([code, expect.stringMatching(printed)]);
  });

  test("z3 runs with the DLLs of its wheel, and not without them", () => {
    // Wine has its own C++ runtime, which a fresh Windows lacks.
    const fresh = { WINEDLLOVERRIDES: "msvcp140,vcruntime140,vcruntime140_1=n" };
    const examine = () => wine.run("node dist/src/cli/main.js doctor", fresh).output;
    expect(examine()).toMatch(/✓ z3 (?!.*WebAssembly).*win32-x64\.exe/);
    for (const name of readdirSync(wine.cache))
      if (name.endsWith(".dll")) rmSync(join(wine.cache, name));
    expect(examine().replace(/\s+/g, " ")).toMatch(/z3.*does not run on this machine/);
  });
});
