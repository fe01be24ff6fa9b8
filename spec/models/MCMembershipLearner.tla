------------------------- MODULE MCMembershipLearner --------------------------
(***************************************************************************)
(* A server joins: s4 is a learner at first, then a voter beside the three *)
(* others. Anybody may begin a term.                                       *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCMembershipApplied.
EXTENDS MCMembership

CONSTANTS s1, s2, s3, s4

FirstLeads == LaterInit(s1, <<EmptyEntry>>)

WithLearner == [Only({s1, s2, s3}) EXCEPT !.learners = {s4}]

LearnsThenVotes(s) ==
  IF s4 \in ConfigurationOf(s).learners THEN {Only(Server)} ELSE {WithLearner}

Others == Permutations({s2, s3})

=============================================================================
