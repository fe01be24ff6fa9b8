/** A counterexample of another Raft, as text. */
import { describeDesign } from "../../../../../trace-check/index.ts";
import { counted } from "../../../../support/counted.ts";
import { excerpt, LONG_EXCERPT } from "../../../../support/text.ts";
import { failureText, moveLine, nameAfterWords } from "../../../moves/report.ts";
import { writeExactly } from "../protocol/protocol.ts";
import { repeatsIn } from "./counterexample-loops.ts";
import type { Counterexample, CounterexampleMove, Harm } from "./counterexample-types.ts";

const MAX_SETTINGS_LENGTH = 1000;

const CUT_SHORT = {
  shrinking: "The time limit has cut shrinking short, so fewer moves may show this failure.",
  harm: "The time limit has cut the search for harm short.",
};

/** Moves with the same key count as repeats of each other. */
export function keyOf({ move, mark = "", result, output }: CounterexampleMove): string {
  return `${move}${mark}\n${result}\n${output}`;
}

/** A move, with the move that sent its message. */
export function headlineOf({ move, sentIn, mark }: CounterexampleMove): string {
  const sent = sentIn === 0 ? "at the start" : `in move ${sentIn}`;
  return `${move}${sentIn === undefined ? "" : `, sent ${sent}`}${mark ? `    <- ${mark}` : ""}`;
}

function moveLines(move: CounterexampleMove): readonly string[] {
  const { number, result, output } = move;
  const printed = output === "" ? [] : output.split("\n").map((line) => `        | ${line}`);
  return [
    moveLine(number, headlineOf(move)),
    ...printed,
    ...(result === "" ? [] : [`        ${result}`]),
  ];
}

/** The lines of a list of moves. What repeats is shown once. */
function foldedLines(moves: readonly CounterexampleMove[]): readonly string[] {
  const blocks = moves.map(moveLines);
  for (const { start, length, times } of repeatsIn(moves.map(keyOf)).toReversed()) {
    const first = moves[start]?.number;
    const last = moves[start + length - 1]?.number;
    const end = moves[start + length * times - 1]?.number;
    const what = length === 1 ? `Move ${first} repeats` : `Moves ${first} to ${last} repeat`;
    const note = `      ${what} ${times - 1} more times with the same result, up to move ${end}.`;
    blocks.splice(start + length, length * (times - 1), [note]);
  }
  return blocks.flat();
}

function leftOutLines(count: number, kind: string): readonly string[] {
  return count === 0 ? [] : [`   … (only the trace has ${counted(count, kind)})`];
}

function endingLines(
  ending: NonNullable<Counterexample["ending"]>,
  movesBefore: number,
): readonly string[] {
  const { moves, loopStart, hasLoop, fault, leftOut, states } = ending;
  const leadIn = moves.slice(0, loopStart);
  const round = moves.slice(loopStart);
  const loop = [
    "",
    round.length === 0
      ? "Then no server sends anything."
      : "This loop then repeats to the end. Each of its moves is shown once:",
    ...round.flatMap(moveLines),
    ...leftOutLines(leftOut.round, "later move"),
  ];
  return [
    movesBefore > 0
      ? "The messages under way are lost. From here on, every message arrives."
      : "From the start, every message arrives.",
    ...(fault === undefined ? [] : [`There is one exception. ${fault}`]),
    ...leftOutLines(leftOut.leadIn, "earlier move"),
    ...foldedLines(leadIn),
    ...(hasLoop ? loop : []),
    "",
    "At the end:",
    ...states.map((state) => `  ${state}`),
  ];
}

/** The counterexample as the message of an error. It begins with the name that `allow` takes. */
export function counterexampleText(counterexample: Counterexample): string {
  return writeCounterexample(counterexample, titleOf(counterexample), reasonLines(counterexample));
}

/** The counterexample as a command prints it, after the word FAILED. It begins with what happened. */
export function counterexampleReport(counterexample: Counterexample): string {
  const { property, explanation, firstWrongStep } = counterexample;
  if (property === "Scenario") return counterexampleText(counterexample);

  const did = excerpt(firstWrongStep?.did ?? "", LONG_EXCERPT);
  const words = explanation.includes(did) ? explanation : `${did} ${explanation}`.trim();
  const title = nameAfterWords({ property, explanation: words });
  return writeCounterexample(counterexample, title, adviceLines(counterexample));
}

