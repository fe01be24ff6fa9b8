/** The long cases of correct-runs.test.ts. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { lockstep } from "../../cli/program.ts";
import { buildDriver, DRAGONBOAT_ADAPTER, ETCD_ADAPTER } from "../../peers/go-driver.ts";
import { buildRaftRs } from "../../peers/rust-driver.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import type { Line } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { callsOfSteps } from "./as-wire.ts";
import { expectToPass } from "./correct-runs.setup.ts";

const RUNS = Number(process.env.LOCKSTEP_WIRE_RUNS ?? chooseCount({ long: 25, soak: 500 }));
const LONG = { timeout: 3_600_000 };

/** The traces of a fuzzer's runs, which have all passed. */
async function expectFuzzedToPass(argsOf: (folder: string) => Promise<readonly string[]>) {
  await withScratchFolder("lockstep-wire-", async (folder) => {
    const out = join(folder, "traces");
    const args = [
      "fuzz",
      "--runs",
      `${RUNS}`,
      "--seed",
      `${SEED_OFFSET + 1}`,
      "--out",
      out,
      ...(await argsOf(folder)),
    ];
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

/** These libraries forward a command to the leader, and the network may repeat that message. */
const adapter = (build: (folder: string) => Promise<string>) => async (folder: string) =>
  ["--exec", `"${await build(folder)}"`, "--timeout", "60", "--allow", "forwardedTwice"] as const;

test("fuzzed runs of our core", LONG, () => expectFuzzedToPass(async () => []));

test("fuzzed runs of etcd's raft", LONG, () =>
  expectFuzzedToPass(adapter((folder) => buildDriver(folder, ETCD_ADAPTER))),
);

test("fuzzed runs of dragonboat", LONG, () =>
  expectFuzzedToPass(adapter((folder) => buildDriver(folder, DRAGONBOAT_ADAPTER))),
);

test("fuzzed runs of raft-rs", LONG, () =>
  expectFuzzedToPass(adapter((folder) => buildRaftRs(folder))),
);
