import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { VOTES_ALWAYS } from "./what-was-proved.edits.ts";
import {
  copyOfSpec,
  expectOurRaftAfter,
  lineOf,
  prove,
  SAFE,
  writeProof,
} from "./what-was-proved.setup.ts";

describe("the modules of a proof", () => {
  test("that also holds for the third proof of a run, which a warm JVM parses", async () => {
    await expectOurRaftAfter([writeProof({ rest: SAFE }), writeProof({ rest: SAFE })]);
  });

  test("an edited copy of spec/ is proved as edited", async () => {
    const copy = copyOfSpec();
    const raft = join(copy, "Raft.tla");
    const text = readFileSync(raft, "utf8");
    writeFileSync(raft, text.replace(...VOTES_ALWAYS));
    const { exitCode, stdout } = await prove(
      join(copy, "proofs", "RaftProof.tla"),
      "--only",
      "OneVoteATermStep:HandleRequestVoteRequest",
      "--attempts",
      "1",
    );
    expect(exitCode).toBe(1);
    expect(stdout).toContain(`${lineOf(raft)}  (not ours)\n`);
    expect(stdout).toContain(`${lineOf(join(copy, "RaftProperties.tla"))}\n`);
  });

  test("an error of the parser names the user's file, and not its copy", async () => {
    const file = writeProof({ rest: ", Missing" });
    await expect(prove(file)).rejects.toThrow(`in file ${file}`);
  });

  test.each([
    { name: "Safe", rest: "INSTANCE A", A: "Safe == TRUE", B: "" },
    { name: "z", rest: ", A, B", A: "VARIABLE z", B: "VARIABLE z" },
    { name: "K", rest: ", A, B", A: "K == 1\nL == K", B: "K == 2\nL == K" },
    { name: "L", rest: ", A, B", A: "LOCAL K == 1\nL == K", B: "LOCAL K == 2\nL == K" },
  ])("two meanings of $name are an error", async ({ name, rest, A, B }) => {
    await expect(prove(writeProof({ rest }, { A, B }))).rejects.toThrow(`modules have ${name},`);
  });

  test("a definition or an INSTANCE may be repeated word for word", async () => {
    const both = "EXTENDS S\nINSTANCE Counting\nOne == 1";
    const rest = `, ALemmas, BLemmas\nINSTANCE Counting\n${SAFE}`;
    expect((await prove(writeProof({ rest }, { ALemmas: both, BLemmas: both }))).exitCode).toBe(0);
  });
});

describe("the verdict", () => {
  test("is rejected under an ASSUME that a switch makes false", async () => {
    const withSwitch = (value: string) =>
      writeProof({
        next: String.raw`Careful == ${value}
ASSUME Careful = TRUE
Next == IF Careful THEN UNCHANGED vars ELSE x' = 1 /\ y' = y`,
        rest: `${SAFE}\nSwitches == <<"Careful">>`,
      });
    await expect(prove(withSwitch("FALSE"))).rejects.toThrow("There is no initial state");
    expect((await prove(withSwitch("TRUE"))).exitCode).toBe(0);
  });

  test("says so too when the spec never becomes stable", async () => {
    const hypothesis = String.raw`<>(y = 7 /\ y = 8 /\ [][Next]_vars)`;
    await expectNotShown(hypothesis, "K == FALSE\nKept == <<K>>\nDoneBy == <<K>>");
  });

  async function expectNotShown(hypothesis: string, lists: string): Promise<void> {
    const rest = String.raw`THEOREM Spec /\ ${hypothesis} => <>[]Done
${SAFE}
Stages == <<Done>>
StageServers == Server
${lists}`;
    const { stdout } = await prove(writeProof({ next: "Next == x' = x /\\ y' = 1", rest }));
    expect(stdout).toMatch(/=> <>\[\]Done\n.*NOT SHOWN: that any behavior meets its hypotheses/);
    expect(stdout).toContain("Spec => []Safe\nIt assumes:");
    expect(stdout).toMatch(/PROVED .*\nThis command has not shown a behavior/);
  }
});
