/** The rules of spec/checker/Wire.tla, in words, and the values that each reads. */
import { DISK_RULES } from "./disks/rules.ts";
import { SERVICE_RULES, WIRING_RULES } from "./obligation-rules.ts";
import type { WireRule } from "./rule.ts";
import { ANSWER_RULES, CLIENT_HARMS, ERROR_RULES, STALL_RULES } from "./service-rules.ts";

const MEMBERS =
  'Name the first voters in the header ("voters"), and give each entry that changes them a "configuration". ' +
  'If a change of the voters counts only when it is applied, write "goesByApplied":true in the header.';
const REPLIES = `Log each reply as received before the Raft gets it, with the id of its request. ${MEMBERS}`;
const RESTARTS =
  "A server that restarts must have its disk. A server with an empty disk needs a new name.";
const BUFFERS = "If your library reuses the bytes of a message, copy them before you delay it.";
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
    sentence: "A server must receive only what its peer has sent.",
    instead:
      "The transport should deliver a message unchanged, or not at all. Each RPC should get a reply object of its own.",
    hint: `Log each message as sent before it leaves. If the lines of different servers are not in the order of time, give each server a file of its own. ${BUFFERS}`,
  },
  KeepsShownTerm: {
    reads: ["term", "sentLog"],
    section: "5.1",
    sentence: "A server must not go back to a term below one that it has sent.",
    instead:
      "It should persist currentTerm before it sends, and reject requests of an earlier term.",
    hint: `${PRE_VOTES} ${RESTARTS}`,
  },
  VoteIsFree: {
    reads: ["vote"],
    section: "5.2",
    sentence: "A server must vote for at most one candidate in a term.",
    instead:
      "It should check votedFor, persist it before it replies, and clear it only in a later term.",
    hint: `${PRE_VOTES} ${RESTARTS}`,
  },
  ClaimsOwnLog: {
    reads: ["sentLog", "claimedEntry", "receivedEntries", "ownEntries", "requestEnd"],
    section: "5.4.1",
    sentence: "A candidate must not claim a newer log than it has.",
    instead:
      "It should take lastLogIndex and lastLogTerm from the last entry that its log has now.",
    hint: 'If all servers begin with entries, write the index of the last as "startIndex" in the header.',
  },
  KeepsPromise: {
    reads: ["sentLog", "logEnd"],
    section: "5.3",
    sentence:
      "A server must keep the entries that it has acknowledged, until a leader has conflicting ones.",
    instead:
      "It should persist entries before it acknowledges them, and delete entries only from a conflict on.",
    hint: `A candidate that claims less than it has, on purpose, needs --allow KeepsPromise. ${RESTARTS}`,
  },
  LogIsUpToDate: {
    reads: ["vote", "logEnd"],
    section: "5.4.1",
    sentence: "A server must vote only for a log that is at least as up to date as its own.",
    instead:
      "It should compare lastLogTerm first, and then lastLogIndex. It should keep the entries that it has acknowledged.",
    hint: `${PRE_VOTES} ${RESTARTS}`,
  },
  OneLeaderPerTerm: {
    reads: ["term"],
    section: "5.2",
    sentence: "Two servers must not send entries in the same term.",
    instead: "A server should send AppendEntries only in a term whose election it has won.",
  },
  IsMajority: {
    reads: ["receivedVotes", "voters"],
    section: "5.2",
    sentence: "A candidate must have the votes of a majority before it leads.",
    instead: "It should count each voter once, and only votes of its currentTerm.",
    hint: REPLIES,
  },
  IsLeader: {
    reads: ["term", "sentLog"],
    section: "5.3",
    sentence: "A request must not have an entry of a later term than its own.",
    instead:
      "It should check that it still leads in that term when it reads the entries from its log.",
  },
  LogMatching: {
    reads: ["sentLog", "entryIndex"],
    section: "5.3",
    sentence:
      "Two entries with the same index and term must be equal, and so must the logs before them.",
    instead:
      "A leader should write each index once. A follower should check prevLogTerm before it appends, and discard a log that conflicts with a snapshot.",
    hint: `Log an entry alike in all messages. Name a field that differs between servers in entry.ignore. ${BUFFERS}`,
  },
  LeaderAppendOnly: {
    reads: ["sentLog", "entryIndex"],
    section: "5.3",
    sentence: "All requests of one term must come from one log, whose terms never go down.",
    instead:
      "A leader should only append. It should read prevLogIndex, prevLogTerm and entries at the same moment.",
  },
  PreviousTermMatches: {
    reads: ["sentLog", "receivedEntries", "ownEntries"],
    section: "5.3",
    sentence: "A server must accept entries only if it has the entry before them.",
    instead:
      "It should reject the request unless its entry at prevLogIndex has the term prevLogTerm.",
    hint: "If a server gets a snapshot in another way, log that as an InstallSnapshotRequest.",
  },
  AcknowledgedIndex: {
    reads: ["sentLog", "receivedEntries", "requestEnd"],
    section: "5.3",
    sentence: "A server must acknowledge only what it has compared with the leader's log.",
    instead:
      "It should acknowledge prevLogIndex + the number of entries, and not the end of its own log.",
    hint: "Log matchIndex only if it is the last index that matches, numbered as prevLogIndex.",
  },
  LatestChangeIsCommitted: {
    reads: ["sentLog", "acknowledgements"],
    section: "6",
    sentence: "A change of the voters must wait until the one before it is committed.",
    instead: "A leader should reject a change while another is under way.",
    hint: REPLIES,
  },
  OwnTermIsCommitted: {
    reads: ["sentLog", "acknowledgements"],
    section: "6",
    sentence:
      "A change that keeps none of the present voter sets must wait until its leader has committed an entry of its term.",
    instead: "A new leader should commit an empty entry first.",
    hint: MEMBERS,
  },
  IsOneVoterApart: {
    reads: ["sentLog", "voters"],
    section: "6",
    sentence:
      "In a change without a joint phase, every old quorum must share a server with every new one.",
    instead: "A leader should change several voters through a joint phase, or one after the other.",
    hint: MEMBERS,
  },
  BeginsJointPhase: {
    reads: ["sentLog", "voters"],
    section: "6",
    sentence: "When a joint phase begins, every old quorum must share a server with every new one.",
    instead: "A leader should keep the old voters until the joint phase is committed.",
    hint: MEMBERS,
  },
  EndsJointPhase: {
    reads: ["sentLog", "voters"],
    section: "6",
    sentence: "When a joint phase ends, every old quorum must share a server with every new one.",
    instead: "A leader should keep one of the voter sets of the joint phase.",
    hint: MEMBERS,
  },
  EntryIsOfThisTerm: {
    reads: ["sentLog", "acknowledgements"],
    section: "5.4.2",
    sentence: "A leader must not commit an entry of an earlier term by counting its replicas.",
    instead:
      "It should wait until a majority has an entry of its currentTerm. That commits the earlier ones.",
    hint: REPLIES,
  },
  IsCommitted: {
    reads: ["sentLog", "acknowledgements"],
    section: "5.3",
    sentence: "A server must treat an entry as committed only if a majority has acknowledged it.",
    instead:
      "A leader should raise matchIndex only to what that server has acknowledged in this term.",
    hint: REPLIES,
  },
  OneEntryPerIndex: {
    reads: ["sentLog", "entryIndex"],
    section: "5.4",
    sentence: "A committed entry must never be replaced.",
    instead: "Every later leader should have the entry, and every server should apply it.",
    hint: RESTARTS,
  },
  MayApply: {
    reads: ["sentLog", "acknowledgements", "receivedEntries", "receivedCommit", "appliedIndex"],
    section: "5.3",
    sentence: "A server must apply only committed entries.",
    instead: "It should apply an entry only when commitIndex has reached it.",
    hint:
      "Number the index of an applied entry as prevLogIndex, and log its command as in the entry. " +
      'If a message of another type carries the commit index, call that field "commit".',
  },
  AppliedInOrder: {
    reads: ["sentLog", "appliedOrder"],
    section: "5.3",
    sentence:
      "A server must apply entries in the order of their indexes, each one once, and skip no command.",
    instead:
      "One thread should apply the entries. lastApplied should go back only in a restart, or to a snapshot.",
    hint: 'Log each applied entry once, in the thread that applies it. That includes a retry that your state machine drops. Log "restarted" when a server starts again.',
  },
  SnapshotHasVoters: {
    reads: ["sentLog", "voters"],
    section: "7",
    sentence: "A snapshot must have the voters as of its last entry.",
    instead:
      "It should store in a snapshot the latest configuration up to the snapshot's last index.",
    hint: MEMBERS,
  },
  OneStatePerIndex: {
    reads: ["digest"],
    section: "7",
    sentence: "State machines that have applied the same index must have the same digest.",
    instead:
      "A snapshot should have the whole state after exactly its last entry, and commands should be deterministic.",
    hint: "Equal states need equal digests, so sort the keys of a map before you hash it.",
  },
} as const satisfies Record<string, WireRule>;

/** With those for disks, and those of a chaos test. */
export const ALL_WIRE_RULES = {
  ...WIRE_RULES,
  ...DISK_RULES,
  ...CLIENT_HARMS,
  ...ERROR_RULES,
  ...WIRING_RULES,
  ...STALL_RULES,
  ...ANSWER_RULES,
  ...SERVICE_RULES,
};

export type WireRuleName = keyof typeof ALL_WIRE_RULES;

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
  ...Object.keys(CLIENT_HARMS),
  ...Object.keys({ ...ERROR_RULES, ...STALL_RULES, ...ANSWER_RULES }),
];
