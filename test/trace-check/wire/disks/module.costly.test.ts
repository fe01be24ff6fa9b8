/**
 * TLC evaluates spec/checker/WireDisks.tla on the twins, and on copies in which one write is moved or
 * left out. The checker must find the same rules and doubts false.
 */
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Random } from "../../../../src/support/random.ts";
import { withScratchFolder } from "../../../../src/support/scratch.ts";
import { specFile } from "../../../../src/tla/setup/spec-folders.ts";
import { SHORT_SEARCH_FLAGS } from "../../../../src/tla/setup/tlc-pool.ts";
import { locateTlcInstallation, sectionsOf } from "../../../../trace-check/index.ts";
import { runAsync } from "../../../../trace-check/read/files/work.ts";
import { mapSections } from "../../../../trace-check/read/mapping/canonical.ts";
import { WireReader } from "../../../../trace-check/read/wire/read.ts";
import { DISK_DOUBTS } from "../../../../trace-check/verdict/assumptions.ts";
import { WireChecker } from "../../../../trace-check/violations/wire/checker.ts";
import { DISK_RULES } from "../../../../trace-check/violations/wire/disks/rules.ts";
import { runProgram } from "../../../cli/program.ts";
import { chooseCount, SEED_OFFSET } from "../../../sample.ts";
import type { Line } from "../../damage/correct-runs.ts";
import { toText } from "../../suite/traces.ts";
import { traceOf } from "../as-tla.ts";
import { numberLines, TWINS } from "./twins.ts";

const COPIES = chooseCount({ daily: 1, long: 8, soak: 16 });

function moveWrite(lines: readonly Line[], random: Random): Line[] {
  const places = lines.keys().toArray();
  const from = random.pick(places.filter((at) => lines[at]?.stored));
  const others = lines.toSpliced(from, 1);
  if (random.happens(200)) return others;
  const near = places.filter((at) => at > 0 && Math.abs(at - from) <= 8);
  return others.toSpliced(random.pick(near), 0, lines[from] as Line);
}

/** The broken rules and the needed assumptions, in the order of the alphabet. */
async function listFaults(lines: readonly Line[]): Promise<string[]> {
  const sections = await sectionsOf({ file: "trace", content: Buffer.from(toText({ lines })) });
  const reader = new WireReader(await runAsync(mapSections(sections)));
  const checker = new WireChecker(reader.header);
  await runAsync(reader.read((event) => checker.take(event)));
  checker.end();
  const rules = checker.facts.findings.firsts.map(({ rule }) => rule);
  return [
    ...rules.filter((it) => it in DISK_RULES),
    ...(checker.disks?.doubts.keys() ?? []),
  ].sort();
}

/** Each trace gets a copy of the modules, because TLC computes a definition only once if it has no parameter. */
async function listFaultsByTlc(traces: readonly (readonly Line[])[]): Promise<string[][]> {
  const { java, jar } = await locateTlcInstallation(process.env);
  const wire = await readFile(specFile("Wire.tla"), "utf8");
  const disks = await readFile(specFile("WireDisks.tla"), "utf8");
  const { stdout } = await withScratchFolder("lockstep-disks-", async (folder) => {
    const save = (name: string, text: string) => writeFile(join(folder, `${name}.tla`), text);
    const check = ["---- MODULE Check ----", "EXTENDS TLC"];
    for (const [k, trace] of traces.entries()) {
      const rename = (text: string) => text.replaceAll(/(MODULE|EXTENDS) Wire/g, `$1 T${k}Wire`);
      await save(`T${k}Wire`, rename(wire).replace("CONSTANT Trace", `Trace == ${traceOf(trace)}`));
      await save(`T${k}WireDisks`, rename(disks));
      check.push(`T${k} == INSTANCE T${k}WireDisks`, `ASSUME PrintT(<<"faults", T${k}!Faults>>)`);
    }
    await save("Check", [...check, "===="].join("\n"));
    await writeFile(join(folder, "Check.cfg"), "");
    await copyFile(specFile("PowerLoss.tla"), join(folder, "PowerLoss.tla"));
    const flags = [...SHORT_SEARCH_FLAGS, `-Djava.io.tmpdir=${folder}`, "-cp", jar];
    return await runProgram(java, [...flags, "tlc2.TLC", "Check.tla"], { cwd: folder });
  });
  const sets = [...stdout.matchAll(/"faults",\s*\{([^}]*)\}/g)];
  expect(sets, stdout.slice(-2000)).toHaveLength(traces.length);
  return sets.map(([, names]) => JSON.parse(`[${names}]`).sort());
}

test("the checker gives the verdicts of spec/checker/WireDisks.tla", async () => {
  const twins = Object.values(TWINS).filter((it) => !it.isOutsideModule);
  const traces = twins.flatMap(({ write }, position) => {
    const random = new Random(SEED_OFFSET + position);
    const copies = Array.from({ length: COPIES }, () => moveWrite(write(true).lines, random));
    return [write(true).lines, write(false).lines, ...copies];
  });
  const byTlc = await listFaultsByTlc(traces);
  for (const [position, lines] of traces.entries())
    expect.soft(await listFaults(numberLines(lines)), toText({ lines })).toEqual(byTlc[position]);
  expect(new Set(byTlc.flat())).toEqual(new Set([...Object.keys(DISK_RULES), ...DISK_DOUBTS]));
});
