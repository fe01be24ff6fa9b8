/** From the lines of an execution in steps to its events, and to its verdict while they are read. */
import { noActions, type TraceEvent, type TraceHeader } from "../src/trace/format.ts";
import { isSeveralSteps } from "../src/trace/lint-steps.ts";
import { References } from "./as-saved/references.ts";
import { mistakeAt, splitSteps } from "./as-saved/split-steps.ts";
import { StepReader } from "./as-saved/steps.ts";
import { addEvent, emptyBasis } from "./judging/basis.ts";
import { noAnswers } from "./judging/coverage.ts";
import { Receipts } from "./judging/receipts.ts";
import { judge, Watch } from "./judging/watch.ts";
import { mergeStreams } from "./reading/causal-order.ts";
import { executionOf, isOfExecution, refuseEmpty, type StepLine } from "./reading/merge.ts";
import type { Section } from "./reading/sections.ts";
import type { LoadedTrace, Place } from "./reading/traces.ts";

/** Decodes the headers. `read` then gives each event in its turn, until `take` answers false. */
export function openSteps(sections: readonly Section[]) {
  const references = new References();
  const readers = sections.map((section) => new StepReader(section, references));
  const files = readers.map(({ section, header }) => ({ ...section, ...section.header, header }));
  const { file, name, header } = files[0] as (typeof files)[number];
  const alone = { trace: { name, header }, order: null, notes: [] };
  const { trace, order, notes } = isOfExecution(header) ? executionOf(files) : alone;
  async function read(take: (event: TraceEvent, place: Place) => unknown) {
    let isEmpty = true;
    const takeLine = (line: StepLine) => {
      isEmpty = false;
      return references.eventsOf(line).every((event) => take(event, line) !== false);
    };
    const streams = readers.map((reader) => reader.lines());
    if (order !== null) await mergeStreams(streams, order, takeLine);
    else for await (const lines of streams[0] ?? []) if (!lines.every(takeLine)) break;
    if (isEmpty) refuseEmpty(file, trace.name);
    return [...sections.flatMap(({ notices }) => [...notices]), ...notes];
  }
  return { trace, read, references };
}

/** Counts what the events of a trace try and show. @param rules those whose answers are counted */
export function stepCounter(header: TraceHeader, rules: readonly string[] | null) {
  const counts = { events: 0, coverage: noActions(), basis: emptyBasis(header) };
  const count = (event: TraceEvent) => {
    counts.events++;
    counts.coverage[event.action]++;
    addEvent(counts.basis, event);
  };
  return { counts: Object.assign(counts, { rules: rules && noAnswers(rules) }), count };
}

/** What a valid trace counts; null if it diverges. It holds no event. @throws TraceFormatError */
export async function judgeSteps(sections: readonly Section[], rules: readonly string[] | null) {
  const { trace, read, references } = openSteps(sections);
  const { counts, count } = stepCounter(trace.header, rules);
  const written = await Receipts.in(sections);
  const receipts = { count: (id: string) => written.count(references.writtenIds.get(id) ?? id) };
  const options = { ...trace, rules: counts.rules, receipts };
  const watch = new Watch(trace.name, trace.header, options);
  const notes = await read((event) => watch.take(event) && count(event));
  return watch.divergence === null ? { ...counts, notes } : null;
}

/** The whole trace. If it diverges at an event that is several steps, such events are taken apart. */
export async function loadSteps(
  sections: readonly Section[],
): Promise<LoadedTrace & { notes: string[] }> {
  const { trace: head, read } = openSteps(sections);
  const [events, places]: [TraceEvent[], Place[]] = [[], []];
  const notes = await read((event, place) => {
    events.push(event);
    places.push(place);
  });
  const loaded = {
    trace: { ...head, events },
    placeOf: (at: number) => places[at] as Place,
    notes,
  };
  const first = events.some(isSeveralSteps) && events[judge(loaded.trace).divergence?.event ?? -1];
  if (!first || !isSeveralSteps(first)) return loaded;
  const { origins, ...split } = splitSteps(loaded.trace);
  const trace = { ...head, ...split };
  const origin = origins[judge(trace).divergence?.event ?? -1];
  const mistake = origin === undefined ? null : mistakeAt(loaded, origin);
  notes.push(
    `${head.name}: events that are several steps of the spec were taken apart. One event for each step is checked faster (spec/TRACE.md, The actions)`,
  );
  return { trace, mistake, notes, placeOf: (at) => loaded.placeOf(origins[at] ?? 0) };
}
