/** Correct wire traces are certified: recorded ones of other people's Rafts, and fresh ones. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { lockstep } from "../../cli/program.ts";
import { virtualRun } from "../../fuzz/maelstrom/virtual.ts";
import { nightly, sampled } from "../../nightly.ts";
import {
  buildDriver,
  buildPatchedDriver,
  DRAGONBOAT_ADAPTER,
  drive,
  ETCD_ADAPTER,
  hashicorpWithLoggers,
} from "../../peers/go-driver.ts";
import { HASHICORP_WIRE_CORRECTIONS } from "../../peers/plants.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "../wire/as-wire.ts";
import { oneFile, STYLES } from "./wire-styles.ts";
import { searchFiles, searchLines } from "./wire-verdicts.ts";

const LONG = { timeout: 3_600_000 };

const recorded = (name: string) =>
  join(import.meta.dirname, "../../peers/recorded", `${name}.ndjson.gz`);
const sample = (name: string) => join(import.meta.dirname, "../wire/samples", `${name}.ndjson.gz`);

test.each([
  ...["hashicorp-wire", "ratis-corrected"].map((name) => [name, recorded(name)]),
  ...["late-request", "late-step-down", "no-log", "reply-with-old-term"].map((name) => [
    `by-handler-${name}`,
    sample(`by-handler-${name}`),
  ]),
])("%s is certified", async (_, file) => {
  expect(await checkTraces(file)).toMatchObject({ certified: true, uncertified: [] });
});

test.each([
  ...["conflict-kept", "heartbeat", "joint-phase", "late-append", "late-snapshot"].map((name) => [
    `ratis-${name}`,
    recorded,
  ]),
  ["ratis-members-forgotten", recorded],
  ["hashicorp-wire-old-term", recorded],
  ["hashicorp-replaced-leader", sample],
  ["maelstrom-demo-truncates", sample],
  ["planted-figure-8", sample],
  ["ratis-commit-without-quorum", sample],
] as [string, typeof sample][])("%s has no certificate", async (name, pathOf) => {
  const { verdict } = await searchLines(linesOf(pathOf(name)));
  expect(verdict).toMatch(/^\d+: the spec does not enable \w+: \w+ is false$/);
});

function runOfOurCore(seed: number, events: number): Line[] {
  const faults = { compactions: 40, changes: 40, timeouts: 15, crashes: 10 };
  const trace = record({ seed, servers: 5, events, longestLog: 200, ...faults });
  return asWire(callsOfSteps([trace.header, ...trace.events]), randomFrom(seed));
}

test.each(Object.entries(STYLES))("a run of our core is certified %s", async (_, style) => {
  const [found] = await searchFiles(style(runOfOurCore(14, 1000)));
  expect(found?.verdict).toBe("certified");
  const hard = ["ChangeConfiguration", "InstallSnapshot", "Drop"];
  expect([...(found?.actions ?? [])]).toEqual(expect.arrayContaining(hard));
});

test("each group of a file gets its own certificate", async () => {
  const [[header = {}, ...first], [, ...second]] = [runOfOurCore(1, 300), runOfOurCore(2, 300)];
  const inGroup = (lines: readonly Line[], group: string) =>
    lines.map((line, time) => ({ ...line, group, time }));
  const lines = [...inGroup(first, "a"), ...inGroup(second, "b")].sort((a, b) => a.time - b.time);
  const found = await searchFiles(oneFile([{ ...header, votersChange: true }, ...lines]));
  expect(found.map(({ verdict }) => verdict)).toEqual(["certified", "certified"]);
});

sampled([1, 2, 3, 4, 5, 6], (seed) => seed === 1)(
  "Maelstrom's run %i is certified",
  async (seed) => {
    const { trace } = await virtualRun(seed, {}, { servers: seed % 2 === 1 ? 3 : 5 });
    expect((await searchLines(trace)).verdict).toBe("certified");
  },
);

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

// The tests above stand for these in `npm test`.
nightly("500 runs of our core are certified in each style", LONG, () => {
  const runs = function* () {
    for (let seed = 1; seed <= 500; seed++)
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
    const args = ["fuzz", "--runs", "400", "--out", out, ...(await argsOf(folder))];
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

nightly("fuzzed runs of our core with five servers are certified", LONG, () =>
  expectFuzzedCertified(async () => ["--servers", "5"]),
);

nightly.each([
  ["etcd's raft", ETCD_ADAPTER],
  ["dragonboat", DRAGONBOAT_ADAPTER],
] as const)("fuzzed runs of %s are certified", LONG, (_, adapter) =>
  expectFuzzedCertified(async (folder) => {
    return ["--exec", `"${await buildDriver(folder, adapter)}"`, "--timeout", "60"];
  }),
);

nightly("runs of hashicorp/raft under faults are certified", LONG, () =>
  withScratchFolder("lockstep-wire-", async (folder) => {
    const driver = hashicorpWithLoggers(join(folder, "source"));
    const program = await buildPatchedDriver(folder, HASHICORP_WIRE_CORRECTIONS, driver);
    const out = join(folder, "traces");
    await drive(program, out, ["-wire", "-runs", "200"]);
    const runs = function* () {
      for (const [file, lines] of tracesIn(out)) yield [file, withVotersChange(lines)] as const;
    };
    await expectMostCertified(runs());
  }),
);
