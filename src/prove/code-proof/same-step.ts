/** Compares one step of the code with the branches of the spec's action. */

import type { Branch } from "../prover/branches.ts";
import { locateNeeds } from "../prover/definedness.ts";
import type { State } from "../prover/states.ts";
import * as V from "../prover/values.ts";
import { demandNew, keyOf } from "./hypotheses.ts";
import { and, FALSE, implies, not, or, type Term, TRUE } from "./logic.ts";
import { demand } from "./machine.ts";
import { agree, field, type SpecArguments } from "./messages.ts";
import { type Conjunct, SELF, type Spec } from "./spec.ts";

/** The sent messages as a set. It is only enumerated: nothing asks whether it has a given message. */
export function messagesIn(sent: readonly V.Part[]): V.SetValue {
  return V.set(
    () => FALSE,
    () => sent,
  );
}

/** One call of a function, in values of TLA+. */
export interface CodeStep {
  readonly serverBefore: V.Value;
  readonly serverAfter: V.Value;
  readonly sent: readonly V.Part[];
  readonly returns: Term;
  readonly notEnabled: Term;
}

/** Demands that a step of the code is the step of the spec's action. */
export function compare(
  spec: Spec,
  action: string,
  args: SpecArguments,
  now: State,
  step: CodeStep,
): void {
  const { serverBefore, serverAfter, returns, notEnabled } = step;
  const branches = spec.branches(action, args.values, now);
  // Where the spec leaves a peer's nextIndex open, the code's choice is the witness.
  const witness = ({ chosen, parameters: [open, other] }: Branch) => {
    if (open === undefined) return TRUE;
    const [message] = args.received;
    const peer = message ? field(message.ofSpec, "from") : args.values[0];
    if (other || chosen.get("next") !== open || !peer)
      throw new Error(`${action} has a new choice.`);
    return V.equal(open, spec.value("NextIndexOf", [serverAfter, peer]));
  };
  // The paths that return, with each open choice of the spec made as the code has made it.
  const taken = and(returns, ...branches.map(witness));
  const isEnabled = or(...branches.map(({ guard }) => guard));
  demandValues(spec, args, branches);
  demand("it returns only if the spec's action is enabled", implies(taken, isEnabled));
  demand("it refuses only if the spec's action is disabled", implies(notEnabled, not(isEnabled)));
  demand(
    "CompleteNext has these arguments",
    implies(returns, spec.isInNext(action, args.values, now)),
  );
  demand("KeepsPeers", implies(returns, spec.holds("KeepsPeers", [serverBefore, serverAfter])));
  const sent = messagesIn(step.sent);
  // Branches that differ only in what a goal does not read share an obligation.
  const shared = new Map<string, { goal: Conjunct; guards: Term[] }>();
  for (const { guard, next: assigned } of branches) {
    const next = new Map([...now, ...assigned]);
    const network = V.as("set", next.get("messages") ?? V.NOTHING);
    // The network begins with the received message: see `withNetwork`. The rest is what is sent.
    const ofSpec = V.set(network.has, () => network.parts().slice(args.received.length));
    const isSame = (ofCode: V.Value, message: V.Value) =>
      and(agree(ofCode, message), spec.holds("SendsItsSnapshot", [serverBefore, ofCode, message]));
    const isSent = (message: V.Value) =>
      or(
        spec.holds("MaySkip", [serverBefore, message]),
        V.some(sent, (ofCode) => agree(ofCode, message)),
      );
    const goals: Conjunct[] = [
      ...withSnapshotKept(spec, step, now, next),
      [
        "it sends only what the spec sends",
        V.every(sent, (ofCode) =>
          V.some(ofSpec, (message) =>
            agree(ofCode, message) === FALSE ? FALSE : isSame(ofCode, message),
          ),
        ),
      ],
      ["it sends all that the spec sends", V.every(ofSpec, isSent)],
      ["the spec changes no other server", keepsOthers(now, next)],
    ];
    for (const goal of goals) {
      const key = `${goal[0]} ${keyOf(goal[1])}`;
      shared.set(key, { goal, guards: [...(shared.get(key)?.guards ?? []), guard] });
    }
  }
  for (const { goal, guards } of shared.values()) {
    demandNew([goal], guards.length === branches.length ? taken : and(taken, or(...guards)));
  }
}

/** The spec may read its log at any field of a message, if the field's declared type allows that. */
function demandValues(spec: Spec, { received }: SpecArguments, branches: readonly Branch[]): void {
  const needs = branches.flatMap((branch) => branch.needs);
  const types = and(...received.map(({ ofSpec }) => spec.holds("HasDeclaredTypes", [ofSpec])));
  demand("the spec's action has a value", implies(types, and(...needs)), () =>
    locateNeeds(needs).map(({ where, condition }) => ({
      name: `the spec's action has a value in ${where}`,
      goal: implies(types, condition),
    })),
  );
}

/** The conjuncts of Represents. One of them is too hard for z3 without two steps before it. */
function withSnapshotKept(
  spec: Spec,
  { serverBefore, serverAfter }: CodeStep,
  now: State,
  next: State,
) {
  const goals = spec.conjuncts("Represents", [serverAfter], next);
  if (next.get("log") === now.get("log")) return goals;
  const included = [now, next].map((state) => spec.value("EntriesIncluded", [], state));
  const first = [
    ...spec.conjuncts("KeepsIncluded", included),
    ...spec.conjuncts("KeepsPlaced", [serverBefore, serverAfter]),
  ];
  const given = and(...first.map(([, formula]) => formula));
  const helped = ([name, formula]: Conjunct): Conjunct => [
    name,
    name === "SnapshotHasMembers" ? implies(given, formula) : formula,
  ];
  return [...first, ...goals.map(helped)];
}

/**
 * That the step changes each variable only at SELF. The other servers of the code do not run, so
 * they must still represent their part of the state.
 */
function keepsOthers(now: State, next: State): Term {
  return and(
    ...[...now].map(([name, old]) => {
      const later = next.get(name) ?? old;
      if (old.kind !== "function" || later === old) return TRUE;
      const isKept = (other: V.Value) =>
        V.equal(V.as("function", later).at(V.as("term", other)), old.at(V.as("term", other)));
      return V.every(V.SERVER, (other) => or(V.equal(other, SELF), isKept(other)));
    }),
  );
}
