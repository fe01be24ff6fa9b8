------------------------------ MODULE RaftWrites ------------------------------
(***************************************************************************)
(* A crash between the writes of one step, as a module on top of           *)
(* RaftSnapshots.                                                          *)
(*                                                                         *)
(* A step of Raft.tla stores all that it changes, and sends its messages,  *)
(* at once.  A program needs several writes for that.  Here each such step *)
(* has a *plan*: what it stores and what it sends.  A plan is split into   *)
(* writes, and sending counts as one more write.  A server may crash when  *)
(* it has done some of them, and then restarts from what they have left.   *)
(* Without a crash no other server sees the order, so the step is the      *)
(* atomic one.                                                             *)
(*                                                                         *)
(* The section "The order" says which write must be durable before which.  *)
(* Every order that keeps these rules is allowed.  A model drops a rule by *)
(* overriding it in its .cfg.                                              *)
(*                                                                         *)
(* Left out: changes of members, a write that is torn, and a server that   *)
(* begins its next step while the writes of the last one are pending.      *)
(* AppendEntry stores one entry and sends nothing, and the other actions   *)
(* store nothing.                                                          *)
(***************************************************************************)
EXTENDS RaftSnapshots

-----------------------------------------------------------------------------
(***************************************************************************)
(* Plans                                                                   *)
(***************************************************************************)

\* The plan of a step of s that stores and sends nothing.
EmptyPlan(s) ==
  [term       |-> currentTerm[s],
   vote       |-> votedFor[s],
   log        |-> log[s],
   kept       |-> LastIndex(s),   \* the old entries after this index are deleted
   snapshot   |-> snapshotIndex[s],
   sent       |-> {},
   isElection |-> FALSE]

\* Timeout.
TimeoutPlan(s) ==
  [EmptyPlan(s) EXCEPT
     !.term = TermOfElection(s), !.vote = s, !.isElection = TRUE,
     !.sent = {[type |-> RequestVoteRequest, from |-> s, to |-> p, term |-> TermOfElection(s),
                lastLogIndex |-> LastIndex(s), lastLogTerm |-> LastTerm(s)] : p \in Peers(s)}]

\* AdoptTerm.  It is also what a rejected request stores.  A rejection carries only the
\* term, which a server may learn at any time, so the plan leaves it out.
TermPlan(s, m) == [EmptyPlan(s) EXCEPT !.term = TermAfter(s, m), !.vote = VoteAfter(s, m)]

\* HandleRequestVoteRequest.
VotePlan(s, m) ==
  IF ~TermIsStale(s, m) /\ VoteIsFree(s, m, VoteAfter(s, m)) /\ LogIsUpToDate(s, m)
  THEN [TermPlan(s, m) EXCEPT
          !.vote = m.from,
          !.sent = {[type |-> RequestVoteResponse, from |-> s, to |-> m.from,
                     term |-> m.term, voteGranted |-> TRUE]}]
  ELSE TermPlan(s, m)

Acknowledgement(s, m, index) ==
  [type |-> AppendEntriesResponse, from |-> s, to |-> m.from, term |-> m.term,
   success |-> TRUE, matchIndex |-> index]

\* At a conflict, a server deletes only from the first conflicting entry on.
KeptAtConflict(s, m) == Len(LogBeforeConflict(s, m))

\* HandleAppendEntriesRequest.
EntriesPlan(s, m) ==
  IF ~TermIsStale(s, m) /\ PreviousEntryExists(s, m) /\ PreviousTermMatches(s, m)
  THEN [TermPlan(s, m) EXCEPT
          !.log  = LogAfter(s, m),
          !.kept = IF EntriesAgree(s, m) THEN @ ELSE KeptAtConflict(s, m),
          !.sent = {Acknowledgement(s, m, AcknowledgedIndex(s, m))}]
  ELSE TermPlan(s, m)

\* CompactLog.
CompactionPlan(s, index) == [EmptyPlan(s) EXCEPT !.snapshot = index]

\* HandleInstallSnapshotRequest.  A log that lacks the snapshot's last entry is deleted whole.
SnapshotPlan(s, m) ==
  LET answered == [TermPlan(s, m) EXCEPT !.sent = {Acknowledgement(s, m, m.lastIncludedIndex)}]
  IN  IF TermIsStale(s, m) THEN EmptyPlan(s)
      ELSE IF ~SnapshotIsNews(s, m) \/ SnapshotMatchesLog(s, m) THEN answered
      ELSE [answered EXCEPT !.log = LogOfSnapshot(m), !.kept = snapshotIndex[s],
                            !.snapshot = m.lastIncludedIndex]

