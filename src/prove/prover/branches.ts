/** An action as a list of branches. Each step of the action takes one of them. */
import { collecting, need, under } from "./definedness.ts";
import { fitted } from "./shapes.ts";
import type { Expressions, State, States } from "./states.ts";
import {
  bind,
  binders,
  bodyOf,
  invalid,
  isInProof,
  operand,
  operands,
  type ScopedExpr,
  withLocation,
} from "./syntax.ts";
import { and, FALSE, forall, not, or, type Term, TRUE, uncovered } from "./terms.ts";
import { as, type Part, type SetValue, type Value } from "./values.ts";

/** One way through an action. Where `guard` holds, the action can lead to the state `next`. */
export interface Branch {
  /** The name of the definition that it belongs to. Obligations are named and grouped by it. */
  readonly action: string;
  /** The arm that it takes of each IF. */
  readonly arms: readonly string[];
  /** The variables of its `\E`s. An obligation holds for all their values. */
  readonly parameters: readonly Term[];
  /** The values of its `\E`s, by the names of the bound variables. */
  readonly chosen: ReadonlyMap<string, Value>;
  readonly guard: Term;
  readonly next: State;
  /** What must hold for its expressions to have values. */
  readonly needs: readonly Term[];
}

/** The branch before any part of an action is read. */
const START: Branch = {
  action: "Next",
  arms: [],
  parameters: [],
  chosen: new Map(),
  guard: TRUE,
  next: new Map(),
  needs: [],
};

/** The branches of ProofInit or ProofNext. A ghost that no note assigns keeps its value. */
export function branchesOf(translator: Expressions, root: "ProofInit" | "ProofNext"): Branch[] {
  const isInit = root === "ProofInit";
  const definition = translator.syntax.definition(root);
  const walk = new BranchFinder(translator, {
    now: isInit ? undefined : translator.state,
    hasNotes: true,
  });
  const first = isInit ? { ...START, action: "Init" } : START;
  return walk.branches(bodyOf(definition), first, { isNaming: !isInit }).map((branch) => {
    const next = new Map(branch.next);
    for (const [name, value] of translator.state) {
      if (next.has(name)) continue;
      // TLA+ lets a variable that is not assigned take any value. Keeping the old one would leave
      // those steps unproved. In an initial state, even a ghost has no value to keep.
      if (isInit || !translator.ghosts.has(name)) {
        invalid(`${branch.action} does not assign ${name}`, definition.place);
      }
      next.set(name, value);
    }
    return { ...branch, next };
  });
}

/** The branches of any action from a state. `next` has only the variables that a branch assigns. */
export function branchesOfAction(
  translator: Expressions,
  action: ScopedExpr,
  now: State,
): Branch[] {
  return new BranchFinder(translator, { now }).branches(action, START, { isNaming: true });
}

/** `ENABLED action`: some branch can be taken. */
export function enabled(translator: Expressions, action: ScopedExpr, now: State): Term {
  const branches = new BranchFinder(translator, { now, triesEnds: true }).branches(action, START, {
    isNaming: false,
  });
  for (const { parameters, needs } of branches) need(forall(parameters, and(...needs)));
  return or(...branches.map(({ parameters, guard }) => not(forall(parameters, not(guard)))));
}

interface BranchOptions {
  /** The state before the step. An initial predicate has none. */
  readonly now: State | undefined;
  /** Whether the notes of the proof assign the ghosts. */
  readonly hasNotes?: boolean;
  /** A choice from an interval also gets a branch for each end. That adds no step, but z3 needs witnesses. */
  readonly triesEnds?: boolean;
}

class BranchFinder {
  readonly #translator: Expressions;
  readonly #options: BranchOptions;
  readonly #isInit: boolean;

  constructor(translator: Expressions, options: BranchOptions) {
    this.#translator = translator;
    this.#options = options;
    this.#isInit = options.now === undefined;
  }

