----------------------------- MODULE MCSessions ------------------------------
(***************************************************************************)
(* Sessions on one server.  A client deposits twice, and reads.  Any of    *)
(* its commands may come into the log again, and its session may expire.   *)
(* The models MCSessionsWithoutXxx each forget one rule.                   *)
(***************************************************************************)
EXTENDS MCDeposits, ForgottenSessionRules

IsBusy == role[s1] # Leader \/ executed[s1] < Len(log[s1])

IsUnsent(w) == Waits(w) /\ \A command \in requests : command.type = "write" => command.request # w

\* The server is elected once, and executes each entry at once.  It reads only for a client.
ServerIsPrompt ==
  /\ currentTerm'[s1] <= 1 /\ (role[s1] # Follower => role'[s1] # Follower) /\ round'[s1] = 0
  /\ Len(log'[s1]) <= MaxLog /\ \A i \in 1 .. Len(log'[s1]) : log'[s1][i].command # NoOp
  /\ IsBusy => UNCHANGED <<status, requests, log, readVars>>
  /\ reads' # reads => takenReads' # takenReads \/ readReplies' # readReplies

\* The client has one request under way, and sends it at once.  It gives up nothing, and reads last.
ClientTakesTurns ==
  /\ Cardinality({r \in Request : status'[r] = "waiting"}) <= 1
  /\ \A r \in Request : status'[r] # "unknown"
  /\ status'[deposit2] # "new" \/ status'[balance] # "new" => status'[deposit1] = "answered"
  /\ status[balance] # "new" => UNCHANGED <<log, requests, ticket>>
  /\ (\E w \in Deposits : IsUnsent(w)) => requests' # requests
  /\ \A command \in requests' \ requests :
       \/ command.type = "open"
       \/ command.type = "write" /\ command.lowestUnanswered = command.number
       \/ command.type = "expire" /\ command.session = 1 /\ replies # {} /\ Len(log[s1]) = 2

=============================================================================
