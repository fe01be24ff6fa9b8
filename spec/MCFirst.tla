------------------------------- MODULE MCFirst ------------------------------
(***************************************************************************)
(* The model to run first, and after each edit of Raft.tla:                *)
(*                                                                         *)
(*     java -cp tla2tools.jar tlc2.TLC MCFirst                             *)
(*                                                                         *)
(* Most mistakes in Raft need many steps to show, but few surprises.  So   *)
(* three servers run calmly: one thing happens at a time, and its messages *)
(* arrive at once.  But at any moment there may be a *surprise*: any step  *)
(* of Next, such as a restart, an old message, a part of the log, or an    *)
(* action that you have added.                                             *)
(*                                                                         *)
(* This model copies and overrides nothing of Raft.tla.  But its calm      *)
(* steps call the actions by name.  If you change Next by more than a new  *)
(* action, add CONSTANT CalmStepIsAllowed <- NextAllowsStep to the .cfg.   *)
(* For snapshots, reads and changes of members, run MCFirstComplete.       *)
(*                                                                         *)
(* A pass is no proof.  The model cannot see a mistake that needs:         *)
(*   - more than one of the Budgets allows.  Raise the last number, the    *)
(*     surprises, if your edit is about restarts, late messages or a new   *)
(*     action.  Raise the first for more leaders, and the middle two for   *)
(*     longer logs.                                                        *)
(*   - more servers.  Run MCFirstFour and MCFirstFive too.                 *)
(*   - two different commands.  Add c2 to Command in MCFirst.cfg.          *)
(* Of progress, it checks only that a run without faults commits.          *)
(***************************************************************************)
EXTENDS RaftProperties, RaftTyping

CONSTANTS s1, s2, s3

VARIABLES
  left,      \* what is left of the budget
  inFlight,  \* the messages that arrive next; others arrive only as a surprise
  isIdeal    \* whether this behavior is the ideal run, which must commit

Budget(t, c, r, s) == [timeouts |-> t, commands |-> c, replications |-> r, surprises |-> s]

\* A behavior has one of these, and spends it in any order.  One more of anything
\* costs several times the states.
Budgets ==
  {Budget(4, 2, 1, 0),  \* many leaders, as in Figure 8
   Budget(3, 3, 2, 0),  \* longer logs
   Budget(2, 3, 1, 1),  \* logs that conflict, and a surprise
   Budget(3, 2, 0, 1),  \* three leaders, and a surprise
   Budget(3, 0, 0, 2),  \* troubled elections
   Budget(1, 1, 1, 2)}  \* troubled replication

\* The ideal run has one election, and sends one command to each follower.
IdealBudget == Budget(1, 1, Cardinality(Server) - 1, 0)

MaySpend(kind) == left[kind] > 0

Spend(kind) == MaySpend(kind) /\ left' = [left EXCEPT ![kind] = @ - 1] /\ UNCHANGED isIdeal
IsFree      == UNCHANGED <<left, isIdeal>>

\* The new messages of this step.
Sent == messages' \ messages

\* A guard that only Next has must hold in calm steps too.  To test that takes time.
CalmStepIsAllowed == TRUE
NextAllowsStep    == IF Next THEN TRUE ELSE FALSE

\* A .cfg may set these to FALSE, for a smaller search.
KeepsResponses   == TRUE  \* see React
MaySendPartOfLog == TRUE  \* see SendsMostOfLog

\* In place of SYMMETRY: servers that have done nothing are alike, so they join in this order.
Order == <<s1, s2, s3>>
\* As a disjunction, this would make TLC take each step once for each disjunct that holds.
LOCAL HasJoined(s) == ~(currentTerm[s] = 0 /\ votedFor[s] = Nil /\ role[s] = Follower)
InTurn(s) == \A i \in 2 .. Len(Order) : s = Order[i] => HasJoined(Order[i - 1])

-----------------------------------------------------------------------------
(* The steps *)

\* First, a server that can lead, commit or apply does so.  If each election or each
\* commit needs an action of yours, add it here.
Reaction(s) ==
  \/ BecomeLeader(s)
  \/ \E index \in 1 .. LastIndex(s) : AdvanceCommitIndex(s, index)
  \/ Apply(s, commitIndex[s])

Responses == {m \in inFlight : m.type \notin RequestTypes}

\* The requests in flight are then delayed, so a server may miss an election.  Without the
\* responses, a follower that applies an entry would lose its acknowledgement.  A reaction
\* that changes nothing does not count: it would keep all else waiting for ever.
React ==
  /\ \E s \in Server : Reaction(s)
  /\ vars' # vars /\ CalmStepIsAllowed
  /\ inFlight' = (IF KeepsResponses THEN Responses ELSE {}) \cup Sent /\ IsFree

\* Second, messages arrive: a response before the next request.
Arrival ==
  \E m \in IF Responses # {} THEN Responses ELSE inFlight :
    /\ InTurn(m.to)
    /\ Receive(m.to, m) /\ CalmStepIsAllowed
    /\ inFlight' = (inFlight \ {m}) \cup Sent

