/**
 * A read in separate files lacks its evidence. If messages have no ids, another order of the lines
 * may give it some. The read fails only if no order can.
 */
import type { Call } from "../../read/handlers/call.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import type { Server } from "../safe-raft/cluster.ts";
import { DeferredFailures } from "./deferred-failures.ts";
import { type CausalMoment, type Deliveries, precedes } from "./deliveries.ts";
import { type Read, statusesOf } from "./evidence.ts";
import { hasQuorum, lastOfSameState } from "./reads.ts";
import type { Request } from "./requests.ts";
import type { ClientSpec } from "./spec.ts";

export class Reordering {
  /** A clue is the moment at which a replier hears from a further server. */
  readonly deferred: DeferredFailures<CausalMoment>;
  readonly #spec: ClientSpec;
  readonly #undecided: Undecided;
  /** By the key of deferred failures: whether a receipt from these senders may be a relay. */
  readonly #relays = new Map<string, (server: Server, senders: readonly number[]) => boolean>();

  constructor(spec: ClientSpec, undecided: Undecided, confirmedFailures: ReadonlySet<string>) {
    this.#spec = spec;
    this.#undecided = undecided;
    this.deferred = new DeferredFailures(confirmedFailures, undecided);
  }

  /**
   * Whether another order of the files may give a read the evidence that it lacks. If so, the read
   * counts as undecided, or as a deferred failure that a later line must clear.
   */
  excuses(
    deliveries: Deliveries,
    server: Server,
    call: Call,
    request: Request,
    index: number,
  ): boolean {
    const { reads, id } = request;
    const read = reads[0] as Read;
    if (index > server.commitIndex) return false;
    const mayKnowMore = ({ moment }: Read) =>
      moment === null || deliveries.mayKnowMore(server, moment);
    if (!reads.some(mayKnowMore)) return false;
    // Only a read that this one server has taken is examined further. Any other stays undecided.
    if (reads.length === 1 && read.start.server === server.id && read.moment !== null) {
      const began = read.moment;
      // The read lacks a command that its own server had committed. No evidence can excuse that.
      if (lastOfSameState(server, index) < read.start.commitIndex) return false;
      const repliers = deliveries.sendersSince(server.id, began);
      if (repliers.length === 0) return false;
      const group = [server.id, ...repliers];
      const isOutside = (other: number) => !group.includes(other);
      const hasRelay = repliers.some((it) => deliveries.sendersSince(it, began).some(isOutside));
      if (!hasRelay && this.#needsMoreServers(server, read, group)) {
        const answered = deliveries.momentOf(server, call);
        const key = this.#awaitRelay(server.term, group, repliers);
        return this.deferred.add(call, id, key, (receipt) => !precedes(answered, receipt));
      }
    }
    this.#undecided.add(id);
    return true;
  }

  /**
   * A replier may have heard from a server outside the group, and passed that on in its reply. This
   * waits for a line that shows such a receipt, and returns the key of the failures that it clears.
   */
  #awaitRelay(term: number, group: readonly number[], repliers: readonly number[]): string {
    const key = `${term} ${group}`;
    this.#relays.set(
      key,
      (receiver, senders) =>
        repliers.includes(receiver.id) &&
        receiver.term <= term &&
        senders.some((id) => !group.includes(id)),
    );
    return key;
  }

  /**
   * Clears the deferred failures for which this receipt may be evidence. Call it for each line that
   * receives a message.
   */
  receive(deliveries: Deliveries, server: Server, call: Call): void {
    if (this.deferred.isEmpty) return;
    const moment = deliveries.momentOf(server, call);
    const senders = deliveries.sendersSince(server.id, { ...moment, line: call.line - 1 });
    for (const [key, isRelay] of this.#relays)
      if (isRelay(server, senders)) this.deferred.clear(key, moment);
  }

  /** Whether a leader's own read has no evidence, even if all these servers have confirmed it. */
  #needsMoreServers(server: Server, read: Read, servers: readonly number[]): boolean {
    const { start } = read;
    // In these cases other evidence may do: another leader's status, or AnswerReadByEntry.
    if (!start.leads || server.term !== start.term || server.commitIndex > start.lastIndex)
      return false;
    const own = statusesOf(read).filter((status) => status.server === server.id && status.leads);
    return !own.some((status) => hasQuorum(this.#spec, server, status, servers));
  }
}
