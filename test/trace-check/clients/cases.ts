/** Runs with clients. Each safe one has an unsafe twin that differs in little. */
import { ScriptedRun } from "./scripted-run.ts";

/** n1 leads term 1, and has acknowledged the write c1 at index 1. */
export function written(header: object = {}): ScriptedRun {
  const run = new ScriptedRun(header).elect("n1", "n2");
  return run.write("n1", "c1").commit("n1", "n2", "n3").answer("n1", "c1", 1);
}

/** n2 leads term 2, and has entry 1 without knowing that it is committed. */
const succeeded = () => written().elect("n2", "n3");

/** n1 has appended c2 at index 2, and n2 leads term 2 without it. */
const interrupted = () => written().write("n1", "c2").elect("n2", "n3");

/** The follower n3 has asked n1 for the read r. */
const forwarded = () =>
  written().round("n1", "n3").read("n3", "r").deliver("ReadIndex", "n3", "n1");

/** n1 has appended a change that adds n4 to three voters. */
const growing = (header: object = {}) =>
  written({ servers: ["n1", "n2", "n3", "n4"], voters: ["n1", "n2", "n3"], ...header }).append(
    "n1",
    null,
    {},
    ["n1", "n2", "n3", "n4"],
  );

const alone = () => new ScriptedRun({ voters: ["n1"] }).elect("n1").write("n1", "c1").commit("n1");

/** n1 has committed the commands a and b in one entry. It has taken c too. */
const batched = () => {
  const asked = ["a", "b", "c"].map((id) => ({ id, command: id }));
  return written().append("n1", ["a", "b"], { asked }).commit("n1", "n2");
};

const half = () => {
  const run = new ScriptedRun({ servers: ["n1", "n2", "n3", "n4"], commitQuorum: 2 });
  return run.elect("n1", "n2", "n3").read("n1", "r");
};

/** A reply to a heartbeat from before the read arrives after it. */
export function oldReply(): ScriptedRun {
  const run = written();
  const reply = run.reply(run.send("n1", "n2"));
  run.read("n1", "r").reply(run.send("n1", "n2"));
  return run.receive(reply).answer("n1", "r", 1);
}

/** The read r1 is asked again, and a reply to its first attempt comes twice. */
function repeated(answered: string): ScriptedRun {
  const run = written().read("n1", "r1");
  const reply = run.reply(run.send("n1", "n2"));
  run.receive(reply).answer("n1", "r1", 1).read("n1", "r2").read("n1", "r1");
  return run.receive(reply).answer("n1", answered, 1);
}

function unheardReply(): ScriptedRun {
  const run = written().read("n1", "r");
  run.reply(run.send("n1", "n2"));
  return run.answer("n1", "r", 1);
}

/** n1 has appended an entry for the read r. */
const logged = () => written().read("n1", "r").append("n1", "read r");

/** n2 gets that entry and another, and commits them in the next term. */
function inherited(): ScriptedRun {
  const run = logged().append("n1", "more");
  run.reply(run.send("n1", "n2"));
  return run.elect("n2", "n3").append("n2", "own").commit("n2", "n3");
}

/** n2 commits another entry in its place, and n1 learns of that. */
const replaced = () =>
  logged().elect("n2", "n3").append("n2", "other").commit("n2", "n3").round("n2", "n1", "n3", "n1");

type Case = readonly [name: string, run: () => ScriptedRun];

// biome-ignore format: one run a line
export const SAFE: readonly Case[] = [
  ["ReadIndex", () => written().read("n1", "r").round("n1", "n2").answer("n1", "r", 1)],
  ["a batch of reads", () => written().read("n1", "a", "b").read("n1", "c").round("n1", "n3").answer("n1", "a", 1).answer("n1", "b", 1).answer("n1", "c", 1)],
  ["a read on a follower", () => forwarded().round("n1", "n2").deliver("ReadIndexReply", "n1", "n3").answer("n3", "r", 1)],
  ["a follower that is itself half of the quorum", () => forwarded().deliver("ReadIndexReply", "n1", "n3").answer("n3", "r", 1)],
  ["a read that is passed to the leader", () => forwarded().answer("n1", "r", 1)],
  ["a read that overlaps a write", () => written().write("n1", "c2").read("n1", "r").commit("n1", "n2").answer("n1", "r", 1)],
  ["a read that is served after its leader lost the term", () => written().read("n1", "r").round("n1", "n2").elect("n2", "n1").answer("n1", "r", 1)],
  ["a read that waits for the next leader", () => written().read("n2", "r").elect("n2", "n3").append("n2", null).commit("n2", "n3").answer("n2", "r", 2)],
  ["a quorum that confirms before the leader commits in its term", () => succeeded().append("n2", null).read("n2", "r").commit("n2", "n3").answer("n2", "r", 2)],
  ["a state machine that never sees empty entries", () => succeeded().append("n2", null).commit("n2", "n3").read("n2", "r").round("n2", "n3").answer("n2", "r", 1)],
  ["a single voter", () => alone().read("n1", "r").answer("n1", "r", 1)],
  ["half of the voters, where half commit", () => half().round("n1", "n2").answer("n1", "r", 0)],
  ["a read that is asked again", () => repeated("r1")],
  ["a read through the log", () => logged().commit("n1", "n2").answer("n1", "r", 2)],
  ["a read whose entry a later leader commits", () => inherited().answer("n2", "r", 2)],
  ["the old voters while a change is not committed", () => growing().read("n1", "r").round("n1", "n2").answer("n1", "r", 1)],
  ["the new voters", () => growing().commit("n1", "n2", "n3").read("n1", "r").round("n1", "n2", "n4").answer("n1", "r", 2)],
  ["the old voters until a change is applied", () => growing({ goesByApplied: true }).commit("n1", "n2").read("n1", "r").round("n1", "n2").answer("n1", "r", 2)],
  ["voters that change while a read waits", () => written().read("n1", "r").append("n1", null, {}, ["n1", "n2"]).commit("n1", "n2").answer("n1", "r", 1)],
  ["a server that joins while a read waits", () => written().read("n1", "r").round("n1", "n5", "n2").answer("n1", "r", 1)],
  ["a follower that acknowledges a command", () => written().round("n1", "n2").answer("n2", "c1", 1)],
  ["two commands in one entry", () => batched().answer("n1", "a", 2).answer("n1", "b", 2).reject("n1", "c")],
  ["two requests with one command", () => written().write("n1", "a", "x").write("n1", "b", "x").commit("n1", "n2").answer("n1", "a", 2).answer("n1", "b", 3)],
  ["a rejection after another entry is committed", () => interrupted().append("n2", "other").commit("n2", "n1").round("n2", "n1").reject("n1", "c2")],
  ["a rejection after an entry of a later term is committed before it", () => written().append("n1", "x").write("n1", "c2").elect("n2", "n3").append("n2", "other").commit("n2", "n1").round("n2", "n1").reject("n1", "c2")],
  ["a rejected command that is asked again", () => written().call("n2", { asked: [{ id: "c2", command: "c2" }] }).reject("n2", "c2").write("n1", "c2").commit("n1", "n2").answer("n1", "c2", 2)],
  ["the rejection of one of two attempts", () => written().write("n1", "c2").call("n2", { asked: [{ id: "c2", command: "c2" }] }).reject("n2", "c2").commit("n1", "n2").answer("n1", "c2", 2)],
];

