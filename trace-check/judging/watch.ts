/** A trace held against the spec while the execution goes on: no file, and no trace in memory. */
import { EvaluationError, RefusedError } from "../../src/engine/errors.ts";
import type { State } from "../../src/engine/spec.ts";
import type { TraceEvent, TraceHeader } from "../../src/trace/format.ts";
import { type Divergence, EngineError } from "./engine.ts";
import { EventStream } from "./event-stream.ts";
import { Names } from "./names.ts";
import type { ReceiptCounts } from "./receipts.ts";
import type { SpecOptions } from "./trace-spec.ts";
import { divergenceOf } from "./verdict.ts";
import { type TraceToWalk, TraceWalk } from "./walk.ts";

interface WatchOptions extends SpecOptions, Pick<TraceToWalk, "loggedBy"> {
  /** What will be received, where that is known: else no message is forgotten. */
  readonly receipts?: ReceiptCounts;
}

/** Takes the events of one execution as they happen. */
export class Watch {
  readonly #name: string;
  readonly #names: Names;
  readonly #stream: EventStream;
  readonly #walk: TraceWalk;
  #now: State;
  #divergence: Divergence | null = null;
  #events = 0;

  constructor(name: string, header: TraceHeader, options: WatchOptions = {}) {
    this.#name = name;
    this.#names = new Names(header.servers);
    this.#stream = new EventStream(this.#names, options.receipts ?? null);
    this.#walk = new TraceWalk({ ...options, name, header }, this.#names, this.#stream, options);
    this.#now = this.#walk.initial();
  }

  /** The first event that is no step of the spec; null while all are. */
  get divergence(): Divergence | null {
    return this.#divergence;
  }

  /** How many events it has taken. */
  get events(): number {
    return this.#events;
  }

  /** Takes the next event. After the first that diverges it takes no more. */
  take(event: TraceEvent): void {
    if (this.#divergence !== null) return;
    try {
      this.#stream.take(event);
      const step = this.#walk.step(this.#now, this.#events++);
      if ("kind" in step) this.#divergence = divergenceOf(step, event, this.#names);
      else this.#now = step.after;
    } catch (error) {
      if (error instanceof EvaluationError || error instanceof RefusedError) {
        throw new EngineError(
          `the compiled spec has no value on ${this.#name}, saying:\n${error.message}`,
        );
      }
      throw error;
    }
  }
}
