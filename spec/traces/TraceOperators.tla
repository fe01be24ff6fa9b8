--------------------------- MODULE TraceOperators --------------------------
(***************************************************************************)
(* What traces need beside RaftComplete: the operators that stand in place *)
(* of others (TraceRaft.cfg), and how an event is compared with a step.    *)
(* There is no action here.                                                *)
(***************************************************************************)
EXTENDS RaftComplete, RaftMembershipHistory, TraceData, TLC

CONSTANT
  \* TRUE: evaluate every property in full on every step.  FALSE: only where the step
  \* changed what the property talks about, which is the same and is not slower the
  \* longer the trace.
  WholeProperties

VARIABLES
  trace,     \* which trace this is
  position,  \* how many of its events are taken
  sent       \* the messages that the last step sent

Event == EventAt(trace, position + 1)

-----------------------------------------------------------------------------
(***************************************************************************)
(* What the .cfg puts in place of operators of Raft and its modules        *)
(***************************************************************************)

\* Commands are numbers here, and NoOp is 0.
AnyCommand == Nat \ {0}

\* For Send: a message stays until its last receipt in the trace, so that the cost of a
\* step does not grow with the messages sent so far.
SendAndForget(new) ==
  LET e         == Event
      forgotten == IF e.isLast THEN {e.received[1]} ELSE {}
  IN  /\ sent' = new
      /\ messages' = IF e.isLast \/ e.kept # {}
                     THEN (messages \ forgotten) \cup (new \cap e.kept)
                     ELSE messages

\* For EntriesIncluded and LogOfSnapshot: a trace has no snapshot's state, and a message here
\* has not the entries that made it.  They are those that are committed, since whoever sent
\* the snapshot had applied them: StateMachineSafety held when it did.
NoEntries(s) == <<>>
CommittedEntries(m) == [index \in 1 .. m.lastIncludedIndex |-> committed[index].entry]

\* For CommittedAfter, which lists all that is committed: here what is committed already stays
\* the same value wherever nothing in it changes, so that a commit costs what it adds, and
\* what is long committed is not looked at again.
\*
\* The commit of a leader lowers the terms at all indexes up to its own to the leader's, where
\* they are larger.  So terms in `committed` never decrease from an index to the next: every
\* commit that reached the next one reached this one as well, and a new entry comes last, in a
\* term that all before it were just lowered to.  Where the last of the entries to be lowered
\* is of no larger term, none of them is.
CommittedInPlace(s, index) ==
  LET known     == Len(committed)
      isInPlace == known = 0 \/ committed[Min(known, index)].term <= currentTerm[s]
      lowered   == IF isInPlace /\ ~WholeProperties THEN committed
                   ELSE [i \in 1 .. known |->
                           IF i <= index THEN [committed[i] EXCEPT !.term = Min(@, currentTerm[s])]
                                         ELSE committed[i]]
  IN  lowered \o [i \in 1 .. (index - known) |->
                    [term |-> currentTerm[s], entry |-> log[s][known + i]]]

\* For AnsweredAfter: only the latest answer can break what reads promise, and the cost of a
\* step does not grow with the reads answered so far.
LatestAnswer(s, read) ==
  {[committedBefore |-> read.committedBefore, lastApplied |-> lastApplied[s]]}

\* The peer whose nextIndex the event may change.
PeerOf(e) == IF e.received = <<>> THEN e.to ELSE e.received[1].from

\* The nextIndex that the trace has for the peer after the event.
LoggedNextIndexOf(e, s, peer) ==
  IF e.nextIndex # <<>> /\ peer \in DOMAIN e.nextIndex[1] THEN e.nextIndex[1][peer]
                                                           ELSE nextIndex[s][peer]

\* The values of nextIndex that Raft allows.  While MatchIndexIsTrue holds, match is in the
\* log.  Where it is not, since a rule is forgotten, there is no such value: then the step is
\* reported for the properties that it violates, and not for this rule.
IsNextIndexChoice(s, match, next) ==
  match <= LastIndex(s) => next \in (match + 1) .. (LastIndex(s) + 1)

\* For NextIndexChoices: of the values that Raft allows the one that was logged; any one
\* where the trace does not log it, since no guard reads it.
LoggedNextIndex(s, match) ==
  IF "nextIndex" \in LoggedVariables(trace, s)
  THEN LET next == LoggedNextIndexOf(Event, s, PeerOf(Event))
       IN  IF IsNextIndexChoice(s, match, next) THEN {next} ELSE {}
  ELSE {match + 1}

\* For Configurations: they are numbers, as all commands are.
NoCommands == {}

\* For GoesByApplied.
LogsApplied(s) == "appliedConfiguration" \in LoggedVariables(trace, s)

