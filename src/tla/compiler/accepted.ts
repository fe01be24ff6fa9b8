/**
 * What the compiler accepts: each construct of TLA+ and each standard operator, with its levels. A
 * level is listed only if generated tests compare it with TLC there, also on ill-typed operands.
 * Everything else is reported as unsupported. test/tla/compiler/constructs.costly.test.ts checks that
 * those tests reach this whole list.
 */
import type { Analysis } from "./analysis.ts";
import { type Argument, isBeyondTlc, unsupported } from "./tree.ts";
import { LEVELS, type Level, Uses } from "./uses.ts";

const words = (text: string): readonly string[] => text.trim().split(/\s+/);
const ofModule = (module: string, names: string) =>
  words(names).map((name) => `${module}'s ${name}`);

const CONSTANTS = [
  ...words("TRUE FALSE BOOLEAN STRING"),
  "Naturals's Nat",
  "Integers's Int",
  "Bags's EmptyBag",
];

const AT_EVERY_LEVEL = [
  ...words(String.raw`
    = /= \lnot \land \lor => \equiv $ConjList $DisjList $IfThenElse $Case
    $BoundedExists $BoundedForall $BoundedChoose
    \in \notin \subseteq \union \intersect \ SUBSET UNION $SetEnumerate $SubsetOf $SetOfAll
    $CartesianProd $Tuple $FcnConstructor $NonRecursiveFcnSpec $RecursiveFcnSpec $SetOfFcns DOMAIN
    $FcnApply $RcdSelect $RcdConstructor $SetOfRcds $Except
    LET INSTANCE RECURSIVE`),
  "a tuple of bound variables",
  "an operator as an argument",
  "a built-in operator as an argument",
  ...ofModule("Naturals", String.raw`+ - * ^ \div % < > \leq \geq ..`),
  ...ofModule("Integers", "-."),
  ...ofModule("Sequences", String.raw`Seq Len \o Append Head Tail SubSeq SelectSeq`),
  ...ofModule("FiniteSets", "IsFiniteSet Cardinality"),
  ...ofModule("Bags", "IsABag BagToSet SetToBag BagIn CopiesIn BagUnion BagCardinality BagOfAll"),
  ...ofModule("Bags", String.raw`SubBag \oplus \ominus \sqsubseteq`),
  ...ofModule("TLC", ":> @@ Assert Permutations SortSeq ToString TLCEval Print PrintT"),
];

const ACTION_OPERATORS = words("' UNCHANGED $SquareAct $AngleAct");

/** The levels at which each construct is accepted, by the names that uses.ts gives. */
export const ACCEPTED: ReadonlyMap<string, readonly Level[]> = new Map<string, readonly Level[]>([
  ...CONSTANTS.map((name) => [name, ["constant"]] as const),
  ...AT_EVERY_LEVEL.map((name) => [name, LEVELS] as const),
  ...ACTION_OPERATORS.map((name) => [name, ["action"]] as const),
]);

/** These have a meaning only in a search. The tests in test/tla/liveness compare whole models with TLC. */
const OF_A_SEARCH: ReadonlySet<string> = new Set(["ENABLED", ...ofModule("TLC", "TLCGet TLCSet")]);

/** Throws for the first construct of these formulas that is not accepted at its level. */
export function requireAccepted(
  analysis: Analysis,
  formulas: readonly Argument[],
  foreign: ReadonlySet<string>,
  { hasLiveness = false } = {},
): void {
  const uses = new Uses(
    analysis,
    (construct, level, place) => {
      const levels = ACCEPTED.get(construct);
      if (levels?.includes(level) || OF_A_SEARCH.has(construct)) return;
      const name = construct.replace(/^\$/, "");
      unsupported(
        levels === undefined ? name : `${name} at the ${level} level`,
        place,
        isBeyondTlc(construct) ? "beyondTlc" : undefined,
      );
    },
    foreign,
  );
  uses.hasLiveness = hasLiveness;
  for (const formula of formulas) uses.visit(formula);
}
