/** Compiles a model for a search. */
import { RefusedError } from "../engine/errors.ts";
import { type LoadedModel, type LoadedSpecs, loadModel } from "../engine/load.ts";
import { type GenerateOptions, generate } from "./generate.ts";

/**
 * A spec under a configuration, ready to be explored. Its cached code is compiled when it is first
 * needed.
 *
 * @param loaded see `loadModel`
 * @throws RefusedError with the name and location of a construct that the engine does not support
 */
export function compileModel(
  options: Pick<
    GenerateOptions,
    "spec" | "configuration" | "values" | "namesInnerActions" | "lists"
  >,
  loaded?: LoadedSpecs,
): LoadedModel {
  const { spec, configuration, namesInnerActions = false, lists = [] } = options;
  let cached: string | null | undefined;
  const code = {
    plain: generate(options),
    constants: configuration.constants,
    get cached() {
      if (cached === undefined)
        cached = cachedCode({ spec, configuration, namesInnerActions, lists });
      return cached;
    },
  };
  return loadModel(code, loaded);
}

function cachedCode(options: GenerateOptions): string | null {
  try {
    return generate({ ...options, isCached: true });
  } catch (error) {
    if (error instanceof RefusedError) return null;
    throw error;
  }
}
