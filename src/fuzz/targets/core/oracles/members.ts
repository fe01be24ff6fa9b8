import type { Entry, ServerId } from "../../../../core/index.ts";
import { COMMITTING_ACTIONS } from "../../../../trace/protocol/index.ts";
import type { StepRecord } from "../step-record.ts";
import { type ClusterView, entryText, isSameEntry } from "./cluster-view.ts";

/** The voters in a configuration entry. */
interface Members {
  readonly voters: readonly ServerId[];
  readonly newVoters: readonly ServerId[];
}

/** A configuration in a log, with its index. */
interface IndexedMembers extends Members {
  readonly index: number;
}

/** How the core begins the command of a configuration. The oracles share no code with it. */
const PREFIX = "§members ";

/**
 * Checks the properties of `spec/RaftMembership.tla` on one step. Committed entries are durable, at
 * most one change is uncommitted, and majorities of successive configurations intersect.
 */
export function checkMembers(view: ClusterView, after: StepRecord): void {
  if (after.action === "Timeout" || after.action === "HandleTimeoutNow") {
    checkCandidate(view, after);
  }
  if (after.logChangedFrom === 0 && !COMMITTING_ACTIONS.includes(after.action)) return;
  checkDurable(view);
  if (after.action === "ChangeConfiguration") checkChange(view, after);
}

/** The configurations in a log, the latest first; the first members come last. */
function* configurations(view: ClusterView, log: readonly Entry[]): Generator<IndexedMembers> {
  for (let index = log.length; index > 0; index--) {
    const command = log[index - 1]?.command ?? null;
    if (command?.startsWith(PREFIX) !== true) continue;
    yield { index, ...(JSON.parse(command.slice(PREFIX.length)) as Members) };
  }
  yield { index: 0, voters: view.firstVoters ?? view.names, newVoters: [] };
}

function latest(view: ClusterView, serverIndex: number): IndexedMembers {
  const [found] = configurations(view, view.logs[serverIndex] ?? []);
  return found ?? { index: 0, voters: view.names, newVoters: [] };
}

/** Whether the servers for which `isIncluded` holds are a majority of each set of voters. */
function isQuorum(
  { voters, newVoters }: Members,
  isIncluded: (server: ServerId) => boolean,
): boolean {
  return [voters, newVoters].every(
    (set) => set.length === 0 || 2 * set.filter(isIncluded).length > set.length,
  );
}

/** A server that lacks a committed entry can never be elected, in any configuration. */
function checkDurable(view: ClusterView): void {
  const { committed, logs, names } = view;
  const last = committed.at(-1)?.entry;
  if (last === undefined) return;
  for (const [serverIndex, log] of logs.entries()) {
    // By Log Matching, a log with the last committed entry has all of them.
    if (isSameEntry(log[committed.length - 1], last)) continue;
    // The election restriction (§5.4.1). Terms and earlier votes do not matter, because the server
    // can campaign in a later term.
    const wouldVote = (voter: ServerId): boolean => {
      const other = logs[names.indexOf(voter)] ?? [];
      const [term, otherTerm] = [log.at(-1)?.term ?? 0, other.at(-1)?.term ?? 0];
      return term > otherTerm || (term === otherTerm && log.length >= other.length);
    };
    // A candidate counts votes by the latest configuration in its own log, committed or not.
    if (!isQuorum(latest(view, serverIndex), wouldVote)) continue;
    view.verdict.fail(
      "CommittedIsDurable",
      `${entryText(last)} is committed at index ${committed.length}; ${names[serverIndex]} lacks it and could be elected`,
    );
  }
}

/**
 * Checks a new configuration: no other change is uncommitted, and each of its majorities meets each
 * of the configuration before.
 */
function checkChange(view: ClusterView, after: StepRecord): void {
  const { names, committed, verdict } = view;
  const all = [...configurations(view, view.logs[after.serverIndex] ?? [])];
  const [next, now] = all;
  if (next === undefined || now === undefined) return;
  if (all.filter(({ index }) => index > committed.length).length > 1) {
    verdict.fail(
      "OneChangeAtATime",
      `${names[after.serverIndex]} changes the members at index ${next.index}, and the change at ${now.index} is not committed`,
    );
  }
  // Try every split into two sides. Each bit is the side of one server.
  for (let sides = 0; sides < 2 ** names.length; sides++) {
    const isOnFirstSide = (server: ServerId): boolean =>
      ((sides >> names.indexOf(server)) & 1) === 1;
    if (!isQuorum(now, isOnFirstSide) || !isQuorum(next, (server) => !isOnFirstSide(server)))
      continue;
    verdict.fail(
      "SuccessiveMajoritiesMeet",
      `${names.filter(isOnFirstSide).join(", ")} decide by the members of index ${now.index}, and the others by those of ${next.index}`,
    );
    return;
  }
}

/**
 * A server without a vote begins no election: neither a learner, nor a server that knows it was
 * removed.
 */
function checkCandidate(view: ClusterView, after: StepRecord): void {
  const name = view.names[after.serverIndex] ?? "";
  for (const { index, voters, newVoters } of configurations(
    view,
    view.logs[after.serverIndex] ?? [],
  )) {
    if (voters.includes(name) || newVoters.includes(name)) return;
    // A server may campaign until it knows that its removal is committed.
    if (index <= after.commitIndex) break;
  }
  view.verdict.fail("CandidatesVote", `${name} begins an election in which it has no vote`);
}
