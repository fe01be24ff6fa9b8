/**
 * The tags of the functions that a host may call. They are a part of the theorem: `@requires` is
 * assumed of the host, and `@ensures` is promised to it. So a comment alone must not change them.
 */
import type { ts } from "ts-morph";
import type { Declarations } from "../../tla/declared/declarations.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { exportOf } from "./declarations.ts";
import { HOST_CALLS } from "./host-contract.ts";
import { checkHostParameters, checkHostTypes } from "./host-types.ts";
import type { Program } from "./program.ts";
import { actionOf, INDEX, notUnderstood, placeOf, tagsOf } from "./source.ts";

/** Whether a host can import the function from index.ts. */
function isExported({ files }: Program, node: ts.FunctionDeclaration): boolean {
  return exportOf(files, INDEX, node.name?.text ?? "") === node;
}

/** The functions of index.ts that are proved on their own, as `HOST_CALLS` lists them. */
export function hostCallsOf(program: Program): Map<string, string[]> {
  const calls = new Map<string, string[]>();
  for (const [name, node] of program.functions) {
    const kind = actionOf(node) ?? (tagsOf(node, "step").length > 0 ? "@step" : undefined);
    if (kind === undefined || !isExported(program, node)) continue;
    const contract = (["requires", "ensures"] as const).flatMap((tag) =>
      tagsOf(node, tag).map((text) => `@${tag} ${text}`),
    );
    // A contract names its parameters, and a host gives them by position.
    const names = node.parameters.map((each) => each.name.getText());
    const used = names.findLastIndex((each) => contract.join(" ").match(/\w+/g)?.includes(each));
    const head = used < 0 ? [] : [`(${names.slice(0, used + 1).join(", ")})`];
    calls.set(name, [kind, ...head, ...contract]);
  }
  return calls;
}

/** @throws RefusedError if the core's tags are not those of `HOST_CALLS`, or its types not those of host-types.ts */
export function checkHostCalls(program: Program, { messages }: Declarations): void {
  const [found, listed] = [hostCallsOf(program), new Map(Object.entries(HOST_CALLS))];
  const taken = new Set([...listed.values()].map(([kind]) => kind));
  // A host may not call the function of a new action. Step functions do, and their proofs cover that.
  const known = [...found].flatMap(([name, [kind]]) => (taken.has(kind) ? name : []));
  for (const name of new Set([...known, ...listed.keys()])) {
    const [actual, wanted] = [found, listed].map((each) => JSON.stringify(each.get(name) ?? []));
    if (actual === wanted) continue;
    const node = program.functions.get(name);
    throw new RefusedError(
      `The core exports ${name} with the tags ${actual} (${node ? placeOf(node) : INDEX}), but the theorem has ${wanted}. ` +
        "Restore them, or change the theorem: HOST_CALLS in src/prove/code-proof/host-contract.ts.",
    );
  }
  checkHostTypes(program, messages);
  for (const [name, node] of program.functions) {
    if (listed.has(name)) checkHostParameters(name, node);
    else if (taken.has(actionOf(node))) {
      // It would lack the `@ensures` of the listed one, which says more than the spec's action.
      const what = `a second function of ${actionOf(node)}: remove the tag, and call it from the first`;
      throw notUnderstood(what, placeOf(node));
    }
  }
}
