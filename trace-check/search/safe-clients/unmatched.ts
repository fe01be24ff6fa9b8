/**
 * A program may change a command before it appends it, as by adding a time. So an entry that no
 * request has may be a rejected command. Each rejection that such an entry may contradict is
 * counted.
 */
import { wordsOf } from "../../read/handlers/entries.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import { RecentSet } from "../../violations/invariants/recent.ts";
import type { Cluster } from "../safe-raft/cluster.ts";
import { REMEMBERED_REQUESTS, type Request } from "./requests.ts";

const ABOUT_MEMBERS = /voter|learner|member|peer|conf|server|node/i;

/** Compares the entries that no request has with the rejections. */
export class UnmatchedEntries {
  readonly #undecided: Undecided;
  /** The number of the last such entry. */
  #lastNumber = 0;
  /** The ids of the last rejected requests that are not counted. */
  readonly #rejected = new Set<string>();
  /** The commands of the last such entries. A line may log a request after its entry. */
  readonly #commands = new RecentSet<string>();

  constructor(undecided: Undecided) {
    this.#undecided = undecided;
  }

  /**
   * Records a new entry that no request has. It may be any command that was rejected before.
   *
   * @param number the number of its command in the spec
   */
  add(number: number, command?: string): void {
    this.#lastNumber = number;
    if (command !== undefined) this.#commands.add(command);
    if (this.#rejected.size === 0) return;
    for (const id of this.#rejected) this.#undecided.add(id);
    this.#rejected.clear();
  }

  /** A rejected request is asked again, so it may run. */
  ask({ id }: Request): void {
    if (this.#rejected.size > 0) this.#rejected.delete(id);
  }

  /**
   * Counts a rejection as undecided if such an entry may be its command. Otherwise a later entry
   * still may be. Call it when the last attempt is rejected.
   */
  reject({ id, command, lastEntry }: Request, isInTimeOrder: boolean): void {
    const rejected = this.#rejected;
    // In the order of time, only an entry after the request counts. In separate files, any does.
    const hasLaterEntry = this.#lastNumber > (isInTimeOrder ? lastEntry : 0);
    if (hasLaterEntry || this.#commands.has(command as string)) this.#undecided.add(id);
    else if (rejected.add(id).size > REMEMBERED_REQUESTS)
      rejected.delete(rejected.values().next().value as string);
  }
}

/** Whether a command may ask for a change of the members: it speaks of them, or names a server. */
export function mayChangeMembers(command: string, { servers }: Cluster): boolean {
  if (ABOUT_MEMBERS.test(command)) return true;
  const words = wordsOf(command);
  return servers.some(({ name }) => words.includes(name));
}
