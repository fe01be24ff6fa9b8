/** Whether the unread values of a pass need anything from the user. */
import { counted } from "../../../src/support/counted.ts";

/**
 * A trace that is logged as well as it can be still has these kinds. Any other kind is shown for a
 * review, so a new or renamed kind is never called harmless.
 */
const ROUTINE = new Set([
  "nextIndex",
  "learners",
  "placeholders",
  "the field time of the line",
  "the field note of the line",
  "rejections",
  "pre-votes",
  "replies that promise nothing",
  "restarts, which only allow more",
  "settings in the header",
  "requests without a result",
  "commands that are logged once",
  "the ids of reads and rejections",
  "the id of a lost message",
  "the end of an empty log",
  "the term of an empty snapshot",
  "the term of a late message",
  "the entries of witnesses",
  "whether a server follows or campaigns",
  "votesGranted outside a campaign",
  "matchIndex that no commit rests on",
  "sends after the last line of their server",
  // Of the traces of etcd's raft.
  "the fields around an event",
  "the name and other fields of an event",
  "the type of a heartbeat",
  "the voters of a follower",
  "messages to oneself",
  "lines that a crash has undone",
]);

/** A server may learn late what the spec knows, so a lower index is no bug. */
const BELOW_LIMIT = " below its limit";

/** A field or a type of message that the format does not have. Only its author knows what it means. */
const OWN_NAME = /^(the field|messages of the type) /;

/** What a short report says about such names. */
export const OWN_NAMES_ADVICE =
  "That is fine, unless one holds a term, a vote, entries, a commit index or a digest";

/** The kinds that are worth a look. */
export function listUnusual(kinds: readonly string[]): readonly string[] {
  return kinds.filter((kind) => !ROUTINE.has(kind) && !kind.endsWith(BELOW_LIMIT));
}

/** Whether the kind is a field or a type of message of the user's own. */
export function isOwnName(kind: string): boolean {
  return OWN_NAME.test(kind);
}

/** @param kinds those of the unread values, the most frequent first */
export function adviseOnUnread(kinds: readonly string[], { hasAssumptions = false } = {}): string {
  const unusual = listUnusual(kinds);
  const gap = unusual.find((kind) => !isOwnName(kind));
  if (gap === undefined && hasAssumptions) return "review what is assumed";
  if (unusual.length === 0) return "no action needed";
  if (gap === undefined)
    return "no action needed, unless a field or message of your own holds a term, a vote, entries or a commit index";

  const more =
    unusual.length > 1 ? ` and ${counted(unusual.length - 1, "other kind")} (see --verbose)` : "";
  return `review "${gap}"${more}: a bug could hide there`;
}
