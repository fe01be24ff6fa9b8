/** What what-was-proved.costly.test.ts and its long cases share. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { proveCommand } from "../../../src/cli/prove.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { writeModules } from "./tools.ts";

export const OUR_SPEC = join(packageFolder(), "spec");
const MAIN = join(packageFolder(), "dist", "src", "cli", "main.js");

export async function prove(...args: string[]) {
  const written: string[] = [];
  const io = {
    stdout: (text: string) => written.push(text),
    stderr: () => {},
    env: process.env,
    color: false,
  };
  const exitCode = await runWithStreams(proveCommand, [...args, "--workers", "1"], io);
  return { exitCode, stdout: written.join("") };
}

/** The line of the output for a file. */
export function lineOf(file: string): string {
  return `  ${createHash("sha256").update(readFileSync(file)).digest("hex").slice(0, 16)}  ${file}`;
}

/** Proves these files and then a part of `Raft`, in a folder with a Raft.tla that cannot be parsed. */
export async function expectOurRaftAfter(files: readonly string[]): Promise<void> {
  const cwd = writeModules({ Raft: "not TLA+", Naturals: "not TLA+" });
  const args = ["prove", ...files, "Raft", "--only", "^ElectionSafety:", "--workers", "1"];
  const { stdout } = await promisify(execFile)(process.execPath, [MAIN, ...args], { cwd });
  expect(stdout).toContain(`${lineOf(join(OUR_SPEC, "Raft.tla"))}\n`);
  expect(stdout).not.toContain(cwd);
}

export function copyOfSpec(): string {
  const copy = realpathSync(writeModules({}));
  cpSync(OUR_SPEC, copy, { recursive: true, filter: (path) => !/\.(json|ndjson|ts)$/.test(path) });
  return copy;
}

export const SAFE = "THEOREM Spec => []Safe";

/** Writes a spec with this `Next`, and a proof that begins with `rest`. Returns the proof's file. */
export function writeProof(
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
