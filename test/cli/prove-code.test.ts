import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { hasJava } from "../support/java.ts";
import { lockstepAgain } from "./program.ts";

test.runIf(hasJava).each([
  ["a folder", (path: string) => mkdirSync(path)],
  ["a link to nothing", (path: string) => symlinkSync("missing", path)],
])(
  "prove Code reports an error for a core in which %s is named like a source",
  async (_kind, make) => {
    const { folder, remove } = makeScratchFolder("lockstep-core-");
    onTestFinished(remove);
    writeFileSync(join(folder, "server.ts"), "");
    make(join(folder, "old.ts"));
    const { exitCode, stderr } = await lockstepAgain(["prove", "Code", "--core", folder]);
    expect(stderr).toContain("old.ts is not a file");
    expect(exitCode).toBe(2);
  },
);
