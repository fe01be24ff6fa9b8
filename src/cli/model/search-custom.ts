/** Runs one engine on a custom model. */

import { readFile, writeFile } from "node:fs/promises";
import { basename, delimiter, dirname, join, resolve } from "node:path";
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { decodeText } from "../../support/typed-text.ts";
import { ParseError } from "../../tla/compiler/sany.ts";
import type { SpecTree } from "../../tla/compiler/tree.ts";
import {
  EvaluationError,
  RefusedError,
  SymmetryError,
  UndefinedNameError,
} from "../../tla/engine/errors.ts";
import { parseState } from "../../tla/engine/printed-value.ts";
import { exploreCompiled } from "../../tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../tla/model-check/compiled/spec-of-model.ts";
import {
  hasCountedActions,
  withUntakenActions,
} from "../../tla/model-check/compiled/with-untaken.ts";
import { adviceOn } from "../../tla/model-check/custom/advice.ts";
import { ModelFormulas } from "../../tla/model-check/custom/model-formulas.ts";
import { nameSteps, recordsStep } from "../../tla/model-check/custom/name-steps.ts";
import { adviseOtherEngine, ONLY_JAVA } from "../../tla/model-check/custom/other-engine.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import { parserErrorText } from "../../tla/model-check/error-text.ts";
import { limitWorkers, ONE_WORKER, runTlc, type TlcRun } from "../../tla/model-check/run-tlc.ts";
import type { TlcProgress, TlcReport } from "../../tla/model-check/tlc-report.ts";
import { mistakeReport, readTree, textsIn } from "../../tla/parser/in-node.ts";
import { MissingModuleError, MistakeError, UnreadError } from "../../tla/parser/mistake.ts";
import { primedPartIn } from "../../tla/parser/primed-part.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { readTlcBuild } from "../../tla/setup/tlc-build.ts";
import { badInput, type CommandIo } from "../command.ts";
import { quotedAll } from "../quoted.ts";
import { confirmPass, type SearchResult } from "./confirm.ts";
import { confirmViolation } from "./confirm-violation.ts";
import { locateChecker, whySany } from "./locate.ts";

export type { SearchResult };
export type SearchEngine = SearchResult["engine"];

interface SearchOptions
  extends Pick<TlcRun, "workers" | "behaviours" | "timeoutSeconds" | "onPrint"> {
  readonly engine: SearchEngine;
  readonly onProgress: (progress: TlcProgress) => void;
  /** The most memory for the compiled engine. */
  readonly megabytes?: number | undefined;
  /** The caller runs both engines, so a pass of TLC is not confirmed here. */
  readonly isCompared?: boolean;
}

