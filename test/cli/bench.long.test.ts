/** The long cases of bench.test.ts. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstep } from "./program.ts";

const folder = makeTemporaryFolder();

test("a short lockstep bench hour measures three servers, and their restart", async () => {
  const samples = join(folder, "samples.csv");
  const extent = ["--commands", "1000", "--seconds", "1", "--samples", samples];
  const result = await lockstep(["bench", "hour", ...extent, "--runs", "1", "--json"]);
  expect(result.exitCode, result.stderr).toBe(0);
  const { benchmarks } = JSON.parse(result.stdout);
  const figures: { what: string; value: number }[] = benchmarks[0].figures;
  const figureOf = (what: string) => figures.find((figure) => figure.what.startsWith(what))?.value;
  expect(figureOf("commands executed")).toBe(1000);
  expect(figureOf("commands that failed")).toBe(0);
  expect(figureOf("memory of a server, the most at all")).toBeGreaterThan(10);
  expect(figureOf("disk of a server, the most")).toBeGreaterThan(16);
  expect(figureOf("restart of all")).toBeGreaterThan(0);
  const [header, ...rows] = readFileSync(samples, "utf8").trimEnd().split("\n");
  expect(header).toBe(
    [
      "seconds",
      "server",
      "executed",
      "rssBytes",
      "heapTotalBytes",
      "externalBytes",
      "arrayBufferBytes",
      "aliveBytes",
      "fullCollections",
      "diskBytes",
      "logEntries",
    ].join(","),
  );
  expect(rows.length).toBeGreaterThan(30);
  expect(rows.at(-1)).toMatch(/^[\d.]+,s3,\d+,\d{8,},\d{7,},\d+,\d+,\d+,\d+,\d{8,},\d+$/);
});

test("lockstep bench prints figures and no targets, and its JSON keeps its fields", async () => {
  const args = ["bench", "sim", "--small", "--runs", "1"];
  const [name, ...rows] = (await lockstep(args)).stdout.trimEnd().split("\n");
  expect(name).toBe("sim");
  expect(rows.length).toBeGreaterThan(1);
  for (const row of rows) expect(row).toMatch(/^ {2}\w.* {2}[\d,.]+ {2}[a-zA-Z ]+$/);
  const { benchmarks } = JSON.parse((await lockstep([...args, "--json"])).stdout);
  expect(benchmarks[0].figures[0]).toEqual({
    what: "simulated, invariants on, no trace",
    value: expect.any(Number),
    unit: expect.any(String),
    asked: { least: 500_000 },
    reached: expect.any(Boolean),
  });
});
