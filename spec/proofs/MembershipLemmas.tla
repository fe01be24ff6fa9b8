-------------------------- MODULE MembershipLemmas --------------------------
(***************************************************************************)
(* Why Raft stays safe while its members change: by joint consensus or by  *)
(* one voter, and whether servers go by the configuration that they have   *)
(* appended or applied.  The invariant of RaftLemmas stays.  Only "two     *)
(* majorities meet" needs a new reason.                                    *)
(*                                                                         *)
(* A log is known by its last term and its length: a *point*.  A server    *)
(* decides with a *view*: its point, its configuration, and a committed    *)
(* index on which that configuration rests, its *base*.  If each of two    *)
(* views holds the base of the other, their majorities meet.               *)
(***************************************************************************)
EXTENDS RaftLemmas, RaftComplete

\* The proof holds for both values of GoesByApplied.
Switches  == <<"GoesByApplied">>
ByApplied == GoesByApplied(Nil)

VARIABLES
  at,      \* [t][n]: the latest configuration (now, index), the one before (before, previous),
           \* and the commit index of the leader that appended the latest (base)
  wonAt,   \* [t]: the view with which t was won
  countOf  \* [k]: the count that committed k: up to which index, with which view, of whom

Voters(c)   == [voters |-> c.voters, newVoters |-> c.newVoters]
Point(t, n) == n <= Len(termLog[t]) /\ TermAt(termLog[t], n) = t
At(s)       == at[LastTerm(s)][LastIndex(s)]

\* s has not applied its latest configuration, but it has applied the one before.
Lags(s)    == ByApplied /\ lastApplied[s] < At(s).index
KeepsUp(s) == ByApplied => At(s).previous <= lastApplied[s]

\* An applied configuration is committed, so it is its own base.
IndexInForce(s) == IF Lags(s) THEN At(s).previous ELSE At(s).index
InForce(s)      == IF Lags(s) THEN At(s).before ELSE At(s).now
BaseOf(s)       == IF ByApplied THEN IndexInForce(s) ELSE At(s).base

ViewOf(s) == [term |-> LastTerm(s), length |-> LastIndex(s), base |-> BaseOf(s), by |-> InForce(s)]

IsView(v) ==
  LET a == at[v.term][v.length]
  IN  /\ Point(v.term, v.length)
      /\ \/ v.by = a.now /\ v.base = IF ByApplied THEN a.index ELSE a.base
         \/ v.by = a.before /\ v.base = a.previous /\ ByApplied

Decide(s, servers) == KeepsUp(s) /\ CanDecide(InForce(s), servers)

SufficeInstead(s, servers) ==
  IF MembersChange
  THEN AreEnoughFor(s, servers) /\ (role[s] = Leader \/ AtMostOneChangeIsUnapplied(s))
  ELSE IsTrueMajority(servers)

AlsoNoteInit ==
  LET first == Voters(InitialConfiguration)
      view  == [term |-> 0, length |-> 0, base |-> 0, by |-> first]
  IN  /\ at = [t \in Terms |-> [n \in Indexes |->
                 [index |-> 0, previous |-> 0, base |-> 0, now |-> first, before |-> first]]]
      /\ wonAt = [t \in Terms |-> view]
      /\ countOf = [k \in Indexes |-> [index |-> 0, view |-> view, holders |-> {}]]

AlsoNoteAppendEntry(s, command) ==
  at' = [at EXCEPT ![currentTerm[s]][LastIndex(s) + 1] =
           IF IsConfiguration(command)
           THEN [index |-> LastIndex(s) + 1, previous |-> At(s).index, base |-> commitIndex[s],
                 now |-> Voters(command), before |-> At(s).now]
           ELSE At(s)]

AlsoNoteLead(s) == wonAt' = [wonAt EXCEPT ![currentTerm[s]] = ViewOf(s)]

AlsoNoteCommit(s, index) ==
  countOf' = [k \in Indexes |->
                IF k \in 1 .. index /\ (k > Len(committed) \/ committed[k].term > currentTerm[s])
                THEN [index |-> index, view |-> ViewOf(s), holders |-> HoldersOf(s, index)]
                ELSE countOf[k]]

