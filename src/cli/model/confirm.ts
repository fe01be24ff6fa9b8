/** TLC has bugs that can hide a violation. So the compiled engine repeats a search that TLC passes. */
import { EnvironmentError } from "../../support/environment-error.ts";
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import { compileModel } from "../../tla/compiler/model.ts";
import { formOf } from "../../tla/compiler/operators.ts";
import { ParseError } from "../../tla/compiler/sany.ts";
import type { Argument, SpecTree } from "../../tla/compiler/tree.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { exploreCompiled } from "../../tla/model-check/compiled/explore-model.ts";
import {
  ANY_TLC_BUG,
  type Doubt,
  ENGINES_DISAGREE,
  LIVENESS_WITH_SYMMETRY,
} from "../../tla/model-check/custom/doubts.ts";
import { ModelFormulas } from "../../tla/model-check/custom/model-formulas.ts";
import { listDoubts } from "../../tla/model-check/custom/tlc-faults.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import type { TlcReport } from "../../tla/model-check/tlc-report.ts";
import { findFile } from "../../tla/setup/spec-folders.ts";
import type { TlcBuild } from "../../tla/setup/tlc-build.ts";
import { messageOf } from "../command.ts";

/** What an engine found, and how long it took. */
export interface SearchResult {
  readonly engine: "tlc" | "compiled";
  readonly report: TlcReport;
  readonly seconds: number;
  readonly workers: number;
  /** Only a pass of TLC has one. */
  readonly confirmation?: Confirmation;
}

/** How much of a pass of TLC the compiled engine confirms. */
export interface Confirmation {
  readonly confirmed: "all" | "safety" | "nothing";
  /** The same as a sentence, with the reason. */
  readonly text: string;
  /** Why the part that is not confirmed may be wrong. */
  readonly doubts: readonly Doubt[];
}

/** The model whose result is confirmed. */
export interface Subject {
  readonly custom: CustomModel;
  readonly build: TlcBuild;
  readSpec(): Promise<SpecTree>;
}

/** TLC may have missed infinitely many states, so the second search has a time limit. */
const TIMES_AS_LONG = 10;
const LEAST_SECONDS = 60;

/** How long the compiled engine may take to repeat a search of TLC. */
export function secondsToRepeat({ seconds }: SearchResult): number {
  return Math.max(LEAST_SECONDS, TIMES_AS_LONG * seconds);
}

const UNREAD: Doubt = {
  name: ANY_TLC_BUG,
  text: "The model could not be searched for constructs that this TLC gets wrong.",
};

/**
 * Gives the compiled engine's result if it finds a violation. Otherwise it gives TLC's pass, with
 * what is confirmed, and with the doubts about the rest.
 */
export async function confirmPass(passed: SearchResult, subject: Subject): Promise<SearchResult> {
  let doubts: readonly Doubt[] = [UNREAD];
  try {
    const spec = await subject.readSpec();
    const formulas = new ModelFormulas(spec, subject.custom.configuration);
    const used = formulas.reach(formulas.listRoots());
    doubts = findDoubts(subject, formulas, used);
    return await repeatSearch(passed, { ...subject, spec, formulas, used, doubts });
  } catch (error) {
    if (error instanceof RefusedError || error instanceof ParseError)
      return giveUp(passed, error.message, doubts);
    if (error instanceof EnvironmentError) return giveUp(passed, "its memory ran out.", doubts);
    // Even a bug of the compiled engine must not lose TLC's result, which may have taken hours.
    return disagree(passed, `The compiled engine has stopped (${messageOf(error)}).`, doubts);
  }
}

interface ReadSubject extends Subject {
  readonly spec: SpecTree;
  readonly formulas: ModelFormulas;
  /** All expressions that the model uses, and the bugs of TLC that may apply to them. */
  readonly used: readonly Argument[];
  readonly doubts: readonly Doubt[];
}

async function repeatSearch(passed: SearchResult, subject: ReadSubject): Promise<SearchResult> {
  const begin = performance.now();
  const { custom, build, formulas, used, doubts } = subject;
  if (!build.isPinned && used.some((each) => formulas.nameOperator(each) === "TLCGet")) {
    const why = "TLCGet differs between versions of TLC, and it follows the pinned one.";
    return giveUp(passed, why, doubts);
  }

  const searched = await searchAllOrSafety(passed, subject);
  const { report } = searched;
  if (report.result === "pass") return describeAgreement(passed, searched, subject);
  if (report.isTimeUp) return giveUp(passed, "its time ran out.", doubts);
  if (report.result === "error")
    return disagree(passed, `The compiled engine has stopped (${report.problem}).`, doubts);

  const found = `The compiled engine finds that ${report.violated} is violated.`;
  if (report.hasOwnChoices) return disagree(passed, `${found} ${report.warnings?.[0]}`, doubts);
  if (mayRunJava(custom, used))
    return disagree(passed, `${found} It does not run the Java of a module, as TLC may.`, doubts);
  const warnings = [
    "TLC passes this model, but it has bugs that can hide a violation.",
    ...doubts.map(({ text }) => text),
  ];
  const seconds = (performance.now() - begin) / 1000;
  return { engine: "compiled", workers: passed.workers, seconds, report: { ...report, warnings } };
}

