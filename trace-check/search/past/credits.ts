/** The first commits of a leader, and the acknowledgements that the trace has for each. */
import type { Line } from "../../kernel/read-line.ts";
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
  const { leader, base } = opening.tree.get(term);
  const { lines } = opening.get(leader);
  const requests = new Requests();
  const acknowledged = new Map<number, number>();
  const lowestSent = new Map<number, number>();
  /** The followers with a reply that does not say how far it reaches. */
  const vague = new Set<number>();
  const commits: FirstCommit[] = [];
  let isFirst = true;
  let hasLeft = false;
  let highest = 0;
  /** Once it has committed all that it has sent, its next entries are new, and need logged replies. */
  let hasCaughtUp = false;
  /** The indexes of its own entries that its requests and states have called committed. */
  const counted = new Set<number>();

  for (const line of lines) {
    for (const reply of line.received) {
      hasLeft ||= isOfLeader(reply) && (reply.term ?? 0) > term;
      if (reply.kind !== "Ack" || reply.term !== term) continue;
      const isNamed = reply.id !== undefined && opening.header.format === "wire";
      const request = isNamed ? requests.find(reply, opening.header) : undefined;
      const index = reply.index ?? (request && findLastIndex(request));
      if (index === undefined) vague.add(reply.from);
      else acknowledged.set(reply.from, Math.max(index, acknowledged.get(reply.from) ?? 0));
    }

    hasLeft ||= line.sent.some((it) => isOfLeader(it) && (it.term ?? 0) > term);
    const index = findClaim(line, term, hasLeft);
    const isOnlyApplied = line.applied?.[0]?.index !== undefined;
    if (!isFirst && !isOnlyApplied && index > (base?.index ?? 0)) counted.add(index);
    if (counted.size > MAX_ASSUMED_COMMITS) break;
    if (!hasCaughtUp && index > (commits.at(-1)?.index ?? 0)) {
      const holders = [...acknowledged].flatMap(([it, end]) => (end >= index ? it : []));
      const behind = [...lowestSent].flatMap(([it, first]) => (first <= index ? it : []));
      commits.push({
        index,
        isFirst,
        holders,
        behind,
        followsReply: holders.length + vague.size > 0,
      });
    }
    hasCaughtUp ||= lowestSent.size > 0 && index === highest;
    highest = Math.max(highest, index);

    isFirst &&= line.state.commitIndex === undefined;
    for (const request of line.sent.filter((it) => isOfLeader(it) && it.term === term)) {
      const { kind, to, index: previous = 0, count } = request;
      requests.add(request);
      highest = Math.max(highest, findLastIndex(request));
      hasCaughtUp ||= kind === "Entries" && index > 0 && previous === index && index === highest;
      // A heartbeat that names no entry may have less than the commit index.
      isFirst &&= kind === "Commit" || findLastIndex(request) === 0;
      if (count) lowestSent.set(to, Math.min(previous + 1, lowestSent.get(to) ?? Infinity));
    }
  }

  const shown = findOldEnd(lines[0], term);
  return {
    commits,
    horizon:
      shown ??
      (counted.size > MAX_ASSUMED_COMMITS || lines.length === OPENING_LINES ? highest : Infinity),
  };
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
