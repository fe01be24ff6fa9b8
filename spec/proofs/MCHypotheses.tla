---------------------------- MODULE MCHypotheses ----------------------------
(***************************************************************************)
(* Why each hypothesis of RaftAvailability is needed: behaviors that break *)
(* one of them, meet the others, and never commit an entry.  Each has an   *)
(* opening, a prelude, and a turn that repeats.  Terms may grow without    *)
(* end, so TLC replays only six turns.  It reports a deadlock if a step or *)
(* a check is impossible.  a and b work, x does not.                       *)
(*                                                                         *)
(* The behavior Met meets all hypotheses, and its votes split six times.   *)
(***************************************************************************)
EXTENDS RaftAvailability

CONSTANTS a, b, x
VARIABLES
  story,
  step,
  seen,   \* the kinds of steps that this turn has had
  served  \* the fair actions that were taken in this turn, or were not due at some moment of it

storyVars == <<allVars, story, step, seen, served>>

Gets(s, p, type) ==
  \E m \in messages : m.from = p /\ m.type = type /\ m.term = currentTerm[p] /\ Receive(s, m)

\* The leader a gets the rejection of an index, and chooses its nextIndex.
IsRefused(index, next) ==
  /\ \E m \in messages : m.type = AppendEntriesResponse /\ ~m.success /\ m.prevLogIndex = index /\ Receive(a, m)
  /\ nextIndex'[a][b] = next

Check(condition) == condition /\ UNCHANGED vars

\* Before the cluster is stable: x leads term 1, and only a gets its log.
Opening(k) ==
  CASE k = 0 -> Timeout(x)
    [] k = 1 -> Gets(a, x, RequestVoteRequest)
    [] k = 2 -> Gets(x, a, RequestVoteResponse)
    [] k = 3 -> BecomeLeader(x)
    [] k = 4 -> AppendNoOp(x)
    [] k = 5 -> IF story = "Runaway" THEN \E c \in Command : ClientRequest(x, c) ELSE Check(TRUE)
    [] k = 6 -> SendAppendEntries(x, a, 0, LastIndex(x)) /\ nextIndex' = nextIndex
    [] k = 7 -> Gets(a, x, AppendEntriesRequest) /\ TermsAreBounded'

\* a wins an election in four steps.  With two more, b follows it.
Election(k) ==
  CASE k = 0 -> Timeout(a)
    [] k = 1 -> Gets(b, a, RequestVoteRequest)
    [] k = 2 -> Gets(a, b, RequestVoteResponse)
    [] k = 3 -> BecomeLeader(a)
    [] k = 4 -> SendsRest(a, b) /\ nextIndex' = nextIndex
    [] k = 5 -> Gets(b, a, AppendEntriesRequest)

\* a wins, appends an entry, sends it, and b rejects it.
Refusal(k) == IF k < 4 THEN Election(k) ELSE IF k = 4 THEN AppendNoOp(a) ELSE Election(k - 1)

-----------------------------------------------------------------------------
(* The turns *)

\* Without hypothesis 1: each leader restarts.
Restarts(k) == IF k < 6 THEN Election(k) ELSE Restart(a)

\* Without hypothesis 1: x times out whenever a does, and takes the vote of b.
Outsider(k) ==
  CASE k = 0 -> Timeout(a)
    [] k = 1 -> Timeout(x)
    [] k = 2 -> Gets(b, x, RequestVoteRequest)
    [] k = 3 -> Gets(b, a, RequestVoteRequest)

\* Without hypothesis 3: only b times out, and a does not vote for b's shorter log.
Unlucky(k) == IF k = 0 THEN Timeout(b) ELSE Gets(a, b, RequestVoteRequest)

\* Without hypothesis 2: b times out although it follows a.
Impatient(k) == IF k < 6 THEN Election(k) ELSE Unlucky(k - 6)

\* a and b are candidates of the same term, and each has rejected the other's request.
VoteIsSplit ==
  /\ currentTerm[a] = currentTerm[b] /\ currentTerm[a] > Bound
  /\ \A c \in Working :
       /\ role[c] = Candidate /\ votesGranted[c] = {c}
       /\ \A p \in Working \ {c} : HasAnsweredCandidate(p, c) /\ ~\E m \in messages : IsVote(c, p, m)

\* Without hypothesis 3: b times out while the election of a is open, every time.
SplitVote(k) ==
  CASE k = 0 -> Timeout(a)
    [] k = 1 -> Timeout(b)
    [] k = 2 -> Gets(a, b, RequestVoteRequest)
    [] k = 3 -> Gets(b, a, RequestVoteRequest)
    [] k = 4 -> Check(VoteIsSplit)

\* Without hypothesis 3: a times out again before the vote of b arrives.
Hasty(k) == Election(k)

