/**
 * Labels the steps of a search with the actions that TLC's names hide. TLC calls each step under
 * `\E m \in messages` by the definition around it. The label says which action inside has taken it.
 *
 * A label is a path of names, such as "Calm Refund". A counterexample prints its first name. The
 * others are the actions to which that one leaves its work: see ../model-check/untaken-actions.ts.
 * No label changes which states are generated.
 */
import { LABEL_SEPARATOR } from "../engine/failed-conjuncts.ts";
import { formOf } from "./operators.ts";
import { mayAssign } from "./rigidity.ts";
import type { Context } from "./scope.ts";
import type { Application, Argument, Definition } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The names of a label before its last one. */
export type Path = readonly string[];

/** A formula whose calls get labels of their own. */
export interface Delegate {
  readonly path: Path;
  /** The label that holds again after such a call. */
  readonly outer: Path;
}

export class InnerActions {
  readonly #writer: ExpressionWriter;
  /** The definitions whose actions get their own labels, wherever a module MC… calls them. */
  readonly #lists: readonly string[];
  readonly #delegates = new Map<Argument, Delegate>();
  readonly #labels = new Set<string>();
  /** The definitions whose steps all get the labels of other actions. */
  readonly #relations = new Set<string>();
  /** The definitions that some step calls without a label. Their counts are too low. */
  readonly #helpers = new Set<string>();
  #trials = 0;

  constructor(writer: ExpressionWriter, lists: readonly string[]) {
    this.#writer = writer;
    this.#lists = lists;
  }

  /** The field `inner` of the compiled spec. */
  get field(): string {
    const labels = [...this.#labels.difference(this.#relations)];
    return JSON.stringify({ labels, helpers: [...this.#helpers] });
  }

  /** The statement that gives a label to the steps that follow. */
  writeLabel(path: Path): string {
    const label = path.join(LABEL_SEPARATOR);
    this.#labels.add(label);
    const text = JSON.stringify(label);
    const { output, sites } = this.#writer;
    if (sites === null) return `R.currentStep.label = ${text};`;
    return `T.label(${output.constant("label", `T.numberOfLabel(${text})`)});`;
  }

  /** Runs `write` for an action that is only tried, as in ENABLED. */
  inTrial(write: () => string): string {
    this.#trials++;
    const written = write();
    this.#trials--;
    return written;
  }

  /** Notes a call that generates states without a label of its own. */
  noteHelper({ name }: Definition): void {
    if (this.#trials === 0) this.#helpers.add(name);
  }

  /**
   * Runs `write`, while the parts that do a formula's work get labels. Those are the arms of a choice
   * or an IF, and the only conjunct that changes variables.
   *
   * @param own the label of the formula, if it is a whole action
   */
  withDelegates(formula: Application, context: Context, own: Path | null, write: () => string) {
    const outer = own ?? this.#delegates.get(formula)?.outer;
    if (outer === undefined) return write();
    const added = this.#findDelegates(formula, context, outer, own !== null).filter(
      ([each]) => !this.#delegates.has(each),
    );
    for (const [each, delegate] of added) this.#delegates.set(each, delegate);
    const written = write();
    for (const [each] of added) this.#delegates.delete(each);
    return written;
  }

  #findDelegates(
    formula: Application,
    context: Context,
    outer: Path,
    isWhole: boolean,
  ): [Argument, Delegate][] {
    const changing = formula.operands.filter(
      (each) =>
        mayAssign(this.#writer.analysis, each, context) &&
        !(each.kind === "apply" && formOf(each) === "unchanged"),
    );
    const [name = "", ...deeper] = outer;
    const isShared = formOf(formula) === "and" && changing.length > 1;
    const working = isShared ? [] : changing;
    // A counterexample does not print the name of a whole relation, but that of the action in it.
    const isRelation = deeper.length === 0 && name.endsWith("Next");
    const callingNext = isWhole && deeper.length === 0 ? this.#findNext(formula) : [];
    const replacing = isRelation ? working : callingNext;
    // The path of a recursive action must end.
    const isRepeated = new Set(outer).size < outer.length;
    const below = isRepeated ? [] : working.filter((each) => !replacing.includes(each));
    return [
      ...replacing.map((each): [Argument, Delegate] => [each, { path: [], outer }]),
      ...below.map((each): [Argument, Delegate] => [each, { path: outer, outer }]),
    ];
  }

  /** The conjuncts that call `Next`, as in `Surprise` of MCFirst.tla. */
  #findNext(formula: Argument): Argument[] {
    if (formula.kind !== "apply") return [];
    const { operator, operands } = formula;
    if (formOf(formula) === "and") return operands.flatMap((each) => this.#findNext(each));
    if (operator.kind !== "definition") return [];
    return this.#writer.analysis.definition(operator.id).name === "Next" ? [formula] : [];
  }

  /** How a call inside an action of `caller` is labelled. Null if it gets no label of its own. */
  delegateOf(call: Application, callee: Definition, caller: string): Delegate | null {
    const isList = this.#lists.includes(callee.name) && call.place.module.startsWith("MC");
    const noted = this.#delegates.get(call) ?? null;
    const delegate = isList ? { path: [], outer: noted?.outer ?? [] } : noted;
    if (delegate?.path.length === 0) this.#relations.add(caller);
    return delegate;
  }
}
