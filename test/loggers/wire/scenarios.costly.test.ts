/**
 * One table of scenarios runs against all five loggers. Each must write the same canonical trace.
 *
 * A scenario is a list of calls, each with up to six words:
 *
 *   wire | handlers   FILE SERVERS EXECUTION FIRST_INDEX
 *   sent | received   SERVER PEER ask|vote|append|ack TERM INDEX COMMAND
 *   applied           SERVER INDEX COMMAND
 *   call              SERVER TERM ROLE VOTE COMMAND
 *   restarted SERVER;  endSetUp VOTERS;  beginForced;  endForced VOTERS
 *   writes            FILE: logs each kind of write
 *   object            logs one command of a class in three messages, and as applied
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../trace-check/assuming.ts";
import { has, run, withLoggers } from "./folder.ts";

type Call = readonly (string | number)[];

interface Scenario {
  readonly calls: (file: string) => readonly Call[];
  /** Each header without its format, and between them the server and the seq of each line. */
  readonly outline: readonly (string | object)[];
  readonly verdicts: readonly string[];
}

const send = (from: string, to: string, kind: string, term: number, index = 0, command = "") => [
  ["sent", from, to, kind, term, index, command],
  ["received", to, from, kind, term, index, command],
];
const elect = (leader: string, voter: string, term = 1) => [
  ...send(leader, voter, "ask", term),
  ...send(voter, leader, "vote", term),
];
const replicate = (leader: string, follower: string, term: number, index: number, text = "x") => [
  ...send(leader, follower, "append", term, index - 1, text),
  ...send(follower, leader, "ack", term, index),
];

const servers = ["a", "b", "c"];
const late = { servers, lateStart: true };
const ROUND = "a1 b1 b2 a2";
const [V6, PIPE] = ["[::1]:8180", '\\\\.\\pipe\\ü "2"'];

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "first-index": {
    calls: (file) => [["wire", file, "a,b,c", "", 1], ...elect("a", "b")],
    outline: [{ servers, firstIndex: 1 }, ROUND],
    verdicts: ["PASSED"],
  },
  writes: {
    calls: (file) => [["writes", file]],
    outline: [
      { servers: ["a", "b"], stores: ["term", "vote", "entries", "snapshots"] },
      "a1 a2 a3 a4",
    ],
    verdicts: ["NOTHING TO CHECK"],
  },
  "first-index-of-handlers": {
    calls: (file) => [
      ["handlers", file, "a,b,c", "", 0],
      ["call", "a", 1, "Candidate", "a"],
    ],
    outline: [{ servers, firstIndex: 0 }, "a"],
    verdicts: ["PASSED"],
  },
  // The second opening is that of a restarted process.
  "unlisted-address": {
    calls: (file) => [
      ["wire", file, V6, "run"],
      ...replicate(V6, PIPE, 1, 1),
      ["wire", file, V6, "run"],
      ...replicate(V6, PIPE, 2, 1),
    ],
    outline: [
      { servers: [V6], execution: "run" },
      `${V6}1 ${PIPE}1 ${PIPE}2 ${V6}2 ${V6}1 ${V6}2 ${PIPE}1 ${PIPE}2 ${PIPE}3 ${V6}3`,
    ],
    verdicts: ["PASSED"],
  },
  "set-up": {
    calls: (file) => [
      ["wire", file, "a,b,c"],
      ...replicate("c", "b", 1, 1),
      ["endSetUp"],
      ["endSetUp"],
      ...replicate("a", "b", 3, 5),
    ],
    outline: [late, ROUND],
    verdicts: ["PASSED"],
  },
  "set-up-with-voters": {
    calls: (file) => [["wire", file, "a"], ["endSetUp", "a,b,c"], ...replicate("a", "b", 3, 5)],
    outline: [{ ...late, voters: servers }, ROUND],
    verdicts: ["PASSED"],
  },
  "fault-after-set-up": {
    calls: (file) => [
      ["wire", file, "a,b,c"],
      ["endSetUp"],
      ...elect("a", "b"),
      ["restarted", "b"],
      ...elect("c", "b"),
      ["endSetUp"],
      ...replicate("a", "b", 3, 5),
    ],
    outline: [late, `${ROUND} b3 c1 b4 b5 c2`, late, ROUND],
    verdicts: ["FAILED", "PASSED"],
  },
  "set-up-behind-an-earlier-run": {
    calls: (file) => [
      ["wire", file, "a,b,c"],
      ...elect("a", "b"),
      ["wire", file, "a,b,c"],
      ["endSetUp"],
      ...replicate("a", "b", 3, 5),
    ],
    outline: [{ servers }, ROUND, late, ROUND],
    verdicts: ["PASSED", "PASSED"],
  },
  "set-up-of-handlers": {
    calls: (file) => [
      ["handlers", file, "a,b,c"],
      ["call", "a", 2, "Leader", "a", "x"],
      ["endSetUp"],
      ["call", "a", 2, "Leader", "a", "x"],
    ],
    outline: [late, "a"],
    verdicts: ["PASSED"],
  },
  "forced-step-with-a-new-voter": {
    calls: (file) => [
      ["wire", file, "a,b", "run"],
      ...elect("a", "b"),
      ["beginForced"],
      ...elect("b", "a"),
      ["endForced", "a,b,c"],
      ...replicate("a", "b", 3, 5),
    ],
    outline: [
      { servers: ["a", "b"], execution: "run" },
      ROUND,
      { ...late, voters: servers, execution: "run+" },
      ROUND,
    ],
    verdicts: ["PASSED", "PASSED"],
  },
  "forced-step-without-end": {
    calls: (file) => [["wire", file, "a,b,c"], ...elect("a", "b"), ["beginForced"]],
    outline: [{ servers }, `${ROUND} a forced step has begun, and has no end`],
    verdicts: ["NO VERDICT"],
  },
};

