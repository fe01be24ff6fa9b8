/** Traces by handler as traces of steps: the calls of all servers in an order that causes allow. */
import { TraceFormatError } from "../../src/trace/error.ts";
import {
  TRACE_VERSION,
  TRACE_VERSION_OF_CHANGES,
  type TraceEvent,
  type TraceHeader,
  type TraceVariable,
} from "../../src/trace/format.ts";
import { emptyFile } from "../../src/trace/parser.ts";
import { type SavedLines, savedLines } from "../as-saved/lines.ts";
import { atLine, type LoadedTrace, type Place } from "../reading/traces.ts";
import {
  anotherRun,
  hintsOfBeginning,
  isStillToCome,
  neverSent,
  type Queue,
  requireOneFileEach,
} from "./across-servers.ts";
import { type Call, HANDLER_FORMAT, type HandlerHeader, readHandlerHeader } from "./call.ts";
import { Counting } from "./counting.ts";
import { asLogged } from "./differences.ts";
import { withoutInitialStates } from "./initial-states.ts";
import { fitsUnstopped, mistakeIn, type WrittenCall } from "./mistakes.ts";
import { CallReader } from "./read-call.ts";
import { CallSteps } from "./steps.ts";

/** A file of calls. */
export interface HandlerFile {
  readonly file: string;
  /** What to call it, where it is not all of its file. */
  readonly name?: string;
  readonly header: HandlerHeader;
  readonly calls: readonly WrittenCall[];
  /** What its lines show of how its program counts entries; without it the first one has index 1. */
  readonly counting?: Counting;
  /** What is worth saying of it, such as the fields that mean nothing here. */
  readonly notices: readonly string[];
}

/** Whether the lines of a file are a trace by handler, also one that lacks its header. */
export function isHandlerTrace({ lines }: SavedLines): boolean {
  const { format, state, action } = Object(lines[0]?.value);
  if (format === undefined) return state !== undefined && action === undefined;
  return format === HANDLER_FORMAT;
}

/** Reads the lines of a file. @throws TraceFormatError */
export function parseHandlerTrace(text: string, file: string): HandlerFile {
  return handlerTrace(savedLines(Buffer.from(text), file));
}

/** The calls of a file whose lines are there. @throws TraceFormatError */
export function handlerTrace({ lines, notices, ...named }: SavedLines): HandlerFile {
  const { file } = named;
  const [first, ...rest] = lines;
  if (first === undefined) throw new TraceFormatError(file, 1, emptyFile());
  const header = atLine(file, first.line, () => readHandlerHeader(first.value));
  const reader = new CallReader(header);
  const calls = rest.map(({ value, line }) => ({
    call: atLine(file, line, () => reader.read(value)),
    place: { file, line },
  }));
  const ignored = [...reader.ignored];
  return {
    ...named,
    header,
    calls,
    counting: reader.counting,
    notices: [
      ...notices,
      ...(reader.counting.isFromZero
        ? [`${file}: its indexes count from 0: they are one more in this report`]
        : []),
      ...(ignored.length === 0
        ? []
        : [`${file}: ignored, because the check does not know them: ${ignored.join(", ")}`]),
      ...notLogged(file, calls),
    ],
  };
}

/** What every Raft has, and what a wrong step shows in. */
const EXPECTED = ["currentTerm", "votedFor", "role", "log", "commitIndex"] as const;

/** Says which of these no line has: its name may be another, and then the check would find less. */
function notLogged(file: string, calls: readonly WrittenCall[]): readonly string[] {
  const logged = variablesIn(calls);
  const missing = EXPECTED.filter((name) => !logged.has(name));
  if (calls.length === 0 || missing.length === 0) return [];
  return [`${file}: not checked, because no state has a field of this name: ${missing.join(", ")}`];
}

/**
 * The steps of the calls of one execution, from one file or one of each server. Where no steps fit a
 * call, they end with it, and the last call's diverge.
 *
 * @throws TraceFormatError for an initial state that is none, and for two files of one server
 */
