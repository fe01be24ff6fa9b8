/**
 * Finds every difference between an event and its action, the missing rules that would explain most
 * of them, and other actions that match as well. This only explains: it decides no verdict.
 */
import { failedConjuncts } from "../../../src/tla/engine/failed-conjuncts.ts";
import { difference, equal, setOf } from "../../../src/tla/engine/runtime.ts";
import type { FunctionValue, Value } from "../../../src/tla/engine/values.ts";
import type { TraceAction, TraceEvent } from "../../../src/trace/format.ts";
import { ACTION, ACTIONS, RULES, type RuleName } from "../../../src/trace/protocol/index.ts";
import { list, plainRows, plainValue } from "../../search/steps/plain-values.ts";
import { falseGuards, findingOf } from "../../search/steps/verdict.ts";
import type { TraceWalk } from "../../search/steps/walk.ts";
import { countDetails, renameAction } from "./as-action.ts";
import { ifDefined, type StepContext } from "./context.ts";
import { differencesIn, type EventDifference, inOrder } from "./differences.ts";

export type Deviations = NonNullable<ReturnType<typeof deviationsAt>>;
type Deviation = NonNullable<ReturnType<Compare>>;
type Compare = ReturnType<typeof comparerOf>;

/** At most this many rules are removed together. */
const MAX_RULES = 3;

/** If more actions than this match equally well, none is suggested. */
const MAX_NEAR_ACTIONS = 2;

/**
 * The rules that an action evaluates, in the order of the spec. It includes those that replace a
 * removed rule.
 */
export function rulesAskedBy(action: TraceAction): readonly RuleName[] {
  const { rules } = ACTION[action];
  const substitute = rules.includes("RoleUnderLeader") ? "RoleInLargerTerm" : null;
  return RULES.filter((rule) => rule === substitute || rules.includes(rule));
}

/**
 * Compares an event with its action (`own`), with that action without some rules (`combinations`),
 * and with other actions (`others`). Null if the guards of its action cannot be evaluated.
 */
export function deviationsAt(context: StepContext) {
  const compare = comparerOf(context);
  const own = compare(context.walk, context.event);
  if (own === null) return null;
  const combinations = own.isComplete ? combinationsFor(context, compare, own) : [];
  // A removed rule costs 1. A different action name also costs 1, if `own` is complete.
  const costs = combinations.map(({ rules, left }) => rules.length + weightOf(left));
  const limit = Math.min(sizeOf(own), ...costs) - Number(own.isComplete);
  return { own, combinations, others: othersWithin(context, compare, limit) };
}

/** Returns a function that compares an event with its action. It continues after a false guard. */
function comparerOf({ before, server, names, state, recordOf }: StepContext) {
  const describeRow = rowDescriber({ names, state });
  // `isPossible` chooses between "has" and "would have". By default it is whether all guards hold.
  return (walk: TraceWalk, event: TraceEvent, { isPossible }: { isPossible?: boolean } = {}) => {
    const record = recordOf(event);
    const rows = ifDefined(() => plainRows(walk.on(record).Guards(before, record, server)));
    if (rows === null) return null;
    const guards = falseGuards(rows, names);
    const logged = walk.logged.get(server) as Value;
    // An invalid nextIndex has no effect on the other variables, so they are compared without it.
    if (guards.some(({ name }) => name === "NextIndexChoices"))
      walk.logged.set(server, difference(logged, setOf(["nextIndex"])));
    const differing = () => {
      const after = walk.take(before, record);
      return after && (walk.on(record).Differences(before, after, record, server) as FunctionValue);
    };
    const { result, failed } = failedConjuncts.during(() => ifDefined(differing), {
      waivesGuards: true,
    });
    // Undoes the change above, because later comparisons use the same walk.
    walk.logged.set(server, logged);
    const all = result
      ?.list()
      .flatMap((row) => describeRow(row, isPossible ?? guards.length === 0));
    const conjuncts = failed.flatMap(({ conjunct }) => walk.spec.conjuncts[conjunct] ?? []);
    return {
      event,
      guards,
      /**
       * The false guards as conjuncts of the action: the operator's name by its location in the
       * spec.
       */
      operators: new Map(
        conjuncts.flatMap((it) => (it.kind === "guard" ? [[it.place, it.name]] : [])),
      ),
      differences: inOrder(all ?? []),
      /** False if the action has no result to compare, because a guard is false. */
      isComplete: result !== null,
    };
  };
}

/**
 * Returns a function that describes a row of the spec's `Differences`. Most sets of removed rules
 * give the same rows, and describing a long log is slow. So the results are cached.
 */
