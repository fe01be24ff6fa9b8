/** Learns the entries of a handler trace from its lines, before the search. */
import { TraceFormatError } from "../../src/trace/error.ts";
import type { Execution } from "../read/execution.ts";
import type { Section } from "../read/files/sections.ts";
import { atLine } from "../read/files/traces.ts";
import { type Batches, mapBatches, receive, type Work } from "../read/files/work.ts";
import type { Call } from "../read/handlers/call.ts";
import { Indexing } from "../read/handlers/indexing.ts";
import { LearnedEntries } from "../read/handlers/learned-entries.ts";
import { CallReader } from "../read/handlers/read-call.ts";

/**
 * Reads ahead in canonical sections. It stops once the program is seen to log entries in both its
 * state and its messages: each line then has what the search needs.
 */
export function* surveyEntries({ format, header, sections }: Execution): Work<LearnedEntries> {
  const learned = new LearnedEntries();
  if (format === "wire") return learned;
  const { witnesses = [] } = header;
  let logsEntries = false;
  const indexing = new Indexing(header.firstIndex);
  const isResumed = sections.some(({ initial }) => initial.length > 0);

  for (const section of sections) {
    for (const batch of readValidCalls(section, indexing)) {
      for (const call of yield* receive(batch)) {
        learned.add(call, witnesses);
        logsEntries ||=
          !call.isInitial && !call.isRestart && Boolean(call.state.log?.entries.length);
      }

      // A resumed run may show only late that its commits count from 0, as its entries do.
      const { positions, progress } = indexing.shifts;
      learned.countsCommitsFromZero = isResumed && progress === 1;
      const isNumberingOpen = isResumed && positions > progress;
      if (logsEntries && learned.showsEntries && !isNumberingOpen) return learned;
    }
  }
  return learned;
}

/** It ends at an invalid line. The check reports that line, unless an earlier one fails. */
function* readValidCalls({ file, read }: Section, indexing: Indexing): Batches<Call> {
  const reader = new CallReader(file, indexing);
  try {
    yield* mapBatches(read(), (lines) =>
      lines.map(({ value, line }) => atLine(file, line, () => reader.read(value, line))),
    );
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
  }
}
