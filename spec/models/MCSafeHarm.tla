----------------------------- MODULE MCSafeHarm -----------------------------
(* What goes wrong without a rule of SafeRaft.  Each model follows one     *)
(* script of moves, and each move is a step of SafeRaft.  With the rule in *)
(* place, the script stops before the harm.                                *)
EXTENDS MCSafe, ForgottenSafeRules

CONSTANTS c1, c2, Script
VARIABLE moves  \* how many moves of the script were made

\* A stored log stays.  Any other message is handled at once, and a reply replaces its request.
StoredLogs == {m \in messages : m.type = "Log"}
SendBesideLogs(sent) == messages' = IF sent = {} THEN messages ELSE sent \cup StoredLogs
DiscardBesideLogs ==
  messages' = StoredLogs /\ UNCHANGED <<ballot, role, log, promised, agreed, marks, counts, history>>

Make(name, s, a) ==
  CASE name = "RaiseTerm" -> RaiseTerm(s, a)
    [] name = "Campaign" -> Campaign(s)
    [] name = "VoteForItself" -> RecordVote(s, s)
    [] name = "Ask" -> AskForVote(s, a)
    [] name = "Lead" -> Lead(s)
    [] name = "Propose" -> Propose(s, a)
    [] name = "Change" -> ChangeConfiguration(s, c1, a[1], a[2])
    [] name = "Replicate" -> SendEntries(s, a, 0, LastIndex(s), commitIndex[s])
    [] name = "CountItself" -> Acknowledge(s, s, LastIndex(s))
    [] name = "Commit" -> Commit(s, LastIndex(s))
    [] name = "CommitOnAll" -> CommitOnAll(s, LastIndex(s))
    [] name = "StepDown" -> StepDown(s)
    [] name = "Drop" -> Drop(s, a)
    [] name = "TakeBack" -> TakeBack(s, a, 0)
    [] name = "StoreLog" -> StoreLog(s)
    [] name = "RecoverLog" -> \E m \in StoredLogs : RecoverLog(s, m)
    [] name = "Resume" -> Resume(s)
    [] name = "TellCommit" -> TellCommit(s, a[1], a[2])

NextMove ==
  /\ messages = StoredLogs /\ moves < Len(Script) /\ moves' = moves + 1
  /\ \E move \in {Script[moves + 1]} : Make(move[1], move[2], move[3])

\* A pre-vote names a committed entry, and its receiver keeps its term.
HandlePreVote(s, m) == IF commitIndex[s] < m.commit THEN MatchCommit(s, m) ELSE DiscardBesideLogs

HandleMessage ==
  \E m \in messages \ StoredLogs :
    (IF m.type = "Commit" THEN HandlePreVote(m.to, m) ELSE Handle(m.to, m)) /\ UNCHANGED moves

ScriptSpec == Init /\ moves = 0 /\ [][NextMove \/ HandleMessage]_<<vars, moves>>

-----------------------------------------------------------------------------
(* Parts of scripts *)

Move(name, s)           == << <<name, s, 0>> >>
MoveWith(name, s, a)    == << <<name, s, a>> >>
ToEach(name, s, others) == [k \in 1 .. Len(others) |-> <<name, s, others[k]>>]

RunFor(s, t, voters) ==
  MoveWith("RaiseTerm", s, t) \o Move("Campaign", s) \o Move("VoteForItself", s) \o ToEach("Ask", s, voters)

Elect(s, t, voters) == RunFor(s, t, voters) \o Move("Lead", s)

Change(s, voters, newVoters) == MoveWith("Change", s, <<voters, newVoters>>)
Spread(s, followers)   == ToEach("Replicate", s, followers) \o Move("CountItself", s)
CommitOn(s, followers) == Spread(s, followers) \o Move("Commit", s)

Three == {s1, s2, s3}

-----------------------------------------------------------------------------
(* Restarts *)

\* s2 restarts in term t, and votes a second time in term 1.
VotesAgain(t) == Elect(s1, 1, <<s2>>) \o MoveWith("TakeBack", s2, t) \o Elect(s3, 1, <<s2>>)
LosesShownTerm == VotesAgain(0)
LosesShownVote == VotesAgain(1)

\* The empty log of s2 comes back in the place of an entry that it has acknowledged.
OldLogReplacesPromise ==
  Move("StoreLog", s2) \o Elect(s1, 1, <<s2>>) \o MoveWith("Propose", s1, c1) \o CommitOn(s1, <<s2>>)
    \o Move("RecoverLog", s2) \o Elect(s3, 2, <<s2>>)

