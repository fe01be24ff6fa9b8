/** The first commits of a leader, and the acknowledgements that the trace has for each. */
import type { Line } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import { findLastIndex, isOfLeader } from "./made-up.ts";
import { OPENING_LINES, type Opening, Requests } from "./opening.ts";
import { findEnd } from "./tree.ts";

/**
 * After a late start, only so many commits of a leader may rest on what came before the trace.
 * @limit traces
 */
export const MAX_ASSUMED_COMMITS = 8;

export interface FirstCommit {
  readonly index: number;
  /** Whether the leader has shown no commit index before, so that this one may be old. */
  readonly isFirst: boolean;
  /** The followers whose acknowledgements it has received by then. */
  readonly holders: readonly number[];
  /** Whether any reply may have led to the commit. */
  readonly followsReply: boolean;
  /** The followers that it has sent such entries to. So they had not acknowledged them before. */
  readonly behind: readonly number[];
}

export interface FirstCommits {
  readonly commits: readonly FirstCommit[];
  /** The leader has written all later entries within the trace. */
  readonly horizon: number;
}

/** Goes through the lines of a term's leader. */
export function findFirstCommits(opening: Opening, term: number): FirstCommits {
  const { lines } = opening.get(opening.tree.get(term).leader);
  const leader = new LeaderLines(opening, term);
  const hasTakenAll = lines.every((line) => leader.take(line)) && lines.length < OPENING_LINES;
  const horizon = findOldEnd(lines[0], term) ?? (hasTakenAll ? Infinity : leader.highest);
  return { commits: leader.commits, horizon };
}

/** What the lines of one leader have shown so far. */
class LeaderLines {
  readonly commits: FirstCommit[] = [];
  /** The highest index that it has sent or committed. */
  highest = 0;
  readonly #opening: Opening;
  readonly #term: number;
  readonly #requests = new Requests();
  /** By follower. */
  readonly #acknowledged = new Map<number, number>();
  readonly #lowestSent = new Map<number, number>();
  /** The indexes of its own entries that its requests and states have called committed. */
  readonly #counted = new Set<number>();
  /** Whether some reply does not say how far it reaches. */
  #hasVagueReply = false;
  #hasShownCommit = false;
  #hasLeft = false;
  /** Once it has committed all that it has sent, its next entries are new, and need logged replies. */
  #hasCaughtUp = false;

  constructor(opening: Opening, term: number) {
    this.#opening = opening;
    this.#term = term;
  }

  /** False if nothing from this line on may rest on the past. */
  take(line: Line): boolean {
    const { received, sent, state } = line;
    const term = this.#term;
    this.#hasLeft ||= [...received, ...sent].some((it) => isOfLeader(it) && (it.term ?? 0) > term);
    for (const reply of received)
      if (reply.kind === "Ack" && reply.term === term) this.#receive(reply);

    const index = findClaim(line, term, this.#hasLeft);
    if (this.#isOwnCommit(line, index)) this.#counted.add(index);
    if (this.#counted.size > MAX_ASSUMED_COMMITS) return false;
    this.#commit(index);

    this.#hasShownCommit ||= state.commitIndex !== undefined;
    for (const request of sent.filter((it) => isOfLeader(it) && it.term === term))
      this.#send(request, index);
    return true;
  }

  #receive(reply: Message): void {
    const { header } = this.#opening;
    const isNamed = reply.id !== undefined && header.format === "wire";
    const request = isNamed ? this.#requests.find(reply, header) : undefined;
    const index = reply.index ?? (request && findLastIndex(request));
    if (index === undefined) this.#hasVagueReply = true;
    else
      this.#acknowledged.set(reply.from, Math.max(index, this.#acknowledged.get(reply.from) ?? 0));
  }

  #isOwnCommit({ applied }: Line, index: number): boolean {
    const { base } = this.#opening.tree.get(this.#term);
    const isOnlyApplied = applied?.[0]?.index !== undefined;
    return this.#hasShownCommit && !isOnlyApplied && index > (base?.index ?? 0);
  }

  #commit(index: number): void {
    if (!this.#hasCaughtUp && index > (this.commits.at(-1)?.index ?? 0)) {
      const holders = [...this.#acknowledged].flatMap(([it, end]) => (end >= index ? it : []));
      const behind = [...this.#lowestSent].flatMap(([it, first]) => (first <= index ? it : []));
      const followsReply = holders.length > 0 || this.#hasVagueReply;
      this.commits.push({ index, isFirst: !this.#hasShownCommit, holders, behind, followsReply });
    }

    this.#hasCaughtUp ||= this.#lowestSent.size > 0 && index === this.highest;
    this.highest = Math.max(this.highest, index);
  }

  #send(request: Message, committed: number): void {
    const { kind, to, index: previous = 0, count } = request;
    this.#requests.add(request);
    this.highest = Math.max(this.highest, findLastIndex(request));
    if (kind === "Commit") return;

    this.#hasCaughtUp ||= committed > 0 && previous === committed && committed === this.highest;
    // A heartbeat that names no entry may have less than the commit index.
    this.#hasShownCommit ||= findLastIndex(request) > 0;
    if (count)
      this.#lowestSent.set(to, Math.min(previous + 1, this.#lowestSent.get(to) ?? Infinity));
  }
}

/** The highest index that a line of a leader takes for committed in its term. */
function findClaim({ sent, state, applied = [] }: Line, term: number, hasLeft: boolean): number {
  const own = sent.filter((it) => isOfLeader(it) && it.term === term);
  const indexes = own.map(({ kind, index, leaderCommit }) =>
    kind === "Commit" ? index : leaderCommit,
  );
  if (state.currentTerm === term) indexes.push(state.commitIndex, state.lastApplied);
  if (!hasLeft) indexes.push(applied.at(-1)?.index);
  return Math.max(0, ...indexes.map((it) => it ?? 0));
}

/** Where a leader's log has ended before its first line, if that line shows it. */
function findOldEnd(first: Line | undefined, term: number): number | undefined {
  if (first?.state.role !== "Leader" || first.state.currentTerm !== term) return undefined;
  const end = findEnd(first.state);
  const isAccepted = ({ id, command }: Line["asked"][number]) =>
    command !== undefined && !first.answered.some((it) => it.id === id && it.index === undefined);
  return (
    end &&
    end - Math.min(first.asked.filter(isAccepted).length, first.state.log?.entries.length ?? end)
  );
}
