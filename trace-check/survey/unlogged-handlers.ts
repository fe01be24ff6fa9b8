/** Whether a kind of message is logged at only one of its two ends. */

import { type DecodedCall, type DecodedWireLine, isOutsideRaft } from "../kernel/read/decode.ts";
import { toList } from "../kernel/read/json.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Doubted, Value } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Guessed, Question } from "../verdict/question.ts";
import { keyOf } from "./unlogged-restarts.ts";

/** A short run may end before fewer messages have arrived. */
const MIN_MESSAGES = 10;

/** By kind of message: the value that its receipts show. */
const IN_RECEIPTS: Readonly<Record<string, Value>> = {
  RequestVoteRequest: "request",
  RequestVoteResponse: "receivedVotes",
  AppendEntriesRequest: "request",
  AppendEntriesResponse: "acknowledgements",
};

type End = "sent" | "received";

/** The messages of one kind at one end. */
interface Tally {
  readonly first: FileLocation;
  readonly byPeer: Map<unknown, number>;
}

/** Replies often arrive in a callback, and a logger that wraps the handlers misses them. */
export class UnloggedHandlers implements Unknown {
  readonly doubts: Doubted = ["appliedOrder", "sending", ...Object.values(IN_RECEIPTS)];
  readonly #tallies = { sent: new Map<string, Tally>(), received: new Map<string, Tally>() };
  readonly #servers = new Set<unknown>();
  readonly #lastApplied = new Map<string, number>();
  /** The lines whose state machine has moved on since its server's last line. */
  readonly #jumps = new Set<string>();

  /** Whether an unlogged handler may have applied commands just before this line. */
  mayPrecede(place: FileLocation): boolean {
    return this.#askAboutJump(place) !== null;
  }

  /** Takes a canonical line of a handler trace. */
  takeCall(call: DecodedCall, place: FileLocation): void {
    const { server, state, applied } = call;
    this.#takeMessages(call, place);
    if (state?.lastApplied !== undefined)
      this.#takeApplied(server, state.lastApplied, applied?.length ?? 0, place);
  }

  /** Takes a canonical line of a wire trace. */
  takeWireLine(line: DecodedWireLine, place: FileLocation): void {
    this.#takeMessages(line, place);
    for (const { index } of toList(line.applied)) this.#takeApplied(line.server, index, 1, place);
  }

  askAbout(accusation: Accusation): Question | null {
    const { call, reads, doubt } = accusation;
    if (doubt !== null && !(doubt instanceof Guessed)) return null;
    if (reads.includes("appliedOrder")) return this.#askAboutJump(accusation);

    // An unlogged handler may have sent anything.
    const lacksSending = reads.includes("sending");
    const kinds = Object.entries(IN_RECEIPTS)
      .filter(([, value]) => lacksSending || reads.includes(value))
      .map(([kind]) => kind);
    const unsent = lacksSending && call?.received ? [call.received.type] : [];
    return this.#askAboutEnd("sent", unsent) ?? this.#askAboutEnd("received", kinds);
  }

  #askAboutJump(place: FileLocation): Question | null {
    if (!this.#jumps.has(keyOf(place))) return null;
    return this.#askAboutEnd("received", ["AppendEntriesRequest", "AppendEntriesResponse"]);
  }

  /** The question about the first of these kinds that no line has at this end. */
  #askAboutEnd(missing: End, kinds: readonly string[]): Question | null {
    const logged = missing === "sent" ? "received" : "sent";
    for (const kind of kinds) {
      const tally = this.#tallies[logged].get(kind);
      if (tally === undefined || this.#tallies[missing].has(kind)) continue;

      // A server without lines says nothing about its logger.
      let count = 0;
      for (const server of this.#servers) count += tally.byPeer.get(server) ?? 0;
      if (count < MIN_MESSAGES) continue;

      return new Question(tally.first, {
        cause: "unloggedHandler",
        problem: `${count} messages of the kind ${kind} are logged as ${logged}, and none as ${missing}`,
        remedy: `Log each of them in "${missing}" too, also in a callback or a timer`,
      });
    }
    return null;
  }

  #takeMessages(line: DecodedCall | DecodedWireLine, first: FileLocation): void {
    this.#servers.add(line.server);
    for (const end of ["sent", "received"] as const) {
      for (const message of toList(line[end])) {
        if (isOutsideRaft(message)) continue;
        const { byPeer } = this.#tallies[end].getOrInsertComputed(message.type, () => ({
          first,
          byPeer: new Map(),
        }));
        const peer = end === "sent" ? message.to : message.from;
        byPeer.set(peer, (byPeer.get(peer) ?? 0) + 1);
      }
    }
  }

  #takeApplied(server: string, last: number, count: number, place: FileLocation): void {
    if (last - count > (this.#lastApplied.get(server) ?? 0)) this.#jumps.add(keyOf(place));
    this.#lastApplied.set(server, last);
  }
}
