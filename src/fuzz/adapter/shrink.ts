/** Looks for the fewest moves that show a failure of another Raft. */

import type { Move } from "../sim/moves.ts";
import { SentMessages } from "../sim/network.ts";
import type { SimulationParameters } from "../sim/parameters.ts";
import { scatter } from "../sim/random.ts";
import type { Schedule } from "../sim/schedule.ts";
import { type Failing, shrinkSchedule } from "../sim/shrink.ts";
import {
  type AnchoredMove,
  anchoredMovesOf,
  playAnchored,
  type WithoutSender,
} from "./anchored-moves.ts";
import { PROGRESS_PROPERTIES, type ProgressLimits } from "./progress.ts";
import { replay, scheduleOf } from "./replay.ts";
import { emptySchedule, runPlan, runSeed } from "./run.ts";
import type { AdapterWorld, MoveRecord, Packet, Subject } from "./world.ts";

/** The effort is counted in calls, not in time, so that a seed always gives the same story. */
const MAX_CALLS = 150_000;
const CALLS_FOR_OTHER_SEEDS = 25_000;
const CALLS_PER_RESTART = 300;
const FEW_MOVES = 10;
/** A longer failure is searched for again, because another run often fails much sooner. */
const MANY_MOVES = 100;
/** That search may cost as much as this many replays of the failure. */
const REPLAYS_FOR_A_SEARCH = 30;
const MOVES_OF_A_SEARCH = 200;
/** When the early faults are left out, at first this many last moves stay as they are. */
const SHORTEST_TAIL = 12;
/** Lower limits for progress while shrinking. The result is confirmed with the full limits. */
const SHRINKING_LIMITS: ProgressLimits = { timeouts: 8, calls: 1000 };
/** A failure often needs no move of one of these types. */
const OPTIONAL_TYPES: readonly Move["type"][] = ["read", "ask", "compact", "handover", "change"];

/** Shrinks the failure. If it is still long, tries other seeds with at most three servers. */
export async function shortestFailure(
  subject: Subject,
  first: AdapterWorld,
  parametersOf?: (seed: number) => SimulationParameters,
): Promise<Schedule> {
  const shrinker = new Shrinker(subject, first);
  let best = await shrinker.shrink(parametersOf ? await shrinker.searchAgain() : first);
  if (parametersOf === undefined) return best;
  let seed = first.seed;
  while (shrinker.calls < CALLS_FOR_OTHER_SEEDS && best.moves.length > FEW_MOVES) {
    seed++;
    const parameters = parametersOf(seed);
    shrinker.calls += parameters.servers;
    if (parameters.servers > 3) continue;
    const { world } = await runSeed(subject, parameters, seed);
    if (!shrinker.failsAlike(world)) continue;
    const other = await shrinker.shrink(world);
    if (other.moves.length < best.moves.length) best = other;
  }
  return best;
}

const lengthOf = (world: AdapterWorld) => scheduleOf(world).moves.length;

/** Shrinks runs that fail like the first one, within one budget of calls. */
class Shrinker {
  /** The part of the budget that is used. */
  calls = 0;
  readonly #subject: Subject;
  readonly #first: AdapterWorld;

  constructor(subject: Subject, first: AdapterWorld) {
    this.#subject = subject;
    this.#first = first;
  }

