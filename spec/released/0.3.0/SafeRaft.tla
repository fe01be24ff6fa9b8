------------------------------ MODULE SafeRaft ------------------------------
(***************************************************************************)
(* What a Raft must do to be safe, and little else.  Raft.tla describes    *)
(* one Raft.  This module allows many, and checks handler traces.          *)
(*                                                                         *)
(*   - A message tells the truth about its sender.                         *)
(*   - A server keeps its promises: term, vote, acknowledged entries.      *)
(*   - A decision rests on messages.  No server reads another's state.     *)
(*                                                                         *)
(* The steps are small: one call of a handler takes several. A rejection or *)
(* a pre-vote claims nothing, so it is not a step.  A restart is StepDown, *)
(* Drop and Apply.  A log includes the entries that its snapshot covers.   *)
(* A learner is a server that is not a voter.                              *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, Network

CONSTANTS
  Server,   \* every server that ever takes part
  Command,  \* what an entry may hold
  Nil,      \* no server
  Dialect,  \* how the cluster counts; see IsDialect
  Start     \* what the servers have before their first step; see IsStart

Follower  == "Follower"
Candidate == "Candidate"  \* began a campaign, and has neither led nor changed its log since
Leader    == "Leader"

VARIABLES
  currentTerm, votedFor, role, lastApplied,
  log,           \* entries [term, command, configuration]
  campaigned,    \* the last term in which the server was a candidate, or 0
  promised,      \* how much of its log the server has acknowledged, and must keep
  \* The most that a server may know.  A program may know less.
  agreed,        \* how much of its log is the same as the log of the leader of its term
  commitIndex,   \* how much of its log is committed
  votesGranted,  \* who voted for it in its term
  matchIndex,    \* how much each server acknowledged to it in its term
  \* History.
  elections,     \* every [term, leader]
  committed      \* by index: the entry, and the lowest term that committed it

ballot  == <<currentTerm, votedFor, campaigned>>
marks   == <<commitIndex, lastApplied>>
counts  == <<votesGranted, matchIndex>>
history == <<elections, committed>>
vars    == <<messages, ballot, role, log, promised, agreed, marks, counts, history>>

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
Each(value) == [s \in Server |-> value]

TermAt(entries, i) == IF i = 0 THEN 0 ELSE entries[i].term
LastIndex(s) == Len(log[s])
LastTerm(s)  == TermAt(log[s], LastIndex(s))
HasEntry(s, i, term) == i <= LastIndex(s) /\ TermAt(log[s], i) = term

\* Two logs are the same up to any index at which they have the same term.
LogsMatch(a, b) ==
  \A i \in 1 .. Min(Len(a), Len(b)) : a[i].term = b[i].term => \A j \in 1 .. i : a[j] = b[j]

Receives(s, m, type) == CanReceive(m) /\ m.to = s /\ m.type = type

\* A message of entries shows the terms of the leader's log at some indexes.
LastIndexOf(m) == m.prevLogIndex + Len(m.entries)
Shows(m, i)    == i \in m.prevLogIndex .. LastIndexOf(m)
TermIn(m, i)   == IF i = m.prevLogIndex THEN m.prevLogTerm ELSE m.entries[i - m.prevLogIndex].term

-----------------------------------------------------------------------------
(* Dialects and initial states *)

\* A check of several traces replaces these two, since each trace has its own header.
DialectOf(s) == Dialect
StartOf(s)   == Start

\* Quorums are majorities if both sizes are 0.  Declared sizes must make every election meet
\* every other election and every commit.
IsDialect(d) ==
  /\ d.voters \subseteq Server      \* the first voters
  /\ d.goesByApplied \in BOOLEAN    \* a change counts when it is applied, not when it is appended
  /\ \/ d.electionQuorum = 0 /\ d.commitQuorum = 0
     \/ /\ d.electionQuorum > 0 /\ 2 * d.electionQuorum > Cardinality(d.voters)
        /\ d.commitQuorum > 0 /\ d.electionQuorum + d.commitQuorum > Cardinality(d.voters)

\* A configuration has the index of the entry that introduced it.  newVoters is empty unless it is joint.
FirstConfiguration(d) == [index |-> 0, voters |-> d.voters, newVoters |-> {}]

\* The servers may have run before.  start.committed lists the entries that were committed then.
\* start.firstTerm is the first term that may still get a leader.  No change of voters is under way.
IsStartLog(d, start, entries) ==
  \A i \in 1 .. Len(entries) :
    /\ entries[i].configuration = FirstConfiguration(d)
    /\ entries[i].term \in 0 .. start.firstTerm
    /\ entries[i].term = start.firstTerm => i <= Len(start.committed)

IsStart(d, start) ==
  /\ start.firstTerm > 0 /\ IsStartLog(d, start, start.committed)
  /\ \A s \in Server :
       /\ start.currentTerm[s] \in Nat /\ IsStartLog(d, start, start.log[s])
       /\ start.commitIndex[s] \in 0 .. Min(Len(start.log[s]), Len(start.committed))
       /\ \A i \in 1 .. start.commitIndex[s] : start.log[s][i] = start.committed[i]
       /\ LogsMatch(start.log[s], start.committed)
       /\ \A p \in Server : LogsMatch(start.log[s], start.log[p])

EmptyStart == [currentTerm |-> Each(0), votedFor |-> Each(Nil), log |-> Each(<<>>),
               commitIndex |-> Each(0), committed |-> <<>>, firstTerm |-> 1]

Configuration == [index : Nat, voters : SUBSET Server, newVoters : SUBSET Server]
Entry    == [term : Nat, command : Command, configuration : Configuration]
Dialects == [voters : SUBSET Server, goesByApplied : BOOLEAN, electionQuorum : Nat, commitQuorum : Nat]
Starts   == [currentTerm : [Server -> Nat], votedFor : [Server -> Server \cup {Nil}], log : [Server -> Seq(Entry)],
             commitIndex : [Server -> Nat], committed : Seq(Entry), firstTerm : Nat]

ASSUME ServersAreFinite == IsFiniteSet(Server)
ASSUME NilIsNoServer    == Nil \notin Server
ASSUME DialectIsValid   == Dialect \in Dialects /\ IsDialect(Dialect)
ASSUME StartIsValid     == Start \in Starts /\ IsStart(Dialect, Start)

\* Each entry carries the latest configuration up to its index.
ConfigurationAt(s, i) == IF i = 0 THEN FirstConfiguration(DialectOf(s)) ELSE log[s][i].configuration
Latest(s)   == ConfigurationAt(s, LastIndex(s))
Previous(s) == ConfigurationAt(s, Max(Latest(s).index, 1) - 1)
IsJoint(c)  == c.newVoters # {}
GoesByApplied(s) == DialectOf(s).goesByApplied

-----------------------------------------------------------------------------
(* The rules.  A report names the one that is false. *)

\* Terms and elections (sections 5.1, 5.2 and 5.4.1 of the paper)
TermGrows(s, t)        == t > currentTerm[s]
VoteIsFree(s)          == votedFor[s] = Nil
VoteIsRecorded(s, m)   == currentTerm[s] = m.term /\ votedFor[s] = m.from
LogIsUpToDate(s, m)    == \/ m.lastLogTerm > LastTerm(s)
                          \/ m.lastLogTerm = LastTerm(s) /\ m.lastLogIndex >= LastIndex(s)
VoteIsOfThisTerm(s, m) == m.term = currentTerm[s]
CampaignsOnce(s)       == campaigned[s] < currentTerm[s]
IsCandidate(s)         == role[s] = Candidate
ClaimsOwnLog(s, i, t)  == i <= LastIndex(s) /\ t <= LastTerm(s)

\* An entry of this term shows that the term has a leader already, unless it was there at the start.
TermOfElection(s) == LastTerm(s) < currentTerm[s] \/ LastIndex(s) <= Len(StartOf(s).committed)

\* No message shows the votes and acknowledgements from before the start, so this rule replaces them.
ContinuesStart(s) ==
  LET past == StartOf(s).committed
  IN  currentTerm[s] >= StartOf(s).firstTerm /\ HasEntry(s, Len(past), TermAt(past, Len(past)))

\* Replication (section 5.3)
IsLeader(s)                == role[s] = Leader
TakesCommands(s)           == role[s] = Leader
MayBeOverwritten(s)        == role[s] = Follower
RequestIsOfThisTerm(s, m)  == m.term = currentTerm[s]
ResponseIsOfThisTerm(s, m) == m.term = currentTerm[s]
Matches(s, m, i)           == Shows(m, i) /\ TermIn(m, i) = TermAt(log[s], i)
Conflicts(s, m, i)         == Shows(m, i) /\ TermIn(m, i) # TermAt(log[s], i)
PreviousTermMatches(s, m)  == Matches(s, m, LastIndex(s))
KeepsPromise(s, n)         == promised[s] <= n
AcknowledgedIndex(s, i)    == i <= Max(agreed[s], commitIndex[s])

\* Commits (sections 5.3 and 5.4.2)
EntryIsOfThisTerm(s, i)    == log[s][i].term = currentTerm[s]
IsCommitted(s, i)          == i <= commitIndex[s]
CommitIndexWithin(s, m, i) == m.term <= currentTerm[s] /\ i <= Min(m.leaderCommit, agreed[s])
MayApply(s, i)             == i <= commitIndex[s]

\* Snapshots (section 7)
SnapshotMatchesLog(s, m) == HasEntry(s, m.commit, m.commitTerm)
SnapshotIsNews(s, m)     == ~HasEntry(s, m.commit, m.commitTerm)
SnapshotIsComplete(m)    == Len(m.entries) = m.commit

\* A server must not learn of a commit from a term above its own: it might acknowledge that index to
\* an older leader.  It is enough to adopt the sender's term.  A pre-vote does not do that, so this
\* one rule reads the history.
CommitIsNotAhead(s, m) == m.term <= currentTerm[s] \/ committed[m.commit].term <= currentTerm[s]

\* Changes of the voters (section 6, and chapter 4 of Ongaro's dissertation with its correction of 2015)
UsesMajorities(s)          == DialectOf(s).electionQuorum = 0
LatestChangeIsCommitted(s) == Latest(s).index <= commitIndex[s]
IsOneVoterApart(old, new)  == Cardinality((old \ new) \cup (new \ old)) <= 1
OwnTermIsCommitted(s)      == GoesByApplied(s) \/ TermAt(log[s], commitIndex[s]) = currentTerm[s]
BeginsJointPhase(now, next) == next.voters = now.voters
EndsJointPhase(now, next)   == next.voters = now.newVoters /\ ~IsJoint(next)

MayFollow(s, next) ==
  IF IsJoint(Latest(s)) THEN EndsJointPhase(Latest(s), next)
  ELSE IF IsJoint(next) THEN BeginsJointPhase(Latest(s), next)
  ELSE IsOneVoterApart(Latest(s).voters, next.voters) /\ OwnTermIsCommitted(s)

\* Quorums
IsMajority(servers, voters) == 2 * Cardinality(servers \cap voters) > Cardinality(voters)
NewVotersAgree(servers, c)  == IsJoint(c) => IsMajority(servers, c.newVoters)
IsQuorum(servers, c, size)  == IF size = 0 THEN IsMajority(servers, c.voters) /\ NewVotersAgree(servers, c)
                               ELSE Cardinality(servers \cap c.voters) >= size

\* Which configuration counts?  By append: the latest, but the previous one may still commit up to
\* the change itself.  By apply: a committed one, at most one change behind the log.
LatestCounts(s)       == GoesByApplied(s) => Latest(s).index <= commitIndex[s]
PreviousElects(s)     == GoesByApplied(s)
PreviousCommits(s, i) == GoesByApplied(s) \/ i <= Latest(s).index

HoldersOf(s, i)  == {p \in Server : matchIndex[s][p] >= i}
Elects(s, c)     == IsQuorum(votesGranted[s], c, DialectOf(s).electionQuorum)
Commits(s, c, i) == IsQuorum(HoldersOf(s, i), c, DialectOf(s).commitQuorum)

MayElect(s)     == \/ LatestCounts(s) /\ Elects(s, Latest(s))
                   \/ PreviousElects(s) /\ Elects(s, Previous(s))
MayCommit(s, i) == \/ LatestCounts(s) /\ Commits(s, Latest(s), i)
                   \/ PreviousCommits(s, i) /\ Commits(s, Previous(s), i)

-----------------------------------------------------------------------------
(* Messages tell the truth *)

Tell(m) == Send({m}) /\ UNCHANGED <<ballot, role, log, agreed, marks, counts, history>>

\* A candidate that understates its log harms only itself.
AskForVoteWith(s, p, i, t) ==
  /\ IsCandidate(s) /\ ClaimsOwnLog(s, i, t)
  /\ Tell([type |-> "Ask", from |-> s, to |-> p, term |-> currentTerm[s],
           lastLogIndex |-> i, lastLogTerm |-> t])
  /\ UNCHANGED promised

AskForVote(s, p) == AskForVoteWith(s, p, LastIndex(s), LastTerm(s))

GrantVote(s, m) ==
  /\ Receives(s, m, "Ask") /\ VoteIsRecorded(s, m) /\ LogIsUpToDate(s, m)
  /\ Tell([type |-> "Vote", from |-> s, to |-> m.from, term |-> currentTerm[s]])
  /\ UNCHANGED promised

\* A heartbeat that names no entry has prev = last = 0.
SendEntries(s, p, prev, last, commit) ==
  /\ IsLeader(s) /\ prev <= last /\ last <= LastIndex(s) /\ IsCommitted(s, commit)
  /\ Tell([type |-> "Entries", from |-> s, to |-> p, term |-> currentTerm[s],
           prevLogIndex |-> prev, prevLogTerm |-> TermAt(log[s], prev),
           entries |-> SubSeq(log[s], prev + 1, last), leaderCommit |-> commit])
  /\ UNCHANGED promised

\* A leader that counts itself acknowledges to itself.  Until then a crash may take its entries.
Acknowledge(s, p, i) ==
  /\ AcknowledgedIndex(s, i)
  /\ promised' = [promised EXCEPT ![s] = Max(@, i)]
  /\ Tell([type |-> "Ack", from |-> s, to |-> p, term |-> currentTerm[s], matchIndex |-> i])

\* Any server may send a snapshot.  The entries arrive with the part that completes it.
SendSnapshot(s, p, i, done) ==
  /\ i > 0 /\ IsCommitted(s, i)
  /\ Tell([type |-> "Commit", from |-> s, to |-> p, term |-> currentTerm[s], commit |-> i,
           commitTerm |-> log[s][i].term, entries |-> SubSeq(log[s], 1, IF done THEN i ELSE 0)])
  /\ UNCHANGED promised

\* Any message may name a committed entry.  It then says as much as the first part of a snapshot.
TellCommit(s, p, i) == SendSnapshot(s, p, i, FALSE)

-----------------------------------------------------------------------------
(* Promises are kept *)

RaiseTerm(s, t) ==
  /\ TermGrows(s, t)
  /\ currentTerm'  = [currentTerm EXCEPT ![s] = t]
  /\ votedFor'     = [votedFor EXCEPT ![s] = Nil]
  /\ role'         = [role EXCEPT ![s] = Follower]
  /\ agreed'       = [agreed EXCEPT ![s] = 0]
  /\ votesGranted' = [votesGranted EXCEPT ![s] = {}]
  /\ matchIndex'   = [matchIndex EXCEPT ![s] = Each(0)]
  /\ Send({}) /\ UNCHANGED <<campaigned, log, promised, marks, history>>

RecordVote(s, p) ==
  /\ VoteIsFree(s)
  /\ votedFor'     = [votedFor EXCEPT ![s] = p]
  /\ votesGranted' = [votesGranted EXCEPT ![s] = IF p = s THEN @ \cup {s} ELSE @]
  /\ Send({}) /\ UNCHANGED <<currentTerm, campaigned, role, log, promised, agreed, marks, matchIndex, history>>

\* A candidate need not vote for itself.  One that is not a voter often does not.
Campaign(s) ==
  /\ CampaignsOnce(s)
  /\ role'       = [role EXCEPT ![s] = Candidate]
  /\ campaigned' = [campaigned EXCEPT ![s] = currentTerm[s]]
  /\ Send({}) /\ UNCHANGED <<currentTerm, votedFor, log, promised, agreed, marks, counts, history>>

StepDown(s) ==
  /\ role' = [role EXCEPT ![s] = Follower]
  /\ Send({}) /\ UNCHANGED <<ballot, log, promised, agreed, marks, counts, history>>

\* The leader has a different entry at i.  That ends the promise from i on.
Release(s, m, i) ==
  /\ Receives(s, m, "Entries") /\ RequestIsOfThisTerm(s, m) /\ i \in 1 .. LastIndex(s) /\ Conflicts(s, m, i)
  /\ promised' = [promised EXCEPT ![s] = Min(@, i - 1)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, agreed, marks, counts, history>>

\* s keeps only its first n entries.
Drop(s, n) ==
  /\ n <= LastIndex(s) /\ MayBeOverwritten(s) /\ KeepsPromise(s, n)
  /\ log'         = [log EXCEPT ![s] = SubSeq(@, 1, n)]
  /\ agreed'      = [agreed EXCEPT ![s] = Min(@, n)]
  /\ commitIndex' = [commitIndex EXCEPT ![s] = Min(@, n)]
  /\ lastApplied' = [lastApplied EXCEPT ![s] = Min(@, n)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, promised, counts, history>>

-----------------------------------------------------------------------------
(* Decisions of candidates and leaders *)

CountVote(s, m) ==
  /\ Receives(s, m, "Vote") /\ VoteIsOfThisTerm(s, m)
  /\ votesGranted' = [votesGranted EXCEPT ![s] = @ \cup {m.from}]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, marks, matchIndex, history>>

Lead(s) ==
  /\ IsCandidate(s) /\ MayElect(s) /\ TermOfElection(s) /\ ContinuesStart(s)
  /\ role'        = [role EXCEPT ![s] = Leader]
  /\ agreed'      = [agreed EXCEPT ![s] = LastIndex(s)]
  /\ commitIndex' = [commitIndex EXCEPT ![s] = Max(@, Len(StartOf(s).committed))]
  /\ elections'   = elections \cup {[term |-> currentTerm[s], leader |-> s]}
  /\ Send({}) /\ UNCHANGED <<ballot, log, promised, lastApplied, counts, committed>>

Extend(s, entry) ==
  /\ log'    = [log EXCEPT ![s] = Append(@, entry)]
  /\ agreed' = [agreed EXCEPT ![s] = LastIndex(s) + 1]
  /\ Send({}) /\ UNCHANGED <<ballot, role, promised, marks, counts, history>>

\* Any entry that leaves the voters as they are: a command, an empty entry, a change of learners.
Propose(s, command) ==
  /\ TakesCommands(s)
  /\ Extend(s, [term |-> currentTerm[s], command |-> command, configuration |-> Latest(s)])

Successor(s, voters, newVoters) == [index |-> LastIndex(s) + 1, voters |-> voters, newVoters |-> newVoters]

ChangeConfiguration(s, command, voters, newVoters) ==
  /\ TakesCommands(s) /\ UsesMajorities(s) /\ LatestChangeIsCommitted(s)
  /\ MayFollow(s, Successor(s, voters, newVoters))
  /\ Extend(s, [term |-> currentTerm[s], command |-> command, configuration |-> Successor(s, voters, newVoters)])

CountAck(s, m) ==
  /\ Receives(s, m, "Ack") /\ ResponseIsOfThisTerm(s, m)
  /\ matchIndex' = [matchIndex EXCEPT ![s][m.from] = Max(@, m.matchIndex)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, marks, votesGranted, history>>

CommittedAfter(s, index) ==
  [i \in 1 .. Max(Len(committed), index) |->
     IF i > Len(committed) THEN [term |-> currentTerm[s], entry |-> log[s][i]]
     ELSE IF i <= index THEN [committed[i] EXCEPT !.term = Min(@, currentTerm[s])]
     ELSE committed[i]]

Commit(s, i) ==
  /\ IsLeader(s) /\ i \in (commitIndex[s] + 1) .. LastIndex(s) /\ EntryIsOfThisTerm(s, i) /\ MayCommit(s, i)
  /\ commitIndex' = [commitIndex EXCEPT ![s] = i]
  /\ committed'   = CommittedAfter(s, i)
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, lastApplied, counts, elections>>

-----------------------------------------------------------------------------
(* Decisions of followers *)

Agree(s, m, i) ==
  /\ Receives(s, m, "Entries") /\ RequestIsOfThisTerm(s, m) /\ i \in 1 .. LastIndex(s) /\ Matches(s, m, i)
  /\ agreed' = [agreed EXCEPT ![s] = Max(@, i)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, marks, counts, history>>

\* s appends the next entry of m.
Take(s, m) ==
  /\ Receives(s, m, "Entries") /\ RequestIsOfThisTerm(s, m) /\ MayBeOverwritten(s)
  /\ PreviousTermMatches(s, m) /\ LastIndex(s) < LastIndexOf(m)
  /\ Extend(s, m.entries[LastIndex(s) + 1 - m.prevLogIndex])

RaiseCommitIndex(s, i) ==
  /\ commitIndex' = [commitIndex EXCEPT ![s] = Max(@, i)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, lastApplied, counts, history>>

LearnCommit(s, m, i) == Receives(s, m, "Entries") /\ CommitIndexWithin(s, m, i) /\ RaiseCommitIndex(s, i)

\* s has the committed entry that m names, so it keeps its log.
MatchCommit(s, m) ==
  /\ Receives(s, m, "Commit") /\ CommitIsNotAhead(s, m) /\ SnapshotMatchesLog(s, m)
  /\ RaiseCommitIndex(s, m.commit)

\* s lacks that entry, so the snapshot replaces its log.  This may happen in a later term.
InstallSnapshot(s, m) ==
  /\ Receives(s, m, "Commit") /\ CommitIsNotAhead(s, m) /\ MayBeOverwritten(s)
  /\ SnapshotIsComplete(m) /\ SnapshotIsNews(s, m)
  /\ log'         = [log EXCEPT ![s] = m.entries]
  /\ commitIndex' = [commitIndex EXCEPT ![s] = m.commit]
  /\ promised'    = [promised EXCEPT ![s] = Min(@, m.commit)]
  /\ agreed'      = [agreed EXCEPT ![s] = Min(@, m.commit)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, lastApplied, counts, history>>

\* The state machine now holds the first i entries: more than before, or fewer after a restart.
Apply(s, i) ==
  /\ MayApply(s, i)
  /\ lastApplied' = [lastApplied EXCEPT ![s] = i]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, commitIndex, counts, history>>

-----------------------------------------------------------------------------
InitWith(start) ==
  /\ NetworkInit
  /\ currentTerm = start.currentTerm /\ votedFor = start.votedFor /\ role = Each(Follower)
  /\ log = start.log /\ promised = [s \in Server |-> Len(start.log[s])] /\ agreed = Each(0)
  /\ commitIndex = start.commitIndex /\ lastApplied = Each(0)
  /\ campaigned = Each(0) /\ votesGranted = Each({}) /\ matchIndex = Each(Each(0))
  /\ elections = {}
  /\ committed = [i \in 1 .. Len(start.committed) |-> [term |-> 0, entry |-> start.committed[i]]]

Init == InitWith(Start)

Terms == Nat

Next ==
  \E s \in Server :
    \/ Campaign(s) \/ Lead(s) \/ StepDown(s)
    \/ \E t \in Terms : RaiseTerm(s, t)
    \/ \E i \in 0 .. LastIndex(s) : Drop(s, i) \/ Commit(s, i) \/ Apply(s, i)
    \/ \E command \in Command :
         \/ Propose(s, command)
         \/ \E voters, newVoters \in SUBSET Server : ChangeConfiguration(s, command, voters, newVoters)
    \/ \E p \in Server :
         \/ RecordVote(s, p)
         \/ \E i \in 0 .. LastIndex(s), t \in Terms : AskForVoteWith(s, p, i, t)
         \/ \E prev, last, commit \in 0 .. LastIndex(s) : SendEntries(s, p, prev, last, commit)
         \/ \E i \in 0 .. LastIndex(s) : Acknowledge(s, p, i) \/ \E done \in BOOLEAN : SendSnapshot(s, p, i, done)
    \/ \E m \in messages :
         \/ GrantVote(s, m) \/ CountVote(s, m) \/ CountAck(s, m)
         \/ Take(s, m) \/ MatchCommit(s, m) \/ InstallSnapshot(s, m)
         \/ \E i \in 0 .. LastIndex(s) : Agree(s, m, i) \/ Release(s, m, i) \/ LearnCommit(s, m, i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* The properties of the paper's Figure 3 *)

HoldsCommitted(s, i) == i <= LastIndex(s) /\ log[s][i] = committed[i].entry

ElectionSafety == \A e, f \in elections : e.term = f.term => e = f

LogMatching == \A s, p \in Server : LogsMatch(log[s], log[p])

LeaderCompleteness ==
  \A s \in Server, i \in 1 .. Len(committed) :
    role[s] = Leader /\ committed[i].term <= currentTerm[s] => HoldsCommitted(s, i)

StateMachineSafety ==
  \A s \in Server : /\ lastApplied[s] <= commitIndex[s] /\ commitIndex[s] <= Len(committed)
                    /\ \A i \in 1 .. commitIndex[s] : HoldsCommitted(s, i)

\* These two are true of every step.
LeaderAppendOnlyStep ==
  \A s \in Server : role[s] = Leader =>
    LastIndex(s) <= Len(log'[s]) /\ \A i \in 1 .. LastIndex(s) : log'[s][i] = log[s][i]

CommittedStaysStep ==
  /\ Len(committed) <= Len(committed')
  /\ \A i \in 1 .. Len(committed) : committed'[i].entry = committed[i].entry
=============================================================================
