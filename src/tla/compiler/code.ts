/**
 * Pieces of generated JavaScript, and values that are evaluated only once. In that JavaScript, `R` is
 * the runtime. ../README.md lists its other fixed names.
 */
import type { Output } from "./output.ts";
import type { Type } from "./types.ts";

/** JavaScript that gives a value. */
export interface Code {
  /**
   * It is put into larger expressions as it is, as in `!${js}`. So an expression with a binary
   * operator must bring its own parentheses.
   */
  readonly js: string;
  readonly type: Type;
  /** Whether evaluating it costs nothing and cannot fail. */
  readonly isAtomic: boolean;
  /** For a server: the JavaScript of its index among the servers, if that is known. */
  readonly position?: string;
}

/** JavaScript that may take time or fail, unless `isAtomic` is true. */
export function code(js: string, type: Type = "unknown", isAtomic = false): Code {
  return { js, type, isAtomic };
}

/** JavaScript that costs nothing and cannot fail, such as a literal or a name. It may be repeated. */
export function atom(js: string, type: Type = "unknown"): Code {
  return { js, type, isAtomic: true };
}

/** A value as a JavaScript boolean. */
export function truthOf({ js, type }: Code): string {
  return type === "boolean" ? js : `R.truth(${js})`;
}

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
export function once(output: Output, name: string, isEager: boolean, write: () => Code): Once {
  if (isEager) {
    const written = write();
    if (written.isAtomic) return { value: written, preparations: [] };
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
  if (written.isAtomic) return { value: written, preparations: [] };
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

/** The value of `body`, evaluated after its preparations. */
export function withPreparations(preparations: readonly string[], body: Code): Code {
  if (preparations.length === 0) return body;
  return code(`(${[...preparations, body.js].join(", ")})`, body.type);
}
