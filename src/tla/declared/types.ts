/** The types that the spec's type invariants give to variables and to the fields of messages. */

import type { Domains } from "../../trace/protocol/index.ts";
import type { Argument, Definition, Id, SpecTree } from "../compiler/tree.ts";
import { RefusedError, showLocation } from "../engine/errors.ts";
import { appliedIn, armsOf, operandsOf, textOf, variableIn } from "./syntax.ts";

/**
 * The values that a variable or a field may have. `natural` is a number from 0, and `positive` from
 * 1. `vote` is a server or nobody. `records` are values that no trace logs.
 */
export type Domain = keyof Domains | "records";

export interface VariableType {
  readonly domain: Domain;
  /** Whether it has such a value for each other server. */
  readonly isByPeer: boolean;
}

/** Whether a trace logs a variable of this type. */
export function isLogged({ domain }: VariableType): boolean {
  return domain !== "records";
}

/** A trace has one role and one log, and only numbers for each peer. The spec computes the rest. */
function fitsTrace(name: string | undefined, { domain, isByPeer }: VariableType): boolean {
  if (isByPeer) return domain === "natural" || domain === "positive";
  if (domain === "role") return name === "role";
  return domain !== "entries" || name === "log";
}

/** The type that an invariant gives to one expression. */
interface Claim {
  readonly subject: Argument;
  readonly domain: Domain;
}

const IS_LOG = "IsLog";

/**
 * The domain of a set, by the forms that our type invariants use: `Nat \ {0}` is "positive",
 * `Server \cup {Nil}` is "vote", and a list of strings is "role". Null for an unknown form.
 */
function domainOf(set: Argument | undefined, spec: SpecTree): Domain | null {
  if (operandsOf(set, "BOOLEAN") !== null) return "boolean";
  const [whole] = operandsOf(set, "SUBSET") ?? [];
  if (whole !== undefined) return domainOf(whole, spec) === "server" ? "servers" : null;
  const [base, removed] = operandsOf(set, "\\") ?? [];
  if (base !== undefined) {
    const domain = domainOf(base, spec);
    // The number is taken to be 0, and is not checked. Removing anything else keeps the domain.
    const [without] = operandsOf(removed, "$SetEnumerate") ?? [];
    return domain === "natural" && without?.kind === "number" ? "positive" : domain;
  }
  // Whatever is added to Server is taken to be {Nil}.
  const [some, more] = operandsOf(set, "\\union") ?? [];
  if (more !== undefined) return domainOf(some, spec) === "server" ? "vote" : null;
  if (operandsOf(set, "$SetEnumerate")?.every((each) => textOf(each, spec) !== null)) return "role";
  if (set?.kind !== "apply") return null;
  if (set.operator.kind === "declaration") {
    return spec.declarations.get(set.operator.id)?.name === "Server" ? "server" : null;
  }
  const operator = appliedIn(set, spec)?.name;
  if (operator === "Nat") return "natural";
  if (operator !== "..") return null;
  // Of `low..high`, only the lower end counts.
  const [first] = set.operands;
  return first?.kind === "number" && first.value > 0 ? "positive" : "natural";
}

/** What one conjunct claims; null where it claims no type. */
function claimOf(conjunct: Argument, spec: SpecTree): Claim | null {
  // The forms are `x \in S`, `x \subseteq Server` and `IsLog(x)`.
  const [member, set] = operandsOf(conjunct, "\\in") ?? [];
  const domain = domainOf(set, spec);
  if (member !== undefined && domain !== null) return { subject: member, domain };
  const [part, whole] = operandsOf(conjunct, "\\subseteq") ?? [];
  if (part !== undefined && domainOf(whole, spec) === "server") {
    return { subject: part, domain: "servers" };
  }
  const [log] = conjunct.kind === "apply" ? conjunct.operands : [];
  if (log === undefined || appliedIn(conjunct, spec)?.name !== IS_LOG) return null;
  return { subject: log, domain: "entries" };
}

/** The types of the variables, from what the type invariants say about one server's values. */
export function variableTypes(
  invariants: readonly Definition[],
  spec: SpecTree,
): ReadonlyMap<Id, VariableType> {
  const types = new Map<Id, VariableType>();
  // The subject is `x[s]`, or `x[s][p]` for a value by peer. The first claim about x wins.
  const note = (subject: Argument, domain: Domain): void => {
    const [value] = operandsOf(subject, "$FcnApply") ?? [];
    const [inner] = operandsOf(value, "$FcnApply") ?? [];
    const variable = variableIn(inner ?? value, spec);
    if (variable === null || types.has(variable)) return;
    const type = { domain, isByPeer: inner !== undefined };
    const name = spec.declarations.get(variable)?.name;
    types.set(variable, fitsTrace(name, type) ? type : { ...type, domain: "records" });
  };
  const visit = (formula: Argument): void => {
    const claim = claimOf(formula, spec);
    if (claim !== null) note(claim.subject, claim.domain);
    for (const each of operandsOf(formula, "$ConjList", "\\land") ?? []) visit(each);
    if (formula.kind !== "apply" || operandsOf(formula, "$BoundedForall") === null) return;
    // `\A r \in x[s] : ...` describes the elements of x[s], so x holds records.
    for (const { domain } of formula.bounds) if (domain !== null) note(domain, "records");
    for (const each of formula.operands) visit(each);
  };
  for (const { body } of invariants) visit(body);
  return types;
}