// biome-ignore format: one run a line
export const UNSAFE: readonly (readonly [rule: string, ...Case])[] = [
  ["LeaderIsConfirmed", "a read at once, with the right value", () => written().read("n1", "r").answer("n1", "r", 1)],
  ["LeaderIsConfirmed", "a stale read of a deposed leader", () => succeeded().write("n2", "c2").commit("n2", "n3").answer("n2", "c2", 2).read("n1", "r").answer("n1", "r", 1)],
  ["LeaderIsConfirmed", "a reply from before the read", oldReply],
  ["LeaderIsConfirmed", "a reply that has not arrived", unheardReply],
  ["LeaderIsConfirmed", "a reply of a later term", () => succeeded().read("n1", "r").round("n1", "n3").answer("n1", "r", 1)],
  ["LeaderIsConfirmed", "a later read in the batch of a repeated one", () => repeated("r2")],
  ["LeaderIsConfirmed", "a learner's reply", () => written({ servers: ["n1", "n2", "n3", "n4"], voters: ["n1", "n2", "n3"] }).read("n1", "r").round("n1", "n4").answer("n1", "r", 1)],
  ["LeaderIsConfirmed", "the old voters after the change", () => growing().commit("n1", "n2", "n3").read("n1", "r").round("n1", "n2").answer("n1", "r", 2)],
  ["LeaderIsConfirmed", "less than the declared quorum", () => half().answer("n1", "r", 0)],
  ["ReadHasLeader", "a follower that serves a read by itself", () => written().round("n1", "n3").read("n3", "r").answer("n3", "r", 1)],
  ["ReadHasLeader", "a follower that does not wait for the reply", () => forwarded().round("n1", "n2").answer("n3", "r", 1)],
  ["ReadSeesCommitIndex", "a follower that does not wait for the index", () => written().read("n3", "r").deliver("ReadIndex", "n3", "n1").deliver("ReadIndexReply", "n1", "n3").answer("n3", "r", 0)],
  ["ReadSeesCommitIndex", "a single voter that has not applied", () => alone().read("n1", "r").answer("n1", "r", 0)],
  ["ReadSeesCommitIndex", "a read whose entry was replaced", () => replaced().answer("n1", "r", 1)],
  ["ReadSeesEarlierTerms", "a new leader that has not committed", () => succeeded().read("n2", "r").round("n2", "n3").answer("n2", "r", 0)],
  ["AnswerIsCommitted", "a read of an entry that is not committed", () => written().write("n1", "c2").read("n1", "r").deliver("Ping", "n1", "n2").deliver("Pong", "n2", "n1").answer("n1", "r", 2)],
  ["AnswerIsCommitted", "an acknowledgement before the commit", () => written().write("n1", "c2").answer("n1", "c2", 2)],
  ["AnswerIsCommitted", "the same, where the request is not logged", () => written().append("n1", "x").answer("n1", "c2", 2)],
  ["AnswerHoldsCommand", "an acknowledgement of a replaced entry", () => interrupted().append("n2", "other").commit("n2", "n1").round("n2", "n1").answer("n1", "c2", 2)],
  ["RefusedCannotCommit", "a rejection after the entry is overwritten", () => interrupted().append("n2", "other").round("n2", "n1").reject("n1", "c2")],
  ["RefusedCannotCommit", "a rejection of a committed command", () => written().write("n1", "c2").commit("n1", "n2").reject("n1", "c2")],
  ["AnswerHoldsCommand", "a command that is not in its batch", () => batched().answer("n1", "c", 2)],
  ["RefusedCannotCommit", "a rejection of a command in a batch", () => batched().reject("n1", "b")],
  ["RefusedStaysOut", "a rejected command that is appended", () => written().call("n1", { asked: [{ id: "c2", command: "c2" }] }).reject("n1", "c2").append("n1", "c2")],
];
