/** TLC has bugs that give a wrong counterexample. So the compiled engine evaluates each again. */
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import { compileModel } from "../../tla/compiler/model.ts";
import type { SpecTree } from "../../tla/compiler/tree.ts";
import { exploreCompiled } from "../../tla/model-check/compiled/explore-model.ts";
import { ModelFormulas } from "../../tla/model-check/custom/model-formulas.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import { describeWrong, recheck, withLastState } from "../../tla/model-check/recheck.ts";
import type { TlcReport } from "../../tla/model-check/tlc-report.ts";
import { messageOf } from "../command.ts";
import { mayRunJava, type SearchResult, type Subject, secondsToRepeat } from "./confirm.ts";

/**
 * Gives TLC's violation, unless the compiled engine rejects its counterexample. The verdict is then
 * that of a whole search by that engine.
 *
 * @param isCompared the caller makes that search anyway
 */
export async function confirmViolation(
  failed: SearchResult,
  { custom, readSpec }: Omit<Subject, "build">,
  { isCompared = false } = {},
): Promise<SearchResult> {
  const { report } = failed;
  // TLC reads more of TLA+ than the compiled engine.
  const spec = await readSpec().catch(() => null);
  if (spec === null) return failed;
  const finding = await endingAtSignal(() => recheck(report, spec, custom.configuration));
  if (finding.kind === "incomplete")
    return { ...failed, report: withLastState(report, finding.last) };
  if (finding.kind !== "wrong") return failed;

  const doubt = describeWrong(report, finding.why);
  const warn = (warning: string): SearchResult => ({
    ...failed,
    report: { ...report, warnings: [...(report.warnings ?? []), warning] },
  });
  const formulas = new ModelFormulas(spec, custom.configuration);
  if (mayRunJava(custom, formulas.reach(formulas.listRoots())))
    return warn(`${doubt} It does not run the Java of a module, as TLC may.`);
  if (isCompared) return warn(doubt);
  return await searchAgain(failed, spec, custom, doubt);
}

/** A wrong counterexample does not show that there is no right one. */
async function searchAgain(
  failed: SearchResult,
  spec: SpecTree,
  { configuration, model }: CustomModel,
  doubt: string,
): Promise<SearchResult> {
  const begin = performance.now();
  const { workers } = failed;
  const undecided = (why: string | null, facts?: TlcReport["facts"]): TlcReport => ({
    ...failed.report,
    result: "error",
    violated: null,
    counterexample: [],
    problem: `${doubt} Its own search has no verdict (${why}). Run it with --engine compiled.`,
    facts,
  });
  const options = { workers, timeoutSeconds: secondsToRepeat(failed), simulate: model.simulate };
  const search = (): TlcReport => {
    try {
      const compiled = compileModel({ spec, configuration, namesInnerActions: true });
      const found = exploreCompiled(compiled, options);
      if (found.result === "error") return undecided(found.problem, found.facts);
      const warning = `${doubt} So that engine has searched the model itself.`;
      return { ...found, warnings: [warning, ...(found.warnings ?? [])] };
    } catch (error) {
      return undecided(messageOf(error));
    }
  };
  const report = await endingAtSignal(search);
  return { engine: "compiled", workers, report, seconds: (performance.now() - begin) / 1000 };
}
