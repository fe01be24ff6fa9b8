/**
 * Collects the evidence for reads. A status is a record of a server's term, role and commit index.
 * A server records one when it first hears of a read, because its term and commit index are lowest
 * then. It records another when its leadership or its voters change.
 */
import { field, fieldName, record, recordShape, setOf } from "../../../src/tla/engine/runtime.ts";
import type { SetValue, Value } from "../../../src/tla/engine/values.ts";
import type { Call } from "../../read/handlers/call.ts";
import type { Server } from "../safe-raft/cluster.ts";
import { indexOf, type ServerView } from "../safe-raft/state.ts";
import type { CausalMoment, Heard } from "./deliveries.ts";
import type { ClientSpec, Clock } from "./spec.ts";

/** A status of SafeClients, and the call that took it. */
export interface Status {
  readonly value: Value;
  readonly server: number;
  readonly time: number;
  readonly term: number;
  readonly leads: boolean;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly earlierTermsEnd: number;
  readonly file: string;
  readonly line: number;
}

/** A linked list of the statuses that one server records after some moment, one for each change. */
interface Changes {
  next: { readonly status: Status; readonly later: Changes } | null;
}

/** The statuses of one server from some moment on. */
interface Statuses {
  readonly first: Status;
  readonly later: Changes;
}

/** A read of SafeClients. It stands for all reads that one call took. */
export interface Read {
  readonly value: Value;
  /** The status with which it began. */
  readonly start: Status;
  /** The statuses of each server that has heard of the read. */
  readonly heard: Statuses[];
  /** The same from the moment at which it has certainly heard of it: see `Deliveries`. */
  readonly heardSurely: Statuses[];
  /** The number of the call that took it. */
  readonly call: number;
  /** Null if the lines were in the order of time. */
  readonly moment: CausalMoment | null;
  /** How many remembered requests it stands for. */
  requests: number;
}

const STAMP = recordShape(["clock"]);

export class Evidence {
  readonly #spec: ClientSpec;
  /** By the server that took them, and then by their time. */
  readonly #reads: Map<number, Read>[] = [];
  /** By server, the end of its list of changes. Only reads keep the earlier part in memory. */
  readonly #changes: Changes[] = [];

  constructor(spec: ClientSpec) {
    this.#spec = spec;
  }

