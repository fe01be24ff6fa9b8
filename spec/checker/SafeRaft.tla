------------------------------ MODULE SafeRaft ------------------------------
(***************************************************************************)
(* What any Raft must do to be safe, and little else.  It allows many      *)
(* designs, such as Raft.tla.  Handler traces are checked against it.      *)
(*                                                                         *)
(*   - A message tells the truth about its sender.                         *)
(*   - A server keeps its promises: term, vote, acknowledged entries.      *)
(*   - A decision rests on messages.  No server reads another's state.     *)
(*                                                                         *)
(* Steps are small: one call of a handler takes several.  A rejection or   *)
(* a pre-vote claims nothing, so it is not a step.  A restart is StepDown, *)
(* Drop, Apply and the steps under "Restarts".  A log includes the entries *)
(* that its snapshot covers.  A learner is a server that is not a voter.   *)
(* A witness stores only the terms of the entries in its log.              *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, Network

CONSTANTS
  Server,   \* every server that ever takes part
  Command,  \* what an entry may hold
  Nil,      \* no server
  Dialect,  \* how quorums are counted; see IsDialect
  Start     \* the initial state of the servers; see IsStart

Follower  == "Follower"
Candidate == "Candidate"  \* began a campaign, and has neither led nor changed its log since
Leader    == "Leader"

VARIABLES
  currentTerm, votedFor, role, lastApplied,
  log,           \* entries [term, command, configuration]
  campaigned,    \* the last term in which the server was a candidate, or 0
  promised,      \* how much of its log the server has acknowledged, and must keep
  shown,         \* the last [term, vote] that others may rely on, so a restart must keep it
  lastLed,       \* the [term, log, commitIndex] with which it stepped down as a leader, or NeverLed
  \* Upper bounds on what a server knows.  An implementation may know less.
  agreed,        \* how much of its log is the same as the log of the leader of its term
  commitIndex,   \* how much of its log is committed
  votesGranted,  \* who voted for it in its term
  matchIndex,    \* how much each server acknowledged to it in its term
  \* History variables.  They belong to no server.
  elections,     \* every [term, leader]
  committed,     \* by index: the entry, and the lowest term that committed it
  exits          \* the joint phases, by index, that a leader undid (`back`) or finished `early`; see MayGoOn

ballot  == <<currentTerm, votedFor, campaigned, shown, lastLed>>
marks   == <<commitIndex, lastApplied>>
counts  == <<votesGranted, matchIndex>>
history == <<elections, committed, exits>>
vars    == <<messages, ballot, role, log, promised, agreed, marks, counts, history>>

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
Each(value) == [s \in Server |-> value]
NeverLed == [term |-> 0, log |-> <<>>, commitIndex |-> 0]

TermAt(entries, i) == IF i = 0 THEN 0 ELSE entries[i].term
LastIndex(s) == Len(log[s])
LastTerm(s)  == TermAt(log[s], LastIndex(s))
HasEntry(s, i, term) == i <= LastIndex(s) /\ TermAt(log[s], i) = term

\* Two logs are the same up to any index at which they have the same term.
LogsMatch(a, b) ==
  \A i \in 1 .. Min(Len(a), Len(b)) : a[i].term = b[i].term => \A j \in 1 .. i : a[j] = b[j]

Receives(s, m, type) == CanReceive(m) /\ m.to = s /\ m.type = type

\* An "Entries" message (AppendEntries) shows the terms of the leader's log at some indexes.
LastIndexOf(m) == m.prevLogIndex + Len(m.entries)
Shows(m, i)    == i \in m.prevLogIndex .. LastIndexOf(m)
TermIn(m, i)   == IF i = m.prevLogIndex THEN m.prevLogTerm ELSE m.entries[i - m.prevLogIndex].term

-----------------------------------------------------------------------------
(* Dialects and initial states *)

\* A check of several traces overrides these two, since each trace has its own dialect and start.
DialectOf(s) == Dialect
StartOf(s)   == Start

\* A dialect may name `witnesses`, which store no commands.  A start may name a `leader`.
WitnessesIn(d)  == IF "witnesses" \in DOMAIN d THEN d.witnesses ELSE {}
LeaderAt(start) == IF "leader" \in DOMAIN start THEN start.leader ELSE Nil

\* Quorums are majorities if both sizes are 0.  Otherwise every election quorum must intersect
\* every other election quorum and every commit quorum.
IsDialect(d) ==
  /\ d.voters \subseteq Server      \* the initial voters
  /\ WitnessesIn(d) \subseteq Server
  /\ d.goesByApplied \in BOOLEAN    \* "by apply": a change takes effect when applied, not when appended
  /\ \/ d.electionQuorum = 0 /\ d.commitQuorum = 0
     \/ /\ d.electionQuorum > 0 /\ 2 * d.electionQuorum > Cardinality(d.voters)
        /\ d.commitQuorum > 0 /\ d.electionQuorum + d.commitQuorum > Cardinality(d.voters)

\* A configuration has the index of the entry that introduced it, and any number of voter sets.
\* `voters` is the first set.  A joint one also has a last set, newVoters, and may have sets between the two.
OfOneSet(voters)      == [index |-> 0, voters |-> voters, newVoters |-> {}, middleSets |-> {}]
FirstConfiguration(d) == OfOneSet(d.voters)

\* The servers may have run before.  start.committed lists the entries that were committed then.
\* start.firstTerm is the first term that may still get a leader.  No change of voters is under way.
\* If the start names a leader, that server has won that term already.
IsStartLog(d, start, entries) ==
  \A i \in 1 .. Len(entries) :
    /\ entries[i].configuration = FirstConfiguration(d)
    /\ entries[i].term \in 0 .. start.firstTerm
    /\ entries[i].term = start.firstTerm => i <= Len(start.committed)

IsStart(d, start) ==
  /\ start.firstTerm > 0 /\ IsStartLog(d, start, start.committed)
  /\ \A s \in Server : s = LeaderAt(start) =>
       s \notin WitnessesIn(d) /\ start.currentTerm[s] = start.firstTerm /\ start.commitIndex[s] = Len(start.committed)
  /\ \A s \in Server :
       /\ start.currentTerm[s] \in Nat /\ IsStartLog(d, start, start.log[s])
       /\ start.commitIndex[s] \in 0 .. Min(Len(start.log[s]), Len(start.committed))
       /\ \A i \in 1 .. start.commitIndex[s] : start.log[s][i] = start.committed[i]
       /\ LogsMatch(start.log[s], start.committed)
       /\ \A p \in Server : LogsMatch(start.log[s], start.log[p])

EmptyStart == [currentTerm |-> Each(0), votedFor |-> Each(Nil), log |-> Each(<<>>),
               commitIndex |-> Each(0), committed |-> <<>>, firstTerm |-> 1, leader |-> Nil]

Configuration == [index : Nat, voters : SUBSET Server, newVoters : SUBSET Server, middleSets : SUBSET (SUBSET Server)]
Entry    == [term : Nat, command : Command, configuration : Configuration]
Dialects == [voters : SUBSET Server, goesByApplied : BOOLEAN, electionQuorum : Nat, commitQuorum : Nat] \cup
            [voters : SUBSET Server, goesByApplied : BOOLEAN, electionQuorum : Nat, commitQuorum : Nat,
             witnesses : SUBSET Server]
Starts   == [currentTerm : [Server -> Nat], votedFor : [Server -> Server \cup {Nil}], log : [Server -> Seq(Entry)],
             commitIndex : [Server -> Nat], committed : Seq(Entry), firstTerm : Nat] \cup
            [currentTerm : [Server -> Nat], votedFor : [Server -> Server \cup {Nil}], log : [Server -> Seq(Entry)],
             commitIndex : [Server -> Nat], committed : Seq(Entry), firstTerm : Nat, leader : Server \cup {Nil}]

ASSUME ServersAreFinite == IsFiniteSet(Server)
ASSUME NilIsNoServer    == Nil \notin Server
ASSUME DialectIsValid   == Dialect \in Dialects /\ IsDialect(Dialect)
ASSUME StartIsValid     == Start \in Starts /\ IsStart(Dialect, Start)

\* Each entry carries the latest configuration up to its index.
ConfigurationAt(s, i) == IF i = 0 THEN FirstConfiguration(DialectOf(s)) ELSE log[s][i].configuration
Latest(s)   == ConfigurationAt(s, LastIndex(s))
Previous(s) == ConfigurationAt(s, Max(Latest(s).index, 1) - 1)
IsJoint(c)  == c.newVoters # {}
LastSet(c)  == IF IsJoint(c) THEN c.newVoters ELSE c.voters
SetsOf(c)   == IF IsJoint(c) THEN {c.voters, c.newVoters} \cup c.middleSets ELSE {c.voters}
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

\* An entry of this term shows that the term has a leader already.  Entries committed at the start are exempt.
TermOfElection(s) == LastTerm(s) < currentTerm[s] \/ LastIndex(s) <= Len(StartOf(s).committed)

\* Votes and acknowledgements from before the start have no messages, so this rule stands in for them.
ContinuesStart(s) ==
  LET past == StartOf(s).committed
  IN  /\ currentTerm[s] >= StartOf(s).firstTerm + (IF LeaderAt(StartOf(s)) = Nil THEN 0 ELSE 1)
      /\ HasEntry(s, Len(past), TermAt(past, Len(past)))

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

\* For CommitOnAll.  All voters are not enough: another server may have a later entry at i, and win with it.
AllServersHold(s, i) == \A p \in Server : matchIndex[s][p] >= i

\* Restarts (Figure 2).  A crash may lose only what nobody has relied on.
KeepsShownTerm(s, t) == shown[s].term <= t
ShownVote(s, t)      == IF t = shown[s].term THEN shown[s].vote ELSE Nil
ExtendsLog(s, m)     == /\ m.term <= currentTerm[s] /\ LastIndex(s) <= Len(m.entries)
                        /\ TermAt(m.entries, LastIndex(s)) = LastTerm(s)
LedThisTerm(s)       == lastLed[s].term > 0 /\ lastLed[s].term = currentTerm[s]
HasWholeLog(s)       == log[s] = lastLed[s].log

\* Witnesses (section 11.7.2 of Ongaro's dissertation)
StoresCommands(s)        == s \notin WitnessesIn(DialectOf(s))
MaySendSnapshot(s, done) == done => StoresCommands(s)
CommandIsStored(s, i)    == \E p \in Server \ WitnessesIn(DialectOf(s)) : matchIndex[s][p] >= i

\* Snapshots (section 7)
SnapshotMatchesLog(s, m) == HasEntry(s, m.commit, m.commitTerm)
SnapshotIsNews(s, m)     == ~HasEntry(s, m.commit, m.commitTerm)
SnapshotIsComplete(m)    == Len(m.entries) = m.commit

\* A server must not learn of a commit from a term above its own: it might acknowledge that index to
\* an older leader.  Adopting the sender's term is enough.  The receiver of a pre-vote does not adopt
\* it, so this rule also reads the history variable `committed`.
CommitIsNotAhead(s, m) == m.term <= currentTerm[s] \/ committed[m.commit].term <= currentTerm[s]

\* Quorums
IsMajority(servers, voters) == 2 * Cardinality(servers \cap voters) > Cardinality(voters)
NewVotersAgree(servers, c)  == IsJoint(c) => IsMajority(servers, c.newVoters) /\ \A v \in c.middleSets : IsMajority(servers, v)
IsQuorum(servers, c, size)  == IF size = 0 THEN IsMajority(servers, c.voters) /\ NewVotersAgree(servers, c)
                               ELSE Cardinality(servers \cap c.voters) >= size

\* If a change takes effect when it is appended, the latest configuration counts.  The previous one may still
\* commit up to the change.  If it takes effect when applied, a committed one counts, at most one change old.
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

\* Changes of the voters (section 6, and chapter 4 of Ongaro's dissertation with its correction of 2015)
UsesMajorities(s)          == DialectOf(s).electionQuorum = 0
LatestChangeIsCommitted(s) == Latest(s).index <= commitIndex[s]

\* Every quorum of `now` has a server in common with every quorum of `next`.  It is enough that the majorities
\* of an old and a new voter set meet.  If none do, every set of servers is tried, so there must be few.
MajoritiesMeet(v, w) == (Cardinality(v) \div 2 + 1) + (Cardinality(w) \div 2 + 1) > Cardinality(v \cup w)
QuorumsMeet(now, next) ==
  (~\E v \in SetsOf(now), w \in SetsOf(next) : MajoritiesMeet(v, w)) =>
    Cardinality(Server) <= 16 /\ ~\E q \in SUBSET Server : IsQuorum(q, now, 0) /\ IsQuorum(Server \ q, next, 0)

\* Reports and `--forget` name this one rule by the kind of the change.
IsOneVoterApart(old, new)   == QuorumsMeet(OfOneSet(old), OfOneSet(new))
BeginsJointPhase(now, next) == ~IsJoint(now) /\ IsJoint(next) => QuorumsMeet(now, next)
EndsJointPhase(now, next)   == IsJoint(now) => QuorumsMeet(now, next)

\* That is not enough.  Two leaders may make different changes from one configuration, and the quorums
\* of those two need not meet.  So a leader first commits an entry of its term, which rules out the
\* changes of earlier leaders.  It need not wait if it keeps the last voter set, or if there is one voter.
OwnTermIsCommitted(s)   == GoesByApplied(s) \/ TermAt(log[s], commitIndex[s]) = currentTerm[s]
HasOneVoter(s)          == Cardinality(Latest(s).voters) = 1
KeepsLastSet(now, next) == LastSet(now) \in SetsOf(next)

\* A change from a joint phase keeps its last set ("goes on"), or does not ("goes back").  If one leader
\* goes on and another goes back, both must have committed an entry of their own terms.  No leader
\* can know what another one did, so these two rules read the history variable `exits`.
MayGoOn(s)   == OwnTermIsCommitted(s) \/ Latest(s).index \notin exits.back
MayGoBack(s) == OwnTermIsCommitted(s) /\ Latest(s).index \notin exits.early

GoesBack(now, next) == IsJoint(now) /\ ~KeepsLastSet(now, next)

MayFollow(s, next) ==
  /\ ~IsJoint(Latest(s)) /\ ~IsJoint(next) => IsOneVoterApart(Latest(s).voters, next.voters)
  /\ BeginsJointPhase(Latest(s), next) /\ EndsJointPhase(Latest(s), next)
  /\ IF GoesBack(Latest(s), next) THEN MayGoBack(s)
     ELSE IF IsJoint(Latest(s)) THEN MayGoOn(s)
     ELSE ~KeepsLastSet(Latest(s), next) => HasOneVoter(s) \/ OwnTermIsCommitted(s)

-----------------------------------------------------------------------------
(* Messages tell the truth *)

Tell(m) ==
  Send({m}) /\ UNCHANGED <<currentTerm, votedFor, campaigned, lastLed, role, log, agreed, marks, counts, history>>

\* Others rely on the term of a request for votes, of a vote, and of an acknowledged entry.
ShownWith(s, vote) == [shown EXCEPT ![s] = [term |-> currentTerm[s], vote |-> vote]]
TermShownBy(s)     == IF shown[s].term = currentTerm[s] THEN shown ELSE ShownWith(s, Nil)

\* "Ask" is RequestVote.  A candidate that understates its log harms only itself.
AskForVoteWith(s, p, i, t) ==
  /\ IsCandidate(s) /\ ClaimsOwnLog(s, i, t)
  /\ Tell([type |-> "Ask", from |-> s, to |-> p, term |-> currentTerm[s],
           lastLogIndex |-> i, lastLogTerm |-> t])
  /\ shown' = TermShownBy(s) /\ UNCHANGED promised

AskForVote(s, p) == AskForVoteWith(s, p, LastIndex(s), LastTerm(s))

GrantVote(s, m) ==
  /\ Receives(s, m, "Ask") /\ VoteIsRecorded(s, m) /\ LogIsUpToDate(s, m)
  /\ Tell([type |-> "Vote", from |-> s, to |-> m.from, term |-> currentTerm[s]])
  /\ shown' = ShownWith(s, m.from) /\ UNCHANGED promised

\* A heartbeat that names no entry has prev = last = 0.
SendEntries(s, p, prev, last, commit) ==
  /\ IsLeader(s) /\ prev <= last /\ last <= LastIndex(s) /\ IsCommitted(s, commit)
  /\ Tell([type |-> "Entries", from |-> s, to |-> p, term |-> currentTerm[s],
           prevLogIndex |-> prev, prevLogTerm |-> TermAt(log[s], prev),
           entries |-> SubSeq(log[s], prev + 1, last), leaderCommit |-> commit])
  /\ UNCHANGED <<shown, promised>>

\* A leader counts itself only after it acknowledges to itself.  Until then a crash may lose its entries.
Acknowledge(s, p, i) ==
  /\ AcknowledgedIndex(s, i)
  /\ promised' = [promised EXCEPT ![s] = Max(@, i)]
  /\ shown'    = IF i = 0 THEN shown ELSE TermShownBy(s)
  /\ Tell([type |-> "Ack", from |-> s, to |-> p, term |-> currentTerm[s], matchIndex |-> i])

\* Any server may send a snapshot.  It is a "Commit" message.  Only the last part (`done`) has the entries.
SendSnapshot(s, p, i, done) ==
  /\ i > 0 /\ IsCommitted(s, i) /\ MaySendSnapshot(s, done)
  /\ Tell([type |-> "Commit", from |-> s, to |-> p, term |-> currentTerm[s], commit |-> i,
           commitTerm |-> log[s][i].term, entries |-> SubSeq(log[s], 1, IF done THEN i ELSE 0)])
  /\ UNCHANGED <<shown, promised>>

\* Any message may name a committed entry.  That is modelled as the first part of a snapshot.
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
  /\ Send({}) /\ UNCHANGED <<campaigned, shown, lastLed, log, promised, marks, history>>

RecordVote(s, p) ==
  /\ VoteIsFree(s)
  /\ votedFor'     = [votedFor EXCEPT ![s] = p]
  /\ votesGranted' = [votesGranted EXCEPT ![s] = IF p = s THEN @ \cup {s} ELSE @]
  /\ Send({}) /\ UNCHANGED <<currentTerm, campaigned, shown, lastLed, role, log, promised, agreed, marks>>
  /\ UNCHANGED <<matchIndex, history>>

\* A candidate need not vote for itself.  One that is not a voter often does not.
Campaign(s) ==
  /\ CampaignsOnce(s)
  /\ role'       = [role EXCEPT ![s] = Candidate]
  /\ campaigned' = [campaigned EXCEPT ![s] = currentTerm[s]]
  /\ Send({}) /\ UNCHANGED <<currentTerm, votedFor, shown, lastLed, log, promised, agreed, marks, counts, history>>

StepDown(s) ==
  /\ role'    = [role EXCEPT ![s] = Follower]
  /\ lastLed' = IF role[s] # Leader THEN lastLed
                ELSE [lastLed EXCEPT ![s] = [term |-> currentTerm[s], log |-> log[s], commitIndex |-> commitIndex[s]]]
  /\ Send({}) /\ UNCHANGED <<currentTerm, votedFor, campaigned, shown, log, promised, agreed, marks, counts, history>>

\* The leader has a different entry at i.  So s need no longer keep its entries from i on.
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
(* Restarts *)

\* What a server in term t may know to be committed, for the reason given at CommitIsNotAhead.
WasCommittedBy(n, t) == n <= Len(committed) /\ (n > 0 => committed[n].term <= t)

\* s restarts in term t, with the commit index n.  It loses its vote, unless `shown` has that vote.
\* Entries of a later term may stay.  TermOfElection keeps s from leading with them.
TakeBack(s, t, n) ==
  /\ t <= currentTerm[s] /\ n <= commitIndex[s] /\ KeepsShownTerm(s, t) /\ WasCommittedBy(n, t)
  /\ currentTerm'  = [currentTerm EXCEPT ![s] = t]
  /\ votedFor'     = [votedFor EXCEPT ![s] = ShownVote(s, t)]
  /\ campaigned'   = [campaigned EXCEPT ![s] = Min(@, t)]
  /\ role'         = [role EXCEPT ![s] = Follower]
  /\ agreed'       = [agreed EXCEPT ![s] = IF t = currentTerm[s] THEN @ ELSE 0]
  /\ commitIndex'  = [commitIndex EXCEPT ![s] = n]
  /\ lastApplied'  = [lastApplied EXCEPT ![s] = Min(@, n)]
  /\ votesGranted' = [votesGranted EXCEPT ![s] = {}]
  /\ matchIndex'   = [matchIndex EXCEPT ![s] = Each(0)]
  /\ Send({}) /\ UNCHANGED <<shown, lastLed, log, promised, history>>

\* A persisted log is modelled as a message to oneself: a restart may recover it at any later time.
StoreLog(s) ==
  /\ Tell([type |-> "Log", from |-> s, to |-> s, term |-> currentTerm[s], entries |-> log[s]])
  /\ UNCHANGED <<shown, promised>>

\* A truncation did not reach the disk.  Drop first removes the entries that were appended after it.
RecoverLog(s, m) ==
  /\ Receives(s, m, "Log") /\ MayBeOverwritten(s) /\ ExtendsLog(s, m)
  /\ log' = [log EXCEPT ![s] = m.entries]
  /\ Send({}) /\ UNCHANGED <<ballot, role, promised, agreed, marks, counts, history>>

\* A leader that has stepped down leads its term again, without an election.
Resume(s) ==
  /\ LedThisTerm(s) /\ HasWholeLog(s)
  /\ role'        = [role EXCEPT ![s] = Leader]
  /\ agreed'      = [agreed EXCEPT ![s] = LastIndex(s)]
  /\ commitIndex' = [commitIndex EXCEPT ![s] = Max(@, lastLed[s].commitIndex)]
  /\ lastLed'     = [lastLed EXCEPT ![s] = NeverLed]
  /\ Send({}) /\ UNCHANGED <<currentTerm, votedFor, campaigned, shown, log, promised, lastApplied, counts, history>>

-----------------------------------------------------------------------------
(* Decisions of candidates and leaders *)

CountVote(s, m) ==
  /\ Receives(s, m, "Vote") /\ VoteIsOfThisTerm(s, m)
  /\ votesGranted' = [votesGranted EXCEPT ![s] = @ \cup {m.from}]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, marks, matchIndex, history>>

Lead(s) ==
  /\ IsCandidate(s) /\ MayElect(s) /\ TermOfElection(s) /\ ContinuesStart(s) /\ StoresCommands(s)
  /\ role'        = [role EXCEPT ![s] = Leader]
  /\ agreed'      = [agreed EXCEPT ![s] = LastIndex(s)]
  /\ commitIndex' = [commitIndex EXCEPT ![s] = Max(@, Len(StartOf(s).committed))]
  /\ elections'   = elections \cup {[term |-> currentTerm[s], leader |-> s]}
  /\ shown'       = ShownWith(s, votedFor[s])
  /\ Send({}) /\ UNCHANGED <<currentTerm, votedFor, campaigned, lastLed, log, promised, lastApplied, counts>>
  /\ UNCHANGED <<committed, exits>>

Extend(s, entry) ==
  /\ log'    = [log EXCEPT ![s] = Append(@, entry)]
  /\ agreed' = [agreed EXCEPT ![s] = LastIndex(s) + 1]
  /\ Send({}) /\ UNCHANGED <<ballot, role, promised, marks, counts, elections, committed>>

\* Any entry that leaves the voters as they are: a command, an empty entry, a change of learners.
Propose(s, command) ==
  /\ TakesCommands(s)
  /\ Extend(s, [term |-> currentTerm[s], command |-> command, configuration |-> Latest(s)]) /\ UNCHANGED exits

NextVoterSets(s, voters, newVoters, middleSets) ==
  [index |-> LastIndex(s) + 1, voters |-> voters, newVoters |-> newVoters, middleSets |-> middleSets]

ExitsAfter(s, next) ==
  IF GoesBack(Latest(s), next) THEN [exits EXCEPT !.back = @ \cup {Latest(s).index}]
  ELSE IF IsJoint(Latest(s)) /\ ~OwnTermIsCommitted(s) THEN [exits EXCEPT !.early = @ \cup {Latest(s).index}]
  ELSE exits

ChangeVoterSets(s, command, voters, newVoters, middleSets) ==
  /\ TakesCommands(s) /\ UsesMajorities(s) /\ LatestChangeIsCommitted(s)
  /\ MayFollow(s, NextVoterSets(s, voters, newVoters, middleSets))
  /\ Extend(s, [term |-> currentTerm[s], command |-> command,
                configuration |-> NextVoterSets(s, voters, newVoters, middleSets)])
  /\ exits' = ExitsAfter(s, NextVoterSets(s, voters, newVoters, middleSets))

\* The usual case: at most two voter sets.
Successor(s, voters, newVoters) == NextVoterSets(s, voters, newVoters, {})
ChangeConfiguration(s, command, voters, newVoters) == ChangeVoterSets(s, command, voters, newVoters, {})

CountAck(s, m) ==
  /\ Receives(s, m, "Ack") /\ ResponseIsOfThisTerm(s, m)
  /\ matchIndex' = [matchIndex EXCEPT ![s][m.from] = Max(@, m.matchIndex)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, marks, votesGranted, history>>

CommittedAfter(s, index) ==
  [i \in 1 .. Max(Len(committed), index) |->
     IF i > Len(committed) THEN [term |-> currentTerm[s], entry |-> log[s][i]]
     ELSE IF i <= index THEN [committed[i] EXCEPT !.term = Min(@, currentTerm[s])]
     ELSE committed[i]]

CommitUpTo(s, i) ==
  /\ commitIndex' = [commitIndex EXCEPT ![s] = i]
  /\ committed'   = CommittedAfter(s, i)
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, lastApplied, counts, elections, exits>>

Commit(s, i) ==
  /\ IsLeader(s) /\ i \in (commitIndex[s] + 1) .. LastIndex(s) /\ EntryIsOfThisTerm(s, i) /\ MayCommit(s, i)
  /\ CommandIsStored(s, i) /\ CommitUpTo(s, i)

\* A leader may commit an entry of any term, if it is stored on every server (section 5.4.2).
CommitOnAll(s, i) ==
  IsLeader(s) /\ i \in (commitIndex[s] + 1) .. LastIndex(s) /\ AllServersHold(s, i) /\ CommitUpTo(s, i)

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
  /\ Extend(s, m.entries[LastIndex(s) + 1 - m.prevLogIndex]) /\ UNCHANGED exits

RaiseCommitIndex(s, i) ==
  /\ commitIndex' = [commitIndex EXCEPT ![s] = Max(@, i)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, promised, agreed, lastApplied, counts, history>>

LearnCommit(s, m, i) == Receives(s, m, "Entries") /\ CommitIndexWithin(s, m, i) /\ RaiseCommitIndex(s, i)

\* s has the committed entry that m names, so it keeps its log.
MatchCommit(s, m) ==
  /\ Receives(s, m, "Commit") /\ CommitIsNotAhead(s, m) /\ SnapshotMatchesLog(s, m)
  /\ RaiseCommitIndex(s, m.commit)

\* A snapshot has a different entry at i.  That ends the promise too, so a restart may undo the
\* installation and bring the old entries back.
ReleaseBySnapshot(s, m, i) ==
  /\ Receives(s, m, "Commit") /\ CommitIsNotAhead(s, m) /\ i \in 1 .. Min(LastIndex(s), Len(m.entries))
  /\ m.entries[i].term # log[s][i].term
  /\ promised' = [promised EXCEPT ![s] = Min(@, i - 1)]
  /\ Send({}) /\ UNCHANGED <<ballot, role, log, agreed, marks, counts, history>>

\* s lacks the snapshot's last entry, so the snapshot replaces its log.  This may happen in a later term.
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
  /\ votesGranted = Each({}) /\ matchIndex = Each(Each(0))
  /\ shown = [s \in Server |-> [term |-> start.currentTerm[s], vote |-> start.votedFor[s]]]
  \* A leader at the start takes its role by the action Resume.
  /\ campaigned = [s \in Server |-> IF s = LeaderAt(start) THEN start.firstTerm ELSE 0]
  /\ lastLed = [s \in Server |-> IF s # LeaderAt(start) THEN NeverLed
                                 ELSE [term |-> start.firstTerm, log |-> start.log[s], commitIndex |-> start.commitIndex[s]]]
  /\ elections = IF LeaderAt(start) = Nil THEN {} ELSE {[term |-> start.firstTerm, leader |-> LeaderAt(start)]}
  /\ exits = [back |-> {}, early |-> {}]
  /\ committed = [i \in 1 .. Len(start.committed) |-> [term |-> 0, entry |-> start.committed[i]]]

Init == InitWith(Start)

\* A model may replace these two.  With more than two servers, write MiddleSets = {{}} or a few values.
Terms      == Nat
MiddleSets == SUBSET (SUBSET Server)

Next ==
  \E s \in Server :
    \/ Campaign(s) \/ Lead(s) \/ StepDown(s) \/ StoreLog(s) \/ Resume(s)
    \/ \E t \in Terms : RaiseTerm(s, t) \/ \E n \in 0 .. LastIndex(s) : TakeBack(s, t, n)
    \/ \E i \in 0 .. LastIndex(s) : Drop(s, i) \/ Commit(s, i) \/ CommitOnAll(s, i) \/ Apply(s, i)
    \/ \E command \in Command :
         \/ Propose(s, command)
         \/ \E voters, newVoters \in SUBSET Server :  \* two cases, because a model may replace either action
              \/ \E middleSets \in MiddleSets \cap {{}} : ChangeConfiguration(s, command, voters, newVoters)
              \/ \E middleSets \in MiddleSets \ {{}} : ChangeVoterSets(s, command, voters, newVoters, middleSets)
    \/ \E p \in Server :
         \/ RecordVote(s, p)
         \/ \E i \in 0 .. LastIndex(s), t \in Terms : AskForVoteWith(s, p, i, t)
         \/ \E prev, last, commit \in 0 .. LastIndex(s) : SendEntries(s, p, prev, last, commit)
         \/ \E i \in 0 .. LastIndex(s) : Acknowledge(s, p, i) \/ \E done \in BOOLEAN : SendSnapshot(s, p, i, done)
    \/ \E m \in messages :
         \/ GrantVote(s, m) \/ CountVote(s, m) \/ CountAck(s, m)
         \/ Take(s, m) \/ MatchCommit(s, m) \/ InstallSnapshot(s, m) \/ RecoverLog(s, m)
         \/ \E i \in 0 .. LastIndex(s) : Agree(s, m, i) \/ Release(s, m, i) \/ LearnCommit(s, m, i)
         \/ \E i \in 0 .. LastIndex(s) : ReleaseBySnapshot(s, m, i)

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

\* Witnesses send no commands, and are never the only ones that hold a committed entry.
WitnessesSendNoCommands ==
  \A m \in messages : m.from \in WitnessesIn(Dialect) => m.type # "Entries" /\ (m.type = "Commit" => Len(m.entries) = 0)

CommandsSurvive ==
  \A i \in (Len(Start.committed) + 1) .. Len(committed) : \E s \in Server \ WitnessesIn(Dialect) : HoldsCommitted(s, i)

\* These two are true of every step.
LeaderAppendOnlyStep ==
  \A s \in Server : role[s] = Leader =>
    LastIndex(s) <= Len(log'[s]) /\ \A i \in 1 .. LastIndex(s) : log'[s][i] = log[s][i]

CommittedStaysStep ==
  /\ Len(committed) <= Len(committed')
  /\ \A i \in 1 .. Len(committed) : committed'[i].entry = committed[i].entry
=============================================================================
