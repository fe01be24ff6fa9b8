import { cpSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findCustomModel } from "../../../src/tla/model-check/custom/find-model.ts";
import { readModules } from "../../../src/tla/setup/read-modules.ts";
import { writeModules } from "./tools.ts";
import {
  copyOfSpec,
  expectOurRaftAfter,
  OUR_SPEC,
  prove,
  SAFE,
  writeProof,
} from "./what-was-proved.setup.ts";

const PROVED = "PROVED for all values of the constants that satisfy these assumptions";

test("a hypothesis deep inside a definition is printed with its comment", async () => {
  const next = String.raw`\* Nothing arrives.
Calm == y < 0
Guard == Calm
Unused == y = 7
Next == x' = (IF Guard THEN 1 ELSE 0) /\ y' = y`;

  const { stdout } = await prove(writeProof({ next, rest: SAFE }));

  expect(stdout).toContain("  \\* Nothing arrives.\n  Calm == y < 0   \\* S.tla, line");
  expect(stdout).not.toContain("Unused");
});

describe("the modules of a proof", () => {
  test("a name means the package's, whatever the current folder has", async () => {
    await expectOurRaftAfter([]);
  });

  test("a model takes the modules of a whole copy of spec/, but not of any folder above it", () => {
    const copy = copyOfSpec();
    const other = realpathSync(writeModules({ Raft: "" }));
    for (const root of [copy, other]) {
      cpSync(writeModules({ Mine: "EXTENDS Raft" }), join(root, "models"), { recursive: true });
      writeFileSync(join(root, "models", "Mine.cfg"), "INIT Init NEXT Next");
    }
    const raftFor = (root: string) => {
      const { folder, libraries } = findCustomModel([join(root, "models", "Mine.cfg")]);
      return readModules("Mine", [folder, ...libraries]).get("Raft")?.file;
    };
    expect(raftFor(copy)).toBe(join(copy, "Raft.tla"));
    expect(raftFor(other)).toBe(join(OUR_SPEC, "Raft.tla"));
  });

  test("comments and strings neither add an import nor hide one", () => {
    const folder = writeModules({
      Root: String.raw`EXTENDS A, \* INSTANCE Unused
  (* a (* nested *) INSTANCE Unused *) B
Text == "(* INSTANCE Unused"
INSTANCE (* the last *) C`,
      A: "",
      B: "",
      C: "",
      Unused: "",
    });
    expect([...readModules("Root", [folder]).keys()]).toEqual(["Root", "A", "B", "C"]);
  });

  test("a module ends at its own last line, and not at that of a module inside it", () => {
    const folder = writeModules({
      Root: "---- MODULE Inner ----\n========\nINSTANCE A\n====\nOnce this had INSTANCE Unused",
      A: "",
      Unused: "",
    });
    expect([...readModules("Root", [folder]).keys()]).toEqual(["Root", "A"]);
  });

  test("a file that hides a standard module is an error", async () => {
    const file = writeProof({ rest: SAFE }, { FiniteSets: "IsFiniteSet(S) == TRUE" });
    await expect(prove(file)).rejects.toThrow(/FiniteSets.tla hides the standard module/);
  });

  test("a second definition is an error", async () => {
    const file = writeProof({ rest: `, Other\n${SAFE}` }, { Other: "Safe == TRUE" });
    await expect(prove(file)).rejects.toThrow(/Two modules have Safe/);
  });
});

describe("the verdict", () => {
  test("has no reservation for a safety proof with our axioms, and shows control characters", async () => {
    const rest = `INSTANCE Counting\n${SAFE}\nSafeBy == <<LargeSetsMeet>>`;
    const next = "ASSUME 1 = 1 (* \u001b[2K *) /\\ TRUE\nNext == UNCHANGED vars";
    const { stdout } = await prove(writeProof({ next, rest }));
    expect(stdout).toContain("ASSUME 1 = 1 (* <U+1b>[2K *)");
    expect(stdout).toContain("  AXIOM LargeSetsMeet ==");
    expect(stdout).not.toMatch(/UNCHECKED|NOT SHOWN/);
    expect(stdout.endsWith(`${PROVED}.\n`)).toBe(true);
  });

  test("is NOT PROVED with an axiom that is not ours", async () => {
    const halves = String.raw`A, B \in SUBSET Server : 2 * Cardinality(A) >= Cardinality(Server) /\ 2 * Cardinality(B) >= Cardinality(Server)`;
    const Counting = String.raw`LOCAL INSTANCE Naturals
LOCAL INSTANCE FiniteSets
CONSTANT Server
HalvesMeet == \A ${halves} => \E s \in A : s \in B
Axioms == <<HalvesMeet>>`;
    const next = String.raw`Next == x' = (IF \E ${halves} /\ \A s \in A : s \notin B THEN 1 ELSE 0) /\ y' = y`;
    const rest = `INSTANCE Counting\n${SAFE}\nSafeBy == <<HalvesMeet>>`;
    const { stdout, exitCode } = await prove(writeProof({ next, rest }, { Counting }));
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/Counting.tla {2}\(not ours\)/);
    expect(stdout).toContain("UNCHECKED AXIOM HalvesMeet ==");
    expect(stdout).toMatch(/To have cvc5 prove them, run: lockstep prove .*SProof.tla --recheck/);
    expect(stdout).not.toContain(PROVED);
  });

  test("says that no behavior was shown when a fair action is not in Next", async () => {
    await expectNotShown("WF_vars(Go)", "DoneHelp == Go");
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
