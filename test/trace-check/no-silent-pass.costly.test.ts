import { expect, test } from "vitest";
import { options, tlc, withPlanted } from "./no-silent-pass.setup.ts";
import { record } from "./record.ts";

test("a trace without a verdict does not pass", options, async () => {
  const output = await withPlanted("Verdict", "(kind, findings, decisions)", "TRUE");
  expect(output).toContain("TLC gave 0 verdicts on 2 traces");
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
