/** What names mean: the scopes of a module, and the tables of the tree that is being built. */
import type {
  Application,
  Declaration,
  Definition,
  Expression,
  Id,
  Operator,
  Parameter,
} from "../compiler/tree.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { DuplicateNameError } from "./mistake.ts";
import { BUILTINS } from "./operator-table.ts";

interface Named {
  readonly name: string;
  readonly place: SourceLocation;
  /** For each parameter, how many operands it takes itself. */
  readonly arities: readonly number[];
  /** Whether it is LOCAL, so that EXTENDS and INSTANCE leave it out. */
  readonly isLocal?: boolean;
  /** Where it was first defined, before any INSTANCE copied it. Absent if it is not a copy. */
  readonly source?: Meaning;
  /** The module whose constants and variables it can use. Absent for a parameter or a built-in. */
  readonly home?: ModuleScope;
}

/** An "instance" is the `I` of `I == INSTANCE M`. A "fact" is a named theorem or assumption. */
export type Meaning =
  | (Named & { readonly kind: "operator"; readonly operator: Operator })
  | (Named & { readonly kind: "fact"; readonly body: Expression })
  | (Named & { readonly kind: "instance" });

/** The meanings of names, in the order of their definitions. TLA+ lets no name hide another. */
export class Scope {
  readonly own = new Map<string, Meaning>();
  readonly #outer: Scope | null;

  constructor(outer: Scope | null) {
    this.#outer = outer;
  }

  find(name: string): Meaning | undefined {
    return this.own.get(name) ?? (this.#outer === null ? builtin(name) : this.#outer.find(name));
  }

  names(): readonly string[] {
    return [...this.own.keys(), ...(this.#outer?.names() ?? BUILTINS.keys())];
  }

  /** @throws MistakeError if the name has a meaning already */
  add(meaning: Meaning): void {
    const { name, place } = meaning;
    const known = this.find(name);
    if (known !== undefined) {
      const { module, line } = known.place;
      const where = module === place.module ? `line ${line}` : `module ${module}`;
      throw new DuplicateNameError(place, name, known.place === NOWHERE ? "TLA+" : where);
    }
    this.own.set(name, meaning);
  }
}

/** The outermost scope of a module. */
export class ModuleScope extends Scope {
  /** Its own, and those of the modules that it extends. */
  readonly assumptions = new Set<Expression>();
  /** The bodies of its definitions, assumptions and theorems, with those of extended modules. */
  readonly formulas = new Set<Expression>();

  constructor() {
    super(null);
  }

  /** The ids of its constants and variables, or of its definitions. */
  idsOf(kind: "declaration" | "definition"): readonly Id[] {
    return [...this.own.values()].flatMap((meaning) =>
      meaning.kind === "operator" && meaning.operator.kind === kind ? [meaning.operator.id] : [],
    );
  }
}

export const NOWHERE: SourceLocation = { module: "?", line: 0, column: 0 };

function builtin(name: string): Meaning | undefined {
  const arity = BUILTINS.get(name);
  if (arity === undefined) return undefined;
  const operator = { kind: "builtin", name } as const;
  return { kind: "operator", name, place: NOWHERE, arities: plainArities(arity), operator };
}

/** The arities of parameters that are all values. */
export function plainArities(count: number): readonly number[] {
  return new Array<number>(count).fill(0);
}

/** The tables of a spec, and what levels.ts needs beyond the tree. */
export class Tables {
  /** The assumptions that begin with AXIOM. TLC does not evaluate them. */
  readonly axioms = new Set<Expression>();
  readonly definitions = new Map<Id, Definition>();
  readonly declarations = new Map<Id, Declaration>();
  readonly parameters = new Map<Id, Parameter>();
  /** The parameters and bound variables that some expression has named so far. */
  readonly usedParameters = new Set<Id>();
  /** What an "unsupported" expression stands for. */
  readonly hidden = new Map<Expression, Application>();
  /** For a recursive definition, all that RECURSIVE declared together with it. */
  readonly recursiveGroups = new Map<Id, readonly Id[]>();
  /** For a list of substitutions, the module that it instantiates. */
  readonly instantiated = new Map<object, ModuleScope>();
  /** For a LET, its instances. Each is an expression with a constant body. */
  readonly instancesOfLet = new Map<Expression, readonly Expression[]>();
  /** The libraries of TLAPS whose files were not found, so that their definitions are unknown. */
  readonly missingLibraries: string[] = [];
  #count = 0;

  newId(): Id {
    return ++this.#count;
  }

  /** Adds a parameter or a bound variable to a scope. */
  bind(scope: Scope, name: string, place: SourceLocation, arity = 0): Id {
    const id = this.newId();
    const operator = { kind: "parameter", id } as const;
    scope.add({ kind: "operator", name, place, arities: plainArities(arity), operator });
    this.parameters.set(id, { id, name, place, arity });
    return id;
  }
}
