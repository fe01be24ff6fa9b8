/** Sent and received messages, in wire traces and in handler traces. */
import type { Move } from "../../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import {
  A,
  ACK,
  APPEND,
  ASK,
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

/** n1 leads, takes these steps, restarts, and sends a RequestVote of its campaign again. */
const asksAgain = (steps: readonly Move[]) =>
  wire()
    .elected()
    .take(...steps)
    .call(1, { restarted: true, sent: ASK })
    .matching({ sent: [4] });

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

const NO_STEP = "no step sends this message";
const NOT_SENT = "no earlier line sends";
const HEARTBEAT = { ...APPEND, entries: [] };
const SEND_HEARTBEAT: Move = ["SendEntries", 1, 2, 0, 0, 0];
const SEND_COMMIT: Move = ["SendSnapshot", 1, 2, 1, false];
const PING = { type: "Ping", from: "n1", to: "n2", commit: 1, commitTerm: 1 };

/** n1 has committed A, and sends B behind it. */
const sendsSecond = (run: Run, changes: Fields) =>
  run.committed().call(
    1,
    {
      sent: {
        ...APPEND,
        prevLogIndex: 1,
        prevLogTerm: 1,
        entries: [B],
        leaderCommit: 1,
        ...changes,
      },
    },
    ["Propose", 1],
    ["SendEntries", 1, 2, 1, 2, 1],
  );

/** A server names the entry A in a message, and the certificate gives this step for that. */
function namesBy(step: Move, server = 1): Run {
  const run = wire().committed().take(step);
  return run
    .call(server, { sent: { ...PING, from: `n${server}` } })
    .matching({ commits: [run.lastSent] });
}

/** The request with the id 5 is a RequestVote, and that with 6 a heartbeat. n2 has received both. */
const hasBothKinds = () =>
  wire()
    .asks({ id: 5 })
    .votes({ id: 5 })
    .receives(1, {}, ["CountVote", 1, LAST], ["Lead", 1])
    .call(1, { sent: { ...HEARTBEAT, id: 6 } }, SEND_HEARTBEAT)
    .receives(2, {});

/** n2 decides on a vote, and sends it after a restart. */
function votesAfterRestart({ wasLogged }: { wasLogged: boolean }): Run {
  const run = wire()
    .asks()
    .receives(
      2,
      wasLogged ? { sent: VOTE } : {},
      ["RaiseTerm", 2, 1],
      ["RecordVote", 2, 1],
      ["GrantVote", 2, LAST],
    );
  return run.call(2, { restarted: true, sent: VOTE }).matching({ sent: [run.lastSent] });
}

/** n2 decides on an acknowledgement just before the request with the id 8 arrives. */
function acknowledgesEarly(id: number): Run {
  const run = hasTwo(wire(), 7).call(1, { sent: { ...HEARTBEAT, id: 8 } }, SEND_HEARTBEAT);
  return sendsLate(run, ["Acknowledge", 2, 1, 1], {
    received: { ...HEARTBEAT, id: 8 },
    sent: { ...ACK, id },
  });
}

/** n2 has a RequestVote of term 1 with the id 7, and grants that of term 2 with the id 8. */
const votesInTermTwo = (id: number) =>
  wire()
    .asks({ id: 7 })
    .receives(2, {})
    .call(
      1,
      { sent: { ...ASK, term: 2, id: 8 } },
      ["RaiseTerm", 1, 2],
      ["Campaign", 1],
      ["AskForVote", 1, 2],
    )
    .receives(
      2,
      { sent: { ...VOTE, term: 2, id } },
      ["RaiseTerm", 2, 2],
      ["RecordVote", 2, 1],
      ["GrantVote", 2, LAST],
    );

/** The leader n1 owes n2 a reply. n2 receives a heartbeat, and the certificate names its step. */
const hearsLeader = ({ isLogged }: { isLogged: boolean }) =>
  handlers()
    .elected()
    .call(
      2,
      { sent: { ...ASK, from: "n2", to: "n1", term: 2 } },
      ["RaiseTerm", 2, 2],
      ["Campaign", 2],
      ["AskForVote", 2, 1],
    )
    .receives(1, isLogged ? { sent: HEARTBEAT } : {}, SEND_HEARTBEAT)
    .call(2, { received: HEARTBEAT }, ["receive", LAST as never]);

