/** What is said of a divergence, under the labels that every report for people has. */

import { byNumber, counted } from "../../src/trace/counted.ts";
import type { Explanation } from "../explaining/explain.ts";
import type { ComesNearest, NearAction, Reason } from "../explaining/reasons.ts";
import { joined } from "../explaining/text.ts";

/** A sentence, with what it rests on. */
export interface Sentence {
  readonly text: string;
  /** The facts of a rule; without any where the sentence has them. */
  readonly facts: readonly string[];
  /** The reason that it words, for a report that marks its parts. */
  readonly reason?: Reason;
}

export interface ReportSection {
  readonly label: "why not" | "instead" | "looks like" | "nearest" | "or logged";
  readonly said: readonly Sentence[];
}

/** Why not, what instead, and what it looks like: only what there is to say. */
export function reportSections(divergence: Explanation): readonly ReportSection[] {
  const { because, instead, looksLike, comesNearest, nearActions, hints } = divergence;
  const told: readonly ReportSection[] = [
    {
      label: "why not",
      said: [...because.map(reasonSentence), ...notAllText(divergence).map(plain)],
    },
    { label: "instead", said: [plain(instead)] },
    {
      label: "looks like",
      said: [...looksLike.map(forgottenText), ...comesNearest.map(nearestText)].map(plain),
    },
    { label: "nearest", said: nearActions.flatMap(nearActionSentences) },
    { label: "or logged", said: hints.map(plain) },
  ];
  return told.filter(({ said }) => said.length > 0);
}

/** The same as paragraphs. */
export function paragraphsOf({ said }: ReportSection): readonly string[] {
  return said.flatMap(({ text, facts }) => [text, ...facts]);
}

function forgottenText({ rule, sentence }: Explanation["looksLike"][number]): string {
  return `${rule} is missing: ${sentence}`;
}

function plain(text: string): Sentence {
  return { text, facts: [] };
}

/** What speaks against the event, in the words of its rule; of a variable, both its values. */
function reasonSentence(reason: Reason): Sentence {
  const { name, holds, meaning, facts } = reason;
  const says = holds === null ? name : `${name} is ${holds}`;
  if (meaning === undefined)
    return { text: facts === null ? `${says}.` : `${says}: ${facts}`, facts: [], reason };
  const section = meaning.section === "" ? "" : ` (Raft, section ${meaning.section})`;
  return {
    text: `${says}: ${meaning.sentence}${section}`,
    facts: facts === null ? [] : [facts],
    reason,
  };
}

/** What another action makes of the event, and what differs. */
function nearActionSentences({ action, because }: NearAction): readonly Sentence[] {
  const result =
    because.length === 0
      ? "be a step of the spec."
      : `have ${counted(because.length, "difference")}:`;
  return [plain(`Logged as ${action}, it would ${result}`), ...because.map(reasonSentence)];
}

/** Where what else the event says cannot be held against its action. */
function notAllText({ becauseIsAll, kind }: Explanation): readonly string[] {
  if (becauseIsAll || kind !== "notEnabled") return [];
  return [
    "There may be more differences: the spec has no result for this action while that guard is false.",
  ];
}

/** Which rules forgotten come nearest to the event, and what they leave. */
function nearestText({ rules, sentence, left }: ComesNearest): string {
  const names = joined(rules, "and");
  const missing = `${names} ${byNumber(rules.length, "is", "are")} missing: ${sentence}`;
  return left.length === 0 ? missing : `${missing} That does not explain ${joined(left, "and")}.`;
}
