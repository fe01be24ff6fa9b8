/** Why the contract may leave a host two freedoms that a fast one needs. No code runs. */
import type { State } from "../prover/states.ts";
import * as V from "../prover/values.ts";
import { Contracts, parametersOf, type Subject } from "./contracts.ts";
import { layoutsOf } from "./core-layout.ts";
import { type Execution, finish } from "./execution.ts";
import { HOST_CLEARS, HOST_WRITES } from "./host-contract.ts";
import { assumeConstants, assumeRepresents, demandNew, withNetwork } from "./hypotheses.ts";
import { Memory } from "./layout.ts";
import { and, call, implies, le, type Term, TRUE } from "./logic.ts";
import { assume, begin, demand, merge, run, unknown, unsupported } from "./machine.ts";
import { type SpecArguments, specArguments } from "./messages.ts";
import { actionOf } from "./source.ts";
import type { Spec } from "./spec.ts";
import { NULL, type Value } from "./values.ts";

/** Begins an execution in which no code runs. */
function beginLemma(subject: Subject): Contracts {
  begin({ commands: subject.spec.commands });
  run.place = "Code.tla";
  assumeConstants(subject.spec);
  return new Contracts(subject);
}

function fieldsOf(value: Value | undefined): Map<string, Value> {
  return value?.kind === "object" ? value.fields : unsupported("a field that the host writes");
}

/** Rule 2: whatever a host writes to the fields of HOST_WRITES, the server stands for the same state. */
export function executeHostWrites(subject: Subject, written = HOST_WRITES): Execution {
  const { spec, program } = subject;
  const contracts = beginLemma(subject);
  const state = spec.anyState("v");
  const layout = layoutsOf(program).server;
  // Nothing is assumed of `other` but its layout. So its fields stand for whatever a host writes.
  const [server, other] = [contracts.any(layout, "server"), contracts.any(layout, "other")];
  // The view must come first, because the loops below change `server` in place.
  const serverBefore = new Memory(program).view(layout, server, "server");
  assumeRepresents(spec, serverBefore, state);
  for (const path of written) {
    // A path is `field` or `field.inner`, such as `output.droppedReads`.
    const [name = "", inner] = path.split(".");
    const [to, from] = [server, other].map((each) =>
      inner === undefined ? fieldsOf(each) : fieldsOf(fieldsOf(each).get(name)),
    );
    to?.set(inner ?? name, from?.get(inner ?? name) ?? unsupported(`the field ${path}`));
  }
  // A host may only set these to null, or leave them as they are.
  for (const name of HOST_CLEARS) {
    const old = fieldsOf(server).get(name) ?? unsupported(`the field ${name}`);
    fieldsOf(server).set(name, merge(unknown("Bool"), NULL, old));
  }
  const serverAfter = new Memory(program).view(layout, server, "server");
  demandNew([
    ...spec.conjuncts("Represents", [serverAfter], state),
    ...spec.conjuncts("TellsHost", [serverBefore, serverAfter]),
  ]);
  return finish(TRUE);
}

const COMMITS = "AdvanceCommitIndex";
const COUNTS = "HandleAppendEntriesResponse";

/** Any arguments of an action. */
function argumentsOf({ program }: Subject, contracts: Contracts, action: string): SpecArguments {
  const node = program.functions.values().find((each) => actionOf(each) === action);
  const all = node === undefined ? [] : parametersOf(program, node);
  const parameters = all[0]?.type === "Server" ? all.slice(1) : [];
  const args = parameters.map(({ layout, name }) => contracts.any(layout, `${action}-${name}`));
  return specArguments(contracts, parameters, args);
}

/** The states after an action, each with its condition. */
function successors(spec: Spec, action: string, args: SpecArguments, state: State) {
  const now = withNetwork(state, args);
  const branches = spec.branches(action, args.values, now);
  return branches.map(({ guard, next }) => ({ guard, state: new Map([...now, ...next]) }));
}

function haveSame(spec: Spec, name: string, one: State, other: State): Term {
  return V.equal(spec.value(name, [], one), spec.value(name, [], other));
}

/**
 * Rule 6: what a host has executed stays committed when a crash takes back the last steps of its
 * server. See "Steps that a crash takes back" in Code.tla.
 */
export function executeLostSteps(subject: Subject): Execution[] {
  return [
    executeOtherActions(subject),
    ...[COUNTS, COMMITS].map((action) => executeAgain(subject, action)),
  ];
}

/**
 * No action but AdvanceCommitIndex commits an entry. While a server leads, only that action and
 * HandleAppendEntriesResponse change what it counts. So the other actions can be left out.
 */
function executeOtherActions(subject: Subject): Execution {
  const { spec } = subject;
  const contracts = beginLemma(subject);
  const now = spec.anyState("v");
  for (const action of spec.actions.filter((each) => each !== COMMITS)) {
    const args = argumentsOf(subject, contracts, action);
    for (const { guard, state } of successors(spec, action, args, now)) {
      demand(`${action} commits nothing`, implies(guard, haveSame(spec, "Committed", now, state)));
      if (action === COUNTS) continue;
      const leads = and(guard, spec.holds("Leads", [], now), spec.holds("Leads", [], state));
      demand(`${action} keeps Counts`, implies(leads, haveSame(spec, "Counts", now, state)));
    }
  }
  return finish(TRUE);
}

/** A leader that has only the durable part of its log can take this action too, with the same result. */
function executeAgain(subject: Subject, action: string): Execution {
  const { spec } = subject;
  const contracts = beginLemma(subject);
  // In `whole` the leader has all its log. In `cut` it has only the durable part, and the same
  // `Counts`.
  const whole = spec.anyState("v");
  const cut = new Map(spec.anyState("w"));
  for (const name of ["role", "currentTerm", "matchIndex", "commitIndex"]) {
    cut.set(name, whole.get(name) ?? unsupported(`a spec without ${name}`));
  }
  const args = argumentsOf(subject, contracts, action);
  const isEnabled = (state: State) => spec.isEnabled(action, args.values, withNetwork(state, args));
  assume(
    ...[whole, cut].map((state) => spec.holds("ServerFacts", [], state)),
    ...args.received.map(({ ofSpec }) => spec.holds("MessageFacts", [ofSpec], cut)),
    spec.holds("Leads", [], whole),
    spec.holds("LacksOnlyCommands", [spec.value("OwnLog", [], cut)], whole),
  );
  if (action === COMMITS) {
    const index = V.as("term", args.values[0] ?? call("no-index", "Int"));
    assume(le(index, V.as("term", spec.value("LastIndex", [], cut))));
    // z3 needs these as steps of their own.
    for (const name of ["LatestChange", "ConfigurationOf"]) {
      demand(`the same ${name}`, haveSame(spec, name, whole, cut));
      assume(haveSame(spec, name, whole, cut));
    }
  }
  assume(isEnabled(whole));
  demand(`${action} is enabled without the lost entries`, isEnabled(cut));
  for (const one of successors(spec, action, args, whole)) {
    for (const other of successors(spec, action, args, cut)) {
      const isSame = haveSame(spec, "Counts", one.state, other.state);
      demand(`${action} gives the same Counts`, implies(and(one.guard, other.guard), isSame));
    }
  }
  return finish(TRUE);
}
