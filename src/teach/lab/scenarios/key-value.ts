/**
 * Clients retry, and each request must run once. The checker compares all data and replies with a
 * model.
 */
import type { ClientName, Sending } from "../clients.ts";
import type { Scenario, Script } from "../script.ts";

/** A client sends a request to the leader, and must get a reply. */
async function served(
  s: Script,
  [leader, ...followers]: readonly [string, ...string[]],
  client: ClientName,
  sending: Sending = "next",
): Promise<void> {
  const asked = await s.ask(leader, client, sending);
  await s.beatUntil(
    leader,
    followers,
    () => asked.answer !== null,
    `${leader} leads, but did not reply to the ${sending === "next" ? "request" : "retry"} "${asked.command}".`,
    sending === "next"
      ? "In the file service, {onRequest} must call {propose}. Then {onApply} must call {execute} and {reply} (chapter 8; §8)."
      : "The first reply may be lost. Reply to each retry, with the result of the first execution (chapter 8; §8).",
  );
}

/** s1 and s2 have applied one request of each client. s3 has heard nothing. */
async function twoRequests(s: Script): Promise<void> {
  await s.elect("s1", "s2");
  await served(s, ["s1", "s2"], "bob");
  await served(s, ["s1", "s2"], "alice");
  await s.settle("s1", "s2");
}

/** A session may keep this many earlier results, so the first measurement comes after them. */
const FIRST_REQUESTS = 32;
/** A list of the numbers of these requests alone would add 180 characters. */
const MORE_REQUESTS = 60;
const MOST_GROWTH = 150;

/** A value of the clients, such as a4a8. It counts as one character, because data may grow. */
const VALUE = /(?:[ab]\d+)+/g;

/** The length of the snapshot that s1 sends to s3, which has heard nothing, after more requests. */
async function snapshotSizeAfter(s: Script, requests: number): Promise<number> {
  for (let count = 0; count < requests; count++) await served(s, ["s1", "s2"], "alice");
  await s.snapshot("s1");
  await s.move("heartbeat", "s1");
  const sent = s.holdFor("s3").filter(({ type }) => type === "InstallSnapshotRequest");
  const texts = sent.map(({ content }) => JSON.stringify(content).replace(VALUE, "v"));
  return Math.max(0, ...texts.map(({ length }) => length));
}

export const KEY_VALUE: readonly Scenario[] = [
  { name: "requests are executed and answered", play: twoRequests },
  {
    name: "a retry runs once, and gets the first result",
    play: async (s) => {
      await twoRequests(s);
      await served(s, ["s1", "s2"], "bob");
      await served(s, ["s1", "s2"], "alice", "retry");
    },
  },
  {
    name: "a retry before the commit runs once",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.ask("s1", "alice", "next");
      await served(s, ["s1", "s2"], "alice", "retry");
      await s.settle("s1", "s2");
    },
  },
  {
    name: "a retry at the next leader runs once",
    play: async (s) => {
      await twoRequests(s);
      await s.ask("s1", "alice", "next");
      await s.move("heartbeat", "s1");
      await s.deliver(s.holdFor("s2"));
      await s.elect("s2", "s3");
      await served(s, ["s2", "s3"], "alice", "retry");
      await served(s, ["s2", "s3"], "bob", "retry");
      await s.settle("s2", "s3");
    },
  },
  {
    name: "a late copy of an earlier request does not run",
    play: async (s) => {
      await twoRequests(s);
      await served(s, ["s1", "s2"], "alice");
      await s.ask("s1", "alice", "late");
      await s.settle("s1", "s2");
      await served(s, ["s1", "s2"], "alice", "retry");
    },
  },
  {
    name: "a late copy in the log does not make a retry look new",
    play: async (s) => {
      await twoRequests(s);
      await served(s, ["s1", "s2"], "alice");
      // s2 may have this request in its log, and not know of the commit. Then it appends any copy.
      await s.elect("s2", "s3");
      await s.ask("s2", "alice", "next");
      await s.ask("s2", "alice", "late");
      await served(s, ["s2", "s3"], "alice", "retry");
      await s.settle("s2", "s3");
      await served(s, ["s2", "s3"], "alice", "retry");
    },
  },
  {
    name: "a request that a replaced leader has lost runs at its retry",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.ask("s1", "alice", "next");
      await s.elect("s2", "s3");
      await served(s, ["s2", "s1"], "bob");
      await s.settle("s2", "s1");
      await s.elect("s1", "s2");
      await served(s, ["s1", "s2"], "alice", "retry");
    },
  },
  {
    name: "sessions survive a restart from a snapshot",
    play: async (s) => {
      await twoRequests(s);
      await s.snapshot("s2");
      await s.move("restart", "s2");
      await s.elect("s2", "s1");
      await served(s, ["s2", "s1"], "alice", "retry");
    },
  },
  {
    name: "a follower gets the sessions with a snapshot",
    play: async (s) => {
      await twoRequests(s);
      await s.snapshot("s1");
      await s.settle("s1", "s3");
      await s.elect("s3", "s2");
      await served(s, ["s3", "s2"], "alice", "retry");
    },
  },
  {
    name: "a snapshot grows with the data, and not with the requests",
    play: async (s) => {
      await twoRequests(s);
      const first = await snapshotSizeAfter(s, FIRST_REQUESTS);
      const growth = (await snapshotSizeAfter(s, MORE_REQUESTS)) - first;
      s.expect(
        growth <= MOST_GROWTH,
        `${MORE_REQUESTS} more requests of one client made the snapshot ${growth} characters longer, besides its values. The limit is ${MOST_GROWTH}.`,
        "A client sends its next request only after a reply. So keep only its last number and result (chapter 8; §8).",
      );
    },
  },
];
