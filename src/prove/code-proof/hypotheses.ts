/** What the proofs of actions and of steps assume of a server, its messages and its reads. */
import type { State } from "../prover/states.ts";
import { canonical, conjuncts, string } from "../prover/terms.ts";
import * as V from "../prover/values.ts";
import { and, eq, implies, type Term, TRUE } from "./logic.ts";
import { assume, cases, demand, run } from "./machine.ts";
import { field, type SpecArguments } from "./messages.ts";
import { type Conjunct, SELF, type Spec } from "./spec.ts";
import { generationOf } from "./special-layouts.ts";
import type { Value } from "./values.ts";

/** Assumes that a server of the code stands for SELF in a reachable state of the spec. */
export function assumeRepresents(spec: Spec, server: V.Value, state: State): void {
  const all = [
    ...["Represents", "AlsoRepresents"].flatMap((name) => spec.conjuncts(name, [server], state)),
    ...["ServerFacts", "ConfigurationIsWellFormed"].flatMap((name) =>
      spec.conjuncts(name, [], state),
    ),
  ];
  assume(...all.flatMap(([, formula]) => conjuncts(formula)));
}

/** Assumes what holds of SELF before any step. */
export function assumeConstants(spec: Spec): void {
  assume(V.SERVER.has(SELF), ...spec.assumptions);
}

/**
 * Demands formulas, without their conjuncts that are assumed word for word. Such a conjunct is
 * proved already, and z3 would only spend time on it.
 */
export function demandNew(goals: readonly Conjunct[], when: Term = TRUE): void {
  const known = new Set(run.given.map(keyOf));
  const isKnown = (formula: Term) =>
    known.has(keyOf(formula)) || known.has(keyOf(implies(run.paths, formula)));
  for (const [name, formula] of goals) {
    demand(name, implies(when, and(...conjuncts(formula).filter((each) => !isKnown(each)))));
  }
}

const keys = new WeakMap<Term, string>();

/** Formulas that differ only in the names of bound variables have the same key. */
export function keyOf(formula: Term): string {
  const key = keys.getOrInsertComputed(formula, () => canonical(formula));
  return key;
}

/** What must hold of a message that a handler gets. */
export function isDelivered(spec: Spec, { received }: SpecArguments, state: State): Term[] {
  return received
    .flatMap(({ ofCode, ofSpec }) => [
      spec.holds("MessageFacts", [ofSpec], state),
      spec.holds("CarriesMembers", [ofCode, ofSpec]),
      ...listTypesOfNewFields(spec, ofSpec),
    ])
    .flatMap(conjuncts);
}

/** The declared types of a message that an edit has given a field. Our own fields need fewer facts. */
function listTypesOfNewFields(spec: Spec, message: V.Value): Term[] {
  return spec.typesWithNewFields.map((type) =>
    implies(
      V.equal(field(message, "type"), string(type)),
      spec.holds("HasDeclaredTypes", [message]),
    ),
  );
}

/** That each message is for SELF, and that each read is of the server's present state. */
export function areOwn(
  { received }: Pick<SpecArguments, "received">,
  args: readonly Value[],
  serverName: string,
): Term {
  const generations = args
    .flatMap((each) => cases(each))
    .map(([where, each]) => {
      // Only a read has a key, and its first part is the generation: see `waiting` in
      // special-layouts.ts.
      const [generation, ...numbers] = (each.kind === "object" && each.key) || [];
      return generation ? implies(where, eq(generation, generationOf(serverName, numbers))) : TRUE;
    });
  return and(...received.map(({ ofSpec }) => V.equal(field(ofSpec, "to"), SELF)), ...generations);
}

/** A state whose network has only the message that is received. */
export function withNetwork(state: State, { received }: SpecArguments): State {
  return new Map(state).set("messages", V.enumerated(received.map(({ ofSpec }) => ofSpec)));
}
