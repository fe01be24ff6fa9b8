/** What the logged lines forbid a certificate to assume: of a log, of a term, and of a commit. */
import type { Move } from "../../../../trace-check/kernel/certificate.ts";
import type { OmittedRuns } from "../../../../trace-check/kernel/missing/omitted.ts";
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import {
  A,
  ACK,
  APPEND,
  ASK,
  CAMPAIGN,
  type Case,
  FROM_ONE,
  handlers,
  LAST,
  lateHandlers,
  type Run,
  SNAPSHOT,
  wire,
} from "../run.ts";

const PAST = { voters: [1, 2, 3] };
const beginLate = () => wire({ lateStart: true }).from(PAST);
const omit = (run: Run, ...omitted: OmittedRuns) =>
  run.with({ numbering: { ...FROM_ONE, omitted } });

const LACKS = "shows a log without it";
const OF_N2 = { ...ASK, from: "n2", to: "n3", term: 3 };
const REJECTION = { ...ACK, term: 2, success: false, lastLogIndex: 1 };
const TAKE: Move = ["Take", 2, LAST];

/** n1 is the only voter, and leads term 2. n2 has stored its two entries, and has restarted. */
const restarted = (begin = wire) =>
  begin({ voters: ["n1"] })
    .take(
      ["RaiseTerm", 1, 2],
      ["RecordVote", 1, 1],
      ["Campaign", 1],
      ["Lead", 1],
      ["Propose", 1],
      ["Propose", 1],
    )
    .call(1, { sent: { ...APPEND, term: 2, entries: [{ term: 2 }, { term: 2 }] } }, [
      "SendEntries",
      1,
      2,
      0,
      2,
      0,
    ])
    .receives(2, {}, ["RaiseTerm", 2, 2], TAKE, TAKE)
    .call(2, { restarted: true });

const preVotes = (lastLogIndex: number, lastLogTerm = 2, run = restarted()) =>
  run.call(2, { sent: { ...OF_N2, preVote: true, lastLogIndex, lastLogTerm } });

/** n2 gets the entries behind an index, up to 2. */
function gets(run: Run, index: number, fields: Fields = {}, ...steps: Move[]): Run {
  const entries = new Array(2 - index).fill({ term: 2 });
  const sent = { ...APPEND, term: 2, prevLogIndex: index, prevLogTerm: index && 2, entries };
  return run.call(1, { sent }, ["SendEntries", 1, 2, index, 2, 0]).receives(2, fields, ...steps);
}

const accepts = (run: Run, index: number, changes: Fields = {}) =>
  gets(run, index, { sent: { ...ACK, term: 2, matchIndex: 2, ...changes } }, [
    "Acknowledge",
    2,
    1,
    2,
  ]);

const rejects = (lastLogIndex: number, term = 2) =>
  gets(restarted(), 2, { sent: { ...REJECTION, term, lastLogIndex } });

const campaigns = (run: Run) =>
  run.call(
    2,
    { sent: { ...OF_N2, lastLogIndex: 2, lastLogTerm: 2 } },
    ["RaiseTerm", 2, 3],
    ["Campaign", 2],
    ["AskForVote", 2, 3],
  );

/** In made-up lines, n1 leads term 1 as the only voter. */
const leadsBefore = (run: Run, ...steps: Move[]) =>
  run
    .from({ voters: [1] })
    .take(["assume", 1, [], []], ...CAMPAIGN, ["Lead", 1], ...steps, ["end"]);

/** This server has left term 1 before the trace, which has so many heartbeats of that term. */
function exchanges(server: number, rounds: number): Run {
  const run = leadsBefore(
    wire({ lateStart: true, voters: ["n1"] }),
    ["SendEntries", 1, 2, 0, 0, 0],
    ["RaiseTerm", server, 2],
  );
  for (let round = 0; round < rounds; round++)
    run
      .call(1, { sent: { ...APPEND, entries: [] } })
      .matching({ sent: [run.lastSent] })
      .receives(2, { sent: { ...ACK, matchIndex: 0 } })
      .matching({ sent: [0] })
      .receives(1, {});
  return run;
}

const AHEAD = "than its leader shows";

const commitsTwo = () =>
  leadsBefore(
    lateHandlers({ voters: ["n1"] }),
    ["Propose", 1],
    ["Propose", 1],
    ["Acknowledge", 1, 1, 2],
    ["CountAck", 1, LAST],
    ["Commit", 1, 2],
  );

/** The past has committed two entries, and their leader shows this commit index. */
const showsCommit = (commitIndex: number, snapshotIndex = 0) =>
  commitsTwo().shows(1, { role: "Leader", log: [1, [A, A]], commitIndex, snapshotIndex });

const answersOld = (run: Run, index: number) =>
  run.call(1, { answered: [{ id: "old", index }], state: (run.lines.at(-1) as Fields).state });

/** Only n1 logs the reply to a request behind this index. */
function repliesUnlogged(run: Run, index: number): Run {
  gets(run, index, {}, ["Acknowledge", 2, 1, 2]);
  return run.call(1, { received: { ...ACK, term: 2, matchIndex: 2 } }, ["receive", run.lastSent]);
}

