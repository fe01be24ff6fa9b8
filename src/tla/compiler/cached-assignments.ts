/** The assignments of cached code. `T` makes them, so that it can record and repeat them. */
import { DIFFERENCE, EXCEPT, UNION } from "../engine/cache/changes.ts";
import { RefusedError } from "../engine/errors.ts";
import { atom, type Code, code } from "./code.ts";
import type { Then } from "./conjuncts.ts";
import { formOf } from "./operators.ts";
import { indent } from "./output.ts";
import { type Context, type Formula, substitutionOf } from "./scope.ts";
import type { Sites } from "./sites.ts";
import { type Argument, operandAt, unsupported } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The kinds of changes, by their operators. */
const KINDS: ReadonlyMap<string, number> = new Map([
  ["\\union", UNION],
  ["\\", DIFFERENCE],
]);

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
    const writeChange = this.#changeOf(number, value, isOwn);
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

  /** What writes the change, if the value is one of the variable: ../engine/cache/changes.ts. */
  #changeOf(
    variable: number,
    { expression, context }: Formula,
    isOwn: (operand: Formula) => boolean,
  ): (() => Code) | null {
    const named = substitutionOf(expression, context);
    if (named !== null) return this.#changeOf(variable, named, isOwn);
    if (expression.kind !== "apply" || expression.operator.kind !== "builtin") return null;
    const [first, ...others] = expression.operands;
    if (first === undefined || !isOwn({ expression: first, context })) return null;
    if (formOf(expression) === "except")
      return () => {
        const add = (before: string, clause: Argument) =>
          this.#clause(before, variable, clause, context);
        return code(`R.tuple([${EXCEPT}, ...${others.reduce(add, "[]")}])`);
      };
    const kind = KINDS.get(expression.operator.name);
    if (kind === undefined) return null;
    return () =>
      code(`R.tuple([${kind}, ${this.#writer.value(operandAt(expression, 1), context).js}])`);
  }

  /** JavaScript for the clauses of an EXCEPT up to this one. */
  #clause(before: string, variable: number, clause: Argument, context: Context): string {
    const writer = this.#writer;
    const [path, value] = clause.kind === "apply" ? clause.operands : [];
    if (path?.kind !== "apply" || value === undefined)
      return unsupported("an EXCEPT of this form", clause.place);
    const keys = path.operands.map((key) => writer.value(key, context).js).join(", ");
    const old = writer.output.fresh("old");
    const element = writer.output.arrow(
      [],
      () => writer.value(value, { ...context, at: atom(old) }).js,
    );
    // The old element counts as read only if the function has a parameter for it.
    const withOld = new RegExp(`\\b${old}\\b`).test(element)
      ? `(${old}${element.slice(1)}`
      : element;
    return `T.clause(${before}, now, ${variable}, [${keys}], ${withOld})`;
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
