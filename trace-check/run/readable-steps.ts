/** Loads a step trace for a viewer. Unlike the check, it keeps the lines before an error. */

import { TraceFormatError } from "../../src/trace/error.ts";
import type { TraceEvent } from "../../src/trace/format.ts";
import { isOfExecution, senderOf } from "../read/files/merge.ts";
import { noteText } from "../read/files/note.ts";
import type { Section } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import {
  invalid,
  type MalformedTrace,
  malformedBy,
  type TraceToCheck,
} from "../read/files/traces.ts";
import { checkLoadedTrace } from "../search/steps/watch.ts";
import { faultsOf, loadSteps } from "../steps/steps.ts";
import { executionKey, groupSectionsOf, hasCalls } from "./executions.ts";

/** What could be read of some files. */
export interface ReadableSteps {
  /** The first trace that diverges, or else the first one; null if nothing could be read. */
  readonly trace: TraceToCheck | null;
  /** How many traces the files hold. */
  readonly traces: number;
  readonly malformed: readonly MalformedTrace[];
  /** Notices about how the files were saved, such as a last line that is cut off. */
  readonly notes: readonly string[];
}

/** Reads files as `lockstep check` does. A malformed file is read up to its first error. */
export async function loadReadableSteps(sources: readonly Source[]): Promise<ReadableSteps> {
  const whole = await load(sources, new Set());
  if (whole.malformed.length === 0) return whole;
  const readable: Source[] = [];
  const errors: MalformedTrace[] = [];
  for (const source of sources) {
    const part = await readablePart(source);
    if (part.source !== null) readable.push(part.source);
    if (part.error !== null) errors.push(malformedBy(part.error, source.file));
  }
  const rest = await load(readable, new Set(errors.map(({ file }) => file)));
  return { ...rest, malformed: [...errors, ...rest.malformed] };
}

/**
 * Loads the traces of some files, and reports those that are malformed.
 *
 * @param cutFiles the files that are read only up to an error
 */
async function load(
  sources: readonly Source[],
  cutFiles: ReadonlySet<string>,
): Promise<ReadableSteps> {
  const malformed: MalformedTrace[] = [];
  const sections: Section[] = [];
  for (const source of sources) {
    try {
      sections.push(...(await stepSectionsOf(source)));
    } catch (error) {
      malformed.push(malformedBy(error, source.file));
    }
  }
  const traces: TraceToCheck[] = [];
  const notes: string[] = [];
  for (const execution of byExecution(sections)) {
    try {
      const { trace, notes: own } = await loadSteps(execution);
      const isCut = isOfExecution(trace.header) && execution.some(({ file }) => cutFiles.has(file));
      const events = isCut ? upToMissingMessages(trace.events) : trace.events;
      if (events.length > 0) traces.push({ ...trace, events });
      notes.push(...own.map(noteText));
    } catch (error) {
      malformed.push(malformedBy(error, execution[0]?.name ?? ""));
    }
  }
  return { trace: firstDiverging(traces), traces: traces.length, malformed, notes };
}

function firstDiverging(traces: readonly TraceToCheck[]): TraceToCheck | null {
  if (traces.length <= 1) return traces[0] ?? null;
  return traces.find((trace) => checkLoadedTrace(trace).divergence !== null) ?? traces[0] ?? null;
}

/**
 * The sections of a file that has only step traces.
 *
 * @throws TraceFormatError also for a handler trace
 */
async function stepSectionsOf(source: Source): Promise<readonly Section[]> {
  const sections = await groupSectionsOf(source, {});
  const byHandler = sections.find((section) => hasCalls([section], {}));
  if (byHandler === undefined) return sections;
  const location = { file: source.file, line: byHandler.header.line };
  invalid(location, "format", "this is a handler trace", "Open it with lockstep explore FILE");
}

/** The sections of each trace. Executions of several files come last, as in the check. */
function byExecution(sections: readonly Section[]): readonly (readonly Section[])[] {
  const single: Section[][] = [];
  const executions = new Map<string, Section[]>();
  for (const section of sections) {
    const key = executionKey(section.header.value, {});
    if (key === null) single.push([section]);
    else executions.getOrInsertComputed(key, () => []).push(section);
  }
  return [...single, ...executions.values()];
}

interface ReadablePart {
  /** Null if not even the beginning can be read. */
  readonly source: Source | null;
  readonly error: unknown;
}

/** The lines of a file before its first error. */
async function readablePart(source: Source): Promise<ReadablePart> {
  const error = await firstErrorIn(source);
  if (error === null) return { source, error };
  const line = error instanceof TraceFormatError ? error.line : 0;
  if (line <= 1 || line >= (source.endLine ?? Infinity)) return { source: null, error };
  // Errors of the bytes are found before errors of the fields, so there may be an earlier one.
  const shorter = await readablePart({ ...source, endLine: line });
  if (shorter.source === null) return { source: null, error };
  return { source: shorter.source, error: shorter.error ?? error };
}

/** The first error in a file. Null if the whole file can be read. */
async function firstErrorIn(source: Source): Promise<unknown> {
  try {
    const [error = null] = await faultsOf(await stepSectionsOf(source));
    return error;
  } catch (error) {
    return error;
  }
}

/**
 * Ends each server's events at its first receipt of a message that was sent after the cut in
 * another file. The spec would wrongly report that nobody has sent it.
 */
function upToMissingMessages(events: readonly TraceEvent[]): readonly TraceEvent[] {
  const sent = new Set<string>();
  const ended = new Set<string>();
  const kept: TraceEvent[] = [];
  for (const event of events) {
    const { server, received } = event;
    if (received !== undefined && senderOf(received) !== server && !sent.has(received))
      ended.add(server);
    if (ended.has(server)) continue;
    kept.push(event);
    for (const { id } of event.sent ?? []) sent.add(id);
  }
  return kept;
}
