/** Diagnoses a rejected step about entries, commits or members, by the name of the false guard. */

import { votersOf as readVoters } from "../kernel/entries.ts";
import { indexOf, voterSets } from "../search/safe-raft/state.ts";
import { plainValue } from "../search/steps/plain-values.ts";
import {
  describeDisjoint,
  findDisjointQuorums,
  HALF_COMMITS,
  keepsLastSet,
  listSets,
} from "../violations/wire/quorums.ts";
import {
  type CallContext,
  type Diagnosers,
  type Diagnosis,
  describeSets,
  namesOf,
  votersOf,
} from "./context.ts";
import { requestOfOtherTerm } from "./elections.ts";
import { entriesText } from "./phrases.ts";

/** Applies if the server accepted a request that it had to reject. */
export function wronglyAccepted(context: CallContext): Diagnosis | null {
  const { who, before, call } = context;
  const { type, prevLogIndex = 0, prevLogTerm } = call.received ?? {};
  // The server has rejected the request.
  if (call.sent.some(({ success }) => success === false)) return null;
  const stale = type === "RequestVoteRequest" ? null : requestOfOtherTerm(context);
  if (stale !== null || type !== "AppendEntriesRequest") return stale;
  const own = before.termAt(prevLogIndex);
  const ended = `The request follows on index ${prevLogIndex}, and ${who}'s log ended at index ${before.lastIndex}.`;
  if (own === undefined) return ["PreviousEntryExists", ended, "reject the request"];
  const previous =
    call.received?.prevLogIndex === undefined
      ? "The request has no prevLogIndex, so no entry comes before it"
      : `${who}'s entry ${prevLogIndex} is of term ${own}`;
  const facts = `${previous}, and prevLogTerm is ${prevLogTerm}.`;
  // A request that does not show its prevLogTerm counts as matching.
  return own === (prevLogTerm ?? own) ? null : ["PreviousTermMatches", facts, "reject the request"];
}

/** Applies if the server kept an entry that conflicts with the request of this call. */
export function keptConflict({ who, server, before, received }: CallContext): Diagnosis | null {
  const { lastIncludedIndex = 0, lastIncludedTerm = 0, prevLogIndex = 0, from } = received ?? {};
  // Without a snapshot, the index and the term are 0, which agrees with every log.
  const kept = `${who}'s entry ${lastIncludedIndex} conflicts with the snapshot, and it kept entries after it.`;
  if (lastIncludedIndex < before.lastIndex && before.termAt(lastIncludedIndex) !== lastIncludedTerm)
    return [
      "SnapshotMatchesLog",
      kept,
      "discard its whole log (Figure 13)",
      "keepsConflictingTail",
    ];
  // The first entry that is not known to be the leader's. It must be in the request and in the log,
  // with different terms.
  const index = server.agreed + 1;
  const receivedTerm = received?.entries?.[index - 1 - prevLogIndex]?.term;
  if (receivedTerm === undefined || (server.termAt(index) ?? receivedTerm) === receivedTerm)
    return null;
  const facts = `${who} kept its entry ${index}, which conflicts with that of ${from}.`;
  const should = `remove its entries from index ${index} on before it appends those of ${from}`;
  return ["LogBeforeConflict", facts, should];
}

/** By the type of the received message: the rule that forbids it to erase matching entries. */
const ERASED_BY: Readonly<Record<string, string>> = {
  InstallSnapshotRequest: "SnapshotMatchesLog",
  AppendEntriesRequest: "EntriesAgree",
};

