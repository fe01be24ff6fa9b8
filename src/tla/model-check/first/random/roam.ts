/** Takes random behaviors of one cluster, until one ends in harm or the steps are spent. */
import { Random } from "../../../../support/random.ts";
import { EvaluationError } from "../../../engine/errors.ts";
import { asFunction } from "../../../engine/functions.ts";
import { Cardinality } from "../../../engine/sets.ts";
import type { CompiledSpec, State, StepPredicate } from "../../../engine/spec.ts";
import type { Value } from "../../../engine/values.ts";
import { HARM } from "../properties.ts";
import { Behavior, type Past } from "./behavior.ts";
import type { LoadedCluster } from "./cluster.ts";
import type { LemmaWatch } from "./lemma-watch.ts";
import { addBacklogs, addInitiatives, drawMix, leaveOutReactions } from "./mix.ts";
import type { Step } from "./moves.ts";
import { NOT_TAKEN } from "./new-actions.ts";

export interface Roamed {
  readonly behaviors: number;
  /** Those that have committed an entry, and have had at least two leaders. */
  readonly eventful: number;
  readonly steps: number;
  /** How often each new action was taken. For comparison, it also has Timeout. */
  readonly taken: ReadonlyMap<string, number>;
  /** For each violated property, the shortest behavior that violates it. At most one is harm. */
  readonly violations: ReadonlyMap<string, Past>;
  /** The first behavior in which an expression had no value. */
  readonly error: { readonly past: Past; readonly message: string } | null;
}

/** The name under which a violation of the watched lemma is kept. No property has it. */
export const LEMMA = "the lemma";

/** The initiatives of a behavior. One that goes on from an early sign takes half as many. */
const INITIATIVES = 48;

/** A new action is rare while it has less than this share of the timeouts' steps. */
const RARE_SHARE = 0.1;

/** So many behaviors are kept for each early sign. */
const SAMPLE = 100;

/** An edit may leave no move enabled. A behavior uses up at least so many steps of the bound. */
const LEAST_COST = 20;

/** Most harm needs every kind of reaction. So this share of the steps comes first, and has all. */
const SHARE_WITH_ALL_REACTIONS = 0.75;

/** The invariants and the properties of steps, in one form. */
export function listProperties(spec: CompiledSpec): StepPredicate[] {
  const invariants = spec.invariants.map((each) => ({
    name: each.name,
    holds: (_: State, next: State) => each.holds(next),
  }));
  return [...invariants, ...spec.stepProperties];
}

export interface RoamOptions {
  readonly hasBacklogs?: boolean;
  /** A violation of its lemma counts as an early sign. So behaviors go on from there. */
  readonly watch?: LemmaWatch;
}

/** The same cluster, origins and bound give the same result. */
export function roam(
  cluster: LoadedCluster,
  origins: readonly State[],
  bound: number,
  { hasBacklogs = false, watch }: RoamOptions = {},
): Roamed {
  const search = new Search(cluster, origins, watch);
  while (search.cost < bound && !search.hasFoundHarm)
    search.addBehavior({
      hasBacklogs,
      hasAllReactions: search.cost < bound * SHARE_WITH_ALL_REACTIONS,
    });
  return search;
}

/** What a behavior may have. */
interface Kinds {
  readonly hasAllReactions: boolean;
  readonly hasBacklogs: boolean;
}

class Search implements Roamed {
  behaviors = 0;
  eventful = 0;
  steps = 0;
  cost = 0;
  hasFoundHarm = false;
  error: Roamed["error"] = null;
  readonly violations = new Map<string, Past>();
  readonly taken = new Map<string, number>();
  readonly #cluster: LoadedCluster;
  readonly #origins: readonly State[];
  readonly #random: Random;
  /** For each early sign, a fair sample of the behaviors up to it, and how many there were. */
  readonly #signs = new Map<string, { sample: Past[]; seen: number }>();

  readonly #watch: LemmaWatch | undefined;

  constructor(cluster: LoadedCluster, origins: readonly State[], watch?: LemmaWatch) {
    this.#watch = watch;
    this.#cluster = cluster;
    this.#origins = origins;
    // A search for a lemma comes after the others, and must not repeat their behaviors.
    this.#random = new Random(watch === undefined ? cluster.size : 100 + cluster.size);
  }

