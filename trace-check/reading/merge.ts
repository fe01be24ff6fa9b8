import { FormFault } from "../../src/trace/error.ts";
import type { TraceEvent, TraceHeader } from "../../src/trace/format.ts";
import { withAllInitial } from "../../src/trace/initial.ts";
import type { Trace } from "../../src/trace/reader.ts";
import { sameServers } from "../../src/trace/same-servers.ts";
import { CausalOrder } from "./causal-order.ts";
import { type LoadedTrace, lineIn, type Malformed } from "./traces.ts";

/** What became of the files of one execution. */
export type Merged =
  | { readonly kind: "merged"; readonly loaded: LoadedTrace; readonly notes: readonly string[] }
  | Malformed;

/** One event of the merged trace: which file, and the event's place in it. */
interface Step {
  readonly trace: Trace;
  readonly place: number;
}

/** Whether the file is one of several that together are an execution. */
export function isOfExecution(header: TraceHeader): boolean {
  return header.server !== undefined && header.execution !== undefined;
}

/**
 * Joins the files of one execution, each written by one server, into one order of all
 * events: within a server by `seq`, and a receipt after its send. Of several events that may
 * come next, the one of the server named first in the header comes first, so that the order
 * is always the same. A receipt that no order satisfies comes where nothing else is left.
 *
 * A server's file may be missing as long as nobody received a message of that server.
 */
export function merge(execution: string, files: readonly Trace[]): Merged {
  const first = files[0];
  if (first === undefined) throw new RangeError(`execution ${execution} has no files`);
  const { servers } = first.header;
  const fault = disagreement(execution, files) ?? missingSender(execution, files);
  if (fault !== undefined) return fault;
  if (files.every((file) => file.events.length === 0)) {
    return faultIn(first.file, "", `execution ${execution} has no events. Record some`);
  }
  const ordered = servers.flatMap((server) =>
    files.filter((file) => file.header.server === server),
  );
  const notes = notesOnMissing(execution, files);
  try {
    return { kind: "merged", loaded: loadedOf(execution, ordered), notes };
  } catch (error) {
    if (!(error instanceof FormFault)) throw error;
    return faultIn(first.file, error.field, `${error.problem}. ${error.remedy}`);
  }
}

/** What an execution is called where a trace has a name. */
export function nameOfExecution(execution: string): string {
  return `execution ${execution}`;
}

/** A note for each server of which an execution that can be merged has no file. */
export function notesOnMissing(
  execution: string,
  files: readonly Pick<Trace, "header">[],
): readonly string[] {
  return missingServers(files).map(
    (server) =>
      `execution ${execution}: there is no file of ${server}, and no other server received a message from it`,
  );
}

function missingServers(files: readonly Pick<Trace, "header">[]): readonly string[] {
  const servers = files[0]?.header.servers ?? [];
  return servers.filter((server) => !files.some(({ header }) => header.server === server));
}

function loadedOf(execution: string, files: readonly Trace[]): LoadedTrace {
  const headers = files.map(({ header }) => header);
  const steps = orderByCause(files);
  return {
    trace: {
      name: nameOfExecution(execution),
      header: withAllInitial(headers[0] as TraceHeader, headers),
      events: steps.flatMap(({ trace, place }) => trace.events[place] ?? []),
      loggedBy: new Map(headers.map(({ server = "", variables }) => [server, variables])),
    },
    placeOf: (event) => {
      const step = steps[event];
      if (step === undefined) throw new RangeError("there is no such event");
      return { file: step.trace.file, line: lineIn(step.trace, step.place) };
    },
  };
}

/** Two files of the same server, or files that do not agree on the cluster. */
function disagreement(execution: string, files: readonly Trace[]): Malformed | undefined {
  const { servers = [], voters } = files[0]?.header ?? {};
  const fileOf = new Map<string, string>();
  for (const { file, header } of files) {
    const server = header.server ?? "";
    const other = fileOf.get(server);
    if (other !== undefined) {
      return faultIn(
        file,
        "server",
        `${other} is of server ${server} in execution ${execution} too. Remove one of them`,
      );
    }
    fileOf.set(server, file);
    if (!sameServers(header.servers, servers)) {
      return faultIn(
        file,
        "servers",
        `the cluster of execution ${execution} is ${servers.join(", ")} in ${files[0]?.file}. ` +
          "Give every file of an execution the same servers",
      );
    }
    if (!sameServers(header.voters ?? [], voters ?? [])) {
      return faultIn(
        file,
        "voters",
        `in ${files[0]?.file} they are ${voters?.join(", ") ?? "not named"}. ` +
          "Give every file of an execution the same voters",
      );
    }
  }
  return undefined;
}

/** @param line by default that of the header */
function faultIn(file: string, field: string, text: string, line = 1): Malformed {
  const message = `${file}:${line}: ${field === "" ? "" : `${field}: `}${text}.`;
  return { kind: "malformed", malformed: { file, line, field, message } };
}

/** A receipt from a server whose file is missing. */
function missingSender(execution: string, files: readonly Trace[]): Malformed | undefined {
  const missing = missingServers(files);
  if (missing.length === 0) return undefined;
  for (const trace of files) {
    for (const [place, event] of trace.events.entries()) {
      const sender = event.received === undefined ? undefined : senderOf(event.received);
      if (sender === undefined || !missing.includes(sender)) continue;
      const text =
        `${event.received} was sent by ${sender}, and there is no file ` +
        `of ${sender} in execution ${execution} that can be read. Add that file, or correct it`;
      return faultIn(trace.file, "received", text, lineIn(trace, place));
    }
  }
  return undefined;
}

/** The server of an id `server:seq:k`; its name may hold colons itself. */
export function senderOf(id: string): string {
  return id.split(":").slice(0, -2).join(":");
}

/** The order of steps. An id, `server:seq:k`, names the event that sends the message. */
export class StepOrder extends CausalOrder<TraceEvent> {
  readonly #taken: Map<string, number>;

  constructor(servers: readonly string[]) {
    const taken = new Map<string, number>();
    super({
      rankOf: ({ server }) => servers.indexOf(server),
      waitOf: ({ received }) => {
        if (received === undefined) return null;
        const beforeK = received.lastIndexOf(":");
        const beforeSeq = received.lastIndexOf(":", beforeK - 1);
        const server = received.slice(0, Math.max(0, beforeSeq));
        const isLater = Number(received.slice(beforeSeq + 1, beforeK)) > (taken.get(server) ?? 0);
        return isLater ? { server, patience: 0 } : null;
      },
    });
    this.#taken = taken;
  }

  override take(mayContinue: (server: string | null) => boolean): TraceEvent | undefined {
    const event = super.take(mayContinue);
    if (event !== undefined) this.#taken.set(event.server, event.seq);
    return event;
  }
}

function orderByCause(files: readonly Trace[]): readonly Step[] {
  const order = new StepOrder(files[0]?.header.servers ?? []);
  const heads = new Map(files.map((trace) => [trace.header.server, { trace, place: 0 }]));
  for (const { events } of files) for (const event of events) order.add(event);
  const steps: Step[] = [];
  for (;;) {
    const head = heads.get(order.take(() => false)?.server ?? "");
    if (head === undefined) return steps;
    steps.push({ trace: head.trace, place: head.place++ });
  }
}
