import { join } from "node:path";
import type { ts } from "ts-morph";
import { expect } from "vitest";
import type { Subject } from "../../../../src/prove/code-proof/contracts.ts";
import { noteRange } from "../../../../src/prove/code-proof/exact.ts";
import {
  beginPlain,
  type Execution,
  finish,
  runOnAnyArguments,
} from "../../../../src/prove/code-proof/execution.ts";
import { int } from "../../../../src/prove/code-proof/logic.ts";
import { load } from "../../../../src/prove/code-proof/program.ts";
import { specOf } from "../../../../src/prove/code-proof/prove-code.ts";
import { readSources, type Sources } from "../../../../src/prove/code-proof/source.ts";
import { targetsOf } from "../../../../src/prove/code-proof/targets.ts";
import { packageFolder } from "../../../../src/support/environment.ts";
import { treeOf } from "../../prover/tools.ts";
import { Comparison } from "./comparison.ts";

export const CORE = readSources(join(packageFolder(), "src", "core"));

/** The parameters of the small programs of the tests, and the imports that they need. */
export const PARAMETERS = "s: Server, a: number, b: number, list: readonly Entry[], p: ServerId";
export const TYPES = [
  'import type { Entry } from "./entries.ts";',
  'import type { Server } from "./server.ts";',
  'import type { ServerId } from "./types.ts";',
].join("\n");

/** Executes one of the small programs. Its numbers are small, so it may add and multiply them freely. */
export function executeProgram(subject: Subject, node: ts.FunctionDeclaration): Execution {
  const { returns } = runOnAnyArguments(beginPlain(subject, node), node, ({ args }) => {
    for (const each of args) if (each.kind === "term") noteRange(each, int(-100), int(100));
  });
  return finish(returns);
}

export async function subjectOf(sources: Sources): Promise<Subject> {
  const spec = specOf(await treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla")));
  return { program: load(sources), spec };
}

/** A function of the proof, with the very executions that z3 gets. */
export function targetOf(subject: Subject, name: string) {
  const { node, kind, action, execute } =
    targetsOf(subject).find((each) => each.name === name) ?? {};
  if (!node || !execute) throw new Error(`The proof has no function ${name}.`);
  const [plainName = "", messageType] = name.split(/[()]/);
  const isStep = kind === "step";
  const comparison = new Comparison(subject, node, execute(), { isStep, messageType });
  return { node, plainName, messageType, isStep, isNew: action === "Init", comparison };
}

/** A text that a file has once, and what takes its place. */
export type Edit = readonly [file: string, find: string, by: string];

export function edited(...edits: readonly Edit[]): Sources {
  let sources = new Map(CORE);
  for (const [file, find, by] of edits) {
    if (find === "" && !sources.has(file)) {
      // An empty text makes a new file, which is read first.
      sources = new Map([[file, by], ...sources]);
      continue;
    }
    const pieces = sources.get(file)?.split(find);
    expect(pieces, `${file} has once: ${find}`).toHaveLength(2);
    sources.set(file, pieces?.join(by) ?? "");
  }
  return sources;
}
