/** The counterexample of another Raft: its failing run, described move by move. */
import { type Explanation, WRONG_VALUE } from "../../../../../trace-check/index.ts";
import { excerpt, LONG_EXCERPT } from "../../../../support/text.ts";
import { formatSchedule } from "../../../moves/schedule-file.ts";
import { scheduleOf } from "../faults/replay.ts";
import { LEADER_IS_FOLLOWED } from "../progress/needless-elections.ts";
import { NEW_TERMS_HAVE_CAUSE } from "../progress/progress-return.ts";
import { diagnosisOf } from "../world/checks/symptoms.ts";
import { hasLine } from "../world/move-record.ts";
import type { AdapterWorld, MoveRecord } from "../world/world.ts";
import { OwnIndexes, renumber } from "./counterexample-indexes.ts";
import { type Loop, loopIn, repeatsIn, shownOf } from "./counterexample-loops.ts";
import { describeMove, stateText } from "./counterexample-moves.ts";
import { type Drawing, drawingOf } from "./counterexample-recording.ts";
import { headlineOf, keyOf } from "./counterexample-text.ts";
import type {
  Counterexample,
  CounterexampleMove,
  Harm,
  ServerPicture,
} from "./counterexample-types.ts";
import { findNarrowName } from "./failure-cause.ts";
import { listOtherRules } from "./harm-rules.ts";

export type { Counterexample, CounterexampleMove, Harm, ServerPicture };

const MAX_COMMAND_LENGTH = 20;

/**
 * This design is safe only if no other server can ever be elected. A simulated cluster has other
 * servers only to make them voters. And with one or two voters, the usual bug fits it too.
 */
const NEEDS_FIXED_VOTERS = "allVotersHold";

/**
 * The moves of a failed run, numbered from 1. The first starts of the servers have no number.
 *
 * For example, with three servers, the fourth record of a run is move 1.
 */
class NumberedMoves {
  readonly records: readonly MoveRecord[];
  readonly indexes: OwnIndexes;
  readonly #world: AdapterWorld;
  readonly #numbers: ReadonlyMap<MoveRecord, number>;

  constructor(world: AdapterWorld) {
    this.#world = world;
    this.indexes = new OwnIndexes(world);
    // A start without a state has failed, so the counterexample shows it.
    this.records = world.records.filter(({ move, state }) => move !== null || state === undefined);
    this.#numbers = new Map(this.records.map((record, index) => [record, index + 1]));
  }

