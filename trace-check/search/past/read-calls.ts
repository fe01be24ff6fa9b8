/** Reads a handler trace as the kernel will, to learn what it needs of its past. */

import type { Numbering } from "../../kernel/certificate.ts";
import type { OmittedRuns } from "../../kernel/missing/omitted.ts";
import type { DecodedCall } from "../../kernel/read/decode.ts";
import { type Line, readLine } from "../../kernel/read/read-line.ts";
import { reject } from "../../kernel/verdict.ts";
import type { Execution } from "../../read/execution.ts";
import type { ParsedLine, Section } from "../../read/files/sections.ts";
import { atLine } from "../../read/files/traces.ts";
import { receive, type Work } from "../../read/files/work.ts";
import { Indexing } from "../../read/handlers/indexing.ts";
import { CallReader } from "../../read/handlers/read-call.ts";
import { createKernel } from "../feed.ts";
import { OldEntries } from "./old-entries.ts";
import { NamedIndexes } from "./omitted.ts";
import { Opening } from "./opening.ts";

export interface CallOpening {
  readonly file: string;
  readonly opening: Opening;
  readonly omitted: OmittedRuns;
  /** Of the servers, in the order of their numbers. */
  readonly names: readonly string[];
  readonly entries: OldEntries;
  /** Whether the trace has the request that a line answers. */
  wasAsked(id: string, position: number): boolean;
}

/** Every trace can be read with it. An index is then one too high at most. */
const ANY_NUMBERING: Numbering = { positions: 1, progress: 1, logFrom: 1, hasPlaceholder: false };

const MAX_SECTIONS = 2 ** 16;

/** One number for a line of a section. The first lines of all sections come first. */
export function placeLine(section: number, line: number): number {
  return line * MAX_SECTIONS + section;
}

/** @throws TraceFormatError, or Rejection if the kernel cannot read a line */
export function* readCallOpening(execution: Execution): Work<CallOpening> {
  const { sections } = execution;
  const { file } = sections[0] as Section;
  const indexing = new Indexing(execution.header.firstIndex);
  const calls = new CallReader(file, indexing);
  const named = new NamedIndexes();
  yield* readAll(sections, ANY_NUMBERING, (line, _, parsed) => {
    indexing.fromOne(calls.read(parsed.value, parsed.line));
    named.add(line);
  });

  const omitted = named.listOmitted();
  const opening = new Opening();
  const asked = new Map<string, number>();
  const entries = new OldEntries();
  const { header, reader } = yield* readAll(
    sections,
    { ...indexing.shifts, omitted },
    (line, section, parsed) => {
      const position = placeLine(section, parsed.line);
      opening.add(line, section, position);
      for (const { id } of line.asked)
        asked.getOrInsertComputed(id, () => (sections.length > 1 ? 0 : position));
      entries.add(line);
    },
  );
  opening.close(header);

  const wasAsked = (id: string, position: number) => (asked.get(id) ?? Infinity) <= position;
  return { file, opening, omitted, names: [...reader.servers.keys()], entries, wasAsked };
}

function* readAll(
  sections: readonly Section[],
  numbering: Numbering,
  take: (line: Line, section: number, parsed: ParsedLine) => void,
) {
  const { lines, rejection } = createKernel(sections, {
    isWire: false,
    otherServers: [],
    numbering,
  });
  if (rejection !== undefined) reject(rejection.reason);
  lines.reader.addsServers = true;

  for (const [number, { file, read }] of sections.entries())
    for (const batch of read())
      for (const parsed of yield* receive(batch))
        atLine(file, parsed.line, () =>
          take(readLine(parsed.value as DecodedCall, false, lines.reader), number, parsed),
        );
  return lines;
}
