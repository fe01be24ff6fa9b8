// Small traces. The name of each begins with the verdict that it must get.
import { match } from "node:assert";
import { RaftTrace } from "./raft-trace.mjs";

export const entry = (command) => ({ term: 1, command });
export const leader = (log) => ({
  term: 1,
  vote: "a",
  role: "Leader",
  log,
  commitIndex: log.length,
});

/** The only server commits one command, and then has the other in its place. */
export function overwrite(name, before, after, entryOf = entry) {
  const trace = new RaftTrace(`${name}.ndjson`, { servers: ["a"] });
  try {
    for (const command of [before, after]) trace.call("a", leader([entryOf(command)]));
  } catch (error) {
    match(error.message, /^log\.1\.command/);
  }
  trace.close();
}

/** A leader has one command, and its follower stores the other. */
export function replicate(name, own, stored, { sent = own, types = "" } = {}) {
  process.env.LOCKSTEP_TYPES = types;
  const trace = new RaftTrace(`${name}.ndjson`, { servers: ["a", "b"] });
  const state = (role, ...commands) => ({ ...leader(commands.map(entry)), role, commitIndex: 0 });
  const there = { from: "a", to: "b", term: 1 };
  const back = { from: "b", to: "a", term: 1 };
  const ask = { ...there, type: "RequestVote", lastLogIndex: 0, lastLogTerm: 0 };
  const yes = { ...back, type: "RequestVoteReply", voteGranted: true };
  const position = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };
  const append = { ...there, type: "AppendEntries", ...position, entries: [entry(sent)] };
  const ok = { ...back, type: "AppendEntriesReply", success: true };
  trace.call("a", state("Candidate"), { sent: [ask] });
  trace.call("b", state("Follower"), { received: ask, sent: [yes] });
  trace.call("a", state("Leader"), { received: yes });
  trace.call("a", state("Leader", own), { sent: [append] });
  trace.call("b", state("Follower", stored), { received: append, sent: [ok] });
  trace.close();
  process.env.LOCKSTEP_TYPES = "";
}
