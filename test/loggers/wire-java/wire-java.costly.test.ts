/** The wire logger for Java, and its network with faults. WireCases.java writes the traces. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/index.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { ROOT, readDocument } from "../../docs/documents.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { breaksNoRule } from "../../trace-check/assuming.ts";

const QUICK_START = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

interface Message {
  readonly type: string;
  readonly number: number;
  readonly id?: number;
  readonly preVote?: boolean;
}

interface Line {
  readonly server: string;
  readonly seq: number;
  readonly sent?: Message;
  readonly received?: Message;
}

describe.skipIf(spawnSync("javac", ["-version"]).status !== 0)("the wire logger for java", () => {
  let home = "";
  const read = (name: string) => readFileSync(join(home, name), "utf8");
  const linesOf = (name: string): Line[] =>
    read(`${name}.ndjson`)
      .trimEnd()
      .split("\n")
      .slice(1)
      .map((line) => JSON.parse(line));
  /** Such as "n1 1 sent 7": the server, the seq, the event, and the number of its message. */
  const eventsOf = (name: string) =>
    linesOf(name).map(({ server, seq, ...event }) => {
      const number = (event.sent ?? event.received)?.number ?? "";
      return `${server} ${seq} ${Object.keys(event)} ${number}`.trim();
    });

  beforeAll(async () => {
    home = makeTemporaryFolder();
    const sources = [join(import.meta.dirname, "WireCases.java")];
    for (const name of ["java", "java-network"]) {
      const { file, text } = JSON.parse(
        (await lockstepAgain(["trace-logger", name, "--json"])).stdout,
      );
      writeFileSync(join(home, file), text);
      sources.push(file);
    }
    const compiler = [...QUICK_START.map((flag) => `-J${flag}`), "-d", ".", ...sources];
    for (const [program, args] of [
      ["javac", compiler],
      ["java", [...QUICK_START, "WireCases"]],
    ] as const) {
      const { status, stderr } = spawnSync(program, args, {
        cwd: home,
        env: { ...process.env, LOCKSTEP: join(ROOT, "dist", "lockstep.mjs") },
        encoding: "utf8",
        timeout: 500_000,
      });
      expect(status, stderr).toBe(0);
    }
  }, 1_100_000);

  test.each([
    ["passes", "passes"],
    ["applies-another", "MayApply"],
    ["unended", "malformed"],
    ["forced", "passes"],
    ["votes-once", "passes"],
    ["votes-twice", "VoteIsFree"],
    ["not-whole", "malformed"],
    ["not-whole-request", "malformed"],
  ])("the verdict on %s is: %s", async (name, verdict) => {
    const report = await checkTraces(join(home, `${name}.ndjson`));
    const { divergences, malformed } = report;
    const failure = malformed.length > 0 ? "malformed" : divergences[0]?.property;
    expect(breaksNoRule(report) ? "passes" : failure).toBe(verdict);
  });

  test("numbers the lines of each server, from any thread", () => {
    const lines = linesOf("threads");
    for (const server of ["n1", "n2", "n3"]) {
      const numbers = lines.filter((line) => line.server === server).map(({ seq }) => seq);
      expect(numbers).toEqual(Array.from({ length: 400 }, (_, i) => i + 1));
    }
  });

  test("logs nothing of an old incarnation, and sees that its process has restarted", () => {
    expect(eventsOf("incarnations")).toEqual([
      "n1 1 sent 1",
      "n1 2 restarted",
      "n1 3 received 4",
      "n1 1 restarted",
      "n1 2 sent 6",
      "n2 1 sent 7",
    ]);
  });

  test("drops the reply and the calls of a server that has restarted", () => {
    expect(eventsOf("stopped")).toEqual([
      "n1 1 sent 1",
      "n2 1 received 1",
      "n2 2 restarted",
      "n1 2 sent 5",
      "n2 3 received 5",
      "n2 4 sent 6",
      "n1 3 received 6",
    ]);
  });

  test("marks the reply to a pre-vote", () => {
    expect(linesOf("stopped").at(-1)?.received?.preVote).toBe(true);
  });

  test("under faults, gives each reply the id of its request, and logs only replies that arrive", () => {
    const failed = new Set(JSON.parse(read("failed-calls.json")));
    const numbers = new Map<number | undefined, number>();
    const replies: Message[] = [];
    for (const { sent, received } of linesOf("faults")) {
      if (sent?.type === "Ping") {
        expect(numbers.has(sent.id)).toBe(false);
        numbers.set(sent.id, sent.number);
      }
      if (received?.type === "Pong") replies.push(received);
    }
    expect(Math.min(replies.length, failed.size)).toBeGreaterThan(0);
    expect(replies.filter(({ id, number }) => numbers.get(id) !== number)).toEqual([]);
    expect(replies.filter(({ number }) => failed.has(number))).toEqual([]);
  });
});

describe("loggers/java.md", () => {
  const codeLines = (text: string) =>
    text
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line !== "");
  // chaos/libraries.test.ts holds the code of the last section.
  const [page = ""] = readDocument("loggers/java.md").split("## The chaos test");
  const blocks = [...page.matchAll(/^```java\n([\s\S]*?)^```$/gm)];
  const [ratisTest = [], stateMachine = [], ...others] = blocks.map(([, text = ""]) =>
    codeLines(text),
  );

  test("shows the code that test/peers/ratis.long.test.ts runs, in at most 20 lines", () => {
    const source = (name: string) => codeLines(readDocument(`test/peers/ratis/${name}`)).join("\n");
    expect(source("Example.java")).toContain(`Exception {\n${ratisTest.join("\n")}\n}`);
    expect(stateMachine).toHaveLength(1);
    expect(source("Counter.java")).toContain(stateMachine[0]);
    expect(ratisTest.length + stateMachine.length).toBeLessThanOrEqual(20);
  });

  test("shows other code only as WireCases.java runs it", () => {
    const tested = codeLines(readDocument("test/loggers/wire-java/WireCases.java"));
    expect(others).toHaveLength(3);
    expect(others.flat().filter((line) => !tested.includes(line))).toEqual([]);
  });
});
