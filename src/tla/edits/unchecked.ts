/**
 * Finds the parts of the spec that a pass would ignore. The main rule knows no kinds of edits: a
 * check must use each definition of its modules that differs from accepted.json. Two more rules
 * also hold after an edit is accepted. A list of actions names those that it leaves out, and a VIEW
 * has every variable.
 */

import { realpathSync } from "node:fs";
import { dirname, relative } from "node:path";
import { attachMarks, keepWhole, withoutMarks } from "../../support/keep-whole.ts";
import { RefusedError } from "../engine/errors.ts";
import { writtenFolders } from "../setup/spec-folders.ts";
import {
  ACCEPTED_FILE,
  COPIES_FILE,
  type Copy,
  findHome,
  isAccepted,
  locateTable,
  readHome,
} from "./accepted.ts";
import {
  BYPASSED_LISTS,
  differsByNewActions,
  type EditedSpec,
  isRepeatedByBuild,
} from "./additions.ts";
import { findNamesakes } from "./namesakes.ts";
import type { Unit } from "./outline.ts";
import { hasParameters, type Modules, Uses } from "./uses.ts";

/** A model, a proof or a trace spec. */
export interface Check {
  /** Such as "this model". */
  readonly subject: string;
  readonly root: string;
  readonly modules: Modules;
  /** The names of the formulas that give its states and steps. */
  readonly behavior: readonly string[];
  /** The names of the other formulas that it evaluates. */
  readonly claims: readonly string[];
  /** These three are as in its `.cfg`. */
  readonly overrides?: readonly { name: string; module: string | null; target: string }[];
  readonly constants?: ReadonlyMap<string, unknown>;
  readonly view?: string | null;
  /** Whether it also evaluates this unit, such as a theorem. */
  readonly evaluates?: (unit: Unit) => boolean;
  /** Whether its caller sees to it that some check takes each edit and each action. */
  readonly sharesEdits?: boolean;
  /** Whether a model of `Spec` runs beside it. An action of Raft.tla that it lacks is then a warning. */
  readonly isBesidePlain?: boolean;
}

/** With a problem, a check must not pass. Each text is one line. */
export interface Unchecked {
  readonly problems: readonly string[];
  /** About the user's own modules, for which no edit can be accepted. */
  readonly warnings: readonly string[];
}

/** What a check would ignore. A damaged accepted.json or copies.json is a problem too. */
export function findUnchecked(check: Check): Unchecked {
  try {
    return new Comparison(check).report();
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    return { problems: [error.message], warnings: [] };
  }
}

/** @throws RefusedError if one of the checks would ignore a part of the spec */
export function requireChecked(...checks: readonly Check[]): void {
  const problems = new Set(checks.flatMap((check) => findUnchecked(check).problems));
  if (problems.size === 0) return;
  const message = ["A part of the spec would not be checked.", ...problems].join("\n  ");
  const error = new RefusedError(withoutMarks(message));
  attachMarks(error, message);
  throw error;
}

/** The units that a check takes as they are written. */
export function listEvaluated(check: Check): readonly Unit[] {
  return [...new Comparison(check).evaluated];
}

/**
 * The edits in the modules of a check, without the lists that only have new actions. Also a
 * sentence for each part of the spec that it ignores.
 */
export function listEdits(check: Check): { edited: Unit[]; ignored: string[] } {
  return new Comparison(check).listEdits();
}

class Comparison {
  readonly #check: Check;
  readonly #uses: Uses;
  readonly #files: ReturnType<typeof readHome>;
  readonly #namesakes: ReadonlySet<string>;
  /** What the configuration puts in the place of a definition. */
  readonly #replaced = new Map<Unit, readonly Unit[]>();
  readonly evaluated: ReadonlySet<Unit>;
  /** The copies that the check rests on, also through other copies. */
  readonly #copies = new Set<Unit>();

