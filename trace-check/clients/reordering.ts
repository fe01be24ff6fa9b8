/**
 * A read in separate files lacks its evidence. If messages have no ids, another order of the lines
 * may give it some. The read fails only if no order can.
 */
import type { Call } from "../handlers/call.ts";
import type { Undecided } from "../handlers/undecided.ts";
import type { Server } from "../safety/cluster.ts";
import { type Deliveries, type Moment, precedes } from "./deliveries.ts";
import { type Read, statusesOf } from "./evidence.ts";
import { hasQuorum, lastOfSameState } from "./reads.ts";
import type { Request } from "./requests.ts";
import type { ClientSpec } from "./spec.ts";
import { Suspects } from "./suspects.ts";

export class Reordering {
  /** A clue is the moment at which a replier hears from a further server. */
  readonly suspects: Suspects<Moment>;
  readonly #spec: ClientSpec;
  readonly #undecided: Undecided;
  /** By the key of their suspects: whether a server's receipt from these senders may be a relay. */
  readonly #relays = new Map<string, (s: Server, senders: readonly number[]) => boolean>();

  constructor(spec: ClientSpec, undecided: Undecided, convicted: ReadonlySet<string>) {
    this.#spec = spec;
    this.#undecided = undecided;
    this.suspects = new Suspects(convicted, undecided, "order");
  }

  /** Returns false if the read fails in every order. */
  excuses(deliveries: Deliveries, s: Server, call: Call, request: Request, index: number): boolean {
    const { reads, id } = request;
    const read = reads[0] as Read;
    const { start, moment: began } = read;
    if (index > s.commitIndex) return false;
    if (!reads.some(({ moment }) => moment === null || deliveries.mayKnowMore(s, moment)))
      return false;
    if (reads.length === 1 && start.server === s.id && began !== null) {
      if (lastOfSameState(s, index) < start.commitIndex) return false;
      const repliers = deliveries.sendersSince(s.id, began);
      if (repliers.length === 0) return false;
      const group = [s.id, ...repliers];
      const isOutside = (server: number) => !group.includes(server);
      const hasRelay = repliers.some((it) => deliveries.sendersSince(it, began).some(isOutside));
      if (!hasRelay && this.#needsMoreServers(s, read, group)) {
        const answered = deliveries.momentOf(s, call);
        const { term } = s;
        const key = `${term} ${group}`;
        // A replier may have passed on what others told it, before the reply that it really was.
        this.#relays.set(
          key,
          (other, senders) =>
            repliers.includes(other.id) && other.term <= term && senders.some(isOutside),
        );
        return this.suspects.add(call, id, key, (receipt) => !precedes(answered, receipt));
      }
    }
    this.#undecided.add(id, "order");
    return true;
  }

  /** Is called for each line that receives a message. */
  receive(deliveries: Deliveries, s: Server, call: Call): void {
    if (this.suspects.isEmpty) return;
    const moment = deliveries.momentOf(s, call);
    const senders = deliveries.sendersSince(s.id, { ...moment, line: call.line - 1 });
    for (const [key, isRelay] of this.#relays)
      if (isRelay(s, senders)) this.suspects.clear(key, moment);
  }

  /** Whether a leader's own read has no evidence, even if all these servers have confirmed it. */
  #needsMoreServers(s: Server, read: Read, servers: readonly number[]): boolean {
    const { start } = read;
    if (!start.leads || s.term !== start.term || s.commitIndex > start.lastIndex) return false;
    const own = statusesOf(read).filter(({ server, leads }) => server === s.id && leads);
    return !own.some((status) => hasQuorum(this.#spec, s, status, servers));
  }
}
