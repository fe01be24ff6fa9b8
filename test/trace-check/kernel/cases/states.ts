/** Logged states, entries and state machines. */

import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import { Mapping } from "../../../../trace-check/kernel/read/mapping.ts";
import {
  A,
  APPEND,
  type Case,
  FROM_ONE,
  handlers,
  LAST,
  lateHandlers,
  type Run,
  SNAPSHOT,
  wire,
} from "../run.ts";

const B = { term: 1, command: "b" };
const EMPTY = { term: 1, command: null };

const asked = () => handlers().asks();
const stored = () => handlers().elected().sends().stores();
const committed = (entry?: Fields) => handlers().committed(entry);

/** n1 is the only voter, and has committed two entries that no line has logged. */
const alone = (run: Run) =>
  run
    .asks()
    .take(["Lead", 1], ["Propose", 1], ["Propose", 1])
    .take(["Acknowledge", 1, 1, 2], ["CountAck", 1, LAST], ["Commit", 1, 2]);
const unlogged = () => alone(handlers({ voters: ["n1"] }));

/** The same, and its log has these two. */
const withLog = (first: Fields) => unlogged().shows(1, { log: [first, B] });

/** n1 applies values at these indexes. */
const applies = (run: Run, values: Record<number, unknown>, fields: Fields = {}) =>
  run
    .call(1, { applied: Object.values(values), ...fields })
    .matching({ applied: Object.keys(values).map(Number) });

/** n1 removes n3 in the spec. Its log shows this configuration. */
const changes = (configuration: unknown) =>
  committed().shows(1, { log: [A, { ...B, configuration }] }, [
    "ChangeConfiguration",
    1,
    [1, 2],
    [],
  ]);

/** n2 shows A in its log. Then the spec drops it and takes it again, and a line shows this part. */
function takesAgain(log: unknown): Run {
  const run = handlers().elected().sends();
  run.receives(2, { state: { log: [A] } }, ["Take", 2, LAST]);
  return run.shows(2, { log }, ["Drop", 2, 0], ["Take", 2, LAST]);
}

/** n3 has voted for itself in term 1, has heard from the leader n1, and shows this vote. */
function recordsLeader(votedFor: string): Run {
  const sent = { ...APPEND, to: "n3", entries: [] };
  const run = handlers().elected().call(1, { sent }, ["SendEntries", 1, 3, 0, 0, 0]);
  const state = { currentTerm: 1, votedFor };
  return run.receives(3, { state }, ["RaiseTerm", 3, 1], ["RecordVote", 3, 3]);
}

/** n2 learns that A is committed, and shows that its state machine has it. @param isSnapshot how */
function catchesUp(isSnapshot: boolean, lastApplied = 1): Run {
  const sent = { ...SNAPSHOT, done: isSnapshot };
  const run = committed().call(1, { sent, state: { lastApplied } }, [
    "SendSnapshot",
    1,
    2,
    1,
    isSnapshot,
  ]);
  return run.receives(2, { applied: [], state: { lastApplied: 1 } }, ["MatchCommit", 2, LAST]);
}

const HAS_PLACEHOLDER = { numbering: { ...FROM_ONE, hasPlaceholder: true } };

const BARE = { term: 1 };
const WITH_KEY = { term: 1, key: 1 };
const ALL_VOTE = { ...A, configuration: { voters: ["n1", "n2", "n3"] } };
const AT_ZERO = { restarted: true, state: { lastApplied: 0 } };

const withTermsOnly = () => unlogged().shows(1, { log: [BARE, BARE] });
const skipsFirst = (first: Fields, ...marks: string[]) =>
  applies(withLog(first), { 2: "b" }).with({ mapping: new Mapping(marks) });

/** Both entries have this command, and n1 drops the second as a retry. */
const dropsSecond = (command: Fields) =>
  applies(
    unlogged().shows(1, { log: [1, 2].map(() => ({ term: 1, command })) }),
    { 1: command },
    { state: { lastApplied: 2 } },
  ).with({ mapping: new Mapping(["entry.serial=client,seq"]) });

