/** Clients retry, and each request must run once. The judge compares all data and replies with a model. */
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
      ? "In the file service, {onRequest} must call {propose}. Then {onApply} must call {execute} and {reply} (§8)."
      : "The first reply may be lost. Reply to each retry, with the result of the first execution (§8).",
  );
}

/** s1 and s2 have applied one request of each client. s3 has heard nothing. */
async function twoRequests(s: Script): Promise<void> {
  await s.elect("s1", "s2");
  await served(s, ["s1", "s2"], "bob");
  await served(s, ["s1", "s2"], "alice");
  await s.settle("s1", "s2");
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
];
