/**
 * Finds and signals a child with all its descendants. The guard runs these functions from their
 * source text. So they use only their parameters and Node's globals, and no import.
 */

/** What identifies a child and its descendants. */
export interface Family {
  /** A unique text in the child's environment. Descendants inherit it, even daemons. */
  readonly mark: string;
  /** The pid of the process that starts the child. */
  readonly owner: number;
  /** The time just before the start, in milliseconds since 1970. */
  readonly since: number;
  /** Whether a descendant with a session of its own is left alone. Windows has no sessions. */
  readonly sparesDaemons?: boolean;
  /** Unknown before the start, and while a call blocks. */
  pid?: number | undefined;
  /** The members that were seen last, as "pid start". Nothing else may link them to the child. */
  known: readonly string[];
}

/** A process of this machine. */
export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  /** The leader of its session on Linux, and of its group on macOS. Null on Windows. */
  readonly leader: number | null;
  /** When it started. The system uses a pid again, but not with the same start. */
  readonly start: number;
  readonly environment: string;
}

/** Lists the processes of this machine. The list is empty if the system does not show them. */
export function listProcesses(platform: string = process.platform): readonly ProcessEntry[] {
  const fs = process.getBuiltinModule("node:fs");
  const read = (file: string): string => {
    try {
      return fs.readFileSync(file, "utf8");
    } catch {
      // The process has ended, or belongs to another user.
      return "";
    }
  };
  const ask = (program: string, args: string[], pattern: RegExp) => {
    const { stdout } = process.getBuiltinModule("node:child_process").spawnSync(program, args, {
      encoding: "utf8",
      env: { ...process.env, LC_ALL: "C" },
      maxBuffer: 2 ** 28,
      timeout: 20_000,
      windowsHide: true,
    });
    return [...(stdout ?? "").matchAll(pattern)];
  };
  if (platform === "linux") {
    const names = fs.existsSync("/proc/self") ? fs.readdirSync("/proc") : [];
    return names.flatMap((name) => {
      const stat = /^\d+$/.test(name) ? read(`/proc/${name}/stat`) : "";
      // The fields follow the program's name, which may have blanks and brackets.
      const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ", 20);
      if (stat === "") return [];
      return {
        pid: Number(name),
        parent: Number(fields[1]),
        leader: Number(fields[3]),
        start: Number(fields[19]),
        get environment() {
          return read(`/proc/${name}/environ`);
        },
      };
    });
  }
  if (platform === "win32") {
    const query =
      "Get-CimInstance Win32_Process | Where-Object CreationDate | ForEach-Object { '{0} {1} {2}' -f " +
      "$_.ProcessId, $_.ParentProcessId, ([DateTimeOffset]$_.CreationDate).ToUnixTimeMilliseconds() }";
    return ask("powershell", ["-NoProfile", "-Command", query], /^(\d+) (\d+) (\d+)/gm).map(
      (row) => ({
        pid: Number(row[1]),
        parent: Number(row[2]),
        leader: null,
        start: Number(row[3]),
        environment: "",
      }),
    );
  }
  const columns = ["pid=", "ppid=", "pgid=", "lstart=", "command="].flatMap((each) => ["-o", each]);
  // This flag appends the environment to the command.
  const args = ["-Aww", platform === "darwin" ? "-E" : "-e", ...columns];
  return ask("ps", args, /^ *(\d+) +(\d+) +(\d+) +(.+? \d{4}) (.*)/gm).map((row) => ({
    pid: Number(row[1]),
    parent: Number(row[2]),
    leader: Number(row[3]),
    start: Date.parse(row[4] ?? ""),
    environment: row[5] ?? "",
  }));
}

/** Picks the members of a family from all processes. */
export function findMembers(family: Family, all: readonly ProcessEntry[]): readonly ProcessEntry[] {
  // The clock that Windows gives a process's start from can be one tick behind.
  const TICK_MILLISECONDS = 20;
  const holder = all.find(({ pid }) => pid === family.pid);
  const ownerStart = all.find(({ pid }) => pid === family.owner)?.start ?? 0;
  const belongs = (each: ProcessEntry): boolean => {
    if (family.known.includes(`${each.pid} ${each.start}`)) return true;
    if (each.leader !== null) {
      if (each === holder || each.leader === family.pid) return true;
      return each.start >= ownerStart && each.environment.includes(family.mark);
    }
    // On Windows an orphan keeps the pid of its parent, and a stranger may soon get that pid.
    if (each.start < family.since - TICK_MILLISECONDS) return false;
    if (each === holder) return each.parent === family.owner;
    return each.parent === family.pid && each.start < (holder?.start ?? Infinity);
  };
  const members = new Set(all.filter(belongs));
  // The loop also visits the members that it adds.
  for (const { pid, start } of members)
    for (const each of all) if (each.parent === pid && each.start >= start) members.add(each);
  if (!family.sparesDaemons || family.pid === undefined) return [...members];
  return [...members].filter(
    (each) => each === holder || each.leader === null || each.leader === family.pid,
  );
}

/** Sends a signal to all members that `find` gives, and remembers them. */
export function signalFamily(
  family: Family,
  signal: NodeJS.Signals | 0,
  find: (family: Family) => readonly ProcessEntry[],
): void {
  const MAX_ROUNDS = 20;
  const signalled = new Set<number>();
  const send = (pid: number): void => {
    signalled.add(pid);
    try {
      process.kill(pid, signal);
    } catch {
      // It has ended, or it leads no group.
    }
  };
  // A member may start a process between the search and the signal. The next round finds it.
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const members = find(family);
    family.known = members.map(({ pid, start }) => `${pid} ${start}`);
    if (round === 0 && family.pid && process.platform !== "win32") send(-family.pid);
    const fresh = members.filter(({ pid }) => !signalled.has(pid));
    for (const { pid } of fresh) send(pid);
    if (fresh.length === 0 || (signal !== "SIGKILL" && signal !== "SIGSTOP")) return;
  }
}
