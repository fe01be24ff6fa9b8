-------------------------------- MODULE Wire --------------------------------
(***************************************************************************)
(* What the messages of a Raft must not show together.  Wire traces are    *)
(* checked against this module.  Its rules have the names of SafeRaft's.   *)
(*                                                                         *)
(* Threads may put any delay between a decision and its send, and between  *)
(* a receipt and its handler.  So two decisions are ordered only by their  *)
(* terms, or by the events of one server.  What no message shows is taken  *)
(* to be as the server needs it.                                           *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

(***************************************************************************)
(* Trace has servers, voters, votersChange, goesByApplied, commitQuorum    *)
(* (0 for a majority), startIndex and events.  An event has a server and a *)
(* kind:                                                                   *)
(*                                                                         *)
(*   "restarted"                                                           *)
(*   "applied"           index, command or NoCommand, digest or NoDigest   *)
(*   "sent", "received"  type, from, to, term, and a set of ids            *)
(*                                                                         *)
(*   type        has                                                       *)
(*   "Ask"       index, indexTerm: the candidate's last entry              *)
(*   "Entries"   index, indexTerm: the entry before; entries; commit       *)
(*   "Snapshot"  index, indexTerm: its last entry; no entries; commit;     *)
(*               voters, newVoters and middleSets, empty if not logged     *)
(*   "Vote"                                                                *)
(*   "Ack"       matchIndex, or -1                                         *)
(*   "Commit"    commit, indexTerm: any message may name a committed entry *)
(*   "Refusal"   of: "Vote" or "Ack"; logEnd: its sender's last index, or  *)
(*               -1 if it does not say that                                *)
(*   "PreVote"   logEnd; indexTerm: the term there, or 0                   *)
(*   "Other"     of: its unknown type; hasContent: it has more than that,  *)
(*               a term and its two ends                                   *)
(*                                                                         *)
(* An entry has term, command, form, voters, newVoters and middleSets.     *)
(* Only a configuration has any voters.  Indexes count from 1.             *)
(* The reply to a pre-vote is not an event.  Nor is a message to oneself,  *)
(* except a vote that is sent.                                             *)
(*                                                                         *)
(* The events begin with the cluster, and have no gap.  Where lines are    *)
(* missing, the checker drops each accusation that they could explain.     *)
(***************************************************************************)
CONSTANT Trace

E      == Trace.events
Events == 1 .. Len(E)
Never  == Len(E) + 1

NoCommand == ""
NoDigest  == ""
\* Stands for each command that does nothing, such as null.
NoOp      == "noop"

Max(S) == CHOOSE a \in S : \A b \in S : a >= b
Min(S) == CHOOSE a \in S : \A b \in S : a <= b

Logged(kind, types) == {n \in Events : E[n].kind = kind /\ E[n].type \in types}
Either(types)       == Logged("sent", types) \cup Logged("received", types)
Before(n, events)   == {k \in events : k < n /\ E[k].server = E[n].server}
By(s, events)       == {k \in events : E[k].server = s}
InTerm(t, events)   == {k \in events : E[k].term = t}

OfLeader  == {"Entries", "Snapshot"}
Requests  == Either({"Ask"} \cup OfLeader)
Terms     == 0 .. Max({0} \cup {E[n].term : n \in Either({"Ask", "Vote", "Ack", "Commit"} \cup OfLeader)})
FirstTerm == Min({Max(Terms) + 1} \cup {E[n].term : n \in Requests})
End(n)    == E[n].index + Len(E[n].entries)

-----------------------------------------------------------------------------
(* Replies *)

\* The requests that a reply may answer.  Its sender is held only to what all of them demand.
\* Its receiver may rely on any.
Answers == [n \in Either({"Vote", "Ack"}) |->
  {k \in Before(n, Either(IF E[n].type = "Vote" THEN {"Ask"} ELSE OfLeader)) :
     /\ E[k].from = E[n].to /\ E[k].to = E[n].from
     /\ IF E[n].ids = {} THEN E[k].term = E[n].term ELSE E[k].ids \cap E[n].ids # {}}]

\* A thread may read the term of a reply at any time.  So a reply counts in the term of its request.
TermsOf(n)     == IF E[n].ids = {} THEN {E[n].term} ELSE {E[k].term : k \in Answers[n]}
SurelyIn(t, S) == {n \in S : TermsOf(n) = {t}}

\* Some Rafts acknowledge a heartbeat without a look at their log.  So only entries are promised.
\* A snapshot has only committed entries, so a server may install it in any later term.
TakesEntries(n) == E[n].ids # {} /\ \A k \in Answers[n] : E[k].entries # <<>>
Promised(n)     == IF E[n].ids # {} /\ \E k \in Answers[n] : E[k].type = "Snapshot" THEN -1
                   ELSE IF E[n].matchIndex >= 0 THEN E[n].matchIndex
                   ELSE IF TakesEntries(n) THEN Min({End(k) : k \in Answers[n]}) ELSE -1

-----------------------------------------------------------------------------
(* The two ends of a message *)

\* The lines of each server may be cut at their end, also in a file that was merged from several.
\* So a send may be missing.
ShareFile(s, r) == (\E j \in By(s, Events), k \in By(r, Events) : j < k) /\ (\E j \in By(s, Events), k \in By(r, Events) : j > k)

\* Buffers and clocks may spoil the order between servers.  The first messages of a term show that.
IsInTimeOrder ==
  \A n \in Logged("received", {"Ask", "Vote", "Entries"}) :
    LET sends == {j \in By(E[n].from, InTerm(E[n].term, Logged("sent", {E[n].type}))) : E[j].to = E[n].to}
    IN  sends # {} => Min(sends) < n

\* The line before a received reply is its send.
FollowsItsSend(n) ==
  /\ n - 1 \in By(E[n].from, Logged("sent", {"Vote", "Ack", "Refusal"})) /\ E[n].type \in {"Vote", "Ack"}
  /\ E[n - 1].to = E[n].to /\ E[n - 1].term = E[n].term /\ E[n - 1].ids = E[n].ids
  /\ E[n].ids = {} => E[n - 1].type = E[n].type /\ E[n - 1].matchIndex = E[n].matchIndex

\* The lines of the sender reach up to the receipt n.
IsWholeAt(n) ==
  /\ ShareFile(E[n].from, E[n].to) /\ IsInTimeOrder
  /\ (\E j \in By(E[n].from, Events) : j > n) \/ FollowsItsSend(n)

\* The messages that the sender of n has sent to its receiver with the same term.
SentLike(n, types) == {j \in By(E[n].from, InTerm(E[n].term, Logged("sent", types))) : E[j].to = E[n].to}

\* The trace has the send of this reply.  A logger may leave out all replies that a server sends.
HasSend(n) ==
  /\ IsWholeAt(n)
  /\ \E j \in By(E[n].from, Logged("sent", {E[n].type, "Refusal"})) : E[j].type = "Refusal" => E[j].of = E[n].type

\* The two servers may use different ids for a request.  So replies are compared by what they acknowledge.
Ends(n)  == {End(k) : k \in Answers[n]}
Reach(n) == Max({E[n].matchIndex} \cup Ends(n))

\* One reply may also complete the requests below its own, if the leader has sent that by then.
SentUpTo(n) == Max({End(k) : k \in {j \in Before(n, InTerm(E[n].term, Logged("sent", OfLeader))) : E[j].to = E[n].from}})
MayBeSendOf(j, n) ==
  IF E[n].matchIndex >= 0 THEN E[n].matchIndex <= Reach(j)
  ELSE E[n].ids # {} /\ Cardinality(Ends(n)) = 1 =>
         IF E[j].ids = {} \/ E[j].matchIndex >= 0 THEN Reach(n) <= Reach(j)
         ELSE Ends(j) \cap (Reach(n) .. SentUpTo(n)) # {}

WasSent ==
  /\ \A n \in Logged("received", {"Vote", "Ack"}) :
       HasSend(n) /\ TermsOf(n) = {E[n].term} => \E j \in SentLike(n, {E[n].type}) : E[n].type = "Ack" => MayBeSendOf(j, n)
  /\ \A n \in Logged("received", {"Ask"}) :
       IsWholeAt(n) /\ SentLike(n, {"Ask"}) # {} =>
         \E j \in SentLike(n, {"Ask"}) :
           E[j].indexTerm > E[n].indexTerm \/ (E[j].indexTerm = E[n].indexTerm /\ E[j].index >= E[n].index)
  /\ \A n \in Logged("received", {"Entries"}) :
       IsWholeAt(n) /\ SentLike(n, OfLeader) # {} =>
         /\ \E j \in SentLike(n, OfLeader) : End(j) >= End(n)
         /\ \E j \in By(E[n].from, InTerm(E[n].term, Logged("sent", OfLeader))) : E[j].commit >= E[n].commit

-----------------------------------------------------------------------------
(* Logs.  A point names an entry by its index and its term. *)

Point(i, t) == [index |-> i, term |-> t]
TermIn(n, i) == IF i = E[n].index THEN E[n].indexTerm ELSE E[n].entries[i - E[n].index].term
PointsIn(n)  == {p \in {Point(i, TermIn(n, i)) : i \in E[n].index .. End(n)} : p.term > 0}
Seen         == UNION {PointsIn(n) : n \in Either(OfLeader)}

\* Each entry that a message carries, with the term of the entry before it.
Carried == UNION {{[point |-> Point(i, TermIn(n, i)), before |-> TermIn(n, i - 1), entry |-> E[n].entries[i - E[n].index]] :
                     i \in (E[n].index + 1) .. End(n)} : n \in Either({"Entries"})}
EntriesAt(p) == {c.entry : c \in {d \in Carried : d.point = p}}

\* One leader writes all entries of a term, in one stretch, behind one base.
IndexesOf(t) == {p.index : p \in {q \in Seen : q.term = t}}
Stretch(t)   == IF IndexesOf(t) = {} THEN {} ELSE {Point(i, t) : i \in Min(IndexesOf(t)) .. Max(IndexesOf(t))}
Bases(t)     == {Point(c.point.index - 1, c.before) : c \in {d \in Carried : d.point.term = t /\ d.before \in 1 .. t - 1}}

RECURSIVE LogUpTo(_)
LogUpTo(p) == {q \in Stretch(p.term) : q.index <= p.index} \cup UNION {LogUpTo(b) : b \in Bases(p.term)}

\* What is known of the log that ends with a point, and of the log of a term's leader.
Below == [p \in UNION {Stretch(t) : t \in {q.term : q \in Seen}} |-> LogUpTo(p)]
Log   == [t \in Terms |-> UNION {Below[p] : p \in UNION {PointsIn(n) : n \in InTerm(t, Either(OfLeader))}}]

At(log, i)     == {p \in log : p.index = i}
IsLater(p, q)  == p.term > q.term \/ (p.term = q.term /\ p.index > q.index)
Last(log)      == {p \in log : \A q \in log : ~IsLater(q, p)}
Whole(points)  == UNION {Below[p] : p \in points}
LastIndex(log) == Max({0} \cup {p.index : p \in log})

\* The servers began with the entries of terms before the first request, such as a first configuration.
\* A single voter may have led such terms, so its entries are checked like others.
FirstCandidates == {n \in InTerm(FirstTerm, Either({"Ask"})) : E[n].indexTerm < FirstTerm}
Start ==
  IF Cardinality(Trace.voters) = 1 THEN Trace.startIndex
  ELSE Max({Trace.startIndex} \cup {p.index : p \in {q \in Seen : q.term < FirstTerm}}
           \cup {Min({E[n].index} \cup {p.index - 1 : p \in {q \in Seen : q.term >= FirstTerm}}) : n \in FirstCandidates})

Leaders(t) == {E[n].from : n \in InTerm(t, Either({"Entries"}))}
Led        == {t \in Terms : Leaders(t) # {}}
Leader(t)  == CHOOSE s \in Leaders(t) : TRUE

OneLeaderPerTerm == \A t \in Led : Cardinality(Leaders(t)) = 1
IsLeader         == \A n \in Either(OfLeader) : \A p \in PointsIn(n) : p.term <= E[n].term
LeaderAppendOnly == \A t \in Terms : \A p, q \in Log[t] : p.index <= q.index => p.term <= q.term
LogMatching      == \A p \in Seen : /\ Cardinality(EntriesAt(p)) <= 1 /\ Cardinality(Bases(p.term)) <= 1
                                    /\ \A b \in Bases(p.term) : b.index < p.index

-----------------------------------------------------------------------------
(* Voters *)

First   == [voters |-> Trace.voters, newVoters |-> {}, middleSets |-> {}]
Unknown == [voters |-> {}, newVoters |-> {}, middleSets |-> {}]
VotersIn(entry) == [voters |-> entry.voters, newVoters |-> entry.newVoters, middleSets |-> entry.middleSets]
IsJoint(c)      == c.newVoters # {}
SetsOf(c)       == IF IsJoint(c) THEN {c.voters, c.newVoters} \cup c.middleSets ELSE {c.voters}

Configurations == {VotersIn(c.entry) : c \in {d \in Carried : d.point.index > Start /\ d.entry.voters # {}}}

\* A leader may remove one of an even number of voters, and commit before it sends that change.
\* Its messages then equal those of a leader that commits without a majority.  Only the header can
\* tell the two apart.
LOCAL ShowsChange == Trace.votersChange \/ Configurations # {}

\* Without that, a leader may only have added a server of the header.  A spare name, which no
\* message has, excuses nothing.
LOCAL Participants ==
  UNION {{E[n].from, E[n].to} : n \in Either({"Ask", "Vote", "Entries", "Snapshot", "Ack", "Refusal"})}
LOCAL Joiners == (Trace.servers \ Trace.voters) \cap Participants
MayChange     == ShowsChange \/ Joiners # {}

\* An entry that no message carries may have changed the voters.
RECURSIVE VotersAt(_, _)
VotersAt(log, i) ==
  IF i <= Start \/ ~MayChange THEN First
  ELSE LET entries == UNION {EntriesAt(p) : p \in At(log, i)}
       IN  IF entries = {} THEN Unknown
           ELSE LET entry == CHOOSE e \in entries : TRUE
                IN  IF entry.voters # {} THEN VotersIn(entry) ELSE VotersAt(log, i - 1)

ChangesUpTo(log, i) == {j \in (Start + 1) .. i : VotersAt(log, j) # VotersAt(log, j - 1)}
LatestChange(log, i) == Max({Start} \cup ChangesUpTo(log, i))
OwnChanges(t) == {p \in Stretch(t) : p.index \in ChangesUpTo(Below[p], p.index)}

\* If a change counts only when it is applied, the voters before it may still decide.
Counting(log, i) ==
  {VotersAt(log, i)} \cup (IF Trace.goesByApplied THEN {VotersAt(log, LatestChange(log, i) - 1)} ELSE {})

Count(servers, voters)      == Cardinality(servers \cap voters)
HasMajority(servers, voters) == 2 * Count(servers, voters) > Cardinality(voters)
IsQuorum(servers, c) == c = Unknown \/ \A voters \in SetsOf(c) : HasMajority(servers, voters)

\* A leader that shows no entry of its term was elected with the log that it sends, if it has claimed just that log.
ElectedWith(t) ==
  LET asks == By(Leader(t), InTerm(t, Logged("sent", {"Ask"})))
  IN  {p \in Last(Log[t]) : {Point(E[n].index, E[n].indexTerm) : n \in asks} = {p}}

Elect(servers, t) ==
  IF Trace.commitQuorum > 0
  THEN HasMajority(servers, Trace.voters) /\ Count(servers, Trace.voters) + Trace.commitQuorum > Cardinality(Trace.voters)
  ELSE IF Stretch(t) = {} THEN /\ IsQuorum(servers, IF MayChange THEN Unknown ELSE First)
                               /\ \A p \in ElectedWith(t) : \E c \in Counting(Below[p], p.index) : IsQuorum(servers, c)
  ELSE LET i == Min(IndexesOf(t)) IN \E c \in Counting(Below[Point(i, t)], i - 1) : IsQuorum(servers, c)

\* When a leader commits i, it may have appended one more change, which counts at once.
\* It need not have sent that change.  Then any servers may be a quorum that meet each present one.
NextIsQuorum(servers, t, i, now) ==
  LET later == {p \in OwnChanges(t) : p.index >= i}
      next  == {VotersAt(Below[p], p.index) : p \in {q \in later : \A r \in later : q.index <= r.index}} \ {Unknown}
  IN  IF next # {} THEN \E c \in next : IsQuorum(servers, c)
      ELSE \E voters \in SetsOf(now) : 2 * Count(servers, voters) >= Cardinality(voters)

Commit(servers, t, i) ==
  IF Trace.commitQuorum > 0 THEN Count(servers, Trace.voters) >= Trace.commitQuorum
  ELSE LET log == Whole(At(Log[t], i - 1))
       IN  \/ \E c \in Counting(log, i - 1) : IsQuorum(servers, c)
           \/ /\ ShowsChange \/ servers \cap Joiners # {}
              /\ ~Trace.goesByApplied /\ NextIsQuorum(servers, t, i, VotersAt(log, i - 1))

\* A single voter leads and commits without a message.  One of two can make itself the single one.
Loners ==
  UNION {voters \in UNION {SetsOf(c) : c \in Configurations \cup {First}} :
           Trace.commitQuorum = 1 \/ Cardinality(voters) <= (IF ShowsChange THEN 2 ELSE 1)}
MayHaveWritten(s, t) == s \in Loners /\ (t \in Led => Leader(t) = s)
MayBeAlone(log, i) == \E c \in Counting(log, i) : c = Unknown \/ (Cardinality(c.voters) = 1 /\ ~IsJoint(c))
AloneUpTo(p) ==
  IF MayBeAlone(Below[p], p.index) THEN p.index
  ELSE Max({Start} \cup {j \in ChangesUpTo(Below[p], p.index) : MayBeAlone(Below[p], j - 1)})

-----------------------------------------------------------------------------
(* Terms and elections (sections 5.1 and 5.2 of the paper) *)

SentYes == {n \in Logged("sent", {"Vote", "Ack"}) :
              Cardinality(TermsOf(n)) = 1 /\ (E[n].type = "Ack" => Promised(n) > 0)}
ShownBefore(n) == Max({0} \cup {E[k].term : k \in Before(n, Logged("sent", {"Ask", "Entries"}))}
                          \cup UNION {TermsOf(k) : k \in Before(n, SentYes)})

\* A thread may send an old request late.  But no thread survives a restart.
KeepsShownTerm ==
  /\ \A n \in SentYes : Answers[n] # {} => \E k \in Answers[n] : ShownBefore(k) <= E[k].term
  /\ \A n \in SentYes : \A k \in Answers[n] :
       \A r \in Before(k, Events) : E[r].kind = "restarted" => ShownBefore(r) <= E[k].term
  /\ \A n \in Logged("sent", {"Ask", "Entries"}) :
       \A k \in Before(n, Events) : E[k].kind = "restarted" => ShownBefore(k) <= E[n].term

VotedFor(s, t) == {E[n].to : n \in {k \in SurelyIn(t, Either({"Vote"})) : E[k].from = s}}
VoteIsFree     == \A s \in Trace.servers, t \in Terms : Cardinality(VotedFor(s, t)) <= 1

IsMajority ==
  \A n \in Logged("sent", {"Entries"}) :
    LET t     == E[n].term
        votes == {E[k].from : k \in {j \in Before(n, Logged("received", {"Vote"})) : t \in TermsOf(j)}}
    IN  Elect(votes \cup (IF VotedFor(E[n].server, t) \subseteq {E[n].server} THEN {E[n].server} ELSE {}), t)

-----------------------------------------------------------------------------
(* What a server may have (section 5.3) *)

SentAcks     == Logged("sent", {"Ack"})
Snapshots(n) == Before(n, Logged("received", {"Snapshot"}))
Carries(k, p) == p \in PointsIn(k) /\ p.index > E[k].index

\* It has received a vote, and no message shows that it has lost the election.
MayHaveLed(n) ==
  LET votes == Before(n, Logged("received", {"Vote"}))
  IN  {t \in UNION {TermsOf(k) : k \in votes} :
         IF t \in Led THEN Leader(t) = E[n].server
         ELSE MayChange \/ Elect({E[n].server} \cup {E[k].from : k \in {j \in votes : t \in TermsOf(j)}}, t)}

\* The server of n may have had an entry: from its own term, from a snapshot, or from a request that it
\* could accept.  Threads may handle the received requests in any order.
RECURSIVE MayHaveHad(_, _), MayHaveAccepted(_, _)
MayHaveHad(n, p) ==
  \/ p.term = 0 \/ p.term \in MayHaveLed(n)
  \/ \E k \in Snapshots(n) : E[k].index >= p.index
  \/ \E k \in Before(n, Logged("received", {"Entries"})) : Carries(k, p) /\ MayHaveAccepted(n, k)
MayHaveAccepted(n, k) ==
  /\ ShownBefore(k) <= E[k].term
  /\ \/ E[k].index <= Start \/ MayHaveWritten(E[n].server, E[k].indexTerm)
     \/ MayHaveHad(n, Point(E[k].index, E[k].indexTerm))

\* The last entry that s has acknowledged in a term, and the last term before t that has such an entry.
Acknowledged(s, t)    == At(Log[t], Max({-1} \cup {Promised(n) : n \in SurelyIn(t, By(s, SentAcks))}))
LastAcknowledged(s, t) == Max({0} \cup {u \in Terms : u < t /\ Acknowledged(s, u) # {}})

\* The terms that the log up to p is known to have at an index.
TermsBelow(p, i) == IF \E j \in IndexesOf(p.term) : j <= i THEN {p.term} ELSE {q.term : q \in At(LogUpTo(p), i)}

\* Before term t the server has acknowledged a log that contradicts p, and nothing has brought p back.
IsReplaced(n, t, p) ==
  LET u == LastAcknowledged(E[n].server, t)
  IN  /\ p.term < u
      /\ \E q \in Acknowledged(E[n].server, u) :
           LET i == Min({p.index, q.index}) IN i > Start /\ \E a \in TermsBelow(p, i), b \in TermsBelow(q, i) : a # b
      /\ \A k \in Snapshots(n) : E[k].index < p.index
      /\ \A k \in Before(n, Logged("received", {"Entries"})) : E[k].term > u => ~Carries(k, p)

Named(k)     == Point(E[k].index, E[k].indexTerm)
IsFounded(n) == \E k \in Answers[n] : E[k].type = "Snapshot" \/ MayHaveHad(n, Named(k))

\* Without an id, only its matchIndex says what a reply accepts.  The first wrong one of a term counts.
AcksBefore(n) == Before(n, SurelyIn(E[n].term, SentAcks))
Unheld(n) ==
  IF E[n].ids # {} \/ E[n].matchIndex <= Start \/ \E k \in AcksBefore(n) : Promised(k) >= E[n].matchIndex THEN {}
  ELSE {p \in At(Log[E[n].term], E[n].matchIndex) : ~MayHaveHad(n, p) /\ ~MayHaveWritten(E[n].server, p.term)}
AcknowledgesUnheld(n) == Unheld(n) # {} /\ \A k \in AcksBefore(n) : Unheld(k) = {}
WasOffered(n) == \E p \in Unheld(n), k \in Before(n, Logged("received", {"Entries"})) : Carries(k, p)

PreviousTermMatches ==
  \A n \in SentAcks :
    /\ ~(AcknowledgesUnheld(n) /\ WasOffered(n))
    /\ (/\ TakesEntries(n) /\ Cardinality(TermsOf(n)) = 1
        /\ \A k \in Answers[n] : E[k].index \in (Start + 1) .. Promised(n))
       => \E k \in Answers[n] : \/ MayHaveHad(n, Named(k)) /\ ~IsReplaced(n, E[k].term, Named(k))
                                \/ MayHaveWritten(E[n].server, E[k].indexTerm)

\* If a first candidate claims more than the servers began with, lastLogIndex may be a length.
Excess   == IF \E n \in FirstCandidates : E[n].index > Start THEN 1 ELSE 0
Claim(n) == Point(E[n].index - Excess, E[n].indexTerm)

\* It may also be 0 for an empty log, and else the next index.  That is ruled out if a claim is the entry
\* that the candidate or a voter has just acknowledged, or the entry that the winner writes behind.
IsExact(n, k) == Named(k) \in Acknowledged(E[n].server, E[k].term - 1)
ClaimsAreExact ==
  \/ \E n \in Logged("sent", {"Ask"}) :
       \/ E[n].term > 0 /\ IsExact(n, n)
       \/ E[n].server \in Leaders(E[n].term) /\ Named(n) \in Bases(E[n].term)
  \/ \E n \in SentYes : E[n].type = "Vote" /\ Answers[n] # {} /\ \E k \in Answers[n] :
       E[k].term > 0 /\ IsExact(n, k) /\ \A j \in Answers[n] : ~IsLater(Named(j), Named(k))

\* The entries that a request for votes may mean.
Meant(n) ==
  {Named(n)} \cup (IF Excess = 1 \/ (E[n].index - 1 > Start /\ ~ClaimsAreExact) THEN {Point(E[n].index - 1, E[n].indexTerm)} ELSE {})

\* The log of the server of n may have been at least as up to date as one that ends with p.
MayHaveReached(n, p) ==
  \/ \E t \in MayHaveLed(n) : t >= p.term
  \/ \E k \in Snapshots(n) : ~IsLater(p, Named(k))
  \/ \E k \in Before(n, Logged("received", {"Entries"})) :
       E[k].entries # <<>> /\ ~IsLater(p, Point(End(k), TermIn(k, End(k)))) /\ MayHaveAccepted(n, k)

\* It claims an entry that it has replaced by earlier ones.
ClaimsReplaced(n, p) ==
  LET u == LastAcknowledged(E[n].server, E[n].term)
  IN  /\ IsReplaced(n, E[n].term, p) /\ ~MayHaveReached(n, Point(0, u))
      /\ \A q \in Acknowledged(E[n].server, u) : q.term < E[n].indexTerm

\* It wins, and writes its own entries behind less than it has claimed.  A crash may shorten
\* a log, so a later claim replaces an earlier one.
LeadsWithLess(n, p) ==
  /\ \A k \in By(E[n].server, InTerm(E[n].term, Logged("sent", {"Ask"}))) : k > n => Named(k) = Named(n)
  /\ E[n].server \in Leaders(E[n].term) /\ E[n].indexTerm \in 1 .. E[n].term - 1
  /\ \/ \E i \in IndexesOf(E[n].term) : i <= p.index
     \/ \E b \in Bases(E[n].term) : b.term < E[n].indexTerm

ClaimsOwnLog ==
  \A n \in Logged("sent", {"Ask"}) :
    \/ E[n].server \in Loners \/ Claim(n).index <= Trace.startIndex \/ E[n].indexTerm < FirstTerm
    \/ \E p \in Meant(n) : MayHaveReached(n, p) /\ ~ClaimsReplaced(n, p) /\ ~LeadsWithLess(n, p)

-----------------------------------------------------------------------------
(* Commits (sections 5.3 and 5.4.2) *)

\* An acknowledgement of a heartbeat does not count if its sender cannot have had the entry.
IsVoid(n, k) ==
  /\ E[n].ids # {} /\ E[k].type = "Entries" /\ E[k].entries = <<>> /\ E[k].index > Start
  /\ ~MayHaveWritten(E[n].from, E[k].indexTerm)
  /\ LET sends == {j \in By(E[n].from, SentAcks) :
                     E[j].to = E[n].to /\ E[j].ids = E[n].ids /\ E[j].matchIndex < 0 /\ ~TakesEntries(j)}
     IN  sends # {} /\ \A j \in sends : ~IsFounded(j)

\* A positive reply without an id counts only for a request that its sender had received.
Credit == [n \in Logged("received", {"Ack"}), t \in Terms |->
  IF t \notin TermsOf(n) THEN -1
  ELSE IF E[n].matchIndex >= 0 THEN E[n].matchIndex
  ELSE IF E[n].ids = {} /\ HasSend(n) THEN Min({Reach(n), Max({-1} \cup {Reach(j) : j \in SentLike(n, {"Ack"})})})
  ELSE Max({-1} \cup {End(k) : k \in {j \in InTerm(t, Answers[n]) : ~IsVoid(n, j)}})]

\* Who has acknowledged i to the leader of t, before its event n.
Followers(t, n, i) == {E[k].from : k \in {j \in By(Leader(t), Logged("received", {"Ack"})) : j < n /\ Credit[j, t] >= i}}
Holders(t, n, i)   == Followers(t, n, i) \cup {Leader(t)}
HasQuorum(t, n, i) == Commit(Holders(t, n, i), t, i)

OldEnd(t)     == Last({p \in Log[t] : p.term < t})
LastOld(t)    == Max({Start, LastIndex(OldEnd(t))})
OwnFrom(t, i) == Max({i, LastOld(t) + 1})

Claimed(t) == Max({-1} \cup {E[n].commit : n \in {k \in InTerm(t, Either(OfLeader)) : E[k].from = Leader(t)}})
Reached(t) == {i \in 1 .. Max({0} \cup {Credit[n, t] : n \in By(Leader(t), Logged("received", {"Ack"}))}) :
                 /\ i <= LastIndex(Log[t])
                 /\ (i > LastOld(t) /\ HasQuorum(t, Never, i)) \/ Holders(t, Never, i) = Trace.servers}
Alone(t)   == {AloneUpTo(p) : p \in OldEnd(t)}

\* No lines can justify these commits, and none need to: a snapshot of a single voter, a snapshot whose
\* sending is not logged, and an entry that another message names.
IsUnlogged(n) == \A k \in By(E[n].from, InTerm(E[n].term, Logged("sent", OfLeader))) : E[k].commit < E[n].commit
Unchecked(t)  == {E[n].commit : n \in {k \in InTerm(t, Either({"Snapshot"})) : E[k].from \in Loners \/ IsUnlogged(k)}
                                      \cup {k \in Logged("received", {"Commit"}) : E[k].indexTerm = t}}

\* How much may be committed when a term ends.  A leader's own claim is checked below.
CommittedIn    == [t \in Led |-> Max({Claimed(t)} \cup Reached(t) \cup Alone(t))]
CommittedBy(t) == Max({Start} \cup {CommittedIn[u] : u \in {v \in Led : v <= t}} \cup UNION {Unchecked(u) : u \in 0 .. t})
Inherited(t)   == Max({CommittedBy(t - 1)} \cup Alone(t))

Knows(t, n, i) == i <= Inherited(t) \/ HasQuorum(t, n, OwnFrom(t, i)) \/ Holders(t, n, i) = Trace.servers

\* The events in which a leader calls more committed than before.
Claims(t) == LET own == By(Leader(t), InTerm(t, Logged("sent", OfLeader)))
             IN  {n \in own : \A k \in Before(n, own) : E[k].commit < E[n].commit}
CountsOld(t, n) == E[n].commit <= LastOld(t) /\ HasQuorum(t, n, E[n].commit)

EntryIsOfThisTerm == \A t \in Led : \A n \in Claims(t) : CountsOld(t, n) => Knows(t, n, E[n].commit)

\* Any server may send a snapshot.
IsCommitted ==
  /\ \A t \in Led : \A n \in Claims(t) : CountsOld(t, n) \/ Knows(t, n, E[n].commit)
  /\ \A n \in Logged("sent", {"Snapshot"}) : E[n].commit <= CommittedBy(E[n].term)

\* A follower may answer with its commit index.  This term must not count: the answer commits in it.
WasCompared ==
  \A t \in Terms : \A n \in SurelyIn(t, SentAcks) :
    \/ Promised(n) <= CommittedBy(t - 1) \/ E[n].server \in Loners
    \/ \E k \in InTerm(t, Before(n, Logged("received", OfLeader))) : Promised(n) <= End(k)
    \/ \E k \in Before(n, Logged("received", {"Commit"})) : Promised(n) <= E[k].commit

AcknowledgedIndex == WasCompared /\ \A n \in SentAcks : AcknowledgesUnheld(n) => WasOffered(n)

-----------------------------------------------------------------------------
(* Changes of the voters (section 6, and chapter 4 of Ongaro's dissertation with its correction of 2015) *)

\* Each change between known voters, with the event in which its leader first sends it.
Sends(p) == {n \in InTerm(p.term, Logged("sent", {"Entries"})) : p \in PointsIn(n) /\ p.index > E[n].index}
Changes ==
  {c \in {[term |-> p.term, index |-> p.index, event |-> Min(Sends(p)), since |-> LatestChange(Below[p], p.index - 1),
           now |-> VotersAt(Below[p], p.index - 1), next |-> VotersAt(Below[p], p.index)] :
            p \in {q \in UNION {OwnChanges(t) : t \in Led} : Sends(q) # {}}} :
     c.now # Unknown /\ c.next # Unknown}

LatestChangeIsCommitted == \A c \in Changes : Knows(c.term, c.event, c.since)

\* Every old quorum has a server in common with every new one.  Reports name this rule by the kind of the change.
QuorumsMeet(c)   == \A q \in SUBSET UNION SetsOf(c.now) : IsQuorum(q, c.now) => ~IsQuorum((UNION SetsOf(c.next)) \ q, c.next)
SingleChanges    == {c \in Changes : ~IsJoint(c.now) /\ ~IsJoint(c.next)}
IsOneVoterApart  == \A c \in SingleChanges : QuorumsMeet(c)
BeginsJointPhase == \A c \in Changes : ~IsJoint(c.now) /\ IsJoint(c.next) => QuorumsMeet(c)
EndsJointPhase   == \A c \in Changes : IsJoint(c.now) => QuorumsMeet(c)

OwnTermIsCommitted ==
  \A c \in Changes :
    \/ SetsOf(c.now) \cap SetsOf(c.next) # {} \/ (Cardinality(c.now.voters) = 1 /\ ~IsJoint(c.now))
    \/ Trace.goesByApplied \/ Min(IndexesOf(c.term)) <= Start
    \/ /\ c.index # LastOld(c.term) + 1 /\ HasQuorum(c.term, c.event, LastOld(c.term) + 1)
       \* Before the first change of the term, only the old voters can have committed that entry.
       /\ c.since <= LastOld(c.term) => IsQuorum(Holders(c.term, c.event, LastOld(c.term) + 1), c.now)

-----------------------------------------------------------------------------
(* How a server knows that it may apply an entry *)

Applied  == {n \in Events : E[n].kind = "applied"}
Commands == {n \in Applied : E[n].command # NoCommand}

\* What a server could know once, it can know again after a restart.
FirstApplied == {n \in Applied : \A k \in Before(n, Applied) : E[k].index # E[n].index \/ E[k].command # E[n].command}

\* The terms in which the server of n has led before n.
LedBefore(n) == {E[k].term : k \in Before(n, Logged("sent", {"Entries"}))}
Covers(k, i) == IF E[k].matchIndex >= 0 THEN E[k].matchIndex >= i ELSE \E j \in Answers[k] : End(j) >= i

\* A message of an unknown type may carry a commit in any form, but only one that its sender may know.
Opaque(kind) == {n \in Logged(kind, {"Other"}) : E[n].hasContent}
MayKnow(n, i) ==
  \/ E[n].server \in Loners \/ Before(n, Opaque("received")) # {}
  \/ \E k \in Before(n, Logged("received", OfLeader \cup {"Commit"})) : E[k].commit >= i
  \/ \E k \in Before(n, Logged("received", {"Ack"})) : Covers(k, i)

\* Nothing pairs such a receipt with one send.  So any send of its type counts, and none may be missing.
MayTell(k, i) ==
  LET alike(kind) == {j \in Opaque(kind) : E[j].from = E[k].from /\ E[j].of = E[k].of}
  IN  \/ alike("sent") = {} \/ \E j \in By(E[k].server, alike("received")) : ~IsWholeAt(j)
      \/ \E j \in alike("sent") : MayKnow(j, i)

\* A server learns of a commit from a message that reports it, or from an "Ack" in a term that it does not lead.
IsTold(n, i) ==
  \/ \E k \in Before(n, Logged("received", OfLeader \cup {"Commit"})) : E[k].commit >= i
  \/ \E k \in Before(n, Opaque("received")) : MayTell(k, i)
  \/ \E k \in Before(n, Logged("received", {"Ack"})) :
       \E t \in TermsOf(k) \ LedBefore(k) :
         IF E[k].matchIndex >= 0 THEN E[k].matchIndex >= i ELSE \E j \in InTerm(t, Answers[k]) : End(j) >= i

\* Or it has counted the acknowledgements itself, in its last term as a leader or before.
HasCounted(n, i) ==
  /\ \E k \in Before(n, Logged("received", {"Ack"})) : Covers(k, i)
  /\ LedBefore(n) # {} /\ Knows(Max(LedBefore(n)), n, i)

\* The events in which the leader of t applies an entry by its own count.
LOCAL Counted(t) ==
  {n \in By(Leader(t), FirstApplied) :
     Leader(t) \notin Loners /\ ~IsTold(n, E[n].index) /\ HasCounted(n, E[n].index) /\ Max(LedBefore(n)) = t}

-----------------------------------------------------------------------------
(* Promises (sections 5.3 and 5.4.1) *)

\* A leader shows a commit in a request, or by applying the entry.
LOCAL ShownCommits(t) == Claims(t) \cup Counted(t)
LOCAL CommitIn(n)     == IF E[n].kind = "applied" THEN E[n].index ELSE E[n].commit

\* A leader that has counted itself must keep the entry, as a follower must.
CountsItself(t, n) ==
  LET i == CommitIn(n)
  IN  i > Inherited(t) /\ Knows(t, n, i) /\ ~Commit(Followers(t, n, OwnFrom(t, i)), t, OwnFrom(t, i))

Promise(s, t) ==
  Max({-1} \cup {Promised(n) : n \in SurelyIn(t, By(s, Logged("sent", {"Ack"})))}
           \cup (IF s \in Leaders(t) THEN {CommitIn(n) : n \in {k \in ShownCommits(t) : CountsItself(t, k)}} ELSE {}))

\* A promise ends where a later leader may have had another log, if the server has heard that leader.
HasHeard(s, t, n) ==
  \E k \in By(s, InTerm(t, Logged("received", OfLeader))) :
    k < n /\ ShownBefore(k) <= t /\ (PointsIn(k) # {} \/ E[k].type = "Snapshot")
CutBy(log, s, t, n) == IF HasHeard(s, t, n) THEN Whole(Last(log \cap Log[t])) ELSE log

\* A server that has led or followed in a later term may have read a commit index there, for another log.
\* So its claim is about the old log only if acknowledgements back it.
LOCAL RefutedClaims(t) == {n \in Claims(t) : ~Knows(t, n, E[n].commit)}
LOCAL StrayedClaims(t) ==
  {n \in Claims(t) : /\ n \in RefutedClaims(t) \/ Followers(t, n, E[n].commit) = {}
                     /\ \E u \in Terms : u > t /\ (HasHeard(E[n].server, u, n) \/ InTerm(u, Before(n, Logged("sent", {"Entries"}))) # {})}

\* What the leader of t has taken for committed, and how much of that is evidence against other servers.
\* The receipts of a dropped claim are dropped with it.
LOCAL ClaimedWithout(t, dropped) ==
  IF \E n \in dropped : E[n].commit = Claimed(t) THEN Max({-1} \cup {E[n].commit : n \in Claims(t) \ dropped}) ELSE Claimed(t)
LOCAL Believed(t) == ClaimedWithout(t, StrayedClaims(t))
LOCAL Standing(t) == ClaimedWithout(t, StrayedClaims(t) \cup RefutedClaims(t))

\* A crash may take back a later term, and leave what that term's leader has done to the log.
TakenBack(n, t) ==
  {u \in Terms : u > t /\ \E k \in Before(n, Events) : E[k].kind = "restarted" /\ HasHeard(E[n].server, u, k)}

\* What a server must have when it enters a term.
RECURSIVE Kept(_, _)
Kept(s, t) ==
  IF t = 0 THEN {} ELSE Whole(Last(CutBy(Kept(s, t - 1), s, t - 1, Never) \cup At(Log[t - 1], Promise(s, t - 1))))

\* The request k claims at least the log that the server of n must have.
IsUpToDate(n, k) ==
  LET t    == E[k].term
      kept == {p \in CutBy(Kept(E[n].server, t), E[n].server, t, n) : \A u \in TakenBack(n, t) : p \in Log[u]}
  IN  \A p \in Last(kept) : p.index <= Start \/ ~IsLater(p, Point(E[k].index, E[k].indexTerm))

\* It claims the last entry of a snapshot, without the term of that entry.
ForgetsSnapshotTerm(n) ==
  /\ E[n].indexTerm = 0 /\ Claim(n).index > Start
  /\ \E k \in Snapshots(n) : E[k].index = Claim(n).index /\ E[k].indexTerm > 0

\* Its matchIndex has covered a snapshot, and a later campaign claims an older entry behind that
\* snapshot (Figure 13, step 7).  A reply without matchIndex does not show an installation.
Installations == {j \in SentAcks : /\ E[j].ids # {} /\ Answers[j] # {} /\ E[j].matchIndex >= 0
                                   /\ \A k \in Answers[j] : E[k].type = "Snapshot" /\ E[j].matchIndex >= E[k].index}
KeepsConflictingTail(n) ==
  /\ Before(n, Installations) # {}
  /\ LET j == Max(Before(n, Installations))
     IN  \A k \in Answers[j] : /\ E[n].term > Max({E[j].term, ShownBefore(k)})
                               /\ Claim(n).index > E[k].index /\ E[n].indexTerm \in 1 .. (E[k].indexTerm - 1)

\* The requests that a rejection answers.  Without an id, that is the last one.
Rejected(n) ==
  LET all == {k \in Before(n, Logged("received", OfLeader)) : E[k].from = E[n].to}
  IN  {k \in all : IF E[n].ids = {} THEN k = Max(all) ELSE E[k].ids \cap E[n].ids # {}}

\* The rejection of a stale request need not look at the log.  A log that a snapshot has emptied may end at 0.
\* A 0 in a rejection may be a default, unless the server has left that field out before.
ShowsLogEnd(n) ==
  /\ E[n].type = "Refusal" /\ E[n].logEnd = 0 =>
       \E k \in Before(n, Logged("sent", {"Refusal"})) : E[k].of = "Ack" /\ E[k].logEnd = -1
  /\ E[n].logEnd > 0 \/ (E[n].logEnd = 0 /\ Snapshots(n) = {})
  /\ E[n].type = "Refusal" => Rejected(n) # {} /\ \A k \in Rejected(n) : E[k].term = E[n].term /\ E[k].type = "Entries"

\* The server has looked at its log for n after its acknowledgement j of term t, although threads may
\* send n late.  A pre-vote may have the term that its sender would begin.
LooksAfter(n, j, t) ==
  \/ t < E[n].term - (IF E[n].type = "PreVote" THEN 1 ELSE 0)
  \/ \E k \in Before(n, Events) : E[k].kind = "restarted" /\ j < k
  \/ E[n].type = "Refusal" /\ E[n].ids # {} /\ j < Min(Rejected(n))

\* How much of the log of t's leader it can have.  A log that ends in an earlier term has no entry of t.
EndIn(n, t) ==
  LET own == {p \in Log[t] : p.term = t /\ E[n].type = "PreVote" /\ E[n].indexTerm \in 1 .. (t - 1)}
  IN  Max({Min({E[n].logEnd} \cup {p.index - 1 : p \in own}), Start})

\* Its log lacks an entry that it has acknowledged, and that the leader of that term has called committed.
\* A leader that counts itself for a commit has acknowledged that entry too.
LosesCommitted(n) ==
  /\ ShowsLogEnd(n)
  /\ \E t \in Led :
       \/ \E j \in Before(n, SurelyIn(t, SentAcks)) :
            LooksAfter(n, j, t) /\ EndIn(n, t) < Min({Promised(j), Standing(t)})
       \/ \E j \in Before(n, ShownCommits(t)) :
            LooksAfter(n, j, t) /\ EndIn(n, t) < CommitIn(j) /\ CountsItself(t, j)

KeepsPromise ==
  /\ \A n \in Logged("sent", {"Ask"}) : IsUpToDate(n, n) /\ ~ForgetsSnapshotTerm(n) /\ ~KeepsConflictingTail(n)
  /\ \A n \in Logged("sent", {"PreVote", "Refusal"}) : ~LosesCommitted(n)

LogIsUpToDate == \A n \in SentYes : E[n].type = "Vote" /\ Answers[n] # {} => \E k \in Answers[n] : IsUpToDate(n, k)

-----------------------------------------------------------------------------
(* Harm (section 5.4) *)

\* What the leader of t has rightly called committed, or has applied by its own count.
Decided == [t \in Led |-> Max({Standing(t)} \cup ({E[n].index : n \in Counted(t)} \cap (Start + 1) .. CommittedBy(t)))]

\* The last entry that the leader of t has decided or believed, and that of the leaders before t.
Called(t) == At(Log[t], Min({Max({Decided[t], Believed(t)}), LastIndex(Log[t])}))
MustStay(t) ==
  LET earlier == {u \in Led : u < t}
      highest == {u \in earlier : \A v \in earlier : LastIndex(Called(v)) <= LastIndex(Called(u))}
  IN  IF highest = {} THEN {} ELSE Whole(Called(Min(highest)))

OneEntryPerIndex ==
  /\ \A t \in Led : LET i == Min({LastIndex(MustStay(t)), LastIndex(Log[t])})
                    IN  i > Start => Cardinality(At(MustStay(t) \cup Log[t], i)) <= 1
  /\ \A n, k \in Commands : E[n].index = E[k].index => E[n].command = E[k].command

\* If no leader has decided an index, any term that may have committed it can have its entry.
Committers(i) == LET claiming == {t \in Led : Decided[t] >= i}
                 IN  IF claiming # {} THEN {Min(claiming)}
                     ELSE {t \in Terms : (t \in Led \/ Unchecked(t) # {}) /\ CommittedBy(t) >= i}

\* A sole voter may lead a term that no message names, and commit other entries than the known leaders have.
MayCommitOwn(s, i) == (\E c \in Configurations \cup {First} : {s} \in SetsOf(c)) /\ \A t \in Led : Decided[t] < i

MayApply ==
  \A n \in FirstApplied : E[n].index > Start =>
    LET i == E[n].index
    IN  /\ E[n].server \in Loners \/ (Committers(i) # {} /\ (IsTold(n, i) \/ HasCounted(n, i)))
        /\ n \in Commands /\ Committers(i) # {} /\ ~MayCommitOwn(E[n].server, i) =>
             \E t \in Committers(i) : \A p \in At(Log[t], i) : \A entry \in EntriesAt(p) : entry.command = E[n].command

\* The events of a server since its last restart, up to n.
Life(n) == {k \in Before(n, Events) : \A j \in Before(n, Events) : E[j].kind = "restarted" => j < k}

\* A line with only a digest describes a state machine, and does not move it.
Moving == {n \in Applied : n \in Commands \/ E[n].digest = NoDigest}

\* A line without a command may be a restored snapshot, or come from another thread.  So it may take
\* the state machine back, and it never takes it forward.
GoesBack(n) ==
  LET earlier == Life(n) \cap Commands
  IN  earlier # {} /\ \A k \in Life(n) \cap Moving : k >= Max(earlier) => E[n].index <= E[k].index

\* A state machine goes back only in a restart, or once for each snapshot.  It goes on behind the
\* snapshot, or replays it from the first command.
NeverGoesBack ==
  \A n \in Commands : GoesBack(n) =>
    LET snapshots == Life(n) \cap Snapshots(n)
    IN  /\ (\E k \in snapshots : E[k].index < E[n].index) \/ E[n].index <= E[Min(Life(n) \cap Commands)].index
        /\ Cardinality({k \in Life(n) \cap Commands : GoesBack(k)}) < Cardinality(snapshots)

\* The server has received entry i since its last restart, and no earlier line of it reaches that far.
LOCAL IsNewInLife(n, i) ==
  LET old == Before(n, Events) \ Life(n)
  IN  /\ \E k \in Life(n) \cap Logged("received", {"Entries"}) : i \in (E[k].index + 1) .. End(k)
      /\ \A k \in old \cap Either({"Entries"}) : E[k].entries = <<>> \/ End(k) < i
      /\ \A k \in old \cap Applied : E[k].index < i

\* The state machine has come to n without index i.  After a restart, it may begin behind any entry that it had.
\* A message of an unknown type may be a snapshot, so it excuses an entry that no request has brought.
Skips(n, i) ==
  LET earlier == Life(n) \cap Moving
  IN  /\ i \in (Start + 1) .. (E[n].index - 1)
      /\ earlier # {} \/ Life(n) = Before(n, Events) \/ IsNewInLife(n, i)
      /\ \A k \in earlier \cup Snapshots(n) : E[k].index < i
      /\ \A k \in By(E[n].server, Moving \ Commands) : E[k].index # i
      /\ \/ Before(n, Opaque("received")) = {}
         \/ \E k \in Before(n, Logged("received", {"Entries"})) : i \in (E[k].index + 1) .. End(k)

EntriesOf(i) ==
  LET terms == IF Committers(i) # {} THEN Committers(i) ELSE {t \in Terms : t \in Led \/ Unchecked(t) # {}}
  IN  UNION {EntriesAt(p) : p \in At(Log[Max({0} \cup terms)], i)}

\* A state machine may skip an empty entry and a change of the voters.  An entry that none gets may be
\* the library's own, unless it has the `form` of an applied one: the same command but for its arguments.
MaySkip(i) == \E entry \in EntriesOf(i) : entry.voters # {} \/ entry.command = NoOp
IsCommand(n, i) ==
  \E k \in Commands :
    /\ E[k].command # NoOp
    /\ \/ E[k].index = i /\ E[k].server # E[n].server
       \/ Life(n) \cap Commands # {} /\ \E a \in EntriesOf(i), b \in EntriesOf(E[k].index) : a.form = b.form
SkipsNoCommand == \A n \in Commands : \A i \in 1 .. E[n].index : Skips(n, i) /\ IsCommand(n, i) => MaySkip(i)

AppliedInOrder == NeverGoesBack /\ SkipsNoCommand

OneStatePerIndex ==
  \A n, k \in {j \in Applied : E[j].digest # NoDigest} :
    E[n].index = E[k].index => E[n].digest = E[k].digest

SnapshotHasVoters ==
  \A n \in Either({"Snapshot"}) :
    E[n].voters # {} /\ E[n].index > Start /\ E[n].indexTerm > 0 =>
      VotersAt(Below[Named(n)], E[n].index) \in {Unknown, VotersIn(E[n])}

-----------------------------------------------------------------------------
False(rules) == {name \in DOMAIN rules : ~rules[name]}

\* The other rules speak of the leader and the log of a term, so they need these.
BrokenLogs == IF ~IsLeader THEN {"IsLeader"}
              ELSE False([OneLeaderPerTerm |-> OneLeaderPerTerm, LogMatching |-> LogMatching,
                          LeaderAppendOnly |-> LeaderAppendOnly])

\* The trace passes if this set is empty.
Broken ==
  IF BrokenLogs # {} THEN BrokenLogs
  ELSE False([WasSent |-> WasSent, AppliedInOrder |-> AppliedInOrder,
              OneStatePerIndex |-> OneStatePerIndex, SnapshotHasVoters |-> SnapshotHasVoters,
              KeepsShownTerm |-> KeepsShownTerm, VoteIsFree |-> VoteIsFree, IsMajority |-> IsMajority,
              ClaimsOwnLog |-> ClaimsOwnLog, KeepsPromise |-> KeepsPromise, LogIsUpToDate |-> LogIsUpToDate,
              PreviousTermMatches |-> PreviousTermMatches, AcknowledgedIndex |-> AcknowledgedIndex,
              EntryIsOfThisTerm |-> EntryIsOfThisTerm, IsCommitted |-> IsCommitted,
              LatestChangeIsCommitted |-> LatestChangeIsCommitted, OwnTermIsCommitted |-> OwnTermIsCommitted,
              IsOneVoterApart |-> IsOneVoterApart, BeginsJointPhase |-> BeginsJointPhase,
              EndsJointPhase |-> EndsJointPhase, OneEntryPerIndex |-> OneEntryPerIndex, MayApply |-> MayApply])
=============================================================================
