import { Random, scatter } from "../../support/random.ts";
import { errorText } from "../../support/unknown.ts";
import { isLoopback } from "../transport/address.ts";
import { Clock } from "./clock.ts";
import { Monitor } from "./contract/monitor.ts";
import { ElectionCauses } from "./election-causes.ts";
import { Kernel } from "./kernel.ts";
import { Network } from "./network.ts";

/** The properties that a run of whole servers must satisfy. */
export type Property =
  | "Linearizable"
  | "NoAcknowledgedWriteIsLost"
  | "StatesAgree"
  | "SnapshotsStayIntact"
  | "HistoriesStayApart"
  | "ServesAgain"
  | "ServersKeepRunning"
  | "ServersSayWhatToDo"
  | "DiskFaultsAreNoticed"
  | "NoNeedlessElections"
  | "ElectionsHaveCause"
  | "MachineIsCalledAsStated"
  | "CallsEnd"
  | "SlowCallsAreAnswered"
  | "LogsStayBounded"
  | "SlowMachinesAreNoticed"
  | "NothingStarves"
  | "PlannedWorkFailsNoWrite"
  | "OneProcessWrites"
  | "CommandsKeepTheirRules"
  | "HostKeepsContract"
  | "TraceIsOfTheSpec";

/** The first thing that went wrong in a run. */
export interface Violation {
  readonly property: Property;
  readonly what: string;
}

/** The simulated time limit for recovering after the faults. */
const RECOVERY_MILLISECONDS = 40_000;

/**
 * What all parts of a run share. Everything in it follows from the seed.
 *
 * Packets, flushes, timers and the choice of tasks each have their own *stream* of random numbers.
 * Suppose that you change the server, and it sends one more ping. Later packets then get other
 * delays, but the seed still has the same tasks, and the same faults are drawn for each server.
 */
export class World {
  /** The choices of the present task. What depends on timing draws from a `stream`. */
  random: Random;
  readonly clock = new Clock();
  readonly kernel = new Kernel(this.clock);
  readonly network: Network;
  readonly monitor: Monitor = new Monitor(this);
  readonly elections: ElectionCauses = new ElectionCauses(this);
  /** How often each fault really occurred. */
  readonly faults: Record<string, number> = {};
  /** How often the servers dealt with a fault in each way. */
  readonly outcomes: Record<string, number> = {};
  /** How often each public operation was called. */
  readonly operations: Record<string, number> = {};
  /** The text of every snapshot that a state machine has given. */
  readonly snapshots = new Set<string>();
  /** What the operator did, and the faults. */
  readonly timeline: string[] = [];
  /** The timeline, with the logs of the servers. */
  readonly log: string[] = [];
  violation: Violation | null = null;
  /** When a cursor last gave a piece. The time limit of a backup starts again then. */
  cursorPieceAt = 0;
  readonly #seed: number;
  readonly #streams = new Map<string, Random>();
  #tasks = 0;

  constructor(seed: number) {
    this.#seed = seed;
    this.random = new Random(seed);
    this.network = new Network(this.clock, this.stream("network"));
    this.network.onDial = ({ host }) => {
      if (!isLoopback(host)) this.fail("CommandsKeepTheirRules", `${host} is dialled without TLS`);
    };
  }

  /** The random numbers of one part. One more message or flush then changes no other part's. */
  stream(name: string): Random {
    const stream = this.#streams.getOrInsertComputed(
      name,
      () => new Random(scatter(this.#seed, ...Buffer.from(name))),
    );
    return stream;
  }

  /** A task's choices do not depend on how many numbers the earlier tasks have drawn. */
  beginTask(): void {
    this.random = this.stream(`task ${++this.#tasks}`);
  }

  /** The same for one of the parts that run beside each other during a task. */
  streamInTask(name: string): Random {
    return this.stream(`task ${this.#tasks}: ${name}`);
  }

  /** Adds a line to the timeline and to the log. Tasks make new keys from the timeline's length. */
  narrate(text: string): void {
    this.timeline.push(this.note(text));
  }

  /** Adds a line to the log only. @returns the line, with its time */
  note(text: string): string {
    const line = `${(this.clock.now / 1000).toFixed(3).padStart(8)} s  ${text}`;
    this.log.push(line);
    return line;
  }

  countFault(fault: string): void {
    this.faults[fault] = (this.faults[fault] ?? 0) + 1;
  }

  countOperation(name: string): void {
    this.operations[name] = (this.operations[name] ?? 0) + 1;
  }

  countOutcome(outcome: string): void {
    this.outcomes[outcome] = (this.outcomes[outcome] ?? 0) + 1;
  }

  /**
   * Ends the run before its next event. It does not throw, so the caller continues until it waits
   * for the clock. Only the first violation is kept.
   */
  fail(property: Property, what: string): void {
    this.violation ??= { property, what };
  }

  /** Waits for a random time, from `min` to `max` milliseconds. */
  pause(min: number, max: number, random = this.random): Promise<void> {
    return this.clock.sleep(random.between(min, max));
  }

  /**
   * Retries until an attempt neither throws nor returns false. Null and undefined count as success.
   * If that takes too long, the run fails, and the clock stops while this waits.
   *
   * @param what the failure in words, such as "s1 does not catch up"
   */
  async retry<Value>(what: string, attempt: () => Promise<Value | false>): Promise<Value> {
    const deadline = this.clock.now + RECOVERY_MILLISECONDS;
    for (let why = ""; ; await this.clock.sleep(100)) {
      try {
        const value = await attempt();
        if (value !== false) return value;
      } catch (error) {
        why = `: ${errorText(error)}`;
      }
      if (this.clock.now > deadline)
        this.fail("ServesAgain", `no fault is left, but ${what}${why}`);
    }
  }
}
