/** The obligations that other proofs use as lemmas: of a function with `@ensures`, and of `Represents`. */

import type { ts } from "ts-morph";
import { conjuncts } from "../prover/terms.ts";
import { HOST_FIELDS } from "./commands.ts";
import { Contracts, type Subject } from "./contracts.ts";
import { layoutsOf } from "./core-layout.ts";
import {
  beginPlain,
  demandAlwaysEnabled,
  type Execution,
  finish,
  runOnAnyArguments,
} from "./execution.ts";
import { assumeConstants, assumeRepresents } from "./hypotheses.ts";
import { array, command, type Layout, Memory } from "./layout.ts";
import { eq, TRUE } from "./logic.ts";
import { assume, begin, demand, run, unsupported } from "./machine.ts";
import { without } from "./messages.ts";

/** Executes a function that changes nothing, and has `@ensures`. */
export function executeSummarized(subject: Subject, node: ts.FunctionDeclaration): Execution {
  const contracts = beginPlain(subject, node);
  contracts.usesNoContract = true;
  const { call, result, returns, notEnabled } = runOnAnyArguments(contracts, node, (each) =>
    contracts.assume(each, "requires"),
  );
  contracts.demandEnsured(call, result);
  demandAlwaysEnabled(notEnabled);
  return finish(returns);
}

/** An action that changes none of these variables keeps the log of the code: see KeepsLog. */
export const OF_LOG = ["log", "snapshotIndex", "currentTerm"];

/** What Code.tla claims of every server that represents one of the spec. No code runs. */
export function executeLemmas(subject: Subject): Execution {
  const { spec, program } = subject;
  begin();
  run.place = "Code.tla";
  const state = spec.anyState("v");
  const contracts = new Contracts(subject);
  const layouts = layoutsOf(program);
  const record = new Memory(program).view(
    layouts.configuration,
    contracts.any(layouts.configuration, "any"),
    "any",
  );
  const sets = without(record, HOST_FIELDS);
  demand(
    "IsWellFormed defines Configurations",
    eq(spec.holds("IsWellFormed", [sets]), spec.isInConfigurations(sets)),
  );
  assumeConstants(spec);
  const server = new Memory(program).view(
    layouts.server,
    contracts.any(layouts.server, "server"),
    "server",
  );
  const facts = [spec.holds("Represents", [server], state), spec.holds("ServerFacts", [], state)];
  assume(...facts.flatMap(conjuncts));
  // `assumeRepresents` assumes these in the other proofs. Each may use those before it.
  for (const [name, formula] of spec.conjuncts("AlsoRepresents", [server], state)) {
    demand(name, formula);
    assume(formula);
  }
  const later = new Map(spec.anyState("w"));
  for (const name of OF_LOG)
    later.set(name, state.get(name) ?? unsupported(`a spec without ${name}`));
  const after = new Memory(program).view(
    layouts.server,
    contracts.any(layouts.server, "after"),
    "after",
  );
  assume(...conjuncts(spec.holds("Represents", [after], later)));
  demand("KeepsLog", spec.holds("KeepsLog", [server, after]));
  return finish(TRUE);
}

/** An output that asks for no write hides no change, which durable.ts relies on. No code runs. */
export function executeWrites(subject: Subject): Execution {
  const { spec, program } = subject;
  begin();
  run.place = "Code.tla";
  const contracts = new Contracts(subject);
  const layout = layoutsOf(program).server;
  assumeConstants(spec);
  const servers = Object.entries({ server: "v", after: "w" }).map(([name, state]) => {
    const server = new Memory(program).view(layout, contracts.any(layout, name), name);
    assumeRepresents(spec, server, spec.anyState(state));
    return server;
  });

  assume(...conjuncts(spec.holds("TellsHost", servers)));
  for (const name of ["NothingIsUnstored", "StoredEntriesStay"])
    demand(name, spec.holds(name, servers));
  return finish(TRUE);
}

/** What `propose` ensures makes its receipt true, which `positionIn` relies on. No code runs. */
export function executeReceipts(subject: Subject): Execution {
  const { spec, program } = subject;
  begin();
  run.place = "CodeLemmas.tla";
  const contracts = new Contracts(subject);
  const any = (layout: Layout, name: string) =>
    new Memory(program).view(layout, contracts.any(layout, name), name);
  const { server } = layoutsOf(program);
  const [before, after] = [any(server, "server"), any(server, "after")];
  const state = spec.withHistory(spec.anyState("v"), "v");
  assumeConstants(spec);
  assumeRepresents(spec, after, state);
  assume(...conjuncts(spec.holds("ClientFacts", [], state)));
  const commands = any(array(command), "commands");
  demand("ReceiptIsTrue", spec.holds("ReceiptIsTrue", [before, after, commands], state));
  return finish(TRUE);
}
