import type { Server, Term } from "../../../../core/index.ts";
import type { Violation } from "../../../moves/violation.ts";

/** Checks a server's rejections and redirects. */
export class Service {
  /** By server: the last term in which it committed an entry as a leader. */
  readonly #committedIn = new Map<number, Term>();

  /** A leader has committed an entry, and that is durable. */
  recordCommit(serverIndex: number, term: Term): void {
    this.#committedIn.set(serverIndex, term);
  }

  /**
   * A leader that has committed in its term must serve reads without a log entry (§8). No other
   * oracle would see a rejection: the read then goes through the log, and is only slower.
   */
  checkRejectedRead(serverIndex: number, server: Server): Violation | null {
    const { currentTerm: term, role, id } = server;
    if (role !== "Leader" || this.#committedIn.get(serverIndex) !== term) return null;
    return {
      property: "ReadsAreServed",
      explanation: `the leader ${id} has committed an entry of its term ${term}, and rejects a read`,
    };
  }

  /** The server that a redirect names must have won the election of the current term. */
  checkRedirect(
    { knownLeader, currentTerm, id, role }: Server,
    leader: string | undefined,
  ): Violation | null {
    if (knownLeader === null || knownLeader === leader || role === "Leader") return null;
    const truth = leader === undefined ? "nobody leads" : `${leader} leads`;
    return {
      property: "HintsNameLeaders",
      explanation: `${id} names ${knownLeader} as the leader of term ${currentTerm}, which ${truth}`,
    };
  }
}
