------------------------- MODULE ForgottenSafeRules -------------------------
(* What is left of each rule of SafeRaft when it is forgotten.  With any   *)
(* of these in place of its rule, the proof loses an obligation.           *)
EXTENDS SafeRaft

ForgottenTermGrows(s, t)            == TRUE
ForgottenVoteIsFree(s)              == TRUE
ForgottenVoteIsRecorded(s, m)       == currentTerm[s] = m.term
ForgottenLogIsUpToDate(s, m)        == TRUE
ForgottenVoteIsOfThisTerm(s, m)     == m.term <= currentTerm[s]
ForgottenCampaignsOnce(s)           == role[s] = Follower
ForgottenIsCandidate(s)             == campaigned[s] = currentTerm[s]
ForgottenClaimsOwnLog(s, i, t)      == TRUE
ForgottenTermOfElection(s)          == TRUE
ForgottenContinuesStart(s)          == currentTerm[s] >= Start.firstTerm /\ LastIndex(s) >= Len(Start.committed)

ForgottenIsLeader(s)                == TRUE
ForgottenTakesCommands(s)           == TRUE
ForgottenMayBeOverwritten(s)        == TRUE
ForgottenRequestIsOfThisTerm(s, m)  == m.term <= currentTerm[s]
ForgottenResponseIsOfThisTerm(s, m) == m.term <= currentTerm[s]
ForgottenMatches(s, m, i)           == Shows(m, i)
ForgottenConflicts(s, m, i)         == Shows(m, i)
ForgottenPreviousTermMatches(s, m)  == Shows(m, LastIndex(s))
ForgottenKeepsPromise(s, n)         == TRUE
ForgottenAcknowledgedIndex(s, i)    == TRUE

ForgottenEntryIsOfThisTerm(s, i)    == TRUE
ForgottenIsCommitted(s, i)          == TRUE
ForgottenCommitIndexWithin(s, m, i) == m.term <= currentTerm[s] /\ i <= m.leaderCommit
ForgottenMayApply(s, i)             == TRUE
ForgottenAllServersHold(s, i)       == \A p \in Latest(s).voters \cup Latest(s).newVoters : matchIndex[s][p] >= i

ForgottenKeepsShownTerm(s, t)       == TRUE
ForgottenShownVote(s, t)            == Nil
ForgottenExtendsLog(s, m)           == m.term <= currentTerm[s]
ForgottenLedThisTerm(s)             == lastLed[s].term > 0
ForgottenHasWholeLog(s)             == TRUE

ForgottenStoresCommands(s)          == TRUE
ForgottenCommandIsStored(s, i)      == TRUE

ForgottenSnapshotMatchesLog(s, m)   == m.commit <= LastIndex(s)
ForgottenSnapshotIsNews(s, m)       == m.commit > commitIndex[s]
ForgottenSnapshotIsComplete(m)      == TRUE
ForgottenCommitIsNotAhead(s, m)     == TRUE

ForgottenIsMajority(servers, voters) == 2 * Cardinality(servers \cap voters) >= Cardinality(voters)
ForgottenNewVotersAgree(servers, c)  == TRUE
ForgottenLatestCounts(s)             == TRUE
ForgottenPreviousElects(s)           == TRUE
ForgottenPreviousCommits(s, i)       == TRUE
ForgottenHoldersOf(s, i)             == {p \in Server : matchIndex[s][p] + 1 >= i}

ForgottenUsesMajorities(s)           == TRUE
ForgottenLatestChangeIsCommitted(s)  == TRUE
ForgottenMajoritiesMeet(v, w)        == v \cap w # {}
ForgottenQuorumsMeet(now, next)      == TRUE
ForgottenIsOneVoterApart(old, new)   == TRUE
ForgottenBeginsJointPhase(now, next) == TRUE
ForgottenEndsJointPhase(now, next)   == TRUE
ForgottenOwnTermIsCommitted(s)       == TRUE
ForgottenHasOneVoter(s)              == TRUE
ForgottenKeepsLastSet(now, next)     == TRUE
ForgottenMayGoOn(s)                  == TRUE
ForgottenMayGoBack(s)                == TRUE
=============================================================================
