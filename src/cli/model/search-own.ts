/** One engine on a model of one's own. */
import { ParseError } from "../../compiler/sany.ts";
import { EvaluationError, RefusedError, UndefinedNameError } from "../../engine/errors.ts";
import { parseState } from "../../engine/printed-value.ts";
import { exploreOwn } from "../../model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../model-check/compiled/spec-of-model.ts";
import { complaintOfParser } from "../../model-check/complaints.ts";
import { adviceOn } from "../../model-check/own/advice.ts";
import { isOfRaft, nameSteps, namesItsStep } from "../../model-check/own/name-steps.ts";
import type { OwnModel } from "../../model-check/own/own-model.ts";
import { runTlc, type TlcRun } from "../../model-check/run-tlc.ts";
import type { TlcProgress, TlcReport } from "../../model-check/tlc-report.ts";
import { badInput, type CommandIo } from "../command.ts";
import { quotedAll } from "../quoted.ts";
import { locateChecker } from "./locate.ts";

export type OwnEngine = "tlc" | "compiled";

/** What an engine found, and what it took. */
export interface Searched {
  readonly engine: OwnEngine;
  readonly report: TlcReport;
  readonly seconds: number;
  readonly workers: number;
}

interface SearchOptions extends Pick<TlcRun, "workers" | "behaviours" | "mostSeconds"> {
  readonly engine: OwnEngine;
  readonly onProgress: (progress: TlcProgress) => void;
}

/** @throws CommandError for a spec that is not correct, or that the compiled engine refuses */
export async function searchOwn(
  own: OwnModel,
  options: SearchOptions,
  io: CommandIo,
): Promise<Searched> {
  const { engine, workers, onProgress, mostSeconds = Infinity } = options;
  const timed = async (search: () => TlcReport | Promise<TlcReport>): Promise<Searched> => {
    const begin = performance.now();
    const report = await search();
    return { engine, workers, report, seconds: (performance.now() - begin) / 1000 };
  };
  if (engine === "tlc") {
    const checker = await locateChecker(io);
    const coverage = own.model.simulate === undefined;
    return await timed(() => runTlc({ ...checker, ...own, ...options, coverage }));
  }
  try {
    const spec = await compilerOf(own, io).compile(own.model);
    return await timed(() => exploreOwn(spec, onProgress, mostSeconds));
  } catch (error) {
    if (error instanceof ParseError) throw badInput(complaintOfParser(error.message));
    // What no engine can do anything with.
    if (error instanceof EvaluationError || error instanceof UndefinedNameError) {
      throw badInput(`${error.message} ${adviceOn(error.message, own) ?? ""}`.trim());
    }
    if (!(error instanceof RefusedError)) throw error;
    const files = quotedAll(own.files);
    throw badInput(
      `the compiled engine does not take ${files}: ${error.message} TLC does: npx lockstep model ${files}`,
    );
  }
}

function compilerOf({ folder, libraries }: OwnModel, io: CommandIo): ModelCompiler {
  const why = "SANY, the parser of TLC, has to read the spec, whatever engine checks it.";
  return new ModelCompiler(() => locateChecker(io, why), [folder, ...libraries]);
}

/**
 * The counterexample with the names of its steps, as the models on MCRestricted.tla have them; as it
 * is where the spec is not Raft, or a step is none of Raft's actions.
 */
export async function withNamedSteps(
  own: OwnModel,
  { counterexample }: TlcReport,
  io: CommandIo,
): Promise<TlcReport["counterexample"]> {
  const [initial] = counterexample;
  const variables = parseState(initial?.text ?? "");
  if (!isOfRaft(variables) || namesItsStep(variables)) return counterexample;
  try {
    const tree = await compilerOf(own, io).treeOf(own.model.module);
    return nameSteps(counterexample, tree, own.configuration) ?? counterexample;
  } catch (error) {
    if (error instanceof RefusedError) return counterexample;
    throw error;
  }
}
