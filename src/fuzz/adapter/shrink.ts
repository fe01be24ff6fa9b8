/** Looks for the fewest moves that show a failure of another Raft. */

import type { Move } from "../sim/moves.ts";
import { SentMessages } from "../sim/network.ts";
import type { SimulationParameters } from "../sim/parameters.ts";
import type { Schedule } from "../sim/schedule.ts";
import { type Failing, shrinkSchedule } from "../sim/shrink.ts";
import { PROGRESS_PROPERTIES, type ProgressLimits } from "./progress.ts";
import { replay, scheduleOf } from "./replay.ts";
import { runSeed } from "./run.ts";
import { shortcutsThrough } from "./shortcuts.ts";
import type { AdapterWorld, Packet, Subject, Turn } from "./world.ts";

/** The effort is counted in calls, not in time, so that a seed always gives the same story. */
const MAX_CALLS = 100_000;
const CALLS_FOR_OTHER_RUNS = 25_000;
const CALLS_PER_RESTART = 300;
const FEW_MOVES = 10;
const MAX_SHORTCUTS = 12;
/** Lower limits for progress while shrinking. The result is confirmed with the full limits. */
const SHRINKING_LIMITS: ProgressLimits = { timeouts: 8, calls: 1000 };

/** Shrinks the failure. If it is still long, tries other seeds with at most three servers. */
export async function shortestFailure(
  subject: Subject,
  first: AdapterWorld,
  parametersOf?: (seed: number) => SimulationParameters,
): Promise<Schedule> {
  const shrinker = new Shrinker(subject, first);
  let best = await shrinker.shrink(first);
  if (parametersOf === undefined) return best;
  let seed = first.seed;
  while (shrinker.calls < CALLS_FOR_OTHER_RUNS && best.moves.length > FEW_MOVES) {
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

  /** Whether a run has the same kind of failure as the first. Its calls are charged to the budget. */
  failsAlike(world: AdapterWorld): boolean {
    const property = world.violation?.property;
    this.calls += world.turns.length;
    if (property === "NeverExits") this.calls += CALLS_PER_RESTART;
    if (property === "NeverHangs") this.calls = MAX_CALLS;
    return kindOf(world) === kindOf(this.#first);
  }

  async shrink(long: AdapterWorld): Promise<Schedule> {
    const failing: Failing = async (schedules) => {
      const verdicts: boolean[] = [];
      for (const schedule of schedules) verdicts.push(await this.#stillFails(schedule));
      return verdicts;
    };
    const world = await this.#takeShortcuts(long);
    const whole = scheduleOf(world);
    const guess = { ...whole, moves: whole.adapter?.heals ? [] : causesOfLastTurn(world) };
    const isGuessEnough = await this.#stillFails(guess);
    const short = await shrinkSchedule(isGuessEnough ? guess : whole, failing, 1);
    // Servers are dropped last. A smaller majority may then need fewer moves.
    return short.parameters.servers < whole.parameters.servers
      ? shrinkSchedule(short, failing, 1)
      : short;
  }

  async #stillFails(schedule: Schedule): Promise<boolean> {
    // A Raft that does not support one or two servers would fail there for another reason.
    const minServers = Math.min(3, this.#first.parameters.servers);
    if (this.calls >= MAX_CALLS || schedule.parameters.servers < minServers) return false;
    return this.failsAlike(await replay(this.#subject, schedule, SHRINKING_LIMITS));
  }

  async #takeShortcuts(world: AdapterWorld): Promise<AdapterWorld> {
    const whole = scheduleOf(world);
    for (const moves of shortcutsThrough(world.turns, whole.moves).slice(0, MAX_SHORTCUTS)) {
      if (this.calls >= MAX_CALLS / 2 || moves.length >= whole.moves.length) break;
      const shorter = await replay(this.#subject, { ...whole, moves }, SHRINKING_LIMITS);
      if (this.failsAlike(shorter)) return await this.#takeShortcuts(shorter);
    }
    return world;
  }
}

function kindOf({ violation }: AdapterWorld): string | undefined {
  return PROGRESS_PROPERTIES.includes(violation?.property ?? "") ? "progress" : violation?.property;
}

/** The moves that may have affected the last one. Finding them needs no call of the adapter. */
function causesOfLastTurn({ turns, parameters }: AdapterWorld): readonly Move[] {
  const hosts = new Set([turns.at(-1)?.host]);
  const received = new Set<Packet | undefined>();
  const causes: Turn[] = [];
  for (const turn of turns.toReversed()) {
    if (!hosts.has(turn.host) && !turn.sent?.some((packet) => received.has(packet))) continue;
    hosts.add(turn.host);
    received.add(turn.received);
    causes.push(turn);
  }
  const messages = new SentMessages<Packet>(parameters.servers);
  return causes.reverse().flatMap(({ move, received, sent = [] }) => {
    // With fewer messages, a delivery has another age.
    const adjusted = received ? messages.deliveryOf(received, false) : move;
    for (const packet of sent) messages.add(packet);
    return adjusted ?? [];
  });
}
