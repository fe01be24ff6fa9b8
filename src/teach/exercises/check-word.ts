/** Checks the exercises whose answer is one word. It computes the truth, and stores no answer. */

import { forgetRule } from "../../fuzz/moves/forgotten-rules.ts";
import { TraceReplay } from "../../fuzz/replay/replay-trace.ts";
import { parseValue } from "../../tla/engine/printed-value.ts";
import type { Progress } from "../../tla/engine/search.ts";
import {
  checkTexts,
  type ModuleParser,
  type ShownStep,
} from "../../tla/model-check/texts/check-texts.ts";
import type { TraceEvent, TraceHeader } from "../../trace/format.ts";
import { logs, servers } from "./question.ts";
import { original, originalModules } from "./unchanged.ts";
import { type AnswerVerdict, type Attempt, right, unchecked, wrong } from "./verdict.ts";

type Checker = (
  parser: ModuleParser,
  attempt: Attempt,
  onProgress: (progress: Progress) => void,
) => AnswerVerdict;

const configurationOf = (constants: string, invariant: string): string =>
  `CONSTANTS ${constants} INIT Init NEXT Next INVARIANT ${invariant} CHECK_DEADLOCK FALSE`;

/** Exercise 1a. For a number that is too low, it lists more states than that. */
const countOfStates: Checker = (parser, { answer, files }, onProgress) => {
  if (!/^\d+$/.test(answer))
    return unchecked("mistake", "The answer is not a number.", "Write it in digits, such as 12.");
  const constants = `${servers(3)} Value = {red}`;
  const configuration = configurationOf(constants, "Agreement");
  const modules = originalModules(files, "Copies");
  const found = checkTexts(parser, { root: "Copies", modules, configuration }, onProgress);
  if (found.result === "error") return found;
  if (Number(answer) === found.distinctStates)
    return right([`The search has found ${found.distinctStates} different states.`]);
  if (Number(answer) > found.distinctStates) {
    return wrong("different", `There are fewer than ${answer} states.`, [
      "A state is only the value of copy. It does not matter which steps have led to it.",
      "Each server's copy is either none or red. How many combinations can that give at most?",
    ]);
  }
  // One state more than the answer has. The bits of a number say which servers have the value.
  const sets = Array.from({ length: Number(answer) + 1 }, (_, bits) => {
    const holders = ["s1", "s2", "s3"].filter((_, position) => (bits >> position) % 2 === 1);
    return `{${holders.join(", ")}}`;
  });
  const checker = String.raw`---- MODULE Checker ----
EXTENDS Copies
CONSTANT Holders
Differs == {s \in Server : copy[s] # None} # Holders
====`;
  // The counterexample to `Differs` is a behavior that leads to the last of these sets.
  const reached = checkTexts(parser, {
    root: "Checker",
    modules: { ...modules, Checker: checker },
    configuration: configurationOf(`${constants} Holders = ${sets.at(-1)}`, "Differs"),
  });
  const details = [
    "Count the first state too. It matters which servers have the value, and not only how many.",
    `For example, the set of servers with red can be ${sets.join(", or ")}.`,
  ];
  const trace = "trace" in reached ? reached.trace : [];
  return wrong("different", `There are more than ${answer} states.`, details, trace);
};

/** An invariant that holds has no counterexample. So the reader gets the reason. */
const REASONS: Readonly<Record<string, string>> = {
  OneVotePerTerm:
    "A server votes only while its votedFor is None. Only a later term sets votedFor back to None.",
  LeaderVotedForItself:
    "A candidate votes for itself. Only a later term changes that vote, and it also ends the server's time as a leader.",
  TermsInOrder:
    "A leader appends entries of its own term, and its log has no later one. The consistency check makes a follower's log a copy of the start of a leader's log.",
  NoEntryFromTheFuture:
    "A leader writes entries of its own term. A follower that stores an entry also takes the leader's term. No term ever goes down.",
};

const violatedInvariant =
  (root: string, constants: string): Checker =>
  (parser, { answer, files }, onProgress) => {
    const configuration = configurationOf(constants, answer);
    const modules = originalModules(files, root);
    const found = checkTexts(parser, { root, modules, configuration }, onProgress);
    if (found.result === "error") return found;
    if (found.result === "violated") return right([`These steps violate ${answer}.`], found.trace);
    const states = found.distinctStates.toLocaleString("en-US");
    return wrong("different", `${answer} holds in all ${states} states of the model.`, [
      `So no state can show a violation. ${REASONS[answer]}`,
    ]);
  };

/** Exercise 12. It is right if the core, without that rule, takes every step of the trace. */
const missingRule: Checker = (_parser, { answer, files }) => {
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
    // Lines count from 1, and the first is the header.
    const line = index + 2;
    replay.take(event, { file, line });
    const { divergence } = replay.result();
    if (divergence === null) continue;
    const details = divergence.differences.map(
      ({ name, recorded, core }) =>
        `There, ${name} is ${JSON.stringify(recorded)} in the trace, but ${JSON.stringify(core)} in that Raft.`,
    );
    return wrong(
      "different",
      `A Raft without ${answer} does not take the steps of this trace.`,
      [
        `It differs at line ${line}, where ${event.server} takes the step ${event.action}.`,
        ...details,
      ],
      electionSteps((header as TraceHeader).servers, events.slice(0, index + 1) as TraceEvent[]),
    );
  }
  return right([
    `Without ${answer}, Lockstep's Raft takes all ${events.length} steps of the trace.`,
  ]);
};

/** The variables of an election in the first state, and after each event, with the book's names. */
function electionSteps(names: readonly string[], events: readonly TraceEvent[]): ShownStep[] {
  const stateAfter = (past: readonly TraceEvent[]): ShownStep["state"] => {
    const each = (textOf: (now: NonNullable<TraceEvent["changed"]>) => string) => {
      const points = names.map((name) => {
        // An event has only the variables that it changed. The defaults below are the first state.
        const changes = past.filter(({ server }) => server === name).map(({ changed }) => changed);
        return `${name} :> ${textOf(Object.assign({}, ...changes))}`;
      });
      return parseValue(`(${points.join(" @@ ")})`);
    };
    return new Map([
      ["role", each(({ role = "follower" }) => `"${role.toLowerCase()}"`)],
      ["term", each(({ currentTerm = 0 }) => `${currentTerm}`)],
      ["votedFor", each(({ votedFor }) => votedFor ?? '"none"')],
      ["votesGranted", each(({ votesGranted = [] }) => `{${votesGranted.join(", ")}}`)],
    ]);
  };
  const steps = events.map(({ action }, index) => ({
    action,
    state: stateAfter(events.slice(0, index + 1)),
  }));
  return [{ action: null, state: stateAfter([]) }, ...steps];
}

/** By the `id` of the exercise. The answer to a choice must be one of its choices. */
export const WORD_CHECKERS: Readonly<Record<string, Checker>> = {
  "1a": countOfStates,
  3: violatedInvariant("Exercise3", `${servers(3)} MaxTerm = 2`),
  4: violatedInvariant("Exercise4", logs(3, 2, 2)),
  12: missingRule,
};
