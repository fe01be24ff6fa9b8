/** Turns the groups of failures of another Raft into rows, within the time that is left. */

import { describeDesign, listWaivedRules } from "../../../../../trace-check/index.ts";
import type { Deadline } from "../../../engine/deadline.ts";
import { foldConsequences, type Group, type Sighting } from "../../../engine/groups.ts";
import {
  type CauseKind,
  type CauseRow,
  compareRows,
  isHarm,
  rankRule,
  summarize,
} from "../../../engine/table.ts";
import { formatMove } from "../../../moves/move.ts";
import type { Schedule } from "../../../moves/schedule.ts";
import { parseSchedule } from "../../../moves/schedule-file.ts";
import { explain } from "../../../moves/shrink/explain.ts";
import { READABLE_MOVES } from "../../../moves/shrink/shrink.ts";
import type { Counterexample } from "../counterexample/counterexample.ts";
import { findOf, harmFindOf } from "../explain/find.ts";
import { replay } from "../faults/replay.ts";
import { PROGRESS_PROPERTIES } from "../progress/progress.ts";
import { listPlaces } from "../protocol/exceptions.ts";
import { AdapterError, Interrupted } from "../protocol/protocol.ts";
import { listRules } from "../world/checks/skips.ts";
import type { Subject } from "../world/world.ts";

/** The first shrinking gets this share of the time, and the search for harm this share of the rest. */
const SHARE_FOR_SHRINKING = 0.5;
const SHARE_FOR_HARM = 0.8;

const CRASHES = ["NeverThrows", "NeverExits", "NeverHangs"];

/**
 * A failure that stands for its group.
 *
 * A group is all failures with one cause, and becomes at most one row of the table. For example, 12
 * runs throw at the same place. One of them is the example: only it is shrunk, and its row counts
 * 12 runs.
 */
export interface Example extends Sighting {
  readonly counterexample: Counterexample;
  /** Its schedule before shrinking. */
  readonly long: Schedule;
}

/** A row, before its files are written. */
export interface ListedCause {
  readonly row: Omit<CauseRow, "replay">;
  readonly counterexample: Counterexample;
}

interface Limits {
  readonly deadline: Deadline;
  readonly harmMoves: number;
  clusterOf(seed: number): Schedule;
}

/** @param long the schedule from which the counterexample was shrunk, if it was */
export function makeExample(key: string, counterexample: Counterexample, long?: Schedule): Example {
  const schedule = parseSchedule(counterexample.schedule);
  const { property } = counterexample;
  const after = [...new Set(listRules(schedule.adapter?.skips).flatMap(listWaivedRules))];
  return {
    key,
    property,
    after,
    length: schedule.moves.length,
    counterexample,
    long: long ?? schedule,
  };
}

/** The rows in the order of the table. Each step keeps the cause of its example. */
export async function explainGroups(
  subject: Subject,
  groups: readonly Group<Example>[],
  { deadline, harmMoves, clusterOf }: Limits,
): Promise<readonly ListedCause[]> {
  // This comes first, because it often removes the broken rules that a failure does not need.
  await improveEach(subject, groups, deadline.share(SHARE_FOR_SHRINKING), (own, { example }) =>
    explain(findOf(own, example.counterexample)),
  );

  const unavoidable = await listUnavoidableRules(subject, groups, clusterOf(0));
  const isBystander = ({ property, counterexample }: Example) =>
    unavoidable.includes(property) || counterexample.firstWrongStep?.safeDesign !== undefined;
  // The same rule in another handler is another cause, and no consequence.
  const rows = foldConsequences(
    groups,
    ({ property }, { example }) =>
      isHarm(property) || (property !== example.property && !isBystander(example)),
  );

  const rules = rows.filter(({ example }) => classify(example.counterexample) === "rule");
  await improveEach(
    subject,
    rules,
    deadline.share(SHARE_FOR_HARM),
    (own, { example, consequences }) => {
      const harmful = consequences.filter(({ property }) => isHarm(property));
      const candidates = harmful.map(({ counterexample }) =>
        parseSchedule(counterexample.schedule),
      );
      const origin = { long: example.long, clusterOf, candidates };
      return explain(harmFindOf(own, example.counterexample, origin, harmMoves));
    },
  );

  // Another run with the same cause may shrink further.
  const long = rows.filter(
    ({ example }) => example.length > READABLE_MOVES && !example.counterexample.harm,
  );
  await improveEach(subject, long, deadline, async (own, { example: { counterexample } }) => ({
    ...counterexample,
    ...(await explain(findOf(own, counterexample), clusterOf)),
  }));

  const listed = rows.flatMap(({ example }) => (isBystander(example) ? [] : example.property));
  const causes = rows.map((row) => describeGroup(row, listed));
  return omitHarmfulAdvice(causes).sort((a, b) => compareRows(a.row, b.row));
}