/** Applies if a restart has put an entry of an old log behind a snapshot of a later term. */
function oldEntryReturns({ who, call }: CallContext): Diagnosis | null {
  const { snapshotIndex = 0, snapshotTerm = 0, log, lastLogIndex = 0, lastLogTerm } = call.state;
  const index = log === undefined ? lastLogIndex : snapshotIndex + 1;
  const term = log === undefined ? lastLogTerm : log.entries[index - log.from]?.term;
  // A log that a snapshot has emptied may show the term 0.
  if (!call.isRestart || index <= snapshotIndex || !term || term >= snapshotTerm) return null;
  const facts = `${who} restarted with entry ${index} of term ${term}. That entry cannot follow its snapshot, which ends with entry ${snapshotIndex} of term ${snapshotTerm}.`;
  const should = "remove replaced entries from its disk, or skip them when it loads its log";
  return ["RecoveredLog", facts, should];
}

/** The server has lost or erased entries that it had acknowledged. */
function brokenPromise(context: CallContext): Diagnosis {
  const { who, server, call, args } = context;
  // The failed step would keep this many entries. The server had promised to keep more.
  const [kept = 0] = args;
  const lost = entriesText(kept + 1, server.promised);
  const how = `${lost}, which it had acknowledged${server.commitIndex >= server.promised ? " or committed" : ""}`;
  if (call.isRestart) {
    // A snapshot that has become shorter is the cause. A line without snapshotIndex blames the log.
    const { snapshotIndex = Number.POSITIVE_INFINITY } = call.state;
    const rule =
      snapshotIndex < (server.lastLogged.snapshotIndex ?? 0)
        ? "RecoveredSnapshotIndex"
        : "RecoveredLog";
    const should = "store entries before it acknowledges them or counts itself for them";
    return oldEntryReturns(context) ?? [rule, `${who} lost ${how}.`, should];
  }
  const rule = ERASED_BY[call.received?.type ?? ""] ?? "KeepsPromise";
  const facts = `${who} erased ${how}. No leader showed a conflict there.`;
  const should = `keep ${lost}, and erase only from the first entry that conflicts`;
  const fits = rule === "SnapshotMatchesLog" ? "oldSnapshotErases" : undefined;
  return wronglyAccepted(context) ?? [rule, facts, should, fits];
}

/** A sentence about how much of the server's log is known to match the leader's. */
const confirmedText = (words: string, { server }: CallContext) =>
  `Requests have shown its log to be the leader's ${words} index ${server.confirmed}`;

/** The server acknowledged an index that no request has shown to match the leader's log. */
function acknowledgesTooMuch(context: CallContext): Diagnosis {
  const { who, server, args } = context;
  const [, index = 0] = args;
  const isPastLog = index > server.lastIndex;
  const reason = isPastLog
    ? `Its log ends at index ${server.lastIndex}`
    : confirmedText("up to", context);
  const facts = `${who} acknowledged index ${index}. ${reason}.`;
  return ["AcknowledgedIndex", facts, `acknowledge at most index ${server.confirmed}`];
}

/** Applies if a restarted server has a new entry that the request of this call does not explain. */
function entryFromDisk(context: CallContext): Diagnosis | null {
  const { who, server, call } = context;
  const { prevLogIndex = 0, entries = [] } = call.received ?? {};
  const { from = 1, entries: stored = [] } = call.state.log ?? {};
  // The term of the new entry, if the line shows it. Without it, only the indexes are compared.
  const term = stored[server.lastIndex + 1 - from]?.term;
  const isBrought =
    term === undefined
      ? prevLogIndex + entries.length > server.lastIndex
      : entries.some((entry) => entry.term === term);
  const facts = `${who} restarted with an entry ${server.lastIndex + 1} that its last line did not have, and that no request of its term brings.`;
  const should = "come back only with entries that it had, or that its leader sent";
  if (!call.isRestart || isBrought) return null;
  return oldEntryReturns(context) ?? ["RecoveredLog", facts, should];
}

/** A follower has an entry that no request has brought. */
function entryNeverReceived({ who, server, received }: CallContext): Diagnosis {
  const facts = `${who} does not lead term ${server.term}, and no request of that term brought an entry ${server.lastIndex + 1} that follows on its log.`;
  return received?.type === "AppendEntriesRequest"
    ? ["LogMatching", facts, "write each entry at the index that the request gives it"]
    : ["TakesCommands", facts, "append only entries that its leader sends"];
}

