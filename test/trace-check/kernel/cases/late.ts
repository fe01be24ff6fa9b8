/** Lines that a certificate makes up, indexes that it omits, and entries that a server has lost. */
import type { OmittedRuns } from "../../../../trace-check/kernel/missing/omitted.ts";
import {
  A,
  ACK,
  APPEND,
  ASK,
  CAMPAIGN,
  type Case,
  FROM_ONE,
  LAST,
  type Run,
  wire,
} from "../run.ts";

const PAST = { voters: [1, 2, 3] };

const beginLate = () => wire({ lateStart: true }).from(PAST);

const omit = (run: Run, ...omitted: OmittedRuns) =>
  run.with({ numbering: { ...FROM_ONE, omitted } });

/** n1 logs a line, and the certificate makes up its next one. */
const makeUpSecondLine = () =>
  wire()
    .call(1, { seq: 1, sent: ASK }, ...CAMPAIGN, ["AskForVote", 1, 2])
    .take(["assume", 1, [], []], ["end"]);

/** n1 calls the entry committed that n2 has acknowledged. */
const announceCommit = () => {
  const sent = { ...APPEND, id: 1, leaderCommit: 1 };
  return wire().committed().call(1, { sent }, ["SendEntries", 1, 2, 0, 1, 1]);
};

const ASKED = { kind: "Ask", from: 1, to: 2, term: 1, index: 0, indexTerm: 0 };
const REJECTED = { kind: "NegativeReply", from: 2, to: 1, term: 1 };

