/** The long cases of wire-runs.costly.test.ts. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { lockstep } from "../../cli/program.ts";
import {
  buildDriver,
  buildPatchedDriver,
  DRAGONBOAT_ADAPTER,
  drive,
  ETCD_ADAPTER,
  hashicorpWithLoggers,
} from "../../peers/go-driver.ts";
import { HASHICORP_WIRE_CORRECTIONS } from "../../peers/plants.ts";
import { chooseCount, listSeeds, SEED_OFFSET } from "../../sample.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "../wire/as-wire.ts";
import { oneFile, STYLES } from "./wire-styles.ts";
import { searchFiles } from "./wire-verdicts.ts";

const LONG = { timeout: 3_600_000 };
const FUZZED_RUNS = chooseCount({ long: 50, soak: 400 });
const HASHICORP_RUNS = chooseCount({ long: 20, soak: 200 });

function runOfOurCore(seed: number, events: number): Line[] {
  const faults = { compactions: 40, changes: 40, timeouts: 15, crashes: 10 };
  const trace = record({ seed, servers: 5, events, longestLog: 200, ...faults });
  return asWire(callsOfSteps([trace.header, ...trace.events]), randomFrom(seed));
}

/** Whether a request carries a configuration that has one voter. */
function hasSingleVoter({ sent }: Line): boolean {
  const isSingle = ({ configuration }: Line) =>
    configuration?.voters.length === 1 && !configuration.newVoters?.length;
  return sent?.entries?.some(isSingle) === true;
}

/** At least 99 in 100 runs are certified, and each hard case occurs in at least one of 50. */
async function expectMostCertified(
  runs: Iterable<readonly [name: string, lines: readonly Line[]]>,
  styles = [oneFile],
) {
  const counts: Record<string, number> = {};
  const count = (name: string) => {
    counts[name] = (counts[name] ?? 0) + 1;
  };
  const misses: string[] = [];
  for (const [name, lines] of runs) {
    // A single server sends nothing, so its trace shows nothing.
    if (!lines.some(({ sent }) => /^(RequestVote|AppendEntries)/.test(sent?.type))) continue;
    for (const style of styles)
      for (const { verdict, actions } of await searchFiles(style(lines))) {
        count("runs");
        if (verdict !== "certified") misses.push(`${name}:${verdict}`);
        if (lines.some(({ restarted }) => restarted)) count("restart");
        if (lines.some(hasSingleVoter)) count("single voter");
        for (const action of actions) count(action);
      }
  }
  console.log(JSON.stringify({ ...counts, misses }));
  const { runs: all = 0 } = counts;
  expect(misses.length, misses.join("\n")).toBeLessThanOrEqual(all / 100);
  for (const what of ["restart", "single voter", "ChangeConfiguration", "InstallSnapshot", "Drop"])
    expect(counts[what], what).toBeGreaterThan(all / 50);
}

test("runs of our core are certified in each style", LONG, () => {
  const runs = function* () {
    for (const seed of listSeeds({ long: 12, soak: 200 }))
      yield [`seed ${seed}`, runOfOurCore(seed, 2000)] as const;
  };
  return expectMostCertified(runs(), Object.values(STYLES));
});

function* tracesIn(folder: string) {
  for (const file of readdirSync(folder).filter((name) => name.endsWith(".ndjson")))
    yield [file, linesOf(join(folder, file)) as Line[]] as const;
}

/** The manual asks for `votersChange` in the header of a run that changes its voters. */
function withVotersChange([header, ...lines]: readonly Line[]): Line[] {
  const votersChange = JSON.stringify(lines).includes('"configuration"');
  return [{ ...header, votersChange }, ...lines];
}

function expectFuzzedCertified(argsOf: (folder: string) => Promise<readonly string[]>) {
  return withScratchFolder("lockstep-wire-", async (folder) => {
    const out = join(folder, "traces");
    const args = [
      "fuzz",
      "--runs",
      `${FUZZED_RUNS}`,
      "--seed",
      `${SEED_OFFSET + 1}`,
      "--out",
      out,
      ...(await argsOf(folder)),
    ];
    expect(await lockstep(args, { cwd: folder })).toMatchObject({ exitCode: 0 });
    const runs = function* () {
      for (const [file, lines] of tracesIn(out)) {
        const isByHandler = lines[0]?.format === "lockstep-raft-handlers";
        const calls = isByHandler ? withVotersChange(lines) : callsOfSteps(lines);
        yield [file, asWire(calls, randomFrom(calls.length))] as const;
      }
    };
    await expectMostCertified(runs());
  });
}

test("fuzzed runs of our core with five servers are certified", LONG, () =>
  expectFuzzedCertified(async () => ["--servers", "5"]),
);

test.each([
  ["etcd's raft", ETCD_ADAPTER],
  ["dragonboat", DRAGONBOAT_ADAPTER],
] as const)("fuzzed runs of %s are certified", LONG, (_, adapter) =>
  expectFuzzedCertified(async (folder) => {
    return ["--exec", `"${await buildDriver(folder, adapter)}"`, "--timeout", "60"];
  }),
);

test("runs of hashicorp/raft under faults are certified", LONG, () =>
  withScratchFolder("lockstep-wire-", async (folder) => {
    const driver = hashicorpWithLoggers(join(folder, "source"));
    const program = await buildPatchedDriver(folder, HASHICORP_WIRE_CORRECTIONS, driver);
    const out = join(folder, "traces");
    await drive(program, out, [
      "-wire",
      "-runs",
      `${HASHICORP_RUNS}`,
      "-seed",
      `${SEED_OFFSET + 1}`,
    ]);
    const runs = function* () {
      for (const [file, lines] of tracesIn(out)) yield [file, withVotersChange(lines)] as const;
    };
    await expectMostCertified(runs());
  }),
);
