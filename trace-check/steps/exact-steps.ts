/** The fast way for a step trace. It can only pass a trace: `steps.ts` gives any other verdict. */
import { FormatError, TraceFormatError } from "../../src/trace/error.ts";
import { mergeStreams } from "../read/files/causal-order.ts";
import { executionOf, isOfExecution } from "../read/files/merge.ts";
import type { Section } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import { HEADER_LINE, WHOLE_FILE } from "../read/files/traces.ts";
import { runAsync, toBatches } from "../read/files/work.ts";
import { ExactFile, NotExact } from "../read/scanner/exact-file.ts";
import type { DecodedEvent } from "../read/steps/event-records.ts";
import { Names } from "../read/steps/names.ts";
import { Receipts } from "../read/steps/receipts.ts";
import { EngineError } from "../search/steps/engine.ts";
import { Watch } from "../search/steps/watch.ts";
import { stepCounter } from "./step-counter.ts";

interface ExactOptions {
  /** The rules whose results are counted. */
  readonly rules: readonly string[] | null;
  /** True if the sources are all files of one execution. Otherwise there is one, a whole trace. */
  readonly isExecution?: boolean;
  /** How far ahead receipts are counted. */
  readonly lookAheadBytes?: number;
}

/**
 * Checks a trace while each of its files is read once, and returns its counts. Null unless the
 * files are exact and the trace is valid.
 */
export async function checkExactSteps(sources: readonly Source[], options: ExactOptions) {
  try {
    return await checkOrThrow(sources, options);
  } catch (error) {
    const reportedLater = [NotExact, FormatError, TraceFormatError, EngineError];
    if (reportedLater.some((kind) => error instanceof kind)) return null;
    throw error;
  }
}

/** The same for the sections of an execution. Null unless each of them is a whole file. */
export async function checkExactExecution(
  sections: readonly Section[],
  rules: ExactOptions["rules"],
) {
  // A second header in a file is not an event, so that file is not exact.
  if (sections.some(({ header }) => header.line !== HEADER_LINE)) return null;
  const sources = sections.map(({ source }) => source);
  return await checkExactSteps(sources, { rules, isExecution: true });
}

/** Decodes an exact file without a check, for a benchmark. @throws if the file is not exact */
export async function decodeExactSteps(source: Source): Promise<void> {
  const exact = await ExactFile.open(source);
  if (exact === null) throw new NotExact();
  for await (const _ of exact.events(new Names(exact.header.servers), new Receipts()));
}

async function checkOrThrow(sources: readonly Source[], options: ExactOptions) {
  const { rules, isExecution = false, lookAheadBytes } = options;
  const files = [];
  for (const source of sources) {
    const exact = await ExactFile.open(source);
    if (exact === null || isOfExecution(exact.header) !== isExecution) return null;
    files.push({ file: source.file, line: HEADER_LINE, header: exact.header, exact });
  }
  const [first] = files;
  if (first === undefined || (files.length > 1 && !isExecution)) return null;
  const alone = { trace: { name: first.file, header: first.header }, order: null, notes: [] };
  const { trace, order, notes } = isExecution ? executionOf<MergedEvent>(files) : alone;
  const { counts, count, certified } = stepCounter(trace.header, rules);
  const receipts = new Receipts();
  const watch = new Watch(trace.name, trace.header, { ...trace, rules: counts.rules, receipts });
  const take = (event: DecodedEvent): boolean => {
    count(event);
    return watch.step(event) === null;
  };
  const eventsOf = (exact: ExactFile) => exact.events(watch.names, receipts, lookAheadBytes);
  if (order === null) {
    for await (const events of eventsOf(first.exact)) if (!events.every(take)) return null;
  } else {
    const streams = files.map(({ file, exact }) => asLines(file, eventsOf(exact), receipts));
    if (!(await runAsync(mergeStreams(streams.map(toBatches), order, ({ event }) => take(event)))))
      return null;
  }
  if (counts.events === 0) return null;
  return { ...counts, notes, ...certified(files.map(({ exact }) => exact.values)) };
}

type MergedEvent = ReturnType<typeof asLine>;

async function* asLines(
  file: string,
  batches: AsyncIterable<readonly DecodedEvent[]>,
  receipts: Receipts,
) {
  for await (const events of batches) yield events.map((event) => asLine(file, event, receipts));
}

/**
 * An event with the fields that the merge needs. This path reports no errors, so it has no line.
 */
function asLine(file: string, event: DecodedEvent, receipts: Receipts) {
  const { server, seq } = event;
  const received = event.received === undefined ? undefined : receipts.idOf(event.received);
  return { file, line: WHOLE_FILE, server, events: [{ seq, received }], event };
}
