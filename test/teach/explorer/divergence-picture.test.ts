/** `lockstep explore --out FILE.svg`, which draws the picture of docs/teach.md. */
import { copyFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { SaxesParser } from "saxes";
import { expect, test } from "vitest";
import { lockstepAgain, ROOT } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const TRACE = join(ROOT, "docs", "examples", "votes-twice.ndjson");
const PICTURE = join(ROOT, "docs", "votes-twice.svg");

const folder = makeTemporaryFolder();

test("the picture of docs/teach.md is what the command draws (UPDATE_README=1 writes it)", async () => {
  const file = join(folder, "readme.svg");
  expect((await lockstepAgain(["explore", TRACE, "--out", file])).exitCode).toBe(0);
  if (process.env.UPDATE_README === "1") copyFileSync(file, PICTURE);
  expect(readFileSync(file, "utf8")).toContain("n2 violates VoteIsFree");
  expect(readFileSync(PICTURE, "utf8")).toBe(readFileSync(file, "utf8"));
});

test("the name of a trace is text, never markup", async () => {
  const [trace, file] = [join(folder, "a&b.ndjson"), join(folder, "names.svg")];
  copyFileSync(TRACE, trace);
  expect((await lockstepAgain(["explore", trace, "--out", file])).exitCode).toBe(0);
  const texts: string[] = [];
  const parser = new SaxesParser();
  parser.on("text", (text) => texts.push(text));
  parser.write(readFileSync(file, "utf8")).close();
  expect(texts).toContain("FAILED at a&b.ndjson:5: n2 violates VoteIsFree");
});

test.each([[[]], [[join(ROOT, "spec", "examples", "election.ndjson")]]])(
  "without a divergence there is nothing to draw: %j",
  async (traces) => {
    const file = join(folder, "none.svg");
    const { exitCode, stderr } = await lockstepAgain(["explore", ...traces, "--out", file]);
    expect([exitCode, existsSync(file)]).toEqual([2, false]);
    expect(stderr).toContain("name a trace that fails");
  },
);
