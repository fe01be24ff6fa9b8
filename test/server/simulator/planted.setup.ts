/** What planted.costly.test.ts and its long cases share. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { DEFAULT_SIZES } from "../../../src/cli/fuzz/options.ts";
import type { RunResult } from "../../../src/server/simulator/run.ts";
import { Simulator } from "../../../src/server/simulator/simulator.ts";
import { ROOT } from "../../../tools/build/prepare.ts";
import { bundleWith } from "../../mutants/bundle-with.ts";
import { plant } from "../../mutants/plant.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { BROKEN_HOSTS } from "./broken-hosts.ts";
import { DEFECTS } from "./defects.ts";

/** The defects that each task finds. A seed would stop finding its defect at any change of timing. */
export const DEFECTS_BY_TASK: Readonly<Record<string, readonly string[]>> = JSON.parse(
  readFileSync(join(import.meta.dirname, "planted.tasks.json"), "utf8"),
);

/** The rarest defect shows in about one of 25 runs of its task. So a miss is no matter of chance. */
const MAX_RUNS_OF_TASK = 600;

export function findTask(defect: string): string {
  const [task] = Object.entries(DEFECTS_BY_TASK).find(([, names]) => names.includes(defect)) ?? [];
  if (task === undefined) throw new Error(`Add "${defect}" to its task in planted.tasks.json.`);
  return task;
}

export function sourcesWith(name: string): ReadonlyMap<string, string> {
  const [, ...ofHost] = BROKEN_HOSTS[name] ?? [0];
  return plant({ name, planted: DEFECTS[name] ?? ofHost }, (file) =>
    readFileSync(join(ROOT, file), "utf8"),
  );
}

/** A simulator in which some sources are replaced. */
export async function openSimulator(sources: ReadonlyMap<string, string>) {
  const folder = makeTemporaryFolder("lockstep-planted-");
  const program = join(folder, "worker.mjs");
  await bundleWith(sources, "src/server/simulator/worker.ts", program);
  const simulator = new Simulator(program);
  return {
    run(seed: number, task?: string): Promise<RunResult> {
      const traces = join(folder, "traces");
      rmSync(traces, { recursive: true, force: true });
      const request = { seed, sizes: DEFAULT_SIZES, traces };
      return simulator.run(task === undefined ? request : { ...request, task });
    },
    /** The next run gets a new thread. */
    restart: () => simulator.close(),
    close: () => simulator.close(),
  };
}

interface Search {
  /** The seeds of whole runs, as `fuzz` makes them. By default each run has only the defect's task. */
  readonly seeds?: AsyncIterable<number>;
  /** Whether the seed must also give the same failure a second time. */
  readonly isReplayed?: boolean;
}

export async function expectFound(name: string, { seeds, isReplayed = true }: Search = {}) {
  const task = seeds === undefined ? findTask(name) : undefined;
  const simulator = await openSimulator(sourcesWith(name));
  const ofTask = Array.from({ length: MAX_RUNS_OF_TASK }, (_, position) => position + 1);
  try {
    for await (const seed of seeds ?? ofTask) {
      const result = await simulator.run(seed, task);
      if (result.violation === null) continue;

      const { what, property } = result.violation;
      if (process.env.LOCKSTEP_MEASURE) console.log(`${name}: seed ${seed}, ${property}, ${what}`);
      // A defect that is planted badly would fail for the wrong reason.
      expect(what).not.toContain("throws");
      const [rule] = BROKEN_HOSTS[name] ?? [];
      if (rule !== undefined) expect(what).toMatch(`rule ${rule}: `);

      await simulator.restart();
      if (isReplayed) expect(await simulator.run(seed, task)).toEqual(result);
      return;
    }
    expect.fail(`No run finds the defect "${name}".`);
  } finally {
    await simulator.close();
  }
}

export const NAMES = Object.keys({ ...DEFECTS, ...BROKEN_HOSTS });

/** Any seed finds these, so a change of the simulator does not make them slow. */
export const QUICK = ["the log is not flushed", "a restart forgets the vote"];
