/**
 * The clock of a run whose hosts are built with simulated.go. Each host has a clock of its own, which
 * moves only on an order. This one moves when all hosts have settled, so a busy machine changes nothing.
 */
import { randomInt } from "node:crypto";
import type { RunningNode, StartNode } from "../maelstrom/nodes.ts";
import type { Simulation } from "../maelstrom/service.ts";
import { EventQueue } from "../targets/core/event-queue.ts";
import { MARK, type Order } from "./events.ts";

/** The hosts get their orders together, once in so many milliseconds. */
const STEP = 6;
/** A host without orders lags by at most so many milliseconds. Its messages are late by as much. */
const MAX_LAG = 30;
/** A step has stalled after so many checks in real time. Time in which Lockstep is busy is not counted. */
const PATIENCE = { checks: 50, milliseconds: 100 };
const SETTLED = `${MARK}settled`;

interface Host {
  readonly process: RunningNode;
  readonly orders: string[];
  /** The milliseconds that it has still to sleep. */
  lag: number;
  isPaused: boolean;
  onSettled(): void;
}

export class SimulatedTime implements Simulation {
  readonly #queue = new EventQueue<{ call: (() => unknown) | null }>();
  readonly #hosts = new Set<Host>();
  #checksInStep = 0;

  now(): number {
    return this.#queue.now;
  }

  after(milliseconds: number, call: () => unknown): () => void {
    const timer: { call: typeof call | null } = { call };
    this.#queue.schedule(milliseconds, timer);
    return () => {
      timer.call = null;
    };
  }

  control(start: StartNode): StartNode {
    return (server, events) => {
      const process = start(server, {
        ...events,
        onLine: (line) => (line.endsWith(SETTLED) ? host.onSettled() : events.onLine(line)),
      });
      // Many Rafts seed their timeouts with the time. So no two clocks may show the same.
      const lag = randomInt(2 ** 40) / 1e6;
      const host: Host = { process, orders: [], lag, isPaused: false, onSettled() {} };
      this.#hosts.add(host);
      return {
        isFull: () => false,
        write: (line) => void host.orders.push(line),
        pause: () => {
          host.isPaused = true;
        },
        resume: () => {
          host.isPaused = false;
        },
        kill: () => {
          this.#hosts.delete(host);
          host.onSettled();
          return process.kill();
        },
      };
    };
  }

  async run(onStall: () => void): Promise<void> {
    const watchdog = setInterval(() => {
      if (++this.#checksInStep === PATIENCE.checks) onStall();
    }, PATIENCE.milliseconds);
    this.after(0, () => this.#step());
    try {
      while (this.#hosts.size > 0) {
        await this.#queue.take()?.call?.();
        // A scenario that has waited for this moment acts before the next timer.
        await new Promise((resolve) => process.nextTick(resolve));
      }
    } finally {
      clearInterval(watchdog);
    }
  }

  async #step(): Promise<void> {
    this.#checksInStep = 0;
    this.after(STEP, () => this.#step());
    const running = [...this.#hosts].filter(({ isPaused }) => !isPaused);
    for (const host of running) host.lag += STEP;
    const due = running.filter(({ orders, lag }) => orders.length > 0 || lag >= MAX_LAG);
    await Promise.all(due.map(advance));
  }
}

/** Resolves when the host has caught up, has run its orders, and all its goroutines wait. */
function advance(host: Host): Promise<void> {
  // Some Rafts take the last digits of the time for a random number.
  const sleep: Order = { order: "sleep", nanoseconds: Math.round(host.lag * 1e6) + randomInt(1e4) };
  const settle: Order = { order: "settle" };
  const lines = [JSON.stringify(sleep), ...host.orders.splice(0), JSON.stringify(settle)];
  host.lag = 0;
  return new Promise((resolve) => {
    host.onSettled = resolve;
    host.process.write(lines.join("\n"));
  });
}