\* Without hypothesis 3: a wins, and b times out before the first heartbeat arrives.
Unannounced(k) == IF k < 4 THEN Election(k) ELSE Unlucky(k - 4)

\* Without GoesBack of hypothesis 4: the rejection changes nothing, and neither does any other step
\* that fairness asks for.  So Raft.tla with fairness alone can stand still.
Standstill ==
  /\ IsRefused(1, 2)
  /\ ~IsDue(SendsNext(a, b))
  /\ \A m \in messages : {m.from, m.to} = Working => ~IsDue(Receive(m.to, m))
  /\ ~ENABLED (ElectionBegins \/ AppendNoOp(a) \/ Advances(a))

\* Without StaysBack of hypothesis 4: each rejection lowers nextIndex, and each request raises it again.
Runaway(k) ==
  CASE k = 0 -> SendAppendEntries(a, b, 1, 1) /\ nextIndex'[a][b] = 3
    [] k = 1 -> \E m \in messages : IsRequest(a, b, m) /\ m.prevLogIndex = 1 /\ Receive(b, m)
    [] k = 2 -> IsRefused(1, 2)

\* Without hypothesis 5: a leads, and none of its requests arrives.
Deaf == Check(ENABLED ProbeArrives(a, b))

\* Only for a Raft that forgets VoteInLargerTerm: a is undisturbed every time, and b never votes for
\* it.  All hypotheses hold, so they alone do not give a leader.
WrongRule(k) == Election(k)

Turn(k) ==
  CASE story = "Restarts"    -> Restarts(k)
    [] story = "Outsider"    -> Outsider(k)
    [] story = "Impatient"   -> Impatient(k)
    [] story = "SplitVote"   -> SplitVote(k)
    [] story = "Unlucky"     -> Unlucky(k)
    [] story = "Hasty"       -> Hasty(k)
    [] story = "Unannounced" -> Unannounced(k)
    [] story = "Standstill"  -> Standstill
    [] story = "Runaway"     -> Runaway(k)
    [] story = "Deaf"        -> Deaf
    [] story = "WrongRule"   -> WrongRule(k)
    [] story = "Met"         -> SplitVote(k)

Prelude(k) ==
  CASE story = "Outsider"                           -> Restart(x)
    [] story \in {"SplitVote", "WrongRule", "Met"}  -> Timeout(b)
    [] story \in {"Standstill", "Runaway", "Deaf"}  -> IF k < 7 THEN Refusal(k) ELSE IsRefused(2, 2)

\* The number of steps of the prelude and of a turn, and what each turn violates.
Row(prelude, turn, violates) == [prelude |-> prelude, turn |-> turn, violates |-> violates]

Table ==
  [Restarts    |-> Row(0, 7, {"StableNext"}),
   Outsider    |-> Row(1, 4, {"StableNext"}),
   Impatient   |-> Row(0, 8, {"StableNext"}),
   SplitVote   |-> Row(1, 5, {"TimeoutsAreRandom"}),
   Unlucky     |-> Row(0, 2, {"TimeoutsAreRandom"}),
   Hasty       |-> Row(0, 2, {"TimeoutsAreRandom"}),
   Unannounced |-> Row(0, 6, {"TimeoutsAreRandom"}),
   Standstill  |-> Row(7, 1, {"Fairness"}),  \* AnswerArrives includes GoesBack
   Runaway     |-> Row(8, 3, {"StableNext"}),
   Deaf        |-> Row(6, 1, {"Fairness"}),
   WrongRule   |-> Row(1, 2, {}),
   Met         |-> Row(1, 5, {"TimeoutsAreRandom"})]  \* as it would if its turns never ended

Stories == DOMAIN Table \ {"WrongRule"}

-----------------------------------------------------------------------------
(* The replay *)

\* The actions of Fairness, each as a name and two servers.
FairActions ==
  {"ElectionBegins", "BecomeLeader", "AppendNoOp", "Advances", "Applies", "SendsNext", "RequestArrives",
   "LaterTermArrives", "VoteArrives", "ProbeArrives", "AnswerArrives", "CommitNewsArrives"}
    \X Working \X Working

Due(A) == IsDue(A) /\ A

IsTaken(name, c, p) ==
  CASE name = "ElectionBegins"    -> Due(ElectionBegins)
    [] name = "BecomeLeader"      -> Due(BecomeLeader(c))
    [] name = "AppendNoOp"        -> Due(AppendNoOp(c))
    [] name = "Advances"          -> Due(Advances(c))
    [] name = "Applies"           -> Due(Applies(c))
    [] name = "SendsNext"         -> Due(SendsNext(c, p))
    [] name = "RequestArrives"    -> Due(RequestArrives(c, p))
    [] name = "LaterTermArrives"  -> Due(LaterTermArrives(c, p))
    [] name = "VoteArrives"       -> Due(VoteArrives(c, p))
    [] name = "ProbeArrives"      -> Due(ProbeArrives(c, p))
    [] name = "AnswerArrives"     -> Due(AnswerArrives(c, p))
    [] name = "CommitNewsArrives" -> Due(CommitNewsArrives(c, p))

