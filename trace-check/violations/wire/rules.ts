/** The rules of spec/Wire.tla, in words, and the values that each reads. */
import type { Reader } from "../../verdict/doubt.ts";

export interface WireRule extends Reader {
  /** The section of the Raft paper. */
  readonly section: string;
  readonly sentence: string;
  /** What a correct server does. */
  readonly instead: string;
  /** How a correct server looks as if it broke the rule. */
  readonly hint?: string;
}

const MEMBERS =
  'Name the first voters in the header ("voters"), and give each entry that changes them a "configuration". ' +
  'If a change counts only when it is applied, write "goesByApplied":true in the header.';
const REPLIES = `Log each reply as received before the Raft gets it, with the id of its request. ${MEMBERS}`;
const RESTARTS =
  "A server that restarts must have its disk. A server with an empty disk needs a new name.";
const PRE_VOTES = 'Give pre-votes and their replies "preVote":true.';

/** The advice for a missing majority that an unlogged change of the voters would explain. */
export const UNSENT_CHANGE =
  'A leader that has removed a voter, and has not yet sent that change, looks the same. If your test changes the voters, write "votersChange":true in the header. A real lack of a majority can then pass too.';

/** The advice for a failure that rests on the absence of a line. */
export const MAY_BE_LOST =
  'A lost line would look the same. If your recorder can lose lines, number those of each server in "seq".';

/** The advice for a missing majority after a late start. */
export const LATE_VOTERS =
  'After a late start, "voters" in the header must be the voters at the first line.';

