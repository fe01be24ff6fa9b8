/** The chaos test in Python and in JavaScript, as a user runs it. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import {
  ELLIPSIS,
  firstNotPrinted,
  type IsSame,
  ROOT,
  readDocument,
} from "../../docs/documents.ts";
import { readBlock } from "../packages/user.ts";
import { newFolder, run } from "../wire/folder.ts";
import { BUGS } from "./bugs.ts";
import { expectEcho, WITH_ECHO } from "./echo.ts";
import { createFolder, EXAMPLES, edit } from "./project.ts";

/** Real timers starve on a busy machine. The test must then say so, and accuse nobody. */
function expectGreenOrStarved({ status, output }: ReturnType<typeof run>): void {
  if (status === 0) expectGreen({ status, output });
  else
    expect(output.match(/^FAILED .*/gm), output).toEqual([expect.stringContaining("has starved")]);
}

function expectGreen({ status, output }: ReturnType<typeof run>): void {
  expect([status, output]).toEqual([0, expect.stringMatching(/PASSED: \d+ traces?, certified/)]);
}

/** Runs that play together may fail by several causes. Only --verbose then explains each in full. */
async function explainInFull(folder: string): Promise<string> {
  return (await lockstepAgain(["check", "--verbose", join(folder, "traces")])).stdout;
}

test("the test of chaos.md has at most 25 lines, and passes by the page's commands", () => {
  const lines = readBlock("docs/chaos.md", "python");
  expect(`${lines.join("\n")}\n`).toBe(readDocument("docs/examples/chaos/test_chaos.py"));
  expect(lines.length).toBeLessThanOrEqual(25);
  const folder = newFolder();
  const script = readBlock("docs/chaos.md", "sh").join("\n").replaceAll("/path/to/lockstep", ROOT);
  writeFileSync(join(folder, "guide.sh"), script);
  expectGreen(run("sh -e guide.sh", folder, { LOCKSTEP: "", LOCKSTEP_SEEDS: "1-2" }));
});

test("the test with threads passes too", () => {
  const command = "python3 -m pytest -q -s test_threads.py";
  expectGreenOrStarved(run(command, createFolder(), { LOCKSTEP_SEEDS: "1" }));
});

test("the bug of chaos.md gives the report of that page, and of README.md", () => {
  const [folder, { command, raft }] = [createFolder(), EXAMPLES.python];
  edit(folder, raft, [" and is_free", ""]);
  // The search for a shorter run ends by itself, so a busy machine finds the same one.
  const env = { LOCKSTEP_SEEDS: "1-12", LOCKSTEP_SHRINK: "10m", LOCKSTEP_COLUMNS: "0" };
  const { status, output } = run(command, folder, env);
  expect(status).toBe(1);
  const printed = output.split("\n").map((line) => line.replace(/^E {7}/, ""));
  const isShown: IsSame = (shown, line) =>
    new RegExp(`^${shown.split(ELLIPSIS).map(RegExp.escape).join(".*")}$`).test(line);
  for (const page of ["docs/chaos.md", "README.md"]) {
    const shown = [ELLIPSIS, ...readBlock(page, "text"), ELLIPSIS];
    expect(firstNotPrinted(shown, printed, isShown), `${page}\n${output}`).toBeNull();
  }
});

test("the error of a task names the server for which it has acted, and a note has its place", () => {
  const [folder, { command, raft }] = [createFolder(), EXAMPLES.python];
  edit(folder, raft, [
    "self.commit_index += 1",
    "self.commit_index += 1 // (self.commit_index < 3)",
  ]);
  const { output } = run(command, folder, { LOCKSTEP_SEEDS: "1", LOCKSTEP_COLUMNS: "0" });
  expect(output).toMatch(/FAILED {2}n\d had an error.*note: a task has ended with ZeroDivision/s);
});

test("servers may be processes, which the test kills", () => {
  const folder = createFolder();
  const env = { LOCKSTEP_SEEDS: "1", LOCKSTEP_TRACES: "kept" };
  expectGreenOrStarved(run("python3 processes.py", folder, env));
  const [kept = ""] = readdirSync(join(folder, "kept"));
  const trace = readFileSync(join(folder, "kept", kept, "seed-1.ndjson"), "utf8");
  expect(trace).toMatch(/"restarted":true.*"received":/s);
});

