/** `lockstep start`, which is what `npm start` runs: the whole loop, and a table. */

import { join } from "node:path";
import {
  createCompiledEngine,
  createTlcEngine,
  locateTlcInstallation,
} from "../../../trace-check/index.ts";
import { describeProof } from "../../prove/prover/describe-proof.ts";
import { readProof } from "../../prove/prover/modules.ts";
import { type ProveOptions, proofFile, prove } from "../../prove/prover/prove.ts";
import { packageFolder } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { findUnchecked } from "../../tla/edits/unchecked.ts";
import { UNPROVED_FIELDS } from "../../tla/engine/unproved.ts";
import { checkModel, type ModelChecker } from "../../tla/model-check/check-model.ts";
import { exploreModel } from "../../tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../tla/model-check/compiled/spec-of-model.ts";
import { type Command, type CommandIo, exitCodeOfVerdict } from "../command.ts";
import { version } from "../dispatch.ts";
import type { Help } from "../help.ts";
import { jsonText } from "../io.ts";
import { announceIgnored } from "../model/text.ts";
import { JSON_OPTION, parseFlags } from "../option-table.ts";
import { integerOption } from "../options.ts";
import { PROOF_WORKERS, throwAsBadInput } from "../prove.ts";
import { canProveCode, codeDocument } from "../prove-code.ts";
import { tuneForSearch, tuneV8 } from "../tune-v8.ts";
import { chooseZ3 } from "../z3.ts";
import { proveClients } from "./client-proof.ts";
import {
  type Checker,
  findModel,
  type LoopOptions,
  type LoopResult,
  type ModelEngine,
  runLoop,
  SMOKE_MODEL,
  type TimedProof,
} from "./loop.ts";
import { proveRaftActions } from "./raft-actions.ts";
import { summaryText } from "./summary.ts";
import { addTypeInvariant } from "./typed-plain.ts";

/** Enough to meet every kind of fault, and to be over in well under a minute. */
const DEFAULT_RUNS = 200;
const SIZES = [3, 5];
/** TLC gets every 50th run: for the same steps it needs much longer than the compiled spec. */
const TLC_ONE_IN = 50;

const OPTIONS = {
  "runs N": `number of runs (${DEFAULT_RUNS})`,
  "seed S": "the seed of the first run; each further run has the next one (1)",
  verbose: "also count each kind of fault and each action, and show the time of each stage",
  ...JSON_OPTION,
};

const HELP: Help = {
  summary: [
    "Checks everything once, and ends with a table. In a clone, npm start does this.",
    "",
    `The compiled engine explores the model Smoke, and TLC the model Plain. z3 proves Raft.tla and the
code of its actions. It proves linearizability if that proof is not recorded for the present text.
The implementation runs in simulated clusters of 3 and 5 servers under every kind of fault, and each
of its steps is compared with the spec. TLC gives a second opinion on every 50th run.`,
  ],
  usages: ["lockstep start [OPTIONS]"],
  sections: [{ table: OPTIONS }],
  examples: ["npm start", "npm start -- --seed 42", "lockstep start --runs 1000 --json"],
  remarks: [
    "",
    `TLC needs Java. The proofs need Java and z3, and that of the code needs a clone. The table says
what was left out.`,
  ],
  exitCodes: `0 everything that was checked holds; 1 something does not; 2 bad usage; 3 nothing wrong
was found, but a history is too large to check for linearizability.`,
};

export const startCommand: Command = {
  name: "start",
  help: HELP,
  options: OPTIONS,
  run: async (args, io) => {
    const values = parseFlags(args, OPTIONS);
    const runs = integerOption("--runs", values.runs, 1, 999_999_999) ?? DEFAULT_RUNS;
    const seed = integerOption("--seed", values.seed, 0, 999_999_999) ?? 1;
    const begin = performance.now();
    const report = (line: string) => io.stderr(`${line}\n`);
    report("Checking the spec, its proofs and the implementation. This takes about a minute.");
    announceIgnored({ ...findModel(SMOKE_MODEL), isBesidePlain: true }, io);
    tuneV8();
    tuneForSearch();
    const { leftOut, ...tools } = await findTools(io, report);
    const result = await runLoop({ ...tools, runs, seed, sizes: SIZES, onStage: report });
    const seconds = (performance.now() - begin) / 1000;
    io.stdout(
      values.json
        ? documentOf(result, leftOut, seed, seconds)
        : summaryText({ result, sizes: SIZES, leftOut, seconds, isVerbose: values.verbose }, io),
    );
    // The compiled spec needs no Java, so every step is checked even without it.
    return exitCodeOfVerdict(result.verdict);
  },
};

type Provers = "prover" | "clientProver" | "codeProver";

interface Tools extends Pick<LoopOptions, "plainEngine" | Provers | "download"> {
  readonly modelEngine: ModelEngine | null;
  readonly checkers: readonly Checker[];
  /**
   * The proofs may add to this very array while they run, so do not copy it before then.
   */
  readonly leftOut: readonly string[];
}