  /**
   * The branches of `expr` that continue `from`. With `isNaming`, the next definition gives the
   * branch its name.
   */
  branches(expr: ScopedExpr, from: Branch, { isNaming }: { isNaming: boolean }): Branch[] {
    return withLocation(expr.node.place, () => this.#branches(expr, from, isNaming));
  }

  /**
   * `\/`, IF and `\E` give a branch for each case, and `/\` continues each branch from left to
   * right. `x' = e` and UNCHANGED assign. Anything else is a guard. A case that is missing here
   * would be a step that no obligation covers.
   */
  #branches(expr: ScopedExpr, from: Branch, isNaming: boolean): Branch[] {
    const translator = this.#translator;
    const { syntax } = translator;
    // `checked` adds to this array, and `branch` and its copies share it. So a case that translates
    // with `checked` must continue from `branch`. From `from`, it would lose those needs.
    const needs = [...from.needs];
    const branch = { ...from, needs };
    const states: States = this.#isInit ? {} : { now: this.#options.now, next: from.next };
    const checked = <T>(run: () => T) => collecting(needs, () => under(from.guard, run));
    const truth = (each: ScopedExpr) => checked(() => translator.truth(each, states));
    if (!this.#isAction(expr)) return [guarded(branch, truth(expr))];
    const inner = translator.unfold(expr);
    if (inner !== undefined) {
      const action = (isNaming ? inner.of?.name : undefined) ?? from.action;
      const taken = this.branches(inner, { ...from, action }, { isNaming });
      return this.#options.hasNotes ? taken.map((each) => this.#withNotes(expr, each)) : taken;
    }
    switch (syntax.operator(expr)) {
      case "\\land": {
        // In `Action /\ more`, the name is that of the action. A definition that begins with a guard
        // is an action itself, and keeps its name.
        const first = operands(expr).findIndex((each) => this.#isAction(each));
        const takesInnerName = isNaming && (expr.of === undefined || first === 0);
        let all = [from];
        for (const [index, conjunct] of operands(expr).entries()) {
          all = all.flatMap((one) =>
            this.branches(conjunct, one, { isNaming: takesInnerName && index === first }),
          );
        }
        return all;
      }
      case "\\lor":
        return operands(expr).flatMap((each) => this.branches(each, from, { isNaming }));
      case "$IfThenElse": {
        const condition = truth(operand(expr, 0));
        return [condition, not(condition)].flatMap((guard, index) => {
          const arm = {
            ...guarded(branch, guard),
            arms: [...from.arms, index === 0 ? "then" : "else"],
          };
          // No step takes an arm whose guard is FALSE.
          return guard === FALSE
            ? []
            : this.branches(operand(expr, index + 1), arm, { isNaming: false });
        });
      }
      case "$BoundedExists": {
        let all: { body: ScopedExpr; taken: Branch }[] = [
          { body: operand(expr, 0), taken: branch },
        ];
        for (const { id, domain } of binders(expr)) {
          const parts = checked(() => this.#choices(as("set", translator.value(domain, states))));
          all = all.flatMap(({ body, taken }) =>
            parts.map(({ vars, guard, value }) => ({
              body: bind(body, id, value),
              taken: {
                ...guarded(taken, guard),
                parameters: [...taken.parameters, ...vars],
                chosen: new Map(taken.chosen).set(syntax.boundName(id), value),
              },
            })),
          );
        }
        return all.flatMap(({ body, taken }) => this.branches(body, taken, { isNaming }));
      }
      case "UNCHANGED": {
        let result = from;
        for (const each of syntax.flattened("$Tuple", operand(expr, 0))) {
          const name = this.#variable(each) ?? uncovered("UNCHANGED of anything but variables");
          result = assigned(result, name, translator.value(each, states));
        }
        return [result];
      }
      case "=": {
        const name = this.#target(operand(expr, 0));
        const shape = translator.shapes.get(name ?? "");
        // An equation that assigns no variable is a guard.
        if (name === undefined || shape === undefined) break;
        const value = checked(() =>
          fitted(translator.value(operand(expr, 1), states), shape, name),
        );
        return [assigned(branch, name, value)];
      }
    }
    return [guarded(branch, truth(expr))];
  }

  /** The parts of the set of a `\E`. Each gives a branch. */
  #choices({ parts, ends, has }: SetValue): readonly Part[] {
    const tried = this.#options.triesEnds && ends ? [ends.low, ends.high] : [];
    return [...parts(), ...tried.map((value) => ({ vars: [], guard: has(value), value }))];
  }

  /** Wherever the spec takes the action X, NoteX assigns ghosts. A note must not forbid a step. */
  #withNotes(call: ScopedExpr, taken: Branch): Branch {
    const { syntax, ghosts } = this.#translator;
    const action = syntax.named(call)?.name;
    if (action === undefined) return taken;
    let branch = taken;
    for (const name of [`Note${action}`, `AlsoNote${action}`]) {
      const note = syntax.byName.has(name) ? syntax.definition(name) : undefined;
      if (note === undefined || !isInProof(note)) continue;
      const before = branch;
      const [after, other] = this.branches(bodyOf(note, operands(call)), before, {
        isNaming: false,
      });
      // The three tests, in order:
      // - A new guard, or no branch at all, could forbid a step of the spec. The guard is still the
      //   same object only if the note has added nothing to it.
      // - A second branch would be lost, because only `after` is continued.
      // - A value for a variable of the spec would restrict a step that leaves this variable open.
      if (
        after?.guard !== before.guard ||
        other !== undefined ||
        after.next.keys().some((each) => !before.next.has(each) && !ghosts.has(each))
      ) {
        invalid(`${name} must only assign variables of the proof`, note.place);
      }
      branch = after;
    }
    return branch;
  }

  /** Whether the expression may assign a variable. In an initial predicate each one may. */
  #isAction(expr: ScopedExpr): boolean {
    const { syntax } = this.#translator;
    const top = syntax.resolved(expr);
    const operator = syntax.operator(top);
    if (this.#isInit || operator === "'" || operator === "UNCHANGED") return true;
    // The primes under ENABLED are about a step that is not taken.
    return operator !== "ENABLED" && operands(top).some((each) => this.#isAction(each));
  }

  #variable(expr: ScopedExpr): string | undefined {
    const declared = this.#translator.syntax.declared(expr);
    return declared?.kind === "variable" ? declared.name : undefined;
  }

  /** The variable that an equation with this left side assigns. */
  #target(left: ScopedExpr): string | undefined {
    if (this.#isInit) return this.#variable(left);
    const isPrimed = this.#translator.syntax.operator(left) === "'";
    return isPrimed ? this.#variable(operand(left, 0)) : undefined;
  }
}

function guarded(branch: Branch, guard: Term): Branch {
  return { ...branch, guard: and(branch.guard, guard) };
}

/**
 * The branch with a next value of a variable. A second equation would be a guard, not an
 * assignment, so it is unsupported.
 */
function assigned(branch: Branch, name: string, value: Value): Branch {
  if (branch.next.has(name)) uncovered(`a second assignment to ${name} in ${branch.action}`);
  return { ...branch, next: new Map(branch.next).set(name, value) };
}
