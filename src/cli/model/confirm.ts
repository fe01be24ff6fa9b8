/** TLC has bugs that can hide a violation. So the compiled engine repeats a search that TLC passes. */
import { EnvironmentError } from "../../support/environment-error.ts";
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import { compileModel } from "../../tla/compiler/model.ts";
import { formOf } from "../../tla/compiler/operators.ts";
import { ParseError } from "../../tla/compiler/sany.ts";
import type { Argument, SpecTree } from "../../tla/compiler/tree.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { exploreCompiled } from "../../tla/model-check/compiled/explore-model.ts";
import { ModelFormulas } from "../../tla/model-check/custom/model-formulas.ts";
import { warnOfFaults } from "../../tla/model-check/custom/tlc-faults.ts";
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

/**
 * Gives the compiled engine's result if it finds a violation. Otherwise it gives TLC's pass, with
 * what is confirmed, and with warnings about the rest.
 */
export async function confirmPass(
  passed: SearchResult,
  { custom, build, readSpec }: Subject,
): Promise<SearchResult> {
  const begin = performance.now();
  const conclude = (
    confirmed: Confirmation["confirmed"],
    text: string,
    warnings: readonly string[],
    { labels }: Partial<TlcReport> = {},
  ): SearchResult => ({
    ...passed,
    report: {
      ...passed.report,
      ...(labels && { labels }),
      warnings: [...(passed.report.warnings ?? []), ...warnings],
    },
    confirmation: { confirmed, text },
  });
  let warnOfAll = (): readonly string[] => [
    "The model could not be searched for constructs that this TLC gets wrong.",
  ];
  const giveUp = (why: string, ...warnings: string[]) =>
    conclude("nothing", `The compiled engine cannot confirm this pass: ${why}`, [
      ...warnings,
      ...warnOfAll(),
    ]);
  const doubt = (warning: string) =>
    giveUp("the engines disagree.", `${warning} Compare them with --engine both.`);
  try {
    const spec = await readSpec();
    const formulas = new ModelFormulas(spec, custom.configuration);
    const used = formulas.reach(formulas.listRoots());
    warnOfAll = () => warnOfFaults(build, formulas, used);
    if (custom.model.simulate !== undefined) return giveUp("TLC's behaviors are random.");
    if (!build.isPinned && used.some((each) => formulas.nameOperator(each) === "TLCGet"))
      return giveUp("TLCGet differs between versions of TLC, and it follows the pinned one.");

    const { workers } = passed;
    const timeoutSeconds = secondsToRepeat(passed);
    const search = (properties: readonly string[]) => {
      const compiled = compileModel({
        spec,
        configuration: { ...custom.configuration, properties },
        namesInnerActions: true,
      });
      return endingAtSignal(() => exploreCompiled(compiled, { workers, timeoutSeconds }));
    };
    const liveness = formulas.listLiveness();
    const safety = custom.configuration.properties.filter((name) => !liveness.includes(name));
    const { report, whyNotLive } = await searchAllOrSafety(
      search,
      custom.configuration.properties,
      safety,
    );
    const isSame =
      report.result === "pass" && report.distinctStates === passed.report.distinctStates;
    if (report.hasOwnChoices && report.result === "fail")
      return doubt(
        `The compiled engine finds that ${report.violated} is violated. ${report.warnings?.[0]}`,
      );
    if (report.hasOwnChoices && !isSame) return giveUp(report.warnings?.[0] ?? "");
    if (report.result === "error")
      return doubt(`The compiled engine has stopped (${report.problem}).`);
    if (report.result === "fail") {
      if (mayRunJava(custom, used))
        return doubt(
          `The compiled engine finds that ${report.violated} is violated. It does not run the Java of a module, as TLC may.`,
        );
      const warnings = [
        "TLC passes this model, but it has bugs that can hide a violation.",
        ...warnOfAll(),
      ];
      const seconds = (performance.now() - begin) / 1000;
      return { engine: "compiled", workers, seconds, report: { ...report, warnings } };
    }
    // With a VIEW, the count can depend on the order of the search.
    if (custom.configuration.view === null && !isSame)
      return doubt(
        `The compiled engine finds no violation, but ${report.distinctStates} distinct states.`,
      );
    if (report.isVacuous) {
      const text = "The compiled engine has repeated the search, and has found no fair behavior.";
      const result = conclude("safety", text, [], report);
      return { ...result, report: { ...result.report, isVacuous: true } };
    }
    if (whyNotLive === null)
      return conclude(
        "all",
        "The compiled engine confirms this pass.",
        report.warnings ?? [],
        report,
      );
    const text = `The compiled engine confirms this pass, except for liveness: ${liveness.join(", ")}. ${whyNotLive}`;
    const unchecked = listUnchecked(formulas, safety, liveness);
    return conclude("safety", text, warnOfFaults(build, formulas, unchecked), report);
  } catch (error) {
    if (error instanceof RefusedError || error instanceof ParseError) return giveUp(error.message);
    if (error instanceof EnvironmentError) return giveUp("its memory ran out.");
    // Even a bug of the compiled engine must not lose TLC's result, which may have taken hours.
    return doubt(`The compiled engine has stopped (${messageOf(error)}).`);
  }
}

/** If the engine cannot check the liveness of a model, it still checks the rest. */
async function searchAllOrSafety<Report>(
  search: (properties: readonly string[]) => Promise<Report>,
  all: readonly string[],
  safety: readonly string[],
): Promise<{ readonly report: Report; readonly whyNotLive: string | null }> {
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
