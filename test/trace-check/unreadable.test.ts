/** Unreadable folders are reported, and the check continues. */
import { chmodSync, copyFileSync, mkdirSync, symlinkSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { listInputs } from "../../src/fuzz/replay/inputs.ts";
import { isTraceFile, listTraces } from "../../trace-check/index.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const ELECTION = resolve(import.meta.dirname, "../../spec/examples/election.ndjson");
const NOBODY = 65_534;

let folder = "";

beforeEach(() => {
  folder = makeTemporaryFolder();
  chmodSync(folder, 0o755);
  mkdirSync(join(folder, "locked"));
  copyFileSync(ELECTION, join(folder, "seen.ndjson"));
  symlinkSync("loop", join(folder, "loop"));
  chmodSync(join(folder, "locked"), 0o000);
});

afterEach(() => {
  chmodSync(join(folder, "locked"), 0o755);
});

/** Runs as the user nobody if this process is root, because root can read every folder. */
async function asNobody<T>(all: AsyncIterable<T>): Promise<readonly T[]> {
  const isRoot = process.geteuid?.() === 0;
  if (isRoot) process.seteuid?.(NOBODY);
  try {
    const given: T[] = [];
    for await (const each of all) given.push(each);
    return given;
  } finally {
    if (isRoot) process.seteuid?.(0);
  }
}

/** Why the test cannot run here. Undefined if it can. */
async function whyNot(): Promise<string | undefined> {
  try {
    await asNobody(opened(folder));
    return undefined;
  } catch (error) {
    return `nobody else may look into ${folder}: ${String(error)}`;
  }
}

async function* opened(path: string): AsyncGenerator<string> {
  yield* await readdir(path);
}

test("a check reports them, and checks the traces beside them", async ({ skip }) => {
  const why = await whyNot();
  if (why !== undefined) skip(why);
  const listing = async function* () {
    yield await listTraces([folder, join(folder, "loop")]);
  };
  const denied = /locked: it cannot be read \(EACCES: permission denied\)\. /;
  expect(await asNobody(listing())).toMatchObject([
    {
      sources: [{ file: join(folder, "seen.ndjson") }],
      malformed: [
        { file: join(folder, "locked"), message: expect.stringMatching(denied) },
        { message: expect.stringMatching(/loop: it cannot be read \(ELOOP: /) },
      ],
    },
  ]);
});

test("a replay does so, too", async ({ skip }) => {
  const why = await whyNot();
  if (why !== undefined) skip(why);
  expect(await asNobody(listInputs([folder, join(folder, "loop")], isTraceFile))).toMatchObject([
    {
      message: expect.stringContaining("locked: it cannot be read (EACCES). Check its permissions"),
    },
    { kind: "trace", file: join(folder, "seen.ndjson") },
    { message: expect.stringContaining("loop: it cannot be read (ELOOP)") },
  ]);
});