MembershipShapes ==
  LET Sets == [voters : SUBSET Server, newVoters : SUBSET Server]
      View == [term : Nat, length : Nat, base : Nat, by : Sets]
  IN  /\ at \in [Terms -> [Indexes ->
                   [index : Nat, previous : Nat, base : Nat, now : Sets, before : Sets]]]
      /\ wonAt \in [Terms -> View]
      /\ countOf \in [Indexes -> [index : Nat, view : View, holders : SUBSET Server]]

-----------------------------------------------------------------------------
(* The invariant *)

\* Views hold natural numbers.  A change comes after its base, which covers the change before.
ViewTypes ==
  LET IsTyped(v) == v.term \in Terms /\ v.length \in Indexes /\ v.base \in Indexes
  IN  /\ \A t \in Terms : IsTyped(wonAt[t])
      /\ \A k \in Indexes : IsTyped(countOf[k].view)
      /\ \A t \in Terms, n \in Indexes :
           LET a == at[t][n]
           IN  a.previous \in 0 .. a.base /\ a.index \in a.base .. n /\ (a.index > 0 => a.base < a.index)

IsAt(entries, k, voters) ==
  (k = 0 \/ IsConfiguration(entries[k].command)) /\ Voters(ConfigurationAt(entries, k)) = voters

\* `at` has the last two configurations of each point.
PointsAreTrue ==
  \A t \in Terms, n \in Indexes : Point(t, n) =>
    LET a == at[t][n]
    IN  /\ IsAt(termLog[t], a.index, a.now) /\ IsAt(termLog[t], a.previous, a.before)
        /\ \A k \in (a.previous + 1) .. n : IsConfiguration(termLog[t][k].command) => k = a.index

\* Where the members are fixed, every point has the first configuration.
FixedMembersStay ==
  ~MembersChange => \A t \in Terms, n \in Indexes :
    at[t][n].index = 0 /\ at[t][n].now = Voters(InitialConfiguration)

OneApart(v, w) == Cardinality((v \ w) \cup (w \ v)) <= 1

\* Each change ends a joint phase, begins one, or moves at most one voter.
ChangesFollowRules ==
  \A t \in Terms, n \in Indexes : Point(t, n) /\ at[t][n].index > 0 =>
    LET a == at[t][n]
    IN  IF IsJoint(a.before) THEN a.now.voters = a.before.newVoters
        ELSE IF IsJoint(a.now) THEN a.now.voters = a.before.voters
        ELSE \/ a.now.voters = a.before.voters
             \/ /\ OneApart(a.before.voters, a.now.voters)
                /\ ByApplied \/ TermAt(termLog[t], a.base) = termLog[t][a.index].term

\* The base of a change was committed when the change was appended.
BasesAreCommitted == \A t \in Terms, n \in Indexes : Point(t, n) => CommittedBy(at[t][n].base, t)

\* What the leader of t counted is committed in t or before.
CountsAreCommitted == \A t \in Terms : CommittedBy(commitOf[t], t)

\* A candidate's entries and its commit index come from earlier terms.
CandidatesAreAhead ==
  \A s \in Server : role[s] = Candidate =>
    LastTerm(s) < currentTerm[s] /\ CommittedBy(commitIndex[s], currentTerm[s] - 1)

\* A leader is at most one change behind its log.
LeadersKeepUp == \A s \in Server : role[s] = Leader => KeepsUp(s)

\* A term was won with a view whose base was committed before.
WinsHaveViews ==
  \A u \in Terms : Elected(u) => IsView(wonAt[u]) /\ CommittedBy(wonAt[u].base, u - 1)

