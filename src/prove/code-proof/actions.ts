/** The obligations of a function that takes one action: its execution beside the spec's action. */
import type { ts } from "ts-morph";
import type { State } from "../prover/states.ts";
import { conjuncts } from "../prover/terms.ts";
import * as V from "../prover/values.ts";
import { element, property } from "./builtins.ts";
import { demandFit, type Subject } from "./contracts.ts";
import { layoutsOf } from "./core-layout.ts";
import {
  beginPlain,
  type Execution,
  type FunctionRun,
  finish,
  messagesOf,
  outboxesOf,
  runOnAnyArguments,
} from "./execution.ts";
import {
  areOwn,
  assumeConstants,
  assumeRepresents,
  demandNew,
  isDelivered,
  withNetwork,
} from "./hypotheses.ts";
import { Memory } from "./layout.ts";
import { and, FALSE, implies, minus, named, not, ONE, or, type Term, TRUE } from "./logic.ts";
import { assume, attempt, cases, demand, run, termOf } from "./machine.ts";
import { type SpecArguments, sentBy, specArguments } from "./messages.ts";
import { demandReported, type Report, watchReports } from "./reports.ts";
import { type CodeStep, compare, messagesIn } from "./same-step.ts";
import type { Conjunct, Spec } from "./spec.ts";
import type { Value } from "./values.ts";

/** The actions of functions that take no action of the spec. */
export const INIT = "Init";
export const NO_ACTION = "Stuttering";

/** A function with `@action` has run, from any server that represents `state`. */
interface ActionRun {
  readonly spec: Spec;
  readonly state: State;
  readonly action: string;
  readonly specArgs: SpecArguments;
  readonly ran: FunctionRun;
  /** The paths on which it returns or throws ActionNotEnabled. */
  readonly ends: Term;
  /** It is `takeOutput`, which gives the output to the host and leaves an empty one. */
  readonly takesOutput: boolean;
}

/**
 * Executes a function with `@action`, and compares it with the spec. The order matters: an
 * obligation may use only what was assumed before it.
 */
export function executeAction(
  subject: Subject,
  node: ts.FunctionDeclaration,
  action: string,
): Execution {
  const { spec, program } = subject;
  const layout = layoutsOf(program).server;
  const contracts = beginPlain(subject, node);
  const reports = watchReports();
  const state = spec.anyState("v");
  contracts.state = state;
  assumeConstants(spec);
  // `runOnAnyArguments` gives its server the same name, and so the same unknowns. So `old` is that
  // server before the call. A restart has a server before it too: the one that has crashed.
  const old = contracts.twin(layout, "server");
  const serverBefore = new Memory(program).view(layout, old, "server");
  if (action === INIT) {
    const network = new Map(state).set("messages", V.enumerated([]));
    assume(...conjuncts(spec.holds("CompleteInit", [], network)));
  } else assumeRepresents(spec, serverBefore, state);

  let specArgs: SpecArguments = { values: [], received: [], reads: [] };
  const ran = runOnAnyArguments(contracts, node, (call, parameters) => {
    if (parameters[0]?.type === "Server")
      specArgs = specArguments(contracts, parameters, call.args);
    assume(areOwn(specArgs, call.args, "server"), ...isDelivered(spec, specArgs, state));
    assume(...specArgs.reads.map((read) => spec.holds("ReadFacts", [read], state)));
    contracts.assume(call, "requires");
  });
  // Operators of the spec in `@ensures` would read the state before the step.
  contracts.state = undefined;
  if (action === "ReadRequest") demandWaiting(ran);
  contracts.demandEnsured(ran.call, ran.result, old);

  // From here on each obligation names the paths that it is about.
  run.paths = TRUE;
  // A call that ends has a last turn of each loop. The invariants cover the earlier turns, so the
  // unknowns of a loop now stand for that last one.
  assume(not(run.inTurns));
  const { returns, notEnabled } = ran;
  const ends = named(or(returns, notEnabled));
  const takesOutput = action === NO_ACTION && node.type?.getText() === "Output";
  const actionRun = { spec, state, action, specArgs, ran, ends, takesOutput };
  const { serverAfter, sent } = viewAfter(actionRun, new Memory(program));
  demand("it returns or throws ActionNotEnabled", ends);
  demandConfirmedReads(actionRun);
  const step = { serverBefore, serverAfter, sent, returns, notEnabled };
  const goalsOfNoStep = nothingHappens(actionRun, step);
  demandOfOutput(actionRun, step, goalsOfNoStep, reports);
  if (action === INIT || action === NO_ACTION) demandNew(goalsOfNoStep, returns);
  else compare(spec, action, specArgs, withNetwork(state, specArgs), step);
  return finish(returns);
}

/**
 * The server and its new messages after the call, as values of TLA+. They must fit their layouts,
 * because the proof of the next call assumes that. The array of messages must stay the same one,
 * or a message could be added or lost unseen. Only `takeOutput` must replace it.
 */
