/** The counterexample of another Raft: its failing run, described move by move. */
import type { Explanation } from "../../../trace-check/index.ts";
import { counted } from "../../support/counted.ts";
import { failureText, moveLine } from "../sim/driver/report.ts";
import { formatSchedule } from "../sim/schedule-file.ts";
import { diagnosisOf, type Loop, loopIn, repeatsIn, shownOf } from "./counterexample-loops.ts";
import { describeMove, type MoveText, stateText } from "./counterexample-moves.ts";
import { type Drawing, drawingOf } from "./counterexample-recording.ts";
import { excerpt, LONG_EXCERPT, writeExactly } from "./protocol.ts";
import { scheduleOf } from "./replay.ts";
import type { AdapterWorld, MoveRecord } from "./world.ts";

const MAX_COMMAND_LENGTH = 20;

const MAX_SETTINGS_LENGTH = 1000;

/** One move of a counterexample. */
export interface CounterexampleMove extends MoveText {
  /** Its position in the run, from 1. */
  readonly number: number;
  /** For a delivery: the number of the move that sent the message; 0 for the first start. */
  readonly sentIn?: number;
  /** In a counterexample with harm: whether it breaks the rule, or shows the harm. */
  readonly mark?: string;
}

/** One server at one moment. */
export interface ServerPicture {
  readonly text: string;
  readonly acts: boolean;
  readonly commitIndex: number;
  readonly log: readonly {
    readonly index: number;
    readonly term: number;
    readonly command: string;
  }[];
}

/** What the invariant check has found after the broken rule. */
export interface Harm {
  readonly property: string;
  readonly explanation: string;
  /** The numbers of the move that breaks the rule, and of the move that shows the harm. */
  readonly causeMove: number;
  readonly move: number;
  /** The text of a file for `--replay`. The counterexample has the same text. */
  readonly schedule: string;
}

/** A failure, with all that is needed to understand and repeat it. */
export interface Counterexample {
  readonly seed: number;
  readonly servers: number;
  readonly property: string;
  readonly explanation: string;
  /** How to correct a failure that the lab has found. */
  readonly advice?: string;
  /** The first voters, if the adapter can change its members. */
  readonly voters: readonly string[] | null;
  /** What the seed has chosen, as the adapter reports it; null if it reports nothing. */
  readonly settings: unknown;
  /** Null if none is known. */
  readonly harm: Harm | null;
  /** If no harm is known: how many moves its search was allowed. With 0, none was made. */
  readonly movesWithoutHarm?: number;
  readonly moves: readonly CounterexampleMove[];
  /** For a lack of progress: what happened after the faults ended, and each server's last state. */
  readonly ending: {
    /** The moves that lead into the loop, and then one round of it. */
    readonly moves: readonly CounterexampleMove[];
    /** How many of `moves` come before the loop. */
    readonly loopStart: number;
    /** False if the failure is one event, and nothing repeats. */
    readonly hasLoop: boolean;
    /** How many moves before the loop, and of its round, are only in the trace. */
    readonly leftOut: { readonly leadIn: number; readonly round: number };
    readonly states: readonly string[];
  } | null;
  /** What goes wrong again and again in the last moves; null if nothing stands out. */
  readonly diagnosis: string | null;
  /** The checker's explanation, if the specification forbids the last move. */
  readonly firstWrongStep: Explanation | null;
  /** All servers after each move, those of the ending included. */
  readonly pictures: readonly (readonly ServerPicture[])[];
  /** The same for the explorer, with every move up to the last one that is shown. */
  readonly drawing: Drawing;
  readonly warning: string | null;
  /** The text of a file for `--replay`. */
  readonly schedule: string;
  /** The text of a file for `lockstep check`. */
  readonly trace: string;
}

/** The moves of a failed run, numbered from 1. The first starts of the servers have no number. */
class NumberedMoves {
  readonly records: readonly MoveRecord[];
  readonly #world: AdapterWorld;
  readonly #numbers: ReadonlyMap<MoveRecord, number>;

