/** `lockstep model --engine compiled`: the models on the engine that needs no Java. */

import { RefusedError } from "../../tla/engine/errors.ts";
import {
  type CompiledVerdict,
  exploreModel,
} from "../../tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../tla/model-check/compiled/spec-of-model.ts";
import type { Model } from "../../tla/model-check/manifest.ts";
import { badInput, type CommandIo } from "../command.ts";
import type { ModelArguments } from "./arguments.ts";
import { locateChecker } from "./locate.ts";
import { modelProgressReporter } from "./text.ts";

/** A model that the compiled engine refuses, and why. */
export interface LeftOut {
  readonly name: string;
  readonly why: string;
}

/**
 * Explores the models one after the other, each in this thread.
 *
 * @throws CommandError if the engine refuses a model that the user named
 */
export async function* compiledVerdicts(
  models: readonly Model[],
  { names }: ModelArguments,
  io: CommandIo,
): AsyncGenerator<CompiledVerdict | LeftOut> {
  const whyJava =
    "The spec differs from spec/generated/parsed.json, so SANY, the parser of TLC, must read it again.";
  const compiler = new ModelCompiler(() => locateChecker(io, whyJava));
  for (const model of models) {
    try {
      const spec = await compiler.compile(model);
      const onProgress = modelProgressReporter(model, 1, io);
      yield exploreModel(model, spec, { onProgress });
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      const why = error.message;
      if (names.length > 0) {
        const remedy = `Use TLC: lockstep model ${model.name}`;
        throw badInput(`${model.name} is not run: ${why} ${remedy}`);
      }
      yield { name: model.name, why };
    }
  }
}
