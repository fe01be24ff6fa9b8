import type { Index } from "../../../../core/index.ts";
import type { StepRecord } from "../step-record.ts";
import type { ClusterView } from "./cluster-view.ts";

/**
 * For each waiting read, how many entries were committed when it was requested. The key is its
 * server, term, round and index.
 */
export type WaitingReads = Map<string, Index>;

/** A read sees every entry that any leader had committed before it was requested (§8). */
export function checkReads(view: ClusterView, waiting: WaitingReads, after: StepRecord): void {
  const { serverIndex, currentTerm, round, index } = after;
  const read = `${serverIndex} ${currentTerm} ${round} ${index}`;
  if (after.action === "ReadRequest") waiting.set(read, view.committed.length);
  if (after.action !== "AnswerRead") return;
  const committedBefore = waiting.get(read) ?? 0;
  waiting.delete(read);
  if (after.lastApplied >= committedBefore) return;
  view.verdict.fail(
    "ReadsSeeWhatWasCommitted",
    `${view.names[serverIndex]} answered a read having applied index ${after.lastApplied}, ` +
      `and ${committedBefore} were committed when it was asked`,
  );
}
