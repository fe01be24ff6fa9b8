/**
 * Typing rules for operators: the type of the result, and simpler code for operands of known types.
 */
import type { Code } from "./code.ts";
import { askMembership, askSize, variableInBothStates } from "./paths.ts";
import { isAllServers } from "./shapes.ts";
import { join, kindOf, partOf, primitiveOf, type Type } from "./types.ts";

/**
 * What is known of a result, from the first two operands or from all. Null if nothing is. A `js` in
 * it replaces the call of the runtime.
 */
type Rule = (a: Code, b: Code, all: readonly Code[]) => Partial<Code> | null;

const set = (of: Type): Partial<Code> => ({ type: { kind: "set", of } });
const sequence = (of: Type): Partial<Code> => ({ type: { kind: "sequence", of } });
const elements = ({ type }: Code): Type => partOf("set", type);
const isSequence = ({ type }: Code): boolean => kindOf(type) === "sequence";

function comparison(sign: string): Rule {
  return (a, b) => (areNumbers(a, b) ? { js: `(${a.js} ${sign} ${b.js})` } : null);
}

/** By the name of a built-in operator, or of the runtime's function for a standard one. */
const RULES: Readonly<Record<string, Rule>> = {
  "=": (a, b) => ({ js: equality(a, b) }),
  "/=": (a, b) => ({ js: `!${equality(a, b)}` }),
  less: comparison("<"),
  lessOrEqual: comparison("<="),
  greater: comparison(">"),
  greaterOrEqual: comparison(">="),
  // Sets.
  DOMAIN: ({ path }) => (path === undefined ? null : { domainOf: path }),
  Cardinality: (a) => {
    const js = askSize(a);
    return js === null ? null : { js };
  },
  BOOLEAN: () => set("boolean"),
  STRING: () => set("string"),
  Nat: () => set("number"),
  Int: () => set("number"),
  interval: () => set("number"),
  $SetEnumerate: (_a, _b, all) => set(join(...all.map(({ type }) => type))),
  "\\union": (a, b) => set(join(elements(a), elements(b))),
  "\\intersect": (a, b) => set(join(elements(a), elements(b))),
  "\\": (a) => set(elements(a)),
  SUBSET: (a) => set({ kind: "set", of: elements(a) }),
  $SetOfFcns: (a, b) => set({ kind: isAllServers(a) ? "byServer" : "function", of: elements(b) }),
  sequencesOf: (a) => set({ kind: "sequence", of: elements(a) }),
  // Sequences. A string is a sequence too, so each rule checks the type first.
  $Tuple: (_a, _b, all) => sequence(join(...all.map(({ type }) => type))),
  Len: (a) => (isSequence(a) ? { js: `${a.js}.domain.size`, isAtomic: a.isAtomic } : null),
  SubSeq: (a) => (isSequence(a) ? { type: a.type } : null),
  Append: (a, b) => (isSequence(a) ? sequence(join(partOf("sequence", a.type), b.type)) : null),
  concat: (a, b) =>
    isSequence(a) ? sequence(join(partOf("sequence", a.type), partOf("sequence", b.type))) : null,
};

/** The application of an operator: `general`, improved by what is known of the operands. */
export function withTypes(name: string, operands: readonly Code[], general: Code): Code {
  // A rule reads only the operands that its operator has. The defaults are for the type checker.
  const [a = general, b = general] = operands;
  return { ...general, ...(Object.hasOwn(RULES, name) ? RULES[name]?.(a, b, operands) : null) };
}

/** Whether all these are sure to be integers. */
export function areNumbers(...values: readonly Code[]): boolean {
  return values.every(({ type }) => primitiveOf(type) === "number");
}

/** a = b. It compares directly where the types allow that, and otherwise calls the runtime. */
export function equality(a: Code, b: Code): string {
  if (a.position !== undefined && b.position !== undefined)
    return `(${a.position} === ${b.position})`;
  const primitive = primitiveOf(a.type);
  if (primitive !== null && primitive === primitiveOf(b.type)) return `(${a.js} === ${b.js})`;
  // These are the texts that operators.ts gives as `empty`.
  if (b.js === "R.EMPTY_TUPLE" && isSequence(a)) return `(${a.js}.domain.size === 0)`;
  if (b.js === "R.EMPTY_SET" && kindOf(a.type) === "set") return `(${a.js}.size === 0)`;
  const general = `R.equal(${a.js}, ${b.js})`;
  const variable = variableInBothStates(a, b);
  if (variable !== null) return `(T.isSame(${variable}) || ${general})`;
  // A step keeps the same object for a value that it does not change.
  const mayBeSame = a.isAtomic && b.isAtomic && kindOf(a.type) === kindOf(b.type);
  // For a set, the runtime must first check that it can be enumerated.
  return mayBeSame && !["unknown", "set"].includes(kindOf(a.type))
    ? `(${a.js} === ${b.js} || ${general})`
    : general;
}

/** x \in set. */
export function membership(element: Code, set: Code): string {
  const asked = askMembership(element, set);
  if (asked !== null) return asked;
  if (set.js === "R.Nat" && areNumbers(element)) return `(${element.js} >= 0)`;
  return kindOf(set.type) === "set"
    ? `${set.js}.has(${element.js})`
    : `R.isIn(${element.js}, ${set.js})`;
}