\* The entries of the term begin after the point of that view.
WinsAreAtPoints ==
  \A u \in Terms : Elected(u) =>
    LET w == wonAt[u]
    IN  /\ w.length <= Len(termLog[u]) /\ TermAt(termLog[u], w.length) = w.term
        /\ \A k \in (w.length + 1) .. Len(termLog[u]) : termLog[u][k].term = u

\* The electors were enough in that view.
ElectorsCanDecide == \A u \in Terms : Elected(u) => CanDecide(wonAt[u].by, electors[u])

\* An index was committed with a view that holds it, and whose base is lower.
CountsHaveViews ==
  \A k \in 1 .. Len(committed) :
    LET v == countOf[k].view
    IN  /\ IsView(v) /\ v.term = committed[k].term
        /\ v.base < k /\ k <= v.length /\ CommittedBy(v.base, v.term)

\* The count was at an entry of the leader's term, which the holders acknowledged.
CountsWereAcknowledged ==
  \A k \in 1 .. Len(committed) :
    LET c == countOf[k]
        t == committed[k].term
    IN  /\ Has(termLog[t], t, c.index) /\ c.index \in k .. commitOf[t]
        /\ \A v \in c.holders : c.index <= acked[v][t]

\* The holders were enough in that view.
HoldersCanDecide == \A k \in 1 .. Len(committed) : CanDecide(countOf[k].view.by, countOf[k].holders)

\* The term in which an entry is lost never gets the entry.
LostIsLacking ==
  \A t \in Terms, i \in Indexes : lostIn[t][i] # 0 => ~Has(termLog[lostIn[t][i]], t, i)

-----------------------------------------------------------------------------
(* Consequences: logs, and what is committed *)

\* The terms in a log never fall.
TermsRise ==
  \A t \in Terms : \A i, j \in 1 .. Len(termLog[t]) : j <= i => termLog[t][j].term <= termLog[t][i].term

\* Log Matching holds for the logs of terms.
TermLogsMatch ==
  \A t, u \in Terms : \A i \in 1 .. Len(termLog[t]) : \A j \in 1 .. i :
    i <= Len(termLog[u]) /\ termLog[t][i].term = termLog[u][i].term => termLog[t][j] = termLog[u][j]

\* The log of a server is that of its point.
LogsArePoints ==
  \A s \in Server :
    /\ Point(LastTerm(s), LastIndex(s))
    /\ \A k \in 1 .. LastIndex(s) : log[s][k] = termLog[LastTerm(s)][k]

\* Its last entry has its highest term.
LastTermIsHighest ==
  \A s \in Server : LastTerm(s) <= currentTerm[s] /\ \A i \in 1 .. Len(log[s]) : log[s][i].term <= LastTerm(s)

\* An entry is committed in a term that has a leader: its own term, or a later one.
CommittedIsNotAhead ==
  \A k \in 1 .. Len(committed) : committed[k].entry.term <= committed[k].term /\ Elected(committed[k].term)

\* A point, or a server, has the committed entry at b.
Covers(t, n, b) == b = 0 \/ (b \in 1 .. n /\ b <= Len(committed) /\ Has(termLog[t], committed[b].entry.term, b))
Holds(s, b)     == b = 0 \/ (b \in 1 .. Len(committed) /\ HoldsCommitted(s, b))

\* A server that has a committed entry has those before it.
HoldsWhatIsBefore ==
  \A s \in Server : \A b, k \in 1 .. Len(committed) : k <= b /\ HoldsCommitted(s, b) => HoldsCommitted(s, k)

\* A term is won with all that earlier terms ever commit.
WinsCoverCommitted ==
  \A k \in 1 .. Len(committed), u \in Terms :
    committed[k].term < u /\ Elected(u) => Covers(wonAt[u].term, wonAt[u].length, k)

\* The view that committed an index has all committed entries up to it.
CountsCoverCommitted ==
  \A k, b \in 1 .. Len(committed) : b <= k => Covers(countOf[k].view.term, countOf[k].view.length, b)

-----------------------------------------------------------------------------
(* Consequences: the view of a server is what the spec computes from its log *)

