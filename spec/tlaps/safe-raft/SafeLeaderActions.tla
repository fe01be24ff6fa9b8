-------------------------- MODULE SafeLeaderActions -------------------------
(***************************************************************************)
(* The actions by which a server becomes leader, appends an entry or       *)
(* commits have the Effect.                                                *)
(***************************************************************************)
EXTENDS SafeEffects

USE DEF Before, InvParts, Derived, ConstantFacts, Typed, StartShape, ServerDomains, ServerShape, Effect, VoteEffect,
  RoleEffect, TermLaw, CommitLaw, NotesNothing, winNotes, entryNotes, ballot, marks, counts, history, IsNat, Terms,
  Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

THEOREM LeadEffect == ASSUME Before, NEW s \in Server, Lead(s), NotesWin(s) PROVE Effect
<1> Wins(s) /\ Len(StartOf(s).committed) = Past  BY DEF Lead, Wins, IsCandidate, StartOf, Past
<1> role[s] = Candidate /\ Past <= LastIndex(s) /\ CommittedBy(Past, currentTerm[s]) /\ HasCommitted(log[s], Past)
  BY DEF WinnerIsNew, CommittedBy, CommitsAreInOrder, CommitShape, WinnerHasCommitted, HasCommitted, HoldsCommitted
<1> USE DEF NotesWin
<1> LossesNoted(s) /\ RefusersNoted(s)  BY DEF NoteLead, LossesNoted, RefusersNoted
<1> USE DEF Lead, ShownWith
<1> TermDomains'  BY DEF TermDomains, NoteLead, AlsoNoteLead, CopyLog
<1> ElectStep(s)  BY DEF ElectStep, ElectionNoted, TermDomains, NoteLead, AlsoNoteLead, CopyLog
<1> VoteEffect  BY DEF ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal
<1> RoleEffect  BY DEF CandidateLaw, LeaderLaw, LastLedLaw
<1> QED BY DEF AgreedLaw, CommitIndexLaw

THEOREM CommitEffect ==
  ASSUME Before, NEW s \in Server, NEW i \in Int, NEW onAll \in BOOLEAN,
         IF onAll THEN CommitOnAll(s, i) ELSE Commit(s, i), NotesCommit(s, i, onAll)
  PROVE  Effect
<1> /\ MayCount(s, i) /\ CommitUpTo(s, i) /\ i \in commitIndex[s] .. LastIndex(s)
    /\ IF onAll THEN AllServersHold(s, i) ELSE Counts(s, i) /\ CommandIsStored(s, i)
  BY DEF Commit, CommitOnAll, MayCount, Counts, IsLeader, EntryIsOfThisTerm
