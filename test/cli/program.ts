/** Runs the built program, as a user does. `npm test` builds it first. */
import { type ChildProcess, fork, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";

export const ROOT = resolve(import.meta.dirname, "../..");
export const MAIN = join(ROOT, "dist", "src", "cli", "main.js");

/** Tests match phrases, so no line is broken unless they ask for that. */
const UNBROKEN = { LOCKSTEP_COLUMNS: "0" };

export interface ProgramResult {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ProgramOptions {
  /** In place of the whole environment, except LOCKSTEP_COLUMNS. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
}

/** Options of `lockstepAgain`. */
export interface SharedOptions extends ProgramOptions {
  /** The program, if it is not that of the clone. */
  readonly main?: string;
}

/** Runs `lockstep ARGS` to its end. */
export function lockstep(
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramResult> {
  if (!existsSync(MAIN)) throw new Error("nothing is built yet: run `npm run build` once");
  return runProgram(process.execPath, [MAIN, ...args], options);
}

/** What the process of `lockstepAgain` is asked for. */
export interface SharedRun {
  readonly main: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
}

let shared: ChildProcess | undefined;
let last: Promise<unknown> = Promise.resolve();

/**
 * Like `lockstep`, but all calls of a test file share one process, because the program takes half a
 * second to start. Use it for a command that ends by itself and needs no process of its own, such
 * as one with bad usage.
 */
export function lockstepAgain(
  args: readonly string[],
  options: SharedOptions = {},
): Promise<ProgramResult> {
  const { cwd = ROOT, env = process.env, main = MAIN } = options;
  const run: SharedRun = { main, args, env: { ...UNBROKEN, ...env }, cwd };
  const result = last.then(() => resultOf(run));
  last = result.catch(() => undefined);
  return result;
}

async function resultOf(run: SharedRun): Promise<ProgramResult> {
  shared ??= fork(join(import.meta.dirname, "shared-process.mjs"), { execArgv: [] });
  const child = shared;
  child.ref();
  child.channel?.ref();
  try {
    return await new Promise((resolve, reject) => {
      child.once("message", (result: ProgramResult) =>
        resolve({ ...result, stderr: result.stderr.replace(WAITING, "") }),
      );
      child.once("exit", () => reject(new Error(`lockstep ${run.args.join(" ")} ended early`)));
      child.send(run);
    });
  } finally {
    // It ends with this process, and does not keep it alive.
    child.removeAllListeners();
    child.channel?.unref();
    child.unref();
  }
}

/** Whether these lines appear depends on the load of the machine. */
const WAITING = /^waiting for \w+ \(\d+ s so far\)\n/gm;

/** Runs a program to its end; it reads no input. */
export function runProgram(
  program: string,
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramResult> {
  return new Promise((resolveResult, reject) => {
    const child = spawn(program, [...args], {
      cwd: options.cwd ?? ROOT,
      env: { ...UNBROKEN, ...(options.env ?? process.env) },
      stdio: ["ignore", "pipe", "pipe"],
    });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    child.on("error", reject);
    child.on("close", (exitCode) =>
      resolveResult({ exitCode, stdout, stderr: stderr.replace(WAITING, "") }),
    );
  });
}