\* `at` has the index of the latest configuration.
LatestIsAt == \A s \in Server : LatestConfigurationIndex(log[s]) = At(s).index

\* The two guards of GoesByApplied bound how far a server lags.
GuardsBoundTheLag ==
  \A s \in Server : (AtMostOneChangeIsUnapplied(s) => KeepsUp(s)) /\ (EveryChangeIsApplied(s) => ~Lags(s))

\* `at` has the index of the configuration that the server goes by.
IndexInForceIsAt ==
  \A s \in Server : KeepsUp(s) => LatestConfigurationIndex(LogOfMembers(s)) = IndexInForce(s)

\* So it has that configuration.
InForceIsAt == \A s \in Server : KeepsUp(s) => Voters(ConfigurationOf(s)) = InForce(s)

\* Votes that the spec finds enough are enough in the view.
EnoughVotesDecide == \A s \in Server : Suffice(s, votesGranted[s]) => Decide(s, votesGranted[s])

\* So are the holders of an entry.
EnoughHoldersDecide ==
  \A s \in Server : \A i \in 1 .. Len(log[s]) :
    log[s][i].term = currentTerm[s] /\ Suffice(s, HoldersOf(s, i)) => Decide(s, HoldersOf(s, i))

\* A server has its own base, which is committed.  For a candidate, an earlier term committed it.
OwnBaseIsCommitted ==
  \A s \in Server : KeepsUp(s) =>
    /\ Holds(s, BaseOf(s))
    /\ CommittedBy(BaseOf(s), IF role[s] = Candidate THEN currentTerm[s] - 1 ELSE currentTerm[s])

