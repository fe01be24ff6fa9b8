/** No read may be stale. The checker demands evidence for each read, so a lucky one fails too. */
import type { Scenario, Script } from "../script.ts";
import { leaveOneBehind } from "./replication.ts";

/** A read at a leader that has committed in its term must be served. */
async function served(s: Script, leader: string, ...followers: string[]): Promise<void> {
  const asked = await s.read(leader);
  await s.beatUntil(
    leader,
    followers,
    () => asked.answer?.index !== undefined,
    `${leader} leads and reaches a majority, but did not serve the read ${asked.id}.`,
    "In {onClientRead}, send a ConfirmLeadershipRequest to each peer. Call {serveRead} when a majority has confirmed your term (chapter 9; §8).",
  );
}

const LOST_HEARTBEATS = 10;

/** Two reads wait at s1. First the requests are lost, then the responses. At last one follower answers. */
async function servedAfterLosses(s: Script, follower: string): Promise<void> {
  const reads = [await s.read("s1"), await s.read("s1")];
  for (let beat = 0; beat < LOST_HEARTBEATS; beat++) {
    const requests = s.holdFor(follower);
    if (beat === LOST_HEARTBEATS - 1) await s.repliesTo("s1", requests);
    await s.move("heartbeat", "s1");
  }
  for (const asked of reads) {
    await s.beatUntil(
      "s1",
      [follower],
      () => asked.answer !== null,
      `s1 leads and reaches a majority again, but the read ${asked.id} waits for ever.`,
      "While a read waits, ask each peer again in every {onHeartbeatTimeout} (chapter 9; §8).",
    );
    s.expect(
      asked.answer?.index !== undefined,
      `s1 still leads, but rejected the read ${asked.id} after its messages were lost.`,
      "Let a read wait while you lead, and ask each peer again in every {onHeartbeatTimeout} (chapter 9; §8).",
    );
  }
}

/** The leader gets a read, and the answers of s2 are held back. */
async function confirmationsOfS2(s: Script) {
  await s.read("s1");
  await s.move("heartbeat", "s1");
  return await s.repliesTo("s1", s.holdFor("s2"));
}

export const READS: readonly Scenario[] = [
  {
    name: "the leader serves a read",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      await served(s, "s1", "s2");
      await served(s, "s1", "s2");
    },
  },
  {
    name: "a read is served although its first messages are lost",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.commit("s1", "s2", "s3");
      await servedAfterLosses(s, "s2");
      await servedAfterLosses(s, "s3");
    },
  },
  {
    name: "a follower does not serve a read on its own",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      const asked = await s.read("s2");
      await s.exchange(["s2", "s3"]);
      await s.beatUntil(
        "s1",
        ["s2", "s3"],
        () => asked.answer !== null,
        `s2 neither served nor rejected the read ${asked.id}.`,
        "In {onClientRead}, a server that does not lead must call {refuseRead} (chapter 9; §8).",
      );
    },
  },
  {
    name: "a replaced leader serves no read",
    servers: 5,
    play: async (s) => {
      await s.elect("s1", "s2", "s3");
      await s.commit("s1", "s2", "s3");
      await s.elect("s3", "s4", "s5");
      await s.commit("s3", "s4", "s5");
      const confirmations = await confirmationsOfS2(s);
      await s.deliver([...confirmations, ...confirmations]);
      await s.read("s1");
      await s.exchange(["s1", "s2", "s3"]);
    },
  },
  {
    name: "a new leader serves no read before it has committed in its term",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      await s.propose("s1");
      await s.move("heartbeat", "s1");
      await s.deliver(await s.repliesTo("s1", s.holdFor("s2")));
      await s.elect("s2", "s3");
      await s.read("s2");
      await s.exchange(["s2", "s3"]);
      await s.commit("s2", "s3");
      await served(s, "s2", "s3");
    },
  },
  {
    name: "the entry of another leader does not serve a read",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
      await s.move("heartbeat", "s2");
      await s.exchange(["s2", "s3"]);
      const late = s.lost.filter(({ from, to }) => from === "s2" && to === "s1");
      await s.commit("s2", "s3");
      await s.read("s1");
      await s.deliver(late);
    },
  },
  {
    name: "a confirmation does not count for a later read",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      const late = await confirmationsOfS2(s);
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
      await s.read("s1");
      await s.deliver(late);
    },
  },
  {
    name: "a confirmation does not count in a later term",
    play: async (s) => {
      await leaveOneBehind(s, 1);
      await s.read("s1");
      const requests = s.holdFor("s2");
      const ofOldTerm = await s.repliesTo("s1", requests);
      // The restart makes the leader count its rounds from the start again.
      await s.move("restart", "s1");
      await s.deliver(ofOldTerm);
      await s.elect("s1", "s2");
      await s.commit("s1", "s2");
      const ofNewTerm = await s.repliesTo("s1", requests);
      await s.read("s1");
      await s.deliver([...ofOldTerm, ...ofNewTerm]);
    },
  },
  {
    name: "two of four servers confirm no leader",
    servers: 4,
    play: async (s) => {
      await s.elect("s1", "s2", "s3");
      await s.commit("s1", "s2", "s3");
      await s.deliver(await confirmationsOfS2(s));
      await served(s, "s1", "s2", "s3");
    },
  },
];
