--------------------------- MODULE MCFirstComplete ---------------------------
(***************************************************************************)
(* MCFirst for everything together: snapshots, reads, changes of members   *)
(* and transfer of leadership.  Run it after an edit of RaftSnapshots,     *)
(* RaftReads, RaftMembership, RaftLeadership or RaftComplete:              *)
(*                                                                         *)
(*     java -cp tla2tools.jar tlc2.TLC MCFirstComplete                     *)
(*                                                                         *)
(* All behaviors share one *opening*.  s1 is elected, commits its empty    *)
(* entry on a bare majority, and answers a read.  It restarts, is elected  *)
(* again, and commits again.  So the network holds old messages, the logs  *)
(* have two terms, and one server lags.                                    *)
(*                                                                         *)
(* Then a behavior spends one of the Budgets in any order.  One thing      *)
(* happens at a time, and its messages arrive at once.  A *surprise* is    *)
(* any step of CompleteNext at any moment.                                 *)
(*                                                                         *)
(* Two things cost no budget.  A server whose state machine is behind may  *)
(* be asked to read, which ends the behavior.  And under an *eager*        *)
(* budget, each server compacts as much as it may of what it applies.      *)
(*                                                                         *)
(* A pass is no proof.  The model cannot see a mistake that needs:         *)
(*   - more than one of the Budgets allows.                                *)
(*   - more servers.  Run MCFirstCompleteFour too.                         *)
(*   - GoesByApplied, leases or pre-votes.                                 *)
(* After an edit of a list of actions, see the last section.               *)
(***************************************************************************)
EXTENDS RaftComplete

CONSTANTS s1, s2, s3, c1

VARIABLES
  left,     \* what is left of the budget
  waiting,  \* messages of earlier steps that arrive next
  latest    \* the new messages of the last step; they arrive next too

\* History.  No step of Raft reads it.  See "What clients see".
VARIABLE clientsSaw

InFlight == waiting \cup latest

Order == <<s1, s2, s3>>

Nothing == [timeouts |-> 0, commands |-> 0, replications |-> 0, compactions |-> 0, changes |-> 0,
            reads |-> 0, delays |-> 0, surprises |-> 0, isEager |-> FALSE, openings |-> 0]

\* A behavior has one of these.  One more of anything costs several times the states.
Budgets == {
  \* a snapshot meets a longer log
  [Nothing EXCEPT !.timeouts = 1, !.commands = 2, !.replications = 2, !.isEager = TRUE],
  \* a snapshot, and a surprise
  [Nothing EXCEPT !.replications = 1, !.compactions = 1, !.surprises = 1],
  \* elections among compacted logs
  [Nothing EXCEPT !.timeouts = 2, !.replications = 3, !.isEager = TRUE],
  \* a new leader, and a surprise
  [Nothing EXCEPT !.timeouts = 1, !.replications = 1, !.surprises = 1, !.isEager = TRUE],
  \* a whole joint change, and a new leader
  [Nothing EXCEPT !.timeouts = 1, !.replications = 2, !.changes = 2, !.isEager = TRUE],
  \* a change, and a surprise
  [Nothing EXCEPT !.replications = 1, !.changes = 1, !.surprises = 1, !.isEager = TRUE],
  \* a late confirmation
  [Nothing EXCEPT !.timeouts = 1, !.replications = 1, !.reads = 1, !.delays = 1, !.surprises = 1]}

\* For Budgets, after an early sign: its harm is often one election further.
FurtherBudgets == {[Nothing EXCEPT !.timeouts = 2, !.commands = 1, !.replications = 2, !.isEager = TRUE]}

\* The opening has two halves, and counts them down.  Only the first has a read.
Opening(n) ==
  [Nothing EXCEPT !.openings = n, !.timeouts = 1, !.replications = Cardinality(Server) \div 2,
                  !.reads = n - 1]

IsOpening == left.openings > 0

-----------------------------------------------------------------------------
(* What the .cfg replaces.  No rule of safety is among them. *)

\* For Send.  After the last surprise, only what is in flight can arrive, so the rest is dropped.
\* The model then needs no VIEW, and a new variable needs no care.
SendAndForget(sent) ==
  messages' = sent \cup (IF left'.surprises > 0 \/ left'.openings > 0 THEN messages ELSE waiting')

