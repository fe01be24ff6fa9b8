/** From paths to traces. The header of a file chooses its decoder, and names its execution. */

import { readFile as readBytes, stat } from "node:fs/promises";
import type { TraceEvent } from "../src/trace/format.ts";
import { isSeveralSteps } from "../src/trace/lint-steps.ts";
import { parseTrace, readTrace } from "../src/trace/reader.ts";
import { mistakeAt, splitSteps } from "./as-saved/split-steps.ts";
import { stepsAsSaved } from "./as-saved/steps.ts";
import type { CallExecution } from "./calls.ts";
import { isHandlerHeader } from "./handlers/call.ts";
import { judge } from "./judging/compiled-engine.ts";
import type { Engine, FileCheck } from "./judging/engine.ts";
import type { Source } from "./reading/lines.ts";
import { type Listed, listTraces, type Unread } from "./reading/list.ts";
import { isOfExecution, merge, nameOfExecution, notesOnMissing } from "./reading/merge.ts";
import { firstValueOf, type Section, sectionsOf } from "./reading/sections.ts";
import {
  type LoadedTrace,
  lineIn,
  type Malformed,
  malformedBy,
  malformedFile,
  type SavedTrace,
} from "./reading/traces.ts";

/** What comes of reading paths, one at a time. */
export type ReadResult =
  | { readonly kind: "trace"; readonly loaded: LoadedTrace; readonly notes: readonly string[] }
  | {
      readonly kind: "checked";
      /** The file, or the execution that several are of. */
      readonly name: string;
      readonly check: ValidFile;
      readonly notes: readonly string[];
    }
  | { readonly kind: "calls"; readonly execution: CallExecution }
  | Malformed
  | Unread;

/** A file that was checked while it was read. */
export type ValidFile = Extract<FileCheck, { readonly kind: "valid" }>;

/** What checks files while they are read, if it can, and the rules whose answers it counts. */
interface StreamingCheck {
  readonly engine: Pick<Engine, "checkFile" | "checkExecution">;
  readonly rules: readonly string[] | null;
}

/** So many files are asked for before the first of them is done. */
const FILES_AHEAD = 64;

/**
 * Reads the traces of files and of every `*.ndjson` below folders, in the order of their
 * names. The files of an execution come merged, after all others. What is malformed, missing
 * or empty is told, and the rest goes on.
 *
 * @param streaming where it is given, it is asked first, and what it found valid is not read
 */
export async function* readTraces(
  paths: readonly (string | Source)[],
  streaming: StreamingCheck = { engine: {}, rules: null },
): AsyncGenerator<ReadResult> {
  const executions = new Map<string, Part[]>();
  const read = new Set<string>();
  const calls = new Map<string, Section[]>();
  const add = (part: Part): void => {
    const execution = part.header.execution ?? "";
    executions.set(execution, [...(executions.get(execution) ?? []), part]);
  };
  const take = function* (result: FileResult): Generator<ReadResult> {
    if (result.kind === "malformed") yield result;
    else if (result.kind === "calls") {
      const { section } = result;
      const execution: unknown = Reflect.get(Object(section.header.value), "execution") ?? null;
      const name =
        execution === null
          ? section.name
          : nameOfExecution(typeof execution === "string" ? execution : JSON.stringify(execution));
      if (execution === null) yield { kind: "calls", execution: { name, sections: [section] } };
      else calls.set(name, [...(calls.get(name) ?? []), section]);
    } else if (!isOfExecution(result.trace.header)) {
      yield asSteps(standingAlone(result.trace), result.trace.notices ?? []);
    } else if (read.has(result.trace.header.execution ?? "")) yield isReadAlready(result.trace);
    else add(result.trace);
  };
  for await (const [found, check] of checkedAhead(listTraces(paths), streaming)) {
    if (found.kind !== "file") yield found;
    else if (check.kind === "valid") yield { kind: "checked", name: found.file, check, notes: [] };
    else if (check.kind === "part") add({ file: found.file, header: check.header });
    else
      for (const result of await (check.kind === "whole" ? readFile(found) : decode(found)))
        yield* take(result);
  }
  for (const [execution, parts] of executions) {
    read.add(execution);
    const others: FileResult[] = [];
    yield* readExecution(execution, parts, streaming, others);
    for (const other of others) yield* take(other);
  }
  for (const [name, sections] of calls) yield { kind: "calls", execution: { name, sections } };
}

/** The files of etcd's raft, each an execution. They have no header. */
export async function* readEtcdTraces(
  paths: readonly (string | Source)[],
): AsyncGenerator<ReadResult> {
  for await (const found of listTraces(paths)) {
    if (found.kind !== "file") {
      yield found;
      continue;
    }
    try {
      const sections = await sectionsOf(await rereadable(found));
      yield { kind: "calls", execution: { name: found.file, sections, from: "etcd-raft" } };
    } catch (error) {
      yield malformedBy(error, found.file);
    }
  }
}

/** A pipe can be read only once, so its bytes are kept. */
async function rereadable<Found extends Source>(source: Found): Promise<Found> {
  const stats = source.content === undefined ? await stat(source.file).catch(() => null) : null;
  return stats?.isFIFO() ? { ...source, content: await readBytes(source.file) } : source;
}

/** The trace with its events split into steps; null if it does not diverge at an event of several. */
function takenApart(loaded: LoadedTrace): LoadedTrace | null {
  const { events } = loaded.trace;
  if (!events.some(isSeveralSteps)) return null;
  try {
    const first = judge(loaded.trace).divergence?.event;
    if (first === undefined || !isSeveralSteps(events[first] as TraceEvent)) return null;
    const split = splitSteps(loaded);
    const origin = split.origins[judge(split.trace).divergence?.event ?? -1];
    return origin === undefined ? split : { ...split, mistake: mistakeAt(loaded, origin) };
  } catch {
    // The engine meets the same error in its turn, and reports it.
    return null;
  }
}

