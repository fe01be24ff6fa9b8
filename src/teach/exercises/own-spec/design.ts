/** Reads the reader's own module, and runs it: its steps, and what each group has in a state. */
import { parseConfiguration } from "../../../tla/compiler/configuration.ts";
import { compileModel } from "../../../tla/compiler/model.ts";
import { definitionsByName, type SpecTree } from "../../../tla/compiler/tree.ts";
import { EvaluationError, RefusedError, type SourceLocation } from "../../../tla/engine/errors.ts";
import { currentStep, LABEL_SEPARATOR } from "../../../tla/engine/failed-conjuncts.ts";
import { type PrintedValue, parseValue, showValue } from "../../../tla/engine/printed-value.ts";
import { stored } from "../../../tla/engine/rule-sets.ts";
import { show } from "../../../tla/engine/show.ts";
import type { CompiledSpec, State, TakenStep } from "../../../tla/engine/spec.ts";
import { SetValue, type Value } from "../../../tla/engine/values.ts";
import { explainedEvaluation } from "../../../tla/model-check/texts/evaluation-advice.ts";
import { MistakeError, mistake } from "../../../tla/parser/mistake.ts";
import { resolveSpec } from "../../../tla/parser/modules.ts";
import { primedPartIn } from "../../../tla/parser/primed-part.ts";
import type { ModuleParser } from "../../../tla/parser/syntax.ts";

export const GROUPS = ["A", "B"] as const;
export type Group = (typeof GROUPS)[number];

/** The one variable whose name the chapter gives. */
export const NETWORK = "network";

/** What the reader's `Log`, `Serves` and `Data` say of one group. */
export interface GroupView {
  /** Each entry as text. */
  readonly log: readonly string[];
  /** Null if the group does not serve the shard. */
  readonly counter: number | null;
}

/** The definitions that the chapter asks for, and what each must say. */
const REQUIRED = [
  ["Init", 0, "the first state"],
  ["Next", 0, "all steps"],
  ["Log", 1, "the log of the group g, as a sequence"],
  ["Serves", 1, "TRUE if the group g takes writes, and FALSE otherwise"],
  ["Data", 1, "the counter of a group g that serves, as a number"],
] as const;

type Required = (typeof REQUIRED)[number][0];

const WRAPPER = "Checker_";

/** Each method throws a `MistakeError` with a place in the reader's module if an evaluation fails. */
export class Design {
  readonly #root: string;
  readonly #modules: Readonly<Record<string, string>>;
  readonly #tree: SpecTree;
  readonly #spec: CompiledSpec;

