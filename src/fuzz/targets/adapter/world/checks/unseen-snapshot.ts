/**
 * A slip of an adapter: one call appends an entry, commits it and compacts it. No answer shows that
 * entry, so the checker may take its commit for a wrong one.
 */
import type { Summary } from "../../protocol/answer.ts";
import type { Members } from "../members.ts";
import type { MoveRecord } from "../move-record.ts";

/**
 * Sets the `slip` of a move whose snapshot goes beyond the log before it. Only a leader that needs no
 * other server can commit in the call that appends. Any other such snapshot was received, or is a bug.
 */
export function noteUnseenSnapshot(
  record: MoveRecord,
  before: Summary,
  { members, commitQuorum }: { members: Members; commitQuorum: number | null },
): void {
  const { host, call } = record;
  const { role, snapshotIndex, commitIndex } = host.state;
  if (snapshotIndex <= before.snapshotIndex || call?.do === "start" || call?.do === "snapshot")
    return;
  const commitsAlone = commitQuorum === 1 || members.inUse(host).voterSets.flat().length === 1;
  if (role !== "Leader" || commitIndex < snapshotIndex || !commitsAlone) return;
  record.slip = `${host.id} takes a snapshot up to index ${snapshotIndex} in the call "${call?.do}" that appends that entry, so no answer has shown the entry. That is a slip of the adapter. Let it take the snapshot in a later call.`;
}
