/**
 * What a pass may have to assume. Each row has a safe program and an ordinary bug that write the
 * same lines. `--expect` takes these names, and docs/reference/assumptions.md is made from this list.
 */
import type { Excuse, Origin } from "../kernel/assumptions/excuses.ts";

/** A disk that harms only some Rafts. These are the `Doubts` of spec/extensions/PowerLoss.tla. */
export const DISK_DOUBTS = [
  "VoteWasAsked",
  "CampaignIsStored",
  "TermCoversLog",
  "LogHasNoGap",
  "LogHasNoOldTail",
] as const;

export type DiskDoubt = (typeof DISK_DOUBTS)[number];

/** The name of an assumption. */
export type AssumptionName = Excuse | "unreadTrace";

/** An assumption that a trace needs. */
export interface Assumption {
  /** docs/reference/assumptions.md lists the names. A later release may add one. */
  readonly name: string;
  readonly file: string;
  /** The first line that needs it, from 1. It is 0 for the whole file. */
  readonly line: number;
  /** What that line shows. */
  readonly seen: string;
  /** The bug that would look the same. */
  readonly bug: string;
}

interface Description {
  readonly seen: string;
  readonly safe: string;
  readonly bug: string;
  /** How to log so that the trace needs no assumption. Left out if only the design decides. */
  readonly remedy?: string;
}

const MARK_CHANGES = 'Give each entry that changes the voters a "configuration"';

