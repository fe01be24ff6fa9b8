/** What must survive a restart. Each restart here starts a new process. */
import type { Scenario } from "../script.ts";
import { leaveOneBehind } from "./replication.ts";

export const RESTARTS: readonly Scenario[] = [
  {
    name: "a vote survives a restart",
    play: async (s) => {
      await s.elect("s1", "s2");
      s.expect(
        s.world.hosts[1]?.disk !== null,
        "s2 has voted, but saved nothing.",
        "Call {save} whenever term, vote or log change, and read them in {onRestart} (chapter 7; Figure 2).",
      );
      await s.move("restart", "s2");
      await s.campaign("s3", "s2");
    },
  },
  {
    name: "a candidate remembers its term and its own vote",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.move("restart", "s1");
      await s.campaign("s3", "s1");
    },
  },
  {
    name: "overwritten entries do not come back in a restart",
    play: async (s) => {
      await s.elect("s1", "s2");
      for (let count = 0; count < 3; count++) await s.propose("s1");
      await s.elect("s2", "s3");
      await s.commit("s2", "s1");
      await s.move("restart", "s1");
      await s.commit("s2", "s1");
    },
  },
  {
    name: "committed entries survive a restart of all servers",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      for (const server of ["s1", "s2", "s3"]) await s.move("restart", server);
      await s.elect("s2", "s3");
      await s.commit("s2", "s1", "s3");
    },
  },
  {
    name: "a restarted leader ignores the responses to its requests",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      const late = await s.repliesTo("s1", s.holdFor("s2"));
      await s.move("restart", "s1");
      await s.deliver(late);
    },
  },
  {
    name: "an entry that replaces another one survives a restart",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.propose("s1");
      await s.elect("s2", "s1", "s3");
      await s.commit("s2", "s3");
      // The log of s1 changes, but its length does not.
      await s.settle("s2", "s1");
      await s.move("restart", "s1");
      await s.commit("s2", "s1");
    },
  },
  {
    name: "all entries of one request survive a restart",
    play: async (s) => {
      await leaveOneBehind(s, 3);
      // s3 restarts after each delivery, so no later call can make up for a missing save.
      for (let round = 0; round < 3; round++) {
        await s.move("heartbeat", "s1");
        const replies = await s.repliesTo("s1", s.holdFor("s3"));
        await s.move("restart", "s3");
        await s.deliver(replies);
      }
      await s.commit("s1", "s3");
    },
  },
];