function writeCounterexample(
  counterexample: Counterexample,
  title: string,
  reasons: readonly string[],
): string {
  const { servers, moves, ending, warning } = counterexample;
  // A scenario often fails because a handler is not written yet. Then the moves add little.
  const isAdviceFirst = counterexample.property === "Scenario";
  return failureText({
    verdict: [title, ...consequenceLines(counterexample), ...(isAdviceFirst ? reasons : [])],
    start: startLines(counterexample),
    servers,
    moveCount: moves.length,
    moves: foldedLines(moves),
    paragraphs: [
      ending === null ? [] : endingLines(ending, moves.length),
      isAdviceFirst ? [] : reasons,
      warning === null ? [] : [warning],
      (counterexample.cutShort ?? []).map((work) => CUT_SHORT[work]),
    ],
  });
}

/** What is violated, and how. */
export function titleOf({ property, explanation }: Counterexample): string {
  return property === "Scenario" ? explanation : `${property}: ${explanation}`;
}

/** The lines below the title: the harm, and what goes wrong again and again. */
export function consequenceLines(counterexample: Counterexample): readonly string[] {
  const design = counterexample.firstWrongStep?.safeDesign;
  return [
    ...(design ? describeDesign(design, { hasHarm: counterexample.harm !== null }) : []),
    ...harmLines(counterexample),
    ...(counterexample.diagnosis === null ? [] : [counterexample.diagnosis]),
  ];
}

/** What the broken rule leads to, or that the search has found nothing. */
function harmLines({ property, harm, movesWithoutHarm }: Counterexample): readonly string[] {
  if (harm !== null)
    return harm.property === property
      ? []
      : [`${attributeHarm(property, harm)} ${harm.property}: ${harm.explanation}`];
  if (movesWithoutHarm === undefined) return [];
  if (movesWithoutHarm === 0)
    return ["No search for harm was made. To make one, add --harm-moves 100000."];
  return [`A search of ${counted(movesWithoutHarm, "more move")} has found no harm from it.`];
}

/** A rule is blamed for harm only if no other rule is broken before it. */
function attributeHarm(rule: string, { alsoBroken = [] }: Harm): string {
  if (alsoBroken === null)
    return "Harm follows. The moves in between cannot be checked, so it may have another cause.";
  if (alsoBroken.length === 0) return "It leads to harm.";
  return `Harm follows after ${[rule, ...alsoBroken].join(" and ")} are broken. Each may be its cause.`;
}

function startLines({ voters, settings }: Counterexample): readonly string[] {
  const chosen = Object.entries(settings ?? {}).map(
    ([name, value]) => `${name} ${writeExactly(value)}`,
  );
  return [
    ...(voters === null ? [] : [`The first voters are ${voters.join(", ")}.`]),
    ...(chosen.length === 0
      ? []
      : [excerpt(`The settings are: ${chosen.join(", ")}.`, MAX_SETTINGS_LENGTH)]),
  ];
}

/** What a server did, the rule that it broke, and what it should have done. */
export function reasonLines(counterexample: Counterexample): readonly string[] {
  const { firstWrongStep, harm } = counterexample;
  const label = harm === null ? "Last move:" : "The cause:";
  const did = firstWrongStep && excerpt(`${label} ${firstWrongStep.did}`, LONG_EXCERPT);
  return [...(did === null ? [] : [did]), ...adviceLines(counterexample)];
}

function adviceLines(counterexample: Counterexample): readonly string[] {
  const { firstWrongStep, advice, movesWithoutHarm = 0 } = counterexample;
  if (firstWrongStep === null) return advice === undefined ? [] : [`Hint:      ${advice}`];
  const { because, instead, known, safeDesign } = firstWrongStep;
  const { property, narrowName = property } = counterexample;
  const allow = firstWrongStep.allow?.replace(`--allow ${property} `, `--allow ${narrowName} `);
  const rules = because.flatMap(({ meaning }) => meaning ?? []);
  return [
    ...rules.map(
      ({ sentence, section }) =>
        `The rule:  ${sentence}${section && ` (Raft, section ${section})`}`,
    ),
    ...(instead ? [`Instead:   ${instead}`] : []),
    ...(known ? [`Known:     ${known}`] : []),
    // Without a search, this would invite the reader to allow a rule that hides harm.
    ...(allow && !safeDesign && movesWithoutHarm > 0 ? [`By design? ${allow}`] : []),
  ].map((line) => excerpt(line, LONG_EXCERPT));
}
