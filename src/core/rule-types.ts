/**
 * What each rule says, and what breaks without it. An editor shows this where a rule is used.
 * `npm run renew` writes this file: edit `spec/rules.json` instead. `rules.ts` has the code.
 *
 * Some rules get an argument that only their forgotten form reads. `Server` is a type parameter,
 * because a server has its rules: `server.ts` joins the two.
 */

import type { Configuration, ServerId } from "./configuration.ts";
import type { Index, Term } from "./entries.ts";
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  ConfirmLeadershipResponse,
  InstallSnapshotRequest,
  LeaderRequest,
  Message,
  PersistentState,
  Read,
  RequestVoteRequest,
  RequestVoteResponse,
  Role,
  Round,
} from "./types.ts";

/** A set of voters. A majority of them is needed. */
export type VoterSet = readonly ServerId[];

/** The rules of `spec/Raft.tla`, under their names and in their order (§5). */
export interface RaftRulesOf<Server> {
  // Terms, section 5.1

  /**
   * A message of a larger term makes its receiver adopt that term.
   *
   * §5.1. If forgotten: A larger term is not adopted. That is safe, but stops progress.
   */
  termIsLarger(server: Server, message: Message): boolean;

  /**
   * A server that adopts a larger term becomes a follower.
   *
   * §5.1. If forgotten: A leader or candidate stays one in a larger term. That violates
   * `ElectionSafety`.
   */
  roleInLargerTerm(server: Server): Role;

  /**
   * A server that adopts a larger term has not voted in it.
   *
   * §5.1. If forgotten: The vote of the smaller term stands in the larger one. That is safe, but
   * stops progress.
   */
  voteInLargerTerm(server: Server): ServerId | null;

  /**
   * A request of a smaller term is rejected.
   *
   * §5.1. If forgotten: A request of a smaller term is obeyed. That violates `StateMachineSafety`.
   */
  termIsStale(server: Server, message: Message): boolean;

  // Leader election, section 5.2

  /**
   * A server whose election timeout elapses begins a new term.
   *
   * §5.2. If forgotten: A server campaigns again in the term it is in. That violates
   * `ElectionSafety`.
   */
  termOfElection(server: Server): Term;

  /**
   * One vote a term, first come first served; the same candidate may ask again.
   *
   * §5.2. If forgotten: A server votes for whoever asks. That violates `ElectionSafety`.
   */
  voteIsFree(server: Server, message: RequestVoteRequest, vote: ServerId | null): boolean;

  /**
   * A response to a vote request counts in the term it was given in, no other.
   *
   * §5.2. If forgotten: A vote of another term is counted. That violates `ElectionSafety`.
   */
  voteIsOfThisTerm(server: Server, message: RequestVoteResponse): boolean;

  /**
   * A rejection is not a vote.
   *
   * §5.2. If forgotten: A rejection is counted as a vote. That violates `ElectionSafety`.
   */
  voteIsGranted(message: RequestVoteResponse): boolean;

  /**
   * It takes a majority of the full cluster.
   *
   * §5.2. If forgotten: Half of the servers, rounded down, is taken for a majority. That violates
   * `ElectionSafety`.
   */
  isMajority(server: Server, servers: number, voters?: VoterSet): boolean;

  /**
   * A candidate that hears of the leader of its term becomes a follower.
   *
   * §5.2. If forgotten: A candidate stays one under its term's leader. That alone is safe.
   */
  roleUnderLeader(server: Server, message: LeaderRequest): Role;

  // Log replication, section 5.3

  /**
   * Only a leader takes commands.
   *
   * §5.3. If forgotten: Any server appends what a client asks. That violates `LogMatching`.
   */
  takesCommands(server: Server): boolean;

  /**
   * A leader never lets another overwrite its log in its own term.
   *
   * §5.3. If forgotten: A leader lets another of its term overwrite its log. That alone is safe.
   */
  mayBeOverwritten(server: Server, message: LeaderRequest): boolean;

  /**
   * The log holds an entry at prevLogIndex, or the request is rejected.
   *
   * §5.3. If forgotten: Entries are appended after a gap. That violates `LogMatching`.
   */
  previousEntryExists(server: Server, message: AppendEntriesRequest): boolean;

  /**
   * The entry at prevLogIndex is of the term prevLogTerm, or the request is rejected.
   *
   * §5.3. If forgotten: Entries are appended after an entry of another term. That violates
   * `LogMatching`.
   */
  previousTermMatches(server: Server, message: AppendEntriesRequest): boolean;

  /**
   * Entries that the log already holds erase nothing behind them.
   *
   * §5.3. If forgotten: The log is cut even where the entries are there already. That violates
   * `CommittedOnMajority`.
   */
  entriesAgree(server: Server, message: AppendEntriesRequest): boolean;

