/** `lab test` gives one report, however many cores it uses. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { STAGES } from "../../../src/teach/lab/stages.ts";
import { sample } from "../../sample.ts";
import { type Files, firstFailure, replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";
import { MISTAKES } from "./mistakes.ts";

const { cwd, lab, folderWith } = labFolders();

/** One thread with several lanes, and workers. */
const CORES = sample(["2", "3"], (cores) => cores === "3");

async function folderOf(files: Files, stages = ["elections", "replication"]): Promise<string> {
  const folder = await folderWith("python", files);
  writeFileSync(join(cwd, folder, "lab.json"), JSON.stringify({ stages }));
  return folder;
}

const testWith = (folder: string, cores: string, ...more: string[]) =>
  lab("test", folder, "--runs", "1", "--workers", cores, ...more);

describe.runIf(IS_HERE.python)("the stages side by side", LONG, () => {
  test("report the failure of the earliest stage, as one core does", async () => {
    const raft = replaced(
      solution("raft.py"),
      "    def on_client_command(self, command",
      "    def on_client_command(self, command):\n        pass\n\n    def unused(self, command",
    );
    const folder = await folderOf({ "raft.py": raft }, ["elections", "replication", "snapshots"]);

    const alone = await testWith(folder, "1");

    expect(alone).toMatchObject({ exitCode: 1, stdout: expect.stringContaining("replication") });
    for (const cores of CORES) expect(await testWith(folder, cores)).toEqual(alone);
  });

  test("check many moves at once, and still find the first run that is safe only by luck", async () => {
    const files = MISTAKES.find(({ property }) => property === "SnapshotIsNews")?.files ?? {};
    const stages = STAGES.filter(({ name }) => name === "snapshots");
    const traces: string[] = [];
    const onFailure = ({ trace }: { trace: string }) => void traces.push(trace);

    for (const isTrial of [false, true]) {
      const failure = await firstFailure(files, {
        stages,
        hasScenarios: false,
        isTrial,
        onFailure,
      });
      expect(failure?.property).toBe("SnapshotIsNews");
    }

    expect(traces[1]).toBe(traces[0]);
  });

  test.each(CORES)(
    "keep a second vote that a second try does not show, on %s cores",
    async (cores) => {
      const once = `is_up_to_date and (self.voted_for in (None, sender) or is_first_time())`;
      const raft = `${replaced(solution("raft.py"), "self.voted_for in (None, sender) and is_up_to_date", once)}
def is_first_time():
    try:
        return open(${JSON.stringify(join(cwd, `voted-${cores}`))}, "x").close() is None
    except FileExistsError:
        return False
`;

      const { exitCode, stdout } = await testWith(await folderOf({ "raft.py": raft }), cores);

      expect(exitCode, stdout).toBe(1);
      expect(stdout).toMatch(/A\s+second\s+try\s+of\s+this\s+test\s+has\s+passed/);
    },
  );

  test.runIf(process.platform !== "win32")(
    "do not accuse code that hangs only beside another stage",
    async () => {
      const sharing = `${solution("raft.py")}
import fcntl, os, time
is_met = ${JSON.stringify(join(cwd, "hangs"))}
held = open(is_met + ".lock", "w")
plain = Raft.on_election_timeout
def on_election_timeout(self):
    if os.path.exists(is_met):
        return plain(self)
    try:
        fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        open(is_met, "w").close()
        time.sleep(3600)
    # The holder waits for the other stage, so that the two certainly overlap.
    while not os.path.exists(is_met):
        time.sleep(0.01)
    plain(self)
Raft.on_election_timeout = on_election_timeout
`;
      const folder = await folderOf({ "raft.py": sharing });

      const { exitCode, stdout, stderr } = await testWith(folder, "2");

      expect(exitCode, stdout + stderr).toBe(0);
      expect(stderr).toContain("and then passed alone");
      expect(stdout).toBe((await testWith(folder, "1")).stdout);
    },
  );
});
