/** `lockstep prove` names the modules that it proved, and marks what it took for granted. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { proveCommand } from "../../../src/cli/prove.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { findCustomModel } from "../../../src/tla/model-check/custom/find-model.ts";
import { readModules } from "../../../src/tla/setup/read-modules.ts";
import { nightly } from "../../nightly.ts";
import { writeModules } from "./tools.ts";

const OUR_SPEC = join(packageFolder(), "spec");
const MAIN = join(packageFolder(), "dist", "src", "cli", "main.js");
const PROVED = "PROVED for all values of the constants that satisfy these assumptions";

async function prove(...args: string[]) {
  const written: string[] = [];
  const io = {
    stdout: (text: string) => written.push(text),
    stderr: () => {},
    env: process.env,
    color: false,
  };
  const exitCode = await proveCommand.run([...args, "--workers", "1"], io);
  return { exitCode, stdout: written.join("") };
}

/** The line of the output for a file. */
function lineOf(file: string): string {
  return `  ${createHash("sha256").update(readFileSync(file)).digest("hex").slice(0, 16)}  ${file}`;
}

describe("the modules of a proof", () => {
  test("a name means the package's, whatever the current folder has", async () => {
    await expectOurRaftAfter([]);
  });

  nightly("that also holds for the third proof of a run, which a warm JVM parses", async () => {
    await expectOurRaftAfter([writeProof({ rest: SAFE }), writeProof({ rest: SAFE })]);
  });

  // `npm test` has the choice of the modules in the next test.
  nightly("an edited copy of spec/ is proved as edited", async () => {
    const copy = copyOfSpec();
    const raft = join(copy, "Raft.tla");
    const text = readFileSync(raft, "utf8");
    writeFileSync(raft, text.replace(/^VoteIsFree\(.*?\) ==/m, "$& TRUE \\/"));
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

  nightly("an error of the parser names the user's file, and not its copy", async () => {
    const file = writeProof({ rest: ", Missing" });
    await expect(prove(file)).rejects.toThrow(`in file ${file}`);
  });

  test("a file that hides a standard module is an error", async () => {
    const file = writeProof({ rest: SAFE }, { FiniteSets: "IsFiniteSet(S) == TRUE" });
    await expect(prove(file)).rejects.toThrow(/FiniteSets.tla hides the standard module/);
  });

  test("a second definition is an error", async () => {
    const file = writeProof({ rest: `, Other\n${SAFE}` }, { Other: "Safe == TRUE" });
    await expect(prove(file)).rejects.toThrow(/Two modules have Safe/);
  });

  // `npm test` has the test above.
  nightly.each([
    { name: "Safe", rest: "INSTANCE A", A: "Safe == TRUE", B: "" },
    { name: "z", rest: ", A, B", A: "VARIABLE z", B: "VARIABLE z" },
    { name: "K", rest: ", A, B", A: "K == 1\nL == K", B: "K == 2\nL == K" },
    { name: "L", rest: ", A, B", A: "LOCAL K == 1\nL == K", B: "LOCAL K == 2\nL == K" },
  ])("two meanings of $name are an error", async ({ name, rest, A, B }) => {
    await expect(prove(writeProof({ rest }, { A, B }))).rejects.toThrow(`modules have ${name},`);
  });

  nightly("a definition or an INSTANCE may be repeated word for word", async () => {
    const both = "EXTENDS S\nINSTANCE Counting\nOne == 1";
    const rest = `, ALemmas, BLemmas\nINSTANCE Counting\n${SAFE}`;
    expect((await prove(writeProof({ rest }, { ALemmas: both, BLemmas: both }))).exitCode).toBe(0);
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

  test("names an axiom that is not ours as unchecked", async () => {
    const halves = String.raw`A, B \in SUBSET Server : 2 * Cardinality(A) >= Cardinality(Server) /\ 2 * Cardinality(B) >= Cardinality(Server)`;
    const Counting = String.raw`LOCAL INSTANCE Naturals
LOCAL INSTANCE FiniteSets
CONSTANT Server
HalvesMeet == \A ${halves} => \E s \in A : s \in B
Axioms == <<HalvesMeet>>`;
    const next = String.raw`Next == x' = (IF \E ${halves} /\ \A s \in A : s \notin B THEN 1 ELSE 0) /\ y' = y`;
    const rest = `INSTANCE Counting\n${SAFE}\nSafeBy == <<HalvesMeet>>`;
    const { stdout } = await prove(writeProof({ next, rest }, { Counting }));
    expect(stdout).toMatch(/Counting.tla {2}\(not ours\)/);
    expect(stdout).toContain("UNCHECKED AXIOM HalvesMeet ==");
    expect(stdout).toContain(`${PROVED}, but only if these unchecked axioms are true: HalvesMeet.`);
    expect(stdout).not.toContain("--recheck proves");
  });

  // `npm test` checks that other false assumptions are rejected.
  nightly("is rejected under an ASSUME that a switch makes false", async () => {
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

  test("says that no behavior was shown when a fair action is not in Next", async () => {
    await expectNotShown("WF_vars(Go)", "DoneHelp == Go");
  });

  nightly("says so too when the spec never becomes stable", async () => {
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

/** Proves these files and then a part of `Raft`, in a folder with a Raft.tla that cannot be parsed. */
async function expectOurRaftAfter(files: readonly string[]): Promise<void> {
  const cwd = writeModules({ Raft: "not TLA+", Naturals: "not TLA+" });
  const args = ["prove", ...files, "Raft", "--only", "^ElectionSafety:", "--workers", "1"];
  const { stdout } = await promisify(execFile)(process.execPath, [MAIN, ...args], { cwd });
  expect(stdout).toContain(`${lineOf(join(OUR_SPEC, "Raft.tla"))}\n`);
  expect(stdout).not.toContain(cwd);
}

function copyOfSpec(): string {
  const copy = realpathSync(writeModules({}));
  cpSync(OUR_SPEC, copy, { recursive: true, filter: (path) => !/\.(json|ndjson|ts)$/.test(path) });
  return copy;
}

const SAFE = "THEOREM Spec => []Safe";

/** Writes a spec with this `Next`, and a proof that begins with `rest`. Returns the proof's file. */
function writeProof(
  { next = "Next == x' = 0 /\\ y' = y", rest }: { next?: string; rest: string },
  otherModules: Readonly<Record<string, string>> = {},
): string {
  const S = String.raw`EXTENDS Naturals, FiniteSets
CONSTANTS Server, Nil
ASSUME IsFiniteSet(Server) /\ Nil \notin Server
VARIABLES x, y
vars == <<x, y>>
Init == x = 0 /\ y = 0
${next}
Spec == Init /\ [][Next]_vars
Go == x = 0 /\ x' = 1 /\ y' = y
Safe == x = 0
Done == x > 0`;
  const SProof = String.raw`EXTENDS S
${rest}
ProofInit == Init
ProofNext == Next
Shapes == x \in Nat /\ y \in Nat
T == x \in Nat /\ y \in Nat
Types == <<T>>
Lemmas == <<Safe>>
Consequences == <<>>
Steps == <<>>`;
  return join(writeModules({ S, SProof, ...otherModules }), "SProof.tla");
}
