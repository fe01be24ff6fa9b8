/**
 * Finds the actions that a model never takes. Both engines count all steps under
 * `\E m \in messages` as one action, so their counts can hide such an action. The labels of the
 * compiled engine show it: see ../compiler/inner-actions.ts.
 */
import type { Configuration } from "../compiler/configuration.ts";
import { compileModel } from "../compiler/model.ts";
import { definitionsByName, type SpecTree } from "../compiler/tree.ts";
import { RefusedError } from "../engine/errors.ts";
import { LABEL_SEPARATOR } from "../engine/failed-conjuncts.ts";
import { type ExploreOptions, explore } from "../engine/search.ts";
import type { CompiledSpec } from "../engine/spec.ts";
import { isSituation } from "./first/situations.ts";

type Counts = ReadonlyMap<string, number>;

/** The labels that a compiled model has, and how many states of a search have had each. */
export interface CountedLabels extends NonNullable<CompiledSpec["inner"]> {
  readonly counts: Counts;
}

/** Which actions are reported. */
export interface Scope {
  /** Those with which the model was compiled: see `GenerateOptions`. */
  readonly lists?: readonly string[];
  /**
   * Whether an action counts that has only a later place in a label. A model of the manifest fails for
   * an untaken action, and lists those that it expects by the names of its counterexamples.
   */
  readonly isDeep?: boolean;
}

/** The counts of a complete search, with a zero for each inner action that is never taken. */
export function addUntakenActions(
  actions: Counts,
  labels: CountedLabels,
  spec: SpecTree,
  { lists = [], isDeep = false }: Scope,
): Counts {
  const counts = countFirstNames(labels.counts);
  // With lists, a model's own step gives its counts away.
  const byName = definitionsByName(spec);
  const isOwnStep = (name: string) =>
    lists.length > 0 && !isSituation(name) && byName.get(name)?.place.module.startsWith("MC");
  const inner = labels.labels.filter(
    (name) => !name.includes(LABEL_SEPARATOR) && !actions.has(name) && !isOwnStep(name),
  );
  // RaftComplete takes the action Xxx as DoXxx.
  const untaken = [
    ...inner.filter((name) => !counts.get(name) && !(lists.length > 0 && counts.get(`Do${name}`))),
    ...(isDeep ? listUntakenBelow(actions, labels) : []),
  ];
  if (untaken.length === 0) return actions;
  // A model for edits asks which edits the taken actions have tried.
  const taken = lists.length > 0 ? inner.filter((name) => counts.get(name)) : [];
  const added = [...taken, ...untaken].map((name) => [name, counts.get(name) ?? 0] as const);
  return new Map([...actions, ...added]);
}

function countFirstNames(labels: Counts): Counts {
  const counts = new Map<string, number>();
  for (const [label, count] of labels) {
    const [name = ""] = label.split(LABEL_SEPARATOR);
    counts.set(name, (counts.get(name) ?? 0) + count);
  }
  return counts;
}

/** The actions that no step takes, although the one that calls them is taken. */
function listUntakenBelow(actions: Counts, { labels, helpers, counts }: CountedLabels): string[] {
  const taken = new Set(
    [...actions, ...counts].flatMap(([label, count]) =>
      count > 0 ? label.split(LABEL_SEPARATOR) : [],
    ),
  );
  return labels.flatMap((label) => {
    const names = label.split(LABEL_SEPARATOR);
    const first = names.findIndex((name) => !taken.has(name));
    return first > 0 && !helpers.includes(names[first] as string) ? (names[first] as string) : [];
  });
}

class AllTaken extends Error {}

/**
 * `addUntakenActions` for a pass of TLC, which has no labels. The compiled engine repeats the search.
 * It checks nothing, and ends as soon as it has seen each action.
 *
 * @throws RefusedError if the compiled engine cannot repeat the search
 */
export function searchUntakenActions(
  passed: { readonly actions: Counts; readonly distinctStates: number | null },
  spec: SpecTree,
  given: Configuration,
  { onProgress = () => {}, ...scope }: Pick<ExploreOptions, "onProgress"> & Scope,
): Counts {
  const { actions, distinctStates } = passed;
  const configuration = { ...given, invariants: [], properties: [], postcondition: null };
  const lists = scope.lists ?? [];
  const model = compileModel({ spec, configuration, namesInnerActions: true, lists });
  const { labels = [], helpers = [] } = model.inner ?? {};
  const complete = (counts: Counts) =>
    addUntakenActions(actions, { labels, helpers, counts }, spec, scope);
  const hasSeenAll = (counts: Counts) => complete(counts) === actions;
  if (hasSeenAll(new Map())) return actions;

  const onLabels = (counts: Counts) => {
    if (hasSeenAll(counts)) throw new AllTaken();
  };
  try {
    const found = explore(model, { onProgress, onLabels, ownChoices: new Set() });
    onLabels(found.labels);
    // With a VIEW, the count can depend on the order of the search.
    const isSame = given.view !== null || found.distinctStates === distinctStates;
    if (found.violation !== null || !isSame)
      throw new RefusedError("The compiled engine does not find the same states.");
    return complete(found.labels);
  } catch (error) {
    if (error instanceof AllTaken) return actions;
    throw error;
  }
}
