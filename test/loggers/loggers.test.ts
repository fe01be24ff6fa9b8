import { spawnSync } from "node:child_process";
import {
  appendFileSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { lockstepAgain } from "../cli/program.ts";
import { isLong, nightly } from "../nightly.ts";

const HERE = import.meta.dirname;
const LOGGERS = resolve(HERE, "../../loggers");
const folder = mkdtempSync(join(tmpdir(), "lockstep-loggers-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function has(program: string, argument: string): boolean {
  return spawnSync(program, [argument]).status === 0;
}

/** @param execution what a small Raft gives the logger; undefined for none */
function run(program: string, args: readonly string[], execution?: string, cwd = folder): void {
  const env = { ...process.env, ...(execution === undefined ? {} : { EXECUTION: execution }) };
  const { status, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8" });
  expect(status, `${program} ${args.join(" ")}: ${stderr}`).toBe(0);
}

/** How a small Raft in a language writes a trace with the logger for it. */
interface Language {
  readonly isHere: boolean;
  readonly trace: (file: string, execution?: string) => void;
}

const LANGUAGES: Readonly<Record<string, Language>> = {
  python: {
    isHere: has("python3", "--version"),
    trace: (file, execution) => run("python3", [join(HERE, "raft.py"), file, "1"], execution),
  },
  javascript: {
    isHere: true,
    trace: (file, execution) =>
      run(process.execPath, [join(HERE, "raft.mjs"), file, "1"], execution),
  },
  go: {
    isHere: has("go", "version"),
    trace: (file, execution) => {
      const module = join(folder, "go");
      if (!existsSync(module)) {
        mkdirSync(join(module, "rafttrace"), { recursive: true });
        copyFileSync(join(LOGGERS, "rafttrace.go"), join(module, "rafttrace", "rafttrace.go"));
        copyFileSync(join(HERE, "raft.go"), join(module, "raft.go"));
        writeFileSync(join(module, "go.mod"), "module example.com/raft\n\ngo 1.21\n");
        run("go", ["build", "-trimpath", "-o", "program.exe", "."], undefined, module);
      }
      run(join(module, "program.exe"), [file, "1"], execution);
    },
  },
  rust: {
    isHere: has("rustc", "--version"),
    trace: (file, execution) => {
      if (!existsSync(join(folder, "raft"))) {
        copyFileSync(join(LOGGERS, "raft_trace.rs"), join(folder, "raft_trace.rs"));
        copyFileSync(join(HERE, "raft.rs"), join(folder, "raft.rs"));
        run("rustc", ["--edition", "2021", "-o", join(folder, "raft"), "raft.rs"]);
      }
      run(join(folder, "raft"), [file, "1"], execution);
    },
  },
  java: {
    isHere: has("javac", "-version"),
    trace: (file, execution) => {
      const sources = [join(LOGGERS, "RaftTrace.java"), join(HERE, "SmallRaft.java")];
      const classes = join(folder, "java");
      const quick = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
      const compiler = quick.map((flag) => `-J${flag}`);
      if (!existsSync(classes)) run("javac", [...compiler, "-d", classes, ...sources]);
      run("java", [...quick, "-cp", classes, "SmallRaft", file, "1"], execution);
    },
  },
};

function linesOf(
  file: string,
): readonly { readonly restarted?: true; readonly initial?: true; readonly applied?: unknown[] }[] {
  return readFileSync(file, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
}

describe.each(Object.entries(LANGUAGES))("the logger for %s", (name, { isHere, trace }) => {
  const file = join(folder, `${name}.ndjson`);
  // Their compilers take seconds. `npm test` has these loggers in compiled/whole-commands.test.ts.
  const define = !isHere ? test.skip : name === "java" || name === "rust" ? nightly : test;

  define("logs a Raft that nobody wrote for it, so that its steps are checked", async () => {
    trace(file, "run 1");
    expect(await lockstepAgain(["check", "--engine", "compiled", file])).toMatchObject({
      exitCode: 0,
    });
    expect(linesOf(file).filter(({ initial }) => initial)).toHaveLength(3);
    expect(linesOf(file).flatMap(({ applied }) => applied ?? []).length).toBeGreaterThan(20);
    expect(readFileSync(file, "utf8")).toMatch(/"stateDigest": ?"[2-9]"/);
  });

  define("goes on after a torn line of its execution, and says who restarted", () => {
    appendFileSync(file, '{"server":"torn');
    const before = readFileSync(file, "utf8").split("\n").length;
    trace(file, "run 1");
    const after = linesOf(file).slice(before - 1);
    expect(after.filter(({ restarted }) => restarted).length).toBeGreaterThanOrEqual(3);
    expect(after[0]?.restarted).toBe(true);
  });

  define("begins a run of its own in the file of another one", () => {
    const before = linesOf(file).length;
    trace(file);
    const after = linesOf(file).slice(before);
    expect(after.slice(0, 4)).toMatchObject([
      { format: "lockstep-raft-handlers" },
      ...Array.from({ length: 3 }, () => ({ initial: true })),
    ]);
    expect(after[4]).not.toHaveProperty("restarted");
  });
});

/** The commands that run the cases of a language, and how many traces they write. */
const CASES: readonly (readonly [string, number, ...string[]])[] = [
  ["python", 15, "python3 cases.py"],
  ["javascript", 13, "node cases.mjs"],
  ["go", 18, "go run -trimpath cases.go"],
  ["java", 13, "javac Cases.java RaftTrace.java", "java Cases"],
  ["rust", 7, "rustc --edition 2021 cases.rs", "./cases"],
];

/** A folder with the loggers and a folder of cases, in which these commands have run. */
function afterCommands(name: string, cases: string, commands: readonly string[]): string {
  const home = join(folder, name);
  // The manifests of the cases replace those of the loggers.
  for (const source of [LOGGERS, join(HERE, cases)]) cpSync(source, home, { recursive: true });
  cpSync(join(LOGGERS, "rafttrace.go"), join(home, "rafttrace", "rafttrace.go"));
  writeFileSync(join(home, "go.mod"), "module cases\n\ngo 1.15\n");
  for (const [program = "", ...args] of commands.map((each) => each.split(" ")))
    run(program, args, undefined, home);
  return home;
}

/** Each trace of a folder has the verdict that its name says. */
async function expectVerdicts(home: string, count: number): Promise<void> {
  const traces = readdirSync(home).filter((file) => file.endsWith(".ndjson"));
  expect(traces).toHaveLength(count);
  for (const trace of traces) {
    const file = join(home, trace);
    const { exitCode, stdout } = await lockstepAgain(["check", "--engine", "compiled", file]);
    expect
      .soft(exitCode, `${trace}: ${stdout}`)
      .toBe(trace.includes("corrupt") ? 1 : trace.includes("rejected") ? 2 : 0);
    if (trace.includes("shared"))
      expect(linesOf(file).filter(({ restarted }) => !restarted)).toHaveLength(3);
  }
}

describe.for(CASES)("ordinary values and long logs in %s", ([name, count, ...commands]) => {
  const runs = LANGUAGES[name]?.isHere;
  const define = !runs ? test.skip : commands.length === 1 ? test : nightly;
  define("are written whole, or rejected", async () => {
    await expectVerdicts(afterCommands(`cases-${name}`, "cases", commands), count);
  });
});

/** The commands that install real libraries and run cases/serialisers, and how many traces they write. */
const SERIALISERS: readonly (readonly [string, number, ...string[]])[] = [
  [
    "python",
    6,
    "python3 -m pip install --quiet --no-compile --target . protobuf==5.29.5 pydantic==2.10.6",
    "protoc --python_out=. raft.proto",
    "python3 run.py",
  ],
  [
    "javascript",
    6,
    "npm install --prefix . --ignore-scripts --no-audit protobufjs@7.5.4 @bufbuild/protobuf@2.2.3",
    "protoc --descriptor_set_out=raft.bin raft.proto",
    "node run.mjs",
  ],
  [
    "go",
    4,
    "go get google.golang.org/protobuf@v1.36.11",
    "go build -o protoc-gen-go google.golang.org/protobuf/cmd/protoc-gen-go",
    "protoc --plugin=./protoc-gen-go --go_out=module=cases:. raft.proto",
    "go run run.go",
  ],
  [
    "java",
    4,
    "mvn --quiet dependency:copy-dependencies -DoutputDirectory=jars",
    "protoc --java_out=. raft.proto",
    "javac -cp jars/* Run.java RaftTrace.java raft/Pb.java",
    `java -cp jars/*${delimiter}. Run`,
  ],
  ["rust", 4, "cargo run --quiet"],
];

// They need the network. `npm test` has Go's tags of protobuf in cases.go.
describe.for(SERIALISERS)(
  "protobuf and the usual serialiser of %s",
  ([name, count, ...commands]) => {
    const runs = !isLong || (LANGUAGES[name]?.isHere && has("protoc", "--version"));
    (runs ? nightly : test.skip)("give valid traces", { timeout: 900_000 }, async () => {
      const home = afterCommands(`serialisers-${name}`, "cases/serialisers", commands);
      await expectVerdicts(home, count);
    });
  },
);

/** A test that logs a leader without votes, if BUG is set, and ends with the logger's check. */
const USERS_TESTS = {
  python: ["python3", "-W", "error::UserWarning", "-m", "unittest", "users_test"],
  go: ["go", "test", "-vet=off", "-count=1", "-trimpath", "-v", "."],
};

describe.for(Object.entries(USERS_TESTS))("a user's test in %s", ([name, [program, ...args]]) => {
  const define = !LANGUAGES[name]?.isHere ? test.skip : name === "go" ? nightly : test;
  define("fails for a planted bug, and for a certificate that it requires", () => {
    const home = afterCommands(`users-${name}`, "cases/users", []);
    for (const file of readdirSync(LOGGERS)) if (file.endsWith(".go")) rmSync(join(home, file));
    copyFileSync(resolve(HERE, "../../dist/lockstep.mjs"), join(home, "lockstep.mjs"));
    const outcome = (settings: object) => {
      const env = { ...process.env, BUG: "", ALLOW: "", REQUIRE: "", ...settings };
      const { status, stdout, stderr } = spawnSync(program ?? "", args, { cwd: home, env });
      return [status, `${stdout}${stderr}`];
    };
    expect(outcome({ REQUIRE: "1" })).toEqual([
      0,
      expect.stringMatching(/^lockstep check: PASSED: 1 trace, certified.*\n(?!means)/m),
    ]);
    const failure = expect.stringMatching(/trace\.ndjson:2 [\s\S]*IsMajority is false/);
    expect(outcome({ BUG: "1" })).toEqual([1, failure]);
    const allowed = { BUG: "1", ALLOW: "IsMajority" };
    const uncertified = expect.stringContaining("UNCERTIFIED");
    expect(outcome(allowed)).toEqual([0, uncertified]);
    expect(outcome({ ...allowed, REQUIRE: "1" })).toEqual([1, uncertified]);
  });
});

test("the logger for TypeScript compiles with strict types", async () => {
  const root = resolve(HERE, "../..");
  const { stdout } = await lockstepAgain(["trace-logger", "typescript"]);
  const use = `new RaftTrace("typed.ndjson", { servers: [1] }).call(1, { term: 2 });`;
  writeFileSync(join(folder, "typed.mts"), stdout + use);
  const options = [
    "--strict",
    "--skipLibCheck",
    "--lib",
    "es2022",
    "--module",
    "nodenext",
    "--types",
    "node",
  ];
  run(process.execPath, [
    join(root, "node_modules/typescript/bin/tsc"),
    ...options,
    "--typeRoots",
    join(root, "node_modules/@types"),
    "typed.mts",
  ]);
  run(process.execPath, ["typed.mjs"]);
  expect(linesOf(join(folder, "typed.ndjson"))[1]).toEqual({
    server: 1,
    state: { currentTerm: 2 },
  });
});