  constructor(world: AdapterWorld) {
    this.#world = world;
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
    return { number: this.#numbers.get(record) ?? 0, ...describeMove(record), ...sentIn, ...mark };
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

function hasLine({ lines = [] }: MoveRecord, line: number | undefined): boolean {
  return lines.some((each) => each.line === line);
}

/**
 * The phase without faults in which progress was missing. `shown` has those of its moves that the
 * counterexample shows.
 */
function endingOf(world: AdapterWorld, numbered: NumberedMoves, movesBefore: number) {
  const faultFree = numbered.records.slice(movesBefore).filter((each) => !isSilentTick(each));
  const hasLoop = world.violation?.property !== "TransfersGoToVoters";
  const loop: Loop = hasLoop ? loopIn(faultFree) : { leadIn: faultFree, round: [], all: [] };
  const { leadIn, round, leftOut } = shownOf(loop);
  const shown = [...leadIn, ...round];
  const moves = shown.map(numbered.describe);
  const ending = { moves, loopStart: leadIn.length, hasLoop, leftOut, states: statesOf(world) };
  return { ending, shown, loop };
}

/** The counterexample of a world that has failed. */
export async function counterexampleOf(world: AdapterWorld): Promise<Counterexample> {
  const { violation, trace } = world;
  const schedule = scheduleOf(world);
  const scheduleText = formatSchedule(schedule);
  const numbered = new NumberedMoves(world);
  const firstWrongStep = await trace.explain();

  // After a lack of progress, the moves that follow the schedule are shown apart, as the ending.
  const end = schedule.adapter?.heals ? endingOf(world, numbered, schedule.moves.length) : null;
  const records = end ? numbered.records.slice(0, schedule.moves.length) : numbered.records;
  const shown = [...records, ...(end?.shown ?? [])];
  const moves = records.map(numbered.describe);

  const moveAt = (line: number) => numbered.numberAt(line, records);
  // Only the texts of the trace's checkers name lines.
  const inMoves = (text: string) =>
    firstWrongStep === null ? text : withMovesForLines(excerpt(text, LONG_EXCERPT), moveAt);
  // The lab's checker may know the usual mistake behind a violation. Its words then come first.
  const likely = world.extraChecker?.causeOf(violation?.property ?? "", records);
  return {
    seed: world.seed,
    servers: world.hosts.length,
    voters: world.offers.members ? world.firstVoters : null,
    settings: world.settings,
    // A counterexample with harm is named after the broken rule. The harm has its own field.
    property: trace.cause?.rule ?? violation?.property ?? "",
    explanation:
      likely?.explanation ?? inMoves(trace.cause?.message ?? violation?.explanation ?? ""),
    harm: harmOf(world, moveAt, scheduleText, inMoves),
    ...(violation?.advice !== undefined && { advice: violation.advice }),
    moves,
    ending: end?.ending ?? null,
    diagnosis: likely?.diagnosis ?? diagnosisOf(end?.loop.all ?? finalRepeatOf(records, moves)),
    firstWrongStep:
      firstWrongStep && likely ? { ...firstWrongStep, instead: likely.instead } : firstWrongStep,
    pictures: picturesOf(world, new Set(shown)),
    drawing: numbered.drawingUpTo(shown.at(-1)),
    warning: null,
    schedule: scheduleText,
    trace: trace.text(),
  };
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
  { trace: { cause, harm } }: AdapterWorld,
  moveAt: (line: number) => number | undefined,
  schedule: string,
  inMoves: (text: string) => string,
): Harm | null {
  if (cause === null || harm === null) return null;
  const [causeMove = 0, move = 0] = [moveAt(cause.line), moveAt(harm.line)];
  return { property: harm.rule, explanation: inMoves(harm.message), causeMove, move, schedule };
}

function isSilentTick({ move, sent = [], pendingWrites = 0 }: MoveRecord): boolean {
  return move?.type === "tick" && sent.length === 0 && pendingWrites === 0;
}

function keyOf({ move, mark = "", result, output }: CounterexampleMove): string {
  return `${move}${mark}\n${result}\n${output}`;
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

function statesOf({ hosts, members, parameters }: AdapterWorld): readonly string[] {
  return hosts.map((host) => {
    if (!host.isUp) return `${host.id}: down`;
    const voters = members.inUse(host).voterSets.map((each) => each.join(","));
    const configuration = parameters.firstVoters > 0 ? `; voters ${voters.join(" and ")}` : "";
    return `${host.id}: ${stateText(host.state)}${configuration}`;
  });
}

/** All servers after each move that is shown. */
function picturesOf(
  { hosts, records }: AdapterWorld,
  shown: ReadonlySet<MoveRecord>,
): Counterexample["pictures"] {
  let servers = hosts.map(
    ({ id }): ServerPicture => ({ text: id, acts: false, commitIndex: 0, log: [] }),
  );
  return records.flatMap((record) => {
    servers = servers.map((server, index) =>
      index === record.host.serverIndex ? pictureAfter(server, record) : { ...server, acts: false },
    );
    return shown.has(record) ? [servers] : [];
  });
}

function pictureAfter(before: ServerPicture, { host, state, log }: MoveRecord): ServerPicture {
  if (state === undefined) return { ...before, acts: true, text: `${host.id}: down` };
  const { from = Infinity, entries = [] } = log ?? {};
  const kept = before.log.filter(({ index }) => index > state.snapshotIndex && index < from);
  const added = entries.map(({ term = 0, command = "" }, offset) => ({
    index: from + offset,
    term,
    command: excerpt(command, MAX_COMMAND_LENGTH),
  }));
  return {
    text: `${host.id}: ${stateText(state)}`,
    acts: true,
    commitIndex: state.commitIndex,
    log: [...kept, ...added],
  };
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
  const { moves, loopStart, hasLoop, leftOut, states } = ending;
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
    ...leftOutLines(leftOut.leadIn, "earlier move"),
    ...foldedLines(leadIn),
    ...(hasLoop ? loop : []),
    "",
    "At the end:",
    ...states.map((state) => `  ${state}`),
  ];
}

/** The counterexample as text, without the word FAILED. */
export function counterexampleText(counterexample: Counterexample): string {
  const { servers, moves, ending, warning } = counterexample;
  // A scenario often fails because a handler is not written yet. Then the moves add little.
  const isAdviceFirst = counterexample.property === "Scenario";
  return failureText({
    verdict: [
      titleOf(counterexample),
      ...consequenceLines(counterexample),
      ...(isAdviceFirst ? reasonLines(counterexample) : []),
    ],
    start: startLines(counterexample),
    servers,
    moveCount: moves.length,
    moves: foldedLines(moves),
    paragraphs: [
      ending === null ? [] : endingLines(ending, moves.length),
      isAdviceFirst ? [] : reasonLines(counterexample),
      warning === null ? [] : [warning],
    ],
  });
}

/** What is violated, and how. */
export function titleOf({ property, explanation }: Counterexample): string {
  return property === "Scenario" ? explanation : `${property}: ${explanation}`;
}

/** The lines below the title: the harm, and what goes wrong again and again. */
export function consequenceLines(counterexample: Counterexample): readonly string[] {
  return [
    ...harmLines(counterexample),
    ...(counterexample.diagnosis === null ? [] : [counterexample.diagnosis]),
  ];
}

/** What the broken rule leads to, or that the search has found nothing. */
function harmLines({ property, harm, movesWithoutHarm }: Counterexample): readonly string[] {
  if (harm !== null)
    return harm.property === property
      ? []
      : [`It leads to harm. ${harm.property}: ${harm.explanation}`];
  if (movesWithoutHarm === undefined) return [];
  if (movesWithoutHarm === 0)
    return ["No search for harm was made. To make one, add --harm-moves 100000."];
  return [`A search of ${counted(movesWithoutHarm, "more move")} has found no harm from it.`];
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

/** The rule that is broken, and what the server should have done. */
export function reasonLines(counterexample: Counterexample): readonly string[] {
  const { firstWrongStep, advice, harm, movesWithoutHarm = 0 } = counterexample;
  if (firstWrongStep === null) return advice === undefined ? [] : [`Hint:      ${advice}`];
  const { did, because, instead, allow, known } = firstWrongStep;
  const rules = because.flatMap(({ meaning }) => meaning ?? []);
  return [
    `${harm === null ? "Last move:" : "The cause:"} ${did}`,
    ...rules.map(
      ({ sentence, section }) =>
        `The rule:  ${sentence}${section && ` (Raft, section ${section})`}`,
    ),
    ...(instead ? [`Instead:   ${instead}`] : []),
    ...(known ? [`Known:     ${known}`] : []),
    // Without a search, this would invite the reader to allow a rule that hides harm.
    ...(allow && movesWithoutHarm > 0 ? [`By design? ${allow}`] : []),
  ].map((line) => excerpt(line, LONG_EXCERPT));
}