const JAVA = "-XX:TieredStopAtLevel=1";
const LANGUAGES: readonly (readonly [string, boolean, ...string[]])[] = [
  ["python", has("python3"), "python3 play.py"],
  ["go", has("go", "version"), "go run -trimpath play.go"],
  ["rust", has("rustc"), "rustc --edition 2024 play.rs", "./play"],
  ["java", has("javac"), `javac -J${JAVA} RaftTrace.java Play.java`, `java ${JAVA} -cp . Play`],
];

/** Returns the folder with the traces. */
function play(commands: readonly string[]): string {
  const folder = withLoggers("scenarios");
  const calls = Object.entries(SCENARIOS).flatMap(([name, { calls }]) => calls(`${name}.ndjson`));
  const lines = [...calls, ["wire", "object.ndjson", "a,b"], ["object"]].map((words) =>
    Array.from({ length: 7 }, (_, at) => words[at] ?? "").join("\t"),
  );
  writeFileSync(join(folder, "script.txt"), lines.join("\n"));
  for (const command of commands) expect(run(command, folder)).toEqual({ status: 0, output: "" });
  return folder;
}

/** A message may leave out the end that logs it. */
function readCanonical(folder: string, name: string) {
  const texts = readFileSync(join(folder, `${name}.ndjson`), "utf8")
    .trimEnd()
    .split("\n");
  const lines = texts.map((text) => JSON.parse(text));
  for (const { server, sent, received } of lines) {
    if (sent) sent.from ??= server;
    if (received) received.to ??= server;
  }
  return lines;
}

function outline(lines: ReturnType<typeof readCanonical>): Scenario["outline"] {
  const parts: (string | object)[] = [];
  for (const { format, version, ...line } of lines) {
    const text = `${line.server}${line.seq ?? ""}`;
    if (format !== undefined) parts.push(line);
    else parts.push(typeof parts.at(-1) === "string" ? `${parts.pop()} ${text}` : text);
  }
  return parts;
}

function expectOneForm(folder: string): void {
  const [, usual, renamed, single, { applied }] = readCanonical(folder, "object");
  const entries = [usual.sent.entries[0], renamed.sent.records[0], single.sent.entry];
  expect(JSON.stringify(applied.command)).toContain('"k"');
  expect(entries).toEqual(Array(3).fill({ term: 1, operation: applied.command }));
}

test("the logger for javascript gives each scenario its lines and its verdict", async () => {
  const folder = play(["node play.mjs"]);
  for (const [name, scenario] of Object.entries(SCENARIOS)) {
    expect.soft(outline(readCanonical(folder, name)), name).toEqual(scenario.outline);
    const { rows } = await checkTraces(join(folder, `${name}.ndjson`));
    const verdicts = rows.map(({ verdict }) => verdict);
    expect.soft(verdicts, name).toEqual(scenario.verdicts);
  }
  expectOneForm(folder);
});

for (const [language, isHere, ...commands] of LANGUAGES)
  test.runIf(isHere)(`the logger for ${language} writes the same traces`, () => {
    const [expected, folder] = [play(["node play.mjs"]), play(commands)];
    for (const name of Object.keys(SCENARIOS))
      expect.soft(readCanonical(folder, name), name).toEqual(readCanonical(expected, name));
    if (language !== "rust") expectOneForm(folder);
    // These two write the types in a command. The position of an entry is no command.
    if (language === "go" || language === "java")
      expect(readCanonical(folder, "object").at(-1).sent.lastEntry).toEqual({
        epoch: 1,
        offset: 2,
      });
  });
