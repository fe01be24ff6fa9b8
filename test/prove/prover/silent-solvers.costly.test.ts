/** A solver that does not answer is ended, and proves nothing. A failure is named when it is known. */
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { confirmsAxiom } from "../../../src/prove/prover/second-solver.ts";
import { Solver } from "../../../src/prove/prover/solver.ts";
import { lockstep } from "../../cli/program.ts";
import { prove, writeModules } from "../tlaps/tools.ts";

afterEach(() => void vi.unstubAllEnvs());

function writeMock(name: string, script: string): string {
  const file = join(writeModules({}), name);
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return file;
}

test.each([
  ["sleeps", "sleep 600"],
  ["spins", "while :; do :; done"],
  ["stops in the middle of its answer", "echo unsat; sleep 600"],
])("a solver that %s is ended", async (_, script) => {
  vi.stubEnv("LOCKSTEP_SOLVER_SECONDS", "0.2");
  const solver = new Solver([writeMock("z3", script)]);
  await expect(solver.refute("", { seed: 0, number: 0 })).rejects.toThrow("z3 gave no answer");
  await solver.close();
});

test("a cvc5 that hangs confirms nothing", async () => {
  vi.stubEnv("LOCKSTEP_SOLVER_SECONDS", "0.001");
  const cvc5 = writeMock("cvc5", "echo unsat; sleep 600");
  await expect(confirmsAxiom(cvc5, "")).rejects.toThrow(/^cvc5 gave no answer/);
});

test("a tlapm that hangs proves nothing", async () => {
  vi.stubEnv("LOCKSTEP_SOLVER_SECONDS", "0.1");
  const tlapm = writeMock("tlapm", '[ "$2" = --version ] || sleep 600');
  const PATH = `${join(tlapm, "..")}${delimiter}${process.env.PATH}`;
  expect(await prove(["Raft", "--workers", "1"], { PATH })).toEqual({
    exitCode: 3,
    text: expect.stringContaining("tlapm gave no answer"),
  });
});

test("prove names a failed obligation before a later one hangs, and then exits with 3", async () => {
  const answer = "echo '(:rlimit 1) unknown (:rlimit 2) END'";
  const script = `n=0; while read -r line; do [ "$line" = "(reset)" ] && [ $((n+=1)) -le 2 ] && ${answer}; done`;
  const args = ["prove", "Raft", "--workers=1", "--attempts=1", "--z3", writeMock("z3", script)];
  expect(await lockstep(args, { env: { ...process.env, LOCKSTEP_SOLVER_SECONDS: "2" } })).toEqual({
    exitCode: 3,
    stdout: "",
    stderr: expect.stringMatching(/Raft: not proved: .* \(\w+:\w+\)\n.*z3 gave no answer/s),
  });
});
