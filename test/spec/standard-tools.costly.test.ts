/** The specification opens in TLC without Lockstep, by the commands of spec/README.md. */
import { copyFileSync, cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { locateModelChecker } from "../../src/tla/model-check/check-model.ts";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { SHORT_SEARCH_FLAGS } from "../../src/tla/setup/tlc-pool.ts";
import { lockstepAgain, ROOT, runProgram } from "../cli/program.ts";
import { isLong, sampled, thinned } from "../sample.ts";
import { warmSanyOf } from "../tla/parser/against-sany.ts";

const README = readFileSync(join(ROOT, "spec", "README.md"), "utf8");
const OF_FIRST = README.match(/^java .* MCFirst\w*$/gm) ?? [];
const [OF_SPEC = ""] = README.match(/^java .* MCRaft$/m) ?? [];

function makeFolder(): string {
  const { folder, remove } = makeScratchFolder("lockstep-test-");
  onTestFinished(remove);
  return folder;
}

async function runJava(command: string, cwd: string): Promise<string> {
  const { java, jar } = await locateModelChecker(process.env);
  copyFileSync(jar, join(cwd, "tla2tools.jar"));
  // Each TLC unpacks its standard modules into the temporary folder.
  const args = [`-Djava.io.tmpdir=${makeFolder()}`, ...command.split(" ").slice(1)];
  // Only the long run has searches that gain from Java's optimiser.
  if (!isLong) args.unshift(...SHORT_SEARCH_FLAGS);
  return (await runProgram(java, args, { cwd })).stdout;
}

function copySpec(): string {
  const folder = makeFolder();
  cpSync(join(ROOT, "spec"), folder, { recursive: true });
  return folder;
}

test("TLC checks Spec from the folder spec, so its assumptions can be met", async () => {
  expect(await runJava(OF_SPEC, copySpec())).toMatch(
    /No error has been found[\s\S]* 5579 distinct/,
  );
});

test("TLC shows Figure 8 by the names of Raft's actions, and only without its rule", async () => {
  const folder = copySpec();
  const [command = ""] = README.match(/^java .* MCFigureEight$/m) ?? [];

  const output = await runJava(command, folder);

  expect(output).toContain("Invariant LeaderCompleteness is violated");
  const steps = [...output.matchAll(/^State \d+: <(\w+) line .* of module (\w+)>/gm)];
  expect(new Set(steps.map(([, , module]) => module))).toEqual(new Set(["Raft"]));
  expect(steps.map(([, action]) => action).join()).toMatch(
    /(BecomeLeader.*){3}HandleAppendEntriesRequest.*AdvanceCommitIndex/,
  );

  const config = join(folder, "MCFigureEight.cfg");
  writeFileSync(config, readFileSync(config, "utf8").replace(/.*EntryIsOfThisTerm.*/, ""));
  expect(await runJava(command, folder)).toContain("No error has been found");
});

sampled<string>(OF_FIRST, (command) => command.endsWith("MCFirstFour"))(
  "%s passes, with the counts of the manifest",
  { timeout: 900_000 },
  async (command) => {
    const model = readManifest().find(({ module }) => command.endsWith(` ${module}`));
    const output = await runJava(command, copySpec());

    expect(output).toContain("No error has been found");
    expect(output).toContain(
      `${model?.generatedStates} states generated, ${model?.distinctStates} distinct`,
    );
  },
);

sampled(
  [
    ["currentTerm  = [s \\in Server ", "currentTerm  = [s \\in Server \\cup {Nil} "],
    ["voteGranted |-> granted]", "voteGranted |-> granted, entries |-> 7]"],
    ["leader |-> s]", "leader |-> s, more |-> 7]"],
  ],
  (_, position) => position === 1,
)("TypeInvariant rejects another form of %s", async (right, wrong) => {
  const folder = copySpec();
  const file = join(folder, "Raft.tla");
  writeFileSync(file, readFileSync(file, "utf8").replace(right, wrong));
  writeFileSync(
    join(folder, "Typed.tla"),
    "---- MODULE Typed ----\nEXTENDS MCRaft, RaftTyping\n====",
  );
  const config = readFileSync(join(folder, "MCRaft.cfg"), "utf8");
  writeFileSync(join(folder, "Typed.cfg"), config.replace("INVARIANTS", "$& TypeInvariant"));
  const output = await runJava(OF_SPEC.replace("MCRaft", "Typed"), folder);
  expect(output).toContain("Invariant TypeInvariant is violated");
});

test.each([
  ["ForgetVoteIsFree", "ElectionSafety is violated"],
  ["docs/book/specs/Copies.cfg", "Agreement is violated"],
])("the command that the export of %s prints gives its verdict", async (model, verdict) => {
  const folder = makeFolder();
  const { stdout } = await lockstepAgain(["model", model, "--export", folder]);
  expect(await runJava(/java .*/.exec(stdout)?.[0] ?? "", folder)).toContain(verdict);
});

const sany = warmSanyOf(await locateModelChecker(process.env));

thinned(
  readManifest(),
  ({ name }) => name === "Smoke",
  12,
)("the export of $name has all its modules", async ({ name, module }) => {
  const folder = makeFolder();
  await lockstepAgain(["model", name, "--export", folder]);
  expect(await sany(join(folder, `${module}.tla`), [])).not.toBeInstanceOf(Error);
});

test("that SANY finds no module outside of the export", async () => {
  const folder = makeFolder();
  await lockstepAgain(["model", "Smoke", "--export", folder]);
  rmSync(join(folder, "Raft.tla"));
  expect(await sany(join(folder, "MCSmoke.tla"), [])).toBeInstanceOf(Error);
});

test("an export replaces no edited file", async () => {
  const folder = makeFolder();
  writeFileSync(join(folder, "Raft.tla"), "mine");
  expect((await lockstepAgain(["model", "Smoke", "--export", folder])).exitCode).toBe(2);
  expect(readFileSync(join(folder, "Raft.tla"), "utf8")).toBe("mine");
});
