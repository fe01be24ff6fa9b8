/**
 * Files checked while they are read: no more of them is held than the state of the spec and the
 * messages that are still to be received. Where there is more to say than that a trace is valid,
 * or that a file is malformed, the answer is to read it as a whole.
 */

import { readFileSync, statSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { EvaluationError, RefusedError } from "../../src/engine/errors.ts";
import type { State } from "../../src/engine/spec.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import type { TraceEvent, TraceHeader } from "../../src/trace/format.ts";
import { type OpenTrace, openTrace } from "../../src/trace/reader.ts";
import { sameServers } from "../../src/trace/same-servers.ts";
import { mergeStreams } from "../reading/causal-order.ts";
import { isOfExecution, nameOfExecution, StepOrder } from "../reading/merge.ts";
import { addEvent, type Basis, emptyBasis } from "./basis.ts";
import { addAnswers, noAnswers, noCoverage } from "./coverage.ts";
import type { FileCheck } from "./engine.ts";
import { EventStream } from "./event-stream.ts";
import { Names } from "./names.ts";
import { countReceipts, type ReceiptCounts, receiptsInBytes } from "./receipts.ts";
import { type TraceToWalk, TraceWalk } from "./walk.ts";

const WHOLE: FileCheck = { kind: "whole" };

/**
 * A file of so many bytes is read once for both passes; a longer one is read in pieces, twice: its
 * bytes would be garbage among what is old, the collection of which also takes compiled code along.
 */
const READ_AT_ONCE_BYTES = 512 * 1024;

/** Checks a file as it is read. @param rules those whose answers to count; null for none */
export async function checkFile(file: string, rules: readonly string[] | null): Promise<FileCheck> {
  try {
    // A short file is read without the thread pool, which costs more than reading it. Ctrl-C gets its turn here.
    await setImmediate();
    const stats = statSync(file);
    if (!stats.isFile()) return WHOLE;
    const bytes = stats.size <= READ_AT_ONCE_BYTES ? readFileSync(file) : null;
    const trace = await openTrace(bytes === null ? file : inOnePiece(bytes), file);
    if (isOfExecution(trace.header)) {
      await close(trace);
      return { kind: "part", header: trace.header };
    }
    const receipts = bytes === null ? await countReceipts([file]) : receiptsInBytes(bytes);
    const walk = new StreamedWalk({ name: trace.file, header: trace.header }, receipts, rules);
    for await (const { events } of trace.batches) if (!walk.take(events)) return WHOLE;
    return walk.result();
  } catch (error) {
    if (error instanceof TraceFormatError) {
      const { line, field, message } = error;
      return { kind: "malformed", malformed: { file, line, field, message } };
    }
    return wholeAfter(error);
  }
}

async function* inOnePiece(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

/** The events of a file, in batches. */
export async function* eventsOf({ batches }: OpenTrace): AsyncGenerator<readonly TraceEvent[]> {
  for await (const { events } of batches) yield events;
}

async function close({ batches }: OpenTrace): Promise<void> {
  await batches[Symbol.asyncIterator]().return?.();
}

/** What the spec has no value on, and what cannot be read, is explained by who reads it as a whole. */
function wholeAfter(error: unknown): FileCheck {
  if (error instanceof TraceFormatError) return WHOLE;
  if (error instanceof EvaluationError || error instanceof RefusedError) return WHOLE;
  if (error instanceof Error && "code" in error) return WHOLE;
  throw error;
}

/**
 * Checks the files of one execution, one of each server, as they are read.
 *
 * @param rules those whose answers to count; null for none
 */
export async function checkExecution(
  files: readonly string[],
  rules: readonly string[] | null,
): Promise<FileCheck> {
  const opened: OpenTrace[] = [];
  try {
    for (const file of files) opened.push(await openTrace(file));
    const inOrder = orderedByServer(opened.map(({ header }) => header));
    const traces = inOrder.flatMap((place) => opened[place] ?? []);
    const header = traces[0]?.header;
    const isWhole = traces.some((each) => each.header.initial !== undefined);
    if (header === undefined || isWhole) return WHOLE;
    const loggedBy = new Map(
      traces.map((each) => [each.header.server ?? "", each.header.variables]),
    );
    const trace = { name: nameOfExecution(header.execution ?? ""), header, loggedBy };
    const walk = new StreamedWalk(trace, await countReceipts(files), rules);
    const order = new StepOrder(header.servers);
    const isValid = await mergeStreams(traces.map(eventsOf), order, (event) => walk.take([event]));
    return isValid ? walk.result() : WHOLE;
  } catch (error) {
    return wholeAfter(error);
  } finally {
    for (const trace of opened) await close(trace);
  }
}

/** The places of the files by the order of the servers; none where they do not go together. */
function orderedByServer(headers: readonly TraceHeader[]): readonly number[] {
  const [{ servers, voters = [] } = { servers: [] }] = headers;
  const isAlike = headers.every((header) => {
    return sameServers(header.servers, servers) && sameServers(header.voters ?? [], voters);
  });
  const places = servers.flatMap((server) => {
    return headers.flatMap((header, place) => (header.server === server ? [place] : []));
  });
  const isEach = new Set(headers.map(({ server }) => server)).size === headers.length;
  return isAlike && isEach && places.length === headers.length ? places : [];
}

/** The compiled spec taken through events as they are read, and what is counted on the way. */
class StreamedWalk {
  readonly #trace: TraceToWalk;
  readonly #stream: EventStream;
  readonly #walk: TraceWalk;
  readonly #coverage = noCoverage();
  readonly #answers: ReturnType<typeof noAnswers> | null;
  readonly #basis: Basis;
  #now: State;
  #place = 0;

  constructor(trace: TraceToWalk, receipts: ReceiptCounts, rules: readonly string[] | null) {
    const names = new Names(trace.header.servers);
    this.#trace = trace;
    this.#basis = emptyBasis(trace.header);
    this.#stream = new EventStream(names, receipts);
    this.#walk = new TraceWalk(trace, names, this.#stream);
    this.#answers = rules === null ? null : noAnswers(rules);
    this.#now = this.#walk.initial();
  }

  /** Takes the next events; false where one of them is no step of the spec. */
  take(events: readonly TraceEvent[]): boolean {
    for (const event of events) {
      this.#stream.take(event);
      const step = this.#walk.step(this.#now, this.#place);
      if ("kind" in step) return false;
      if (this.#answers !== null) {
        addAnswers(this.#answers, this.#walk.ruleAnswers(this.#now, step.after, this.#place));
      }
      this.#coverage[event.action]++;
      addEvent(this.#basis, event);
      this.#now = step.after;
      this.#place++;
    }
    return true;
  }

  /** What came of the events, all of which are steps of the spec. No events are no trace. */
  result(): FileCheck {
    if (this.#place === 0) return WHOLE;
    const { header } = this.#trace;
    const counted = { coverage: this.#coverage, rules: this.#answers, basis: this.#basis };
    return { kind: "valid", header, events: this.#place, ...counted };
  }
}
