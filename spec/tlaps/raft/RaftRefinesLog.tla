--------------------------- MODULE RaftRefinesLog ---------------------------
(***************************************************************************)
(* Raft implements ReplicatedLog.  Each server has applied a prefix of the *)
(* chosen entries, and a step changes either those or one lastApplied.     *)
(***************************************************************************)
EXTENDS RaftAppliedFacts, RaftIsReplicatedLog

LEMMA InitIsAbstract == InitIsAbstractInit
<1> SUFFICES ASSUME Init PROVE BeginsAsReplicatedLog  BY DEF InitIsAbstractInit
<1>1. ChosenEntries = <<>>  BY DEF Init, ChosenEntries
<1>2. \A s \in Server : AppliedEntries(s) = <<>>  BY DEF Init, AppliedEntries, Min
<1> QED BY <1>1, <1>2 DEF BeginsAsReplicatedLog, Abstract!AbstractInit

\* All that the refinement needs of one state.
HasPrefixes ==
  /\ DOMAIN lastApplied = Server
  /\ ChosenEntries \in Seq(Entry) /\ Len(ChosenEntries) = Len(committed)
  /\ \A s \in Server : /\ lastApplied[s] \in 0 .. Len(ChosenEntries)
                       /\ AppliedEntries(s) = SubSeq(ChosenEntries, 1, lastApplied[s])

LEMMA InvGivesPrefixes == Inv => HasPrefixes
<1> HAVE Inv
<1>1. committed \in Seq([term : Nat, entry : Entry]) /\ DOMAIN lastApplied = Server  BY DEF Inv, Contents, Domains
<1>2. ChosenEntries \in Seq(Entry) /\ Len(ChosenEntries) = Len(committed)  BY <1>1 DEF ChosenEntries
<1>3. ASSUME NEW s \in Server
      PROVE  lastApplied[s] \in 0 .. Len(committed) /\ AppliedEntries(s) = SubSeq(ChosenEntries, 1, lastApplied[s])
  <2> DEFINE n == lastApplied[s]
  <2>1. n \in Nat /\ log[s] \in Seq(Entry)  BY DEF Inv, Typed, IsNat, Contents, Entries
  <2>2. \A i \in 1 .. n : i <= Len(committed) /\ i <= Len(log[s]) /\ log[s][i] = committed[i].entry
    BY InvGivesApplied DEF AppliesOnlyCommitted, HoldsCommitted
  <2>3. n <= Len(committed) /\ n <= Len(log[s])
    <3>1. n = 0 \/ n \in 1 .. n  BY <2>1
    <3> QED BY <3>1, <1>1, <2>1, <2>2
  <2>4. \A i \in 1 .. n : log[s][i] = ChosenEntries[i]  BY <1>1, <2>1, <2>2 DEF ChosenEntries
  <2> QED BY <1>2, <2>1, <2>3, <2>4 DEF AppliedEntries, Min
<1> QED BY <1>1, <1>2, <1>3 DEF HasPrefixes

Applies(s, n) == lastApplied' = [lastApplied EXCEPT ![s] = n] /\ UNCHANGED committed

LEMMA ThreeKinds ==
  ASSUME Inv, [Next]_vars
  PROVE  \/ UNCHANGED lastApplied
         \/ \E s \in Server : Applies(s, 0) \/ \E n \in Nat : n > lastApplied[s] /\ Applies(s, n)
<1> USE DEF vars, volatileVars, historyVars, AdoptTerm, Ignore
<1>1. \A s \in Server : Timeout(s) \/ BecomeLeader(s) \/ AppendNoOp(s) \/ SendSomeEntries(s) => UNCHANGED lastApplied
  BY DEF Timeout, BecomeLeader, Lead, AppendNoOp, AppendEntry, SendSomeEntries, SendAppendEntries
<1>2. \A s \in Server : \A m \in messages : Receive(s, m) => UNCHANGED lastApplied
  BY DEF Receive, HandleRequestVoteRequest, HandleRequestVoteResponse, HandleAppendEntriesRequest,
         HandleAppendEntriesResponse
<1>3. \A s \in Server : \A x : ClientRequest(s, x) \/ AdvanceCommitIndex(s, x) => UNCHANGED lastApplied
  BY DEF ClientRequest, AppendEntry, AdvanceCommitIndex, Commit
