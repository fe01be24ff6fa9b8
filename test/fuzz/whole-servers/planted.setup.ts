/** What planted.costly.test.ts and its long cases share. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";
import { expect } from "vitest";
import { DEFAULT_SIZES } from "../../../src/cli/fuzz/options.ts";
import { LAST_TASKS } from "../../../src/fuzz/targets/whole-servers/run.ts";
import type { Simulator } from "../../../src/fuzz/targets/whole-servers/simulator.ts";
import {
  chooseSubject,
  hasPlannedWork,
  type Subject,
} from "../../../src/fuzz/targets/whole-servers/subject.ts";
import { BUSY_THREADS } from "../../../src/fuzz/targets/whole-servers/tasks/busy-threads.ts";
import { ONE_WAY } from "../../../src/fuzz/targets/whole-servers/tasks/one-way.ts";
import { OWN_PROGRAM } from "../../../src/fuzz/targets/whole-servers/tasks/own-program.ts";
import { ROOT } from "../../../tools/build/prepare.mjs";
import { plant } from "../../mutants/plant.ts";
import { StoredSeeds } from "../../stored-seeds.ts";
import { BROKEN_HOSTS } from "./broken-hosts.ts";
import { DEFECTS } from "./defects.ts";

const FOLDERS = ["core", "fuzz", "server", "support", "trace", "prove/code-proof"];

/** Half of the runs are only about disks or operations, and cannot find a defect of another part. */
const RUNS = 480;

export function sourcesWith(name: string): ReadonlyMap<string, string> {
  const [, ...ofHost] = BROKEN_HOSTS[name] ?? [0];
  return plant({ name, planted: DEFECTS[name] ?? ofHost }, (file) =>
    readFileSync(join(ROOT, file), "utf8"),
  );
}

async function simulatorWith(name: string, folder: string): Promise<Simulator> {
  for (const part of FOLDERS) {
    const filter = (path: string) => !/\.(map|ts)$/.test(path);
    cpSync(join(ROOT, "dist/src", part), join(folder, "src", part), { recursive: true, filter });
  }
  writeFileSync(join(folder, "package.json"), '{"type":"module"}');
  for (const [file, text] of sourcesWith(name)) {
    const { code } = transformSync(text.replaceAll('.ts";', '.js";'), { loader: "ts" });
    writeFileSync(join(folder, file.replace(/ts$/, "js")), code);
  }
  const module = await import(
    pathToFileURL(join(folder, "src/fuzz/targets/whole-servers/simulator.js")).href
  );
  return new module.Simulator();
}

function subjectThatFinds(name: string): Subject {
  if (/^operations:|same successor/.test(name)) return "operations";
  return /recover(?! does not notice)/.test(name) ? "recovery" : "any";
}

/** With `isReplayed`, the seed must also give the same failure a second time. */
export async function expectFound(name: string, { isReplayed = true } = {}): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-planted-"));
  const simulator = await simulatorWith(name, folder);
  const run = (seed: number) => {
    const traces = join(folder, "traces");
    rmSync(traces, { recursive: true, force: true });
    return simulator.run({ seed, sizes: DEFAULT_SIZES, traces });
  };
  const group = name.split(":", 1).join();
  const task = { calls: OWN_PROGRAM, "pre-votes": ONE_WAY, timers: BUSY_THREADS }[group];
  const hasSubject = (seed: number) =>
    task === undefined
      ? chooseSubject(seed) === subjectThatFinds(name)
      : LAST_TASKS[seed % LAST_TASKS.length] === task;
  const isPromising = group === "planned" ? hasPlannedWork : hasSubject;
  const cpuBefore = process.cpuUsage();
  try {
    await SEEDS.find(
      name,
      RUNS,
      async (seed) => {
        const result = await run(seed);
        if (result.violation === null) return null;
        const { user, system } = process.cpuUsage(cpuBefore);
        // A defect that is planted badly would fail for the wrong reason.
        expect(result.violation.what).not.toContain("throws");
        const [rule] = BROKEN_HOSTS[name] ?? [];
        if (rule !== undefined) expect(result.violation.what).toMatch(`rule ${rule}: `);
        await simulator.close();
        if (isReplayed) expect(await run(seed)).toEqual(result);
        if (process.env.LOCKSTEP_MEASURE) {
          const seconds = ((user + system) / 1e6).toFixed(1);
          console.log(`${name}: seed ${seed}, ${seconds} s of CPU, ${result.violation.what}`);
        }
        return result;
      },
      isPromising,
    );
  } finally {
    await simulator.close();
    rmSync(folder, { recursive: true });
  }
}

export const NAMES = Object.keys({ ...DEFECTS, ...BROKEN_HOSTS });

const SEEDS = new StoredSeeds(join(import.meta.dirname, "planted.seeds.json"), NAMES);

/** Any seed finds these, so a change of the simulator does not make them slow. */
export const QUICK = ["the log is not flushed", "a restart forgets the vote"];
