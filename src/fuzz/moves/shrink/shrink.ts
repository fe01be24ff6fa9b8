/** Looks for the fewest moves that show a failure. */

import { Random, scatter } from "../../../support/random.ts";
import { findKind, MOVE_TYPES } from "../kinds.ts";
import { serversOf, simplerMoves } from "../move.ts";
import type { Schedule } from "../schedule.ts";
import {
  type AnchoredMove,
  anchoredMovesOf,
  scriptOf,
  type WithoutSender,
} from "./anchored-moves.ts";
import type { Failure, Trial } from "./failure.ts";
import type { Script } from "./script.ts";
import { calmInputsOf, causesOfLast, isOnlyCutShort, onlyWith, sizeOf } from "./simpler.ts";
import { MAX_COST, Trials } from "./trials.ts";

/** The seeds of other runs are small, because a report shows them. */
const SEED_BITS = 20;

/** When the early faults are left out, at most this share of the moves stays as it is. */
const LONGEST_TAIL = 0.7;

/** Other runs are tried up to this cost, even if the failure can be read already. */
const COST_FOR_OTHER_RUNS = 25_000;
const FEW_MOVES = 10;
/** A Raft with settings needs no other runs below this length. Other settings cost far less. */
const FEW_MOVES_WITH_SETTINGS = 20;
/** A longer failure is worth much work to shrink it. */
export const READABLE_MOVES = 45;
/** A longer failure is searched for again first, because another run often fails much sooner. */
const MANY_MOVES = 100;
/** That search may cost as much as this many replays of its moves, without a wait for progress. */
const REPLAYS_FOR_A_SEARCH = 70;
/** In thousandths: the new runs that have the settings of a failure that is too long to read. */
const NEAR_RATE = 650;
/** The length of a new run. One number is drawn. */
const NEW_MOVES = [30, 60, 100, 200];
/** When the early faults are left out, at first this many last moves stay as they are. */
const SHORTEST_TAIL = 12;
/** With how many other settings a failure is tried, after each round of passes. */
const OTHER_SETTINGS = 20;
/** So many come before the costly passes, which then have fewer moves to try. */
const FIRST_SETTINGS = 10;
/** So many more come before a failure stays too long to read. */
const LAST_SETTINGS = 40;
const OPTIONAL_TYPES = MOVE_TYPES.filter((type) => findKind(type).isOftenNeedless);

const lengthOf = ({ schedule }: Trial) => schedule.moves.length;

/**
 * The shortest schedule that fails in the same way.
 *
 * @param clusterOf gives the cluster of another seed. Without it, no new runs are made
 */
export async function shortestFailure(
  failure: Failure,
  clusterOf?: (seed: number) => Schedule,
): Promise<Schedule> {
  const trials = new Trials(failure);
  const { found } = failure;
  if (clusterOf === undefined) return (await new Shrinker(trials, found).shrink()).schedule;
  const random = new Random(scatter(lengthOf(found)));
  let best = found;
  // Makes one new run. Null unless it fails alike, with fewer than `maxMoves` moves.
  const otherFailure = async (maxMoves: number) => {
    const isNear = lengthOf(best) > READABLE_MOVES && random.happens(NEAR_RATE);
    const seed = random.below(2 ** SEED_BITS);
    const start = isNear ? startNear(best.schedule, random) : clusterOf(seed);
    const plan = { seed, choices: random.next(), start, newMoves: random.pick(NEW_MOVES) };
    const trial = await trials.explore(plan);
    return trial !== null && lengthOf(trial) < maxMoves ? await trials.confirm(trial) : null;
  };
  // First, other runs may replace a long failure, because shrinking that one would cost much.
  if (lengthOf(best) > MANY_MOVES) await trials.findPatience(best);
  const searchCost = () => Math.min(MAX_COST / 3, REPLAYS_FOR_A_SEARCH * lengthOf(best));
  while (lengthOf(best) > MANY_MOVES && trials.cost < searchCost() && !trials.isSpent)
    best = (await otherFailure(lengthOf(best))) ?? best;
  best = await new Shrinker(trials, best).shrink();
  // Another run may shrink further, even if it is longer at first.
  const few = failure.hasSettings ? FEW_MOVES_WITH_SETTINGS : FEW_MOVES;
  const maxCost = () => (lengthOf(best) > READABLE_MOVES ? MAX_COST : COST_FOR_OTHER_RUNS);
  while (lengthOf(best) > few && trials.cost < maxCost() && !trials.isSpent) {
    const other = await otherFailure(Number.POSITIVE_INFINITY);
    const short = other === null ? best : await new Shrinker(trials, other).shrink();
    if (sizeOf(short.schedule) < sizeOf(best.schedule)) best = short;
  }
  return best.schedule;
}