Takes(action) == IsTaken(action[1], action[2], action[3])

\* How Met ends: the steps that fairness asks for, in every order.  Now only a times out.
DueStep == (\E action \in FairActions : Takes(action)) /\ ~TimesOut(b)

Turns        == 6
OpeningSteps == 8
TurnsBegin   == OpeningSteps + Table[story].prelude
TurnsEnd     == TurnsBegin + Turns * Table[story].turn
StepOfTurn   == (step - TurnsBegin) % Table[story].turn

If(condition, name) == IF condition THEN {name} ELSE {}

\* The parts of WasUndisturbed(c) that are false.
Lacks(c) ==
  If(~HasBestLog(c), "HasBestLog") \cup If(~HasNoRival(c), "HasNoRival") \cup If(~HasHadTime(c), "HasHadTime")

Observe ==
  LET kinds == If(~[StableNext]_allVars, "unstable") \cup If(~IsAvailable, "unavailable")
                 \cup If(SomeoneTimesOut, "timeout") \cup If(LateTimeout, "late timeout")
                 \cup UNION {Lacks(c) : c \in {s \in Working : SomeoneTimesOut /\ Cardinality(Lacks(s)) = 1}}
      fair  == {action \in FairActions : Takes(action) \/ ~ENABLED Takes(action)}
  IN  IF StepOfTurn = 0 THEN seen' = kinds /\ served' = fair
      ELSE seen' = seen \cup kinds /\ served' = served \cup fair

StoryInit == TrackedInit /\ story \in Stories /\ step = 0 /\ seen = {} /\ served = {}

StoryNext ==
  /\ UNCHANGED story
  /\ step' = Min(step + 1, TurnsEnd)
  /\ CASE step < OpeningSteps                     -> Opening(step)
       [] step \in OpeningSteps .. TurnsBegin - 1 -> Prelude(step - OpeningSteps)
       [] step \in TurnsBegin .. TurnsEnd - 1     -> Turn(StepOfTurn)
       [] step = TurnsEnd /\ story = "Met"        -> DueStep \/ Check(~ENABLED DueStep)
       [] OTHER                                   -> Check(committed = <<>>)
  /\ IF vars' = vars THEN UNCHANGED wentBack ELSE TrackWentBack
  /\ IF step \in TurnsBegin .. TurnsEnd - 1 THEN Observe ELSE UNCHANGED <<seen, served>>

StorySpec == StoryInit /\ [][StoryNext]_storyVars /\ WF_<<vars, step>>(StoryNext)

-----------------------------------------------------------------------------
(* What TLC checks *)

IsRaft == [][TrackedNext]_allVars

\* After the opening, these are the only steps that a stable cluster may not take.
IsExcused ==
  CASE story = "Restarts"  -> Restart(a)
    [] story = "Outsider"  -> \E m \in messages : m.from = x /\ Receive(m.to, m)
    [] story = "Impatient" -> Timeout(b)
    [] story = "Runaway"   -> SendAppendEntries(a, b, 1, 1)
    [] OTHER -> FALSE

BreaksOnlyItsHypothesis == [][step >= OpeningSteps => StableNext \/ IsExcused]_allVars

\* What a behavior violates that has such a turn again and again.
Violated ==
  If("unstable" \in seen, "StableNext") \cup If(served # FairActions, "Fairness")
    \cup If("timeout" \in seen /\ "late timeout" \notin seen, "TimeoutsAreRandom")

\* Hypothesis 3 would allow these behaviors if WasUndisturbed lacked this one part.
NeededPart ==
  [SplitVote |-> "HasNoRival", Unlucky |-> "HasBestLog", Hasty |-> "HasHadTime", Unannounced |-> "HasHadTime"]

\* The first turn begins in another state than the others, so it is not checked.
TurnsAreAsListed ==
  step > TurnsBegin + Table[story].turn /\ StepOfTurn = 0 =>
    /\ Violated = Table[story].violates
    /\ "unavailable" \in seen
    /\ story \in DOMAIN NeededPart => NeededPart[story] \in seen

\* Met ends in a state where no fair action is due.  That gives Fairness.
MeetsHypotheses == story = "Met" => TimeoutsAreRandom /\ <>[](~ENABLED \E action \in FairActions : Takes(action))

BecomesAvailable ==
  <>[](story = "Met" => WasUndisturbed(a) /\ IsAvailable /\ HasOwnEntry(a) /\ Len(committed) = Index)
=============================================================================
