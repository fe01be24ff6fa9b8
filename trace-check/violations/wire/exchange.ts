/** What is kept of the messages between two servers, to compare their two ends. */

import type { LoggedMessage } from "../../read/handlers/call.ts";
import { type At, NO_INDEX, type OtherEvent, type WireEvent } from "../../read/wire/format.ts";
import type { WireRequest } from "./requests.ts";

/** An index that a message names, and where. */
export interface Claim {
  readonly index: number;
  readonly at: At;
  /** For an acknowledgement: the request that it answers, if that is known. */
  readonly request?: At | undefined;
}

/** What one server has logged of its exchange with one peer, in the messages of one term. */
export class Exchange {
  /** Its last vote for the peer, and its last acknowledgement. */
  sentVote: At | undefined;
  sentAcknowledgement: At | undefined;
  /**
   * The highest index that it may have acknowledged, and the same for replies that no id limits.
   */
  reach = NO_INDEX;
  bareReach = NO_INDEX;
  /** The last index of each request that it has accepted by id. */
  readonly accepted = new Set<number>();
  /** The first vote and the first acknowledgement that it has received. */
  vote: At | undefined;
  acknowledgement: At | undefined;
  /** Each received matchIndex that is higher than all before it. */
  readonly matched: Claim[] = [];
  /** By the last index of the request: the first received acknowledgement with only an id. */
  readonly confirmed = new Map<number, Claim & { readonly sentUpTo: number }>();
  /** Of the AppendEntries that it has received: the rising last indexes, and the rising commits. */
  readonly ends: Claim[] = [];
  readonly commits: Claim[] = [];
  /** Each received RequestVote that claims more than all before it. */
  readonly voteRequests: WireRequest[] = [];
}

/** What the order of the lines of different servers shows. */
export class LineOrder {
  /** False if buffers or clocks have put a first message of a term before its send. */
  isInTimeOrder = true;
  /** By term and receiver: the first line of each type and sender. */
  readonly #firsts = new Map<number, Map<string, First[]>>();
  #previous: WireEvent | undefined;

  /** Call it for each event. */
  saw(facts: { server(name: string): { answeredAt?: At | undefined } }, event: WireEvent): void {
    const previous = this.#previous;
    this.#previous = event;
    if (event.kind !== "sent" && event.kind !== "received") return;
    const { type, from, to, term, voteGranted } = event.message;
    const isSent = event.kind === "sent";
    if (type === "RequestVoteRequest" || type === "AppendEntriesRequest" || voteGranted) {
      const firsts = this.#firsts
        .getOrInsertComputed(term, () => new Map())
        .getOrInsertComputed(to, (): First[] => []);
      const first = firsts.find((it: First) => it.type === type && it.from === from);
      if (first === undefined) firsts.push({ type, from, isSent });
      else if (isSent && !first.isSent) this.isInTimeOrder = false;
    }
    if (!isSent && previous?.kind === "sent" && isSameReply(previous.message, event.message))
      facts.server(from).answeredAt = event.at;
  }
}

type First = Pick<LoggedMessage, "type" | "from"> & { readonly isSent: boolean };

/** `FollowsItsSend` of spec/checker/Wire.tla. */
function isSameReply(sent: LoggedMessage, received: LoggedMessage): boolean {
  if (!sent.type.endsWith("Response") || !received.type.endsWith("Response")) return false;
  if (sent.from !== received.from || sent.to !== received.to) return false;
  if (sent.term !== received.term || sent.id !== received.id) return false;
  const isSame = (field: keyof LoggedMessage) => sent[field] === received[field];
  return (
    sent.id !== undefined || (isSame("success") && isSame("voteGranted") && isSame("matchIndex"))
  );
}

/** What one server has logged of messages of unknown types. */
export class UnknownMessages {
  /** By type: the highest commit that the server may have known at its last send. */
  readonly sent = new Map<string, number>();
  /** By sender and type: the first receipt and the last. */
  readonly received = new Map<string, { readonly first: OtherEvent; last: OtherEvent }>();
}
