/** No run that passes by its steps or by handler is accused by its messages. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { lockstep } from "../../cli/program.ts";
import { nightly } from "../../nightly.ts";
import { buildDriver, DRAGONBOAT_ADAPTER, ETCD_ADAPTER } from "../../peers/go-driver.ts";
import { buildRaftRs } from "../../peers/rust-driver.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { linesOf, verdictOf } from "../handlers/lines.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "./as-wire.ts";

const RUNS = Number(process.env.LOCKSTEP_WIRE_RUNS ?? 500);
const LONG = { timeout: 3_600_000 };

/** @returns in how many runs each action occurs */
async function expectToPass(runs: Iterable<readonly [name: string, calls: readonly Line[]]>) {
  const counts: Record<string, number> = { runs: 0, ofFive: 0 };
  const count = (name: string) => {
    counts[name] = (counts[name] ?? 0) + 1;
  };
  for (const [name, calls] of runs) {
    const lines = asWire(calls, randomFrom(calls.length));
    count("runs");
    // A single server sends nothing, and such a trace is invalid.
    if (!lines.some(({ sent }) => /^(RequestVote|AppendEntries)/.test(sent?.type))) {
      count("withoutMessages");
      continue;
    }
    const report = await checkTraces({ name, lines });
    const why = report.divergences[0]?.did ?? report.malformed[0]?.message;
    expect.soft(verdictOf(report), `${name}: ${why}`).toBe("passes");
    if (report.basis.servers.length >= 5) count("ofFive");
    for (const [action, times] of Object.entries(report.coverage)) if (times > 0) count(action);
  }
  return counts;
}

test("runs of our core, with snapshots, restarts and changes of members", async () => {
  const runs = [3, 4, 5].flatMap((servers) =>
    [1, 2, 3].map((seed) => {
      const recording = { seed, servers, events: 1000, compactions: 40, changes: 40 };
      const { header, events } = record({ ...recording, timeouts: 15, crashes: 10 });
      return [`${servers} servers, seed ${seed}`, callsOfSteps([header, ...events])] as const;
    }),
  );
  const counts = await expectToPass(runs);
  for (const action of ["Restart", "ChangeConfiguration", "SendInstallSnapshot"])
    expect(counts[action], action).toBeGreaterThan(2);
});

/** The traces of a fuzzer's runs, which have all passed. */
async function expectFuzzedToPass(argsOf: (folder: string) => Promise<readonly string[]>) {
  await withScratchFolder("lockstep-wire-", async (folder) => {
    const out = join(folder, "traces");
    const args = ["fuzz", "--runs", `${RUNS}`, "--out", out, ...(await argsOf(folder))];
    expect(await lockstep(args, { cwd: folder })).toMatchObject({ exitCode: 0 });
    const runs = function* () {
      for (const file of readdirSync(out).filter((name) => name.endsWith(".ndjson"))) {
        const lines: Line[] = linesOf(join(out, file));
        const isByHandler = lines[0]?.format === "lockstep-raft-handlers";
        yield [file, isByHandler ? lines : callsOfSteps(lines)] as const;
      }
    };
    const counts = await expectToPass(runs());
    console.log(JSON.stringify(counts));
    expect(counts.runs).toBeGreaterThanOrEqual(RUNS);
    for (const what of ["ofFive", "Restart", "ChangeConfiguration", "SendInstallSnapshot"])
      expect(counts[what], what).toBeGreaterThan(RUNS / 30);
  });
}

const adapter = (build: (folder: string) => Promise<string>) => async (folder: string) =>
  ["--exec", `"${await build(folder)}"`, "--timeout", "60"] as const;

nightly("fuzzed runs of our core", LONG, () => expectFuzzedToPass(async () => []));

nightly("fuzzed runs of etcd's raft", LONG, () =>
  expectFuzzedToPass(adapter((folder) => buildDriver(folder, ETCD_ADAPTER))),
);

nightly("fuzzed runs of dragonboat", LONG, () =>
  expectFuzzedToPass(adapter((folder) => buildDriver(folder, DRAGONBOAT_ADAPTER))),
);

nightly("fuzzed runs of raft-rs", LONG, () =>
  expectFuzzedToPass(adapter((folder) => buildRaftRs(folder))),
);
