/** Runs the planned models in turn. Random behaviors look for harm after an early sign, and at the end. */
import { sortUntaken } from "../../../tla/model-check/first/needless-actions.ts";
import type { Planned } from "../../../tla/model-check/first/plan.ts";
import { isStricter, reconfigure, STALLS } from "../../../tla/model-check/first/properties.ts";
import type {
  Confirmation,
  RandomSearch,
} from "../../../tla/model-check/first/random/random-search.ts";
import { hasSituations, isSituation } from "../../../tla/model-check/first/situations.ts";
import type { SpecEdits } from "../../../tla/model-check/first/spec-edits.ts";
import { folderOf, type Model } from "../../../tla/model-check/manifest.ts";
import {
  describeUntaken,
  ERROR_FACTS,
  type ModelVerdict,
  readConfiguration,
} from "../../../tla/model-check/verdict.ts";

/** One search of one model. */
export interface Run {
  readonly model: Model;
  readonly verdict: ModelVerdict;
  /** The stricter property at which it has stopped. The next run is the same model without it. */
  readonly broken: string | null;
  /** The actions of the spec that are never taken, and have no edit of their own. */
  readonly needless: readonly string[];
  /** The situations that the model is there for, and no longer reaches. */
  readonly unreached: readonly string[];
  /** Present if it is one behavior that the random search has found. No run repeats it. */
  readonly isRandom?: true;
}

interface SearchOptions {
  readonly edits: SpecEdits;
  /** The properties that are not checked. */
  readonly allowed: readonly string[];
  /** A folder for the copies of each `.cfg`. */
  readonly scratch: string;
  readonly check: (model: Model) => Promise<ModelVerdict>;
  readonly random: RandomSearch;
}

/**
 * It ends at harm, and at anything that keeps a model from looking for harm. A pass with a gap does
 * not end it: more servers may still show harm.
 */
export async function* searchInTurn(
  planned: readonly Planned[],
  { edits, allowed, scratch, check, random }: SearchOptions,
): AsyncGenerator<Run> {
  const dropped = [...allowed];
  for (const { model: given, added } of withFurtherSearch(planned, dropped)) {
    const isWatched = hasSituations(given) && edits.edited.length > 0;
    for (;;) {
      const isChanged = isWatched || added.length + dropped.length > 0;
      const model = isChanged
        ? reconfigure(given, { added, dropped, isWatched }, folderOf(given), scratch)
        : given;
      const found = await check(model);
      const broken = findBroken(found, model);
      if (broken !== null && dropped.includes(broken))
        throw new Error(`${broken} could not be taken out of ${given.config}.`);

      yield {
        ...excuseNeedless(model, found, edits),
        broken,
        unreached: found.neverTaken.filter(isSituation),
      };
      if (found.result === "pass") break;
      if (broken === null) return yield* searchAfterStall(found, random);
      const signed = { model: given, added };
      const harm =
        (await random.findHarmAfter(signed, found)) ??
        (await random.findHarm()) ??
        (await random.findRareHarm(signed, broken));
      if (harm !== null) return yield toRun(harm);
      dropped.push(broken);
    }
  }
  const harm = await random.findHarm();
  if (harm !== null) return yield toRun(harm);
  for await (const other of random.confirmOthers(dropped)) yield toRun(other);
}

/** The random behaviors have no schedule to be stuck in. So they may still find harm. */
async function* searchAfterStall({ violated }: ModelVerdict, random: RandomSearch) {
  const harm = STALLS.includes(violated ?? "") ? await random.findHarm() : null;
  if (harm !== null) yield toRun(harm);
}

/** A behavior of the random search, as the chosen engine has checked it. */
export function toRun({ model, verdict }: Confirmation): Run {
  const { violated } = verdict;
  const broken = violated !== null && isStricter(violated) ? violated : null;
  return { model, verdict, broken, needless: [], unreached: [], isRandom: true };
}

/** The planned models. If a property has been dropped by then, FirstComplete goes a timeout further. */
function* withFurtherSearch(
  planned: readonly Planned[],
  dropped: readonly string[],
): Generator<Planned> {
  yield* planned;
  const head = planned.find(({ model }) => hasSituations(model));
  if (head === undefined || dropped.length === 0) return;
  const { model, added } = head;
  // A `.cfg` can replace a definition only once.
  if (readConfiguration(model, folderOf(model)).overrides.some(({ name }) => name === "Budgets"))
    return;
  yield {
    model: { ...model, name: `${model.name} with a timeout more`, actionsCountedBy: model.name },
    added: [...added, "CONSTANT Budgets <- FurtherBudgets"],
  };
}

/** A stricter property that has no value in the edited spec does not hold either. */
function findBroken(verdict: ModelVerdict, model: Model): string | null {
  const { invariants, properties } = readConfiguration(model, folderOf(model));
  const name = verdict.result === "error" ? verdict[ERROR_FACTS]?.definition : verdict.violated;
  return [...invariants, ...properties].find((each) => each === name && isStricter(each)) ?? null;
}

function excuseNeedless(model: Model, verdict: ModelVerdict, edits: SpecEdits) {
  const { excused, needless } = sortUntaken(verdict, edits);
  const texts = excused.map(describeUntaken);
  const problems = verdict.problems.filter((each) => !texts.includes(each));
  return {
    model: { ...model, notTaken: excused },
    verdict: { ...verdict, problems, ok: problems.length === 0 },
    // A companion need not take each action.
    needless: model.actionsCountedBy === undefined ? needless : [],
  };
}