  /** Half of the behaviors go on from an early sign, once there is one. */
  addBehavior({ hasAllReactions, hasBacklogs }: Kinds): void {
    const { spec, hasExtensions, newActions } = this.#cluster;
    const random = this.#random;
    const continues = this.#signs.size > 0 && random.happens(500);
    const past = continues
      ? random.pick(random.pick([...this.#signs.values()]).sample)
      : { origin: random.pick(this.#origins), steps: [], delayed: [] };
    const begun = newActions.flatMap(({ isHandler }, at) => (isHandler ? [] : at));
    const plain = addInitiatives(drawMix(random, hasExtensions), begun, random);
    const drawn = hasBacklogs ? addBacklogs(plain) : plain;
    const mix = hasAllReactions ? drawn : leaveOutReactions(drawn, random);
    const behavior = new Behavior(spec, past, mix, random);
    const isShort = continues || Cardinality(past.origin.messages as Value) > 0;
    const broken = new Set<string>();
    try {
      for (let left = INITIATIVES / (isShort ? 2 : 1); left > 0 && !this.hasFoundHarm; left--) {
        const known = behavior.steps.length;
        behavior.advance();
        if (behavior.steps.length > known) this.#check(behavior, known, broken, continues);
      }
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      this.error ??= { past: behavior, message: error.message };
    }

    const { elections, committed } = behavior.state;
    if (Cardinality(elections as Value) > 1 && asFunction(committed as Value).list().length > 0)
      this.eventful++;
    this.behaviors++;
    if (newActions.length > 0) this.#count(behavior, past.steps.length);
    this.steps += behavior.steps.length - past.steps.length;
    this.cost += Math.max(LEAST_COST, behavior.steps.length - past.steps.length);
  }

  /** Invariants cost more than steps do, so they are checked only when all is quiet again. */
  #check(behavior: Behavior, known: number, broken: Set<string>, continues: boolean): void {
    const { spec } = this.#cluster;
    const { steps, origin, state } = behavior;
    const test = (name: string, holds: () => boolean) => {
      if (this.hasFoundHarm || broken.has(name) || holdsOrIsNoSign(name, holds)) return;
      broken.add(name);
      this.#note(name, { origin, steps: [...steps], delayed: [...behavior.delayed] }, continues);
    };
    if (!continues) this.#keepRareSteps(behavior, known);
    for (const each of spec.invariants) test(each.name, () => each.holds(state));
    const watch = this.#watch;
    if (watch !== undefined && !continues) test(LEMMA, () => watch.holds(behavior, known));
    for (const each of spec.stepProperties) {
      if (each.name.startsWith(NOT_TAKEN)) continue;
      test(each.name, () =>
        steps
          .slice(known)
          .every((step, at) => each.holds(steps[known + at - 1]?.state ?? origin, step.state)),
      );
    }
  }

  /** A reaction, an arrival or a surprise may take a new action too. So each step is tested. */
  #count({ origin, steps }: Behavior, known: number): void {
    const add = (name: string, isTaken: (step: Step, before: State) => boolean) => {
      const taken = steps.filter(
        (step, at) => at >= known && isTaken(step, steps[at - 1]?.state ?? origin),
      );
      this.taken.set(name, (this.taken.get(name) ?? 0) + taken.length);
    };
    for (const { name, holds } of this.#cluster.spec.stepProperties) {
      if (!name.startsWith(NOT_TAKEN)) continue;
      add(
        name.slice(NOT_TAKEN.length),
        ({ state }, before) => !holdsOrIsNoSign(name, () => holds(before, state)),
      );
    }
    add("Timeout", ({ move }) => move.kind === "timeout");
  }

  #note(name: string, past: Past, continues: boolean): void {
    if (past.steps.length < (this.violations.get(name)?.steps.length ?? Infinity))
      this.violations.set(name, past);
    this.hasFoundHarm = HARM.includes(name);
    // Otherwise the behaviors would grow without end.
    if (!continues) this.#keep(name, past);
  }

  /** A new action may seldom be enabled. So behaviors go on from its steps, as from an early sign. */
  #keepRareSteps({ origin, steps, delayed }: Behavior, known: number): void {
    const { kind, index = 0 } = steps[known]?.move ?? {};
    const name = kind === "new" ? this.#cluster.newActions[index]?.name : undefined;
    if (name === undefined) return;
    if ((this.taken.get(name) ?? 0) < (this.taken.get("Timeout") ?? 0) * RARE_SHARE)
      this.#keep(name, { origin, steps: [...steps], delayed: [...delayed] });
  }

  #keep(name: string, past: Past): void {
    const sign = this.#signs.get(name) ?? { sample: [], seen: 0 };
    const place = sign.seen < SAMPLE ? sign.seen : this.#random.below(sign.seen + 1);
    if (place < SAMPLE) sign.sample[place] = past;
    sign.seen++;
    this.#signs.set(name, sign);
  }
}

/** An early sign that has no value in the edited spec must not end the search for harm. */
function holdsOrIsNoSign(name: string, holds: () => boolean): boolean {
  try {
    return holds();
  } catch (error) {
    if (HARM.includes(name) || !(error instanceof EvaluationError)) throw error;
    return true;
  }
}