/** Applies if this call received a reply that must not count. */
function miscountedReply({ who, server, received }: CallContext): Diagnosis | null {
  if (received?.type !== "AppendEntriesResponse") return null;
  if (received.success === false)
    return ["IsAcknowledgement", `${received.from} rejected the request.`, "not count a rejection"];
  if (received.term === server.term) return null;
  const facts = `The reply of ${received.from} is of term ${received.term}, and ${who} is in term ${server.term}.`;
  return ["ResponseIsOfThisTerm", facts, "count only replies of its own term"];
}

/** A leader's matchIndex is higher than what that follower has acknowledged in this term. */
function unacknowledgedMatch(context: CallContext): Diagnosis {
  const { who, server, before } = context;
  const [peer = 0, index] = context.args;
  const [name, known] = [namesOf(context, [peer]), server.matches[peer - 1]];
  const facts = `${who}'s matchIndex of ${name} is ${index}. In term ${server.term}, ${name} has acknowledged ${known ? `up to index ${known}` : "no entry"} to it.`;
  return before.role === "Leader"
    ? ["MatchIndexIsTrue", facts, "set matchIndex to the end of the request that was acknowledged"]
    : ["MatchIndexIsTrue", facts, "A new leader should reset every matchIndex to 0."];
}

/** With fixed voters, the advice is `commitQuorum` instead. */
function describeHalfCommit({ server }: CallContext, holders: readonly number[]): string {
  const [voters = [], ...others] = voterSets(server.configuration());
  const count = voters.filter((id) => holders.includes(id)).length;
  const isHalf = others.length === 0 && count > 1 && 2 * count === voters.length;
  return isHalf && indexOf(server.configuration()) > 0 ? ` ${HALF_COMMITS}.` : "";
}

/** A leader has committed an index without a quorum. */
function tooFewHolders(context: CallContext): Diagnosis {
  const { who, server, call } = context;
  const [index = 0] = context.args;
  const holders = server.matches.flatMap((match, position) =>
    match >= index ? [position + 1] : [],
  );
  const { rule, text } = votersOf(context, holders);
  // The line's own commitIndex is lower, so the index comes from a message that it sent.
  const isOnlySent = index > (call.state.commitIndex ?? index);
  const claim = isOnlySent ? `${who} sent index ${index} as committed. ` : "";
  const facts = `${claim}By the replies that ${who} received in term ${server.term}, entry ${index} is on ${namesOf(context, holders)}. ${text}${describeHalfCommit(context, holders)}`;
  return [rule, facts, `wait until a majority has acknowledged index ${index}`];
}

const knownCommitText = ({ server }: CallContext) =>
  `What it received shows entries up to index ${server.commitIndex} to be committed.`;

/** Applies if the entry is committed, and the server has lost it in this call. */
function lostCommittedEntry({ who, server, before, call, args }: CallContext): Diagnosis | null {
  const index = args.at(-1) ?? 0;
  if (index !== call.state.commitIndex || index > before.commitIndex || index <= server.lastIndex)
    return null;
  const lost = entriesText(server.lastIndex + 1, index);
  const facts = `${who} no longer has ${lost}, which it knew to be committed. Its log ends at index ${server.lastIndex}, but its commitIndex is still ${index}.`;
  return ["IsCommitted", facts, `keep ${lost}, or lower its commit index to ${server.lastIndex}`];
}

/**
 * The server calls an index committed, and cannot know that. The rule depends on where it does so:
 * in its snapshot, in a message, or in its commitIndex.
 */
