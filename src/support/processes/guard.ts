/**
 * The guard kills our children if this process cannot, as after SIGKILL. Each line of its input
 * lists the families that run. The system closes that input when this process ends.
 */
import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import { parse } from "node:path";
import { type Family, findMembers, listProcesses, signalFamily } from "./family.ts";

/** The program is a text, because the single file has no other file beside it. */
const PROGRAM = `
  let last = "[]";
  const find = (family) => (${findMembers})(family, (${listProcesses})());
  require("node:readline").createInterface({ input: process.stdin })
    .on("line", (line) => { if (line === "[]" || line.endsWith("}]")) last = line; })
    .on("close", () => {
      for (const family of JSON.parse(last)) (${signalFamily})(family, "SIGKILL", find);
    });`;

/** A shell waits at almost no cost. It starts Node only if something is left to kill. */
const WAIT = `last=[]; while read -r line; do last=$line; done
[ "$last" = "[]" ] || printf '%s\\n' "$last" | "$1" -e "$LOCKSTEP_GUARD"`;

let input: Socket | undefined;

/** Tells the guard which families run now. The first call starts it. */
export function tellGuard(families: Iterable<Family>): void {
  if (!input?.writable) input = startGuard();
  input?.write(`${JSON.stringify([...families])}\n`);
}

/** @returns its input, or undefined if the system has no file descriptor left for it */
function startGuard(): Socket | undefined {
  const node = process.execPath;
  const [program, args] =
    process.platform === "win32"
      ? [node, ["-e", "eval(process.env.LOCKSTEP_GUARD)"]]
      : ["/bin/sh", ["-c", WAIT, "lockstep-guard", node]];
  const guard = spawn(program, args, {
    // A signal to our process group must not reach it.
    detached: true,
    // Windows cannot remove the current folder of a process.
    cwd: parse(node).root,
    env: { ...process.env, NODE_OPTIONS: "", LOCKSTEP_GUARD: PROGRAM },
    stdio: ["pipe", "ignore", "ignore"],
    windowsHide: true,
  });
  // Without a guard, the exit handler still ends the children. The next call tries again.
  guard.on("error", () => {}).unref();
  return (guard.stdin as Socket | undefined)?.on("error", () => {}).unref();
}
