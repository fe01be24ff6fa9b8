/** All lessons, in the order in which to read them. */
import { leaderDies, sessions } from "./clients.ts";
import { betterTerm, election, rememberedVote, splitVote } from "./elections.ts";
import { figure7 } from "./figure-7.ts";
import { figure7Logs } from "./figure-7-logs.ts";
import { figure8, figure8Forgotten, figure8Saved } from "./figure-8.ts";
import type { Lesson } from "./lesson.ts";
import { addedServer, flawOf2015, jointConsensus, withoutJoint } from "./members.ts";
import { twoLeaders } from "./partition.ts";
import { disturbance } from "./pre-vote.ts";
import { reads } from "./reads.ts";
import { deposedTail, lostMessage, replication, slowFollower } from "./replication.ts";
import { snapshots } from "./snapshots.ts";
import { whyConsensus } from "./why.ts";

/** A chapter of the book, with the lessons that show its idea. */
export interface Chapter {
  /** In docs/book/. */
  readonly file: string;
  readonly title: string;
  readonly lessons: readonly Lesson[];
}

export const CHAPTERS: readonly Chapter[] = [
  { file: "01-copies.md", title: "1. Copies", lessons: [whyConsensus] },
  { file: "02-one-leader.md", title: "2. One leader", lessons: [election, splitVote] },
  { file: "03-terms.md", title: "3. Terms", lessons: [betterTerm] },
  {
    file: "04-logs.md",
    title: "4. Logs",
    lessons: [replication, slowFollower, lostMessage, deposedTail],
  },
  {
    file: "05-who-may-lead.md",
    title: "5. Who may lead",
    lessons: [figure7, figure7Logs, twoLeaders],
  },
  {
    file: "06-figure-8.md",
    title: "6. Figure 8",
    lessons: [figure8, figure8Forgotten, figure8Saved],
  },
  { file: "07-restarts.md", title: "7. Restarts", lessons: [rememberedVote] },
  { file: "07b-snapshots.md", title: "7b. Snapshots", lessons: [snapshots] },
  { file: "08-clients.md", title: "8. Clients", lessons: [leaderDies, sessions] },
  { file: "09-reads.md", title: "9. Reads", lessons: [reads] },
  {
    file: "10-members.md",
    title: "10. Members",
    lessons: [addedServer, jointConsensus, withoutJoint, flawOf2015],
  },
  { file: "10b-pre-votes.md", title: "10b. Pre-votes", lessons: [disturbance] },
];

export const LESSONS: readonly Lesson[] = CHAPTERS.flatMap(({ lessons }) => lessons);
