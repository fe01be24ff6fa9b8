/** What the guesser makes: an entry of a mapping, and the evidence for it. */
import { requireRule } from "../../../kernel/read/mapping.ts";
import type { Rule } from "../../../kernel/read/notation.ts";
import { remember } from "../remember.ts";

export type Evidence =
  /** Its name and its values fit. */
  | "name"
  /** A needed field is missing, and these values fit it. */
  | "values"
  /** Nothing rules it out, so the only test is to check the trace with it. */
  | "none";

export interface Guess extends Rule {
  /** A value that the entry reads. */
  readonly example: unknown;
  readonly evidence: Evidence;
}

const parseOnce = remember(requireRule);

/** @param entry in the notation of a mapping, as the user will confirm it */
export function makeGuess(entry: string, example: unknown, evidence: Evidence = "name"): Guess {
  return { ...parseOnce(entry), example, evidence };
}

/** Whether the name or the values of a field suggest this guess. */
export function hasEvidence({ evidence }: Guess): boolean {
  return evidence !== "none";
}

const REPLIES = ["RequestVoteResponse", "AppendEntriesResponse", "InstallSnapshotResponse"];

/** Whether an entry says that a type is a reply. */
export function makesReply({ field, right }: Rule): boolean {
  return field === "kind" && REPLIES.includes(right);
}

/** Whether a field says yes or no to a request. */
export function isAnswer(field: string): boolean {
  return field === "success" || field === "voteGranted";
}
