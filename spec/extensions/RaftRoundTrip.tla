---------------------------- MODULE RaftRoundTrip ---------------------------
(***************************************************************************)
(* Two claims of the paper's section 2, as one invariant: a leader applies *)
(* a command within two message delays, and a slow minority does not delay *)
(* it.  That holds from an idle moment on, as long as no slow server       *)
(* deposes the leader.                                                     *)
(*                                                                         *)
(* This module adds a clock to the unchanged actions of Raft.tla.  At      *)
(* first anything may happen.  The clock may start whenever hypotheses 1   *)
(* and 2 hold, and 3 to 6 hold from then on.  The servers outside Fast may *)
(* still take any step, and their messages arrive late, twice or never.    *)
(* But none may bring a later term to a fast server.                       *)
(*                                                                         *)
(* To read the bound in real time, let D be the longest delay within Fast. *)
(* For a command at the time t, put ticks just after t, t + D and t + 2D.  *)
(* OneRoundTrip says that it is applied before the third of them.          *)
(***************************************************************************)
EXTENDS RaftProperties

CONSTANTS
  Chief,  \* the leader
  Fast    \* the servers whose messages are on time, the leader among them

ASSUME ChiefIsFast == Chief \in Server /\ Fast \subseteq Server /\ Chief \in Fast

VARIABLES
  isTimed,  \* whether the clock has started
  due,      \* the fast messages that were sent before the last tick
  arrived,  \* the fast messages that have arrived, or are older than the clock
  age       \* for each entry of the leader: the ticks that it has waited to be applied

clockVars == <<isTimed, due, arrived, age>>
timedVars == <<vars, clockVars>>

FastFollowers == Fast \ {Chief}

IsRequestTo(p, m) ==
  m.type = AppendEntriesRequest /\ m.from = Chief /\ m.to = p /\ m.term = currentTerm[Chief]

IsResponseOf(p, m) ==
  m.type = AppendEntriesResponse /\ m.from = p /\ m.to = Chief /\ m.term = currentTerm[Chief]

IsFast(m) ==
  \/ m.to \in FastFollowers /\ IsRequestTo(m.to, m)
  \/ m.from \in FastFollowers /\ IsResponseOf(m.from, m)

FastMessages == {m \in messages : IsFast(m)}

\* p has acknowledged the index, or one of these requests to p goes as far.
IsOffered(p, index, requests) ==
  \/ index <= matchIndex[Chief][p]
  \/ \E m \in requests : IsRequestTo(p, m) /\ index <= LastIndexOf(m)

-----------------------------------------------------------------------------
(* The hypotheses *)

\* Hypothesis 1: the fast servers are a majority.
FastIsMajority == IsTrueMajority(Fast)

\* Hypothesis 2: when the clock starts, they have acknowledged the leader's whole log, and it is committed.
HasCaughtUp ==
  /\ role[Chief] = Leader
  /\ commitIndex[Chief] = LastIndex(Chief)
  /\ \A p \in FastFollowers :
       currentTerm[p] = currentTerm[Chief] /\ matchIndex[Chief][p] = LastIndex(Chief)

\* Hypothesis 3: the leader is settled.  It does not restart, and no fast server times out or hears a later term.
StaysSettled == role'[Chief] = Leader /\ \A p \in Fast : currentTerm'[p] = currentTerm[p]

\* Hypothesis 4: a fast message is not lost, and takes at most one delay.
IsOnTime == due \subseteq arrived

\* Hypothesis 5: entries arrive in their order, as when the leader sends them in order over one connection.
IsInOrder(m) == m.type = AppendEntriesRequest => IsOffered(m.to, m.prevLogIndex, arrived)

\* Hypothesis 6: steps take no time.  The leader sends each entry at once, and commits and applies what it can.
LeaderIsPrompt ==
  /\ \A p \in FastFollowers : IsOffered(p, LastIndex(Chief), messages)
  /\ \A index \in 1 .. LastIndex(Chief) : ~ENABLED AdvanceCommitIndex(Chief, index)
  /\ lastApplied[Chief] = commitIndex[Chief]

-----------------------------------------------------------------------------
(* Raft with a clock *)

TimedInit == Init /\ isTimed = FALSE /\ due = {} /\ arrived = {} /\ age = <<>>

StartClock ==
  /\ ~isTimed /\ FastIsMajority /\ HasCaughtUp
  /\ isTimed' = TRUE
  /\ arrived' = FastMessages
  /\ UNCHANGED <<vars, due, age>>

\* Any step of any server.  It may also deliver a further copy of a fast message.
AnyStep == Next /\ (isTimed => StaysSettled) /\ UNCHANGED clockVars

\* The delivery for which the clock waits.
Arrive(m) ==
  /\ isTimed /\ IsFast(m) /\ m \notin arrived /\ IsInOrder(m)
  /\ HandleAppendEntriesRequest(m.to, m) \/ HandleAppendEntriesResponse(m.to, m)
  /\ arrived' = arrived \cup {m}
  /\ UNCHANGED <<isTimed, due, age>>

\* One message delay passes.
Tick ==
  /\ isTimed /\ IsOnTime /\ LeaderIsPrompt
  /\ due' = FastMessages
  /\ age' = [index \in 1 .. LastIndex(Chief) |->
               IF index <= lastApplied[Chief] THEN 0
               ELSE IF index <= Len(age) THEN age[index] + 1
               ELSE 1]
  /\ UNCHANGED <<vars, isTimed, arrived>>

TimedNext == StartClock \/ AnyStep \/ (\E m \in messages : Arrive(m)) \/ Tick

TimedSpec == TimedInit /\ [][TimedNext]_timedVars

\* No command waits longer than two delays, however many are under way.
OneRoundTrip == \A index \in 1 .. Len(age) : age[index] <= 2

=============================================================================
