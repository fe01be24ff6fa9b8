/** Programs that a user of an earlier release could have written. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";

const FOLDER = "test/surface/uses";
const TSC =
  "node_modules/typescript/bin/tsc --noEmit --strict --skipLibCheck --module nodenext --types node";

/** Each file, and the differences from a release that it covers. */
export const USES = readdirSync(FOLDER).map((file) => {
  const lines = readFileSync(join(FOLDER, file), "utf8").matchAll(/^\/\/ Covers (\S+): (.+)/gm);
  return { file, covers: [...lines].map(([, version, subject]) => ({ version, subject })) };
});

/** Compiles or runs a use, in a project that has installed this built clone. */
export function expectToWork(file: string, clone: string): Promise<void> {
  return withScratchFolder("lockstep-use-", async (cwd) => {
    const link = (target: string, name: string) =>
      symlinkSync(resolve(target), join(cwd, "node_modules", name), "junction");
    mkdirSync(join(cwd, "node_modules"));
    link(clone, "lockstep-raft");
    for (const name of ["@types", "ajv", "typescript"]) link(join("node_modules", name), name);
    cpSync(join(FOLDER, file), join(cwd, file));

    const words = file.endsWith(".mts") ? [...TSC.split(" "), file] : [file];
    const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd });
    expect(status, `${file}: ${stdout}${stderr}`).toBe(0);
  });
}
