/** The moves of a certificate, and its start. */
import type { Move, Start } from "../../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import { MAX_CERTIFIED_START } from "../../../../trace-check/kernel/start.ts";
import { MAX_EXTRA_MOVES } from "../../../../trace-check/kernel/verify.ts";
import {
  A,
  ASK,
  CAMPAIGN,
  type Case,
  FROM_ONE,
  handlers,
  LAST,
  type Run,
  VOTE,
  wire,
} from "../run.ts";

const asked = () => handlers().asks();

function withMoves(run: Run, change: (moves: readonly Move[]) => Move[]): Run {
  run.moves = change(run.moves);
  return run;
}

const idling = (count: number) =>
  withMoves(asked(), (moves) => moves.concat(new Array(count).fill(["StepDown", 3])));

/** n2 votes for n1, in a line with these fields. */
const votesWith = (fields: Fields, run = asked()) =>
  run.call(
    2,
    { sent: VOTE, ...fields },
    ["RaiseTerm", 2, 1],
    ["RecordVote", 2, 1],
    ["GrantVote", 2, LAST],
  );

/** n3 is in term 1, and nobody relies on that. */
const inTermOne = () => asked().shows(3, { currentTerm: 1 }, ["RaiseTerm", 3, 1]);
const TAKE_BACK: Move = ["TakeBack", 3, 0, 0];
const RECOVERED = { currentTerm: 1, votedFor: null };

/** n1 begins in term 1, with the entry A. */
function begun(state: Fields, start: Partial<Start> = {}, fields: Fields = {}): Run {
  const line = { server: "n1", initial: true, state: { currentTerm: 1, log: [A], ...state } };
  return handlers()
    .begins({ ...line, ...fields })
    .from({ currentTerm: [1, 0, 0], log: [[[1, 1]], [], []], firstTerm: 2, ...start })
    .shows(2, { role: "Follower" });
}

const COMMITTED: Partial<Start> = { committed: [[1, 1]], commitIndex: [1, 0, 0] };

/** n3 of a wire trace begins with one committed entry. */
const ONE_ENTRY: Partial<Start> = { committed: [[1, 1]], log: [[], [], [[1, 1]]] };

/** n1 and n2 begin with the applied entry A. n1 has the digest "x". */
function bothBegin(second: Fields, entry: Fields = A): Run {
  const state = { currentTerm: 1, log: [entry], lastApplied: 1, stateDigest: "x" };
  return handlers()
    .begins(
      { server: "n1", initial: true, state },
      { server: "n2", initial: true, state: { ...state, ...second } },
    )
    .from({
      ...COMMITTED,
      currentTerm: [1, 1, 0],
      log: [[[1, 1]], [[1, 1]], []],
      commitIndex: [1, 1, 0],
      firstTerm: 2,
    })
    .shows(1, { role: "Follower" });
}

const withVoter = (name: string) => ({ ...A, configuration: { voters: [name] } });
const FROM_ZERO = { ...FROM_ONE, positions: 1, progress: 1 };

/** The only voter n1 commits an entry, and applies this command. */
function servesAlone(fields: Fields, command: string | undefined) {
  const commit: Move[] = [
    ["Acknowledge", 1, 1, 1],
    ["CountAck", 1, LAST],
    ["Commit", 1, 1],
  ];
  return wire({ voters: ["n1"] })
    .call(1, fields, ...CAMPAIGN, ["Lead", 1], ["Propose", 1])
    .call(1, { applied: { index: 1, command } }, ...commit);
}

