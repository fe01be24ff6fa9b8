// Several commands may find the build out of date at the same time. One builds, and the others wait.
// @ts-check
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./derived.mjs";

const LOCK = join(ROOT, "dist", ".lock");
const POLL_MILLISECONDS = 100;

/** No build takes this long. The number of a killed builder may belong to another process by now. */
const MAX_BUILD_MILLISECONDS = 10 * 60_000;

/**
 * Runs `work` while no other process builds this clone.
 * @param {() => void} work
 * @param {(line: string) => void} say
 */
export function withBuildLock(work, say) {
  if (isPartOfBuild()) return work();
  mkdirSync(join(ROOT, "dist"), { recursive: true });
  while (!tryToLock()) {
    if (isAbandoned()) unlock();
    else waitForBuild(say);
  }
  process.env.LOCKSTEP_BUILDING = LOCK;
  // A failed build exits the process.
  process.once("exit", unlock);
  try {
    work();
  } finally {
    delete process.env.LOCKSTEP_BUILDING;
    process.off("exit", unlock);
    unlock();
  }
}

/**
 * Returns when no other process builds this clone. It writes nothing.
 * @param {(line: string) => void} say
 */
export function waitForBuild(say) {
  const isBuilding = () => existsSync(LOCK) && !isAbandoned();
  if (isPartOfBuild() || !isBuilding()) return;
  say(`waiting for another build. If none runs, delete ${LOCK}`);
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  while (isBuilding()) Atomics.wait(sleeper, 0, 0, POLL_MILLISECONDS);
}

/** The owner of the lock and its child processes must not wait for it. */
function isPartOfBuild() {
  return process.env.LOCKSTEP_BUILDING === LOCK;
}

function unlock() {
  rmSync(LOCK, { force: true });
}

function tryToLock() {
  try {
    writeFileSync(LOCK, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (hasCode(error, "EEXIST")) return false;
    throw error;
  }
}

function isAbandoned() {
  try {
    const owner = Number(readFileSync(LOCK, "utf8"));
    if (owner === process.pid) return true;
    if (Date.now() - statSync(LOCK).mtimeMs > MAX_BUILD_MILLISECONDS) return true;
    // The file is empty while its owner writes it. Signal 0 only asks whether a process exists.
    if (owner > 0) process.kill(owner, 0);
    return false;
  } catch (error) {
    return hasCode(error, "ESRCH");
  }
}

/**
 * Whether this is an error of the system with one of these codes.
 * @param {unknown} error
 * @param {string[]} codes
 */
export function hasCode(error, ...codes) {
  return error instanceof Error && "code" in error && codes.includes(String(error.code));
}
