/**
 * The reports of whole servers, `--maelstrom` and `--labrpc`. Stored runs take the place of their
 * simulators, and all that follows a run is real. README.md says how to renew the reports.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test, vi } from "vitest";
import { exitCodeOf } from "../../../src/cli/command.ts";
import { fuzzCommand } from "../../../src/cli/fuzz/fuzz.ts";
import type { CheckedRun as NodeRun } from "../../../src/fuzz/maelstrom/campaign.ts";
import type { CheckedRun as ServerRun } from "../../../src/server/simulator/target.ts";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { ALL_REPORTS, expectStoredReports } from "./reports.ts";

/** The runs of the current test. Each replay of nodes gets the same runs again. */
const given = vi.hoisted(() => ({ servers: [] as ServerRun[], nodes: [] as NodeRun[] }));

vi.mock("../../../src/server/simulator/target.ts", async (original) => {
  const real = await original<typeof import("../../../src/server/simulator/target.ts")>();
  class WholeServers extends real.WholeServers {
    override readonly runner = async ({ seed }: { seed: number }) => ({
      ...(given.servers[seed - 1] as ServerRun),
      seed,
    });
  }
  return { ...real, WholeServers };
});

vi.mock("../../../src/fuzz/maelstrom/campaign.ts", async (original) => ({
  ...(await original<object>()),
  runCampaign: async ({ onRun }: { onRun(run: NodeRun): void }) => {
    for (const run of given.nodes) onRun(run);
    return given.nodes;
  },
}));

// The traces of the runs are not stored. With its first broken rule allowed, each one passes.
vi.mock("../../../src/fuzz/maelstrom/checkers.ts", async (original) => ({
  ...(await original<object>()),
  checkMessages: async () => PASSES.messages,
}));

// Only the trace of `PASSES` gets a certificate.
vi.mock("../../../trace-check/index.ts", async (original) => {
  const real = await original<typeof import("../../../trace-check/index.ts")>();
  const checkPaths: typeof real.checkPaths = ([source], options) => {
    const isCertified = typeof source === "object" && source.file === PASSES.traceFile;
    const example = isCertified ? "one-election.ndjson" : "wire-begins-late.ndjson";
    const content = readFileSync(join(import.meta.dirname, "../../../docs/examples", example));
    return real.checkPaths([{ file: "wire.ndjson", content }], options);
  };
  return { ...real, checkPaths };
});

vi.mock("../../../src/cli/fuzz/labrpc.ts", () => ({
  buildSolution: async () => ({ campaign: {}, findsRaces: false, whyRealTime: null }),
}));

function readRun(name: string) {
  return JSON.parse(readFileSync(join(import.meta.dirname, "runs", `${name}.json`), "utf8"));
}

const SERVES: ServerRun = readRun("whole-servers");
const LOSES_A_WRITE: ServerRun = {
  ...SERVES,
  violation: { property: "NoAcknowledgedWriteIsLost", what: "s2 lacks the key check-3" },
};
const STALLS: ServerRun = {
  ...SERVES,
  violation: { property: "ServesAgain", what: "no write was served within 30 s" },
};

const PASSES: NodeRun = readRun("nodes-passes");
const BREAKS_A_RULE: NodeRun = readRun("nodes-breaks-a-rule");
const EXITS: NodeRun = readRun("nodes-exits");
const UNCERTIFIED: NodeRun = { ...PASSES, traceFile: "maelstrom-runs/run-4/wire.ndjson" };
const UNREAD: NodeRun = { ...EXITS, nodeFault: null };
const UNDECIDED: NodeRun = { ...PASSES, answers: EXITS.answers };

const WHOLE = "--whole-servers";
const NODE = "--maelstrom=./node";
const LAB = "--labrpc=raft";

const CASES: Readonly<Record<string, { args: string[] } & Partial<typeof given>>> = {
  "servers-pass": { args: [WHOLE, "--runs=2"], servers: [SERVES, SERVES] },
  "servers-undecided": {
    args: [WHOLE, "--runs=1", "--verbose"],
    servers: [{ ...SERVES, isUndecided: true }],
  },
  "servers-failure": { args: [WHOLE, "--servers=3,5"], servers: [SERVES, LOSES_A_WRITE] },
  "servers-table": {
    args: [WHOLE, "--runs=4", "--keep-going"],
    servers: [STALLS, SERVES, LOSES_A_WRITE, STALLS],
  },
  "maelstrom-pass": { args: [NODE], nodes: [PASSES] },
  "maelstrom-uncertified": { args: [NODE, "--allow=unexplainedLine"], nodes: [UNCERTIFIED] },
  "maelstrom-needs-certificate": { args: [NODE], nodes: [UNCERTIFIED] },
  "maelstrom-undecided": { args: [NODE], nodes: [UNDECIDED] },
  "maelstrom-unread": { args: [NODE], nodes: [UNREAD] },
  "maelstrom-failure": { args: [NODE], nodes: [PASSES, BREAKS_A_RULE, EXITS] },
  "maelstrom-table": { args: [NODE, "--keep-going"], nodes: [PASSES, BREAKS_A_RULE, EXITS] },
  "labrpc-pass": { args: [LAB, "--verbose"], nodes: [PASSES] },
  "labrpc-failure": { args: [LAB], nodes: [BREAKS_A_RULE] },
};

const IO = { stdout: () => {}, stderr: () => {}, env: {}, color: false };

test.for(Object.entries(CASES))("$0 has the stored reports", ([name, { args, ...runs }]) =>
  withScratchFolder("lockstep-test-", async (folder) => {
    Object.assign(given, { servers: [], nodes: [] }, runs);
    const before = process.cwd();
    process.chdir(folder);
    const exitCode = await runWithStreams(fuzzCommand, [...args, ...ALL_REPORTS], IO)
      .catch(exitCodeOf)
      .finally(() => process.chdir(before));
    await expectStoredReports(name, exitCode, folder);
  }),
);
