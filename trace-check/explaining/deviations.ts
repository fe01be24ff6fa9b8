/**
 * All in which an event differs from its action, which forgotten rules leave the least of it, and
 * which other actions it is as near to. It explains and decides nothing.
 */

import { EvaluationError } from "../../src/engine/errors.ts";
import { equal } from "../../src/engine/runtime.ts";
import type { Value as SpecValue } from "../../src/engine/values.ts";
import { ACTION, ACTIONS, RULES, type RuleName } from "../../src/protocol/index.ts";
import type { TraceAction, TraceEvent } from "../../src/trace/format.ts";
import type { Finding } from "../judging/engine.ts";
import type { Names } from "../judging/names.ts";
import { elementsOf, plainValue, type ServerState } from "../judging/plain-values.ts";
import { differenceFinding, guardFinding } from "../judging/verdict.ts";
import type { TraceWalk } from "../judging/walk.ts";
import { countDetails, type Renamed, renameAction } from "./as-action.ts";
import { type Scene, walkWithout } from "./diagnose.ts";
import { type Difference, differencesIn, inOrder, type Mood } from "./differences.ts";
import type { EventContext } from "./facts.ts";

/** In what an event differs from an action. */
export interface ActionDeviation {
  /** The event under the name of that action. */
  readonly event: TraceEvent;
  /** The guards that are false. */
  readonly guards: readonly Finding[];
  /** The same as conjuncts of the action, by their numbers: the operators that they are. */
  readonly conjuncts: ReadonlyMap<number, string>;
  /** The rest, the most telling first. */
  readonly differences: readonly Difference[];
  /** Whether that is all: behind a false guard an action may have no value to compare with. */
  readonly isWhole: boolean;
}

/** Rules that, forgotten together, leave less of what an event differs in, and bring nothing new. */
export interface Combination {
  readonly rules: readonly string[];
  readonly left: readonly Difference[];
}

export interface Deviations {
  /** From the action that the event names. */
  readonly own: ActionDeviation;
  /** Those that leave the least, with the fewest rules. Empty where a rule helps nothing. */
  readonly combinations: readonly Combination[];
  /** From the nearest of the other actions, where it differs in no more, its name included. */
  readonly others: readonly ActionDeviation[];
}

/** More rules than these are not forgotten at once. */
const MOST_RULES = 3;

/** More actions than these, as near as each other, are none that the event comes near to. */
const MOST_OTHERS = 2;

/** What a restart is about: an event that has them otherwise is none. */
const RECOVERED: ReadonlySet<string> = new Set(ACTION.Restart.reads);

/** What a forgotten rule asks in its place: spec/models/ForgottenRules.tla. */
const ASKED_WHERE_FORGOTTEN: Readonly<Partial<Record<RuleName, RuleName>>> = {
  RoleUnderLeader: "RoleInLargerTerm",
};

/** The rules that an action asks, or asks where it forgets one of them, in the order of the spec. */
export function rulesAskedBy(action: TraceAction): readonly RuleName[] {
  const { rules } = ACTION[action];
  const asked = new Set(rules.flatMap((rule) => [rule, ASKED_WHERE_FORGOTTEN[rule] ?? rule]));
  return RULES.filter((rule) => asked.has(rule));
}

/** What the deviations of one event are asked of. */
interface Asking extends EventContext {
  readonly scene: Scene;
  readonly tellings: Readonly<Record<Mood, (row: SpecValue) => readonly Difference[]>>;
}

/** Null where the spec does not get to the event, or the guards of its action have no value. */
export function deviationsAt(scene: Scene, context: EventContext): Deviations | null {
  const { event, state } = context;
  const tellingsIn = (mood: Mood) => differenceTexts(scene.names, state, mood);
  const tellings = { does: tellingsIn("does"), "would do": tellingsIn("would do") };
  const asking = { ...context, scene, tellings };
  const own = deviationFrom(scene.walk, asking, { event, surplus: [] });
  if (own === null) return null;
  const combinations = own.isWhole ? combinationsFor(asking, own) : [];
  const least = Math.min(sizeOf(own), ...combinations.map(costOf));
  // That it names another action counts as one thing; where not all of `own` is known, for nothing.
  const most = own.isWhole ? least - 1 : least;
  return { own, combinations, others: othersWithin(asking, most) };
}

function moodOf(guards: readonly Finding[]): Mood {
  return guards.length > 0 ? "would do" : "does";
}

/** How many things are not as the spec has them. */
export function sizeOf({ guards, differences }: ActionDeviation): number {
  return guards.length + weightOf(differences);
}

/** A rule that is forgotten counts as one thing. */
function costOf({ rules, left }: Combination): number {
  return rules.length + weightOf(left);
}

function weightOf(differences: readonly Difference[]): number {
  return differences.reduce((sum, { weight }) => sum + weight, 0);
}

