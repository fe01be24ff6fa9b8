/** The long cases of autograder.test.ts. */
import { execFileSync, spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { runProgram } from "../../cli/program.ts";
import { KILLS_GRADER } from "./autograder.edits.ts";
import { replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";

const { cwd, lab } = labFolders();
writeFileSync(
  join(cwd, "two.json"),
  '{"stages":["elections","restarts"],"points":{"elections":20}}',
);
const CAN_RUN =
  process.platform === "linux" && IS_HERE.python && spawnSync("unzip", ["-v"]).status === 0;

let count = 0;

/** Lays the folders out as Gradescope does, with the packages that setup.sh would install. */
async function graded(raft: string, user = userInfo().username) {
  const root = join(cwd, `autograder-${++count}`);
  const skeleton = join(root, "tools/skeletons/typescript");
  for (const folder of [skeleton, join(root, "submission")]) mkdirSync(folder, { recursive: true });
  symlinkSync(join(packageFolder(), "node_modules"), join(skeleton, "node_modules"));
  await lab(
    "autograder",
    "--out",
    "b.zip",
    "--settings",
    "two.json",
    "--runs",
    "1",
    "--timeout",
    "30",
  );
  execFileSync("unzip", [join(cwd, "b.zip"), "-d", join(root, "source")]);
  cpSync(join(root, "source/run_autograder"), join(root, "run_autograder"));
  writeFileSync(join(root, "submission/raft.py"), raft);
  const env = {
    ...process.env,
    LOCKSTEP_ROOT: root,
    LOCKSTEP_TOOLS: join(root, "tools"),
    LOCKSTEP_USER: user,
    SECRET: "of the course",
    // A grader that is killed leaves its temporary folders.
    TMPDIR: cwd,
  };
  const { exitCode } = await runProgram(join(root, "run_autograder"), [], { cwd: root, env });
  const file = join(root, "results/results.json");
  const results = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : null;
  return { exitCode, results, mode: statSync(root).mode & 0o777 };
}

describe.runIf(CAN_RUN)("run_autograder", LONG, () => {
  test("gives a solution its points, and hides the folders and the variables", async () => {
    const raft = `import os\nassert "SECRET" not in os.environ\n${solution("raft.py")}`;
    expect(await graded(raft)).toMatchObject({ exitCode: 0, results: { score: 30 }, mode: 0o700 });
  });

  test("keeps the points of the finished tests if the grader is killed", async () => {
    const raft = replaced(solution("raft.py"), ...KILLS_GRADER);
    expect(await graded(raft)).toMatchObject({
      exitCode: 0,
      results: { score: 20, output: expect.stringContaining("did not reach its end") },
    });
  });

  test("gives no grade if the machine is at fault", async () => {
    expect(await graded("", "no-such-user")).toMatchObject({ exitCode: 2, results: null });
  });
});
