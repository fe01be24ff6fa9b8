/** What the manual and loggers/README.md say: names of messages, pulled entries, and several Rafts in a file. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { check } from "../reports/run-check.ts";
import { committed, election, filesOf, HEADER, leading, reportOn, verdictOf } from "./lines.ts";

const path = (name: string) =>
  join(import.meta.dirname, "samples", "other-rafts", `${name}.ndjson`);

function linesOf(name: string, revive?: Parameters<typeof JSON.parse>[1]): object[] {
  const lines = readFileSync(path(name), "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line, revive));
}

describe("a message whose name is not known", () => {
  const renamed = (type: unknown) =>
    JSON.parse(JSON.stringify(committed), (_, value) =>
      value === "AppendEntriesResponse" ? type : value,
    );

  test.each(["AppendAck", "raftpb.MsgAppResp", "LogResponse", "ae_reply", 4, undefined])(
    "acknowledges entries as %s, and a note says so",
    async (type) => {
      const report = await reportOn(renamed(type));
      expect(verdictOf(report)).toBe("passes");
      expect(report.notes.join()).toMatch(/read by their fields.* as AppendEntriesResponse/);
    },
  );

  test.each(["ReadIndexResponse", "TimeoutNowResponse", "ClientAppendResponse", "Response", ""])(
    "acknowledges nothing as %j",
    async (type) => {
      expect(verdictOf(await reportOn(renamed(type)))).toMatch(
        /that message is not read|=AppendEntriesResponse/,
      );
      const read = [`${type || "%"}=ignore`];
      expect(verdictOf(await reportOn(renamed(type), {}, { read }))).toBe("IsMajority");
    },
  );

  test.each([
    ["TimeoutNow", false],
    ["MsgTimeoutNow", false],
    ["timeout_now_request", false],
    ["Gossip", true],
  ])("%s is named in a note: %s", async (type, isNamed) => {
    const sent = [{ type, from: "s1", to: "s2", term: 1 }];
    const last = committed.at(-1) as { server: string };
    const report = await reportOn([
      ...committed,
      { server: last.server, sent: sent.map((each) => ({ ...each, from: last.server })) },
    ]);
    expect(verdictOf(report)).toBe("passes");
    expect(report.notes.join().includes(type)).toBe(isNamed);
  });

  test("neither commits an entry, nor accuses its sender", async () => {
    expect(verdictOf(await checkTraces(path("unknown-type-counts-as-ack")))).toContain(
      "that message is not read",
    );
    expect(verdictOf(await checkTraces(path("answer-to-timeout-now")))).toBe("passes");
  });
});

describe("a Raft that pulls its entries", () => {
  const asRaft = (_: string, value: Record<string, unknown>) => {
    const { type, from, to, term, fetchOffset, records, highWatermark } = value ?? {};
    const ends = { from, to, term };
    if (type === "FetchRequest")
      return { type: "AppendEntriesResponse", ...ends, success: true, matchIndex: fetchOffset };
    if (type !== "FetchResponse") return value;
    const position = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: highWatermark };
    return { type: "AppendEntriesRequest", ...ends, ...position, entries: records };
  };

  test("gets advice on how to log its Fetch", async () => {
    const { passed, malformed } = await checkTraces(path("pull-replication"));
    expect(passed).toBe(false);
    expect(malformed[0]?.message).toMatch(/Fetch does, log it as AppendEntriesResponse/);
  });

  test("passes when it is logged so", async () => {
    expect(verdictOf(await checkTraces({ lines: linesOf("pull-replication", asRaft) }))).toBe(
      "passes",
    );
  });
});

test("leaders that are ordered by term and server pass with both in one number", async () => {
  const [header, ...calls] = linesOf("two-leaders-by-design");
  const combined = calls.map((call, index) => {
    const candidate = index < 3 ? 0 : 2;
    return JSON.parse(JSON.stringify(call), (name, value) =>
      name === "term" || name === "currentTerm" ? value * 3 + candidate : value,
    );
  });
  expect(verdictOf(await checkTraces(path("two-leaders-by-design")))).toBe("VoteIsFree");
  expect(verdictOf(await checkTraces({ lines: [header, ...combined] }))).toBe("passes");
});

describe("groups", () => {
  /** Each call once for every group, so that their lines alternate. */
  const inGroups = (calls: readonly object[], groups: readonly unknown[]) =>
    calls.flatMap((call) => groups.map((group) => ({ ...call, group })));

  test("are checked separately", async () => {
    expect(await checkTraces(path("two-groups"))).toMatchObject({ passed: true, traces: 2 });
    const asOne = linesOf("two-groups", (name, value) => (name === "group" ? 1 : value));
    expect(verdictOf(await checkTraces({ lines: asOne }))).toBe("VoteIsFree");
  });

  test("a failure names its group and its line, and the other groups keep their verdicts", async () => {
    const early = { server: "n1", group: "b", state: { commitIndex: 3 } };
    const report = await reportOn([...inGroups(leading, ["a", "b", undefined]), early]);
    expect(report.valid).toBe(2);
    expect(report.notes.join()).not.toMatch(/ignored/);
    expect(report.divergences).toMatchObject([
      { trace: "calls, group b", line: 14, property: "IsMajority" },
    ]);
  });

  test("are joined across the files of an execution", async () => {
    const files = filesOf([HEADER, ...inGroups(committed, [1, 2])]);
    expect(await checkTraces(files)).toMatchObject({ passed: true, traces: 2 });
  });

  test("may be named in the header of a file", async () => {
    const files = [1, 2].flatMap((group) =>
      filesOf([{ ...HEADER, group }, ...committed]).map((file) => ({
        ...file,
        name: `${file.name} ${group}`,
      })),
    );
    expect(await checkTraces(files)).toMatchObject({ passed: true, traces: 2 });
  });

  test("may each have their own voters", async () => {
    const groups = { b: { voters: ["n1", "n3"] } };
    const report = await reportOn(inGroups(committed, ["a", "b"]), { groups });
    expect(report.valid).toBe(1);
    expect(report.divergences).toMatchObject([{ trace: "calls, group b", line: 7 }]);
  });
});

describe("a pass that saw little", () => {
  test("says so in its last line", async () => {
    const { exitCode, stdout } = await check(path("no-leader-ever"));
    expect(exitCode).toBe(0);
    expect(stdout.trimEnd().split("\n").at(-1)).toMatch(/^little .* no election and no commit/);
  });

  test.each([
    [election(["n2"]), /no election and no commit/],
    [leading, /seen: no commit/],
    [committed, /^$/],
  ])("says so in the report", async (calls, warning) => {
    expect((await reportOn(calls)).littleSeen ?? "").toMatch(warning);
  });
});
