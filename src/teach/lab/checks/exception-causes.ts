/** An exception names no rule of Raft. This finds the rule for the move in which the code threw. */
import {
  type Summary,
  withNormalizedNames,
} from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type { LikelyCause } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord } from "../../../fuzz/targets/adapter/world/move-record.ts";

const SENDING =
  "A leader sends each follower the entries from its next index on. That index stays between 1 and one past the leader's log (§5.3).";
const SENDING_SNAPSHOT =
  "A leader sends its snapshot to a follower whose next entry is in that snapshot. The log has only the entries behind it (§7).";
const SERVICE =
  "A service executes each request once, on every server. A request may come from a new client, again, or late, and a snapshot must restore all sessions (§8).";
const READING = "A leader serves a read after a majority has confirmed its term (§8).";

/** By the type of a message, or else by the call. */
const RULES: Readonly<Record<string, string>> = {
  start:
    "A server restarts with the term, the vote, the log and the snapshot that it has saved (Figure 2).",
  timeout:
    "A candidate asks for votes with the index and the term of its last entry. If its log is empty, they are those of its snapshot, or 0 (§5.4.1).",
  RequestVoteRequest:
    "A voter compares the candidate's last entry with its own. If its log is empty, that is the last entry of its snapshot, or index 0 (§5.4.1).",
  RequestVoteResponse:
    "Only a candidate counts votes, and only those of its term. A new leader begins to send behind its last entry (§5.2).",
  AppendEntriesRequest:
    "A follower checks the entry before the request, replaces only entries that conflict, and commits only what the request covers (§5.3).",
  AppendEntriesResponse:
    "Only a leader counts a response, and only one of its term. A response may be late or repeated (§5.3).",
  InstallSnapshotRequest:
    "A follower loads only a snapshot that is ahead of its commit index. It keeps its later entries only if it has the snapshot's last entry (§7).",
  snapshot:
    "A snapshot ends at the last applied entry, and keeps that entry's index and term. Later entries stay in the log (§7).",
  heartbeat: SENDING,
  propose: "Only a leader appends a command, and then replicates it (§5.3).",
  read: READING,
  ConfirmLeadershipRequest: READING,
  ConfirmLeadershipResponse: READING,
};

/** Null unless the last move has thrown. */
export function causeOfException(
  property: string,
  moves: readonly MoveRecord[],
  { hasService }: { hasService: boolean },
): LikelyCause | null {
  const last = moves.at(-1);
  // The first start of a server is not a move, and no rule of Raft applies to it.
  if (property !== "NeverThrows" || !last?.move) return null;
  // The earlier stages have tested the Raft, and any of its handlers may call the service.
  if (hasService) return { diagnosis: `The rule for this stage: ${SERVICE}`, instead: "" };
  const rule = RULES[last.received?.type ?? last.call?.do ?? ""];
  if (rule === undefined) return null;
  // A call that throws shows no state, so the host still has the one before it.
  const special = specialCase(last, last.host.state);
  return { diagnosis: special ?? `The rule for this move: ${rule}`, instead: "" };
}

/** The rule for a request or a log that does not have the index which the code probably used. */
function specialCase({ host: { id }, received, call }: MoveRecord, state: Summary): string | null {
  const { prevlogindex: previous } = withNormalizedNames(received?.content ?? {});
  if (typeof previous === "number" && previous > state.lastIndex)
    return `The request follows entry ${previous}, and the log of ${id} ends at ${state.lastIndex}. The rule: a follower rejects a request whose previous entry it lacks, also a heartbeat (§5.3).`;
  if (typeof previous === "number" && previous < state.snapshotIndex)
    return `The request begins inside the snapshot of ${id}. The rule: the entries of a snapshot are committed, so they match, and a follower skips them (§7).`;
  const sends = /^(heartbeat|propose|AppendEntriesResponse)$/.test(
    received?.type ?? call?.do ?? "",
  );
  return sends && state.role === "Leader" && state.snapshotIndex > 0
    ? `${id} has a snapshot up to entry ${state.snapshotIndex}. The rule for this move: ${SENDING_SNAPSHOT}`
    : null;
}
