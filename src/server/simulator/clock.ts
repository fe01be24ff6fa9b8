import { setImmediate } from "node:timers";
import { DescriptorTable } from "./descriptors.ts";

/** Taken before the simulation replaces it. */
const realImmediate = setImmediate;

/** A simulated process. Its timers, sockets and files end with it. */
export class Process {
  readonly name: string;
  readonly descriptors = new DescriptorTable();
  isAlive = true;
  /** Null unless it is frozen, as by SIGSTOP. Then it has the events that have become due. */
  held: (() => void)[] | null = null;
  /** Each timer that it sets fires this many milliseconds late. */
  timerDelay = 0;

  constructor(name: string) {
    this.name = name;
  }
}

/** A scheduled event. Set `act` to null to cancel it. */
export interface ScheduledEvent {
  readonly at: number;
  readonly process: Process;
  act: (() => void) | null;
}

/** The time of a run. It jumps from one event to the next, and each event belongs to a process. */
export class Clock {
  /** In milliseconds. */
  now = 0;
  /** The operator and the clients. */
  readonly outside = new Process("outside");
  /**
   * The process whose code runs. All promises that an event settles continue before the next event.
   */
  current = this.outside;
  /** The latest first. */
  readonly #queue: ScheduledEvent[] = [];

  /** Events of the same time keep their order. */
  after(milliseconds: number, act: () => void, process = this.current): ScheduledEvent {
    const event = { at: this.now + milliseconds, process, act };
    this.#queue.splice(this.#queue.findLastIndex(({ at }) => at > event.at) + 1, 0, event);
    return event;
  }

  sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.after(milliseconds, resolve));
  }

  /**
   * Runs code in another process, and continues in this one. It never resolves if the other dies.
   */
  call<Value>(process: Process, act: () => Promise<Value>): Promise<Value> {
    const caller = this.current;
    return new Promise((resolve, reject) => {
      const begin = () =>
        act().then(
          (value) => this.after(0, () => resolve(value), caller),
          (error) => this.after(0, () => reject(error), caller),
        );
      this.after(0, begin, process);
    });
  }

  /** Resumes a frozen process. Its missed events run before all others. */
  thaw(process: Process): void {
    // The queue is taken from its end, so the oldest event must be pushed last.
    for (const act of process.held?.reverse() ?? [])
      this.#queue.push({ at: this.now, process, act });
    process.held = null;
  }

  /**
   * Runs events until `isOver` returns true, or none is left. Each event gets a turn of the real
   * event loop. So the promises that it settles continue while `current` is still its process.
   */
  run(isOver: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const next = (): void => {
        const event = isOver() ? undefined : this.#takeNext();
        if (event === undefined) {
          resolve();
          return;
        }
        realImmediate(next);
        this.now = event.at;
        this.current = event.process;
        event.act?.();
      };
      realImmediate(next);
    });
  }

  #takeNext(): ScheduledEvent | undefined {
    for (;;) {
      const event = this.#queue.pop();
      if (event === undefined) return undefined;
      if (event.act === null || !event.process.isAlive) continue;
      if (event.process.held === null) return event;
      // The process is frozen. `act` is read only when it continues, so the event can be cancelled.
      event.process.held.push(() => event.act?.());
    }
  }
}
