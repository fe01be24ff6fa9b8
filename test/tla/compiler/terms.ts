/**
 * Terms made of constructs.ts, evaluated by the compiled engine and by TLC. SANY parses each text once.
 * The holes are filled in its tree, so that a term costs no parsing.
 */
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Analysis } from "../../../src/tla/compiler/analysis.ts";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { generate } from "../../../src/tla/compiler/generate.ts";
import {
  type Definition,
  definitionsByName,
  type Expression,
  type Id,
  type SpecTree,
} from "../../../src/tla/compiler/tree.ts";
import { Uses } from "../../../src/tla/compiler/uses.ts";
import { EvaluationError, RefusedError } from "../../../src/tla/engine/errors.ts";
import { hashLane } from "../../../src/tla/engine/hash.ts";
import { constantsOf, loadSpec, ModelValues } from "../../../src/tla/engine/load.ts";
import { stored } from "../../../src/tla/engine/rule-sets.ts";
import { show } from "../../../src/tla/engine/show.ts";
import { FunctionValue, forced, SetValue, type Value } from "../../../src/tla/engine/values.ts";
import type { ModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { parseModule } from "../../../src/tla/model-check/compiled/with-sany.ts";
import { SHORT_SEARCH_FLAGS } from "../../../src/tla/setup/tlc-pool.ts";
import {
  DEFINITIONS,
  EXPRESSIONS,
  MODULES,
  OPERANDS,
  PRIMING,
  STEPS,
  STORABLE,
} from "./constructs.ts";

/** A text of constructs.ts, and what fills its holes. */
export type Term = readonly [text: string, ...operands: Term[]];

/** A term, with the operands that a, b and c hold before and after a step. */
export interface Question {
  readonly term: Term;
  readonly now: readonly string[];
  readonly next: readonly string[];
}

export const VARIABLES = ["a", "b", "c"];

/** The first operand is a step that leaves y without a value, and y is 0 before it. */
const STEP = "UNCHANGED <<a, b, c>> /\\ $1";

const LEAVES = [...OPERANDS, ...VARIABLES, ...VARIABLES.map((name) => `${name}'`)];
const TEXTS = [...new Set([...LEAVES, ...EXPRESSIONS, ...PRIMING, ...STEPS, STEP])];
const NAMES = new Map(TEXTS.map((text, i) => [text, `T${i}`]));

const CONFIGURATION = "INIT Init NEXT Next CONSTANTS Nil = Nil S1 = s1 S2 = s2 Typed = t_1";

/** How many holes a text has. */
export function holesOf(text: string): number {
  return new Set(text.match(/\$\d/g)).size;
}

/** A term as TLA+. */
export function textOf([text, ...operands]: Term): string {
  return text.replace(/\$(\d)/g, (_, hole) => `(${textOf(operands[hole - 1] as Term)})`);
}

function isStep([text]: Term): boolean {
  return STEPS.includes(text);
}

function asked(term: Term): Term {
  return isStep(term) ? [STEP, term] : term;
}

function moduleText(): string {
  const definitions = [...NAMES].map(([text, name]) => {
    const holes = ["p1", "p2", "p3"].slice(0, holesOf(text));
    const head = holes.length === 0 ? name : `${name}(${holes.join(", ")})`;
    return `${head} ==\n${text.replaceAll("$", "p").replace(/^/gm, "  ")}`;
  });
  return [
    "---- MODULE Constructs ----",
    "EXTENDS Integers, Sequences, FiniteSets, Bags, TLC",
    "CONSTANTS Nil, S1, S2, Typed",
    "VARIABLES a, b, c, y",
    "Init == a = 0 /\\ b = 0 /\\ c = 0 /\\ y = 0",
    "Next == UNCHANGED <<a, b, c, y>>",
    ...DEFINITIONS,
    ...definitions,
    "====",
    "",
  ].join("\n");
}

/** As `text` of TlcEvaluates.java. */
function valueText(given: Value): string {
  const value = forced(given);
  if (value instanceof SetValue) return `{${value.list().map(valueText).sort()}}`;
  if (!(value instanceof FunctionValue)) return show(value);
  const pair = (each: Value, i: number) => `${valueText(value.domain.key(i))}:${valueText(each)}`;
  return `(${value.list().map(pair).sort()})`;
}

/** The text of a value that a variable can hold. */
function storedText(value: Value): string {
  hashLane(value);
  return valueText(value);
}

function answerOf(evaluate: () => string): string {
  try {
    return evaluate();
  } catch (error) {
    if (error instanceof RefusedError) return `unsupported ${error.message}`;
    if (!(error instanceof EvaluationError)) return `crash ${error}`;
    return `${error.isCertain ? "error" : "unsupported"} ${error.message}`;
  }
}

/** Both evaluators of the module, which is written to a folder. */
export class Evaluators {
  readonly #checker: ModelChecker;
  readonly #folder: string;
  readonly #spec: SpecTree;
  readonly #byName: ReadonlyMap<string, Definition>;
  readonly #configuration = parseConfiguration(CONFIGURATION);
  readonly #constants = constantsOf(this.#configuration.constants, new ModelValues());
  readonly #stored = new Map<string, Value>();
  #lastId = 1_000_000;

  static async in(folder: string, checker: ModelChecker): Promise<Evaluators> {
    for (const [name, lines] of Object.entries(MODULES)) {
      const text = [`---- MODULE ${name} ----`, "EXTENDS Integers, TLC", ...lines, "====", ""];
      writeFileSync(join(folder, `${name}.tla`), text.join("\n"));
    }
    writeFileSync(join(folder, "Constructs.tla"), moduleText());
    writeFileSync(join(folder, "Constructs.cfg"), CONFIGURATION);
    return new Evaluators(folder, checker, await parseModule("Constructs", checker, [folder]));
  }

  private constructor(folder: string, checker: ModelChecker, spec: SpecTree) {
    this.#folder = folder;
    this.#checker = checker;
    this.#spec = spec;
    this.#byName = definitionsByName(spec);
    const operators = this.#operators(STORABLE.map((text) => [text]));
    for (const [i, text] of STORABLE.entries()) {
      const value = stored(operators[`Q${i}`]?.() as Value);
      hashLane(value);
      this.#stored.set(text, value);
    }
  }

  /** TLC's answers: a value, or "error" and why. */
  async tlc(questions: readonly Question[]): Promise<readonly string[]> {
    const names = ([text, ...operands]: Term): string =>
      [NAMES.get(text), ...operands.map(names)].join(" ");
    const state = (held: readonly string[]) => held.map((each) => NAMES.get(each)).join(" ");
    const lines = questions.map(({ term, now, next }) =>
      [isStep(term) ? "step" : "value", names(asked(term)), state(now), state(next)].join("\t"),
    );
    writeFileSync(join(this.#folder, "questions.txt"), `${lines.join("\n")}\n`);
    const { java, jar } = this.#checker;
    const flags = [...SHORT_SEARCH_FLAGS, "-XX:-StackTraceInThrowable", "-Djava.io.tmpdir=."];
    const program = join(import.meta.dirname, "TlcEvaluates.java");
    await promisify(execFile)(java, [...flags, "-cp", jar, program], { cwd: this.#folder });
    return readFileSync(join(this.#folder, "answers.txt"), "utf8").split("\n").slice(0, -1);
  }

  /** The engine's answers: a value, or "error", "unsupported" or "crash" and why. */
  engine(questions: readonly Question[]): readonly string[] {
    const terms = [...new Set(questions.map(({ term }) => term))];
    const compiled = new Map<Term, (now: object, next: object) => string>();
    for (let start = 0; start < terms.length; start += 100) {
      const some = terms.slice(start, start + 100);
      for (const [i, each] of this.#compiled(some).entries()) compiled.set(some[i] as Term, each);
    }
    return questions.map(({ term, now, next }) =>
      answerOf(() => compiled.get(term)?.(this.#state(now), this.#state(next)) ?? ""),
    );
  }

  /** Each construct of a term with its level, as "construct at level". */
  usesOf(term: Term): readonly string[] {
    const definitions = new Map(this.#spec.definitions);
    const body = this.#filled(term, definitions);
    const analysis = new Analysis({ ...this.#spec, definitions }, new Map(), new Set());
    const found: string[] = [];
    new Uses(analysis, (construct, level) => found.push(`${construct} at ${level}`)).visit(body);
    return found;
  }

  #state(held: readonly string[]): object {
    const [a, b, c] = held.map((text) => this.#stored.get(text));
    return { a, b, c, y: 0 };
  }

  /** One module for all, unless the compiler does not support one of them. */
  #compiled(terms: readonly Term[]): readonly ((now: object, next: object) => string)[] {
    let operators: Readonly<Record<string, (...operands: unknown[]) => unknown>>;
    try {
      operators = this.#operators(terms);
    } catch (error) {
      if (terms.length > 1) return terms.flatMap((term) => this.#compiled([term]));
      const again = () => {
        throw error;
      };
      return [again];
    }
    return terms.map((term, i) => (now, next) => {
      const operator = operators[`Q${i}`];
      if (!isStep(term)) return storedText(operator?.(now, next) as Value);
      const after: { y?: Value } = {};
      const made: Value[] = [];
      operator?.(now, after, () => made.push(after.y as Value));
      if (made.includes(undefined as never)) throw new EvaluationError("y has no value.");
      return made.map(storedText).sort().join(" ");
    });
  }

  #operators(terms: readonly Term[]) {
    const definitions = new Map(this.#spec.definitions);
    const roots = terms.map((term, i) => {
      const body = this.#filled(asked(term), definitions);
      const [id, name, { place }] = [++this.#lastId, `Q${i}`, body];
      definitions.set(id, { id, name, place, parameters: [], body, isRecursive: false });
      return id;
    });
    const rootDefinitions = [...this.#spec.rootDefinitions, ...roots];
    const named = (areSteps: boolean) =>
      terms.flatMap((term, i) => (isStep(term) === areSteps ? [`Q${i}`] : []));
    const text = generate({
      spec: { ...this.#spec, definitions, rootDefinitions },
      configuration: this.#configuration,
      values: named(false),
      steps: named(true),
    });
    const { operators } = loadSpec(text, this.#constants);
    return operators as Readonly<Record<string, (...operands: unknown[]) => unknown>>;
  }

  /** The tree of a term. The definitions of its LETs and LAMBDAs are copied into `definitions`. */
  #filled([text, ...operands]: Term, definitions: Map<Id, Definition>): Expression {
    const { parameters, body } = this.#byName.get(NAMES.get(text) ?? "") as Definition;
    const copies = new Map<Id, Id>();
    const copyOf = (id: Id): Id => {
      const original = this.#spec.definitions.get(id) as Definition;
      const known = copies.get(id);
      if (known !== undefined) return known;
      const fresh = ++this.#lastId;
      copies.set(id, fresh);
      definitions.set(fresh, { ...original, id: fresh, body: copy(original.body) });
      return fresh;
    };
    // biome-ignore lint/suspicious/noExplicitAny: it copies any part of a tree
    const copy = (node: any): any => {
      if (typeof node !== "object" || node === null || "line" in node) return node;
      if (Array.isArray(node)) return node.map(copy);
      const hole = node.kind === "apply" ? parameters.indexOf(node.operator.id) : -1;
      if (hole >= 0) return this.#filled(operands[hole] as Term, definitions);
      if (node.kind === "let")
        return { ...node, definitions: node.definitions.map(copyOf), body: copy(node.body) };
      const isLocal = copies.has(node.id) || definitions.get(node.id)?.name === "LAMBDA";
      if (node.kind === "definition" && isLocal) return { ...node, id: copyOf(node.id) };
      return Object.fromEntries(Object.entries(node).map(([key, each]) => [key, copy(each)]));
    };
    return copy(body);
  }
}
