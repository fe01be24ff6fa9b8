/** What the properties of the models for edits mean, and copies of a `.cfg` with other ones. */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import type { Model } from "../manifest.ts";

export const FIGURE_3 = [
  "ElectionSafety",
  "LeaderAppendOnly",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
];

/** What has happened if one of these properties is violated. No safe design breaks one. */
export const HARM_IN_WORDS: Readonly<Record<string, string>> = {
  ElectionSafety: "one term is won twice",
  LeaderAppendOnly: "a leader deletes or changes an entry of its log",
  LogMatching: "two logs with an entry of the same index and term differ",
  LeaderCompleteness: "a leader lacks a committed entry",
  StateMachineSafety: "a server is wrong about what is committed",
  NoTermIsWonTwice: "one term is won twice",
  AppliedEntriesAgree: "two servers have different applied entries at one index",
  ReadsSeeEarlierAnswers: "a read misses an entry that a client has already seen",
};

export const HARM = Object.keys(HARM_IN_WORDS);

/** One of these is violated if a model's run without faults is stuck. */
export const STALLS = ["IdealRunElects", "IdealRunCommits", "OpeningSucceeds"];

/** Without these, a model says nothing: it is stuck, or takes steps that the spec forbids. */
export const PREMISES = [...STALLS, "IdealRunIsOfNext", "EachStepIsOfNext", "Deadlock"];

/** Raft keeps these, and most mistakes break one before they do harm. A safe design may too. */
export const EARLY_SIGNS = [
  "AppliedIsCommitted",
  "AppliedWasCommitted",
  "CommitIndexGrows",
  "CommitIndexWithinLog",
  "CommittedIsDurable",
  "CommittedOnMajority",
  "CompactedEntriesAgree",
  "FollowersIssueNoRequests",
  "KnownFieldsAreTyped",
  "LastAppliedGrows",
  "LeaderVotedForItself",
  "LeadersLagByOneChangeAtMost",
  "LogTermsGrow",
  "MatchIndexGrows",
  "MatchIndexIsTrue",
  "NewMessagesTypeOK",
  "NextIndexAboveMatchIndex",
  "OneChangeAtATime",
  "OneVoteATerm",
  "OnlyLeadersHaveReads",
  "OnlyOwnTermIsCounted",
  "ReadsSeeWhatWasCommitted",
  "ReadsTypeOK",
  "SnapshotGrows",
  "SnapshotIndexGrows",
  "SnapshotIsApplied",
  "SnapshotIsCommitted",
  "SnapshotsTypeOK",
  "SuccessiveMajoritiesMeet",
  "TermGrows",
  "TermsBeginWithElections",
  "TypeInvariant",
  "TypeOK",
];

/** The early signs that hardly any safe design breaks. */
export const STRONG_SIGNS = [
  "AppliedWasCommitted",
  "CommittedIsDurable",
  "CompactedEntriesAgree",
  "LogTermsGrow",
  "MatchIndexIsTrue",
  "OneVoteATerm",
  "SnapshotIsCommitted",
  "TermGrows",
];

/**
 * The early signs that `--only-harm` leaves out. Without ReadsSeeEarlierAnswers, only its early sign
 * notices a stale read, so that one stays.
 *
 * @param checked the invariants and properties of the models
 */
export function listNeedlessSigns(checked: readonly string[]): string[] {
  const watchesClients = checked.includes("ReadsSeeEarlierAnswers");
  return EARLY_SIGNS.filter((name) => watchesClients || name !== "ReadsSeeWhatWasCommitted");
}

/** Whether a safe design may break a property. A user's own property counts as such. */
export function isStricter(property: string): boolean {
  return !HARM.includes(property) && !PREMISES.includes(property);
}

/** A CONSTRAINT may name a property too, and must stay. The lookbehind skips comments. */
const SECTION_START = /\b(?=INVARIANT|PROPERT|(?:ACTION_)?CONSTRAINT)(?<!\\\*.*)/;

interface ConfigurationChange {
  /** Lines for its end. One that gives a constant a value replaces the earlier value. */
  readonly added?: readonly string[];
  /** Invariants and properties. */
  readonly dropped: readonly string[];
  /** Whether WatchedSpec takes the place of FirstSpec. */
  readonly isWatched?: boolean;
}

/**
 * The model with a changed copy of its `.cfg`, and without the counts of the original.
 *
 * @param folder that of its module
 */
export function reconfigure(
  model: Model,
  { added = [], dropped, isWatched }: ConfigurationChange,
  folder: string,
  scratch: string,
): Model {
  // A name beside `<-` or `=` is a part of an override.
  const names = new RegExp(`(?<!<-\\s*|!)\\b(${dropped.join("|")})\\b(?!\\s*(<-|=))`, "g");
  const assigned = added.flatMap((line) => /^CONSTANT (\w+) = /.exec(line)?.[1] ?? []);
  const original = readFileSync(resolve(folder, model.config), "utf8").replace(
    /\b(\w+)\s*=\s*\w+/g,
    (assignment, name) => (assigned.includes(name) ? "" : assignment),
  );
  const start = isWatched ? original.replace(/\bFirstSpec\b/g, "WatchedSpec") : original;
  const whole = [start, ...added].join("\n");
  const kept = whole
    .split(SECTION_START)
    .map((text) => (/^(INVARIANT|PROPERT)/.test(text) ? text.replace(names, "") : text));
  const file = join(scratch, basename(model.config));
  writeFileSync(file, kept.join(""));

  const { distinctStates, generatedStates, depth, ...uncounted } = model;
  return { ...uncounted, config: relative(folder, file) };
}
