/** Sent and received messages, in wire traces and in handler traces. */
import type { Move } from "../../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../../trace-check/kernel/json.ts";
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
  VOTE,
  wire,
} from "../run.ts";

const BARE = { matchIndex: undefined };
const B = { term: 1, command: "b" };

/** n2 has received a request with the entries A and B, and has stored both. */
function hasTwo(run: Run, id?: number): Run {
  const sent = { ...APPEND, entries: [A, B], id };
  run.elected().call(1, { sent }, ["Propose", 1], ["Propose", 1], ["SendEntries", 1, 2, 0, 2, 0]);
  return run.receives(2, {}, ["Take", 2, LAST], ["Take", 2, LAST]);
}

/** n2 acknowledges without matchIndex. In the spec it acknowledges this index. */
const acknowledges = (run: Run, index: number, id?: number, fields: Fields = {}) =>
  run.call(2, { sent: { ...ACK, ...BARE, id }, ...fields }, ["Acknowledge", 2, 1, index]);

/** n2 receives that request again, and acknowledges it in the same line. */
const answersAtOnce = (index: number) =>
  acknowledges(hasTwo(handlers()), index, undefined, { received: { ...APPEND, entries: [A, B] } });

/** n1 has committed A, and sends it as a snapshot. */
const sendsSnapshot = (changes: Fields, isDone = true) =>
  wire()
    .committed()
    .call(1, { sent: { ...SNAPSHOT, ...changes } }, ["SendSnapshot", 1, 2, 1, isDone]);

/** n1 has committed A, and names an entry in a message of an unknown type. */
function names(commit: number, commitTerm: number): Run {
  const sent = { type: "Ping", to: "n2", commit, commitTerm };
  const run = wire().committed().call(1, { sent }, ["SendSnapshot", 1, 2, 1, false]);
  return run.matching({ commits: [run.lastSent] });
}

/** The server of a step logs its message later, in a line with these fields. */
function sendsLate(run: Run, step: Move, fields: Fields): Run {
  const { lastSent } = run.take(step);
  return run.call(step[1] as number, fields).matching({ sent: [lastSent] });
}

/** A server receives pre-votes and RequestVotes with one id, in this many terms. */
function oneIdFor(terms: number): Run {
  const run = wire().asks();
  for (let term = 2; term < 2 + terms; term++) {
    const sent = { ...ASK, term, id: 7 };
    run.call(1, { sent }, ["RaiseTerm", 1, term], ["Campaign", 1], ["AskForVote", 1, 2]);
    run.receives(2, {});
  }
  return run;
}

const unpromised = (run: Run, sent: Fields) => run.receives(2, { sent }).matching({ sent: [0] });
const rejection = (term: number) => ({ sent: { ...VOTE, voteGranted: false, term } });

