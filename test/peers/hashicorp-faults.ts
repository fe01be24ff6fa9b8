/** Recognises the faults that hashicorp-raft/README.md lists, in a handler trace. */
import type { Explanation } from "../../trace-check/index.ts";
import type { Line } from "../trace-check/damage/correct-runs.ts";

/** The messages of a line that have an earlier term than their sender. */
const sentUnderOldTerm = ({ sent = [], state }: Line): Line[] =>
  sent.filter(({ term }: Line) => term < state.currentTerm);

/** Whether the lines up to the failure show one of those faults. */
export function isKnownFault({ line, server, property }: Explanation, trace: readonly Line[]) {
  const lines = trace.slice(0, line);
  const last = lines.at(-1) as Line;
  if (sentUnderOldTerm(last).length > 0) return true;
  const { state, received } = last;
  if (received?.type === "InstallSnapshotRequest") {
    // A snapshot under an old term fails at its receiver, so the fault is in a line of the sender.
    if (property === "CommitIsNotAhead")
      return lines
        .filter((each) => each.server === received.from)
        .flatMap(sentUnderOldTerm)
        .some(({ id }) => id === received.id);
    if (state.log[1].length > 0) return true;
  }
  let lastChange = 0;
  let forgotMembers = false;
  for (const each of lines.filter((each) => each.server === server)) {
    const [from, entries] = each.state.log;
    const at = entries.findLastIndex((entry: object) => "configuration" in entry);
    if (at >= 0) lastChange = from + at;
    forgotMembers ||= each.received?.lastIncludedIndex < lastChange;
  }
  // The server counts the old members, or derives its next change from them.
  return forgotMembers && /Counts|Majority|IsOneVoterApart/.test(property ?? "");
}