  /**
   * Where an entry conflicts, the log is cut back to what was shown to match.
   *
   * §5.3. If forgotten: Entries that conflict stay, and the new ones follow them. That violates
   * `LogMatching`.
   */
  logBeforeConflict(server: Server, message: AppendEntriesRequest): Index;

  /**
   * What a follower acknowledges is what the request showed to match.
   *
   * §5.3. If forgotten: A follower acknowledges up to its log's end. That violates
   * `CommittedOnMajority`.
   */
  acknowledgedIndex(message: AppendEntriesRequest, lastIndex: Index): Index;

  /**
   * An acknowledgement counts in the term it was given in, no other.
   *
   * §5.3. If forgotten: An acknowledgement of another term is counted. That violates
   * `CommittedOnMajority`.
   */
  responseIsOfThisTerm(server: Server, message: AppendEntriesResponse): boolean;

  /**
   * A rejection acknowledges nothing.
   *
   * §5.3. If forgotten: A rejection is counted as an acknowledgement. That violates
   * `CommittedOnMajority`.
   */
  isAcknowledgement(message: AppendEntriesResponse): boolean;

  /**
   * A late acknowledgement does not take matchIndex back.
   *
   * §5.3. If forgotten: A late acknowledgement takes matchIndex back. That alone is safe.
   */
  matchIndexAfter(current: Index, acknowledged: Index): Index;

  /**
   * nextIndex stays above matchIndex and at most one past the log's end.
   *
   * §5.3. If forgotten: nextIndex may be at or below matchIndex. That alone is safe.
   */
  nextIndexChoices(match: Index, lastIndex: Index, wanted: Index): Index;

  // Commitment, section 5.3; committing entries from previous terms, section 5.4.2

  /**
   * A server holds the entry at an index only if its matchIndex reaches it.
   *
   * §5.3. If forgotten: A server counts for the entry after the last that it acknowledged. That
   * violates `CommittedOnMajority`.
   */
  holdersOf(server: Server, index: Index, voters?: VoterSet): number;

  /**
   * Only an entry of the leader's own term is committed by counting (Figure 8).
   *
   * §5.4.2. If forgotten: An entry of an earlier term is committed by counting (Figure 8). That
   * violates `LeaderCompleteness`.
   */
  entryIsOfThisTerm(server: Server, index: Index): boolean;

  /**
   * A follower commits no further than what was shown to match.
   *
   * §5.3. If forgotten: A follower commits up to leaderCommit, matched or not. That violates
   * `StateMachineSafety`.
   */
  commitIndexWithin(message: AppendEntriesRequest, lastIndex: Index): Index;

  /**
   * The commit index never goes back.
   *
   * §5.3. If forgotten: A late request takes the commit index back. That violates
   * `AppliedIsCommitted`.
   */
  commitIndexAfter(server: Server, index: Index): Index;

  /**
   * Only committed entries are applied.
   *
   * §5.3. If forgotten: Entries are applied before they are committed. That violates
   * `AppliedEntriesAgree`.
   */
  mayApply(server: Server, index: Index): boolean;

  // Election restriction, section 5.4.1

  /**
   * Logs are compared by the terms of their last entries first, and only then by length.
   *
   * §5.4.1. If forgotten: Logs are compared by their length alone. That violates
   * `LeaderCompleteness`.
   */
  lastTermsDiffer(server: Server, message: RequestVoteRequest): boolean;

  /**
   * Of logs with the same last term, the longer one is the more up-to-date.
   *
   * §5.4.1. If forgotten: Logs are compared by the terms of their last entries alone. That violates
   * `LeaderCompleteness`.
   */
  logIsAtLeastAsLong(server: Server, message: RequestVoteRequest): boolean;

  /**
   * A vote goes only to a candidate whose log is at least as up-to-date.
   *
   * §5.4.1. If forgotten: Logs are not compared before a vote. That violates `LeaderCompleteness`.
   */
  logIsUpToDate(server: Server, message: RequestVoteRequest): boolean;

  // Stable storage, section 5 (Figure 2)

  /**
   * The term survives a restart.
   *
   * §5 (Figure 2). If forgotten: The term does not survive a restart. That violates
   * `ElectionSafety`.
   */
  recoveredCurrentTerm(stored: PersistentState): Term;

  /**
   * The vote survives a restart.
   *
   * §5 (Figure 2). If forgotten: The vote does not survive a restart. That violates
   * `ElectionSafety`.
   */
  recoveredVotedFor(stored: PersistentState): ServerId | null;

