/**
 * Finds the actions that a model never takes, by the names that counterexamples use. Both engines
 * count all steps under `\E m \in messages` as one action, so their counts can hide such an action.
 */
import type { Configuration } from "../compiler/configuration.ts";
import type { GenerateOptions } from "../compiler/generate.ts";
import { compileModel } from "../compiler/model.ts";
import { definitionsByName, type SpecTree } from "../compiler/tree.ts";
import { RefusedError } from "../engine/errors.ts";
import { type ExploreOptions, explore } from "../engine/search.ts";
import { isSituation } from "./first/situations.ts";

type Counts = ReadonlyMap<string, number>;

/** A complete search without a violation. */
interface Passed {
  readonly actions: Counts;
  readonly distinctStates: number | null;
}

class AllTaken extends Error {}

/**
 * The counts of a search, with a zero for each inner action that is never taken. A second search
 * looks for those. It checks nothing, and ends as soon as it has seen each of them.
 *
 * @throws RefusedError if the compiled engine cannot repeat the search
 */
export function addUntakenActions(
  { actions, distinctStates }: Passed,
  spec: SpecTree,
  given: Configuration,
  {
    lists = [],
    ...options
  }: Pick<ExploreOptions, "onProgress"> & Pick<GenerateOptions, "lists"> = {},
): Counts {
  const configuration = { ...given, invariants: [], properties: [], postcondition: null };
  const model = compileModel({ spec, configuration, namesInnerActions: true, lists });
  // With lists, a model's own step gives its counts away, and the search would wait for it in vain.
  const byName = definitionsByName(spec);
  const isOwnStep = (name: string) =>
    lists.length > 0 && !isSituation(name) && byName.get(name)?.place.module.startsWith("MC");
  const inner = model.actions.filter((name) => !actions.has(name) && !isOwnStep(name));
  if (inner.length === 0) return actions;

  // RaftComplete takes the action Xxx as DoXxx.
  const listUntaken = (counts: Counts) =>
    inner.filter(
      (name) => counts.get(name) === 0 && !(lists.length > 0 && counts.get(`Do${name}`)),
    );
  const onActions = (counts: Counts) => {
    if (listUntaken(counts).length === 0) throw new AllTaken();
  };
  try {
    const found = explore(model, { ...options, onActions, ownChoices: new Set() });
    onActions(found.actions);
    // With a VIEW, the count can depend on the order of the search.
    const isSame = given.view !== null || found.distinctStates === distinctStates;
    if (found.violation !== null || !isSame)
      throw new RefusedError("The compiled engine does not find the same states.");
    // A model for edits asks which edits the taken actions have tried.
    const taken = lists.length > 0 ? inner.filter((name) => found.actions.get(name)) : [];
    const added = [...taken, ...listUntaken(found.actions)];
    return new Map([
      ...actions,
      ...added.map((name) => [name, found.actions.get(name) ?? 0] as const),
    ]);
  } catch (error) {
    if (error instanceof AllTaken) return actions;
    throw error;
  }
}