\* s1 led term 1, and resumes in term 2.
ResumesLaterTerm ==
  Elect(s1, 1, <<s2>>) \o Move("StepDown", s1) \o Elect(s2, 2, <<s3>>) \o MoveWith("Propose", s2, c1)
    \o CommitOn(s2, <<s3>>) \o MoveWith("RaiseTerm", s1, 2) \o Move("Resume", s1)

\* s1 loses an entry that it has sent, resumes, and writes another one with the same term and index.
ResumesWithoutEntry ==
  Elect(s1, 1, <<s2>>) \o MoveWith("Propose", s1, c1) \o MoveWith("Replicate", s1, s2)
    \o Move("StepDown", s1) \o MoveWith("Drop", s1, 0) \o Move("Resume", s1) \o MoveWith("Propose", s1, c2)

-----------------------------------------------------------------------------
(* Commits and changes *)

OneSpare == [ByAppend EXCEPT !.voters = Three]
OnlyThird == [ByAppend EXCEPT !.voters = {s3}]

\* All voters hold the entry of term 1.  But s4 has a change of term 2 that adds it, and wins with that.
NewVoterOverwrites ==
  Elect(s1, 1, <<s3>>) \o MoveWith("Propose", s1, c1)
    \o Elect(s2, 2, <<s3>>) \o Change(s2, Three, Server) \o MoveWith("Replicate", s2, s4)
    \o Elect(s1, 3, <<s3>>) \o Spread(s1, <<s2, s3>>) \o Move("CommitOnAll", s1)
    \o Elect(s4, 4, <<s2, s3>>)

\* s1 leaves a joint phase for all three.  s3 does not hear of that, leaves it for itself alone, and
\* commits.  Then s1 wins without s3.
LeaveBothWays(old, new) ==
  Elect(s1, 1, <<s3>>) \o Change(s1, old, new) \o CommitOn(s1, <<s3>>) \o ToEach("Replicate", s1, <<s2, s3>>)
    \o Change(s1, Three, {})
    \o Elect(s3, 2, <<s2>>) \o Change(s3, {s3}, {}) \o CommitOn(s3, <<>>)
    \o Elect(s1, 3, <<s2>>)
GoesOnEarly   == LeaveBothWays(Three, {s3})
GoesBackEarly == LeaveBothWays({s3}, Three)

\* Two leaders remove different ones of four voters, and neither has committed in its term.
RemoveDifferentVoters ==
  Elect(s1, 1, <<s3, s4>>) \o Change(s1, Three, {})
    \o Elect(s2, 2, <<s3, s4>>) \o Change(s2, {s2, s3, s4}, {}) \o CommitOn(s2, <<s4>>)
    \o Elect(s1, 3, <<s3>>)

OnlyFirstByApply == [ByApply EXCEPT !.voters = {s1}]

\* s1 adds s2 and then s3, and loses the second change in a restart.  It wins term 2 alone.  s3 learns
\* from term 3 that the second change is committed, and wins term 2 with the vote of s2.
OldTermWithNewVoters ==
  Elect(s1, 1, <<>>) \o Change(s1, {s1, s2}, {}) \o CommitOn(s1, <<>>) \o Change(s1, Three, {})
    \o ToEach("Replicate", s1, <<s2, s3>>) \o Move("StepDown", s1) \o MoveWith("Drop", s1, 1)
    \o Elect(s1, 2, <<>>) \o RunFor(s3, 2, <<s2>>)
    \o Elect(s2, 3, <<s1>>) \o MoveWith("Propose", s2, c1) \o CommitOn(s2, <<s1>>)
    \o MoveWith("TellCommit", s2, <<s3, 2>>) \o Move("Lead", s3)

-----------------------------------------------------------------------------
(* Witnesses *)

TwoWitnesses == [voters |-> Server, witnesses |-> {s2, s3}, goesByApplied |-> FALSE, electionQuorum |-> 0, commitQuorum |-> 0]

WitnessLeads == Elect(s2, 1, <<s1>>) \o MoveWith("Replicate", s2, s1)

\* The witnesses are a majority.  The leader crashes before it has stored the command.
OnlyWitnessesHold ==
  Elect(s1, 1, <<s2>>) \o MoveWith("Propose", s1, c1) \o ToEach("Replicate", s1, <<s2, s3>>)
    \o Move("Commit", s1) \o Move("StepDown", s1) \o MoveWith("Drop", s1, 0)
=============================================================================
