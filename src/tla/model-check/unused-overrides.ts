/** Finds the replacements in a `.cfg` that have no effect. A pass would say nothing about them. */
import { findHome, readHome } from "../edits/accepted.ts";
import type { Unit } from "../edits/outline.ts";
import type { Check, Unchecked } from "../edits/unchecked.ts";
import { hasParameters, Uses } from "../edits/uses.ts";
import { hasBothChanges, listCutOffChanges } from "./middle-sets.ts";
import { FAIRNESS, skipOperands } from "./operands.ts";

/** An unused replacement of one of our actions or rules is a problem. Any other gets a warning. */
export function findUnusedOverrides(check: Check, config: string): Unchecked {
  const { root, modules, overrides = [], constants } = check;
  const uses = new Uses(modules);
  const valued = uses.find(root, [...(constants?.keys() ?? [])]);
  if (overrides.length === 0 && valued.length === 0) return { problems: [], warnings: [] };

  const used = listUsed(check, uses);
  const evaluated = listUsed(check, uses, skipOperands(FAIRNESS, modules, uses));
  const taken = listUsed(check, uses, skipOperands([...FAIRNESS, "ENABLED"], modules, uses));
  const isBoundUnknown = [...taken].some(hasBothChanges) && listCutOffChanges(check, uses) === null;
  const problems: string[] = [];
  const warnings: string[] = [];

  const isIgnored = (unit: Unit) =>
    !taken.has(unit) && (!evaluated.has(unit) || uses.isAction(unit));
  const describe = (entry: string, unit: Unit) => {
    const what = `${unit.name} (${unit.module}.tla, line ${unit.line})`;
    const fact = used.has(unit)
      ? `adds no step: this model has ${what} only under WF, SF or ENABLED`
      : `has no effect: this model never uses ${what}`;
    return `${entry} ${fact}. Remove that entry from ${config}, or replace a definition that the model uses.`;
  };

  for (const { name, module, target } of overrides) {
    const [unit] = uses.find(module ?? root, [name]);
    if (unit === undefined) continue;
    const entry = `${name} <- ${target}`;
    if (isIgnored(unit) && isOurActionOrRule(unit, check, uses))
      problems.push(describe(entry, unit));
    else if (!used.has(unit)) warnings.push(describe(entry, unit));
    else if (isBoundUnknown && name === "ChangeConfiguration" && unit.module === "SafeRaft")
      problems.push(
        `MiddleSets decides whether ${entry} has an effect. Write out its value in ${config}, such as MiddleSets = {{}}.`,
      );
  }
  // `Rule = TRUE` replaces a definition too. But an unused `Nil = Nil` is common, and harmless.
  for (const unit of valued) {
    if (isIgnored(unit) && isOurActionOrRule(unit, check, uses))
      problems.push(describe(`The value of ${unit.name}`, unit));
  }
  return { problems, warnings };
}

/**
 * The definitions that a model may call. A replaced one is among them, but not what only its own
 * text uses. In doubt a definition counts as used, so no correct model is rejected.
 */
export function listUsed(
  check: Check,
  uses: Uses,
  listWords = (unit: Unit) => unit.words,
): ReadonlySet<Unit> {
  const { root, behavior, claims, overrides = [], constants } = check;
  const used = new Set([
    ...uses.find(root, [...behavior, ...claims]),
    ...uses.units.filter(({ kind }) => kind === "assumption" || kind === "instance"),
  ]);
  const replaced = new Map<Unit, readonly Unit[]>();
  for (const unit of uses.find(root, [...(constants?.keys() ?? [])])) replaced.set(unit, []);
  for (const { name, module, target } of overrides) {
    const [unit] = uses.find(module ?? root, [name]);
    const replacement = uses.find(root, [target]);
    // A name without a definition is a constant, or a standard operator.
    if (unit === undefined) for (const each of replacement) used.add(each);
    else replaced.set(unit, replacement);
  }

  const byName = Map.groupBy(uses.units, (unit) => unit.name);
  // An INSTANCE replaces a constant or a variable by the definition with the same name.
  const resolve = (module: string, word: string) => {
    const unit = uses.scope(module).get(word);
    if (unit?.kind === "definition") return [unit];
    return word.split("!").flatMap((name) => byName.get(name) ?? []);
  };
  for (const unit of used) {
    const cutOff = hasBothChanges(unit) ? listCutOffChanges(check, uses) : null;
    const words = listWords(unit).filter((word) => !cutOff?.includes(word));
    const called = replaced.get(unit) ?? words.flatMap((word) => resolve(unit.module, word));
    for (const each of called) used.add(each);
  }
  return used;
}

function isOurActionOrRule(unit: Unit, { modules }: Check, uses: Uses): boolean {
  const { file = "" } = modules.get(unit.module) ?? {};
  if (!hasParameters(unit, modules) && !uses.isAction(unit)) return false;

  const digests = readHome(modules).accepted[unit.module];
  if (digests === undefined) return false;
  // `--export` copies our modules. Another project's Raft.tla has our name, but not our text.
  const units = uses.units.filter(({ module }) => module === unit.module);
  const same = units.filter(({ name, digest }) => digests[name] === digest);
  return findHome(file) !== undefined || 2 * same.length > units.length;
}
