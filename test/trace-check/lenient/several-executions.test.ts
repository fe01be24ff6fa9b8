/** Files to which several executions were written, one after the other. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { traceText } from "../../../src/trace/writer.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { byHandler } from "../handlers/by-handler.ts";
import { check, divergingTrace, valid } from "../reports/run-check.ts";

const folder = makeTemporaryFolder();

async function reportOf(files: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const paths = Object.entries(files).map(([name, text]) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  });
  return JSON.parse((await check("--json", ...args, ...paths)).stdout);
}

const diverging = await divergingTrace();

describe.each([
  [
    "of steps",
    traceText(valid.header, valid.events),
    traceText(diverging.header, diverging.events),
  ],
  ["by handler", byHandler(valid).text, byHandler(diverging).text],
])("traces %s in one file", (form, right, wrong) => {
  const name = `${form.replace(" ", "-")}.ndjson`;

  test("are each checked", async () => {
    const report = await reportOf({ [name]: `${right}${right}` });
    expect(report).toMatchObject({ valid: 2, invalid: 0, malformed: [] });
  });

  test("are named by their line numbers", async () => {
    const alone = await reportOf({ [name]: wrong });
    const report = await reportOf({ [name]: `${right}${wrong}${right}` });
    const before = right.trimEnd().split("\n").length;
    expect(report).toMatchObject({ valid: 2, invalid: 1, malformed: [] });
    expect(report.divergences[0].line).toBe(alone.divergences[0].line + before);
  });

  test("do not hide each other if one is malformed", async () => {
    const broken = right.replace('"server":', '"sever":');
    const report = await reportOf({ [name]: `${right}${broken}${wrong}` });
    expect(report).toMatchObject({
      valid: 1,
      invalid: 1,
      malformed: [{ field: expect.anything() }],
    });
  });

  test("are linted", async () => {
    const report = await reportOf({ [name]: `${right}${right}` }, "--lint");
    expect(JSON.stringify(report)).not.toMatch(/"severity":"error"/);
  });
});

/** The file of each server, as its process writes it. */
function filesOf(execution: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    valid.header.servers.map((server) => {
      const events = valid.events.filter((event) => event.server === server);
      return [`${server}.ndjson`, traceText({ ...valid.header, server, execution }, events)];
    }),
  );
}

test("each server's file may have several executions", async () => {
  const [first, second] = [filesOf("run 1"), filesOf("run 2")];
  const both = Object.entries(first).map(([name, text]) => [name, `${text}${second[name]}`]);
  const report = await reportOf(Object.fromEntries(both));
  expect(report).toMatchObject({ valid: 2, invalid: 0, malformed: [] });
});

test("two runs of the same execution are not joined", async () => {
  const calls = byHandler(valid).text.replace('"version":1', '"version":1,"execution":"run"');
  const report = await reportOf({ "first.ndjson": calls, "second.ndjson": calls });
  expect(report).toMatchObject({ valid: 0, malformed: [{ field: "execution" }] });
  expect(report.malformed[0].message).toMatch(/has calls in .*first\.ndjson too.*two runs/);
});

test("a server that writes its header again continues its execution", async () => {
  const files = Object.entries(filesOf("run")).map(([name, text]) => {
    const [header = "", ...events] = text.trimEnd().split("\n");
    return [name, [header, ...events.slice(0, 9), header, ...events.slice(9), ""].join("\n")];
  });
  expect(await reportOf(Object.fromEntries(files))).toMatchObject({ valid: 1, malformed: [] });
});
