/**
 * Checks the election timer against Figure 2. A wrong timer never makes Raft unsafe, so the
 * specification does not see it. But it can delay an election for ever.
 */
import {
  type Summary,
  withNormalizedNames,
} from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type { AdvisedViolation } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord } from "../../../fuzz/targets/adapter/world/move-record.ts";

/** Where the paper leaves it open, as after a response or a change of role, both ways pass. */
export function checkTimer(
  record: MoveRecord,
  before: Summary,
  isReset: boolean,
): AdvisedViolation | null {
  const { id, state } = record.host;
  // A leader's timer does not run. It starts when the leader steps down.
  if (before.role === "Leader" || state.role === "Leader") return null;
  const event = eventOf(record, before);
  if (event === null || event.resets === isReset) return null;
  if (event.resets) {
    return {
      property: "TimerIsReset",
      explanation: `${id} ${event.text}, but did not reset its election timer. It may soon begin a needless election.`,
      advice:
        "Call {resetElectionTimer} when you grant a vote, and at each request of the current leader, also one that you reject (chapter 3; Figure 2).",
    };
  }
  // A candidate that becomes a follower may start its timer anew.
  if (state.role !== before.role) return null;
  return {
    property: "TimerKeepsRunning",
    explanation: `${id} ${event.text}, and reset its election timer. If that happens again and again, ${id} never begins an election.`,
    advice:
      "Call {resetElectionTimer} only when you grant a vote, or hear from the leader of the current term (chapter 3; Figure 2).",
  };
}

/** What happened, and whether that resets the timer; null if it may or may not. */
function eventOf({ host: { state }, call, received, sent = [] }: MoveRecord, before: Summary) {
  const mustReset = (text: string) => ({ text, resets: true });
  const mustNotReset = (text: string) => ({ text, resets: false });
  if (call?.do === "propose" || call?.do === "read")
    return mustNotReset("got a request of a client");
  if (call?.do === "snapshot") return mustNotReset("took a snapshot");
  if (received === undefined) return null;
  const { type, from, leaderTerm } = received;
  if (type === "RequestVoteRequest") {
    const grants = sent.some(({ content }) => withNormalizedNames(content).votegranted === true);
    // Figure 2 does not say what a further request does, from the candidate that has the vote.
    if (!grants)
      return state.vote === from ? null : mustNotReset(`did not grant its vote to ${from}`);
    const isNew = state.term !== before.term || state.vote !== before.vote;
    return isNew ? mustReset(`granted its vote to ${from}`) : null;
  }
  // Of the other messages, only the requests of a leader are checked.
  if (leaderTerm === null || !type.endsWith("Request")) return null;
  if (leaderTerm < state.term)
    return mustNotReset(`heard from ${from}, which led the earlier term ${leaderTerm}`);
  // Figure 2 names only AppendEntries. A snapshot that the server installs stands in for one.
  const replicates = type === "AppendEntriesRequest" || state.snapshotIndex > before.snapshotIndex;
  return replicates && leaderTerm === state.term
    ? mustReset(`heard from its leader ${from}`)
    : null;
}