export const LATE: readonly Case[] = [
  [
    "a past that begins with a leader",
    "without its quorum",
    (ok) => {
      const run = wire({ lateStart: true });
      if (ok) return run.from(PAST).elected().sends();
      return run
        .from({ ...PAST, currentTerm: [1, 0, 0], leader: 1 })
        .take(["Resume", 1])
        .sends();
    },
  ],
  ...(["of the first term", "that one server stores"] as const).map(
    (what): Case => [
      `a past that begins with a committed entry ${what}`,
      "without its quorum",
      (ok) => {
        const committed = [[ok || what !== "of the first term" ? 1 : 2, 1]] as const;
        const third = ok || what === "of the first term" ? committed : [];
        return wire({ lateStart: true })
          .from({ ...PAST, firstTerm: 2, committed, log: [[], committed, third] })
          .asks();
      },
    ],
  ),
  ...(["lacks the committed entry", "is of a term that no voter has left"] as const).map(
    (what): Case => [
      `a past whose latest log ${what}`,
      "without its quorum",
      (ok) => {
        const committed = [[1, 1]] as const;
        const lacks = !ok && what === "lacks the committed entry";
        const latest = [...(lacks ? [] : committed), [2, 1] as const];
        const currentTerm = [0, 3, ok || lacks ? 3 : 2];
        return wire({ lateStart: true })
          .from({
            ...PAST,
            firstTerm: 3,
            currentTerm,
            committed,
            log: [committed, committed, latest],
          })
          .asks({ lastLogIndex: 1, lastLogTerm: 1 });
      },
    ],
  ),
  [
    "two messages in one lost line, if no logged line has two",
    "more lines than are lost",
    (ok) =>
      makeUpSecondLine()
        .take(["assume", 1, [], [ASKED, ASKED]], ["end", { sent: [4, 4] }])
        .call(
          1,
          { seq: 3, sent: ok ? [ASK, ASK] : ASK },
          ["AskForVote", 1, 2],
          ["AskForVote", 1, 2],
        ),
  ],
  [
    "a request and its reply in one lost line",
    "more lines than are lost",
    (ok) =>
      makeUpSecondLine()
        .take(
          ["assume", 1, [], [ASKED]],
          ["end", { sent: [4] }],
          ["assume", 1, [REJECTED], []],
          ["end"],
        )
        .call(1, { seq: ok ? 4 : 3, sent: ASK }, ["AskForVote", 1, 2])
        .votes(),
  ],
  [
    "the use of a request that has the term 0 for an entry",
    "has not received",
    (ok) => {
      const sent = { ...APPEND, prevLogIndex: 1, prevLogTerm: ok ? 1 : 0 };
      return wire()
        .committed()
        .call(1, { sent }, ["Propose", 1], ["SendEntries", 1, 2, 1, 2, 0])
        .receives(2, {}, ["Take", 2, LAST]);
    },
  ],
  ...[1, 2].map(
    (server): Case => [
      `a pre-vote of n${server} without a committed entry`,
      "lacks a committed entry",
      (ok) => {
        const sent = { ...ASK, from: `n${server}`, to: "n3", preVote: true, term: 2 };
        return announceCommit().call(server, { restarted: !ok, sent });
      },
    ],
  ),
  [
    "a rejection without a committed entry",
    "lacks a committed entry",
    (ok) => {
      const rejection = { ...ACK, id: 1, success: false };
      return announceCommit().receives(2, {
        sent: [rejection, { ...rejection, lastLogIndex: ok ? 1 : 0 }],
      });
    },
  ],
  [
    "a made-up line of a server that never logs one",
    "where none is lost",
    (ok) =>
      beginLate()
        .asks()
        .take(["assume", ok ? 2 : 3, [], []], ["end"])
        .votes(),
  ],
  [
    "a made-up line before the first of a new server",
    "where none is lost",
    (ok) => (ok ? beginLate() : wire()).asks().take(["assume", 2, [], []], ["end"]).votes(),
  ],
  [
    "a past without the user's word",
    "needs --late-start",
    (ok) => wire({ lateStart: ok }).from(PAST).asks(),
  ],
  [
    "a past with voters of its own",
    "neither the header nor a line",
    (ok) =>
      wire({ lateStart: true })
        .from(ok ? PAST : { voters: [1] })
        .asks(),
  ],
  [
    "a made-up line without a gap",
    "where none is lost",
    (ok) =>
      makeUpSecondLine()
        .call(1, { seq: ok ? 3 : 2, sent: ASK }, ["AskForVote", 1, 2])
        .call(1, { seq: 9, sent: ASK }, ["AskForVote", 1, 2]),
  ],
  [
    "a made-up line after the last one",
    "where none is lost",
    (ok) =>
      ok
        ? makeUpSecondLine().call(1, { seq: 3, sent: ASK }, ["AskForVote", 1, 2])
        : makeUpSecondLine(),
  ],
  [
    "a made-up line with the message of another server",
    "of another server",
    (ok) =>
      beginLate()
        .take(["assume", 1, [{ kind: "Vote", from: 2, to: ok ? 1 : 3, term: 1 }], []], ["end"])
        .asks(),
  ],
  [
    "a leader's request that no step has sent",
    "no earlier line sends",
    (ok) =>
      beginLate()
        .asks()
        .call(2, { received: ok ? { ...ASK, from: "n3" } : APPEND }),
  ],
  [
    "omitted entries in a trace from the first start",
    "not from before the trace",
    (ok) => omit(wire({ lateStart: ok }).asks(), [9, 5]),
  ],
  [
    "omitted runs that overlap",
    "rising order",
    (ok) => omit(beginLate().asks(), [9, 5], [ok ? 20 : 10, 5]),
  ],
  [
    "an omitted index that a line names",
    "omits a logged index",
    (ok) => omit(beginLate().committed(), [ok ? 9 : 3, 5]),
  ],
  [
    "an omitted entry that a request carries",
    "omits a logged entry",
    (ok) => {
      const sent = { ...APPEND, entries: [A, A, A] };
      const run = beginLate()
        .elected()
        .call(
          1,
          { sent },
          ["Propose", 1],
          ["Propose", 1],
          ["Propose", 1],
          ["SendEntries", 1, 2, 0, 3, 0],
        );
      return omit(run, [ok ? 9 : 3, 5]);
    },
  ],
];
