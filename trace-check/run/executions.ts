/** The header of a section decides which decoder reads it, and which execution it belongs to. */

import { TraceFormatError } from "../../src/trace/error.ts";
import { describeMissingHeader } from "../../src/trace/header.ts";
import { fieldsOf } from "../read/files/fields.ts";
import { requireNoHiddenHeader } from "../read/files/logs.ts";
import { type Section, sectionsOf } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import { runAsync } from "../read/files/work.ts";
import { isHandlerHeader } from "../read/handlers/call.ts";
import { groupOf, splitByGroup } from "../read/handlers/groups.ts";
import { markLateStart } from "../read/late-start.ts";
import { fieldNamed } from "../read/lenient/spelling.ts";
import { readHeaderEntries } from "../read/mapping/canonical.ts";
import { isWireHeader } from "../read/wire/format.ts";
import type { CommandOptions } from "../stages/advice.ts";
import { checkExactExecution } from "../steps/exact-steps.ts";
import { checkSteps } from "../steps/steps.ts";

/** How traces are read and checked. */
export interface ConformanceOptions extends CommandOptions {
  /** Reads another program's own format. By default, files are step traces or handler traces. */
  readonly from?: "etcd-raft" | undefined;
  /** Whether a safe difference from the paper fails. */
  readonly strict?: boolean | undefined;
  /** Whether the cluster may have run before the first line of each trace. */
  readonly lateStart?: boolean | undefined;
  /** Rules of SafeRaft that may be false, assumptions, and causes of a missing certificate. */
  readonly allow?: readonly string[] | undefined;
  /** Whether an expectation may accept a failure. The lines around that are then certified. */
  readonly hasExpectations?: boolean | undefined;
}

/** Which checker gets an execution. The header of its first section decides. */
export function formatOf(
  [first]: readonly Section[],
  { from }: ConformanceOptions,
): "steps" | "calls" | "wire" {
  const header = first?.header.value;
  if (from !== undefined || isHandlerHeader(header)) return "calls";
  return isWireHeader(header) ? "wire" : "steps";
}

/** Whether an execution is a handler trace, or a trace of etcd's raft. */
export function hasCalls(sections: readonly Section[], options: ConformanceOptions): boolean {
  return formatOf(sections, options) === "calls";
}

/** The sections of a file, split so that each has one Raft group. @throws TraceFormatError */
export async function groupSectionsOf(
  source: Source,
  { from, mapping = [], read = [], lateStart, proposalFile }: ConformanceOptions,
): Promise<readonly Section[]> {
  const hasOwnNames = proposalFile !== undefined || mapping.length + read.length > 0;
  const sections: (readonly Section[])[] = [];
  for (const section of await (from === undefined ? findOwnSections(source) : sectionsOf(source))) {
    const { value, line } = section.header;
    // A step trace takes no mapping, so its header would be the wrong advice.
    if (from === undefined && hasOwnNames && fieldsOf(value).format === undefined)
      throw new TraceFormatError(source.file, line, describeMissingHeader(fieldsOf(value)));
    const mayHaveGroups = from === undefined && (isHandlerHeader(value) || isWireHeader(value));
    sections.push(
      mayHaveGroups
        ? await runAsync(
            splitByGroup(section, [...readHeaderEntries([section]), ...mapping, ...read]),
          )
        : [section],
    );
  }
  return lateStart ? markLateStart(sections.flat()) : sections.flat();
}

/** Without a header, the file may be a log that has the trace inside. @throws TraceFormatError */
async function findOwnSections(source: Source): Promise<readonly Section[]> {
  const sections = await sectionsOf(source).catch(async (error: unknown) => {
    await requireNoHiddenHeader(source);
    throw error;
  });
  const { format } = fieldsOf(sections[0]?.header.value);
  if (!String(format).startsWith("lockstep-raft-")) await requireNoHiddenHeader(source);
  return sections;
}

/** The key that the sections of one execution share; null for a trace of one section. */
export function executionKey(header: unknown, { from }: ConformanceOptions): string | null {
  const hasGroups = isWireHeader(header) || isHandlerHeader(header);
  const fields = fieldsOf(header);
  const name = hasGroups ? fields.execution : fieldNamed(fields, "execution");
  if (from !== undefined || name === undefined || name === null) return null;
  const text = typeof name === "object" ? JSON.stringify(name) : String(name);
  // Files of different formats or groups are never joined, whatever their names. In the key, a
  // handler trace has the format true, and a step trace false.
  const format = isWireHeader(header) ? "wire" : hasGroups;
  return JSON.stringify([format, text, hasGroups ? groupOf(header) : null]);
}

/** The counts of a valid step trace. Null if it must be loaded whole. @throws TraceFormatError */
export async function validSteps(sections: readonly Section[], rules: readonly string[] | null) {
  // A file that is a whole trace had the fast way before its sections were sought.
  const isExecution = executionKey(sections[0]?.header.value, {}) !== null;
  const counts = isExecution ? await checkExactExecution(sections, rules) : null;
  return counts ?? (await checkSteps(sections, rules));
}