test("the test in JavaScript has at most 28 lines beside its logging", () => {
  const lines = readDocument("docs/examples/chaos/chaos.test.mjs").split("\n");
  const isLogging = (line: string) =>
    /trace\.(sent|received|applied|stored)|stores: |\{ trace \}|calls|id: /.test(line);
  expect(lines.filter((line) => line !== "" && !isLogging(line)).length).toBeLessThanOrEqual(28);
});

test("the test in JavaScript passes, and a bug gives the steps and the seed", async () => {
  const [folder, { command, raft }] = [createFolder(), EXAMPLES.javascript];
  expectGreen(run(command, folder, { LOCKSTEP_SEEDS: "1" }));
  edit(folder, raft, BUGS["the term survives a restart"].javascript);
  const { status, output } = run(command, folder, { LOCKSTEP_SEEDS: "1-12" });
  expect(status).toBe(1);
  expect(output).toMatch(/FAILED .*put LOCKSTEP_SEEDS=\d+ before/s);
  expect(await explainInFull(folder)).toContain("up to the red line");
});

describe.for([
  ["Python", "python3 cases.py"],
  ["JavaScript", `node ${join(import.meta.dirname, "cases.mjs")}`],
])("in %s", ([, command]) => {
  test.for([
    ["idle", /\(LogsMessages\)/],
    ["wraps", /\(LogsMessages\)/],
    ["early", /\(TakesAllSteps\)/],
    ["slip", /\(CallsAreRight\).*The answer to c\d+ has the state \[\]/s],
  ] as const)("the case %s is red", ([name, text]) => {
    const folder = createFolder();
    const { status, output } = run(`${command} ${name}`, folder);
    expect([status, output]).toEqual([1, expect.stringMatching(text)]);
    const [kept = ""] = readdirSync(join(folder, "traces"));
    expect(readFileSync(join(folder, "traces", kept, "seed-1.steps"), "utf8")).toMatch(/^lockstep/);
  });

  test("passes on the voters, notes, writes, unknown outcomes and errors", () =>
    expectEcho(run(`${command} echo`, createFolder(), WITH_ECHO)));

  test("a call fails if its receiver stops before it has replied", () => {
    const { output } = run(`${command} silent`, createFolder(), { LOCKSTEP_SEEDS: "1" });
    expect(output).toContain("each call has failed");
  });

  test("a program that is no plan gives no pass", () => {
    const folder = createFolder();
    writeFileSync(join(folder, "empty.mjs"), "");
    const { status, output } = run(`${command} idle`, folder, { LOCKSTEP: "empty.mjs" });
    expect([status, output]).toEqual([1, expect.stringContaining("gave no report")]);
  });

  test("bad seeds get an error", () => {
    const { output } = run(`${command} idle`, createFolder(), { LOCKSTEP_SEEDS: "5-2" });
    expect(output).toContain("The seeds are 5-2.");
  });

  test.for([
    ["unordered", "crash late lateReply lostCall outOfOrder reply slowWrite\n"],
    ["ordered", "crash late lostCall reply slowWrite\n"],
  ])("%s links and the storage have their faults, and no others", ([links, seen]) => {
    expect(run(`${command} ${links}`, createFolder()).output).toBe(seen);
  });
});

test("the file for TypeScript compiles with strict types, and keeps a message's type", async () => {
  const folder = newFolder();
  for (const name of ["typescript", "typescript-chaos"])
    await lockstepAgain(["trace-logger", name, "--out", folder]);
  const use = `import { chaosTest } from "./raft-chaos.js";
    chaosTest({ ordered: true, offers: ["compact"] }, async (run) => {
      for (const { kind, server } of run.steps()) if (kind === "start") run.beforeWrite(server);
      const terms: number[] = run.arrivals("n1", "n2", { term: 1 }).map(({ term }) => term);
      const reply: string | undefined = await run.call("n1", "n2", async () => "yes", () => {});
      // @ts-expect-error
      run.arrivals("n1", "n2", { term: 1 }).map(({ other }) => other);
    });`;
  writeFileSync(join(folder, "use.ts"), use);
  const types = `--types node --typeRoots ${join(ROOT, "node_modules/@types")}`;
  const tsc = `node ${join(ROOT, "node_modules/typescript/bin/tsc")} --noEmit --strict --skipLibCheck`;
  const result = run(`${tsc} --lib es2022 --module nodenext ${types} use.ts`, folder);
  expect(result).toEqual({ status: 0, output: "" });
});
