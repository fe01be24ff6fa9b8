/**
 * The engine without Java. The compiled spec checks each event as it arrives, and keeps no trace.
 */

import { EvaluationError, RefusedError } from "../../../src/tla/engine/errors.ts";
import type { State } from "../../../src/tla/engine/spec.ts";
import type { TraceEvent, TraceHeader } from "../../../src/trace/format.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { type DecodedEvent, decodeEvent, eventRecord } from "../../read/steps/event-records.ts";
import { Network } from "../../read/steps/events.ts";
import { Names } from "../../read/steps/names.ts";
import { Receipts } from "../../read/steps/receipts.ts";
import { addAnswers, type RuleCounts } from "./coverage.ts";
import {
  type Divergence,
  type Engine,
  EngineError,
  requireEvents,
  type Verdict,
} from "./engine.ts";
import { plainRows } from "./plain-values.ts";
import { divergenceOf, type Rejection } from "./verdict.ts";
import { type SpecOptions, type TraceToWalk, TraceWalk } from "./walk.ts";

interface WatchOptions extends SpecOptions, Pick<TraceToWalk, "loggedBy"> {
  /** The counts of receipts, if they are known. Without them, every message is kept. */
  readonly receipts?: Receipts;
  /** The results of the rules in each step are added to these counts. */
  readonly rules?: RuleCounts | null;
}

/** Checks the events of one execution as they happen. */
export class Watch {
  /** The first event that is not a step of the spec. Null if there is none so far. */
  divergence: Divergence | null = null;
  /** How many events it has taken. */
  events = 0;
  /** The state after the last valid event. */
  now: State;
  readonly names: Names;
  readonly walk: TraceWalk;
  readonly network: Network;
  readonly #receipts: Receipts | undefined;
  readonly #name: string;
  readonly #rules: RuleCounts | null;

  constructor(name: string, header: TraceHeader, options: WatchOptions = {}) {
    this.#name = name;
    this.#rules = options.rules ?? null;
    this.names = new Names(header.servers);
    this.#receipts = options.receipts;
    this.network = new Network(options.receipts);
    this.walk = new TraceWalk({ ...options, name, header }, this.names, options);
    this.now = this.walk.initial();
  }

  /**
   * Checks the next event. Returns false if it diverges, or an earlier one did.
   *
   * @throws EngineError
   */
  take(event: TraceEvent): boolean {
    if (this.divergence !== null) return false;
    const rejection = this.step(this.decode(event));
    if (rejection !== null)
      this.divergence = divergenceOf(rejection, event, this.events - 1, this.names);
    return rejection === null;
  }

  decode(event: TraceEvent): DecodedEvent {
    return decodeEvent(this.names, event, this.#receipts);
  }

  /**
   * The same as `take`, but it only says why the spec rejects the event. Null if it does not. After
   * a rejection, do not use the watch again.
   *
   * @throws EngineError
   */
  step(event: DecodedEvent): Rejection | null {
    const { names, walk, now } = this;
    try {
      const record = eventRecord(event, this.network.take(event));
      const step = walk.step(now, record);
      this.events++;
      if ("kind" in step) return step;
      this.now = step.after;
      if (this.#rules === null) return null;
      const rows = walk.on(record).RuleAnswers(now, this.now, record, names.server(event.server));
      addAnswers(this.#rules, plainRows(rows));
      return null;
    } catch (error) {
      if (!(error instanceof EvaluationError || error instanceof RefusedError)) throw error;
      const problem = `the compiled spec has no value on ${this.#name}, saying:\n${error.message}`;
      throw Object.assign(new EngineError(problem), { cause: error });
    }
  }
}

/** A watch for a trace that is in memory. It has not checked any event yet. */
export function watchOf(trace: TraceToCheck, options: WatchOptions = {}): Watch {
  return new Watch(trace.name, trace.header, {
    ...trace,
    ...options,
    receipts: Receipts.of(trace.events),
  });
}

/** The verdict on one trace. @throws EngineError if the spec cannot be evaluated */
export function checkLoadedTrace(trace: TraceToCheck, options: WatchOptions = {}): Verdict {
  const watch = watchOf(requireEvents(trace), options);
  for (const event of trace.events) if (!watch.take(event)) break;
  return { trace: trace.name, eventsChecked: watch.events, divergence: watch.divergence };
}

/** The engine that checks traces with the compiled spec. It needs no Java. */
export function createCompiledEngine(options: SpecOptions = {}): Engine {
  return {
    name: "compiled",
    check: async (traces) => traces.map((each) => checkLoadedTrace(each, options)),
  };
}

/** The same engine for files. They are checked while they are read, in `workers` threads. */
export function createFileEngine(workers: number): Engine {
  return { ...createCompiledEngine(), workers };
}
