----------------------------- MODULE MCDeposits ------------------------------
(***************************************************************************)
(* RaftWithClients for a small state machine: an account.  Each write      *)
(* deposits 1.  A write and a read both return the new balance.            *)
(***************************************************************************)
EXTENDS RaftWithClients

CONSTANTS s1, alice, deposit1, deposit2, balance, MaxLog

Balances == 0 .. MaxLog

BalanceAfter == [b \in Balances |-> [r \in Request |-> IF r \in Read THEN b ELSE Min(b + 1, MaxLog)]]

SomeSessionIds == 1 .. MaxLog
SomeNumbers    == 1 .. 2

LowestNextIndex(s, match) == {match + 1}

Deposits == Request \ Read

\* These two read only what clients see.  So their violation is a wrong answer, whatever the servers did.
NoAnswerIsTooHigh ==
  \A r \in Request : \A result \in answer[r] : result <= Cardinality({w \in Deposits : status[w] # "new"})

DepositsGetDifferentAnswers == \A v, w \in Deposits : v # w => answer[v] \cap answer[w] = {}

=============================================================================
