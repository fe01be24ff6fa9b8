------------------------------- MODULE Service -------------------------------
(***************************************************************************)
(* What a client may see: a service with one copy of a state machine.      *)
(* This is linearizability.  You need not know Raft to read this page.     *)
(*                                                                         *)
(*  - An answered write has taken effect exactly once, between its call    *)
(*    and its answer, and with that result.                                *)
(*  - An answered read has seen a state of the time between its call and   *)
(*    its answer.                                                          *)
(*  - After a timeout or an error, the outcome is unknown.  The write      *)
(*    takes effect at most once, perhaps later.                            *)
(*                                                                         *)
(* There are no retries here: a request is called once, however often its  *)
(* client must send it.  The page does not promise that an answer comes.   *)
(***************************************************************************)

CONSTANTS
  Request,     \* one element for each call: two deposits of 1 are two requests
  Read,        \* the requests that only read; the others are writes
  State,       \* the states of the state machine
  Result,      \* what it may answer
  FirstState,
  StateAfter,  \* StateAfter[s][r]: the state after the write r in the state s
  ResultOf     \* ResultOf[s][r]: the result of the request r in the state s

\* Any deterministic state machine.  The sets may be infinite.
ASSUME IsStateMachine ==
  /\ Request # {} /\ State # {} /\ Result # {}
  /\ Read \subseteq Request
  /\ FirstState \in State
  /\ StateAfter \in [State -> [Request -> State]]
  /\ ResultOf \in [State -> [Request -> Result]]

VARIABLES
  \* What clients see, for each request.
  status,    \* "new" before its call, then "waiting", then "answered" or "unknown"
  answer     \* the set with its result once it is answered, and {} until then

VARIABLES
  \* What they do not see.
  state,     \* the one copy of the state machine
  possible   \* for each request the results that it may be answered with

serviceVars == <<status, answer, state, possible>>

ServiceInit ==
  /\ status   = [r \in Request |-> "new"]
  /\ answer   = [r \in Request |-> {}]
  /\ state    = FirstState
  /\ possible = [r \in Request |-> {}]

\* A client calls r.  A read may see the present state.
Call(r) ==
  /\ status[r] = "new"
  /\ status'   = [status EXCEPT ![r] = "waiting"]
  /\ possible' = IF r \in Read THEN [possible EXCEPT ![r] = {ResultOf[state][r]}] ELSE possible
  /\ UNCHANGED <<answer, state>>

\* The write w changes the state, and gets its one result.  Each waiting read may see the new state.
Effect(w) ==
  /\ state'    = StateAfter[state][w]
  /\ possible' = [r \in Request |->
                    IF r = w THEN {ResultOf[state][w]}
                    ELSE IF r \in Read /\ status[r] = "waiting"
                    THEN possible[r] \cup {ResultOf[StateAfter[state][w]][r]}
                    ELSE possible[r]]

\* A write takes effect only after its call, and only if it has no result yet.
TakeEffect(w) ==
  /\ w \notin Read /\ status[w] # "new" /\ possible[w] = {}
  /\ Effect(w)
  /\ UNCHANGED <<status, answer>>

\* The client takes a result as the answer to r.
Accept(r, result) ==
  /\ status[r] = "waiting"
  /\ status' = [status EXCEPT ![r] = "answered"]
  /\ answer' = [answer EXCEPT ![r] = {result}]
  /\ UNCHANGED <<state, possible>>

\* The service answers only with a possible result.  So a write must have taken effect.
Return(r) == \E result \in possible[r] : Accept(r, result)

\* The client stops waiting, after a timeout or an error.
GiveUp(r) ==
  /\ status[r] = "waiting"
  /\ status' = [status EXCEPT ![r] = "unknown"]
  /\ UNCHANGED <<answer, state, possible>>

ServiceNext ==
  \/ UNCHANGED serviceVars
  \/ \E r \in Request : Call(r) \/ TakeEffect(r) \/ Return(r) \/ GiveUp(r)

ServiceSpec == ServiceInit /\ [][ServiceNext]_serviceVars

=============================================================================
