/**
 * Every operator that the compiler knows: the built-in ones, by SANY's names, and those of the
 * standard modules. To add one, add a line here. If no template can express its JavaScript, also
 * add a function for its form to builtins.ts.
 */
import type { Argument, Definition } from "./tree.ts";
import { sourceOf } from "./tree.ts";

export type StaticType = "boolean" | "number" | "unknown";

/** What an operator means, however it is written: `/\` and a list of conjuncts are both "and". */
export type Form =
  | "always"
  | "and"
  | "angle"
  | "apply"
  | "case"
  | "choose"
  | "definedFunction"
  | "enabled"
  | "equation"
  | "except"
  | "exists"
  | "fairness"
  | "filter"
  | "forAll"
  | "function"
  | "if"
  | "implication"
  | "level"
  | "liveness"
  | "map"
  | "member"
  | "notMember"
  | "or"
  | "prime"
  | "record"
  | "records"
  | "recursiveFunction"
  | "set"
  | "square"
  | "tuple"
  | "unchanged";

export interface BuiltinOperator {
  /** Null if it has none of these forms. */
  readonly form: Form | null;
  /** How many operands it takes; null for any number. */
  readonly arity: number | null;
  readonly type: StaticType;
  /**
   * Its JavaScript: `$1` is the first operand's value, `?1` its truth, `$*` the values of all. If
   * null, builtins.ts has a function for its form, or it is unsupported.
   */
  readonly js: string | null;
  /** Its JavaScript without operands, if that differs. */
  readonly empty: string | null;
  /**
   * The operands that it always evaluates. "some" means the first condition, and for IF also what
   * both branches evaluate.
   */
  readonly evaluates: "all" | "first" | "some" | "none";
  /**
   * Where TLC branches to generate states: at the operator itself, or inside the operands in this
   * range, which excludes `to`. Null if TLC only evaluates it.
   */
  readonly branches: "always" | readonly [from: number, to: number] | null;
  /** Whether it reads a state other than the current one. */
  readonly spansStates: boolean;
  /** Whether it is about a behavior, and not a state or a step. */
  readonly isTemporal: boolean;
  /** Whether its value is costly enough to hoist, if its operands are constant. */
  readonly isHoisted: boolean;
  /** Whether both its operands are reported where it is false. */
  readonly isComparison: boolean;
}

const DEFAULTS: BuiltinOperator = {
  form: null,
  arity: null,
  type: "unknown",
  js: null,
  empty: null,
  evaluates: "all",
  branches: null,
  spansStates: false,
  isTemporal: false,
  isHoisted: false,
  isComparison: false,
};

function builtin(arity: number | null, rest: Partial<BuiltinOperator>): BuiltinOperator {
  return { ...DEFAULTS, arity, ...rest };
}

/** A formula: TRUE or FALSE. */
function formula(arity: number | null, rest: Partial<BuiltinOperator>): BuiltinOperator {
  return builtin(arity, { type: "boolean", ...rest });
}

/** A formula of more than one state. */
function temporal(arity: number, form: Form | null = null): BuiltinOperator {
  return builtin(arity, { form, spansStates: true, isTemporal: true });
}

const ALL = [0, Number.POSITIVE_INFINITY] as const;
const NOT = formula(1, { js: "!?1" });
const AND = formula(null, { form: "and", evaluates: "first", branches: ALL });
const OR = formula(null, { form: "or", evaluates: "first", branches: "always" });

