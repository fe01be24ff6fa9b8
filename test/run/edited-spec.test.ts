import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { describeEditedSpec, listChangedModules } from "./edited-spec.ts";

test("an edit of the protocol is named before the tests, also once it is proved", async () => {
  await withScratchFolder("lockstep-test-", async (root) => {
    const git = (words: string) => execFileSync("git", words.split(" "), { cwd: root });
    const write = (text: string) => {
      for (const name of ["Raft", "MCFirst"]) writeFileSync(join(root, `spec/${name}.tla`), text);
    };
    mkdirSync(join(root, "spec"));
    write("old");
    git("init -q");
    git("add .");
    git("-c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -qm old");
    expect(describeEditedSpec(listChangedModules(root), true)).toBeNull();

    write("new");

    expect(describeEditedSpec(listChangedModules(root), true)).toMatch(
      /^You have edited spec\/Raft.tla, so .*stored traces.*npm run renew/s,
    );
  });
});

test("a committed edit is named until it is proved", () => {
  expect(describeEditedSpec([], false)).toContain("not yet proved");
});
