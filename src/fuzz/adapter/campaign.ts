/** Many runs of another Raft, up to the first failure. */
import { type AllowedRule, isCoveredByProof, joinAllowed } from "../../../trace-check/index.ts";
import { shortestFailure } from "../sim/driver/shrink.ts";
import { addFaults, type FaultCounts, noFaults } from "../sim/faults.ts";
import type { SimulationParameters } from "../sim/parameters.ts";
import type { Schedule } from "../sim/schedule.ts";
import { parseSchedule } from "../sim/schedule-file.ts";
import { Corpus } from "../sim/search/corpus.ts";
import { type SearchOptions, search } from "../sim/search/search.ts";
import { readAnswer } from "./answer.ts";
import { DID_NOT_REPEAT, differenceOnRepeat } from "./determinism.ts";
import { failureOf } from "./failure.ts";
import { replayToHarm, searchForHarm, seekingHarm } from "./harm.ts";
import type { Judging } from "./judged-trace.ts";
import { readOffers } from "./offers.ts";
import { type Adapter, AdapterError, withContext } from "./protocol.ts";
import { type Reach, ReachCounter } from "./reach.ts";
import { replay, scheduleOf } from "./replay.ts";
import { emptySchedule } from "./run.ts";
import { adapterRunner, countsOf, type RunCounts, type RunSummary } from "./runner.ts";
import { type Story, storyOf } from "./story.ts";
import type { AdapterWorld, Subject } from "./world.ts";

/** Many Rafts do not support one or two servers, so those must be asked for. */
export const ADAPTER_SIZES: readonly number[] = [3, 3, 3, 3, 3, 4, 4, 5];

/** Which runs to make. */
export interface Campaign extends Partial<Omit<SearchOptions<RunSummary>, "clusterOf">> {
  readonly seed: number;
  readonly runs: number;
  parametersOf(seed: number): SimulationParameters;
  /** False gives a failure as it was found. */
  readonly shrinks?: boolean;
  /** How many moves the search for harm may make after a broken rule. None by default. */
  readonly harmMoves?: number;
}

/** What the runs covered, and the first failure. */
export interface FuzzReport {
  readonly verdict: "holds" | "violated";
  readonly runs: number;
  /** Moves of all runs. */
  readonly events: number;
  /** Committed entries. */
  readonly commands: number;
  readonly snapshots: number;
  readonly faults: FaultCounts;
  /** How many different features the runs reached. A replay has none. */
  readonly features?: number;
  /** Safe differences from the paper, and what was not tried. */
  readonly notes: readonly string[];
  /** What the runs reached, and what they did not. A replay has none. */
  readonly reach?: Reach;
  /** The allowed rules, and how often each was false. File names contain the seed of the run. */
  readonly allowed: readonly AllowedRule[];
  /** False if an allowed rule was false. */
  readonly coveredByProof: boolean;
  readonly failures: readonly Story[];
}

/** Starts one server, to learn what the adapter offers. */
export async function connectAdapter(adapter: Adapter, judging: Judging): Promise<Subject> {
  const call = JSON.stringify({
    do: "start",
    server: "s1",
    servers: ["s1", "s2", "s3"],
    disk: null,
  });
  try {
    const offers = readOffers(readAnswer(await adapter.call(call)).offers);
    await adapter.tryBatches?.(call);
    return { adapter, judging, offers };
  } catch (error) {
    throw error instanceof AdapterError
      ? await withContext(error, adapter, call, "the start")
      : error;
  }
}

/** Searches until a run fails. The failure is shrunk. */
export async function runAdapterCampaign(
  subject: Subject,
  campaign: Campaign,
): Promise<FuzzReport> {
  const { seed, parametersOf, corpus = new Corpus(), shrinks = true } = campaign;
  const totals = noTotals();
  const notes = new Map<string, string>();
  const found: Story[] = [];
  const reach = new ReachCounter(subject.offers);
  let hasDisk = false;
  await search<RunSummary>({
    runners: [adapterRunner(subject, { repeatedSeed: seed, keepsTraces: false })],
    ...campaign,
    corpus,
    clusterOf: (each) => emptySchedule(parametersOf(each), each),
    onRun: (run, plan) => {
      addRun(totals, run, plan.seed);
      addFaults(totals.faults, run.faults);
      reach.add({ ...run, seed: plan.seed });
      hasDisk ||= run.hasDisk;
      for (const { kind, text } of run.notes) {
        if (!notes.has(kind)) notes.set(kind, `${text} (in the run with seed ${plan.seed})`);
      }
      if (run.story !== null) found.push(run.story);
      campaign.onRun?.(run, plan);
    },
  });
  const [unshrunk] = found;
  if (!hasDisk && unshrunk === undefined)
    notes.set("disk", 'No server was restarted, because no answer had "disk".');
  return {
    verdict: unshrunk === undefined ? "holds" : "violated",
    ...totals,
    features: corpus.features,
    notes: [...notes.values()],
    reach: reach.result(),
    failures: unshrunk && shrinks ? [await shrinkStory(subject, unshrunk, campaign)] : found,
  };
}

