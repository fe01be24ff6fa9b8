/** The known faults by which TLC passes a model that violates a property, and where they may apply. */
import { type Argument, parts } from "../../compiler/tree.ts";
import { showLocation } from "../../engine/errors.ts";
import type { TlcBuild } from "../../setup/tlc-build.ts";
import { type Doubt, nameTlcBug } from "./doubts.ts";
import type { ModelFormulas } from "./model-formulas.ts";

/** Tests of expressions. Each takes names of operators, separated by blanks. */
interface Tests {
  readonly formulas: ModelFormulas;
  is(each: Argument, names: string): boolean;
  /** Whether the expression uses one of them. Without an expression, whether the model does. */
  uses(names: string, each?: Argument): boolean;
}

interface TlcFault {
  /** Its number in the tracker of tlaplus/tlaplus. */
  readonly issue: number;
  /** A version that is named after this day, or a later one, has the fix. Null if we know none. */
  readonly fixedIn: string | null;
  /** Completes "This TLC can …". */
  readonly effect: string;
  mayApply(each: Argument, tests: Tests): boolean;
}

/** TLC evaluates these lazily, and keeps a list of the EXCEPTs on them. */
const LAZY_FUNCTIONS = "$FcnConstructor $NonRecursiveFcnSpec $RecursiveFcnSpec";
const SEQUENCE_OPERATORS = "Seq Head Tail Append \\o SubSeq SelectSeq SortSeq $CartesianProd";

const FAULTS: readonly TlcFault[] = [
  {
    issue: 725,
    fixedIn: "2026.04.29",
    effect: "get ENABLED or fairness wrong in an INSTANCE, with SelectSeq, SortSeq or BagOfAll",
    mayApply: (each, { is, uses }) =>
      is(each, "ENABLED $WF $SF") && uses("INSTANCE") && uses("SelectSeq SortSeq BagOfAll", each),
  },
  {
    issue: 742,
    fixedIn: "2026.02.23",
    effect: "skip a temporal formula that has billions of cases",
    // TLC negates a property, and then multiplies out each conjunction of disjunctions.
    mayApply: (each, { is, formulas }) => {
      const isTemporal = (part: Argument, quantifier: string) =>
        is(part, quantifier) && formulas.mayBeTemporal(part);
      const negated = is(each, "=> \\lnot") ? formulas.reach(parts(each).slice(0, 1)) : [];
      return (
        isTemporal(each, "$BoundedExists") ||
        negated.some((part) => isTemporal(part, "$BoundedForall"))
      );
    },
  },
  {
    issue: 1145,
    fixedIn: "2026.02.23",
    effect: "lose an EXCEPT on a function that is used as a sequence",
    mayApply: (each, { is, uses }) =>
      is(each, "$Except") && uses(LAZY_FUNCTIONS) && uses(SEQUENCE_OPERATORS),
  },
  {
    issue: 1302,
    fixedIn: "2026.02.23",
    effect: "damage an EXCEPT that two functions share",
    mayApply: (each, { is, uses }) => is(each, "$Except") && uses(LAZY_FUNCTIONS),
  },
  {
    issue: 1407,
    fixedIn: null,
    effect: "compare two sets of functions wrongly, if a domain or a range is empty",
    // An operand that is a parameter or a variable may hold such a set too. That is not followed.
    mayApply: (each, { is, uses }) =>
      is(each, "= /= \\in \\notin \\subseteq") &&
      uses("$SetOfFcns") &&
      parts(each).every((part) => uses("$SetOfFcns", part)),
  },
];

/** The faults that a build may have. A version such as 2.19 does not show its fixes, so it has all. */
export function listFaults({ version }: TlcBuild): readonly TlcFault[] {
  const day = version !== null && /^\d{4}\./.test(version) ? version : "";
  return FAULTS.filter(({ fixedIn }) => fixedIn === null || day < fixedIn);
}

/** A doubt for each fault of the build that may apply to one of these expressions of the model. */
export function listDoubts(
  build: TlcBuild,
  formulas: ModelFormulas,
  expressions: readonly Argument[],
): readonly Doubt[] {
  const name = (each: Argument) =>
    each.kind === "instantiated" ? "INSTANCE" : formulas.nameOperator(each);
  const collectNames = (roots: readonly Argument[]) => new Set(formulas.reach(roots).map(name));
  const inModel = collectNames(formulas.listRoots());
  const tests: Tests = {
    formulas,
    is: (each, names) => names.split(" ").includes(name(each)),
    uses: (names, each) => {
      const used = each === undefined ? inModel : collectNames([each]);
      return names.split(" ").some((wanted) => used.has(wanted));
    },
  };
  return listFaults(build).flatMap(({ issue, effect, mayApply }) => {
    const found = expressions.find((each) => mayApply(each, tests));
    if (found === undefined) return [];
    const text = `This TLC can ${effect} (tlaplus/tlaplus#${issue}). That may apply at ${showLocation(found.place)}.`;
    return { name: nameTlcBug(issue), text };
  });
}
