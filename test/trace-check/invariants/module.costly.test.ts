/**
 * TLC evaluates spec/checker/Outcome.tla on random traces. The invariant check must fail the same first
 * line.
 */
import { copyFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { SHORT_SEARCH_FLAGS } from "../../../src/tla/setup/tlc-pool.ts";
import { locateTlcInstallation } from "../../../trace-check/index.ts";
import { OUTCOME_PROPERTIES } from "../../../trace-check/violations/invariants/violation.ts";
import { runProgram } from "../../cli/program.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { TLC_MILLISECONDS } from "../tlc.ts";
import { invariantChecker } from "./invariants-alone.ts";
import { type ModuleLine, randomTrace, WITNESS } from "./random-traces.ts";

const TRACES = chooseCount({ daily: 200, long: 400, soak: 3000 });

function tla(value: unknown, isSet = false): string {
  if (typeof value === "boolean") return value ? "TRUE" : "FALSE";
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) {
    const items = value.map((each) => tla(each)).join();
    return isSet ? `{${items}}` : `<<${items}>>`;
  }
  const fields = Object.entries(value).map(
    ([name, each]) => `${name}|->${tla(each, name === "asked" || name === "answered")}`,
  );
  return `[${fields}]`;
}

/** For each trace: the first line after which a property is false, or 0, and those properties. */
async function byTlc(traces: readonly (readonly ModuleLine[])[]) {
  const { java, jar } = await locateTlcInstallation(process.env);
  const { stdout: text } = await withScratchFolder("lockstep-outcome-", async (folder) => {
    const module = [
      "---- MODULE Check ----",
      "EXTENDS Outcome, TLC",
      "RECURSIVE First(_, _)",
      "First(t, n) == IF n > Len(t) THEN <<0, ViolatedAtEnd(t)>> ELSE",
      "  LET found == Violated(SubSeq(t, 1, n)) IN IF found = {} THEN First(t, n + 1) ELSE <<n, found>>",
      ...traces.map((trace) => `ASSUME \\A t \\in {${tla(trace)}} : PrintT(First(t, 1))`),
      "====",
    ];
    await writeFile(join(folder, "Check.tla"), module.join("\n"));
    await writeFile(join(folder, "Check.cfg"), "");
    await copyFile(specFile("Outcome.tla"), join(folder, "Outcome.tla"));
    const flags = [...SHORT_SEARCH_FLAGS, `-Djava.io.tmpdir=${folder}`, "-cp", jar];
    return await runProgram(java, [...flags, "tlc2.TLC", "Check.tla"], { cwd: folder });
  });
  const verdicts = [...text.matchAll(/<<\s*(\d+),\s*\{([^}]*)\}\s*>>/g)];
  expect(verdicts, text.slice(-2000)).toHaveLength(traces.length);
  return verdicts.map(([, line, names]) => ({
    line: Number(line),
    names: JSON.parse(`[${names}]`),
  }));
}

/** A batch is logged as the list of its commands, and an empty entry with the command "". */
const commandOf = (commands: readonly string[]) =>
  commands.length > 1 ? commands : (commands[0] ?? "");

/** Only an object can have a serial number. */
const withSerials = (value: unknown) =>
  JSON.parse(JSON.stringify(value).replace(/"serial (\w+)"/g, '{"client":1,"seq":"$1"}'));

function asCall(line: ModuleLine) {
  const { server, term, isLeader, isRestart, log, commitIndex, lastApplied } = line;
  return withSerials({
    server,
    restarted: isRestart,
    initial: line.isInitial,
    received: line.snapshot && {
      type: "InstallSnapshotRequest",
      from: WITNESS,
      term,
      lastIncludedIndex: line.snapshot,
    },
    state: {
      commitIndex,
      lastApplied,
      stateDigest: line.digest,
      currentTerm: term,
      role: isLeader ? "Leader" : "Follower",
      log: log.map((entry) => ({ term: entry.term, command: commandOf(entry.commands) })),
    },
    applied: line.applied.map(commandOf),
    asked: line.asked.map(({ id, command }) =>
      command === "" ? { id, read: true } : { id, command },
    ),
    answered: line.answered.map(({ isRefused, ...answer }) => ({
      ...answer,
      refused: isRefused,
    })),
  });
}

/** The first line that the invariant check fails, or 0, and the property that is false. */
function byChecker(trace: readonly ModuleLine[]): { first: number; property: string | null } {
  const { checker, take } = invariantChecker({ header: { witnesses: [WITNESS] } });
  for (const [position, line] of trace.entries()) {
    const property = take(asCall(line));
    if (property !== null) return { first: position + 1, property };
  }
  return { first: 0, property: checker.end({ isWaived: true })?.property ?? null };
}

test("the invariant check gives the verdicts of spec/checker/Outcome.tla", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const traces = Array.from({ length: TRACES }, (_, seed) => randomTrace(SEED_OFFSET + seed + 1));
  const checked = traces.map(byChecker);
  const properties = Object.keys(OUTCOME_PROPERTIES);
  for (const [position, { line, names }] of (await byTlc(traces)).entries()) {
    const { first, property = null } = checked[position] ?? {};
    expect
      .soft(
        first,
        `seed ${SEED_OFFSET + position + 1}: ${names} by TLC, ${property} by the checker`,
      )
      .toBe(line);
    if (property === null) expect.soft(names, `seed ${SEED_OFFSET + position + 1}`).toEqual([]);
    else expect.soft(names, `seed ${SEED_OFFSET + position + 1}`).toContain(property);
  }
  expect(traces.flat().filter(({ snapshot }) => snapshot).length).toBeGreaterThan(20);
  const found = new Set(checked.map(({ property }) => property));
  expect(found).toEqual(new Set([null, ...properties]));
});