\* For NextIndexChoices.  MCFirst tries the other values.
LowestNextIndex(s, match) == {match + 1}

\* For Configurations: each server that does not vote is a learner.
VoterChoices == SUBSET Server \ {{}}

AllWithLearners ==
  {[voters |-> old, newVoters |-> new, learners |-> Server \ (IF new = {} THEN old ELSE new)] :
     old \in VoterChoices, new \in VoterChoices \cup {{}}}

\* TLC evaluates a replacement at each use, but a constant definition inside it only once.
ConfigurationsWithLearners == AllWithLearners

Commands == Configurations \cup {c1}

-----------------------------------------------------------------------------
(***************************************************************************)
(* What clients see.  A leader answers a write when it applies the entry,  *)
(* and an answered read shows the entries that its server had applied.  No *)
(* client knows of any other entry, even a committed one.                  *)
(*                                                                         *)
(* clientsSaw.upTo is the highest index of any answer so far.  For reads,  *)
(* clientsSaw.atRead has pairs <<committedBefore, upTo>>.  Each is from    *)
(* the step in which the first read with that committedBefore began.  So   *)
(* all reads with that number began after an answer with the index upTo.   *)
(***************************************************************************)

ClientsSawNothing == clientsSaw = [upTo |-> 0, atRead |-> {}]

\* If your design lets followers answer writes, make this TRUE.
AnswersWrites(s) == role[s] = Leader

\* The indexes that the answers of this state show.
AnsweredIndexes ==
  {lastApplied[s] : s \in {p \in Server : AnswersWrites(p)}} \cup {read.lastApplied : read \in answered}

\* The answered reads that have missed a committed entry.  Only these can be stale.
ShortReads == {read \in answered : read.lastApplied < read.committedBefore}

\* To save states, a pair stays only while a read with its number waits, or is short.
ClientsWatch ==
  LET shown == {clientsSaw.upTo} \cup AnsweredIndexes'
      open  == {read.committedBefore : read \in ShortReads' \cup UNION {reads'[s] : s \in Server}}
      kept  == {pair \in clientsSaw.atRead : pair[1] \in open}
      first == open \ {pair[1] : pair \in kept}
  IN  clientsSaw' = IF UNCHANGED <<role, lastApplied, reads, answered>> THEN clientsSaw
                    ELSE [upTo   |-> CHOOSE index \in shown : \A other \in shown : other <= index,
                          atRead |-> kept \cup {<<n, clientsSaw.upTo>> : n \in first}]

\* A stale read misses an entry that a client was shown before the read began.
ReadsSeeEarlierAnswers ==
  \A read \in ShortReads, pair \in clientsSaw.atRead :
    pair[1] = read.committedBefore => read.lastApplied >= pair[2]

-----------------------------------------------------------------------------
(* The steps.  Each sets left' and waiting' first, because Send reads them. *)

Spend(kind) == left[kind] > 0 /\ left' = [left EXCEPT ![kind] = @ - 1] /\ waiting' = {}

CalmStepIsAllowed == TRUE

\* The two ends of a step: with an action of Raft, and without.
EndsCalmly == CalmStepIsAllowed /\ latest' = messages' \ messages /\ ClientsWatch
RaftRests  == UNCHANGED <<completeVars, clientsSaw>> /\ latest' = {}

Requests  == RequestTypes \cup {InstallSnapshotRequest, ConfirmLeadershipRequest, TimeoutNow}
Responses == {m \in InFlight : m.type \notin Requests}

\* An edit may keep some applied entries out of each snapshot.
CanCompact(s, index) == ENABLED (left' = left /\ waiting' = {} /\ DoCompactLog(s, index))

CompactsMost(s) ==
  \E index \in (snapshotIndex[s] + 1) .. lastApplied[s] :
    /\ \A later \in (index + 1) .. lastApplied[s] : ~CanCompact(s, later)
    /\ DoCompactLog(s, index)

