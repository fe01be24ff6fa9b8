/**
 * The guard kills our children if this process cannot, as after SIGKILL. Each line of its input
 * lists the families that run, and then the scratch folders, which it removes. The system closes
 * that input when this process ends.
 */
import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import { parse, resolve } from "node:path";
import { type Family, findMembers, listProcesses, signalFamily } from "./family.ts";

/** The program is a text, because the single file has no other file beside it. */
const PROGRAM = `
  let last = "[]";
  const find = (family) => (${findMembers})(family, (${listProcesses})());
  let rest = "";
  const take = (line) => { if (line === "[]" || line.endsWith("}]")) last = line; };
  process.stdin.setEncoding("utf8")
    .on("data", (text) => {
      const lines = (rest + text).split("\\n");
      rest = lines.pop();
      lines.forEach(take);
    })
    .on("end", () => {
      take(rest);
      for (const each of JSON.parse(last)) {
        if (each.scratch === undefined) (${signalFamily})(each, "SIGKILL", find);
        else require("node:fs").rm(each.scratch, { recursive: true, maxRetries: 5 }, () => {});
      }
    });`;

/** A shell waits at almost no cost. It starts Node only if something is left to kill. */
const WAIT = `last=[]; while read -r line; do last=$line; done
[ "$last" = "[]" ] || printf '%s\\n' "$last" | "$1" -e "$LOCKSTEP_GUARD"`;

let input: Socket | undefined;
let running: readonly Family[] = [];
const folders = new Set<string>();

/** Tells the guard which families run now. The first call starts it. */
export function tellGuard(families: Iterable<Family>): void {
  if (!input?.writable) input = startGuard();
  running = [...families];
  writeLine();
}

/**
 * Lets the guard remove a scratch folder, which a child may fill with gigabytes.
 *
 * @returns the function to call once the folder is gone
 */
export function guardFolder(folder: string): () => void {
  const path = resolve(folder);
  folders.add(path);
  writeLine();
  return () => {
    folders.delete(path);
    writeLine();
  };
}

/**
 * Makes sure that the scratch folders are removed even if no exit handler runs.
 *
 * @returns how many folders the guard has taken over
 */
export function handOverFolders(): number {
  if (folders.size > 0) tellGuard(running);
  return input === undefined ? 0 : folders.size;
}

function writeLine(): void {
  const scratches = [...folders].map((scratch) => ({ scratch }));
  input?.write(`${JSON.stringify([...running, ...scratches])}\n`);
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
