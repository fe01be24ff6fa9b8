import { MAX_INTEGER, type TraceHeader, type TraceVariable } from "./format.ts";
import type { KeyCount } from "./shape.ts";

/**
 * The context for checking an event: the header, and what each server has logged before. It holds
 * only a few numbers for each server, however long the trace is.
 */
export interface TraceForm extends KeyCount {
  readonly servers: ReadonlySet<string>;
  readonly variables: ReadonlySet<TraceVariable>;
  /** Whether the members may change. */
  readonly membersChange: boolean;
  /** The server of this file, if each server writes its own. */
  readonly onlyServer: string | null;
  readonly progress: ReadonlyMap<string, ServerProgress>;

  // The event being checked
  server: string;
  seq: number;
}

export interface ServerProgress {
  /** The `seq` of its last event; 0 before its first. */
  seq: number;
  /** The length of its log, as far as the trace logs it. */
  lastIndex: number;
}

/** The context at the beginning of a trace: no events yet, and the logs from the header. */
export function traceForm(header: TraceHeader): TraceForm {
  return {
    servers: new Set(header.servers),
    variables: new Set(header.variables),
    membersChange: header.voters !== undefined,
    onlyServer: header.server ?? null,
    progress: new Map(
      header.servers.map((server) => {
        const [from, entries] = header.initial?.[server]?.log ?? [1, []];
        return [server, { seq: 0, lastIndex: from - 1 + entries.length }];
      }),
    ),
    server: "",
    seq: 0,
    keys: 0,
  };
}

/**
 * Recovers from a malformed event, so that one error is not repeated on every later line of its
 * server. The event's `seq` counts, and the length of the server's log is unknown from now on.
 */
export function recoverAfter(value: unknown, form: TraceForm): void {
  if (typeof value !== "object" || value === null) return;
  const server: unknown = Reflect.get(value, "server");
  const seq: unknown = Reflect.get(value, "seq");
  const progress = typeof server === "string" ? form.progress.get(server) : undefined;
  if (progress === undefined) return;
  progress.seq =
    typeof seq === "number" && Number.isInteger(seq) && seq > 0 ? seq : progress.seq + 1;
  // No index is above this one, so no later change of the log is reported as leaving a gap.
  progress.lastIndex = MAX_INTEGER;
}
