/** Recognizes the edits that only mention something new, which is then checked by itself. */
import type { Accepted } from "./accepted.ts";
import { gainsOnlyValues } from "./narrowing.ts";
import { digestWithout, digestWithoutItems, readTokens, type Unit } from "./outline.ts";
import type { Modules, Uses } from "./uses.ts";

/** By the module of a model: the lists of actions that its calm steps bypass. */
export const BYPASSED_LISTS: Readonly<Record<string, readonly string[]>> = {
  MCFirst: ["Next", "SendSomeEntries"],
  MCFirstComplete: ["CompleteNext"],
};

/** The modules of a spec, and the digests of their accepted text. */
export interface EditedSpec {
  readonly modules: Modules;
  readonly uses: Uses;
  readonly accepted: Accepted;
}

/** Whether a list such as `Next` differs from its accepted text by new actions alone. */
export function differsByNewActions(list: Unit, spec: EditedSpec): boolean {
  const gained = listNew(list, spec).filter((unit) => spec.uses.isAction(unit));
  return isAcceptedWithout(gained, list, spec, digestWithout);
}

/** Whether a definition differs only by new variables in its tuples, such as a subscript. */
export function differsByNewVariables(unit: Unit, spec: EditedSpec): boolean {
  const gained = listNew(unit, spec).filter((each) => isNewState(each, spec));
  return isAcceptedWithout(gained, unit, spec, digestWithoutItems);
}

/** Whether something new is a variable, or a tuple of new variables. */
function isNewState(unit: Unit, spec: EditedSpec): boolean {
  if (unit.kind === "variable") return true;
  const items = listNew(unit, spec).filter(({ kind }) => kind === "variable");
  return unit.words.join("") === `<<${items.map(({ name }) => name)}>>`;
}

/** Whether the derived lines of a copy repeat the whole edit of its original. */
export function isRepeatedByBuild(original: Unit, copy: Unit, spec: EditedSpec): boolean {
  const repeated = listNew(original, spec).filter(
    ({ kind, name }) => kind === "variable" && copy.words.includes(name),
  );
  const tokens = readTokens(spec.modules.get(original.module)?.text ?? "", original);
  const before = spec.accepted[original.module]?.[original.name] ?? "";
  const names = repeated.map(({ name }) => name);
  return names.length > 0 && gainsOnlyValues(tokens, before, names);
}

function listNew({ module, words }: Unit, { uses, accepted }: EditedSpec): Unit[] {
  return uses.find(module, words).filter((each) => !accepted[each.module]?.[each.name]);
}

function isAcceptedWithout(
  gained: readonly Unit[],
  unit: Unit,
  { modules, accepted }: EditedSpec,
  digest: typeof digestWithout,
): boolean {
  if (gained.length === 0) return false;
  const text = modules.get(unit.module)?.text ?? "";
  const names = new Set(gained.map(({ name }) => name));
  return digest(text, unit, names) === accepted[unit.module]?.[unit.name];
}
