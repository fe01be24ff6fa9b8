/** How the execution of one function begins and ends. */

import type { ts } from "ts-morph";
import { type Call, Contracts, type Parameter, parametersOf, type Subject } from "./contracts.ts";
import { scopeAround } from "./functions.ts";
import { not, type Term, TRUE } from "./logic.ts";
import {
  attempt,
  begin,
  cases,
  demand,
  demandConserved,
  invoke,
  type Mark,
  markOf,
  type Obligation,
  run,
  type Taken,
} from "./machine.ts";
import { placeOf } from "./source.ts";
import { loops } from "./statements.ts";
import { type BagRef, UNDEFINED, type Value } from "./values.ts";

/** What one execution of a function leaves to prove. */
export interface Execution {
  readonly obligations: readonly Obligation[];
  /** That the function never returns. If this can be proved, the hypotheses exclude too much. */
  readonly neverReturns: Obligation;
  /** The functions whose bodies have run. */
  readonly called: ReadonlySet<ts.Node>;
  readonly taken: readonly Taken[];
  readonly trail: readonly Mark[];
}

/**
 * Demands that no path throws ActionNotEnabled. Call it last, because it sets `run.paths` to TRUE.
 * A demand speaks only of the present paths, and those that have thrown are not among them. So
 * without the TRUE this one would always hold.
 */
export function demandAlwaysEnabled(notEnabled: Term): void {
  run.paths = TRUE;
  demand("never throws ActionNotEnabled", not(notEnabled));
}

/**
 * The end of the execution that is under way. `returns` has the paths on which it returns. All
 * others must have ended.
 */
export function finish(returns: Term): Execution {
  demandConserved(TRUE, [returns]);
  const { obligations, given, called, taken, place, trail } = run;
  const neverReturns = {
    name: "never returns",
    place,
    isRefusal: false,
    given,
    goal: not(returns),
  };
  return { obligations, neverReturns, called, taken, trail };
}

/**
 * Begins an execution of code, except that of a `@step`. A function that is called runs by its
 * body, unless `isSummarized` says that its contract stands for it.
 */
export function beginPlain(subject: Subject, top: ts.Node): Contracts {
  const contracts = new Contracts(subject);
  let isInside = false;
  begin({
    commands: subject.spec.commands,
    call(node, args, self, inline) {
      // The first call of `top` is the one to prove. It must not be replaced by its own contract.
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

/** A function has run on any arguments. */
export interface FunctionRun {
  readonly call: Call;
  readonly parameters: readonly Parameter[];
  readonly result: Value;
  /** The server that it has changed or made. */
  readonly server: Value;
  /** The messages of its output before the call. Undefined if the function makes the server. */
  readonly outbox: BagRef | undefined;
  /** The paths on which it returns. */
  readonly returns: Term;
  /** The paths on which it throws ActionNotEnabled. */
  readonly notEnabled: Term;
}

type Case = readonly [Term, Value];

/** The values that a field may have, each with its condition. */
function casesOfField(objects: readonly Case[], name: string): Case[] {
  return objects.flatMap(([guard, value]) =>
    cases((value.kind === "object" && value.fields.get(name)) || UNDEFINED, guard),
  );
}

/** The arrays that `output.messages` may be, each with its condition. */
export function messagesOf(output: Value): Case[] {
  return casesOfField(cases(output), "messages");
}

/** The same for `server.output.messages`. */
export function outboxesOf(server: Value): Case[] {
  return casesOfField(casesOfField(cases(server), "output"), "messages");
}

/** Runs a function on any arguments. `before` may assume things of them. */
export function runOnAnyArguments(
  contracts: Contracts,
  node: ts.FunctionDeclaration,
  before: (call: Call, parameters: readonly Parameter[]) => void = () => {},
): FunctionRun {
  const parameters = parametersOf(contracts.program, node);
  const args = parameters.map(({ layout, name, type }) =>
    contracts.any(layout, type === "Server" ? "server" : `the-${name}`),
  );
  const call = { node, args };
  before(call, parameters);
  const given = parameters[0]?.type === "Server" ? args[0] : undefined;
  const first = given && outboxesOf(given)[0]?.[1];
  const result = runTop(call);
  const outbox = first?.kind === "bag" ? first : undefined;
  const { paths: returns, notEnabled } = run;
  run.trail.push(
    markOf("returns", args, { result }),
    markOf("notEnabled", args, { paths: notEnabled }),
  );
  return { call, parameters, result, server: given ?? result, outbox, returns, notEnabled };
}
