/** Checks that the design has two replicated logs, and is not Shard.tla under other names. */
import type { Progress } from "../../../tla/engine/search.ts";
import { MistakeError } from "../../../tla/parser/mistake.ts";
import { type AnswerVerdict, wrong } from "../verdict.ts";
import { type Design, GROUPS, NETWORK } from "./design.ts";
import { Graph, type Node, traceTo } from "./graph.ts";

/** @returns a check of the step to a node, which remembers the earlier ones. It gives null if all is well. */
export function checkLogs(): (node: Node) => AnswerVerdict | null {
  const counterByLog = new Map<string, number | null>();
  return (node) => {
    const fault = (message: string, ...details: string[]) =>
      wrong("forbidden", message, details, traceTo(node));
    const before = (node.parent ?? node).groups;
    for (const group of GROUPS) {
      const { log, counter } = node.groups[group];
      if (before[group].log.some((entry, index) => entry !== log[index]))
        return fault(
          `${node.action} changes or deletes an entry in the log of ${group}.`,
          "A committed entry stays for ever. Append an entry that undoes it.",
        );
      const key = JSON.stringify([group, log]);
      const earlier = counterByLog.get(key);
      if (earlier !== undefined && earlier !== counter)
        return fault(
          `What ${group} serves does not follow from its log.`,
          `Log("${group}") is <<${log.join(", ")}>>. With that log, it ${describe(counter)} in the last state, and ${describe(earlier)} in another one.`,
          "The servers of a group share only their log. Append an entry for each change, with all values that the change needs.",
        );
      counterByLog.set(key, counter);
    }
    if (GROUPS.every((group) => node.groups[group].log.length > before[group].log.length))
      return fault(
        `${node.action} appends to both logs in one step.`,
        "Each group commits on its own. Use two steps, and a message between them.",
      );
    return null;
  };
}

function describe(counter: number | null): string {
  return counter === null ? "does not serve" : `serves the counter ${counter}`;
}

/** Runs the design in a network that loses all messages. Null if B then never serves. */
export function checkNeedOfMessages(
  design: Design,
  onProgress: (progress: Progress) => void,
): AnswerVerdict | null {
  const graph = new Graph(design, { losesAll: true, onStep: () => undefined, onProgress });
  try {
    graph.search();
  } catch (error) {
    // The design looks for a message that is not there. It has no error in its own network.
    if (!(error instanceof MistakeError)) throw error;
  }
  const moved = graph.nodes.find((node) => node.moved !== null);
  if (moved === undefined) return null;
  const details = [
    `In this behavior, the check empties ${NETWORK} after each step.`,
    `B cannot read what A has. Let A put a message with the counter into ${NETWORK}, and let B wait for it.`,
  ];
  return wrong("forbidden", "B gets the shard without any message.", details, traceTo(moved));
}