/** @throws CommandError if the spec is invalid, or the compiled engine does not support it */
export async function searchCustomModel(
  custom: CustomModel,
  options: SearchOptions,
  io: CommandIo,
): Promise<SearchResult> {
  const { engine, workers } = options;
  const timed = async (search: () => TlcReport | Promise<TlcReport>): Promise<SearchResult> => {
    const begin = performance.now();
    const report = await withMistake(withInitialState(await search(), custom), custom);
    return { engine, workers, report, seconds: (performance.now() - begin) / 1000 };
  };
  if (engine === "tlc") {
    const checker = await locateChecker(io);
    const compiler = compilerOf(custom, io);
    const readSpec = () => compiler.treeOf(custom.model.module);
    const model = workers > 1 ? await withExactKind(custom, readSpec) : custom.model;
    const allowed = limitWorkers(workers, model, checker.jar);
    if (allowed < workers) io.stderr(`${model.name}: ${ONE_WORKER}\n`);
    const run = { ...checker, ...custom, ...options, model };
    const searched = { ...(await timed(() => runWithJars(run, custom))), workers: allowed };
    if (searched.report.result === "fail")
      return await confirmViolation(searched, { custom, readSpec }, options);
    if (searched.report.result !== "pass" || options.isCompared) return searched;
    if (searched.seconds > LONG_SECONDS)
      io.stderr(
        `  ${model.name}: TLC has found no violation. The compiled engine now tries to confirm that.\n`,
      );
    return await confirmPass(searched, { custom, readSpec, build: readTlcBuild(checker.jar) });
  }
  try {
    const spec = await compilerOf(custom, io).compile(custom.model);
    const warnings =
      custom.configuration.alias === null
        ? []
        : ["The compiled engine prints states without the ALIAS."];
    const search = () => addWarnings(exploreCompiled(spec, options), ...warnings);
    return await timed(() => endingAtSignal(search));
  } catch (error) {
    if (error instanceof MistakeError) throw badInput(mistakeReport(error, foldersOf(custom)));
    if (error instanceof ParseError) throw badInput(parserErrorText(error.message));
    // TLC would fail on these too, so it is not suggested.
    if (
      error instanceof EvaluationError ||
      error instanceof UndefinedNameError ||
      error instanceof SymmetryError
    ) {
      throw badInput(
        `${error.message} ${adviceOn(error.message, error.facts, custom) ?? ""}`.trim(),
      );
    }
    if (!(error instanceof RefusedError)) throw error;
    const files = quotedAll([...custom.files, ...custom.flags]);
    const tlc = {
      command: keepWhole(`npx lockstep model ${files}`),
      isPinned: !io.env.TLA2TOOLS_JAR,
    };
    const advice = adviseOtherEngine(error.facts, custom, tlc);
    throw badInput(`the compiled engine does not take ${files}: ${error.message} ${advice}`);
  }
}

/** After a search of this length, the user is told why there is a second wait. */
const LONG_SECONDS = 60;

/** Any PROPERTY counts as liveness, until the spec shows that all are about states and steps. */
async function withExactKind(
  { model, configuration }: CustomModel,
  readSpec: () => Promise<SpecTree>,
): Promise<CustomModel["model"]> {
  // TLC will report why a spec cannot be read.
  const spec = model.kind === "liveness" ? await readSpec().catch(() => null) : null;
  const isSafety = spec && new ModelFormulas(spec, configuration).listLiveness().length === 0;
  return isSafety ? { ...model, kind: "safety" } : model;
}

/** Without an initial state every property holds trivially, so this is reported as an error. */
function withInitialState(report: TlcReport, { configuration }: CustomModel): TlcReport {
  const name = configuration.specification ?? configuration.init;
  if (report.result !== "pass" || report.distinctStates !== 0 || name === null) return report;
  const problem = `There is no initial state. See ${name}, the constants and any CONSTRAINT.`;
  return { ...report, result: "error", problem };
}

/**
 * Counts the actions of an exhaustive search. TLC's counter crashes on some recursive actions before
 * the search begins. The search is then repeated without it.
 */
async function runCountingActions(run: Omit<TlcRun, "coverage">): Promise<TlcReport> {
  const coverage = run.model.simulate === undefined;
  const counted = await runWithoutByteOrderMark({ ...run, coverage });
  if (!counted.problem?.includes("tlc2.tool.coverage.")) return counted;
  const report = await runWithoutByteOrderMark({ ...run, coverage: false });
  const warning =
    "TLC cannot count the actions of this model, so an action that is never taken is not reported.";
  return addWarnings(report, warning);
}

function addWarnings(report: TlcReport, ...warnings: readonly string[]): TlcReport {
  return { ...report, warnings: [...(report.warnings ?? []), ...warnings] };
}