/** The failing run may have been in another process, so its schedule is replayed here first. */
async function shrinkStory(
  subject: Subject,
  unshrunk: Story,
  { parametersOf, harmMoves = 0 }: Campaign,
): Promise<Story> {
  if (unshrunk.property === "NeverHangs") return unshrunk;
  try {
    const world = await replay(subject, parseSchedule(unshrunk.schedule));
    if (world.violation === null) return { ...unshrunk, warning: DID_NOT_REPEAT };
    const story = await explainFailure(subject, world, parametersOf);
    if (harmMoves === 0 || story.firstWrongStep === null || story.warning !== null) return story;
    return await withHarm(subject, story, scheduleOf(world), harmMoves);
  } catch (error) {
    if (!(error instanceof AdapterError)) throw error;
    return { ...unshrunk, warning: `The failure could not be shrunk. ${error.message}` };
  }
}

/**
 * One story from the broken rule to the harm, if there is one.
 *
 * @param long the failure as it was found
 */
async function withHarm(subject: Subject, story: Story, long: Schedule, maxMoves: number) {
  const short = parseSchedule(story.schedule);
  const harmed =
    (await replayToHarm(subject, short)) ?? (await searchForHarm(subject, short, long, maxMoves));
  if (harmed === null) return { ...story, movesWithoutHarm: maxMoves };
  return await explainFailure(seekingHarm(subject), harmed);
}

/** Repeats one schedule. If it goes on after a broken rule and does harm, the story has both. */
export async function replayReport(subject: Subject, schedule: Schedule): Promise<FuzzReport> {
  const world = await replay({ ...subject, keepsOutput: true }, schedule);
  const totals = noTotals();
  addRun(totals, countsOf(world), world.seed);
  if (world.violation !== null) {
    const story = await storyOf(world);
    const goesOn = story.firstWrongStep !== null && subject.extraJudge === undefined;
    const harmed = goesOn ? await replayToHarm({ ...subject, keepsOutput: true }, schedule) : null;
    const failures = [harmed === null ? story : await storyOf(harmed)];
    return { verdict: "violated", ...totals, notes: [], failures };
  }
  const made = (world.healedAt ?? world.records.length) - world.hosts.length;
  const total = schedule.moves.length;
  const notes = made < total ? [`Only ${made} of ${total} moves could be made.`] : [];
  return { verdict: "holds", ...totals, notes, failures: [] };
}

function noTotals() {
  const proof = { allowed: [] as readonly AllowedRule[], coveredByProof: true };
  return { runs: 0, events: 0, commands: 0, snapshots: 0, faults: noFaults(), ...proof };
}

function addRun(totals: ReturnType<typeof noTotals>, run: RunCounts, seed: number): void {
  const inRun = (each: AllowedRule) => ({
    ...each,
    first: each.first && { ...each.first, file: `seed-${seed}.ndjson` },
  });
  totals.allowed = joinAllowed(totals.allowed, run.allowed.map(inRun));
  totals.coveredByProof = isCoveredByProof(totals.allowed);
  totals.runs++;
  totals.events += run.events;
  totals.commands += run.commands;
  totals.snapshots += run.snapshots;
}

/**
 * Shrinks a failed run and describes it. With `parametersOf`, it also tries other seeds for a
 * shorter failure.
 */
export async function explainFailure(
  subject: Subject,
  world: AdapterWorld,
  parametersOf?: Campaign["parametersOf"],
): Promise<Story> {
  // Every attempt to shrink a hang would take the whole timeout.
  if (world.violation?.property === "NeverHangs") return storyOf(world);
  const difference = await differenceOnRepeat(subject, world);
  if (difference !== null) return { ...(await storyOf(world)), warning: difference };
  const short = await shortestFailure(
    failureOf(subject, world),
    parametersOf && ((seed) => emptySchedule(parametersOf(seed), seed)),
  );
  for (const schedule of [short, scheduleOf(world)]) {
    await subject.adapter.takeOutput();
    const replayed = await replay({ ...subject, keepsOutput: true }, schedule);
    if (replayed.violation !== null) return storyOf(replayed);
  }
  return { ...(await storyOf(world)), warning: DID_NOT_REPEAT };
}
