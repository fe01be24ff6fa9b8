/** Keeps trace-check/kernel/one-write.md true. readme.test.ts runs its command. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lockstepAgain } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { ELLIPSIS, ROOT, readDocument } from "./documents.ts";
import { recordOneWrite } from "./one-write.ts";

const STEPS = "docs/examples/one-write-steps.ndjson";
const HANDLERS = "docs/examples/one-write.ndjson";
const CERTIFICATE = "docs/examples/one-write.certificate";

/** A link to a file, and then a block of code. */
const EXCERPT = /^\[`(\S+)`\]\((\S+)\)\n\n```\w+\n([\s\S]*?)\n```$/gm;

const folder = makeTemporaryFolder();

const run = (...args: string[]) => lockstepAgain(args, { cwd: ROOT });

test("each block of code stands in the file that the page names", () => {
  const page = readDocument("trace-check/kernel/one-write.md");
  const excerpts = [...page.matchAll(EXCERPT)];
  expect(excerpts.length).toBe(page.match(/^```(?!console)\w+$/gm)?.length);
  const withoutSpaces = (text: string) => text.replaceAll(/\s/g, "");
  for (const [, file = "", link = "", block = ""] of excerpts) {
    expect(join("trace-check/kernel", link)).toBe(join(file));
    let rest = withoutSpaces(readDocument(file));
    for (const part of block.split(ELLIPSIS).map(withoutSpaces)) {
      const start = rest.indexOf(part);
      expect(start, `${file} has this after the parts before it: ${part}`).not.toBe(-1);
      rest = rest.slice(start + part.length);
    }
  }
});

test("the core writes both traces", () => {
  const { steps, handlers } = recordOneWrite();
  expect(readDocument(STEPS)).toBe(steps);
  expect(readDocument(HANDLERS)).toBe(handlers);
});

test("both traces pass, and the search finds the certificate of the page", async () => {
  const file = join(folder, "found.certificate");
  expect((await run("check", STEPS)).exitCode).toBe(0);
  expect((await run("check", HANDLERS, "--certificate", file)).exitCode).toBe(0);
  expect(readFileSync(file, "utf8")).toBe(readDocument(CERTIFICATE));
});

test("the kernel rejects the commit without the follower's acknowledgement", async () => {
  const file = join(folder, "wrong.certificate");
  // Each later step has a number that is one lower.
  const wrong = readDocument(CERTIFICATE)
    .replace('["CountAck",1,15]\n', "")
    .replace('["CountAck",1,17]', '["CountAck",1,16]');
  writeFileSync(file, wrong);
  const { stdout, exitCode } = await run("verify", HANDLERS, file);
  expect(stdout).toContain("the spec does not enable Commit: MayCommit is false");
  expect(exitCode).toBe(1);
});
