/** Many runs of another Raft, up to the first failure. */

import {
  type AllowedRule,
  isCoveredByProof,
  joinAllowed,
} from "../../../../../trace-check/index.ts";
import { counted } from "../../../../support/counted.ts";
import { IS_SPEC_PROVED } from "../../../../tla/engine/unproved.ts";
import { search } from "../../../engine/search.ts";
import type { CauseRow } from "../../../engine/table.ts";
import { addFaults, type FaultCounts, noFaults } from "../../../moves/faults.ts";
import type { SimulationParameters } from "../../../moves/parameters.ts";
import { MovePlanner, type MoveTarget } from "../../../moves/planner.ts";
import type { Schedule } from "../../../moves/schedule.ts";
import { explain } from "../../../moves/shrink/explain.ts";
import { type Counterexample, counterexampleOf } from "../counterexample/counterexample.ts";
import { findOf } from "../explain/find.ts";
import { replayToHarm } from "../explain/harm.ts";
import { excuseByRoot } from "../explain/root-stalls.ts";
import { replay } from "../faults/replay.ts";
import { emptySchedule } from "../faults/run.ts";
import { readAnswer } from "../protocol/answer.ts";
import { readOffers } from "../protocol/offers.ts";
import { type Adapter, AdapterError, withContext } from "../protocol/protocol.ts";
import { type CheckMode, OpenQuestion } from "../world/checks/checked-trace.ts";
import { SEARCH_DEMANDS } from "../world/checks/demands.ts";
import {
  formatRequests,
  joinRequests,
  listNeverDone,
  type RequestCounts,
} from "../world/checks/request-counts.ts";
import { RUN_NOTES, type RunNote } from "../world/run-note.ts";
import type { Subject } from "../world/world.ts";
import { listAllowedDemands } from "./allowing.ts";
import { joinCertificates, NONE_TRIED, type RunCertificates } from "./certified-runs.ts";
import {
  addEarlyEnd,
  describeEarlyEnds,
  describeMostEnded,
  describeUnusedPlaces,
  type EarlyEnd,
} from "./early-ends.ts";
import { gapLines, type Reach, ReachCounter } from "./reach.ts";
import {
  adapterRunner,
  certifyWorld,
  countsOf,
  type RunCounts,
  type RunnerOptions,
  type RunSummary,
} from "./runner.ts";

/** Many Rafts do not support one or two servers, so those must be asked for. */
export const ADAPTER_SIZES: readonly number[] = [3, 3, 3, 3, 3, 4, 4, 5];

/**
 * Which runs to make. A campaign is all runs of one search. For example, with `seed: 5` and `runs:
 * 3`, it makes the runs with the seeds 5, 6 and 7, unless one fails earlier.
 */
export interface Campaign {
  readonly seed: number;
  readonly runs: number;
  parametersOf(seed: number): SimulationParameters;
  /** False gives a failure as it was found. */
  readonly shrinks?: boolean;
  /** How many moves the search for harm may make after a broken rule. None by default. */
  readonly harmMoves?: number;
}

/** What the runs covered, and how they failed. */
export interface FuzzReport {
  readonly verdict: "holds" | "violated";
  readonly runs: number;
  /** Moves of all runs. */
  readonly events: number;
  /** Committed entries. */
  readonly commands: number;
  readonly snapshots: number;
  readonly faults: FaultCounts;
  /** By kind: how many requests were made, and how many were done. A replay has none. */
  readonly requests?: RequestCounts;
  /** How many different features the runs reached. A replay has none. */
  readonly features?: number;
  /** Safe differences from the paper, and what was not tried. */
  readonly notes: readonly string[];
  /**
   * Those of `notes` that single runs have made, with their kinds.
   *
   * @internal
   */
  readonly [RUN_NOTES]?: readonly RunNote[];
  /** What the runs reached, and what they did not. A replay has none. */
  readonly reach?: Reach;
  /** The allowed rules, and how often each was false. File names contain the seed of the run. */
  readonly allowed: readonly AllowedRule[];
  /** The liveness checks that were allowed, if there are any. */
  readonly allowedDemands?: readonly string[];
  /** The runs that could not be checked beyond an allowed failure, if there are any. */
  readonly endedEarly?: readonly EarlyEnd[];
  /** False if an allowed rule was false. */
  readonly coveredByProof: boolean;
  /** How many runs were certified. */
  readonly certificates?: RunCertificates;
  /** The first failure. With `keepGoing`, one for each row of `causes` that is not a question. */
  readonly failures: readonly Counterexample[];
  /** Only with `keepGoing`: the failures by their cause, the worst first. */
  readonly causes?: readonly CauseRow[];
}

