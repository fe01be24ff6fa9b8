/** A node in a process of its own. */

import { escapeSeparators } from "../../support/lines.ts";
import { killChild, signalChild, startChild } from "../../support/processes/children.ts";
import type { NodeEvents, RunningNode } from "./nodes.ts";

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

/** Starts a node in its own session, so that signals reach all that the shell starts. */
export function startProcess(options: ProcessOptions, events: NodeEvents): RunningNode {
  const { command, cwd, env } = options;
  const child = startChild(command, [], { shell: true, detached: true, cwd, env: { ...env } });
  // By its first answer, the command has started its processes.
  child.stdout.once("data", () => signalChild(child, 0));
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
  child.on("exit", () => {
    setTimeout(() => {
      for (const stream of child.stdio) stream?.destroy();
    }, CLOSE_MILLISECONDS).unref();
  });
  // The end is reported at "close", so that the node's last lines come before it.
  child.on("close", (code, signal) => {
    events.onExit(signal === null ? `with exit code ${code}` : `by ${signal}`);
  });
  return {
    isFull: () => child.stdin.writableLength > MAX_UNREAD,
    write: (line) => void child.stdin.write(`${escapeSeparators(line)}\n`),
    pause: () => signalChild(child, "SIGSTOP"),
    resume: () => signalChild(child, "SIGCONT"),
    kill: () => killChild(child),
  };
}
