-------------------------- MODULE SafeServerActions -------------------------
(***************************************************************************)
(* The actions that send a message, or change a term, vote, role or count, *)
(* have the Effect.                                                        *)
(***************************************************************************)
EXTENDS SafeEffects

USE DEF Before, InvParts, Derived, ConstantFacts, Typed, StartShape, ServerDomains, ServerShape, Effect, VoteEffect,
  RoleEffect, TermLaw, CommitLaw, NotesNothing, winNotes, entryNotes, ballot, marks, counts, history, IsNat, Terms,
  Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

THEOREM StutterEffect == ASSUME Before, UNCHANGED vars, NotesNothing PROVE Effect
  BY DEF vars, MessageLaw

THEOREM SpeakEffect == ASSUME Before, NEW s \in Server, Speaks(s), NotesNothing PROVE Effect
<1> USE DEF Tell, Send
<1>1. CASE StoreLog(s)  BY <1>1 DEF StoreLog, MessageLaw
<1>2. ASSUME NEW m \in messages, GrantVote(s, m) PROVE Effect
  <2> USE <1>2 DEF GrantVote, Receives, VoteIsRecorded, ShownWith
  <2> m.from \in Server  BY DEF MessageShape
  <2> MessageLaw  BY DEF MessageLaw, IsTrueVote
  <2> QED BY DEF ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal
<1>3. ASSUME NEW p \in Server, NEW i \in Int, NEW t \in Terms, AskForVoteWith(s, p, i, t) PROVE Effect
  <2> USE <1>3 DEF AskForVoteWith, TermShownBy, ShownWith
  <2> MessageLaw  BY DEF MessageLaw, IsTrueAsk, IsCandidate, ClaimsOwnLog
  <2> QED BY DEF ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal
<1>4. ASSUME NEW p \in Server, NEW prev \in Nat, NEW last \in Nat, NEW commit \in Nat,
             SendEntries(s, p, prev, last, commit)
      PROVE  Effect
  BY <1>4 DEF SendEntries, IsLeader, IsCommitted, MessageLaw, IsTrueSlice, LastIndexOf
<1>5. ASSUME NEW p \in Server, NEW i \in Int, NEW done \in BOOLEAN, SendSnapshot(s, p, i, done) PROVE Effect
  BY <1>5 DEF SendSnapshot, IsCommitted, MaySendSnapshot, MessageLaw, IsTrueSnapshot
<1> HIDE DEF Effect, Before
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5 DEF Speaks

THEOREM AcknowledgeEffect ==
  ASSUME Before, NEW s \in Server, NEW p \in Server, NEW i \in 0 .. LastIndex(s), Acknowledge(s, p, i), NotesAck(s, i)
  PROVE  Effect
<1> IsNat(acked[s][currentTerm[s]])  BY DEF AckShape
<1> USE DEF Acknowledge, Tell, TermShownBy, ShownWith, NotesAck, NoteAcknowledge
<1> MessageLaw  BY DEF MessageLaw, Send
<1> AckLaw  BY DEF AckLaw, AcknowledgedIndex
<1> VoteEffect  BY DEF ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal
<1> QED BY DEF PromiseLaw

THEOREM BookEffect == ASSUME Before, NEW s \in Server, KeepsBooks(s), NotesNothing PROVE Effect
<1>1. CASE Campaign(s)
  BY <1>1 DEF Campaign, CampaignsOnce, CandidateLaw, LeaderLaw, LastLedLaw,
              ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal
<1>2. CASE StepDown(s)  BY <1>2 DEF StepDown, CandidateLaw, LeaderLaw, LastLedLaw
<1>3. CASE Resume(s)
  <2> DEFINE t == currentTerm[s]  k == lastLed[s].commitIndex
  <2> lastLed[s].term = t /\ t > 0 /\ lastLed[s].log = log[s]  BY <1>3 DEF Resume, LedThisTerm, HasWholeLog
  <2> leaderOf[t] = s /\ log[s] = termLog[t] /\ CommittedBy(k, t)  BY DEF LastLedIsTrue
  <2> campaigned[s] = t  BY DEF ElectorsVoted
  <2> HasCommitted(log[s], k)
    BY DEF HasCommitted, CommittedBy, CommitsAreInOrder, LaterLeadersHaveCommitted, CommitShape
  <2> QED BY <1>3 DEF Resume, NeverLed, CandidateLaw, LeaderLaw, LastLedLaw, AgreedLaw, CommitIndexLaw
