/** Checks the traces of verdicts.tsv. With UPDATE_VERDICTS=1, it stores their new results. */

import { join } from "node:path";
import { parseArgs } from "node:util";
import { afterAll, expect, test } from "vitest";
import type { CheckTracesOptions } from "../../../src/check.ts";
import type { TraceRow } from "../../../trace-check/report/formats/rows.ts";
import { ROOT } from "../../cli/program.ts";
import { checkTraces } from "../assuming.ts";
import { findObjection } from "./objection.ts";
import { findPath, nameRow, type Row, readRows, storeRows } from "./rows.ts";

const OPTIONS = {
  from: { type: "string" },
  allow: { type: "string", multiple: true },
  read: { type: "string", multiple: true },
  strict: { type: "boolean" },
  "late-start": { type: "boolean" },
} as const;

function parseOptions(text: string): CheckTracesOptions {
  const { values } = parseArgs({ args: text.match(/\S+/g) ?? [], options: OPTIONS });
  const { "late-start": lateStart, ...others } = values;
  return { ...others, lateStart } as CheckTracesOptions;
}

/** Long traces are stored packed, or as a folder. */
export function isShort(row: Row): boolean {
  return findPath(row).endsWith(".ndjson");
}

/** One check gives the rows of all traces in a file. */
function groupByCheck(rows: readonly Row[]) {
  const checks = new Map<string, [Row, ...Row[]]>();
  for (const row of rows) {
    const name = nameRow({ ...row, trace: findPath(row) });
    checks.set(name, [row, ...(checks.get(name) ?? [])]);
  }
  return [...checks];
}

function toResult(path: string, { name, verdict, causes: [cause], assumptions }: TraceRow) {
  const first = cause ?? assumptions?.[0];
  const assumed = assumptions?.map((it) => it.name).join();
  return {
    trace: path + (/[#@][^/]*$/.exec(name)?.[0] ?? ""),
    verdict,
    cause: assumed ?? cause?.cause ?? cause?.kind ?? cause?.name ?? "",
    line: `${first?.line ?? ""}`,
  };
}

const listTraces = (rows: readonly { trace: string }[]) => rows.map((it) => it.trace).sort();

/** Defines a test for each check that the chosen rows need. */
export function testRows(isChosen: (row: Row) => boolean): void {
  const renewed: Row[] = [];
  afterAll(() => {
    if (renewed.length > 0) storeRows(renewed);
  });

  test.for(groupByCheck(readRows().filter(isChosen)))("%s", async ([, rows]) => {
    const path = findPath(rows[0]);
    const report = await checkTraces(join(ROOT, path), parseOptions(rows[0].options));
    expect(report.malformed.filter(({ isInternal }) => isInternal)).toEqual([]);
    expect(JSON.stringify(report.divergences)).not.toContain("undefined");

    const results = report.rows.map((row) => toResult(path, row));
    expect(listTraces(results), "Give each of these a row").toEqual(listTraces(rows));
    for (const stored of rows) {
      const row = { ...stored, ...results.find(({ trace }) => trace === stored.trace) };
      const objection = findObjection(stored, row.verdict);
      if (objection !== null)
        expect.fail(`${objection}. See: npx lockstep check ${path} ${row.options}`);
      if (process.env.UPDATE_VERDICTS === "1") renewed.push(row);
      else expect(row, "If the new result is right, run npm run renew").toEqual(stored);
    }
  });
}