// biome-ignore format: one case a line
export const MESSAGES: readonly Case[] = [
  ["a message of another type", "the type of a message", (ok) => wire().elected().sends().stores(ok ? {} : { type: VOTE.type, voteGranted: true })],
  ["a message that another server has sent in the spec", "the sender of a message", (ok) => { const run = wire().asks(); return run.call(ok ? 1 : 3, { sent: { ...ASK, from: undefined } }).matching({ sent: [run.lastSent] }); }],
  ["a message in another server's name", "another server in from", (ok) => { const run = wire().asks(); return run.call(ok ? 1 : 3, { sent: ASK }).matching({ sent: [run.lastSent] }); }],
  ["a message to another server", "the receiver of a message", (ok) => wire().asks({ to: ok ? "n2" : "n3" })],
  ["a message of another term", "the term of a message", (ok) => wire().asks({ term: ok ? 1 : 2 })],
  ["a reply without a term", "term: the field is missing", (ok) => wire().asks({ id: 7 }).votes({ id: 7, term: ok ? 1 : undefined })],
  ["a false lastLogIndex", "the index in a message", (ok) => wire().asks({ lastLogIndex: ok ? 0 : 1 })],
  ["a false lastLogTerm", "the term at that index", (ok) => wire().asks({ lastLogTerm: ok ? 0 : 1 })],
  ["a false matchIndex", "the index in a message", (ok) => wire().elected().sends().stores({ matchIndex: ok ? 1 : 2 })],
  ["a false leaderCommit", "leaderCommit is 1", (ok) => wire().elected().sends({ leaderCommit: ok ? 0 : 1 })],
  ["a request with fewer entries", "the number of entries", (ok) => wire().elected().sends({ entries: ok ? [A] : [] })],
  ["a request that hides its entries beside one that shows them", "a request without entries has some", (ok) => handlers().elected().sends().call(1, { sent: { ...APPEND, entries: undefined } }, ["SendEntries", 1, 2, 0, ok ? 0 : 1, 0])],
  ["a part of a snapshot as the whole", "done is false", (ok) => sendsSnapshot({ done: false }, !ok)],
  ["a snapshot with a later term", "the term of a message", (ok) => sendsSnapshot({ term: ok ? 1 : 2 })],
  ["a named entry that is not committed", "no step announces the committed entry", (ok) => names(ok ? 1 : 2, 1)],
  ["a named entry of another term", "no step announces the committed entry", (ok) => names(1, ok ? 1 : 2)],
  ["a message from before a restart", "before a restart", (ok) => sendsLate(wire().take(...CAMPAIGN), ["AskForVote", 1, 2], { restarted: !ok, sent: ASK })],
  ["a rejection from a later term", "a rejection has a later term", (ok) => handlers().asks().receives(2, rejection(ok ? 0 : 1))],

  ["a received message that nobody sent", "no earlier line sends", (ok) => wire().asks().call(2, { received: { ...ASK, term: ok ? 1 : 2 } })],
  ["a received message with another id", "no earlier line sends", (ok) => wire().asks({ id: 7 }).call(2, { received: { ...ASK, id: ok ? 7 : 8 } })],
  ["a rejection that arrives as a vote", "no earlier line sends", (ok) => wire().asks().receives(2, rejection(1)).call(1, { received: { ...VOTE, voteGranted: !ok } })],
  ["a message that another server receives", "another server in to", (ok) => wire().asks().receives(ok ? 2 : 3, {})],
  ["a named entry that nobody sent", "no earlier line sends", (ok) => wire().asks().call(2, { received: { type: "Ping", from: "n1", commit: ok ? 0 : 1, commitTerm: 1 } })],
  ["a command that changes on its way", "entry 1 differs", (ok) => wire().elected().sends().call(2, { received: { ...APPEND, entries: [ok ? A : B] } })],

  ["a request that no step sends", "no step sends this message", (ok) => { const run = wire().asks(); return ok ? run : run.matching({ sent: [0] }); }],
  ["a vote as the reply to a pre-vote", "no step sends this message", (ok) => unpromised(wire().asks().call(1, { sent: { ...ASK, id: 7, preVote: ok } }, ["AskForVote", 1, 2]), { ...VOTE, id: 7 })],
  ["an acknowledged index as no promise", "no step sends this message", (ok) => unpromised(wire().elected().sends(), { ...ACK, matchIndex: ok ? 0 : 1 })],
  ["an acknowledgement as no promise, by its id", "no step sends this message", (ok) => unpromised(wire().elected().sends({ id: 7 }), { ...ACK, ...BARE, id: 7, success: !ok })],
  ["an acknowledgement as no promise, by its line", "no step sends this message", (ok) => unpromised(handlers().elected().sends(), { ...ACK, ...BARE, success: !ok })],
  ["an acknowledgement that promises less than the request with its id", "the request with its id", (ok) => acknowledges(hasTwo(wire(), 7), ok ? 2 : 1, 7)],
  ["an acknowledgement with an unknown id", "the request with its id", (ok) => acknowledges(hasTwo(wire(), 7), 2, ok ? 7 : 8)],
  ["an acknowledgement of a request from before a restart", "the request with its id", (ok) => acknowledges(hasTwo(wire(), 7), 2, 7, { restarted: !ok })],
  ["an acknowledgement that promises less than the request of its line", "the request of its line", (ok) => answersAtOnce(ok ? 2 : 1)],
  ["a late acknowledgement that fits no request", "no request that its server has received", (ok) => acknowledges(hasTwo(handlers()), ok ? 2 : 1)],
  ["too many requests with one id", "too many requests have one id", (ok) => oneIdFor(ok ? 64 : 65)],
];