const getsVote = (changes: Fields) =>
  handlers()
    .asks()
    .votes()
    .call(
      1,
      { received: { ...VOTE, ...changes } },
      ["receive", LAST as never],
      ["CountVote", 1, LAST],
      ["Lead", 1],
    );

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
  ["a RequestVote from before a restart, in a later term", "before a restart", (ok) => asksAgain(ok ? [] : [["RaiseTerm", 1, 2]])],
  ["a RequestVote that a restarted leader repeats, with a longer log", "before a restart", (ok) => asksAgain(ok ? [] : [["Propose", 1]])],
  ["a rejection from a later term", "a rejection has a later term", (ok) => handlers().asks().receives(2, rejection(ok ? 0 : 2))],
  ["a rejection that repeats another term than its RequestVote's", "a rejection has a later term", (ok) => handlers().asks().receives(2, rejection(ok ? 1 : 2))],
  ["a rejection that repeats another term than its leader's", "a rejection has a later term", (ok) => handlers().elected().call(1, { sent: { ...APPEND, to: "n3" } }, ["Propose", 1], ["SendEntries", 1, 3, 0, 1, 0]).receives(3, { sent: { ...ACK, from: "n3", success: false, term: ok ? 1 : 2 } })],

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

  ["a request with an earlier term", "the term of a message", (ok) => wire().asks({ term: ok ? 1 : 0 })],
  ["a vote of another term, without an id", "the term of a message", (ok) => wire().asks().votes({ term: ok ? 1 : 2 })],
  ["a vote from before a restart that no line had", "before a restart", (ok) => votesAfterRestart({ wasLogged: ok })],
  ["an acknowledgement that is repeated after a restart", "before a restart", (ok) => { const run = wire().elected().sends().stores(); return run.call(2, { restarted: !ok, sent: ACK }).matching({ sent: [run.lastSent] }); }],
  ["a false commit beside the prevLogTerm 0", "leaderCommit is 2", (ok) => sendsSecond(wire(), { prevLogTerm: 0, leaderCommit: ok ? 1 : 2 })],
  ["the prevLogTerm 0 in a handler trace", "the term at that index", (ok) => sendsSecond(ok ? wire() : handlers(), { prevLogTerm: 0 })],
  ["a snapshot whose last entry has the term 0", "the term at that index", (ok) => sendsSnapshot({ lastIncludedTerm: ok ? 1 : 0 })],
  ["a named entry that stands for a whole snapshot", "no step announces", (ok) => namesBy(["SendSnapshot", 1, 2, 1, !ok])],
  ["a named entry that stands for a heartbeat", "no step announces", (ok) => namesBy(ok ? SEND_COMMIT : ["SendEntries", 1, 2, 1, 1, 0])],
  ["a named entry that another server knows", "no step announces", (ok) => namesBy(SEND_COMMIT, ok ? 1 : 3)],
  ["a named entry for another receiver", "no step announces", (ok) => namesBy(["SendSnapshot", 1, ok ? 2 : 3, 1, false])],
  ["a named entry whose term changes on its way", NOT_SENT, (ok) => namesBy(SEND_COMMIT).call(2, { received: { ...PING, commitTerm: ok ? 1 : 2 } })],
  ["a lastLogTerm that changes on its way", NOT_SENT, (ok) => wire().asks().call(2, { received: { ...ASK, lastLogTerm: ok ? 0 : 1 } })],
  ["a part of a snapshot that arrives as the whole", NOT_SENT, (ok) => sendsSnapshot({ done: false }, false).call(2, { received: { ...SNAPSHOT, done: !ok } })],
  ["a vote that arrives as an acknowledgement", NOT_SENT, (ok) => wire().asks().votes().call(1, { received: ok ? VOTE : { ...ACK, ...BARE } })],
  ["a reply without a decision that arrives as a vote", NOT_SENT, (ok) => unpromised(handlers().asks(), { ...VOTE, voteGranted: undefined }).receives(1, ok ? {} : { received: VOTE })],
  ["a vote of a server that never voted", "the sender of a message", (ok) => getsVote({ from: ok ? "n2" : "n3" })],
  ["a named entry that only the receiver logs", NOT_SENT, (ok) => getsVote(ok ? {} : { commit: 1, commitTerm: 1 })],
  ["a heartbeat that its leader has not logged", NOT_SENT, (ok) => hearsLeader({ isLogged: ok })],
  ["an acknowledgement of a RequestVote as no promise", NO_STEP, (ok) => unpromised(hasBothKinds(), { ...ACK, ...BARE, id: ok ? 6 : 5 })],
  ["an acknowledgement of entries as that of a heartbeat", NO_STEP, (ok) => unpromised(hasBothKinds().sends({ id: 7 }), { ...ACK, ...BARE, id: ok ? 6 : 7 })],
  ["an acknowledgement of a term that the server has left", NO_STEP, (ok) => unpromised(wire().elected().sends({ id: 7 }).take(["RaiseTerm", 2, 2]), { ...ACK, id: 7, success: !ok })],
  ["a vote with the id of an old snapshot", NO_STEP, (ok) => unpromised(sendsSnapshot({ id: 7 }).take(["RaiseTerm", 2, 2]), { ...(ok ? ACK : VOTE), id: 7 })],
  ["the acknowledgement of a snapshot as no promise, by its line", NO_STEP, (ok) => unpromised(handlers().committed().call(1, { sent: SNAPSHOT }, ["SendSnapshot", 1, 2, 1, true]), { ...ACK, ...BARE, term: ok ? 2 : 1 })],
  ["an acknowledgement with the id of a RequestVote", "the request with its id", (ok) => hasBothKinds().sends({ id: 7 }).stores({ id: ok ? 7 : 5 })],
  ["an acknowledgement that is older than its request", "the request with its id", (ok) => acknowledgesEarly(ok ? 7 : 8)],
  ["a vote with the id of an earlier term", "the request with its id", (ok) => votesInTermTwo(ok ? 8 : 7)],
];
