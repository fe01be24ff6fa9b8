/** Temporal formulas: as compiled code writes them, and in the normal form that the search takes. */
import type { Liveness, StepPredicate, Temporal } from "../spec.ts";

/** A predicate of a state or a step. */
export type Atom = Extract<Temporal, { holds: StepPredicate["holds"] }>;

/** A formula in which only atoms are negated. TRUE is an "and" without parts, and FALSE such an "or". */
export interface Formula {
  readonly id: number;
  /** "often" is `[]<>p` and "finally" is `<>[]p`, where p is not temporal. */
  readonly kind: "atom" | "notAtom" | "and" | "or" | "always" | "eventually" | "often" | "finally";
  readonly parts: readonly Formula[];
  /** For "atom" and "notAtom", the position in `listAtoms`. */
  readonly atom: number;
  /** What decides it: the first step, only the steps that repeat for ever, or the whole behavior. */
  readonly scope: "step" | "loop" | "behavior";
}

/** The atoms, in an order that is the same for the plain and the cached code of a model. */
export function listAtoms({ fairness, properties }: Liveness): readonly Atom[] {
  const visit = (each: Temporal): Atom[] => ("holds" in each ? [each] : each.parts.flatMap(visit));
  return [fairness, ...properties.map(({ formula }) => formula)].flatMap(visit);
}

/** Makes normal forms. */
export class Normalizer {
  readonly #positions: ReadonlyMap<Atom, number>;
  #count = 0;

  constructor(atoms: readonly Atom[]) {
    this.#positions = new Map(atoms.map((atom, i) => [atom, i]));
  }

  normalize(formula: Temporal, isNegated = false): Formula {
    if ("holds" in formula)
      return this.#make(isNegated ? "notAtom" : "atom", [], "step", this.#positions.get(formula));
    const { kind, parts } = formula;
    const first = parts[0] as Temporal;
    switch (kind) {
      case "not":
        return this.normalize(first, !isNegated);
      case "and":
      case "or": {
        const normal = parts.map((part) => this.normalize(part, isNegated));
        return this.#join((kind === "and") === isNegated ? "or" : "and", normal);
      }
      case "always":
      case "eventually": {
        const normal = this.normalize(first, isNegated);
        return this.#prefix((kind === "always") === isNegated ? "eventually" : "always", normal);
      }
      default:
        return this.normalize(defineFairness(kind, first, parts[1] as Temporal), isNegated);
    }
  }

  #join(kind: "and" | "or", given: readonly Formula[]): Formula {
    const parts = given.flatMap((part) => (part.kind === kind ? part.parts : [part]));
    if (parts.length === 1) return parts[0] as Formula;
    const scope = parts[0]?.scope ?? "step";
    return this.#make(
      kind,
      parts,
      parts.every((part) => part.scope === scope) ? scope : "behavior",
    );
  }

  #prefix(kind: "always" | "eventually", part: Formula): Formula {
    // A formula about the loop is true of all suffixes of a behavior, or of none.
    if (part.scope === "loop" || part.kind === kind) return part;
    const isOpposite = part.kind === "always" || part.kind === "eventually";
    if (isOpposite && part.parts[0]?.scope === "step")
      return this.#make(kind === "always" ? "often" : "finally", part.parts, "loop");
    return this.#make(kind, [part], "behavior");
  }

  #make(
    kind: Formula["kind"],
    parts: readonly Formula[],
    scope: Formula["scope"],
    atom = -1,
  ): Formula {
    return { id: this.#count++, kind, parts, atom, scope };
  }
}

/** A step of an action implies that it is enabled. That is tested first, because it is known for a state. */
function defineFairness(kind: "weak" | "strong", enabled: Temporal, step: Temporal): Temporal {
  const make = (kind: Exclude<Temporal, Atom>["kind"], ...parts: Temporal[]) => ({ kind, parts });
  const often = (part: Temporal) => make("always", make("eventually", part));
  if (kind === "weak") return often(make("or", make("not", enabled), step));
  return make("or", make("not", often(enabled)), often(make("and", enabled, step)));
}

/** The parts of a conjunction or a disjunction. Any other formula is its only part. */
export function splitFormula(kind: "and" | "or", formula: Formula): readonly Formula[] {
  return formula.kind === kind ? formula.parts : [formula];
}