/** Each text is a clause without a full stop. */
export const ASSUMPTIONS: Readonly<Record<AssumptionName, Description>> = {
  uncheckedHeartbeat: {
    seen: "a server accepts a request behind an entry that it does not have",
    safe: "followers answer a heartbeat without checking the log, and no leader counts that reply",
    bug: "a follower does not compare prevLogIndex and prevLogTerm",
  },
  fallenTerm: {
    seen: "a reply has a lower term than its server must have reached before the request",
    safe: "a reply carries another number as its term, or a restart loses a term that nobody relied on",
    bug: "a server resets its term, does not persist it, or does not adopt a higher one",
  },
  staleRequestAccepted: {
    seen: "a server accepts a request of a term that it has left",
    safe: "a server installs the snapshot of an old leader, or answers each heartbeat with success",
    bug: "a follower does not reject a stale term",
  },
  rejectedAfterAck: {
    seen: "a server rejects a request behind an entry that it has acknowledged",
    safe: "a follower rejects requests while it is busy, or after an error of its disk",
    bug: "a follower loses acknowledged entries in a restart, or a late request truncates its log",
  },
  voteForRival: {
    seen: "a server asks for votes, and votes for another server in the same term",
    safe: "a candidate gives up before it votes for another server, and then counts no vote of that term",
    bug: "a candidate does not record its own vote, or forgets it when it steps down or restarts",
  },
  zeroPrevLogTerm: {
    seen: "a request has the prevLogTerm 0 for an entry that has a term",
    safe: "a leader sends 0 for a compacted entry, and sends a snapshot after the rejection",
    bug: "a leader forgets the term of its snapshot, or does not set prevLogTerm",
  },
  zeroLogEnd: {
    seen: "a pre-vote or a rejection shows an empty log, although its server has acknowledged entries",
    safe: "a server says 0 for a log that a snapshot has emptied",
    bug: "a restart loses the snapshot and the log",
  },
  unlistedServer: {
    seen: "a request goes to a server that the header does not list, and no entry has a configuration",
    safe: "that server is a learner",
    bug: "the cluster has grown, and its first voters still decide alone",
    remedy: `${MARK_CHANGES}. List a learner in the header's "servers", and leave it out of "voters"`,
  },
  unmarkedChange: {
    seen: "an entry seems to change the members, and no entry has a configuration",
    safe: "that entry does not change the voters",
    bug: "the voters have changed, and the old ones still decide",
    remedy: MARK_CHANGES,
  },
  hiddenChange: {
    seen: "only a change of the voters that no line shows explains a decision or a snapshot",
    safe: "a leader uses a change of the voters before it has sent that change",
    bug: "a leader is elected or commits without a majority, or a snapshot has the wrong voters",
    remedy: `In a wire trace, log each change as applied, with exactly {"term":…,"command":null,"configuration":…} as its command`,
  },
  lostLines: {
    seen: "seq shows that lines are lost before this one",
    safe: "the servers took only safe steps in the lost lines",
    bug: "a server decides without a message that it needs",
    remedy: "Log each line",
  },
  cutOffSend: {
    seen: "a server receives a message that no line of its sender has",
    safe: "the sender was killed before it wrote its last lines",
    bug: "a transport makes up a vote or an acknowledgement after a timeout",
    remedy: "Write each line before its message leaves",
  },
  cutOffCall: {
    seen: "a server restarts with the effect of a message that it has not logged as received",
    safe: "the server was killed after a call, and before it wrote that line",
    bug: "a restart loses an acknowledged entry, or loads one that its server never stored",
    remedy: "Stop a server only between two calls",
  },
  cutOffApplied: {
    seen: "lastApplied passes a command that no list of applied commands has",
    safe: "another thread applies, and a crash or the end of the trace came first",
    bug: "a state machine skips its last command",
    remedy: "Log lastApplied only after the command is applied",
  },
  unseenEmptyEntry: {
    seen: "a state machine skips an entry that no line shows",
    safe: "that entry is a no-op, which its leader never had to send",
    bug: "a state machine skips a command",
    remedy:
      "Log the empty entries as applied too. In a chaos test, keep no write from after the step unplug",
  },
  forwardedTwice: {
    seen: "a forwarded command is committed more often than it was requested",
    safe: "a follower may forward a command twice, and your commands are idempotent",
    bug: "a leader appends one request twice",
  },
  freshReply: {
    seen: "a read rests on a reply that may be older than the read",
    safe: "the leader tells old replies from new ones by a value that the trace lacks",
    bug: "the reply to an earlier request confirms a read",
    remedy:
      "Give each sent message an id that no other has, also a reply and a repeated request. Log that id at both ends",
  },
  unreadDigest: {
    seen: "an unknown field looks like a hash, and has a second value for one applied index",
    safe: "that field is no digest of the state machine, as a checksum of the log is not",
    bug: "a command is not deterministic, or a snapshot loses a part of the state",
    remedy:
      "If it is a digest of the state machine, log it as stateDigest. Otherwise ignore it in a mapping",
  },
  VoteWasAsked: {
    seen: "a disk has a vote that its candidate has not asked for in that term",
    safe: "a server compares the logs for each RequestVote, also for a repeated one",
    bug: "after a crash, a server repeats that vote without comparing the logs",
    remedy: "Store a term and its vote in one write",
  },
  CampaignIsStored: {
    seen: "a server asks for votes in a term that is not on its disk",
    safe: "a candidate waits for that write before it leads, and before it stores entries",
    bug: "a candidate does not wait for its write, and can win a term twice",
    remedy: "Flush the term before the requests leave",
  },
  TermCoversLog: {
    seen: "a disk has an entry of a later term than its own",
    safe: "the reply waits for both writes, and a candidate stores its term before it asks",
    bug: "after a crash, a server leads a term below that of its last entry",
    remedy: "Flush a term before its entries",
  },
  LogHasNoGap: {
    seen: "the log on a disk has a gap",
    safe: "a restart erases all entries behind the gap",
    bug: "a restart takes the highest index for the end of the log",
    remedy: "Delete from the end of the log, and append in the order of the indexes",
  },
  LogHasNoOldTail: {
    seen: "a disk keeps old entries behind an entry or a snapshot that conflicts with them",
    safe: "the server ignores those entries, also after a restart",
    bug: "a restart takes those entries for the end of the log",
    remedy: "Delete the old entries before you append or reply, and log that deletion",
  },
  unreadTrace: {
    seen: "this file may have a trace, and is not read",
    safe: "the file has no trace of this run",
    bug: "the only trace that shows a bug is in this file",
    remedy: "Unpack it and name it *.ndjson, join it to its trace, or move it out of the folder",
  },
};

/** Adds the words to a record of the kernel. */
export function explainAssumption(found: Origin & { readonly name: AssumptionName }): Assumption {
  const { name, file, line } = found;
  const { seen, bug } = ASSUMPTIONS[name];
  return { name, file, line, seen, bug };
}

/** The assumption for a file below a folder that may have a whole trace, and is not read. */
export function assumeNoTrace(file: string): Assumption {
  return explainAssumption({ name: "unreadTrace", file, line: 0 });
}
