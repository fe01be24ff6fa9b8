/**
 * Checks LaterLeadersHaveCommitted: a leader has each entry that a leader of an earlier term has
 * committed. Its followers may reject such a leader for ever, so that no second entry is committed.
 * A safe design may fetch those entries after the election, so a leader counts once it has appended.
 */
import { type Call, loggedEnd } from "../../read/handlers/call.ts";
import type { Committed } from "./committed.ts";
import type { ObservedLog } from "./observed-log.ts";
import { lineText, type Origin, originOf, Violation } from "./violation.ts";

/** The line in which the leader of a term has raised its commit index to `index`. */
interface Commit {
  readonly origin: Origin;
  readonly term: number;
  readonly index: number;
}

interface ServerRecord {
  /** The last one that it has logged. */
  commitIndex: number;
  /** Its highest commit of each term that it has led. The indexes rise. */
  readonly commits: Commit[];
  /** The commit with which its last log was compared; null if it did not lead then. */
  compared: Commit | null;
  /** The term of its last entry, in the last line that has shown one. */
  lastTerm: number | undefined;
}

/** It always follows a broken rule, and no second entry need be committed. */
export class LeaderLacksEntry extends Violation {}

export class LaterLeaders {
  /** The first one. */
  violation: Violation | null = null;
  readonly #committed: Committed;
  readonly #servers = new Map<string, ServerRecord>();

  constructor(committed: Committed) {
    this.#committed = committed;
  }

  /**
   * Only a line that logs its term and its role counts. Returns the first violation, once.
   *
   * @param log it has taken this line
   */
  take(call: Call, log: ObservedLog): Violation | null {
    if (this.violation !== null) return null;
    const server = this.#servers.get(call.server) ?? this.#add(call.server);
    const { role, currentTerm, commitIndex = server.commitIndex } = call.state;
    const hasRisen = commitIndex > server.commitIndex;
    server.commitIndex = commitIndex;
    server.lastTerm =
      call.state.lastLogTerm ?? call.state.log?.entries.at(-1)?.term ?? server.lastTerm;

    if (role !== "Leader" || currentTerm === undefined) {
      server.compared = null;
      return null;
    }

    // Any other server may have learned its commit index from a later term than its own.
    if (hasRisen) noteCommit(server.commits, call, currentTerm, commitIndex);
    // An initial state is not a call that could fail.
    if (!call.isInitial && server.lastTerm === currentTerm)
      this.violation = this.#compare(server, call, currentTerm, log);
    return this.violation;
  }

  #add(name: string): ServerRecord {
    const server = { commitIndex: 0, commits: [], compared: null, lastTerm: undefined };
    this.#servers.set(name, server);
    return server;
  }

  #compare(server: ServerRecord, call: Call, term: number, log: ObservedLog): Violation | null {
    const end = loggedEnd(call.state);
    const commit = end === undefined ? null : this.#findHighestBefore(term, server);
    if (end === undefined || commit === null) return null;

    const changedFrom = call.state.log?.from ?? end + 1;
    const first = commit === server.compared ? changedFrom : 1;
    server.compared = commit;
    const lacked = log.findLacked(first, commit.index, end);
    if (lacked === null) return null;

    const { index, term: own } = lacked;
    const has = own === null ? "has no entry there" : `has an entry of term ${own} there`;
    const facts = `${commit.origin.server} has committed index ${index} as the leader of term ${commit.term} (${lineText(commit.origin, call)}). ${call.server} leads term ${term}, and ${has}.`;
    const expected = this.#committed.at(index).term ?? null;
    return new LeaderLacksEntry("OneEntryPerIndex", call, facts, [expected, own]);
  }

  /** The leader's own commits do not count: a sole voter may commit in memory, and then crash. */
  #findHighestBefore(term: number, leader: ServerRecord): Commit | null {
    let highest: Commit | null = null;
    for (const server of this.#servers.values()) {
      if (server === leader) continue;
      const commit = server.commits.findLast((each) => each.term < term);
      if (commit !== undefined && commit.index > (highest?.index ?? 0)) highest = commit;
    }
    return highest;
  }
}

function noteCommit(commits: Commit[], call: Call, term: number, commitIndex: number): void {
  const index = Math.min(commitIndex, loggedEnd(call.state) ?? commitIndex);
  const last = commits.at(-1);
  if (index <= (last?.index ?? 0)) return;

  if (last?.term === term) commits.pop();
  commits.push({ origin: originOf(call), term, index });
}