const BUILTINS: ReadonlyMap<string, BuiltinOperator> = new Map([
  ["TRUE", formula(0, { js: "true" })],
  ["FALSE", formula(0, { js: "false" })],
  ["BOOLEAN", builtin(0, { js: "R.BOOLEAN" })],
  ["STRING", builtin(0, { js: "R.STRING" })],
  ["=", formula(2, { form: "equation", js: "R.equal($1, $2)", isComparison: true })],
  ["/=", formula(2, { js: "!R.equal($1, $2)", isComparison: true })],
  ["\\lnot", NOT],
  ["\\neg", NOT],
  ["\\land", { ...AND, arity: 2 }],
  ["$ConjList", AND],
  ["\\lor", { ...OR, arity: 2 }],
  ["$DisjList", OR],
  [
    "=>",
    formula(2, { form: "implication", js: "(!?1 || ?2)", evaluates: "first", branches: "always" }),
  ],
  ["\\equiv", formula(2, { js: "(?1 === ?2)" })],
  ["$IfThenElse", builtin(3, { form: "if", evaluates: "some", branches: [1, 3] })],
  ["$Case", builtin(null, { form: "case", evaluates: "some", branches: "always" })],
  ["$BoundedExists", formula(1, { form: "exists", branches: "always" })],
  ["$BoundedForall", formula(1, { form: "forAll", branches: ALL })],
  ["$BoundedChoose", builtin(1, { form: "choose" })],
  // Sets.
  ["\\in", formula(2, { form: "member", isComparison: true })],
  ["\\notin", formula(2, { form: "notMember", isComparison: true })],
  ["\\subseteq", formula(2, { js: "R.isSubset($1, $2)" })],
  ["\\union", builtin(2, { js: "R.union($1, $2)", isHoisted: true })],
  ["\\intersect", builtin(2, { js: "R.intersection($1, $2)", isHoisted: true })],
  ["\\", builtin(2, { js: "R.difference($1, $2)", isHoisted: true })],
  ["SUBSET", builtin(1, { js: "R.subsetsOf($1)", isHoisted: true })],
  ["UNION", builtin(1, { js: "R.unionOf($1)" })],
  [
    "$SetEnumerate",
    builtin(null, { form: "set", js: "R.setOf([$*])", empty: "R.EMPTY_SET", isHoisted: true }),
  ],
  ["$SubsetOf", builtin(1, { form: "filter" })],
  ["$SetOfAll", builtin(1, { form: "map" })],
  ["$CartesianProd", builtin(null, { js: "R.product([$*])" })],
  // Functions, tuples and records.
  [
    "$Tuple",
    builtin(null, { form: "tuple", js: "R.tuple([$*])", empty: "R.EMPTY_TUPLE", isHoisted: true }),
  ],
  ["$FcnConstructor", builtin(1, { form: "function", isHoisted: true })],
  ["$NonRecursiveFcnSpec", builtin(1, { form: "definedFunction" })],
  ["$RecursiveFcnSpec", builtin(1, { form: "recursiveFunction" })],
  ["$SetOfFcns", builtin(2, { js: "R.functionsOf($1, $2)" })],
  ["DOMAIN", builtin(1, { js: "R.domain($1)" })],
  ["$FcnApply", builtin(2, { form: "apply" })],
  ["$RcdSelect", builtin(2, { form: "apply" })],
  ["$RcdConstructor", builtin(null, { form: "record" })],
  ["$SetOfRcds", builtin(null, { form: "records" })],
  ["$Except", builtin(null, { form: "except", evaluates: "first" })],
  // Steps.
  ["'", builtin(1, { form: "prime", evaluates: "none", spansStates: true })],
  ["UNCHANGED", formula(1, { form: "unchanged", evaluates: "none", spansStates: true })],
  ["$SquareAct", formula(2, { form: "square", branches: "always", spansStates: true })],
  ["$AngleAct", formula(2, { form: "angle", branches: [0, 1], spansStates: true })],
  ["ENABLED", formula(1, { form: "enabled", evaluates: "none", spansStates: true })],
  ["\\cdot", builtin(2, { spansStates: true })],
  // SANY has no such operator. It stands for TLCGet("level"), which reads the state.
  ["$Level", builtin(0, { form: "level" })],
  // Behaviors.
  ["[]", temporal(1, "always")],
  ["<>", temporal(1, "liveness")],
  ["~>", temporal(2, "liveness")],
  ["$WF", temporal(2, "fairness")],
  ["$SF", temporal(2, "fairness")],
  ["-+->", temporal(2)],
  ["$TemporalExists", builtin(1, { isTemporal: true })],
  ["$TemporalForall", builtin(1, { isTemporal: true })],
]);

/** The facts about a built-in operator. An unsupported one gets the defaults. */
export function builtinOperator(name: string): BuiltinOperator {
  return BUILTINS.get(name) ?? DEFAULTS;
}

/**
 * The facts about the built-in operator that an expression applies. Any other expression gets the
 * defaults.
 */
