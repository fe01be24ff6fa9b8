/** Who has the lock of a folder, and whether that process still runs. */
import { createHash, randomBytes } from "node:crypto";
import { closeSync, existsSync, openSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { askSystem } from "../../support/processes/children.ts";
import { codeOf } from "../../support/system-error.ts";

/** What a lock file says. */
export interface Owner {
  readonly text: string;
  readonly pid: number;
  /** When the process began; `-` if that is not known. */
  readonly start: string;
  readonly token: string;
}

const OWNER = /^([1-9]\d*) (\S+) ([0-9a-f]+)\n$/;

/**
 * A token is random digits, then the owner's PID namespace, then 1 if it holds a kernel lock on the
 * file. Earlier releases write only the random digits.
 */
const TOKEN = /^[0-9a-f]{16}([0-9a-f]{16})([01])$/;

/** How often an owner sets the time of its lock file. */
export const TOUCH_MILLISECONDS = 500;

/**
 * An owner that cannot be checked otherwise is dead if it does not touch its file for this long.
 */
const SILENCE_MILLISECONDS = 5000;

/** The text of a lock file for this process. */
export function ownText({ hasKernelLock }: { hasKernelLock: boolean }): string {
  const token = `${randomBytes(8).toString("hex")}${ownNamespace()}${hasKernelLock ? 1 : 0}`;
  return `${process.pid} ${readStartTime(process.pid) ?? "-"} ${token}\n`;
}

/** The owner that the text of a lock file names; null if it names none. */
export function parseOwner(text: string): Owner | null {
  const [, pid, start = "-", token = ""] = OWNER.exec(text) ?? [];
  return pid === undefined ? null : { text, pid: Number(pid), start, token };
}

/**
 * Describes the owner of the lock file at `path` if it still runs; null if it does not. A process
 * id means nothing in another container. There the kernel's lock decides, or else the time of the
 * file. A process may also outlive its server, if that ran in a worker thread.
 */
export async function livingOwner(owner: Owner, path: string): Promise<string | null> {
  // An earlier release names no namespace, and counts as a process of this one.
  const [, namespace = ownNamespace(), kernelLock] = TOKEN.exec(owner.token) ?? [];
  const isLocal = namespace === ownNamespace();
  // Null if the owner took no kernel lock, or if the kernel cannot be asked.
  const isLocked = kernelLock === "1" ? isLockedInKernel(path) : null;
  if (isLocal && isRunning(owner)) {
    // A free lock is not enough here: a file system may accept the kernel's lock, and forget it.
    const hasEnded = isLocked === false && !(await isTouched(path));
    return hasEnded ? null : `process ${owner.pid}`;
  }
  // The named process has ended, so only the kernel's lock can still show an owner.
  if (isLocal) return isLocked === true ? "another process" : null;
  const isAlive = isLocked ?? (await isTouched(path));
  return isAlive ? `process ${owner.pid} of another container or machine` : null;
}

/**
 * Takes the kernel's lock on an open file, which lasts until the file is closed or this process ends.
 * Node has no call for it, so the program `flock` makes the call on a descriptor that it inherits.
 *
 * @param kind the option of `flock`: exclusive or shared
 * @returns `busy` if another process has the lock; `unknown` if the kernel cannot be asked
 */
export function lockInKernel(descriptor: number, kind: "-x" | "-s"): "taken" | "busy" | "unknown" {
  if (process.platform !== "linux") return "unknown";
  const { status, stderr } = askSystem("flock", [kind, "-n", "3"], {
    stdio: ["ignore", "ignore", "pipe", descriptor],
    // A slow disk must not make a held lock look unknown.
    timeout: 0,
  });
  if (status === 0) return "taken";
  // BusyBox exits with 1 after any error too, but then it prints a message.
  return status === 1 && stderr.length === 0 ? "busy" : "unknown";
}

/** null if the kernel cannot be asked. */
function isLockedInKernel(path: string): boolean | null {
  let descriptor: number;
  try {
    descriptor = openSync(path, "r");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return false;
    throw error;
  }
  try {
    // A shared lock, so that two processes that ask at once do not mistake each other for the
    // owner.
    const answer = lockInKernel(descriptor, "-s");
    return answer === "unknown" ? null : answer === "busy";
  } finally {
    closeSync(descriptor);
  }
}

/** Waits for the time of the file to change. It compares no clocks: those of two machines differ. */
async function isTouched(path: string): Promise<boolean> {
  const timeOf = () => statSync(path, { throwIfNoEntry: false })?.mtimeMs;
  const first = timeOf();
  if (first === undefined) return false;
  for (let waited = 0; waited < SILENCE_MILLISECONDS; waited += TOUCH_MILLISECONDS) {
    await pause(TOUCH_MILLISECONDS);
    const time = timeOf();
    if (time !== first) return time !== undefined;
  }
  return false;
}

/** The same for all processes that see the same process ids: this boot and this PID namespace. */
function ownNamespace(): string {
  const hash = createHash("sha256");
  try {
    hash.update(readlinkSync("/proc/self/ns/pid"));
    hash.update(readFileSync("/proc/sys/kernel/random/boot_id"));
  } catch {
    // A system without these files has no PID namespaces.
  }
  return hash.digest("hex").slice(0, 16);
}

function isRunning({ pid, start }: Owner): boolean {
  try {
    // The signal 0 is not sent. It only asks whether the process exists.
    process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists, and belongs to another user.
    if (codeOf(error) !== "EPERM") return false;
  }
  if (isZombie(pid)) return false;
  const startNow = readStartTime(pid);
  // If either start time is unknown, the process id alone decides.
  return startNow === null || start === "-" || start === startNow;
}

/** Positions in `/proc/PID/stat`, after the name. */
const STATE_AT = 0;
const THREADS_AT = 17;
const START_TIME_AT = 19;

/** Whether all threads of a process have ended, and its parent has not collected it yet. */
function isZombie(pid: number): boolean {
  const fields = readStatus(pid);
  return fields[STATE_AT] === "Z" && Number(fields[THREADS_AT]) <= 1;
}

/** The fields of `/proc/PID/stat` after the name; none if that file cannot be read. */
function readStatus(pid: number): readonly string[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "utf8");
    return text.slice(text.lastIndexOf(")") + 2).split(" ");
  } catch {
    return [];
  }
}

/** The start time of a process, which reveals a reused process id; null if unknown. */
function readStartTime(pid: number): string | null {
  const path = `/proc/${pid}/stat`;
  if (!existsSync(path)) return process.platform === "linux" ? null : startFromSystemTool(pid);
  return readStatus(pid)[START_TIME_AT] ?? null;
}

/** The start time without /proc, on macOS and Windows: from the system's own programs. */
export function startFromSystemTool(pid: number): string | null {
  const [program, ...args] =
    process.platform === "win32"
      ? ["powershell", "-NoProfile", "-Command", `(Get-Process -Id ${pid}).StartTime.Ticks`]
      : ["ps", "-o", "lstart=", "-p", String(pid)];
  // The output depends on the caller's time zone and language.
  const env = { ...process.env, TZ: "UTC", LC_ALL: "C" };
  const { status, stdout } = askSystem(program as string, args, { env });
  const start = stdout?.trim().replaceAll(/\s+/g, "-") ?? "";
  return status === 0 && start !== "" ? start : null;
}