/** Starts one server, to learn what the adapter offers. */
export async function connectAdapter(adapter: Adapter, checkMode: CheckMode): Promise<Subject> {
  const call = JSON.stringify({
    do: "start",
    server: "s1",
    servers: ["s1", "s2", "s3"],
    disk: null,
  });
  try {
    const offers = readOffers(readAnswer(await adapter.call(call)).offers);
    await adapter.tryBatches?.(call);
    return { adapter, checkMode, offers, demands: SEARCH_DEMANDS };
  } catch (error) {
    throw error instanceof AdapterError
      ? await withContext(error, adapter, call, "the start")
      : error;
  }
}

/** Searches until a run fails. The failure is shrunk. */
export async function runAdapterCampaign(
  subject: Subject,
  { seed, runs, parametersOf, shrinks = true, harmMoves }: Campaign,
): Promise<FuzzReport> {
  const target = adapterTarget(subject, parametersOf, { repeatedSeed: seed, keepsTraces: false });
  let counterexample = await search(target, { seed, runs });
  if (counterexample && shrinks)
    counterexample = await explain(
      findOf(subject, counterexample, harmMoves),
      target.planner.clusterOf,
    );
  return target.reportOf(counterexample ? [counterexample] : []);
}

/** Another Raft, for the engine. */
export interface AdapterTarget extends MoveTarget<RunSummary, Counterexample> {
  /** @throws OpenQuestion in place of a pass, if an offer has never worked, or most runs have ended early */
  reportOf(failures: readonly Counterexample[]): FuzzReport;
  /** The counts of a search that has not ended. Its verdict means nothing. */
  reportSoFar(): FuzzReport;
}

/** Adds up the runs of one search. */
export function adapterTarget(
  subject: Subject,
  parametersOf: Campaign["parametersOf"],
  options: RunnerOptions,
): AdapterTarget {
  const totals = noTotals(subject);
  const notes = new Map<string, RunNote>();
  const listTexts = () => Array.from(notes.values(), ({ text }) => text);
  const reach = new ReachCounter(subject.offers);
  let hasDisk = false;
  let requests: RequestCounts = {};
  let hasFailed = false;
  let certificates = NONE_TRIED;
  const planner = new MovePlanner((seed) => emptySchedule(parametersOf(seed), seed));

  return {
    runner: adapterRunner(subject, options),
    planner,
    take: async (run, plan) => {
      addRun(totals, run, plan.seed);
      addFaults(totals.faults, run.faults);
      reach.add({ ...run, seed: plan.seed });
      requests = joinRequests(requests, run.requests);
      hasDisk ||= run.hasDisk;
      for (const note of run.notes) {
        if (notes.has(note.kind)) continue;
        notes.set(note.kind, { ...note, text: `${note.text} (in the run with seed ${plan.seed})` });
      }

      hasFailed ||= run.hasFailed;
      certificates = joinCertificates(certificates, run.certificates ?? NONE_TRIED);
      return run.counterexample;
    },
    reportSoFar: () => ({
      verdict: hasFailed ? "violated" : "holds",
      ...totals,
      requests,
      notes: [...listTexts(), ...describeAllowed(totals)],
      reach: reach.result(),
      failures: [],
    }),
    reportOf: (failures) => {
      // A failure may have ended the search before any server had a reason to write.
      if (!hasDisk && failures.length === 0)
        notes.set("disk", {
          kind: "disk",
          text: 'No server was restarted, because no answer had "disk".',
        });

      const neverDone = listNeverDone(subject.demands.workingOffers ? requests : {});
      if (failures.length === 0 && describeMostEnded(totals) !== null) {
        const lines = [
          "The search has no verdict, because most runs ended early.",
          ...describeEarlyEnds(totals),
          "Nothing else went wrong. If these are only a few runs, make more. Otherwise correct that failure, or leave out the offer or the size of cluster that it needs.",
        ];
        throw new OpenQuestion(lines.join("\n"));
      }
      if (failures.length === 0 && neverDone.questions.length > 0) {
        const lines = [
          `The search has no verdict. ${neverDone.questions.join("\n")}`,
          `Nothing else went wrong in ${counted(totals.runs, "run")}.`,
          `done     ${formatRequests(requests).join(", ")}`,
          ...gapLines(reach.result()),
        ];
        throw new OpenQuestion(lines.join("\n"));
      }

      return {
        verdict: failures.length === 0 ? "holds" : "violated",
        ...totals,
        features: planner.corpus.features,
        requests,
        notes: [
          ...listTexts(),
          ...neverDone.questions,
          ...neverDone.notes,
          ...describeAllowed(totals),
          ...(failures.length === 0 ? describeUnusedPlaces(subject.allow ?? [], totals) : []),
        ],
        [RUN_NOTES]: [...notes.values()],
        reach: reach.result(),
        ...(options.certifies && { certificates: hasFailed ? NONE_TRIED : certificates }),
        failures,
      };
    },
  };
}

