import type { Server, ServerId } from "../../core/index.ts";
import { counted } from "../../support/counted.ts";
import type { HandoverAnswer } from "../running-server.ts";
import type { Transport } from "../transport/transport.ts";
import { calls } from "./core-calls.ts";
import type { Members } from "./members.ts";

interface HandoverOptions {
  readonly core: Server;
  readonly members: Members;
  readonly electionTimeoutMs: number;
}

/**
 * The most callers that wait for one transfer of leadership. More are rejected.
 * @limit requests
 */
const MAX_HANDOVER_REQUESTS = 1024;

/** Transfers leadership (Ongaro's thesis, 3.10), and reports the result to the waiting callers. */
export class Handover {
  readonly #options: HandoverOptions;
  #transport: Transport | null = null;
  #successor: ServerId | null = null;
  /**
   * The voters that were asked and did not take over, the latest one last. `follow` empties the
   * list when a transfer finds that this server no longer leads.
   */
  #failed: ServerId[] = [];
  /** The callers, each with the successor that it has named. */
  #waiting: { readonly to: ServerId | null; resolve(answer: HandoverAnswer): void }[] = [];
  /** The last reason that the successor has given during this transfer; null for none. */
  #lastUnfit: string | null = null;
  /** What this server last announced to its peers. */
  #wasFit = true;
  #timer: NodeJS.Timeout | null = null;

  constructor(options: HandoverOptions) {
    this.#options = options;
  }

  start(transport: Transport): void {
    this.#transport = transport;
  }

  /** True from the start of a transfer until the leader is known. New commands wait meanwhile. */
  get isInProgress(): boolean {
    return this.#successor !== null;
  }

  /** Announces when this server becomes fit or unfit to take over, so that a leader can choose. */
  noteFitness(isFit: boolean): void {
    if (isFit !== this.#wasFit) this.#transport?.tellFitness?.();
    this.#wasFit = isFit;
  }

  /**
   * A successor that is unfit now is still asked, because that may pass before the transfer times
   * out: it ignores the request until then.
   *
   * @param to null for the best voter: see `#bestSuccessor`
   */
  begin(to: ServerId | null): Promise<HandoverAnswer> {
    const { core } = this.#options;
    if (core.role !== "Leader") {
      return Promise.resolve({ refusal: `server ${core.id} does not lead` });
    }
    if (to === core.id) return Promise.resolve({ refusal: null, leader: to });
    if (this.#waiting.length >= MAX_HANDOVER_REQUESTS) {
      return Promise.resolve({ refusal: "too many requests wait for a transfer" });
    }
    // Any voter will do, so a transfer to a named one is left alone.
    const successor = to ?? (this.#isNamed ? this.#successor : this.#bestSuccessor());
    const refusal = successor === null ? "no other voter answers" : this.#rejectionOf(successor);
    if (successor === null || refusal !== null) {
      // `refusal` is never null here. The `??` is for the compiler.
      return Promise.resolve({ refusal: refusal ?? "" });
    }
    // A leader that loses its majority meanwhile may never learn who leads.
    const timeoutMs = 2 * this.#options.electionTimeoutMs;
    this.#timer ??= setTimeout(
      () => this.abandon(`no other server has taken over in time: ${this.#cause}`),
      timeoutMs,
    );
    this.#ask(successor);
    return new Promise((resolve) => this.#waiting.push({ to, resolve }));
  }

  #ask(successor: ServerId): void {
    this.#successor = successor;
    this.#lastUnfit = this.#whyUnfit(successor);
    calls.transferLeadership(this.#options.core, successor);
  }

  /** Whether a caller waits for one particular successor. */
  get #isNamed(): boolean {
    return this.#waiting.some(({ to }) => to !== null);
  }

  /** Called after the core has taken steps. Ends the transfer if it has succeeded or failed. */
  follow(): void {
    const { core } = this.#options;
    const successor = this.#successor;
    if (successor === null) return;
    if (core.role !== "Leader") {
      this.#failed = [];
      if (core.knownLeader !== null) this.#end({ refusal: null, leader: core.knownLeader });
      return;
    }
    const whyUnfit = this.#whyUnfit(successor);
    this.#lastUnfit = whyUnfit ?? this.#lastUnfit;
    // The core would wait a whole election timeout for a successor that is no longer connected.
    const hasGone = this.#transport?.peer?.(successor)?.isConnected === false;
    if (hasGone) core.successor = null;
    // The core clears its `successor` when it gives up the transfer.
    if (core.successor === null) {
      this.#failed = [...this.#failed.filter((voter) => voter !== successor), successor];
      this.abandon(`${successor} did not take over within an election timeout: ${this.#cause}`);
    } else if (whyUnfit !== null && !this.#isNamed) {
      // The successor may have said so only when it was asked.
      const better = this.#bestSuccessor();
      if (better !== null && this.#whyUnfit(better) === null) this.#ask(better);
    }
  }

  /** Why the transfer has not succeeded so far. */
  get #cause(): string {
    const { core, members } = this.#options;
    const successor = this.#successor ?? "";
    if (!members.isUp(successor)) return `${successor} is no longer connected`;
    if (this.#lastUnfit !== null) return `${successor} says that ${this.#lastUnfit}`;
    if (core.role !== "Leader") return "this server no longer leads, and knows no leader";
    if (!members.gate.answers(successor)) return `${successor} does not answer`;
    const lacking = core.log.lastIndex - (core.matchIndex.get(successor) ?? 0);
    if (lacking > 0) return `${successor} lacks ${counted(lacking, "entry", "entries")}`;
    // An earlier release does not say why, and a transport of the user's cannot carry that.
    return `${successor} has all entries, but its state machine or its disk may be busy`;
  }

  #whyUnfit(voter: ServerId): string | null {
    return this.#transport?.peer?.(voter)?.whyUnfitToLead ?? null;
  }

  /** Like `abandon`, and the leader takes commands again at once. The successor may still win. */
  cancel(reason: string): void {
    const { core } = this.#options;
    if (core.role !== "Leader") return;
    core.successor = null;
    this.abandon(reason);
  }

  /** Ends the transfer, and rejects the requests of all waiting callers. */
  abandon(reason: string): void {
    this.#end({ refusal: reason });
  }

  #end(answer: HandoverAnswer): void {
    const waiting = this.#waiting;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#successor = null;
    this.#waiting = [];
    for (const { to, resolve } of waiting) {
      const isOther = answer.refusal === null && to !== null && to !== answer.leader;
      resolve(
        isOther ? { refusal: `${answer.leader} has become the leader instead of ${to}` } : answer,
      );
    }
  }

