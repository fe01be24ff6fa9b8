---------------------------- MODULE RaftFullTypes ---------------------------
(***************************************************************************)
(* TypeInvariant is inductive, given the invariant.  That has the type of  *)
(* each value already.  What remains is that the variables are functions,  *)
(* and that a message has no other fields.                                 *)
(***************************************************************************)
EXTENDS RaftGhosts, RaftTyping

IsFunction(f) == f = [s \in Server |-> f[s]]
IsTable(f)    == IsFunction(f) /\ \A s \in Server : IsFunction(f[s])

Functions ==
  /\ IsFunction(currentTerm) /\ IsFunction(votedFor) /\ IsFunction(log) /\ IsFunction(role)
  /\ IsFunction(commitIndex) /\ IsFunction(lastApplied) /\ IsFunction(votesGranted)
  /\ IsTable(nextIndex) /\ IsTable(matchIndex)

Forms == Functions /\ messages \subseteq Message

LEMMA Updates ==
  /\ \A f, s, v : IsFunction(f) => IsFunction([f EXCEPT ![s] = v])
  /\ \A f, s, v : IsTable(f) /\ IsFunction(v) => IsTable([f EXCEPT ![s] = v])
<1>1. \A f, s, v : IsFunction(f) => IsFunction([f EXCEPT ![s] = v]) /\ DOMAIN f = Server  BY DEF IsFunction
<1> QED BY <1>1 DEF IsTable

LEMMA InitGivesForms == Init => Forms
  BY DEF Init, NetworkInit, Forms, Functions, IsTable, IsFunction

USE DEF vars, persistentVars, volatileVars, VolatileStateEndsWithRole, AdoptTerm, HearLeader, Ignore, Send,
        RequestVoteRequest, RequestVoteResponse, AppendEntriesRequest, AppendEntriesResponse

LEMMA KeepsFunctions == Functions /\ [Next]_vars => Functions'
<1> /\ IsFunction([p \in Server |-> 0]) /\ IsFunction([p \in Server |-> 1])
    /\ \A s : IsFunction([p \in Server |-> LastIndex(s) + 1])
  BY DEF IsFunction
<1> \A f, s : s \in Server /\ IsTable(f) => IsFunction(f[s])  BY DEF IsTable
<1> HAVE Functions /\ [Next]_vars
<1> USE Updates DEF Functions
<1>1. ASSUME NEW s \in Server, Timeout(s) PROVE Functions'
  BY <1>1 DEF Timeout
<1>2. ASSUME NEW s \in Server, BecomeLeader(s) PROVE Functions'
  BY <1>2 DEF BecomeLeader, Lead
<1>3. ASSUME NEW s \in Server, Restart(s) PROVE Functions'
  BY <1>3 DEF Restart
<1>4. ASSUME NEW s \in Server, NEW c, AppendEntry(s, c) PROVE Functions'
  BY <1>4 DEF AppendEntry
<1>5. ASSUME NEW s \in Server, NEW i, Commit(s, i) PROVE Functions'
  BY <1>5 DEF Commit
<1>6. ASSUME NEW s \in Server, NEW i, Apply(s, i) PROVE Functions'
  BY <1>6 DEF Apply
<1>7. ASSUME NEW s \in Server, NEW p, NEW i, NEW n, SendAppendEntries(s, p, i, n) PROVE Functions'
  BY <1>7 DEF SendAppendEntries
<1>8. ASSUME NEW s \in Server, NEW m, HandleRequestVoteRequest(s, m) PROVE Functions'
  BY <1>8 DEF HandleRequestVoteRequest
<1>9. ASSUME NEW s \in Server, NEW m, HandleRequestVoteResponse(s, m) PROVE Functions'
  BY <1>9 DEF HandleRequestVoteResponse
<1>10. ASSUME NEW s \in Server, NEW m, HandleAppendEntriesRequest(s, m) PROVE Functions'
  BY <1>10 DEF HandleAppendEntriesRequest
<1>11. ASSUME NEW s \in Server, NEW m, HandleAppendEntriesResponse(s, m) PROVE Functions'
  BY <1>11 DEF HandleAppendEntriesResponse
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8, <1>9, <1>10, <1>11
        DEF Next, SendSomeEntries, ClientRequest, AppendNoOp, AdvanceCommitIndex

LEMMA KeepsMessages ==
  ASSUME Next, NEW x \in messages', x \notin messages, IsMessage(x) PROVE x \in Message
<1> USE DEF IsMessage, Message, Entries
<1>1. ASSUME NEW s, Timeout(s) PROVE x \in VoteRequest
  BY <1>1 DEF Timeout, VoteRequest
<1>2. ASSUME NEW s, NEW m, HandleRequestVoteRequest(s, m) PROVE x \in VoteResponse
  BY <1>2 DEF HandleRequestVoteRequest, VoteResponse
<1>3. ASSUME NEW s, SendSomeEntries(s) PROVE x \in AppendRequest
  BY <1>3 DEF SendSomeEntries, SendAppendEntries, AppendRequest
<1>4. ASSUME NEW s, NEW m, HandleAppendEntriesRequest(s, m) PROVE x \in AppendSuccess \/ x \in AppendFailure
  BY <1>4 DEF HandleAppendEntriesRequest, AppendSuccess, AppendFailure
<1> QED BY <1>1, <1>2, <1>3, <1>4
        DEF Next, HandleRequestVoteResponse, HandleAppendEntriesResponse, BecomeLeader, Lead,
            ClientRequest, AppendNoOp, AppendEntry, AdvanceCommitIndex, Commit, Apply, Restart

THEOREM KeepsForms == Forms /\ [Next]_vars /\ Inv' => Forms'
  BY KeepsFunctions, KeepsMessages DEF Forms, Inv, MessageShapes

THEOREM FormsGiveTypes == Forms /\ Inv /\ StateProperties => TypeInvariant
<1> HAVE Forms /\ Inv /\ StateProperties
<1>1. \A f, S : IsFunction(f) /\ (\A s \in Server : f[s] \in S) => f \in [Server -> S]  BY DEF IsFunction
<1>2. \A s \in Server :
        /\ currentTerm[s] \in Nat /\ commitIndex[s] \in Nat /\ lastApplied[s] \in Nat
        /\ votesGranted[s] \in SUBSET Server
        /\ \A p \in Server : nextIndex[s][p] \in Nat /\ matchIndex[s][p] \in Nat
  BY DEF Inv, Typed, IsNat
<1>3. \A s \in Server : votedFor[s] \in Server \cup {Nil} /\ role[s] \in {Follower, Candidate, Leader}
  BY DEF StateProperties, TypeOK, ServerTypeOK, ServerTypeOKButEntries
<1>4. \A s \in Server : nextIndex[s] \in [Server -> Nat] /\ matchIndex[s] \in [Server -> Nat]
  BY <1>1, <1>2 DEF Forms, Functions, IsTable
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF Forms, Functions, IsTable, TypeInvariant, Inv, Contents, Entries
=============================================================================
