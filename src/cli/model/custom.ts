/**
 * `lockstep model FILE.cfg`: checks a custom model, which is one that the manifest does not list.
 */

import { availableParallelism } from "node:os";
import { markedMessageOf } from "../../support/keep-whole.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { adviceOn } from "../../tla/model-check/custom/advice.ts";
import type { Doubt } from "../../tla/model-check/custom/doubts.ts";
import { findCustomModel, NoModelError } from "../../tla/model-check/custom/find-model.ts";
import { itfOf } from "../../tla/model-check/custom/itf.ts";
import { reasonOf } from "../../tla/model-check/custom/reason.ts";
import { adviseOnMiddleSets } from "../../tla/model-check/custom/safe-raft.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import type { PrintedState } from "../../tla/model-check/tlc-report.ts";
import {
  listNeverTaken,
  readConfiguration,
  verdictOnModel,
} from "../../tla/model-check/verdict.ts";
import { badInput, type CommandIo, EXIT, type ExitCode, messageOf } from "../command.ts";
import { jsonText, withoutLayout } from "../io.ts";
import { outFolder } from "../out-folder.ts";
import type { ModelArguments } from "./arguments.ts";
import { COUNTS_MAY_DIFFER, type CustomVerdict, customVerdictText } from "./custom-text.ts";
import { dropAllowed, dropsProperties, NO_HARM_FOUND } from "./early-signs.ts";
import { saveCounterexample, traceOfCounterexample } from "./save-counterexample.ts";
import {
  type SearchResult,
  searchCustomModel,
  withAllActions,
  withNamedSteps,
} from "./search-custom.ts";
import { announceIgnored, modelProgressReporter } from "./text.ts";
import { searchWithoutOverrides } from "./without-overrides.ts";

/** @throws CommandError if the files are not a model, or the engine does not support it */
export async function checkCustomModel(options: ModelArguments, io: CommandIo): Promise<ExitCode> {
  const given = withSimulation(modelFromFiles(options.names, options.libraries), options);
  if (!dropsProperties(options)) return await checkAndReport(given, options, io);

  return await withScratchFolder("lockstep-harm-", async (scratch) => {
    const model = dropAllowed(given, options, scratch);
    const configuration = readConfiguration(model, given.folder);
    const flags = [
      ...given.flags,
      ...(options.looksOnlyForHarm ? ["--only-harm"] : []),
      ...options.allowed.flatMap((name) => ["--allow", name]),
    ];
    const code = await checkAndReport({ ...given, model, configuration, flags }, options, io);
    if (code === EXIT.holds && options.looksOnlyForHarm && options.expected === null)
      io.stderr(NO_HARM_FOUND);
    return code;
  });
}

async function checkAndReport(
  custom: CustomModel,
  options: ModelArguments,
  io: CommandIo,
): Promise<ExitCode> {
  if (options.out !== null) outFolder(options.out);
  if (options.expected === null || options.expected === "pass")
    announceIgnored(custom.model, io, custom);
  const { verdicts, printed } = await runEngines(custom, options, io);
  const disagreement = disagreementOf(verdicts, custom.configuration.properties);
  const texts = verdicts.map((verdict, index) => {
    const text = customVerdictText(custom, verdict, io);
    // If the engines agree, the second would only repeat the details of the first.
    return index > 0 && disagreement === null ? text.slice(0, text.indexOf("\n") + 1) : text;
  });
  const agreement = verdicts.every(({ result, countsAsTlc }) => countsAsTlc || result !== "pass")
    ? "Both engines agree."
    : `Both engines give the same verdict. ${COUNTS_MAY_DIFFER}`;
  if (verdicts.length > 1) texts.push(`${disagreement ?? agreement}\n`);
  // With --format itf, standard output has only the first engine's counterexample.
  if (options.isItf) {
    io.stderr(texts.join(""));
    if (printed.length > 0) io.stdout(jsonText(itfOf(custom.files.join(" "), printed)));
  } else if (options.json) {
    io.stdout(jsonText({ models: verdicts, ...(verdicts.length > 1 ? { disagreement } : {}) }));
  } else {
    io.stdout(texts.join(""));
  }
  if (verdicts.some(({ result, ok }) => result === "fail" && !ok)) return EXIT.violated;
  if (verdicts.some(({ result }) => result === "error")) return EXIT.badInput;
  return disagreement === null && verdicts.every(({ ok }) => ok) ? EXIT.holds : EXIT.violated;
}

/** The verdict of each chosen engine, and the states of the first one's counterexample. */
async function runEngines(custom: CustomModel, options: ModelArguments, io: CommandIo) {
  const advice = adviseOnMiddleSets(custom);
  if (advice !== null) io.stderr(`note: ${advice}\n`);
  const engines = options.engine === "both" ? (["tlc", "compiled"] as const) : [options.engine];
  const verdicts: CustomVerdict[] = [];
  let printed: readonly PrintedState[] = [];
  for (const engine of engines) {
    // With several workers, TLC's counterexample changes from run to run. That of the other does not.
    const workers = options.workers ?? (engine === "tlc" ? 1 : availableParallelism());
    const { megabytes } = options;
    const onProgress = modelProgressReporter(custom.model, workers, io);
    // Only a simulation writes its behaviors, and only if --out is given.
    const behavioursFolder = options.simulate === null ? undefined : (options.out ?? undefined);
    const onPrint = (line: string) => withoutLayout(io).stderr(`${line}\n`);
    const searched = await searchCustomModel(
      custom,
      {
        engine,
        workers,
        megabytes,
        onProgress,
        onPrint,
        behaviours: behavioursFolder,
        isCompared: engines.length > 1,
      },
      io,
    ).catch((error: unknown) => {
      // The failure of the second engine must not hide a violation that the first has found.
      if (verdicts[0]?.result === "fail") return describeFailure(engine, messageOf(error));
      throw error;
    });
    const isFirst = verdicts.length === 0;
    if (isFirst) printed = searched.report.counterexample;
    verdicts.push(await verdictOf(custom, options, searched, isFirst, io));
  }
  return { verdicts, printed };
}

