import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatMove, type Move, parseMove } from "../../../src/fuzz/moves/move.ts";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";
import type { Schedule } from "../../../src/fuzz/moves/schedule.ts";
import { parseSchedule, ScheduleFormatError } from "../../../src/fuzz/moves/schedule-file.ts";
import { deltaDebug } from "../../../src/fuzz/moves/shrink/delta-debugging.ts";
import type { Failure } from "../../../src/fuzz/moves/shrink/failure.ts";
import { shortestFailure } from "../../../src/fuzz/moves/shrink/shrink.ts";
import { coreFailureOf } from "../../../src/fuzz/targets/core/core-failure.ts";
import { replaySchedule } from "../../../src/fuzz/targets/core/schedule.ts";
import { isLong } from "../../sample.ts";

const serverIndex = fc.nat(4);
const held = fc.boolean();
const moves: fc.Arbitrary<Move> = fc.oneof<fc.Arbitrary<Move>[]>(
  fc.record({ type: fc.constantFrom("timeout", "heartbeat"), server: serverIndex, held }),
  fc.record({
    type: fc.constant("deliver"),
    from: serverIndex,
    to: serverIndex,
    message: fc.constantFrom(
      "RequestVoteRequest",
      "RequestVoteResponse",
      "AppendEntriesRequest",
      "AppendEntriesResponse",
    ),
    age: fc.oneof(fc.constant(0), fc.nat(3)),
    held,
  }),
  fc.record({
    type: fc.constant("ask"),
    clients: fc.uniqueArray(fc.nat(2), { minLength: 1 }),
    server: serverIndex,
    held,
  }),
  fc.record({ type: fc.constant("answer"), client: fc.nat(2) }),
  fc.record({ type: fc.constantFrom("persist", "restart"), server: serverIndex }),
  fc.record({
    type: fc.constant("execute"),
    server: serverIndex,
    entries: fc.integer({ min: 1, max: 9 }),
  }),
  fc.record({ type: fc.constant("crash"), server: serverIndex, survive: fc.nat(3) }),
);

const ELECTION = [
  "timeout s1",
  "deliver s1 to s2 RequestVoteRequest",
  "deliver s2 to s1 RequestVoteResponse",
];

function schedule(lines: readonly string[], forgotten: string | null = null): Schedule {
  const parsed = lines.map((line) => parseMove(line));
  if (parsed.includes(null)) throw new Error("a line is not a move");
  return {
    parameters: faultFreeParameters,
    forgotten,
    moves: parsed.filter((move) => move !== null),
  };
}

describe("moves", () => {
  it("are parsed as they are formatted", async () => {
    await fc.assert(
      fc.property(moves, (move) => {
        expect(parseMove(formatMove(move))).toEqual(move);
      }),
    );
  });

  it.each(["", "timeout", "timeout s0", "timeout 1", "deliver s1 s2 RequestVoteRequest", "crash"])(
    "reject the line %j",
    (line) => expect(parseMove(line)).toBe(null),
  );
});

describe("any schedule", () => {
  it("keeps every invariant and oracle, and moves that do not apply are skipped", async () => {
    const lists = fc.array(moves, { minLength: 50, maxLength: 300, size: "max" });
    const property = fc.property(lists, fc.integer({ min: 1, max: 5 }), (list, servers) => {
      // In some clusters, executing is a separate move.
      const executionDelay = servers % 2;
      const parameters = {
        ...faultFreeParameters,
        servers,
        maxEntriesPerRequest: 2,
        clients: 3,
        executionDelay,
      };
      expect(
        replaySchedule({ parameters, forgotten: null, moves: list }, { isTraced: false }).violation,
      ).toBe(null);
    });
    await fc.assert(property, { numRuns: isLong ? 300 : 100 });
  });

  it("is found and shrunk by fast-check where a rule is forgotten", async () => {
    const lists = fc.array(moves, { minLength: 50, maxLength: 300, size: "max" });
    const property = fc.property(lists, (list) => {
      const parameters = { ...faultFreeParameters, servers: 3 };
      const moves = list.filter((move) => !("server" in move) || move.server < 3);
      return (
        replaySchedule({ parameters, forgotten: "VoteIsFree", moves }, { isTraced: false })
          .violation === null
      );
    });
    let counterexample: [unknown[]] | null = null as [unknown[]] | null;
    const keepShrunk: fc.Plugin<[unknown[]]> = () => ({
      onAllRunsComplete: (details) => {
        counterexample = details.counterexample;
      },
    });
    const search = fc.assert<[unknown[]]>(property as fc.Property<[unknown[]]>, {
      numRuns: 300,
      seed: 1,
      plugins: [keepShrunk, fc.defaultReporter()],
    });
    await expect(search).rejects.toThrow("Property failed");
    expect(counterexample?.[0].length).toBeLessThan(60);
  });

  it("with the moves of an election elects a leader", () => {
    const { events, applied } = replaySchedule(schedule(ELECTION), { isTraced: true });
    expect(events.map(({ action }) => action)).toEqual([
      "Timeout",
      "HandleRequestVoteRequest",
      "HandleRequestVoteResponse",
      "BecomeLeader",
      "AppendNoOp",
      "SendAppendEntries",
      "SendAppendEntries",
    ]);
    expect(applied.length).toBe(3);
  });
});

