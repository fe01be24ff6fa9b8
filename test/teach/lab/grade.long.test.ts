/** The long cases of grade.test.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { solution } from "./first-failure.ts";
import { IS_HERE, LONG } from "./folders.ts";
import { atTimeout, cwd, graded, lab, read, write } from "./grade.setup.ts";

describe.runIf(IS_HERE.python)("lab grade", LONG, () => {
  test("finds a solution by any case, at any usual depth, and in its own encoding", async () => {
    const raft = solution("raft.py");
    const empty = readFileSync(join(packageFolder(), "lab/python/raft.py"), "utf8");
    write({
      "found/case/Raft.py": raft,
      "found/deep/a/b/c/d/raft.py": raft,
      "found/below/raft.py": empty,
      "found/below/final/raft.py": raft,
      "found/two/raft.py": `${empty}# begun`,
      "found/two/final/raft.py": raft,
      "found/latin/raft.py": "",
      "found/helper/raft.py": `import util\n${raft}`,
      "found/helper/util.py": "",
    });
    const latin = `# -*- coding: latin-1 -*-\ngröße = 1\n${raft}`;
    writeFileSync(join(cwd, "found/latin/raft.py"), latin, "latin1");
    expect(await graded("found")).toEqual({
      case: "22 ",
      deep: "22 ",
      below: "22 ",
      latin: "22 ",
      two: expect.stringMatching(/^0 There are several solutions: raft.py, final.raft.py/),
      helper: expect.stringMatching(/^0 .*ModuleNotFoundError.*\nOnly .* and not util.py/),
    });
  });

  test("finds a service by any case, and names a missing one", async () => {
    write({
      "service.json": '{"stages":["key-value"]}',
      "services/case/raft.py": solution("raft.py"),
      "services/case/Service.py": solution("service.py"),
      "services/none/raft.py": solution("raft.py"),
    });
    const { stdout } = await lab("grade", "services", "--settings", "service.json", "--runs", "1");
    expect(stdout).toContain("10 of 10  case\n");
    expect(stdout).toContain("none  There is no service.py beside raft.py.");
  });

  test("gives the untouched skeleton no points", async () => {
    await lab("new", "python", "untouched");
    expect((await lab("grade", "untouched", "--one")).stdout).toMatch(/^ +0 of 70/);
  });

  test("tells a program that ends from one that hangs, and from one that never starts", async () => {
    // This child leaves the process group and keeps the pipes. It ends when they are closed.
    const child = "import select; p = select.poll(); p.register(1, 0); p.poll(20000)";
    write({
      "ends/escapes/raft.py": `import os, subprocess, sys\n${atTimeout(
        `subprocess.Popen([sys.executable, "-c", "${child}"], start_new_session=True); os._exit(7)`,
      )}`,
      "ends/sleeps/raft.py": "__import__('time').sleep(1000)",
    });
    expect(await graded("ends", "--timeout", "3")).toEqual({
      escapes: expect.stringMatching(/^0 NeverExits: .* exit code 7/),
      sleeps: expect.stringMatching(/^0 .* within 18 s. Look for code outside the handlers/),
    });
  });

  test("ends a handler that hangs, and a stage that is slow", async () => {
    write({
      "slow/hangs/raft.py": atTimeout("while True: pass"),
      "slow/sleeps/raft.py": atTimeout("__import__('time').sleep(1)"),
    });
    expect(await graded("slow", "--stage-timeout", "2")).toEqual({
      hangs: expect.stringMatching(/^0 NeverHangs: .* no answer/),
      sleeps: expect.stringMatching(/NeverHangs: .* took more than 2 s/),
    });
  });

  test("grades each language, and writes the file for Gradescope with --one", async () => {
    for (const file of ["raft.py", "raft.ts", ...(IS_HERE.go ? ["raft.go"] : [])]) {
      write({ [`${file}/${file}`]: solution(file) });
      const options = ["--one", "--out", "results", "--packages", packageFolder()];
      expect(await graded(file, ...options)).toEqual({ [file]: "22 " });
      expect(JSON.parse(read("results/results.json")).score).toBe(22);
    }
  });
});
