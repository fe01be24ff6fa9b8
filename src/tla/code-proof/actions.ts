/** The obligations of a function that takes one action: its execution beside the spec's action. */
import type { ts } from "ts-morph";
import type { Branch } from "../prover/branches.ts";
import type { State } from "../prover/states.ts";
import { canonical, conjuncts } from "../prover/terms.ts";
import * as V from "../prover/values.ts";
import { HOST_FIELDS } from "./commands.ts";
import {
  type Call,
  Contracts,
  demandFit,
  layoutOf,
  type Parameter,
  parametersOf,
  type Subject,
} from "./contracts.ts";
import { CONFIGURATION, generationOf, SERVER } from "./core-layout.ts";
import { scopeAround } from "./functions.ts";
import { Memory } from "./layout.ts";
import { and, eq, FALSE, implies, named, not, or, type Term, TRUE } from "./logic.ts";
import {
  assume,
  attempt,
  begin,
  cases,
  demand,
  invoke,
  type Mark,
  markOf,
  type Obligation,
  run,
} from "./machine.ts";
import { agree, field, type SpecArguments, sentBy, specArguments, without } from "./messages.ts";
import { demandReported, watchReports } from "./reports.ts";
import { placeOf } from "./source.ts";
import { type Conjunct, SELF, type Spec } from "./spec.ts";
import { loops } from "./statements.ts";
import { type BagRef, UNDEFINED, type Value } from "./values.ts";

/** What one execution of a function leaves to prove. */
export interface Execution {
  readonly obligations: readonly Obligation[];
  /** That the function never returns. If this can be proved, the hypotheses exclude too much. */
  readonly neverReturns: Obligation;
  /** The functions whose bodies have run. */
  readonly called: ReadonlySet<ts.Node>;
  readonly trail: readonly Mark[];
}

/** The end of the execution that is under way. */
export function finish(returns: Term): Execution {
  const { obligations, given, called, place, trail } = run;
  const neverReturns = {
    name: "never returns",
    place,
    isRefusal: false,
    given,
    goal: not(returns),
  };
  return { obligations, neverReturns, called, trail };
}

/** Begins an execution in which the functions that are called run by their bodies. */
export function beginPlain(subject: Subject, top: ts.Node): Contracts {
  const contracts = new Contracts(subject);
  let isInside = false;
  begin({
    commands: subject.spec.commands,
    call(node, args, self, inline) {
      if (node !== top || isInside) return contracts.callPlain({ node, args, self }, inline);
      isInside = true;
      return inline();
    },
  });
  loops.begin = contracts.beginPlainLoop;
  run.place = placeOf(top);
  return contracts;
}

/** Runs a function at the top of a file. */
export function runTop({ node, args }: Call): Value {
  const name = node.name?.getText() ?? "";
  const result = attempt(() => invoke(scopeAround(node).find(name).value, args, UNDEFINED));
  run.place = placeOf(node);
  return result;
}

/** Assumes that a server of the code stands for SELF in a reachable state of the spec. */
export function assumeRepresents(spec: Spec, c: V.Value, state: State): void {
  const all = [
    ...["Represents", "AlsoRepresents"].flatMap((name) => spec.conjuncts(name, [c], state)),
    ...["ServerFacts", "ConfigurationIsWellFormed"].flatMap((name) =>
      spec.conjuncts(name, [], state),
    ),
  ];
  assume(...all.flatMap(([, f]) => conjuncts(f)));
}

/** Assumes what holds of SELF before any step. */
export function assumeConstants(spec: Spec): void {
  assume(V.SERVER.has(SELF), ...spec.assumptions);
}

/** Demands formulas, without their conjuncts that are assumed word for word. */
export function demandNew(goals: readonly Conjunct[], when: Term = TRUE): void {
  const known = new Set(run.given.map(keyOf));
  const isKnown = (f: Term) => known.has(keyOf(f)) || known.has(keyOf(implies(run.pc, f)));
  for (const [name, f] of goals) {
    demand(name, implies(when, and(...conjuncts(f).filter((each) => !isKnown(each)))));
  }
}

const keys = new WeakMap<Term, string>();

function keyOf(f: Term): string {
  const key = keys.get(f) ?? canonical(f);
  keys.set(f, key);
  return key;
}

