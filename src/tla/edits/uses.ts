/** Which definitions a formula uses, through all modules of a model or a proof. */
import type { ModuleText } from "../setup/read-modules.ts";
import { type Outline, outlineModule, type Unit } from "./outline.ts";

export type Modules = ReadonlyMap<string, Pick<ModuleText, "file" | "text">>;

/** The latest outline of each module. Most models share most of their modules. */
const outlines = new Map<string, Outline & { readonly text: string }>();

/**
 * RaftProperties.tla names `Restart` only to excuse its steps. That must not count as a use, or a
 * check that never restarts a server would seem to test an edit of that action.
 */
function outlineUses(name: string, text: string): Outline {
  const outline = outlineModule(name, text);
  if (name !== "RaftProperties") return outline;
  const units = outline.units.map((unit) => ({
    ...unit,
    words: unit.words.filter((word) => word !== "Restart"),
  }));
  return { ...outline, units };
}

/** Each rule has parameters. A set such as `Terms` has none, and a model may bound it. */
export function hasParameters({ module, name, line }: Unit, modules: Modules): boolean {
  return modules.get(module)?.text.split("\n")[line - 1]?.includes(`${name}(`) === true;
}

export class Uses {
  /** Of all modules. */
  readonly units: readonly Unit[];
  readonly #outlines = new Map<string, Outline>();
  readonly #scopes = new Map<string, Map<string, Unit>>();

  constructor(modules: Modules) {
    for (const [name, { text }] of modules) {
      const known = outlines.get(name);
      const outline = known?.text === text ? known : { ...outlineUses(name, text), text };
      outlines.set(name, outline);
      this.#outlines.set(name, outline);
    }
    this.units = [...this.#outlines.values()].flatMap(({ units }) => units);
  }

  /** The names that a module has: its own, and those that it extends or instantiates. */
  scope(module: string): ReadonlyMap<string, Unit> {
    const known = this.#scopes.get(module);
    if (known !== undefined) return known;
    const scope = new Map<string, Unit>();
    this.#scopes.set(module, scope);
    const { extended = [], units = [] } = this.#outlines.get(module) ?? {};
    for (const each of extended) for (const [name, unit] of this.scope(each)) scope.set(name, unit);
    for (const unit of units) {
      scope.set(unit.name, unit);
      if (unit.kind !== "instance") continue;
      for (const [name, inner] of this.scope(unit.words[0] ?? "")) {
        if (inner.kind !== "definition") continue;
        scope.set(unit.name === "" ? name : `${unit.name}!${name}`, inner);
      }
    }
    return scope;
  }

  /** What these names mean in a module. Other words are skipped. */
  find(module: string, names: readonly string[]): Unit[] {
    const scope = this.scope(module);
    // `I!Op` also uses the substitutions of I.
    return names
      .flatMap((name) => (name.includes("!") ? [name, name.slice(0, name.indexOf("!"))] : name))
      .flatMap((name) => (name === "" ? [] : (scope.get(name) ?? [])));
  }

  /**
   * The roots and all that they use. `replace` gives what is evaluated in place of a unit. The
   * search does not look inside the `leaves`.
   */
  reach(
    roots: readonly Unit[],
    replace = (unit: Unit): readonly Unit[] => [unit],
    leaves: readonly Unit[] = [],
  ): Set<Unit> {
    const reached = new Set(roots.flatMap(replace));
    for (const unit of reached) {
      if (leaves.includes(unit)) continue;
      for (const used of this.find(unit.module, unit.words).flatMap(replace)) reached.add(used);
    }
    return reached;
  }

  /** Whether a definition says something about the next state. */
  isAction(unit: Unit): boolean {
    return [...this.reach([unit])].some(
      ({ words }) => words.includes("'") || words.includes("UNCHANGED"),
    );
  }
}
