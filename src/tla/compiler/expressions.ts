/**
 * Compiles expressions, by passing each kind to its own file. An operator becomes a function of the
 * states that it reads and of its parameters (calls.ts), or is inlined (expansion.ts).
 */

import type { Analysis } from "./analysis.ts";
import { builtinValue } from "./builtins.ts";
import { callValue } from "./calls.ts";
import { atom, type Code, truthOf } from "./code.ts";
import { evaluated } from "./lazy-functions.ts";
import { letValue } from "./lets.ts";
import type { Output } from "./output.ts";
import { boundValue, declarationValue } from "./references.ts";
import { type Context, instantiate } from "./scope.ts";
import { Sites } from "./sites.ts";
import { writeTlcGet } from "./tlc-get.ts";
import { type Application, type Argument, type Definition, type Id, unsupported } from "./tree.ts";
import type { Type } from "./types.ts";
import type { ExpressionWriter, WriteAction } from "./writer.ts";

/** TLC's integers have 32 bits. */
const MAX_TLC_INTEGER = 2 ** 31 - 1;

/** How deeply inlined calls may nest. A deeper nesting is taken for an endless recursion. */
const MAX_EXPANSIONS = 200;

export class Expressions implements ExpressionWriter {
  readonly analysis: Analysis;
  readonly output: Output;
  readonly foreign: ReadonlySet<string>;
  readonly constantNames: ReadonlyMap<Id, string>;
  readonly declared = new Map<string, Type>();
  readonly startsFromCopy: boolean;
  readonly sites: Sites | null;
  writeAction: WriteAction | null = null;
  #freshId = 0;
  /** The definitions that are being inlined, the outermost first. */
  readonly #expanding: Definition[] = [];

  constructor(
    analysis: Analysis,
    output: Output,
    constantNames: ReadonlyMap<Id, string>,
    foreign: ReadonlySet<string>,
    { startsFromCopy, isCached }: { startsFromCopy: boolean; isCached?: boolean | undefined },
  ) {
    this.sites = isCached ? new Sites(output) : null;
    this.startsFromCopy = startsFromCopy;
    this.analysis = analysis;
    this.output = output;
    this.constantNames = constantNames;
    this.foreign = foreign;
  }

  value(expression: Argument, context: Context): Code {
    if (this.sites === null) return this.#value(expression, context);
    return this.sites.expression(expression, () => this.#value(expression, context));
  }

  #value(expression: Argument, context: Context): Code {
    switch (expression.kind) {
      case "number":
        if (expression.value > MAX_TLC_INTEGER)
          return unsupported(`the number ${expression.value}`, expression.place, "beyondTlc");
        return atom(String(expression.value), "number");
      case "string":
        return atom(JSON.stringify(expression.value), "string");
      case "at":
        if (context.at === null) return unsupported("@ outside of EXCEPT", expression.place);
        return context.at;
      case "unsupported":
        return unsupported(
          expression.what,
          expression.place,
          expression.isBeyondTlc && "beyondTlc",
        );
      case "let":
        return letValue(this, expression, context);
      case "instantiated":
        return this.value(expression.body, instantiate(expression, context));
      case "operator":
        return unsupported("an operator as a value", expression.place);
      case "apply":
        return writeTlcGet(this, expression, context) ?? this.#application(expression, context);
    }
  }

  #application(expression: Application, context: Context): Code {
    const { operator } = expression;
    switch (operator.kind) {
      case "builtin":
        return builtinValue(this, expression, operator.name, context);
      case "declaration":
        return declarationValue(this, operator.id, expression, context);
      case "parameter":
        return boundValue(this, context.bindings.get(operator.id), expression, context);
      case "definition": {
        const value = callValue(this, operator.id, expression, context);
        return evaluated(this, operator.id, value, context);
      }
    }
  }

  truth(expression: Argument, context: Context): string {
    return truthOf(this.value(expression, context));
  }

  freshParameterId(): Id {
    // The ids of the spec are never negative.
    return --this.#freshId;
  }

  inline<T>({ place }: Argument, definition: Definition, write: () => T): T {
    if (this.#expanding.push(definition) > MAX_EXPANSIONS) {
      const endless = this.#expanding.find(({ isRecursive }) => isRecursive);
      unsupported(
        `this use of the recursive ${(endless ?? definition).name}`,
        endless?.place ?? place,
      );
    }
    const written = write();
    this.#expanding.pop();
    return written;
  }
}