/**
 * Repeats one schedule. If it continues after a broken rule and does harm, the counterexample has
 * both.
 *
 * @param harmMoves above 0, a broken rule without harm is shrunk, and its harm is searched for.
 * With 0, the counterexample records that no search was made. If it is undefined, the
 * counterexample stays as it is.
 * @param certifies whether to certify the run, if it passes
 */
export async function replayReport(
  subject: Subject,
  schedule: Schedule,
  harmMoves?: number,
  certifies = false,
): Promise<FuzzReport> {
  const { skips = [] } = schedule.adapter ?? {};
  if (skips.length === 0) return await replayOnce(subject, schedule, harmMoves, certifies);

  const names = skips.join(", ");
  const skipping = await replayOnce({ ...subject, skips }, schedule, harmMoves);
  if (skipping.verdict === "violated")
    return { ...skipping, notes: [`This schedule skips other known failures: ${names}.`] };

  // A pass must skip nothing.
  const whole = await replayOnce(subject, schedule, harmMoves, certifies);
  const note = `The failure of this schedule is gone. It fails only if it does not skip ${names}.`;
  return whole.verdict === "holds" ? whole : { ...whole, notes: [note] };
}

async function replayOnce(
  subject: Subject,
  schedule: Schedule,
  harmMoves?: number,
  certifies = false,
): Promise<FuzzReport> {
  const talking = { ...subject, keepsOutput: true };
  const world = await replay(talking, schedule);
  await excuseByRoot(subject, world);
  const first = world.violation === null ? null : await counterexampleOf(world);
  // Only a broken rule of the specification has a first wrong step, and can lead to harm.
  const goesOn = first?.firstWrongStep && !subject.demands.paperDesign;
  const harmed = goesOn ? await replayToHarm(talking, schedule) : null;
  const totals = noTotals(subject);
  addRun(totals, countsOf(harmed ?? world), world.seed);
  if (first !== null) {
    let counterexample = harmed === null ? first : await counterexampleOf(harmed);
    // The moves of the schedule do no harm, so only a search can find some.
    if (goesOn && harmed === null && harmMoves !== undefined)
      counterexample =
        harmMoves === 0
          ? { ...counterexample, movesWithoutHarm: 0 }
          : await explain(findOf(subject, counterexample, harmMoves));
    return { verdict: "violated", ...totals, notes: [], failures: [counterexample] };
  }
  // The first start of each server has a record, but is not a move.
  const made = (world.healedAt ?? world.records.length) - world.hosts.length;
  const total = schedule.moves.length;
  const notes = made < total ? [`Only ${made} of ${total} moves could be made.`] : [];
  notes.push(...world.progressNotes.map(({ text }) => text));
  if (world.progressExcuse !== null)
    notes.push(`Progress was not demanded: ${world.progressExcuse}.`);
  notes.push(...describeAllowed(totals));
  const tried = certifies && { certificates: await certifyWorld(world, world.seed, subject) };
  return { verdict: "holds", ...totals, notes, ...tried, failures: [] };
}

function noTotals({ allow }: Subject) {
  const proof = { allowed: [] as readonly AllowedRule[], coveredByProof: IS_SPEC_PROVED };
  const allowedDemands = listAllowedDemands(allow);
  const accepted: { allowedDemands?: readonly string[]; endedEarly?: readonly EarlyEnd[] } =
    allowedDemands.length > 0 ? { allowedDemands } : {};
  return {
    runs: 0,
    events: 0,
    commands: 0,
    snapshots: 0,
    faults: noFaults(),
    ...proof,
    ...accepted,
  };
}

/** What the allowed names have kept from being checked. */
function describeAllowed(totals: ReturnType<typeof noTotals>): readonly string[] {
  const { allowedDemands = [] } = totals;
  return [
    ...allowedDemands.map((name) => `${name} is allowed, so no run could fail by it.`),
    ...describeEarlyEnds(totals),
  ];
}

function addRun(totals: ReturnType<typeof noTotals>, run: RunCounts, seed: number): void {
  const inRun = (each: AllowedRule) => ({
    ...each,
    first: each.first && { ...each.first, file: `seed-${seed}.ndjson` },
  });
  totals.allowed = joinAllowed(totals.allowed, run.allowed.map(inRun));
  totals.coveredByProof = IS_SPEC_PROVED && isCoveredByProof(totals.allowed);
  if (run.endedBy !== undefined)
    totals.endedEarly = addEarlyEnd(totals.endedEarly ?? [], run.endedBy, seed);
  totals.runs++;
  totals.events += run.events;
  totals.commands += run.commands;
  totals.snapshots += run.snapshots;
}
