import { codeOf } from "../../src/setup/system-error.ts";
import { readTrace } from "../../src/trace/reader.ts";
import { executionsIn, readSavedLines, type SavedLines } from "../as-saved/lines.ts";
import { stepsAsSaved } from "../as-saved/steps.ts";
import { takenApart } from "../handlers/taken-apart.ts";
import {
  type HandlerFile,
  handlerTrace,
  isHandlerTrace,
  stepsOfCalls,
} from "../handlers/translate.ts";
import type { Engine, FileCheck } from "../judging/engine.ts";
import { type Listed, listTraces, type Unread } from "./list.ts";
import { isOfExecution, merge, nameOfExecution, notesOnMissing } from "./merge.ts";
import {
  type LoadedTrace,
  lineIn,
  type Malformed,
  malformedBy,
  malformedFile,
  type SavedTrace,
} from "./traces.ts";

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
  paths: readonly string[],
  streaming: StreamingCheck = { engine: {}, rules: null },
): AsyncGenerator<ReadResult> {
  const executions = new Map<string, Part[]>();
  const read = new Set<string>();
  const calls: HandlerFile[] = [];
  const add = (part: Part): void => {
    const execution = part.header.execution ?? "";
    executions.set(execution, [...(executions.get(execution) ?? []), part]);
  };
  const take = function* (result: FileResult): Generator<ReadResult> {
    if (result.kind === "malformed") yield result;
    else if (result.kind === "calls") calls.push(result.calls);
    else if (!isOfExecution(result.trace.header)) {
      yield asSteps(standingAlone(result.trace), result.trace.notices ?? []);
    } else if (read.has(result.trace.header.execution ?? "")) yield isReadAlready(result.trace);
    else add(result.trace);
  };
  for await (const [found, check] of checkedAhead(listTraces(paths), streaming)) {
    if (found.kind !== "file") yield found;
    else if (check?.kind === "valid") yield { kind: "checked", name: found.file, check, notes: [] };
    else if (check?.kind === "part") add({ file: found.file, header: check.header });
    else {
      const { file } = found;
      const results = check?.kind === "malformed" ? readAsSaved(file, check) : readFile(file);
      for (const result of await results) yield* take(result);
    }
  }
  for (const [execution, parts] of executions) {
    read.add(execution);
    const others: FileResult[] = [];
    yield* readExecution(execution, parts, streaming, others);
    for (const other of others) yield* take(other);
  }
  yield* readCalls(calls);
}

/** Traces by handler; those of the same execution are one trace. */
function* readCalls(all: readonly HandlerFile[]): Generator<ReadResult> {
  const traces = new Map<string, HandlerFile[]>();
  for (const file of all) {
    const { execution } = file.header;
    const name = execution === null ? (file.name ?? file.file) : nameOfExecution(execution);
    traces.set(name, [...(traces.get(name) ?? []), file]);
  }
  for (const [name, files] of traces) {
    const notes = files.flatMap(({ notices }) => notices);
    try {
      const loaded = stepsOfCalls(name, files);
      if (loaded.trace.events.length > 0) yield { kind: "trace", loaded, notes };
      else {
        const advice = [...notes.slice(0, 1), "Log at least one call"].join(". ");
        yield malformedFile(files[0]?.file ?? name, `${name}: it has no calls. ${advice}.`);
      }
    } catch (error) {
      yield malformedBy(error);
    }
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
    for (const result of "events" in part ? [fileOf(part)] : await readFile(part.file)) {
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

/** What was listed and what came of checking it, in order; several are asked for at once. */
async function* checkedAhead(
  listed: AsyncIterable<Listed>,
  { engine, rules }: StreamingCheck,
): AsyncGenerator<readonly [Listed, FileCheck | undefined]> {
  const waiting: Promise<readonly [Listed, FileCheck | undefined]>[] = [];
  for await (const found of listed) {
    const check = found.kind === "file" ? engine.checkFile?.(found.file, rules) : undefined;
    const asked = Promise.all([found, check]);
    // It is awaited in its turn; until then its failure is nobody's.
    asked.catch(() => {});
    waiting.push(asked);
    if (waiting.length >= FILES_AHEAD) yield* waiting.splice(0, 1);
  }
  yield* waiting;
}

/** What a file holds: steps, or calls of handlers. */
export type SavedFile =
  | { readonly kind: "file"; readonly trace: SavedTrace }
  | { readonly kind: "calls"; readonly calls: HandlerFile };

type FileResult = SavedFile | Malformed;

async function readFile(file: string): Promise<readonly FileResult[]> {
  try {
    const trace = await readTrace(file);
    const isWhole = !isOfExecution(trace.header);
    if (trace.events.length > 0 || !isWhole) return [fileOf(trace)];
    return [malformedFile(file, `${file}: it has a header and no events. Record some.`)];
  } catch (error) {
    return await readAsSaved(file, malformedBy(error));
  }
}

/**
 * Reads a file that is not written as the format has it: a trace by handler, or one as people save it.
 *
 * @param fault what the format has against it, which is the answer where nothing of it can be read
 */
async function readAsSaved(file: string, fault: Malformed): Promise<readonly FileResult[]> {
  try {
    return executionsIn(await readSavedLines(file)).map((saved) => {
      try {
        return savedFile(saved);
      } catch (error) {
        return malformedBy(error);
      }
    });
  } catch (error) {
    return [codeOf(error) === "" ? malformedBy(error) : fault];
  }
}

/** Reads a trace by handler, or one of steps as people save it. @throws TraceFormatError */
export function savedFile(saved: SavedLines): SavedFile {
  if (isHandlerTrace(saved)) return { kind: "calls", calls: handlerTrace(saved) };
  return { kind: "file", trace: stepsAsSaved(saved) };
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
