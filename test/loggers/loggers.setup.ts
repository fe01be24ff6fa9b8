/** What loggers.costly.test.ts and its long cases share. */
import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { expect } from "vitest";
import { lockstepAgain } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";

export const HERE = import.meta.dirname;
export const LOGGERS = resolve(HERE, "../../loggers");
export const folder = makeTemporaryFolder();

export function has(program: string, argument: string): boolean {
  return spawnSync(program, [argument]).status === 0;
}

/** @param execution what a small Raft gives the logger; undefined for none */
export function run(
  program: string,
  args: readonly string[],
  execution?: string,
  cwd = folder,
): void {
  const env = { ...process.env, ...(execution === undefined ? {} : { EXECUTION: execution }) };
  const { status, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8" });
  expect(status, `${program} ${args.join(" ")}: ${stderr}`).toBe(0);
}

/** How a small Raft in a language writes a trace with the logger for it. */
interface Language {
  readonly isHere: boolean;
  readonly trace: (file: string, execution?: string) => void;
}

export const LANGUAGES: Readonly<Record<string, Language>> = {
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
        writeFileSync(join(module, "go.mod"), "module example.com/raft\n\ngo 1.27\n");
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
        run("rustc", ["--edition", "2024", "-o", join(folder, "raft"), "raft.rs"]);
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

export function linesOf(
  file: string,
): readonly { readonly restarted?: true; readonly initial?: true; readonly applied?: unknown[] }[] {
  return readFileSync(file, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** A folder with the loggers and a folder of cases, in which these commands have run. */
export function afterCommands(name: string, cases: string, commands: readonly string[]): string {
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
export async function expectVerdicts(home: string, count: number): Promise<void> {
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
