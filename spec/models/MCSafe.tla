------------------------------- MODULE MCSafe -------------------------------
(* Small models of the dialects of SafeRaft.  The proof covers all steps   *)
(* in any order.  These models show that the steps can really be taken.    *)
(* One message is under way at a time, and it is handled at once.          *)
EXTENDS SafeRaft

CONSTANTS
  s1, s2, s3, s4,
  Campaigns,  \* by term: the server that may campaign in it
  Changes,    \* the <<voters, newVoters>> that a leader may append
  MaxLog

\* For Send: a reply replaces its request.
SendOne(sent) == messages' = IF sent = {} THEN messages ELSE sent

Discard == messages' = {} /\ UNCHANGED <<ballot, role, log, promised, agreed, marks, counts, history>>

HandleEntries(s, m) ==
  LET i == agreed[s] + 1
  IN  IF i > LastIndexOf(m)
      THEN IF commitIndex[s] < m.leaderCommit THEN LearnCommit(s, m, m.leaderCommit)
                                              ELSE Acknowledge(s, m.from, agreed[s])
      ELSE IF i > LastIndex(s) THEN Take(s, m)
      ELSE IF Matches(s, m, i) THEN Agree(s, m, i)
      ELSE IF promised[s] >= i THEN Release(s, m, i)
      ELSE Drop(s, i - 1)

Handle(s, m) ==
  IF m.term > currentTerm[s] THEN RaiseTerm(s, m.term)
  ELSE CASE m.type = "Ask" -> RecordVote(s, m.from) \/ GrantVote(s, m)
         [] m.type = "Vote" -> IF m.from \in votesGranted[s] THEN Discard ELSE CountVote(s, m)
         [] m.type = "Entries" -> HandleEntries(s, m)
         [] m.type = "Ack" -> IF matchIndex[s][m.from] >= m.matchIndex THEN Discard ELSE CountAck(s, m)
         [] m.type = "Commit" ->
              IF commitIndex[s] >= m.commit THEN Discard ELSE MatchCommit(s, m) \/ InstallSnapshot(s, m)

\* A model may replace this.
SendsSnapshots == FALSE

Act(s) ==
  \/ \E t \in Start.firstTerm .. Len(Campaigns) :
       Campaigns[t] = s /\ IF currentTerm[s] = t THEN Campaign(s) ELSE RaiseTerm(s, t)
  \/ Lead(s)
  \/ \E i \in 1 .. LastIndex(s) : Commit(s, i)
  \/ LastIndex(s) < MaxLog /\ \E command \in Command :
       \/ LastTerm(s) < currentTerm[s] /\ Propose(s, command)
       \/ \E c \in Changes \ {<<Latest(s).voters, Latest(s).newVoters>>} : ChangeConfiguration(s, command, c[1], c[2])
  \/ \E p \in {p \in Server \ {s} : currentTerm[p] <= currentTerm[s]} :
       \/ ~MayElect(s) /\ p \notin votesGranted[s] /\ AskForVote(s, p)
       \/ matchIndex[s][p] < LastIndex(s) /\ SendEntries(s, p, 0, LastIndex(s), commitIndex[s])
       \/ SendsSnapshots /\ commitIndex[p] < commitIndex[s] /\ SendSnapshot(s, p, commitIndex[s], TRUE)

IsVoting(s)  == role[s] = Candidate /\ votedFor[s] = Nil
IsWriting(s) == role[s] = Leader /\ matchIndex[s][s] < LastIndex(s)

SmallNext ==
  IF messages # {} THEN \E m \in messages : Handle(m.to, m)
  ELSE IF \E s \in Server : IsWriting(s) THEN \E s \in Server : IsWriting(s) /\ Acknowledge(s, s, LastIndex(s))
  ELSE IF \E s \in Server : IsVoting(s) THEN \E s \in Server : IsVoting(s) /\ RecordVote(s, s)
  ELSE \E s \in Server : Act(s)

SmallSpec == Init /\ [][SmallNext]_vars

LeaderAppendOnly == [][LeaderAppendOnlyStep]_log
CommittedStays   == [][CommittedStaysStep]_committed

-----------------------------------------------------------------------------
(* What the configurations choose from *)

ByAppend    == [voters |-> Server, goesByApplied |-> FALSE, electionQuorum |-> 0, commitQuorum |-> 0]
ByApply     == [ByAppend EXCEPT !.goesByApplied = TRUE]
HalfCommits == [ByAppend EXCEPT !.electionQuorum = 3, !.commitQuorum = 2]
OneLearner  == [ByAppend EXCEPT !.voters = {s1, s2}]

TwoTerms   == <<s1, s2>>
ThreeTerms == <<s1, s2, s1>>
Always     == TRUE

Shrinks   == {<<{s1, s2}, {}>>, <<{s1}, {}>>}
Exchanges == {<<{s1, s2}, {s2, s3}>>, <<{s2, s3}, {}>>}

\* s1 has a committed entry and one more, s2 has only the first, and s3 is new.
RanBefore ==
  LET entry == [term |-> 1, command |-> CHOOSE c \in Command : TRUE, configuration |-> FirstConfiguration(Dialect)]
  IN  [EmptyStart EXCEPT !.currentTerm[s1] = 1, !.log[s1] = <<entry, entry>>, !.commitIndex[s1] = 1,
                         !.currentTerm[s2] = 1, !.log[s2] = <<entry>>, !.committed = <<entry>>, !.firstTerm = 2]
=============================================================================
