/**
 * Checks the spec that the reader writes from an empty file: a shard moves from group A to group B.
 * It knows only the names that the chapter gives, so any design can pass.
 *
 * 1. design.ts: the module is correct TLA+, and has those names.
 * 2. refinement.ts: each step is a step of Shard.tla.
 * 3. two-groups.ts: each group is a log, and B needs a message from A.
 * 4. completion.ts: both groups take writes, and the move can always finish.
 */
import { counted } from "../../../support/counted.ts";
import type { Progress } from "../../../tla/engine/search.ts";
import { show } from "../../../tla/engine/show.ts";
import type { Value } from "../../../tla/engine/values.ts";
import { textErrorOf } from "../../../tla/model-check/texts/check-texts.ts";
import { mistake } from "../../../tla/parser/mistake.ts";
import type { ModuleParser } from "../../../tla/parser/syntax.ts";
import { original } from "../unchanged.ts";
import { type AnswerVerdict, type Attempt, right, unchecked } from "../verdict.ts";
import { checkCompletion } from "./completion.ts";
import { Design } from "./design.ts";
import { Graph, LIMITS, type Node, traceTo } from "./graph.ts";
import { ABSTRACT, checkRefinement } from "./refinement.ts";
import { checkLogs, checkNeedOfMessages } from "./two-groups.ts";

/** Ends the search at the first counterexample. */
class Counterexample extends Error {
  readonly verdict: AnswerVerdict;

  constructor(verdict: AnswerVerdict) {
    super(verdict.message);
    this.verdict = verdict;
  }
}

/** @throws ChangedFileError if Shard.tla is not the book's */
export function checkOwnSpec(
  parser: ModuleParser,
  { answer, files }: Attempt,
  onProgress: (progress: Progress) => void,
): AnswerVerdict {
  const abstract = original(files, `${ABSTRACT}.tla`);
  const [, root] = /-{4,}\s*MODULE\s+(\w+)/.exec(answer) ?? [];
  if (root === undefined)
    return unchecked(
      "mistake",
      answer.trim() === "" ? "The file is empty." : "The file does not begin a module.",
      'Write "---- MODULE Move ----" in the first line, and "====" in the last line.',
    );
  const modules = { [ABSTRACT]: abstract, [root]: answer };
  let graph: Graph | undefined;
  try {
    const design = new Design(parser, root, modules);
    const checks = [checkRefinement(parser, abstract), checkLogs()];
    const onStep = (node: Node): void => {
      for (const check of checks) {
        const verdict = check(node);
        if (verdict !== null) throw new Counterexample(verdict);
      }
    };
    graph = new Graph(design, { losesAll: false, onStep, onProgress });
    const isComplete = graph.search();
    const { nodes } = graph;
    graph.current = null;
    if (!isComplete) rejectGrowth(design, nodes);
    if (nodes.length === 0)
      mistake(design.placeOf("Init"), "No state satisfies Init.", "Give each variable one value.");
    return checkCompletion(nodes) ?? checkNeedOfMessages(design, onProgress) ?? passed(nodes);
  } catch (error) {
    if (error instanceof Counterexample) return error.verdict;
    const found = textErrorOf(error, { root, modules, configuration: "" });
    return { ...found, trace: traceTo(graph?.current ?? null) };
  }
}

/** A longer value is cut in a message. */
const MAX_SHOWN = 160;

/** Names the variable that has had the most values. */
function rejectGrowth(design: Design, nodes: readonly Node[]): never {
  const histories = design.variables.map((name) => ({
    name,
    values: [...new Set(nodes.map(({ state }) => show(state[name] as Value)))],
  }));
  const { name, values } = histories.reduce((most, each) =>
    each.values.length > most.values.length ? each : most,
  );
  const last = values.at(-1) ?? "";
  const size =
    nodes.length > LIMITS.states
      ? `more than ${counted(LIMITS.states, "state")}`
      : `a behavior of more than ${LIMITS.depth} different states`;
  const shown = last.length > MAX_SHOWN ? `${last.slice(0, MAX_SHOWN)} …` : last;
  return mistake(
    design.placeOf(name),
    `The design has ${size}, so the check stopped. ${name} has had the most values, such as ${shown}`,
    `Look for a step that can repeat for ever, such as ${findMostRepeated(nodes.at(-1) ?? null)}. Give it a guard: Data(g) < 2 for a write, and for another entry that the log does not have it yet.`,
  );
}

/** The action that occurs most often on the way to a node, whatever its arguments are. */
function findMostRepeated(last: Node | null): string {
  const counts = new Map<string, number>();
  for (let node = last; node !== null; node = node.parent) {
    const name = node.action?.replace(/(?<=\w)\(.*/s, "");
    if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].reduce((most, each) => (each[1] > most[1] ? each : most), ["Next", 0])[0];
}

function passed(nodes: readonly Node[]): AnswerVerdict {
  return right([
    `Your design refines Shard.tla in all its ${counted(nodes.length, "state")}, with late and repeated messages.`,
    "Each log only grows, and decides what its group serves. No step appends to both.",
    "B gets the shard only if a message arrives.",
    "Both groups take writes, and the move can finish from every state.",
    "It was not checked that each guard reads only its own group, or that the design is safe beyond your bounds.",
  ]);
}