/** n2 of a wire trace installs a snapshot of two entries, and logs these as applied. */
const installs = (...applied: Fields[]) =>
  alone(wire({ voters: ["n1"] }))
    .call(
      1,
      {
        sent: { ...SNAPSHOT, lastIncludedIndex: 2 },
        applied: [
          { index: 1, command: "a" },
          { index: 2, command: "b" },
        ],
      },
      ["SendSnapshot", 1, 2, 2, true],
    )
    .receives(2, { applied }, ["RaiseTerm", 2, 1], ["InstallSnapshot", 2, LAST]);

// biome-ignore format: one case a line
export const STATES: readonly Case[] = [
  ["another term", "currentTerm is 2", (ok) => asked().shows(1, { currentTerm: ok ? 1 : 2 })],
  ["another vote", "votedFor is another server", (ok) => asked().shows(1, { currentTerm: 1, votedFor: ok ? "n1" : "n2" })],
  ["a second vote, for a server that does not lead", "does not enable ClaimLeader", (ok) => recordsLeader(ok ? "n1" : "n2")],
  ["a leader without an election", "role is Leader", (ok) => asked().shows(1, { role: ok ? "Candidate" : "Leader" })],
  ["a follower that leads in the spec", "role is Follower", (ok) => handlers().elected().shows(1, { role: ok ? "Leader" : "Follower" })],
  ["an unknown role", "is not a role", (ok) => asked().shows(1, { role: ok ? "Candidate" : "Chief" })],
  ["a vote that was not granted", "does not enable ClaimVote", (ok) => asked().shows(1, { role: "Candidate", votesGranted: { n1: true, n2: !ok } })],
  ["a matchIndex that was not acknowledged", "does not enable ClaimMatch", (ok) => committed().shows(1, { matchIndex: { n2: 1, n3: ok ? 0 : 1 } })],
  ["a number for matchIndex", "matchIndex: 1 is not an object", (ok) => committed().shows(1, { matchIndex: ok ? {} : 1 })],
  ["a commit without a quorum", "does not enable ClaimCommit", (ok) => stored().shows(1, { commitIndex: ok ? 0 : 1 })],
  ["a snapshot of an uncommitted entry", "does not enable ClaimCommit", (ok) => committed().shows(ok ? 1 : 2, { snapshotIndex: 1 })],
  ["a snapshot of another term", "snapshotTerm is 2", (ok) => committed().shows(1, { snapshotIndex: 1, snapshotTerm: ok ? 1 : 2 })],
  ["another lastLogIndex", "lastLogIndex is 0", (ok) => stored().shows(2, { lastLogIndex: ok ? 1 : 0 })],
  ["another lastLogTerm", "lastLogTerm is 2", (ok) => stored().shows(2, { lastLogTerm: ok ? 1 : 2 })],
  ["a lost entry", "the end of the log", (ok) => stored().shows(2, { log: ok ? [A] : [] })],
  ["a change before the logged part of the log", "leaves as they were", (ok) => takesAgain(ok ? [1, [A]] : [2, []])],
  ["an entry at the index 0", "has no entry 0", (ok) => stored().shows(2, { log: ok ? [1, [A]] : [0, [A, A]] })],
  ["an entry in the place of the placeholder", "replaced the placeholder", (ok) => stored().shows(2, { log: [{ term: ok ? 0 : 1 }, A] }).with(HAS_PLACEHOLDER)],

  ["an entry of another term", "the term of an entry", (ok) => stored().shows(2, { log: [{ ...A, term: ok ? 1 : 2 }] })],
  ["an entry with another index", "the index of an entry", (ok) => stored().shows(2, { log: [{ ...A, index: ok ? 1 : 2 }] })],
  ["an entry with another command", "entry 1 differs", (ok) => stored().shows(2, { log: [ok ? A : B] })],
  ["an entry with another name for its command", "entry 1 differs", (ok) => committed({ term: 1, Incr: "x" }).shows(2, { log: [{ term: 1, [ok ? "Incr" : "Decr"]: "x" }] }).with({ mapping: new Mapping(["entry.payload=Incr", "entry.payload=Decr"]) })],
  ["an entry with another unknown field", "entry 1 differs", (ok) => committed({ ...A, key: 1 }).shows(2, { log: [{ ...A, key: ok ? 1 : 2 }] })],
  ["an entry without its command, outside a witness", "entry 1 differs", (ok) => handlers({ witnesses: ok ? ["n2"] : [] }).elected().sends().stores().shows(2, { log: [{ term: 1 }] })],
  ["a change of the voters that the entry lacks", "and not in the trace", (ok) => changes(ok ? { voters: ["n1", "n2"] } : null)],
  ["a configuration with other addresses", "entry 2 differs", (ok) => changes({ voters: ["n1", "n2"], at: "x" }).shows(1, { log: [2, [{ ...B, configuration: { voters: ["n2", "n1"], at: ok ? "x" : "y" } }]] })],
  ["a change to other voters", "other voters than in the spec", (ok) => changes({ voters: ["n1", ok ? "n2" : "n3"] })],

  ["an applied entry that is not committed", "does not enable Apply", (ok) => applies(ok ? committed() : stored(), { 1: "a" })],
  ["a lastApplied that is not committed", "does not enable Apply", (ok) => stored().shows(1, { lastApplied: ok ? 0 : 1 })],
  ["another applied command", "is not the committed entry 1", (ok) => applies(committed(), { 1: ok ? "a" : "b" })],
  ["an applied entry of another term", "is not the committed entry 1", (ok) => applies(committed(), { 1: { ...A, term: ok ? 1 : 2 } })],
  ["an applied command that a later log lacks", "is not the committed entry 1", (ok) => applies(unlogged(), { 1: ok ? "a" : "b" }).shows(1, { log: [A, B] })],
  ["two applied values for an entry that no log shows", "apply different values at 1", (ok) => applies(applies(unlogged(), { 1: "a" }), { 1: ok ? "a" : "b" }, { restarted: true })],
  ["an entry that is applied twice", "goes back to entry 0", (ok) => applies(applies(committed(), { 1: "a" }), { 1: "a" }, { restarted: ok })],
  ["a skipped command", "did not get entry 1", (ok) => applies(withLog(ok ? EMPTY : A), { 2: "b" })],
  ["a skipped entry that turns out to be a command", "did not get entry 1", (ok) => applies(unlogged(), { 2: "b" }).shows(1, { log: [ok ? EMPTY : A, B] })],
  ["a skipped no-op that was applied before", "did not get entry 1", (ok) => applies(applies(withLog({ term: 1, command: "noop" }), { 2: "b" }), ok ? {} : { 1: "noop" }, { restarted: true })],
  ["a command that lastApplied passes before the first list", "did not get entry 1", (ok) => applies(withLog(ok ? EMPTY : A).shows(1, { lastApplied: 1 }), { 2: "b" })],
  ["a jump of the state machine without a whole snapshot", "did not get entry 1", catchesUp],
  ["a snapshot that is ahead of its sender's state machine", "a snapshot covers entry 1", (ok) => catchesUp(true, ok ? 1 : 0)],
  ["a wire trace that applies in another order", "did not get entry", (ok) => alone(wire({ voters: ["n1"] })).call(1, { applied: (ok ? [1, 2] : [2]).map((index) => ({ index })) }).call(1, { restarted: true, applied: { index: 1 } })],
  ["an applied command without an index", "index: the field is missing", (ok) => wire().committed().call(1, { applied: { index: ok ? 1 : undefined, command: "a" } }).matching({ applied: [1] })],
  ["an applied command at the index 0", "has no entry 0", (ok) => wire().committed().call(1, { applied: { index: ok ? 1 : 0, command: "a" } })],

  ["a snapshot that erases the entry behind it", "lastLogIndex is 0", (ok) => unlogged().shows(1, { snapshotIndex: ok ? 2 : 1, lastLogIndex: 0 })],
  ["a wrong end of a log that a snapshot has emptied", "lastLogIndex is 1", (ok) => unlogged().shows(1, { snapshotIndex: 2, lastLogIndex: ok ? 2 : 1 })],
  ["a term at the end of an empty log", "lastLogTerm is 1", (ok) => asked().shows(2, { lastLogIndex: 0, lastLogTerm: ok ? 0 : 1 })],
  ["a first entry with other voters", "other voters than in the spec", (ok) => committed(ok ? ALL_VOTE : { ...A, configuration: { voters: ["n1"] } })],
  ["an applied entry with another index", "is not the committed entry 1", (ok) => applies(committed(), { 1: { ...A, index: ok ? 1 : 2 } })],
  ["an applied entry with another command", "is not the committed entry 1", (ok) => applies(committed(), { 1: ok ? A : B })],
  ["an applied entry with other voters", "is not the committed entry 1", (ok) => applies(committed(), { 1: ok ? A : ALL_VOTE })],
  ["null for an entry that has fields", "is not the committed entry 1", (ok) => applies(committed(WITH_KEY), { 1: ok ? WITH_KEY : null })],
  ["a command for an entry that was skipped", "is not the committed entry 1", (ok) => applies(applies(withTermsOnly(), { ...(ok && { 1: "a" }), 2: "b" }), { 1: "a" }, { restarted: true })],
  ["a skipped entry that was applied as a command", "did not get entry 1", (ok) => applies(applies(withTermsOnly(), { 1: "a" }).call(1, AT_ZERO), { ...(ok && { 1: "a" }), 2: "b" })],
  ["a skipped entry that has fields", "did not get entry 1", (ok) => skipsFirst(ok ? BARE : WITH_KEY)],
  ["a skipped empty command beside an operation", "did not get entry 1", (ok) => skipsFirst({ term: 1, command: "", op: ok ? "normal" : "clear" }, "entry.usual=op=normal")],
  ["a skipped command of the usual type", "did not get entry 1", (ok) => skipsFirst({ ...A, op: "normal" }, `entry.${ok ? "noOp" : "usual"}=op=normal`)],
  ["a skipped list that has the word for a no-op", "did not get entry 1", (ok) => skipsFirst({ term: 1, command: ok ? "noop" : ["noop"] }, "entry.noOp=command=noop")],
  ["a dropped command without its serial number", "did not get entry 2", (ok) => dropsSecond(ok ? { client: 1, seq: 1 } : { client: 1 })],
  ["a dropped command whose client and number were never set", "did not get entry 2", (ok) => dropsSecond({ client: ok ? 1 : 0, seq: 0 })],
  ["a skipped command before a restart", "did not get entry 1", (ok) => applies(committed(), ok ? { 1: "a" } : {}, { state: { lastApplied: 1 } }).call(1, { restarted: true })],
  ["a skipped command before lastApplied goes back", "did not get entry 1", (ok) => applies(committed(), {}, { state: { lastApplied: ok ? 0 : 1 } }).shows(1, { lastApplied: 0 })],
  ["a wrong command at the end of a snapshot", "did not get entry 1", (ok) => installs(ok ? { index: 2 } : { index: 2, command: "c" })],
  ["a snapshot that is restored twice", "did not get entry 1", (ok) => installs(...[1, 2, 2, ...(ok ? [] : [2])].map((index) => ({ index })))],
  ["an applied entry that stands for omitted ones", "omits a logged entry", (ok) => applies(alone(lateHandlers({ voters: ["n1"] }).from({ voters: [1] })), { 1: "a", 2: "b" }).with({ numbering: { ...FROM_ONE, omitted: [[ok ? 9 : 3, 5]] } })],
];
