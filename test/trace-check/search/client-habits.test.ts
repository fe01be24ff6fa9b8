/** Ordinary habits of clients are certified. With the same habit, an unsafe twin is not. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import {
  acknowledge,
  append,
  election,
  filesOf,
  HEADER,
  reportOn,
  standingOf,
  vote,
} from "../handlers/lines.ts";

const n1 = (fields: Line) => ({ server: "n1", ...fields });
const elected = [...election(["n2"]), n1({ received: vote("n2"), state: { role: "Leader" } })];
const asks = (id: string, command: unknown, state = {}) => n1({ asked: [{ id, command }], state });
const answers = (id: string, index: number) => n1({ answered: [{ id, index }] });
const rejects = (server: string, id: string, request: Line) => ({
  server,
  asked: [{ id, ...request }],
  answered: [{ id, refused: true }],
});

/** n1 sends these commands behind an index, and commits them. No state has the log. */
function commits(after: number, ...commands: unknown[]): Line[] {
  const end = after + commands.length;
  const id = `${after} to ${end}`;
  const request = {
    ...append(
      "n2",
      after,
      commands.map((command) => ({ term: 1, command })),
    ),
    id,
  };
  const reply = { ...acknowledge("n2", end), id };
  return [
    n1({ sent: [request] }),
    { server: "n2", received: request, sent: [reply] },
    n1({ received: reply, state: { commitIndex: end } }),
  ];
}

const written = [asks("a", "x"), ...commits(0, "x"), answers("a", 1)];
const reusesId = (index: number) => [
  ...written,
  asks("a", "y"),
  ...commits(1, "y"),
  answers("a", index),
];

type Habit = readonly [name: string, twin: string, write: (isSafe: boolean) => readonly Line[]];

const HABITS: readonly Habit[] = [
  [
    "a client uses its id again after the answer",
    "AnswerHoldsCommand",
    (isSafe) => reusesId(isSafe ? 2 : 1),
  ],
  [
    "a command is rejected, and an equal one is committed",
    "uncertified",
    (isSafe) => [
      ...written,
      rejects("n2", "b", { command: "x" }),
      ...(isSafe ? [asks("c", "x")] : []),
      ...commits(1, "x"),
    ],
  ],
  [
    "a rejected command comes again with a new id, and waits for its entry",
    "uncertified",
    (isSafe) => [
      rejects("n2", "a", { command: "x" }),
      asks("b", "x"),
      ...(isSafe ? commits(0, "x") : commits(0, "x", "x")),
      answers("b", 1),
    ],
  ],
  [
    "equal commands wait at two servers, and one is rejected",
    "uncertified",
    (isSafe) => [
      { ...asks("a", "x"), server: "n2" },
      asks("b", "x"),
      ...(isSafe ? commits(0, "x") : commits(0, "x", "x")),
      { server: "n2", answered: [{ id: "a", refused: true }] },
    ],
  ],
  [
    "only a later message shows the entry of a request",
    "RefusedNeverRuns",
    (isSafe) => [
      rejects("n1", "a", { command: "x" }),
      asks("b", "y", { lastLogIndex: 1, lastLogTerm: 1 }),
      ...commits(0, isSafe ? "y" : "x"),
      answers("b", 1),
    ],
  ],
  [
    "an entry has its command in a field of another name",
    "RefusedNeverRuns",
    (isSafe) => {
      const lines = [
        rejects("n1", "b", { command: "y" }),
        ...written,
        ...(isSafe ? [] : commits(1, "y")),
      ];
      return JSON.parse(JSON.stringify(lines).replaceAll('"term":1,"command"', '"term":1,"msg"'));
    },
  ],
  [
    "a read has its query as a command",
    "ReadSeesCommitIndex",
    (isSafe) => [
      ...written,
      n1({ asked: [{ id: "r", read: true, command: "get" }] }),
      ...commits(1),
      answers("r", isSafe ? 1 : 0),
    ],
  ],
];

test.each(HABITS)("%s", async (_, twin, write) => {
  expect(await reportOn([...elected, ...write(true)])).toMatchObject({
    certified: true,
    uncertified: [],
  });
  expect(standingOf(await reportOn([...elected, ...write(false)]))).toContain(twin);
});

const checkFiles = async (lines: readonly Line[]) =>
  standingOf(await checkTraces(filesOf([HEADER, ...elected, ...lines])));

test("separate files do not show that an id is free again", async () => {
  expect(await checkFiles(reusesId(2))).toContain("uncertified");
});

test("in separate files, a retried read may be answered together with a later one", async () => {
  const reads = ["r", "s"].map((id) => n1({ asked: [{ id, read: true }] }));
  const asked = [...written, rejects("n1", "r", { read: true }), ...reads];
  const served = n1({ answered: ["r", "s"].map((id) => ({ id, index: 1 })) });
  expect(await checkFiles([...asked, ...commits(1), served])).toBe("certified");
  const log = [{ term: 1, command: "x" }];
  const withLog = asked.map((it) => (it === written[1] ? { ...it, state: { log } } : it));
  expect(await checkFiles([...withLog, served])).toBe("LeaderIsConfirmed");
});
