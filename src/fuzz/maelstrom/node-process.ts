/** A node in a process of its own. */
import { spawn } from "node:child_process";
import { killTree } from "../adapter/child.ts";
import type { NodeEvents, RunningNode } from "./nodes.ts";
import { ProcessFamily } from "./process-family.ts";

const MAX_LINE_LENGTH = 16 * 1024 * 1024;
/** If a node leaves more than this unread, further messages to it are lost. */
const MAX_UNREAD = 4 * 1024 * 1024;
/** How long a descendant that has escaped may keep the pipes open. */
const CLOSE_MILLISECONDS = 2000;

/** Windows has no signal that stops a process. */
export const CAN_PAUSE = process.platform !== "win32";

export interface ProcessOptions {
  /** For the system's shell. */
  readonly command: string;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  onStderr(bytes: Buffer): void;
}

/** The `kill` of each node that has not been killed yet. */
const running = new Set<() => void>();

function killAll(): void {
  for (const kill of running) kill();
}

/** Starts a node in its own session, so that signals reach all that the shell starts. */
export function startProcess(options: ProcessOptions, events: NodeEvents): RunningNode {
  const { command, cwd, env } = options;
  const child = spawn(command, { shell: true, detached: CAN_PAUSE, cwd, env: { ...env } });
  const { pid } = child;
  const guard = pid !== undefined && CAN_PAUSE ? startGuard(pid) : null;
  const family = pid === undefined ? null : new ProcessFamily(pid);
  // Also gives the groups to the guard. After the kill it finds none, since ids are used again.
  const findGroups = () => {
    const groups = running.has(kill) ? (family?.groups() ?? []) : [];
    if (groups.length > 0) guard?.stdin.write(`${groups.join(" ")}\n`);
    return groups;
  };
  const kill = () => {
    if (!running.has(kill)) return;
    for (const group of findGroups()) killTree(group);
    running.delete(kill);
    if (running.size === 0) process.off("exit", killAll);
    guard?.kill("SIGKILL");
    setTimeout(() => {
      for (const stream of child.stdio) stream?.destroy();
    }, CLOSE_MILLISECONDS).unref();
  };
  if (running.size === 0) process.on("exit", killAll);
  running.add(kill);

  // By its first answer, the command has started its processes.
  child.stdout.once("data", findGroups);
  let partial = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    const lines = text.split("\n");
    lines[0] = partial + lines[0];
    partial = lines.pop() ?? "";
    for (const line of lines) events.onLine(line);
    if (partial.length <= MAX_LINE_LENGTH) return;
    events.onEndlessLine(partial);
    partial = "";
  });
  child.stderr.on("data", options.onStderr);
  // A broken pipe is reported as the exit that caused it.
  child.stdin.on("error", () => {});
  child.on("error", ({ message }) => events.onExit(`because it cannot be started (${message})`));
  // A descendant may outlive the shell and hold the pipes open, which would delay "close".
  child.on("exit", kill);
  const closed = new Promise<void>((resolve) => {
    // The end is reported at "close", so that the node's last lines come before it.
    child.on("close", (code, signal) => {
      events.onExit(signal === null ? `with exit code ${code}` : `by ${signal}`);
      resolve();
    });
  });
  const signal = (name: NodeJS.Signals) => {
    for (const group of findGroups()) {
      try {
        process.kill(-group, name);
      } catch {
        // It has ended, and its exit is reported.
      }
    }
  };
  return {
    isFull: () => child.stdin.writableLength > MAX_UNREAD,
    write: (line) => void child.stdin.write(`${line}\n`),
    pause: () => signal("SIGSTOP"),
    resume: () => signal("SIGCONT"),
    kill: () => {
      kill();
      return closed;
    },
  };
}

/**
 * Kills the groups of the last line when its input ends. So not even a paused node outlives a
 * Lockstep that is killed.
 */
function startGuard(group: number) {
  const script = `groups=${group}
    while read line; do groups=$line; done
    for group in $groups; do kill -s KILL -- -$group; done`;
  const guard = spawn("/bin/sh", ["-c", script], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  guard.stdin.on("error", () => {});
  return guard.on("error", () => {});
}
