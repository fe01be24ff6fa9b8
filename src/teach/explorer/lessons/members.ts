/** Lessons on changes of the members: section 6, and the flaw that was found in 2015. */

import type { Lesson } from "./lesson.ts";
import { elected, S1_LEADS, sent } from "./moves.ts";

/** s1 leads term 1 of three voters, and its first entry is committed. */
const FIRST_ENTRY_COMMITTED = [
  ...S1_LEADS,
  "s1 ClientRequest x",
  ...sent("s1", ["s2", "s3"]),
  "s1 AdvanceCommitIndex 1",
] as const;

export const addedServer: Lesson = {
  id: "add-server",
  title: "Adding a server",
  about: "A new server first gets the log, and then a vote.",
  section: "6",
  servers: 4,
  voters: 3,
  pages: [
    {
      moves: [...FIRST_ENTRY_COMMITTED],
      text: "s1 leads term 1. Its cluster has three members. “x” is on s1, s2 and s3. s4 is new: it is outside of the cluster, and its log is empty.",
      question: {
        ask: "Why not give s4 a vote at once?",
        answers: [
          {
            text: "Until it has the log, it helps no majority",
            isRight: true,
            because:
              "With four voters, a majority is three. s4 cannot acknowledge new entries before it has the old ones. If one other server fails meanwhile, nothing is committed.",
          },
          {
            text: "It could become leader with its empty log",
            isRight: false,
            because:
              "Voters reject a candidate whose log is less up-to-date than theirs. So s4 cannot win before it has every committed entry.",
          },
          {
            text: "The members of a cluster cannot change while it runs",
            isRight: false,
            because:
              "They can. The leader appends an entry with the new members, and replicates it like any other.",
          },
        ],
      },
    },
    {
      moves: ["s1 ChangeConfiguration s1,s2,s3+s4"],
      text: "The leader appends an entry with the members: s1, s2 and s3 vote, and s4 learns. A learner gets entries and has no vote. Each server uses the latest members in its log, even before that entry is committed.",
    },
    {
      moves: [
        ...sent("s1", ["s4"], "0+2"),
        ...sent("s1", ["s2"], "1+1"),
        "s1 AdvanceCommitIndex 2",
      ],
      text: "s4 gets the whole log. “x” is on s1, s2, s3 and s4. s1 counts itself and s2: 2 of 3 voters are a majority. The commit index of s1 is 2.",
    },
    {
      moves: ["s1 ChangeConfiguration s1,s2,s3,s4"],
      text: "Now s4 gets its vote. LatestChangeIsCommitted is true: the last change is finished. IsOneVoterApart is true: only one voter is new. So each majority of the old three shares a server with each majority of the new four.",
    },
    {
      moves: [
        ...sent("s1", ["s4"], "2+1"),
        ...sent("s1", ["s2"], "2+1"),
        "s1 AdvanceCommitIndex 3",
      ],
      text: "s1, s2 and s4 have the entry: 3 of 4, a majority. The commit index of s1 is 3, and s4 is a full member. A server is removed in the same way.",
      violated: [],
    },
  ],
};

export const jointConsensus: Lesson = {
  id: "joint-consensus",
  title: "Joint consensus",
  about: "Several servers are replaced at once. For a while, two majorities are needed.",
  section: "6",
  servers: 5,
  voters: 3,
  pages: [
    {
      moves: [...FIRST_ENTRY_COMMITTED],
      text: "s1 leads term 1. s2 and s3 run on old machines. s4 and s5 are to take their place, both at once.",
    },
    {
      moves: [],
      notEnabled: "s1 ChangeConfiguration s1,s4,s5",
      text: "ChangeConfiguration is impossible for s1 in one step. IsOneVoterApart is false: two voters would go, and two would come. If that were allowed, s2 and s3 could elect a leader by the old members, while s1, s4 and s5 commit by the new ones.",
    },
    {
      moves: ["s1 ChangeConfiguration s1,s2,s3/s1,s4,s5"],
      text: "So the leader begins a joint phase. The entry has both sets of voters: s1, s2, s3 and s1, s4, s5. Until the phase ends, every decision needs a majority of each set.",
      question: {
        ask: "Suppose that s1, s4 and s5 have the entry: three of five servers. Is it committed?",
        answers: [
          {
            text: "No: it has a majority of the new set only",
            isRight: true,
            because:
              "Of the old set, only s1 has it: one of three. s2 and s3 could still elect a leader that never heard of the change.",
          },
          {
            text: "Yes: three of five is a majority",
            isRight: false,
            because:
              "The two sets are counted one by one. One majority of all five servers is not a majority of each set.",
          },
          {
            text: "Yes: the new members decide from now on",
            isRight: false,
            because:
              "They decide alone only after the joint phase. Until then the old set counts too.",
          },
        ],
      },
    },
    {
      moves: [...sent("s1", ["s4"], "0+2"), ...sent("s1", ["s5"], "0+2")],
      notEnabled: "s1 AdvanceCommitIndex 2",
      text: "s4 and s5 have the whole log. AdvanceCommitIndex is impossible for s1: of the old set, it counts 1 of 3, no majority.",
    },
    {
      moves: [...sent("s1", ["s2"], "1+1"), "s1 AdvanceCommitIndex 2"],
      text: "s2 has the entry too. Now s1 counts a majority of each set. The commit index of s1 is 2.",
    },
    {
      moves: [
        "s1 ChangeConfiguration s1,s4,s5",
        ...sent("s1", ["s4"], "2+1"),
        "s1 AdvanceCommitIndex 3",
      ],
      text: "The leader ends the joint phase with an entry that has the new voters alone. s1 and s4 have it: 2 of 3, a majority. s2 and s3 can be switched off.",
      violated: [],
    },
  ],
};

