/** Fresh runs of other people's Rafts under faults. */

import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { CheckTracesOptions } from "../../trace-check/index.ts";
import { chooseCount, SEED_OFFSET } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { checkTraces } from "../trace-check/assuming.ts";
import { linesOf } from "../trace-check/handlers/lines.ts";
import {
  buildDriver,
  buildPatchedDriver,
  drive,
  ETCD,
  hashicorpWithLoggers,
  type Peer,
} from "./go-driver.ts";
import { isKnownFault } from "./hashicorp-faults.ts";
import { ETCD_PLANTS, HASHICORP_CORRECTIONS, HASHICORP_PLANTS, type Plant } from "./plants.ts";

const RUNS = chooseCount({ long: 30, soak: 200 });
const LONG = { timeout: 3_600_000 };
const FROM_ETCD = { from: "etcd-raft" } as const;
const ALL_PASS = { divergences: [], malformed: [], valid: RUNS, panics: 0 };

const home = makeTemporaryFolder();
const newFolder = () => mkdtempSync(join(home, "part-"));

async function checkRuns(program: string, options: CheckTracesOptions = {}, ...flags: string[]) {
  const out = newFolder();
  const counts = await drive<Record<string, number>>(program, out, [
    "-runs",
    `${RUNS}`,
    "-seed",
    `${SEED_OFFSET + 1}`,
    ...flags,
  ]);
  for (const what of ["restart", "partition", "snapshot", "change", "command"]) {
    expect(counts[what], what).toBeGreaterThan(RUNS / 2);
  }
  // A run that ends in a panic has a shorter trace, which could pass.
  return { ...(await checkTraces(out, options)), panics: counts.panic ?? 0 };
}

/** Few runs show most bugs, so more are made only where needed. */
async function expectFound(
  program: string,
  plants: readonly Plant[],
  options: CheckTracesOptions = {},
  ...flags: string[]
) {
  for (const { name, rule } of plants) {
    let rules = "";
    for (let runs = 10; runs < 1000 && !rule.test(rules); runs *= 4) {
      const out = newFolder();
      await drive(program, out, ["-runs", `${runs}`, ...flags], name);
      rules = (await checkTraces(out, options)).divergences.map(({ property }) => property).join();
    }
    expect.soft(rules, name).toMatch(rule);
  }
}

describe("etcd's raft", LONG, () => {
  const tracer: Peer = { ...ETCD, build: ["-tags=with_tla", "./tracer"] };

  test("passes by its own tracer", async () => {
    expect(await checkRuns(await buildDriver(newFolder(), tracer), FROM_ETCD)).toMatchObject(
      ALL_PASS,
    );
  });

  test("fails with each planted bug", async () => {
    await expectFound(
      await buildPatchedDriver(newFolder(), ETCD_PLANTS, tracer),
      ETCD_PLANTS,
      FROM_ETCD,
    );
  });
});

describe("hashicorp/raft", LONG, () => {
  test("fails only by its known faults", async () => {
    const { valid, divergences, malformed } = await checkRuns(
      await buildDriver(newFolder(), hashicorpWithLoggers(newFolder())),
    );
    const unknown = divergences.filter((each) => !isKnownFault(each, linesOf(each.file)));
    expect([...malformed, ...unknown]).toEqual([]);
    expect(valid).toBeGreaterThan(0.85 * RUNS);
  });

  test("passes once they are corrected, and fails with each planted bug", async () => {
    const program = await buildPatchedDriver(
      newFolder(),
      [...HASHICORP_CORRECTIONS, ...HASHICORP_PLANTS],
      hashicorpWithLoggers(newFolder()),
    );
    expect.soft(await checkRuns(program, {}, "-verify")).toMatchObject(ALL_PASS);
    await expectFound(program, HASHICORP_PLANTS, {}, "-verify");
  });
});
