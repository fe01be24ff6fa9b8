/** A symptom is a delivery that brings no progress, such as a rejected vote. It counts if it repeats. */
import { withNormalizedNames } from "../../protocol/answer.ts";
import type { MoveRecord } from "../move-record.ts";

const MIN_TIMES = 3;
const MAX_DESCRIBED = 4;

type Outcome =
  | { kind: "ignoresVote" }
  | { kind: "rejectsVote" }
  | { kind: "getsSnapshot"; index: string }
  | { kind: "rejectsEntries"; previous: string }
  | { kind: "ignoresEntries" }
  | { kind: "keepsCommitIndex"; leaderCommit: string; commitIndex: number };

/**
 * What `server` does with a message of the type `message`.
 *
 * For example, s2 rejects an AppendEntries of s1 with prevLogIndex 7. Once, that is normal. Three
 * times in the loop of a stall, it shows that the leader does not go back, and the counterexample
 * says so.
 */
export type Symptom = Outcome & { server: string; from: string; message: string };

/** Describes the symptoms that repeat in a loop; null if there are none. */
export function diagnosisOf(records: readonly MoveRecord[]): string | null {
  const sentences = new Set(listRepeated(records).map(describeSymptom));
  return sentences.size === 0 ? null : [...sentences].slice(0, MAX_DESCRIBED).join(" ");
}

/** One symptom that repeats when a leader's messages arrive; null if there is none. */
export function findReplicationSymptom(records: readonly MoveRecord[]): Symptom | null {
  const fromLeader = records.filter(({ received, state }) => received?.leaderTerm === state?.term);
  return listRepeated(fromLeader)[0] ?? null;
}

/** The symptoms that repeat in these moves. A server that does not answer comes first. */
export function listRepeated(records: readonly MoveRecord[]): readonly Symptom[] {
  const seen = new Map<string, { symptom: Symptom; times: number }>();
  for (const record of records) {
    const { host, received } = record;
    const outcome = findOutcome(record);
    if (received === undefined || outcome === null) continue;

    const symptom = { ...outcome, server: host.id, from: received.from, message: received.type };
    const key = JSON.stringify(symptom);
    seen.set(key, { symptom, times: (seen.get(key)?.times ?? 0) + 1 });
  }
  const repeated = [...seen.values()]
    .flatMap(({ symptom, times }) => (times >= MIN_TIMES ? symptom : []))
    .filter((symptom) => !isRefuted(symptom, records));
  const isSilent = ({ kind }: Symptom) => Number(kind === "ignoresVote");
  return repeated.sort((one, other) => isSilent(other) - isSilent(one));
}

/** A few rejections are only split votes. A reply may also leave in a later move than its request. */
function isRefuted({ kind, server, from }: Symptom, records: readonly MoveRecord[]): boolean {
  if (kind !== "rejectsVote" && kind !== "ignoresVote") return false;
  const replies = records
    .filter(({ host }) => host.id === server)
    .flatMap(readVoteReplies)
    .filter(({ to }) => to === from);
  if (kind === "rejectsVote") return replies.some((each) => each.isGranted && !each.isPreVote);
  // A server that hears a leader may ignore candidates.
  return replies.length > 0 || records.some(({ state }) => state?.role === "Leader");
}

/** The replies to requests for a vote or a pre-vote that a move has sent. */
export function readVoteReplies({ lines = [] }: MoveRecord) {
  return lines.flatMap(({ sent, preVotes }) => [
    ...sent
      .filter(({ type }) => type === "RequestVoteResponse")
      .map(({ to, voteGranted }) => ({ to, isGranted: voteGranted === true, isPreVote: false })),
    ...(preVotes?.sent ?? []).flatMap((each) =>
      each.kind === "reply" ? { to: each.peer, isGranted: each.isGranted, isPreVote: true } : [],
    ),
  ]);
}

function findOutcome({
  received,
  sent = [],
  state,
  lines: [line] = [],
  pendingWrites = 0,
}: MoveRecord): Outcome | null {
  if (received === undefined) return null;
  const replies = sent
    .filter(({ to }) => to === received.from)
    .map(({ logged }) => withNormalizedNames(logged));
  const fields = withNormalizedNames(received.logged);
  const { prevlogindex: previous, lastincludedindex: snapshot, leadercommit: commit } = fields;
  if (replies.some(({ votegranted }) => votegranted === false)) return { kind: "rejectsVote" };
  const asksForVote =
    line?.received?.type === "RequestVoteRequest" || line?.preVotes?.received?.kind === "request";
  if (asksForVote && replies.length === 0) return { kind: "ignoresVote" };
  if (snapshot !== undefined) return { kind: "getsSnapshot", index: `${snapshot}` };

  // The remaining symptoms are those of an AppendEntries request.
  if (previous === undefined) return null;
  if (replies.some(({ success }) => success === false))
    return { kind: "rejectsEntries", previous: `${previous}` };
  // The reply may wait for the write.
  if (replies.length === 0) return pendingWrites > 0 ? null : { kind: "ignoresEntries" };

  // It must commit up to the smaller of the two. A missing leaderCommit gives NaN, and no symptom.
  if (state !== undefined && state.commitIndex < Math.min(Number(commit), Number(previous)))
    return { kind: "keepsCommitIndex", leaderCommit: `${commit}`, commitIndex: state.commitIndex };
  return null;
}

function describeSymptom(symptom: Symptom): string {
  const { server, from, message } = symptom;
  switch (symptom.kind) {
    case "ignoresVote":
      return `${server} does not answer the ${message} of ${from}.`;
    case "rejectsVote":
      return `${server} rejects the ${message} of ${from} again and again.`;
    case "getsSnapshot":
      return `${from} sends ${server} the snapshot of index ${symptom.index} again and again.`;
    case "rejectsEntries":
      return `${server} rejects the same ${message} of ${from} again and again: its prevLogIndex stays ${symptom.previous}.`;
    case "ignoresEntries":
      return `${server} ignores the ${message} of ${from} again and again.`;
    case "keepsCommitIndex":
      return `${server} accepts leaderCommit ${symptom.leaderCommit} again and again, but its commit index stays ${symptom.commitIndex}.`;
  }
}
