/**
 * The one way to run and end a child process. When a child ends, its descendants are killed. When
 * this process ends, even by SIGKILL, all children and their descendants are killed.
 */
import {
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
  type ExecFileOptions,
  execFile,
  type SpawnOptions,
  type SpawnOptionsWithoutStdio,
  type SpawnSyncOptions,
  type SpawnSyncReturns,
  spawn,
  spawnSync,
} from "node:child_process";
import { type Family, findMembers, listProcesses, signalFamily } from "./family.ts";
import { tellGuard } from "./guard.ts";

const IS_WINDOWS = process.platform === "win32";

/** A program that only answers a question has hung if it takes longer. */
export const ANSWER_MILLISECONDS = 60_000;

/** The families that may still have members, each with its child once that has started. */
const running = new Map<Family, ChildProcess | null>();
const children = new WeakMap<ChildProcess, { family: Family; closed: Promise<void> }>();

interface FamilyOptions {
  /** Lets a descendant that starts a session of its own live on, such as the daemon of a build tool. */
  readonly sparesDaemons?: boolean | undefined;
}

/**
 * Starts a program, as Node's `spawn` does. With `detached` it gets a session of its own, which
 * Ctrl-C does not reach. Use that for a user's command: its descendants are then found more surely.
 */
export function startChild(
  program: string,
  args: readonly string[],
  options?: SpawnOptionsWithoutStdio,
): ChildProcessWithoutNullStreams;
export function startChild(
  program: string,
  args: readonly string[],
  options: SpawnOptions & FamilyOptions,
): ChildProcess;
export function startChild(
  program: string,
  args: readonly string[],
  options: SpawnOptions & FamilyOptions = {},
): ChildProcess {
  // On Windows, a detached shell would give its command a new window in place of our pipes.
  const detached = options.detached === true && !(IS_WINDOWS && options.shell);
  return startFamily(options, (env) => spawn(program, args, { ...options, detached, env }));
}

interface Output {
  readonly stdout: string;
  readonly stderr: string;
}

interface RunOptions extends ExecFileOptions {
  readonly input?: string | undefined;
  /** Waits for the output in the caller's place, and may end the child. */
  readonly watch?: (child: ChildProcess, output: Promise<Output>) => Promise<Output>;
}

/**
 * Runs a program to its end, and gives its output. After `timeout` milliseconds it is killed.
 *
 * @throws the error of Node's `execFile`, with `stdout` and `stderr`, unless the exit code is 0
 */
export function runChild(
  program: string,
  args: readonly string[],
  { input, timeout, watch, ...options }: RunOptions = {},
): Promise<Output> {
  let started: ChildProcess | undefined;
  const output = new Promise<Output>((resolve, reject) => {
    const child = startFamily(options, (env) =>
      execFile(
        program,
        args,
        { ...options, env, encoding: "utf8", killSignal: "SIGKILL" },
        (error, stdout, stderr) => {
          clearTimeout(timer);
          if (error === null) resolve({ stdout, stderr });
          else reject(Object.assign(error, { stdout, stderr }));
        },
      ),
    );
    const giveUp = (): void => {
      void killChild(child);
      // A process that we cannot find or kill could keep the pipes open.
      for (const stream of child.stdio) stream?.destroy();
    };
    const timer = timeout ? setTimeout(giveUp, timeout) : undefined;
    // A program need not read its input. Its exit code says whether it has failed.
    child.stdin?.on("error", () => {}).end(input);
    started = child;
  });
  return watch && started ? watch(started, output) : output;
}

/** Runs a program to its end, and blocks meanwhile, as Node's `spawnSync` does. */
export function runChildSync(
  program: string,
  args: readonly string[],
  options: SpawnSyncOptions = {},
): SpawnSyncReturns<string> {
  const { family, env } = announceFamily(options);
  try {
    const result = askSystem(program, args, { timeout: 0, ...options, env });
    // Elsewhere the mark finds the descendants.
    if (IS_WINDOWS && result.pid > 0 && result.status !== 0) family.pid = result.pid;
    return result;
  } finally {
    killFamily(family);
  }
}

/**
 * Runs a tool of the system that answers at once and starts nothing, such as `mkfifo`. It needs no
 * guard, so a server stays a single process.
 */
