/** Values that are used several times, and evaluated only once. */
import { atom, type Code, code } from "./code.ts";
import { isPlainRead } from "./paths.ts";
import type { ExpressionWriter } from "./writer.ts";

/** A longer expression becomes a lazy function, and is not repeated at each use. */
const MAX_INLINE_LENGTH = 200;

/** A value that is evaluated once. */
export interface Once {
  readonly value: Code;
  /** Assignments that must run first. */
  readonly preparations: readonly string[];
}

/**
 * Evaluates an expression once, although it is used several times.
 *
 * @param name what the variable for the value is named after
 * @param isEager true to evaluate it in the preparations, which is right only if TLC is sure to
 * evaluate it too. Otherwise it is evaluated at its first use.
 * @param write is called exactly once
 */
export function once(
  { output, sites }: ExpressionWriter,
  name: string,
  isEager: boolean,
  writeValue: () => Code,
): Once {
  // In a cached action the value is a site, whose call is repeated. A variable of JavaScript would
  // make the whole action depend on the value.
  const isDetached = sites?.isInAction === true;
  const write = isDetached ? () => sites.detached(writeValue, { isShared: true }) : writeValue;
  const isRepeatable = (value: Code): boolean =>
    value.isAtomic || isPlainRead(value) || (isDetached && sites.callIn(value) !== null);
  if (isEager) {
    const written = write();
    // An eager value counts as atomic either way, so that the same calls are inlined.
    if (isRepeatable(written)) return { value: { ...written, isAtomic: true }, preparations: [] };
    const variable = output.temporary(name);
    return {
      value: atom(variable, written.type),
      preparations: [`${variable} = ${written.js}`],
    };
  }
  // The callback below replaces this at once.
  let written = code("");
  const { inPlace, value } = output.inlineOrFunction(() => {
    written = write();
    return written.js;
  });
  if (isRepeatable(written)) return { value: written, preparations: [] };
  const variable = output.temporary(name);
  // `??=` is enough to evaluate it once, because no value of TLA+ is null or undefined. Nothing
  // resets the variable, so it matters where it is declared: see `Output.temporary`.
  if (inPlace !== null && inPlace.length <= MAX_INLINE_LENGTH)
    return { value: code(`(${variable} ??= ${inPlace})`, written.type), preparations: [] };
  return {
    value: code(`${variable}()`, written.type),
    preparations: [`${variable} = R.lazy(${value})`],
  };
}