\* First, a server does what follows from its state.  If each election, commit or read
\* needs an action of yours, add it here.
Reaction(s) ==
  \/ DoBecomeLeader(s)
  \/ DoAppendNoOp(s)
  \/ \E index \in (commitIndex[s] + 1) .. LastIndex(s) : DoAdvanceCommitIndex(s, index)
  \/ DoApply(s, commitIndex[s])
  \/ left.isEager /\ CompactsMost(s)
  \/ (\E read \in reads[s] : read.round > round[s]) /\ DoConfirmLeadership(s)
  \/ \E read \in reads[s] : DoAnswerRead(s, read)

\* The requests in flight are then delayed.  The responses are not: a follower that applies an
\* entry must not lose its acknowledgement.  A reaction that changes nothing does not count.
\* If an edit lets a server react to the question of a round, the others still get theirs.
React ==
  /\ left' = left
  /\ \E s \in Server :
       /\ waiting' = IF \E m \in InFlight : m.type = ConfirmLeadershipResponse /\ m.from = s
                     THEN Responses \cup {m \in InFlight : m.type = ConfirmLeadershipRequest}
                     ELSE Responses
       /\ Reaction(s)
  /\ completeVars' # completeVars /\ EndsCalmly

\* Second, messages arrive: a response before the next request.  In the opening, the servers
\* hear in their order.
IsBefore(s, p) == \E i, j \in DOMAIN Order : i < j /\ s = Order[i] /\ p = Order[j]

Arriving ==
  IF Responses # {} THEN Responses
  ELSE {m \in InFlight : IsOpening => \A other \in InFlight : ~IsBefore(other.to, m.to)}

Deliver ==
  \E m \in Arriving : left' = left /\ waiting' = InFlight \ {m} /\ ReceiveAny(m.to, m) /\ EndsCalmly

\* Third, when all is quiet, something new begins.
Campaign ==
  Spend("timeouts") /\ (\E s \in IF IsOpening THEN {s1} ELSE Server : DoTimeout(s)) /\ EndsCalmly

TakeCommand == Spend("commands") /\ (\E s \in Server : DoClientRequest(s, c1)) /\ EndsCalmly
TakeRead    == Spend("reads") /\ (\E s \in Server : DoReadRequest(s)) /\ EndsCalmly

Compact ==
  /\ Spend("compactions")
  /\ \E s \in Server : \E index \in 1 .. LastIndex(s) : DoCompactLog(s, index)
  /\ EndsCalmly

ChangeMembers ==
  /\ Spend("changes")
  /\ \E s \in Server : role[s] = Leader /\ \E next \in Configurations :
       next.voters # next.newVoters /\ DoChangeConfiguration(s, next)
  /\ EndsCalmly

\* A leader sends one server its snapshot, or all entries after it.  It wastes no request.
HasNewsFor(s, p) ==
  IF IsOpening THEN log[p] # log[s] /\ \A other \in Server : IsBefore(other, p) => log[other] = log[s]
  ELSE \/ matchIndex[s][p] < LastIndex(s)
       \/ commitIndex[p] < commitIndex[s]
       \/ currentTerm[p] # currentTerm[s]

Replicate ==
  /\ Spend("replications")
  /\ \E s \in Server : role[s] = Leader /\ \E p \in {peer \in Peers(s) : HasNewsFor(s, peer)} :
       \/ DoSendAppendEntries(s, p, snapshotIndex[s], LastIndex(s) - snapshotIndex[s])
       \/ DoSendInstallSnapshot(s, p)
       \* The same, for an edit that lets a leader send only from nextIndex.
       \/ /\ ~ENABLED (left' = left /\ waiting' = {} /\ DoSendAppendEntries(s, p, snapshotIndex[s], 0))
          /\ DoSendAppendEntries(s, p, nextIndex[s][p] - 1, LastIndex(s) + 1 - nextIndex[s][p])
  /\ EndsCalmly

\* s1 restarts between the halves of the opening.  After both, the behavior gets its budget.
HalfIsSpent(n) == left = [Nothing EXCEPT !.openings = n]

Reopen ==
  /\ HalfIsSpent(2) /\ answered # {}
  /\ left' = Opening(1) /\ waiting' = {} /\ DoRestart(s1) /\ EndsCalmly

