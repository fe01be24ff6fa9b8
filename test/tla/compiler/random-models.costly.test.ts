/**
 * Random models: the compiled engine gives TLC's verdict and counts, or rejects one with a name and
 * a location.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../../src/tla/compiler/model.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { exploreCompiled } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { parseModule } from "../../../src/tla/model-check/compiled/with-sany.ts";
import { runTlc } from "../../../src/tla/model-check/run-tlc.ts";
import type { TlcReport } from "../../../src/tla/model-check/tlc-report.ts";
import { SHORT_SEARCH_FLAGS, TlcPool } from "../../../src/tla/setup/tlc-pool.ts";
import { chooseCount, isLong, SEED_OFFSET } from "../../sample.ts";
import { exploreEachWay } from "../engine/each-way.ts";
import { randomModel } from "./random-models.ts";

const COUNT = chooseCount({ daily: 25, long: 75, soak: 1000 });
/** LOCKSTEP_RANDOM_MODELS=FIRST-LAST names the seeds. */
const SEEDS = process.env.LOCKSTEP_RANDOM_MODELS ?? `${SEED_OFFSET + 1}-${SEED_OFFSET + COUNT}`;
const [FIRST = 1, LAST = FIRST] = SEEDS.split("-").map(Number);
/** TLC leaks threads and memory, so one JVM runs at most this many models. */
const BATCH = 500;
const STARTS = Array.from(
  { length: Math.ceil((LAST - FIRST + 1) / BATCH) },
  (_, i) => FIRST + i * BATCH,
);

const MODEL = { module: "Root", config: "Root.cfg", kind: "safety", seconds: 1 } as const;

/** What must be the same for both engines. */
function outcomeOf({ result, distinctStates, generatedStates, counterexample }: TlcReport): string {
  if (result === "pass") return `pass, ${distinctStates} of ${generatedStates} states`;
  return result === "fail" ? `violated after ${counterexample.length} states` : result;
}

test.each(STARTS)(
  "both engines agree on the models from seed %i",
  { timeout: 3_600_000 },
  async (start) => {
    const checker = await locateModelChecker(process.env);
    const pool = new TlcPool({
      ...checker,
      flags: [...SHORT_SEARCH_FLAGS, "-Xmx128m", "-XX:+DisableExplicitGC"],
    });
    const last = Math.min(LAST, start + BATCH - 1);
    const counts = { pass: 0, fail: 0, error: 0, unsupported: 0 };
    const disagreements: number[] = [];
    await withScratchFolder("lockstep-random-", async (folder) => {
      for (let seed = start; seed <= last; seed++) {
        const files = randomModel(seed);
        for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
        let difference: string;
        try {
          const configuration = parseConfiguration(files["Root.cfg"] ?? "");
          const tree = await parseModule("Root", checker, [folder]);
          const spec = compileModel({ spec: tree, configuration });
          exploreEachWay(spec);
          const ours = exploreCompiled(spec);
          const tlc = await runTlc({
            ...checker,
            pool,
            folder,
            libraries: [folder],
            model: MODEL,
            workers: 1,
            coverage: false,
          });
          counts[tlc.result]++;
          if (outcomeOf(ours) === outcomeOf(tlc)) continue;
          difference = `TLC: ${tlc.problem ?? outcomeOf(tlc)}; compiled: ${ours.problem ?? outcomeOf(ours)}`;
        } catch (error) {
          difference = String(error);
          if (error instanceof RefusedError && /module \w+, line \d+/.test(difference)) {
            counts.unsupported++;
            continue;
          }
        }
        disagreements.push(seed);
        process.stderr.write(
          `LOCKSTEP_RANDOM_MODELS=${seed} npx vitest run random-models\n${difference}\n${Object.values(files).join("")}\n`,
        );
      }
    }).finally(() => pool.close());
    if (isLong) process.stderr.write(`seeds ${start} to ${last}: ${JSON.stringify(counts)}\n`);
    expect(disagreements).toEqual([]);
    // Unsupported models and errors compare nothing.
    expect(counts.pass + counts.fail).toBeGreaterThanOrEqual(0.8 * (last - start));
  },
);
