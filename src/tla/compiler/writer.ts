/** The interface through which the parts of the compiler write each other's subexpressions. */
import type { Analysis } from "./analysis.ts";
import type { Code } from "./code.ts";
import type { Output } from "./output.ts";
import type { Context } from "./scope.ts";
import type { Sites } from "./sites.ts";
import type { Argument, Definition, Id } from "./tree.ts";
import type { Type } from "./types.ts";

/** What the code of an expression does: it gives a value, or generates states (actions.ts). */
export type Purpose = "value" | "states";

/** Writes statements that run those of `then` for each step of an action. */
export type WriteAction = (action: Argument, context: Context, then: () => string) => string;

export interface ExpressionWriter {
  readonly analysis: Analysis;
  readonly output: Output;
  /** The definitions that the caller of the spec supplies. */
  readonly foreign: ReadonlySet<string>;
  /** The JavaScript names of constants and of definitions replaced by values. */
  readonly constantNames: ReadonlyMap<Id, string>;
  /** The types of constants, variables and foreign definitions, by name: see shapes.ts. */
  readonly declared: ReadonlyMap<string, Type>;
  /**
   * Whether the next state starts as a copy of the current one. Otherwise it starts without values.
   */
  readonly startsFromCopy: boolean;
  /** Null unless the code is to have caches. */
  readonly sites: Sites | null;
  /** For ENABLED. Null unless the code is that of a search. */
  readonly writeAction: WriteAction | null;
  /** The value of an expression. */
  value(expression: Argument, context: Context): Code;
  /** The value as a JavaScript boolean. */
  truth(expression: Argument, context: Context): string;
  /** An id for a parameter that the spec does not have. */
  freshParameterId(): Id;
  /** Inlines a definition by calling `write`. Throws if the inlining does not terminate. */
  inline<T>(application: Argument, definition: Definition, write: () => T): T;
}