/** What must hold of a message that a handler gets. */
export function isDelivered(spec: Spec, { received }: SpecArguments, state: State): Term[] {
  return received
    .flatMap(({ ofCode, ofSpec }) => [
      spec.holds("MessageFacts", [ofSpec], state),
      spec.holds("CarriesMembers", [ofCode, ofSpec]),
    ])
    .flatMap(conjuncts);
}

/** That each message is for SELF, and that each read is of the server's present state. */
export function areOwn(
  { received }: SpecArguments,
  args: readonly Value[],
  serverName: string,
): Term {
  const generations = args
    .flatMap((each) => cases(each))
    .map(([where, each]) => {
      const generation = each.kind === "object" ? each.key?.[0] : undefined;
      return generation ? implies(where, eq(generation, generationOf(serverName))) : TRUE;
    });
  return and(...received.map(({ ofSpec }) => V.equal(field(ofSpec, "to"), SELF)), ...generations);
}

/** A state whose network has only the message that is received. */
export function withNetwork(state: State, { received }: SpecArguments): State {
  return new Map(state).set("messages", V.enumerated(received.map(({ ofSpec }) => ofSpec)));
}

/** A function has run on any arguments. */
export interface Outcome {
  readonly call: Call;
  readonly parameters: readonly Parameter[];
  readonly result: Value;
  /** The server that it has changed or made. */
  readonly server: Value;
  readonly outbox: BagRef | undefined;
  readonly returns: Term;
  readonly notEnabled: Term;
}

function outboxesOf(server: Value): (readonly [Term, Value])[] {
  const part = ([guard, value]: readonly [Term, Value], name: string) =>
    cases((value.kind === "object" && value.fields.get(name)) || UNDEFINED, guard);
  return cases(server)
    .flatMap((each) => part(each, "output"))
    .flatMap((each) => part(each, "messages"));
}

/** Runs a function on any arguments. `before` may assume things of them. */
export function outcomeOf(
  contracts: Contracts,
  node: ts.FunctionDeclaration,
  before: (call: Call, parameters: readonly Parameter[]) => void = () => {},
): Outcome {
  const parameters = parametersOf(node);
  const args = parameters.map(({ layout, name, type }) =>
    contracts.any(layout, type === "Server" ? "server" : `the-${name}`),
  );
  const call = { node, args };
  before(call, parameters);
  const given = parameters[0]?.type === "Server" ? args[0] : undefined;
  const first = given && outboxesOf(given)[0]?.[1];
  const result = runTop(call);
  const outbox = first?.kind === "bag" ? first : undefined;
  const { pc: returns, notEnabled } = run;
  run.trail.push(markOf("returns", args, { result }), markOf("refuses", args, { pc: notEnabled }));
  return { call, parameters, result, server: given ?? result, outbox, returns, notEnabled };
}

/** The actions of functions that take no action of the spec. */
export const INIT = "Init";
export const NO_ACTION = "Stuttering";