/** The compiled engine's own pass decides, also if it has seen other states than TLC. */
function describeAgreement(
  passed: SearchResult,
  { report, whyNotLive }: Awaited<ReturnType<typeof searchAllOrSafety>>,
  { custom, build, formulas }: ReadSubject,
): SearchResult {
  const { view, properties } = custom.configuration;
  const isRandom = custom.model.simulate !== undefined;
  // With a VIEW, the count can depend on the order of the search.
  const isOtherCount =
    !isRandom && view === null && report.distinctStates !== passed.report.distinctStates;
  const otherCount = `The compiled engine finds no violation, but ${report.distinctStates} distinct states. Compare the engines with --engine both.`;
  const warnings = [
    ...(passed.report.warnings ?? []),
    ...(isOtherCount ? [otherCount] : []),
    ...(report.warnings ?? []),
  ];
  const { labels, isVacuous } = report;
  const conclude = (confirmation: Confirmation): SearchResult => ({
    ...passed,
    report: {
      ...passed.report,
      ...(labels && !isOtherCount && { labels }),
      ...(isVacuous && { isVacuous }),
      warnings,
    },
    confirmation,
  });
  if (isVacuous) {
    const text = "The compiled engine has repeated the search, and has found no fair behavior.";
    return conclude({ confirmed: "safety", text, doubts: [] });
  }

  const confirms = `The compiled engine confirms this pass${isRandom ? " with as many behaviors of its own" : ""}`;
  if (whyNotLive === null) return conclude({ confirmed: "all", text: `${confirms}.`, doubts: [] });
  const liveness = formulas.listLiveness();
  const safety = properties.filter((name) => !liveness.includes(name));
  return conclude({
    confirmed: "safety",
    text: `${confirms}, except for liveness: ${liveness.join(", ")}. ${whyNotLive}`,
    doubts: findDoubts({ custom, build }, formulas, listUnchecked(formulas, safety, liveness)),
  });
}

/** Why TLC's pass may be wrong, if the compiled engine has not checked these expressions. */
function findDoubts(
  { custom, build }: Pick<Subject, "custom" | "build">,
  formulas: ModelFormulas,
  unchecked: readonly Argument[],
): readonly Doubt[] {
  const mergesStates = custom.configuration.symmetry !== null && formulas.listLiveness().length > 0;
  return [
    ...(mergesStates ? [LIVENESS_WITH_SYMMETRY] : []),
    ...listDoubts(build, formulas, unchecked),
  ];
}

function giveUp(passed: SearchResult, why: string, doubts: readonly Doubt[]): SearchResult {
  const text = `The compiled engine cannot confirm this pass: ${why}`;
  return { ...passed, confirmation: { confirmed: "nothing", text, doubts } };
}

function disagree(passed: SearchResult, how: string, doubts: readonly Doubt[]): SearchResult {
  const doubt = { name: ENGINES_DISAGREE, text: `${how} Compare them with --engine both.` };
  return giveUp(passed, "the engines disagree.", [doubt, ...doubts]);
}

/** If the engine cannot check the liveness of a model, it still checks the rest. */
async function searchAllOrSafety(passed: SearchResult, { custom, spec, formulas }: ReadSubject) {
  const { configuration, model } = custom;
  const { simulate } = model;
  const options = { workers: passed.workers, timeoutSeconds: secondsToRepeat(passed), simulate };
  const search = (properties: readonly string[]) => {
    const compiled = compileModel({
      spec,
      configuration: { ...configuration, properties },
      namesInnerActions: true,
    });
    return endingAtSignal(() => exploreCompiled(compiled, options));
  };
  const all = configuration.properties;
  const liveness = formulas.listLiveness();
  const safety = all.filter((name) => !liveness.includes(name));
  if (simulate !== undefined && liveness.length > 0)
    return { report: await search(safety), whyNotLive: "Its random behaviors check only safety." };
  try {
    return { report: await search(all), whyNotLive: null };
  } catch (error) {
    const isRefused = error instanceof RefusedError;
    if (safety.length === all.length || !(isRefused || error instanceof EnvironmentError))
      throw error;
    return {
      report: await search(safety),
      whyNotLive: isRefused ? error.message : "Its memory ran out.",
    };
  }
}

/** The liveness properties, and the parts of fairness that a search for safety does not evaluate. */
function listUnchecked(
  formulas: ModelFormulas,
  safety: readonly string[],
  liveness: readonly string[],
): readonly Argument[] {
  const isFairness = (each: Argument) => each.kind === "apply" && formOf(each) === "fairness";
  const evaluated = new Set(formulas.reach(formulas.listRoots(safety), isFairness));
  const fairness = [...evaluated].filter(isFairness);
  return [
    ...formulas.reach(liveness.flatMap((name) => formulas.lookUp(name))),
    ...formulas.reach(fairness).filter((each) => isFairness(each) || !evaluated.has(each)),
  ];
}

/** Whether the model uses a module from a jar, or one with a class. Its Java may differ from its text. */
export function mayRunJava(
  { folder, libraries, unpacked }: CustomModel,
  used: readonly Argument[],
): boolean {
  const own = [folder, ...libraries].filter((each) => !unpacked.includes(each));
  const has = (file: string) => Boolean(findFile(file, own));
  const modules = new Set(used.map(({ place }) => place.module));
  return [...modules].some((module) => !has(`${module}.tla`) || has(`${module}.class`));
}
