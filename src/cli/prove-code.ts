/** `lockstep prove Code`: proves that the TypeScript of the core takes only steps of the spec. */

import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import {
  HOST_CALLS,
  HOST_CONTRACT,
  HOST_REQUIRES,
  TRUSTED,
  theoremAbout,
} from "../prove/code-proof/host-contract.ts";
import { HOST_QUERIES } from "../prove/code-proof/host-queries.ts";
import type { CodeOptions, CodeResult, FunctionResult } from "../prove/code-proof/prove-code.ts";
import type { Explanation } from "../prove/code-replay/counterexample.ts";
import { describeProof } from "../prove/prover/describe-proof.ts";
import { readProof } from "../prove/prover/modules.ts";
import { isClone } from "../support/clone.ts";
import { packageFolder } from "../support/environment.ts";
import { EnvironmentError } from "../support/environment-error.ts";
import { statsOf } from "../support/folders.ts";
import { keepWhole } from "../support/keep-whole.ts";
import { requireChecked } from "../tla/edits/unchecked.ts";
import type { ModelChecker } from "../tla/model-check/check-model.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "./command.ts";
import { mark, styled } from "./io.ts";
import { counted, duration, markedTable, progressReporter } from "./progress.ts";
import { explanationLines } from "./prove-counterexample.ts";
import { quoted } from "./quoted.ts";
import { tuneV8 } from "./tune-v8.ts";

/** The name of this proof. */
export const CODE = "Code";

const CORE = join(packageFolder(), "src", "core");

/** Whether the core's source and its parser are here, as they are in a clone. */
export function canProveCode(): boolean {
  try {
    createRequire(join(packageFolder(), "package.json")).resolve("ts-morph");
    return isClone();
  } catch {
    return false;
  }
}

export interface CodeRun extends Omit<CodeOptions, "cache" | "earlier" | "onFunction"> {
  /** For a caller that shows progress itself. */
  readonly hidesProgress?: boolean;
  /** Another copy of src/core. */
  readonly core?: string | undefined;
  /** Skips what the record has. A whole proof of src/core then writes the record. */
  readonly record?: boolean | undefined;
}

export interface CodeProof extends CodeResult {
  /** The folder that was read. */
  readonly core: string;
  readonly seconds: number;
  /** For each function that is not proved. */
  readonly explanations?: Readonly<Record<string, Explanation>>;
}

/** Throws if the folder is not a copy of the core, or if one of its sources cannot be read. */
function checkCoreFolder(core: string): void {
  const isFile = (name: string) => statsOf(join(core, name))?.isFile();
  if (!isFile("server.ts")) {
    throw badInput(`--core ${quoted(core)} has no server.ts. Give it a copy of src/core.`);
  }
  const stray = readdirSync(core).find((name) => name.endsWith(".ts") && !isFile(name));
  if (stray !== undefined) {
    throw badInput(`${quoted(join(core, stray))} is not a file. Rename it, or move it away.`);
  }
}

