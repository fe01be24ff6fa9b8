import { expect, test } from "vitest";
import { type AdapterRequest, type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import { alone } from "./alone.mjs";

type Request = Parameters<ReturnType<typeof alone>>[0];
const QUIET = { onFailure() {} };
const OPTIONS = { ...QUIET, servers: [1], runs: 3 };

test("a correct Raft passes, and the same seed gives the same report", async () => {
  const raft = alone();
  const report = await fuzzRaft(raft, OPTIONS);
  expect(report.faults.restart).toBeGreaterThan(0);
  expect(report.certificates).toMatchObject({ tried: 3, certified: 3 });
  expect(report.commands).toBeGreaterThan(0);
  expect(await fuzzRaft(async (request: Request) => raft(request), OPTIONS)).toEqual(report);
});

test("a failure rejects with its counterexample, and its schedule repeats it", async () => {
  const error = await fuzzRaft(alone(), QUIET).catch((thrown) => thrown);
  expect(error.message).toMatch(
    /^IsMajority[\s\S]*timeout s1 +<- the cause[\s\S]*keepGoing.*\nRepeat it with/,
  );
  const replay = (error.cause as FuzzReport).failures[0]?.schedule ?? "";
  await expect(fuzzRaft(alone(), { replay })).rejects.toThrow("timeout s1");
});

test("without `log`, it is a question, and the printed options repeat it", async () => {
  const sparse = () => {
    const raft = alone();
    return (request: Request) => {
      const { state, ...others } = raft(request);
      const end = {
        lastLogIndex: state.log.length,
        lastLogTerm: Reflect.get(state.log.at(-1) ?? { term: 0 }, "term"),
      };
      return { ...others, state: { ...state, ...end, log: undefined } };
    };
  };
  const { message } = await fuzzRaft(sparse(), QUIET).catch((thrown) => thrown);
  expect(message).toMatch(/^The run has no verdict: s\d does not log `log`.* fails by IsMajority/);
  const options = JSON.parse(/Repeat it with the options (.*)\.$/.exec(message)?.[1] ?? "");
  await expect(fuzzRaft(sparse(), options)).rejects.toThrow(message);
});

test("a failure with five servers is shrunk to three, and shows no vote if the adapter logs none", async () => {
  const state = { currentTerm: 0, role: "Follower", log: [], commitIndex: 0 };
  const heard = new Map<string, Set<string>>();
  let servers: readonly string[] = [];
  const raft = (request: AdapterRequest<{ type: string; by: string }>) => {
    const by = request.server;
    if (request.do === "start") {
      servers = request.servers;
      heard.set(by, new Set([by]));
    }
    const others = servers.filter((each) => each !== by);
    if (request.do === "timeout")
      return { state, sent: others.map((to) => ({ type: "Ping", to, by })) };
    if (request.do !== "receive") return { state };
    const { type, by: to } = request.message;
    if (type === "Ping") return { state, sent: [{ type: "Pong", to, by }] };
    if (2 * (heard.get(by)?.add(to).size ?? 0) > servers.length) throw new Error("a majority");
    return { state };
  };
  const { message } = await fuzzRaft(raft, { ...QUIET, servers: [5] }).catch((thrown) => thrown);
  expect(message).toContain("It takes 3 moves with 3 servers");
  expect(message).toContain("s1: Follower, term 0, last index 0");
});

test("a Raft that does nothing fails", async () => {
  const state = { currentTerm: 0, votedFor: null, role: "Follower", log: [], commitIndex: 0 };
  await expect(fuzzRaft(() => ({ state }), QUIET)).rejects.toThrow(/^LeaderIsElected/);
});

test("a Raft without a disk is not restarted, and the report says so", async () => {
  const raft = alone();
  const { notes, faults } = await fuzzRaft(
    (request: Request) => ({ state: raft(request).state }),
    OPTIONS,
  );
  expect(faults.restart).toBe(0);
  expect(notes).toContainEqual(expect.stringContaining("No server was restarted"));
});

test("a Raft that saves nothing to its disk fails", async () => {
  const raft = alone();
  await expect(
    fuzzRaft((request: Request) => ({ ...raft(request), disk: null }), OPTIONS),
  ).rejects.toThrow("restart s1");
});

test.each([{ runs: 0 }, { seed: 1.5 }, { servers: [] }, { servers: [8] }, { timeLimit: 0 }])(
  "%j is invalid",
  async (options) => {
    await expect(fuzzRaft(alone(), options)).rejects.toThrow(RangeError);
  },
);

test("an adapter's coverage adds to the features that guide the search", async () => {
  const raft = alone();
  const options = { servers: [1], runs: 1 };
  const plain = await fuzzRaft(raft, options);
  const covered = await fuzzRaft(
    (request: Request) => ({ ...raft(request), coverage: [request.do] }),
    options,
  );
  expect(covered.features).toBeGreaterThan(plain.features ?? Number.POSITIVE_INFINITY);
});
