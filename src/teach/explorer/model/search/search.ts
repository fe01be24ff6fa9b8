/**
 * A search, from a moment on, for a way to what is lost when a rule is forgotten. It walks at
 * random through the implementation, many thousand times, step by step or from one leader to the next ([leaderships](leadership-walk.ts)),
 * each time with dials of its own; where
 * the forgotten rule has made a difference, others go on from there. What is found is shrunk, and
 * counts once the specification, too, sees the property fall. So what it finds stands, and where
 * it finds nothing there may still be something.
 */

import { Random, scatter } from "../../../../fuzz/sim/random.ts";
import { ACTION, RULE } from "../../../../trace/protocol/index.ts";
import type { Move } from "../move.ts";
import { replaySteps } from "../replay.ts";
import { make, newSession, type Session } from "../session.ts";
import type { RuleWords } from "../sources.ts";
import { drawDials } from "./dials.ts";
import { LeadershipWalk } from "./leadership-walk.ts";
import { RandomWalk } from "./random-walk.ts";
import { Seeds } from "./seeds.ts";
import { shrink } from "./shrink.ts";
import { type Start, startAt } from "./start.ts";
import { type IsWanted, Trial } from "./trial.ts";
import type { TrialStep } from "./walk.ts";

export interface SearchProgress {
  /** Walks that were tried, and the steps that they took. */
  readonly walks: number;
  readonly steps: number;
}

export interface Found {
  /** The execution that breaks the property, from where the search began or from a new cluster. */
  readonly session: Session;
  /** The place in it at which the search began. */
  readonly from: number;
  readonly broken: readonly string[];
}

export interface SearchResult extends SearchProgress {
  /** Null where nothing was found until the search was ended. */
  readonly found: Found | null;
}

export interface SearchOptions {
  readonly session: Session;
  readonly rule: RuleWords;
  readonly seed: number;
  /** Awaited now and then: false ends the search. */
  readonly breathe: (progress: SearchProgress) => boolean | Promise<boolean>;
}

/** What a client, or a reader of the paper, would call harm: the rest only says what was forgotten. */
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

/** So many servers some harm takes: they are tried where nothing has happened yet. */
const MORE_SERVERS = 5;
const WALKS_WITH_FEW = 1500;
const STEPS_BETWEEN_BREATHS = 200;
/** Of several ways the shortest is shown: how many are looked for, and for how long. */
const MOST_FINDS = 5;
const FURTHER_WALKS = 300;

/** Searches until something is found, or `breathe` ends it. */
export async function search(options: SearchOptions): Promise<SearchResult> {
  const { session, rule, seed } = options;
  const random = new Random(scatter(seed));
  const fallen = session.path.fallenAt(session.position);
  const isWanted: IsWanted = (name) =>
    (HARM.includes(name) || name === rule.lost) && !fallen.has(name);
  const here = { start: startAt(session), seeds: new Seeds() };
  const largerStart = largerThan(here.start, rule.name);
  const larger = largerStart === null ? here : { start: largerStart, seeds: new Seeds() };
  let walks = 0;
  let steps = 0;
  let breaths = 0;
  const breathe = async (): Promise<boolean> => {
    const before = breaths;
    breaths = Math.floor(steps / STEPS_BETWEEN_BREATHS);
    return breaths === before || (await options.breathe({ walks, steps }));
  };
  const finds: Found[] = [];
  let lastWalk = Number.POSITIVE_INFINITY;
  while (finds.length < MOST_FINDS && walks < lastWalk && (await breathe())) {
    const { start, seeds } = walks > WALKS_WITH_FEW && walks % 2 === 1 ? larger : here;
    const trial = new Trial(start, rule.name, isWanted);
    const taken = walkOnce(trial, rule, seeds, random);
    walks++;
    steps += taken.length;
    if (trial.fallen === null) continue;
    const shrunk = await shrink(start, taken, rule.name, isWanted, breathe);
    const found = confirmed(start, shrunk, isWanted) ?? confirmed(start, taken, isWanted);
    if (found === null) continue;
    finds.push(found);
    lastWalk = Math.min(lastWalk, Math.round(1.25 * walks) + FURTHER_WALKS);
  }
  return { walks, steps, found: finds.sort((a, b) => lengthOf(a) - lengthOf(b))[0] ?? null };
}

/** The steps of another walk. Where it finds nothing, later ones may go on from it. */
function walkOnce(trial: Trial, { name }: RuleWords, seeds: Seeds, random: Random) {
  const recovers = ACTION.Restart.rules.includes(name);
  const dials = seeds.dials(random) ?? drawDials(random, RULE[name].module, recovers);
  const Kind = dials.byLeaders ? LeadershipWalk : RandomWalk;
  const walk = new Kind(trial, dials, random, seeds.beginning(random));
  walk.run();
  if (trial.fallen === null) seeds.add(walk, dials, random);
  return walk.steps;
}

/** The steps as both sides take them; null where the spec sees no harm in them. */
function confirmed(start: Start, steps: readonly TrialStep[], isWanted: IsWanted): Found | null {
  const session = replaySteps(start.session, steps);
  if (typeof session === "string") return null;
  const broken = [...session.path.fallenAt(session.position).keys()].filter(isWanted);
  return broken.length === 0 ? null : { session, from: start.session.position, broken };
}

function lengthOf({ session, from }: Found): number {
  return session.position - from;
}

function largerThan(start: Start, rule: string): Start | null {
  if (start.steps.length > 0 || start.servers.length >= MORE_SERVERS) return null;
  const forget: Move = { kind: "forget", forgotten: { rule, where: "both" } };
  const session = make(newSession(MORE_SERVERS), forget);
  return typeof session === "string" ? null : startAt(session);
}
