import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, test } from "vitest";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import { REPORT_VERSION } from "../../../trace-check/report/formats/text.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { check, divergingTrace, valid, write } from "./run-check.ts";

const schema = JSON.parse(
  readFileSync(new URL("../../../spec/report.schema.json", import.meta.url), "utf8"),
);
const ajv = new Ajv2020({
  strict: true,
  allowUnionTypes: true,
  strictRequired: false,
  allErrors: true,
});
const isReport = ajv.compile(schema);

const folder = makeTemporaryFolder();

function report(text: string) {
  const parsed = JSON.parse(text);
  expect(isReport(parsed), ajv.errorsText(isReport.errors)).toBe(true);
  return parsed;
}

/** The fields of an object that its schema does not describe. */
function undocumented(value: unknown, described: Record<string, unknown>): readonly string[] {
  return Object.keys(fieldsOf(value)).filter((field) => !(field in described));
}

describe("lockstep check --json", () => {
  test("matches its schema, which describes every field", async () => {
    const within = join(folder, "all");
    const trace = await divergingTrace();
    await write(join(within, "bad.ndjson"), trace, { replay: "make it again" });
    await write(join(within, "good.ndjson"), valid);
    const received = trace.events.findIndex((event) => event.received !== undefined);
    const event = trace.events[received];
    if (event === undefined) throw new Error("nothing is received");
    const unsent = { ...event, received: `${event.received}0` };
    await write(join(within, "unsent.ndjson"), {
      ...trace,
      events: trace.events.with(received, unsent),
    });
    await writeFile(join(within, "malformed.ndjson"), "{}\n");
    const out = join(folder, "minimal");
    const { stdout } = await check("--json", "--coverage", "--minimise", "--out", out, within);
    const parsed = report(stdout);
    expect(parsed).toMatchObject({ report: REPORT_VERSION, traces: 3, invalid: 2 });
    expect(parsed.divergences.map(({ kind }: { kind: string }) => kind)).toEqual([
      "mismatch",
      "notSent",
    ]);
    expect(undocumented(parsed, schema.properties)).toEqual([]);
    const { divergence } = schema.$defs;
    for (const each of parsed.divergences) {
      expect(undocumented(each, divergence.properties)).toEqual([]);
      expect(undocumented(each.state, divergence.properties.state.properties)).toEqual([]);
    }
  });

  test("matches its schema if nothing fails, and if there is no trace", async () => {
    const file = await write(join(folder, "good.ndjson"), valid);
    expect(report((await check("--json", file)).stdout)).toMatchObject({ divergences: [] });
    expect(report((await check("--json", join(folder, "nowhere"))).stdout)).toMatchObject({
      traces: 0,
      coverageGaps: [],
    });
  });

  test("the schema rejects a value that is not a report", () => {
    expect(isReport({ report: 2 })).toBe(false);
    expect(isReport({})).toBe(false);
  });
});
