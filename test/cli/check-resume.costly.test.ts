/**
 * `lockstep check --resume`: an interrupted check continues, and gives the same result as a whole
 * one.
 */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { CommandError } from "../../src/cli/command.ts";
import type { TraceToCheck } from "../../trace-check/index.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { check, valid, write } from "../trace-check/reports/run-check.ts";

/** The first part has 200 of them, and the second the rest. */
const FILES = 210;

const folder = makeTemporaryFolder();
let traces = "";
/** The result of a complete check, and its journal. */
let whole: Awaited<ReturnType<typeof report>>;
let known = "";
beforeAll(async () => {
  traces = join(folder, "traces");
  const short: TraceToCheck = { ...valid, events: valid.events.slice(0, 4) };
  const index = valid.events.findIndex(({ action }) => action === "Apply");
  const event = valid.events[index];
  if (event === undefined) throw new Error("nothing is applied");
  const wrong = {
    ...valid,
    events: valid.events.slice(0, index + 1).with(index, { ...event, index: 9 }),
  };
  for (let number = 0; number < FILES; number++) {
    const name = `${String(number).padStart(4, "0")}.ndjson`;
    await write(join(traces, name), number % 100 === 7 ? wrong : short);
  }
  for (const server of valid.header.servers) {
    const events = valid.events.filter((each) => each.server === server);
    await write(
      join(traces, `execution-${server}.ndjson`),
      { ...valid, events },
      { server, execution: "e" },
    );
  }
  await writeFile(join(traces, "0100.ndjson"), "no trace\n");
  whole = await report();
  const journal = join(folder, "known.journal");
  const begun = await report("--resume", journal);
  expect(begun.result).toEqual(whole.result);
  expect(begun.first).toBe(`checked 0 of ${FILES + 3} files`);
  known = await readFile(journal, "utf8");
});

/** The journal of a complete check. */
async function journalOf(name: string): Promise<string> {
  const journal = join(folder, `${name}.journal`);
  await writeFile(journal, known);
  return journal;
}

/** The JSON report without the fields that vary between runs, and the progress at the start. */
async function report(...args: readonly string[]) {
  const { stdout, stderr, exitCode } = await check("--json", "--coverage", ...args, traces);
  const { eventsPerSecond: _, ...result } = JSON.parse(stdout);
  return { result, exitCode, first: stderr.split("\n")[0] };
}

describe("lockstep check --resume", () => {
  test("gives the same result as a plain check, also after an interruption, and repeats nothing", async () => {
    const journal = await journalOf("check");
    expect(whole.exitCode).toBe(1);
    expect(whole.result.invalid).toBe(3);

    // A kill in the middle of the last line.
    const lines = (await readFile(journal, "utf8")).split("\n");
    expect(lines.length).toBe(1 + 2 + 1);
    await writeFile(journal, [...lines.slice(0, 2), lines[2]?.slice(0, 40)].join("\n"));
    const resumed = await report("--resume", journal);
    expect(resumed.result).toEqual(whole.result);
    expect(resumed.exitCode).toBe(1);
    expect(resumed.first).toBe(`checked 200 of ${FILES + 3} files`);

    const again = await report("--resume", journal);
    expect(again.result).toEqual(whole.result);
    expect(again.first).toBe(`checked ${FILES + 3} of ${FILES + 3} files`);
  });

  test("checks an execution again if it has a new file", async () => {
    const journal = join(folder, "late.journal");
    const [first, ...others] = valid.header.servers;
    const files = [first, ...others].map((server) => join(traces, `execution-${server}.ndjson`));
    const few = await check("--resume", journal, ...files.slice(0, -1));
    expect(few.exitCode).not.toBe(0);
    expect((await check("--resume", journal, ...files)).exitCode).toBe(0);
    // Its old result no longer counts, and the new one is recorded.
    const again = await check("--json", "--resume", journal, ...files);
    expect(again.exitCode).toBe(0);
    expect(again.stderr.split("\n")[0]).toBe(`checked ${files.length} of ${files.length} files`);
    expect(JSON.parse(again.stdout).traces).toBe(1);
  });

  test("counts a trace once if two concurrent checks have checked it", async () => {
    const journal = await journalOf("twice");
    const [header, ...parts] = (await readFile(journal, "utf8")).trimEnd().split("\n");
    await writeFile(journal, `${[header, ...parts, ...parts].join("\n")}\n`);
    expect((await report("--resume", journal)).result).toEqual(whole.result);
  });

  test("includes earlier findings in the HTML report", async () => {
    const journal = await journalOf("html");
    const page = join(folder, "report.html");
    await report("--resume", journal, "--report", `html=${page}`);
    expect(
      (await readFile(page, "utf8")).match(
        /<svg viewBox="0 0 \d+ \d+" width="\d+" height="\d+" role="img"/g,
      ),
    ).toHaveLength(whole.result.invalid);
  });

  test("the journal of another checker is invalid, as is a file that is not a journal", async () => {
    const journal = await journalOf("other");
    const error = await check("--resume", journal, traces).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(CommandError);
    expect(error).toMatchObject({
      exitCode: 2,
      message: expect.stringContaining("of another version"),
    });
    const readme = join(folder, "readme");
    await writeFile(readme, "hello\n");
    await expect(check("--resume", readme, traces)).rejects.toThrow(
      `${readme}:1: this is not a journal`,
    );
    await expect(check("--resume", "/dev/null/x", traces)).rejects.toThrow("cannot be written");
  });

  test("checks a changed file again, with the rest of its part", async () => {
    const journal = await journalOf("changed");
    await write(join(traces, "0007.ndjson"), { ...valid, events: valid.events.slice(0, 4) });
    const after = await report("--resume", journal);
    expect(after.first).toBe(`checked ${FILES + 3 - 200} of ${FILES + 3} files`);
    expect(after.result.invalid).toBe(whole.result.invalid - 1);
    expect(after.result).toEqual((await report()).result);
  });
});

test("--resume keeps the files of an execution together, also if it is second in a file", async () => {
  const own = join(folder, "second");
  const header = (execution: string) =>
    JSON.stringify({
      format: "lockstep-raft-handlers",
      version: 1,
      servers: ["n1", "n2"],
      execution,
    });
  const idle = (server: string) => JSON.stringify({ server, state: { currentTerm: 0 } });
  await mkdir(own);
  await writeFile(
    join(own, "a.ndjson"),
    [header("one"), idle("n1"), header("two"), idle("n1")].join("\n"),
  );
  await writeFile(join(own, "z.ndjson"), [header("two"), idle("n2")].join("\n"));
  for (let number = 0; number < FILES; number++)
    await writeFile(join(own, `m${number}.ndjson`), [header(`m${number}`), idle("n1")].join("\n"));
  const journal = join(folder, "second.journal");
  const { stdout } = await check("--json", "--engine", "compiled", "--resume", journal, own);
  expect(JSON.parse(stdout).valid).toBe(FILES + 2);
});
