import {
  changesSince,
  initialShadow,
  restartedState,
  type Shadow,
  type TracedServer,
} from "./changes.ts";
import type { TraceAction, TraceConfiguration, TraceEvent, TraceMessage } from "./format.ts";
import { EVENT_FIELDS } from "./protocol/index.ts";

export type { TracedLog, TracedServer } from "./changes.ts";

/**
 * A message that is about to be sent. The recorder sets its id. The contents of a snapshot are not
 * traced.
 */
export type TracedMessage = TraceMessage & {
  id: string;
  readonly data?: unknown;
  readonly configuration?: unknown;
};

/** One step of a server, as one action of the specification. */
export interface TracedStep {
  readonly action: TraceAction;
  readonly received: { readonly id: string } | null;
  readonly sent: readonly TracedMessage[];
  /** The first index of the log that changed; 0 if none did. */
  readonly logChangedFrom: number;
  /** The command of a ClientRequest or a ChangeConfiguration. */
  readonly command: string | null;
  /** What a ChangeConfiguration appends. */
  readonly configuration?: TraceConfiguration | null;
  /** The index of an AdvanceCommitIndex, an Apply, a CompactLog or a read; 0 in the others. */
  readonly index: number;
  /** The round of a read. */
  readonly round?: number;
}

/** The options of a recorder. */
export interface RecorderOptions {
  /** The full cluster, as in the header. */
  readonly servers: readonly string[];
  /** Gets each event, in the order of the steps. `eventLine` makes a line of it. */
  write(event: TraceEvent): void;
  /**
   * The last `seq` that each server logged before its process restarted. Its next event must be a
   * Restart. Other servers begin at 1.
   */
  readonly lastSeq?: Readonly<Record<string, number>>;
}

/** Turns the steps of servers into events of a trace. */
export interface Recorder {
  /** Records the latest step of `server`, and sets the ids of the messages that it sent. */
  observe(server: TracedServer, step: TracedStep): void;
  /** The `seq` of the server's last event; 0 before its first. */
  lastSeqOf(server: string): number;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/**
 * Turns the steps of servers into the events of a trace. One recorder serves one server or a whole
 * cluster, also across crashes: `seq` continues after a Restart.
 *
 * It finds changes by comparing the server with its last logged state. So it also logs writes that
 * the implementation does not report. Only the log is not compared entry by entry, which would cost
 * its length at every step. `step.logChangedFrom` says where it changed. If its length changes
 * without such a report, the whole log is logged.
 */
export function createRecorder(options: RecorderOptions): Recorder {
  const { servers, write } = options;
  const shadows = new Map<string, Shadow>();

  function shadowOf(server: string): Shadow {
    const known = shadows.get(server);
    if (known !== undefined) return known;
    if (!servers.includes(server)) {
      throw new RangeError(`server ${server} is not in the cluster ${servers.join(", ")}`);
    }
    const shadow = initialShadow(servers.length, options.lastSeq?.[server] ?? 0);
    shadows.set(server, shadow);
    return shadow;
  }

  return {
    observe(server, step) {
      const shadow = shadowOf(server.id);
      shadow.seq++;
      const event: Mutable<TraceEvent> = {
        server: server.id,
        seq: shadow.seq,
        action: step.action,
      };
      if (step.command !== null) event.command = step.command;
      if (step.configuration) event.configuration = step.configuration;
      const fields = EVENT_FIELDS[step.action];
      if (fields === undefined) throw describeUnknownAction(step.action);
      // 0 usually means no index. But a read may wait for index 0, and must log that.
      if (step.index !== 0 || fields.index !== undefined) event.index = step.index;
      if (fields.round !== undefined) event.round = step.round ?? 0;
      if (step.received !== null) event.received = step.received.id;
      if (step.sent.length > 0) {
        // This writes the ids into the messages themselves. The receiver's event reads
        // `received.id` from there.
        stampIds(server.id, shadow.seq, step.sent);
        // A trace leaves out the data and the configuration of a snapshot.
        event.sent = step.action === "SendInstallSnapshot" ? step.sent.map(withoutData) : step.sent;
      }
      const changed =
        step.action === "Restart"
          ? restartedState(server, shadow, servers)
          : changesSince(server, step.logChangedFrom, shadow, servers);
      if (changed !== null) event.changed = changed;
      write(event);
    },
    lastSeqOf: (server) => shadowOf(server).seq,
  };
}

function withoutData(sent: TracedMessage): TraceMessage {
  const { data: _data, configuration: _configuration, ...message } = sent;
  return message;
}

function stampIds(server: string, seq: number, sent: readonly TracedMessage[]): void {
  const prefix = `${server}:${seq}:`;
  for (let position = 0; position < sent.length; position++) {
    const message = sent[position];
    if (message !== undefined) message.id = prefix + (position + 1);
  }
}

function describeUnknownAction(action: string): TypeError {
  return new TypeError(
    `the spec has no action ${action}. Correct the name, or add Do${action} to CompleteNext in spec/RaftComplete.tla`,
  );
}