/** @param mood by default, that of an action which is not possible where a guard is false */
function deviationFrom(
  walk: TraceWalk,
  { scene, tellings }: Asking,
  { event, surplus }: Renamed,
  mood?: Mood,
): ActionDeviation | null {
  const { before, events, names, place } = scene;
  if (before === null) return null;
  const deviation = walk.deviation(before, events.as(place, event));
  if (deviation === null) return null;
  const guards = deviation.guards.map((row) => guardFinding(row, names));
  const telling = tellings[mood ?? moodOf(guards)];
  const differences = inOrder((deviation.differences ?? []).flatMap(telling));
  return {
    event,
    guards,
    conjuncts: deviation.conjuncts,
    differences: [...surplus, ...differences],
    isWhole: deviation.differences !== null,
  };
}

/** Rules that leave the least of `own`; where as many are left, the fewest rules. */
function combinationsFor(asked: Asking, own: ActionDeviation): readonly Combination[] {
  let best: readonly Combination[] = [];
  let least = sizeOf(own);
  for (const rules of sets(rulesAskedBy(asked.event.action), MOST_RULES)) {
    const [known] = best;
    // Smaller sets come first: a larger one has to leave less than they do.
    if (least === 0 && known !== undefined && known.rules.length < rules.length) break;
    const left = leftWithout(asked, rules, own);
    const weight = left === null ? Number.POSITIVE_INFINITY : weightOf(left);
    if (left === null || weight > least || weight === sizeOf(own)) continue;
    const isBetter = weight < least;
    if (!isBetter && known !== undefined && known.rules.length < rules.length) continue;
    best = isBetter ? [{ rules, left }] : [...best, { rules, left }];
    least = weight;
  }
  return best;
}

/** What is left once rules are forgotten; null where something new comes of that. */
function leftWithout(
  asked: Asking,
  rules: readonly string[],
  own: ActionDeviation,
): readonly Difference[] | null {
  const walk = walkWithout(asked.scene, rules);
  const left = deviationFrom(walk, asked, { event: asked.event, surplus: [] }, moodOf(own.guards));
  if (left === null || !left.isWhole) return null;
  const known = new Set(own.differences.map(whatOf));
  const isNew =
    left.differences.some((each) => !known.has(whatOf(each))) ||
    [...left.conjuncts.keys()].some((conjunct) => !own.conjuncts.has(conjunct));
  return isNew ? null : [...guardsLeft(own, left), ...left.differences];
}

/** What is another, whatever it is in its place. */
function whatOf({ name, part }: Difference): string {
  return `${name} ${part}`;
}

/** A guard that has another name than the operator that it is. */
const OPERATOR_OF: Readonly<Record<string, string>> = { ConfirmersOf: "IsMajority" };

/** The guards of `own` that are false all the same: the action tells, which asks the rules. */
function guardsLeft(own: ActionDeviation, left: ActionDeviation): readonly Difference[] {
  const gone = [...own.conjuncts].filter(([conjunct]) => !left.conjuncts.has(conjunct));
  const operators = new Set(gone.map(([, operator]) => operator));
  return own.guards
    .filter(({ name }) => !operators.has(OPERATOR_OF[name] ?? name))
    .map(({ name }) => ({ name, part: "", text: "", weight: 1 }));
}

/** All subsets of at least one and at most so many, the smaller ones first. */
function sets(rules: readonly string[], most: number): readonly (readonly string[])[] {
  const all: (readonly string[])[] = [[]];
  for (const set of all) {
    const later = set.length < most ? rules.slice(rules.indexOf(set.at(-1) ?? "") + 1) : [];
    all.push(...later.map((rule) => [...set, rule]));
  }
  return all.slice(1);
}

/** The nearest of the other actions, where the event differs from them in no more than `most`. */
function othersWithin(asked: Asking, most: number): readonly ActionDeviation[] {
  const { scene, event, received } = asked;
  const others = ACTIONS.filter((action) => action !== event.action).flatMap((action) => {
    const renamed = renameAction(event, action, received);
    if (renamed === null) return [];
    const other = deviationFrom(scene.walk, asked, renamed, "would do");
    return other !== null && isNear(other, event) ? [other] : [];
  });
  const least = Math.min(most, ...others.map(sizeOf));
  const nearest = others.filter((other) => sizeOf(other) === least);
  return nearest.length > MOST_OTHERS ? [] : nearest;
}

/** Whether the event is more of that action than not. */
function isNear(other: ActionDeviation, event: TraceEvent): boolean {
  const size = sizeOf(other);
  if (!other.isWhole || (size > 0 && 2 * size >= countDetails(event))) return false;
  return (
    other.event.action !== "Restart" || other.differences.every(({ name }) => !RECOVERED.has(name))
  );
}

/**
 * Puts the rows of the spec's `Differences` into words, each once: most sets of forgotten rules leave
 * the same ones, and a long log takes much longer to be put into words than to be compared.
 *
 * @param state its server before the event, by the spec
 */
function differenceTexts(names: Names, state: ServerState, mood: Mood) {
  const told = new Map<SpecValue, readonly Difference[]>();
  return (row: SpecValue): readonly Difference[] => {
    for (const [known, differences] of told) if (isSame(known, row)) return differences;
    const finding = differenceFinding(elementsOf(row).map(plainValue), names);
    const differences = differencesIn(finding, state, mood);
    told.set(row, differences);
    return differences;
  };
}

function isSame(row: SpecValue, other: SpecValue): boolean {
  try {
    return equal(row, other);
  } catch (error) {
    // Of different kinds, which the spec does not compare.
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}
