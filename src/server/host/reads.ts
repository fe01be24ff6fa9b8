import type { Index, Read, Server, ServerId } from "../../core/index.ts";
import type { HostLimits } from "../settings/options.ts";
import type { ServedMachine } from "../state-machine.ts";
import { calls } from "./core-calls.ts";
import { answerOf, type TurnBudget } from "./machine-calls.ts";
import type { Done } from "./proposals.ts";

type ReadLimits = Pick<HostLimits, "maxCommands" | "maxCharacters">;

interface Query {
  /** Null only waits until the state is the latest one. */
  readonly query: string | null;
  readonly done: Done;
}

/**
 * The reads that clients wait for. They wait first in a queue, until the core accepts all of them
 * as one read. Then they wait until that read is confirmed and its index is executed.
 */
export class Reads {
  readonly #core: Server;
  readonly #limits: ReadLimits;
  #queue: Query[] = [];
  /**
   * The queries of each read that the core has accepted. The key is the core's own object, which
   * comes back in its output.
   */
  readonly #waiting = new Map<Read, Query[]>();
  /** Reads that are confirmed, and wait until their index is executed. */
  #answerable: Read[] = [];
  /** Reads whose index is executed, and that wait for their turn. */
  #ready: Query[] = [];
  /** The queries in `#queue`, `#waiting` and `#ready` together, and their characters. */
  #count = 0;
  #characters = 0;

  constructor(core: Server, limits: ReadLimits) {
    this.#core = core;
    this.#limits = limits;
  }

  /** Whether there are reads that were confirmed. */
  get areAnswerable(): boolean {
    return this.#answerable.length > 0 || this.#ready.length > 0;
  }

  get count(): number {
    return this.#count;
  }

  /** Returns false if there are too many already. Then `done` is never called. */
  add(query: string | null, done: Done): boolean {
    const { maxCommands, maxCharacters } = this.#limits;
    const characters = this.#characters + (query?.length ?? 0);
    // A query alone always fits: `maxCharacters` may be set for much shorter commands.
    if (this.#count >= maxCommands || (characters > maxCharacters && this.#count > 0)) return false;
    this.#characters = characters;
    this.#queue.push({ query, done });
    this.#count++;
    return true;
  }

  /**
   * Passes all queued reads to the core as one. They stay queued if it cannot accept a read yet.
   */
  request(): void {
    if (this.#queue.length === 0) return;
    const core = this.#core;
    if (core.role !== "Leader") {
      redirect(this.#takeQueue(), core.knownLeader);
      return;
    }
    const read = calls.requestRead(core);
    if (read === null) return;
    this.#enter(read);
    this.takeOutput();
  }

  /** Collects the confirmed and the dropped reads from the core's output. */
  takeOutput(): void {
    const { output, knownLeader } = this.#core;
    const { answeredReads, droppedReads } = output;
    if (answeredReads.length > 0) {
      output.answeredReads = [];
      for (const read of answeredReads) this.#answerable.push(read);
    }
    if (droppedReads.length === 0) return;
    output.droppedReads = [];
    // This server no longer leads. A read changes nothing, so the client can retry elsewhere.
    for (const read of droppedReads) redirect(this.#take(read), knownLeader);
  }

  /**
   * Answers the confirmed reads whose index the state machine has reached. A read need not wait for
   * the disk: executed entries are durable. Reads beyond the budget wait for another turn, and see
   * a later state then.
   *
   * @param executed the last index that the state machine has
   * @returns whether some wait for another turn
   */
  answer(executed: Index, machine: ServedMachine, budget: TurnBudget): boolean {
    this.#makeReady(executed);
    const ready = this.#ready;
    let taken = 0;
    try {
      for (const { query, done } of ready) {
        if (budget.isSpent) break;
        taken++;
        const queryLength = query?.length ?? 0;
        this.#characters -= queryLength;
        const answer = query === null ? "" : answerOf(machine, query, executed);
        if (typeof answer === "string") {
          budget.spend(queryLength + answer.length);
          done({ status: "executed", index: executed, answer });
        } else {
          budget.spend(queryLength);
          done({ status: "refused", reason: answer.message });
        }
      }
    } finally {
      // Also if a callback throws: it must not be called again.
      this.#ready = ready.slice(taken);
      this.#count -= taken;
    }
    return this.#ready.length > 0;
  }

  /** Rejects all reads. */
  abandon(reason: string): void {
    const left = [...this.#waiting.keys()].flatMap((read) => this.#take(read));
    const ready = this.#ready;
    this.#ready = [];
    this.#uncount(ready);
    for (const { done } of [...ready, ...left, ...this.#takeQueue()]) {
      done({ status: "refused", reason });
    }
  }

  /**
   * Moves the queries whose reads are confirmed, and whose index is executed, to those that can be
   * answered.
   */
  #makeReady(executed: Index): void {
    if (this.#answerable.length === 0) return;
    const reads = this.#answerable.filter(({ index }) => index <= executed);
    this.#answerable = this.#answerable.filter(({ index }) => index > executed);
    const ready = reads.flatMap((read) => this.#waiting.get(read) ?? []);
    for (const read of reads) this.#waiting.delete(read);
    this.#ready = this.#ready.concat(ready);
  }

  /** The core has accepted the whole queue as `read`. Earlier queries may wait for it too. */
  #enter(read: Read): void {
    const queries = this.#waiting.get(read) ?? [];
    this.#waiting.set(read, queries.concat(this.#queue));
    this.#queue = [];
  }

  /** Removes and returns the queries that wait for a read. */
  #take(read: Read): readonly Query[] {
    const queries = this.#waiting.get(read) ?? [];
    this.#waiting.delete(read);
    this.#uncount(queries);
    return queries;
  }

  #takeQueue(): readonly Query[] {
    const queue = this.#queue;
    this.#queue = [];
    this.#uncount(queue);
    return queue;
  }

  #uncount(queries: readonly Query[]): void {
    this.#count -= queries.length;
    for (const { query } of queries) this.#characters -= query?.length ?? 0;
  }
}

function redirect(queries: readonly Query[], leader: ServerId | null): void {
  for (const { done } of queries) done({ status: "notLeader", leader });
}
