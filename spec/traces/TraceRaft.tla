------------------------------ MODULE TraceRaft -----------------------------
(***************************************************************************)
(* Raft, with snapshots, reads and changes of the members, constrained by  *)
(* recorded traces.  Every step takes the one action that the next event   *)
(* names, with the event's parameters, and compares what the action does   *)
(* with what the event logged: the messages sent, and the acting server's  *)
(* variables.  What is not logged, the action computes.                    *)
(*                                                                         *)
(* For every trace TLC prints one verdict, and the trace ends there:       *)
(*   DONE         every event is a step that keeps every property          *)
(*   NOT_ENABLED  the action was not possible: the guards, true or not     *)
(*   NOT_SENT     nobody sent the message that the event received          *)
(*   MISMATCH     the action has a different result: expected and logged   *)
(*   VIOLATED     the step is one of the spec and breaks these properties  *)
(*                                                                         *)
(* An action with its parameters has one outcome, so a behavior is a       *)
(* trace: the number of states is known beforehand, and whoever runs TLC   *)
(* compares.                                                               *)
(***************************************************************************)
EXTENDS TraceActions

\* What may be in the way of an action: <<guard, holds, expected, actual>>, with the names
\* of the rules.  It explains an action that TLC found impossible, and decides nothing.
RoleGuard(s, wanted) == <<"role", role[s] = wanted, wanted, role[s]>>

\* In place of the rule IsMajority, or of ConfirmersOf, it is VoterSets where the members change.
MajorityGuard(rule, s, servers) ==
  IF MembersChange
  THEN <<"VoterSets", AreEnoughFor(s, servers), VoterSets(ConfigurationOf(s)), servers>>
  ELSE <<rule, IsMajority(servers), Server, servers>>

AppliedGuard(name, holds, s) ==
  IF GoesByApplied(s) THEN << <<name, holds, UnappliedChanges(s), lastApplied[s]>> >> ELSE <<>>

IndexGuard(first, index, s) ==
  <<"index", index \in first .. LastIndex(s), <<first, LastIndex(s)>>, index>>

ReceiptGuards(s, m, type) ==
  << <<"CanReceive", CanReceive(m), "", "">>,
     <<"type", m.type = type, type, m.type>>,
     <<"to", m.to = s, s, m.to>> >>

NextIndexGuards(e, s, match) ==
  IF "nextIndex" \in LoggedVariables(trace, s)
  THEN LET next == LoggedNextIndexOf(e, s, PeerOf(e))
       IN  << <<"NextIndexChoices", IsNextIndexChoice(s, match, next),
                <<match + 1, LastIndex(s) + 1>>, next>> >>
  ELSE <<>>

MayTimeOutGuards(s) == << <<"role", role[s] # Leader, <<Follower, Candidate>>, role[s]>> >>

MatchAfterResponse(s, m) ==
  IF IsAcknowledgement(m) THEN MatchIndexAfter(s, m) ELSE matchIndex[s][m.from]

Guards(e, s) ==
  CASE e.action = "Timeout" -> MayTimeOutGuards(s)
    [] e.action = "HandleRequestVoteRequest" ->
         ReceiptGuards(s, e.received[1], RequestVoteRequest)
    [] e.action = "HandleRequestVoteResponse" ->
         ReceiptGuards(s, e.received[1], RequestVoteResponse)
    [] e.action = "BecomeLeader" ->
         << RoleGuard(s, Candidate),
            MajorityGuard("IsMajority", s, votesGranted[s]) >>
         \o AppliedGuard("AtMostOneChangeIsUnapplied", AtMostOneChangeIsUnapplied(s), s)
    [] e.action = "ClientRequest" ->
         << <<"TakesCommands", TakesCommands(s), Leader, role[s]>> >>
    [] e.action = "AppendNoOp" ->
         << RoleGuard(s, Leader),
            <<"LastTerm", LastTerm(s) # currentTerm[s], "", LastTerm(s)>> >>
    [] e.action = "SendAppendEntries" ->
         << RoleGuard(s, Leader),
            <<"to", e.to \in Peers(s), Peers(s), e.to>>,
            <<"prevLogIndex", e.prevLogIndex + e.count <= LastIndex(s), LastIndex(s),
              e.prevLogIndex + e.count>>,
            <<"snapshotIndex", e.prevLogIndex >= snapshotIndex[s], snapshotIndex[s],
              e.prevLogIndex>> >>
         \o IF role[s] = Leader /\ e.to \in Peers(s)
            THEN NextIndexGuards(e, s, matchIndex[s][e.to])
            ELSE <<>>
    [] e.action = "HandleAppendEntriesRequest" ->
         ReceiptGuards(s, e.received[1], AppendEntriesRequest)
         \o << <<"MayBeOverwritten", MayBeOverwritten(s, e.received[1]),
                 currentTerm[s] + 1, e.received[1].term>> >>
    [] e.action = "HandleAppendEntriesResponse" ->
         ReceiptGuards(s, e.received[1], AppendEntriesResponse)
         \o IF role[s] = Leader /\ e.received[1].type = AppendEntriesResponse
            THEN NextIndexGuards(e, s, MatchAfterResponse(s, e.received[1]))
            ELSE <<>>
    [] e.action = "AdvanceCommitIndex" ->
         << RoleGuard(s, Leader), IndexGuard(commitIndex[s] + 1, e.index, s) >>
         \o IF role[s] = Leader /\ e.index \in 1 .. LastIndex(s)
            THEN << MajorityGuard("IsMajority", s, HoldersOf(s, e.index)),
                    <<"EntryIsOfThisTerm", EntryIsOfThisTerm(s, e.index), currentTerm[s],
                      TermAt(log[s], e.index)>> >>
            ELSE <<>>
    [] e.action = "Apply" ->
         << IndexGuard(lastApplied[s] + 1, e.index, s),
            <<"MayApply", MayApply(s, e.index), commitIndex[s], e.index>> >>
    [] e.action = "CompactLog" ->
         << IndexGuard(snapshotIndex[s] + 1, e.index, s),
            <<"MayCompact", MayCompact(s, e.index), lastApplied[s], e.index>> >>
    [] e.action = "SendInstallSnapshot" ->
         << RoleGuard(s, Leader),
            <<"to", e.to \in Peers(s), Peers(s), e.to>>,
            <<"snapshotIndex", snapshotIndex[s] > 0, 1, snapshotIndex[s]>> >>
         \o IF role[s] = Leader /\ e.to \in Peers(s)
            THEN NextIndexGuards(e, s, matchIndex[s][e.to])
            ELSE <<>>
    [] e.action = "HandleInstallSnapshotRequest" ->
         ReceiptGuards(s, e.received[1], InstallSnapshotRequest)
         \o << <<"MayBeOverwritten", MayBeOverwritten(s, e.received[1]),
                 currentTerm[s] + 1, e.received[1].term>> >>
    [] e.action = "ReadRequest" ->
         << RoleGuard(s, Leader),
            <<"HasCommittedInTerm", HasCommittedInTerm(s), currentTerm[s],
              TermAt(log[s], commitIndex[s])>> >>
    [] e.action = "ConfirmLeadership" -> << RoleGuard(s, Leader) >>
    [] e.action = "HandleConfirmLeadershipRequest" ->
         ReceiptGuards(s, e.received[1], ConfirmLeadershipRequest)
         \o << <<"MayBeOverwritten", MayBeOverwritten(s, e.received[1]),
                 currentTerm[s] + 1, e.received[1].term>> >>
    [] e.action = "HandleConfirmLeadershipResponse" ->
         ReceiptGuards(s, e.received[1], ConfirmLeadershipResponse)
    [] e.action = "AnswerRead" ->
         LET readOfEvent == [round |-> e.readRound, index |-> e.index]
         IN  << RoleGuard(s, Leader),
                <<"reads", ReadsNamed(e, s) # {},
                  {[round |-> read.round, index |-> read.index] : read \in reads[s]}, readOfEvent>>,
                MajorityGuard("ConfirmersOf", s, ConfirmersOf(s, readOfEvent)),
                <<"MayAnswer", MayAnswer(s, readOfEvent), e.index, lastApplied[s]>> >>
    [] e.action = "ChangeConfiguration" ->
         LET now  == ConfigurationOf(s)
             next == e.configuration[1]
         IN  << RoleGuard(s, Leader),
                <<"LatestChangeIsCommitted", LatestChangeIsCommitted(s),
                  LatestConfigurationIndex(log[s]), commitIndex[s]>> >>
             \o AppliedGuard("EveryChangeIsApplied", EveryChangeIsApplied(s), s)
             \o IF IsJoint(now) THEN << <<"MayFollow", MayFollow(s, next), NewVotersAlone(now), next>> >>
                ELSE IF IsJoint(next) THEN << <<"MayFollow", MayFollow(s, next), now.voters, next.voters>> >>
                ELSE << <<"MayFollow", next # now, "", next>>,
                        <<"IsOneVoterApart", IsOneVoterApart(now.voters, next.voters), now.voters,
                          next.voters>>,
                        <<"OwnTermIsCommitted", GoesByApplied(s) \/ OwnTermIsCommitted(s), currentTerm[s],
                          TermAt(log[s], commitIndex[s])>> >>
    [] e.action = "SendTimeoutNow" ->
         << RoleGuard(s, Leader), <<"to", e.to \in Peers(s), Peers(s), e.to>> >>
    [] e.action = "HandleTimeoutNow" ->
         ReceiptGuards(s, e.received[1], TimeoutNow) \o MayTimeOutGuards(s)
    [] e.action = "StepDown" -> << RoleGuard(s, Leader) >>
    [] OTHER -> <<>>

\* What the rules that decide an action said, to explain a step that went another way.
Decisions(e, s) ==
  CASE e.action = "HandleRequestVoteRequest" ->
         LET m == e.received[1]
         IN  << <<"TermIsLarger", TermIsLarger(s, m)>>,
                <<"TermIsStale", TermIsStale(s, m)>>,
                <<"VoteIsFree", VoteIsFree(s, m, VoteAfter(s, m))>>,
                <<"LogIsUpToDate", LogIsUpToDate(s, m)>> >>
    [] e.action = "HandleRequestVoteResponse" ->
         LET m == e.received[1]
         IN  << <<"TermIsLarger", TermIsLarger(s, m)>>,
                <<"VoteIsOfThisTerm", VoteIsOfThisTerm(s, m)>>,
                <<"VoteIsGranted", VoteIsGranted(m)>> >>
    [] e.action = "HandleAppendEntriesRequest" ->
         LET m == e.received[1]
         IN  << <<"TermIsLarger", TermIsLarger(s, m)>>,
                <<"TermIsStale", TermIsStale(s, m)>>,
                <<"PreviousEntryExists", PreviousEntryExists(s, m)>>,
                <<"PreviousTermMatches", PreviousTermMatches(s, m)>>,
                <<"EntriesAgree", EntriesAgree(s, m)>> >>
    [] e.action = "HandleAppendEntriesResponse" ->
         LET m == e.received[1]
         IN  << <<"TermIsLarger", TermIsLarger(s, m)>>,
                <<"ResponseIsOfThisTerm", ResponseIsOfThisTerm(s, m)>>,
                <<"IsAcknowledgement", IsAcknowledgement(m)>> >>
    [] e.action = "HandleInstallSnapshotRequest" ->
         LET m == e.received[1]
         IN  << <<"TermIsLarger", TermIsLarger(s, m)>>,
                <<"TermIsStale", TermIsStale(s, m)>>,
                <<"SnapshotIsNews", SnapshotIsNews(s, m)>>,
                <<"SnapshotMatchesLog", SnapshotMatchesLog(s, m)>> >>
    [] e.action = "HandleConfirmLeadershipRequest" ->
         LET m == e.received[1]
         IN  << <<"TermIsLarger", TermIsLarger(s, m)>>,
                <<"TermIsStale", TermIsStale(s, m)>> >>
    [] e.action = "HandleConfirmLeadershipResponse" ->
         LET m == e.received[1]
         IN  << <<"TermIsLarger", TermIsLarger(s, m)>>,
                <<"ConfirmationIsOfThisTerm", ConfirmationIsOfThisTerm(s, m)>> >>
    [] OTHER -> <<>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* What the event logged, held against what the action did                 *)
(***************************************************************************)

Differences(e, s) ==
  SelectSeq(Comparisons(e, s), LAMBDA comparison : comparison[2] # comparison[3])

-----------------------------------------------------------------------------
(***************************************************************************)
(* The properties                                                          *)
(*                                                                         *)
(* Each is written twice: whole, as the modules have it; and for a step    *)
(* of s from a state in which all of them hold, where only what s changed  *)
(* can break it.  <<name, holds>>.                                         *)
(***************************************************************************)

\* SuccessiveMajoritiesMeet of s: RaftMembership says it of logs, whose commands are not numbers.
\* Who goes by what is applied changes its configuration when it applies the entry.
MajoritiesMeetAfter(s) ==
  role[s] = Leader /\ role'[s] = Leader /\ ConfigurationOf(s)' # ConfigurationOf(s) =>
    MajoritiesMeet(ConfigurationOf(s), ConfigurationOf(s)')

\* A message that nobody receives is in sent', and never in messages'.  The verdict on a step must
\* not depend on a later line, so each property of messages looks at both.
FollowersSendNoRequests ==
  /\ FollowersIssueNoRequestsStep
  /\ \A m \in sent' : m.type \in RequestTypes => role'[m.from] # Follower

SentAgreeWithCompacted ==
  \A m \in sent' : m.type = AppendEntriesRequest => AgreesWithCompacted(m)'

WholeTypes == << <<"TypeOK",
                   /\ \A m \in messages' : AnyMessageTypeOK(m)
                   /\ \A m \in sent' : AnyMessageTypeOK(m)
                   /\ \A s \in Server : ServerTypeOK(s)'
                   /\ HistoryTypeOK'
                   /\ SnapshotsTypeOK'
                   /\ ReadsTypeOK'>>,
                 <<"CommitIndexWithinLog", CommitIndexWithinLog'>> >>

WholeOthers ==
  << <<"ElectionSafety", ElectionSafety'>>,
     <<"LogMatching", LogMatching'>>,
     <<"LeaderCompleteness", LeaderCompleteness'>>,
     <<"StateMachineSafety", StateMachineSafety'>>,
     <<"AppliedEntriesAgree", AppliedEntriesAgree'>>,
     <<"LeaderVotedForItself", LeaderVotedForItself'>>,
     <<"CommittedOnMajority", MembersChange \/ CommittedOnMajority'>>,
     <<"AppliedIsCommitted", AppliedIsCommitted'>>,
     <<"MatchIndexIsTrue", MatchIndexIsTrue'>>,
     <<"NextIndexAboveMatchIndex", NextIndexAboveMatchIndex'>>,
     <<"LeaderAppendOnly", LeaderAppendOnlyStep>>,
     <<"OneVoteATerm", OneVoteATermStep>>,
     <<"TermGrows", TermGrowsStep>>,
     <<"TermsBeginWithElections", TermsBeginWithElectionsStep>>,
     <<"FollowersIssueNoRequests", FollowersSendNoRequests>>,
     <<"OnlyOwnTermIsCounted", OnlyOwnTermIsCountedStep>>,
     <<"CommitIndexGrows", CommitIndexGrowsOrReturnsStep>>,
     <<"LastAppliedGrows", LastAppliedGrowsOrReturnsStep>>,
     <<"MatchIndexGrows", MatchIndexGrowsStep>>,
     <<"SnapshotIsApplied", SnapshotIsApplied'>>,
     <<"SnapshotIsCommitted", SnapshotIsCommitted'>>,
     <<"CompactedEntriesAgree", CompactedEntriesAgree' /\ SentAgreeWithCompacted>>,
     <<"SnapshotIndexGrows", SnapshotIndexGrowsStep>>,
     <<"ReadsSeeWhatWasCommitted", ReadsSeeWhatWasCommitted'>>,
     <<"OnlyLeadersHaveReads", OnlyLeadersHaveReads'>>,
     <<"CommittedIsDurable", MembersChange => CommittedIsDurable'>>,
     <<"OneChangeAtATime", MembersChange => OneChangeAtATime'>>,
     <<"SuccessiveMajoritiesMeet", MembersChange => \A s \in Server : MajoritiesMeetAfter(s)>> >>

\* How many entries, from the first, two sequences have in common: a search by halves,
\* where they are known to have `low` in common and not more than `high`.
RECURSIVE CommonPrefix(_, _, _, _)
CommonPrefix(a, b, low, high) ==
  IF low = high THEN low
  ELSE LET middle == (low + high + 1) \div 2
       IN  IF SubSeq(a, 1, middle) = SubSeq(b, 1, middle)
           THEN CommonPrefix(a, b, middle, high)
           ELSE CommonPrefix(a, b, low, middle - 1)

\* The first index at which `new` differs from `old`; the one after them where it does not.
FirstDifference(old, new) ==
  IF Len(old) <= Len(new) /\ SubSeq(new, 1, Len(old)) = old THEN Len(old) + 1
  ELSE 1 + CommonPrefix(old, new, 0, Min(Len(old), Len(new)))

\* Whether the step left what servers are, and what was elected and committed, as it was: then it
\* can only break what is said of the messages that it sent.  Most steps of a quiet cluster do.
ServersAreAsBefore ==
  /\ currentTerm' = currentTerm /\ votedFor' = votedFor /\ log' = log /\ role' = role
  /\ commitIndex' = commitIndex /\ lastApplied' = lastApplied /\ votesGranted' = votesGranted
  /\ nextIndex' = nextIndex /\ matchIndex' = matchIndex /\ snapshotIndex' = snapshotIndex
  /\ elections' = elections /\ committed' = committed

\* The types of what the step of s made.
IncrementalTypes(s) ==
  << <<"TypeOK",
       /\ \A m \in sent' : AnyMessageTypeOK(m)
       /\ ~ServersAreAsBefore => ServerTypeOKButEntries(s)' /\ SnapshotTypeOKOf(s)'
       /\ \/ reads' # reads \/ round' # round \/ confirmedRound' # confirmedRound
          \/ commitIndex'[s] < commitIndex[s]
          => ReadsTypeOKOf(s)'
       /\ log'[s] # log[s] =>
            \A index \in FirstDifference(log[s], log'[s]) .. Len(log'[s]) :
              log'[s][index] \in Entry
       /\ elections' # elections =>
            \A election \in elections' \ elections :
              election.term \in Nat /\ election.leader \in Server
       /\ committed' # committed =>
            \A index \in FirstDifference(committed, committed') .. Len(committed') :
              committed'[index].term \in Nat /\ committed'[index].entry \in Entry>>,
     <<"CommitIndexWithinLog",
       commitIndex' # commitIndex \/ log' # log => CommitIndexWithinLog'>> >>

IssuesRequestAsFollower(s) ==
  role'[s] = Follower /\ \E m \in sent' : m.type \in RequestTypes

IncrementalOthers(s) ==
  LET termChanged      == currentTerm'[s] # currentTerm[s]
      voteChanged      == votedFor'[s] # votedFor[s]
      roleChanged      == role'[s] # role[s]
      commitChanged    == commitIndex'[s] # commitIndex[s]
      appliedChanged   == lastApplied'[s] # lastApplied[s]
      matchChanged     == matchIndex'[s] # matchIndex[s]
      logChanged       == log'[s] # log[s]
      committedChanged == committed' # committed
      \* From these indexes on the log of s, and what is committed, are not as before.
      logFrom       == IF logChanged THEN FirstDifference(log[s], log'[s])
                       ELSE Len(log[s]) + 1
      committedFrom == IF committedChanged THEN FirstDifference(committed, committed')
                       ELSE Len(committed) + 1
  IN  << <<"ElectionSafety",
           elections' # elections =>
             \A e \in elections' \ elections : \A p \in Server :
               [term |-> e.term, leader |-> p] \in elections' => p = e.leader>>,
         <<"LogMatching",
           logChanged =>
             \A p \in Peers(s) : \A index \in logFrom .. CommonLength(s, p)' :
               EntriesMatch(s, p, index)'>>,
         <<"LeaderCompleteness",
           /\ IF roleChanged \/ termChanged THEN LeaderIsComplete(s)'
              ELSE logChanged /\ role'[s] = Leader =>
                     \A index \in logFrom .. Len(committed') : LeaderHolds(s, index)'
           /\ committedChanged =>
                \A leader \in Server : role'[leader] = Leader =>
                  \A index \in committedFrom .. Len(committed') : LeaderHolds(leader, index)'>>,
         <<"StateMachineSafety",
           /\ commitChanged => commitIndex'[s] <= Len(committed')
           /\ commitChanged \/ logChanged =>
                \A index \in Min(logFrom, commitIndex[s] + 1) .. commitIndex'[s] :
                  HoldsCommitted(s, index)'
           /\ committedChanged =>
                \A p \in Server :
                  /\ commitIndex'[p] <= Len(committed')
                  /\ \A index \in committedFrom .. commitIndex'[p] :
                       HoldsCommitted(p, index)'>>,
         <<"AppliedEntriesAgree",
           appliedChanged \/ logChanged =>
             \A p \in Peers(s) :
               \A index \in Min(logFrom, lastApplied[s] + 1) ..
                            Min(CommonLength(s, p)', Min(lastApplied'[s], lastApplied'[p])) :
                 log'[s][index] = log'[p][index]>>,
         <<"LeaderVotedForItself", roleChanged \/ voteChanged => LeaderVotedForItself'>>,
         <<"CommittedOnMajority",
           ~MembersChange /\ (logChanged \/ committedChanged) =>
             \A index \in Min(logFrom, committedFrom) .. Len(committed') :
               EntryIsOnMajority(index)'>>,
         <<"AppliedIsCommitted", commitChanged \/ appliedChanged => AppliedIsCommitted'>>,
         <<"MatchIndexIsTrue",
           \* Of s as a leader, and as a peer of which others take something for true.
           /\ logChanged \/ termChanged \/ roleChanged \/ matchChanged => MatchIndexIsTrueOf(s)'
           /\ logChanged \/ termChanged => \A leader \in Peers(s) : MatchIndexIsTrueOf(leader)'>>,
         <<"NextIndexAboveMatchIndex",
           logChanged \/ roleChanged \/ matchChanged \/ nextIndex' # nextIndex =>
             NextIndexAboveMatchIndexOf(s)'>>,
         <<"LeaderAppendOnly", logChanged => LeaderAppendOnlyStep>>,
         <<"OneVoteATerm", voteChanged => OneVoteATermStep>>,
         <<"TermGrows", termChanged => TermGrowsStep>>,
         <<"TermsBeginWithElections", termChanged => TermsBeginWithElectionsStep>>,
         <<"FollowersIssueNoRequests",
           IssuesRequestAsFollower(s) => FollowersSendNoRequests>>,
         <<"OnlyOwnTermIsCounted", commitChanged => OnlyOwnTermIsCountedStep>>,
         <<"CommitIndexGrows", commitChanged => CommitIndexGrowsOrReturnsStep>>,
         <<"LastAppliedGrows", appliedChanged => LastAppliedGrowsOrReturnsStep>>,
         <<"MatchIndexGrows", matchChanged => MatchIndexGrowsStep>> >>

\* Whether a step of s has to do with snapshots or reads.  Most have not, in a trace without
\* them none, and then these properties need not be looked at.
ConcernsSnapshotsOrReads(s) ==
  \/ snapshotIndex[s] > 0 \/ snapshotIndex'[s] > 0
  \/ reads'[s] # {} \/ round'[s] > 0 \/ answered' # answered
  \/ \E m \in sent' : snapshotIndex[m.to] > 0

IncrementalExtensions(s) ==
  LET snapshotChanged == snapshotIndex'[s] # snapshotIndex[s]
      \* What messages say of forgotten entries is looked at again where other entries are
      \* forgotten, a forgotten one is not as before, or a message is no longer stale.
      isToldOtherwise ==
        \/ snapshotChanged
        \/ currentTerm'[s] < currentTerm[s]
        \/ log'[s] # log[s] /\ FirstDifference(log[s], log'[s]) <= snapshotIndex'[s]
  IN  << <<"SnapshotIsApplied", SnapshotIsAppliedOf(s)'>>,
         <<"SnapshotIsCommitted", snapshotChanged => SnapshotIsCommittedOf(s)'>>,
         <<"CompactedEntriesAgree",
           /\ isToldOtherwise =>
                \A m \in messages' : m.to = s => AgreesWithCompacted(m)'
           /\ SentAgreeWithCompacted>>,
         <<"SnapshotIndexGrows", snapshotChanged => SnapshotIndexGrowsStep>>,
         <<"ReadsSeeWhatWasCommitted", \A read \in answered' : SeesWhatWasCommitted(read)>>,
         <<"OnlyLeadersHaveReads", HasReadsAsLeader(s)'>> >>

\* While Log Matching holds, whoever holds the last committed entry holds all before it.
LastCommittedIsDurable ==
  committed # <<>> =>
    \A s \in Server :
      \/ HoldsCommitted(s, Len(committed))
      \/ ~AtMostOneChangeIsUnapplied(s)
      \/ ~CanDecide(ConfigurationOf(s), {p \in Server : WouldVoteFor(p, s)})

IncrementalMembership(s) ==
  LET logChanged == log'[s] # log[s]
  IN  << <<"CommittedIsDurable",
           \/ logChanged \/ committed' # committed
           \/ GoesByApplied(s) /\ lastApplied'[s] # lastApplied[s]
           => LastCommittedIsDurable'>>,
         <<"OneChangeAtATime", logChanged => OneChangeAtATime'>>,
         <<"SuccessiveMajoritiesMeet",
           \/ configurations' # configurations
           \/ GoesByApplied(s) /\ lastApplied'[s] # lastApplied[s]
           => MajoritiesMeetAfter(s)>> >>

\* Those that fail.  Types come first, since the others may have no value where one of
\* those is broken.
Failing(types, others) ==
  LET Fails(property) == ~property[2]
      failing         == SelectSeq(types, Fails)
  IN  IF failing # <<>> THEN failing ELSE SelectSeq(others, Fails)

WholeBroken == Failing(WholeTypes, WholeOthers)
IncrementalBroken(s) ==
  Failing(IncrementalTypes(s),
          (IF ServersAreAsBefore /\ ~IssuesRequestAsFollower(s) THEN <<>> ELSE IncrementalOthers(s))
          \o (IF ConcernsSnapshotsOrReads(s) THEN IncrementalExtensions(s) ELSE <<>>)
          \o (IF MembersChange THEN IncrementalMembership(s) ELSE <<>>))

\* The properties that the step of s breaks.
Broken(s) == IF WholeProperties THEN WholeBroken ELSE IncrementalBroken(s)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Steps and verdicts                                                      *)
(***************************************************************************)

Verdict(kind, findings, decisions) ==
  PrintT(<<"verdict", trace, position + 1, kind, findings, decisions>>)

\* TLC evaluates from left to right: the register tells the second disjunct of Step
\* whether the action of the first was possible.  Each worker has registers of its own.
ActionWasPossible == 1

\* A step that was taken is kept where it is as logged and breaks nothing.
StepIsRight(e, s) ==
  LET differences == Differences(e, s)
  IN  IF differences # <<>> THEN Verdict("MISMATCH", differences, Decisions(e, s)) /\ FALSE
      ELSE LET broken == Broken(s)
           IN  IF broken # <<>> THEN Verdict("VIOLATED", broken, <<>>) /\ FALSE
               ELSE position + 1 = TraceLength(trace) => Verdict("DONE", <<>>, <<>>)

Step(e, s) ==
  IF e.notSent THEN Verdict("NOT_SENT", <<>>, <<>>) /\ FALSE
  ELSE \/ /\ TLCSet(ActionWasPossible, FALSE)
          /\ Take(e, s)
          /\ TLCSet(ActionWasPossible, TRUE)
          /\ trace' = trace
          /\ position' = position + 1
          /\ StepIsRight(e, s)
       \/ /\ ~TLCGet(ActionWasPossible)
          /\ Verdict("NOT_ENABLED", Guards(e, s), <<>>)
          /\ FALSE

ProtocolInit == CompleteInit /\ HistoryInit

\* The same of servers that began before the trace: what they had is given, and each is a follower.
InitialProtocol(given) ==
  /\ NetworkInit
  /\ currentTerm   = given.currentTerm
  /\ votedFor      = given.votedFor
  /\ log           = given.log
  /\ commitIndex   = given.commitIndex
  /\ lastApplied   = given.lastApplied
  /\ snapshotIndex = given.snapshotIndex
  /\ committed     = given.committed
  /\ role          = [s \in Server |-> Follower]
  /\ votesGranted  = [s \in Server |-> {}]
  /\ nextIndex     = [s \in Server |-> [p \in Server |-> 1]]
  /\ matchIndex    = [s \in Server |-> [p \in Server |-> 0]]
  /\ elections     = {}
  /\ OthersInit

TraceInit ==
  /\ trace \in 1 .. TraceCount
  /\ position = 0
  /\ sent = {}
  /\ LET initial == InitialVariables(trace)
     IN  IF initial = <<>> THEN ProtocolInit ELSE InitialProtocol(initial[1])

TraceNext ==
  /\ position < TraceLength(trace)
  /\ \E e \in {Event} : \E s \in {e.server} : Step(e, s)

\* A state is known by its place in its trace, for TLC to tell states apart by.
Place == <<trace, position>>

=============================================================================