/** The available tools. Without Java, also what must be left out, and how to get it. */
async function findTools(io: CommandIo, report: (line: string) => void): Promise<Tools> {
  const compiled: Checker = { engine: createCompiledEngine(), oneIn: 1 };
  try {
    const installation = await locateTlcInstallation(io.env, report);
    const tlc: Checker = {
      engine: createTlcEngine(installation, { inOneJvm: true }),
      oneIn: TLC_ONE_IN,
    };
    return {
      modelEngine: exploreWith(new ModelCompiler(async () => installation)),
      plainEngine: checkBriefly(installation),
      checkers: [tlc, compiled],
      ...findProver(installation, io),
    };
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    const modelEngine = await compiledEngine(error);
    const isLeftOut = modelEngine === null;
    return {
      modelEngine,
      checkers: [compiled],
      leftOut: [
        isLeftOut
          ? "the models, which only Java parses after your edit, and TLC's second opinion on the steps"
          : "the model Plain, and a second opinion on the steps: TLC does both",
        "the proofs: Java parses their modules",
        `why, and what to do: ${error.message}`,
      ],
    };
  }
}

/** The provers wait for z3, so that TLC can explore the model during its download. */
function findProver(
  sany: ModelChecker,
  io: CommandIo,
): Pick<Tools, Provers | "download" | "leftOut"> {
  const leftOut: string[] = [];
  const found = chooseZ3(io.env, (line) => io.stderr(`${line}\n`)).catch((error: unknown) => {
    if (!(error instanceof EnvironmentError)) throw error;
    leftOut.push(`the proofs. ${error.message}`);
    return null;
  });
  // Two proofs share the cores.
  const workers = canProveCode() ? Math.ceil(PROOF_WORKERS / 2) : PROOF_WORKERS;
  const onLeftOut = (why: string) => leftOut.push(`the proof of the code: ${why}`);
  return {
    prover: async () => {
      const z3 = await found;
      return z3 && (await proveRaft({ z3, workers }, sany).catch(throwAsBadInput));
    },
    clientProver: async () => {
      const z3 = await found;
      const leaveOut = (why: string) => leftOut.push(`the proof about clients: ${why}`);
      const home = join(packageFolder(), "spec");
      return (
        z3 && (await proveClients(home, { z3, workers }, sany, leaveOut).catch(throwAsBadInput))
      );
    },
    codeProver: async () => {
      const z3 = await found;
      return z3 && (await proveRaftActions({ z3, workers }, sany, io, onLeftOut));
    },
    download: found,
    leftOut,
  };
}

async function proveRaft(
  solvers: Pick<ProveOptions, "z3" | "workers">,
  sany: ModelChecker,
): Promise<TimedProof> {
  const begin = performance.now();
  const tree = await readProof(proofFile("Raft"), sany);
  const result = await prove(tree, { ...solvers, stopsEarly: true });
  const { problems } = findUnchecked(describeProof(tree.rootModule, tree.modules));
  return { ...result, unchecked: problems, seconds: (performance.now() - begin) / 1000 };
}

/**
 * TLC as for a short search: without Java's optimiser, and without a count of each action. That takes
 * half the CPU time. The numbers of states are still compared with the manifest.
 */
function checkBriefly(tlc: ModelChecker): ModelEngine {
  return (model) =>
    withScratchFolder("lockstep-start-", (scratch) => {
      const brief = { ...model, seconds: 0, actionsCountedBy: SMOKE_MODEL };
      return checkModel(addTypeInvariant(brief, scratch), tlc, { workers: 1 });
    });
}

function exploreWith(compiler: ModelCompiler): ModelEngine {
  return async (model) => {
    const spec = await compiler.compile(model).catch(throwAsBadInput);
    return await endingAtSignal(() => exploreModel(model, spec));
  };
}

/** The compiled spec. Null if the spec has a construct that only SANY parses, which needs Java. */
async function compiledEngine(why: EnvironmentError): Promise<ModelEngine | null> {
  // The compiler asks for Java only if it needs SANY. It then gets `why`, which is recognized
  // below.
  const compiler = new ModelCompiler(() => Promise.reject(why));
  try {
    await compiler.treeOf(findModel(SMOKE_MODEL).module);
  } catch (error) {
    if (error === why) return null;
    throw error;
  }
  return exploreWith(compiler);
}

function documentOf(
  result: LoopResult,
  leftOut: readonly string[],
  seed: number,
  seconds: number,
): string {
  const { model, plainModel, proof, clientProof, code, campaign, fuzzSeconds, engines, verdict } =
    result;
  const { runs, events, commands, faults, actions, failure, undecided } = campaign;
  const document = {
    version: version(),
    holds: verdict === "holds",
    verdict,
    ...UNPROVED_FIELDS,
    leftOut,
    seconds,
    model,
    plainModel,
    proof,
    clientProof,
    code: code && codeDocument(code),
    fuzz: {
      seed,
      runs,
      events,
      commands,
      faults,
      coverage: actions,
      failure,
      undecided,
      seconds: fuzzSeconds,
    },
    check: engines,
  };
  return jsonText(document);
}