function describeFailure(engine: SearchResult["engine"], problem: string): SearchResult {
  const report = {
    result: "error",
    problem,
    violated: null,
    counterexample: [],
    distinctStates: null,
    generatedStates: null,
    depth: null,
    actions: new Map(),
  } as const;
  return { engine, report, seconds: 0, workers: 1 };
}

/**
 * The model in these files.
 *
 * @throws CommandError if they are not a model
 */
export function modelFromFiles(
  files: readonly string[],
  libraries: readonly string[] = [],
): CustomModel {
  try {
    return findCustomModel(files, libraries);
  } catch (error) {
    if (error instanceof NoModelError) throw badInput(markedMessageOf(error));
    throw error;
  }
}

/** Applies `--simulate`: random behaviors in place of an exhaustive search. */
function withSimulation(
  custom: CustomModel,
  { simulate: behaviours }: ModelArguments,
): CustomModel {
  if (behaviours === null) return custom;
  return { ...custom, model: { ...custom.model, simulate: { behaviours, ...SIMULATION } } };
}

/** The seed is fixed so that runs repeat. The depth is enough for two terms of Raft. */
const SIMULATION = { depth: 50, seed: 1 };

/**
 * @param isAnalysed whether its counterexample is saved and analysed.
 */
async function verdictOf(
  custom: CustomModel,
  options: ModelArguments,
  searched: SearchResult,
  isAnalysed: boolean,
  io: CommandIo,
): Promise<CustomVerdict> {
  const { seconds, workers, engine } = searched;
  const report = await withAllActions(custom, searched.report, options.megabytes, io);
  const { expected, expectedStates, out } = options;
  const { model, folder, configuration } = custom;
  const neverTaken = listNeverTaken(report);
  // An action that is never taken fails a model of the manifest. A custom model only gets a note,
  // so all such actions are declared as expected.
  const modelWithExpectation = { ...model, expected: expected ?? "pass", notTaken: neverTaken };
  const counterexample = await withNamedSteps(custom, report, io);
  const verdict = verdictOnModel(modelWithExpectation, {
    report: { ...report, counterexample },
    seconds,
    workers,
    folder,
    libraries: custom.libraries,
    engine: engine === "tlc" ? "TLC" : "the compiled engine",
  });
  const advice =
    report.problem === null ? null : adviceOn(report.problem, report.facts ?? {}, custom);
  const problems = [...verdict.problems, ...(advice === null ? [] : [advice])];
  // An unexpected violation ends the search early, so its count of states says nothing.
  const hasEndedEarly = report.result === "fail" && modelWithExpectation.expected === "pass";
  const isOtherCount = expectedStates !== null && report.distinctStates !== expectedStates;
  if (isOtherCount && !hasEndedEarly) {
    const found = report.distinctStates ?? "none: the search did not run";
    problems.push(`expected ${expectedStates} distinct states, found ${found}`);
  }
  const doubts = searched.confirmation?.doubts ?? [];
  const isAccepted = ({ name }: Doubt) => options.acceptedDoubts.includes(name);
  // With another problem, the model is red whatever becomes of the doubts.
  const isInDoubt = problems.length === 0 && !doubts.every(isAccepted);
  problems.push(...doubts.filter((it) => !isAccepted(it)).map(({ text }) => text));
  const accepted = doubts
    .filter(isAccepted)
    .map(({ name, text }) => `${text} Accepted as ${name}.`);
  const isFirstFailure = report.result === "fail" && isAnalysed;
  const trace = isFirstFailure
    ? traceOfCounterexample(custom, verdict.violated, counterexample)
    : null;
  return {
    ...verdict,
    ...(isOtherCount && verdict.ok && { countsDiffer: true }),
    warnings: [...verdict.warnings, ...accepted],
    ...(isInDoubt && { isInDoubt }),
    problems,
    ok: problems.length === 0,
    engine,
    confirmation: searched.confirmation ?? null,
    countsAsTlc: engine === "tlc" || configuration.symmetry === null || configuration.view === null,
    overrides: configuration.overrides.map(({ name: from, target }) => `${from} <- ${target}`),
    why: reasonOf(custom, verdict.violated, report),
    // This is a second search, so it is made only for a violation that was not expected.
    without:
      isFirstFailure && expected === null
        ? await searchWithoutOverrides(custom, searched, io)
        : null,
    trace: trace === null ? null : saveCounterexample(out, custom, trace, io),
  };
}

/**
 * How TLC's verdict differs from the compiled engine's, which comes second. Null if they agree, or
 * only one has run. Counts are compared only after a complete search, because the engines search in
 * different orders.
 */
function disagreementOf(
  [one, other]: readonly CustomVerdict[],
  properties: readonly string[],
): string | null {
  if (one === undefined || other === undefined) return null;
  const outcomeOf = ({ result, violated }: CustomVerdict): string => violated ?? result;
  // TLC does not say which of several temporal properties is violated.
  const isProperty = properties.includes(other.violated ?? "");
  if (one.result === "fail" && one.violated === null && isProperty) return null;
  if (outcomeOf(one) !== outcomeOf(other))
    return `TLC says ${outcomeOf(one)}, the compiled engine ${outcomeOf(other)}.`;
  const isComparable = one.result === "pass" && other.countsAsTlc;
  if (!isComparable || one.distinctStates === other.distinctStates) return null;
  return `TLC found ${one.distinctStates} distinct states, the compiled engine ${other.distinctStates}.`;
}
