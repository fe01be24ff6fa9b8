import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { findProgram } from "../../src/support/environment.ts";
import { fileLinks, readDocument } from "../docs/documents.ts";
import { isLong } from "../sample.ts";
import { expectFewModules, expectNoCopies, expectThreadsInBundle } from "./entries.ts";
import { expectBundlesWork, expectPassInRunner } from "./library-examples.ts";
import { elsewhere, folder, installed, lockstep } from "./package.setup.ts";
import { type ProgramResult, ROOT, runProgram } from "./program.ts";

/** Compiles a program that uses the package, with no other types. */
function compile(file: string, ...more: string[]): Promise<ProgramResult> {
  const tsc = join(ROOT, "node_modules", "typescript", "bin", "tsc");
  const flags = ["--module", "nodenext", "--target", "es2023", "--strict", "--types", ""];
  return runProgram(process.execPath, [tsc, ...flags, ...more, file], { cwd: elsewhere });
}

/** The files of a folder and of those below it, relative to it. */
function filesBelow(path: string): readonly string[] {
  const entries = readdirSync(path, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  return files.map(({ parentPath, name }) => relative(path, join(parentPath, name)));
}

/** The files of the package, before a check has written its code cache there. */
let packed: readonly string[] = [];
beforeAll(() => {
  packed = filesBelow(installed);
});

/** `npx lockstep` on a machine without Java: its PATH has only Node, npx and a shell. */
function npx(...args: string[]): Promise<ProgramResult> {
  const PATH = mkdtempSync(join(folder, "path-"));
  for (const name of ["node", "npx", "sh"]) {
    symlinkSync(findProgram(name, process.env) ?? name, join(PATH, name));
  }
  const env = { ...process.env, PATH, JAVA_HOME: "" };
  return runProgram("npx", ["--no", "--", "lockstep", ...args], { cwd: elsewhere, env });
}

/** An import in the output of tsc or of esbuild. */
const RELATIVE_IMPORT = /\b(?:from|import)\s*\(?"(\.\.?\/[^"]+)"/g;

/** The commands in the manual's table of what needs a clone. */
function commandsForClone(): readonly string[] {
  const [section = ""] =
    /^## What needs a clone$.*?^## /ms.exec(readDocument("docs/install.md")) ?? [];
  return section.match(/(?<=`lockstep )[^`]+/g) ?? [];
}

/** The links of all packed pages. Both paths begin at the package's folder. */
function linksOfPages(): readonly { page: string; file: string }[] {
  const pages = filesBelow(installed).filter((file) => file.endsWith(".md"));
  return pages.flatMap((page) =>
    fileLinks(readFileSync(join(installed, page), "utf8")).map(({ file }) => ({
      page,
      file: join(dirname(page), file.split("#")[0] ?? ""),
    })),
  );
}