export function askSystem(
  program: string,
  args: readonly string[],
  options: SpawnSyncOptions = {},
): SpawnSyncReturns<string> {
  return spawnSync(program, args, {
    timeout: ANSWER_MILLISECONDS,
    ...options,
    encoding: "utf8",
    killSignal: "SIGKILL",
  });
}

/** Starts a program that the user keeps after Lockstep has ended: a browser. */
export function startForUser(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): ChildProcess {
  return spawn(program, args, { detached: true, stdio: "ignore", env });
}

/** Kills a child and its descendants at once. Resolves when it has ended and its pipes are closed. */
export async function killChild(child: ChildProcess): Promise<void> {
  const found = children.get(child);
  if (found === undefined) throw new Error("killChild needs a process of startChild");
  killFamily(found.family);
  await found.closed;
}

/**
 * Pauses or continues a child and its descendants, except on Windows. The signal 0 only notes the
 * descendants, so that they are found even after they have lost every link to the child.
 */
export function signalChild(child: ChildProcess, signal: "SIGSTOP" | "SIGCONT" | 0): void {
  const family = children.get(child)?.family;
  if (IS_WINDOWS || family === undefined || !running.has(family)) return;
  signalFamily(family, signal, findNow);
  tellGuard(running.keys());
}

/** The pids of a running child and its descendants. Empty on Windows, where listing them is slow. */
export function listFamily(child: ChildProcess): readonly number[] {
  const family = children.get(child)?.family;
  if (IS_WINDOWS || family === undefined || !running.has(family)) return [];
  return findNow(family).map(({ pid }) => pid);
}

function startFamily(
  options: Pick<SpawnOptions, "env" | "shell"> & FamilyOptions,
  start: (env: NodeJS.ProcessEnv) => ChildProcess,
): ChildProcess {
  const { family, env } = announceFamily(options);
  try {
    const child = start(env);
    family.pid = child.pid;
    running.set(family, child);
    tellGuard(running.keys());
    const closed = new Promise<void>((resolve) => child.once("close", () => resolve()));
    children.set(child, { family, closed });
    // Listing the processes of Windows is slow, and only a shell's command leaves some behind.
    const end = IS_WINDOWS && !options.shell ? forgetFamily : killFamily;
    return child.once("exit", () => end(family));
  } finally {
    if (family.pid === undefined) forgetFamily(family);
  }
}

/** The guard learns the mark before the child starts, so the child is never unguarded. */
function announceFamily({
  env = process.env,
  sparesDaemons = false,
}: Pick<SpawnOptions, "env"> & FamilyOptions) {
  const mark = crypto.randomUUID();
  const family: Family = { mark, owner: process.pid, since: Date.now(), sparesDaemons, known: [] };
  // It comes first, so that children end before the scratch folders that they write are removed.
  if (running.size === 0) process.prependListener("exit", killAll);
  running.set(family, null);
  tellGuard(running.keys());
  // If Lockstep has started this process too, the child also belongs to that family. But that
  // family's mark would end the daemons that this one spares.
  const marks = `${sparesDaemons ? "" : (process.env.LOCKSTEP_FAMILY ?? "")}/${mark}`;
  return { family, env: { ...env, LOCKSTEP_FAMILY: marks } };
}

/** Does nothing the second time, because the system uses pids again. */
function killFamily(family: Family): void {
  if (!running.has(family)) return;
  const child = running.get(family);
  const isAlive = child?.exitCode === null && child.signalCode === null;
  if (IS_WINDOWS && isAlive) askSystem("taskkill", ["/pid", String(family.pid), "/t", "/f"]);
  else if (!IS_WINDOWS || family.pid !== undefined) signalFamily(family, "SIGKILL", findNow);
  // This works even if the system lists no processes.
  child?.kill("SIGKILL");
  forgetFamily(family);
}

function forgetFamily(family: Family): void {
  running.delete(family);
  tellGuard(running.keys());
  if (running.size === 0) process.off("exit", killAll);
}

function killAll(): void {
  for (const family of running.keys()) killFamily(family);
}

function findNow(family: Family) {
  return findMembers(family, listProcesses());
}
