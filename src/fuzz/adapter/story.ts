/** A failure of another Raft, described move by move. This is called its story. */
import type { Explanation } from "../../../trace-check/index.ts";
import { counted } from "../../support/counted.ts";
import { formatSchedule } from "../sim/schedule-file.ts";
import { excerpt } from "./protocol.ts";
import { scheduleOf } from "./replay.ts";
import { diagnosisOf, type Loop, loopIn, repeatsIn } from "./story-loops.ts";
import { describeTurn, stateText, type TurnText } from "./story-moves.ts";
import { type Drawing, drawingOf } from "./story-recording.ts";
import type { AdapterWorld, Turn } from "./world.ts";

/** One move of a story. */
export interface StoryMove extends TurnText {
  /** Its position in the run, from 1. */
  readonly number: number;
  /** For a delivery: the number of the move that sent the message; 0 for the first start. */
  readonly sentIn?: number;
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

/** A failure, with all that is needed to understand and repeat it. */
export interface Story {
  readonly seed: number;
  readonly servers: number;
  readonly property: string;
  readonly explanation: string;
  /** How to correct a failure that the lab has found. */
  readonly advice?: string;
  readonly moves: readonly StoryMove[];
  /** For a lack of progress: what happened after the faults ended, and each server's last state. */
  readonly ending: {
    /** The moves that lead into the loop, and then one round of it. */
    readonly moves: readonly StoryMove[];
    /** How many of `moves` come before the loop. */
    readonly loopStart: number;
    readonly states: readonly string[];
  } | null;
  /** What goes wrong again and again in the last moves; null if nothing stands out. */
  readonly diagnosis: string | null;
  /** The judge's explanation, if the specification forbids the last move. */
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

const MAX_MOVES_BEFORE_LOOP = 30;
const MAX_MOVES_OF_LOOP = 30;
const MAX_MOVES_PRINTED = 80;

/** The story of a world that has failed. */
export async function storyOf(world: AdapterWorld): Promise<Story> {
  const schedule = scheduleOf(world);
  const turns = world.turns.filter(({ move, state }) => move !== null || state === undefined);
  const numbers = new Map(turns.map((turn, index) => [turn, index + 1]));
  const describe = (turn: Turn): StoryMove => {
    const sender = turn.received && world.turns[turn.received.sentIn];
    const sentIn = sender && { sentIn: numbers.get(sender) ?? 0 };
    return { number: numbers.get(turn) ?? 0, ...describeTurn(turn), ...sentIn };
  };
  let loop: Loop | null = null;
  if (schedule.adapter?.heals) {
    // `turns` keeps only the moves of the schedule. The others are shown as the ending.
    const faultFreeTurns = turns.splice(schedule.moves.length);
    loop = loopIn(faultFreeTurns.filter((turn) => !isSilentTick(turn)));
  }
  const leadIn = loop?.leadIn.slice(-MAX_MOVES_BEFORE_LOOP) ?? [];
  const ending = [...leadIn, ...(loop?.round.slice(0, MAX_MOVES_OF_LOOP) ?? [])];
  const moves = turns.map(describe);
  const advice = world.violation?.advice;
  const last = ending.at(-1) ?? turns.at(-1);
  const drawn = world.turns.slice(0, last ? world.turns.indexOf(last) + 1 : world.hosts.length);
  const drawing = drawingOf(
    world.hosts.map(({ id }) => id),
    drawn,
    (turn) => {
      if (!numbers.has(turn)) return null;
      const move = describe(turn);
      const { number, result, output } = move;
      return { where: `move ${number}`, text: headlineOf(move), result, output };
    },
  );
  return {
    seed: world.seed,
    servers: world.hosts.length,
    property: world.violation?.property ?? "",
    explanation: world.violation?.explanation ?? "",
    ...(advice !== undefined && { advice }),
    moves,
    ending: loop && {
      moves: ending.map(describe),
      loopStart: leadIn.length,
      states: statesOf(world),
    },
    diagnosis: diagnosisOf(loop?.all ?? finalRepeatOf(turns, moves)),
    firstWrongStep: await world.trace.explain(),
    pictures: picturesOf(world, new Set([...turns, ...ending])),
    drawing,
    warning: null,
    schedule: formatSchedule(schedule),
    trace: world.trace.text(),
  };
}

function isSilentTick({ move, sent = [], pendingWrites = 0 }: Turn): boolean {
  return move?.type === "tick" && sent.length === 0 && pendingWrites === 0;
}

function keyOf({ move, result, output }: StoryMove): string {
  return `${move}\n${result}\n${output}`;
}

/** The moves of the repeat with which a story ends; none if it ends otherwise. */
function finalRepeatOf(turns: readonly Turn[], moves: readonly StoryMove[]): readonly Turn[] {
  const last = repeatsIn(moves.map(keyOf)).at(-1);
  const isFinal = last !== undefined && last.start + last.length * (last.times + 1) > turns.length;
  return isFinal ? turns.slice(last.start) : [];
}

function statesOf({ hosts, members, parameters }: AdapterWorld): readonly string[] {
  return hosts.map((host) => {
    if (!host.isUp) return `${host.id}: down`;
    const voters = members.inUse(host).voterSets.map((each) => each.join(","));
    const configuration = parameters.firstVoters > 0 ? `; voters ${voters.join(" and ")}` : "";
    return `${host.id}: ${stateText(host.state)}${configuration}`;
  });
}

function picturesOf({ hosts, turns }: AdapterWorld, shown: ReadonlySet<Turn>): Story["pictures"] {
  let servers = hosts.map(
    ({ id }): ServerPicture => ({ text: id, acts: false, commitIndex: 0, log: [] }),
  );
  return turns.flatMap((turn) => {
    servers = servers.map((server, index) =>
      index === turn.host.serverIndex ? pictureAfter(server, turn) : { ...server, acts: false },
    );
    return shown.has(turn) ? [servers] : [];
  });
}

function pictureAfter(before: ServerPicture, { host, state, log }: Turn): ServerPicture {
  if (state === undefined) return { ...before, acts: true, text: `${host.id}: down` };
  const { from = Infinity, entries = [] } = log ?? {};
  const kept = before.log.filter(({ index }) => index > state.snapshotIndex && index < from);
  const added = entries.map(({ term = 0, command = "" }, offset) => ({
    index: from + offset,
    term,
    command: excerpt(command, 20),
  }));
  return {
    text: `${host.id}: ${stateText(state)}`,
    acts: true,
    commitIndex: state.commitIndex,
    log: [...kept, ...added],
  };
}

/** A move, with the move that sent its message. */
export function headlineOf({ move, sentIn }: StoryMove): string {
  if (sentIn === undefined) return move;
  return `${move}, sent ${sentIn === 0 ? "at the start" : `in move ${sentIn}`}`;
}

function moveLines(move: StoryMove): readonly string[] {
  const { number, result, output } = move;
  const printed = output === "" ? [] : output.split("\n").map((line) => `        | ${line}`);
  return [
    `${String(number).padStart(4)}  ${headlineOf(move)}`,
    ...printed,
    ...(result === "" ? [] : [`        ${result}`]),
  ];
}

/** The lines of a list of moves. What repeats is shown once. */
function foldedLines(moves: readonly StoryMove[]): readonly string[] {
  const blocks = moves.map(moveLines);
  for (const { start, length, times } of repeatsIn(moves.map(keyOf)).toReversed()) {
    const first = moves[start]?.number;
    const last = moves[start + length - 1]?.number;
    const end = moves[start + length * times - 1]?.number;
    const what = length === 1 ? `Move ${first} repeats` : `Moves ${first} to ${last} repeat`;
    const note = `      ${what} ${times - 1} more times with the same result, up to move ${end}.`;
    blocks.splice(start + length, length * (times - 1), [note]);
  }
  const skipped = blocks.length > MAX_MOVES_PRINTED ? ["   …"] : [];
  return [...skipped, ...blocks.slice(-MAX_MOVES_PRINTED).flat()];
}

function endingLines(ending: NonNullable<Story["ending"]>, movesBefore: number): readonly string[] {
  const { moves, loopStart, states } = ending;
  const leadIn = moves.slice(0, loopStart);
  const round = moves.slice(loopStart);
  const isCut = leadIn.length === MAX_MOVES_BEFORE_LOOP;
  return [
    movesBefore > 0
      ? "The messages under way are lost. From here on, every message arrives."
      : "From the start, every message arrives.",
    ...(isCut ? ["   …"] : []),
    ...foldedLines(leadIn),
    "",
    round.length === 0
      ? "Then no server sends anything."
      : "This loop then repeats to the end. Each of its moves is shown once:",
    ...round.flatMap(moveLines),
    "",
    "At the end:",
    ...states.map((state) => `  ${state}`),
  ];
}

/** The story for people, without the word FAILED. */
export function storyText(story: Story): string {
  const { property, explanation, servers, moves, ending, warning } = story;
  const verdict = property === "Scenario" ? explanation : `${property}: ${explanation}`;
  const lines = [verdict, ...(story.diagnosis === null ? [] : [story.diagnosis]), ""];
  if (moves.length > 0) {
    lines.push(`It takes ${counted(moves.length, "move")} with ${counted(servers, "server")}:`);
    lines.push(...foldedLines(moves), "");
  }
  if (ending !== null) lines.push(...endingLines(ending, moves.length), "");
  const reasons = reasonLines(story);
  if (reasons.length > 0) lines.push(...reasons, "");
  if (warning !== null) lines.push(warning, "");
  return lines.join("\n");
}

/** The rule that the last move breaks, and what the server should have done. */
export function reasonLines({ firstWrongStep, advice }: Story): readonly string[] {
  if (firstWrongStep === null) return advice === undefined ? [] : [`Hint:      ${advice}`];
  const { did, because, instead, allow } = firstWrongStep;
  const rules = because.flatMap(({ meaning }) => meaning ?? []);
  return [
    `Last move: ${did}`,
    ...rules.map(
      ({ sentence, section }) =>
        `The rule:  ${sentence}${section && ` (Raft, section ${section})`}`,
    ),
    ...(instead ? [`Instead:   ${instead}`] : []),
    ...(allow ? [`By design? ${allow}`] : []),
  ].map((line) => excerpt(line, 2000));
}
