/**
 * Searches for a violation that a forgotten rule causes. It takes thousands of random walks through
 * the implementation, with the fuzzer's scheduler. Later walks continue from points where the
 * forgotten rule made a difference.
 *
 * A result is shrunk, and counts only if the specification confirms the violation. So a result is
 * certain, but finding nothing proves nothing.
 */

import { Random, scatter } from "../../../../support/random.ts";
import type { Move } from "../move.ts";
import { replaySteps } from "../replay.ts";
import { makeMove, newSession, type Session } from "../session.ts";
import type { RuleWords } from "../sources.ts";
import { Corpus } from "./corpus.ts";
import { continueWalk } from "./scheduled-walk.ts";
import { shrink } from "./shrink.ts";
import { type Start, startAt } from "./start.ts";
import { type IsWanted, Trial } from "./trial.ts";
import { type TrialStep, Walk } from "./walk.ts";

export interface SearchProgress {
  /** Walks that were tried, and the steps that they took. */
  readonly walks: number;
  readonly steps: number;
}

export interface Found {
  /** The execution that breaks the property, from where the search began or from a new cluster. */
  readonly session: Session;
  /** The position at which the search began. */
  readonly from: number;
  readonly broken: readonly string[];
}

export interface SearchResult extends SearchProgress {
  /** Null if nothing was found before the search was ended. */
  readonly found: Found | null;
}

export interface SearchOptions {
  readonly session: Session;
  readonly rule: RuleWords;
  readonly seed: number;
  /** Is awaited regularly, so that the caller can yield to the browser. False ends the search. */
  readonly yieldControl: (progress: SearchProgress) => boolean | Promise<boolean>;
}

/**
 * The violations that a client or a reader of the paper cares about. Other properties only restate
 * a rule.
 */
const HARM: readonly string[] = [
  "ElectionSafety",
  "LeaderAppendOnly",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
  "AppliedEntriesAgree",
  "CommittedOnMajority",
  "ReadsSeeWhatWasCommitted",
];

/** Some violations need this many servers. A search from a new cluster tries that size too. */
const LARGER_CLUSTER = 5;
const WALKS_BEFORE_LARGER_CLUSTER = 1500;
const STEPS_BETWEEN_YIELDS = 200;
/** The shortest of several results is shown. These limit how many are sought, and for how long. */
const MAX_RESULTS = 5;
const FURTHER_WALKS = 300;
/** The search goes on for this factor of the walks up to the first result, plus `FURTHER_WALKS`. */
const WALKS_FACTOR = 1.25;

/** Searches until something is found, or `yieldControl` ends it. */
export async function search(options: SearchOptions): Promise<SearchResult> {
  const { session, rule, seed } = options;
  const random = new Random(scatter(seed));
  const violated = session.path.violatedAt(session.position);
  const isWanted: IsWanted = (name) =>
    (HARM.includes(name) || name === rule.lost) && !violated.has(name);
  const here = { start: startAt(session), corpus: new Corpus() };
  const largerStart = largerThan(here.start, rule.name);
  const larger = largerStart === null ? here : { start: largerStart, corpus: new Corpus() };
  let walks = 0;
  let steps = 0;
  let yields = 0;
  // Asks the caller only once in `STEPS_BETWEEN_YIELDS` steps of walks.
  const yieldControl = async (): Promise<boolean> => {
    const before = yields;
    yields = Math.floor(steps / STEPS_BETWEEN_YIELDS);
    return yields === before || (await options.yieldControl({ walks, steps }));
  };
  const results: Found[] = [];
  let lastWalk = Number.POSITIVE_INFINITY;
  while (results.length < MAX_RESULTS && walks < lastWalk && (await yieldControl())) {
    const { start, corpus } =
      walks > WALKS_BEFORE_LARGER_CLUSTER && walks % 2 === 1 ? larger : here;
    const trial = new Trial(start, rule.name, isWanted);
    const taken = walkOnce(trial, rule, corpus, random);
    walks++;
    steps += taken.length;
    if (trial.violated === null) continue;
    // Shrinking counts no steps, so it asks the caller before each attempt.
    const beforeAttempt = async () => await options.yieldControl({ walks, steps });
    const shrunk = await shrink(start, taken, rule.name, isWanted, beforeAttempt);
    // Only the oracles have checked the shrunk walk. If the spec does not confirm it, the whole
    // walk is tried.
    const found = confirmed(start, shrunk, isWanted) ?? confirmed(start, taken, isWanted);
    if (found === null) continue;
    results.push(found);
    lastWalk = Math.min(lastWalk, Math.round(WALKS_FACTOR * walks) + FURTHER_WALKS);
  }
  return { walks, steps, found: results.sort((a, b) => lengthOf(a) - lengthOf(b))[0] ?? null };
}

/** Takes one walk, and returns its steps. If it finds nothing, later walks may continue from it. */
function walkOnce(trial: Trial, { name }: RuleWords, corpus: Corpus, random: Random) {
  const walk = new Walk(trial, corpus.prefix(random));
  continueWalk(walk, name, random);
  if (trial.violated === null) corpus.add(walk, random);
  return walk.steps;
}

/** Replays the steps in spec and code; null if the spec sees no wanted violation. */
function confirmed(start: Start, steps: readonly TrialStep[], isWanted: IsWanted): Found | null {
  const session = replaySteps(start.session, steps);
  if (typeof session === "string") return null;
  const broken = [...session.path.violatedAt(session.position).keys()].filter(isWanted);
  return broken.length === 0 ? null : { session, from: start.session.position, broken };
}

function lengthOf({ session, from }: Found): number {
  return session.position - from;
}

/**
 * A new cluster of `LARGER_CLUSTER` servers. Null if the user has taken steps, which a result must
 * continue, or if the cluster is that large already.
 */
function largerThan(start: Start, rule: string): Start | null {
  if (start.steps.length > 0 || start.servers.length >= LARGER_CLUSTER) return null;
  const forget: Move = { kind: "forget", forgotten: { rule, where: "both" } };
  const session = makeMove(newSession(LARGER_CLUSTER), forget);
  return typeof session === "string" ? null : startAt(session);
}
