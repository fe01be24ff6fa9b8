/** What it can do to a check if an entry is missing or wrong. */
import type { Rule } from "../../kernel/read/notation.ts";
import { REQUEST_TERM } from "../../kernel/read/notation.ts";
import { type Census, hasKind } from "../../read/mapping/census.ts";
import { type Guess, makesReply } from "../../read/mapping/guess/guess.ts";
import { ALL_VALUES, type Doubted, type Value } from "../../verdict/doubt.ts";

/** Whether an entry only adds a value to compare, as `state.commitIndex=commit` does. */
export function onlyAdds({ place, field }: Rule): boolean {
  switch (place) {
    case "state":
      return !["snapshotIndex", "snapshotTerm", "word"].includes(field);
    case "line":
      return ["applied", "asked", "answered"].includes(field);
    case "message":
      return field === "matchIndex" || field === "configuration";
    case "entry":
      return field === "payload";
    default:
      return ["applied", "asked", "answered"].includes(place);
  }
}

/** Whether an entry takes messages out of the check. */
export function makesPreVote({ field, right }: Rule): boolean {
  return field === "preVote" || (field === "kind" && right === "PreVote");
}

/** Whether a correct trace breaks rules without this entry, even if all its other values are read. */
export function mayExplainFailure(rule: Rule): boolean {
  if (rule.field === "kind") return !makesReply(rule);
  return ["restarted", "snapshotIndex", "preVote"].includes(rule.field);
}

/** Whether a guess was chosen by its name, or else cannot supply a vote or an entry. */
export function isWellFounded({ evidence, field, right }: Guess): boolean {
  return (
    evidence === "name" ||
    ["matchIndex", "id", "stateDigest"].includes(field) ||
    right === REQUEST_TERM
  );
}

/** Whether a fault may stay unseen without this entry. In a wire trace, a missing field has a meaning. */
export function mayShowFault(rule: Rule, census: Census): boolean {
  const { place, field, right } = rule;
  // Without a commit index, an early commit shows only if its entry is applied.
  if (!census.isWire) return place === "state" && field === "commitIndex";

  // An unread reply may be a second vote. An unread acknowledgement matters only if all are.
  if (field === "kind")
    return right === "RequestVoteResponse" || (makesReply(rule) && !hasKind(census, right));
  return place === "applied" || (place === "message" && !["id", "preVote", "done"].includes(field));
}

/** These say whose a line is. */
const READ_BY_ALL = ["group", "server", "type"];

const SHOWING_TERM = ["term", "currentTerm", "role", "word"];
const SHOWING_DIGEST = ["index", "lastApplied", "stateDigest"];

/** These fields of messages say which index an entry has. */
const PLACING = [
  "term",
  "entries",
  "prevLogIndex",
  "prevLogTerm",
  "leaderCommit",
  "lastIncludedIndex",
  "lastIncludedTerm",
];

/** The values that are in doubt if a field is read wrongly, or not at all. */
export function listDoubted({
  place,
  field,
  right,
}: Pick<Rule, "place" | "field"> & { readonly right?: string }): Doubted {
  if (READ_BY_ALL.includes(field)) return ALL_VALUES;

  const values: Value[] = ["history"];
  if (place === "applied" || field === "applied") values.push("appliedPair");
  if (SHOWING_TERM.includes(field)) values.push("term");
  if (SHOWING_DIGEST.includes(field)) values.push("digest");

  // Among calls, a missing field or message claims nothing. But a snapshot moves a state machine.
  const kind = field === "kind" ? right : undefined;
  if (place !== "message" || kind === "InstallSnapshotRequest") values.push("log", "sentLog");
  else if (kind === "AppendEntriesRequest" || PLACING.includes(field)) values.push("sentLog");
  return values;
}
