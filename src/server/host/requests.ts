import { performance } from "node:perf_hooks";
import { type Command, isOfMembers, type Server } from "../../core/index.ts";
import { isCostlyJson, TOO_MANY_PARTS } from "../../store/costly-json.ts";
import { RESERVED_FOR_MEMBERS, STOPPING } from "../codec/client.ts";
import type { HostCounters } from "../monitoring/metrics.ts";
import type { Outcome } from "../running-server.ts";
import { beginsLikeSession, hasLongKey, KEY_TOO_LONG } from "../session-commands.ts";
import { quoteValue } from "../settings/settings.ts";
import { commandTooLong } from "../transport/transport.ts";
import { type Done, type Proposals, TOO_MANY_COMMANDS } from "./proposals.ts";
import type { Reads } from "./reads.ts";
import { type Rejection, toRejection } from "./rejection.ts";

const TOO_MANY_READS = "too many reads wait: try again";
const SESSION_TOO_COMPLEX = `the state machine's sessions reject it: ${TOO_MANY_PARTS}`;

export interface RequestsOptions {
  readonly core: Server;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly counters: HostCounters;
  readonly maxCommandCharacters: number;
  /** The most barriers that wait for commands. One whose caller has given up still counts. */
  readonly maxBarriers: number;
  /** Whether the server accepts requests. */
  isOpen(): boolean;
  /** Whether it has stopped, or failed. */
  hasEnded(): boolean;
  /** Whether the log can hold no more commands for now. */
  isLogFull(): boolean;
  /** Why the log or the store has no room for this command until the user acts; null if it has. */
  whyNoRoom(command: Command): Rejection | null;
  /** Why this leader can commit nothing for now; null if it can. */
  whyBlocked(): string | null;
  /** Whether leadership is being transferred. Commands wait until that has ended. */
  isHandingOver(): boolean;
  /** A request was accepted, and waits for the server's next turn. */
  onAccepted(): void;
}

/** Accepts or at once rejects the commands and reads of clients, and counts their outcomes. */
export class Requests {
  readonly #options: RequestsOptions;
  /** How many commands were accepted, and how many of these have their outcome. */
  readonly #commands = { accepted: 0, ended: 0 };
  /** Each waits until `ended` has reached `after`. The oldest is first. */
  readonly #barriers: { readonly after: number; readonly done: Done }[] = [];

  constructor(options: RequestsOptions) {
    this.#options = options;
  }

  propose(command: Command, done: Done): void {
    const { core, proposals, isHandingOver, onAccepted } = this.#options;
    const refusal = this.#rejectionOf(command) ?? toRejection(this.#options.whyBlocked());
    if (refusal !== null) {
      this.#end(done, refusal);
    } else if (isOfMembers(command)) {
      this.#end(done, { status: "refused", reason: RESERVED_FOR_MEMBERS });
    } else if (!core.rules.takesCommands(core) && !isHandingOver()) {
      // During a handover the command is queued instead, until it is known who leads.
      this.#end(done, { status: "notLeader", leader: core.knownLeader });
    } else {
      const ofLeader = this.#whyLeaderRejects(command);
      if (ofLeader !== null) this.#end(done, ofLeader);
      else if (proposals.add(command, this.#measured("command", done))) {
        this.#commands.accepted++;
        onAccepted();
      } else this.#end(done, { status: "refused", reason: TOO_MANY_COMMANDS });
    }
  }

  #whyLeaderRejects(command: Command): Rejection | null {
    const { isLogFull, whyNoRoom } = this.#options;
    // This comes first, because the other checks parse the command.
    if (beginsLikeSession(command) && isCostlyJson(command))
      return toRejection(SESSION_TOO_COMPLEX);
    if (hasLongKey(command)) return toRejection(KEY_TOO_LONG);
    return (
      whyNoRoom(command) ??
      (isLogFull() ? toRejection("a snapshot is being written: try again") : null)
    );
  }

  /**
   * Confirms the latest state, after the commands that were accepted so far. Commands end in their
   * order while the server leads. If it leads again later, the confirmation covers its whole log.
   */
  barrier(done: Done): void {
    const { accepted, ended } = this.#commands;
    if (ended === accepted || this.#options.core.role !== "Leader") this.confirmLatest(done);
    else if (this.#barriers.length < this.#options.maxBarriers) {
      this.#barriers.push({ after: accepted, done });
    } else this.#end(done, { status: "refused", reason: TOO_MANY_READS });
  }

  /** The leadership is lost, so the barriers end as reads do. Their commands may wait much longer. */
  releaseBarriers(): void {
    for (const { done } of this.#barriers.splice(0)) this.confirmLatest(done);
  }

  #noteCommandEnded(): void {
    const ended = ++this.#commands.ended;
    while (this.#barriers.length > 0 && this.#barriers[0]?.after === ended) {
      this.confirmLatest(this.#barriers.shift()?.done as Done);
    }
  }

  read(query: string, done: Done): void {
    this.#read(query, this.#rejectionOf(query), done);
  }

  /** A read that asks the state machine nothing. */
  confirmLatest(done: Done): void {
    this.#read(null, this.#rejectionOf(""), done);
  }

  /**
   * Accepts a read, or answers at once why not. A `query` of null asks only for the confirmation.
   */
  #read(query: string | null, refusal: Rejection | null, done: Done): void {
    const { core, reads, onAccepted } = this.#options;
    if (refusal !== null) {
      this.#end(done, refusal);
    } else if (core.role !== "Leader") {
      this.#end(done, { status: "notLeader", leader: core.knownLeader });
    } else if (!reads.add(query, this.#measured("read", done))) {
      this.#end(done, { status: "refused", reason: TOO_MANY_READS });
    } else {
      onAccepted();
    }
  }

  /**
   * Wraps the callback of an accepted request, to measure the time until it is executed. After the
   * server has ended, an error from the callback is ignored, so that the other clients still get
   * their outcomes.
   */
  #measured(kind: "command" | "read", done: Done): Done {
    const begin = performance.now();
    return (outcome) => {
      const { counters, hasEnded } = this.#options;
      if (outcome.status === "executed") {
        counters.requestSeconds[kind].observe((performance.now() - begin) / 1000);
      }
      if (kind === "command") this.#noteCommandEnded();
      try {
        this.#end(done, outcome);
      } catch (error) {
        if (!hasEnded()) throw error;
      }
    };
  }

  /** Why a command or a query is rejected whatever the server's role; null if it is not. */
  #rejectionOf(text: string): Rejection | null {
    const { isOpen, maxCommandCharacters } = this.#options;
    if (!isOpen()) return { status: "refused", reason: STOPPING, code: "stopping" };
    // A JavaScript caller may pass any value, and it must not get into the log.
    if (typeof text !== "string")
      return toRejection(`it is ${quoteValue(text)}, and a text is expected`);
    return text.length > maxCommandCharacters
      ? toRejection(commandTooLong(maxCommandCharacters))
      : null;
  }

  #end(done: Done, outcome: Outcome): void {
    this.#options.counters.outcomes[outcome.status]++;
    done(outcome);
  }
}
