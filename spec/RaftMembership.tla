--------------------------- MODULE RaftMembership ---------------------------
(***************************************************************************)
(* Clusters whose members change (section 6 of the paper), as a module on  *)
(* top of Raft; with what Ongaro's dissertation ("Consensus: Bridging      *)
(* Theory and Practice", 2014, chapter 4) adds, and his correction of it   *)
(* of 2015.                                                                *)
(*                                                                         *)
(* `Server` is every server that may ever take part.  Who takes part says  *)
(* a *configuration*, which is an entry of the log like any other.  It     *)
(* counts from when it is appended, committed or not.  Only a leader       *)
(* appends one, and the next only once the last is committed.              *)
(*                                                                         *)
(* Joint consensus goes from any set of voters to any other: first both    *)
(* sets rule together, then the new one alone.  A change by one voter may  *)
(* do without the joint phase, since all majorities of the two sets meet;  *)
(* then the leader must have committed an entry of its own term before,    *)
(* which is the correction.                                                *)
(*                                                                         *)
(* A learner is sent entries and has no vote: a new server catches up as   *)
(* one.  Raft lets a leader send entries to any other server, and a server *)
(* answer whoever asks for its vote, whatever its own configuration says:  *)
(* it may be behind, and its vote may be needed (dissertation, 4.2.2).     *)
(*                                                                         *)
(* A server that was removed may go on to begin elections.  So the others  *)
(* ignore requests for votes while they hear their leader.  To Raft that   *)
(* is a message that is lost: safety does not depend on it.                *)
(*                                                                         *)
(* Left out: addresses.                                                    *)
(***************************************************************************)
EXTENDS RaftLeadership

CONSTANT
  InitialVoters  \* the voters until a log says otherwise

\* A configuration.  While two sets of voters rule together, newVoters is the new one; else
\* it is empty.  A voter that is to be a learner is both as long.
Configurations ==
  {configuration \in [voters    : SUBSET Server \ {{}},
                      newVoters : SUBSET Server,
                      learners  : SUBSET Server] :
     configuration.learners \cap (IF configuration.newVoters = {} THEN configuration.voters
                                                                 ELSE configuration.newVoters) = {}}

InitialConfiguration == [voters |-> InitialVoters, newVoters |-> {}, learners |-> {}]

ASSUME SomebodyVotesAtFirst == InitialVoters \in SUBSET Server \ {{}}
ASSUME EntriesMayHoldConfigurations == Configurations \subseteq Command

\* What clients ask for: all else that an entry may hold, but for the leader's empty one.
ClientCommands == Command \ Configurations

-----------------------------------------------------------------------------
(***************************************************************************)
(* The configurations in a log                                             *)
(***************************************************************************)

IsConfiguration(command) == command \notin ClientCommands \cup {NoOp}

ConfigurationIndexes(entries) ==
  {index \in 1 .. Len(entries) : IsConfiguration(entries[index].command)}

\* Where the latest one is; 0 for the initial one, which is in no entry.
LatestConfigurationIndex(entries) ==
  LET indexes == ConfigurationIndexes(entries)
  IN  IF indexes = {} THEN 0 ELSE CHOOSE last \in indexes : \A index \in indexes : index <= last

ConfigurationAt(entries, index) ==
  IF index = 0 THEN InitialConfiguration ELSE entries[index].command

LatestConfiguration(entries) == ConfigurationAt(entries, LatestConfigurationIndex(entries))

\* s goes by the latest configuration that it has applied, as servers of etcd do.  In Raft nobody
\* does.  All servers of a cluster must do the same.
GoesByApplied(s) == FALSE

\* The entries from which s knows the members.
LogOfMembers(s) == IF GoesByApplied(s) THEN SubSeq(log[s], 1, lastApplied[s]) ELSE log[s]

\* Where the log of s has configurations that s does not go by yet.
UnappliedChanges(s) == {index \in ConfigurationIndexes(log[s]) : index > Len(LogOfMembers(s))}

\* Only majorities of successive configurations meet.  So a server that goes by what it has applied
\* must not lead while it is two changes behind its own log, as it may be after a restart ...
AtMostOneChangeIsUnapplied(s) == GoesByApplied(s) => \A i, j \in UnappliedChanges(s) : i = j

\* ... and it appends a change only when it has applied the one before.
EveryChangeIsApplied(s) == GoesByApplied(s) => UnappliedChanges(s) = {}

\* The command by which an entry holds a configuration.
CommandOf(configuration) == configuration

\* Two sets of voters rule together.
IsJoint(configuration) == configuration.newVoters # {}

\* What follows a joint configuration: the new voters alone.
NewVotersAlone(configuration) ==
  [configuration EXCEPT !.voters = configuration.newVoters, !.newVoters = {}]

-----------------------------------------------------------------------------
(***************************************************************************)
(* Rules                                                                   *)
(***************************************************************************)

\* A server goes by the latest configuration in its log, committed or not.  Where the entry is
\* erased, the configuration is the one before.
ConfigurationOf(s) == LatestConfiguration(LogOfMembers(s))

\* While two sets of voters rule together, a majority of each is needed.
VoterSets(configuration) ==
  IF IsJoint(configuration) THEN {configuration.voters, configuration.newVoters}
                            ELSE {configuration.voters}

\* Of the others, s counts those that are voters, and no learner.
CountsPeer(s, p, voters) == p \in voters

\* s counts itself only if it is a voter: a leader may lead a cluster that it is leaving.
CountsItself(s, voters) == s \in voters

\* One change at a time: the next begins once the last is committed.
LatestChangeIsCommitted(s) == LatestConfigurationIndex(log[s]) <= commitIndex[s]

\* Without a joint phase one voter comes or goes: then all majorities of the two sets meet.
IsOneVoterApart(voters, next) == Cardinality((voters \ next) \cup (next \ voters)) <= 1

\* And the leader has committed an entry of its own term.  Otherwise an earlier leader may have
\* begun another change, of which this one does not know, and majorities of these two sets
\* need not meet.  Who goes by what is applied never goes by a change that may still be undone, and
\* does without this rule: models/MCMembershipApplied.
OwnTermIsCommitted(s) == TermAt(log[s], commitIndex[s]) = currentTerm[s]

-----------------------------------------------------------------------------
(***************************************************************************)
(* What takes a majority                                                   *)
(***************************************************************************)

\* Those of `servers` whom s counts in this set of voters are a majority of it.
IsMajorityOf(voters, s, servers) ==
  LET counted == {p \in servers : IF p = s THEN CountsItself(s, voters)
                                           ELSE CountsPeer(s, p, voters)}
  IN  2 * Cardinality(counted) > Cardinality(voters)

\* By the configuration of s the servers can decide.
AreEnoughFor(s, servers) ==
  \A voters \in VoterSets(ConfigurationOf(s)) : IsMajorityOf(voters, s, servers)

\* BecomeLeader: the candidate s has the votes that it needs.
BecomeLeaderByVoters(s) ==
  /\ role[s] = Candidate
  /\ AreEnoughFor(s, votesGranted[s])
  /\ AtMostOneChangeIsUnapplied(s)
  /\ Lead(s)

\* AdvanceCommitIndex: enough voters hold the entry at index, and so all before it.
AdvanceCommitIndexByVoters(s, index) ==
  /\ role[s] = Leader
  /\ index \in (commitIndex[s] + 1) .. LastIndex(s)
  /\ AreEnoughFor(s, HoldersOf(s, index))
  /\ EntryIsOfThisTerm(s, index)
  /\ Commit(s, index)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Changes                                                                 *)
(***************************************************************************)

\* The leader s may let `next` follow its configuration: a joint phase begins, or it ends, or
\* there is none.  Learners come and go with any of them.
MayFollow(s, next) ==
  LET now == ConfigurationOf(s)
  IN  IF IsJoint(now) THEN next = NewVotersAlone(now)
      ELSE IF IsJoint(next) THEN next.voters = now.voters
      ELSE /\ next # now
           /\ IsOneVoterApart(now.voters, next.voters)
           /\ GoesByApplied(s) \/ OwnTermIsCommitted(s)

\* The leader s appends a configuration, and goes by it from now on.
ChangeConfiguration(s, next) ==
  /\ role[s] = Leader
  /\ LatestChangeIsCommitted(s)
  /\ EveryChangeIsApplied(s)
  /\ MayFollow(s, next)
  /\ AppendEntry(s, CommandOf(next))

\* The configuration without s is committed: the task of s is done.
IsRemoved(s) ==
  /\ ~IsJoint(ConfigurationOf(s))
  /\ s \notin ConfigurationOf(s).voters
  /\ LatestChangeIsCommitted(s)

-----------------------------------------------------------------------------
(***************************************************************************)
(* The protocol                                                            *)
(***************************************************************************)

\* A step of Raft by s that takes no majority.
StepWithoutMajority(s) ==
  \/ Timeout(s)
  \/ \E m \in messages : Receive(s, m)
  \/ \E command \in ClientCommands : ClientRequest(s, command)
  \/ AppendNoOp(s)
  \/ SendSomeEntries(s)
  \/ \E index \in 1 .. LastIndex(s) : Apply(s, index)
  \/ Restart(s)

MembershipStep(s) ==
  \/ BecomeLeaderByVoters(s)
  \/ \E index \in 1 .. LastIndex(s) : AdvanceCommitIndexByVoters(s, index)
  \/ \E next \in Configurations : ChangeConfiguration(s, next)
  \/ IsRemoved(s) /\ StepDown(s)

MembershipNext == \E s \in Server : StepWithoutMajority(s) \/ MembershipStep(s)

MembershipSpec == Init /\ [][MembershipNext]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What is promised across changes.  All of RaftProperties is, word for    *)
(* word, but for CommittedOnMajority, which speaks of a majority of        *)
(* `Server`.  CommittedIsDurable takes its place.                          *)
(*                                                                         *)
(* These properties have majorities of their own, whatever a model makes   *)
(* of the rules.                                                           *)
(***************************************************************************)

