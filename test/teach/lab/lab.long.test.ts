/** The long cases of lab.costly.test.ts. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { LONG, labFolders } from "./folders.ts";

const { cwd, lab, folderWith } = labFolders();

describe("a folder of release b549071", LONG, () => {
  const OLD = join(import.meta.dirname, "b549071");
  cpSync(OLD, join(cwd, "old"), { recursive: true });

  test("passes its five stages", async () => {
    expect((await lab("test", "old")).stdout).toContain(
      "PASSED  elections, replication, restarts, figure-8, snapshots\n",
    );
  });

  test("has a file raft that passes them in a new skeleton too", async () => {
    const files = { "raft.py": readFileSync(join(OLD, "raft.py"), "utf8") };
    const { stdout } = await lab("test", await folderWith("python", files), "--runs", "1");
    expect(stdout).toContain("reads\n  ✗ the leader serves a read");
  });
});