  /** @throws MistakeError, RefusedError */
  constructor(parser: ModuleParser, root: string, modules: Readonly<Record<string, string>>) {
    this.#root = root;
    this.#modules = modules;
    const texts = new Map(Object.entries(modules));
    this.#tree = resolveSpec(parser, root, (name) => texts.get(name));
    requireParts(this.#tree, endOf(root, modules[root] ?? ""));
    // Without parameters, a compiled definition takes only the state.
    const calls = ["Log", "Serves", "Data"].flatMap((name) =>
      GROUPS.map((group) => [`${name}_${group}_`, `${name}("${group}")`] as const),
    );
    const definitions = calls.map(([name, call]) => `${name} == ${call}\n`).join("");
    texts.set(WRAPPER, `---- MODULE ${WRAPPER} ----\nEXTENDS ${root}\n${definitions}====`);
    this.#spec = compileModel({
      spec: resolveSpec(parser, WRAPPER, (name) => texts.get(name)),
      configuration: parseConfiguration("INIT Init NEXT Next"),
      namesInnerActions: true,
      values: calls.map(([name]) => name),
    });
  }

  get variables(): readonly string[] {
    return this.#spec.variables;
  }

  /** The steps from a state. Without a state, the initial states. */
  steps(before: State | null): readonly TakenStep[] {
    const spec = this.#spec;
    const steps: TakenStep[] = [];
    const running = () => (before === null ? "Init" : runningAction());
    const emit = (made: State): void => {
      const state = this.#complete(made, running(), before === null);
      steps.push({ action: before === null ? null : running(), state });
    };
    currentStep.action = "";
    currentStep.label = "";
    this.#evaluate(running, () =>
      before === null ? spec.init?.(spec.blank(), emit) : spec.next?.(before, spec.blank(), emit),
    );
    return steps;
  }

  /** What a group has in a state. `Data` is evaluated only if the group serves. */
  view(state: State, group: Group): GroupView {
    const ask = (name: Required): PrintedValue => {
      const operator = this.#spec.operators[`${name}_${group}_`];
      const text = () => show(operator?.(state as never) as Value);
      return parseValue(this.#evaluate(() => name, text));
    };
    const reject = (name: Required, value: PrintedValue): never =>
      mistake(this.placeOf(name), `${name}("${group}") is ${showValue(value)}.`, adviceOn(name));
    const log = ask("Log");
    if (log.kind !== "sequence") return reject("Log", log);
    const entries = log.items.map(showValue);
    const serves = ask("Serves");
    if (showValue(serves) === "FALSE") return { log: entries, counter: null };
    if (showValue(serves) !== "TRUE") return reject("Serves", serves);
    const data = ask("Data");
    if (!/^-?\d+$/.test(showValue(data))) return reject("Data", data);
    return { log: entries, counter: Number(showValue(data)) };
  }

  /** Where a definition or a variable of the reader's module begins. */
  placeOf(name: string): SourceLocation {
    const { definitions, declarations } = this.#tree;
    const named = [...definitions.values(), ...declarations.values()].filter(
      (each) => each.name === name && each.place.module === this.#root,
    );
    const place = definitionsByName(this.#tree).get(name)?.place ?? named[0]?.place;
    return place ?? { module: this.#root, line: 1, column: 1 };
  }

  /** A copy of a generated state, which the compiled code goes on changing. */
  #complete(made: State, action: string, isFirst: boolean): State {
    const state = this.#spec.copy(made);
    for (const name of this.variables) {
      const value = made[name];
      if (value === undefined && isFirst)
        mistake(this.placeOf(action), `Init does not give ${name} a value.`, `Add ${name} = ….`);
      if (value === undefined) {
        const advice = `Say what ${name}' is, or add UNCHANGED ${name}.`;
        mistake(this.placeOf(action), `${action} does not give ${name} a next value.`, advice);
      }
      state[name] = stored(value);
    }
    if (!(state[NETWORK] instanceof SetValue)) {
      const message = `After ${action}, ${NETWORK} is ${show(state[NETWORK] as Value)}.`;
      mistake(this.placeOf(action), message, `${NETWORK} must be a set of messages, such as {}.`);
    }
    return state;
  }

  /** @param running names the definition that is being evaluated */
  #evaluate<Result>(running: () => string, evaluate: () => Result): Result {
    try {
      return evaluate();
    } catch (error) {
      const place = this.placeOf(running());
      if (error instanceof RangeError && error.message.includes("call stack"))
        mistake(place, `A recursion in ${running()} does not end.`, "Give it a last case.");
      if (!(error instanceof EvaluationError || error instanceof RefusedError)) throw error;
      const primed = primedPartIn(error.facts, [this.#root], (name) => this.#modules[name]);
      const { message, advice } = explainedEvaluation(error.message, error.facts);
      throw primed ?? new MistakeError(place, `In ${running()}: ${message}`, advice ?? NO_VALUE);
    }
  }
}

/** The label also names an action under `\E m \in network`, which TLC calls Next. */
function runningAction(): string {
  return currentStep.label.split(LABEL_SEPARATOR)[0] || currentStep.action || "Next";
}

const NO_VALUE =
  "Put each guard before the lines that need it. Give a variable its value before you read it.";

function adviceOn(name: Required): string {
  const [, arity, meaning] = REQUIRED.find(([each]) => each === name) ?? [];
  return `Define "${name}${arity === 1 ? "(g)" : ""} ==" as ${meaning}.`;
}

/** The line that ends the module. A missing definition belongs above it. */
function endOf(module: string, text: string): SourceLocation {
  const line = text.split(/\r\n?|\n/).findIndex((each) => /={4}/.test(each)) + 1;
  return { module, line: Math.max(1, line), column: 1 };
}

function requireParts(tree: SpecTree, end: SourceLocation): void {
  const declared = tree.rootDeclarations.flatMap((id) => tree.declarations.get(id) ?? []);
  const constant = declared.find(({ kind }) => kind === "constant");
  if (constant !== undefined) {
    const advice = 'Define it instead, as in MaxWrites == 2 or Group == {"A", "B"}.';
    mistake(constant.place, `No .cfg file gives the constant ${constant.name} a value.`, advice);
  }
  if (!declared.some(({ name }) => name === NETWORK)) {
    const advice = `Add it to VARIABLES. It is the set of the messages between the groups, and is {} at first.`;
    mistake(declared[0]?.place ?? end, `The module has no variable ${NETWORK}.`, advice);
  }
  for (const [name, arity] of REQUIRED) {
    const definition = definitionsByName(tree).get(name);
    if (definition === undefined)
      mistake(end, `The module does not define ${name}.`, `${adviceOn(name)} Put it above ====.`);
    if (definition.parameters.length !== arity) {
      const message = `${name} must have ${arity === 1 ? "one parameter" : "no parameter"}.`;
      mistake(definition.place, message, adviceOn(name));
    }
  }
}
