/** What must hold for the entries of the library, in a clone and in the package. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { ROOT, runProgram } from "./program.ts";

/** Runs a module that may import the package. @returns the JSON that it prints */
async function runModule(cwd: string, code: string) {
  const result = await runProgram(process.execPath, ["--input-type=module", "-e", code], { cwd });
  expect(result.exitCode, result.stderr).toBe(0);
  return JSON.parse(result.stdout);
}

/** The files of the package that these entries load. */
async function listModules(cwd: string, ...entries: string[]): Promise<readonly string[]> {
  const code = `import { Session } from "node:inspector";
    for (const entry of ${JSON.stringify(entries)}) await import(entry);
    const [session, urls] = [new Session(), []];
    session.connect();
    session.on("Debugger.scriptParsed", ({ params }) => urls.push(params.url));
    session.post("Debugger.enable");
    console.log(JSON.stringify(urls));`;
  const dist = await runModule(
    cwd,
    'console.log(JSON.stringify(import.meta.resolve("lockstep-raft/check")))',
  );
  const folder = new URL("..", dist).href;
  const urls: string[] = await runModule(cwd, code);
  return urls.flatMap((url) => (url.startsWith(folder) ? url.slice(folder.length) : []));
}

/** Each module costs about a millisecond. The sources of the checker are about 800. */
export async function expectFewModules(cwd: string): Promise<void> {
  const bounds = { "/check": 70, "/core": 10, "/trace": 20, "/state-machine": 10, "": 45 };
  for (const [entry, bound] of Object.entries(bounds)) {
    const { length } = await listModules(cwd, `lockstep-raft${entry}`);
    expect(length, entry).toBeGreaterThan(0);
    expect(length, entry).toBeLessThan(bound);
  }
}

/** The bundle has no copy of the core, or of the class of errors that `lockstep-raft/trace` exports. */
export async function expectNoCopies(cwd: string): Promise<void> {
  const code = `import { forgetRule, HandlerChecker } from "lockstep-raft/check";
    import { raftRules } from "lockstep-raft/core";
    import { TraceFormatError } from "lockstep-raft/trace";
    const hasSameRules = forgetRule("VoteIsFree").termIsLarger === raftRules.termIsLarger;
    try {
      new HandlerChecker({ servers: ["a"] }).take({ server: "a", state: { currentTerm: "x" } });
    } catch (error) {
      console.log(JSON.stringify([hasSameRules, error instanceof TraceFormatError]));
    }`;
  expect(await runModule(cwd, code)).toEqual([true, true]);
}

/** Makes each thread say which file it runs, and when it has a verdict. */
const WATCH_THREADS = `data:text/javascript,${encodeURIComponent(`
  import threads from "node:worker_threads";
  import { syncBuiltinESMExports } from "node:module";
  threads.Worker = class extends threads.Worker {
    constructor(file, options) {
      super(file, options);
      this.on("message", (answer) => answer?.counts && console.error("answer of " + file));
    }
  };
  syncBuiltinESMExports();
`)}`;

/** The threads of the command run its bundle, and give the verdicts. */
export async function expectThreadsInBundle(main: string): Promise<void> {
  const folder = makeTemporaryFolder();
  for (const name of ["a.ndjson", "b.ndjson"]) {
    cpSync(join(ROOT, "docs/examples/one-write.ndjson"), join(folder, name));
    // Threads start only for many bytes.
    writeFileSync(join(folder, name), `${" ".repeat(9999)}\n`.repeat(900), { flag: "a" });
  }
  const args = ["--import", WATCH_THREADS, main, "check", "--workers", "2", folder];
  const { stdout, stderr } = await runProgram(process.execPath, args);
  expect(stdout).toContain("PASSED: 2 traces, certified");
  expect(stderr.match(/^answer of .*dist\/check\.cjs$/gm)).toHaveLength(2);
}
