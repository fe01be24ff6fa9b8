/** Tells a process that sleeps from one that works, or that a busy machine holds back. */
import { readdirSync, readFileSync } from "node:fs";
import { askSystem } from "./children.ts";

export interface Activity {
  readonly cpuSeconds: number;
  /** Whether a thread runs, or waits for a core or for the disk. */
  readonly isAwake: boolean;
}

/** The letters of those states, on Linux and macOS. */
const AWAKE = /^[RDU]/;

/** The unit of CPU time in /proc. */
const TICKS_PER_SECOND = 100;

/** The activity of these processes together. Null if the system shows none of them. */
export function readActivity(
  pids: readonly number[],
  platform: string = process.platform,
): Activity | null {
  if (pids.length === 0) return null;
  const all = platform === "linux" ? pids.flatMap(readProc) : askPs(pids);
  if (all.length === 0) return null;
  return {
    cpuSeconds: all.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0),
    isAwake: all.some(({ isAwake }) => isAwake),
  };
}

function readProc(pid: number): Activity[] {
  const readFields = (folder: string) =>
    readFileSync(`${folder}/stat`, "utf8").replace(/.*\) /s, "");
  try {
    // These are the user and system times of the process, and of its children that have ended.
    const times = readFields(`/proc/${pid}`).split(" ").slice(11, 15);
    const cpuSeconds = times.reduce((sum, time) => sum + Number(time), 0) / TICKS_PER_SECOND;
    const threads = readdirSync(`/proc/${pid}/task`);
    const isAwake = threads.some((id) => AWAKE.test(readFields(`/proc/${pid}/task/${id}`)));
    return [{ cpuSeconds, isAwake }];
  } catch {
    // It has just ended.
    return [];
  }
}

function askPs(pids: readonly number[]): Activity[] {
  const { stdout } = askSystem("ps", ["-o", "state=", "-o", "time=", "-p", pids.join()]);
  return [...(stdout ?? "").matchAll(/^ *(\S+) +([\d:.]+)$/gm)].map(
    ([, state = "", time = ""]) => ({
      cpuSeconds: time.split(":").reduce((sum, part) => 60 * sum + Number(part), 0),
      isAwake: AWAKE.test(state),
    }),
  );
}