-----------------------------------------------------------------------------
(***************************************************************************)
(* Writes                                                                  *)
(***************************************************************************)

\* Only the kinds "delete" and "append" have an index.  "cut" removes the entries that a
\* server has compacted.
Write(kind, index) == [kind |-> kind, index |-> index]

WriteIf(condition, kind) == IF condition THEN {Write(kind, 0)} ELSE {}

WritesOf(s, plan) ==
  LET hasSnapshot == plan.snapshot # snapshotIndex[s]
      given       == IF hasSnapshot THEN Max(plan.kept, plan.snapshot) ELSE plan.kept
  IN  UNION
        {WriteIf(plan.term # currentTerm[s], "term"),
         WriteIf(plan.vote # votedFor[s], IF plan.isElection THEN "own vote" ELSE "vote"),
         {Write("delete", index) : index \in (plan.kept + 1) .. LastIndex(s)},
         {Write("append", index) : index \in (given + 1) .. Len(plan.log)},
         WriteIf(hasSnapshot, "snapshot"),
         WriteIf(hasSnapshot /\ plan.kept >= plan.snapshot, "cut"),
         WriteIf(plan.sent # {}, IF plan.isElection THEN "request" ELSE "reply")}

\* What a server reads at an index that has no entry, below one that has.
Gap == [term |-> 0, command |-> NoOp]

\* At a restart, a server deletes its log if that has another term at the snapshot's index.
RepairsLog(s, plan, done) ==
  /\ Write("snapshot", 0) \in done
  /\ plan.snapshot <= LastIndex(s) /\ Write("delete", plan.snapshot) \notin done
  /\ TermAt(log[s], plan.snapshot) # TermAt(plan.log, plan.snapshot)

\* What s has stored and sent when it has done these writes of the plan.  An appended entry
\* overwrites an old one at its index.
After(s, plan, done) ==
  LET Did(kind) == Write(kind, 0) \in done
      entryAt == [index \in 1 .. Max(LastIndex(s), Len(plan.log)) |->
        IF Write("append", index) \in done \/ (Did("snapshot") /\ index <= plan.snapshot)
        THEN plan.log[index]
        ELSE IF \/ index > LastIndex(s)
                \/ Write("delete", index) \in done
                \/ RepairsLog(s, plan, done)
                \/ Did("cut") /\ index \in (snapshotIndex[s] + 1) .. plan.snapshot
        THEN Gap
        ELSE log[s][index]]
      last == Cardinality({i \in DOMAIN entryAt : \E j \in DOMAIN entryAt : j >= i /\ entryAt[j] # Gap})
  IN  [term     |-> IF Did("term") THEN plan.term ELSE currentTerm[s],
       vote     |-> IF Did("vote") \/ Did("own vote") THEN plan.vote ELSE votedFor[s],
       log      |-> SubSeq(entryAt, 1, last),
       snapshot |-> IF Did("snapshot") THEN plan.snapshot ELSE snapshotIndex[s],
       sent     |-> IF Did("reply") \/ Did("request") THEN plan.sent ELSE {}]

-----------------------------------------------------------------------------
(***************************************************************************)
(* The order.  Each rule says that the write a is durable before the write *)
(* b begins.                                                               *)
(***************************************************************************)

\* The vote of the old term stays for as long as that term is the stored one.
TermBeforeVote(a, b) == a.kind = "term" /\ b.kind = "vote"

\* No stored entry is of a later term than the stored one.
TermBeforeEntries(a, b) == a.kind = "term" /\ b.kind \in {"delete", "append"}

\* An old leader must find no snapshot that conflicts with its log.
TermBeforeSnapshot(a, b) == a.kind = "term" /\ b.kind = "snapshot"

\* No old entry stays behind a new one.
DeleteBeforeAppend(a, b) == a.kind = "delete" /\ b.kind = "append"

\* A server never has less than it has acknowledged.  If the members change, the entries that
\* a snapshot replaces hold its configuration: see LostMembers in docs/book/writes.md.
SnapshotBeforeDelete(a, b) == a.kind = "snapshot" /\ b.kind = "delete"

\* The log never has a gap.
DeletesFromTheEnd(a, b) == a.kind = "delete" /\ b.kind = "delete" /\ a.index > b.index
AppendsInOrder(a, b)    == a.kind = "append" /\ b.kind = "append" /\ a.index < b.index

\* A server that compacts its log always has the entries, or their snapshot.
SnapshotBeforeCut(a, b) == a.kind = "snapshot" /\ b.kind = "cut"

\* A reply promises all that its step stores.  The cut may come later.
StoreBeforeReply(a, b) == a.kind \notin {"reply", "cut"} /\ b.kind = "reply"

\* A candidate stores its term, then its own vote, and then asks for votes.
TimeoutInOrder(a, b) == <<a.kind, b.kind>> \in {<<"term", "own vote">>, <<"term", "request">>,
                                               <<"own vote", "request">>}

Precedes(a, b) ==
  \/ TermBeforeVote(a, b) \/ TermBeforeEntries(a, b) \/ TermBeforeSnapshot(a, b)
  \/ DeleteBeforeAppend(a, b) \/ SnapshotBeforeDelete(a, b)
  \/ DeletesFromTheEnd(a, b) \/ AppendsInOrder(a, b)
  \/ SnapshotBeforeCut(a, b) \/ StoreBeforeReply(a, b) \/ TimeoutInOrder(a, b)

\* The sets of writes that can be done at a crash.  With none, the crash is a restart before
\* the step.  With all, it is one after the step.
PartsOf(writes) ==
  {done \in (SUBSET writes) \ {{}, writes} : \A b \in done, a \in writes \ done : ~Precedes(a, b)}

\* All that a crash between two writes of the plan can leave.  TLC evaluates a bound variable
\* once, and a parameter at each use.
Outcomes(s, plan) ==
  UNION {{After(s, each, done) : done \in PartsOf(WritesOf(s, each))} : each \in {plan}}

-----------------------------------------------------------------------------
(***************************************************************************)
(* The protocol                                                            *)
(***************************************************************************)

\* s crashes between two writes of the plan, and restarts as in RestartFromSnapshot.
CrashDuring(s, plan) ==
  \E found \in Outcomes(s, plan) :
    /\ currentTerm'   = [currentTerm EXCEPT ![s] = found.term]
    /\ votedFor'      = [votedFor EXCEPT ![s] = found.vote]
    /\ log'           = [log EXCEPT ![s] = found.log]
    /\ snapshotIndex' = [snapshotIndex EXCEPT ![s] = found.snapshot]
    /\ role'          = [role EXCEPT ![s] = Follower]
    /\ commitIndex'   = [commitIndex EXCEPT ![s] = found.snapshot]
    /\ lastApplied'   = [lastApplied EXCEPT ![s] = found.snapshot]
    /\ VolatileStateEndsWithRole(s)
    /\ Send(found.sent)
    /\ UNCHANGED historyVars

\* What s stores and sends when it receives m.
PlanFor(s, m) ==
  CASE m.type = RequestVoteRequest     -> VotePlan(s, m)
    [] m.type = AppendEntriesRequest   -> EntriesPlan(s, m)
    [] m.type = InstallSnapshotRequest -> SnapshotPlan(s, m)
    [] OTHER                           -> TermPlan(s, m)

CrashInTimeout(s) == role[s] # Leader /\ CrashDuring(s, TimeoutPlan(s))

CrashInReceive(s, m) == CanReceive(m) /\ m.to = s /\ CrashDuring(s, PlanFor(s, m))

CrashInCompaction(s, index) ==
  /\ index \in (snapshotIndex[s] + 1) .. LastIndex(s)
  /\ MayCompact(s, index)
  /\ CrashDuring(s, CompactionPlan(s, index))

WritesNext ==
  \/ SnapshotsNext
  \/ \E s \in Server :
       \/ CrashInTimeout(s)
       \/ \E m \in messages : CrashInReceive(s, m)
       \/ \E index \in 1 .. LastIndex(s) : CrashInCompaction(s, index)

WritesSpec == Init /\ SnapshotsInit /\ [][WritesNext]_<<vars, snapshotIndex>>

\* For a step of s in RaftSnapshots: all writes of the plan together store what it stores.
PlanIsComplete(s, plan) ==
  \E each \in {plan} : \E done \in {WritesOf(s, each)} : \E found \in {After(s, each, done)} :
    /\ found.term = currentTerm'[s] /\ found.vote = votedFor'[s]
    /\ found.log = log'[s] /\ found.snapshot = snapshotIndex'[s]

=============================================================================
