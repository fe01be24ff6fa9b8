/** Logs are compacted, and snapshots are sent. */
import type { Scenario, Script } from "../script.ts";
import { leaveOneBehind } from "./replication.ts";

async function catchUpBySnapshot(s: Script): Promise<void> {
  await leaveOneBehind(s, 2);
  await s.snapshot("s1");
  await s.commit("s1", "s3");
}

export const SNAPSHOTS: readonly Scenario[] = [
  {
    name: "a server restarts from its snapshot",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.snapshot("s2");
      await s.move("restart", "s2");
      await s.commit("s1", "s2");
    },
  },
  { name: "a follower catches up by a snapshot", play: catchUpBySnapshot },
  {
    name: "a snapshot from the leader survives a restart",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.snapshot("s1");
      await s.move("heartbeat", "s1");
      await s.replicate("s1", "s3");
      await s.move("restart", "s3");
      await s.commit("s1", "s3");
    },
  },
  {
    name: "a snapshot keeps the entries behind it",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      await s.deliver(s.holdFor("s2"));
      await s.snapshot("s2");
      await s.snapshot("s1");
      await s.commit("s1", "s2", "s3");
    },
  },
  {
    name: "a snapshot replaces a log that conflicts with it",
    play: async (s) => {
      await s.elect("s1", "s2");
      for (let count = 0; count < 4; count++) await s.propose("s1");
      await s.elect("s2", "s3");
      for (let count = 0; count < 2; count++) await s.commit("s2", "s3");
      await s.snapshot("s2");
      await s.commit("s2", "s1");
    },
  },
  {
    name: "entries behind a snapshot can still be overwritten",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.commit("s1", "s2", "s3");
      await s.snapshot("s1");
      await s.propose("s1");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
      await s.elect("s3", "s2");
      await s.commit("s3", "s1");
    },
  },
  {
    name: "a late snapshot removes nothing",
    play: async (s) => {
      await catchUpBySnapshot(s);
      await s.snapshot("s3");
      await s.deliver(s.delivered.filter(({ to }) => to === "s3"));
      await s.elect("s3", "s2");
      await s.commit("s3", "s1", "s2");
    },
  },
  {
    name: "a late snapshot does not take the state machine back",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.commit("s1", "s2");
      await s.snapshot("s1");
      await s.move("heartbeat", "s1");
      const late = s.holdFor("s3");
      // s3 takes no snapshot of its own, so the late one is ahead of its snapshot.
      await s.deliver(s.lost.filter(({ to }) => to === "s3"));
      await s.exchange(["s1", "s3"]);
      await s.commit("s1", "s2", "s3");
      const before = s.state("s3").lastApplied ?? 0;
      await s.deliver(late);
      const after = s.state("s3").lastApplied ?? 0;
      s.expect(
        after >= before,
        `s3 had applied ${before} entries. A late snapshot took its state machine back to ${after}.`,
        "In {onInstallSnapshot}, load only a snapshot that is ahead of {commitIndex} (chapter 7b; §7).",
      );
      await s.commit("s1", "s3");
    },
  },
  {
    name: "a late request does not take back what a snapshot needs",
    play: async (s) => {
      await leaveOneBehind(s, 3);
      const first = s.delivered.find(({ to, type }) => to === "s2" && /Append/.test(type));
      await s.deliver(first ? [first] : []);
      await s.snapshot("s2");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
    },
  },
];
