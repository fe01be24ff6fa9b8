/** Checks that the design does its job. One that does nothing refines every spec. */
import { type AnswerVerdict, wrong } from "../verdict.ts";
import { type Node, traceTo } from "./graph.ts";

const BOUND = "If a bound stops it, bound only the counter, and allow at least two writes.";

/** @param nodes all states of the design, in the order of their depth. Null if it does its job. */
export function checkCompletion(nodes: readonly Node[]): AnswerVerdict | null {
  const fault = (message: string, detail: string, node = nodes.at(-1)) =>
    wrong("too-strict", message, [detail, BOUND], traceTo(node ?? null));
  if (!nodes.some(({ moved, counter }) => moved === null && counter > 0))
    return fault("A never takes a write.", 'Add a step that raises Data("A") by 1.');
  if (!nodes.some(({ moved }) => moved !== null))
    return fault(
      "The shard never moves: B serves it in no state.",
      "This is one of the behaviors that get furthest. See which guard stops the move.",
    );
  const stuck = findStuck(nodes);
  if (stuck !== undefined)
    return fault(
      stuck.moved === null
        ? "The move can get stuck: after the last state, B can never serve."
        : "The shard can get lost: after the last state, no group can ever serve.",
      "If a step of yours removes a message, its sender must be able to send it again.",
      stuck,
    );
  const carried = nodes.filter(({ moved }) => (moved ?? 0) > 0);
  if (carried.length === 0)
    return fault("The shard moves only before its first write.", "Let it move after a write too.");
  const writesAtB = ({ owners, parent, counter }: Node) =>
    owners.includes("B") && counter > (parent?.counter ?? counter);
  if (!carried.some(writesAtB))
    return fault(
      "B never takes a write after one that A took.",
      'Add a step that raises Data("B") by 1.',
      carried[0],
    );
  return null;
}

/** The first node from which no steps lead to a shard that has moved and is served. */
function findStuck(nodes: readonly Node[]): Node | undefined {
  const canFinish = new Set(nodes.filter((node) => node.moved !== null && node.owners.length > 0));
  // The loop also visits the nodes that it adds.
  for (const node of canFinish) for (const source of node.sources) canFinish.add(source);
  return nodes.find((node) => !canFinish.has(node));
}
