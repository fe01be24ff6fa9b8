/** Notices a server that works on after its step `stop`. Its restart would then test nothing. */
import { isLeaders, type Message } from "../plan/message.ts";
import type { Server } from "../plan/server.ts";

/** One campaign may have begun before the stop, in a thread that was slow. */
const MAX_CAMPAIGNS = 1;
/** A queue of calls may drain for some time. */
const MAX_BUSY_WAITS = 8;

export class StoppedServers {
  /** By server: the terms of its campaigns since the stop, and the waits with a request. */
  readonly #work = new Map<Server, { terms: Set<number>; waits: Set<number> }>();

  /** Called at each step `stop`. */
  reset(server: Server): void {
    this.#work.set(server, { terms: new Set(), waits: new Set() });
  }

  /** Takes a message before the plan does. If it shows new work, this says which. */
  findNewWork(server: Server, message: Message, now: number): string | undefined {
    const work = this.#work.get(server);
    if (work === undefined || server.runs || server.isChanging) return undefined;

    const { kind, term } = message;
    if (kind === "campaign" && term > server.term) work.terms.add(term);
    if (kind === "campaign" || kind === "preVote" || isLeaders(message)) work.waits.add(now);
    if (work.terms.size > MAX_CAMPAIGNS) return `began an election for term ${term}`;
    return work.waits.size > MAX_BUSY_WAITS ? "went on sending requests" : undefined;
  }
}
