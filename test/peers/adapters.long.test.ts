/** Other people's Rafts in the simulator. real-bugs/bugs.test.ts stands for these in `npm test`. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { lockstep } from "../cli/program.ts";
import { chooseCount, isSoak, SEED_OFFSET } from "../sample.ts";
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

const RUNS = chooseCount({ long: 100, soak: 1000 });
/**
 * The search for a planted bug. Each run builds on the earlier ones, so no single seed can be stored.
 * Only the broken rule is asserted, so it need not go on to harm.
 */
const SEARCH = ["--runs", "1000", ...(isSoak ? [] : ["--harm-moves", "0"])];
const LONG = { timeout: 3_600_000 };

const home = mkdtempSync(join(tmpdir(), "lockstep-adapters-"));
const newFolder = () => mkdtempSync(join(home, "part-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));

async function fuzz(program: string, more: readonly string[], planted = "", flags = "") {
  const args = ["fuzz", "--exec", `"${program}" ${flags}`, "--timeout", "60", "--json", ...more];
  const env = { ...process.env, [PLANTED]: planted };
  const { stdout, stderr } = await lockstep(args, { cwd: home, env });
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout);
}

async function expectToSurvive(program: string) {
  const { failures, faults, snapshots } = await fuzz(program, [
    "--runs",
    `${RUNS}`,
    "--seed",
    `${SEED_OFFSET + 1}`,
  ]);
  expect(failures).toEqual([]);
  expect(snapshots).toBeGreaterThan(RUNS / 2);
  for (const kind of ["restart", "partition", "messageReordered", "memberChange"])
    expect(faults[kind], kind).toBeGreaterThan(RUNS / 2);
}

async function expectFound(program: string, plants: readonly Plant[]) {
  for (const { name, rule } of plants) {
    const { failures } = await fuzz(program, SEARCH, name);
    expect.soft(failures[0]?.property ?? "", name).toMatch(rule);
  }
}

/** The paths of a library's schedules in a folder. Their names begin with that of the library. */
function schedulesOf(library: string, folderName: string): string[] {
  const folder = join(import.meta.dirname, folderName);
  const names = readdirSync(folder).filter((name) => name.startsWith(`${library}.`));
  expect(names).not.toEqual([]);
  return names.map((name) => join(folder, name));
}

/** Each file LIBRARY.NAME.json is a schedule that shows the fault which `-expose NAME` lets through. */
async function expectKnownFaults(program: string, library: string) {
  for (const schedule of schedulesOf(library, "known-faults")) {
    const name = basename(schedule);
    const replay = ["--replay", schedule];
    const exposed = await fuzz(program, replay, "", `-expose ${name.split(".")[1]}`);
    expect.soft(exposed.failures, name).toHaveLength(1);
    // A broken rule of safety must end in harm. The other faults are panics and stalls.
    const [{ firstWrongStep = null, harm = null } = {}] = exposed.failures;
    if (firstWrongStep !== null) expect.soft(harm, name).not.toBeNull();
    if (/votes-before-write|^raft-rs.(snapshot-older|single-voter-sends|repeated)/.test(name))
      expect.soft(firstWrongStep?.known, name).toContain(library);
    expect.soft((await fuzz(program, replay)).failures, name).toEqual([]);
  }
}

/** Each schedule reaches a rare case in which the library is right, and is easily accused. */
async function expectNotAccused(program: string, library: string) {
  for (const schedule of schedulesOf(library, "once-accused")) {
    // A note would say that some moves are no longer possible, and the case is perhaps not reached.
    expect(await fuzz(program, ["--replay", schedule])).toMatchObject({ failures: [], notes: [] });
  }
}

describe("etcd's raft", LONG, () => {
  test("passes", async () => {
    const program = await buildDriver(newFolder(), ETCD_ADAPTER);
    await expectNotAccused(program, "etcd");
    await expectToSurvive(program);
  });

  test("fails by its known faults", async () => {
    await expectKnownFaults(await buildDriver(newFolder(), ETCD_ADAPTER), "etcd");
  });

  test("fails with each planted bug of reads", async () => {
    const program = await buildPatchedDriver(newFolder(), ETCD_CLIENT_PLANTS, ETCD_ADAPTER);
    await expectFound(program, ETCD_CLIENT_PLANTS);
  });

  test("fails with a planted early answer", async () => {
    await expectFound(
      await buildPatchedDriver(newFolder(), GO_HOST_PLANTS, GO_HOST),
      GO_HOST_PLANTS,
    );
  });

  test("confirms a repeated read by old replies in v3.6.0, and not in v3.7.0", async () => {
    const old = await buildDriver(newFolder(), ETCD_3_6_ADAPTER);
    const [failure] = (await fuzz(old, SEARCH)).failures;
    expect(failure).toMatchObject({ property: "LeaderIsConfirmed" });
    const fixed = await buildDriver(newFolder(), ETCD_ADAPTER);
    expect(await fuzz(fixed, ["--replay", failure.scheduleFile])).toMatchObject({ failures: [] });
  });
});

describe("raft-rs", LONG, () => {
  test("passes", async () => {
    const program = await buildRaftRs(newFolder());
    await expectNotAccused(program, "raft-rs");
    await expectToSurvive(program);
  });

  test("fails by its known faults", async () => {
    await expectKnownFaults(await buildRaftRs(newFolder()), "raft-rs");
  });

  test("counts as deterministic if a flush is queued behind a silent tick", async () => {
    const program = await buildRaftRs(newFolder());
    const { failures } = await fuzz(program, ["--servers", "3", "--runs", "1"], "", "-lease");
    expect(failures).toEqual([]);
  });

  test("needs --allow if a pre-vote tells it a commit of a later term", async () => {
    const program = await buildRaftRs(newFolder());
    for (const schedule of schedulesOf("raft-rs", "still-accused")) {
      const replay = ["--replay", schedule];
      expect((await fuzz(program, replay)).failures).toMatchObject([{ property: "IsCommitted" }]);
      const allowed = await fuzz(program, [...replay, "--allow", "IsCommitted"]);
      expect(allowed).toMatchObject({ failures: [], coveredByProof: false });
    }
  });

  test("fails with each planted bug", async () => {
    const plants = [...RAFT_RS_PLANTS, ...RAFT_RS_CLIENT_PLANTS];
    await expectFound(await buildRaftRs(newFolder(), plants), plants);
  });
});

describe("dragonboat", LONG, () => {
  test("passes", async () => {
    await expectToSurvive(await buildDriver(newFolder(), DRAGONBOAT_ADAPTER));
  });

  test("fails by its known faults", async () => {
    await expectKnownFaults(await buildDriver(newFolder(), DRAGONBOAT_ADAPTER), "dragonboat");
  });
});
