/** The variables that an edit has added to the spec. The server's field of that name must equal each. */
import { reachDefinitions, subexpressions } from "../../tla/compiler/tree.ts";
import { type DeclaredVariable, readDeclarations } from "../../tla/declared/declarations.ts";
import { variableIn } from "../../tla/declared/syntax.ts";
import type { Syntax } from "../prover/syntax.ts";
import * as V from "../prover/values.ts";
import { eq, implies, ite, not, type Term, ZERO } from "./logic.ts";

/** The declared variables that `Represents` in Code.tla does not read. */
export function listNewVariables(syntax: Syntax): DeclaredVariable[] {
  const { tree } = syntax;
  const { body } = syntax.definition("Represents");
  const bodies = [body, ...[...reachDefinitions(tree, [body])].map((each) => each.body)];
  const read = new Set(
    bodies
      .flatMap((each) => [...subexpressions(each)])
      .map((node) => tree.declarations.get(variableIn(node, tree) ?? -1)?.name),
  );
  return readDeclarations(tree).variables.filter(({ name }) => !read.has(name));
}

/** Whether a field of the code has the value that the spec has for the server `self`. */
export function isSameValue(
  { isByPeer }: DeclaredVariable,
  ofCode: V.Value,
  ofSpec: V.Value,
  self: Term,
): Term {
  const own = V.as("function", ofSpec).at(self);
  if (!isByPeer) return V.equal(ofCode, own);

  // A Map is `[keys, at]`. As in a trace, a missing peer counts as 0.
  const part = (name: string) => V.fieldOf(V.as("record", ofCode), name).value;
  return V.every(V.SERVER, (each) => {
    const peer = V.as("term", each);
    const stored = V.as("term", V.as("function", part("at")).at(peer));
    const value = ite(V.as("set", part("keys")).has(peer), stored, ZERO);
    return implies(not(eq(peer, self)), V.equal(value, V.as("function", own).at(peer)));
  });
}