<1>4. \A s \in Server : \A n : Apply(s, n) => n \in Nat /\ n > lastApplied[s] /\ Applies(s, n)
  <2>1. \A s \in Server : IsNat(lastApplied[s]) /\ IsNat(Len(log[s]))  BY DEF Inv, Typed, HasTerms
  <2> QED BY <2>1 DEF Apply, Applies, IsNat, LastIndex
<1>5. \A s \in Server : Restart(s) => Applies(s, 0)  BY DEF Restart, Applies
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5 DEF Next, Receive

LEMMA StepIsAbstract == Inv /\ HasPrefixes /\ HasPrefixes' /\ [Next]_vars /\ CommittedStaysStep => ReplicatedLogStep
<1> HAVE Inv /\ HasPrefixes /\ HasPrefixes' /\ [Next]_vars /\ CommittedStaysStep
<1> DEFINE all == [s \in Server |-> AppliedEntries(s)]
<1>1. CASE UNCHANGED lastApplied
  <2>1. Len(ChosenEntries) <= Len(ChosenEntries')
    <3>1. Len(committed) = 0 \/ Len(committed) \in 1 .. Len(committed)  BY DEF HasPrefixes
    <3> QED BY <3>1 DEF HasPrefixes, CommittedStaysStep
  <2>2. \A i \in 1 .. Len(ChosenEntries) : ChosenEntries'[i] = ChosenEntries[i]
    <3>1. Len(ChosenEntries) = Len(committed) /\ Len(committed) \in Nat /\ Len(committed') \in Nat  BY DEF HasPrefixes
    <3> QED BY <3>1 DEF CommittedStaysStep, ChosenEntries
  <2>3. \A s \in Server : AppliedEntries(s)' = AppliedEntries(s)  BY <1>1, <2>1, <2>2 DEF HasPrefixes
  <2>4. all' = all  BY <2>3
  <2>5. CASE Len(ChosenEntries) = Len(ChosenEntries')
    <3>1. ChosenEntries' = ChosenEntries  BY <2>2, <2>5 DEF HasPrefixes
    <3> QED BY <3>1, <2>4 DEF ReplicatedLogStep, Abstract!abstractVars
  <2>6. CASE Len(ChosenEntries') > Len(ChosenEntries)
    <3>1. SubSeq(ChosenEntries', 1, Len(ChosenEntries)) = ChosenEntries  BY <2>1, <2>2 DEF HasPrefixes
    <3>2. Abstract!Choose  BY <3>1, <2>1, <2>4, <2>6 DEF Abstract!Choose, Abstract!IsPrefix
    <3> QED BY <3>2 DEF ReplicatedLogStep, Abstract!AbstractNext
  <2> QED BY <2>1, <2>5, <2>6 DEF HasPrefixes
<1>2. ASSUME NEW s \in Server, NEW n \in Nat, Applies(s, n), n = 0 \/ n > lastApplied[s] PROVE ReplicatedLogStep
  <2>1. ChosenEntries' = ChosenEntries  BY <1>2 DEF Applies, ChosenEntries
  <2>2. \A p \in Server : lastApplied'[p] = IF p = s THEN n ELSE lastApplied[p]  BY <1>2 DEF Applies, HasPrefixes
  <2>3. \A p \in Server : AppliedEntries(p)' = IF p = s THEN SubSeq(ChosenEntries, 1, n) ELSE AppliedEntries(p)
    BY <2>1, <2>2 DEF HasPrefixes
  <2>4. all' = [all EXCEPT ![s] = SubSeq(ChosenEntries, 1, n)]  BY <2>3
  <2>5. CASE n = 0
    <3>1. SubSeq(ChosenEntries, 1, n) = <<>>  BY <2>5 DEF HasPrefixes
    <3>2. Abstract!ForgetApplied(s)  BY <2>1, <2>4, <3>1 DEF Abstract!ForgetApplied
    <3> QED BY <3>2 DEF ReplicatedLogStep, Abstract!AbstractNext
  <2>6. CASE n > lastApplied[s]
    <3>1. n \in (Len(all[s]) + 1) .. Len(ChosenEntries)  BY <2>1, <2>2, <2>6 DEF HasPrefixes
    <3>2. Abstract!ApplyChosen(s)  BY <2>1, <2>4, <3>1 DEF Abstract!ApplyChosen
    <3> QED BY <3>2 DEF ReplicatedLogStep, Abstract!AbstractNext
  <2> QED BY <1>2, <2>5, <2>6
<1> QED BY <1>1, <1>2, ThreeKinds
=============================================================================