\* An edit may let the opening end in another state.  The same situations then need more:
\*   - a command, if the last applied entry stays out of a snapshot.
\*   - a replication, if a follower has applied an entry.  It compacts that, so as a leader it
\*     must send its snapshot before its entries.
Adjusted(budget) ==
  IF budget.isEager /\ budget.commands > 0
  THEN [budget EXCEPT !.commands = IF CanCompact(s1, lastApplied[s1]) THEN @ ELSE @ + 1,
                      !.replications = IF \E s \in Peers(s1) : lastApplied[s] > 0 THEN @ + 1 ELSE @]
  ELSE budget

ChooseBudget ==
  /\ HalfIsSpent(1) /\ lastApplied[s1] > 1
  /\ \E budget \in Budgets : left' = Adjusted(budget)
  /\ waiting' = {} /\ RaftRests

Initiative ==
  Campaign \/ TakeCommand \/ TakeRead \/ Compact \/ ChangeMembers \/ Replicate \/ Reopen \/ ChooseBudget

CalmNext == IF ENABLED React THEN React ELSE IF ENABLED Deliver THEN Deliver ELSE Initiative

\* The other steps may come at any moment.  Only a server that has applied less than is
\* committed can give a stale answer.  After one such answer, it could give more without end.
LastRead ==
  /\ ~IsOpening /\ ShortReads = {}
  /\ \E s \in Server :
       /\ lastApplied[s] < Len(committed)
       /\ \A read \in reads[s] : read.committedBefore < Len(committed)
       /\ left' = [Nothing EXCEPT !.surprises = left.surprises] /\ waiting' = {}
       /\ DoReadRequest(s)
  /\ EndsCalmly

\* What is in flight is delayed.  A surprise may bring it later, so the delay comes first.
Delay == InFlight # {} /\ Spend("delays") /\ RaftRests

\* See the last section.
MoreOfSnapshots  == FALSE
MoreOfReads      == FALSE
MoreOfMembership == FALSE
MoreOfLeadership == FALSE

Surprise ==
  /\ left.delays = 0 /\ Spend("surprises")
  /\ CompleteNext \/ MoreOfSnapshots \/ MoreOfReads \/ MoreOfMembership \/ MoreOfLeadership
  /\ latest' = messages' \ messages /\ ClientsWatch

FirstInit == CompleteInit /\ left = Opening(2) /\ waiting = {} /\ latest = {} /\ ClientsSawNothing
FirstNext == CalmNext \/ LastRead \/ Delay \/ Surprise
FirstSpec == FirstInit /\ [][FirstNext]_<<completeVars, left, waiting, latest, clientsSaw>>

-----------------------------------------------------------------------------
(* Properties, beside those of the modules *)

\* A Raft that does nothing is safe, but must not pass.
OpeningSucceeds == IsOpening => ENABLED CalmNext

