/** Merges the files of one execution, one for each server, into one step trace. */
import type { TraceEvent, TraceHeader } from "../../../src/trace/format.ts";
import { withAllInitial } from "../../../src/trace/initial.ts";
import { sameServers } from "../../../src/trace/same-servers.ts";
import { CausalOrder } from "./causal-order.ts";
import { atLine, type FileLocation, HEADER_LINE, invalid } from "./traces.ts";

/** A line of steps. */
export interface StepLine extends FileLocation, Pick<TraceEvent, "server"> {
  /** One event, or one for each request of a broadcast. */
  readonly events: readonly TraceEvent[];
}

/** What the order of an execution depends on. */
interface OrderedLine extends FileLocation, Pick<TraceEvent, "server"> {
  readonly events: readonly { readonly seq: number; readonly received?: string | undefined }[];
}

/** A header, and where it is written. */
type WithHeader<Header> = FileLocation & { readonly header: Header };

/** Whether the file is one of several that together are an execution. */
export function isOfExecution(header: TraceHeader): boolean {
  return header.server !== undefined && header.execution !== undefined;
}

/** The server in an id `server:seq:k`. The server's name may contain colons. */
export function senderOf(id: string): string {
  return id.slice(0, Math.max(0, id.lastIndexOf(":", id.lastIndexOf(":") - 1)));
}

/** The files of an execution must agree on these fields. @throws TraceFormatError */
export function requireSame<Header>(
  files: readonly WithHeader<Header>[],
  fields: readonly (keyof Header & string)[],
): void {
  const first = files[0] as WithHeader<Header>;
  for (const each of files) {
    for (const field of fields) {
      const [own, other] = [first.header[field], each.header[field]];
      // A list is taken to be one of servers. Any other value is compared by `===`, so no field may
      // be an object.
      if (Array.isArray(own) && Array.isArray(other) ? sameServers(own, other) : own === other)
        continue;
      const problem = `${first.file} is of the same execution, and has ${JSON.stringify(own) ?? "none"}`;
      invalid(each, field, problem, `Give every file of an execution the same ${field}`);
    }
  }
}

/**
 * Joins the headers of an execution, and orders its lines: a receipt comes after its send. If
 * several lines are ready, the header's first server goes first. So the order is always the same. A
 * server's file may be missing if nobody received a message from it.
 *
 * @throws TraceFormatError
 */
export function executionOf<Line extends OrderedLine = StepLine>(
  files: readonly WithHeader<TraceHeader>[],
) {
  const first = files[0] as WithHeader<TraceHeader>;
  const { servers, execution } = first.header;
  const name = `execution ${execution}`;
  const fileOf = (server = "") => files.find(({ header }) => header.server === server);
  for (const each of files) {
    const other = fileOf(each.header.server);
    const problem = `${other?.file} is of server ${each.header.server} in ${name} too`;
    if (other !== each) invalid(each, "server", problem, "Remove one of them");
  }
  requireSame(files, ["servers", "voters"]);
  const headers = servers.flatMap((server) => fileOf(server)?.header ?? []);
  const header = atLine(first.file, HEADER_LINE, () =>
    withAllInitial(headers[0] as TraceHeader, headers),
  );
  const loggedBy = new Map(headers.map(({ server = "", variables }) => [server, variables]));
  const missing = servers.filter((server) => !loggedBy.has(server));
  const order = orderOfSteps<Line>(name, servers, missing);
  const notes = missing.map((server) => ({
    kind: "missingFile",
    place: name,
    text: `there is no file of ${server}, and no other server received a message from it`,
  }));
  return { trace: { name, header, loggedBy }, order, notes };
}

/**
 * A receipt waits until its sender has reached the event that the message's id names.
 *
 * @param missing the servers without a file. A message from one of them is an error.
 */
function orderOfSteps<Line extends OrderedLine>(
  name: string,
  servers: readonly string[],
  missing: readonly string[],
) {
  const reached = new Map<string, number>();
  return new CausalOrder<Line>({
    rankOf: ({ server }) => servers.indexOf(server),
    taken: ({ server, events }) => reached.set(server, events.at(-1)?.seq ?? 0),
    waitOf(line) {
      const received = line.events[0]?.received;
      if (received === undefined) return null;
      const server = senderOf(received);
      if (missing.includes(server)) {
        const problem = `${received} was sent by ${server}, and there is no file of ${server} in ${name} that can be read`;
        invalid(line, "received", problem, "Add that file, or correct it");
      }
      // An id of another form names no sender.
      if (server === "") return null;
      const seq = Number.parseInt(received.slice(server.length + 1), 10);
      return seq > (reached.get(server) ?? 0) ? { server, waitPriority: 0 } : null;
    },
  });
}

/** @throws TraceFormatError */
export function invalidEmptyExecution(file: string, execution: string): never {
  invalid({ file, line: HEADER_LINE }, "", `${execution} has no events`, "Record some");
}
