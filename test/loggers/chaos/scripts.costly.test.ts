/** The chaos test in Python and in JavaScript, as a user runs it. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { ROOT, readDocument } from "../../docs/documents.ts";
import { readBlock } from "../packages/user.ts";
import { newFolder, run } from "../wire/folder.ts";
import { BUGS } from "./bugs.ts";
import { createFolder, EXAMPLES, edit } from "./project.ts";

test("Python follows the stored table", () => {
  const { output } = run("python3 play.py", createFolder());
  expect(output).toBe(readDocument("test/loggers/chaos/plan.tsv"));
});

test("the test of ci.md has at most 25 lines, and passes by the page's commands", () => {
  const lines = readBlock("docs/ci.md", "python");
  expect(`${lines.join("\n")}\n`).toBe(readDocument("docs/examples/chaos/test_chaos.py"));
  expect(lines.length).toBeLessThanOrEqual(25);
  const folder = newFolder();
  const script = readBlock("docs/ci.md", "sh").join("\n").replaceAll("/path/to/lockstep", ROOT);
  writeFileSync(join(folder, "guide.sh"), script);
  const { status, output } = run("sh -e guide.sh", folder, { LOCKSTEP: "", LOCKSTEP_SEEDS: "1-2" });
  expect(status, output).toBe(0);
  expect(output).toMatch(/PASSED: 2 traces, certified.*\n +never {2}a snapshot arrives\n/s);
  expect(readdirSync(join(folder, "traces"))).toEqual([]);
});

test("the test in JavaScript has at most 25 lines beside its logging", () => {
  const lines = readDocument("docs/examples/chaos/chaos.test.mjs").split("\n");
  const isLogging = (line: string) =>
    /trace\.(sent|received|applied)|\{ trace \}|calls|id: /.test(line);
  expect(lines.filter((line) => line !== "" && !isLogging(line)).length).toBeLessThanOrEqual(25);
});

test("the test in JavaScript passes, and a bug gives the steps and the command", () => {
  const [folder, { command, raft }] = [createFolder(), EXAMPLES.javascript];
  const green = run(command, folder, { LOCKSTEP_SEEDS: "1" });
  expect(green.status, green.output).toBe(0);
  edit(folder, raft, BUGS["the term survives a restart"].javascript);
  const { status, output } = run(command, folder, { LOCKSTEP_SEEDS: "1" });
  expect(status).toBe(1);
  expect(output).toMatch(/FAILED .*seed-1\.ndjson.*\[chaos\] start n/s);
  expect(output).toContain(`To run this seed again: LOCKSTEP_SEEDS=1 ${command}\n`);
});

describe.for([
  ["Python", "python3 cases.py"],
  ["JavaScript", `node ${join(import.meta.dirname, "cases.mjs")}`],
])("in %s", ([language, command]) => {
  test.for([
    ["idle", /No run committed after the healing/],
    ["stuck", /Only 1 of 5 runs committed/],
    ["unplugged", /No message has met the network's faults/],
    ["early", /has not taken all steps/],
    ["error", /seed 2 had an error:.*division by zero.*LOCKSTEP_SEEDS=2 .*cases.* error/s],
    ...(language === "Python"
      ? [["task", /seed 1 had an error:.*division by zero/s] as const]
      : []),
  ] as const)("the case %s is red, even if the check passes", ([name, text]) => {
    const folder = createFolder();
    writeFileSync(join(folder, "passes.mjs"), "");
    const { status, output } = run(`${command} ${name}`, folder, { LOCKSTEP: "passes.mjs" });
    expect([status, output]).toEqual([1, expect.stringMatching(text)]);
    const [kept = ""] = readdirSync(join(folder, "traces"));
    expect(readFileSync(join(folder, "traces", kept, "seed-1.steps"), "utf8")).toMatch(/^lockstep/);
  });

  test("bad seeds get an error", () => {
    const { output } = run(`${command} idle`, createFolder(), { LOCKSTEP_SEEDS: "5-2" });
    expect(output).toContain("The seeds are 5-2.");
  });

  test.for([
    ["unordered", "crash late lateReply lostCall outOfOrder reply\n"],
    ["ordered", "crash late lostCall reply\n"],
  ])("%s links and the storage have their faults, and no others", ([links, seen]) => {
    expect(run(`${command} ${links}`, createFolder()).output).toBe(seen);
  });
});

test("an error that a failed write has caused only stops its server, and a pass names ordered links", () => {
  const folder = createFolder();
  writeFileSync(join(folder, "passes.mjs"), "");
  const { status, output } = run("python3 cases.py wraps", folder, { LOCKSTEP: "passes.mjs" });
  expect([status, output]).toEqual([0, expect.stringContaining("because the links are ordered")]);
  expect(output).not.toContain("no write could fail");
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
