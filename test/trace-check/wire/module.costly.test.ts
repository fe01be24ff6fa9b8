/**
 * TLC evaluates spec/checker/Wire.tla on twins for each rule, and in the long run on all twins and on
 * damaged copies. The checker must find the same rules false.
 */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { SHORT_SEARCH_FLAGS } from "../../../src/tla/setup/tlc-pool.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { locateTlcInstallation, sectionsOf } from "../../../trace-check/index.ts";
import { runAsync } from "../../../trace-check/read/files/work.ts";
import { mapSections } from "../../../trace-check/read/mapping/canonical.ts";
import { WireReader } from "../../../trace-check/read/wire/read.ts";
import { WireChecker } from "../../../trace-check/violations/wire/checker.ts";
import { WIRE_RULES } from "../../../trace-check/violations/wire/rules.ts";
import { runProgram } from "../../cli/program.ts";
import { chooseCount, isLong, SEED_OFFSET, sample, thin } from "../../sample.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { traceOf } from "./as-tla.ts";
import { damaged } from "./damage.ts";
import { SAMPLES } from "./samples.ts";
import { ALL_TWINS } from "./twins-of-state.ts";

const DAMAGED_COPIES = chooseCount({ daily: 0, long: 1, soak: 10 });
const TRACES_PER_RUN = 200;
const RULES_OF_LOGS = ["OneLeaderPerTerm", "IsLeader", "LogMatching", "LeaderAppendOnly"];

/**
 * Each trace gets a copy of the module, because TLC computes a definition only once if it has no
 * parameter.
 */
async function byTlc(traces: readonly (readonly Line[])[]): Promise<string[][]> {
  const { java, jar } = await locateTlcInstallation(process.env);
  const module = await readFile(specFile("Wire.tla"), "utf8");
  const { stdout } = await withScratchFolder("lockstep-wire-", async (folder) => {
    const instances: string[] = [];
    for (const [k, trace] of traces.entries()) {
      const copy = module
        .replace("MODULE Wire", `MODULE Wire${k}`)
        .replace("CONSTANT Trace", `Trace == ${traceOf(trace)}`);
      await writeFile(join(folder, `Wire${k}.tla`), copy);
      instances.push(`W${k} == INSTANCE Wire${k}`, `ASSUME PrintT(<<"broken", W${k}!Broken>>)`);
    }
    const check = ["---- MODULE Check ----", "EXTENDS TLC", ...instances, "===="];
    await writeFile(join(folder, "Check.tla"), check.join("\n"));
    await writeFile(join(folder, "Check.cfg"), "");
    const flags = [...SHORT_SEARCH_FLAGS, `-Djava.io.tmpdir=${folder}`, "-cp", jar];
    return await runProgram(java, [...flags, "tlc2.TLC", "Check.tla"], { cwd: folder });
  });
  const sets = [...stdout.matchAll(/"broken",\s*\{([^}]*)\}/g)];
  expect(sets, stdout.slice(-2000)).toHaveLength(traces.length);
  return sets.map(([, names]) => JSON.parse(`[${names}]`));
}

/** All rules that the checker finds false; null if it cannot read the trace. */
async function byChecker(lines: readonly Line[]): Promise<string[] | null> {
  const content = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  try {
    const reader = new WireReader(
      await runAsync(mapSections(await sectionsOf({ file: "trace", content }))),
    );
    const checker = new WireChecker(reader.header);
    await runAsync(reader.read((event) => checker.take(event)));
    checker.end();
    return checker.facts.findings.firsts.map(({ rule }) => rule);
  } catch (error) {
    if (error instanceof TraceFormatError) return null;
    throw error;
  }
}

test("the wire checker gives the verdicts of spec/checker/Wire.tla", {
  timeout: 3_600_000,
}, async () => {
  // Reading drops the commands of witnesses, so the module knows nothing of them.
  const twins = ALL_TWINS.flatMap(([, , run]) => [run(true).lines, run(false).lines]);
  const samples = SAMPLES.flatMap(({ safe, unsafe }) => [linesOf(safe), linesOf(unsafe)]);
  const all: Line[][] = [...twins, ...samples];
  const runs = all.filter(([header]) => header?.witnesses === undefined);
  const copies = thin(runs, 80).flatMap((run, position) =>
    Array.from({ length: DAMAGED_COPIES }, (_, copy) =>
      damaged(run, randomFrom(SEED_OFFSET + 1000 * position + copy)),
    ),
  );
  const read: { lines: Line[]; rules: string[] }[] = [];
  for (const lines of [...runs, ...copies]) {
    const rules = await byChecker(lines);
    if (rules !== null) read.push({ lines, rules });
  }
  // The first trace for each set of broken rules, and the safe twin before it.
  const isFirst = (at: number) =>
    read.findIndex(({ rules }) => `${rules}` === `${read[at]?.rules}`) === at;
  const checked = sample(read, (_, at) => isFirst(at) || isFirst(at + 1));
  const found = new Set<string>();
  for (let first = 0; first < checked.length; first += TRACES_PER_RUN) {
    const some = checked.slice(first, first + TRACES_PER_RUN);
    for (const [position, broken] of (await byTlc(some.map(({ lines }) => lines))).entries()) {
      const { lines = [], rules = [] } = some[position] ?? {};
      const text = lines.map((line) => JSON.stringify(line)).join("\n");
      // If the requests show no single log, the other rules mean nothing.
      const hasNoLog = (all: readonly string[]) => all.some((rule) => RULES_OF_LOGS.includes(rule));
      if (hasNoLog(broken)) expect.soft(hasNoLog(rules), text).toBe(true);
      else expect.soft(rules.sort(), text).toEqual(broken.sort());
      for (const rule of broken) found.add(rule);
    }
  }
  expect(found).toEqual(new Set(Object.keys(WIRE_RULES)));
  if (isLong) console.log(checked.length, checked.filter(({ rules }) => rules.length === 0).length);
});
