/**
 * A spec that was compiled for explanations (tools/spec-generator/explained.ts), and what it reports.
 * The compiler wraps the formula with the number `n` in calls of this class, in one of four forms:
 *
 * - an effect `e`: `$End(n, e)`
 * - a comparison `a < b`: `$End(n, $Operand(a) < $Operand(b))`
 * - `\A x \in S : p`: `$End($Begin(n), \A x \in S : $Element(<<x>>, p))`
 * - any other condition `c`: `$End($Begin(n), c)`
 *
 * `$Begin` and `$Operand` push on two stacks. `#end` must pop exactly what its form has pushed.
 */
import { EvaluationError } from "./errors.ts";
import type { CompiledSpec, Constants, Foreign } from "./spec.ts";
import { FunctionValue, type Value } from "./values.ts";

/** A formula in the text of a definition. */
export type Part = readonly [
  /** A guard of an action, an assignment, a `\A`, or any other condition. */
  kind: "guard" | "effect" | "all" | "condition",
  /** Its range in its module, from 1. The last column is included. */
  line: number,
  column: number,
  endLine: number,
  endColumn: number,
  /** The operator of a comparison, the variable of an effect, or the names that `\A` binds. */
  detail?: string,
];

/** The location of a definition, and its formulas. */
export type ExplainedDefinition = readonly [
  module: string,
  line: number,
  endLine: number,
  parts: readonly Part[],
];

/** The source ranges of a spec's formulas. */
export interface ExplainedText {
  readonly definitions: Readonly<Record<string, ExplainedDefinition>>;
  /** For each action, the definition that an event with its name applies. */
  readonly actions: Readonly<Record<string, string>>;
  /** For each property, its definitions, except those that the actions use too. */
  readonly properties: Readonly<Record<string, readonly string[]>>;
}

/** The two values that decided a formula. */
export interface Comparison {
  readonly sign: string;
  readonly left: Value;
  readonly right: Value;
  readonly truth: boolean;
}

/** The result of a formula's last evaluation. */
export interface Finding {
  readonly truth: boolean;
  /** Null if no comparison decided it. */
  readonly comparison: Comparison | null;
  /** For a false `\A`: the elements for which it is false. */
  readonly witness: readonly Value[];
}

export interface Report {
  /** Null if the whole formula has no value. */
  readonly truth: boolean | null;
  /** In the order of evaluation. Formulas that were not evaluated are absent. */
  readonly findings: ReadonlyMap<Part, Finding>;
}

/** A formula that is being evaluated. */
interface Open {
  /** How many findings there were when it began. */
  readonly from: number;
  /** Empty until an element makes a `\A` false. */
  witness: readonly Value[];
}

export class ExplainedSpec {
  readonly operators: CompiledSpec["operators"];
  readonly blank: CompiledSpec["blank"];
  /** The formulas of all definitions. Each reports itself by its index here. */
  readonly #parts: readonly Part[];
  #findings: [Part, Finding][] = [];
  #open: Open[] = [];
  #operands: Value[] = [];
  /** The last comparison since the current formula began, if any. */
  #compared: Comparison | null = null;

  constructor(
    build: (constants: Constants, foreign: Foreign) => CompiledSpec,
    { definitions }: ExplainedText,
    constants: Constants,
    foreign: Foreign,
  ) {
    this.#parts = Object.values(definitions).flatMap(([, , , parts]) => parts);
    const { operators, blank } = build(constants, {
      ...foreign,
      $Begin: (number = 0) => {
        this.#compared = null;
        this.#open.push({ from: this.#findings.length, witness: [] });
        return number;
      },
      $End: (number, truth) => this.#end(Number(number), truth === true),
      $Operand: (value = false) => {
        this.#operands.push(value);
        return value;
      },
      $Element: (elements, truth = false) => {
        this.#element(elements, truth === true);
        return truth;
      },
    });
    this.operators = operators;
    this.blank = blank;
  }

  /**
   * Runs `evaluate`, and reports the formulas that it evaluated. An action continues past a false
   * guard, so that every guard is evaluated.
   */
  report(evaluate: () => unknown): Report {
    this.#findings = [];
    this.#open = [];
    this.#operands = [];
    const whole = valueOrNull(evaluate);
    // `#end` lets each false guard pass, so `whole` does not show that the action is disabled.
    const hasFalseGuard = this.#findings.some(([[kind], { truth }]) => kind === "guard" && !truth);
    const findings = new Map(this.#findings);
    if (hasFalseGuard) return { truth: false, findings };
    return { truth: typeof whole === "boolean" ? whole : null, findings };
  }

  /**
   * Records the value of a formula, with its comparison or its witness. A false guard counts as
   * true, so that the evaluation goes on and explains the later ones too.
   */
  #end(number: number, truth: boolean): boolean {
    const part = this.#parts[number];
    if (part === undefined) throw new RangeError(`there is no formula ${number}`);
    const [kind, , , , , detail] = part;
    let witness: readonly Value[] = [];
    // The detail of a `\A` has its names. That of a guard or a condition is a comparison's sign.
    if (kind === "effect") {
      this.#compared = null;
    } else if (kind !== "all" && detail !== undefined) {
      const [left = false, right = false] = this.#operands.splice(-2);
      this.#compared = { sign: detail, left, right, truth };
    } else {
      // `#compared` stays, so that a call is explained by the last comparison inside it.
      witness = this.#open.pop()?.witness ?? [];
    }
    this.#findings.push([part, { truth, comparison: this.#compared, witness }]);
    return truth || kind === "guard";
  }

  /** Drops the findings for an element that satisfies a `\A`, because they explain nothing. */
  #element(elements: Value | undefined, truth: boolean): void {
    const open = this.#open.at(-1);
    if (open === undefined) return;
    if (truth) this.#findings.length = open.from;
    else if (elements instanceof FunctionValue) open.witness = elements.values;
  }
}

/** Null if there is no value. That is usual past a false guard, such as one that bounds an index. */
function valueOrNull(evaluate: () => unknown): unknown {
  try {
    return evaluate();
  } catch (error) {
    if (error instanceof EvaluationError || error instanceof RangeError) return null;
    throw error;
  }
}