  /** Whether a run has the same failure as the first. Its calls are charged to the budget. */
  failsAlike(world: AdapterWorld): boolean {
    const property = world.violation?.property;
    this.calls += world.records.length;
    if (property === "NeverExits") this.calls += CALLS_PER_RESTART;
    if (property === "NeverHangs") this.calls = MAX_CALLS;
    return kindOf(world) === kindOf(this.#first);
  }

  /** The shortest failure of some new runs. They have the adapter's seed, and so the same settings. */
  async searchAgain(): Promise<AdapterWorld> {
    const { parameters, seed } = this.#first;
    const servers = Math.min(3, parameters.servers);
    const firstVoters = Math.min(servers, parameters.firstVoters);
    const small = { ...parameters, servers, firstVoters };
    let best = this.#first;
    const budget = () => Math.min(MAX_CALLS / 2, REPLAYS_FOR_A_SEARCH * best.records.length);
    for (let run = 1; lengthOf(best) > MANY_MOVES && this.calls < budget(); run++) {
      // Some failures need all the servers that the first one had.
      const start = emptySchedule(run % 4 === 0 ? parameters : small, seed);
      const plan = { seed, choices: scatter(seed, -run), start, newMoves: MOVES_OF_A_SEARCH };
      const { world } = await runPlan(this.#subject, plan);
      if (this.failsAlike(world) && lengthOf(world) < lengthOf(best)) best = world;
    }
    return best;
  }

  async shrink(long: AdapterWorld): Promise<Schedule> {
    const failing: Failing = async (schedules) => {
      const verdicts: boolean[] = [];
      for (const schedule of schedules) verdicts.push((await this.#replay(schedule)) !== null);
      return verdicts;
    };
    const whole = scheduleOf(long);
    const guess = { ...whole, moves: whole.adapter?.heals ? [] : causesOfLastMove(long) };
    const causes = (await this.#replay(guess)) ?? long;
    const few = scheduleOf(await this.#withoutPieces(await this.#withoutEarlyFaults(causes)));
    const short = await shrinkSchedule(few, failing, 1);
    // Servers are dropped last. A smaller majority may then need fewer moves.
    return short.parameters.servers < whole.parameters.servers
      ? shrinkSchedule(short, failing, 1)
      : short;
  }

  /** Null unless it fails alike. */
  async #replay(schedule: Schedule): Promise<AdapterWorld | null> {
    // A Raft that does not support one or two servers would fail there for another reason.
    const minServers = Math.min(3, this.#first.parameters.servers);
    if (this.calls >= MAX_CALLS || schedule.parameters.servers < minServers) return null;
    const world = await replay(this.#subject, schedule, SHRINKING_LIMITS);
    return this.failsAlike(world) ? world : null;
  }

  /** Null unless they fail alike. */
  async #play(like: AdapterWorld, moves: readonly AnchoredMove[], withoutSender: WithoutSender) {
    if (this.calls >= MAX_CALLS) return null;
    const world = await playAnchored(
      this.#subject,
      scheduleOf(like),
      moves,
      withoutSender,
      SHRINKING_LIMITS,
    );
    return this.failsAlike(world) ? world : null;
  }

  /**
   * The early part of a run often only has to bring the cluster into some state. So it keeps only the
   * inputs of that part, with a calm network after each, and then removes inputs.
   */
  async #withoutEarlyFaults(long: AdapterWorld): Promise<AdapterWorld> {
    const moves = anchoredMovesOf(long);
    if (moves.length <= MANY_MOVES) return long;
    for (let tail = 0; tail < moves.length / 2; tail = Math.max(SHORTEST_TAIL, 2 * tail)) {
      const cut = moves.length - tail;
      let list = [...moves.slice(0, cut).flatMap(asCalmInput), ...moves.slice(cut)];
      let best = await this.#play(long, list, "takeLatest");
      if (best === null) continue;
      for (let size = list.length >> 1; size >= 1; size >>= 1) {
        for (let start = 0; start < list.length; ) {
          const fewer = list.toSpliced(start, size);
          const world: AdapterWorld | null = await this.#play(long, fewer, "takeLatest");
          if (world === null) start += size;
          else [list, best] = [fewer, world];
        }
      }
      return lengthOf(best) < moves.length ? best : long;
    }
    return long;
  }

  /** Removes ever smaller pieces. After a success, the moves that were skipped are gone too. */
  async #withoutPieces(long: AdapterWorld): Promise<AdapterWorld> {
    let best = long;
    let moves = anchoredMovesOf(long);
    const isShorter = async (fewer: readonly AnchoredMove[], withoutSender: WithoutSender) => {
      const world =
        fewer.length < moves.length ? await this.#play(best, fewer, withoutSender) : null;
      if (world === null || lengthOf(world) >= moves.length) return false;
      best = world;
      moves = anchoredMovesOf(world);
      return true;
    };
    for (
      let before = Number.POSITIVE_INFINITY;
      moves.length < before && moves.length > FEW_MOVES;
    ) {
      before = moves.length;
      for (const type of OPTIONAL_TYPES) {
        const isKept = ({ move }: AnchoredMove, position: number) =>
          move.type !== type || position >= moves.length - FEW_MOVES;
        await isShorter(moves.filter(isKept), "skip");
      }
      for (let size = moves.length >> 1; size >= 1; size = Math.min(size, moves.length) >> 1) {
        for (let start = 0; start < moves.length; ) {
          const withoutSender = size > 2 ? "takeLatest" : "skip";
          if (!(await isShorter(moves.toSpliced(start, size), withoutSender))) start += size;
        }
      }
    }
    return best;
  }
}

/** The same move with a calm network after it; nothing for a move that such a network makes itself. */
function asCalmInput(each: AnchoredMove): AnchoredMove[] {
  const { move, hasSent } = each;
  if (move.type === "deliver" || move.type === "flush" || move.type === "apply") return [];
  if (move.type !== "tick") return [{ ...each, calm: {} }];
  const timeout = { type: "timeout", server: move.server, held: false } as const;
  return hasSent ? [{ ...each, move: timeout, calm: {} }] : [];
}

/** Two failures of one kind are taken for the same bug. */
function kindOf({ violation, trace }: AdapterWorld): string | undefined {
  if (violation === null) return undefined;
  const { property, explanation } = violation;
  if (PROGRESS_PROPERTIES.includes(property)) return "progress";
  // Two exceptions are two bugs, unless their first lines differ only in numbers.
  if (property === "NeverThrows") return explanation.split("\n", 1)[0]?.replaceAll(/\d+/g, "");
  return `${trace.cause?.rule} ${property}`;
}

/** The moves that may have affected the last one. Finding them needs no call of the adapter. */
function causesOfLastMove({ records, parameters }: AdapterWorld): readonly Move[] {
  const hosts = new Set([records.at(-1)?.host]);
  const received = new Set<Packet | undefined>();
  const causes: MoveRecord[] = [];
  for (const record of records.toReversed()) {
    if (!hosts.has(record.host) && !record.sent?.some((packet) => received.has(packet))) continue;
    hosts.add(record.host);
    received.add(record.received);
    causes.push(record);
  }
  const messages = new SentMessages<Packet>(parameters.servers);
  return causes.reverse().flatMap(({ move, received, sent = [] }) => {
    // With fewer messages, a delivery has another age.
    const adjusted = received ? messages.deliveryOf(received, false) : move;
    for (const packet of sent) messages.add(packet);
    return adjusted ?? [];
  });
}
