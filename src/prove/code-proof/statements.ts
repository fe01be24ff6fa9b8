/** What a statement does. Syntax that is not listed here is reported as unsupported. */
import { ts } from "ts-morph";
import { listCounters, listUpdates } from "./counters.ts";
import { isSame, isTruthy } from "./equality.ts";
import { bind, reserve } from "./functions.ts";
import { type BeginLoop, beginLocalLoop, byInvariant } from "./invariants.ts";
import { FALSE, not, or } from "./logic.ts";
import { counting, forOf, hasOwnTurns } from "./loops.ts";
import {
  attempt,
  branch,
  branchAt,
  end,
  exit,
  fail,
  noteTaken,
  rejoin,
  run,
  split,
  unsupported,
} from "./machine.ts";
import type { Scope, Turn } from "./scope.ts";
import { isLoop, placeOf, tagsOf } from "./source.ts";
import { UNDEFINED, type Value } from "./values.ts";

/** How the proof that is under way begins a loop with an invariant. */
export const loops: { begin: BeginLoop } = {
  begin: () => unsupported("a loop outside of a function"),
};

/** Runs a statement on the present paths. */
export function execute(node: ts.Statement | undefined, scope: Scope): Value {
  if (node === undefined) return UNDEFINED;
  return attempt(() => {
    run.place = placeOf(node);
    perform(node, scope);
    return UNDEFINED;
  });
}

/**
 * Runs a statement by its kind. `return`, `break` and `continue` take the present paths out, and
 * note them in the frame or the turn that puts them back.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
function perform(node: ts.Statement, scope: Scope): void {
  if (ts.isBlock(node)) block(node.statements, node.statements, scope.inner());
  else if (ts.isExpressionStatement(node)) scope.evaluate(node.expression);
  else if (ts.isVariableStatement(node)) {
    const { declarations, flags } = node.declarationList;
    for (const each of declarations) {
      const value = each.initializer ? scope.evaluate(each.initializer) : UNDEFINED;
      bind(each, value, scope, { isConstant: (flags & ts.NodeFlags.Const) !== 0 });
    }
  } else if (ts.isIfStatement(node)) {
    branchAt(
      node.expression,
      isTruthy(scope.evaluate(node.expression)),
      () => scope.execute(node.thenStatement),
      () => scope.execute(node.elseStatement),
    );
  } else if (ts.isReturnStatement(node)) {
    const frame = scope.frame ?? unsupported("this return");
    // In a loop that runs once for all turns, a `return` could not end the later ones: see `Frame`.
    if (frame.loop !== run.loop && frame.loop !== "any") unsupported("a return from this loop");
    // This must come before `exit`. It needs the present paths, and may itself end some of them.
    const value = node.expression ? scope.evaluate(node.expression) : UNDEFINED;
    frame.returns.push({ guard: exit(), value });
  } else if (ts.isBreakOrContinueStatement(node)) {
    const turn = (node.label ? undefined : scope.turn) ?? unsupported("this break or continue");
    (ts.isBreakStatement(node) ? turn.breaks : turn.continues).push(exit());
  } else if (ts.isThrowStatement(node)) split(scope.evaluate(node.expression), throwing);
  else if (ts.isSwitchStatement(node)) switching(node, scope);
  else if (!isLoop(node))
    unsupported(
      `the syntax ${ts.SyntaxKind[node.kind]}: use if, switch, for … of, while, return or throw`,
    );
  else looping(node, scope);
}

function looping(node: ts.IterationStatement, scope: Scope): void {
  if (tagsOf(node, "invariant").length > 0) byInvariant(node, scope, loops.begin);
  else if (ts.isForOfStatement(node)) forOf(node, scope);
  else if (ts.isForStatement(node) && hasOwnTurns(node)) counting(node, scope);
  else if (listCounters(node).length > 0) byInvariant(node, scope, beginLocalLoop);
  else {
    const name = listUpdates(node)[0]?.name ?? "index";
    unsupported(
      `this loop: count by one, or give it an @invariant. Above it, write what holds before each turn, as in // @invariant 0 <= ${name} && ${name} <= server.log.lastIndex`,
    );
  }
}

/**
 * Runs `taken` in the scope that `all` share. They differ in a switch, where the declarations of a
 * case that is skipped still hide outer names.
 */
function block(all: readonly ts.Statement[], taken: readonly ts.Statement[], scope: Scope): void {
  const lists = all.filter(ts.isVariableStatement).map((each) => each.declarationList);
  reserve(
    lists.flatMap(({ declarations }) => [...declarations]),
    scope,
  );
  for (const each of taken) scope.execute(each);
}

/**
 * `throw error`. ActionNotEnabled outside of a loop means that the action is not enabled. Any other
 * throw must be proved unreachable.
 */
function throwing(error: Value): Value {
  // Of the objects of a class, only errors are partial.
  const isError = error.kind === "object" && error.isPartial;
  const name = (isError ? error.of?.name : undefined) ?? unsupported("this throw: throw an Error");
  const { notEnabledError = "ActionNotEnabled" } = run.hooks;
  if (name !== notEnabledError || run.loop !== null) return fail(`throws ${name}`);
  run.notEnabled = or(run.notEnabled, end());
  return UNDEFINED;
}

/**
 * A switch whose labels are constants. Each clause runs on the paths that jump to it or to an earlier
 * one, and that have not left since.
 */
function switching(node: ts.SwitchStatement, outer: Scope): void {
  const value = outer.evaluate(node.expression);
  const { clauses } = node.caseBlock;
  const matches = clauses.map((each) =>
    ts.isCaseClause(each) ? isSame(value, outer.evaluate(each.expression)) : FALSE,
  );
  const all = clauses.flatMap((each) => [...each.statements]);
  const { paths, exits } = run;
  // A `break` ends the switch, but a `continue` belongs to the loop around it.
  const turn: Turn = { continues: outer.turn?.continues ?? [], breaks: [] };
  let hasBegun = FALSE;
  for (const [index, clause] of clauses.entries()) {
    if (run.paths === FALSE) break;
    const jumps = ts.isCaseClause(clause) ? (matches[index] ?? FALSE) : not(or(...matches));
    hasBegun = or(hasBegun, jumps);
    const body = () => {
      noteTaken(clause);
      // Each clause gets a scope of its own. So a variable of another clause, which the jump may
      // have skipped, is unsupported.
      block(all, clause.statements, outer.within(outer.frame, turn));
      return UNDEFINED;
    };
    branch(hasBegun, body, () => UNDEFINED);
  }
  rejoin({ paths, exits }, turn.breaks);
}
