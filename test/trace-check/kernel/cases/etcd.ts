/** The events of etcd's raft. */
import type { Move } from "../../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import { CAMPAIGN, type Case, LAST, Run } from "../run.ts";

const VOTERS = ["1", "2", "3"];

function event(nid: number, name: string, fields: Fields = {}): Fields {
  const state = { term: 0, vote: "0", commit: 0 };
  return {
    name,
    nid: `${nid}`,
    state,
    role: "StateFollower",
    log: 0,
    conf: [VOTERS, []],
    ...fields,
    // The tracer writes all numbers in each message.
    ...(fields.msg ? { msg: { entries: 0, logTerm: 0, index: 0, commit: 0, ...fields.msg } } : {}),
  };
}

/** The servers 1 and 2 begin with these events. */
const etcd = (second = "InitState", voters = VOTERS) =>
  new Run().begins(event(1, "InitState"), event(2, second)).with({ otherServers: VOTERS, voters });

const idle = () => etcd().line(event(1, "Ready"));
const skips = (run: Run, line: Fields) => run.take(["skip", run.lines.length]).write(line);

const IN_TERM_1 = { state: { term: 1, vote: "1", commit: 0 } };
const CANDIDATE = { ...IN_TERM_1, role: "StateCandidate" };
const ASK = { type: "MsgVote", from: "1", to: "2", term: 1, index: 0, logTerm: 0 };

/** Server 1 asks server 2 for its vote. */
const asks = (msg: Fields = ASK, fields: Fields = {}) =>
  etcd().line(event(1, "SendRequestVoteRequest", { ...CANDIDATE, msg, ...fields }), ...CAMPAIGN, [
    "AskForVote",
    1,
    2,
  ]);

/** Server 2 receives this request, and votes in its next line. */
const votes = (msg: Fields) =>
  asks()
    .line(event(2, "ReceiveRequestVoteRequest", { msg }))
    .line(
      event(2, "BecomeFollower", IN_TERM_1),
      ["RaiseTerm", 2, 1],
      ["RecordVote", 2, 1],
      ["GrantVote", 2, LAST],
    );

/** Server 1 is the only voter. It announces these changes, and adds server 2 in the spec. */
function grows(changes: readonly unknown[]): Run {
  const leader = { ...IN_TERM_1, role: "StateLeader", conf: [["1"], []] };
  const change: Move = ["ChangeConfiguration", 1, [1, 2], []];
  return etcd("InitState", ["1"])
    .line(event(1, "ChangeConf", { ...leader, cc: { changes } }), ...CAMPAIGN, ["Lead", 1])
    .line(event(1, "Replicate", { ...leader, log: 1 }), change);
}

const LEADER = { ...IN_TERM_1, role: "StateLeader", log: 1, conf: [["1"], []] };

/** Server 1 is the only voter. It has sent an entry, which server 2 has received. */
function stored(): Run {
  const msg = { ...ASK, type: "MsgApp", entries: 1, commit: 0 };
  return etcd("InitState", ["1"])
    .take(...CAMPAIGN, ["Lead", 1], ["Propose", 1])
    .line(event(1, "SendAppendEntriesRequest", { ...LEADER, msg }), ["SendEntries", 1, 2, 0, 1, 0])
    .line(event(2, "ReceiveAppendEntriesRequest", { msg }))
    .line(event(2, "Ready", inTermOne(1)), ["RaiseTerm", 2, 1], ["Take", 2, LAST]);
}

const inTermOne = (log: number) => ({ state: { term: 1, vote: "0", commit: 0 }, log });
const ack = (index: number) => ({ type: "MsgAppResp", from: "2", to: "1", term: 1, index });

/** Server 2 logs an acknowledgement that no step sends. */
const acknowledges = (run: Run, index: number, log: number) =>
  run
    .line(
      event(2, "SendAppendEntriesResponse", { ...(log > 0 && inTermOne(log)), msg: ack(index) }),
    )
    .matching({ sent: [0] });

const ADDS = (nid: string) => ({ nid, action: "AddNewServer" });

/** The first event of server 2 is skipped, and the second is its initial state. */
const beginsAfter = (name: string, fields: Fields = {}) =>
  new Run()
    .with({ otherServers: VOTERS, voters: VOTERS })
    .write(event(2, name, fields))
    .write(event(2, "BecomeFollower"))
    .take(["initial", [1]], ["skip", 0])
    .line(event(2, "Ready"));

const restarted = (run: Run) => skips(run, event(1, "InitState"));
const undone = () => skips(idle(), event(1, "BecomeCandidate", CANDIDATE));

/** Server 1 shows these fields in a line that a crash undoes. */
const crashes = (fields: Fields) =>
  skips(skips(idle(), event(1, "Ready", fields)), event(1, "InitState"));

const COMMITTED = { state: { term: 1, vote: "0", commit: 1 }, log: 1 };

/**
 * Entry 1 is committed. Server 2 gets a heartbeat, commits that entry in this role, and crashes.
 */
function learns(commit: number, role = "StateFollower"): Run {
  const msg = { ...ASK, type: "MsgHeartbeat", entries: 0, commit };
  const run = stored().line(
    event(1, "Commit", { ...LEADER, ...COMMITTED, state: { ...IN_TERM_1.state, commit: 1 } }),
    ["Acknowledge", 1, 1, 1],
    ["CountAck", 1, LAST],
    ["Commit", 1, 1],
  );
  skips(run, event(2, "ReceiveAppendEntriesRequest", { ...inTermOne(1), msg }));
  return skips(skips(run, event(2, "Ready", { ...COMMITTED, role })), event(2, "InitState"));
}

