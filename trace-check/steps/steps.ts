/** Reads the events of a step trace, and checks them while they are read. */

import { TraceFormatError } from "../../src/trace/error.ts";
import type { TraceEvent } from "../../src/trace/format.ts";
import { isSeveralSteps } from "../../src/trace/lint-steps.ts";
import { mergeStreams } from "../read/files/causal-order.ts";
import {
  executionOf,
  invalidEmptyExecution,
  isOfExecution,
  type StepLine,
} from "../read/files/merge.ts";
import type { Note } from "../read/files/note.ts";
import type { Section } from "../read/files/sections.ts";
import type { FileLocation, LoadedTrace } from "../read/files/traces.ts";
import { mapBatches, runAsync, toBatches } from "../read/files/work.ts";
import { References } from "../read/lenient/references.ts";
import { mistakeAt, splitSteps } from "../read/lenient/split-steps.ts";
import { StepReader } from "../read/lenient/steps.ts";
import type { UnreadValues } from "../read/lenient/unread-values.ts";
import { Receipts } from "../read/steps/receipts.ts";
import { checkLoadedTrace, Watch } from "../search/steps/watch.ts";
import { stepCounter } from "./step-counter.ts";

/** Decodes the headers of an execution. @throws TraceFormatError */
export function openSteps(sections: readonly Section[]) {
  const references = new References();
  const readers = sections.map((section) => new StepReader(section, references));
  // The second spread gives each file the `line` of its header, for errors.
  const files = readers.map(({ section, header }) => ({ ...section, ...section.header, header }));
  const { file, name, header } = files[0] as (typeof files)[number];
  // A file that is a whole trace needs no merging, so its `order` is null.
  const alone = { trace: { name, header }, order: null, notes: [] };
  const { trace, order, notes } = isOfExecution(header) ? executionOf(files) : alone;
  /**
   * Calls `take` for each event in order, until it returns false.
   *
   * @returns the notes on the files
   */
  async function read(
    take: (event: TraceEvent, location: FileLocation) => unknown,
    streams: readonly AsyncIterable<readonly StepLine[]>[] = readers.map((it) => it.lines()),
  ) {
    let isEmpty = true;
    const takeLine = (line: StepLine) => {
      isEmpty = false;
      // This may change the command of an entry, so it must come before the events are checked.
      references.compareEntries(line.events);
      return line.events.every((event) => take(event, line) !== false);
    };
    if (order !== null) await runAsync(mergeStreams(streams.map(toBatches), order, takeLine));
    else for await (const lines of streams[0] ?? []) if (!lines.every(takeLine)) break;
    if (isEmpty) invalidEmptyExecution(file, trace.name);
    return [...sections.flatMap(({ notices }) => notices.notes), ...notes];
  }
  return { trace, readers, references, read };
}

/** All lines of each file, with the format's ids in their receipts. @throws TraceFormatError */
async function readAllLines(readers: readonly StepReader[], references: References) {
  const files: StepLine[][] = [];
  for (const reader of readers) {
    const own: StepLine[] = [];
    for await (const lines of reader.lines()) own.push(...lines);
    files.push(own);
  }
  references.resolveIds(files.flat());
  return files;
}

async function* asOneBatch(lines: readonly StepLine[]): AsyncGenerator<readonly StepLine[]> {
  yield lines;
}

/** The first error of each file, so that a user can fix them all at once. */
export async function faultsOf(sections: readonly Section[]): Promise<readonly unknown[]> {
  const faults: unknown[] = [];
  for (const section of sections) {
    try {
      for await (const _ of new StepReader(section, new References()).lines());
    } catch (error) {
      faults.push(error);
    }
  }
  return faults;
}

/**
 * Checks a trace while it is read, and returns its counts. Null means that it must be loaded whole:
 * it diverges, or its logger has its own message ids.
 *
 * @throws TraceFormatError
 */
export async function checkSteps(sections: readonly Section[], rules: readonly string[] | null) {
  const { trace, readers, read, references } = openSteps(sections);
  const { counts, count, certified } = stepCounter(trace.header, rules);
  const options = { ...trace, rules: counts.rules, receipts: await Receipts.in(sections) };
  const watch = new Watch(trace.name, trace.header, options);
  let diverges = false;
  const isValid = () => !diverges && references.writtenIds.size === 0;
  const notes = await read((event) => {
    if (!isValid()) return false;
    const decoded = watch.decode(event);
    count(decoded);
    diverges = watch.step(decoded) !== null;
    return !diverges;
  });
  return isValid() ? { ...counts, notes, ...certified(readers.map((it) => it.values)) } : null;
}

/** A whole step trace, with the notes and the counts of its decoders. */
export interface LoadedSteps extends LoadedTrace {
  readonly notes: Note[];
  readonly values: readonly UnreadValues[];
}

/**
 * Loads the whole trace. If it diverges at an event that is several steps, all such events are
 * split.
 */
export async function loadSteps(sections: readonly Section[]): Promise<LoadedSteps> {
  const { trace: head, readers, references, read } = openSteps(sections);
  // All lines are read first, because a receipt may have a logger's id from another file.
  const streams = (await readAllLines(readers, references)).map(asOneBatch);
  const events: TraceEvent[] = [];
  const locations: FileLocation[] = [];
  const notes = await read((event, location) => {
    events.push(event);
    locations.push(location);
  }, streams);
  const loaded = {
    trace: { ...head, events },
    locationOf: (at: number) => locations[at] as FileLocation,
    notes,
    values: readers.map((it) => it.values),
  };
  // This run only decides whether to split. The caller's engine gives the verdict.
  const divergence = events.some(isSeveralSteps) ? checkLoadedTrace(loaded.trace).divergence : null;
  if (divergence === null || !isSeveralSteps(events[divergence.event] as TraceEvent)) return loaded;
  // There are now two traces. `loaded.trace` has the logged events, and `trace` has their steps.
  // `origins` maps each position in `trace` to one in `loaded.trace`.
  const { origins, ...split } = splitSteps(loaded.trace);
  const trace = { ...head, ...split };
  // The split trace may pass, or diverge at another event. So it is checked again.
  const divergingStep = checkLoadedTrace(trace).divergence?.event;
  const origin = divergingStep === undefined ? undefined : origins[divergingStep];
  const mistake = origin === undefined ? null : mistakeAt(loaded, origin);
  notes.push({
    kind: "splitSteps",
    place: head.name,
    text: "events that are several steps of the spec were taken apart. One event for each step is checked faster (spec/TRACE.md, The actions)",
  });
  // Every position in `trace` has an origin. The 0 only satisfies the type.
  return { ...loaded, trace, mistake, locationOf: (at) => loaded.locationOf(origins[at] ?? 0) };
}

/** The events before the errors of an invalid trace. Null if those cannot be loaded either. */
export async function loadStepsBefore(
  errors: readonly unknown[],
  sections: readonly Section[],
): Promise<LoadedSteps | null> {
  if (!errors.every((error) => error instanceof TraceFormatError)) return null;

  const cut = (section: Section): Section => {
    const end = errors.find(({ file }) => file === section.file)?.line ?? Number.POSITIVE_INFINITY;
    const read = () =>
      mapBatches(
        section.read(() => {}),
        (lines) => lines.filter(({ line }) => line < end),
      );
    return { ...section, read };
  };
  try {
    return await loadSteps(sections.map(cut));
  } catch (error) {
    if (error instanceof TraceFormatError) return null;
    throw error;
  }
}
