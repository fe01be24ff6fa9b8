/** The CPU time of a process and of all that it has started. */
import { readdirSync, readFileSync } from "node:fs";

/** The unit of /proc, whatever the kernel's own clock is. */
const TICKS_PER_SECOND = 100;

interface ProcessTime {
  readonly pid: number;
  readonly parent: number;
  /** Its own, and those of its children that have ended. */
  readonly ticks: number;
}

function readProcess(pid: string): ProcessTime | null {
  let text: string;
  try {
    text = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    // It has just ended.
    return null;
  }

  // The name can have spaces. proc(5) numbers the fields after it from 3.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const field = (number: number) => Number(fields[number - 3]);
  const ticks = field(14) + field(15) + field(16) + field(17);
  return { pid: Number(pid), parent: field(4), ticks };
}

/**
 * The CPU seconds of this process and its descendants so far. Those that still run count too,
 * because tests share a JVM and a browser. A process that outlives its parent is lost. Only Linux
 * shows the descendants.
 */
export function readCpuSeconds(): number {
  if (process.platform !== "linux") {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  }

  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const all = pids.flatMap((pid) => readProcess(pid) ?? []);

  const family = all.filter(({ pid }) => pid === process.pid);
  for (const { pid } of family) family.push(...all.filter(({ parent }) => parent === pid));
  return family.reduce((sum, { ticks }) => sum + ticks, 0) / TICKS_PER_SECOND;
}
