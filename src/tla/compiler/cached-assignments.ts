/** The assignments of cached code. `T` makes them, so that it can record and repeat them. */
import { RefusedError } from "../engine/errors.ts";
import { ChangeFinder } from "./changes.ts";
import type { Then } from "./conjuncts.ts";
import { indent } from "./output.ts";
import type { Formula } from "./scope.ts";
import type { Sites } from "./sites.ts";
import type { ExpressionWriter } from "./writer.ts";

export class CachedAssignments {
  readonly #writer: ExpressionWriter;
  readonly #sites: Sites;

  constructor(writer: ExpressionWriter, sites: Sites) {
    this.#writer = writer;
    this.#sites = sites;
  }

  /**
   * variable' = value.
   *
   * @param isOwn whether an expression is that variable, in the current state
   */
  equation(
    variable: string,
    value: Formula,
    isOwn: (operand: Formula) => boolean,
    then: Then,
  ): string {
    const number = this.#numberOf(variable);
    if (isOwn(value)) return this.unchanged([variable], then);
    const writeChange = new ChangeFinder(this.#writer, number, isOwn).find(value);
    const write = writeChange ?? (() => this.#writer.value(value.expression, value.context));
    const written = this.#sites.detached(write, { isShared: false });
    const call = this.#sites.callIn(written);
    const method = writeChange === null ? "assign" : "change";
    const test =
      call === null
        ? `T.${method}(${number}, ${written.js})`
        : `T.${method}BySite(${number}, ${call})`;
    return this.#whileAssigned(test, then);
  }

  /** variable' \in set. */
  membership(variable: string, set: string, then: Then): string {
    const { output } = this.#writer;
    const number = this.#numberOf(variable);
    const each = output.fresh(`${variable}After`);
    const body = output.block(() => this.#whileAssigned(`T.assign(${number}, ${each})`, then));
    return `for (const ${each} of R.candidates(T.assigned(${number}), ${set})) {\n${indent(body)}\n}`;
  }

  /** UNCHANGED <<variables>>. */
  unchanged(variables: readonly string[], then: Then): string {
    const tests = variables.map((variable) => `T.keep(${this.#numberOf(variable)})`);
    return this.#whileAssigned(tests.join(" && "), then);
  }

  #numberOf(variable: string): number {
    return this.#writer.analysis.variables.indexOf(variable);
  }

  /** Runs `then` if `test` is true, and takes back what that has assigned. */
  #whileAssigned(test: string, then: Then): string {
    if (this.#sites.isCounting)
      throw new RefusedError("A guard of cached code assigns a variable.");
    const mark = this.#writer.output.fresh("mark");
    return [
      "{",
      `  const ${mark} = T.mark();`,
      `  if (${test}) {`,
      indent(indent(then())),
      "  }",
      `  T.undo(${mark});`,
      "}",
    ].join("\n");
  }
}
