/** Merges whole traces at once. Tests compare the streaming merge with it. */
import { lineOfEvent, type Trace } from "../../src/trace/reader.ts";
import {
  executionOf,
  invalidEmptyExecution,
  type StepLine,
} from "../../trace-check/read/files/merge.ts";
import type { Note } from "../../trace-check/read/files/note.ts";
import type { FileLocation, LoadedTrace } from "../../trace-check/read/files/traces.ts";

/** Joins traces that are in memory, one of each server. @throws TraceFormatError */
export function merge(files: readonly Trace[]): LoadedTrace & { notes: readonly Note[] } {
  const { trace, order, notes } = executionOf(files.map((each) => ({ ...each, line: 1 })));
  for (const { file, events } of files) {
    for (const [position, event] of events.entries())
      order.add({ server: event.server, file, line: lineOfEvent(position), events: [event] });
  }
  const lines: StepLine[] = [];
  for (let line = order.take(); line; line = order.take()) lines.push(line);
  if (lines.length === 0) invalidEmptyExecution(files[0]?.file ?? "", trace.name);
  const events = lines.flatMap((line) => line.events);
  const locations = lines.map(({ file, line }) => ({ file, line }));
  return {
    trace: { ...trace, events },
    locationOf: (event) => locations[event] as FileLocation,
    notes,
  };
}
