/** `-` is a standard stream, where one can be meant. Otherwise it is a path. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { MAIN, ROOT, runProgram } from "./program.ts";

const TRACE = join(ROOT, "docs", "examples", "one-write.ndjson");
const STEPS = join(ROOT, "spec", "examples", "election.ndjson");

test.each([
  ['cat "$3" | lockstep replay -', 0, /PASSED.* 1 trace/],
  ['cat "$2" | lockstep explore - --out a.html && grep -q stdin a.html', 0, /a\.html/],
  [
    'lockstep check "$2" --certificate c >out; cat "$2" | lockstep verify - c',
    0,
    / stdin: 19 steps/,
  ],
  ["lockstep lab new python a >out; lockstep lab test a --report junit", 1, /^<\?xml.*>\n$/s],
  ["lockstep adapter python --out -", 0, /^"""/],
  ["lockstep replay a.schedule.json", 2, /lockstep fuzz --replay a\.schedule\.json/],
])("%s", (line, code, printed) =>
  withScratchFolder("lockstep-test-", async (cwd) => {
    const args = ["-c", line.replaceAll("lockstep", '"$0" "$1"'), process.execPath, MAIN];
    const { exitCode, stdout, stderr } = await runProgram("sh", [...args, TRACE, STEPS], { cwd });
    expect([exitCode, stdout || stderr]).toEqual([code, expect.stringMatching(printed)]);
    expect(readdirSync(cwd)).not.toContain("-");
  }),
);

test.each([
  ['lockstep check "$2" --certificate - 2>&1', 0, /warning: --certificate.*PASSED/s],
  [
    'lockstep check "$2" --json --report junit=- 2>&1; cat ./-',
    0,
    /warning: --report.*"passed".*<\?xml/s,
  ],
  ['cp "$3" ./-; lockstep check - && lockstep replay -', 0, /PASSED.*PASSED/s],
  ['cp "$3" ./-; true | lockstep check - 2>&1', 2, /stdin/],
])("with a file named -: %s", (line, code, printed) =>
  withScratchFolder("lockstep-test-", async (cwd) => {
    const args = ["-c", line.replaceAll("lockstep", '"$0" "$1"'), process.execPath, MAIN];
    const { exitCode, stdout } = await runProgram("sh", [...args, TRACE, STEPS], { cwd });
    expect([exitCode, stdout]).toEqual([code, expect.stringMatching(printed)]);
    expect(readdirSync(cwd)).toContain("-");
  }),
);
