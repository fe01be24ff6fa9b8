/** The commands and the reads of clients. */
import type { Move, ReadAnswer } from "../../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import { Mapping } from "../../../../trace-check/kernel/read/mapping.ts";
import { A, APPEND, type Case, fileOf, handlers, LAST, lateHandlers, type Run } from "../run.ts";

const WRITE = { id: "w", command: "a" };
const READ = { id: "r", read: true };
const REJECTED = { id: "w", refused: true };

const asks = (run: Run, ...asked: Fields[]) => run.call(1, { asked });
const answers = (run: Run, ...answered: Fields[]) => run.call(1, { answered });

/** The leader n1 has taken these requests, and has sent the entry A. */
const appended = (...asked: Fields[]) => asks(handlers().elected(), ...asked).sends();
const written = (...asked: Fields[]) =>
  appended(...asked)
    .stores()
    .commits();

const rejected = () => answers(asks(handlers().elected(), WRITE), REJECTED);

const equalRequests = (count: number) =>
  Array.from({ length: count }, (_, id) => ({ id, command: "a" }));

const proposals = (count: number) => new Array<Move>(count).fill(["Propose", 1]);
const WITH_VOTERS = { ...A, configuration: { voters: ["n1", "n2", "n3"] } };

const inOneFile = ({ header, lines }: Run) => [fileOf("a", [header, ...lines])];
const withLastLineApart = ({ header, lines }: Run) => [
  fileOf("a", [header, ...lines.slice(0, -1)]),
  fileOf("b", [header, lines.at(-1)]),
];

const BEGIN_READ: Move = ["BeginRead", 1, 0];

/** n2 takes a status, and n1 hears of it. Only n1's first status comes before. */
function confirms(run: Run): Run {
  run.call(1, { sent: { type: "Ping", to: "n2", from: "n1" } });
  run.receives(2, { sent: { type: "Pong", to: "n1", from: "n2" } }, ["TakeStatus", 2, 0]);
  return run.receives(1, {});
}

/** n3 takes a status, and rejects n1's request with the term of that request. */
function rejects(run: Run, { isInTerm }: { isInTerm: boolean }): Run {
  const heartbeat = { ...APPEND, to: "n3", entries: [] };
  const sent = { type: "AppendEntriesResponse", from: "n3", to: "n1", term: 1, success: false };
  const adopts: Move[] = isInTerm ? [["RaiseTerm", 3, 1]] : [];
  run.call(1, { sent: heartbeat }, ["SendEntries", 1, 3, 0, 0, 0]);
  return run.receives(3, { sent }, ...adopts, ["TakeStatus", 3, 0]).receives(1, {});
}

/** n1 has committed an entry, and has begun a read. */
const reading = (entry = A, begin = BEGIN_READ) =>
  handlers()
    .committed(entry)
    .call(1, { asked: [READ] }, begin);

const STEP: ReadAnswer = {
  action: "AnswerRead",
  read: [1, 1],
  leader: [1, 1],
  evidence: [
    [1, 1],
    [2, 1],
  ],
  index: 1,
};

const serves = (run: Run, index: number, step: Partial<ReadAnswer> = {}, fields: Fields = {}) =>
  run
    .call(1, { answered: [{ id: "r", index }], ...fields })
    .matching({ reads: [{ ...STEP, ...step }] });

/** The read waits for an entry of its own. */
function readsByEntry(isCommitted: boolean): Run {
  const sent = { ...APPEND, entries: [{ term: 1, command: null }] };
  const run = handlers()
    .elected()
    .call(1, { asked: [READ], sent }, BEGIN_READ, ["Propose", 1], ["SendEntries", 1, 2, 0, 1, 0]);
  if (isCommitted) run.stores().commits();
  return serves(run, 0, { action: "AnswerReadByEntry", evidence: [[1, 1]], index: 0 });
}

/**
 * n1 has a request, and appends a second entry.
 *
 * @param isLogged whether a line shows it as empty
 */
function appendsUnseen(isLogged: boolean): Run {
  const run = asks(handlers().committed(), OTHER);
  if (!isLogged) return run.call(1, {}, ["Propose", 1]);
  return run.shows(1, { log: [A, { term: 1, command: null }] }, ["Propose", 1]);
}

