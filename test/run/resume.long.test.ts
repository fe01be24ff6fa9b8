/** `npm run test:long -- --resume`, on a project of three small files. */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { ROOT } from "../cli/program.ts";

const writeTest = (name: string, body: string) => `import * as fs from "node:fs";
  fs.appendFileSync("ran", "${name}");
  test("${name}", async (context) => { ${body} });`;

const FILES = {
  ".gitignore": "ran\n.lockstep\nnode_modules\n",
  "vitest.config.mjs": "export default { test: { globals: true, maxWorkers: 1 } };",
  "README.md": "old",
  "a.seeds.json": "{}",
  "a.test.ts": writeTest("a", 'fs.readFileSync("a.seeds.json");'),
  "b.test.ts": writeTest("b", 'fs.readFileSync("README.md");'),
  "c.test.ts": writeTest("c", "throw new Error();"),
};

const UNHANDLED = "Promise.reject(new Error()); await new Promise(setImmediate);";

test("only the files that have not passed on this code run again", () =>
  withScratchFolder("lockstep-resume-", async (cwd) => {
    execFileSync("git", ["init", "-q"], { cwd });
    const resumeAfter = (edits: Record<string, string>) => {
      for (const [name, text] of Object.entries({ ...edits, ran: "" }))
        writeFileSync(join(cwd, name), text);
      const command = [join(ROOT, "test/run/long-main.ts"), "--resume", "--reporter=dot"];
      const { status, stdout } = spawnSync(process.execPath, command, { cwd, encoding: "utf8" });
      const ran = [...readFileSync(join(cwd, "ran"), "utf8")].sort().join("");
      return `ran ${ran}, exit ${status}: ${stdout.trimEnd().split("\n").at(-1)}`;
    };
    const editTest = (body: string) => resumeAfter({ "c.test.ts": writeTest("c", body) });

    expect(resumeAfter(FILES)).toBe("ran abc, exit 1: 2 of 3 files passed");
    expect(resumeAfter({})).toBe("ran c, exit 1: 2 of 3 files passed");
    expect(editTest("context.skip();")).toBe("ran c, exit 0: 2 of 3 files passed");
    expect(editTest(UNHANDLED)).toBe("ran c, exit 1: 2 of 3 files passed");
    expect(editTest("")).toBe("ran c, exit 0: 3 of 3 files passed");
    expect(resumeAfter({})).toBe("ran , exit 0: 3 of 3 files passed");
    expect(resumeAfter({ "README.md": "new" })).toBe("ran b, exit 0: 3 of 3 files passed");
    expect(resumeAfter({ "a.seeds.json": "[]" })).toBe("ran a, exit 0: 3 of 3 files passed");
    expect(resumeAfter({ "code.ts": "" })).toBe("ran abc, exit 0: 3 of 3 files passed");
  }));