  /**
   * The log survives a restart.
   *
   * §5 (Figure 2). If forgotten: The last entry of the log does not survive a restart. That
   * violates `CommittedOnMajority`.
   */
  recoveredLog(stored: PersistentState): PersistentState["log"];
}

/** The rules of `spec/RaftSnapshots.tla`, under their names and in their order (§7). */
export interface SnapshotRulesOf<Server> {
  /**
   * Only what is applied goes into a snapshot.
   *
   * §7. If forgotten: What is not applied is compacted too. That violates `StateMachineSafety`.
   */
  mayCompact(server: Server, index: Index): boolean;

  /**
   * A snapshot of no more than is known to be committed takes nothing back.
   *
   * §7. If forgotten: Every snapshot is installed, however old. That violates `AppliedIsCommitted`.
   */
  snapshotIsNews(server: Server, message: InstallSnapshotRequest): boolean;

  /**
   * Where the log holds all that a snapshot includes, the entries after it are kept.
   *
   * §7. If forgotten: A snapshot takes the place of any log. That violates `MatchIndexIsTrue`.
   */
  snapshotMatchesLog(server: Server, message: InstallSnapshotRequest): boolean;

  /**
   * The snapshot survives a restart.
   *
   * §7. If forgotten: The snapshot is not found again, nor the entries that it stands for. That
   * violates `CommittedOnMajority`.
   */
  recoveredSnapshotIndex(stored: PersistentState): Index;
}

/** The rules of `spec/RaftReads.tla`, under their names and in their order (§8). */
export interface ReadRulesOf<Server> {
  /**
   * A leader reads once an entry of its term is committed.
   *
   * §8. If forgotten: A leader reads before it has committed anything in its term. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  hasCommittedInTerm(server: Server): boolean;

  /**
   * A read is confirmed by a round that begins after it was asked.
   *
   * §8. If forgotten: A round that began before the read was asked confirms it. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  roundOfRead(server: Server): Round;

  /**
   * A read sees at least what was committed, for all the leader knew, when it was asked.
   *
   * §8. If forgotten: A read sees what is applied, and not all that is committed. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  indexOfRead(server: Server): Index;

  /**
   * A confirmation counts in the term it was given in, no other.
   *
   * §8. If forgotten: A confirmation of another term is counted. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  confirmationIsOfThisTerm(server: Server, message: ConfirmLeadershipResponse): boolean;

  /**
   * A majority confirms the read's round, or a later one.
   *
   * §8. If forgotten: A leader answers without being confirmed. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  confirmersOf(server: Server, read: Read, voters?: VoterSet): number;

  /**
   * A read waits until what it must see is applied.
   *
   * §8. If forgotten: A read is answered before what it must see is applied. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  mayAnswer(server: Server, read: Read): boolean;
}

/** The rules of `spec/RaftMembership.tla`, under their names and in their order (§6). */
export interface MembershipRulesOf<Server> {
  /**
   * A server goes by the latest configuration in its log, committed or not.
   *
   * §6. If forgotten: A configuration survives the truncation of its entry. That violates
   * `LeaderCompleteness`.
   */
  configurationOf(server: Server): Configuration;

  /**
   * A decision needs a majority of the voters. In a joint phase it needs one of each set.
   *
   * §6. If forgotten: One majority of all voters, old and new, is taken for one of each set. That
   * violates `LeaderCompleteness`.
   */
  voterSets(configuration: Configuration): readonly VoterSet[];

  /**
   * Of the others a server counts the voters, and no learner.
   *
   * §6. If forgotten: A learner is counted like a voter. That violates `LeaderCompleteness`.
   */
  countsPeer(server: Server, peer: ServerId, voters: VoterSet): boolean;

  /**
   * A server counts itself only if it is a voter.
   *
   * §6. If forgotten: A leader that is leaving the cluster counts itself. That violates
   * `LeaderCompleteness`.
   */
  countsItself(server: Server, voters: VoterSet): boolean;

  /**
   * One change at a time: the next begins once the last is committed.
   *
   * §6. If forgotten: A change begins before the last one is committed. That violates
   * `LeaderCompleteness`.
   */
  latestChangeIsCommitted(server: Server): boolean;

  /**
   * Without a joint phase at most one voter comes or goes.
   *
   * §6. If forgotten: The new voters alone decide from the start, whoever they are. That violates
   * `LeaderCompleteness`.
   */
  isOneVoterApart(voters: VoterSet, next: VoterSet): boolean;

  /**
   * A leader changes the voters only after it has committed an entry of its term.
   *
   * §6. If forgotten: A leader changes the voters before it has committed an entry of its term.
   * That violates `LeaderCompleteness`.
   */
  ownTermIsCommitted(server: Server): boolean;
}