export const withoutJoint: Lesson = {
  id: "without-joint-consensus",
  title: "Without a joint phase",
  about: "Figure 10: two majorities that do not meet, and a committed entry that is lost.",
  section: "6",
  servers: 5,
  voters: 3,
  pages: [
    {
      moves: [...FIRST_ENTRY_COMMITTED, "forget IsOneVoterApart"],
      text: "The same cluster, with one rule removed from the specification and from the code: IsOneVoterApart. A leader may now replace several voters in one step.",
    },
    {
      moves: ["s1 ChangeConfiguration s1,s4,s5"],
      text: "s1 replaces s2 and s3 by s4 and s5. It uses the new members at once. s2 and s3 have not heard of the change, and use the old ones. Successive Majorities Meet is violated: the old and the new members can now decide without each other.",
      violated: ["SuccessiveMajoritiesMeet"],
    },
    {
      moves: [...sent("s1", ["s4"], "0+2"), "s1 AdvanceCommitIndex 2"],
      text: "s1 and s4 have the entry: 2 of 3, a majority of the new members. The commit index of s1 is 2. Committed Is Durable is violated: s2 and s3 can elect a leader that lacks the entry.",
      violated: ["SuccessiveMajoritiesMeet", "CommittedIsDurable"],
      question: {
        ask: "Next, s2 hears from no leader, and starts an election. Whose votes does it need?",
        answers: [
          {
            text: "Its own and that of s3",
            isRight: true,
            because:
              "s2 uses the members in its own log: s1, s2 and s3. Two of those are a majority.",
          },
          {
            text: "Two of s1, s4 and s5",
            isRight: false,
            because: "s2 has never received the entry with those members.",
          },
          {
            text: "None: it is no longer a member",
            isRight: false,
            because: "s2 does not know that. In its log it is one of three members.",
          },
        ],
      },
    },
    {
      moves: elected("s2", "s3"),
      text: "s3 has voted for s2. s2 leads term 2, and lacks an entry that is committed. Leader Completeness is violated. The majorities s1, s4 and s2, s3 have no server in common.",
      violated: ["SuccessiveMajoritiesMeet", "CommittedIsDurable", "LeaderCompleteness"],
    },
  ],
};

export const flawOf2015: Lesson = {
  id: "flaw-of-2015",
  title: "The flaw of 2015",
  about: "Changes of one voter were thought to be safe. One more rule was needed.",
  section: "6",
  servers: 4,
  voters: 4,
  pages: [
    {
      moves: [...FIRST_ENTRY_COMMITTED, ...sent("s1", ["s4"], "0+1")],
      text: "Raft’s author described a simpler way: change one voter at a time, without a joint phase. In 2015 he found a flaw in it. s1 leads term 1 of four servers. “x” is on s1, s2, s3 and s4.",
    },
    {
      moves: ["s1 ChangeConfiguration s1,s3,s4"],
      text: "s1 removes s2. It has not sent the entry to anybody yet. s1 uses the new members, and the others use the old ones.",
    },
    {
      moves: [
        "s2 Timeout",
        "s1 HandleRequestVoteRequest s2",
        "s3 HandleRequestVoteRequest s2",
        "s4 HandleRequestVoteRequest s2",
        "s2 HandleRequestVoteResponse s3",
        "s2 HandleRequestVoteResponse s4",
        "s2 BecomeLeader",
      ],
      text: "The timer of s2 elapses. s3 and s4 have voted for s2: with its own vote, 3 of 4, a majority. s2 leads term 2, and knows nothing of the change that s1 began.",
    },
    {
      moves: [],
      notEnabled: "s2 ChangeConfiguration s2,s3,s4",
      text: "s2 wants to remove s1. ChangeConfiguration is impossible for s2. OwnTermIsCommitted is false: a leader must first commit an entry of its own term. This is the rule that was missing until 2015.",
      question: {
        ask: "What does an entry of its own term change?",
        answers: [
          {
            text: "The change that s1 began can no longer win",
            isRight: true,
            because:
              "A majority then has an entry of term 2. It rejects s1, whose last entry is of term 1. So only one of the two changes can survive.",
          },
          {
            text: "s2 learns what s1 has in its log",
            isRight: false,
            because: "It does not: entries go from the leader to the others, never back.",
          },
          {
            text: "Nothing: it only costs time",
            isRight: false,
            because: "Go on and see what happens without it.",
          },
        ],
      },
    },
    {
      moves: [
        "forget OwnTermIsCommitted",
        "s2 ChangeConfiguration s2,s3,s4",
        ...sent("s2", ["s3"], "1+1"),
        "s2 AdvanceCommitIndex 2",
      ],
      text: "Now without the rule. s2 removes s1, and sends the entry to s3. Of its members s2, s3 and s4, 2 of 3 have it: a majority. The commit index of s2 is 2. Committed Is Durable is violated: s1 and s4 can elect a leader that lacks the entry.",
      violated: ["CommittedIsDurable"],
    },
    {
      moves: elected("s1", "s4"),
      text: "s1 starts an election. Its members are s1, s3 and s4, and s4 has voted for s1: 2 of 3, a majority. s1 leads term 3, and lacks the entry that s2 committed. Leader Completeness is violated.",
      violated: ["CommittedIsDurable", "LeaderCompleteness"],
    },
  ],
};
