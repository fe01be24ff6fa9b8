/** Holds each step of the reader's design against Shard.tla, which alone decides what is allowed. */
import { parseConfiguration } from "../../../tla/compiler/configuration.ts";
import { compileModel } from "../../../tla/compiler/model.ts";
import { ListedSet } from "../../../tla/engine/listed-set.ts";
import { show } from "../../../tla/engine/show.ts";
import type { State } from "../../../tla/engine/spec.ts";
import type { Value } from "../../../tla/engine/values.ts";
import { resolveSpec } from "../../../tla/parser/modules.ts";
import type { ModuleParser } from "../../../tla/parser/syntax.ts";
import { type AnswerVerdict, wrong } from "../verdict.ts";
import { type Node, showOwners, traceTo } from "./graph.ts";

/** The module that the design must refine. */
export const ABSTRACT = "Shard";

/** @returns a check of the step to a node. It gives null if Shard.tla allows that step. */
export function checkRefinement(
  parser: ModuleParser,
  text: string,
): (node: Node) => AnswerVerdict | null {
  const spec = compileModel({
    spec: resolveSpec(parser, ABSTRACT, (name) => (name === ABSTRACT ? text : undefined)),
    configuration: parseConfiguration("INIT Init NEXT Next"),
  });
  const allowedAfter = (before: Node | null): readonly string[] => {
    // A stuttering step is always allowed.
    const allowed = before === null ? [] : [describe(before)];
    const emit = ({ owners, counter }: State) =>
      void allowed.push(`owners = ${show(owners as Value)} and counter = ${counter}`);
    if (before === null) spec.init?.(spec.blank(), emit);
    else {
      const state = { owners: new ListedSet(before.owners), counter: before.counter };
      spec.next?.(state, spec.blank(), emit);
    }
    return allowed;
  };
  return (node) => {
    const { parent, action } = node;
    if (allowedAfter(parent).includes(describe(node))) return null;
    const detail =
      parent === null
        ? `Your Init has ${describe(node)}. Shard.tla begins with ${allowedAfter(null).join()}.`
        : `Shard.tla has no step from ${describe(parent)} to ${describe(node)}. Your ${action} takes it.`;
    return wrong("unsafe", explain(node), [detail], traceTo(node));
  };
}

function describe(node: Node): string {
  return `owners = ${showOwners(node)} and counter = ${node.counter}`;
}

/** What is wrong with a step that Shard.tla does not allow, in a client's words. */
function explain({ parent, owners, counter }: Node): string {
  const [owner, second] = owners;
  if (second !== undefined) return "Both groups serve the shard at once.";
  if (parent === null) return "At first, only A must serve the shard, with the counter 0.";
  const [before] = parent.owners;
  if (before !== undefined && before !== owner)
    return `${before} stops serving in the step in which ${owner} begins. Two groups cannot act at once.`;
  const change = `the counter of ${owner} is ${counter}, and clients have seen ${parent.counter}`;
  return counter < parent.counter
    ? `A write is lost: ${change}.`
    : `The counter rises without its writes: ${change}.`;
}