const OTHER = { id: "w", command: "b" };

/** n1 commits entries with these commands. */
function commitsAll(run: Run, ...commands: unknown[]): Run {
  const log = commands.map((command) => ({ term: 1, command }));
  return run.shows(
    1,
    { log },
    ...proposals(log.length),
    ["Acknowledge", 1, 1, log.length],
    ["CountAck", 1, LAST],
    ["Commit", 1, log.length],
  );
}

const leadsAlone = () => handlers({ voters: ["n1"] }).elected();

/** n1 appends for a request of n2 without logging the entry, and the certificate names a command. */
const foretells = (command: string) =>
  handlers()
    .elected()
    .call(2, { asked: [{ id: "w", command }] })
    .call(1, {}, ["Propose", 1])
    .matching({ commands: [[1, command]] })
    .call(1, { sent: APPEND }, ["SendEntries", 1, 2, 0, 1, 0])
    .stores()
    .commits();

/** n1 appends an entry for a command without logging it, and commits it by this message. */
const appendsFor = (command: string, sent: Fields) =>
  handlers()
    .elected()
    .call(1, { asked: [{ id: "w", command }] }, ["Propose", 1])
    .call(1, { sent }, ["SendEntries", 1, 2, 0, 1, 0])
    .stores()
    .commits();

/** n1 removes n3 by an entry with the word "shrink", and rejects this request from before. */
const rejectsBesideChange = (command: unknown) =>
  answers(
    asks(handlers().committed(), { id: "w", command }).shows(
      1,
      { log: [A, { term: 1, command: "shrink to two", configuration: { voters: ["n1", "n2"] } }] },
      ["ChangeConfiguration", 1, [1, 2], []],
    ),
    REJECTED,
  );

/** The same for `{"add":3}`, where servers have numbers. An earlier entry has this requested command. */
function rejectsNumberBesideChange(stored: unknown): Run {
  const entry = { term: 1, command: stored };
  const run = asks(handlers({ servers: ["n1", "n2", "3"] }).elected(), {
    id: "v",
    command: stored,
  });
  run
    .sends({ entries: [entry] })
    .stores()
    .commits();
  const change = { term: 1, command: null, configuration: { voters: ["n1", "n2"] } };
  asks(run, { id: "w", command: { add: 3 } });
  run.shows(1, { log: [entry, change] }, ["ChangeConfiguration", 1, [1, 2], []]);
  return answers(run, REJECTED);
}

/** Behind a rejected request, a follower passes on two equal ones. n1 appends so many entries. */
const appendsForTwo = (count: number) =>
  rejected()
    .call(2, { asked: equalRequests(2) })
    .shows(1, { log: new Array(count).fill(A) }, ...proposals(count));

/** After a late start, n1 takes a request and answers it. */
function answersLate({ isCommitted }: { isCommitted: boolean }): Run {
  const run = asks(lateHandlers().elected(), WRITE).sends();
  return answers(isCommitted ? run.stores().commits() : run, { id: "w", index: 1 });
}

