/** A copy of the built clone, which a test may edit. */
import {
  cpSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished } from "vitest";
import { lockstepAgain, ROOT, runProgram } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const FOLDERS = [
  "bin",
  "src",
  "trace-check",
  "tools",
  "spec",
  "docs",
  "loggers",
  "adapters",
  "lab",
  "dist",
];

/** Copies the clone before the tests of a file, and removes the copy after them. */
export function useCopiedClone() {
  const folder = realpathSync(makeTemporaryFolder("lockstep clone-"));
  beforeAll(() => {
    const files = readdirSync(ROOT).filter((name) => /\.(json|md)$|^LICENSE$/.test(name));
    for (const name of [...FOLDERS, ...files]) {
      cpSync(join(ROOT, name), join(folder, name), { recursive: true });
    }
    symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"), "junction");
  });

  const locate = (path: string) => join(folder, path);
  const run = (env: object, ...args: string[]) =>
    runProgram(process.execPath, args, { cwd: folder, env: { ...process.env, ...env } });
  const node = (...args: string[]) => run({}, ...args);
  return {
    locate,
    node,
    /** Runs Node with further variables. */
    run,
    lockstep: (command: string) => node("bin/lockstep.mjs", ...command.split(" ")),
    /** For `model` after edits of the spec alone. It runs the built program, in a warm process. */
    lockstepAgain: (command: string) =>
      lockstepAgain(command.split(" "), {
        main: locate("dist/src/cli/main.js"),
        cwd: folder,
        env: { ...process.env, LOCKSTEP_BUILT: folder },
      }),
    /** Replaces a text until the test ends. The result undoes that earlier. */
    edit(path: string, find: string | RegExp, replacement: string): () => void {
      const before = readFileSync(locate(path), "utf8");
      expect(before).toMatch(find);
      writeFileSync(locate(path), before.replace(find, replacement));
      const undo = () => writeFileSync(locate(path), before);
      onTestFinished(undo);
      return undo;
    },
  };
}
