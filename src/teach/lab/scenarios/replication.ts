/** Entries are appended, committed and applied. */
import { MOST_REPEATED } from "../checks/repeats.ts";
import type { Scenario, Script } from "../script.ts";

/** s1 leads, and has committed commands with s2. s3 has heard nothing. */
export async function leaveOneBehind(s: Script, commands: number): Promise<void> {
  await s.elect("s1", "s2");
  for (let count = 0; count < commands; count++) await s.commit("s1", "s2");
}

const QUIET_HEARTBEATS = 10;

export const REPLICATION: readonly Scenario[] = [
  { name: "a command is committed and applied", play: (s) => leaveOneBehind(s, 1) },
  {
    name: "only a leader accepts a command",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.offer("s2");
      await s.move("timeout", "s3");
      await s.offer("s3");
    },
  },
  {
    name: "a follower that is behind loses the election, and catches up",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.campaign("s3", "s2");
      await s.campaign("s3", "s2");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
    },
  },
  {
    name: "late messages remove nothing",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.deliver(s.delivered);
      await s.commit("s1", "s2", "s3");
    },
  },
  {
    name: "the entries of a replaced leader are refused",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.elect("s2", "s3");
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      await s.deliver(s.holdFor("s3"));
    },
  },
  {
    name: "the entries of a replaced leader are overwritten",
    play: async (s) => {
      await s.elect("s1", "s2");
      for (let count = 0; count < 3; count++) await s.propose("s1");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
      await s.elect("s3", "s2");
      await s.commit("s3", "s1");
    },
  },
  {
    name: "a new leader trusts no response to its requests of an earlier term",
    servers: 5,
    play: async (s) => {
      await s.elect("s1", "s2", "s3");
      for (let count = 0; count < 4; count++) await s.propose("s1");
      await s.replicate("s1", "s2");
      const late = s.delivered.filter(({ to }) => to === "s1");
      await s.move("heartbeat", "s1");
      const requests = s.holdFor("s2");
      await s.elect("s3", "s4", "s5");
      await s.propose("s3");
      await s.replicate("s3", "s1");
      await s.elect("s1", "s2", "s4");
      await s.propose("s1");
      await s.deliver(late);
      // These rejections carry the current term.
      await s.deliver(await s.repliesTo("s1", requests));
      await s.move("heartbeat", "s1");
      await s.replicate("s1", "s4");
    },
  },
  {
    name: "a follower acknowledges and commits only what a request has matched",
    play: async (s) => {
      await s.elect("s2", "s1");
      await s.move("heartbeat", "s2");
      const first = s.holdFor("s1");
      for (let count = 0; count < 3; count++) await s.commit("s2", "s1", "s3");
      await s.elect("s1", "s2", "s3");
      await s.propose("s1");
      await s.elect("s2", "s3");
      await s.move("heartbeat", "s2");
      await s.repliesTo("s2", s.holdFor("s1"));
      await s.commit("s2", "s3");
      // This rejection may send the leader far back, so that its next request ends before the
      // conflict.
      await s.deliver(await s.repliesTo("s2", first));
      await s.settle("s2", "s1");
    },
  },
  {
    name: "a short request does not commit the entries behind it",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.move("heartbeat", "s1");
      const first = s.holdFor("s2");
      for (let count = 0; count < MOST_REPEATED; count++) await s.commit("s1", "s2");
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      await s.deliver(await s.repliesTo("s1", s.holdFor("s2")));
      await s.move("timeout", "s3");
      await s.campaign("s3", "s1");
      await s.elect("s1", "s2");
      // s2 has not heard of the last commit. Its rejection may send the leader back to the start.
      await s.deliver(await s.repliesTo("s1", first));
      await s.commit("s1", "s2");
    },
  },
  {
    name: "a leader does not send again what a follower has acknowledged",
    play: async (s) => {
      await leaveOneBehind(s, MOST_REPEATED + 2);
      await s.commit("s1", "s2", "s3");
      await s.commit("s1", "s2", "s3");
      // The check of repeats sees these requests, although no commit has needed them.
      for (let beat = 0; beat < QUIET_HEARTBEATS; beat++) {
        await s.move("heartbeat", "s1");
        await s.exchange(["s1", "s2", "s3"]);
      }
    },
  },
  {
    name: "a heartbeat needs the consistency check too",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.propose("s1");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
      await s.elect("s3", "s2");
      // s3 has nothing to send, and s1 has another entry at the index of its last one.
      await s.move("heartbeat", "s3");
      await s.exchange(["s3", "s1"]);
      await s.commit("s3", "s1");
    },
  },
  {
    name: "an entry of a later term is a conflict too",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.propose("s1");
      await s.elect("s3", "s1", "s2");
      await s.propose("s3");
      await s.elect("s1", "s2");
      await s.commit("s1", "s3");
    },
  },
  {
    name: "a longer log of an earlier term wins no vote",
    play: async (s) => {
      await s.elect("s1", "s2");
      for (let count = 0; count < 3; count++) await s.propose("s1");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
      // The rejection of this heartbeat makes s1 a follower, which can start an election.
      await s.move("heartbeat", "s1");
      await s.exchange(["s1", "s3"]);
      await s.campaign("s1", "s3");
      await s.elect("s3", "s1");
      await s.commit("s3", "s2");
    },
  },
  {
    name: "two of four servers commit nothing",
    servers: 4,
    play: async (s) => {
      await s.elect("s1", "s2", "s3");
      await s.propose("s1");
      await s.replicate("s1", "s2");
      await s.commit("s1", "s2", "s3");
    },
  },
];
