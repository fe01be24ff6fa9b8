/** `lockstep check` never overwrites its input. */
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { CommandError } from "../../src/cli/command.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { check, divergingTrace, write } from "../trace-check/reports/run-check.ts";

const folder = makeTemporaryFolder();
let trace = "";
let before = "";
beforeAll(async () => {
  trace = join(folder, "traces", "a.ndjson");
  await write(trace, await divergingTrace());
  before = readFileSync(trace, "utf8");
  symlinkSync(join(folder, "traces"), join(folder, "link"));
});

async function errorOf(...args: readonly string[]): Promise<string> {
  const error = await check(...args).catch((thrown: unknown) => thrown);
  expect(readFileSync(trace, "utf8")).toBe(before);
  return error instanceof CommandError
    ? error.message
    : `no CommandError: ${JSON.stringify(error)}`;
}

describe("it is an error to give lockstep check", () => {
  test.each(["traces", "link"])(
    "a report that would overwrite a trace, by any path: %s",
    async (by) => {
      const report = join(folder, by, "a.ndjson");
      for (const path of [trace, join(folder, "traces")]) {
        const message = await errorOf("--report", `json=${report}`, path);
        expect(message).toMatch(
          /^--report .*a\.ndjson would overwrite a trace that is checked: name another file\.$/,
        );
      }
    },
  );

  test.each(["traces", "link"])("minimal traces in the folder of a trace: %s", async (by) => {
    for (const path of [trace, join(folder, "traces")]) {
      const message = await errorOf("--minimise", "--out", join(folder, by), path);
      expect(message).toMatch(
        /^--out .* is the folder of .*a\.ndjson, a trace that is checked and would be/,
      );
    }
  });

  test("two reports into one file", async () => {
    const file = join(folder, "report");
    const message = await errorOf("--report", `json=${file}`, "--report", `html=${file}`, trace);
    expect(message).toBe(`--report names ${file} twice: name another file.`);
  });

  test("nothing else", async () => {
    const out = ["--minimise", "--out", join(folder, "minimal")];
    const { exitCode } = await check("--report", `json=${join(folder, "r.json")}`, ...out, trace);
    expect(exitCode).toBe(1);
    expect((await check("--report", "json=/dev/null", ...out, trace)).exitCode).toBe(1);
  });
});
