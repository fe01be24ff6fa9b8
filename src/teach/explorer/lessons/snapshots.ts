/** A lesson on log compaction: section 7. */

import type { Lesson } from "./lesson.ts";
import { sent } from "./moves.ts";

export const snapshots: Lesson = {
  id: "snapshots",
  title: "Snapshots",
  about: "How a log is kept short, and how a follower gets what was deleted.",
  section: "7",
  servers: 3,
  pages: [
    {
      moves: [
        "s1 Timeout",
        "s2 HandleRequestVoteRequest s1",
        "s3 HandleRequestVoteRequest s1",
        "s1 HandleRequestVoteResponse s2",
        "s1 BecomeLeader",
        "partition s1 s2 | s3",
        "s1 ClientRequest x=1",
        "s1 ClientRequest x=2",
        "s1 ClientRequest y=7",
        ...sent("s1", ["s2"]),
        "s1 AdvanceCommitIndex 3",
        "s1 Apply 3",
      ],
      text: "s3 is cut off. With s2, the leader s1 has committed three commands, and applied them. On s1, x is 2 and y is 7. The log would grow for ever, though nobody needs x=1 any more.",
      question: {
        ask: "Up to where may s1 delete its log?",
        answers: [
          {
            text: "Up to what it has applied",
            isRight: true,
            because:
              "What is applied is committed, so no leader can overwrite it. Its effect is in the state machine.",
          },
          {
            text: "Up to the end, always",
            isRight: false,
            because:
              "Another leader may still overwrite an entry that is not committed. A snapshot that contains it could not be undone.",
          },
          {
            text: "Up to what every server has",
            isRight: false,
            because:
              "Then one server that is down would make every log grow. A follower that needs a deleted entry gets the snapshot.",
          },
        ],
      },
    },
    {
      moves: ["s1 CompactLog 2"],
      text: "MayCompact is true: index 2 is applied. s1 persists a snapshot of its state up to index 2, and deletes those two entries. It keeps the index and term of the last one, for later requests. The third entry stays in the log. (The specification keeps whole logs, to check the properties. This page shows what a server has.)",
    },
    {
      moves: ["heal"],
      notEnabled: "s1 SendAppendEntries s3 0+3",
      text: "s3 is back. The log of s3 is empty, so it needs the entry at index 1, which the leader has deleted. SendAppendEntries is impossible for s1 where the request begins before the end of the snapshot.",
    },
    {
      moves: ["s1 SendInstallSnapshot s3"],
      text: "So the leader sends its snapshot instead. InstallSnapshot is Raft’s third kind of request. It says at which index and term the snapshot ends.",
    },
    {
      moves: ["s3 HandleInstallSnapshotRequest s1"],
      text: "SnapshotIsNews is true: the snapshot has more than s3 knows to be committed. It replaces the log and the state of s3. On s3, x is 2. The commit index of s3 is 2, since a snapshot holds only what is committed. s3 acknowledges it as it does entries.",
    },
    {
      moves: [
        "s1 HandleAppendEntriesResponse s3",
        "s1 SendAppendEntries s3 2+1",
        "s3 HandleAppendEntriesRequest s1",
        "s3 Apply 3",
      ],
      text: "Now s3 gets entries as usual. The request continues after index 2, whose term s3 knows from the snapshot. On s3, x is 2 and y is 7.",
    },
    {
      moves: ["crash s3", "s3 Restart"],
      text: "s3 crashes and restarts. Its snapshot and its log are persistent state. Everything in a snapshot is committed, so the commit index of s3 is 2. Without a snapshot it would be 0. s3 still has the third entry, but no longer knows that it is committed. The leader will tell it.",
      violated: [],
    },
  ],
};