// biome-ignore format: one case a line
export const CLIENTS: readonly Case[] = [
  ["a request without a command", "neither a command nor a read", (ok) => asks(handlers().elected(), ok ? WRITE : { id: "w" })],
  ["an answer without an index", "index: the field is missing", (ok) => answers(asks(handlers().elected(), WRITE), { id: "w", index: null, refused: ok })],
  ["one id for two commands", "one id names two different requests", (ok) => asks(handlers().elected(), WRITE, { id: "w", command: ok ? "a" : "b" })],
  ["an answer without a request", "no earlier line has the request", (ok) => answers(written(WRITE), { id: ok ? "w" : "v", index: 1 })],
  ["an answer before the commit", "does not enable AnswerCommand", (ok) => answers((ok ? written : appended)(WRITE), { id: "w", index: 1 })],
  ["an answer with the entry of another command", "was not appended for this request", (ok) => answers(written({ id: "w", command: ok ? "a" : "b" }), { id: "w", index: 1 })],
  ["an answer with an entry from before the request", "was not appended for this request", (ok) => answers(ok ? written(WRITE) : asks(written(), WRITE), { id: "w", index: 1 })],
  ["two answers with one entry", "was not appended for this request", (ok) => answers(written(WRITE, { id: "v", command: "a" }), { id: "w", index: 1 }, { id: ok ? "w" : "v", index: 1 })],
  ["the rejection of an appended command", "does not enable Refuse", (ok) => answers(appended({ id: "w", command: ok ? "b" : "a" }, { id: "v", command: "a" }), REJECTED)],
  ["a rejected command that is appended", "does not enable Carry", (ok) => (ok ? asks(rejected(), WRITE) : rejected()).sends()],
  ["a rejection beside an entry that no line shows", "an entry that no request explains", (ok) => answers(appendsUnseen(ok), REJECTED)],
  ["a rejected command that runs as a second entry of an equal request", "more entries than attempts", (ok) => asks(rejected(), { id: "v", command: "a" }).shows(1, { log: ok ? [A] : [A, A] }, ...proposals(ok ? 1 : 2))],
  ["an entry before its rejected request, in separate files", "an entry that no request explains", (ok) => answers(asks(handlers({ execution: "e" }).committed(), OTHER), REJECTED).call(3, {}).storedAs(ok ? inOneFile : withLastLineApart)],
  ["an answer with an entry that a later line shows to be another", "no line shows the acknowledged command", (ok) => answers(appendsFor(ok ? "a" : "b", APPEND), { id: "w", index: 1 })],
  ["a rejection beside a committed entry that no line shows", "an entry that no request explains", (ok) => answers(asks(appendsFor("a", ok ? APPEND : { ...APPEND, entries: undefined }), { id: "v", command: "b" }), { id: "v", refused: true })],
  ["both answers to a request that waits elsewhere", "both acknowledged and rejected", (ok) => answers(asks(handlers().elected().call(2, { asked: [WRITE] }), { id: "v", command: "a" }).sends().stores().commits(), { id: ok ? "v" : "w", index: 1 }, REJECTED)],
  ["a certificate that foretells a wrong command", "no line shows the acknowledged command", (ok) => answers(foretells(ok ? "a" : "b"), { id: "w", index: 1 })],
  ["a rejected command that has run before the first request", "an entry that no request explains", (ok) => answers(asks(handlers().committed(), ok ? OTHER : WRITE), REJECTED)],
  ["one attempt that is committed twice", "committed more often", (ok) => commitsAll(asks(leadsAlone(), WRITE, ...(ok ? [WRITE] : [])), "a", "a")],
  ["a forwarded attempt that is acknowledged twice", "at more indexes", (ok) => answers(commitsAll(leadsAlone().call(2, { asked: [WRITE] }), "a", "a"), { id: "w", index: 1 }, { id: "w", index: ok ? 1 : 2 })],
  ["an answer with a list that is not a batch", "one of its items has no request", (ok) => answers(commitsAll(asks(leadsAlone(), WRITE), ok ? ["a"] : ["del", "a"]), { id: "w", index: 1 })],
  ["a rejection that only a retry in another file could excuse", "keeps the entry", (ok) => answers(handlers({ execution: "e" }).elected().call(1, { asked: [WRITE], state: { log: [A] } }, ["Propose", 1]).call(2, { asked: [WRITE] }), REJECTED).call(3, {}).storedAs(ok ? inOneFile : withLastLineApart)],
  ["too many equal requests", "too many unanswered requests", (ok) => appended(...equalRequests(ok ? 100 : 101))],
  ["another order than the clients have seen", "reorders a trace with clients", (ok) => (ok ? handlers().elected() : rejected()).call(2, {}).call(3, {}).swapped()],

  ["a read that a rejection with a later term than its sender's confirms", "does not enable AnswerRead", (ok) => serves(rejects(reading(), { isInTerm: ok }), 1, { evidence: [[1, 1], [3, 1]] })],
  ["a read without its step", "no evidence for this read", (ok) => serves(confirms(reading()), 1).matching(ok ? {} : { reads: [] })],
  ["a read without a quorum", "does not enable AnswerRead", (ok) => serves(confirms(reading()), 1, ok ? {} : { evidence: [[1, 1]] })],
  ["a read with a status that the leader has not heard of", "does not enable AnswerRead", (ok) => serves(ok ? confirms(reading()) : reading().take(["TakeStatus", 2, 0]), 1)],
  ["a read with a status that nobody has taken", "a status that no step has taken", (ok) => serves(confirms(reading()), 1, { leader: [1, ok ? 1 : 2] })],
  ["a read by another action", "no such action answers a read", (ok) => serves(confirms(reading()), 1, ok ? {} : { action: "TakeStatus" as never })],
  ["a read with evidence from before its request", "a read begins before its request", (ok) => serves(ok ? confirms(reading()) : asks(confirms(handlers().committed().take(BEGIN_READ)), READ), 1)],
  ["a read of more than the spec serves", "from an earlier state than the trace", (ok) => serves(confirms(reading()), ok ? 1 : 2)],
  ["a stale read", "a read does not see entry 1", (ok) => serves(confirms(reading({ term: 1, command: ok ? "noop" : "a" })), 0)],
  ["a read behind a no-op whose word the mapping lacks", "a read does not see entry 1", (ok) => serves(confirms(reading({ term: 1, command: "noop" })), 0).with({ mapping: new Mapping([], ["Ping=ignore", "Pong=ignore", ...(ok ? ["entry.noOp=command=noop"] : [])]) })],
  ["a stale read of a command beside a configuration", "a read does not see entry 1", (ok) => serves(confirms(asks(handlers().elected(), ...(ok ? [] : [WRITE])).sends({ entries: [WITH_VOTERS] }).stores().commits().call(1, { asked: [READ] }, BEGIN_READ)), 0)],
  ["a read of what a restart has taken from the state machine", "a read does not see entry 1", (ok) => serves(confirms(reading().call(1, { applied: ["a"] }).matching({ applied: [1] }).call(1, { restarted: true, applied: [], state: { lastApplied: ok ? 1 : 0 } })), 1)],
  ["a read that a later line shows to be too early", "a read was served before", (ok) => serves(confirms(reading()), 1).shows(1, { lastApplied: ok ? 1 : 0 })],
  ["a read before lastApplied has its entry", "a read does not see entry 1", (ok) => serves(confirms(reading()), 1, {}, { state: { lastApplied: ok ? 1 : 0 } })],
  ["a read before a list has its entry", "a read does not see entry 1", (ok) => serves(confirms(reading()).call(1, { applied: ok ? ["a"] : [] }).matching({ applied: [1] }), 1)],
  ["a read whose entry is not committed", "does not enable AnswerReadByEntry", readsByEntry],
  ["a status beyond the log", "an entry that its log lacks", (ok) => reading(A, ["BeginRead", 1, ok ? 1 : 2])],

  ["an answer before the commit, after a late start", "does not enable AnswerCommand", (ok) => answersLate({ isCommitted: ok })],
  ["an answer behind the log", "has no entry 2", (ok) => answers(written(WRITE), { id: "w", index: ok ? 1 : 2 })],
  ["an id that is used again, in separate files", "one id names two", (ok) => asks(answers(asks(handlers({ execution: "e" }).elected(), WRITE), REJECTED), OTHER).call(3, {}).storedAs(ok ? inOneFile : withLastLineApart)],
  ["a rejected request that names a server, before a change", "an entry that no request explains", (ok) => rejectsBesideChange(ok ? "remove x" : "remove n3")],
  ["a rejected number of a server, in a form that no entry has", "an entry that no request explains", (ok) => rejectsNumberBesideChange(ok ? { add: 7 } : { set: 7 })],
  ["a rejected command that runs beside two forwarded ones", "more entries than attempts", (ok) => appendsForTwo(ok ? 2 : 3)],
  ["a rejected request with the word of a change", "an entry that no request explains", (ok) => rejectsBesideChange(ok ? "grow" : "shrink")],
  ["a rejection beside an entry whose fields a later line shows", "an entry that no request explains", (ok) => answers(appendsUnseen(false).shows(1, { log: [A, ok ? { term: 1 } : { term: 1, key: "b" }] }), REJECTED)],
  ["a read that a later list shows to be too early", "a read was served before", (ok) => serves(confirms(reading()), 1).call(1, { restarted: ok, applied: ["a"] }).matching({ applied: [1] })],
];
