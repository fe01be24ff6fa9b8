--------------------------- MODULE TraceSafeRaft ----------------------------
(***************************************************************************)
(* TLC takes the steps of a certificate, or those of a handler trace.      *)
(* A step is a record:                                                     *)
(*   action, server, arguments                                             *)
(*   uses    the position of the step that sent its message, or 0          *)
(*   isLast  whether no later step uses that message                       *)
(*   isKept  whether a later step uses the message that this one sends     *)
(*   waived  the rules that are false in it, and that the user has allowed *)
(* So TLC receives only messages that it has computed itself.              *)
(***************************************************************************)
EXTENDS SafeSteps, SafeClients, TraceData, TLC

VARIABLES trace, position, inFlight

Place == <<trace, position>>

Header(t) == InitialVariables(t)[1]
TraceDialect(s) == Header(trace).dialect
TraceStart(s)   == Header(trace).start
AnyDialect == [voters |-> Server, witnesses |-> {}, goesByApplied |-> FALSE, electionQuorum |-> 0, commitQuorum |-> 0]

\* The check replaces an allowed rule R by: IsWaived("R") \/ R as it is in SafeSteps.
IsWaived(rule) ==
  LET waived == EventAt(trace, position + 1).waived
  IN  \E k \in 1 .. Len(waived) : waived[k] = rule

\* The kernel compares logged values with those of the compiled spec.  TLC must have the same ones.
ValueOf(s, name, i) ==
  CASE name = "currentTerm" -> currentTerm[s]
    [] name = "votedFor" -> votedFor[s]
    [] name = "role" -> role[s]
    [] name = "commitIndex" -> commitIndex[s]
    [] name = "matchIndex" -> matchIndex[s]
    [] name = "lastIndex" -> LastIndex(s)
    [] name = "entry" -> log[s][i]
    [] name = "committed" -> Len(committed)
    [] name = "clock" -> clock[s]
    [] name = "sent" -> CHOOSE m \in messages : TRUE

HasValue(s, a) == ValueOf(s, a[1], a[2]) = a[3] /\ UNCHANGED <<vars, clientVars>>

Do(action, s, m, a) ==
  CASE action = "SendEntries" -> SendEntries(s, a[1], a[2], a[3], a[4])
    [] action = "Acknowledge" -> Acknowledge(s, a[1], a[2])
    [] action = "CountAck" -> CountAck(s, m)
    [] action = "Take" -> Take(s, m)
    [] action = "LearnCommit" -> LearnCommit(s, m, a[1])
    [] action = "ClaimCommit" -> ClaimCommit(s, a[1])
    [] action = "ClaimMatch" -> ClaimMatch(s, a[1], a[2])
    [] action = "ClaimVote" -> ClaimVote(s, a[1])
    [] action = "ApplyMore" -> ApplyMore(s, a[1])
    [] action = "Apply" -> Apply(s, a[1])
    [] action = "Propose" -> Propose(s, a[1])
    [] action = "Commit" -> Commit(s, a[1])
    [] action = "Agree" -> Agree(s, m, a[1])
    [] action = "Release" -> Release(s, m, a[1])
    [] action = "Drop" -> Drop(s, a[1])
    [] action = "RaiseTerm" -> RaiseTerm(s, a[1])
    [] action = "RecordVote" -> RecordVote(s, a[1])
    [] action = "Campaign" -> Campaign(s)
    [] action = "AskForVote" -> AskForVote(s, a[1])
    [] action = "AskForVoteWith" -> AskForVoteWith(s, a[1], a[2], a[3])
    [] action = "ClaimLeader" -> ClaimLeader(s, m, a[1])
    [] action = "GrantVote" -> GrantVote(s, m)
    [] action = "CountVote" -> CountVote(s, m)
    [] action = "Lead" -> Lead(s)
    [] action = "StepDown" -> StepDown(s)
    [] action = "SendSnapshot" -> SendSnapshot(s, a[1], a[2], a[3])
    [] action = "LoadSnapshot" -> LoadSnapshot(s, m)
    [] action = "MatchCommit" -> MatchCommit(s, m)
    [] action = "ReleaseBySnapshot" -> ReleaseBySnapshot(s, m, a[1])
    [] action = "InstallSnapshot" -> InstallSnapshot(s, m)
    [] action = "ChangeConfiguration" -> ChangeVoterSets(s, a[1], a[2], a[3], a[4])
    [] action = "CommitOnAll" -> CommitOnAll(s, a[1])
    [] action = "TakeBack" -> TakeBack(s, a[1], a[2])
    [] action = "StoreLog" -> StoreLog(s)
    [] action = "RecoverLog" -> RecoverLog(s, m)
    [] action = "Resume" -> Resume(s)

\* A step names a read or a status by its server and its time.  The compiled engine gives a step
\* only the statuses that it has chosen.  Here the rules see all of them.
Named(set, s, time) == CHOOSE x \in set : x.server = s /\ x.time = time

\* A clock lacks the servers that joined after it was made.
StampOf(c) == [clock |-> [p \in Server |-> IF p <= Len(c) THEN c[p] ELSE 0]]

ClientActions ==
  {"Hear", "TakeStatus", "BeginRead", "AnswerRead", "AnswerReadByEntry", "AnswerCommand", "Carry", "Refuse"}

DoForClients(action, s, a) ==
  CASE action = "Hear" -> Hear(s, StampOf(a[1]))
    [] action = "TakeStatus" -> TakeStatus(s, a[1])
    [] action = "BeginRead" -> BeginRead(s, a[1])
    [] action = "AnswerRead" -> AnswerRead(s, Named(reads, a[1], a[2]), Named(statuses, a[3], a[4]), a[5])
    [] action = "AnswerReadByEntry" -> AnswerReadByEntry(s, Named(reads, a[1], a[2]), Named(statuses, a[3], a[4]), a[5])
    [] action = "AnswerCommand" -> AnswerCommand(s, a[1], a[2])
    [] action = "Carry" -> Carry(s, a[1], a[2])
    [] action = "Refuse" -> Refuse(s, a[1])

TraceInit ==
  /\ trace \in 1 .. TraceCount /\ position = 0 /\ inFlight = <<>>
  /\ (IsDialect(TraceDialect(1)) /\ IsStart(TraceDialect(1), TraceStart(1))) = TRUE
  /\ StepsInit /\ NoClientsInit

\* TLC reports the last two steps of a trace if it takes them.  The last one may be one that is not enabled.
TraceNext ==
  /\ position < TraceLength(trace)
  /\ trace' = trace /\ position' = position + 1
  /\ \E e \in {EventAt(trace, position + 1)} :
       /\ IF e.action \in ClientActions THEN DoForClients(e.action, e.server, e.arguments)
          ELSE IF e.action = "HasValue" THEN HasValue(e.server, e.arguments)
          ELSE /\ Do(e.action, e.server, IF e.uses = 0 THEN Nil ELSE inFlight[e.uses], e.arguments)
               /\ UNCHANGED clientVars
       /\ LET rest == IF e.isLast THEN [k \in DOMAIN inFlight \ {e.uses} |-> inFlight[k]] ELSE inFlight
          IN  inFlight' = IF e.isKept THEN rest @@ (position' :> CHOOSE m \in messages' : TRUE) ELSE rest
  /\ position + 2 >= TraceLength(trace) => PrintT(<<"verdict", trace, position + 1, "TAKEN", <<>>, <<>> >>)
=============================================================================
