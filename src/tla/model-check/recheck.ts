/** Evaluates a counterexample of TLC again, with the compiled engine. TLC can print a wrong one. */
import type { Configuration } from "../compiler/configuration.ts";
import { compileModel } from "../compiler/model.ts";
import type { SpecTree } from "../compiler/tree.ts";
import { equal } from "../engine/compare.ts";
import { EvaluationError } from "../engine/errors.ts";
import { currentStep } from "../engine/failed-conjuncts.ts";
import { holdsOnLasso } from "../engine/liveness/evaluate.ts";
import { type LoadedModel, ModelValues } from "../engine/load.ts";
import { parseState } from "../engine/printed-value.ts";
import { engineValueOf } from "../engine/read-value.ts";
import type { State } from "../engine/spec.ts";
import { Stop, untilStopped } from "../engine/stop.ts";
import type { Value } from "../engine/values.ts";
import { isRealState } from "./real-state.ts";
import { stateText } from "./state-text.ts";
import type { PrintedState, TlcReport } from "./tlc-report.ts";

/** What the compiled engine says about a counterexample. */
export type Finding =
  /** It is `unknown` if the engine cannot evaluate it. TLC's word then stands. */
  | { readonly kind: "confirmed" | "unknown" }
  /** TLC has omitted this last state. */
  | { readonly kind: "incomplete"; readonly last: PrintedState }
  | { readonly kind: "wrong"; readonly why: string };

const CONFIRMED: Finding = { kind: "confirmed" };
const UNKNOWN: Finding = { kind: "unknown" };

/** Whether the printed states are a behavior of the model, and violate what TLC says. */
export function recheck(report: TlcReport, spec: SpecTree, configuration: Configuration): Finding {
  // An ALIAS prints other values than the variables.
  if (configuration.alias !== null || !report.counterexample.some(isRealState)) return UNKNOWN;
  try {
    const model = compileModel({ spec, configuration });
    if (model.usesTlcGet) return UNKNOWN;
    return new Behavior(model, report).check();
  } catch {
    // Even a bug of the compiled engine must not lose TLC's result.
    return UNKNOWN;
  }
}

/** The report with the state that TLC has omitted. */
export function withLastState(report: TlcReport, last: PrintedState): TlcReport {
  const warning =
    "TLC has omitted the last state, because another step from the state before it has an error (tlaplus/tlaplus#810). The compiled engine has added it.";
  return {
    ...report,
    counterexample: [...report.counterexample, last],
    warnings: [...(report.warnings ?? []), warning],
  };
}

/** Says that a counterexample is wrong. */
export function describeWrong({ violated }: TlcReport, why: string): string {
  return `TLC reports a violation${violated ? ` of ${violated}` : ""}, but the compiled engine rejects its counterexample: ${why}`;
}

class Behavior {
  readonly #model: LoadedModel;
  readonly #violated: string | null;
  /** After a loop, the last one is `states[loopStart]` again. */
  readonly #states: State[];
  readonly #loopStart: number | null = null;

