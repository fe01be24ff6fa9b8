-------------------------- MODULE OtherWriteOrders ---------------------------
(***************************************************************************)
(* What a model puts in the place of a rule of RaftWrites.                 *)
(***************************************************************************)
EXTENDS RaftWrites

\* For any rule of the order.
AnyOrder(a, b) == FALSE

\* For StoreBeforeReply: the reply does not wait for one kind of write.
ReplyBefore(kind, a, b) == a.kind \notin {"reply", "cut", kind} /\ b.kind = "reply"

ReplyBeforeTerm(a, b)     == ReplyBefore("term", a, b)
ReplyBeforeVote(a, b)     == ReplyBefore("vote", a, b)
ReplyBeforeEntries(a, b)  == ReplyBefore("append", a, b)
ReplyBeforeSnapshot(a, b) == ReplyBefore("snapshot", a, b)

\* For RepairsLog.
NeverRepairs(s, plan, done) == FALSE

\* For KeptAtConflict: all entries after prevLogIndex are deleted, and appended again.
KeptUpToPrevious(s, m) == m.prevLogIndex

=============================================================================