/** Server 1 shows these fields after this run, in a line that a crash undoes. */
const crashesAfter = (run: Run, fields: Fields) => restarted(skips(run, event(1, "Ready", fields)));

/** Server 1 is the only voter, and commits with these voters in its line. */
const commitsWith = (voters: readonly string[]) =>
  stored().line(
    event(1, "Commit", { ...LEADER, conf: [voters, []] }),
    ["Acknowledge", 1, 1, 1],
    ["CountAck", 1, LAST],
    ["Commit", 1, 1],
  );

// biome-ignore format: one case a line
export const ETCD: readonly Case[] = [
  ["a line of another logger as an event", "not an event of etcd's raft", (ok) => (ok ? skips(idle(), { level: "info" }) : idle().line({ level: "info" }))],
  ["an event without a state", "state: the field is missing", (ok) => idle().line(event(2, "Ready", ok ? {} : { state: undefined }))],
  ["an unknown role", "is not a role", (ok) => idle().line(event(2, "Ready", ok ? {} : { role: "StateChief" }))],
  ["a commit without a quorum", "does not enable ClaimCommit", (ok) => idle().line(event(2, "Commit", { state: { term: 0, vote: "0", commit: ok ? 0 : 1 } }))],
  ["a first event that is not a start", "does not begin with its start", (ok) => etcd(ok ? "InitState" : "Commit").line(event(1, "Ready"))],
  ["an action before the start", "acts before its start", (ok) => beginsAfter(ok ? "InitState" : "BecomeLeader")],
  ["an event without a state before the start", "state: the field is missing", (ok) => beginsAfter("InitState", ok ? {} : { state: undefined })],
  ["a log that is lost before the start", "had more before its start", (ok) => beginsAfter("InitState", { log: ok ? 0 : 1 })],
  ["a server whose lines are all skipped", "a server has no start", (ok) => skips(idle(), event(ok ? 2 : 3, "InitState"))],
  ["a skipped line, and then no crash", "no crash follows them", (ok) => (ok ? restarted(undone()) : undone()).line(event(1, "BecomeFollower"))],
  ["a skipped last line", "no crash follows them", (ok) => (ok ? restarted(undone()) : undone())],
  ["a skipped line after a restart", "the first line after a restart is skipped", (ok) => skips(restarted(idle()), event(1, ok ? "ApplyConfChange" : "BecomeFollower"))],
  ["a crash that is taken from a later line", "changes the order of a server's lines", (ok) => { const run = idle().write(event(ok ? 2 : 1, "Ready")); return restarted(run).take(["begin", 3], ["end"]); }],
  ["a message in another server's name", "in another server's name", (ok) => idle().line(event(2, "SendRequestVoteResponse", { msg: { type: "MsgVoteResp", from: ok ? "2" : "3", to: "1", term: 0, reject: true } }))],
  ["an acknowledgement beyond the log", "acknowledges entries that it lacks", (ok) => acknowledges(idle(), ok ? 0 : 1, 0)],
  ["an acknowledgement that arrives and promises nothing", "an acknowledgement arrives", (ok) => acknowledges(stored(), 1, 1).line(event(1, ok ? "Ready" : "ReceiveAppendEntriesResponse", { ...LEADER, msg: ok ? undefined : ack(1) })).line(event(1, "Ready", LEADER))],
  ["an unknown message", "writes no MsgMagic", (ok) => asks({ ...ASK, type: ok ? "MsgVote" : "MsgMagic" })],
  ["a received message that nobody sent", "no earlier line sends", (ok) => votes({ ...ASK, index: ok ? 0 : 1 })],
  ["a candidate with other voters", "other voters than in the spec", (ok) => asks(ASK, { conf: [ok ? VOTERS : ["1"], []] })],
  ["a change that is not an object", "null is not an object", (ok) => grows(ok ? [ADDS("2")] : [ADDS("2"), null])],
  ["another change than the announced one", "no line logs that", (ok) => grows([ADDS(ok ? "2" : "3")])],
  ["a commit in a skipped line", "shows a new commit", (ok) => crashes({ state: { term: 1, vote: "0", commit: ok ? 0 : 1 } })],
  ["a follower's commit in a skipped line that no message covers", "shows a new commit", (ok) => learns(ok ? 1 : 0)],
  ["a leader's commit in a skipped line", "shows a new commit", (ok) => learns(1, ok ? "StateFollower" : "StateLeader")],
  ["a leader in a skipped line", "shows a new leader", (ok) => crashes({ ...IN_TERM_1, role: ok ? "StateCandidate" : "StateLeader" })],

  ["a candidate that leads in a skipped line", "shows a new leader", (ok) => crashesAfter(asks(), ok ? CANDIDATE : { ...CANDIDATE, role: "StateLeader" })],
  ["a leader that leads the next term in a skipped line", "shows a new leader", (ok) => crashesAfter(stored(), { ...LEADER, state: { ...IN_TERM_1.state, term: ok ? 1 : 2 } })],
  ["a leader with other voters than its committed ones", "other voters than in the spec", (ok) => commitsWith(ok ? ["1"] : ["1", "2"])],
  ["a restart as a plain line", "no crash follows them", (ok) => idle().line(event(1, ok ? "Ready" : "InitState"))],
  ["a leader before the start", "acts before its start", (ok) => beginsAfter("ApplyConfChange", ok ? {} : { role: "StateLeader" })],
  ["a line that is skipped inside another", "skips a line", (ok) => { const run = idle(); const end = ok ? [] : run.moves.splice(-1); return restarted(run).take(...end); }],
];