/** In the order in which one broken rule causes the next. */
export const WIRE_RULES = {
  WasSent: {
    reads: ["message"],
    section: "5.1",
    sentence: "A server receives no more than its peer has sent.",
    instead:
      "A message arrives unchanged, or not at all. Each call gets a reply object of its own.",
    hint: "Log each message as sent before it leaves. If the lines of different servers are not in the order of time, give each server a file of its own.",
  },
  KeepsShownTerm: {
    reads: ["term", "sentLog"],
    section: "5.1",
    sentence: "A server never goes back behind a term that it has shown to others.",
    instead: "It stores its term before it sends, and rejects requests of an earlier term.",
    hint: `${PRE_VOTES} ${RESTARTS}`,
  },
  VoteIsFree: {
    reads: ["vote"],
    section: "5.2",
    sentence: "A server votes for at most one candidate in a term.",
    instead: "It stores its vote before it replies, and forgets it only in a later term.",
    hint: `${PRE_VOTES} ${RESTARTS}`,
  },
  ClaimsOwnLog: {
    reads: ["sentLog", "claimedEntry", "receivedEntries", "ownEntries", "requestEnd"],
    section: "5.4.1",
    sentence: "A candidate claims no later log than it has.",
    instead: "It sends the index and the term of the last entry that its log has now.",
    hint: 'If all servers begin with entries, write the index of the last as "startIndex" in the header.',
  },
  KeepsPromise: {
    reads: ["sentLog", "logEnd"],
    section: "5.3",
    sentence:
      "A server keeps the entries that it has acknowledged, until a leader has others there.",
    instead:
      "It stores entries before it acknowledges them, and removes only entries that conflict.",
    hint: `A candidate that claims less than it has, on purpose, needs --allow KeepsPromise. ${RESTARTS}`,
  },
  LogIsUpToDate: {
    reads: ["vote", "logEnd"],
    section: "5.4.1",
    sentence: "A server votes only for a log that is at least as up to date as its own.",
    instead:
      "It compares the last terms, and then the last indexes. It keeps the entries that it has acknowledged.",
    hint: `${PRE_VOTES} ${RESTARTS}`,
  },
  OneLeaderPerTerm: {
    reads: ["term"],
    section: "5.2",
    sentence: "At most one server sends entries in a term.",
    instead: "Only the winner of a term's election sends AppendEntries with that term.",
  },
  IsMajority: {
    reads: ["receivedVotes", "voters"],
    section: "5.2",
    sentence: "A candidate leads only with the votes of a majority.",
    instead: "It counts each voter once, and only votes of its own term.",
    hint: REPLIES,
  },
  IsLeader: {
    reads: ["term", "sentLog"],
    section: "5.3",
    sentence: "A request has no entry of a later term than its own.",
    instead: "A leader that has stepped down sends nothing more from its new log in its old term.",
  },
  LogMatching: {
    reads: ["sentLog", "entryIndex"],
    section: "5.3",
    sentence: "An index and a term name one entry, with one log before it.",
    instead: "A leader writes each index once, and a follower checks the entry before new ones.",
    hint: "Log an entry alike in all messages, without fields that differ between servers.",
  },
  LeaderAppendOnly: {
    reads: ["sentLog", "entryIndex"],
    section: "5.3",
    sentence: "The requests of one term show one log, whose terms never go down.",
    instead: "A leader only appends, and reads prevLogIndex, prevLogTerm and entries from one log.",
  },
  PreviousTermMatches: {
    reads: ["sentLog", "receivedEntries", "ownEntries"],
    section: "5.3",
    sentence: "A server accepts entries only behind an entry that it has.",
    instead: "It rejects the request unless its entry at prevLogIndex has the term prevLogTerm.",
    hint: "If a server gets a snapshot in another way, log that as an InstallSnapshotRequest.",
  },
  AcknowledgedIndex: {
    reads: ["sentLog", "receivedEntries", "requestEnd"],
    section: "5.3",
    sentence: "A server acknowledges only what it has compared with the leader's log.",
    instead: "It acknowledges the end of the request, and not the end of its own log.",
    hint: "Log matchIndex only if it is the last index that matches, numbered as prevLogIndex.",
  },
  LatestChangeIsCommitted: {
    reads: ["sentLog", "acknowledgements"],
    section: "6",
    sentence: "A change of the voters begins only when the one before it is committed.",
    instead: "A leader rejects a change while another is under way.",
    hint: REPLIES,
  },
  OwnTermIsCommitted: {
    reads: ["sentLog", "acknowledgements"],
    section: "6",
    sentence:
      "A change that keeps no voter set waits until its leader has committed an entry of its term.",
    instead: "A new leader commits an empty entry first.",
    hint: MEMBERS,
  },
  IsOneVoterApart: {
    reads: ["sentLog", "voters"],
    section: "6",
    sentence: "In a change without a joint phase, every old quorum meets every new one.",
    instead: "A leader changes several voters through a joint phase, or one after the other.",
    hint: MEMBERS,
  },
  BeginsJointPhase: {
    reads: ["sentLog", "voters"],
    section: "6",
    sentence: "When a joint phase begins, every old quorum meets every new one.",
    instead: "A leader keeps the old voters until the joint phase is committed.",
    hint: MEMBERS,
  },
  EndsJointPhase: {
    reads: ["sentLog", "voters"],
    section: "6",
    sentence: "In a change from a joint phase, every old quorum meets every new one.",
    instead: "A leader keeps one of the voter sets of the joint phase.",
    hint: MEMBERS,
  },
  EntryIsOfThisTerm: {
    reads: ["sentLog", "acknowledgements"],
    section: "5.4.2",
    sentence: "A leader commits by counting only an entry of its own term.",
    instead: "It waits until a majority has an entry of its term. That commits the earlier ones.",
    hint: REPLIES,
  },
  IsCommitted: {
    reads: ["sentLog", "acknowledgements"],
    section: "5.3",
    sentence: "A server calls an entry committed only if a majority has acknowledged it.",
    instead: "A leader counts for each server only what that server has acknowledged in this term.",
    hint: REPLIES,
  },
  OneEntryPerIndex: {
    reads: ["sentLog", "entryIndex"],
    section: "5.4",
    sentence: "A committed entry is never replaced.",
    instead: "Every later leader has the entry, and every server applies it.",
    hint: RESTARTS,
  },
  MayApply: {
    reads: ["sentLog", "acknowledgements", "receivedEntries", "receivedCommit", "appliedIndex"],
    section: "5.3",
    sentence: "A server applies only committed entries.",
    instead: "It applies the entry at an index once its commit index has reached it.",
    hint:
      "Number the index of an applied entry as prevLogIndex, and log its command as in the entry. " +
      'If a message of another type carries the commit index, call that field "commit".',
  },
  AppliedInOrder: {
    reads: ["sentLog", "appliedOrder"],
    section: "5.3",
    sentence:
      "A server applies entries in the order of their indexes, each one once, and skips no command.",
    instead: "One thread applies the entries. It goes back only in a restart, or to a snapshot.",
    hint: 'Log each applied entry once, in the thread that applies it. Log "restarted" when a server starts again.',
  },
  SnapshotHasVoters: {
    reads: ["sentLog", "voters"],
    section: "7",
    sentence: "A snapshot has the voters as of its last entry.",
    instead: "It stores in a snapshot the latest configuration up to the snapshot's last index.",
    hint: MEMBERS,
  },
  OneStatePerIndex: {
    reads: ["digest"],
    section: "7",
    sentence: "State machines that have applied the same index have the same digest.",
    instead:
      "A snapshot has the whole state after exactly its last entry, and commands are deterministic.",
    hint: "Equal states need equal digests, so sort the keys of a map before you hash it.",
  },
} as const satisfies Record<string, WireRule>;

export type WireRuleName = keyof typeof WIRE_RULES;

/**
 * `--allow` does not apply to these. Harm is done, or the other rules have no log or message to
 * rely on.
 */
export const HARMS: readonly string[] = [
  "OneLeaderPerTerm",
  "LogMatching",
  "LeaderAppendOnly",
  "OneEntryPerIndex",
  "AppliedInOrder",
  "SnapshotHasVoters",
  "OneStatePerIndex",
  "WasSent",
];
