/** `lockstep prove`: runs the proofs of spec/proofs, or a user's proof. */

import { appendFileSync, readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { findBreakingStep } from "../prove/prover/breaking-step.ts";
import { describeProof } from "../prove/prover/describe-proof.ts";
import { DEFAULT_ATTEMPTS, type ObligationOutcome } from "../prove/prover/discharge.ts";
import { claimOf } from "../prove/prover/kinds.ts";
import { readProof } from "../prove/prover/modules.ts";
import { proofFile, proofNames, prove, rulesOf } from "../prove/prover/prove.ts";
import { fileOf as smtFileOf } from "../prove/prover/script.ts";
import { statementOf } from "../prove/prover/statement.ts";
import { digest } from "../prove/prover/terms.ts";
import { requireClone } from "../support/clone.ts";
import { packageFolder } from "../support/environment.ts";
import { statsOf } from "../support/folders.ts";
import { keepWhole, markedMessageOf } from "../support/keep-whole.ts";
import { ParseError } from "../tla/compiler/sany.ts";
import { findUnchecked } from "../tla/edits/unchecked.ts";
import { RefusedError } from "../tla/engine/errors.ts";
import { locateModelChecker } from "../tla/model-check/check-model.ts";
import { readSpecEdits } from "../tla/model-check/first/spec-edits.ts";
import { specFolders } from "../tla/setup/spec-folders.ts";
import { badInput, type Command, type CommandIo, EXIT, type ExitCode } from "./command.ts";
import type { Help } from "./help.ts";
import { jsonText } from "./io.ts";
import { requireNoTrace } from "./keep-traces.ts";
import { NEXT } from "./next-command.ts";
import { JSON_OPTION, type OptionValues, parseWords } from "./option-table.ts";
import { given, integerOption, oneOf, requireNonEmpty } from "./options.ts";
import { writeOut } from "./out-folder.ts";
import { counted, progressReporter } from "./progress.ts";
import {
  CODE,
  codeDocument,
  codeReport,
  exitCodeOfCode,
  isWhole,
  runCodeProof,
} from "./prove-code.ts";
import { hasNoFailure, type NamedProof, proofReport } from "./prove-report.ts";
import { proveWithTlaps } from "./prove-tlaps.ts";
import { quoted } from "./quoted.ts";
import { renewSpec } from "./renew-spec.ts";
import { chooseZ3 } from "./z3.ts";

/**
 * Without a rule some goal is false, and z3 would spend every attempt on it, which takes minutes.
 */
const ATTEMPTS_WITHOUT_RULE = 6;

const RUN_OPTIONS = {
  "engine lockstep|tlaps": "who checks: our prover (the default), or TLAPS, with the tlapm on PATH",
  "forget RULE": "remove a rule, and stop at the first obligation that is not proved",
  recheck: `have cvc5 prove the obligations too, and the axioms of Counting.tla; the program is
    cvc5, or what LOCKSTEP_CVC5 names`,
  "z3 PROGRAM": "the z3 to run, or wasm for the package z3-solver (or set LOCKSTEP_Z3)",
  "seed S": "the seed of z3's search (0)",
  "workers N": "how many z3 run at once (one a core, at most 4)",
  ...JSON_OPTION,
};

const WRITING_OPTIONS = {
  "only REGEX": "only the obligations whose LEMMA:ACTION matches",
  "attempts N": `how often z3 tries each goal; its limit of work doubles after every third try
    (${DEFAULT_ATTEMPTS}; ${ATTEMPTS_WITHOUT_RULE} with --forget)`,
  "cache FILE": "record proved obligations there, and skip those that it has",
  "dump FOLDER": "write the obligations there as SMT-LIB",
  verbose: "print the steps of each obligation, and the goal at which z3 gave up",
};

const CODE_OPTIONS = {
  "core FOLDER": "prove this copy of src/core",
  record: "prove only what has changed since the last run with --record, and save the new result",
};

const OPTIONS = { ...RUN_OPTIONS, ...WRITING_OPTIONS, ...CODE_OPTIONS };

const HELP: Help = {
  summary: [
    `Proves theorems about the spec, and prints them with all that they assume. It needs Java and z3.
NAME is a proof of spec/proofs, such as Raft or Availability, or a .tla file. Without a name, all
proofs of the spec run. A name means the package's modules. The modules of a file are found beside
it, and then in the package. If one is missing, the current folder comes between these two. The
output has the path and the SHA-256 of each.`,
  ],
  usages: ["lockstep prove [NAME...] [OPTIONS]"],
  sections: [
    { table: RUN_OPTIONS },
    { heading: "While you write a proof:", table: WRITING_OPTIONS },
    {
      heading: `Code proves the TypeScript of src/core. It needs a clone. Its --only selects functions, and its
--attempts are 3 by default:`,
      table: CODE_OPTIONS,
    },
  ],
  details: [
    `--engine tlaps checks the proofs of spec/tlaps, or a .tla file with TLAPS proofs. It needs no Java.
It takes --forget, --workers and --json. Its --only matches MODULE:THEOREM. Its --record skips the
modules that spec/tlaps/checked.json has unchanged, and adds the others.`,
  ],
  examples: [
    "lockstep prove Raft",
    "lockstep prove Raft --engine tlaps",
    "lockstep prove Code --only Vote",
    "lockstep prove Raft --forget VoteIsFree",
  ],
  exitCodes: `0 every obligation is proved; 1 one is not, cvc5 does not confirm one, or a
changed axiom needs --recheck; 2 bad usage, or a module or code that the prover cannot
translate; 3 there is no Java, TLC, z3, cvc5 or tlapm, or a solver does not answer.`,
};

type Flags = OptionValues<typeof OPTIONS>;

/** Each z3 takes some hundred megabytes. */
export const PROOF_WORKERS = Math.min(4, availableParallelism());

export const proveCommand: Command = {
  name: "prove",
  help: HELP,
  options: OPTIONS,
  choices: () => ({
    options: { forget: forgettableRules() },
    words: [{ choices: [...proofNames(), CODE], repeats: true, orPath: true }],
  }),
  run: (args, io) => run(args, io).catch(throwAsBadInput),
};

/** The rules that some proof of the package can forget. A shell cannot wait for Java to parse them. */
function forgettableRules(): readonly string[] {
  const models = join(packageFolder(), "spec", "models");
  const modules = readdirSync(models).filter((name) => /^Forgotten\w*Rules\.tla$/.test(name));
  const files = [...modules.map((name) => join(models, name)), ...proofNames().map(proofFile)];
  const text = files.map((file) => readFileSync(file, "utf8")).join("\n");
  return [...new Set(text.match(/(?<=^Forgotten)\w+/gm))];
}

/** A module that cannot be parsed or translated is bad input. Other errors stay as they are. */
export function throwAsBadInput(error: unknown): never {
  const isOfModule = error instanceof RefusedError || error instanceof ParseError;
  throw isOfModule ? badInput(markedMessageOf(error)) : error;
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
async function run(args: readonly string[], io: CommandIo): Promise<ExitCode> {
  const { values: flags, positionals } = parseWords(args, OPTIONS);
  await renewSpec(io);
  if (oneOf("--engine", flags.engine ?? "lockstep", ["lockstep", "tlaps"]) === "tlaps") {
    const [other] = given(flags, [
      "recheck",
      "z3",
      "seed",
      "attempts",
      "cache",
      "dump",
      "verbose",
      "core",
    ]);
    if (other !== undefined) throw badInput(`--${other} does not go with --engine tlaps.`);
    const workers = integerOption("--workers", flags.workers, 1, 64) ?? PROOF_WORKERS;
    return proveWithTlaps(positionals, { ...flags, workers }, io);
  }
  if (positionals.includes(CODE)) return proveTheCode(positionals, flags, io);
  if (flags.core !== undefined || flags.record) {
    throw badInput(
      `--core and --record are for the code: run ${keepWhole(`lockstep prove ${CODE}`)}.`,
    );
  }
  const names = positionals.length > 0 ? positionals : proofNames();
  const files = new Map(names.map((name) => [name, fileOf(name)]));
  const options = await readOptions(flags, io);
  const sany = await locateModelChecker(io.env);
  const proofs: NamedProof[] = [];
  const rules = new Set<string>();
  for (const [name, file] of files) {
    const begin = performance.now();
    const tree = await readProof(file, sany);
    if (flags.forget !== undefined && !rulesOf(tree).includes(flags.forget)) {
      // A proof that the user has named must have the rule. Any other proof is skipped.
      if (positionals.length > 0) throw unknownRule(flags.forget, name, rulesOf(tree));
      for (const rule of rulesOf(tree)) rules.add(rule);
      continue;
    }
    const statement = statementOf(tree);
    io.stderr(`${name}: proving\n`);
    const result = await prove(tree, {
      ...options,
      onOutcome: observer(name, tree.rootModule, flags, io),
    });
    const seconds = (performance.now() - begin) / 1000;
    // A false axiom proves anything. One from another Counting.tla counts only if cvc5 has proved
    // it.
    const uncheckedAxioms = statement.axioms
      .filter((axiom) => !axiom.isOurs && !result.recheck?.axioms.includes(axiom.name ?? ""))
      .map((axiom) => axiom.name ?? "");
    const unchecked = findUnchecked(describeProof(tree.rootModule, tree.modules));
    // A forgotten rule has its counterexample in a model.
    const [lost] = flags.forget === undefined ? result.notProved : [];
    const breakingStep = lost === undefined ? null : await findBreakingStep(tree, lost, options.z3);
    proofs.push({ name, ...result, breakingStep, statement, uncheckedAxioms, unchecked, seconds });
    // One failed proof is enough to show that the forgotten rule is needed.
    if (flags.forget !== undefined && result.notProved.length > 0) break;
  }
  // All proofs were skipped, because none has the rule of --forget.
  if (proofs.length === 0) throw unknownRule(flags.forget ?? "", "the spec", [...rules]);
  // A run without any obligation has no failure, and would pass.
  const isEmpty = ({ obligations, recheck }: NamedProof) =>
    obligations + (recheck ? recheck.axioms.length + recheck.notConfirmed.length : 0) === 0;
  if (proofs.every(isEmpty)) {
    throw badInput(
      `--only ${flags.only} matches no obligation. Give LEMMA:ACTION, or a part of it.`,
    );
  }
  const holds = proofs.every(hasNoFailure);
  // A result from the cache was not proved in this run, so it makes the run incomplete, as --only
  // does.
  const isComplete = flags.only === undefined && proofs.every(({ cached }) => cached === 0);
  const document = {
    holds,
    isComplete,
    forgotten: flags.forget ?? null,
    seed: options.seed,
    proofs,
  };
  io.stdout(flags.json ? jsonText(document) : proofReport(proofs, isComplete, flags, io));
  if (holds && positionals.every((name) => proofNames().includes(name))) adviseAccept(io);
  return holds ? EXIT.holds : EXIT.violated;
}

function adviseAccept(io: CommandIo): void {
  if (readSpecEdits(specFolders()).edited.length > 0) io.stderr(NEXT.accept);
}

async function proveTheCode(names: readonly string[], flags: Flags, io: CommandIo) {
  const other = (["forget", "recheck", "cache", "dump"] as const).find((name) => flags[name]);
  if (names.length > 1 || other !== undefined) {
    throw badInput(`Prove ${CODE} without ${other === undefined ? "other names" : `--${other}`}.`);
  }
  requireNonEmpty("--core", flags.core);
  requireClone(`prove ${CODE}`);
  const { z3, workers, seed, only, attempts } = await readOptions(flags, io);
  const options = {
    z3,
    workers,
    seed,
    only,
    core: flags.core,
    record: flags.record,
    // The proof of the code has its own default, which the one from `readOptions` must not replace.
    attempts: flags.attempts === undefined ? undefined : attempts,
    onAnswer: (about: readonly { name: string }[], isProved: boolean, steps: number) => {
      const what = about.length > 1 ? counted(about.length, "obligation") : about[0]?.name;
      if (flags.verbose) io.stderr(`${steps} ${what}${isProved ? "" : " NOT PROVED"}\n`);
    },
  };
  const proof = await runCodeProof(options, await locateModelChecker(io.env), io);
  // The flags that the report adds to its commands for repeating a failure.
  const repeated = (["core", "seed", "attempts", "z3"] as const)
    .map((flag) => (flags[flag] === undefined ? "" : ` --${flag} ${quoted(flags[flag])}`))
    .join("");
  const document = {
    holds: proof.holds,
    isComplete: isWhole(proof),
    seed,
    code: codeDocument(proof),
  };
  io.stdout(flags.json ? jsonText(document) : codeReport(proof, repeated, io));
  if (proof.holds) adviseAccept(io);
  return exitCodeOfCode(proof);
}

function fileOf(name: string): string {
  if (proofNames().includes(name)) return proofFile(name);
  if (name.endsWith(".tla") && statsOf(name)?.isFile()) return name;
  throw badInput(
    `There is no proof ${quoted(name)}. Name a .tla file, or one of: ${[...proofNames(), CODE].join(", ")}.`,
  );
}

function unknownRule(rule: string, where: string, rules: readonly string[]): Error {
  return badInput(
    `--forget ${rule}: ${where} has no such rule. It has: ${rules.join(", ") || "none"}.`,
  );
}

async function readOptions(flags: Flags, io: CommandIo) {
  for (const name of ["z3", "cache", "dump"] as const) requireNonEmpty(`--${name}`, flags[name]);
  await requireNoTrace("--cache", flags.cache);
  const env = { ...io.env, LOCKSTEP_Z3: flags.z3 ?? io.env.LOCKSTEP_Z3 };
  const read = <T>(name: "only" | "cache", parse: (text: string) => T) => {
    const text = flags[name];
    try {
      return text === undefined ? undefined : parse(text);
    } catch (error) {
      throw badInput(`--${name} ${text}: ${error instanceof Error ? error.message : error}.`);
    }
  };
  return {
    forgotten: flags.forget,
    seed: integerOption("--seed", flags.seed, 0, 9_999_999) ?? 0,
    workers: integerOption("--workers", flags.workers, 1, 64) ?? PROOF_WORKERS,
    attempts:
      integerOption("--attempts", flags.attempts, 1, 36) ??
      (flags.forget === undefined ? DEFAULT_ATTEMPTS : ATTEMPTS_WITHOUT_RULE),
    only: read("only", (text) => new RegExp(text)),
    cache: read(
      "cache",
      // The flag "a+" creates the file if it is missing.
      (file) => new Set(readFileSync(file, { encoding: "utf8", flag: "a+" }).split("\n")),
    ),
    z3: await chooseZ3(env, (line) => io.stderr(`${line}\n`)),
    cvc5: flags.recheck ? io.env.LOCKSTEP_CVC5 || "cvc5" : undefined,
  };
}

/** Reports progress, and writes the files that the flags ask for. */
function observer(name: string, module: string, flags: Flags, io: CommandIo) {
  const report = progressReporter(io, { everySeconds: 5 });
  let count = 0;
  return (outcome: ObligationOutcome, script: string, index: number) => {
    const { lemma, action, provedBy, steps, goal } = outcome;
    count += 1;
    if (provedBy === null)
      io.stderr(`${name}: not proved: ${claimOf(outcome)} (${lemma}:${action})\n`);
    // --verbose lists each obligation on which z3 has spent steps. One from the cache has 0.
    if (!flags.verbose)
      report(() => `${name}: ${counted(count, "obligation")}, the last: ${claimOf(outcome)}`);
    else if (steps > 0)
      io.stderr(`${steps} ${lemma}:${action}${goal ? ` NOT PROVED ${goal}` : ""}\n`);
    if (flags.cache && provedBy === "z3") appendFileSync(flags.cache, `${digest(script)}\n`);
    // The script is empty if each goal is among the hypotheses, so that z3 was not asked.
    if (flags.dump && script !== "") {
      const file = join(flags.dump, `${module}-${lemma}-${action}-${index + 1}.smt2`);
      writeOut(file, smtFileOf(script), "give --dump another folder");
    }
  };
}