/**
 * For each variable that is reset when its server leaves a role, that role. It recognises
 * `x' = IF role'[s] = Leader THEN x ELSE ...` and `IF ... role'[s] # Leader THEN x' = ...`.
 */
export function rolesOfVariables(
  definitions: readonly Definition[],
  spec: SpecTree,
): ReadonlyMap<Id, string> {
  const roles = new Map<Id, string>();
  /** The role that a condition compares with `role'[s]`. */
  const comparedBy = (condition: Argument | undefined, operator: string): string | null => {
    const [left, right] = operandsOf(condition, operator) ?? [];
    const [next] = operandsOf(left, "$FcnApply") ?? [];
    if (operandsOf(next, "'") !== null) return textOf(right, spec);
    const conjuncts = operandsOf(condition, "$ConjList", "\\land") ?? [];
    return (
      conjuncts.map((each) => comparedBy(each, operator)).find((role) => role !== null) ?? null
    );
  };
  // `ended` is the role that an IF around the formula says the server lacks. Null outside such an
  // IF.
  const visit = (formula: Argument, ended: string | null): void => {
    const [left, right] = operandsOf(formula, "=") ?? [];
    const written = variableIn(operandsOf(left, "'")?.[0], spec);
    // `ended` covers the second form, and the condition of an IF on the right side the first.
    const role = ended ?? comparedBy(operandsOf(right, "$IfThenElse")?.[0], "=");
    if (written !== null && role !== null) roles.set(written, role);
    for (const each of operandsOf(formula, "$ConjList", "\\land") ?? []) visit(each, ended);
    const [condition, then] = operandsOf(formula, "$IfThenElse") ?? [];
    const end = comparedBy(condition, "/=");
    if (then !== undefined && end !== null) visit(then, end);
  };
  for (const { body } of definitions) visit(body, null);
  return roles;
}

/** The fields of a message, by their names. */
export type Fields = Readonly<Record<string, Domain>>;

/**
 * The forms of a message type. It has several if a boolean field decides which other fields exist.
 */
export function messageForms(
  type: string,
  invariant: Definition,
  spec: SpecTree,
): readonly Fields[] {
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  const formsOf = (formula: Argument): readonly Fields[] => {
    const claim = claimOf(formula, spec);
    if (claim !== null) {
      const field = fieldOf(claim.subject, spec);
      return [field === null ? {} : { [field]: claim.domain }];
    }
    // A type of message may have no fields of its own.
    const conjuncts = operandsOf(formula, "$ConjList", "\\land", "TRUE");
    if (conjuncts !== null) {
      // Each form so far is combined with each of the next conjunct. For one field, the later claim
      // wins.
      let forms: readonly Fields[] = [{}];
      for (const conjunct of conjuncts) {
        forms = forms.flatMap((form) => formsOf(conjunct).map((more) => ({ ...form, ...more })));
      }
      return forms;
    }
    const [condition, then, otherwise] = operandsOf(formula, "$IfThenElse") ?? [];
    if (condition !== undefined && then !== undefined && otherwise !== undefined) {
      const holds = isOfType(condition, type, spec);
      if (holds !== null) return formsOf(holds ? then : otherwise);
      // The condition is not about the type, so it is a boolean field. Each value gives its own
      // forms.
      const field = fieldOf(condition, spec) ?? "";
      return [
        ...formsOf(then).map((form) => ({ [field]: "true" as const, ...form })),
        ...formsOf(otherwise).map((form) => ({ [field]: "false" as const, ...form })),
      ];
    }
    // A CASE on the type of the message. Only the first arm for this type counts.
    const arm = armsOf(formula).find(([each]) => isOfType(each, type, spec));
    if (arm !== undefined) return formsOf(arm[1]);
    const definition = appliedIn(formula, spec);
    if (definition !== null) return formsOf(definition.body);
    throw new RefusedError(
      `${showLocation(formula.place)}: ${invariant.name} gives the fields of ${type} no types.`,
    );
  };
  return formsOf(invariant.body);
}

/** The name of the field, if the expression is one such as `m.term`. */
function fieldOf(expression: Argument, spec: SpecTree): string | null {
  return textOf(operandsOf(expression, "$RcdSelect")?.[1], spec);
}

/** Whether a condition holds for messages of the type; null where it is about anything else. */
function isOfType(condition: Argument, type: string, spec: SpecTree): boolean | null {
  const [subject, value] = operandsOf(condition, "=", "\\in") ?? [];
  if (subject === undefined || fieldOf(subject, spec) !== "type") return null;
  const types = operandsOf(value, "$SetEnumerate") ?? [value];
  return types.some((each) => textOf(each, spec) === type);
}
