/** Which runs a test plays, until one is red. */
import { basename } from "node:path";
import { isBroad, OF_TEST } from "./obligations/of-test.ts";
import { type Review, review } from "./obligations/standing.ts";
import { Totals } from "./obligations/totals.ts";
import { chooseShape } from "./plan/cluster.ts";
import type { Tape } from "./plan/tape.ts";
import type { Run, Script } from "./run.ts";
import type { Seeds, Turn } from "./seeds.ts";
import { MAX_SEED, type Settings } from "./settings.ts";

/** A test that has decided no seed for so long will decide none. */
const HOPELESS = { seconds: 45, runs: 12 };

/** A stored run, which a test plays in place of its seeds. */
export interface Replay {
  readonly file: string;
  readonly tape: Tape;
}

export class Schedule {
  readonly totals: Totals;
  readonly #settings: Settings;
  readonly #seeds: Seeds;
  readonly #replays: readonly Replay[] | undefined;
  readonly #turns = new Map<Script, Turn>();
  readonly #began = process.uptime();
  #lastId = MAX_SEED;
  #hasGivenUp = false;

  /** @param replays if there are any, the seeds are their numbers from 1 */
  constructor(settings: Settings, seeds: Seeds, replays: readonly Replay[] | undefined) {
    this.totals = new Totals(settings);
    this.totals.isReplay = replays !== undefined;
    this.#settings = settings;
    this.#seeds = seeds;
    this.#replays = replays;
  }

  /** A number for a run that no seed and no other run has. A test may name its storage by it. */
  createId(): number {
    return ++this.#lastId;
  }

  /** Holds the runs so far against the obligations of the whole test. */
  review({ isClosed }: { readonly isClosed: boolean }): Review {
    const { totals } = this;
    return review(OF_TEST, { totals, mishaps: totals.mishaps, isClosed }, this.#settings.allowed);
  }

  /** Takes a run that has ended. @returns whether it has starved */
  add(run: Run, result: Review): boolean {
    const turn = this.#turns.get(run.script) as Turn;
    this.#turns.delete(run.script);
    this.totals.add(turn.seed, run, result);
    const hasStarved = this.totals.undecided.has(turn.seed);
    if (hasStarved && !this.#settings.allowed.includes("SeedIsDecided"))
      this.#hasGivenUp ||= !this.#seeds.repeat(turn) || this.#isHopeless();
    return hasStarved;
  }

  /** The runs of the next wave. Empty at the end. */
  take(): readonly Script[] {
    if (this.#hasGivenUp) return [];
    const count = this.#replays ? 1 : this.#settings.together;
    const usual = this.#seeds.take(count, process.uptime() - this.#began);
    if (usual.length === 0) this.totals.earlyEnd = undefined;
    const lacksEvidence = () => isBroad(this.totals) && this.review({ isClosed: false }).hasOpen;
    const turns = usual.length === 0 && lacksEvidence() ? this.#seeds.takeExtra() : usual;
    return turns.map((turn) => {
      const script = this.#write(turn);
      this.#turns.set(script, turn);
      return script;
    });
  }

  #write({ seed, attempt }: Turn): Script {
    const again = attempt === 1 ? "" : `-try-${attempt}`;
    const replay = this.#replays?.[seed - 1];
    if (replay === undefined) {
      const id = attempt === 1 ? seed : this.createId();
      return { id, seed, shape: chooseShape(seed, this.#settings), name: `seed-${seed}${again}` };
    }
    const { chance, items, ...shape } = replay.tape;
    // A test with its own clock takes its chance from the id.
    const id = this.#settings.clock === "own" ? chance : this.createId();
    return { id, seed: chance, shape, items, name: basename(replay.file, ".replay") + again };
  }

  #isHopeless(): boolean {
    const { decided, runs } = this.totals;
    return (
      decided === 0 && (runs >= HOPELESS.runs || process.uptime() - this.#began > HOPELESS.seconds)
    );
  }
}
