/**
 * The names and arities of the standard modules. The engine implements their operators, so a body
 * only determines on which operands the level of a call depends.
 */

const BODIES: Readonly<Record<string, string>> = {
  Naturals: String.raw`
    Nat == {}
    a + b == {a, b}
    a - b == {a, b}
    a * b == {a, b}
    a ^ b == {a, b}
    a < b == {a, b}
    a > b == {a, b}
    a \leq b == {a, b}
    a \geq b == {a, b}
    a % b == {a, b}
    a \div b == {a, b}
    a .. b == {a, b}`,
  Integers: `
    EXTENDS Naturals
    Int == {}
    -. a == {a}`,
  Sequences: String.raw`
    Seq(a) == {a}
    Len(a) == {a}
    a \o b == {a, b}
    Append(a, b) == {a, b}
    Head(a) == {a}
    Tail(a) == {a}
    SubSeq(a, b, c) == {a, b, c}
    SelectSeq(a, F(_)) == {F(a)}`,
  FiniteSets: `
    IsFiniteSet(a) == {a}
    Cardinality(a) == {a}`,
  Bags: String.raw`
    EXTENDS TLC
    IsABag(a) == {a}
    BagToSet(a) == {a}
    SetToBag(a) == {a}
    BagIn(a, b) == {a, b}
    EmptyBag == {}
    a (+) b == {a, b}
    a (-) b == {a, b}
    BagUnion(a) == {a}
    a \sqsubseteq b == {a, b}
    SubBag(a) == {a}
    BagOfAll(F(_), a) == {F(a)}
    BagCardinality(a) == {a}
    CopiesIn(a, b) == {a, b}`,
  TLC: `
    Print(a, b) == b
    PrintT(a) == {}
    Assert(a, b) == {a}
    JavaTime == {}
    TLCGet(a) == {}
    TLCSet(a, b) == {}
    a :> b == {a, b}
    a @@ b == {a, b}
    Permutations(a) == {a}
    SortSeq(a, F(_, _)) == {F(a, a)}
    RandomElement(a) == {a}
    Any == {}
    ToString(a) == {a}
    TLCEval(a) == a`,
};

/** The standard modules that the engine implements, as texts. */
export const STANDARD_TEXTS: ReadonlyMap<string, string> = new Map(
  Object.entries(BODIES).map(([name, body]) => [name, `---- MODULE ${name} ----${body}\n====`]),
);

/**
 * The libraries of TLAPS, each with the standard modules that it passes on. Only proofs need the rest
 * of them, so these texts stand in for files that are not there.
 */
export const PROOF_LIBRARIES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    TLAPS: "",
    NaturalsInduction: "EXTENDS Integers",
    WellFoundedInduction: "EXTENDS Integers",
    FiniteSetTheorems: "EXTENDS Integers, FiniteSets",
    SequenceTheorems: "EXTENDS Sequences",
    BagsTheorems: "EXTENDS Bags",
    FunctionTheorems: "",
    FoldsTheorems: "",
    FiniteSetsExtTheorems: "",
    SequencesExtTheorems: "",
  }).map(([name, body]) => [name, `---- MODULE ${name} ----\n${body}\n====`]),
);

/** TLC's texts of the standard modules have a LOCAL INSTANCE of these. Ours do not need them. */
export const USED_BY_STANDARD_MODULES: readonly string[] = ["Naturals", "Sequences", "FiniteSets"];

/** The other modules in TLC's jar. */
export const ONLY_IN_TLC: ReadonlySet<string> = new Set([
  "Reals",
  "RealTime",
  "Randomization",
  "Toolbox",
]);

/** The standard module that defines a name or an operator symbol. */
export function standardModuleOf(name: string): string | undefined {
  const defines = (line: string): boolean => {
    const [head, body] = line.split("==");
    // This removes the parameters. It keeps `(+)` and `(-)`, which are names.
    const names = head?.replace(/\b[abcF]\b|\([^+-].*/g, "").trim();
    return body !== undefined && names === name;
  };
  return Object.keys(BODIES).find((module) => BODIES[module]?.split("\n").some(defines));
}
