/**
 * An assumption turns a pass red, so code that fails to name one gives a wrong green. Each condition
 * that leads to an assumption is weakened in turn, and some case must notice. If none does, delete
 * the part, or add a case to ../assumptions/cases/, or give harmless-parts.ts a reason.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkPaths, createCompiledEngine } from "../../../trace-check/index.ts";
import type { Source } from "../../../trace-check/read/files/source.ts";
import type { verifyFiles } from "../../../trace-check/run/verify-files.ts";
import { commitByOldAck } from "../assumptions/cases/entries.ts";
import { TWINS } from "../assumptions/cases/index.ts";
import { changedCopy } from "./changed-copy.ts";
import { HARMLESS_FOR_ASSUMPTIONS } from "./harmless-parts.ts";
import { listWeakenings, withSwitches } from "./parts.ts";
import { fileOf, toSource } from "./run.ts";

const SAMPLES = join(import.meta.dirname, "../assumptions/samples");

function listTraces(): readonly Source[] {
  const samples = readdirSync(SAMPLES, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ndjson"))
    .map((file) => ({ file, content: readFileSync(join(SAMPLES, file)) }));
  const written = TWINS.flatMap(([title, , write]) =>
    [false, true].map((isSafe) => toSource(fileOf(title, write(isSafe).lines))),
  );
  return [...written, toSource(fileOf("old", commitByOldAck().lines)), ...samples];
}

/** The certificate comes from the unchanged checker, so that only the kernel's changes count. */
async function certify(trace: Source): Promise<Source> {
  const lines: string[] = [];
  const onCertificate = (some: Iterable<string>) => void lines.push(...some);
  await checkPaths([trace], { engine: createCompiledEngine(), onCertificate });
  expect(lines, trace.file).not.toEqual([]);
  return toSource(fileOf("certificate", lines));
}

test("each condition that leads to an assumption has a case that needs it, or a stated reason", async () => {
  const changes = listWeakenings().filter(({ of }) => of === "assumption");
  Reflect.set(globalThis, "isWeakened", () => false);
  const kernel = await changedCopy<{ verifyFiles: typeof verifyFiles }>(
    ["trace-check/run/verify-files.ts"],
    (file, text) => withSwitches(file, text, changes),
  );

  /** What the verdict names. @param reached gets each change whose place the run passes */
  async function ask(trace: Source, certificate: Source, change?: number, reached?: Set<number>) {
    Reflect.set(globalThis, "isWeakened", (number: number) => {
      reached?.add(number);
      return number === change;
    });
    const [verified] = await kernel.verifyFiles([trace], certificate);
    if (!verified?.isCertified) return "not certified";
    const names = verified.assumptions?.map(({ name }) => name);
    return JSON.stringify([names, verified.assumed?.acknowledgements]);
  }

  const missed = new Set(changes.keys());
  for (const trace of listTraces()) {
    const [certificate, reached] = [await certify(trace), new Set<number>()];
    const expected = await ask(trace, certificate, undefined, reached);
    expect(expected, trace.file).not.toBe("not certified");
    for (const change of missed.intersection(reached))
      if ((await ask(trace, certificate, change)) !== expected) missed.delete(change);
  }

  console.log(`The cases notice ${changes.length - missed.size} of ${changes.length} changes.`);
  expect(changes.length).toBeGreaterThan(150);
  const names = [...missed].map((it) => changes[it]?.name);
  expect(names.sort()).toEqual(Object.values(HARMLESS_FOR_ASSUMPTIONS).flat().sort());
});
