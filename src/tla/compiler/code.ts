/**
 * Pieces of generated JavaScript. In that JavaScript, `R` is
 * the runtime. ../README.md lists its other fixed names.
 */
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
  /** In cached code: the variable or its element, if the code only reads that. */
  readonly path?: Path;
  /** The same, if the code is the DOMAIN of that. */
  readonly domainOf?: Path;
}

/** A variable, or an element of one. */
export interface Path {
  readonly state: "now" | "after";
  /** The variable's position among the variables. */
  readonly variable: number;
  readonly keys: readonly Code[];
  /** The name of a change, if the variable is read as it is after that: see changes.ts. */
  readonly change?: string;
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

/** The value of `body`, evaluated after its preparations. */
export function withPreparations(preparations: readonly string[], body: Code): Code {
  if (preparations.length === 0) return body;
  return code(`(${[...preparations, body.js].join(", ")})`, body.type);
}