/** A start with the same settings. Some failures also need all their servers, or their first moves. */
function startNear(schedule: Schedule, random: Random): Schedule {
  const { moves } = schedule;
  const kept = random.happens(700) ? 0 : random.below(Math.min(MANY_MOVES, moves.length));
  return { ...schedule, moves: moves.slice(0, kept) };
}

/** Removes whole kinds of inputs, and then ever smaller pieces. Null unless all together fail alike. */
async function dropInputs(
  inputs: readonly AnchoredMove[],
  play: (kept: readonly AnchoredMove[]) => Promise<Trial | null>,
): Promise<Trial | null> {
  let kept = inputs;
  let best = await play(kept);
  if (best === null) return null;

  const tryFewer = async (fewer: readonly AnchoredMove[]) => {
    const trial = await play(fewer);
    if (trial !== null) [kept, best] = [fewer, trial];
    return trial !== null;
  };
  for (const type of new Set(inputs.map(({ move }) => move.type)))
    await tryFewer(kept.filter(({ move }) => move.type !== type));
  for (let size = Math.floor(kept.length / 2); size >= 1; size = Math.floor(size / 2))
    for (let start = 0; start < kept.length;)
      if (!(await tryFewer(kept.toSpliced(start, size)))) start += size;
  return best;
}

/** Makes one failed run simpler, pass by pass. */
class Shrinker {
  readonly #trials: Trials;
  #best: Trial;
  #moves: AnchoredMove[];
  #settingsTried = 0;
  /** The parts of the best run that do not fail alike. */
  readonly #tried = new Set<string>();

  constructor(trials: Trials, long: Trial) {
    this.#trials = trials;
    this.#best = long;
    this.#moves = anchoredMovesOf(long.records);
  }

  /**
   * Makes passes while they remove moves. Trials give progress little time, so the result is
   * confirmed with the full time. If that fails, the passes begin again with more patience.
   */
  async shrink(): Promise<Trial> {
    const trials = this.#trials;
    const certain = this.#best;
    await trials.findPatience(certain);

    do {
      this.#take(certain);
      for (let before = Infinity; this.#moves.length < before;) {
        before = this.#moves.length;
        await this.#makePasses();
      }
      await this.#numberServersInOrder();

      const confirmed = await trials.confirm(this.#best);
      if (confirmed !== null) return confirmed;
    } while (trials.beMorePatient());
    return certain;
  }

  /** Tries the passes that remove moves. Only if none does, it tries more settings and simpler moves. */
  async #makePasses(): Promise<void> {
    const before = this.#moves.length;
    await this.#dropUnrelated();
    await this.#tryOtherSettings(FIRST_SETTINGS);
    await this.#dropEarlyFaults();
    await this.#dropPieces();
    await this.#tryOtherSettings(OTHER_SETTINGS);
    if (this.#moves.length < before) return;

    if (before > READABLE_MOVES) await this.#tryOtherSettings(LAST_SETTINGS);
    await this.#simplifyMoves();
  }

  async #dropUnrelated(): Promise<void> {
    // A lack of progress has no last move to blame, and may need no move at all.
    await this.#tryFewer(this.#best.waitsForProgress ? [] : causesOfLast(this.#moves), "skip");
    await this.#dropServers();
  }

