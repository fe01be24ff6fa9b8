/** Tries the proposer's guesses on the whole trace, and keeps the proposal that gets furthest. */
import { TraceFormatError } from "../src/trace/error.ts";
import type { ChecksOptions as AttemptOptions } from "./checks.ts";
import type { Outcome as Attempt } from "./outcome.ts";
import type { Section } from "./read/files/sections.ts";
import { mapSections, type OpenMapping, openMapping } from "./read/mapping/canonical.ts";
import type { Guess } from "./read/mapping/guess.ts";
import { type Findings, type Proposal, propose } from "./read/mapping/propose.ts";
import type { SpellingOptions } from "./read/mapping/spellings.ts";
import type { Sample } from "./read/mapping/survey.ts";
import { locationText } from "./report/formats/certification.ts";
import { checkCanonical as attemptCheck } from "./stages.ts";

/** Each trial checks the trace once more, up to its first failure. */
const MAX_TRIALS = 12;

/** With another path for such a field, a faulty Raft may pass. So a pass does not speak for it. */
const YES_OR_NO = /:(success|voteGranted)=|\.stateDigest=/;

/** A correct trace breaks rules if one of these is not read. They are tried first. */
export const MAY_EXPLAIN =
  /line\.restarted=|^state\.snapshotIndex=|:preVote=|=(\w+Request|PreVote)$/;

const VERDICTS = ["invalid", "failed", "uncertified", "certified"] as const;

/** The check of a trace with one mapping. */
export interface Trial {
  readonly mapping: OpenMapping;
  readonly outcome: Attempt | TraceFormatError;
  readonly verdict: (typeof VERDICTS)[number];
  /** The line at which the check has stopped. */
  readonly line: number;
  /** What has stopped it, as a clause. */
  readonly finding: string;
}

export async function tryMapping(
  sections: readonly Section[],
  entries: readonly string[],
  options: AttemptOptions & SpellingOptions,
): Promise<Trial> {
  const mapping = openMapping(sections[0]?.header.value, entries, options);
  try {
    const outcome = await attemptCheck(await mapSections(sections, mapping), options);
    const { broken, part } = outcome;
    const [open] = part.counts.uncertified ?? [];
    const trial = { mapping, outcome, line: (broken ?? open)?.line ?? 0 };
    if (broken)
      return {
        ...trial,
        verdict: "failed",
        finding: `${locationText(broken)} would break ${broken.rule}`,
      };
    if (open)
      return { ...trial, verdict: "uncertified", finding: `no rule is broken, but ${open.reason}` };
    return { ...trial, verdict: "certified", finding: "the trace would pass" };
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    const finding = `the trace cannot be checked (${error.message})`;
    return { mapping, outcome: error, verdict: "invalid", line: error.line, finding };
  }
}

export function isBetter(one: Trial, other: Trial): boolean {
  const gain = VERDICTS.indexOf(one.verdict) - VERDICTS.indexOf(other.verdict);
  // A guess without evidence must not turn an error into an accusation.
  return gain === 0 ? one.line > other.line : gain > 0 && one.verdict !== "failed";
}

export interface TriedProposal extends Proposal {
  readonly trial: Trial;
  /** By a possible entry: its trial's finding, if that is not a pass. */
  readonly remarks: ReadonlyMap<string, string>;
  /** The possible entries that may show a fault, and that no trial has cleared. */
  readonly doubts: readonly Guess[];
}

/**
 * A guess by name always stays, because a failure with it may be a real fault. A guess by values
 * may give way to another path. An entry without evidence is taken only if it helps.
 *
 * @param check tries these guesses beside the stated entries
 */
export async function findProposal(
  sample: Sample,
  stated: readonly string[],
  { withoutLibraries }: SpellingOptions,
  check: (guesses: readonly Guess[]) => Promise<Trial>,
): Promise<TriedProposal> {
  let findings: Findings = { withoutLibraries, accepted: [], refuted: new Set() };
  let best = propose(sample, stated, findings);
  let trial = await check(best.guesses);
  const remarks = new Map<string, string>();
  const tried = new Set<string>();
  // In a wire trace a missing field has a meaning, so a pass depends on each possible one.
  const mayHideFault = ({ entry }: Guess) =>
    best.survey.isWire &&
    (/:(?!id|preVote|done)\w+=|^applied\./.test(entry) ||
      (entry.endsWith("Response") &&
        (entry.endsWith("VoteResponse") ||
          best.survey.groups.every(({ kind }) => !entry.endsWith(`=${kind}`)))));
  while (tried.size < MAX_TRIALS) {
    const weak = [
      ...best.possible.filter(({ entry }) => MAY_EXPLAIN.test(entry)),
      // `ack` may also be the next index that the follower expects.
      ...best.guesses
        .filter(
          ({ entry }) =>
            /:matchIndex=\D*ack\D*$/i.test(entry) && trial.finding.endsWith("AcknowledgedIndex"),
        )
        .map((it): Guess => ({ ...it, entry: `${it.entry}-1`, evidence: "none" })),
      ...best.possible,
      ...best.guesses.filter(
        ({ evidence, entry }) => evidence === "values" && !YES_OR_NO.test(entry),
      ),
    ];
    const open = trial.verdict === "certified" ? best.possible.filter(mayHideFault) : weak;
    const guess = open.find(({ entry }) => !tried.has(entry));
    if (guess === undefined) break;
    tried.add(guess.entry);
    const next =
      guess.evidence === "none"
        ? { ...findings, accepted: [...findings.accepted, guess] }
        : { ...findings, refuted: new Set([...findings.refuted, guess.entry]) };
    const other = propose(sample, stated, next);
    if (other.guesses.length < best.guesses.length && !guess.entry.startsWith("state.snapshot"))
      continue;
    const otherTrial = await check(other.guesses);
    if (isBetter(otherTrial, trial)) [findings, best, trial] = [next, other, otherTrial];
    else if (otherTrial.verdict !== "certified") remarks.set(guess.entry, otherTrial.finding);
  }
  const isOpen = ({ entry }: Guess) => remarks.has(entry) || !tried.has(entry);
  return { ...best, trial, remarks, doubts: best.possible.filter(mayHideFault).filter(isOpen) };
}
