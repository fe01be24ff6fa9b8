import type { TraceEvent, TraceHeader } from "../../src/trace/format.ts";
import { withAllInitial } from "../../src/trace/initial.ts";
import type { Trace } from "../../src/trace/reader.ts";
import { sameServers } from "../../src/trace/same-servers.ts";
import { CausalOrder } from "./causal-order.ts";
import {
  atLine,
  formatError,
  type LoadedTrace,
  lineIn,
  type Malformed,
  malformedBy,
  type SavedTrace,
} from "./traces.ts";

/** What became of the files of one execution. */
export type Merged =
  | { readonly kind: "merged"; readonly loaded: LoadedTrace; readonly notes: readonly string[] }
  | Malformed;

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
export function merge(execution: string, files: readonly SavedTrace[]): Merged {
  try {
    const first = files[0] as SavedTrace;
    requireOneCluster(execution, files);
    const parts = withReceipts(files);
    requireSenders(execution, parts);
    if (files.every((file) => file.events.length === 0))
      throw formatError(first.file, 1, "", `execution ${execution} has no events`, "Record some");
    const loaded = atLine(first.file, 1, () => loadedOf(execution, parts));
    const notices = files.flatMap((file) => file.notices ?? []);
    return { kind: "merged", loaded, notes: [...notices, ...notesOnMissing(execution, files)] };
  } catch (error) {
    return malformedBy(error, nameOfExecution(execution));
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

function loadedOf(execution: string, files: readonly SavedTrace[]): LoadedTrace {
  const { servers } = (files[0] as SavedTrace).header;
  const ordered = servers.flatMap((server) =>
    files.filter(({ header }) => header.server === server),
  );
  const headers = ordered.map(({ header }) => header);
  const order = new StepOrder(servers);
  for (const { events } of ordered) for (const event of events) order.add(event);
  const events: TraceEvent[] = [];
  for (let event = order.take(() => false); event; event = order.take(() => false))
    events.push(event);
  return {
    trace: {
      name: nameOfExecution(execution),
      header: withAllInitial(headers[0] as TraceHeader, headers),
      events,
      loggedBy: new Map(headers.map(({ server = "", variables }) => [server, variables])),
    },
    placeOf: (place) => {
      const event = events[place] as TraceEvent;
      const trace = ordered.find(({ header }) => header.server === event.server) as SavedTrace;
      return { file: trace.file, line: lineIn(trace, trace.events.indexOf(event)) };
    },
  };
}

/** Refuses two files of the same server, and files that do not agree on the cluster. */
function requireOneCluster(execution: string, files: readonly Trace[]): void {
  const {
    file: first,
    header: { servers, voters },
  } = files[0] as Trace;
  for (const [place, { file, header }] of files.entries()) {
    const refuse = (
      field: string,
      problem: string,
      remedy = `Give every file of an execution the same ${field}`,
    ) => {
      throw formatError(file, 1, field, problem, remedy);
    };
    const other = files.slice(0, place).find((each) => each.header.server === header.server);
    if (other !== undefined) {
      const problem = `${other.file} is of server ${header.server} in execution ${execution} too`;
      refuse("server", problem, "Remove one of them");
    }
    if (!sameServers(header.servers, servers))
      refuse(
        "servers",
        `the cluster of execution ${execution} is ${servers.join(", ")} in ${first}`,
      );
    if (!sameServers(header.voters ?? [], voters ?? []))
      refuse("voters", `in ${first} they are ${voters?.join(", ") ?? "not named"}`);
  }
}

/** Refuses a receipt from a server whose file is missing. */
function requireSenders(execution: string, files: readonly SavedTrace[]): void {
  const missing = missingServers(files);
  for (const trace of missing.length === 0 ? [] : files) {
    for (const [place, { received = "" }] of trace.events.entries()) {
      const sender = senderOf(received);
      if (!missing.includes(sender)) continue;
      const problem = `${received} was sent by ${sender}, and there is no file of ${sender} in execution ${execution} that can be read`;
      throw formatError(
        trace.file,
        lineIn(trace, place),
        "received",
        problem,
        "Add that file, or correct it",
      );
    }
  }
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