export function stepsOfCalls(name: string, files: readonly HandlerFile[]): LoadedTrace {
  const [first] = files;
  if (first === undefined) throw new RangeError("no files");
  const { servers, voters, goesByApplied } = first.header;
  const variables = [...variablesIn(files.flatMap(({ calls }) => calls))];
  const withoutStates: TraceHeader = {
    format: "lockstep-raft-trace",
    version: voters === undefined ? TRACE_VERSION : TRACE_VERSION_OF_CHANGES,
    servers,
    ...(voters === undefined ? {} : { voters }),
    ...(goesByApplied === true ? { goesByApplied } : {}),
    variables,
    implementation: { name: "by handler", version: "1" },
  };
  const fromOne = Counting.fromOne(files.flatMap(({ counting }) => counting ?? []));
  const written = files.flatMap((file) =>
    file.calls.map(({ call, place }) => ({ call: fromOne(call), place })),
  );
  requireOneFileEach(first.header.execution ?? "", written);
  const { initial, calls } = withoutInitialStates(withoutStates, written);
  const header = initial === undefined ? withoutStates : { ...withoutStates, initial };
  const steps = new CallSteps(header);
  const events: TraceEvent[] = [];
  const places: Place[] = [];
  const add = (taken: readonly TraceEvent[], place: Place): void => {
    for (const event of taken) {
      events.push(event);
      places.push(place);
    }
  };
  const queues = queuesOf(servers, calls);
  const stuck = takeAll(queues, steps, add);
  const doubts = stuck === null ? {} : doubtsAbout(stuck, queues, steps, initial);
  if (stuck !== null) add(steps.diverging(headOf(stuck).call), headOf(stuck).place);
  const placeOf = (event: number) => places[event] as Place;
  return {
    trace: { name, header, events: asLogged(events, variables) },
    placeOf,
    diverges: stuck !== null,
    isSettled: stuck === null && steps.areSettled,
    ...doubts,
  };
}

/** What may be wrong with the logger where no steps fit the next call of a server. */
function doubtsAbout(
  queue: Queue,
  queues: readonly Queue[],
  steps: CallSteps,
  initial: TraceHeader["initial"],
): Pick<LoadedTrace, "mistake" | "hints"> {
  const head = headOf(queue);
  const mistake = steps.wasSent(head.call)
    ? (anotherRun(head, queues) ?? mistakeIn(steps, head, queue.calls[queue.next + 1] ?? null))
    : neverSent(head, queues);
  const hints = fitsUnstopped(steps, head.call)
    ? [`Or does the stopped ${head.call.server} still run? Then it should log nothing.`]
    : hintsOfBeginning(queue, initial?.[head.call.server] !== undefined);
  return { mistake, hints };
}

/** The calls of a server that are still to be taken. */
interface OpenQueue extends Queue {
  /** The messages that there were for the next call when it did not fit; -1 where it was not tried. */
  mailAtFailure: number;
}

/** A queue for each server. In one file the lines give the order, else that of the servers. */
function queuesOf(
  servers: readonly string[],
  written: readonly WrittenCall[],
): readonly OpenQueue[] {
  const calls = new Map(servers.map((server): [string, WrittenCall[]] => [server, []]));
  for (const each of written) calls.get(each.call.server)?.push(each);
  return [...calls.values()].map((calls) => ({ calls, next: 0, mailAtFailure: -1 }));
}

function headOf({ calls, next }: Queue): WrittenCall {
  return calls[next] as WrittenCall;
}

/**
 * Takes the calls of all servers, a receipt after its send: each server's as they were logged, and
 * of several that may come next the one that was written first.
 *
 * @returns null where all were taken, else the calls of the server whose next one no steps fit
 */
function takeAll(
  queues: readonly OpenQueue[],
  steps: CallSteps,
  take: (events: readonly TraceEvent[], place: Place) => void,
): Queue | null {
  const open = queues.filter(({ calls }) => calls.length > 0);
  const files = new Set(open.map((queue) => headOf(queue).place.file));
  while (open.length > 0) {
    if (files.size === 1) open.sort((a, b) => headOf(a).place.line - headOf(b).place.line);
    let isStuck = true;
    for (const [place, queue] of open.entries()) {
      const head = headOf(queue);
      const mail = steps.mailFor(head.call);
      if (queue.mailAtFailure === mail) continue;
      const events = steps.fitting(head.call);
      if (events === null && steps.mayFitLater(head.call)) {
        queue.mailAtFailure = mail;
        continue;
      }
      if (events === null) return queue;
      take(events, head.place);
      queue.next++;
      queue.mailAtFailure = -1;
      if (queue.next === queue.calls.length) open.splice(place, 1);
      isStuck = false;
      break;
    }
    if (!isStuck) continue;
    // A server that waits for a message is not to blame while another one could have sent it.
    const find = (isIt: (call: Call) => boolean) => open.find((queue) => isIt(headOf(queue).call));
    return (
      find(({ isRestart }) => isRestart) ??
      find((call) => !isStillToCome(call, open)) ??
      find((call) => steps.wasSent(call)) ??
      (open[0] as Queue)
    );
  }
  return null;
}

function variablesIn(calls: readonly WrittenCall[]): ReadonlySet<TraceVariable> {
  const names = new Set<TraceVariable>();
  for (const { call } of calls) {
    for (const name of Object.keys(call.state)) {
      if (name === "snapshotTerm") continue;
      names.add(name.startsWith("lastLog") ? "log" : (name as TraceVariable));
    }
  }
  return names;
}
