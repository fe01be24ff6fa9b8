/**
 * Finds logged values that contradict each other, whatever the missing lines hold. It shares no code
 * with the checker, and takes the file as the order of time.
 */
import type { Line } from "../damage/correct-runs.ts";
import { findKind, toList } from "./recordings.ts";

const isOfLeader = (message: Line) => /append|heartbeat|snapshot/.test(findKind(message));
const findEnd = (request: Line): number =>
  request.lastIncludedIndex ?? (request.prevLogIndex ?? 0) + toList(request.entries).length;

/** By its name, whether a trace has a contradiction. */
export const CONTRADICTIONS: Readonly<
  Record<string, (lines: readonly Line[], header: Line) => boolean>
> = {
  "an entry behind the shown end of a log": (lines) => listStretches(lines).some(exceedsItsEnd),
  "a leader without votes, after three replies in an earlier term": (lines, header) =>
    !header.votersChange &&
    header.format.endsWith("wire") &&
    listStretches(lines).some((it) => leadsWithoutVotes(it, header)),
  "a commit before the leader's": (lines) =>
    isAheadOfLeader(lines, ({ state }) => [state.commitIndex]),
  "an answer beyond the leader's commit": (lines) =>
    isAheadOfLeader(lines, ({ answered }) => toList(answered).map(({ index }) => index)),
};

/** The lines of each server, from one restart or gap to the next. */
function listStretches(lines: readonly Line[]): Line[][] {
  const all: Line[][] = [];
  for (const line of lines) {
    const last = all.findLast((it) => it[0]?.server === line.server);
    if (last === undefined || line.restarted || line.seq > last.at(-1)?.seq + 1) all.push([line]);
    else last.push(line);
  }
  return all;
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
function exceedsItsEnd(stretch: readonly Line[]): boolean {
  const requests: Line[] = [];
  let end = Number.POSITIVE_INFINITY;
  const first = stretch.findIndex(({ restarted, received }) => restarted || received);
  for (const { received, sent, state } of first < 0 ? [] : stretch.slice(first)) {
    if (state || toList(sent).some(isOfLeader)) return false;
    requests.push(...toList(received).filter(isOfLeader));
    for (const it of requests.toSorted((a, b) => (a.prevLogIndex ?? 0) - (b.prevLogIndex ?? 0)))
      if ((it.prevLogIndex ?? 0) <= end) end = Math.max(end, findEnd(it));

    for (const message of toList(sent)) {
      const kind = findKind(message);
      const request = requests.findLast(({ id, from }) => id === message.id && from === message.to);
      if (
        kind === "ack" &&
        (message.matchIndex ?? (request?.entries?.length ? findEnd(request) : 0)) > end
      )
        return true;
      if (kind === "ask" && message.lastLogIndex > end) return true;
      const hasLooked =
        kind === "pre-vote" || (kind === "rejection" && request?.term >= message.term);
      if (hasLooked && message.lastLogIndex > 0) end = Math.min(end, message.lastLogIndex);
    }
  }
  return false;
}

function leadsWithoutVotes(stretch: readonly Line[], { servers, voters = servers }: Line): boolean {
  const messages = stretch.flatMap(({ received, sent }) => [...toList(received), ...toList(sent)]);
  const own = new Set(stretch.flatMap(({ sent }) => toList(sent)));
  const replies = messages.filter(
    (it, at) => own.has(it) && findKind(it) === "ack" && isOfLeader(messages[at - 1] ?? {}),
  );
  const settled = replies.find((it, at) => it.term === replies[at - 2]?.term)?.term;

  return [...own].some((request) => {
    if (!/append|heartbeat/.test(findKind(request)) || !(request.term > settled)) return false;
    const votes = messages.filter(
      (it) => !own.has(it) && findKind(it) === "vote" && it.term === request.term,
    );
    return 2 * (new Set(votes.map(({ from }) => from)).size + 1) <= voters.length;
  });
}

/** Only the first term has no earlier leader that may have committed more. Later, a rise shows the same. */
function isAheadOfLeader(
  lines: readonly Line[],
  listClaims: (line: Line) => readonly number[],
): boolean {
  const leaders = new Map<number, { server: string; first: number; highest: number }>();
  return lines.some((line) => {
    const { server, state } = line;
    if (state === undefined) return false;
    const { currentTerm, role, commitIndex } = state;
    if (role === "Leader" && !leaders.has(currentTerm))
      leaders.set(currentTerm, { server, first: commitIndex, highest: 0 });

    const leader = leaders.get(currentTerm);
    if (leader === undefined) return false;
    if (leader.server === server) leader.highest = Math.max(leader.highest, commitIndex);
    const isKnown = currentTerm === 1 || leader.highest > leader.first;
    return isKnown && listClaims(line).some((index) => index > leader.highest);
  });
}