  #take(trial: Trial): void {
    this.#best = trial;
    this.#tried.clear();
    this.#moves = anchoredMovesOf(trial.records);
  }

  /** Keeps the run of a script if it fails alike, and is simpler. @returns whether it was kept */
  async #try(schedule: Schedule, script: Script): Promise<boolean> {
    const trial = await this.#trials.play(schedule, script);
    if (trial === null || sizeOf(trial.schedule) >= sizeOf(this.#best.schedule)) return false;
    this.#take(trial);
    return true;
  }

  async #tryFewer(fewer: readonly AnchoredMove[], withoutSender: WithoutSender): Promise<boolean> {
    if (fewer.length === this.#moves.length) return false;
    const { waitsForProgress, hasLaterMoves } = this.#best;
    const needsLastMove = !waitsForProgress && !hasLaterMoves;
    if (needsLastMove && isOnlyCutShort(fewer, this.#moves)) return false;

    const key = `${withoutSender} ${fewer.map(({ id }) => id)}`;
    if (this.#tried.has(key)) return false;
    this.#tried.add(key);
    return await this.#try(this.#best.schedule, scriptOf(fewer, withoutSender));
  }

  /** Tries the run without each server, the last one first. */
  async #dropServers(): Promise<void> {
    for (let gone = this.#best.schedule.parameters.servers - 1; gone >= 0; gone--) {
      const kept = this.#servers().filter((server) => server !== gone);
      const [schedule, moves] = onlyWith(kept, this.#best.schedule, this.#moves);
      await this.#try(schedule, scriptOf(moves, "takeLatest"));
    }
  }

  /**
   * The early part of a run often only has to bring the cluster into some state. So this keeps only
   * the inputs of that part, with a calm network after each, and then removes inputs.
   */
  async #dropEarlyFaults(): Promise<void> {
    const moves = this.#moves;
    if (moves.length <= READABLE_MOVES) return;
    const { schedule } = this.#best;
    const play = (list: AnchoredMove[]) =>
      this.#trials.play(schedule, scriptOf(list, "takeLatest"));
    for (
      let tail = 0;
      tail < moves.length * LONGEST_TAIL;
      tail = Math.max(SHORTEST_TAIL, 2 * tail)
    ) {
      // The first calm network with which the run still fails is the only one that is shrunk.
      const cut = moves.length - tail;
      for (const calm of [{}, ...this.#servers().map((cutOff) => ({ cutOff }))]) {
        const inputs = calmInputsOf(moves.slice(0, cut), calm);
        const best = await dropInputs(inputs, (kept) => play([...kept, ...moves.slice(cut)]));
        if (best === null) continue;
        if (lengthOf(best) < moves.length) this.#take(best);
        return;
      }
    }
  }

  /** Removes ever smaller pieces. After a success, the moves that were skipped are gone too. */
  async #dropPieces(): Promise<void> {
    for (const type of OPTIONAL_TYPES) {
      // The last moves stay, because the failure itself may be a move of this type.
      const isKept = ({ move }: AnchoredMove, position: number) =>
        move.type !== type || position >= this.#moves.length - FEW_MOVES;
      await this.#tryFewer(this.#moves.filter(isKept), "skip");
    }
    // The first size is half of the moves. The last one is 1, even if there is only one move.
    for (let size = 2 * this.#moves.length; size > 1;) {
      size = Math.max(1, Math.floor(Math.min(size, this.#moves.length) / 2));
      for (let start = 0; start < this.#moves.length && !this.#trials.isSpent;) {
        const fewer = this.#moves.toSpliced(start, size);
        // After a success, the next piece has moved to `start`.
        if (!(await this.#tryFewer(fewer, size > 2 ? "takeLatest" : "skip"))) start += size;
      }
    }
  }

  /** With other settings, a Raft may write at once, or send more entries in one message. */
  async #tryOtherSettings(count: number): Promise<void> {
    const { adapter } = this.#best.schedule;
    if (adapter === undefined || !this.#trials.failure.hasSettings) return;
    for (let other = 1; other <= count && this.#moves.length > FEW_MOVES; other++) {
      const seed = scatter(adapter.seed, ++this.#settingsTried) >>> (32 - SEED_BITS);
      const schedule = { ...this.#best.schedule, adapter: { ...adapter, seed } };
      await this.#try(schedule, scriptOf(this.#moves, "takeLatest"));
    }
  }

  /** Replaces each move with its simplest variant that still fails. */
  async #simplifyMoves(): Promise<void> {
    for (let position = 0; position < this.#moves.length; position++) {
      const { schedule } = this.#best;
      const { moves } = schedule;
      for (const variant of moves.slice(position, position + 1).flatMap(simplerMoves))
        if (await this.#try(schedule, () => moves.with(position, variant))) break;
    }
  }

  /** A report is easier to read if s1 acts first. The first voters must keep the lowest numbers. */
  async #numberServersInOrder(): Promise<void> {
    const { moves, parameters } = this.#best.schedule;
    const order = [...new Set([...moves.flatMap(serversOf), ...this.#servers()])];
    const isLater = (server: number) => Number(server >= parameters.firstVoters);
    order.sort((one, other) => isLater(one) - isLater(other));
    if (order.every((server, position) => server === position)) return;
    const [schedule, renamed] = onlyWith(order, this.#best.schedule, this.#moves);
    const trial = await this.#trials.play(schedule, scriptOf(renamed, "skip"));
    if (trial !== null) this.#take(trial);
  }

  #servers(): number[] {
    return Array.from({ length: this.#best.schedule.parameters.servers }, (_, server) => server);
  }
}
