/** Votes, terms and timers. */
import type { Scenario } from "../script.ts";

export const ELECTIONS: readonly Scenario[] = [
  {
    name: "a follower becomes a candidate",
    play: async (s) => {
      await s.move("timeout", "s1");
      s.expect(
        s.state("s1").role === "Candidate" && s.world.takeSent().length >= 2,
        "s1 did not begin an election.",
        "Write {onElectionTimeout} first: raise the term, become a candidate, vote for yourself, and send a RequestVoteRequest to each peer (chapter 3; §5.2).",
      );
    },
  },
  { name: "a majority elects a leader", play: (s) => s.elect("s1", "s2") },
  {
    name: "heartbeats reset the election timer",
    play: async (s) => {
      await s.elect("s1", "s2");
      s.world.timerResets.clear();
      await s.move("heartbeat", "s1");
      await s.exchange(["s1", "s3"]);
      s.expect(
        s.world.timerResets.take({ serverIndex: 2 }),
        "s3 did not reset its election timer.",
        "{onHeartbeatTimeout} must send an AppendEntriesRequest to each peer, and {onAppendEntries} must call {resetElectionTimer} (chapter 3; §5.2).",
      );
    },
  },
  {
    name: "a refused vote does not reset the election timer",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.campaign("s3", "s2");
    },
  },
  {
    name: "a replaced leader does not reset the election timer",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.move("heartbeat", "s1");
      const late = s.holdFor("s3");
      await s.elect("s2", "s3");
      await s.deliver(late);
    },
  },
  {
    name: "a vote of an earlier election does not count",
    servers: 5,
    play: async (s) => {
      await s.campaign("s1", "s2");
      const late = s.delivered.filter(({ to }) => to === "s1");
      await s.campaign("s1", "s3");
      await s.deliver(late);
      // Without this, a Raft that does nothing gets the points.
      await s.elect("s1", "s2", "s3");
    },
  },
  {
    name: "a candidate follows the leader of its term",
    play: async (s) => {
      await s.move("timeout", "s3");
      await s.elect("s1", "s2");
      await s.beatUntil(
        "s1",
        ["s3"],
        () => s.state("s3").role === "Follower",
        "s3 is still a candidate, although its term has a leader.",
        "In {onAppendEntries}, become a follower if the request is of your term (chapter 3; §5.2).",
      );
    },
  },
  {
    name: "a leader gives no vote in its own term",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.campaign("s3", "s1");
    },
  },
  {
    name: "a split vote ends in the next term",
    servers: 4,
    play: async (s) => {
      await s.campaign("s1", "s2");
      await s.deliver(s.delivered);
      await s.campaign("s3", "s1", "s2", "s4");
      await s.elect("s1", "s2", "s3");
    },
  },
  {
    name: "a leader steps down at a larger term",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.elect("s2", "s3");
      await s.move("heartbeat", "s1");
      await s.exchange(["s1", "s3"]);
      s.expect(
        s.state("s1").role === "Follower",
        "s1 still leads an old term.",
        "{onAppendEntries} must reject it with the current term, and {onAppendEntriesResponse} must adopt that term (chapter 3; §5.1).",
      );
    },
  },
];