  /**
   * The voter to try next. Those that answer, are fit and have not failed come first, and among them
   * the one with the most entries.
   */
  #bestSuccessor(): ServerId | null {
    const { core, members } = this.#options;
    // The connection to a frozen server stays open for seconds.
    const progressOf = (voter: ServerId): number =>
      members.gate.answers(voter) ? (core.matchIndex.get(voter) ?? 0) : -1;
    const ready = core.configuration.voters.filter((voter) => this.#rejectionOf(voter) === null);
    // A voter whose state machine hangs has all entries, and still does not take over.
    // The rank is -1 without a failure, and then the oldest failure comes first.
    const failureOf = (voter: ServerId): number => this.#failed.indexOf(voter);
    const unfitnessOf = (voter: ServerId): number =>
      members.gate.answers(voter) ? Number(this.#whyUnfit(voter) !== null) : 2;
    ready.sort(
      (one, other) =>
        unfitnessOf(one) - unfitnessOf(other) ||
        failureOf(one) - failureOf(other) ||
        progressOf(other) - progressOf(one),
    );
    return ready[0] ?? null;
  }

  /** Why `successor` cannot take over; null if it can. */
  #rejectionOf(successor: ServerId): string | null {
    const { core, members } = this.#options;
    // In a joint phase the successor must be a new voter, since the others are about to leave.
    const { voters, newVoters } = core.configuration;
    if (
      successor === core.id ||
      !(newVoters.length === 0 ? voters : newVoters).includes(successor)
    ) {
      return `${successor} is not a voter of this cluster`;
    }
    if (members.lost.includes(successor)) return `${successor} has lost data`;
    if (!members.isUp(successor)) return `${successor} does not answer`;
    if (members.gate.isTooOld(successor)) {
      return `${successor} runs a release of lockstep that cannot take over: upgrade it first`;
    }
    return null;
  }
}
