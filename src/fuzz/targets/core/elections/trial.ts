/**
 * The experiment of the paper's Figure 16 (§9.3), on the core in simulated time: how long are five
 * servers without a leader after its crash? The paper makes that hard in two ways. The last heartbeat
 * starts all timers together. And the logs differ in length, so two of the four followers cannot win.
 */
import {
  electionTimeout,
  type Message,
  receive,
  restart,
  type Server,
  type ServerId,
  takeOutput,
} from "../../../../core/index.ts";
import { Random, scatter } from "../../../../support/random.ts";
import { EventQueue } from "../event-queue.ts";

/** All times are in milliseconds. */
export interface Experiment {
  /** Each election timeout is drawn uniformly from this range. */
  readonly timeouts: readonly [shortest: number, longest: number];
  /** The mean time from a step to the arrival of its message. It includes the write to the disk. */
  readonly delay: number;
  /** Without it, an election begins at the timeout. */
  readonly makePreVotes?: (cluster: TrialCluster) => PreVotes;
}

/** What pre-votes need of a trial. */
export interface TrialCluster {
  readonly servers: ReadonlyMap<ServerId, Server>;
  readonly experiment: Experiment;
  readonly now: number;
  /** Runs `arrive` after the delay of one message. */
  transmit(arrive: () => void): void;
  beginElection(server: Server): void;
}

/** The pre-votes of all servers of a trial. */
export interface PreVotes {
  noteTimeout(server: ServerId): void;
  noteMessage(message: Message): void;
  noteTimerReset(server: ServerId): void;
}

/** As in the paper. */
export const TRIALS = 1000;

/** Half of the paper's broadcast time. */
export const PAPER_DELAY = 7.5;

/** A trial that has no leader by then counts as infinitely long. */
export const GIVE_UP_AFTER = 10_000;

/** A delay differs from the mean by up to this share: 7 to 8 ms for 7.5. The paper gives no spread. */
const DELAY_SPREAD = 1 / 15;

const LEADER = "s1";
const FOLLOWERS = ["s2", "s3", "s4", "s5"];

/** The time from the crash until a follower hears the next leader. A seed repeats it exactly. */
export function runTrial(experiment: Experiment, seed: number): number {
  return new Trial(experiment, seed).run();
}

/** The times of the first seeds. */
export function runTrials(experiment: Experiment, count = TRIALS): number[] {
  return Array.from({ length: count }, (_, seed) => runTrial(experiment, seed));
}

class Trial implements TrialCluster {
  readonly servers = new Map<ServerId, Server>();
  readonly experiment: Experiment;
  readonly #random: Random;
  readonly #events = new EventQueue<() => void>();
  /** The latest timer of each server. Its earlier ones do nothing. */
  readonly #timers = new Map<ServerId, () => void>();
  readonly #preVotes: PreVotes | undefined;
  #hasLeader = false;

  constructor(experiment: Experiment, seed: number) {
    this.experiment = experiment;
    this.#random = new Random(scatter(seed));

    // Pre-votes prefer small names, so the length of a log must not follow from its name.
    const lengths = FOLLOWERS.map((_, position) => position + 1);
    for (const id of FOLLOWERS) {
      const [length = 0] = lengths.splice(this.#random.below(lengths.length), 1);
      const log = Array.from({ length }, () => ({ term: 1, command: "x" }));
      const options = { id, servers: [LEADER, ...FOLLOWERS] };
      this.servers.set(id, restart(options, { currentTerm: 1, votedFor: LEADER, log }));
    }
    this.#preVotes = experiment.makePreVotes?.(this);
  }

  get now(): number {
    return this.#events.now;
  }

  run(): number {
    for (const to of FOLLOWERS) this.#send(makeLastHeartbeat(to));
    const heartbeatInterval = this.experiment.timeouts[0] / 2;
    const crashedAt = this.#draw(0, heartbeatInterval);

    while (!this.#hasLeader) {
      const event = this.#events.take();
      if (event === null) throw new Error("no election timer is running");
      if (this.now - crashedAt > GIVE_UP_AFTER) return Number.POSITIVE_INFINITY;
      event();
    }
    return this.now - crashedAt;
  }

  transmit(arrive: () => void): void {
    const delay = this.experiment.delay * this.#draw(1 - DELAY_SPREAD, 1 + DELAY_SPREAD);
    this.#events.schedule(delay, arrive);
  }

  beginElection(server: Server): void {
    electionTimeout(server);
    this.#handleOutput(server);
  }

  #send(message: Message): void {
    const server = this.servers.get(message.to);
    if (server === undefined) return;

    this.transmit(() => {
      this.#preVotes?.noteMessage(message);
      receive(server, message);
      this.#hasLeader = message.from !== LEADER && server.knownLeader === message.from;
      this.#handleOutput(server);
    });
  }

  #handleOutput(server: Server): void {
    const { electionTimerReset, messages } = takeOutput(server);
    if (electionTimerReset) {
      this.#preVotes?.noteTimerReset(server.id);
      this.#resetTimer(server);
    }
    for (const message of messages) this.#send(message);
  }

  #resetTimer(server: Server): void {
    const timer = (): void => {
      if (this.#timers.get(server.id) !== timer) return;
      this.#resetTimer(server);
      if (server.role === "Leader") return;

      if (this.#preVotes === undefined) this.beginElection(server);
      else this.#preVotes.noteTimeout(server.id);
    };
    this.#timers.set(server.id, timer);
    this.#events.schedule(this.#draw(...this.experiment.timeouts), timer);
  }

  #draw(low: number, high: number): number {
    return low + ((high - low) * this.#random.next()) / 2 ** 32;
  }
}

function makeLastHeartbeat(to: ServerId): Message {
  return {
    id: "",
    type: "AppendEntriesRequest",
    from: LEADER,
    to,
    term: 1,
    prevLogIndex: 1,
    prevLogTerm: 1,
    entries: [],
    leaderCommit: 0,
  };
}
