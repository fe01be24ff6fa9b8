/** Habits of logging that the kernel accepts, the voters of snapshots, and digests. */
import type { Move } from "../../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import {
  A,
  ACK,
  APPEND,
  ASK,
  CAMPAIGN,
  type Case,
  handlers,
  LAST,
  type Run,
  SNAPSHOT,
  wire,
} from "../run.ts";

const TAKE: Move = ["Take", 2, LAST];
const ACKNOWLEDGE: Move = ["Acknowledge", 2, 1, 1];
const NOT_SENT = "no earlier line sends this message";
const REJECTION = { ...ACK, success: false };

const sent = () => handlers().elected().sends();
const hears = (run: Run, fields: Fields = {}) =>
  run.call(1, { received: { ...ACK, ...fields } }, ["receive", LAST as never]);
const lists = (run: Run, applied: unknown[], indexes: number[], fields: Fields = {}) =>
  run.call(1, { applied, ...fields }).matching({ applied: indexes });

/** n1 has committed an entry for each of these commands. */
function commit(...commands: unknown[]): Run {
  const { length } = commands;
  const entries = commands.map((command) => ({ term: 1, command }));
  return handlers()
    .elected()
    .call(1, { sent: { ...APPEND, entries } }, ...commands.map((): Move => ["Propose", 1]), [
      "SendEntries",
      1,
      2,
      0,
      length,
      0,
    ])
    .receives(2, { sent: { ...ACK, matchIndex: length } }, ...commands.map(() => TAKE), [
      "Acknowledge",
      2,
      1,
      length,
    ])
    .commits(length);
}

const FIRST = { client: 1, seq: 1 };

/** n2 acknowledges entry 1 in a lost line, and n1 receives that. */
function losesReply(run: Run, offset = 0): Run {
  run.take(["lost", 2, [], [run.lines.length, offset]], TAKE, ACKNOWLEDGE);
  return run.take(["end", { sent: [run.lastSent] }]).call(1, { received: ACK });
}
const asked = (fields: Fields = {}) => wire().elected().sends().receives(2, fields);

const withVoters = (ok: boolean) => ({
  ...SNAPSHOT,
  configuration: { voters: ok ? ["n1", "n2", "n3"] : ["n1", "n2"] },
});
const sendsSnapshot = (sent: Fields) =>
  wire().committed().call(1, { sent }, ["SendSnapshot", 1, 2, 1, true]);

/** n2 receives a RequestVote of n1, which this server sends in a lost line. */
function losesRequest(run: Run, server: number): Run {
  run.take(["lost", server, [], [run.lines.length, 0]], ...CAMPAIGN, ["AskForVote", 1, 2]);
  return run.take(["end", { sent: [run.lastSent] }]).call(2, { received: ASK });
}

