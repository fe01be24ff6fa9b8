/** Plain words for the usual errors of evaluation. The engine reports them in TLC's words. */
import type { ErrorFacts, Reason, ValueKind } from "../../engine/errors.ts";

const USE_LEN = "Write Len(s) for the length of a sequence.";
const APPLY_IT = "A function has one value for each argument. Write f[x] to get one of them.";

/** The message to show, and what to write. The advice is null for an unusual error. */
export function explainedEvaluation(
  message: string,
  { reason, original }: ErrorFacts,
): { message: string; advice: string | null } {
  if (reason?.code !== "incompleteStep")
    return { message, advice: reason === undefined ? null : adviseOn(reason) };
  const [variable] = reason.variables;
  const added = original === undefined ? "" : message.slice(original.message.length);
  return {
    message: `${reason.action} does not give ${variable} a next value.${added}`,
    advice: `Say what ${variable}' is, or UNCHANGED ${variable}.`,
  };
}

function adviseOn(reason: Reason): string | null {
  switch (reason.code) {
    case "notBoolean":
      return reason.found === "set"
        ? "A condition must be TRUE or FALSE, and this is a set. Write x \\in S or S = T for a condition. Join sets with \\cup or \\cap."
        : 'A condition must be TRUE or FALSE. To compare numbers, write >= or <=; => means "implies".';
    case "outOfBounds":
      return reason.isZero
        ? "A sequence begins at index 1. An empty one has no last element, so test for <<>> first."
        : "A sequence s has only the indexes 1..Len(s). Test the index first.";
    case "notInteger":
      return adviseOnOperand(reason.operator, reason.found);
    case "noCardinality":
      return reason.found === "tuple" ? USE_LEN : null;
    case "notSequence":
      return reason.operator === "Len" && reason.found === "set"
        ? "Write Cardinality(S) for a set."
        : null;
    case "outOfDomain":
      return reason.isPair
        ? "f[a, b] has one argument, the pair <<a, b>>. For a function of functions, write f[a][b]."
        : null;
    case "incomparable":
      return reason.left === "function" ? APPLY_IT : "Compare only values of the same kind.";
    default:
      return null;
  }
}

/** An operator of the integers has got another value. */
function adviseOnOperand(operator: string, found: ValueKind): string | null {
  switch (found) {
    case "set":
      if (operator === "-")
        return "Write a \\ b for the difference of two sets, or Cardinality(S) for the number of elements.";
      if (operator === "+")
        return "Write a \\cup b for the union of two sets, or Cardinality(S) for the number of elements.";
      return "Write Cardinality(S) for the number of elements of a set.";
    case "boolean":
      return "A condition is not a number. Write (IF condition THEN 1 ELSE 0), with the parentheses: without them, ELSE takes all that follows.";
    case "tuple":
      return USE_LEN;
    case "function":
      return APPLY_IT;
    default:
      return null;
  }
}
