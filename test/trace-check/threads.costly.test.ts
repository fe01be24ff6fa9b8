import { copyFile, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, expect, test } from "vitest";
import { traceText } from "../../src/trace/writer.ts";
import { checkTask } from "../../trace-check/run/task.ts";
import { inThreads } from "../../trace-check/run/threads.ts";
import { lockstepAgain, ROOT } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { mutate } from "../tla/engine/mutations.ts";
import { record } from "./record.ts";
import { Script } from "./wire/script.ts";

/** Threads run the built JavaScript. */
const WORKER = pathToFileURL(join(ROOT, "dist", "trace-check", "run", "threads.js"));
const CORNERS = join(ROOT, "test", "trace-check", "handlers", "samples", "corners");

/** A worker that ends, or throws, on files of certain names, and answers for all others. */
const FRAIL = `
import { parentPort } from "node:worker_threads";
parentPort.on("message", ({ files: [file] }) => {
  if (file.includes("exit")) process.exit(3);
  if (file.includes("throw")) throw new Error("this file is too much");
  parentPort.postMessage({ file });
});`;

const folder = makeTemporaryFolder();
const files: string[] = [];

async function add(name: string, text: string): Promise<string> {
  files.push(join(folder, `${name}.ndjson`));
  await writeFile(files.at(-1) ?? "", text);
  return files.at(-1) ?? "";
}

beforeAll(async () => {
  // Threads start only for many bytes.
  await truncate(await add("zeros", ""), 20_000_000);
  const base = record({ seed: 31, events: 300, timeouts: 60, crashes: 15 });
  for (let seed = 1; seed <= 12; seed++) {
    const { header, events } = seed % 3 === 0 ? base : mutate(base, seed);
    await add(String(seed), traceText(header, events));
  }
  for (const name of ["base.safe", "applies-twice.unsafe"])
    await copyFile(join(CORNERS, `${name}.ndjson`), await add(name, ""));
  for (const name of ["two-leaders", "votes-twice"])
    await copyFile(join(ROOT, "docs", "examples", `${name}.ndjson`), await add(name, ""));
  const { lines } = new Script().elect(1, "2", 1).elect(3, "2", 1);
  await add("wire", lines.map((it) => `${JSON.stringify(it)}\n`).join(""));
  for (const [execution, { header, events }] of [base, mutate(base, 1)].entries()) {
    for (const server of header.servers) {
      const own = events.filter((event) => event.server === server);
      await add(
        execution + server,
        traceText({ ...header, server, execution: `${execution}` }, own),
      );
    }
  }
});

const taskOf = (file: string) => ({ files: [file], execution: null, rules: null });

test("several threads give each file the same result as one thread", async () => {
  const tasks = files.map(taskOf);
  const answers = await Promise.all(inThreads(tasks, 3, { module: WORKER }));
  const alone = await Promise.all(tasks.map((task) => checkTask(task).catch(() => null)));
  expect(answers).toEqual(alone);
  expect(answers.filter((answer) => answer?.failure)).toHaveLength(4);
  expect(answers.filter((counts) => counts !== null).length).toBeGreaterThan(4);
  expect(answers.filter((counts) => counts === null).length).toBeGreaterThan(8);
});

test("the report is the same with any number of threads", async () => {
  const out = join(folder, "out");
  const check = async (workers: string) => {
    await rm(out, { recursive: true, force: true });
    const written = ["--minimise", "--out", out, "--report", `html=${join(out, "report.html")}`];
    const { stdout } = await lockstepAgain([
      "check",
      "--coverage",
      "--workers",
      workers,
      ...written,
      ...files,
    ]);
    const texts = (await readdir(out)).sort().map((name) => readFile(join(out, name), "utf8"));
    return { stdout, texts: await Promise.all(texts) };
  };

  const one = await check("1");
  expect(one.stdout).toMatch(/FAILED: \d+ traces, \d+ failed, .*[5-9] passed/);
  expect(one.texts.length).toBeGreaterThan(4);
  expect(await check("3")).toEqual(one);
});

test("if a thread ends, the main thread takes its file, and a new thread continues", async () => {
  const frail = join(folder, "frail.mjs");
  await writeFile(frail, FRAIL);
  const names = [files[0] ?? "", "exit-1", "b", "throw-1", "exit-2", "c", "throw-2", "d"];
  const answers = await Promise.all(
    inThreads(names.map(taskOf), 2, { module: pathToFileURL(frail) }),
  );
  expect(answers).toEqual(names.map((file) => (/^(exit|throw)/.test(file) ? null : { file })));
});

test("few bytes, or one worker, start no thread", async () => {
  expect(inThreads(files.slice(1).map(taskOf), 3, { module: WORKER })).toEqual([]);
  expect(inThreads(files.map(taskOf), 1, { module: WORKER })).toEqual([]);
});
