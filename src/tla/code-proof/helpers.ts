/** The obligations that other proofs use as lemmas: of a function with `@ensures`, and of `Represents`. */

import type { ts } from "ts-morph";
import { conjuncts } from "../prover/terms.ts";
import { HOST_FIELDS } from "./commands.ts";
import { Contracts, type Subject } from "./contracts.ts";
import { CONFIGURATION, SERVER } from "./core-layout.ts";
import {
  beginPlain,
  demandAlwaysEnabled,
  type Execution,
  finish,
  runOnAnyArguments,
} from "./execution.ts";
import { assumeConstants } from "./hypotheses.ts";
import { Memory } from "./layout.ts";
import { eq, TRUE } from "./logic.ts";
import { assume, begin, demand, run } from "./machine.ts";
import { without } from "./messages.ts";

/** Executes a function that changes nothing, and has `@ensures`. */
export function executeSummarized(subject: Subject, node: ts.FunctionDeclaration): Execution {
  const contracts = beginPlain(subject, node);
  const { call, result, returns, notEnabled } = runOnAnyArguments(contracts, node, (each) =>
    contracts.assume(each, "requires"),
  );
  contracts.demandEnsured(call, result);
  demandAlwaysEnabled(notEnabled);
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
  const server = new Memory(program).view(SERVER, contracts.any(SERVER, "server"), "server");
  const facts = [spec.holds("Represents", [server], state), spec.holds("ServerFacts", [], state)];
  assume(...facts.flatMap(conjuncts));
  // `assumeRepresents` assumes these in the other proofs. Each may use those before it.
  for (const [name, formula] of spec.conjuncts("AlsoRepresents", [server], state)) {
    demand(name, formula);
    assume(formula);
  }
  return finish(TRUE);
}
