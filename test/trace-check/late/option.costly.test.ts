/** `--late-start` reaches the threads and the journal. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { inThreads } from "../../../trace-check/run/threads.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { check } from "../reports/run-check.ts";

const EXAMPLES = ["wire-begins-late", "begins-late"].map((name) =>
  join(import.meta.dirname, `../../../docs/examples/${name}.ndjson`),
);

const folder = makeTemporaryFolder();

test("a thread assumes a past only with the option, and reports it", async () => {
  // Only large files get threads.
  const files = EXAMPLES.map((example, number) => {
    const file = join(folder, `${number}.ndjson`);
    writeFileSync(file, readFileSync(example, "utf8") + `${" ".repeat(2 ** 16)}\n`.repeat(64));
    return file;
  });
  const tasks = [true, false].flatMap((lateStart) =>
    files.map((file) => ({ files: [file], execution: null, rules: null, lateStart })),
  );

  const built = new URL("../../../dist/trace-check/run/threads.js", import.meta.url);
  const passed = {
    counts: { certifiedTraces: 1, assumed: [expect.stringContaining("a safe start")] },
  };
  expect(await Promise.all(inThreads(tasks, 2, { module: built }))).toMatchObject([
    passed,
    passed,
    null,
    null,
  ]);
});

test("a journal keeps what was assumed, and is rejected without the option", async () => {
  const args = ["--resume", join(folder, "late.journal"), "--json", ...EXAMPLES];
  const first = await check("--late-start", ...args);
  const { assumed } = JSON.parse(first.stdout);
  expect(assumed).toHaveLength(2);

  const again = await check("--late-start", ...args);
  expect(again.stderr).toMatch(/^checked 2 of 2 files/);
  expect(JSON.parse(again.stdout)).toMatchObject({ certified: true, assumed });
  await expect(check(...args)).rejects.toThrow(/--late-start/);
});

test("a journal without the option is rejected with it", async () => {
  const args = ["--resume", join(folder, "plain.journal"), ...EXAMPLES];
  expect(await check(...args)).toMatchObject({ exitCode: 2 });
  await expect(check("--late-start", ...args)).rejects.toThrow(/--late-start/);
});
