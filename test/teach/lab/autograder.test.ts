/** The autograder in Gradescope's layout of folders. Without root, its user is our own. */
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
import { entriesOfZip } from "../../../src/support/zip.ts";
import { runProgram } from "../../cli/program.ts";
import { nightly } from "../../nightly.ts";
import { replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";

const { cwd, lab } = labFolders();
writeFileSync(
  join(cwd, "two.json"),
  '{"stages":["elections","restarts"],"points":{"elections":20},"edition":3}',
);
const CAN_RUN =
  process.platform === "linux" && IS_HERE.python && spawnSync("unzip", ["-v"]).status === 0;

test("the archive has the course's settings, and the command says what to set", async () => {
  const options = ["--settings", "two.json", "--seed", "4711", "--minutes", "20", "--no-hints"];
  const { stdout } = await lab("autograder", "--out", "a.zip", ...options);
  expect(stdout).toMatch(/Autograder points +30\n[\s\S]*Timeout +20 minutes\n/);
  const entries = entriesOfZip(readFileSync(join(cwd, "a.zip")));
  const files = Object.fromEntries(entries.map(({ path, read }) => [path, `${read()}`]));
  for (const name of ["setup.sh", "run_autograder", "lockstep.mjs"])
    expect(files[name]?.slice(0, 2)).toBe("#!");
  expect(files["settings.sh"]).toMatch(/seconds=1170\noptions=\(--seed 4711 .* 390\)/);
  expect(JSON.parse(files["lab.json"] ?? "")).toMatchObject({ hints: false, edition: 3 });
});

test.each([
  [null, 3, false],
  ["{}", 2, true],
  ['{"edition":2}', 2, false],
])("the settings %s give edition %i", async (text, edition, warns) => {
  writeFileSync(join(cwd, "edition.json"), text ?? "");
  const options = text === null ? [] : ["--settings", "edition.json"];
  const { stderr } = await lab("autograder", "--out", "e.zip", ...options);
  const entries = entriesOfZip(readFileSync(join(cwd, "e.zip")));
  const settings = entries.find(({ path }) => path === "lab.json")?.read();
  expect(JSON.parse(`${settings}`).edition).toBe(edition);
  expect(stderr.includes("names no edition")).toBe(warns);
});

test.each([
  [[], "Name a zip archive"],
  [["--out", "a.zip", "--minutes", "41"], "--minutes"],
  [["--out", "a.zip", "--settings", "none.json"], "does not exist"],
])("lab autograder %j is an error", async (args, message) => {
  expect(await lab("autograder", ...args)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});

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
  nightly("gives a solution its points, and hides the folders and the variables", async () => {
    const raft = `import os\nassert "SECRET" not in os.environ\n${solution("raft.py")}`;
    expect(await graded(raft)).toMatchObject({ exitCode: 0, results: { score: 30 }, mode: 0o700 });
  });

  nightly("keeps the points of the finished tests if the grader is killed", async () => {
    // The first restart ends the grader, as a limit of memory would. So the test waits for no clock.
    const kill = `def on_restart(self, disk):
        import os
        pid = os.getpid()
        while b"lockstep.mjs" not in open(f"/proc/{pid}/cmdline", "rb").read():
            pid = int(open(f"/proc/{pid}/stat").read().rpartition(")")[2].split()[1])
        os.kill(pid, 9)`;
    const raft = replaced(solution("raft.py"), "def on_restart(self, disk):", kill);
    expect(await graded(raft)).toMatchObject({
      exitCode: 0,
      results: { score: 20, output: expect.stringContaining("did not reach its end") },
    });
  });

  nightly("gives no grade if the machine is at fault", async () => {
    expect(await graded("", "no-such-user")).toMatchObject({ exitCode: 2, results: null });
  });
});

test("the setting visibility reaches results.json through the archive", async () => {
  const visibility = "after_due_date";
  const run = (...args: string[]) => lab(...args, "--settings", "hide.json");
  writeFileSync(join(cwd, "hide.json"), '{"visibility":"later"}');
  expect((await run("autograder", "--out", "hide.zip")).stderr).toContain(visibility);
  writeFileSync(join(cwd, "hide.json"), JSON.stringify({ visibility }));
  await run("autograder", "--out", "hide.zip");
  const entries = entriesOfZip(readFileSync(join(cwd, "hide.zip")));
  writeFileSync(
    join(cwd, "hide.json"),
    `${entries.find(({ path }) => path === "lab.json")?.read()}`,
  );
  mkdirSync(join(cwd, "nothing"));
  await run("grade", "nothing", "--one", "--out", "hidden");
  expect(readFileSync(join(cwd, "hidden/results.json"), "utf8")).toContain(visibility);
});
