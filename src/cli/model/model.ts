/** `lockstep model`: checks models of the spec, and compares the results with the manifest. */

import { availableParallelism } from "node:os";
import { keepWhole } from "../../support/keep-whole.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { needsPackage, SINGLE_FILE } from "../../support/single-file.ts";
import { checkModel, type ModelChecker } from "../../tla/model-check/check-model.ts";
import {
  type Checkpoints,
  digestModel,
  isCheckpointOf,
  readDigest,
  saveDigest,
  workersOfCheckpoint,
} from "../../tla/model-check/checkpoints.ts";
import { isModelFile } from "../../tla/model-check/custom/find-model.ts";
import { folderOf, type Model, readManifest } from "../../tla/model-check/manifest.ts";
import { limitWorkers, ONE_WORKER, suitsPool } from "../../tla/model-check/run-tlc.ts";
import { shareCores, type Task } from "../../tla/model-check/share-cores.ts";
import type { ModelVerdict } from "../../tla/model-check/verdict.ts";
import { TlcPool } from "../../tla/setup/tlc-pool.ts";
import { badInput, type Command, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import type { Help } from "../help.ts";
import { jsonText } from "../io.ts";
import { outFolder } from "../out-folder.ts";
import { counted, duration } from "../progress.ts";
import { renewSpec } from "../renew-spec.ts";
import { tuneForSearch } from "../tune-v8.ts";
import {
  COMMON_OPTIONS,
  CUSTOM_MODEL_OPTIONS,
  MODEL_OPTIONS,
  type ModelArguments,
  parseModelArguments,
  selectModels,
} from "./arguments.ts";
import { compiledVerdicts, type LeftOut } from "./compiled.ts";
import { checkCustomModel } from "./custom.ts";
import { distributedVerdicts, join } from "./distributed.ts";
import { dropAllowed, dropsProperties, NO_HARM_FOUND } from "./early-signs.ts";
import { exportModel } from "./export.ts";
import { checkEdits } from "./first/check-edits.ts";
import { locateChecker } from "./locate.ts";
import { createModel } from "./new.ts";
import { announceIgnored, listing, modelProgressReporter, verdictText } from "./text.ts";

const HELP: Help = {
  summary: [
    `Runs TLC, the TLA+ model checker, on models of the spec: every behavior within a model's
bounds. It compares the result, the violated property and the number of states with
spec/models/manifest.json. A model also fails if one of its actions never happened, or if it
would ignore an edit of the spec. To test an edit, run First. It chooses its models by what you have
edited, and their numbers of states may change. Then it proves the edited spec.`,
  ],
  usages: [
    "lockstep model [NAME...] [OPTIONS]",
    "lockstep model FILE.cfg [OPTIONS]",
    "lockstep model --new NAME",
  ],
  operands: [
    `NAME is a model of the manifest; without any, all models of --size. FILE.cfg is a model of your
own, with FILE.tla beside it; or name both files. It may extend the modules of the spec.`,
  ],
  sections: [
    { heading: "Options of a model of your own:", table: CUSTOM_MODEL_OPTIONS },
    { table: COMMON_OPTIONS },
  ],
  examples: [
    { command: "lockstep model First", purpose: "after any edit of the spec" },
    { command: "lockstep model", purpose: "all models that take seconds" },
    { command: "lockstep model Smoke", purpose: "one model, and the actions that it took" },
    {
      command: "lockstep model ForgetVoteIsFree",
      purpose: "a forgotten rule, and its counterexample step by step",
    },
    "lockstep model Smoke --engine compiled",
    "lockstep model --size full --workers 2",
    "lockstep model Reduced4x2 --checkpoints states/",
    "lockstep model Reduced4x2 --resume states/",
    "lockstep model Reads --distributed --workers 2",
    "lockstep model --list",
    "lockstep model Smoke --export smoke/",
    "lockstep model MyModel.cfg",
    "lockstep model MyModel.cfg --expect violated:ElectionSafety",
  ],
  exitCodes: `0 every model has the expected result; 1 one has another result, or its pass is in
doubt; 2 bad usage, an invalid spec, or a model that the chosen engine does not support; 3 there is
no Java or no TLC, or memory ran out.`,
};

export const modelCommand: Command = {
  name: "model",
  help: HELP,
  options: MODEL_OPTIONS,
  choices: () => ({
    words: [{ choices: readManifest().map(({ name }) => name), repeats: true, orPath: true }],
  }),
  run: async (args, io) => {
    const options = parseModelArguments(args);
    if (options.newModel !== null) return createModel(options.newModel, io);
    await renewSpec(io);
    if (options.exportTo !== null) return exportModel(options.exportTo, options, io);
    if (options.accept !== null) {
      if (SINGLE_FILE !== null) throw needsPackage("model --accept");
      const { acceptSpec } = await import("./accept.ts");
      return await acceptSpec(options.accept, options, io);
    }
    if (options.engine !== "tlc" || options.names.some(isModelFile)) tuneForSearch();
    if (options.names.some(isModelFile)) return await checkCustomModel(options, io);
    const models = selectModels(options);
    if (options.list) {
      io.stdout(options.json ? `${JSON.stringify({ models })}\n` : listing(models));
      return EXIT.holds;
    }
    if (options.checkpoints !== null && models.length !== 1) {
      throw badInput("--checkpoints and --resume take the name of one model.");
    }
    const isPlainRun = options.checkpoints === null && options.listen === null;
    const [only, ...others] = models;
    if (isPlainRun && options.join === null && only?.isForEdits && others.length === 0)
      return await checkEdits(only, createCheck(options, io), options, io);
    if (!dropsProperties(options)) return await checkModels(models, options, io);

    return await withScratchFolder("lockstep-harm-", async (scratch) => {
      const code = await checkModels(
        models.map((model) => dropAllowed({ model, folder: folderOf(model) }, options, scratch)),
        options,
        io,
      );
      if (code === EXIT.holds && options.looksOnlyForHarm) io.stderr(NO_HARM_FOUND);
      return code;
    });
  },
};

async function checkModels(
  models: readonly Model[],
  options: ModelArguments,
  io: CommandIo,
): Promise<ExitCode> {
  if (options.join === null) for (const model of models) announceIgnored(model, io);
  if (options.engine === "compiled") {
    return await report(models, compiledVerdicts(models, options, io), options, io);
  }
  if (options.checkpoints !== null) {
    const { folder, resume } = options.checkpoints;
    outFolder(folder, resume === null ? "--checkpoints" : "--resume");
    if (resume !== null) requireSameRun(resume, models, options.workers);
    for (const model of models) bindToModel(options.checkpoints, model, io);
  }
  const checker = await locateChecker(io);
  if (options.join !== null) return await join(options.join, options.workers ?? 1, checker, io);
  const { listen } = options;
  const pool = new TlcPool(checker);
  const checkers = models.length === 1 ? checker : { ...checker, pool };
  const verdicts =
    listen === null
      ? shareCores(planTasks(models, options, checkers, io), CORES)
      : distributedVerdicts(models, { ...options, listen }, checker, io);
  return await report(models, verdicts, options, io).finally(() => pool.close());
}

/** Returns a function that checks one named model with the chosen engine. */
function createCheck(options: ModelArguments, io: CommandIo) {
  let checker: ModelChecker | undefined;
  return async (model: Model): Promise<ModelVerdict> => {
    if (options.engine !== "compiled") checker ??= await locateChecker(io);
    const outcomes =
      checker === undefined
        ? compiledVerdicts([model], options, io)
        : shareCores(planTasks([model], options, checker, io), CORES);
    for await (const outcome of outcomes) if ("ok" in outcome) return outcome;
    throw new Error(`The model ${model.name} was named, so it cannot be left out.`);
  };
}

/**
 * A checkpoint belongs to one model and one number of workers. With others, TLC gives wrong
 * results.
 */
function requireSameRun(run: string, [model]: readonly Model[], workers: number | undefined): void {
  if (model !== undefined && !isCheckpointOf(run, model.module)) {
    throw badInput(`${run} was not saved by the model ${model.name}.`);
  }
  const saved = workersOfCheckpoint(run);
  if (workers === undefined || workers === saved) return;
  throw badInput(
    `${run} was saved with --workers ${saved}; TLC can continue only with the same number.`,
  );
}

/** TLC does not explore or check the saved states again, so it would miss an edit of the model. */
function bindToModel({ folder, resume }: Checkpoints, model: Model, io: CommandIo): void {
  const digest = digestModel(model);
  if (resume === null) {
    saveDigest(folder, digest);
    return;
  }
  const saved = readDigest(resume);
  if (saved === null) {
    io.stderr(
      `note: ${resume} has no digest of its model. The result holds only if the spec is unchanged.\n`,
    );
  } else if (saved !== digest) {
    throw badInput(
      `${resume} was saved by another model, or the spec has changed since. ` +
        `Start again: ${keepWhole(`lockstep model ${model.name} --checkpoints FOLDER`)}`,
    );
  }
}

const CORES = availableParallelism();

/** With one worker, a model with this many states takes longer than most small models together. */
const LONG_STATES = 100_000;

/** Models with one worker share the cores. The others take all cores. */
function planTasks(
  models: readonly Model[],
  options: ModelArguments,
  checker: ModelChecker,
  io: CommandIo,
): readonly Task<ModelVerdict>[] {
  const { checkpoints } = options;
  return models.map((model) => {
    const isOneOfMany = models.length > 1 && suitsPool(model);
    const wanted = options.workers ?? (isOneOfMany ? 1 : workersOf(model, checkpoints));
    const workers = limitWorkers(wanted, model, checker.jar);
    if (workers < wanted && checkpoints?.resume)
      throw badInput(
        `${checkpoints.resume} was saved with ${wanted} workers. ${ONE_WORKER} Start again with --checkpoints.`,
      );
    if (workers < (options.workers ?? 1)) io.stderr(`${model.name}: ${ONE_WORKER}\n`);
    return {
      cores: workers,
      isLong: isOneOfMany && (model.generatedStates ?? 0) > LONG_STATES,
      run: () => {
        const onProgress = modelProgressReporter(model, workers, io);
        const checkpointOption = checkpoints === null ? {} : { checkpoints };
        return checkModel(model, checker, { workers, onProgress, ...checkpointOption });
      },
    };
  });
}

function workersOf(model: Model, checkpoints: Checkpoints | null): number {
  const saved = checkpoints?.resume ?? null;
  return saved === null ? (model.workers ?? CORES) : workersOfCheckpoint(saved);
}

/** Prints the outcomes as they come, one for each model in order, and then a summary. */
async function report(
  models: readonly Model[],
  outcomes: AsyncIterable<ModelVerdict | LeftOut>,
  { json, engine, looksOnlyForHarm }: ModelArguments,
  io: CommandIo,
): Promise<ExitCode> {
  const begin = performance.now();
  const verdicts: ModelVerdict[] = [];
  const leftOut: LeftOut[] = [];
  for await (const outcome of outcomes) {
    const model = models[verdicts.length + leftOut.length] as Model;
    if ("why" in outcome) {
      leftOut.push(outcome);
      if (!json) io.stdout(`- ${outcome.name} is left out: ${outcome.why}\n`);
    } else {
      verdicts.push(outcome);
      if (!json) io.stdout(verdictText(model, outcome, models.length === 1, io));
    }
  }
  const seconds = (performance.now() - begin) / 1000;
  const failed = verdicts.filter(({ ok }) => !ok).map(({ name }) => name);
  if (json) {
    io.stdout(jsonText({ models: verdicts, ...(engine === "compiled" ? { leftOut } : {}) }));
  } else if (models.every(({ isForEdits }) => isForEdits)) {
    if (failed.length === 0 && !looksOnlyForHarm)
      io.stdout(
        `A pass is no proof: spec/MCFirst.tla says what it cannot see. For a proof, run: ${keepWhole("npx lockstep prove Raft")}\n`,
      );
  } else if (verdicts.length !== 1) {
    // A single verdict needs no summary.
    const states = verdicts.reduce((sum, { distinctStates }) => sum + (distinctStates ?? 0), 0);
    const result =
      failed.length === 0
        ? "all as the manifest says"
        : `${failed.length} not as the manifest says: ${failed.join(", ")}`;
    const skipped = leftOut.length === 0 ? "" : `${leftOut.length} left out; `;
    const work = `${counted(states, "distinct state")}, ${duration(seconds)}`;
    io.stdout(`${counted(verdicts.length, "model")}, ${result}; ${skipped}${work}\n`);
  }
  return failed.length === 0 ? EXIT.holds : EXIT.violated;
}
