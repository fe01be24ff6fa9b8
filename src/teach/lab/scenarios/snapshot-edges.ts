/** The rules for votes and requests, where the entry that they need is in a snapshot. */
import type { Scenario, Script } from "../script.ts";
import { figure8 } from "./figure-8.ts";
import { leaveOneBehind } from "./replication.ts";

const MOST_ROUNDS = 10;

/**
 * s3 lacks a committed entry, so this voter must reject it. In the first try, s3 may only learn the
 * term.
 */
async function rejectS3(s: Script, voter: string): Promise<void> {
  await s.campaign("s3", voter);
  await s.campaign("s3", voter);
}

/** Every message that was ever sent to a server arrives now, in the order of sending. */
async function repeatAllTo(s: Script, server: string): Promise<void> {
  const sent = s.world.records.flatMap((record) => record.sent ?? []);
  await s.deliver(sent.filter(({ to }) => to === server));
}

/** The follower s1 has entries of its own behind a snapshot, which the leader s2 lacks. */
async function goBackIntoSnapshot(s: Script, withSnapshot: "s1" | "s2"): Promise<void> {
  await s.elect("s2", "s1");
  await s.move("heartbeat", "s2");
  const first = s.holdFor("s1");
  for (let count = 0; count < 3; count++) await s.commit("s2", "s1", "s3");
  await s.snapshot(withSnapshot);
  await s.elect("s1", "s2", "s3");
  for (let count = 0; count < 2; count++) await s.propose("s1");
  await s.elect("s2", "s3");
  await s.move("heartbeat", "s2");
  await s.repliesTo("s2", s.holdFor("s1"));
  for (let count = 0; count < 2; count++) await s.commit("s2", "s3");
  // This rejection may send the leader back into the snapshot.
  await s.deliver(await s.repliesTo("s2", first));
  await s.settle("s2", "s1");
}

export const SNAPSHOT_EDGES: readonly Scenario[] = [
  {
    name: "a voter counts the entries of its snapshot",
    play: async (s) => {
      await s.elect("s1", "s2");
      for (let count = 0; count < 2; count++) await s.commit("s1", "s2", "s3");
      await s.snapshot("s2");
      await s.commit("s1", "s2");
      await rejectS3(s, "s2");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
    },
  },
  {
    name: "an empty log ends with the last term of its snapshot",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.commit("s1", "s2", "s3");
      await s.commit("s1", "s2");
      await s.snapshot("s2");
      await rejectS3(s, "s2");
      await s.move("restart", "s2");
      await rejectS3(s, "s2");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
    },
  },
  {
    name: "a snapshot has the term of its last entry",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.elect("s2", "s1");
      await s.propose("s2");
      await s.snapshot("s2");
      await s.snapshot("s1");
      await s.commit("s2", "s1", "s3");
    },
  },
  {
    name: "a request inside a snapshot says nothing about the entries behind it",
    play: (s) => goBackIntoSnapshot(s, "s1"),
  },
  {
    name: "an old snapshot says nothing about the entries behind it",
    play: (s) => goBackIntoSnapshot(s, "s2"),
  },
  {
    name: "a request across the end of a snapshot adds entries, and removes none",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      // s1 gets no response of s3, so its next request begins at the start again.
      await s.move("heartbeat", "s1");
      await s.repliesTo("s1", s.holdFor("s3"));
      await s.move("compact", "s3");
      for (let count = 0; count < 2; count++) await s.commit("s1", "s3");
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      await s.deliver(s.holdFor("s3"));
      await repeatAllTo(s, "s3");
      await s.move("restart", "s3");
      await s.commit("s1", "s3");
    },
  },
  {
    name: "a repeated snapshot changes nothing",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.snapshot("s1");
      await s.commit("s1", "s3");
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      await s.deliver(s.holdFor("s3"));
      await repeatAllTo(s, "s3");
      await s.commit("s1", "s3");
    },
  },
  {
    name: "a snapshot from the leader keeps the acknowledged entries behind it",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      const acknowledgements = await s.repliesTo("s1", s.holdFor("s2"));
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      const entries = s.holdFor("s3");
      await s.deliver(acknowledgements);
      await s.move("compact", "s1");
      await s.move("heartbeat", "s1");
      // s3 gets both entries, and then a snapshot of the first, of whose commit it has not heard.
      await s.deliver([...entries, ...s.holdFor("s3")]);
      await s.move("restart", "s3");
      await s.commit("s1", "s3");
    },
  },
  {
    name: "a leader sends the snapshot that it took, although it has applied more",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.commit("s1", "s2", "s3");
      await s.snapshot("s3");
      await s.commit("s1", "s2");
      await s.snapshot("s1");
      await s.commit("s1", "s2");
      await s.commit("s1", "s3");
      await s.move("restart", "s3");
      await s.commit("s1", "s3");
    },
  },
  {
    name: "a server votes and leads with a snapshot that it has received",
    servers: 5,
    play: async (s) => {
      await s.elect("s1", "s2", "s5");
      await s.commit("s1", "s2", "s3", "s5");
      await s.commit("s1", "s2", "s5");
      await s.snapshot("s1");
      await s.replicate("s1", "s4");
      await rejectS3(s, "s4");
      await s.elect("s4", "s2", "s3");
      await s.replicate("s4", "s3");
      await s.move("restart", "s3");
      await s.commit("s4", "s2", "s3");
    },
  },
  {
    name: "the snapshot of a replaced leader does not make it the leader again",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.snapshot("s1");
      await s.move("heartbeat", "s1");
      const late = s.holdFor("s3");
      await s.elect("s2", "s3");
      await s.deliver(late);
      await s.move("restart", "s3");
      await s.commit("s2", "s3");
    },
  },
  {
    name: "a voter counts the later terms behind its snapshot",
    play: async (s) => {
      await s.elect("s3", "s2");
      await s.commit("s3", "s1", "s2");
      await s.snapshot("s2");
      for (let count = 0; count < 3; count++) await s.propose("s3");
      await s.elect("s2", "s1", "s3");
      await s.commit("s2", "s1");
      await rejectS3(s, "s2");
    },
  },
  {
    name: "a snapshot replaces entries of a later term too",
    servers: 5,
    play: async (s) => {
      await s.elect("s1", "s2", "s3");
      for (let count = 0; count < 3; count++) await s.propose("s1");
      await s.elect("s5", "s1", "s3", "s4");
      for (let count = 0; count < 5; count++) await s.propose("s5");
      await s.elect("s1", "s3", "s4");
      await s.commit("s1", "s3", "s4");
      // If requests are short, the snapshot of s2 ends in the first term.
      for (let round = 0; round < MOST_ROUNDS && !s.state("s2").lastApplied; round++) {
        await s.move("heartbeat", "s1");
        await s.deliver(await s.repliesTo("s1", s.holdFor("s2")));
      }
      await s.move("compact", "s2");
      await s.settle("s1", "s2");
      await s.elect("s2", "s3", "s4");
      await s.commit("s2", "s3", "s5");
    },
  },
  {
    name: "an entry of an old term behind a snapshot is not committed by counting",
    servers: 5,
    play: async (s) => {
      await s.elect("s1", "s2", "s3");
      await s.commit("s1", "s2", "s3", "s4", "s5");
      await s.snapshot("s1");
      await figure8(s);
      await s.commit("s1", "s2", "s3");
    },
  },
];