describe("what the packages of a clone need", () => {
  test("is none of their scripts: npm warns about each that is not in allowScripts", () => {
    const { allowScripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    const lock = JSON.parse(readFileSync(join(ROOT, "package-lock.json"), "utf8"));
    const packages = Object.entries<{ readonly hasInstallScript?: boolean }>(lock.packages);
    const withScript = packages.filter(([, { hasInstallScript }]) => hasInstallScript === true);
    const names = withScript.map(([path]) => path.slice(path.lastIndexOf("node_modules/") + 13));
    expect(allowScripts).toEqual(Object.fromEntries(names.map((name) => [name, false])));
  });

  test("is built by prepare, the one script that npm runs for a git URL too", () => {
    const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    expect(scripts.prepare).toBe(scripts.build);
  });
});

describe("the package, installed elsewhere", () => {
  test("runs the manual's first example, without Java", async () => {
    const [, command = ""] =
      /^npx lockstep (check .*node_modules\S*)$/m.exec(readDocument("docs/install.md")) ?? [];
    const { exitCode, stdout } = await npx(...command.split(" "));
    expect(stdout).toMatch(/^PASSED: 8 traces, .* \d+ events$/m);
    expect(exitCode).toBe(0);
  });

  test.each([
    ["Mine", "AtMostOneCandidate", "  ElectionSafety\n", "  AtMostOneCandidate\n"],
    ["WithoutRule", "ElectionSafety", "\\* VoteIsFree <-", "VoteIsFree <-"],
  ])(
    "checks the model %s, on its modules, and replays the violation of %s as it says",
    async (name, violated, line, changed) => {
      await lockstep("model", "--new", name);
      const file = join(elsewhere, `${name}.cfg`);
      writeFileSync(file, readFileSync(file, "utf8").replace(line, changed));
      // TLC runs from the package in the test below.
      const engine = isLong ? "both" : "compiled";
      const { exitCode, stdout } = await lockstep("model", `${name}.cfg`, "--engine", engine);
      expect(stdout).toContain(`✗ ${name}: ${violated} is violated`);
      if (isLong) expect(stdout).toContain("Both engines agree.");
      expect(exitCode).toBe(1);
      const [, replay = ""] = /npx lockstep (replay .*)/.exec(stdout) ?? [];
      expect(await lockstep(...replay.split(" "))).toMatchObject({ exitCode: 0 });
    },
  );

  test("fuzzes, and checks what it wrote", async () => {
    const fuzzed = await lockstep("fuzz", "--runs", "1", "--out", "own", "--json");
    expect({ exitCode: fuzzed.exitCode, stderr: fuzzed.stderr }).toMatchObject({ exitCode: 0 });
    expect(JSON.parse(fuzzed.stdout)).toMatchObject({ runs: 1, failures: [] });
    expect((await lockstep("check", "--engine", "compiled", "own")).exitCode).toBe(0);
  });

  test("writes the explorer's page", async () => {
    expect((await lockstep("explore", "--out", "page.html")).exitCode).toBe(0);
    expect(readFileSync(join(elsewhere, "page.html"), "utf8")).toContain("<title>");
  });

  test("asks for a clone in each command that the manual lists", async () => {
    expect(commandsForClone()).toContain("compile");
    for (const command of commandsForClone()) {
      const { exitCode, stderr } = await lockstep(...command.split(" "));
      expect(stderr).toMatch(new RegExp(`needs a clone of Lockstep.* lockstep ${command} there`));
      expect(exitCode, command).toBe(3);
    }
  });

  test("doctor does not say that everything is here without z3", async () => {
    const main = join(installed, "dist", "src", "cli", "main.js");
    const env = { ...process.env, LOCKSTEP_Z3: "wasm", NODE_PATH: "" };
    const { stdout } = await runProgram(process.execPath, [main, "doctor"], { env });
    expect(stdout).toMatch(/npm install z3-solver@.*PASSED, but z3 is missing/s);
  });

  test("has every module that it imports", () => {
    const modules = filesBelow(installed).filter((file) => /^dist.*\.(js|d\.ts)$/.test(file));
    const missing = modules.flatMap((module) =>
      [...readFileSync(join(installed, module), "utf8").matchAll(RELATIVE_IMPORT)].flatMap(
        ([, path = ""]) => {
          // The code that writes TypeScript has such an import in a string.
          if (module.endsWith(".js") && path.endsWith(".ts")) return [];
          const name = path.replace(/\.[jt]s$/, module.endsWith(".d.ts") ? ".d.ts" : ".js");
          return existsSync(join(installed, dirname(module), name))
            ? []
            : `${module} imports ${path}`;
        },
      ),
    );
    expect(missing).toEqual([]);
  });

  test("runs a benchmark that starts a program of its own", async () => {
    const { exitCode, stdout, stderr } = await lockstep("bench", "core", "--small", "--runs", "1");
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toMatch(/^core\n.*\d/);
  });

  test("stays small: raise a bound only for files that users run or read", () => {
    const files = packed.filter((file) => !file.startsWith("node_modules"));
    const bytes = files.reduce((sum, file) => sum + statSync(join(installed, file)).size, 0);
    expect(files.length).toBeLessThan(1950);
    expect(bytes).toBeLessThan(20_000_000);
  });

  test("is a library too: the core and the trace's recorder, with their types", async () => {
    const program = [
      'import { createServer, electionTimeout } from "lockstep-raft/core";',
      'import { KeyValueStore } from "lockstep-raft/state-machine";',
      'import { ACTIONS } from "lockstep-raft/trace";',
      'const server = createServer({ id: "a", servers: ["a"] });',
      "electionTimeout(server);",
      "const actions: number = ACTIONS.length;",
      "console.log(server.role, typeof KeyValueStore, actions);",
    ].join("\n");
    writeFileSync(join(elsewhere, "program.ts"), program);
    expect(await compile("program.ts")).toMatchObject({ exitCode: 0, stdout: "" });
    const { stdout } = await runProgram(process.execPath, ["program.js"], { cwd: elsewhere });
    expect(stdout).toBe("Leader function 24\n");
  });

  test("loads few modules for each entry", () => expectFewModules(elsewhere));

  test("shares classes and state between its entries", () => expectNoCopies(elsewhere));

  test("runs the threads of check from its bundle", () =>
    expectThreadsInBundle(join(installed, "dist", "src", "cli", "main.js")));

  test("has the chaos test with its types, and that finds the check", async () => {
    const program = `import { chaosTest } from "lockstep-raft/chaos";
      const idle = chaosTest({ ordered: true, runs: 1 }, (run) => {
        // @ts-expect-error
        run.arrivals("n1", "n2", { term: 1 }).map(({ other }) => other);
        return [...run.steps()];
      });
      await idle.catch((error: Error) => console.log(error.message));`;
    writeFileSync(join(elsewhere, "chaos.ts"), program);
    expect(await compile("chaos.ts")).toMatchObject({ exitCode: 0, stdout: "" });
    const { stdout } = await runProgram(process.execPath, ["chaos.js"], { cwd: elsewhere });
    expect(stdout).toMatch(/The chaos test failed.*FAILED .*\(LogsMessages\)/s);
  });

  test("its servers and clients have types that need no others: neither @types/node nor the browser's", async () => {
    const program = [
      'import * as library from "lockstep-raft";',
      'import type { Files, NodeServerOptions, ReplicatedStateMachine } from "lockstep-raft";',
      'import type { AdapterRequest } from "lockstep-raft/check";',
      // A new kind of machine or of call must not widen a type that a user's code reads.
      "export const machineOf = (it: NodeServerOptions): library.AnyStateMachine => it.machine;",
      'export const lacksStop: "stop" extends AdapterRequest["do"] ? never : true = true;',
      "let count = 0;",
      "const machine: ReplicatedStateMachine = {",
      "  apply: (command) => String((count += Number(command))),",
      "  query: () => String(count),",
      "  snapshot: () => [String(count)],",
      "  restore: (state) => (count = Number(state)),",
      "};",
      "const files: Files = { ...library.nodeFiles };",
      'const servers = { s1: "127.0.0.1:0" };',
      'const own = { id: "s1", clusterId: "count", folder: "s1" };',
      "const options: NodeServerOptions = { ...own, servers, machine, files, founding: true };",
      "const server: library.NodeServer = await library.startServer(options);",
      "const leader: string = await server.waitForLeader();",
      'const client = new library.ClusterClient({ servers: { [leader]: server.address ?? "" } });',
      'const { answer }: library.Executed = await client.propose("5");',
      "client.close();",
      "await server.stop();",
      'if (answer !== "5") throw new Error(answer);',
    ].join("\n");
    writeFileSync(join(elsewhere, "server.ts"), program);
    expect(readdirSync(join(elsewhere, "node_modules"))).not.toContain("@types");
    // Every type that the package names is checked, not only those that the program uses.
    const compiled = await compile("server.ts", "--lib", "es2023", "--skipLibCheck", "false");
    expect(compiled).toMatchObject({ exitCode: 0, stdout: "" });
    const { exitCode, stderr } = await runProgram(process.execPath, ["server.js"], {
      cwd: elsewhere,
    });
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: "" });
  });

  test("holds no test of its own, no source of the build, and nothing of a clone", () => {
    const names = readdirSync(installed).sort();
    for (const name of ["dist", "spec", "trace-check", "LICENSE", "README.md", "package.json"]) {
      expect(names).toContain(name);
    }
    for (const name of [".ci", ".github"]) expect(names).not.toContain(name);
    // Linked pages, and sources in Java and Go, are at the same paths as in a clone.
    const linked = new Set(linksOfPages().map(({ file }) => file));
    for (const name of ["test", "tools", "src", "trace-check"]) {
      // docs/findings.md links to the evidence against other libraries, which needs no Lockstep.
      // The core, the kernel and the table of verdicts are there to be read.
      const files = filesBelow(join(installed, name)).filter(
        (file) => !/^(peers\/findings|core|kernel|verdict)\//.test(file),
      );
      const others = files.filter(
        (file) => !/(README\.md|\.csv|\.java|labrpc\/[\w-]+\.go)$/.test(file),
      );
      expect(others.filter((file) => !linked.has(join(name, file)))).toEqual([]);
    }
  });

  test("has the single file and the action, and only the declarations that an export reaches", () => {
    const files = packed;
    expect(files).toEqual(expect.arrayContaining(["dist/lockstep.mjs", "action.yml"]));
    expect(files.filter((file) => /^dist\/(\.|.*\.map$)/.test(file))).toEqual([]);
    const declarations = files.filter((file) => file.endsWith(".d.ts"));
    expect(declarations).toContain("dist/src/index.d.ts");
    expect(declarations.filter((file) => file.startsWith("dist/src/cli/"))).toEqual([]);
  });

  test("has every file that its pages link to", () => {
    const links = linksOfPages();
    expect(links.map(({ page }) => page)).toContain("docs/embedding.md");
    expect(links.filter(({ file }) => !existsSync(join(installed, file)))).toEqual([]);
  });
});

describe("the manual's library examples", () => {
  test("run in Vitest's vmForks", async () => {
    const vitest = join(ROOT, "node_modules/vitest/vitest.mjs");
    await expectPassInRunner(join(elsewhere, "vitest"), [
      vitest,
      "run",
      "--globals",
      "--pool=vmForks",
    ]);
  });

  test.each(["esm", "cjs"] as const)("run in a bundle of the format %s", (format) =>
    expectBundlesWork(join(elsewhere, format), format),
  );
});
