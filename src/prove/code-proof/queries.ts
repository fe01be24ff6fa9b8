/** The obligations of what a host may ask: see host-queries.ts. */
import { ts } from "ts-morph";
import { RefusedError } from "../../tla/engine/errors.ts";
import { conjuncts } from "../prover/terms.ts";
import { demandFit, type Subject } from "./contracts.ts";
import { layoutsOf } from "./core-layout.ts";
import { exportOf } from "./declarations.ts";
import { beginPlain, type Execution, finish } from "./execution.ts";
import { changingOnly } from "./heap.ts";
import type { Query } from "./host-queries.ts";
import { assumeConstants, assumeRepresents } from "./hypotheses.ts";
import { array, Memory } from "./layout.ts";
import { eq, FALSE, TRUE } from "./logic.ts";
import { assume, attempt, demand, run } from "./machine.ts";
import type { Program } from "./program.ts";
import { INDEX, parseFile } from "./source.ts";

const PLACE = "host-queries.ts";

/** The call of a query, as a function with its parameters and its result. */
function functionOf({ given, returns, call }: Query) {
  const file = parseFile(PLACE, `(${given}): ${returns} => ${call}`);
  const [node] = file.statements.filter(ts.isExpressionStatement).map((each) => each.expression);
  if (!node || !ts.isArrowFunction(node) || !node.type || ts.isBlock(node.body)) {
    throw new Error(`The query ${call} is not an expression.`);
  }
  return { node, result: node.type, body: node.body };
}

/** The value that a host imports under a name. @throws RefusedError if index.ts lacks it */
function imported(program: Program, name: string) {
  const node = exportOf(program.files, INDEX, name);
  if (node !== undefined) return program.find(node.getSourceFile().fileName, name);
  throw new RefusedError(`A host may call ${name} (${PLACE}). Export it from ${INDEX}.`);
}

/** Makes the call of a query, on any arguments. */
export function executeQuery(subject: Subject, name: string, query: Query): Execution {
  const { program, spec } = subject;
  const { node, result: resultType, body } = functionOf(query);
  const layouts = layoutsOf(program);
  const index = program.files.find(({ fileName }) => fileName === INDEX);
  const contracts = beginPlain(subject, node);
  run.hooks.notEnabledError = "RangeError";
  const scope = program.globals.inner();
  // The name of a member has a dot. Any other name is that of an export.
  if (!name.includes(".")) scope.declareConstant(name, imported(program, name));
  const state = spec.withHistory(spec.anyState("v"), "v");
  contracts.state = state;
  assumeConstants(spec);
  // It views the server first, so that it notices a result that is a part of the server.
  const memory = new Memory(program);
  for (const parameter of node.parameters) {
    const { type, layout } = layouts.of(parameter.type as ts.TypeNode, index);
    const given = parameter.name.getText();
    const value = contracts.any(layout, type === "Server" ? "server" : `the-${given}`);
    scope.declareConstant(given, value);
    if (type !== "Server") continue;
    assumeRepresents(spec, memory.view(layout, value, "server"), state);
    assume(...conjuncts(spec.holds("ClientFacts", [], state)));
  }
  const mustThrow = query.throwsIf ? contracts.holds(query.throwsIf, scope) : FALSE;

  const what = `a change of the server in ${name}, which a host may call at any time`;
  const result = changingOnly([], what, () => attempt(() => scope.evaluate(body)));
  const returns = run.paths;
  run.place = PLACE;
  if (returns !== FALSE) {
    const isNew = query.returns === "Entry[]";
    const layout = isNew
      ? array(layouts.entry, { mayChange: true })
      : layouts.of(resultType, index).layout;
    // A host may keep the result, so it must share nothing that the server changes later.
    const viewer = query.followsTheServer ? new Memory(program) : memory;
    viewer.view(layout, result, "result", returns);
    demandFit(viewer);
    contracts.having(layout, result);
    for (const text of query.ensures)
      demand(`ensures ${text}`, contracts.holds(text, scope, { result }));
  }
  run.paths = TRUE;
  const claim = query.throwsIf
    ? `throws a RangeError exactly if ${query.throwsIf}`
    : "never throws";
  demand(claim, eq(run.notEnabled, mustThrow));
  return finish(returns);
}