// biome-ignore format: one case a line
export const CERTIFICATES: readonly Case[] = [
  ["too many moves", "far longer than its trace", (ok) => idling(ok ? 10 : MAX_EXTRA_MOVES + 1000)],
  ["a line that does not end", "ends inside a line", (ok) => withMoves(asked().shows(2, { currentTerm: ok ? 0 : 7 }), (moves) => moves.slice(0, ok ? undefined : -1))],
  ["a line inside another", "inside another line", (ok) => asked().write({ server: "n2" }).take(["begin", 1]).take(ok ? ["end"] : ["StepDown", 3]).call(3, {})],
  ["a line before the initial states", "before the start", (ok) => withMoves(asked(), (moves) => moves.slice(ok ? 0 : 1))],
  ["an end without a line", "no line has begun", (ok) => asked().take(ok ? ["StepDown", 3] : ["end"])],
  ["a line that is left out", "leaves out this line", (ok) => (ok ? asked().call(2, {}) : asked().write({ server: "n2" }))],
  ["a line that is taken twice", "takes a line twice", (ok) => asked().write({ server: "n2" }).take(["begin", ok ? 1 : 0], ["end"])],
  ["a position that is not a number", "that the trace lacks", (ok) => asked().write({ server: "n2" }).take(["begin", ok ? 1 : ("1" as never)], ["end"])],
  ["a skipped line", "skips a line", (ok) => (ok ? asked() : asked().write({ server: "n2" }).take(["skip", 1]))],
  ["lines of one server in another order", "changes the order of a server's lines", (ok) => asked().call(2, {}).call(ok ? 3 : 2, {}).swapped()],
  ["a gap in seq", "a line is lost", (ok) => asked().call(2, { seq: 1 }).call(2, { seq: ok ? 2 : 3 })],
  ["a first seq above 1", "a line is lost", (ok) => asked().call(2, { seq: ok ? 0 : 2 })],
  ["a seq that begins again without a restart", "a line is lost", (ok) => asked().call(2, { seq: 1 }).call(2, { seq: 1, restarted: ok })],
  ["a sole voter without clients", "no state and no message", (ok) => servesAlone(ok ? { chaos: { propose: "a" } } : {}, "a")],
  ["a sole voter without commands", "no state and no message", (ok) => servesAlone({ chaos: { propose: "a" } }, ok ? "a" : undefined)],
  ["a trace that shows nothing of Raft", "no state and no message", (ok) => handlers().shows(1, ok ? { role: "Follower" } : {})],

  ["a step of an unknown server", "unknown server 4", (ok) => asked().take(["StepDown", ok ? 3 : 4])],
  ["an action outside the list", "Apply is not an allowed action", (ok) => asked().take([ok ? "Drop" : "Apply", 3, 0])],
  ["an argument too many", "too many arguments", (ok) => asked().take(ok ? ["StepDown", 3] : ["StepDown", 3, 1])],
  ["a step that is not enabled", "does not enable Lead", (ok) => (ok ? handlers().elected() : asked().take(["Lead", 1]))],
  ["a message of a step that sent none", "step 1 has sent no message", (ok) => asked().votes().receives(1, {}, ["CountVote", 1, ok ? LAST : 1])],
  ["a message that was not received", "has not received", (ok) => votesWith(ok ? { received: ASK } : {})],
  ["an unlogged call without a restart", "has not received", (ok) => votesWith({ restarted: ok })],
  ["an unlogged call in a wire trace", "has not received", (ok) => votesWith({ restarted: true }, (ok ? handlers() : wire()).asks())],
  ["an unlogged call with a message that no line sends", "has not received", (ok) => votesWith({ restarted: true }, ok ? asked() : handlers().take(...CAMPAIGN, ["AskForVote", 1, 2]))],
  ["a term that is lost without a restart", "TakeBack needs a restart", (ok) => inTermOne().call(3, { restarted: ok }, TAKE_BACK)],
  ["a term that is lost after the recovery", "TakeBack needs a restart", (ok) => inTermOne().call(3, { restarted: true, state: ok ? {} : RECOVERED }).call(3, {}, TAKE_BACK)],
  ["a log that comes back without a restart", "RecoverLog needs a restart", (ok) => asked().take(["StoreLog", 3]).call(3, { restarted: ok }, ["RecoverLog", 3, LAST])],
  ["a smaller claim of a candidate whose log is not logged", "needs a line that has the log", (ok) => handlers().call(1, { sent: ASK, state: ok ? { log: [] } : {} }, ...CAMPAIGN, ["AskForVoteWith", 1, 2, 0, 0])],
  ["a change of the voters that no line shows", "no line logs that", (ok) => wire({ votersChange: ok }).committed().take(["ChangeConfiguration", 1, [1, 2], []])],

  ["initial states in a wire trace", "has begun already", (ok) => (ok ? handlers() : wire().begins()).asks()],
  ["a call as an initial state", "not an initial state", (ok) => begun({}, {}, { initial: ok })],
  ["an initial state that sends", "not an initial state", (ok) => begun({}, {}, { sent: ok ? [] : [ASK] })],
  ["an initial state without its log", "not an initial state", (ok) => begun(ok ? {} : { log: undefined })],
  ["an initial state as a call", "comes after the start", (ok) => asked().call(2, { initial: !ok })],
  ["an initial state that differs from the start", "currentTerm is 2 in the trace", (ok) => begun({ currentTerm: ok ? 1 : 2 })],
  ["a server without an initial state that is not new", "currentTerm is 0 in the trace", (ok) => begun({}, { currentTerm: [1, 0, ok ? 0 : 1] })],
  ["an initial lastApplied that is not committed", "does not enable ClaimCommit", (ok) => begun({ lastApplied: 1 }, ok ? COMMITTED : {})],
  ["a start that commits more than any line shows", "commits more than the initial states do", (ok) => begun({ commitIndex: ok ? 1 : 0 }, COMMITTED)],
  ["a start with an uncommitted entry of an open term", "(IsStart)", (ok) => begun({}, { firstTerm: ok ? 2 : 1 })],
  ["a start with a vote for an unknown server", "the start names an unknown server", (ok) => begun({}, { votedFor: [ok ? 3 : 4, 0, 0] })],
  ["a start for another number of servers", "the start lacks a server", (ok) => begun({}, { votedFor: ok ? [0, 0, 0] : [0, 0, 0, 0] })],
  ["a start with too many entries", "a log begins with more than", (ok) => wire().asks().from(ok ? {} : { log: [[[1, MAX_CERTIFIED_START + 1]], [], []] })],
  ["a wire trace that begins in a term", "must begin with new servers", (ok) => wire().asks().from({ currentTerm: [0, 0, ok ? 0 : 1] })],
  ["a wire trace that begins with an uncommitted entry", "must begin with new servers", (ok) => wire().asks().from({ ...ONE_ENTRY, firstTerm: 2, committed: ok ? [[1, 1]] : [] })],
  ["a start of another length than startIndex", "not as long as startIndex says", (ok) => wire({ startIndex: ok ? 1 : 2 }).asks().from(ONE_ENTRY)],

  ["an initial state without its term", "not an initial state", (ok) => begun(ok ? {} : { currentTerm: undefined })],
  ["two initial digests at one index", "different digests", (ok) => bothBegin({ stateDigest: ok ? "x" : "y" })],
  ["two initial configurations at one index", "entry 1 differs", (ok) => bothBegin({ log: [withVoter(ok ? "n1" : "n2")] }, withVoter("n1"))],
  ["new servers that count from 0 without a -1", "no line counts from 0", (ok) => (ok ? begun({}) : handlers().shows(1, { log: [] })).with({ numbering: FROM_ZERO })],
  ["a resumed trace of which only the positions are shifted", "no line counts from 0", (ok) => begun({ lastLogIndex: 0 }).with({ numbering: { ...FROM_ZERO, progress: ok ? 1 : 0 } })],
  ["an argument behind the sets", "too many arguments", (ok) => wire({ votersChange: true }).committed().take(["ChangeConfiguration", 1, [1, 2], [], [], ...(ok ? [] : [1])])],
  ["a missing last argument", "arguments", (ok) => wire().committed().take(["SendSnapshot", 1, 2, 1, ...(ok ? [true] : [])])],
  ["a line of a wire trace that is taken in place of the next", "changes the order", (ok) => wire().asks().call(2, {}).write({ server: "n2" }).take(["begin", ok ? 2 : 1], ["end"])],
  ["a position in a wire trace that is not a number", "that the trace lacks", (ok) => wire().asks().write({ server: "n2" }).take(["begin", ok ? 1 : ("1" as never)], ["end"])],
];