  /** Merges a received clock into the server's clock. */
  hear(server: Server, call: Call, { clock, sureBefore, sure }: Heard): void {
    const own = this.#spec.clockOf(server.id);
    if (clock.some((time, serverIndex) => time > (own[serverIndex] ?? 0))) {
      const value = this.#spec.clockValue(clock);
      const stamp = record(STAMP, [value]);
      const members = { stamps: setOf([stamp]) };
      this.#spec.requireStep({
        action: "Hear",
        server: server.id,
        operands: [stamp],
        args: [value],
        members,
      });
    }

    // One status serves all reads that the server hears of by this message.
    let statuses: Statuses | undefined;
    const takeStatus = () => {
      statuses ??= {
        first: this.#take("TakeStatus", server, call).status,
        later: this.#changesOf(server),
      };
      return statuses;
    };
    for (const read of this.#listReads(server, own, clock)) read.heard.push(takeStatus());
    if (sure === sureBefore) return;
    for (const read of this.#listReads(server, sureBefore, sure))
      read.heardSurely.push(takeStatus());
  }

  /** The reads of other servers that the second clock has reached, and the first has not. */
  #listReads(server: Server, before: Clock, after: Clock): readonly Read[] {
    const reads: Read[] = [];
    for (const [serverIndex, latest] of after.entries()) {
      const byTime = serverIndex + 1 === server.id ? undefined : this.#reads[serverIndex + 1];
      for (let time = (before[serverIndex] ?? 0) + 1; byTime && time <= latest; time++) {
        const read = byTime.get(time);
        if (read !== undefined) reads.push(read);
      }
    }
    return reads;
  }

  /** Begins a read of the spec at this server. @param number the number of the call */
  begin(server: Server, call: Call, number: number, moment: CausalMoment | null): Read {
    const { status, after } = this.#take("BeginRead", server, call);
    const heard = [{ first: status, later: this.#changesOf(server) }];
    const read = {
      value: onlyMember(after.reads),
      start: status,
      heard,
      heardSurely: [...heard],
      call: number,
      moment,
      requests: 0,
    };
    this.#reads[server.id] ??= new Map();
    this.#reads[server.id]?.set(status.time, read);
    return read;
  }

  /** Is called when a request of this read is dropped from memory. */
  release(read: Read): void {
    if (--read.requests === 0) this.#reads[read.start.server]?.delete(read.start.time);
  }

  /** Records a status if the call has made the server's earlier statuses out of date. */
  noteChange(server: Server, call: Call, before: ServerView): void {
    // After a restart in an earlier term, the server can confirm a leader that it could not before.
    const hasChanged =
      server.term < before.term || (server.role === "Leader" && hasNewQuorum(server, before));
    // A server has a list of changes only once it has heard of a read.
    if (!hasChanged || this.#changes[server.id] === undefined) return;
    const later = { next: null };
    this.#changesOf(server).next = { status: this.#take("TakeStatus", server, call).status, later };
    this.#changes[server.id] = later;
  }

  #changesOf(server: Server): Changes {
    this.#changes[server.id] ??= { next: null };
    return this.#changes[server.id] as Changes;
  }

  /**
   * Takes a step that records the server's present status. Returns the status, and the state after
   * the step.
   */
  #take(action: "TakeStatus" | "BeginRead", server: Server, { file, line }: Call) {
    const leads = server.role === "Leader";
    const earlierTermsEnd = leads ? endOfEarlierTerms(server) : 0;
    const after = this.#spec.requireStep({
      action,
      server: server.id,
      operands: [earlierTermsEnd],
    });
    const status: Status = {
      value: onlyMember(after.statuses),
      server: server.id,
      time: this.#spec.clockOf(server.id)[server.id - 1] as number,
      term: server.term,
      leads,
      lastIndex: server.lastIndex,
      commitIndex: server.commitIndex,
      earlierTermsEnd,
      file,
      line,
    };
    return { status, after };
  }
}

/** All statuses that were taken after a read began, and may be evidence for it. */
export function statusesOf({ heard }: Pick<Read, "heard">): readonly Status[] {
  const statuses: Status[] = [];
  for (const { first, later } of heard) {
    statuses.push(first);
    for (let { next } = later; next !== null; next = next.later.next) statuses.push(next.status);
  }
  return statuses;
}

/** Those that certainly follow the read, and that a server with this sure clock has heard of. */
export function listSureStatuses({ heardSurely }: Read, sure: Clock): readonly Status[] {
  const all = statusesOf({ heard: heardSurely });
  return all.filter(({ server, time }) => time <= (sure[server - 1] ?? 0));
}

/** The configuration that defines the leader's quorum. */
export function configurationIn({ value }: Status, which: "latest" | "previous" = "latest"): Value {
  return field(value, fieldName(which));
}

function onlyMember(set: Value | undefined): Value {
  return (set as SetValue).list()[0] as Value;
}

/** Whether a leader is new, or has appended or committed a change of the voters. */
function hasNewQuorum(server: Server, before: ServerView): boolean {
  if (before.role !== "Leader" || before.term !== server.term) return true;
  const change = indexOf(server.configuration());
  return change > before.lastIndex || (change > before.commitIndex && change <= server.commitIndex);
}

/** The last entry of an earlier term that a leader has not committed, or 0. */
function endOfEarlierTerms(server: Server): number {
  let index = server.commitIndex;
  // The entries of a leader's own term are the last ones, so a binary search finds the first.
  for (let last = server.lastIndex; index < last;) {
    const middle = Math.ceil((index + last) / 2);
    if (server.termAt(middle) === server.term) last = middle - 1;
    else index = middle;
  }
  return index === server.commitIndex ? 0 : index;
}