Deliver == inFlight # {} /\ ~ENABLED React /\ Arrival /\ IsFree

\* Third, when all is quiet, something new begins.
IsQuiet == ~ENABLED Arrival /\ ~ENABLED React

MayCampaign(s) == InTurn(s)

Campaign ==
  /\ Spend("timeouts") /\ IsQuiet
  /\ \E s \in Server : MayCampaign(s) /\ Timeout(s) /\ CalmStepIsAllowed
  /\ inFlight' = Sent

TakeCommand ==
  /\ Spend("commands") /\ IsQuiet
  /\ \E s \in Server, command \in Command : ClientRequest(s, command) /\ CalmStepIsAllowed
  /\ inFlight' = Sent

LOCAL SendsSlice(s, p, previous, last) ==
  SendAppendEntries(s, p, previous, last - previous) /\ CalmStepIsAllowed

\* A leader sends its whole log.  If your edit forbids that, it sends any part that it may.
LOCAL SendsMostOfLog(s, p) ==
  \/ SendsSlice(s, p, 0, LastIndex(s))
  \/ /\ MaySendPartOfLog /\ role[s] = Leader /\ p # s
     /\ ~ENABLED SendsSlice(s, p, 0, LastIndex(s))
     /\ \E previous \in 0 .. LastIndex(s) :
          \E last \in Min(previous + 1, LastIndex(s)) .. LastIndex(s) : SendsSlice(s, p, previous, last)

\* The ideal run wastes no request.
Replicate ==
  /\ Spend("replications") /\ IsQuiet
  /\ \E s, p \in Server : /\ InTurn(p)
                          /\ isIdeal => left.commands = 0 /\ log[p] # log[s]
                          /\ SendsMostOfLog(s, p)
  /\ inFlight' = Sent

\* At any moment, anything that Raft allows.  What is in flight is delayed.
Surprise == Spend("surprises") /\ Next /\ inFlight' = Sent

FirstInit ==
  /\ Init
  /\ isIdeal \in BOOLEAN
  /\ left \in IF isIdeal THEN {IdealBudget} ELSE Budgets
  /\ inFlight = {}

FirstNext == React \/ Deliver \/ Campaign \/ TakeCommand \/ Replicate \/ Surprise
FirstSpec == FirstInit /\ [][FirstNext]_<<vars, left, inFlight, isIdeal>>

LOCAL HasTypeOfRaft(m) == m.type \in RequestTypes \cup {RequestVoteResponse, AppendEntriesResponse}

\* After the last surprise, a message of a past term neither arrives nor is sent again.  So
\* the view is `vars` without those messages.  It has any variable that you add to `vars`.
WithoutPastMessages == INSTANCE Raft WITH messages <-
  {m \in messages : left.surprises > 0 \/ ~HasTypeOfRaft(m) \/ m.term = currentTerm[m.from]}

ViewOfVars == <<WithoutPastMessages!vars, left, inFlight, isIdeal>>

-----------------------------------------------------------------------------
(* Properties, beside those of RaftProperties.tla *)

\* A Raft that does nothing is safe, but must not pass.
IdealRunHasEnded == isIdeal /\ ~ENABLED FirstNext
IdealRunElects   == IdealRunHasEnded => elections # {}
IdealRunCommits  == IdealRunHasEnded => committed # <<>> /\ \E s \in Server : lastApplied[s] > 0

\* A calm step must be one that Next allows.  To save time, the .cfg checks only the ideal run.
IdealRunIsOfNext == [][isIdeal => Next]_vars
EachStepIsOfNext == [][Next]_vars

\* A log that keeps an old tail behind new entries breaks this, long before Log Matching.
LogTermsGrow == \A s \in Server : \A i \in 2 .. Len(log[s]) : log[s][i - 1].term <= log[s][i].term

\* Unlike TypeInvariant, this allows new fields, new types of messages, and new roles.
KnownFieldsAreTyped ==
  /\ \A m \in inFlight : HasTypeOfRaft(m) =>
       /\ m.from \in Server /\ m.to \in Server
       /\ \A field \in DOMAIN m \cap {"term", "lastLogIndex", "lastLogTerm", "prevLogIndex",
                                     "prevLogTerm", "leaderCommit", "matchIndex"} : m[field] \in Nat
  /\ \A s \in Server :
       /\ currentTerm[s] \in Nat /\ commitIndex[s] \in Nat /\ lastApplied[s] \in Nat
       /\ votedFor[s] \in Server \cup {Nil} /\ votesGranted[s] \subseteq Server
       /\ \A p \in Server : nextIndex[s][p] \in Nat /\ matchIndex[s][p] \in Nat
       /\ \A i \in 1 .. Len(log[s]) : log[s][i].term > 0 /\ log[s][i].command \in Command \cup {NoOp}

NoTermIsWonTwice == [][role' # role => ElectionSafetyStep]_role

\* Unlike AppliedIsCommitted, this allows a state machine that survives a restart.
AppliedWasCommitted ==
  \A s \in Server : \A index \in 1 .. lastApplied[s] :
    index <= Len(committed) /\ HoldsCommitted(s, index)
=============================================================================
