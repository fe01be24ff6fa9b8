/** What is said of a divergence, under the labels that every report for people has. */

import { byNumber, counted } from "../../src/trace/counted.ts";
import type { Explanation } from "../explaining/explain.ts";
import type { Meaning } from "../explaining/meanings.ts";
import type { ComesNearest, NearAction, Reason } from "../explaining/reasons.ts";
import { joined } from "../explaining/text.ts";

/** A sentence, with what it rests on. */
export interface Sentence {
  readonly text: string;
  /** The facts of a rule; without any where the sentence has them. */
  readonly facts: readonly string[];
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
function reasonSentence({ name, holds, meaning, facts }: Reason): Sentence {
  const says = holds === null ? name : `${name} is ${holds}`;
  if (meaning === undefined) return plain(facts === null ? `${says}.` : `${says}: ${facts}`);
  return { text: `${says}: ${meaningText(meaning)}`, facts: facts === null ? [] : [facts] };
}

function nearActionSentences(near: NearAction): readonly Sentence[] {
  return [plain(nearActionText(near)), ...near.because.map(reasonSentence)];
}

/** Where what else the event says cannot be held against its action. */
export function notAllText({ becauseIsAll, kind }: Explanation): readonly string[] {
  if (becauseIsAll || kind !== "notEnabled") return [];
  return [
    "There may be more differences: the spec has no result for this action while that guard is false.",
  ];
}

/** Which rules forgotten come nearest to the event, and what they leave. */
export function nearestText({ rules, sentence, left }: ComesNearest): string {
  const names = joined(rules, "and");
  const missing = `${names} ${byNumber(rules.length, "is", "are")} missing: ${sentence}`;
  return left.length === 0 ? missing : `${missing} That does not explain ${joined(left, "and")}.`;
}

/** What another action makes of the event: what differs follows. */
export function nearActionText({ action, because }: NearAction): string {
  if (because.length === 0) return `Logged as ${action}, it would be a step of the spec.`;
  return `Logged as ${action}, it would have ${counted(because.length, "difference")}:`;
}

/** The sentence, and where the paper says it. */
function meaningText({ sentence, section }: Meaning): string {
  return section === "" ? sentence : `${sentence} (Raft, section ${section})`;
}
