import type { Server, ServerId } from "../../core/index.ts";
import { counted } from "../../support/counted.ts";
import { readStall, type Stall } from "../codec/stall.ts";
import type { MembersStep, MembersStepAnswer } from "../members/types.ts";
import type { HandoverAnswer } from "../running-server.ts";
import type { Transport } from "../transport/transport.ts";
import { calls } from "./core-calls.ts";
import type { Members } from "./members.ts";
import { rankSuccessors } from "./successors.ts";

interface HandoverOptions {
  readonly core: Server;
  readonly members: Members;
  readonly electionTimeoutMs: number;
  /** The commands that have waited for a transfer can go on. */
  onTimeout(): void;
}

interface Caller {
  /** The successor that it has named. */
  readonly to: ServerId | null;
  /** Whether it came while another successor was being asked, and so has not had its turn. */
  readonly isQueued: boolean;
  resolve(answer: HandoverAnswer): void;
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
  /** Whether the core has begun the transfer. Until then the leader serves as usual. */
  #isAsked = false;
  /**
   * The voters that were asked and did not take over, the latest one last. `follow` empties the
   * list when a transfer finds that this server no longer leads.
   */
  #failed: ServerId[] = [];
  #waiting: Caller[] = [];
  /** The last reason that the successor has given during this transfer; null for none. */
  #lastUnfit: string | null = null;
  /** What this server last announced to its peers. */
  #announced = { isFit: true, isFull: false, stall: null as Stall | null };
  #timer: NodeJS.Timeout | null = null;

  constructor(options: HandoverOptions) {
    this.#options = options;
  }

  start(transport: Transport): void {
    this.#transport = transport;
  }

  /** True from the start of a transfer until the leader is known. */
  get isInProgress(): boolean {
    return this.#successor !== null;
  }

  /**
   * Whether new commands must stay out of the log. A successor must catch up with it. A leader that
   * gives up its vote steps down at that entry, and would never learn the outcome of a later one.
   */
  get holdsLog(): boolean {
    const { id, role, configuration } = this.#options.core;
    const hasVote = configuration.voters.includes(id) || configuration.newVoters.includes(id);
    return this.#isAsked || (role === "Leader" && !hasVote);
  }

  /** Announces a change of whether this server can take over, takes more entries, or hangs. */
  noteFitness(whyUnfit: string | null, isFull: boolean): void {
    const isFit = whyUnfit === null;
    const stall = readStall(whyUnfit);
    const last = this.#announced;
    if (isFit === last.isFit && isFull === last.isFull && stall === last.stall) return;
    this.#announced = { isFit, isFull, stall };
    this.#transport?.tellFitness?.();
  }

  /**
   * Takes a step of a change, unless that would leave the cluster without a useful leader. The
   * caller then tries again.
   *
   * @param isFit whether this server is fit to lead
   */
  changeMembers(step: MembersStep, isFit: boolean): MembersStepAnswer {
    const { core, members } = this.#options;
    if (this.#isAsked) return { refusal: `the leader hands over to ${this.#successor}` };
    if (step.voters.includes(core.id)) return members.change(step);
    // Of the voters that have the whole log, the core asks the first to take over.
    const voters = this.rank(step.voters);
    const [best = ""] = voters;
    const whyUnfit = isFit ? this.#whyUnfit(best) : null;
    if (whyUnfit !== null)
      return { refusal: `no voter can take over: ${best} says that ${whyUnfit}` };
    return members.change({ ...step, voters });
  }

  /**
   * If the successor is unfit now, the transfer waits for that to pass, until it times out.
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
    // Two servers that are asked at the same time would split the votes.
    const current = this.#isAsked ? this.#successor : null;
    const successor = to ?? current ?? this.#bestSuccessor();
    const refusal = successor === null ? "no other voter answers" : this.#rejectionOf(successor);
    if (successor === null || refusal !== null) {
      // `refusal` is never null here. The `??` is for the compiler.
      return Promise.resolve({ refusal: refusal ?? "" });
    }
    const isQueued = current !== null && successor !== current;
    if (this.#timer === null) this.#startTimer();
    if (!this.#isAsked) this.#choose(successor);
    return new Promise((resolve) => this.#waiting.push({ to, isQueued, resolve }));
  }

  /** Asks the successor only if it can follow. Otherwise repeated calls would stop all commands. */
  #choose(successor: ServerId): void {
    this.#successor = successor;
    this.#lastUnfit = this.#whyUnfit(successor);
    if (!this.#canFollow(successor)) return;
    if (!this.#isAsked) this.#startTimer();
    this.#isAsked = true;
    calls.transferLeadership(this.#options.core, successor);
  }

  #canFollow(voter: ServerId): boolean {
    const staysSilent = this.#failed.includes(voter) && !this.#options.members.gate.answers(voter);
    return this.#rejectionOf(voter) === null && this.#whyUnfit(voter) === null && !staysSilent;
  }

  /** A leader that loses its majority meanwhile may never learn who leads. */
  #startTimer(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#timeOut(), 2 * this.#options.electionTimeoutMs);
  }

  #timeOut(): void {
    const reason = `no other server has taken over in time: ${this.#cause}`;
    // A successor that was asked late would keep the core from taking commands.
    this.#options.core.successor = null;
    this.abandon(reason);
    this.#options.onTimeout();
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
    if (!this.#isAsked) {
      const wanted = this.#waiting.flatMap(({ to }) => to ?? this.#bestSuccessor() ?? []);
      const next = wanted.find((voter) => this.#canFollow(voter)) ?? successor;
      const refusal = this.#rejectionOf(next);
      if (refusal === null) this.#choose(next);
      else this.abandon(refusal);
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
      this.#turnToQueued(
        `${successor} did not take over within an election timeout: ${this.#cause}`,
      );
    } else if (whyUnfit !== null && !this.#isNamed) {
      // The successor may have said so only when it was asked.
      const better = this.#bestSuccessor();
      if (better !== null && this.#canFollow(better)) this.#choose(better);
    }
  }

  /** Rejects the callers of a transfer that has failed. The next `follow` serves those behind it. */
  #turnToQueued(reason: string): void {
    const queued = this.#waiting.filter(({ isQueued }) => isQueued);
    this.#waiting = this.#waiting.filter(({ isQueued }) => !isQueued);
    this.abandon(reason);

    const [next] = queued;
    if (next === undefined) return;
    this.#waiting = queued.map((caller) => ({ ...caller, isQueued: false }));
    this.#successor = next.to;
    this.#startTimer();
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
    // A transport of the user's cannot carry the reason.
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
    this.#isAsked = false;
    this.#waiting = [];
    for (const { to, resolve } of waiting) {
      const isOther = answer.refusal === null && to !== null && to !== answer.leader;
      resolve(
        isOther ? { refusal: `${answer.leader} has become the leader instead of ${to}` } : answer,
      );
    }
  }

  /** The voter to try next. */
  #bestSuccessor(): ServerId | null {
    const { voters } = this.#options.core.configuration;
    return this.rank(voters.filter((voter) => this.#rejectionOf(voter) === null))[0] ?? null;
  }

  /** The best successor first. */
  rank(voters: readonly ServerId[]): readonly ServerId[] {
    return rankSuccessors(voters, { ...this.#options, failed: this.#failed });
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
    return null;
  }
}
