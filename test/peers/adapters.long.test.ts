/** Other people's Rafts in the simulator. real-bugs/bugs.test.ts stands for these in `npm test`. */
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parseSchedule } from "../../src/fuzz/moves/schedule-file.ts";
import { counterexampleOf } from "../../src/fuzz/targets/adapter/counterexample/counterexample.ts";
import { counterexampleText } from "../../src/fuzz/targets/adapter/counterexample/counterexample-text.ts";
import { HARM_MOVES } from "../../src/fuzz/targets/adapter/explain/harm.ts";
import { adapterParameters, runSeed } from "../../src/fuzz/targets/adapter/faults/run.ts";
import { ChildAdapter } from "../../src/fuzz/targets/adapter/protocol/child.ts";
import {
  ADAPTER_SIZES,
  connectAdapter,
  replayReport,
  runAdapterCampaign,
} from "../../src/fuzz/targets/adapter/search/campaign.ts";
import { OpenQuestion } from "../../src/fuzz/targets/adapter/world/checks/checked-trace.ts";
import type { Subject } from "../../src/fuzz/targets/adapter/world/world.ts";
import { chooseCount, isSoak, SEED_OFFSET } from "../sample.ts";
import { StoredSeeds } from "../stored-seeds.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import {
  buildDriver,
  buildPatchedDriver,
  DRAGONBOAT_ADAPTER,
  ETCD_3_6_ADAPTER,
  ETCD_ADAPTER,
  GO_HOST,
  PLANTED,
} from "./go-driver.ts";
import {
  ETCD_CLIENT_PLANTS,
  GO_HOST_PLANTS,
  type Plant,
  RAFT_RS_CLIENT_PLANTS,
  RAFT_RS_PLANTS,
} from "./plants.ts";
import { buildRaftRs } from "./rust-driver.ts";

const RUNS = chooseCount({ long: 40, soak: 1000 });
const MAX_RUNS_FOR_A_BUG = 1000;
const LONG = { timeout: 3_600_000 };

const OF_RAFT_RS = [...RAFT_RS_PLANTS, ...RAFT_RS_CLIENT_PLANTS];
const REPEATED_READ = "confirms a repeated read in v3.6.0";
const SEEDS = new StoredSeeds(join(import.meta.dirname, "adapters.seeds.json"), [
  ...[...ETCD_CLIENT_PLANTS, ...GO_HOST_PLANTS].map(({ name }) => `etcd: ${name}`),
  `etcd: ${REPEATED_READ}`,
  ...OF_RAFT_RS.map(({ name }) => `raft-rs: ${name}`),
]);

const home = makeTemporaryFolder();
const newFolder = () => mkdtempSync(join(home, "part-"));

function buildOnce(build: (folder: string) => Promise<string>): () => Promise<string> {
  let program: Promise<string> | undefined;
  return () => (program ??= build(newFolder()));
}

const etcd = buildOnce((folder) => buildDriver(folder, ETCD_ADAPTER));
const raftRs = buildOnce(buildRaftRs);
const dragonboat = buildOnce((folder) => buildDriver(folder, DRAGONBOAT_ADAPTER));

interface Setup {
  readonly flags?: string;
  readonly planted?: string;
  readonly allow?: readonly string[];
}

/** The start of a command costs more than most cases here. findings.long.test.ts runs the command. */
async function withAdapter<Result>(
  program: string,
  { flags = "", planted = "", allow = [] }: Setup,
  use: (subject: Subject) => Promise<Result>,
): Promise<Result> {
  const env = { ...process.env, [PLANTED]: planted };
  const adapter = new ChildAdapter({ command: `"${program}" ${flags}`, env, seconds: 60 });
  try {
    return await use({ ...(await connectAdapter(adapter, "safety")), allow });
  } finally {
    await adapter.end();
  }
}

function replay(program: string, schedule: string, setup: Setup = {}) {
  return withAdapter(program, setup, (subject) =>
    replayReport(subject, parseSchedule(schedule), 0),
  );
}

function search(subject: Subject, runs: number, seed: number, sizes = ADAPTER_SIZES) {
  const parametersOf = adapterParameters(sizes, subject.offers);
  return runAdapterCampaign(subject, {
    runs,
    seed,
    parametersOf,
    shrinks: isSoak,
    harmMoves: HARM_MOVES,
  });
}

async function expectToSurvive(program: string, setup: Setup = {}) {
  const { failures, faults, snapshots } = await withAdapter(program, setup, (subject) =>
    search(subject, RUNS, SEED_OFFSET + 1),
  );
  expect(failures.map(counterexampleText)).toEqual([]);
  expect(snapshots).toBeGreaterThan(RUNS / 2);
  for (const kind of ["restart", "partition", "messageReordered", "memberChange"] as const)
    expect(faults[kind], kind).toBeGreaterThan(RUNS / 2);
}

/** One run with a stored seed. A soak makes the whole search, shrinks, and goes on to the harm. */
function findBug(program: string, library: string, planted: string, rule: RegExp) {
  return withAdapter(program, { planted }, async (subject) => {
    if (isSoak) return (await search(subject, MAX_RUNS_FOR_A_BUG, 1)).failures[0];

    const parametersOf = adapterParameters(ADAPTER_SIZES, subject.offers);
    return await SEEDS.find(`${library}: ${planted}`, MAX_RUNS_FOR_A_BUG, async (seed) => {
      try {
        const { world } = await runSeed({ ...subject, checksLate: true }, parametersOf(seed), seed);
        // In some runs, a bug makes the library panic before it breaks its rule.
        return rule.test(world.violation?.property ?? "") ? await counterexampleOf(world) : null;
      } catch (error) {
        // A run in which nobody asks for a vote does not show the name of that request.
        if (error instanceof OpenQuestion) return null;
        throw error;
      }
    });
  });
}