  readonly describe = (record: MoveRecord): CounterexampleMove => {
    const { records, trace } = this.#world;
    const sender = record.received && records[record.received.sentIn];
    const sentIn = sender && { sentIn: this.#numbers.get(sender) ?? 0 };
    const marks: string[] = [];
    if (hasLine(record, trace.cause?.line)) marks.push("the cause");
    if (hasLine(record, trace.harm?.line)) marks.push("the harm");
    const mark = marks.length > 0 && { mark: marks.join(" and ") };
    const text = describeMove({
      ...record,
      state: record.state && this.indexes.correct(record.state),
    });
    return { number: this.#numbers.get(record) ?? 0, ...text, ...sentIn, ...mark };
  };

  /** The number of the move that has this line of the trace, if it is among these moves. */
  numberAt(line: number, among: readonly MoveRecord[]): number | undefined {
    const record = among.find((each) => hasLine(each, line));
    return record && this.#numbers.get(record);
  }

  /** The drawing of the run up to a move. Without one, it has only the starts. */
  drawingUpTo(last: MoveRecord | undefined): Drawing {
    const { records, hosts } = this.#world;
    const drawn = records.slice(0, last ? records.indexOf(last) + 1 : hosts.length);
    const servers = hosts.map(({ id }) => id);
    return drawingOf(servers, drawn, (record) => {
      if (!this.#numbers.has(record)) return null;
      const move = this.describe(record);
      const { number, result, output } = move;
      return { where: `move ${number}`, text: headlineOf(move), result, output };
    });
  }
}

/**
 * The phase without faults in which progress was missing. `shown` has those of its moves that the
 * counterexample shows.
 */
function endingOf(world: AdapterWorld, numbered: NumberedMoves, movesBefore: number) {
  const changesRole = findRoleChanges(numbered.records);
  const faultFree = numbered.records
    .slice(movesBefore)
    .filter((each) => changesRole.has(each) || !isSilentTick(each));
  const hasLoop = !["TransfersGoToVoters", LEADER_IS_FOLLOWED, NEW_TERMS_HAVE_CAUSE].includes(
    world.violation?.property ?? "",
  );
  const loop: Loop = hasLoop ? loopIn(faultFree) : { leadIn: faultFree, round: [], all: [] };
  const { leadIn, round, leftOut } = shownOf(loop);
  const shown = [...leadIn, ...round];
  const moves = shown.map(numbered.describe);
  const ending = {
    moves,
    loopStart: leadIn.length,
    hasLoop,
    ...(world.lastingFault !== null && { fault: world.lastingFault }),
    leftOut,
    states: statesOf(world, numbered.indexes),
  };
  return { ending, shown, loop };
}

/** The counterexample of a world that has failed. */
export async function counterexampleOf(world: AdapterWorld): Promise<Counterexample> {
  const { violation, trace } = world;
  const schedule = scheduleOf(world);
  const scheduleText = formatSchedule(schedule);
  const numbered = new NumberedMoves(world);
  const { indexes } = numbered;
  const namesDesigns = !world.demands.paperDesign && trace.safeDesign !== NEEDS_FIXED_VOTERS;
  const explained = await trace.explain({ namesDesigns });
  const firstWrongStep = explained && withOwnIndexes(explained, indexes);

  // After a lack of progress, the moves that follow the schedule are shown apart, as the ending.
  const end = schedule.adapter?.heals ? endingOf(world, numbered, schedule.moves.length) : null;
  const records = end ? numbered.records.slice(0, schedule.moves.length) : numbered.records;
  const shown = [...records, ...(end?.shown ?? [])];
  const moves = records.map(numbered.describe);

  const moveAt = (line: number) => numbered.numberAt(line, records);
  // Only the texts of the trace's checkers name lines.
  const inMoves = (text: string) =>
    firstWrongStep === null
      ? text
      : withMovesForLines(renumber(excerpt(text, LONG_EXCERPT), indexes.shifts), moveAt);
  // The lab's checker may know the usual mistake behind a violation. Its words then come first.
  const likely = world.extraChecker?.causeOf(violation?.property ?? "", records);
  // Where leaders resign, the elections that repeat are not the cause.
  const repeated =
    violation?.cause?.kind === "leaderResigns" || violation?.cause?.kind === "quorumLosesLeader"
      ? []
      : (end?.loop.all ?? finalRepeatOf(records, moves));
  // A counterexample with harm is named after the broken rule. The harm has its own field.
  const property = trace.cause?.rule ?? violation?.property ?? "";
  const narrowName = findNarrowName(world, property);
  // Another property may have failed before that step.
  const isAboutStep = !likely && explained?.because[0]?.name === property;
  const wrongValue = isAboutStep ? explained[WRONG_VALUE] : undefined;
  return {
    seed: world.seed,
    servers: world.hosts.length,
    voters: world.offers.members ? world.firstVoters : null,
    settings: world.settings,
    property,
    ...(narrowName !== undefined && { narrowName }),
    explanation:
      likely?.explanation ?? inMoves(trace.cause?.message ?? violation?.explanation ?? ""),
    ...(wrongValue && { wrongValue }),
    harm: harmOf(world, moveAt, scheduleText, inMoves),
    ...(violation?.advice !== undefined && { advice: violation.advice }),
    moves,
    ending: end?.ending ?? null,
    diagnosis:
      likely?.diagnosis ?? (firstWrongStep && describeSlip(records)) ?? diagnosisOf(repeated),
    firstWrongStep:
      firstWrongStep && likely ? { ...firstWrongStep, instead: likely.instead } : firstWrongStep,
    pictures: picturesOf(world, new Set(shown), indexes),
    drawing: numbered.drawingUpTo(shown.at(-1)),
    warning: null,
    schedule: scheduleText,
    trace: trace.text(),
  };
}

/** A later move may seem wrong only because the checker has not seen an entry. */
function describeSlip(records: readonly MoveRecord[]): string | null {
  const position = records.findIndex(({ slip }) => slip !== undefined);
  if (position < 0) return null;
  return `The cause may be move ${position + 1}: ${records[position]?.slip}`;
}

/** The sentences that a report shows. The other fields belong to the trace, as `check` gives them. */
function withOwnIndexes(step: Explanation, { shifts }: OwnIndexes): Explanation {
  return { ...step, did: renumber(step.did, shifts), instead: renumber(step.instead, shifts) };
}

/** The checkers count the lines of the trace, and a counterexample counts moves. */
function withMovesForLines(text: string, moveAt: (line: number) => number | undefined): string {
  const asMove = (words: string, on: string | undefined, line: string) => {
    const number = moveAt(Number(line));
    if (number === undefined) return words;
    return `${on?.replace("o", "i").replace("O", "I") ?? ""}move ${number}`;
  };
  return text
    .replaceAll(/\b([Oo]n )?line (\d+)\b/g, asMove)
    .replaceAll("on this line", "in this move");
}

function harmOf(
  { trace }: AdapterWorld,
  moveAt: (line: number) => number | undefined,
  schedule: string,
  inMoves: (text: string) => string,
): Harm | null {
  const { cause, harm } = trace;
  if (cause === null || harm === null) return null;
  const [causeMove = 0, move = 0] = [moveAt(cause.line), moveAt(harm.line)];
  return {
    property: harm.rule,
    explanation: inMoves(harm.message),
    causeMove,
    move,
    alsoBroken: listOtherRules(trace),
    schedule,
  };
}

function findRoleChanges(records: readonly MoveRecord[]): ReadonlySet<MoveRecord> {
  const roles = new Map<string, string>();
  const changes = new Set<MoveRecord>();
  for (const record of records) {
    const { host, state } = record;
    if (state === undefined) continue;
    if (state.role !== (roles.get(host.id) ?? "Follower")) changes.add(record);
    roles.set(host.id, state.role);
  }
  return changes;
}

function isSilentTick({ move, sent = [], pendingWrites = 0 }: MoveRecord): boolean {
  return move?.type === "tick" && sent.length === 0 && pendingWrites === 0;
}

/** The moves of the repeat with which a counterexample ends; none if it ends otherwise. */
function finalRepeatOf(
  records: readonly MoveRecord[],
  moves: readonly CounterexampleMove[],
): readonly MoveRecord[] {
  const last = repeatsIn(moves.map(keyOf)).at(-1);
  // Less than one round may follow it, because `times` leaves out an incomplete last round.
  const isFinal =
    last !== undefined && last.start + last.length * (last.times + 1) > records.length;
  return isFinal ? records.slice(last.start) : [];
}

function statesOf(
  { hosts, members, parameters }: AdapterWorld,
  indexes: OwnIndexes,
): readonly string[] {
  return hosts.map((host) => {
    if (!host.isUp) return `${host.id}: down`;
    const voters = members.inUse(host).voterSets.map((each) => each.join(","));
    const configuration = parameters.firstVoters > 0 ? `; voters ${voters.join(" and ")}` : "";
    return `${host.id}: ${stateText(indexes.correct(host.state))}${configuration}`;
  });
}

/** All servers after each move that is shown. */
function picturesOf(
  { hosts, records }: AdapterWorld,
  shown: ReadonlySet<MoveRecord>,
  indexes: OwnIndexes,
): Counterexample["pictures"] {
  let servers = hosts.map(
    ({ id }): ServerPicture => ({ text: id, acts: false, commitIndex: 0, log: [] }),
  );
  return records.flatMap((record) => {
    servers = servers.map((server, index) =>
      index === record.host.serverIndex
        ? pictureAfter(server, record, indexes)
        : { ...server, acts: false },
    );
    return shown.has(record) ? [servers] : [];
  });
}

function pictureAfter(
  before: ServerPicture,
  { host, state, log }: MoveRecord,
  indexes: OwnIndexes,
): ServerPicture {
  if (state === undefined) return { ...before, acts: true, text: `${host.id}: down` };
  const { positions, progress } = indexes.shifts;
  const from = (log?.from ?? Infinity) - positions;
  // A summary has 0 if there is no snapshot, also where that is the index of an entry.
  const compacted = state.snapshotIndex || -1;
  const kept = before.log.filter(({ index }) => index > compacted && index < from);
  const added = (log?.entries ?? []).map(({ term = 0, command = "" }, offset) => ({
    index: from + offset,
    term,
    command: excerpt(command, MAX_COMMAND_LENGTH),
  }));
  return {
    text: `${host.id}: ${stateText(indexes.correct(state))}`,
    acts: true,
    commitIndex: state.commitIndex + progress - positions,
    log: [...kept, ...added],
  };
}
