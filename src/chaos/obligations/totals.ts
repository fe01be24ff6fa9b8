/** What all runs of a test have shown together. */
import type { Effect, PlannedSituation } from "../plan/effects.ts";
import type { Settings } from "../settings.ts";
import { type Crossing, type CrossingCounts, countNoCrossings } from "./crossings.ts";
import type { RunEvidence } from "./of-run.ts";
import type { Lack, NamedLack, Review } from "./standing.ts";

/** So many timeouts are enough for their median. */
const MAX_TIMEOUTS = 10_000;

/** A run that has ended. */
export interface Played extends RunEvidence {
  readonly crossings: { readonly counts: CrossingCounts };
  readonly usesStorage: boolean;
}

export class Totals {
  readonly settings: Settings;
  /** What has gone wrong outside a run. */
  readonly mishaps: NamedLack[] = [];
  /** Why the test has not played all its seeds. Undefined once it has. */
  earlyEnd: string | undefined = "The test has ended before its last run";
  /** Whether it plays replays, and no seeds. */
  isReplay = false;
  runs = 0;
  /** The runs that have met all their obligations. */
  finished = 0;
  /** The seeds with a run that has met all its obligations, or has named what it lacks. */
  decided = 0;
  starved = 0;
  /** The events of replays that have not come. */
  missed = 0;
  /** The seeds without such a run so far, and how often each has starved. */
  readonly undecided = new Map<number, number>();
  /** By the number of servers: whether such a run has reached its end. */
  readonly sizes = new Map<number, boolean>();
  readonly answers = { propose: 0, read: 0, inspect: 0 };
  readonly effects = new Set<Effect>();
  readonly situations = new Map<PlannedSituation, number>();
  readonly crossings = countNoCrossings();
  readonly timeouts: number[] = [];
  /** The first real timer or clock of a run in virtual time. It may explain a wrong pace. */
  doubt: Lack | undefined;
  usesNetwork = false;
  usesStorage = false;

  constructor(settings: Settings) {
    this.settings = settings;
  }

  add(
    seed: number,
    { plan, crossings, doubt, usesNetwork, usesStorage }: Played,
    { isMet, lacks }: Review,
  ): void {
    const { servers, requests, effects } = plan.cluster;
    this.runs++;
    this.missed += plan.replay?.missed ?? 0;
    this.finished += Number(isMet);
    if (isMet || lacks.length > 0) {
      this.decided++;
      this.undecided.delete(seed);
    } else {
      this.starved++;
      this.undecided.set(seed, (this.undecided.get(seed) ?? 0) + 1);
    }
    this.sizes.set(servers.length, plan.hasRecovered || this.sizes.get(servers.length) === true);

    for (const { kind, answer } of requests.all)
      if (answer && kind !== "add" && kind !== "remove") this.answers[kind]++;
    for (const effect of effects.shown) this.effects.add(effect);
    for (const [name, count] of effects.situations)
      this.situations.set(name, (this.situations.get(name) ?? 0) + count);
    for (const [name, { sent, arrived }] of Object.entries(crossings.counts)) {
      this.crossings[name as Crossing].sent += sent;
      this.crossings[name as Crossing].arrived += arrived;
    }
    if (this.timeouts.length < MAX_TIMEOUTS) this.timeouts.push(...plan.pace.timeouts);
    this.doubt ??= doubt;
    this.usesNetwork ||= usesNetwork;
    this.usesStorage ||= usesStorage;
  }
}