NoTermIsWonTwice   == [][role' # role => ElectionSafetyStep]_role
SnapshotIndexGrows == [][SnapshotIndexGrowsStep]_snapshotIndex

LogTermsGrow == \A s \in Server : \A i \in 2 .. Len(log[s]) : log[s][i - 1].term <= log[s][i].term

NewMessagesTypeOK ==
  \A m \in latest :
    /\ m.type = InstallSnapshotRequest => SnapshotMessageTypeOK(m)
    /\ m.type \in {ConfirmLeadershipRequest, ConfirmLeadershipResponse} => ReadMessageTypeOK(m)
    /\ m.type = TimeoutNow => LeadershipMessageTypeOK(m)

-----------------------------------------------------------------------------
(***************************************************************************)
(* What the budgets are there for.  A guard that an edit adds can keep the *)
(* model out of these situations, and a pass then says nothing of them.    *)
(* Each is a step that changes nothing, so the search counts it.  After an *)
(* edit, `lockstep model First` takes WatchedSpec, and demands each.       *)
(***************************************************************************)

Stays == UNCHANGED <<completeVars, left, waiting, latest, clientsSaw>>

\* The leader s has a snapshot on its way to p, with entries that p does not know as committed.
SnapshotGoes(s, p) ==
  /\ currentTerm[s] >= currentTerm[p] /\ snapshotIndex[s] > commitIndex[p]
  /\ \E m \in latest : m.type = InstallSnapshotRequest /\ m.from = s /\ m.to = p

HoldsSnapshotOf(p, s) ==
  LastIndex(p) >= snapshotIndex[s] /\ TermAt(log[p], snapshotIndex[s]) = TermAt(log[s], snapshotIndex[s])

Leaders == {s \in Server : role[s] = Leader}

SnapshotMeetsShorterLog ==
  (\E s \in Leaders, p \in Server : SnapshotGoes(s, p) /\ LastIndex(p) < snapshotIndex[s]) /\ Stays

SnapshotMeetsMatchingLog ==
  (\E s \in Leaders, p \in Server : SnapshotGoes(s, p) /\ HoldsSnapshotOf(p, s)) /\ Stays

SnapshotMeetsLongerConflict ==
  /\ \E s \in Leaders, p \in Server :
       SnapshotGoes(s, p) /\ LastIndex(p) > snapshotIndex[s] /\ ~HoldsSnapshotOf(p, s)
  /\ Stays

ChangeMeetsNewerLeader ==
  /\ \E s, p \in Leaders : currentTerm[p] > currentTerm[s] /\ ~LatestChangeIsCommitted(s)
  /\ Stays

ChangeFollowsChange ==
  (\E s \in Leaders : Cardinality(ConfigurationIndexes(log[s])) > 1) /\ Stays

ReadMeetsNewerLeader ==
  (\E s, p \in Leaders : currentTerm[p] > currentTerm[s] /\ reads[s] # {}) /\ Stays

\* If your design rules a situation out, delete its line.
WatchedNext ==
  \/ FirstNext
  \/ SnapshotMeetsShorterLog
  \/ SnapshotMeetsMatchingLog
  \/ SnapshotMeetsLongerConflict
  \/ ChangeMeetsNewerLeader
  \/ ChangeFollowsChange
  \/ ReadMeetsNewerLeader

WatchedSpec == FirstInit /\ [][WatchedNext]_<<completeVars, left, waiting, latest, clientsSaw>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* After an edit of a list of actions.  These take time, so the .cfg lacks *)
(* them.  `lockstep model First` adds those that your edit needs.          *)
(***************************************************************************)

\* For CalmStepIsAllowed, if CompleteNext has changed by more than a new action.
NextAllowsStep == IF CompleteNext THEN TRUE ELSE FALSE

\* For ExchangesNothing, with the property SnapshotGrows.  A message that SendAndForget drops
\* would look as if a server had received it.
SendsNoMessage(s) == \A m \in messages' \ messages : m.from # s

\* Each module also lists its actions by itself, and RaftReads has AnswerRead for fixed members.
\* After an edit there, write a line such as CONSTANT MoreOfReads <- StepOfReads.  A module's
\* steps of Raft are taken only while the features that it lacks are not in use.
HasFixedMembers == \A s \in Server : ConfigurationIndexes(log[s]) = {}
HasNoSnapshots  == \A s \in Server : snapshotIndex[s] = 0

\* The leader that this step deposes, or else any one server.
Deposed == LET ended == {s \in Server : role[s] = Leader /\ role'[s] # Leader}
           IN  IF ended = {} THEN {s1} ELSE ended

\* The members must be fixed after the step too.  In these modules, a client may ask for any
\* element of Command, and here that has the configurations.
StepOfSnapshots ==
  /\ \/ \E s \in Server : SnapshotStep(s)
     \/ HasFixedMembers /\ SnapshotsNext /\ HasFixedMembers'
  /\ \E s \in Deposed : ReadsEndWithRole(s)

StepOfReads ==
  /\ HasFixedMembers
  /\ \/ \E s \in Server : ReadStep(s)
     \/ HasNoSnapshots /\ ReadsNext /\ HasFixedMembers'
  /\ UNCHANGED snapshotIndex

StepOfMembership ==
  /\ \/ \E s \in Server : MembershipStep(s)
     \/ HasNoSnapshots /\ MembershipNext
  /\ \E s \in Deposed : MayEndRole(s)

StepOfLeadership ==
  /\ \/ \E s \in Server : LeadershipStep(s)
     \/ HasNoSnapshots /\ HasFixedMembers /\ LeadershipNext /\ HasFixedMembers'
  /\ \E s \in Deposed : MayEndRole(s)
=============================================================================