<1> USE DEF NotesCommit
<1> CommitStep(s, i)
  <2> USE DEF CommitShape
  <2> committed' = CommittedAfter(s, i)  BY DEF CommitUpTo
  <2> Len(committed') = Max(Len(committed), i)  BY DEF CommittedAfter
  <2> CommitDomains'  BY DEF CommittedAfter, CommitDomains
  <2> DEFINE IsFresh(k) == k > Len(committed) \/ (k <= i /\ committed[k].term > currentTerm[s])
  <2>1. \A k \in 1 .. Len(committed') :
          /\ committed'[k].entry = IF k <= Len(committed) THEN committed[k].entry ELSE log[s][k]
          /\ committed'[k].term = IF IsFresh(k) THEN currentTerm[s] ELSE committed[k].term
    BY DEF CommittedAfter, CommitDomains
  <2>2. \A k \in 1 .. Len(committed') : IF IsFresh(k) THEN IsCountOf(commitOf'[k], s, i) ELSE commitOf'[k] = commitOf[k]
    BY DEF RecordCommit, CommittedBy, IsCountOf
  <2> QED BY <2>1, <2>2 DEF CommitStep, CommitUpTo
<1> QED BY DEF CommitUpTo, CommitIndexLaw, CandidateLaw, LeaderLaw, LastLedLaw

\* What Propose and ChangeVoterSets have in common.
LEMMA ExtendEffect ==
  ASSUME Before, NEW s, NEW e, NEW c, s \in Server, role[s] = Leader, Extend(s, e), NotesEntry(s, c),
         e.term = currentTerm[s], e.configuration = c.now, IsNextChange(s, c), DOMAIN exits' = DOMAIN exits
  PROVE  Effect
<1> USE DEF NotesEntry, Extend
<1> TermDomains'  BY DEF TermDomains, CopyLog
<1> ChangeNoted(s)  BY DEF ChangeNoted, TermDomains
<1> AppendStep(s)  BY DEF AppendStep, CopyLog, TermDomains
<1> PromiseLaw /\ CommitIndexLaw  BY DEF PromiseLaw, CommitIndexLaw, SameUpTo
<1> QED BY DEF CopyLaw, AgreedLaw, CandidateLaw, LeaderLaw, LastLedLaw

HIDE DEF Effect, Before, ServerDomains

THEOREM ProposeEffect ==
  ASSUME Before, NEW s \in Server, NEW command, Propose(s, command), NotesEntry(s, LastChange(s)) PROVE Effect
<1> IsNextChange(s, LastChange(s)) /\ Latest(s) = LastChange(s).now
  BY DEF Before, Propose, IsNextChange, LastChangeIsTrue
<1> QED BY ExtendEffect DEF Propose, TakesCommands

\* The three rules on quorums are one test.
LEMMA ChangeIsTested ==
  ASSUME NEW s, NEW c, c.before = Latest(s), MayFollow(s, c.now) PROVE SetsOverlap(c) \/ NoSplit(c)
<1>1. QuorumsMeet(c.before, c.now)
  <2> \A a : ~IsJoint(a) => SetsOf(OfOneSet(a.voters)) = SetsOf(a)  BY DEF OfOneSet, SetsOf, IsJoint
  <2> \A a, q : ~IsJoint(a) /\ IsQuorum(q, a, 0) => IsQuorum(q, OfOneSet(a.voters), 0)
    BY DEF OfOneSet, IsQuorum, NewVotersAgree, IsJoint
  <2> QED BY DEF MayFollow, IsOneVoterApart, BeginsJointPhase, EndsJointPhase, QuorumsMeet
<1> \A q, a : Decide(q, a, 0) => IsQuorum(q, a, 0)  BY DEF IsQuorum, Decide, IsMajority, MostOf, NewVotersAgree
<1> \A v, w : MajoritiesMeet(v, w) => Overlap(v, w)  BY DEF MajoritiesMeet, Overlap
<1> QED BY <1>1 DEF QuorumsMeet, SetsOverlap, NoSplit

THEOREM ChangeEffect ==
  ASSUME Before, NEW s \in Server, NEW command, NEW v \in SUBSET Server, NEW w \in SUBSET Server, NEW M \in MiddleSets,
         ChangeVoterSets(s, command, v, w, M), NotesEntry(s, ChangeTo(s, NextVoterSets(s, v, w, M)))
  PROVE  Effect
<1> DEFINE next == NextVoterSets(s, v, w, M)  c == ChangeTo(s, next)
<1> USE DEF ChangeVoterSets
<1> c.now = next /\ c.before = Latest(s) /\ c.term = currentTerm[s] /\ c.base = commitIndex[s]  BY DEF ChangeTo
<1> next \in Configuration /\ next.index = LastIndex(s) + 1  BY DEF Before, NextVoterSets, Configuration, MiddleSets
<1> OwnTermIsCommitted(s) => IsSettled(c)
  BY DEF Before, OwnTermIsCommitted, IsSettled, GoesByApplied, ByApply, DialectOf, CommittedTerm, StateMachineSafety,
         HoldsCommitted
<1> "back" \in DOMAIN exits /\ "early" \in DOMAIN exits /\ ExitsDiffer  BY DEF Before, TermDomains
<1> FollowsRules(c, exits') /\ ExitsGrow /\ DOMAIN exits' = DOMAIN exits
  BY DEF FollowsRules, ExitsGrow, ExitsDiffer, ExitsAfter, MayFollow, GoesBack, MayGoBack, MayGoOn, KeepsLastSet,
         HasOneVoter
<1> IsNextChange(s, c)  BY ChangeIsTested DEF IsNextChange, UsesMajorities, DialectOf, LatestChangeIsCommitted
<1> QED BY ExtendEffect DEF TakesCommands
=============================================================================