async function expectFound(program: string, library: string, plants: readonly Plant[]) {
  for (const { name, rule } of plants)
    expect.soft((await findBug(program, library, name, rule))?.property ?? "", name).toMatch(rule);
}

/** A library's schedules in a folder. Their names begin with that of the library. */
function schedulesOf(library: string, folderName: string) {
  const folder = join(import.meta.dirname, folderName);
  const names = readdirSync(folder).filter((name) => name.startsWith(`${library}.`));
  expect(names).not.toEqual([]);
  return names.map((name) => ({ name, schedule: readFileSync(join(folder, name), "utf8") }));
}

/** Each file LIBRARY.NAME.json is a schedule that shows the fault which `-expose NAME` lets through. */
async function expectKnownFaults(program: string, library: string) {
  for (const { name, schedule } of schedulesOf(library, "known-faults")) {
    const exposed = await replay(program, schedule, { flags: `-expose ${name.split(".")[1]}` });
    expect.soft(exposed.failures, name).toHaveLength(1);
    // A broken rule of safety must end in harm. The other faults are panics and stalls.
    const [{ firstWrongStep = null, harm = null } = {}] = exposed.failures;
    if (firstWrongStep !== null) expect.soft(harm, name).not.toBeNull();
    if (/votes-before-write|^raft-rs.(snapshot-older|single-voter-sends|repeated)/.test(name))
      expect.soft(firstWrongStep?.known, name).toContain(library);
    expect.soft(firstWrongStep?.safeDesign, name).toBeUndefined();
    expect.soft((await replay(program, schedule)).failures, name).toEqual([]);
  }
}

/** Each schedule reaches a rare case in which the library is right, and is easily accused. */
async function expectNotAccused(program: string, library: string) {
  for (const { schedule } of schedulesOf(library, "once-accused")) {
    // A note would say that some moves are no longer possible, and the case is perhaps not reached.
    expect(await replay(program, schedule)).toMatchObject({ failures: [], notes: [] });
  }
}

describe("etcd's raft", LONG, () => {
  test("passes", async () => {
    const program = await etcd();
    await expectNotAccused(program, "etcd");
    await expectToSurvive(program);
  });

  test("fails by its known faults", async () => {
    await expectKnownFaults(await etcd(), "etcd");
  });

  test("fails with each planted bug of reads", async () => {
    const program = await buildPatchedDriver(newFolder(), ETCD_CLIENT_PLANTS, ETCD_ADAPTER);
    await expectFound(program, "etcd", ETCD_CLIENT_PLANTS);
  });

  test("fails with a planted early answer", async () => {
    await expectFound(
      await buildPatchedDriver(newFolder(), GO_HOST_PLANTS, GO_HOST),
      "etcd",
      GO_HOST_PLANTS,
    );
  });

  test("confirms a repeated read by old replies in v3.6.0, and not in v3.7.0", async () => {
    const old = await buildDriver(newFolder(), ETCD_3_6_ADAPTER);
    const failure = await findBug(old, "etcd", REPEATED_READ, /LeaderIsConfirmed/);
    expect(failure).toMatchObject({ property: "LeaderIsConfirmed" });
    const fixed = await etcd();
    expect(await replay(fixed, failure?.schedule ?? "")).toMatchObject({ failures: [] });
  });
});

describe("raft-rs", LONG, () => {
  test("passes", async () => {
    const program = await raftRs();
    await expectNotAccused(program, "raft-rs");
    // New seeds sometimes meet this safe design, which has its own test below.
    await expectToSurvive(program, { allow: isSoak ? ["commitFromPreVote"] : [] });
  });

  test("fails by its known faults", async () => {
    await expectKnownFaults(await raftRs(), "raft-rs");
  });

  test("counts as deterministic if a flush is queued behind a silent tick", async () => {
    const program = await raftRs();
    const { failures } = await withAdapter(program, { flags: "-lease" }, (subject) =>
      search(subject, 1, 1, [3]),
    );
    expect(failures).toEqual([]);
  });

  test("needs --allow if a pre-vote tells it a commit of a later term", async () => {
    const program = await raftRs();
    for (const { schedule } of schedulesOf("raft-rs", "still-accused")) {
      expect((await replay(program, schedule)).failures).toMatchObject([
        { property: "IsCommitted", firstWrongStep: { safeDesign: { name: "commitFromPreVote" } } },
      ]);
      for (const name of ["IsCommitted", "commitFromPreVote"]) {
        const allowed = await replay(program, schedule, { allow: [name] });
        expect(allowed, name).toMatchObject({ failures: [], coveredByProof: false });
      }
    }
  });

  test("fails with each planted bug", async () => {
    await expectFound(await buildRaftRs(newFolder(), OF_RAFT_RS), "raft-rs", OF_RAFT_RS);
  });
});

describe("dragonboat", LONG, () => {
  test("passes", async () => {
    await expectToSurvive(await dragonboat());
  });

  test("fails by its known faults", async () => {
    await expectKnownFaults(await dragonboat(), "dragonboat");
  });
});
