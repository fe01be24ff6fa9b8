/** What the parts of the scheduler share during one run. */

import { Random } from "../../../support/random.ts";
import { type FaultCounts, noFaults } from "../faults.ts";
import { findKind } from "../kinds.ts";
import { Links } from "../links.ts";
import type { Move } from "../move.ts";
import type { Envelope } from "../network.ts";
import type { ScheduledCluster, ServerView } from "./cluster.ts";
import type { SchedulerParameters } from "./fault-profile.ts";
import { drawProfile, type FaultProfile } from "./fault-profile.ts";
import { Features } from "./features.ts";
import { Mail, type TrackedMessage } from "./mail.ts";

export type ServerMove = Extract<Move, { readonly server: number }>;

/** One step of a fault scenario. The next one comes when no message or work is left. */
export type ScenarioStep = () => void;

const COMMANDS_PER_DECISION = 0.15;

export class RunState {
  readonly faults: FaultCounts = noFaults();
  readonly cluster: ScheduledCluster<Envelope>;
  readonly parameters: SchedulerParameters;
  readonly random: Random;
  profile: FaultProfile;
  readonly features: Features;
  readonly mail: Mail<Envelope>;
  readonly links: Links;
  readonly servers: readonly number[];
  /**
   * Faults last for a number of decisions. These say with which decision each one ends; 0 means
   * that there is no such fault. The lists are by server.
   */
  partitionEnds = 0;
  readonly downtimeEnds: number[];
  readonly writesResume: number[];
  readonly appliesResume: number[];
  decisions = 0;
  /** Moves that wait for a later round. */
  readonly agenda: ServerMove[] = [];
  /** Many bugs need several things to happen to the same server. */
  focus = 0;
  /** The decisions in a row that found no working leader. */
  outage = 0;
  /** The server that gets another decision soon; null for none. */
  chained: number | null = null;
  /** The servers that have a move in this round. */
  readonly busy = new Set<number>();
  /** The servers whose storage was made to fail, and that have not written since. */
  readonly failing = new Set<number>();
  /** The steps that are left of the current fault scenario. */
  scenario: ScenarioStep[] = [];
  /** Set if a fault scenario has ended this stretch of faults: how the cluster then continues. */
  ending: "without the leader" | "with all servers" | null = null;
  #commandsAllowed = 0;
  /** Each fault profile of the run has the next one. */
  #profileSeed: number;

  constructor(cluster: ScheduledCluster<Envelope>, parameters: SchedulerParameters, seed: number) {
    this.cluster = cluster;
    this.parameters = parameters;
    this.random = new Random(seed);
    this.#profileSeed = seed;
    this.profile = drawProfile(this.random, parameters, cluster, seed);
    this.servers = Array.from({ length: parameters.servers }, (_, server) => server);
    const views = this.servers.map((server) => cluster.view(server));
    this.features = new Features(views);
    this.mail = new Mail(parameters.servers, this.random, this.faults);
    this.links = new Links(parameters.servers);
    this.downtimeEnds = this.servers.map(() => 0);
    this.writesResume = this.servers.map(() => 0);
    this.appliesResume = this.servers.map(() => 0);
  }

  /** Draws a new fault profile and a new server in focus, and ends the current scenario. */
  changeProfile(): void {
    this.profile = drawProfile(this.random, this.parameters, this.cluster, ++this.#profileSeed);
    const followers = this.servers.filter((server) => this.view(server).role !== "Leader");
    this.focus = this.random.pick(
      followers.length > 0 && this.random.happens(600) ? followers : this.servers,
    );
    this.#commandsAllowed = this.profile.spareCommands;
    this.scenario = [];
    this.ending = null;
    // The messages that the scenario held back are lost.
    this.mail.releaseRareKinds();
  }

  /** Makes sure that the next command is allowed. */
  allowCommand(): void {
    this.#commandsAllowed = Math.max(1, this.#commandsAllowed);
  }

  /** Counts a decision. Each one allows a part of a command, so that logs stay short and calls cheap. */
  countDecision(): void {
    this.decisions++;
    this.#commandsAllowed += COMMANDS_PER_DECISION;
  }

  /** Whether one more command is allowed. It is then counted. */
  takeCommand(): boolean {
    if (this.#commandsAllowed < 1) return false;
    this.#commandsAllowed--;
    return true;
  }

  /** Any server, and often the one in focus. */
  pickServer(): number {
    return this.random.happens(this.profile.focusRate)
      ? this.focus
      : this.random.pick(this.servers);
  }

  /**
   * Makes a move now, or in a later round if it depends on one of this round.
   *
   * @returns false if it is not possible. A move that waits gives true, and may still be skipped
   */
  makeMove(move: ServerMove): boolean {
    if (this.busy.has(move.server) && !findKind(move.type).isIndependent) {
      this.agenda.push(move);
      return true;
    }
    if (!this.cluster.makeMove(move)) return false;
    this.busy.add(move.server);
    return true;
  }

  /**
   * Delivers a kept message, or sometimes all of its kind. The scheduler cannot see which one
   * matters.
   */
  deliverLate(tracked: TrackedMessage<Envelope>): void {
    const { term } = this.view(tracked.to);
    // Messages of earlier terms are all treated alike, so one of them is enough.
    const isWorthIt = (each: TrackedMessage<Envelope>) =>
      each === tracked || each.term === 0 || each.term >= term;
    const all = this.random.happens(400) ? this.mail.allLike(tracked).filter(isWorthIt) : [tracked];
    for (const each of all) this.deliver(each);
  }

  deliver({ message, to }: TrackedMessage<Envelope>): boolean {
    if (!this.cluster.deliver(message)) return false;
    this.busy.add(to);
    return true;
  }

  /**
   * The decision with which a fault ends that begins now, and lasts for at most `length` decisions.
   */
  endOfFault(length = this.profile.faultLength): number {
    return this.decisions + this.random.between(1, length);
  }

  hasEnded(end = 0): boolean {
    return end <= this.decisions;
  }

  leaders(): number[] {
    return this.servers.filter((server) => {
      const { isUp, role } = this.view(server);
      return isUp && role === "Leader";
    });
  }

  view(server: number): ServerView {
    return this.features.viewOf(server);
  }
}
