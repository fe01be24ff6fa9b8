------------------------------- MODULE MCRetry -------------------------------
(***************************************************************************)
(* One behavior of RaftWithClients.  s1 commits a deposit, and crashes     *)
(* before it answers.  The new leader s2 gets the retry, so its log has    *)
(* the deposit twice.  The client gets the balance 1, and then reads 1.    *)
(***************************************************************************)
EXTENDS MCDeposits

CONSTANTS s2, s3

VARIABLE at  \* how many steps of the script are taken

Does(s, what) == [server |-> s, what |-> what]

Wins(s, p) == <<Does(s, "Timeout"), Does(p, RequestVoteRequest), Does(s, RequestVoteResponse), Does(s, "Lead")>>

\* s appends a command of this type, and commits it with p.
Commits(s, p, type) ==
  <<Does(s, type), Does(p, "Offer"), Does(p, AppendEntriesRequest), Does(s, AppendEntriesResponse), Does(s, "Commit")>>

Script ==
  Wins(s1, s2) \o <<Does(s1, "Ask")>> \o Commits(s1, s2, "open") \o <<Does(s1, "Apply"), Does(s1, "Execute")>>
  \o <<Does(s1, "Call"), Does(s1, "Send")>> \o Commits(s1, s2, "write") \o <<Does(s1, "Restart")>>
  \o Wins(s2, s3) \o Commits(s2, s3, "write")
  \o <<Does(s2, "Apply"), Does(s2, "Execute"), Does(s2, "Execute"), Does(s2, "Execute"), Does(s2, "Answer")>>
  \o <<Does(s2, "CallRead"), Does(s2, "TakeRead"), Does(s2, "Confirm"), Does(s3, ConfirmLeadershipRequest),
       Does(s2, ConfirmLeadershipResponse), Does(s2, "ServeRead"), Does(s2, "AnswerRead")>>

Gets(s, type) ==
  /\ <<vars, readVars>>' # <<vars, readVars>>
  /\ \E m \in messages :
       /\ m.type = type
       /\ Receive(s, m) \/ HandleConfirmLeadershipRequest(s, m) \/ HandleConfirmLeadershipResponse(s, m)

\* Whether this step is the one of the script.
Fits(s, what) ==
  CASE what = "Timeout"    -> Timeout(s)
    [] what = "Lead"       -> BecomeLeader(s)
    [] what = "Offer"      -> \E leader \in Server : SendAppendEntries(leader, s, 0, LastIndex(leader))
    [] what = "Commit"     -> AdvanceCommitIndex(s, LastIndex(s))
    [] what = "Apply"      -> Apply(s, LastIndex(s))
    [] what = "Restart"    -> role[s] = Leader /\ Restart(s)
    [] what = "Confirm"    -> ConfirmLeadership(s)
    [] what = "Ask"        -> AskForSession(alice)
    [] what = "Call"       -> status'[deposit1] = "waiting"
    [] what = "Send"       -> SendWrite(deposit1, 1)
    [] what = "Execute"    -> executed'[s] > executed[s]
    [] what = "Answer"     -> status'[deposit1] = "answered"
    [] what = "CallRead"   -> CallRead(balance)
    [] what = "TakeRead"   -> takenReads' # takenReads
    [] what = "ServeRead"  -> readReplies' # readReplies
    [] what = "AnswerRead" -> status'[balance] = "answered"
    [] what \in {"open", "write"} -> \E command \in requests : command.type = what /\ ClientRequest(s, command)
    [] OTHER               -> Gets(s, what)

\* With "= TRUE", TLC only tests Fits.  As an action, each UNCHANGED that fails would give a warning.
RetryNext ==
  /\ at < Len(Script)
  /\ RaftWithClientsNext
  /\ Fits(Script[at + 1].server, Script[at + 1].what) = TRUE
  /\ at' = at + 1

RetrySpec == RaftWithClientsInit /\ at = 0 /\ [][RetryNext]_<<allVars, at>>

\* Wrong on purpose: its counterexample is the behavior to see.
BalanceIsNeverRead == answer[balance] # {1}

=============================================================================