function viewAfter({ ran, ends, takesOutput }: ActionRun, memory: Memory) {
  const { result, server, outbox, returns } = ran;
  const layouts = layoutsOf(memory.program);
  // A function that makes the server has no outbox before, and leaves no server if it throws.
  const serverAfter = memory.view(layouts.server, server, "server", outbox ? ends : returns);
  const sent = sentBy(outbox, memory, ends);
  if (takesOutput) {
    memory.view(layouts.output, result, "result", returns);
    // `IsOutputOf` sees only how many messages there are.
    for (const [where, bag] of messagesOf(result)) {
      if (bag !== outbox) memory.misfit(and(returns, where), "the host gets other messages");
    }
    if (outboxesOf(server).some(([, bag]) => bag === outbox)) {
      memory.misfit(returns, "the messages stay in the output");
    }
  } else if (outbox !== undefined) {
    for (const [where, bag] of outboxesOf(server)) {
      if (bag !== outbox)
        memory.misfit(and(ends, where), "the messages of the output are replaced");
    }
  }
  demandFit(memory);
  return { serverAfter, sent };
}

/** The read that a host gets must be the very one that waits: an old one, or else the last. */
function demandWaiting({ result, server }: FunctionRun): void {
  const made = cases(result).filter(([, read]) => read.kind === "object" && !read.key);
  run.hooks.newReads = made.map(([, read]) => read);
  const last = attempt(() => {
    const reads = property(server, "reads");
    return element(reads, minus(termOf("Int", property(reads, "length")), ONE));
  });
  const isLast = ([where, read]: readonly [Term, Value]) =>
    implies(where, or(...cases(last).map(([there, each]) => (each === read ? there : FALSE))));
  const isOwn = areOwn({ received: [] }, [result], "server");
  demand("it returns the read that waits", and(isOwn, ...made.map(isLast)));
}

/** This is a part of being enabled. Once it is proved, z3 need not count votes in later obligations. */
function demandConfirmedReads({ spec, state, specArgs, ran }: ActionRun): void {
  for (const read of specArgs.reads) {
    const isConfirmed = implies(ran.returns, spec.holds("IsConfirmedRead", [read], state));
    demand("it returns only if the read is confirmed", isConfirmed);
    assume(isConfirmed);
  }
}

/** That the server still represents the same state of the spec, and has sent nothing. */
function nothingHappens({ spec, state }: ActionRun, { serverAfter, sent }: CodeStep): Conjunct[] {
  const sendsNothing = V.every(messagesIn(sent), () => FALSE);
  return [
    ...spec.conjuncts("Represents", [serverAfter], state),
    ["it sends nothing", sendsNothing],
  ];
}

/**
 * Demands that the host and the observer learn all that the call has changed, and that a call which
 * throws ActionNotEnabled has changed nothing.
 */
function demandOfOutput(
  { spec, action, specArgs, ran, ends, takesOutput }: ActionRun,
  { serverBefore, serverAfter }: CodeStep,
  goalsOfNoStep: readonly Conjunct[],
  reports: readonly Report[],
): void {
  const { call, returns, notEnabled } = ran;
  const makesServer = ran.outbox === undefined;
  const isOfSpec = action !== INIT && action !== NO_ACTION;
  // `TellsHost` and `AnswersNoRead` compare the output before and after the call. A new server has
  // none before, and `takeOutput` hands the old one to the host.
  const keepsOutput = !makesServer && !takesOutput;
  const servers = [serverBefore, serverAfter];
  const tellsHost = keepsOutput ? spec.conjuncts("TellsHost", servers) : [];
  const answersNoRead: Conjunct[] = keepsOutput
    ? [["AnswersNoRead", spec.holds("AnswersNoRead", servers)]]
    : [];
  if (makesServer) {
    demand("OutputIsEmpty", implies(returns, spec.holds("OutputIsEmpty", [serverAfter])));
  }
  // Only an action on an existing server may throw ActionNotEnabled. It must then take no step,
  // send nothing and answer no read.
  if (!isOfSpec || makesServer) demand("never throws ActionNotEnabled", not(notEnabled));
  else if (notEnabled !== FALSE) {
    const goals = [...goalsOfNoStep, ...answersNoRead];
    demandNew(
      goals.map(([name, formula]) => [`${name}, if it refuses`, formula]),
      notEnabled,
    );
  }
  // `ends` includes ActionNotEnabled, because the host still uses the output after that error.
  demandNew(tellsHost, ends);
  demandReported(spec, reports, {
    action: isOfSpec ? action : undefined,
    message: specArgs.received.length > 0 ? call.args[1] : undefined,
    outcome: ran,
    serverBefore: makesServer ? undefined : serverBefore,
    serverAfter,
  });
  // An action that gets a read must answer exactly that one. Any other must answer none.
  if (specArgs.reads.length === 0) demandNew(answersNoRead, returns);
  for (const read of specArgs.reads) {
    demand("AnswersTheRead", implies(returns, spec.holds("AnswersTheRead", [...servers, read])));
  }
}
