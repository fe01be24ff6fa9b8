/** Whether TLC's order of two values is certain. Only then is it known which one CHOOSE takes. */
import { equal, isSameDomain } from "./compare.ts";
import { FunctionValue, ModelValue, SetValue, type Value } from "./values.ts";

/**
 * Whether TLC certainly orders two different values as `compare` does. TLC orders strings and field
 * names by when it first saw them. That is known only for model values that end in a digit, such as
 * `s1`: TLC first sees them in the configuration, because it has no such name of its own.
 */
export function isOrderCertain(a: Value, b: Value): boolean {
  // False is the safe answer in doubt: `choose` then tests both, and throws for two witnesses.
  if (typeof a !== "object") return typeof a === typeof b && typeof a !== "string";
  if (a instanceof ModelValue)
    return b instanceof ModelValue && [a, b].every(({ name }) => /\d$/.test(name));
  if (a instanceof SetValue) {
    if (!(b instanceof SetValue)) return false;
    const [these, those] = [a.list(), b.list()];
    // The smaller set comes first, whatever the elements are.
    if (these.length !== those.length) return true;
    // The first difference decides, so TLC must have the elements of each set in our order.
    return (
      isSortedAsInTlc(these) &&
      isSortedAsInTlc(those) &&
      (certaintyAtDifferences(these, those)[0] ?? false)
    );
  }
  if (!(a instanceof FunctionValue && b instanceof FunctionValue)) return false;
  // `compare` orders different domains by their keys or kinds, which need not be TLC's order.
  if (!isSameDomain(a.domain, b.domain)) return false;
  // The first difference decides. Only in a sequence is it known which of several TLC meets first.
  if (a.domain.kind === "tuple") {
    let i = 0;
    while (i < a.domain.size - 1 && equal(a.values[i] as Value, b.values[i] as Value)) i++;
    return isOrderCertain(a.values[i] as Value, b.values[i] as Value);
  }
  const certainties = certaintyAtDifferences(a.list(), b.list());
  return certainties.length === 1 && certainties[0] === true;
}

/** For each position at which two lists differ, whether the order there is certain. */
function certaintyAtDifferences(
  these: readonly Value[],
  those: readonly Value[],
): readonly boolean[] {
  const areCertain: boolean[] = [];
  for (let i = 0; i < these.length; i++) {
    const one = these[i] as Value;
    const other = those[i] as Value;
    if (!equal(one, other)) areCertain.push(isOrderCertain(one, other));
  }
  return areCertain;
}

function isSortedAsInTlc(list: readonly Value[]): boolean {
  return list.slice(1).every((one, i) => isOrderCertain(list[i] as Value, one));
}