\* The servers can decide by this configuration.
CanDecide(configuration, servers) ==
  /\ 2 * Cardinality(servers \cap configuration.voters) > Cardinality(configuration.voters)
  /\ IsJoint(configuration) =>
       2 * Cardinality(servers \cap configuration.newVoters)
         > Cardinality(configuration.newVoters)

\* Whoever can decide by the one meets whoever can decide by the other: of no set of servers
\* can it decide by the one, and the rest by the other.
MajoritiesMeet(one, other) ==
  \A servers \in SUBSET Server :
    ~(CanDecide(one, servers) /\ CanDecide(other, Server \ servers))

\* Majorities of successive configurations meet: said of the step in which a leader appends
\* the next one, since all other logs take theirs from leaders.
SuccessiveMajoritiesMeetStep ==
  \A s \in Server :
    role[s] = Leader /\ role'[s] = Leader /\ log'[s] # log[s] =>
      MajoritiesMeet(LatestConfiguration(log[s]), LatestConfiguration(log'[s]))

SuccessiveMajoritiesMeet == [][SuccessiveMajoritiesMeetStep]_log

\* At most one change is under way in a log.
OneChangeAtATime ==
  \A s \in Server :
    Cardinality({index \in ConfigurationIndexes(log[s]) : index > Len(committed)}) <= 1

\* p would vote for s, had it a vote to give.
WouldVoteFor(p, s) ==
  LET last(q) == <<TermAt(log[q], Len(log[q])), Len(log[q])>>
  IN  \/ last(s)[1] > last(p)[1]
      \/ last(s)[1] = last(p)[1] /\ last(s)[2] >= last(p)[2]

\* What is committed is durable: a server that lacks any of it can never be elected, by
\* whatever configuration it goes.
CommittedIsDurable ==
  \A s \in Server :
    /\ AtMostOneChangeIsUnapplied(s)
    /\ CanDecide(LatestConfiguration(LogOfMembers(s)), {p \in Server : WouldVoteFor(p, s)})
    => \A index \in 1 .. Len(committed) : HoldsCommitted(s, index)

=============================================================================
