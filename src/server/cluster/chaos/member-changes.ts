import { EventEmitter, once } from "node:events";
import { setTimeout as wait } from "node:timers/promises";
import { Random } from "../../../support/random.ts";
import { ClientError, type StoreClient } from "../../client/index.ts";
import { type ClusterMembers, type MemberChange, MembersError } from "../../members/types.ts";
import type { LocalCluster } from "../local-cluster.ts";
import type { ChaosEvent } from "./injector.ts";

export interface MemberChangesOptions {
  readonly cluster: LocalCluster;
  /** A new client of the servers that are members now. */
  connect(): StoreClient;
  readonly seed: number;
  onEvent(event: ChaosEvent): void;
}

/** How often the members were changed, and how. */
export interface MemberChangeCounts {
  added: number;
  removed: number;
  replaced: number;
  moved: number;
}

/** The kinds of changes, in an order that makes the cluster grow and shrink. */
const KINDS = ["replace", "add", "move", "remove"] as const;

/** The mean pause between two changes. */
const PAUSE_MILLISECONDS = 700;

/** So many of the last removed servers keep running. They must not disturb the others. */
const MAX_REMOVED_RUNNING = 2;

/** Changes the members of a running cluster, one change after another, during other faults. */
export class MemberChanges {
  readonly counts: MemberChangeCounts = { added: 0, removed: 0, replaced: 0, moved: 0 };
  readonly #options: MemberChangesOptions;
  readonly #random: Random;
  readonly #events = new EventEmitter();
  /** Removed servers that still run. */
  readonly #removed: string[] = [];
  /** The change that has begun, and is not known to be done. */
  #pending: MemberChange | null = null;
  #members: ClusterMembers | null = null;

  constructor(options: MemberChangesOptions) {
    this.#options = options;
    this.#random = new Random(options.seed ^ 0x3e3b);
  }

  get count(): number {
    const { added, removed, replaced, moved } = this.counts;
    return added + removed + replaced + moved;
  }

  /** The voters in the cluster's last answer; empty before the first. */
  get voters(): readonly string[] {
    const { members = [] } = this.#members ?? {};
    return members.filter(({ role }) => role === "voter").map(({ id }) => id);
  }

  /** Changes the members until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    for (let turn = 0; !signal.aborted; turn++) {
      await wait(this.#random.below(2 * PAUSE_MILLISECONDS), undefined, { signal }).catch(() => {});
      if (signal.aborted) return;
      this.#pending = await this.#next(KINDS[turn % KINDS.length] ?? "move");
      // A failed attempt may still take effect, so the same change is repeated until it is done.
      // After an abort, `finish` does that.
      while (this.#pending !== null && !signal.aborted) await this.#tryOnce(this.#pending);
    }
  }

  /** Resolves when `count` changes are done, or the signal aborts. */
  async untilDone(count: number, signal: AbortSignal): Promise<void> {
    while (this.count < count && !signal.aborted) {
      await once(this.#events, "done", { signal }).catch(() => {});
    }
  }

  /** Completes the last change, after all faults have ended. Returns the problem, or null. */
  async finish(milliseconds: number): Promise<string | null> {
    const end = performance.now() + milliseconds;
    for (let problem: string | null = null; ;) {
      if (this.#pending !== null) problem = await this.#tryOnce(this.#pending);
      // Not an `else`: `#tryOnce` may just have cleared it. The answer brings `voters` up to date.
      if (this.#pending === null) {
        problem = await this.#ask((client) => client.members());
        if (problem === null) return null;
      }
      if (performance.now() > end) return `the members cannot be changed any more: ${problem}`;
    }
  }

  /**
   * Chooses the next change, and prepares its server. It is a move in place of `kind` if no more
   * servers may join, or if a removal would leave fewer than three.
   */
  async #next(kind: (typeof KINDS)[number]): Promise<MemberChange> {
    const { cluster } = this.#options;
    const { id } = this.#random.pick(cluster.servers);
    const joining = kind === "add" || kind === "replace" ? cluster.join() : null;
    if (joining !== null) {
      const address = cluster.addressOf(joining);
      const add = { type: "add", id: joining, address } as const;
      return kind === "add" ? add : { ...add, type: "replace", old: id };
    }
    if (kind === "remove" && cluster.servers.length > 3) return { type: "remove", id };
    await cluster.move(id);
    return { type: "move", id, address: cluster.addressOf(id) };
  }

  /** Asks for the pending change. @returns the problem; null if the change is done */
  async #tryOnce(change: MemberChange): Promise<string | null> {
    const options = { patienceMilliseconds: 5000 };
    const problem = await this.#ask((client) => client.changeMembers(change, options));
    if (problem !== null) return problem;
    this.#pending = null;
    this.#note(change);
    return null;
  }

  async #ask(ask: (client: StoreClient) => Promise<ClusterMembers>): Promise<string | null> {
    const client = this.#options.connect();
    try {
      this.#members = await ask(client);
      return null;
    } catch (error) {
      if (error instanceof ClientError || error instanceof MembersError) return error.message;
      throw error;
    } finally {
      client.close();
    }
  }

  #note(change: MemberChange): void {
    const { cluster, onEvent } = this.#options;
    const { counts } = this;
    const gone = removedBy(change);
    if (gone !== null) {
      cluster.leave(gone);
      this.#removed.push(gone);
    }
    if (this.#removed.length > MAX_REMOVED_RUNNING) cluster.end(this.#removed.shift() ?? "");
    if (change.type === "add") counts.added++;
    if (change.type === "remove") counts.removed++;
    if (change.type === "replace") counts.replaced++;
    if (change.type === "move") counts.moved++;
    // This wakes `untilDone`, which reads the counts.
    this.#events.emit("done");
    onEvent({ what: change.type, servers: [change.id], detail: `now ${this.voters.join(", ")}` });
  }
}

/** The server that a change removes; null if it removes none. */
function removedBy(change: MemberChange): string | null {
  if (change.type === "replace") return change.old;
  return change.type === "remove" ? change.id : null;
}