// biome-ignore format: one case a line
export const HABITS: readonly Case[] = [
  ["an unlogged acknowledgement of a rejected request", NOT_SENT, (ok) => hears(sent().receives(2, ok ? {} : { sent: REJECTION }, TAKE, ACKNOWLEDGE))],
  ["a receipt that no line sends, and that names no step", NOT_SENT, (ok) => (ok ? sent().stores() : sent()).call(1, { received: ACK })],
  ["a receipt with another id than its send", NOT_SENT, (ok) => hears(sent().stores({ id: 1 }), { id: ok ? 1 : 2, matchIndex: undefined })],
  ["a receipt with another term than its step", "the term of a message", (ok) => hears(sent().stores({ id: 1 }), { term: ok ? 1 : 2 })],
  ["a receipt with another index than its step", "the index in a message", (ok) => hears(sent().stores({ id: 1 }), { matchIndex: ok ? 1 : 2 })],
  ["a receipt in a wire trace that names a step", NOT_SENT, (ok) => hears(wire().elected().sends().stores(), ok ? {} : { id: 1 })],
  ["a lost acknowledgement of a rejected request", NOT_SENT, (ok) => losesReply(asked(ok ? {} : { sent: REJECTION }))],
  ["a lost line before a logged one", "changes the order", (ok) => losesReply(asked()).call(ok ? 3 : 2, {})],
  ["a lost line with a message that nobody receives", "a message that the trace lacks", (ok) => losesReply(asked(), ok ? 0 : 1)],
  ["a line of a wire trace that does not exist", "a line that the trace lacks", (ok) => (ok ? asked() : asked().take(["begin", 99]))],
  ["an acknowledgement without a step, of a snapshot of this term", "no step sends this message", (ok) => sendsSnapshot({ ...SNAPSHOT, id: 9 }).take(["RaiseTerm", ok ? 2 : 3, 2]).receives(2, { sent: { ...ACK, id: 9 } }).matching({ sent: [0] })],
  ["an acknowledgement without a step, in a later term than its request", "no step sends this message", (ok) => sent().receives(2, { sent: { ...ACK, matchIndex: undefined, term: ok ? 0 : 2 } }).matching({ sent: [0] })],

  ["a batch in another order", "not the commands of entry 1", (ok) => lists(commit(["a", "b"]), ok ? ["a", "b"] : ["b", "a"], [1, 1])],
  ["a command twice, as if it were a batch", "not the commands of entry 1", (ok) => lists(commit("a"), ok ? ["a"] : ["a", "a"], [1, 1])],
  ["a part of a batch", "not the committed entry 1", (ok) => lists(commit(ok ? ["a"] : ["a", "b"]), ["a"], [1])],
  ["an equal command without a serial number that is dropped", "did not get entry 2", (ok) => lists(commit(ok ? FIRST : "a", ok ? FIRST : "a", "b"), [ok ? FIRST : "a", "b"], [1, 3])],
  ["a retry that is dropped once, and applied once", "different commands of entry 2", (ok) => lists(lists(commit(FIRST, FIRST, "b"), [FIRST, "b"], [1, 3]), ok ? [FIRST] : [FIRST, FIRST], [1, 2], { restarted: true })],
  ["a late list that never comes", "did not get entry 1", (ok) => lists(lists(commit("a"), [], [], { state: { lastApplied: 1 } }), ok ? ["a"] : [], [1])],
  ["two commands for an entry that has only its term", "apply different values", (ok) => lists(lists(commit(undefined), ["a"], [1]), [ok ? "a" : "b"], [1], { restarted: true })],
  ["a command for an entry that was applied as empty", "not the committed entry 1", (ok) => lists(lists(commit(undefined), [null], [1]), [ok ? null : "a"], [1], { restarted: true })],
  ["a command for an empty entry, where other entries have commands", "its entry has none", (ok) => lists(commit(undefined), ["a"], [1]).shows(1, { log: [2, [ok ? { term: 1 } : A]] }, ["Propose", 1])],

  ["a snapshot that is sent with other voters", "has other voters", (ok) => sendsSnapshot(withVoters(ok))],
  ["voter sets beside other voters", "also has voters or newVoters", (ok) => sendsSnapshot({ ...SNAPSHOT, configuration: { voterSets: [["n1", "n2", "n3"]], voters: ok ? [] : ["n1"] } })],
  ["an empty voter set", "one set is empty", (ok) => sendsSnapshot({ ...SNAPSHOT, configuration: { voterSets: [["n1", "n2", "n3"], ...(ok ? [] : [[]])] } })],
  ["a snapshot that arrives with other voters", "has other voters", (ok) => sendsSnapshot(SNAPSHOT).call(2, { received: withVoters(ok) })],
  ["an applied change that no message carries, with other voters", "has other voters", (ok) => wire({ voters: ["n1"] }).call(1, {}, ...CAMPAIGN, ["Lead", 1], ["Propose", 1], ["Acknowledge", 1, 1, 1], ["CountAck", 1, LAST], ["Commit", 1, 1]).call(1, { sent: { ...APPEND, entries: [] } }, ["SendEntries", 1, 2, 0, 0, 0]).call(1, { applied: { index: 1, command: { term: 1, command: null, configuration: { voters: ok ? ["n1"] : ["n1", "n2"] } } } })],
  ["a snapshot with other voters, of entries that are all logged", "has other voters", (ok) => wire({ voters: ["n1"], votersChange: true }).call(1, {}, ...CAMPAIGN, ["Lead", 1], ["Propose", 1], ["Acknowledge", 1, 1, 1], ["CountAck", 1, LAST], ["Commit", 1, 1]).call(1, ok ? {} : { sent: APPEND }, ["SendEntries", 1, 2, 0, 1, 0]).call(1, { sent: withVoters(false) }, ["SendSnapshot", 1, 2, 1, true])],
  ["two digests before the first entry", "before their first entry", (ok) => commit("a").shows(1, { lastApplied: 0, stateDigest: 0 }).shows(1, { lastApplied: 0, stateDigest: ok ? 0 : 5 }).shows(1, { lastApplied: 1, stateDigest: 5 })],
  ["two digests at one index", "different digests", (ok) => commit("a").shows(1, { lastApplied: 1, stateDigest: 5 }).shows(1, { lastApplied: 1, stateDigest: ok ? 5 : 6 })],
  ["a digest after an entry that is not committed", "ClaimCommit", (ok) => wire().committed().call(ok ? 1 : 2, { applied: { index: 1, stateDigest: 5 } })],

  ["a lost line of a server without lines", NOT_SENT, (ok) => losesRequest(wire().call(ok ? 1 : 3, {}), 1)],
  ["a lost line with the message of another server", NOT_SENT, (ok) => losesRequest(wire().call(1, {}).call(3, {}), ok ? 1 : 3)],
];