function rowDescriber({ names, state }: Pick<StepContext, "names" | "state">) {
  const cache: { row: Value; isPossible: boolean; differences: readonly EventDifference[] }[] = [];
  return (row: Value, isPossible: boolean) => {
    const known = cache.find(
      (it) => it.isPossible === isPossible && ifDefined(() => equal(it.row, row)),
    );
    if (known !== undefined) return known.differences;
    const differences = differencesIn(findingOf(list(plainValue(row)), names), state, isPossible);
    cache.push({ row, isPossible, differences });
    return differences;
  };
}

/**
 * How far an event is from an action: 1 for each false guard, and the weights of the differences.
 */
function sizeOf({ guards, differences }: Deviation): number {
  return guards.length + weightOf(differences);
}

function weightOf(differences: readonly Pick<EventDifference, "weight">[]): number {
  return differences.reduce((sum, { weight }) => sum + weight, 0);
}

/** The smallest sets of rules whose removal leaves the fewest differences. */
function combinationsFor(context: StepContext, compare: Compare, own: Deviation) {
  const asked: readonly string[] = rulesAskedBy(context.event.action);
  const best: { rules: string[]; left: Pick<EventDifference, "name" | "weight">[] }[] = [];
  let lowestWeight = sizeOf(own);
  // The loop appends to `sets`, so smaller sets come first. A larger set wins only if it leaves fewer differences.
  const sets = asked.map((rule) => [rule]);
  for (const rules of sets) {
    const isLarger = rules.length > (best[0]?.rules.length ?? MAX_RULES);
    if (lowestWeight === 0 && isLarger) break;
    // A set grows only by rules after its last one, so each set is tried once.
    const later = asked.slice(asked.indexOf(rules.at(-1) ?? "") + 1);
    if (rules.length < MAX_RULES) sets.push(...later.map((rule) => [...rules, rule]));
    const without = compare(context.walkWithout(rules), context.event, {
      isPossible: own.guards.length === 0,
    });
    const left = remainingDifferences(own, without);
    if (left === null) continue;
    const weight = weightOf(left);
    // A tie joins the best sets if it has their size. A tie with the unchanged spec explains
    // nothing.
    const isAsGood = weight === lowestWeight && best.length > 0 && !isLarger;
    if (weight >= lowestWeight && !isAsGood) continue;
    if (weight < lowestWeight) best.length = 0;
    best.push({ rules, left });
    lowestWeight = weight;
  }
  return best;
}

/** The differences that remain without some rules; null if new ones appear. */
function remainingDifferences(own: Deviation, left: Deviation | null) {
  const isKnown = ({ name, part }: EventDifference) =>
    own.differences.some((each) => each.name === name && each.part === part);
  if (!left?.isComplete || !left.differences.every(isKnown)) return null;
  if (left.operators.keys().some((location) => !own.operators.has(location))) return null;
  // `Guards` ignores removed rules. So the action's own conjuncts show which guards are still
  // false.
  const gone = [...own.operators].flatMap(([location, name]) =>
    left.operators.has(location) ? [] : name,
  );
  // `Guards` calls the majority of a read ConfirmersOf. Its conjunct in the action is IsMajority.
  const guards = own.guards.filter(
    ({ name }) => !gone.includes(name === "ConfirmersOf" ? "IsMajority" : name),
  );
  return [...guards.map(({ name }) => ({ name, weight: 1 })), ...left.differences];
}

/** The other actions that match best, if the event has at most `limit` differences from them. */
function othersWithin({ walk, event, received }: StepContext, compare: Compare, limit: number) {
  const others = ACTIONS.flatMap((action) => {
    const renamed = action === event.action ? null : renameAction(event, action, received);
    const found = renamed && compare(walk, renamed.event, { isPossible: false });
    if (!renamed || !found?.isComplete) return [];
    const other = { ...found, differences: [...renamed.surplus, ...found.differences] };
    // Less than half of the event may differ. A restart must match in what it recovers.
    const isRecovered = ({ name }: EventDifference) =>
      ACTION.Restart.reads.some((it) => it === name);
    if (action === "Restart" && other.differences.some(isRecovered)) return [];
    return sizeOf(other) === 0 || 2 * sizeOf(other) < countDetails(event) ? other : [];
  });
  // If every action differs by more than `limit`, none has this weight, and the result is empty.
  const lowestWeight = Math.min(limit, ...others.map(sizeOf));
  const nearest = others.filter((other) => sizeOf(other) === lowestWeight);
  return nearest.length > MAX_NEAR_ACTIONS ? [] : nearest;
}