/** Executes a function with `@action`, and compares it with the spec. */
export function executeAction(
  subject: Subject,
  node: ts.FunctionDeclaration,
  action: string,
): Execution {
  const { spec, program } = subject;
  const contracts = beginPlain(subject, node);
  const reports = watchReports();
  const state = spec.anyState("v");
  contracts.state = state;
  assumeConstants(spec);
  // A restart has a server before it too: the one that has crashed.
  const old = contracts.any(SERVER, "server");
  const c = new Memory(program).view(SERVER, old, "server");
  if (action === INIT) {
    const network = new Map(state).set("messages", V.enumerated([]));
    assume(...conjuncts(spec.holds("CompleteInit", [], network)));
  } else assumeRepresents(spec, c, state);
  let specArgs: SpecArguments = { values: [], received: [], reads: [] };
  const outcome = outcomeOf(contracts, node, (call, parameters) => {
    if (parameters[0]?.type === "Server")
      specArgs = specArguments(contracts, parameters, call.args);
    assume(areOwn(specArgs, call.args, "server"), ...isDelivered(spec, specArgs, state));
    assume(...specArgs.reads.map((read) => spec.holds("ReadFacts", [read], state)));
    contracts.assume(call, "requires");
  });
  const { call, result, server, outbox, returns, notEnabled } = outcome;
  // Operators of the spec in `@ensures` would read the state before the step.
  contracts.state = undefined;
  contracts.demandEnsured(call, result, old);

  run.pc = TRUE;
  const ends = named(or(returns, notEnabled));
  const after = new Memory(program);
  const d = after.view(SERVER, server, "server", outbox ? ends : returns);
  const sent = sentBy(outbox, after, ends);
  const takesOutput = action === NO_ACTION && node.type?.getText() === "Output";
  if (takesOutput) after.view(layoutOf("Output", node), result, "result", returns);
  for (const [where, bag] of outbox && !takesOutput ? outboxesOf(server) : []) {
    if (bag !== outbox) after.misfit(and(ends, where), "the messages of the output are replaced");
  }
  if (takesOutput && outboxesOf(server).some(([, bag]) => bag === outbox)) {
    after.misfit(returns, "the messages stay in the output");
  }
  demandFit(after);
  demand("it returns or throws ActionNotEnabled", ends);
  for (const read of specArgs.reads) {
    // This is a part of being enabled. As a step of its own, it spares the others all counting.
    const isConfirmed = implies(returns, spec.holds("IsConfirmedRead", [read], state));
    demand("it returns only if the read is confirmed", isConfirmed);
    assume(isConfirmed);
  }
  const tells = outbox && !takesOutput ? spec.conjuncts("TellsHost", [c, d]) : [];
  const answers: Conjunct[] =
    outbox && !takesOutput ? [["AnswersNoRead", spec.holds("AnswersNoRead", [c, d])]] : [];
  const sendsNothing = V.every(
    V.set(
      () => FALSE,
      () => sent,
    ),
    () => FALSE,
  );
  const isStill = [
    ...spec.conjuncts("Represents", [d], state),
    ["it sends nothing", sendsNothing] as const,
  ];
  if (outbox === undefined)
    demand("OutputIsEmpty", implies(returns, spec.holds("OutputIsEmpty", [d])));
  if (action === INIT || action === NO_ACTION || outbox === undefined) {
    demand("never throws ActionNotEnabled", not(notEnabled));
  } else if (notEnabled !== FALSE) {
    const still = [...isStill, ...answers].map(
      ([name, f]) => [`${name}, if it refuses`, f] as const,
    );
    demandNew(still, notEnabled);
  }
  demandNew(tells, ends);
  demandReported(spec, reports, {
    action: action === INIT || action === NO_ACTION ? undefined : action,
    message: specArgs.received.length > 0 ? call.args[1] : undefined,
    ...{ outcome, c: outbox && c, d },
  });
  if (specArgs.reads.length === 0) demandNew(answers, returns);
  for (const read of specArgs.reads) {
    demand("AnswersTheRead", implies(returns, spec.holds("AnswersTheRead", [c, d, read])));
  }
  if (action === INIT || action === NO_ACTION) demandNew(isStill, returns);
  else
    compare(spec, action, specArgs, withNetwork(state, specArgs), {
      c,
      d,
      sent,
      returns,
      notEnabled,
    });
  return finish(returns);
}

interface Step {
  /** The server before and after. */
  readonly c: V.Value;
  readonly d: V.Value;
  readonly sent: readonly V.Part[];
  readonly returns: Term;
  readonly notEnabled: Term;
}

