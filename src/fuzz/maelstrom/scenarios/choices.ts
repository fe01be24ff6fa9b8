/** The messages and moments that fault scenarios choose. */
import type { Choice } from "../network.ts";
import type { Moment } from "../observer.ts";

/** The messages between these servers and all others. */
export function across(side: readonly string[]): Choice {
  return ({ from, to }) => side.includes(from) !== side.includes(to);
}

export const ALL: Choice = () => true;

/** The messages of one kind. */
export function ofKind(kind: Moment["kind"]): Choice {
  return ({ gist }) => gist?.kind === kind;
}

/** A RequestVote is sent. */
export function isCampaign({ event, kind }: Moment): boolean {
  return event === "sent" && kind === "RequestVoteRequest";
}

/** A granted vote is sent or received. */
export function isVote({ kind, isPositive }: Moment): boolean {
  return kind === "RequestVoteResponse" && isPositive;
}

/** A follower acknowledges an AppendEntries. */
export function isAcknowledgement({ event, kind, isPositive }: Moment): boolean {
  return event === "sent" && kind === "AppendEntriesResponse" && isPositive;
}
