/** The names by which `--allow` takes some of the steps that break a rule, and not all. */
import type { Call } from "../../read/handlers/call.ts";

/** `report/explain/` has the words of each safe design, and its test. */
export const DESIGN_NAMES = [
  "voteForKnownLeader",
  "candidateTakesSnapshot",
  "ownVoteNotRecorded",
  "soleVoterSkipsVote",
  "largeChange",
  "resumesWithoutUnsent",
  "soleVoterInMemory",
  "rejectsUnsent",
  "commitOutlivesTerm",
  "commitFromPreVote",
  "allVotersHold",
  "losesUncommitted",
  "readsBeforeApply",
  "rejectionShowsMatch",
] as const;

export type DesignName = (typeof DESIGN_NAMES)[number];

const REQUESTS = ["RequestVoteRequest", "AppendEntriesRequest", "InstallSnapshotRequest"];

/**
 * The parts of a Raft. Each request has code of its own. Replies, writes and timers often end in
 * shared code, such as that which advances the commit index.
 */
export const HANDLERS = [...REQUESTS, "election", "other"];

/**
 * A rule in the handler of one call, such as `VoteIsFree@RequestVoteRequest`.
 *
 * @param roleBefore what the server had logged before that call
 */
export function nameCase(
  rule: string,
  { state, received }: Call,
  roleBefore: string | undefined,
): string {
  if (state.role === "Leader" && roleBefore !== "Leader") return `${rule}@election`;
  return `${rule}@${REQUESTS.find((type) => type === received?.type) ?? "other"}`;
}

/** A name without its handler, if it has one. */
export function omitHandler(name: string): string {
  const handler = HANDLERS.find((each) => name.endsWith(`@${each}`));
  return handler === undefined ? name : name.slice(0, -handler.length - 1);
}