describe("crashes", () => {
  it("before persisting undo the step, and its seq is used again", () => {
    const lines = ["timeout s1 held", "crash s1", "restart s1"];
    const { events } = replaySchedule(schedule(lines), { isTraced: true });
    expect(events.map(({ action, seq }) => [action, seq])).toEqual([["Restart", 1]]);
    expect(events[0]?.changed).toMatchObject({ currentTerm: 0, votedFor: null });
  });

  it("between persisting and sending keep the step and lose its messages", () => {
    const lines = ["timeout s1 held", "crash s1 after 1", "deliver s1 to s2 RequestVoteRequest"];
    const { events, applied } = replaySchedule(schedule([...lines, "restart s1"]), {
      isTraced: true,
    });
    expect(applied.map(formatMove)).toEqual(["timeout s1 held", "crash s1 after 1", "restart s1"]);
    expect(events[1]?.changed).toMatchObject({ currentTerm: 1, votedFor: "s1" });
  });

  it("in the middle of a group keep a prefix of it", () => {
    const group = ["ask c1 s1 held", "ask c2 s1 held", "crash s1 after 1", "restart s1"];
    const { events } = replaySchedule(schedule([...ELECTION, ...group]), { isTraced: true });
    const recovered = events.at(-1)?.changed?.log?.[1] ?? [];
    expect(recovered.map(({ command }) => command?.includes("c1.1") ?? null)).toEqual([null, true]);
  });
});

describe("shrinking", () => {
  const failsWith =
    (...needed: readonly number[]) =>
    async (items: readonly number[]) =>
      needed.every((item) => items.includes(item));
  const all = Array.from({ length: 100 }, (_, n) => n);

  it("leaves the items that are needed", async () => {
    const left = await deltaDebug(all, failsWith(3, 50, 97));
    expect(left).toEqual([3, 50, 97]);
    expect(await deltaDebug(all, failsWith())).toEqual([]);
    expect(await deltaDebug(all, failsWith(...all))).toEqual(all);
  });

  it("leaves no move that could be left out, and renumbers the servers", async () => {
    const lines = [
      "timeout s3",
      "ask c1 s2",
      "timeout s2",
      "heartbeat s2",
      "restart s1",
      "deliver s2 to s3 RequestVoteRequest",
      "timeout s2",
    ];
    const before = schedule(lines, "VoteIsFree");
    const { violation } = replaySchedule(before, { isTraced: false });
    if (violation?.property !== "OneVoteATerm") throw new Error("it does not fail");
    const run = { ...before, seed: 1, schedules: [before], violation, divergence: null };
    const after = await shortestFailure(coreFailureOf(run, before.forgotten) as Failure);
    expect(after.moves.map(formatMove)).toEqual([
      "timeout s1",
      "timeout s2",
      "deliver s2 to s1 RequestVoteRequest",
    ]);
    expect(after.parameters.servers).toBe(2);
  });
});

describe("a schedule's file", () => {
  const head = '{"format":"lockstep-schedule","version":1';
  it.each([
    ["", "not JSON"],
    ["[]", "not a JSON object"],
    ["{}", '"format"'],
    ['{"format":"lockstep-schedule","version":2}', "version is 2"],
    [`${head},"dials":7}`, '"dials"'],
    [`${head},"dials":{"speed":7}}`, '"dials.speed" is not a parameter'],
    [`${head},"dials":{"servers":8}}`, '"dials.servers"'],
    [`${head},"dials":{"servers":-1}}`, '"dials.servers"'],
    [`${head},"dials":{"keys":0}}`, '"dials.keys"'],
    [`${head},"dials":{},"forgotten":"Nothing"}`, '"forgotten"'],
    [`${head},"dials":{},"forgotten":null}`, '"moves"'],
    [`${head},"dials":{},"forgotten":null,"moves":["run"]}`, "number 1"],
  ])("is invalid: %s", (text, message) => {
    expect(() => parseSchedule(text)).toThrow(ScheduleFormatError);
    expect(() => parseSchedule(text)).toThrow(message);
  });
});