  constructor(check: Check) {
    const { root, modules, overrides = [], constants, evaluates } = check;
    const uses = new Uses(modules);
    this.#check = check;
    this.#uses = uses;
    this.#files = readHome(modules);
    this.#namesakes = findNamesakes(modules, this.#files.home);
    for (const unit of uses.find(root, [...(constants?.keys() ?? [])]))
      this.#replaced.set(unit, []);
    const values: Unit[] = [];
    for (const { name, module, target } of overrides) {
      const [unit] = uses.find(module ?? root, [name]);
      // A name that is not a definition is a constant.
      if (unit === undefined) values.push(...uses.find(root, [target]));
      else this.#replaced.set(unit, uses.find(root, [target]));
    }
    const behavior = [
      ...uses.find(root, check.behavior),
      ...uses.units.filter((each) => evaluates?.(each)),
    ];
    const assumptions = [...uses.scope(root).values()].filter(({ kind }) => kind === "assumption");
    const claims = uses.find(root, check.claims);
    this.evaluated = this.#reach([...behavior, ...claims, ...assumptions, ...values]);
    for (const unit of this.#reach(behavior)) if (this.#findCopy(unit)) this.#copies.add(unit);
    for (const copy of this.#copies) {
      for (const unit of this.#listChoices(copy)) if (this.#findCopy(unit)) this.#copies.add(unit);
    }
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  report(): Unchecked {
    const { home } = this.#files;
    const { sharesEdits } = this.#check;
    const missing = sharesEdits ? new Map<Unit, never>() : this.#findMissingActions();
    const problems: string[] = [];
    const warnings: string[] = [];
    const kinds = new Map(
      [...this.#check.modules.keys()].map((name) => [name, this.#classify(name)]),
    );
    for (const [action, { copy, text }] of missing) {
      const isAtHome = findHome(this.#check.modules.get(copy.module)?.file ?? "") !== undefined;
      const isShared = this.#check.isBesidePlain === true && action.module === "Raft";
      if (isShared) warnings.push(`It lacks ${showUnit(action)}. The model Plain has that action.`);
      // Another project may have modules and definitions with our names.
      else if (isAtHome) problems.push(text);
      else if (kinds.get(action.module) !== "other") warnings.push(text);
    }
    for (const [unit, text] of this.#findHiddenVariables())
      (kinds.get(unit.module) === "other" ? warnings : problems).push(text);
    const edits: string[] = [];
    for (const unit of sharesEdits ? [] : this.#uses.units) {
      const kind = kinds.get(unit.module);
      const text = kind === "other" || missing.has(unit) ? undefined : this.#describeEdit(unit);
      if (text !== undefined)
        (kind === "spec" && !this.#isLeftOutClaim(unit) ? edits : warnings).push(text);
    }
    const hidden = this.#findReducedOverrides(kinds);
    problems.push(...hidden.values(), ...this.#findBypassedChoices(), ...edits);

    const changed = [...hidden.keys(), ...this.#uses.units.filter((each) => this.#isEdited(each))];
    const isFirst = Object.keys(BYPASSED_LISTS).some((name) => this.#check.modules.has(name));
    if (problems.length > 0 && !isFirst && changed.some(({ module }) => module === "Raft")) {
      problems.push(
        hidden.size > 0
          ? "To test a changed rule, extend MCFirst, and add your line to a copy of spec/MCFirst.cfg."
          : `To test your edit, run ${keepWhole("lockstep model First")}, and then ${keepWhole("lockstep prove Raft")}. They take spec/Raft.tla as it is written.`,
      );
    }
    if (edits.length > 0) {
      problems.push(
        "Name a new property in the .cfg or in the proof. Repeat any other edit in the definitions that copy it.",
        `Then prove and accept the edit: ${keepWhole(`lockstep model --accept ${showPath(home)}`)}`,
        `If you have undone an accepted edit, restore ${ACCEPTED_FILE} too.`,
      );
    }
    return { problems, warnings };
  }

  listEdits(): { edited: Unit[]; ignored: string[] } {
    const ofSpec = [...this.#check.modules.keys()].filter(
      (name) => this.#classify(name) === "spec",
    );
    const edited = this.#uses.units.filter(
      (it) => ofSpec.includes(it.module) && this.#isEdited(it),
    );

    // A copy that is edited too probably has the same edit. Only the proofs can confirm that.
    const repeated = [...this.#copies].flatMap((copy) =>
      this.#readField(copy, "restates").filter(
        (original) => edited.includes(copy) || isRepeatedByBuild(original, copy, this.#spec),
      ),
    );
    const missing = this.#findMissingActions();
    const changed = edited.filter((unit) => !this.#onlyGainsActions(unit));
    const ignored = changed
      .filter((unit) => !missing.has(unit) && !repeated.includes(unit))
      .flatMap((unit) => this.#describeEdit(unit) ?? []);
    return {
      edited: changed,
      ignored: [...[...missing.values()].map(({ text }) => text), ...ignored],
    };
  }

  /** A reduction was made for the rules as they are written, so an override counts as an edit. */
  #findReducedOverrides(kinds: ReadonlyMap<string, string>): Map<Unit, string> {
    const uses = this.#uses;
    const { root, behavior, subject } = this.#check;
    const steps = [...this.#reach(uses.find(root, behavior))];
    const called = new Set(steps.flatMap(({ module, words }) => uses.find(module, words)));
    const found = new Map<Unit, string>();
    for (const copy of this.#copies) {
      if (kinds.get(copy.module) === "other") continue;
      for (const unit of uses.reach(this.#readField(copy, "reduces"))) {
        if (!this.#replaced.has(unit) || !hasParameters(unit, this.#check.modules)) continue;
        // Models bound an action by replacing it, and the reduction then takes the replacement.
        if (uses.isAction(unit) && called.has(unit)) continue;
        found.set(
          unit,
          `The .cfg replaces ${showUnit(unit)}, but ${subject} rests on ${showUnit(copy)}, a reduction that assumes Raft's rules.`,
        );
      }
    }
    return found;
  }

  /** Whether it is a part of a property that the model lacks on purpose, as MCFirst lacks TypeOK. */
  #isLeftOutClaim(unit: Unit): boolean {
    if (!this.#isEdited(unit) || this.evaluated.has(unit) || this.#replaced.has(unit)) return false;
    const leftOut = [...this.#copies].flatMap((copy) => this.#readField(copy, "leavesOut"));
    return this.#uses.reach(leftOut.filter((each) => !this.#uses.isAction(each))).has(unit);
  }

  /** Whether a list differs only by new actions. Each of those is compared by itself. */
  #onlyGainsActions(list: Unit): boolean {
    const isList = [...this.#copies].some(
      (copy) => this.#listChoices(copy).includes(list) || this.#listOwnChoices(copy).includes(list),
    );
    return isList && this.#differsByNewActions(list);
  }

  /** The calm steps of a first model call the actions by name, and so skip a guard that Next has. */
  #findBypassedChoices(): string[] {
    const { claims, overrides = [] } = this.#check;
    const obeysNext = overrides.some(({ target }) => target === "NextAllowsStep");
    if (obeysNext || claims.includes("EachStepIsOfNext")) return [];
    return [...new Set([...this.#copies].map(({ module }) => module))]
      .flatMap((module) => this.#uses.find(module, BYPASSED_LISTS[module] ?? []))
      .filter(
        (unit) =>
          this.#replaced.has(unit) || (this.#isEdited(unit) && !this.#differsByNewActions(unit)),
      )
      .map(
        (unit) =>
          `${showUnit(unit)} has changed by more than new actions, but only a surprise takes it. So a counterexample may be false too. Make the edit inside an action, or add CONSTANT CalmStepIsAllowed <- NextAllowsStep to the .cfg.`,
      );
  }

  #differsByNewActions(list: Unit): boolean {
    return differsByNewActions(list, this.#spec);
  }

  get #spec(): EditedSpec {
    return { modules: this.#check.modules, uses: this.#uses, accepted: this.#files.accepted };
  }

  #listOwnChoices(copy: Unit): Unit[] {
    return this.#findCopy(copy)?.lists ? [...this.#splitRelation(copy).choices] : [];
  }

  /** A module elsewhere is a variant of the spec's if it has most of that module's text. */
  #classify(module: string): "spec" | "variant" | "other" {
    const { home, accepted } = this.#files;
    const file = this.#check.modules.get(module)?.file ?? "";
    const digests = accepted[module];
    if (findHome(file) === home && writtenFolders(home).includes(realpathSync(dirname(file)))) {
      // A new module belongs to the spec if one of the spec's modules imports it.
      const imports = (name: string) =>
        this.#uses
          .scope(name)
          .values()
          .some((each) => each.module === module);
      return digests !== undefined || Object.keys(accepted).some(imports) ? "spec" : "other";
    }
    if (digests === undefined) return "other";
    const same = this.#uses.units.filter((each) => each.module === module && !this.#isEdited(each));
    return 2 * same.length > Object.keys(digests).length ? "variant" : "other";
  }

  #isEdited(unit: Unit): boolean {
    return !isAccepted(unit, this.#files.accepted);
  }

  /** Undefined if the unit is not edited, or if the check takes it as it is written. */
  #describeEdit(unit: Unit): string | undefined {
    if (!this.#isEdited(unit)) return undefined;
    // Next repeats the handlers of Receive, and CompleteNext the actions of a list such as ReadStep.
    // So only a new action itself can be missing.
    const isRepeated = unit.name === "Receive" || unit.name.endsWith("Step");
    if (isRepeated && this.#onlyGainsActions(unit)) return undefined;
    const isNew = this.#files.accepted[unit.module]?.[unit.name] === undefined;
    const start = `${showUnit(unit)} ${isNew ? "is new" : "has changed"}, but ${this.#check.subject}`;
    const [replacement] = this.#replaced.get(unit) ?? [];
    if (replacement !== undefined) return `${start} replaces it by ${showUnit(replacement)}.`;
    for (const copy of this.#copies) {
      const isRestated = this.#readField(copy, "restates").includes(unit);
      // RaftComplete takes an action while the members are fixed, and otherwise its copy.
      if (isRestated && this.evaluated.has(unit) && copy.module !== this.#check.root)
        return `${start} takes it only in some runs. Others take ${showUnit(copy)}.`;
      if (isRestated || this.#listChoices(copy).includes(unit))
        return `${start} has its own version in ${showUnit(copy)}.`;
      // A reduction may use a rule and still hide its effect: RaftReduced finds no second vote.
      if (this.#uses.reach(this.#readField(copy, "reduces")).has(unit))
        return `${start} rests on ${showUnit(copy)}, a reduction of the earlier text.`;
    }
    if (this.evaluated.has(unit)) return undefined;
    for (const [original, [other]] of this.#replaced) {
      if (other !== undefined && this.#uses.reach([original]).has(unit))
        return `${start} has its own version in ${showUnit(other)}.`;
    }
    return `${start} does not use it.`;
  }

  #findMissingActions() {
    const uses = this.#uses;
    const copies = [...this.#copies];
    const named = copies.flatMap((copy) => [
      ...this.#readField(copy, "leavesOut"),
      ...this.#readField(copy, "restates"),
      ...this.#readField(copy, "reduces"),
    ]);
    const behavior = uses.find(this.#check.root, this.#check.behavior);
    const missing = new Map<Unit, { copy: Unit; text: string }>();
    for (const copy of copies) {
      for (const relation of this.#readField(copy, "lists")) {
        // A hypothesis narrows a relation that the check has too, so it needs each action itself.
        const isHypothesis = this.#check.evaluates !== undefined && this.evaluated.has(relation);
        const { actions } = this.#splitRelation(relation);
        // A call from another action does not count, because that adds its own guards.
        const taken = this.#reach(isHypothesis ? [copy] : behavior, actions);
        const excused = uses.reach([...named, ...this.#replaced.keys()], undefined, actions);
        for (const action of actions) {
          if (taken.has(action) || excused.has(action) || missing.has(action)) continue;
          const text =
            `${showUnit(action)} is an action of ${relation.name}, but ${this.#check.subject} leaves it out. ` +
            `Add it to ${showUnit(copy)}, or name it in ${showPath(locateTable(this.#files.home, COPIES_FILE))}.`;
          missing.set(action, { copy, text });
        }
      }
    }
    return missing;
  }

  /** The actions of a next-state relation, and the definitions that only choose among them. */
  #splitRelation(relation: Unit): { actions: Unit[]; choices: Set<Unit> } {
    const choices = new Set([relation]);
    for (const each of choices)
      for (const group of this.#readField(each, "groups")) choices.add(group);
    const used = new Set(
      [...choices].flatMap(({ module, words }) => this.#uses.find(module, words)),
    );
    const actions = [...used].filter((each) => !choices.has(each) && this.#uses.isAction(each));
    return { actions, choices };
  }

  /** A VIEW that the user wrote may hide what it likes, but not a variable that came after it. */
  #findHiddenVariables(): (readonly [Unit, string])[] {
    const { root } = this.#check;
    const [view] = this.#uses.find(root, [this.#check.view ?? ""]);
    if (view === undefined) return [];
    const isOurs = this.#findCopy(view) !== undefined;
    const isNew = (unit: Unit) => this.#classify(unit.module) !== "other" && this.#isEdited(unit);
    const shown = this.#reach([view]);
    const named = [...shown].flatMap((each) => this.#readField(each, "leavesOut"));
    return [...this.#uses.scope(root).values()]
      .filter((unit) => unit.kind === "variable" && !shown.has(unit) && !named.includes(unit))
      .filter((unit) => isOurs || isNew(unit))
      .map((unit) => [
        unit,
        `The VIEW ${showUnit(view)} leaves out the variable ${showUnit(unit)}. ` +
          `States that differ only in it count as one. ${view.name === "ViewOfVars" && unit.module === "Raft" ? "Add it to vars in Raft.tla." : "Give the model a VIEW that has it."}`,
      ]);
  }

  #reach(roots: readonly Unit[], leaves: readonly Unit[] = []): Set<Unit> {
    return this.#uses.reach(roots, (unit) => this.#replaced.get(unit) ?? [unit], leaves);
  }

  #findCopy({ module, name }: Unit): Copy | undefined {
    const copy = this.#files.copies[`${module}.${name}`];
    return this.#namesakes.has(module) ? undefined : copy;
  }

  #readField(copy: Unit, field: keyof Copy): Unit[] {
    return this.#uses.find(copy.module, this.#findCopy(copy)?.[field] ?? []);
  }

  /** The relations that a copy lists again, with their inner choices that it does not call. */
  #listChoices(copy: Unit): Unit[] {
    const called = this.#reach([copy]);
    return this.#readField(copy, "lists")
      .flatMap((relation) => [...this.#splitRelation(relation).choices])
      .filter((choice) => !called.has(choice));
  }
}

/** A unit with its place, for a message. */
export function showUnit({ name, module, line }: Unit): string {
  return `${name} (${module}.tla, line ${line})`;
}

/** A path that can be pasted into a shell. */
function showPath(path: string): string {
  const near = relative("", path) || ".";
  const shown = near.startsWith("..") ? path : near;
  return /\s/.test(shown) ? `"${shown}"` : shown;
}