/** A jar's Java may need a later TLC. The search is then repeated with only the jar's modules. */
async function runWithJars(run: Omit<TlcRun, "coverage">, custom: CustomModel): Promise<TlcReport> {
  const report = await runCountingActions({
    ...run,
    jar: [run.jar, ...custom.jars].join(delimiter),
  });
  const missing = /\b(?:tlc2|tla2sany|util)(?:\/[\w$]+)+\s*$/m.exec(report.problem ?? "")?.[0];
  if (missing === undefined || custom.jars.length === 0) return report;
  const why = `The Java in ${custom.jars.map((jar) => basename(jar)).join(" or ")} needs a later TLC`;
  const modules = [...readModules(custom.model.module, foldersOf(custom))];
  const used = modules
    .filter(([, { file }]) => custom.unpacked.includes(dirname(file)))
    .map(([name]) => name);
  const onlyJava = used.filter((name) => ONLY_JAVA.has(name));
  if (onlyJava.length > 0) {
    const problem = `${why}, and the module ${onlyJava[0]} does not work without it. Set TLA2TOOLS_JAR to the path of a later tla2tools.jar.`;
    return { ...report, problem };
  }
  const warnings =
    used.length === 0 ? [] : [`${why}. So TLC has evaluated the TLA+ text of ${used.join(", ")}.`];
  return addWarnings(await runCountingActions(run), ...warnings);
}

/**
 * TLC ignores a configuration that starts with a byte order mark, so it gets a copy without one.
 */
async function runWithoutByteOrderMark(run: TlcRun): Promise<TlcReport> {
  const bytes = await readFile(resolve(run.folder, run.model.config));
  const text = decodeText(bytes);
  if (text === bytes.toString()) return await runTlc(run);
  return await withScratchFolder("lockstep-cfg-", async (folder) => {
    const config = join(folder, basename(run.model.config));
    await writeFile(config, text);
    return await runTlc({ ...run, model: { ...run.model, config } });
  });
}

/** The search and each part of its report need the model's tree, which is read only once. */
const COMPILERS = new WeakMap<CustomModel, ModelCompiler>();

function compilerOf(custom: CustomModel, io: CommandIo): ModelCompiler {
  const compiler = COMPILERS.getOrInsertComputed(
    custom,
    () => new ModelCompiler((why) => locateChecker(io, whySany(why)), foldersOf(custom)),
  );
  return compiler;
}

function foldersOf({ folder, libraries }: CustomModel): readonly string[] {
  return [folder, ...libraries];
}

/** Explains an engine's error by the line that causes it. The verdict stays the engine's. */
async function withMistake(report: TlcReport, custom: CustomModel): Promise<TlcReport> {
  const { facts } = report;
  if (facts === undefined) return report;
  const folders = foldersOf(custom);
  const { module } = custom.model;
  try {
    // Our own parser reads the spec only for the MistakeError that it throws, which explains the
    // mistake better.
    if (facts.reason?.code === "notParsed") await readTree(module, folders);
    const modules = [...readModules(module, folders).keys()];
    const primed = primedPartIn(facts, modules, textsIn(folders));
    return primed === null ? report : { ...report, problem: mistakeReport(primed, folders) };
  } catch (error) {
    if (error instanceof UnreadError || error instanceof MissingModuleError) return report;
    if (!(error instanceof MistakeError)) throw error;
    return { ...report, problem: mistakeReport(error, folders) };
  }
}

/**
 * Adds the name of each step to the counterexample. For an action of Raft, it also adds the
 * parameters, as models on MCRestricted.tla do.
 */
export async function withNamedSteps(
  custom: CustomModel,
  { counterexample }: TlcReport,
  io: CommandIo,
): Promise<TlcReport["counterexample"]> {
  const [initial] = counterexample;
  const variables = parseState(initial?.text ?? "");
  if (counterexample.length < 2 || recordsStep(variables)) return counterexample;
  try {
    const tree = await compilerOf(custom, io).treeOf(custom.model.module);
    return nameSteps(counterexample, tree, custom.configuration);
  } catch {
    // The counterexample is still valid without names.
    return counterexample;
  }
}

/** Adds the actions that a passing model never takes, and that the engine's counts hide. */
export async function withAllActions(
  custom: CustomModel,
  report: TlcReport,
  megabytes: number | undefined,
  io: CommandIo,
): Promise<TlcReport> {
  if (!hasCountedActions(report)) return report;
  const tree = await compilerOf(custom, io)
    .treeOf(custom.model.module)
    .catch(() => null);
  return await endingAtSignal(() =>
    withUntakenActions(report, tree, custom.configuration, megabytes, { isDeep: true }),
  );
}
