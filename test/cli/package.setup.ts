/** What package.costly.test.ts and its long cases share. */
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { beforeAll, expect } from "vitest";
import { isLong } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, type ProgramResult, ROOT, runProgram } from "./program.ts";

export const folder = makeTemporaryFolder();
export let elsewhere: string;
/** The package, in `elsewhere`. */
export let installed: string;

beforeAll(async () => {
  elsewhere = join(folder, "elsewhere");
  installed = join(elsewhere, "node_modules", "lockstep-raft");
  mkdirSync(elsewhere);
  writeFileSync(
    join(elsewhere, "package.json"),
    '{ "name": "elsewhere", "private": true, "type": "module" }\n',
  );
  // Without scripts: what `npm test` has built is what gets packed.
  await npm(["pack", "--ignore-scripts", "--pack-destination", folder], ROOT);
  const [name = ""] = readdirSync(folder).filter((each) => each.endsWith(".tgz"));
  const tarball = join(folder, name);
  if (isLong) await npm(["install", "--prefer-offline", "--no-audit", "--no-fund", tarball]);
  else await unpack(tarball);
});

/** Unpacks a package as `npm install` would, but faster. */
async function unpack(tarball: string): Promise<void> {
  const modules = join(elsewhere, "node_modules");
  mkdirSync(join(modules, ".bin"), { recursive: true });
  const { exitCode, stderr } = await runProgram("tar", ["-xzf", tarball, "-C", modules]);
  expect(exitCode, stderr).toBe(0);
  renameSync(join(modules, "package"), installed);
  const { bin, dependencies } = JSON.parse(readFileSync(join(installed, "package.json"), "utf8"));
  for (const [name, program] of Object.entries<string>(bin)) {
    chmodSync(join(installed, program), 0o755);
    symlinkSync(join("..", "lockstep-raft", program), join(modules, ".bin", name));
  }
  for (const name of Object.keys(dependencies)) {
    symlinkSync(join(ROOT, "node_modules", name), join(modules, name));
  }
}

async function npm(args: readonly string[], cwd = elsewhere): Promise<void> {
  const { exitCode, stderr } = await runProgram("npm", args, { cwd });
  expect(exitCode, stderr).toBe(0);
}

/** The program that npx runs, without the second that npx takes. */
export function lockstep(...args: string[]): Promise<ProgramResult> {
  const main = join(installed, "dist", "src", "cli", "main.js");
  return lockstepAgain(args, { main, cwd: elsewhere });
}
