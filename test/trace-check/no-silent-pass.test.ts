import { expect, test } from "vitest";
import { EngineError } from "../../trace-check/index.ts";
import { nightly } from "../nightly.ts";
import { record } from "./record.ts";
import { TLC_MILLISECONDS, tlcForTests } from "./tlc.ts";

const tlc = tlcForTests();
const options = { timeout: TLC_MILLISECONDS };
const traces = [1, 2].map((seed) => record({ seed, events: 60 }));

/** Checks the traces with some operators of TraceRaft replaced, and returns the engine's result. */
async function withPlanted(operator: string, parameters: string, body: string): Promise<string> {
  const engine = tlc({
    overrides: { [operator]: "Planted" },
    definitions: [`Planted${parameters} == ${body}`],
  });
  try {
    await engine.check(traces);
    return "passed";
  } catch (error) {
    if (error instanceof EngineError) return error.message;
    throw error;
  }
}

test("a trace without a verdict does not pass", options, async () => {
  const output = await withPlanted("Verdict", "(kind, findings, decisions)", "TRUE");
  expect(output).toContain("TLC gave 0 verdicts on 2 traces");
});

nightly("a trace that ends with no step taken does not pass", options, async () => {
  const output = await withPlanted("Step", "(e, s)", "FALSE");
  expect(output).toContain("TLC gave 0 verdicts on 2 traces");
});

nightly("a trace that is done before its end does not pass", options, async () => {
  const done = 'Verdict("DONE", <<>>, <<>>)';
  const output = await withPlanted("StepIsRight", "(e, s)", `${done} /\\ position < 9`);
  expect(output).toMatch(/verdicts on 2 traces/);
});

test("a trace of which events are skipped does not pass", options, async () => {
  const output = await withPlanted(
    "Step",
    "(e, s)",
    `/\\ UNCHANGED <<vars, snapshotIndex, readVars, configurations, sent, trace>>
  /\\ position' = (IF position = 0 THEN TraceLength(trace) - 1 ELSE position + 1)
  /\\ \\/ position + 1 < TraceLength(trace)
     \\/ Verdict("DONE", <<>>, <<>>)`,
  );
  expect(output).toMatch(/TLC counted \d+ states where the verdicts imply \d+/);
});

test("an error of TLC is reported with the name of a trace", options, async () => {
  const output = await withPlanted("AnyCommand", "", "{}[1]");
  expect(output).toContain("seed 1");
  expect(output).toContain("Error:");
});

test("a trace without events is invalid", async () => {
  const empty = { ...record({ seed: 1, events: 10 }), events: [] };
  await expect(tlc().check([empty])).rejects.toThrow("there is nothing to check");
});

test(
  "a property that a forgotten rule breaks is named, and ends that trace alone",
  options,
  async () => {
    // Every server now has a majority, so the changed spec lets two servers lead one term.
    const lonely = record({ seed: 3, events: 60 });
    const [first] = lonely.header.servers;
    const [second] = lonely.header.servers.slice(1);
    if (first === undefined || second === undefined) throw new Error("no servers");
    const elect = (server: string) => [
      {
        server,
        seq: 1,
        action: "Timeout" as const,
        sent: lonely.header.servers
          .filter((peer) => peer !== server)
          .map((to, position) => ({
            id: `${server}:1:${position + 1}`,
            type: "RequestVoteRequest" as const,
            from: server,
            to,
            term: 1,
            lastLogIndex: 0,
            lastLogTerm: 0,
          })),
        changed: {
          currentTerm: 1,
          votedFor: server,
          role: "Candidate" as const,
          votesGranted: [server],
        },
      },
      { server, seq: 2, action: "BecomeLeader" as const, changed: { role: "Leader" as const } },
    ];
    const twoLeaders = {
      ...lonely,
      name: "two leaders",
      events: [...elect(first), ...elect(second)],
    };
    const engine = tlc({
      overrides: { IsMajority: "Anybody" },
      definitions: ["Anybody(servers) == servers # {}"],
    });
    const verdicts = await engine.check([twoLeaders, { ...lonely, name: "one leader" }]);
    expect(verdicts[0]?.divergence).toMatchObject({
      kind: "violated",
      event: 3,
      action: "BecomeLeader",
      findings: [{ name: "ElectionSafety" }],
    });
    expect(verdicts[1]?.divergence).toBeNull();
  },
);
