/** From paths to traces. The header of a file chooses its decoder, and names its execution. */

import { readFileSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import type { TraceEvent } from "../src/trace/format.ts";
import { isSeveralSteps } from "../src/trace/lint-steps.ts";
import { parseTrace, readTrace } from "../src/trace/reader.ts";
import { mistakeAt, splitSteps } from "./as-saved/split-steps.ts";
import { stepsAsSaved } from "./as-saved/steps.ts";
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
  /** Steps that the engine found valid while it read them. */
  | (Extract<FileCheck, { kind: "valid" }> & { name: string; notes: readonly string[] })
  /** The sections of one execution by handler, or of etcd's raft. They are not read yet. */
  | { readonly kind: "calls"; readonly name: string; readonly sections: readonly Section[] }
  | Malformed
  | Unread;

interface Reading {
  /** If it can check files while it reads them, it is asked first. What it finds valid is not read again. */
  readonly engine?: Pick<Engine, "expect" | "checkFile" | "checkExecution">;
  /** Those whose answers it counts. */
  readonly rules?: readonly string[] | null;
  readonly from?: "etcd-raft" | undefined;
}

/** A server's steps, or only the header of a file that is not read yet. */
type StepPart = SavedTrace | Pick<SavedTrace, "file" | "header">;

/** What is in a file: whole traces, and parts of executions that other files have too. */
type Content =
  | ReadResult
  | { readonly kind: "someSteps"; readonly execution: string; readonly part: StepPart }
  | { readonly kind: "someCalls"; readonly execution: string; readonly part: Section };

/** So many files are asked for before the first of them is done. */
const FILES_AHEAD = 64;
const SMALL_BYTES = 512 * 1024;

/**
 * Reads the traces of files and of folders, in the order of their names. The files of an execution
 * come merged, after all others. What is malformed, missing or empty is reported, and the rest goes on.
 */
export async function* readTraces(
  paths: readonly (string | Source)[],
  reading: Reading = {},
): AsyncGenerator<ReadResult> {
  const steps = new Map<string, StepPart[]>();
  const calls = new Map<string, Section[]>();
  const judged = new Set<string>();
  function* keepingParts(contents: readonly Content[]): Generator<ReadResult> {
    for (const content of contents) {
      if (content.kind === "someCalls") addPart(calls, content);
      else if (content.kind !== "someSteps") yield content;
      else if (judged.has(content.execution)) yield comesTooLate(content.part as SavedTrace);
      else addPart(steps, content);
    }
  }
  const all: Listed[] = [];
  for await (const listed of listTraces(paths)) all.push(listed);
  const { engine, rules = null, from } = reading;
  let isExpected: Promise<void> | undefined;
  // The engine starts its threads at the first file of steps: calls do not need them.
  const checkFile = async (file: string) => {
    isExpected ??= engine?.expect?.(all.flatMap((each) => (each.kind === "file" ? each.file : [])));
    await isExpected;
    return await engine?.checkFile?.(file, rules);
  };
  const ahead: ReturnType<typeof open>[] = [];
  for (const listed of all) {
    if (ahead.push(open(listed, from, checkFile)) < FILES_AHEAD) continue;
    // Small files are read without waiting, so Ctrl-C needs a turn of its own.
    await setImmediate();
    for await (const read of ahead.splice(0, 1)) yield* keepingParts(await read());
  }
  for await (const read of ahead) yield* keepingParts(await read());
  for (const [execution, parts] of steps) {
    judged.add(execution);
    yield* keepingParts(await joinSteps(execution, parts, reading));
  }
  for (const [execution, sections] of calls)
    yield { kind: "calls", name: nameOfExecution(execution), sections };
}

function addPart<Part>(all: Map<string, Part[]>, its: { execution: string; part: Part }): void {
  all.set(its.execution, [...(all.get(its.execution) ?? []), its.part]);
}

/** Chooses the reader of a file. It runs in the file's turn, so that few files are in memory at once. */
async function open(
  listed: Listed,
  from: Reading["from"],
  checkFile: (file: string) => Promise<FileCheck | undefined>,
): Promise<() => Promise<readonly Content[]>> {
  const known = (content: Content) => async () => [content];
  if (listed.kind !== "file") return known(listed);
  const { file } = listed;
  try {
    const { held, source } =
      listed.content === undefined ? await holding(file) : { held: listed, source: listed };
    const header: unknown = await firstValueOf(held);
    // The files of executions wait for all others, so their bytes are not kept.
    if (from !== undefined || isHandlerHeader(header))
      return decode.bind(null, Object(header).execution === undefined ? held : source, from);
    const check = source.content === undefined ? await checkFile(file) : null;
    if (check?.kind === "valid") return known({ ...check, name: file, notes: [] });
    if (check?.kind === "part") return known(someSteps({ file, header: check.header }));
    return readSteps.bind(null, source);
  } catch (error) {
    return known(malformedBy(error, file));
  }
}

/** A file with its bytes if it is small, and as a source that can be read again. */
async function holding(file: string): Promise<{ readonly held: Source; readonly source: Source }> {
  const source = { file };
  try {
    const stats = statSync(file);
    // A pipe can be read only once.
    if (stats.isFIFO()) {
      const held = { file, content: await readFile(file) };
      return { held, source: held };
    }
    // One read without the thread pool is much cheaper than a stream for each pass.
    if (stats.isFile() && stats.size <= SMALL_BYTES)
      return { held: { file, content: readFileSync(file) }, source };
  } catch {
    // The reader reports why it cannot read the file.
  }
  return { held: source, source };
}

/** Steps in the format's own spelling need no decoder, which would take three times as long. */
async function readSteps(source: Source): Promise<readonly Content[]> {
  const { file, content } = source;
  try {
    return [ofSteps(content === undefined ? await readTrace(file) : parseTrace(content, file))];
  } catch {
    return await decode(source);
  }
}

/** Gives each section of a file to the decoder that its header chooses. */
async function decode(source: Source, from?: Reading["from"]): Promise<readonly Content[]> {
  const failed = (error: unknown) => malformedBy(error, source.file);
  try {
    const sections = await sectionsOf(source);
    if (from !== undefined) return [{ kind: "calls", name: source.file, sections }];
    const contents: Content[] = [];
    for (const section of sections) {
      if (isHandlerHeader(section.header.value)) contents.push(ofCalls(section));
      else contents.push(await stepsAsSaved(section).then(ofSteps, failed));
    }
    return contents;
  } catch (error) {
    return [failed(error)];
  }
}

function ofCalls(section: Section): Content {
  const name: unknown = Object(section.header.value).execution ?? null;
  if (name === null) return { kind: "calls", name: section.name, sections: [section] };
  const execution = typeof name === "string" ? name : JSON.stringify(name);
  return { kind: "someCalls", execution, part: section };
}

function ofSteps(trace: SavedTrace): Content {
  const { file, name = file, header, events, notices = [] } = trace;
  if (isOfExecution(header)) return someSteps(trace);
  const placeOf = (event: number) => ({ file, line: lineIn(trace, event) });
  return asSteps({ trace: { name, header, events }, placeOf }, notices);
}

function someSteps(part: StepPart): Content {
  return { kind: "someSteps", execution: part.header.execution ?? "", part };
}

function comesTooLate({ file, name = file, header }: SavedTrace): Malformed {
  const problem = `execution ${header.execution} is in other files, too`;
  return malformedFile(file, `${name}: ${problem}. Write each execution to files of its own`);
}

/** The execution as one trace, and then what else its files have. */
async function joinSteps(
  execution: string,
  parts: readonly StepPart[],
  { engine, rules = null }: Reading,
): Promise<readonly Content[]> {
  const files = parts.map(({ file }) => file);
  const isUnread = !parts.some((part) => "events" in part);
  const check = isUnread ? await engine?.checkExecution?.(files, rules) : null;
  if (check?.kind === "valid")
    return [
      { ...check, name: nameOfExecution(execution), notes: notesOnMissing(execution, parts) },
    ];
  const traces: SavedTrace[] = [];
  const others: Content[] = [];
  for (const part of parts) {
    for (const content of "events" in part ? [someSteps(part)] : await readSteps(part)) {
      const isOwn = content.kind === "someSteps" && content.execution === execution;
      if (isOwn) traces.push(content.part as SavedTrace);
      else others.push(content);
    }
  }
  if (traces.length === 0) return others;
  const merged = merge(execution, traces);
  return [merged.kind === "merged" ? asSteps(merged.loaded, merged.notes) : merged, ...others];
}

/** A trace to be judged. If it diverges at an event that is several steps, such events are taken apart. */
function asSteps(loaded: LoadedTrace, notes: readonly string[]): ReadResult {
  const { name, events } = loaded.trace;
  const first = events.some(isSeveralSteps) ? divergesAt(loaded) : -1;
  if (first < 0 || !isSeveralSteps(events[first] as TraceEvent))
    return { kind: "trace", loaded, notes };
  const split = splitSteps(loaded);
  const origin = split.origins[divergesAt(split)];
  const mistake = origin === undefined ? null : mistakeAt(loaded, origin);
  const note =
    `${name}: events that are several steps of the spec were taken apart. ` +
    "One event for each step is checked faster (spec/TRACE.md, The actions)";
  return { kind: "trace", loaded: { ...split, mistake }, notes: [...notes, note] };
}

/** The place of the first event that diverges; -1 for none. */
function divergesAt({ trace }: LoadedTrace): number {
  try {
    return judge(trace).divergence?.event ?? -1;
  } catch {
    // The engine meets the same error in its turn, and reports it.
    return -1;
  }
}
