/** Judges the exercises whose answer is one word. It computes the truth, and stores no answer. */
import { TraceReplay } from "../../fuzz/replay/replay-trace.ts";
import { forgetRule } from "../../fuzz/sim/forgotten-rules.ts";
import type { Progress } from "../../tla/engine/search.ts";
import { checkTexts, type ModuleParser } from "../../tla/model-check/texts/check-texts.ts";
import type { TraceEvent, TraceHeader } from "../../trace/format.ts";
import { type Attempt, type Judgement, right, unjudged, wrong } from "./judgement.ts";
import { logs, servers } from "./question.ts";
import { original, originalModules } from "./unchanged.ts";

type Judge = (
  parser: ModuleParser,
  attempt: Attempt,
  onProgress: (progress: Progress) => void,
) => Judgement;

const configurationOf = (constants: string, invariant: string): string =>
  `CONSTANTS ${constants} INIT Init NEXT Next INVARIANT ${invariant} CHECK_DEADLOCK FALSE`;

const countOfStates: Judge = (parser, { answer, files }, onProgress) => {
  if (!/^\d+$/.test(answer))
    return unjudged("mistake", "The answer is not a number.", "Write it in digits, such as 12.");
  const configuration = configurationOf(`${servers(3)} Value = {red}`, "Agreement");
  const modules = originalModules(files, "Copies");
  const found = checkTexts(parser, { root: "Copies", modules, configuration }, onProgress);
  if (found.result === "error") return found;
  if (Number(answer) === found.distinctStates)
    return right([`The search has found ${found.distinctStates} different states.`]);
  return Number(answer) < found.distinctStates
    ? wrong("different", `There are more than ${answer} states.`, [
        "Count the first state too. It matters which servers have the value, and not only how many.",
      ])
    : wrong("different", `There are fewer than ${answer} states.`, [
        "A state is only the value of copy. It does not matter which steps have led to it.",
      ]);
};

const violatedInvariant =
  (root: string, constants: string): Judge =>
  (parser, { answer, files }, onProgress) => {
    const configuration = configurationOf(constants, answer);
    const modules = originalModules(files, root);
    const found = checkTexts(parser, { root, modules, configuration }, onProgress);
    if (found.result === "error") return found;
    if (found.result === "violated") return right([`These steps violate ${answer}.`], found.trace);
    const states = found.distinctStates.toLocaleString("en-US");
    return wrong("different", `${answer} holds in all ${states} states of the model.`);
  };

const missingRule: Judge = (_parser, { answer, files }) => {
  const file = "mystery.ndjson";
  const rules = forgetRule(answer);
  if (rules === null) throw new Error(`There is no rule ${answer}.`);
  // The checksum has shown that this is the book's trace, so it needs no validation.
  const [header, ...events] = original(files, file)
    .trim()
    .split(/\s*\n/)
    .map((line): unknown => JSON.parse(line));
  const replay = new TraceReplay(header as TraceHeader, { rules });
  for (const [index, event] of (events as TraceEvent[]).entries()) {
    replay.take(event, { file, line: index + 2 });
    if (replay.result().divergence === null) continue;
    return wrong("different", `A Raft without ${answer} does not take the steps of this trace.`, [
      `It differs at line ${index + 2}, where ${event.server} takes the step ${event.action}.`,
    ]);
  }
  return right([
    `Without ${answer}, Lockstep's Raft takes all ${events.length} steps of the trace.`,
  ]);
};

/** By the `id` of the exercise. The answer to a choice must be one of its choices. */
export const WORD_JUDGES: Readonly<Record<string, Judge>> = {
  "1a": countOfStates,
  3: violatedInvariant("Exercise3", `${servers(3)} MaxTerm = 2`),
  4: violatedInvariant("Exercise4", logs(3, 2, 2)),
  12: missingRule,
};