function notCommitted(context: CallContext): Diagnosis {
  const { who, server, call, received, args, step } = context;
  const { commitIndex, snapshotIndex } = call.state;
  // SendSnapshot has the index after its receiver. Every other step has it last.
  const index = args.at(step?.action === "SendSnapshot" ? 1 : -1) ?? 0;
  const has = `${who} has a snapshot up to index ${index}. ${knownCommitText(context)}`;
  // The step does not say where its index came from. So the index is compared with the line's
  // fields: one that is neither snapshotIndex nor commitIndex must be from a message.
  if (index === snapshotIndex && index > (commitIndex ?? 0))
    return ["MayCompact", has, "compact only entries that it has applied"];
  const sent = `${who} sent index ${index} as committed. ${knownCommitText(context)}`;
  if (index !== commitIndex)
    return ["IsCommitted", sent, `send at most index ${server.commitIndex}`];
  const instead = `Its commit index should be at most ${server.commitIndex}.`;
  // If the server should have rejected the request, that is the cause, and the commit only follows.
  const wrong = wronglyAccepted(context);
  const leaderCommit = received?.leaderCommit;
  if (received?.type !== "AppendEntriesRequest" || leaderCommit === undefined)
    return (
      wrong ?? [
        "IsCommitted",
        `${who}'s commitIndex is ${index}. ${knownCommitText(context)}`,
        instead,
      ]
    );
  const bound =
    index > leaderCommit
      ? `, beyond leaderCommit ${leaderCommit}`
      : `. ${confirmedText("only up to", context)}`;
  const facts = `${who} raised commitIndex to ${index}${bound}.`;
  return wrong ?? keptConflict(context) ?? ["CommitIndexWithin", facts, instead];
}

/**
 * Two leaders have left one joint phase in different directions, or one has gone back too early.
 */
function conflictingJointExit(
  { who, server }: CallContext,
  { goesBack }: { goesBack: boolean },
): Diagnosis {
  const phase = `the joint phase of entry ${indexOf(server.configuration())}`;
  const early = `before it committed an entry of its own term`;
  const remedy =
    "If a joint phase can go back, every leader should commit an entry of its term before it leaves one.";
  if (!goesBack)
    return [
      "MayGoOn",
      `${who} went on from ${phase} ${early}. Another leader went back from it.`,
      remedy,
    ];
  if (server.termAt(server.commitIndex) !== server.term)
    return ["MayGoBack", `${who} went back from ${phase} ${early}.`, remedy];
  return [
    "MayGoBack",
    `${who} went back from ${phase}. Another leader went on from it ${early}.`,
    remedy,
  ];
}

/** The last fact about a change that only the size of its cluster fails. */
const TOO_MANY_SERVERS =
  "All quorums meet, but the specification cannot show that for so many servers.";

type ChangeArguments = [command: number, voters: number[], newVoters: number[], middle: number[][]];

/**
 * A new configuration may not follow the present one. The rule depends on whether either is joint.
 */
function invalidChange(context: CallContext): Diagnosis {
  const { who, server, step } = context;
  const [, voters, newVoters, middleSets] = (step?.args.map(plainValue) ?? []) as ChangeArguments;
  const [now, next] = [readVoters(server.configuration()), { voters, newVoters, middleSets }];
  const facts = `${votersOf(context, []).text} The new entry names ${describeSets(context, listSets(next))}.`;
  const isJoint = now.newVoters.length > 0;
  const keepOneSet = "keep one of the present voter sets in the new configuration";
  const disjoint = findDisjointQuorums(now, next);
  if (disjoint !== undefined) {
    const names = disjoint.map((quorum) => quorum.map((id) => context.cluster.nameOf(id)));
    const all = `${facts} ${describeDisjoint(names)}.`;
    if (isJoint || newVoters.length > 0) return ["MayFollow", all, keepOneSet];
    return ["IsOneVoterApart", all, "change one voter at a time, or use a joint configuration"];
  }
  if (!server.holds("ChangeMeets", ...(step?.args.slice(1) ?? []))) {
    return [
      "MayFollow",
      `${facts} ${TOO_MANY_SERVERS}`,
      keepOneSet,
      undefined,
      { isLargeChange: true },
    ];
  }
  if (isJoint) return conflictingJointExit(context, { goesBack: !keepsLastSet(now, next) });
  const early = `${who} has not committed an entry of term ${server.term}.`;
  return ["OwnTermIsCommitted", early, "commit an entry of its term first"];
}

