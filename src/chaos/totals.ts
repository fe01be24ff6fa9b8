/** What all runs of a test have shown together, and whether that is enough for a pass. */
import { counted } from "../support/counted.ts";
import { someOf } from "../support/text.ts";
import { countServers } from "./plan/cluster.ts";
import { STARVED } from "./plan/stalls.ts";
import type { Run } from "./run.ts";
import type { Settings } from "./settings.ts";

/** After so many runs without the network, more runs would not use it either. */
const RUNS_WITHOUT_NETWORK = 3;
/** After so many starved runs with no other, more runs would starve too. */
const HOPELESS_RUNS = 12;

/** With so many acknowledged commands, some read must have succeeded too. */
const MANY_ANSWERS = 50;

const VIRTUAL_ADVICE =
  "In the others, no leader lasted. Let the step wait take a tenth of an election timeout. If it does, your Raft cannot elect or keep a leader, or it reads a clock that is not simulated.";

const BUSY_ADVICE =
  "In the others, no leader lasted. Choose a longer election timeout, or play fewer runs together. If the machine is idle, your Raft cannot elect or keep one.";

export class Totals {
  runs = 0;
  /** The seed of each starved run. */
  readonly #starved: number[] = [];
  #recovered = 0;
  readonly #seeds = new Set<number>();
  /** The seeds with a run that has recovered or stalled. */
  readonly #checked = new Set<number>();
  readonly #answers = { propose: 0, read: 0, inspect: 0 };
  readonly #uses = { network: false, storage: false };

  add({ seed, plan, answers, usesStorage }: Run): void {
    this.runs++;
    if (plan.setback === STARVED) this.#starved.push(seed);
    this.#recovered += Number(plan.hasRecovered);
    this.#seeds.add(seed);
    if (plan.hasRecovered || typeof plan.setback === "object") this.#checked.add(seed);
    for (const kind of ["propose", "read", "inspect"] as const)
      this.#answers[kind] += answers[kind];
    this.#uses.network ||= plan.usesNetwork;
    this.#uses.storage ||= usesStorage;
  }

  get usesNetwork(): boolean {
    return this.#uses.network;
  }

  /** Whether no further run could turn the test green. */
  get isHopeless(): boolean {
    if (!this.#uses.network) return this.runs >= RUNS_WITHOUT_NETWORK;
    return this.#checked.size === 0 && this.runs >= HOPELESS_RUNS;
  }

  /** Why a pass would say too little. Undefined if it would not. */
  findLack({ offers, clock }: Settings): string | undefined {
    const advice = clock === "real" ? BUSY_ADVICE : VIRTUAL_ADVICE;
    if (!this.#uses.network)
      return "No message has met the network's faults. Pass each one through run.arrivals or run.call.";
    if (2 * this.#checked.size < this.#seeds.size)
      return `Too few runs could be checked for progress: ${this.#checked.size} of ${counted(this.#seeds.size, "seed")}. ${advice}`;
    const size = this.#findUncheckedSize();
    if (size !== undefined)
      return `Too few runs could be checked for progress: none with ${size} servers. ${advice}`;
    if (offers.includes("inspect") && this.#answers.inspect === 0)
      return 'The test offers "inspect", and has answered none. Call run.answered(command, state) in that step.';
    // A test that reports no answers at all still takes the step "read" for its messages.
    if (
      offers.includes("read") &&
      this.#answers.propose >= MANY_ANSWERS &&
      this.#answers.read === 0
    )
      return 'The test offers "read", and has answered none. Call run.answered(command, state) when a read succeeds.';
    return undefined;
  }

  /** What a pass has seen, and what it has not. */
  listNotes({ isOrdered }: Settings): readonly string[] {
    const { propose, read, inspect } = this.#answers;
    const starved = this.#starved;
    const seen = [
      counted(propose, "acknowledged command"),
      counted(read, "read"),
      counted(inspect, "state"),
    ];
    return [
      `in ${this.#recovered} of ${counted(this.runs, "run")}, a majority committed and each member caught up`,
      starved.length > 0 &&
        `${counted(starved.length, "run")} starved, with the seeds ${someOf([...new Set(starved)].map(String))}`,
      propose + read + inspect > 0 && `clients saw ${seen.join(", ")}`,
      propose === 0 &&
        "not checked: that an acknowledged command stays. Report each with run.answered",
      propose > 0 &&
        read + inspect === 0 &&
        'not checked: that an acknowledged command stays. Offer "inspect"',
      read === 0 &&
        'not checked: that a read is fresh. Offer "read", and report each result with run.answered',
      isOrdered && "no message was repeated or overtaken, because the links are ordered",
      !this.#uses.storage && "no write could fail, because the test announces none",
    ].filter((note) => note !== false);
  }

  /** Some bugs need four or five servers. */
  #findUncheckedSize(): number | undefined {
    const checked = new Set([...this.#checked].map(countServers));
    return [...this.#seeds].map(countServers).find((size) => !checked.has(size));
  }
}