-----------------------------------------------------------------------------
(* Consequences: views that hold each other's base are near, so their majorities meet *)

Near(c, d) ==
  \/ c.voters = d.voters \/ OneApart(c.voters, d.voters) \/ OneApart(d.voters, c.voters)
  \/ IsJoint(c) /\ c.newVoters = d.voters
  \/ IsJoint(d) /\ d.newVoters = c.voters

Share(t, n, u, m, b) == Point(t, n) /\ Point(u, m) /\ Covers(t, n, b) /\ Covers(u, m, b)

\* The point b has the configuration c at the index k: as one of its last two, or before them.
HasChange(b, k, c) ==
  /\ k <= b.previous \/ k = b.index
  /\ k = b.index => c = b.now
  /\ k = b.previous => c = b.before

\* Two points agree on the changes in the part that they share.
SharedChangesAgree ==
  \A t, u \in Terms, n, m \in Indexes :
    LET a == at[t][n]
    IN  /\ \A b \in {a.previous, a.base} : Share(t, n, u, m, b) => HasChange(at[u][m], a.previous, a.before)
        /\ Share(t, n, u, m, a.index) => HasChange(at[u][m], a.index, a.now)

\* Both points have a change that follows the same one.
Siblings(t, n, u, m) ==
  /\ Point(t, n) /\ Point(u, m) /\ at[t][n].previous = at[u][m].previous
  /\ at[t][n].index > 0 /\ at[u][m].index > 0

TermOfChange(t, n) == termLog[t][at[t][n].index].term

\* A sibling that has the base of a change is not older than that base.  OwnTermIsCommitted uses this.
SiblingIsNotOlder ==
  \A t, u \in Terms, n, m \in Indexes :
    Siblings(t, n, u, m) /\ Share(t, n, u, m, at[t][n].base)
      => TermAt(termLog[t], at[t][n].base) <= TermOfChange(u, m)

\* Siblings of one term are the same change.
SiblingsOfOneTermAreOne ==
  \A t, u \in Terms, n, m \in Indexes :
    Siblings(t, n, u, m) /\ TermOfChange(t, n) = TermOfChange(u, m) => at[t][n].now = at[u][m].now

\* Appended configurations are near: they are equal, successive, or siblings of which one keeps the voters.
AppendedAreNear ==
  ~ByApplied => \A t, u \in Terms, n, m \in Indexes :
    Share(t, n, u, m, at[t][n].base) /\ Share(t, n, u, m, at[u][m].base) => Near(at[t][n].now, at[u][m].now)

LastTwo(a) == {[base |-> a.index, by |-> a.now], [base |-> a.previous, by |-> a.before]}

\* Applied configurations are near: they are equal or successive.
AppliedAreNear ==
  \A t, u \in Terms, n, m \in Indexes : \A v \in LastTwo(at[t][n]), w \in LastTwo(at[u][m]) :
    Share(t, n, u, m, v.base) /\ Share(t, n, u, m, w.base) => Near(v.by, w.by)

ShareBases(s, v) == \A b \in {BaseOf(s), v.base} : Share(LastTerm(s), LastIndex(s), v.term, v.length, b)

\* So a server is near the view of a win, or of a count, with which it shares both bases.
ViewsAreNear ==
  \A s \in Server :
    /\ \A u \in Terms : Elected(u) /\ ShareBases(s, wonAt[u]) => Near(InForce(s), wonAt[u].by)
    /\ \A k \in 1 .. Len(committed) : ShareBases(s, countOf[k].view) => Near(InForce(s), countOf[k].view.by)

\* A later win has the server's base anyway.  So it is near if the server has the base of the win.
LaterWinsAreNear ==
  \A s \in Server, u \in Terms :
    (/\ KeepsUp(s) /\ Elected(u) /\ Holds(s, wonAt[u].base)
     /\ currentTerm[s] < u \/ (currentTerm[s] = u /\ role[s] = Candidate)) => Near(InForce(s), wonAt[u].by)

\* A server that lacks a committed entry, but has the base of its count, is near that count.
MissedCountsAreNear ==
  \A s \in Server, k \in 1 .. Len(committed) :
    KeepsUp(s) /\ ~HoldsCommitted(s, k) /\ Holds(s, countOf[k].view.base) => Near(InForce(s), countOf[k].view.by)

-----------------------------------------------------------------------------
(* Consequences: what RaftLemmas takes from majorities *)

\* A term has all that was committed before one of its entries was lost, up to the loser's base.
LosersBaseIsKnown ==
  \A t \in Terms, i \in Indexes : Has(termLog[t], t, i) /\ lostIn[t][i] # 0 =>
    LET b == wonAt[lostIn[t][i]].base
    IN  b > 0 => b <= Len(committed) /\ b <= Len(termLog[t]) /\ termLog[t][b] = committed[b].entry

\* So a leader is near the first term that lacks its entry.  This gives CountedIsNotLost.
LoserIsNear ==
  \A s \in Server : \A i \in 1 .. Len(log[s]) :
    role[s] = Leader /\ log[s][i].term = currentTerm[s] /\ lostIn[currentTerm[s]][i] # 0
      => Near(InForce(s), wonAt[lostIn[currentTerm[s]][i]].by)

\* The entry at which an index was counted is not lost.
CountsAreNotLost ==
  \A k \in 1 .. Len(committed) : countOf[k].index > 0 /\ lostIn[committed[k].term][countOf[k].index] = 0

Wins(s)     == role[s] = Candidate /\ Decide(s, votesGranted[s])
Lacks(s, k) == role[s] = Candidate /\ committed[k].term < currentTerm[s] /\ ~HoldsCommitted(s, k)

\* A candidate that lacks a committed entry has no vote from its holders.
HoldersRefuseWhoLacks ==
  \A s \in Server, k \in 1 .. Len(committed) :
    Lacks(s, k) => \A v \in countOf[k].holders : v \notin votesGranted[s]

\* If it wins anyway, it also lacks the base of that count, which is lower.
WinnerLacksNothingFirst ==
  \A s \in Server, k \in 1 .. Len(committed) : Wins(s) /\ Lacks(s, k) => ~Holds(s, countOf[k].view.base)

\* By induction, a winner lacks nothing.  This gives CommitsAreNotLost.
WinnerHasCommitted ==
  \A k \in Indexes : \A s \in Server : k \in 1 .. Len(committed) /\ Wins(s) => ~Lacks(s, k)

\* It has the base of any other win of its term, since an earlier term committed that.
WinnerHasRivalsBase ==
  \A s \in Server : Wins(s) /\ Elected(currentTerm[s]) => Holds(s, wonAt[currentTerm[s]].base)

\* So two winners of one term are near.  This gives WinnerIsFirst.
WinnersAreNear ==
  \A s \in Server : Wins(s) /\ Elected(currentTerm[s]) => Near(InForce(s), wonAt[currentTerm[s]].by)

-----------------------------------------------------------------------------
(* Consequences: what RaftMembership promises *)

\* The holders of a count keep the entry that was counted, and so the committed one.
HoldersKeepCounted ==
  \A k \in 1 .. Len(committed) : \A v \in countOf[k].holders :
    Has(log[v], committed[k].term, countOf[k].index) /\ HoldsCommitted(v, k)

\* A log that is at least as up-to-date as the counted entry has the committed one.
UpToDateLogsHoldCommitted ==
  \A s \in Server, k \in 1 .. Len(committed) :
    LET t == committed[k].term
    IN  t < LastTerm(s) \/ (t = LastTerm(s) /\ k <= LastIndex(s)) => HoldsCommitted(s, k)

\* So the holders would vote only for a server that has it.
HoldersWouldRefuse ==
  \A s \in Server, k \in 1 .. Len(committed) : \A v \in countOf[k].holders :
    WouldVoteFor(v, s) => HoldsCommitted(s, k)

\* The second conjunct follows from the first.  z3 needs it to find the instance for k.
IsCounted(k) == k \in 1 .. Len(committed) /\ countOf[k].view.base < k

CouldWin(s) == Decide(s, {p \in Server : WouldVoteFor(p, s)})

\* A server that could win, and is near a count, needs a holder's vote.  So it has the entry.
ElectableNeedsHolder ==
  \A s \in Server, k \in 1 .. Len(committed) :
    CouldWin(s) /\ Near(InForce(s), countOf[k].view.by) => HoldsCommitted(s, k)

\* So if it lacks the entry, it also lacks the base of the count, which is lower.
ElectableLacksNothingFirst ==
  \A s \in Server, k \in 1 .. Len(committed) :
    LET b == countOf[k].view.base
    IN  CouldWin(s) /\ ~HoldsCommitted(s, k) => b < k /\ IsCounted(b) /\ ~HoldsCommitted(s, b)

\* By induction, it has all of them.  This gives CommittedIsDurable.
ElectableHasCommitted ==
  \A k \in Indexes : \A s \in Server : IsCounted(k) /\ CouldWin(s) => HoldsCommitted(s, k)

\* OneChangeAtATime without Cardinality, which the prover has only for servers.
OneChangeIsUncommitted ==
  \A s \in Server : \A i, j \in ConfigurationIndexes(log[s]) : i > Len(committed) /\ j > Len(committed) => i = j

-----------------------------------------------------------------------------
(* The outline, and the proof hints for z3 *)

MembershipInvariant ==
  <<CommitsAreNotLost, PointsAreTrue, FixedMembersStay, ChangesFollowRules, BasesAreCommitted,
    CountsAreCommitted, CandidatesAreAhead, LeadersKeepUp, WinsHaveViews, WinsAreAtPoints,
    ElectorsCanDecide, CountsHaveViews, CountsWereAcknowledged, HoldersCanDecide, LostIsLacking>>

MembershipConsequences ==
  <<LaterLeadersHaveCommits, LaterLeadersHaveCommitted, TermsRise, TermLogsMatch, LogsArePoints,
    LastTermIsHighest, CommittedIsNotAhead, HoldsWhatIsBefore, WinsCoverCommitted,
    CountsCoverCommitted, LatestIsAt, GuardsBoundTheLag, IndexInForceIsAt, InForceIsAt,
    EnoughVotesDecide, EnoughHoldersDecide, OwnBaseIsCommitted, SharedChangesAgree,
    SiblingIsNotOlder, SiblingsOfOneTermAreOne, AppendedAreNear, AppliedAreNear, ViewsAreNear,
    LaterWinsAreNear, MissedCountsAreNear, LosersBaseIsKnown, LoserIsNear, CountedIsNotLost,
    CountsAreNotLost, HoldersRefuseWhoLacks, WinnerLacksNothingFirst, WinnerHasCommitted,
    WinnerHasRivalsBase, WinnersAreNear, WinnerIsFirst, HoldersKeepCounted,
    UpToDateLogsHoldCommitted, HoldersWouldRefuse, ElectableNeedsHolder, ElectableLacksNothingFirst,
    ElectableHasCommitted, CommittedIsDurable, OneChangeIsUncommitted>>

Points   == <<LogsArePoints, PointsAreTrue>>
Appends  == <<Leaders, LogsArePoints, CandidatesAreAhead, TermsRise>>
Decision == <<LargerSetHasMore, InForceIsAt, GuardsBoundTheLag, LeadersKeepUp, FixedMembersStay>>
Matching == <<LaterLeadersHaveCommitted, CommittedIsNotAhead, TermLogsFollowLeaders>>

ViewTypesBy == <<LatestIsAt>>
PointsAreTrueBy == <<Appends>>
ChangesFollowRulesBy == <<Appends, InForceIsAt, GuardsBoundTheLag>>
BasesAreCommittedBy == <<Appends, NoEntryIsAhead, CommitIndexesAreTrue>>
CandidatesAreAheadBy == <<NoEntryIsAhead, CommitIndexesAreTrue>>
LeadersKeepUpBy == <<LeaderHasTermLog, LogsArePoints, GuardsBoundTheLag, FixedMembersStay>>
WinsHaveViewsBy == <<Leaders, LogsArePoints, OwnBaseIsCommitted, EnoughVotesDecide>>
WinsAreAtPointsBy == <<Leaders>>
ElectorsCanDecideBy == <<EnoughVotesDecide>>
CountsHaveViewsBy == <<Leaders, LastTermIsHighest, OwnBaseIsCommitted, LeadersKeepUp>>
CountsWereAcknowledgedBy == <<Leaders, AcknowledgementsAreTrue>>
HoldersCanDecideBy == <<EnoughHoldersDecide>>
LostIsLackingBy == <<Leaders, LostWasNotAcknowledged>>
TermsRiseBy == <<TermLogsFollowLeaders, NoEntryIsAhead>>
TermLogsMatchBy == <<TermLogsFollowLeaders>>
LogsArePointsBy == <<LogsFollowLeaders>>
LastTermIsHighestBy == <<LogsArePoints, NoEntryIsAhead>>
CommittedIsNotAheadBy == <<CommittedWasCounted, NoEntryIsAhead>>
HoldsWhatIsBeforeBy == <<Matching, LogsFollowLeaders>>
WinsCoverCommittedBy == <<Matching, WinsAreAtPoints>>
CountsCoverCommittedBy ==
  <<LaterLeadersHaveCommitted, CommittedWasCounted, CountsAreCommitted, CountsHaveViews>>
LatestIsAtBy == <<Points>>
GuardsBoundTheLagBy == <<Points>>
IndexInForceIsAtBy == <<Points>>
InForceIsAtBy == <<Points, IndexInForceIsAt>>
EnoughVotesDecideBy == <<Decision>>
EnoughHoldersDecideBy == <<Decision>>
OwnBaseIsCommittedBy ==
  <<LogsArePoints, BasesAreCommitted, Commits, CandidatesAreAhead, NoEntryIsAhead>>
SharedChangesAgreeBy == <<PointsAreTrue, TermLogsMatch>>
SiblingIsNotOlderBy == <<PointsAreTrue, TermLogsMatch, TermsRise>>
SiblingsOfOneTermAreOneBy == <<PointsAreTrue, TermLogsFollowLeaders>>
AppendedAreNearBy ==
  <<ChangesFollowRules, SharedChangesAgree, SiblingIsNotOlder, SiblingsOfOneTermAreOne>>
AppliedAreNearBy == <<ChangesFollowRules, SharedChangesAgree>>
ViewsAreNearBy == <<AppendedAreNear, AppliedAreNear, WinsHaveViews, CountsHaveViews>>
LaterWinsAreNearBy ==
  <<ViewsAreNear, LogsArePoints, OwnBaseIsCommitted, WinsHaveViews, WinsCoverCommitted>>
MissedCountsAreNearBy ==
  <<ViewsAreNear, LogsArePoints, OwnBaseIsCommitted, CountsHaveViews, CountsCoverCommitted,
    HoldsWhatIsBefore>>
LosersBaseIsKnownBy ==
  <<Matching, WinsHaveViews, LostIsLacking, LostWasNotAcknowledged, LossIsRecorded>>
LoserIsNearBy ==
  <<LosersBaseIsKnown, LaterWinsAreNear, LeaderHasTermLog, LeadersKeepUp, LostWasNotAcknowledged>>
CountsAreNotLostBy ==
  <<CountsWereAcknowledged, LostIsLacking, LostWasNotAcknowledged, CountsAreCommitted,
    LaterLeadersHaveCommitted>>
HoldersRefuseWhoLacksBy ==
  <<CountsWereAcknowledged, CountsAreNotLost, VotesAreTrue, CandidateHasWhatVotersHad,
    CommittedWasCounted, LogsFollowLeaders>>
WinnerLacksNothingFirstBy ==
  <<NearMajoritiesMeet, HoldersRefuseWhoLacks, MissedCountsAreNear, HoldersCanDecide>>
WinnerHasCommittedBy == <<"Induction", WinnerLacksNothingFirst, CountsHaveViews>>
WinnerHasRivalsBaseBy == <<WinnerHasCommitted, WinsHaveViews>>
WinnersAreNearBy == <<WinnerHasRivalsBase, LaterWinsAreNear>>
HoldersKeepCountedBy ==
  <<CountsWereAcknowledged, CountsAreNotLost, AcknowledgedIsKept, CommittedWasCounted,
    LogsFollowLeaders>>
UpToDateLogsHoldCommittedBy ==
  <<LogsArePoints, LaterLeadersHaveCommitted, CommittedIsNotAhead, TermsRise>>
HoldersWouldRefuseBy == <<HoldersKeepCounted, UpToDateLogsHoldCommitted, LastTermIsHighest>>
ElectableNeedsHolderBy == <<NearMajoritiesMeet, HoldersWouldRefuse, HoldersCanDecide>>
ElectableLacksNothingFirstBy == <<ElectableNeedsHolder, MissedCountsAreNear, CountsHaveViews>>
ElectableHasCommittedBy == <<"Induction", ElectableLacksNothingFirst>>
CommittedIsDurableBy == <<ElectableHasCommitted, CountsHaveViews, InForceIsAt, GuardsBoundTheLag>>
OneChangeIsUncommittedBy == <<Points, BasesAreCommitted>>
SuccessiveMajoritiesMeetStepBy == <<NearMajoritiesMeet>>

WinnerIsFirstByInstead ==
  <<NearMajoritiesMeet, WinnersAreNear, EnoughVotesDecide, ElectorsCanDecide, VotesAreTrue,
    ElectorsVoted, LeadersAreRecorded>>
CountedIsNotLostByInstead ==
  <<NearMajoritiesMeet, LoserIsNear, EnoughHoldersDecide, ElectorsCanDecide, LostWasNotAcknowledged,
    LeaderHasTermLog, AcknowledgementsAreTrue>>
CommitsAreNotLostByInstead ==
  <<CountedIsNotLost, EnoughVotesDecide, WinnerHasCommitted, CountsAreCommitted,
    CommitsWereAcknowledged, LaterLeadersHaveCommitted>>
=============================================================================
