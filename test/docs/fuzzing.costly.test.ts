/** The pages about the fuzzer show what it prints for docs/examples/raft.mjs. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { consoleBlocks, firstNotPrinted, isAlike, ROOT, readDocument } from "./documents.ts";

const cwd = makeTemporaryFolder();
symlinkSync(join(ROOT, "docs"), join(cwd, "docs"));

/** A report begins its commands with `npx` if npx has started the program. */
const env = { ...process.env, NO_COLOR: "1", npm_command: "exec", LOCKSTEP_COLUMNS: "100" };

describe.each(["docs/fuzz.md", "docs/simulator.md", "docs/ci.md"])("%s", (page) => {
  test.each(consoleBlocks(readDocument(page)))("$command", async ({ command, output }) => {
    const words = [...command.matchAll(/"(.+?)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
    const { stdout } = await lockstepAgain(words.slice(2), { cwd, env });
    expect(firstNotPrinted(output, stdout.trim().split("\n"), isAlike), stdout).toBeNull();
  });
});