/** No row advises a name after which some row shows harm. */
function omitHarmfulAdvice(causes: readonly ListedCause[]): ListedCause[] {
  const harmful = causes.flatMap(({ row, counterexample }) =>
    row.harm === null || row.kind === "design" ? [] : (counterexample.narrowName ?? []),
  );
  return causes.map(({ row, counterexample }) => {
    const isHarmful = row.kind === "rule" && harmful.includes(counterexample.narrowName ?? "");
    return { row, counterexample: isHarmful ? omitAllowAdvice(counterexample) : counterexample };
  });
}

/** Replaces the example of each group. Short ones go first, and leave their time to the long ones. */
async function improveEach(
  subject: Subject,
  groups: readonly Group<Example>[],
  deadline: Deadline,
  improve: (subject: Subject, group: Group<Example>) => Promise<Counterexample>,
): Promise<void> {
  const sorted = groups.toSorted((a, b) => a.example.length - b.example.length);
  for (const [done, group] of sorted.entries()) {
    if (deadline.isOver()) return;
    const { key, long, counterexample } = group.example;
    const skips = parseSchedule(counterexample.schedule).adapter?.skips;
    const own = {
      ...subject,
      skips,
      cause: key,
      deadline: deadline.share(1 / (sorted.length - done)),
    };
    group.example = makeExample(key, await improve(own, group), long);
  }
}

/** The rules that a run without faults breaks. Nearly every failure comes after them. */
async function listUnavoidableRules(
  subject: Subject,
  groups: readonly Group<Example>[],
  cluster: Schedule,
): Promise<readonly string[]> {
  const rules = groups.flatMap(({ example }) => example.after);
  if (rules.length === 0) return [];

  const skips = [...new Set([...rules, ...groups.map(({ example }) => example.property)])];
  const calm = { ...cluster, adapter: { seed: 0, heals: true, staysDown: true } };
  try {
    const { trace } = await replay({ ...subject, skips }, calm);
    return trace.allowed.filter(({ count }) => count > 0).map(({ rule }) => rule);
  } catch (error) {
    // Then no failure loses its row.
    if (error instanceof AdapterError || error instanceof Interrupted) return rules;
    throw error;
  }
}

/** The kind of a failure, without regard to the harm that may follow it. */
function classify({ property }: Counterexample): CauseKind {
  if (isHarm(property)) return "harm";
  if (CRASHES.includes(property)) return "crash";
  return PROGRESS_PROPERTIES.includes(property) ? "stall" : "rule";
}

function describeGroup(
  { example, count, consequences }: Group<Example>,
  listed: readonly string[],
): ListedCause {
  const { counterexample, property, after } = example;
  const { schedule } = counterexample;
  // Without time for a search, the harm of a run that has skipped the rule still counts.
  const seen = consequences.find((each) => isHarm(each.property));
  const harm = (counterexample.harm ?? seen)?.property ?? null;
  const others = new Set([...after, ...(counterexample.harm?.alsoBroken ?? seen?.after ?? [])]);
  const alsoBroken = [...others].filter((rule) => rule !== property);
  const later = new Set(consequences.map((each) => each.property));

  const kind = classify(counterexample);
  const row = {
    kind: kind === "rule" ? rankRule({ harm, alsoBroken }, listed) : kind,
    property,
    count,
    summary: summarizeFailure(counterexample, kind),
    harm,
    alsoBroken,
    followedBy: [...later].filter((each) => each !== harm && each !== property),
    schedule: parseSchedule(schedule).moves.map(formatMove),
  };

  if (row.kind === "harm") return { row, counterexample: omitAllowAdvice(counterexample) };

  const design = counterexample.firstWrongStep?.safeDesign;
  if (design === undefined || row.kind !== "rule") return { row, counterexample };
  const summary = describeDesign(design, { hasHarm: harm !== null }).join(" ");
  return { row: { ...row, kind: "design", summary }, counterexample };
}

function summarizeFailure(
  { property, explanation, diagnosis }: Counterexample,
  kind: CauseKind,
): string {
  const line = summarize(
    kind === "stall" && diagnosis ? `${explanation}. ${diagnosis}` : explanation,
  );
  if (property !== "NeverThrows") return line;

  // Two rows may differ only in this.
  const places = listPlaces(explanation).filter((each) => !line.includes(each));
  return places.length === 0 ? line : `${line} (at ${places.join(", from ")})`;
}

/** If only another run has shown the harm, the example must not call its step harmless. */
function omitAllowAdvice(counterexample: Counterexample): Counterexample {
  const { movesWithoutHarm: _, firstWrongStep, ...others } = counterexample;
  if (counterexample.harm !== null || firstWrongStep === null) return counterexample;
  return { ...others, firstWrongStep: { ...firstWrongStep, safeDesign: undefined } };
}

/** The row of runs without a verdict. It accuses nobody, so it has no counterexample. */
export function describeQuestion(text: string, count: number, replay: string): CauseRow {
  const [summary = ""] = text.split("\n", 1);
  const nothing = { harm: null, alsoBroken: [], followedBy: [], schedule: [] };
  return { kind: "question", property: "no verdict", count, summary, ...nothing, replay };
}
