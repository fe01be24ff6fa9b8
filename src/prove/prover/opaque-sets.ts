/**
 * A constant C is an opaque set if the spec has `ASSUME C # {}`, and no ASSUME says which set it is
 * in. It gets a sort of its own. That is sound: a sort of z3 may be any set but the empty one, and
 * the prover never compares terms of two sorts, so it does not assume that two such sets are disjoint.
 */
import { operands, type ScopedExpr, type Syntax } from "./syntax.ts";
import { type Sort, TRUE } from "./terms.ts";
import { type SetValue, setOfSort } from "./values.ts";

const found = new WeakMap<Syntax, ReadonlySet<string>>();
const sets = new Map<string, SetValue>();

/** The names of the opaque sets. Server and Command have their sorts already. */
export function listOpaqueSets(syntax: Syntax): ReadonlySet<string> {
  return found.getOrInsertComputed(syntax, () => {
    const conjuncts = syntax.tree.assumptions.flatMap((node) =>
      syntax.flattened("\\land", { node, names: new Map() }),
    );
    const isEmptySet = (expr: ScopedExpr) =>
      syntax.operator(expr) === "$SetEnumerate" && operands(expr).length === 0;
    const listSubjects = (operator: string, isRightSide = (_: ScopedExpr) => true) =>
      conjuncts.flatMap((each) => {
        const [left, right] = syntax.match(operator, each);
        return (left && right && isRightSide(right) && syntax.declared(left)?.name) || [];
      });

    const shaped = [...listSubjects("\\in"), ...listSubjects("\\subseteq")];
    const others = new Set([...shaped, "Server", "Command", "Nil", "NoOp"]);
    return new Set(listSubjects("/=", isEmptySet)).difference(others);
  });
}

/** The prefix keeps it apart from z3's own sorts, such as Int. */
export function nameSort(constant: string): Sort {
  return `Of_${constant}`;
}

/** Always the same object, because two functions must have the very same domain. */
export function findOpaqueSet(constant: string): SetValue {
  return sets.getOrInsertComputed(constant, () => setOfSort(nameSort(constant), () => TRUE));
}
