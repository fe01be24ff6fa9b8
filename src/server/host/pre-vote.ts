import type { Message, Server, ServerId } from "../../core/index.ts";
import { hasMajority } from "../majority.ts";
import type { HostCounters } from "../monitoring/metrics.ts";
import type { LogEnd, PreVoteMessage, Transport } from "../transport/transport.ts";
import type { Clock, HeardPeers } from "./heard-peers.ts";

interface PreVoteOptions {
  readonly core: Server;
  readonly heard: HeardPeers;
  readonly counters: Pick<HostCounters, "preVotes">;
  readonly electionTimeoutMs: number;
  /** Rounds count from here. It must differ after a restart, because an old answer may still come. */
  readonly firstRound: number;
  /** Begins the election. */
  onWinnable(): void;
}

/** A peer that asks again and again may never get the answers. It must not stop this server for ever. */
const MAX_TIMES_GIVING_WAY = 3;

/**
 * Asks the peers before an election whether this server could win it (PreVote, section 9.6 of
 * Ongaro's dissertation). So a server that cannot win does not increase the term or depose a
 * leader. To Raft, the election timeout just elapses later, or never.
 *
 * An answer takes the same way as a vote. So a server that no vote can reach wins no pre-vote.
 */
export class PreVote {
  readonly #options: PreVoteOptions;
  readonly #clock: Clock;
  #transport: Partial<Transport> = {};
  /** The number of the latest question. */
  #round: number;
  /** The servers that would vote for this one; null while it is not asking. */
  #votes: Set<ServerId> | null = null;
  /** Until then a candidate may expect the votes that it was promised. */
  #waitsUntil = 0;
  /** Since the last election, or message of a leader. */
  #timesGivenWay = 0;

  constructor(options: PreVoteOptions, clock: Clock = performance) {
    this.#options = options;
    this.#clock = clock;
    this.#round = options.firstRound;
  }

  start(transport: Partial<Transport>): void {
    this.#transport = transport;
  }

  /** The election timeout has elapsed. */
  begin(): void {
    const { core, counters, onWinnable } = this.#options;
    this.#round++;
    if (this.#transport.sendPreVote === undefined) {
      onWinnable();
      return;
    }

    // The leader was silent for a whole timeout. The core would forget it only in an election,
    // which may never come.
    core.knownLeader = null;
    counters.preVotes++;
    this.#votes = new Set([core.id]);
    for (const peer of core.peers) this.#ask(peer);
    this.#count();
  }

  /** Answers a question, or counts an answer. */
  receive(message: PreVoteMessage): void {
    const { from, to, round } = message;
    if (message.type === "PreVoteRequest") {
      const wouldVote = this.wouldVote(from, message.logEnd);
      this.#send({ type: "PreVoteResponse", from: to, to: from, round, wouldVote });
    } else if (message.wouldVote && round === this.#round) {
      // The giver of an older yes may have found a leader since.
      this.#votes?.add(from);
      this.#count();
    }
  }

  #ask(to: ServerId): void {
    const { id: from, log } = this.#options.core;
    const logEnd = { lastIndex: log.lastIndex, lastTerm: log.lastTerm };
    this.#send({ type: "PreVoteRequest", from, to, round: this.#round, logEnd });
  }

  #send(message: PreVoteMessage): void {
    const transport = this.#transport;
    // Servers get `sendPreVote` one by one, and the first needs the answers of the others.
    if (transport.sendPreVote !== undefined) transport.sendPreVote(message);
    else offerTo(transport, message);
  }

  /**
   * Ends the pre-vote. Called whenever the core resets the election timer, as after a leader's
   * message or a vote.
   */
  stop(): void {
    this.#timesGivenWay = 0;
    this.#votes = null;
  }

  /**
   * Whether this server would vote for a peer. It would not while it leads, hears a leader, or
   * waits for votes itself. If two servers ask each other at the same time, one gives way.
   * Otherwise both would begin an election, and nobody would win before the next timeout.
   */
  wouldVote(peer: ServerId, { lastIndex, lastTerm }: LogEnd): boolean {
    const { core, heard, electionTimeoutMs } = this.#options;
    const { role, knownLeader, log } = core;
    if (role === "Leader") return false;
    if (knownLeader !== null && heard.hears(knownLeader, electionTimeoutMs)) return false;
    if (role === "Candidate" && this.#clock.now() < this.#waitsUntil) return false;
    const isUpToDate =
      lastTerm > log.lastTerm || (lastTerm === log.lastTerm && lastIndex >= log.lastIndex);
    if (isUpToDate && peer < core.id) this.#giveWay();
    return isUpToDate;
  }

  /** The server with the larger id ends its own pre-vote. */
  #giveWay(): void {
    if (this.#votes !== null && this.#timesGivenWay++ < MAX_TIMES_GIVING_WAY) this.#votes = null;
  }

  /**
   * Ends the pre-vote with success, once a majority of each set of voters would vote for this
   * server.
   */
  #count(): void {
    const { core, electionTimeoutMs, onWinnable } = this.#options;
    const votes = this.#votes;
    const isMajority = hasMajority(core, (voter) => votes?.has(voter) === true);
    if (votes === null || !isMajority) return;
    this.#votes = null;
    this.#waitsUntil = this.#clock.now() + electionTimeoutMs / 2;
    onWinnable();
  }
}

/** Most transports carry any object. One that knows only Raft's messages must still elect. */
function offerTo(transport: Partial<Transport>, message: PreVoteMessage): void {
  const send = async () => transport.send?.(message as unknown as Message);
  send().catch(() => {});
}