// biome-ignore format: one case a line
export const BOUNDS: readonly Case[] = [
  ["an acknowledgement behind the end in a pre-vote", LACKS, (ok) => accepts(preVotes(1), ok ? 1 : 2)],
  ["an acknowledgement behind the end in a rejection", LACKS, (ok) => accepts(rejects(ok ? 2 : 1), 2)],
  ["the same, unless the rejected request was stale", LACKS, (ok) => accepts(rejects(1, ok ? 3 : 2), 2)],
  ["an acknowledgement without an index, behind an empty log", LACKS, (ok) => accepts(preVotes(0, 0), ok ? 0 : 1, { matchIndex: undefined })],
  ["an acknowledgement behind a last entry of another term", LACKS, (ok) => accepts(preVotes(2, ok ? 2 : 3), 2)],
  ["an acknowledgement behind an entry of a later term than the last", LACKS, (ok) => accepts(preVotes(2, ok ? 2 : 1), 1)],
  ["an acknowledgement behind the end, unless another request brings the entry", LACKS, (ok) => accepts(gets(preVotes(1), ok ? 1 : 2), 2)],
  ["an acknowledgement behind the end, after one more restart", LACKS, (ok) => accepts(preVotes(1).call(2, { restarted: true }), ok ? 1 : 2)],
  ["an acknowledgement behind the end, unless a line is lost", LACKS, (ok) => accepts(preVotes(1).call(2, { seq: 5 }).call(2, { seq: ok ? 7 : 6 }), 2)],
  ["an acknowledgement behind the end, unless a lost request is still answered", LACKS, (ok) => accepts(gets(restarted().call(2, { seq: 5 }), 2, { seq: 7, sent: [REJECTION, { ...REJECTION, id: ok ? 9 : undefined }] }), 2)],
  ["the same after a rejection and one more restart", LACKS, (ok) => accepts(rejects(1).call(2, { restarted: true }), ok ? 1 : 2)],
  ["a bare reply that counts behind the end, after a heartbeat", LACKS, (ok) => accepts(gets(preVotes(1), 2), ok ? 1 : 2, { matchIndex: undefined })],
  ["an acknowledgement behind the end, in a handler trace", LACKS, (ok) => accepts(preVotes(1, 2, restarted(handlers)), ok ? 1 : 2)],
  ["the same, unless a state has shown the log", LACKS, (ok) => accepts(preVotes(1, 2, restarted(handlers).shows(2, ok ? { lastLogIndex: 2 } : {})), 2)],
  ["the same, although a later state shows the log", LACKS, (ok) => accepts(preVotes(1, 2, restarted(handlers)).shows(2, { lastLogIndex: 2 }), ok ? 1 : 2)],
  ["the same, unless a crash may have cut off a call", LACKS, (ok) => accepts(preVotes(1, 2, restarted(handlers)).call(2, { restarted: ok }), 2)],
  ["the same, in a reply that only its receiver logs", LACKS, (ok) => repliesUnlogged(preVotes(1, 2, restarted(handlers)), ok ? 1 : 2)],
  ["a candidate that claims more than its pre-vote", LACKS, (ok) => campaigns(preVotes(ok ? 2 : 1))],

  ["a third reply in a term that the past has left", "still works in this term", (ok) => exchanges(2, ok ? 2 : 3)],
  ["a leader that goes on in a term that the past has left", "still works in this term", (ok) => exchanges(1, ok ? 5 : 6)],

  ["a commit of the past that its leader does not show", AHEAD, (ok) => showsCommit(1).call(1, { sent: { ...APPEND, entries: [], leaderCommit: 2 }, state: { commitIndex: ok ? 2 : 1 } }, ["SendEntries", 1, 2, 0, 0, 2])],
  ["the same for an answer, unless the leader knows only its snapshot", AHEAD, (ok) => answersOld(showsCommit(1, ok ? 1 : 0), 2)],
  ["an answer to an old request beyond the commit", AHEAD, (ok) => answersOld(showsCommit(1), ok ? 1 : 2).shows(1, { commitIndex: 2 })],
  ["an answer beyond the old entries, without a logged commit", AHEAD, (ok) => answersOld(commitsTwo().shows(1, { role: "Leader" }), ok ? 2 : 3)],
  ["an answer for a new entry, before its acknowledgement", AHEAD, (ok) => answersOld(lateHandlers().elected().sends(), ok ? 0 : 1).stores().commits()],
  ["an answer to an old request beyond the log of a new leader", AHEAD, (ok) => answersOld(showsCommit(0), ok ? 2 : 3)],

  ["a snapshot that no step has sent", "no earlier line sends", (ok) => beginLate().asks().call(2, { received: { ...SNAPSHOT, term: ok ? 0 : 1 } })],
  ["a seq that goes back after a late start", "a line is lost", (ok) => beginLate().asks().call(2, { seq: 7 }).call(2, { seq: ok ? 8 : 6 })],
  ["a made-up line after the first of a late trace", "where none is lost", (ok) => beginLate().asks().take(["assume", ok ? 2 : 1, [], []], ["end"]).votes().receives(1, {})],
  ["a past with an entry of its first term", "without its quorum", (ok) => beginLate().from({ ...PAST, firstTerm: ok ? 2 : 1, committed: [[1, 1]], log: [[], [[1, 1]], [[1, 1]]] }).asks()],
  ["omitted entries just behind those of the start", "not from before the trace", (ok) => omit(wire().from({ committed: [[1, 2]], log: [[], [], [[1, 2]]] }).asks(), [ok ? 3 : 4, 5])],
  ["omitted runs that touch", "rising order", (ok) => omit(beginLate().asks(), [9, 5], [ok ? 16 : 15, 5])],
  ["a logged index just behind an omitted run", "omits a logged index", (ok) => omit(beginLate().asks().call(3, { received: { ...OF_N2, lastLogIndex: ok ? 15 : 14 } }), [9, 5])],
];