/** Demands that a step of the code is the step of the spec's action. */
function compare(spec: Spec, action: string, args: SpecArguments, now: State, step: Step): void {
  const { c, d, returns, notEnabled } = step;
  const branches = spec.branches(action, args.values, now);
  // Where the spec leaves a peer's nextIndex open, the code's choice is the witness.
  const witness = ({ chosen, parameters: [open, other] }: Branch) => {
    if (open === undefined) return TRUE;
    const [message] = args.received;
    const peer = message ? field(message.ofSpec, "from") : args.values[0];
    if (other || chosen.get("next") !== open || !peer)
      throw new Error(`${action} has a new choice.`);
    return V.equal(open, spec.value("NextIndexOf", [d, peer]));
  };
  const taken = and(returns, ...branches.map(witness));
  const isEnabled = or(...branches.map(({ guard }) => guard));
  demand("the spec's action has a value", and(...branches.flatMap(({ needs }) => needs)));
  demand("it returns only if the spec's action is enabled", implies(taken, isEnabled));
  demand("it refuses only if the spec's action is disabled", implies(notEnabled, not(isEnabled)));
  demand(
    "CompleteNext has these arguments",
    implies(returns, spec.isInNext(action, args.values, now)),
  );
  demand("KeepsPeers", implies(returns, spec.holds("KeepsPeers", [c, d])));
  const sent = V.set(
    () => FALSE,
    () => step.sent,
  );
  // Branches that differ only in what a goal does not read share an obligation.
  const shared = new Map<string, { goal: Conjunct; guards: Term[] }>();
  for (const { guard, next: assigned } of branches) {
    const next = new Map([...now, ...assigned]);
    const network = V.as("set", next.get("messages") ?? V.NOTHING);
    const ofSpec = V.set(network.has, () => network.parts().slice(args.received.length));
    const isSame = (x: V.Value, m: V.Value) =>
      and(agree(x, m), spec.holds("SendsItsSnapshot", [c, x, m]));
    const isSent = (m: V.Value) =>
      or(
        spec.holds("MaySkip", [c, m]),
        V.some(sent, (x) => agree(x, m)),
      );
    const goals: Conjunct[] = [
      ...withSnapshotKept(spec, step, now, next),
      [
        "it sends only what the spec sends",
        V.every(sent, (x) => V.some(ofSpec, (m) => (agree(x, m) === FALSE ? FALSE : isSame(x, m)))),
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

/** The conjuncts of Represents. One of them is too hard for z3 without two steps before it. */
function withSnapshotKept(spec: Spec, { c, d }: Step, now: State, next: State) {
  const goals = spec.conjuncts("Represents", [d], next);
  if (next.get("log") === now.get("log")) return goals;
  const included = [now, next].map((state) => spec.value("EntriesIncluded", [], state));
  const first = [
    ...spec.conjuncts("KeepsIncluded", included),
    ...spec.conjuncts("KeepsPlaced", [c, d]),
  ];
  const given = and(...first.map(([, f]) => f));
  const helped = ([name, f]: Conjunct): Conjunct => [
    name,
    name === "SnapshotHasMembers" ? implies(given, f) : f,
  ];
  return [...first, ...goals.map(helped)];
}

function keepsOthers(now: State, next: State): Term {
  return and(
    ...[...now].map(([name, old]) => {
      const later = next.get(name) ?? old;
      if (old.kind !== "function" || later === old) return TRUE;
      const isKept = (p: V.Value) =>
        V.equal(V.as("function", later).at(V.as("term", p)), old.at(V.as("term", p)));
      return V.every(V.SERVER, (p) => or(V.equal(p, SELF), isKept(p)));
    }),
  );
}

/** Executes a function that changes nothing, and has `@ensures`. */
export function executeSummarized(subject: Subject, node: ts.FunctionDeclaration): Execution {
  const contracts = beginPlain(subject, node);
  const { call, result, returns, notEnabled } = outcomeOf(contracts, node, (each) =>
    contracts.assume(each, "requires"),
  );
  contracts.demandEnsured(call, result);
  run.pc = TRUE;
  demand("never throws ActionNotEnabled", not(notEnabled));
  return finish(returns);
}

/** What Code.tla claims of every server that represents one of the spec. No code runs. */
export function executeLemmas(subject: Subject): Execution {
  const { spec, program } = subject;
  begin();
  run.place = "Code.tla";
  const state = spec.anyState("v");
  const contracts = new Contracts(subject);
  const record = new Memory(program).view(
    CONFIGURATION,
    contracts.any(CONFIGURATION, "any"),
    "any",
  );
  const sets = without(record, HOST_FIELDS);
  demand(
    "IsWellFormed defines Configurations",
    eq(spec.holds("IsWellFormed", [sets]), spec.isInConfigurations(sets)),
  );
  assumeConstants(spec);
  const c = new Memory(program).view(SERVER, contracts.any(SERVER, "server"), "server");
  const facts = [spec.holds("Represents", [c], state), spec.holds("ServerFacts", [], state)];
  assume(...facts.flatMap(conjuncts));
  for (const [name, f] of spec.conjuncts("AlsoRepresents", [c], state)) {
    demand(name, f);
    assume(f);
  }
  return finish(TRUE);
}
