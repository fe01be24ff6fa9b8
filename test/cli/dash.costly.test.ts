/** `-` is a standard stream, and never a new file. */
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
  ['lockstep check "$2" --certificate c >out; cat "$2" | lockstep verify - c', 0, /steps of Safe/],
  ["lockstep lab new python a >out; lockstep lab test a --report junit", 1, /^<\?xml.*>\n$/s],
  ["lockstep adapter python --out -", 0, /^"""/],
  ['lockstep check "$2" --certificate -', 2, /--certificate needs a path/],
  ["lockstep fuzz --out=-", 2, /--out needs a path/],
  ["lockstep replay a.schedule.json", 2, /lockstep fuzz --replay a\.schedule\.json/],
])("%s", (line, code, printed) =>
  withScratchFolder("lockstep-test-", async (cwd) => {
    const args = ["-c", line.replaceAll("lockstep", '"$0" "$1"'), process.execPath, MAIN];
    const { exitCode, stdout, stderr } = await runProgram("sh", [...args, TRACE, STEPS], { cwd });
    expect([exitCode, stdout || stderr]).toEqual([code, expect.stringMatching(printed)]);
    expect(readdirSync(cwd)).not.toContain("-");
  }),
);