/** Proves the code. @throws EnvironmentError outside of a clone */
export async function runCodeProof(
  run: CodeRun,
  sany: ModelChecker,
  io: CommandIo,
): Promise<CodeProof> {
  if (!canProveCode()) {
    throw new EnvironmentError(
      "The proof of the code reads src/core with the package ts-morph. Run it in a clone of Lockstep, after npm ci.",
    );
  }
  const { core = CORE, record } = run;
  checkCoreFolder(core);
  const begin = performance.now();
  // These modules are imported only now, because they need ts-morph, which only a clone has.
  const [tree, { proveCode }, records, { readSources }] = await Promise.all([
    readProof(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"), sany),
    import("../prove/code-proof/prove-code.ts"),
    import("../prove/code-proof/record.ts"),
    import("../prove/code-proof/source.ts"),
  ]);
  const sources = readSources(core);
  const inputs = record ? records.inputsOf(sources) : undefined;
  const known = record ? records.readRecord() : undefined;
  const report = run.hidesProgress ? () => {} : progressReporter(io, { everySeconds: 5 });
  tuneV8();
  const result = await proveCode(sources, tree, {
    ...run,
    cache: inputs && records.cacheOf(known, inputs),
    earlier: inputs && records.earlierOf(known, inputs),
    onLost: (target, { name, place }) =>
      io.stderr(`${CODE}: not proved: ${target}: ${name} (${place})\n`),
    onFunction: ({ name }) => report(() => `${CODE}: ${name}`),
  });
  if (result.holds) requireChecked(describeProof(tree.rootModule, tree.modules));
  // `inputs` is set only with --record. The record is about src/core, and not about a copy of it.
  if (inputs && core === CORE && result.holds && result.isComplete)
    records.writeRecord(inputs, result);
  const folder = core === CORE ? "src/core" : quoted(core);
  const explanations: Record<string, Explanation> = {};
  const lost = result.functions.filter((each) => each.lost.length > 0);
  if (lost.length > 0) {
    const { explainerOf } = await import("../prove/code-replay/counterexample.ts");
    const explain = explainerOf(sources, tree, run.seed ?? 0);
    for (const each of lost) {
      report(() => `${CODE}: a state for ${each.name}`);
      const explanation = explain(each);
      if (explanation !== undefined) explanations[each.name] = explanation;
    }
  }
  return { ...result, explanations, core: folder, seconds: (performance.now() - begin) / 1000 };
}

/**
 * Code that is not understood is bad input, unless a state shows that code and spec differ, or another
 * function is not proved either.
 */
export function exitCodeOfCode(proof: CodeResult & Pick<CodeProof, "explanations">): ExitCode {
  if (proof.holds) return EXIT.holds;
  const explanations = Object.values(proof.explanations ?? {});
  if (explanations.some(({ counterexample }) => counterexample !== null)) return EXIT.violated;
  // The paths of unsupported code are dropped, so other obligations of its function are lost too.
  const unproved = proof.functions.filter(({ lost }) => lost.length > 0);
  const areAllUnsupported = unproved.every(({ lost }) => lost.some(({ isRefusal }) => isRefusal));
  return unproved.length > 0 && areAllUnsupported ? EXIT.badInput : EXIT.violated;
}

/**
 * Whether this run has proved all of the theorem. `isComplete` is false if functions were left out.
 * A cached function was proved by an earlier run, and not by this one.
 */
export function isWhole(proof: CodeResult): boolean {
  return proof.holds && proof.isComplete && proof.functions.every(({ isCached }) => !isCached);
}

/** The proof for `--json`. */
export function codeDocument(proof: CodeProof) {
  const functions = proof.functions.map(({ footprint: _, reaches: __, ...each }) => ({
    ...each,
    lost: each.lost.map(({ name, place, isRefusal }) => ({ name, place, isRefusal })),
  }));
  const theorem = isWhole(proof) ? theoremAbout(proof.core) : null;
  return {
    ...proof,
    functions,
    theorem,
    hostContract: HOST_CONTRACT,
    hostRequires: HOST_REQUIRES,
    hostQueries: HOST_QUERIES,
    reliesOn: TRUSTED,
  };
}

const NO_SEARCH =
  "  z3 has not proved this claim. No state is shown, because only the functions of the core are run on real states.";

/** The lines that say what is not proved. `flags` repeat the run. */
export function codeFailures(
  proof: CodeResult & Pick<CodeProof, "explanations">,
  flags: string,
  io: CommandIo,
): string[] {
  const causes = new Set<string>();
  const lines = proof.functions.flatMap(({ name: of, lost }) => {
    const [first] = lost;
    if (first === undefined) return [];
    const found = proof.explanations?.[of];
    // One piece of code, or one new field, stops each function that uses it. One message is enough.
    const cause = first.isRefusal && !found?.counterexample ? first.name : found?.newFields?.join();
    if (cause !== undefined && causes.has(cause)) return [];
    if (cause !== undefined) causes.add(cause);
    // For unsupported code, it is no news that the search found no state.
    const explanation = first.isRefusal && !found?.counterexample ? undefined : found;
    const claims = (cause === undefined ? lost : [first]).map(({ name, place, isRefusal }) => {
      const verdict = isRefusal
        ? `${styled(io, "yellow", "UNSUPPORTED")}  ${of}: the proof does not understand`
        : `${styled(io, "red", "NOT PROVED")}  ${of}:`;
      const about = explanation?.variables[name]?.join(" and ");
      return `${verdict} ${name}${about ? `, about ${about}` : ""} (${place})`;
    });
    // `--only` takes a regular expression, in which the parentheses of a name would form a group.
    const only = quoted(`^${of.replace(/[()]/g, ".")}$`);
    return [
      ...new Set(claims),
      ...(explanation ? explanationLines(explanation) : []),
      ...(found === undefined && !first.isRefusal ? [NO_SEARCH] : []),
      `  To repeat: ${keepWhole(`lockstep prove ${CODE}${flags} --only ${only}`)}`,
    ];
  });
  const missed = proof.missed.map(
    ({ name, place }) =>
      `${styled(io, "red", "NOT PROVED")}  no proved function calls ${name} (${place}). Call it from one, or remove it.`,
  );
  const dead = (proof.deadBranches ?? []).map(
    ({ name, what, place }) =>
      `${styled(io, "red", "NOT PROVED")}  ${name}: no proof reaches the branch "${what}" (${place}). Remove it, or list it with its reason in src/prove/code-proof/dead-branches.ts.`,
  );
  return [...lines, ...missed, ...dead];
}

const KINDS = {
  action: "action",
  step: "step function",
  helper: "helper",
  query: "query function",
  container: "PackedEntries method",
} as const;

function rowOf(kind: FunctionResult["kind"], proof: CodeResult, io: CommandIo): string[][] {
  const all = proof.functions.filter((each) => each.kind === kind);
  const proved = all.filter(({ lost }) => lost.length === 0).length;
  const cached = all.filter(({ isCached }) => isCached).length;
  const obligations = all.reduce((sum, each) => sum + each.obligations, 0);
  const words = [
    `${proved} of ${counted(all.length, KINDS[kind])} proved`,
    counted(obligations, "obligation"),
    ...(cached > 0 ? [`${counted(cached, KINDS[kind])} on record`] : []),
  ];
  return all.length === 0 ? [] : [[mark(io, proved === all.length), CODE, words.join(", ")]];
}

/** The report. It has the theorem only if all was proved in this run. */
export function codeReport(proof: CodeProof, flags: string, io: CommandIo): string {
  const rows = (["action", "step", "helper", "query", "container"] as const).flatMap((kind) =>
    rowOf(kind, proof, io),
  );
  const head = [markedTable(rows, [2]), `  in ${duration(proof.seconds)}`, ""];
  if (!proof.holds) return [...head, ...codeFailures(proof, flags, io), ""].join("\n");
  if (!isWhole(proof)) {
    const partly =
      "PASSED, but some functions were left out: a proof is a run without --only and --record.";
    return [...head, styled(io, "yellow", partly), ""].join("\n");
  }
  return [
    ...head,
    `${CODE} proves, together with ${keepWhole("lockstep prove RaftComplete")}:`,
    `  THEOREM ${theoremAbout(proof.core)}`,
    "The contract of a host:",
    ...HOST_CONTRACT.map((rule, k) => `  ${k + 1}. ${rule}`),
    "The calls of rule 2:",
    `  ${Object.keys(HOST_CALLS).join(", ")}`,
    "The @requires of rule 2, with names from spec/proofs/Code.tla:",
    ...HOST_REQUIRES.map((each) => `  - ${each}`),
    "The queries of rule 2, with their contracts in src/prove/code-proof/host-queries.ts:",
    `  ${Object.keys(HOST_QUERIES).join(", ")}`,
    "It trusts:",
    ...TRUSTED.map((each) => `  - ${each}`),
    "",
    styled(io, "green", "PROVED for every host that keeps this contract."),
    "This guards against mistakes, not against code that is written to deceive the translation: see docs/theorems.md#what-the-proof-of-the-code-trusts.",
    "",
  ].join("\n");
}