<1>4. ASSUME NEW t \in Terms, RaiseTerm(s, t) PROVE Effect
  <2> USE <1>4 DEF RaiseTerm, TermGrows, Each
  <2> VoteEffect  BY DEF ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal
  <2> RoleEffect /\ MatchLaw  BY DEF CandidateLaw, LeaderLaw, LastLedLaw, MatchLaw
  <2> QED BY DEF AgreedLaw, CommitIndexLaw
<1>5. ASSUME NEW m \in messages, CountVote(s, m) PROVE Effect
  BY <1>5 DEF CountVote, Receives, VoteIsOfThisTerm, ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded,
              VoteIsFinal
<1>6. ASSUME NEW m \in messages, CountAck(s, m) PROVE Effect
  BY <1>6 DEF CountAck, Receives, ResponseIsOfThisTerm, MatchLaw
<1>7. ASSUME NEW i \in Nat, Apply(s, i) PROVE Effect  BY <1>7 DEF Apply, MayApply
<1> HIDE DEF Effect, Before
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7 DEF KeepsBooks

THEOREM RecordVoteEffect ==
  ASSUME Before, NEW s \in Server, NEW p \in Server, RecordVote(s, p), NotesVote(s, p) PROVE Effect
<1> USE DEF RecordVote, VoteIsFree, NotesVote, NoteRecordVote
<1> VoteEffect  BY DEF ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal
<1> QED OBVIOUS

THEOREM TakeBackEffect ==
  ASSUME Before, NEW s \in Server, NEW t \in Terms, NEW n \in 0 .. LastIndex(s), TakeBack(s, t, n), NotesRestart(s, t)
  PROVE  Effect
<1> n <= commitIndex[s] => HasCommitted(log[s], n)  BY DEF HasCommitted, StateMachineSafety, HoldsCommitted
<1> /\ DOMAIN voteOf' = Server /\ DOMAIN voteOf'[s] = Terms /\ \A p \in Server : p # s => voteOf'[p] = voteOf[p]
    /\ \A u \in Terms : voteOf'[s][u] = IF u < t THEN voteOf[s][u] ELSE IF u = t THEN ShownVote(s, t) ELSE Nil
  BY DEF NotesRestart, NoteTakeBack
<1> CommittedBy(n, t)  BY DEF TakeBack, WasCommittedBy, CommittedBy
<1> USE DEF TakeBack, KeepsShownTerm, NotesRestart
<1> VotesAreRecorded'
  <2> /\ shown[s].term <= t /\ currentTerm'[s] = t /\ votedFor'[s] = ShownVote(s, t) /\ UNCHANGED shown
      /\ \A p \in Server : p # s => currentTerm'[p] = currentTerm[p] /\ votedFor'[p] = votedFor[p]
    OBVIOUS
  <2> HIDE DEF TakeBack
  <2> QED BY DEF VotesAreRecorded, ShownVote
<1> FinalVoteLaw  BY DEF FinalVoteLaw, VoteIsFinal, VotesAreRecorded, ShownVote
<1> ShownLaw /\ CountedVoteLaw  BY DEF ShownLaw, CountedVoteLaw
<1> RoleEffect  BY DEF CandidateLaw, LeaderLaw, LastLedLaw
<1> MatchLaw  BY DEF MatchLaw, Each
<1> AgreedLaw  BY DEF AgreedLaw
<1> CommitIndexLaw  BY DEF CommitIndexLaw
<1> ServerShape'  OBVIOUS
<1> HIDE DEF ServerShape
<1> QED BY DEF Each
=============================================================================