function appliesEarly(context: CallContext): Diagnosis {
  const [index] = context.args;
  const facts = `${context.who} applied up to index ${index}. ${knownCommitText(context)}`;
  return ["MayApply", facts, "apply an entry only after it is committed"];
}

function leaderErases({ who, server }: CallContext): Diagnosis {
  const facts = `${who} leads term ${server.term}, and erased or replaced entries.`;
  return ["LeaderAppendOnly", facts, "only append while it leads"];
}

/**
 * Applies if a snapshot carries an earlier term than its sender had. Such a snapshot is checked
 * where it is installed, but the mistake is the sender's.
 */
function snapshotUnderOldTerm({ who, received, step }: CallContext): Diagnosis | null {
  const senderTerm = step?.message?.term ?? 0;
  if (received?.type !== "InstallSnapshotRequest" || senderTerm <= received.term) return null;
  const { from, term } = received;
  const facts = `${from} was in term ${senderTerm}, and sent this snapshot with term ${term}. Its last entry was committed after term ${term}, so ${who} learns of a commit from a later term than its own.`;
  const remedy = `The mistake is at ${from}. It should read its term and its snapshot at one moment.`;
  return ["CommitIsNotAhead", facts, remedy];
}

/** For an entry that the spec cannot append. The last diagnoser always has a result. */
const STRAY_ENTRY = [entryFromDisk, wronglyAccepted, keptConflict, entryNeverReceived];

export const REPLICATION_DIAGNOSERS: Diagnosers = {
  RequestIsOfThisTerm: requestOfOtherTerm,
  PreviousTermMatches: STRAY_ENTRY,
  TakesCommands: STRAY_ENTRY,
  KeepsPromise: brokenPromise,
  AcknowledgedIndex: [wronglyAccepted, keptConflict, acknowledgesTooMuch],
  MatchIndexIsTrue: [miscountedReply, unacknowledgedMatch],
  MayCommit: [miscountedReply, tooFewHolders],
  IsCommitted: [oldEntryReturns, lostCommittedEntry, notCommitted],
  CommitIsNotAhead: [requestOfOtherTerm, snapshotUnderOldTerm],
  MayFollow: invalidChange,
  MayBeOverwritten: [requestOfOtherTerm, leaderErases],
  EntryIsOfThisTerm({ who, server, args: [index = 0] }) {
    const facts = `Entry ${index} is of term ${server.termAt(index)}, and ${who} leads term ${server.term}.`;
    const voters = voterSets(server.configuration()).flat();
    if (voters.every((id) => id === server.id)) {
      const alone = `${who} is the only voter. The proof does not cover a single voter that commits such an entry before all servers have it.`;
      const should = `append an entry of term ${server.term}, and commit that`;
      return ["EntryIsOfThisTerm", `${facts} ${alone}`, should];
    }
    return [
      "EntryIsOfThisTerm",
      facts,
      `wait until a majority has an entry of term ${server.term}`,
    ];
  },
  CommandIsStored({ args: [index] }) {
    const facts = `Only witnesses have acknowledged entry ${index}.`;
    return ["CommandIsStored", facts, "wait until a server has stored the command"];
  },
  MayApply: [oldEntryReturns, appliesEarly],
  LastAppliedGrows({ who, server, args: [index] }) {
    const facts = `${who}'s lastApplied went back from ${server.lastApplied} to ${index}.`;
    return ["LastAppliedGrows", facts, "apply each entry once"];
  },
  LatestChangeIsCommitted({ server }) {
    const facts = `The change at index ${indexOf(server.configuration())} is not committed.`;
    return ["LatestChangeIsCommitted", facts, "wait for that commit"];
  },
  UsesMajorities() {
    const facts = "The header declares a commitQuorum, and this entry changes the voters.";
    return ["UsesMajorities", facts, "Trace one or the other."];
  },
};
