--------------------------- MODULE PlannedChanges ---------------------------
(***************************************************************************)
(* A leader may use a change of the voters before it has sent it.  A       *)
(* leader that miscounts writes the same lines, so such a change is the    *)
(* assumption hiddenChange.  But a chaos test logs the changes that it     *)
(* asks for.  Each of these explains one change, with no assumption.       *)
(*                                                                         *)
(* This module allows no step.  Each change is a step of SafeRaft.         *)
(***************************************************************************)
EXTENDS Integers, Sequences

(***************************************************************************)
(* What one server does, in the order of a behavior that explains a trace. *)
(*                                                                         *)
(*   "add", "remove"  The test asks for this `member`, under an `id`.  The *)
(*                    server has this `role` and `term` in SafeRaft.       *)
(*   "refused"        The test reports that this `id` is rejected.         *)
(*   "restarted"      The server restarts.                                 *)
(*   "entries"        It sends an AppendEntries.                           *)
(*   "change"         In this `term`, it appends an entry that changes the *)
(*                    configuration from `old` to `new`.                   *)
(*                                                                         *)
(* Each has `shown`: the highest term that its messages have shown so far. *)
(***************************************************************************)
CONSTANT History

Lines(kinds) == {i \in DOMAIN History : History[i].kind \in kinds}
Between(kind, a, b) == {i \in Lines({kind}) : a < i /\ i < b}

\* Neither a rejection nor a restart needs a step of SafeRaft, so `role` alone may be out of date.
\* A leader may resume its term after a restart.  It shows that by an AppendEntries.
Leads(a) ==
    /\ History[a].role = "Leader" /\ History[a].shown <= History[a].term
    /\ \A r \in Between("restarted", 0, a) :
          History[r].shown >= History[a].term => Between("entries", r, a) # {}

IsRefused(a) == \E r \in Lines({"refused"}) : History[r].id = History[a].id

\* A restart forgets the request.  Until the server leads again, the change may be from before the crash.
IsForgotten(a, c) == \E r \in Between("restarted", a, c) : Between("entries", r, c) # {}

\* With joint consensus, this is the entry that ends the joint phase.
Fits(a, c) ==
    LET old == History[c].old.voters
        member == History[a].member
    IN  /\ History[c].new.newVoters = {}
        /\ History[c].new.voters # old
        /\ History[c].new.voters = IF History[a].kind = "add" THEN old \cup {member} ELSE old \ {member}

MayExplain(a, c) ==
    a < c /\ Leads(a) /\ History[a].term = History[c].term /\ ~IsRefused(a) /\ ~IsForgotten(a, c) /\ Fits(a, c)

\* The pairs of a request and its change, up to line n.  A change uses the first request that is
\* left, also if a message carries that change.
Pairs ==
    LET upTo[n \in 0 .. Len(History)] ==
          IF n = 0 THEN {} ELSE
          LET before == upTo[n - 1]
              left == {a \in Lines({"add", "remove"}) :
                         History[n].kind = "change" /\ MayExplain(a, n) /\ \A p \in before : p[1] # a}
          IN  before \cup {<<a, n>> : a \in {a \in left : \A b \in left : a <= b}}
    IN  upTo[Len(History)]

\* Any other change needs a line that shows it, or the assumption.
Explained == {p[2] : p \in Pairs}
=============================================================================