\* For InitialConfiguration where TLC checks traces together that begin with different voters.
FirstConfiguration ==
  [voters    |-> {s \in Server : "firstVoter" \in LoggedVariables(trace, s)},
   newVoters |-> {},
   learners  |-> {}]

\* For CommandOf.
LoggedCommand(configuration) == Event.command

-----------------------------------------------------------------------------
(***************************************************************************)
(* What an event names                                                     *)
(***************************************************************************)

\* The servers are enough to decide, by what s knows of the members.
CanDecideFor(s, servers) == IF MembersChange THEN AreEnoughFor(s, servers) ELSE IsMajority(servers)

\* The reads at s for which the event stands.  Of those that wait for the same the one that
\* was asked last must see the most.
ReadsNamed(e, s) == {read \in reads[s] : read.round = e.readRound /\ read.index = e.index}

MostDemanding(some) ==
  {read \in some : \A other \in some : other.committedBefore <= read.committedBefore}

-----------------------------------------------------------------------------
(***************************************************************************)
(* What the event logged, held against what the action did                 *)
(***************************************************************************)

\* A variable after the step by the trace, where its value was `former`.
After(change, former) == IF change = <<>> THEN former ELSE change[1]

\* The same of one that has a value for each peer.
AfterForPeers(change, former, peers) ==
  [p \in peers |-> IF change # <<>> /\ p \in DOMAIN change[1] THEN change[1][p]
                                                              ELSE former[p]]

ForPeers(values, peers) == [p \in peers |-> values[p]]

\* The same of the log, which was `former` and is `expected` by the spec.  What a snapshot
\* stands for, up to `included`, no trace has: there the spec is taken at its word.  Where a
\* change begins past the log's end, the entries that the trace lacks appear as one entry of term 0,
\* which no log has.
LogAfterChange(change, former, expected, included) ==
  IF change = <<>> THEN former
  ELSE IF included > 0 /\ change[1] = included + 1 /\ Len(expected) >= included
  THEN SubSeq(expected, 1, included) \o change[2]
  ELSE IF change[1] > Len(former) + 1
  THEN Append(former, [term |-> 0, command |-> NoOp]) \o change[2]
  ELSE SubSeq(former, 1, change[1] - 1) \o change[2]

\* <<name, expected by the spec, logged>> of one variable; nothing where it is not logged.
Compare(logged, name, expected, actual) ==
  IF name \in logged THEN << <<name, expected, actual>> >> ELSE <<>>

\* The same of a variable that was `former`, and that the event logs a change of.  Most are left
\* alone, by the spec and by the trace: then both sides are `former`.
CompareChange(logged, name, change, former, expected) ==
  IF change = <<>> /\ expected = former THEN <<>>
  ELSE Compare(logged, name, expected, After(change, former))

\* The same of one that has a value for each peer.
CompareForPeers(logged, name, change, former, expected, peers) ==
  IF change = <<>> /\ expected = former THEN <<>>
  ELSE Compare(logged, name, ForPeers(expected, peers), AfterForPeers(change, former, peers))

\* The peers that s knows of, and of whom it logs anything.
KnownPeers(s) ==
  IF ~MembersChange THEN Peers(s)
  ELSE LET now == ConfigurationOf(s)
       IN  (now.voters \cup now.newVoters \cup now.learners) \ {s}

\* What the step of s sent, as a trace logs it: what goes to all servers by the spec goes to those
\* that s knows of, and to the others it is lost.
SentToKnown(e, s) ==
  IF \/ ~MembersChange
     \/ e.action \notin {"Timeout", "HandleTimeoutNow", "ConfirmLeadership"}
  THEN sent'
  ELSE LET logged == {m.to : m \in e.sent}
       IN  {m \in sent' : m.to \in KnownPeers(s) \cup logged}

CompareLog(e, s, logged) ==
  IF e.log = <<>> /\ log'[s] = log[s] THEN <<>>
  ELSE Compare(logged, "log", log'[s],
               LogAfterChange(e.log, log[s], log'[s], After(e.snapshotIndex, snapshotIndex[s])))

\* What a ReadRequest says of the read, which is in no variable that a trace logs.
CompareRead(e, s) ==
  IF e.action = "ReadRequest" /\ role'[s] = Leader
  THEN << <<"read", [round |-> RoundOfRead(s), index |-> IndexOfRead(s)],
                    [round |-> e.readRound, index |-> e.index]>> >>
  ELSE <<>>

\* What an Apply says that its server gave to the state machine.
CompareApplied(e, s) ==
  IF e.applied = <<>> THEN <<>>
  ELSE << <<"applied",
            [i \in 1 .. (lastApplied'[s] - lastApplied[s]) |->
               [command |-> log[s][lastApplied[s] + i].command]],
            e.applied[1]>> >>

=============================================================================
