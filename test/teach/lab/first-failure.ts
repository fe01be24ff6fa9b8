/** Runs the lab on a variant of the solution in Python, with as little work as a verdict needs. */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Counterexample } from "../../../src/fuzz/targets/adapter/counterexample/counterexample.ts";
import { ChildAdapter } from "../../../src/fuzz/targets/adapter/protocol/child.ts";
import { AdapterError } from "../../../src/fuzz/targets/adapter/protocol/protocol.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { STAGES } from "../../../src/teach/lab/stages.ts";
import { randomRunsOf, scenariosOf } from "../../../src/teach/lab/tests.ts";

export const SOLUTIONS = join(import.meta.dirname, "solutions");
const SKELETON = join(import.meta.dirname, "../../../lab/python");

/** By the name of a file: its text. */
export type Files = Readonly<Record<string, string>>;

export interface Failure {
  readonly stage: string;
  readonly test: string;
  readonly property: string;
}

/** The text of a file of the solutions. */
export function solution(file: string): string {
  return readFileSync(join(SOLUTIONS, file), "utf8");
}

let python: string | undefined;

/** The scenarios of all stages come first, because they are cheap. Null if every test passes. */
export function firstFailure(
  changed: Files,
  {
    stages = STAGES,
    hasScenarios = true,
    hasRandomRuns = true,
    isTrial = false,
    onFailure = (_: Counterexample) => {},
  } = {},
): Promise<Failure | null> {
  // `python3` may be a slow script that looks for the real program.
  python ??= execFileSync("python3", [
    "-c",
    "import sys; print(sys.executable, end='')",
  ]).toString();
  const tests = [
    ...(hasScenarios ? stages.flatMap(scenariosOf) : []),
    ...(hasRandomRuns ? stages.map((stage) => randomRunsOf(stage)) : []),
  ];
  return withScratchFolder("lockstep-lab-", async (cwd) => {
    cpSync(SKELETON, cwd, { recursive: true });
    const files = { "raft.py": solution("raft.py"), "service.py": solution("service.py") };
    for (const [name, text] of Object.entries({ ...files, ...changed }))
      writeFileSync(join(cwd, name), text);
    const command = `"${python}" -S adapter.py`;
    const start = () => new ChildAdapter({ command, cwd, env: process.env, seconds: 5 });
    const child = start();
    let running = { stage: "", test: "the start" };
    try {
      const program = {
        subject: await connectAdapter(child, "safety"),
        start,
        shrinks: false,
        isTrial,
      };
      for (const { stage, name, run } of tests) {
        running = { stage: stage.name, test: name };
        const [counterexample] = (await run(program)).failures;
        if (counterexample === undefined) continue;
        onFailure(counterexample);
        return { ...running, property: counterexample.property };
      }
      return null;
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error;
      return { ...running, property: error.message.split("\n", 1).join() };
    } finally {
      await child.end();
    }
  });
}

/** A text in which one part, which it has exactly once, is replaced. */
export function replaced(text: string, part: string, replacement: string): string {
  const pieces = text.split(part);
  if (pieces.length !== 2) throw new Error(`${pieces.length - 1} places have: ${part}`);
  return pieces.join(replacement);
}
