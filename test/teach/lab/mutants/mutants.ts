/** The small changes of the solution in Python, and why some of them are harmless. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Files, SOLUTIONS, solution } from "../first-failure.ts";

export interface Mutant {
  /** The function, and its line before and after the change. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

/** By the name of a mutant: why it is still a correct Raft. A model wrote and checked these arguments. */
export const HARMLESS: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(join(import.meta.dirname, "harmless.json"), "utf8"),
);

/** All mutants that compile, in the random order of a seed. A change of the solution keeps that order. */
export function shuffledMutants(seed: number): readonly Mutant[] {
  const files = ["raft.py", "service.py"].map((file) => join(SOLUTIONS, file));
  const json = execFileSync("python3", [join(import.meta.dirname, "mutate.py"), ...files]);
  const all: Mutant[] = JSON.parse(json.toString());
  const lot = ({ name }: Mutant) =>
    createHash("sha256").update(`${seed} ${name}`).digest().readUInt32BE();
  return all.sort((one, other) => lot(one) - lot(other));
}

/** The one file that a mutant changes. */
export function filesOf({ file, line, text }: Mutant): Files {
  const lines = solution(file).split("\n");
  return { [file]: lines.with(line - 1, text).join("\n") };
}