  constructor(model: LoadedModel, { counterexample, violated }: TlcReport) {
    this.#model = model;
    this.#violated = violated;
    const values = new ModelValues(model.modelValues);
    this.#states = counterexample.filter(isRealState).map(({ text }) => {
      const printed = parseState(text);
      const read = (name: string) => engineValueOf(printed.get(name) ?? missing(name), values);
      return Object.fromEntries(model.variables.map((name) => [name, read(name)]));
    });
    const { ending, number } = counterexample.at(-1) as PrintedState;
    if (ending === null) return;
    this.#loopStart = (ending === "loop" ? number : this.#states.length) - 1;
    this.#states.push(this.#states[this.#loopStart] ?? missing(`state ${number}`));
  }

  check(): Finding {
    // TLC may print any of the states that it counts as one, so they need not follow each other.
    const areMerged = this.#model.view !== null || this.#model.symmetry !== null;
    const gap = areMerged ? null : this.#findGap();
    if (gap !== null) return { kind: "wrong", why: gap };
    if (this.#violated === "Deadlock") return this.#checkDeadlock();
    if (this.#states.some((state, i) => this.#violates(this.#states[i - 1], state)))
      return CONFIRMED;
    if (this.#loopStart === null) return this.#findLastState();
    return areMerged ? UNKNOWN : this.#checkLoop(this.#loopStart);
  }

  /** Why the states are not a behavior. Null if they are one. */
  #findGap(): string | null {
    const wrong = this.#states.findIndex((state, i) => {
      const before = this.#states[i - 1];
      if (before !== undefined && this.#areEqual(before, state)) return false;
      return this.#findSuccessor(before, (each) => this.#areEqual(each, state)) === null;
    });
    if (wrong < 0) return null;
    if (wrong === 0) return "state 1 is not an initial state.";
    return `the spec does not have the step after state ${wrong}.`;
  }

  #checkDeadlock(): Finding {
    const next = this.#findSuccessor(this.#states.at(-1), () => true);
    return next === null ? CONFIRMED : { kind: "wrong", why: "its last state has a next state." };
  }

  #findLastState(): Finding {
    const before = this.#states.at(-1);
    const state = this.#findSuccessor(before, (each) => this.#violates(before, each));
    if (state !== null) {
      const step = { number: this.#states.length + 1, action: currentStep.action };
      return { kind: "incomplete", last: { ...step, text: stateText(state), ending: null } };
    }
    // A later TLC ends a counterexample of liveness as soon as no loop can change its result.
    const mayBeTemporal = this.#model.liveness && !this.#isSafety(this.#violated);
    return mayBeTemporal ? UNKNOWN : { kind: "wrong", why: "its states violate nothing." };
  }

  #checkLoop(start: number): Finding {
    const { fairness, properties = [] } = this.#model.liveness?.() ?? {};
    if (properties.every(({ formula }) => holdsOnLasso(formula, this.#states, start)))
      return { kind: "wrong", why: "each property holds on that behavior." };
    const isFair = fairness === undefined || holdsOnLasso(fairness, this.#states, start);
    return isFair ? CONFIRMED : { kind: "wrong", why: "that behavior is not fair." };
  }

  /** Whether a state, or the step to it, violates the property that TLC names, or else any. */
  #violates(before: State | undefined, state: State): boolean {
    const { invariants, initialProperties, stepProperties } = this.#model;
    const isMeant = ({ name }: { name: string }) =>
      name === this.#violated || !this.#isSafety(this.#violated);
    const ofState = before === undefined ? [...invariants, ...initialProperties] : invariants;
    if (ofState.some((each) => isMeant(each) && !each.holds(state))) return true;
    return (
      before !== undefined &&
      stepProperties.some((each) => isMeant(each) && !each.holds(before, state))
    );
  }

  /** TLC names some properties by their location, or by a definition that they use. */
  #isSafety(name: string | null): boolean {
    const { invariants, initialProperties, stepProperties } = this.#model;
    return [...invariants, ...initialProperties, ...stepProperties].some((it) => it.name === name);
  }

  /** The first wanted state after `before`. Without `before`, it is an initial state. */
  #findSuccessor(before: State | undefined, isWanted: (state: State) => boolean): State | null {
    const { init, next, blank, copy } = this.#model;
    let found: State | null = null;
    const offer = (state: State): void => {
      if (!isWanted(state)) return;
      found = copy(state);
      throw new Stop();
    };
    untilStopped(() => (before ? next?.(before, blank(), offer) : init?.(blank(), offer)));
    return found;
  }

  #areEqual(one: State, other: State): boolean {
    try {
      return this.#model.variables.every((name) => equal(one[name] as Value, other[name] as Value));
    } catch (error) {
      // A variable may change its type, as from 0 to "none". Such values cannot be compared.
      if (error instanceof EvaluationError && error.isCertain) return false;
      throw error;
    }
  }
}

function missing(what: string): never {
  throw new EvaluationError(`TLC has not printed ${what}.`);
}
