/** The long cases of properties.test.ts. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { locateTlcInstallation } from "../../trace-check/index.ts";
import { compileTraceData } from "../../trace-check/search/tlc/installation.ts";
import { readOutput } from "../../trace-check/search/tlc/output.ts";
import { prepare } from "../../trace-check/search/tlc/prepare.ts";
import { fillWorkspace } from "../../trace-check/search/tlc/workspace.ts";
import { runProgram } from "../cli/program.ts";
import { INCOMPLETE_SUPPORTS } from "./properties.edits.ts";
import { propertiesOfMembership, propertiesOfSpec } from "./properties.setup.ts";
import { record } from "./record.ts";
import { TLC_MILLISECONDS } from "./tlc.ts";

const EXECUTIONS = {
  events: 250,
  longestLog: 6,
  timeouts: 40,
  crashes: 10,
  compactions: 40,
  reads: 40,
};

test("incremental evaluation of the properties equals full evaluation, also on steps that Raft never takes", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const mutations = await mutatedSteps([record({ seed: 1, ...EXECUTIONS })]);
  expect(mutations.filter(differs)).toEqual([]);
  expect(mutations.length).toBeGreaterThan(8000);
  const broken = new Set(mutations.flatMap(({ whole }) => whole));
  // Those of changes are evaluated in traces that have any: test/tla/engine/incremental.test.ts.
  const ofChanges = await propertiesOfMembership();
  const never = (await propertiesOfSpec()).filter(
    (name) => !broken.has(name) && !ofChanges.includes(name),
  );
  // TypeOK implies these, and where it is broken the others are not evaluated.
  expect(never).toEqual(["AppliedIsCommitted", "NextIndexAboveMatchIndex"]);
});

test("an incomplete support gives a different result", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const traces = [record({ seed: 3, ...EXECUTIONS, events: 60 })];
  for (const [whole, part] of INCOMPLETE_SUPPORTS) {
    const mutations = await mutatedSteps(traces, (text) => text.replace(whole, part));
    expect.soft(mutations.filter(differs).length, part).toBeGreaterThan(0);
  }
});

function differs({ whole, incremental }: Mutation): boolean {
  return whole.join() !== incremental.join();
}

interface Mutation {
  readonly whole: readonly string[];
  readonly incremental: readonly string[];
}

/** What is broken by random steps from the states of the traces. */
async function mutatedSteps(
  traces: readonly ReturnType<typeof record>[],
  plant: (traceRaft: string) => string = (text) => text,
): Promise<readonly Mutation[]> {
  const installation = await locateTlcInstallation(process.env);
  const workspace = makeScratchFolder("lockstep-check-");
  try {
    const feed = installation.javac === undefined ? "literals" : "file";
    await fillWorkspace(workspace.folder, traces.map(prepare), { feed });
    const traceRaft = join(workspace.folder, "TraceRaft.tla");
    await writeFile(traceRaft, plant(await readFile(traceRaft, "utf8")));
    const module = join(import.meta.dirname, "MutatedSteps.tla");
    await writeFile(join(workspace.folder, "MutatedSteps.tla"), await readFile(module, "utf8"));
    const configuration = await readFile(join(workspace.folder, "Check.cfg"), "utf8");
    await writeFile(
      join(workspace.folder, "MutatedSteps.cfg"),
      configuration.replace("NEXT TraceNext", "NEXT MutatedNext"),
    );
    const classes = feed === "file" ? [await compileTraceData(installation)] : [];
    const args = [
      "-XX:+UseSerialGC",
      "-XX:TieredStopAtLevel=1",
      "-cp",
      [installation.jar, ...classes].join(":"),
      "tlc2.TLC",
      "-workers",
      "1",
      "-deadlock",
      "-nowarning",
      "-seed",
      "1",
      // TLC's random choices depend on a state's fingerprint too, and by default that is random.
      "-fp",
      "0",
      "-metadir",
      "states",
      "-config",
      "MutatedSteps.cfg",
      "MutatedSteps.tla",
    ];
    const { exitCode: code, stdout: text } = await runProgram(installation.java, args, {
      cwd: workspace.folder,
    });
    const output = readOutput(text);
    expect({ code, errors: output.errors }).toEqual({ code: 0, errors: [] });
    return output.verdicts
      .filter((verdict) => verdict.kind === "MUTATED")
      .map(({ findings }) => ({
        whole: names(findings[0]?.[0]),
        incremental: names(findings[0]?.[1]),
      }));
  } finally {
    await workspace.remove();
  }
}

function names(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(String).sort() : ["no list"];
}