export function builtinIn(expression: Argument): BuiltinOperator {
  if (expression.kind !== "apply" || expression.operator.kind !== "builtin") return DEFAULTS;
  return builtinOperator(expression.operator.name);
}

/** The form of a built-in operator that an expression applies; null for any other expression. */
export function formOf(expression: Argument): Form | null {
  return builtinIn(expression).form;
}

/** An operator of a standard module. */
export interface StandardOperator {
  /** Its name in src/tla/engine/runtime.ts. Null if the engine lacks it. */
  readonly runtime: string | null;
  readonly type: StaticType;
  /** Whether it is a value there, and not a function: `Nat`. */
  readonly isValue: boolean;
}

function standard(runtime: string, type: StaticType = "unknown"): StandardOperator {
  return { runtime, type, isValue: false };
}

function value(runtime: string): StandardOperator {
  return { runtime, type: "unknown", isValue: true };
}

const MODULES: ReadonlyMap<string, ReadonlyMap<string, StandardOperator>> = new Map(
  Object.entries({
    Naturals: {
      "+": standard("add", "number"),
      "-": standard("subtract", "number"),
      "*": standard("multiply", "number"),
      "^": standard("power", "number"),
      "\\div": standard("divide", "number"),
      "%": standard("modulo", "number"),
      "<": standard("less", "boolean"),
      ">": standard("greater", "boolean"),
      "\\leq": standard("lessOrEqual", "boolean"),
      "\\geq": standard("greaterOrEqual", "boolean"),
      "..": standard("interval"),
      Nat: value("Nat"),
    },
    Integers: { Int: value("Int"), "-.": standard("negate", "number") },
    Sequences: {
      Seq: standard("sequencesOf"),
      Len: standard("Len", "number"),
      "\\o": standard("concat"),
      Append: standard("Append"),
      Head: standard("Head"),
      Tail: standard("Tail"),
      SubSeq: standard("SubSeq"),
      SelectSeq: standard("SelectSeq"),
    },
    FiniteSets: {
      IsFiniteSet: standard("IsFiniteSet", "boolean"),
      Cardinality: standard("Cardinality", "number"),
    },
    Bags: {
      IsABag: standard("IsABag", "boolean"),
      BagToSet: standard("BagToSet"),
      SetToBag: standard("SetToBag"),
      BagIn: standard("BagIn", "boolean"),
      EmptyBag: value("EmptyBag"),
      CopiesIn: standard("CopiesIn", "number"),
      "\\oplus": standard("bagSum"),
      "\\ominus": standard("bagDifference"),
      "\\sqsubseteq": standard("isSubBag", "boolean"),
      BagUnion: standard("BagUnion"),
      BagCardinality: standard("BagCardinality", "number"),
      BagOfAll: standard("BagOfAll"),
      SubBag: standard("SubBag"),
    },
    TLC: {
      ":>": standard("singleton"),
      "@@": standard("combine"),
      Assert: standard("Assert", "boolean"),
      Permutations: standard("Permutations"),
      SortSeq: standard("SortSeq"),
      ToString: standard("ToString"),
      TLCEval: standard("TLCEval"),
      TLCGet: standard("TLCGet"),
      TLCSet: standard("TLCSet", "boolean"),
      Print: standard("Print"),
      PrintT: standard("PrintT", "boolean"),
    },
    // TLC implements these in Java. Their TLA+ text must not be compiled.
    Reals: {},
    RealTime: {},
    Randomization: {},
    Toolbox: {},
    ProtoReals: {},
    TLCExt: {},
    Json: {},
    IOUtils: {},
    CSV: {},
  }).map(([module, operators]) => [
    module,
    new Map<string, StandardOperator>(Object.entries(operators)),
  ]),
);

const UNSUPPORTED: StandardOperator = { runtime: null, type: "unknown", isValue: false };

/** The facts about a standard module's definition. Null if its module is not a standard one. */
export function standardOperator({ name, body }: Definition): StandardOperator | null {
  // A definition from an INSTANCE has the location of that INSTANCE. Only its body has the original
  // location.
  const operators = MODULES.get(sourceOf(body).place.module);
  if (operators === undefined) return null;
  // The copy of `Len` in an instance `I` is named `I!Len`.
  return operators.get(name.slice(name.lastIndexOf("!") + 1)) ?? UNSUPPORTED;
}
