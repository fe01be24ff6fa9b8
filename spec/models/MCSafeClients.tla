--------------------------- MODULE MCSafeClients ----------------------------
(* A small model of SafeClients.  The servers follow one of two scripts.   *)
(* Between any two moves, any server may give any answer that the rules    *)
(* allow.  To see the harm of a forgotten rule R, add to the constants:    *)
(*     R <- ForgottenR                                                     *)
EXTENDS MCSafe, ForgottenClientRules

CONSTANTS c1, c2

VARIABLE script  \* the moves that are left

Election(s, t, voters) ==
  <<<<"raise", s, t>>, <<"campaign", s>>>> \o [k \in 1 .. Len(voters) |-> <<"ask", s, voters[k]>>] \o <<<<"lead", s>>>>

\* A message of any type goes from s to p, and another one comes back.
Exchange(s, p) == <<<<"hear", p, s>>, <<"status", p>>, <<"hear", s, p>>>>
Read(s)        == <<<<"read", s>>>>

\* s2 replaces s1, which does not notice.  Reads begin in each state of that.
Deposed ==
  Election(s1, 1, <<s2>>) \o Read(s1) \o Exchange(s1, s2)
  \o <<<<"append", s1>>, <<"carry", s1>>, <<"send", s1, s2>>, <<"commit", s1>>, <<"answer", s1>>>>
  \o Read(s1) \o Exchange(s1, s2)
  \o Election(s2, 2, <<s3>>) \o Read(s2) \o Exchange(s2, s3) \o Read(s3) \o Exchange(s3, s4)
  \o <<<<"append", s2>>, <<"send", s2, s3>>, <<"commit", s2>>, <<"answer", s2>>>>
  \o Read(s1) \o Exchange(s1, s3) \o <<<<"append", s1>>, <<"carry", s1>>, <<"send", s2, s1>>>>

\* s2 adds s4 and then removes s1.  s1 knows only of the first change, and not that it is committed.
\* A majority of the first voters then need not meet a majority of the last ones.
TwoChanges ==
  Election(s2, 1, <<s3>>) \o <<<<"append", s2>>, <<"send", s2, s3>>, <<"commit", s2>>>>
  \o <<<<"change", s2, {s1, s2, s3, s4}>>, <<"send", s2, s1>>, <<"send", s2, s3>>, <<"commit", s2>>>>
  \o <<<<"change", s2, {s2, s3, s4}>>>>
  \o Election(s1, 2, <<s3, s4>>) \o Election(s2, 3, <<s4>>)
  \o <<<<"append", s2>>, <<"send", s2, s4>>, <<"commit", s2>>, <<"answer", s2>>>>
  \o Read(s1) \o Exchange(s1, s3) \o <<<<"send", s2, s1>>>>

ServerMove(move, s) ==
  CASE move[1] = "raise"    -> RaiseTerm(s, move[3])
    [] move[1] = "campaign" -> Campaign(s)
    [] move[1] = "ask"      -> AskForVote(s, move[3])
    [] move[1] = "lead"     -> Lead(s)
    [] move[1] = "append"   -> Propose(s, c1)
    [] move[1] = "change"   -> ChangeConfiguration(s, c1, move[3], {})
    [] move[1] = "send"     -> SendEntries(s, move[3], 0, LastIndex(s), commitIndex[s])
    [] move[1] = "commit"   -> Commit(s, LastIndex(s))

\* The lowest index that the rule lets s name in its status.
Lowest(s) == CHOOSE n \in 0 .. LastIndex(s) : EarlierTermsEndAt(s, n) /\ \A k \in 0 .. (n - 1) : ~EarlierTermsEndAt(s, k)

Move(move, s) ==
  CASE move[1] = "read"   -> BeginRead(s, Lowest(s))
    [] move[1] = "status" -> TakeStatus(s, Lowest(s))
    [] move[1] = "hear"   -> Hear(s, [clock |-> clock[move[3]]])
    [] move[1] = "carry"  -> Carry(s, LastIndex(s), LastIndex(s))  \* request i has entry i
    [] move[1] = "answer" -> AnswerCommand(s, c1, LastIndex(s))
    [] OTHER              -> ServerMove(move, s) /\ UNCHANGED clientVars

\* One such answer is enough to be wrong, so it ends the script.
AnyAnswer ==
  \E s \in Server : \E i \in 0 .. LastIndex(s) :
    \/ \E command \in Command : AnswerCommand(s, command, i)
    \/ \E r \in reads, leader \in statuses : AnswerRead(s, r, leader, i) \/ AnswerReadByEntry(s, r, leader, i)

IsBusy == messages # {} \/ \E s \in Server : IsWriting(s) \/ IsVoting(s)

ScriptedNext ==
  /\ script # <<>> \/ IsBusy
  /\ IF IsBusy THEN SmallNext /\ UNCHANGED <<clientVars, script>>
     ELSE \/ Head(script)[1] # "end" /\ Move(Head(script), Head(script)[2]) /\ script' = Tail(script)
          \/ AnyAnswer /\ script' = <<>>
          \/ \E s \in Server, request \in {1, 2} : Refuse(s, request) /\ UNCHANGED script

ScriptedInit == ClientsInit /\ \E moves \in {1, 2} : script = (IF moves = 1 THEN Deposed ELSE TwoChanges) \o <<<<"end">>>>
ScriptedSpec == ScriptedInit /\ [][ScriptedNext]_<<vars, clientVars, script>>

ThreeVoters == [ByAppend EXCEPT !.voters = {s1, s2, s3}]
NoCampaigns == <<>>
=============================================================================