/** A trace to be judged: an event that is several steps in one is taken apart. */
function asSteps(loaded: LoadedTrace, notes: readonly string[]): ReadResult {
  const steps = takenApart(loaded);
  if (steps === null) return { kind: "trace", loaded, notes };
  const note =
    `${loaded.trace.name}: events that are several steps of the spec were taken apart. ` +
    "One event for each step is checked faster (spec/TRACE.md, The actions)";
  return { kind: "trace", loaded: steps, notes: [...notes, note] };
}

/** A file of an execution; its trace where it was read already. */
type Part = SavedTrace | Pick<SavedTrace, "file" | "header">;

/** @param others where what else is in the files goes */
async function* readExecution(
  execution: string,
  parts: readonly Part[],
  { engine, rules }: StreamingCheck,
  others: FileResult[],
): AsyncGenerator<ReadResult> {
  const isUnread = !parts.some((part) => "events" in part);
  const files = parts.map(({ file }) => file);
  const check = isUnread ? await engine.checkExecution?.(files, rules) : null;
  if (check?.kind === "valid") {
    const notes = notesOnMissing(execution, parts);
    yield { kind: "checked", name: nameOfExecution(execution), check, notes };
    return;
  }
  const traces: SavedTrace[] = [];
  for (const part of parts) {
    for (const result of "events" in part ? [fileOf(part)] : await readFile(part)) {
      const isPart = result.kind === "file" && result.trace.header.execution === execution;
      if (isPart) traces.push(result.trace);
      else others.push(result);
    }
  }
  if (traces.length === 0) return;
  const merged = merge(execution, withReceipts(traces));
  if (merged.kind === "malformed") yield merged;
  else {
    const notices = traces.flatMap((trace) => trace.notices ?? []);
    yield asSteps(merged.loaded, [...notices, ...merged.notes]);
  }
}

/** What a server's file calls a message, where another one's file gave it the format's id. */
function withReceipts(traces: readonly SavedTrace[]): readonly SavedTrace[] {
  const ids = new Map(traces.flatMap((trace) => [...(trace.ids ?? [])]));
  if (ids.size === 0) return traces;
  return traces.map((trace) => ({
    ...trace,
    events: trace.events.map((event) => {
      const received = ids.get(event.received ?? "");
      return received === undefined ? event : { ...event, received };
    }),
  }));
}

type Checked = readonly [Listed, FileCheck | { readonly kind: "other" }];

/** Steps in the format's own spelling are checked as they are read, where the engine can. */
async function checked(listed: Listed, { engine, rules }: StreamingCheck): Promise<Checked> {
  if (listed.kind !== "file") return [listed, { kind: "other" }];
  try {
    const found = await rereadable(listed);
    if (isHandlerHeader(await firstValueOf(found))) return [found, { kind: "other" }];
    const check = found.content === undefined ? await engine.checkFile?.(found.file, rules) : null;
    return [found, check ?? { kind: "whole" }];
  } catch (error) {
    return [malformedBy(error, listed.file), { kind: "other" }];
  }
}

/** What was listed and what came of checking it, in order; several are asked for at once. */
async function* checkedAhead(
  listed: AsyncIterable<Listed>,
  streaming: StreamingCheck,
): AsyncGenerator<Checked> {
  const waiting: Promise<Checked>[] = [];
  for await (const found of listed) {
    waiting.push(checked(found, streaming));
    if (waiting.length >= FILES_AHEAD) yield* waiting.splice(0, 1);
  }
  yield* waiting;
}

/** What a file holds: steps, or calls of handlers. */
type SavedFile =
  | { readonly kind: "file"; readonly trace: SavedTrace }
  | { readonly kind: "calls"; readonly section: Section };

type FileResult = SavedFile | Malformed;

async function readFile(source: Source): Promise<readonly FileResult[]> {
  const { file, content } = source;
  try {
    const trace = content === undefined ? await readTrace(file) : parseTrace(content, file);
    const isWhole = !isOfExecution(trace.header);
    if (trace.events.length > 0 || !isWhole) return [fileOf(trace)];
    return [malformedFile(file, `${file}: it has a header and no events. Record some.`)];
  } catch {
    // The decoder reads more spellings, and reports what is still wrong.
    return await decode(source);
  }
}

/** Gives each section of a file to the decoder that its header chooses. */
async function decode(source: Source): Promise<readonly FileResult[]> {
  const failed = (error: unknown) => malformedBy(error, source.file);
  const results: FileResult[] = [];
  try {
    for (const section of await sectionsOf(source)) {
      if (isHandlerHeader(section.header.value)) results.push({ kind: "calls", section });
      else results.push(await stepsAsSaved(section).then(fileOf, failed));
    }
  } catch (error) {
    results.push(failed(error));
  }
  return results;
}

function fileOf(trace: SavedTrace): SavedFile {
  return { kind: "file", trace };
}

/** A part of an execution whose verdict is out. */
function isReadAlready({ file, name = file, header }: SavedTrace): ReadResult {
  const remedy = "Write each execution to files of its own";
  return malformedFile(
    file,
    `${name}: execution ${header.execution} is in other files, too. ${remedy}`,
  );
}

function standingAlone(trace: SavedTrace): LoadedTrace {
  return {
    trace: { name: trace.name ?? trace.file, header: trace.header, events: trace.events },
    placeOf: (event) => ({ file: trace.file, line: lineIn(trace, event) }),
  };
}
