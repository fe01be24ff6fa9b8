/**
 * A first pass over a trace of etcd's raft, for what later lines say about earlier ones. The tracer
 * logs a step before it is stored, and its messages leave only with the next Ready. So a crash takes
 * back the last steps of a server. If one of their messages did leave, its receipt fails the check.
 */
import type { EtcdEvent, EtcdMessage } from "./event.ts";

/** The lines of a server between two numbers, without these two. */
export interface Lost {
  readonly after: number;
  readonly before: number;
}

/** The steps up to a Ready. */
interface Batch {
  readonly end: EtcdEvent;
  readonly sent: ReadonlySet<string>;
  wasReceived: boolean;
}

/** What the first pass knows of a server. */
export interface Surveyed {
  /** The last line of its first start. It has the state that the server begins with. */
  start: EtcdEvent;
  readonly lost: Lost[];
  last: EtcdEvent;
  /** The line before an InitState whose stored state has not been shown yet. */
  crash: EtcdEvent | null;
  batches: Batch[];
  sent: Set<string>;
}

export class Survey {
  readonly servers = new Map<string, Surveyed>();
  /** Also those that are only named. */
  readonly names = new Set<string>();
  /** The terms of the last entries of initial logs, by index. Messages show them. */
  readonly startTerms = new Map<number, number>();
  readonly #voters = new Map<string, readonly string[]>();

  /** The voters with which the first server begins that has any. */
  get voters(): readonly string[] {
    return [...this.#voters.values()][0] ?? [...this.servers.keys()];
  }

  take(event: EtcdEvent): void {
    const { name, server, message } = event;
    this.names.add(server);
    for (const each of [...event.voters, ...event.changes.map((change) => change.server)])
      this.names.add(each);
    const s = this.servers.get(server);
    if (s === undefined || (name === "InitState" && s.start === s.last)) {
      this.servers.set(server, {
        start: event,
        last: event,
        lost: [],
        crash: null,
        batches: [],
        sent: new Set(),
      });
      return;
    }
    if (s.start === s.last && (name === "ApplyConfChange" || name === "BecomeFollower")) {
      s.start = event;
      if (event.voters.length > 0) this.#voters.set(server, event.voters);
      endBatch(s, event);
    } else if (name === "InitState") s.crash ??= s.last;
    else if (s.crash !== null && name !== "ApplyConfChange") {
      s.lost.push({ after: lastStored(s, s.crash, event).line, before: event.line });
      Object.assign(s, { crash: null, batches: [] });
      endBatch(s, event);
    } else if (name === "Ready") endBatch(s, event);
    if (message !== null && message.from !== message.to) this.#takeMessage(s, name, message);
    s.last = event;
  }

  #takeMessage(s: Surveyed, name: string, message: EtcdMessage): void {
    const { type, from, to, term, index, logTerm, reject } = message;
    const key = `${type} ${to} ${term} ${index} ${reject}`;
    const batch = this.servers.get(from)?.batches.at(-1);
    if (name.startsWith("Send")) s.sent.add(key);
    else if (batch?.sent.has(key)) batch.wasReceived = true;
    const namesStart = (type === "MsgVote" || type === "MsgApp") && index === s.start.lastIndex;
    if (namesStart && !this.startTerms.has(index)) this.startTerms.set(index, logTerm);
  }
}

function endBatch(s: Surveyed, end: EtcdEvent): void {
  s.batches = [...s.batches.slice(-1), { end, sent: s.sent, wasReceived: false }];
  s.sent = new Set();
}

/** The last line before a crash whose state was stored. */
function lastStored({ batches }: Surveyed, last: EtcdEvent, stored: EtcdEvent): EtcdEvent {
  const isStored = ({ term, vote, lastIndex }: EtcdEvent) =>
    term === stored.term && vote === stored.vote && lastIndex === stored.lastIndex;
  const [ready, earlier] = [batches.at(-1), batches.at(-2)];
  if (ready === undefined) return last;
  if (isStored(ready.end)) return ready.end;
  if (isStored(last)) return last;
  // The crash may have come between a Ready and its write. A leader may send before that write.
  const mayBeLost = !ready.wasReceived && ready.end.role !== "Leader";
  return earlier !== undefined && mayBeLost && isStored(earlier.end) ? earlier.end : ready.end;
}
