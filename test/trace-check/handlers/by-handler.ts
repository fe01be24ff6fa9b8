import { configurationIn } from "../../../src/core/configuration.ts";
import type { TraceEntry, TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import type { TraceToCheck } from "../../../trace-check/read/files/traces.ts";

/** The actions that begin a call. Every other action follows automatically. */
const BEGINNINGS = /^(Handle|Timeout$|Restart$|ClientRequest$)/;

interface CallInMaking {
  readonly server: string;
  restarted?: true;
  received?: unknown;
  readonly sent: unknown[];
  state: Record<string, unknown>;
}

/** A server's variables as an implementation has them, taken from the events of a trace. */
class ServerVariables {
  readonly state: Record<string, unknown> = {
    currentTerm: 0,
    votedFor: null,
    role: "Follower",
    log: [],
    commitIndex: 0,
    lastApplied: 0,
    snapshotIndex: 0,
  };
  votes: readonly string[] = [];
  next: Record<string, number> = {};
  match: Record<string, number> = {};

  take({ action, changed = {} }: TraceEvent, peers: readonly string[]): void {
    const { log, votesGranted, nextIndex, matchIndex, round, confirmedRound, ...plain } = changed;
    void round;
    void confirmedRound;
    const before = this.state.log as (TraceEntry | undefined)[];
    if (action === "Restart") {
      const snapshotIndex = changed.snapshotIndex ?? 0;
      Object.assign(this.state, {
        role: "Follower",
        commitIndex: snapshotIndex,
        lastApplied: snapshotIndex,
      });
    }
    if (action === "BecomeLeader") {
      this.next = Object.fromEntries(peers.map((peer) => [peer, 1]));
      this.match = Object.fromEntries(peers.map((peer) => [peer, 0]));
    }
    Object.assign(this.state, plain);
    if (log !== undefined) {
      // After an installed snapshot, the log begins at an index that it did not have before.
      const kept = Array.from({ length: log[0] - 1 }, (_, position) => before[position]);
      this.state.log = [...kept, ...log[1]];
    }
    if (votesGranted !== undefined) this.votes = votesGranted;
    Object.assign(this.next, nextIndex);
    Object.assign(this.match, matchIndex);
  }

  /** The whole state, as a logger that copies everything would write it. */
  logged(): Record<string, unknown> {
    const { log, role, snapshotIndex } = this.state;
    return {
      ...this.state,
      log: (log as readonly TraceEntry[]).slice(snapshotIndex as number),
      ...(role === "Candidate" ? { votesGranted: this.votes } : {}),
      ...(role === "Leader" ? { nextIndex: { ...this.next }, matchIndex: { ...this.match } } : {}),
    };
  }
}

function withoutId({ id: _id, ...message }: TraceMessage): unknown {
  return message;
}

/** In a step trace, a configuration is a command. */
function withConfiguration(_: string, value: unknown): unknown {
  const { command } = (value ?? {}) as Partial<TraceEntry>;
  const configuration = typeof command === "string" ? configurationIn(command) : null;
  return configuration ? { ...(value as TraceEntry), configuration } : value;
}

/** An execution by handler, and the line from 1 on which each event of the original is. */
export interface ByHandler {
  readonly text: string;
  readonly lineOf: readonly number[];
}

/**
 * The same execution, as a program would log it with one line at the end of each handler. Unless
 * `isInOrder`, a line may come after the receipt of its messages.
 */
export function byHandler(trace: TraceToCheck, isInOrder = false): ByHandler {
  const { servers } = trace.header;
  const variables = new Map(servers.map((server) => [server, new ServerVariables()]));
  const messages = new Map<string, TraceMessage>();
  const open = new Map<string, CallInMaking>();
  const calls: CallInMaking[] = [];
  const lines: unknown[] = [{ format: "lockstep-raft-handlers", version: 1, servers }];
  const close = (server: string) => {
    const call = open.get(server);
    if (call !== undefined) lines.push(call);
    open.delete(server);
  };
  for (const event of trace.events) {
    const { server, action, received, sent = [] } = event;
    if (isInOrder) for (const other of servers) if (other !== server) close(other);
    if (BEGINNINGS.test(action) || !open.has(server)) {
      close(server);
      open.set(server, { server, sent: [], state: {} });
    }
    const call = open.get(server) as CallInMaking;
    calls.push(call);
    if (action === "Restart") call.restarted = true;
    for (const message of sent) messages.set(message.id, message);
    if (received !== undefined) {
      const message = messages.get(received);
      call.received = message === undefined ? undefined : withoutId(message);
    }
    call.sent.push(...sent.map(withoutId));
    const theirs = variables.get(server) as ServerVariables;
    theirs.take(
      event,
      servers.filter((each) => each !== server),
    );
    call.state = theirs.logged();
  }
  for (const server of servers) close(server);
  const positions = new Map(lines.map((line, position) => [line, position + 1]));
  return {
    text: lines.map((line) => `${JSON.stringify(line, withConfiguration)}\n`).join(""),
    lineOf: calls.map((call) => positions.get(call) ?? 0),
  };
}
