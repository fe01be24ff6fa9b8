/** The long cases of failures.test.ts. */
import { describe, expect, test } from "vitest";
import {
  APPLIES_LATE,
  DOES_NOT_APPLY,
  ERASES_TOO_MUCH,
  IGNORES_MATCH_INDEX,
  KEEPS_OLD_ROUND,
  MISSING_CHECKS,
  NEVER_COMMITS,
} from "./failures.edits.ts";
import { replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";
import { MISTAKES } from "./mistakes.ts";
import { UNSAFE } from "./unsafe.ts";

const { lab, folderWith, replay } = labFolders();
const raftWith = (part: string, replacement: string) => ({
  "raft.py": replaced(solution("raft.py"), part, replacement),
});
const ERASES = raftWith(...ERASES_TOO_MUCH);

describe.runIf(IS_HERE.python)("a failure", LONG, () => {
  test("of a snapshot's term has the skeleton's name for it", async () => {
    const { files = {} } = UNSAFE.find(({ property }) => property === "snapshotTerm") ?? {};
    const { stdout } = await lab("test", await folderWith("python", files), "--stage", "snapshots");
    expect(stdout).toMatch(
      /^FAILED .*snapshot_term must be the term of the last entry in the snapshot.*\(SnapshotHasItsTerm\)/m,
    );
    expect(stdout).not.toContain("This line");
  });

  test.each(MISSING_CHECKS)(
    "by an exception in %s names the rule, also in a grade",
    async (stage, part, rule) => {
      const settings = { "lab.json": JSON.stringify({ stages: [stage] }) };
      const folder = await folderWith("python", { ...raftWith(part, ""), ...settings });
      const { stdout } = await lab("test", folder);
      expect(stdout).toContain("IndexError");
      expect(stdout).toMatch(rule);
      const options = ["--one", "--json", "--runs", "1", "--settings", `${folder}/lab.json`];
      expect((await lab("grade", folder, ...options)).stdout).toMatch(rule);
    },
  );

  test("folds what repeats, and says what that is", async () => {
    const files = raftWith(...NEVER_COMMITS);
    const folder = await folderWith("python", files, "--no-hints");
    const { stdout } = await lab("test", folder, "--stage", "replication");
    expect(stdout).toContain("s2 accepts leaderCommit 1 again and again");
    expect(stdout).toMatch(/Moves 6 to 8 repeat 14 more times/);
    expect(stdout).not.toContain("Hint:");
  });

  test("reports that the same request is rejected again and again", async () => {
    const files = raftWith(...IGNORES_MATCH_INDEX);
    const { stdout } = await lab(
      "test",
      await folderWith("python", files),
      "--stage",
      "replication",
    );
    expect(stdout).toContain("s3 rejects the same AppendEntriesRequest of s2 again and again");
    expect(stdout).toMatch(/^ {3}1 {2}timeout s1/m);
    expect(stdout).toMatch(/^Hint: +See on_heartbeat_timeout.*chapter 6b[\s\S]*^It takes/m);
  });

  test.each([
    [
      /^FAILED .*s\d had committed \d+ entries when.*\(Read\w+\)[\s\S]*apply up to the read's index/m,
      {
        "raft.py": replaced(replaced(solution("raft.py"), ...DOES_NOT_APPLY), ...APPLIES_LATE),
      },
    ],
    [/answered a request of term 1 with term 2 and the old round/, raftWith(...KEEPS_OLD_ROUND)],
  ])("of a read says: %s", async (text, files) => {
    const { stdout } = await lab("test", await folderWith("python", files), "--stage", "reads");
    expect(stdout).toMatch(text);
  });

  test("names the late copy that has changed a session", async () => {
    const { files = {} } = MISTAKES.find(({ name }) => /in the log already/.test(name)) ?? {};
    const { stdout } = await lab("test", await folderWith("python", files), "--stage", "key-value");
    expect(stdout).toMatch(/has repeated the earlier request[\s\S]*with a lower number/);
  });

  test("says which move sent a late message, and has no fix with --no-hints", async () => {
    const folder = await folderWith("python", ERASES);
    const { stdout } = await lab("test", folder, "--stage", "replication", "--no-hints");
    expect(stdout).toMatch(/AppendEntriesRequest.*, sent in move [34]\n.*\n\nThe rule:/);
    for (const text of [stdout, (await replay(stdout)).stdout]) {
      expect(text).toContain("The rule:");
      expect(text).not.toContain("Instead:");
    }
  });

  test.each(MISTAKES.filter(({ name }) => /other number|earlier term/.test(name)))(
    "of clients is repeated by its command: $name",
    async ({ files, stage, property }) => {
      const { stdout } = await lab("test", await folderWith("python", files), "--stage", stage);
      const [verdict = "no verdict"] = /^FAILED .*/m.exec(stdout) ?? [];
      expect(verdict).toContain(property);
      expect((await replay(stdout)).stdout).toContain(verdict);
    },
  );
});
