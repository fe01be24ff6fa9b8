/** `lockstep model --engine compiled`: the models on the engine that needs no Java. */

import { availableParallelism } from "node:os";
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { type ErrorFacts, RefusedError } from "../../tla/engine/errors.ts";
import {
  type CompiledVerdict,
  exploreModel,
} from "../../tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../tla/model-check/compiled/spec-of-model.ts";
import type { Model } from "../../tla/model-check/manifest.ts";
import { mistakeReport } from "../../tla/parser/in-node.ts";
import { MistakeError } from "../../tla/parser/mistake.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import { badInput, type CommandIo } from "../command.ts";
import type { ModelArguments } from "./arguments.ts";
import { locateChecker, whySany } from "./locate.ts";
import { modelProgressReporter } from "./text.ts";

/** A model that the compiled engine does not support, and why. */
export interface LeftOut {
  readonly name: string;
  readonly why: string;
}

/**
 * Explores the models one after the other.
 *
 * @throws CommandError if the engine does not support a model that the user named
 */
export async function* compiledVerdicts(
  models: readonly Model[],
  { names, workers = availableParallelism(), megabytes }: ModelArguments,
  io: CommandIo,
): AsyncGenerator<CompiledVerdict | LeftOut> {
  const sany = (why: Error) => locateChecker(io, whySany(why));
  const ofSpec = new ModelCompiler(sany);
  for (const model of models) {
    const { folder } = model;
    const compiler = folder ? new ModelCompiler(sany, [folder, ...specFolders()]) : ofSpec;
    try {
      const spec = await compiler.compile(model);
      const tree = await compiler.treeOf(model.module);
      const onProgress = modelProgressReporter(model, workers, io);
      yield await endingAtSignal(() =>
        exploreModel(model, spec, { onProgress, workers, megabytes, tree }),
      );
    } catch (error) {
      if (error instanceof MistakeError) throw badInput(mistakeReport(error, specFolders()));
      if (!(error instanceof RefusedError)) throw error;
      const why = error.message;
      if (names.length > 0) {
        const remedy = `TLC supports more of TLA+, so try: ${keepWhole(`lockstep model ${model.name}`)}`;
        throw badInput(`${model.name} is not run: ${why} ${adviseUnchanged(error.facts)}${remedy}`);
      }
      yield { name: model.name, why };
    }
  }
}

/** Inside ENABLED, a forgotten variable is no certain error, but it is still the usual cause. */
function adviseUnchanged({ reason }: ErrorFacts): string {
  if (reason?.code !== "unassignedVariable" || !reason.name.endsWith("'")) return "";
  const name = reason.name.slice(0, -1);
  return `An action may give ${name} no next value. If you have edited one, add ${name} to its UNCHANGED. `;
}
