/**
 * Simulates what the lock of a folder needs from Linux: hard links, process ids, PID namespaces and
 * `flock`. So the real lock runs on a simulated disk. Calls for other paths go to the real system.
 */
import childProcess from "node:child_process";
import fs from "node:fs";
import { dirname } from "node:path";
import { systemError } from "../storage/files.ts";
import type { Clock, Process } from "./clock.ts";
import { assertExists, type Disk } from "./disk.ts";
import type { MemoryFile } from "./memory-files.ts";

/** Taken before a simulation replaces them. */
const REAL = { ...fs };
const REAL_PROMISES = { ...fs.promises };

/** The index of the start time in `/proc/PID/stat`, after the name. */
const START_TIME_FIELD = 19;

interface ProcessEntry {
  readonly process: Process;
  readonly namespace: number;
  readonly pid: number;
  /** Stands for its start time. No other process has the same. */
  readonly start: number;
}

const HOST_NAMESPACE = 0;

type Calls = Record<string, (...args: never[]) => unknown>;

/** The kernel of all computers of a run. */
export class Kernel {
  /** Whether the program `flock` is installed. */
  hasFlock = true;
  /** The disks, by the folder that is on each. */
  readonly disks = new Map<string, Disk>();
  readonly #clock: Clock;
  readonly #processes = new Map<Process, ProcessEntry>();
  /** Simulated descriptors are negative. */
  readonly #descriptors = new Map<number, MemoryFile>();
  #lastDescriptor = 0;
  readonly #flocks = new Map<MemoryFile, { owner: Process; descriptor: number }>();
  readonly #touchedAt = new WeakMap<MemoryFile, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Gives a new process a PID namespace of its own, in which it is process 1. */
  putInContainer(process: Process): void {
    const start = this.#processes.size + 1;
    this.#processes.set(process, { process, namespace: start, pid: 1, start });
  }

  /** Whether one process can ask the kernel if the other one still runs. */
  canTellAbout(one: Process, other: Process): boolean {
    return this.hasFlock || this.#entryOf(one).namespace === this.#entryOf(other).namespace;
  }

  /** Replaces the real system calls in this thread. */
  install(): void {
    Object.assign(fs, this.#orReal(this.#syncCalls(), REAL));
    Object.assign(fs.promises, this.#orReal(this.#asyncCalls(), REAL_PROMISES));
    Object.assign(childProcess, {
      spawnSync: (_: string, [kind]: string[], { stdio }: { stdio: number[] }) =>
        this.#flock(kind === "-x", stdio[3] ?? 0),
    });
    Object.defineProperties(process, {
      platform: { configurable: true, value: "linux" },
      pid: { configurable: true, get: () => this.#current.pid },
    });
    process.kill = (pid) => {
      if (this.#visible(pid) === undefined) throw systemError("ESRCH", "kill");
      return true;
    };
  }

  /** Each call decides by its first argument, a path or a descriptor, whether it is simulated. */
  #orReal(calls: Calls, real: object): Calls {
    // A path is simulated if it is below /proc, a disk's folder, or directly in one. The lock needs
    // no deeper path.
    const isSimulated = (first: unknown): boolean =>
      typeof first === "string"
        ? first.startsWith("/proc/") || this.disks.has(first) || this.disks.has(dirname(first))
        : typeof first === "number" && first < 0;
    const choosing = Object.entries(calls).map(([name, call]) => [
      name,
      (...args: never[]) => (isSimulated(args[0]) ? call : (real as Calls)[name])?.(...args),
    ]);
    return Object.fromEntries(choosing);
  }

  #syncCalls(): Calls {
    return {
      // These descriptors do not count against the limit of the process.
      openSync: (path: string, flags: string) => {
        if (flags === "wx") this.#diskOf(path).stored.create(path);
        this.#descriptors.set(--this.#lastDescriptor, this.#fileAt(path));
        return this.#lastDescriptor;
      },
      closeSync: (descriptor: number) => {
        const file = this.#fileOf(descriptor);
        if (this.#flocks.get(file)?.descriptor === descriptor) this.#flocks.delete(file);
        this.#descriptors.delete(descriptor);
      },
      fstatSync: (descriptor: number) => this.#statusOf(this.#fileOf(descriptor)),
      statSync: (path: string, options?: { throwIfNoEntry?: boolean }) => {
        const isMissing = this.#diskOf(path).stored.fileAt(path) === undefined;
        if (isMissing && options?.throwIfNoEntry === false) return undefined;
        return this.#statusOf(this.#fileAt(path));
      },
      futimes: (descriptor: number, _accessed: Date, _changed: Date, done: () => void) => {
        this.#touchedAt.set(this.#fileOf(descriptor), this.#clock.now);
        this.#clock.after(0, done);
      },
      // The next three calls know only paths below /proc.
      existsSync: (path: string) => this.#processAt(path) !== undefined,
      readlinkSync: () => `pid:[${this.#current.namespace}]`,
      readFileSync: (path: string) => {
        if (path.endsWith("/limits")) return this.#clock.current.descriptors.limitsText;
        if (path.endsWith("/boot_id")) return "the only boot";
        return `1 (node) ${"0 ".repeat(START_TIME_FIELD)}${this.#processAt(path)?.start}`;
      },
    };
  }

  #asyncCalls(): Calls {
    return {
      open: async (path: string) => {
        const file = await this.#diskOf(path).files.open(path, "existing");
        return { ...file, writeFile: (text: string) => file.write(Buffer.from(text), 0) };
      },
      link: async (from: string, to: string) => {
        this.#diskOf(to).stored.create(to, this.#fileAt(from));
      },
      readFile: async (path: string) => this.#fileAt(path).now.toString(),
      readdir: (folder: string) => this.#diskOf(`${folder}/lock`).files.list(folder),
      rename: (from: string, to: string) => this.#diskOf(from).files.rename(from, to),
      rm: (path: string) => this.#diskOf(path).stored.remove(path),
    };
  }

  /**
   * The result of the program `flock -n`. The status is 0 if it gets the lock, 1 if a living
   * process has it, and null if the program is not installed. A shared lock is only a test, and is
   * not kept.
   */
  #flock(isExclusive: boolean, descriptor: number): { status: number | null; stderr: string } {
    if (!this.hasFlock) return { status: null, stderr: "" };
    const file = this.#fileOf(descriptor);
    if (this.#flocks.get(file)?.owner.isAlive === true) return { status: 1, stderr: "" };
    if (isExclusive) this.#flocks.set(file, { owner: this.#clock.current, descriptor });
    return { status: 0, stderr: "" };
  }

  #statusOf(file: MemoryFile) {
    return { dev: 0, ino: file.inode, mtimeMs: this.#touchedAt.get(file) ?? 0 };
  }

  #diskOf(path: string): Disk {
    const disk = this.disks.get(dirname(path));
    if (disk === undefined) throw new RangeError(`${path} is on no simulated disk`);
    return disk;
  }

  #fileAt(path: string): MemoryFile {
    const { stored } = this.#diskOf(path);
    assertExists(stored, path);
    return stored.fileAt(path) as MemoryFile;
  }

  #fileOf(descriptor: number): MemoryFile {
    const file = this.#descriptors.get(descriptor);
    if (file === undefined) throw systemError("EBADF", "the descriptor is not open");
    return file;
  }

  get #current(): ProcessEntry {
    return this.#entryOf(this.#clock.current);
  }

  /** A process that was not put in a container gets an id on the host at its first use. */
  #entryOf(process: Process): ProcessEntry {
    const start = this.#processes.size + 1;
    const onHost = { process, namespace: HOST_NAMESPACE, pid: 100 + start, start };
    const entry = this.#processes.getOrInsertComputed(process, () => onHost);
    return entry;
  }

  /** The process that `/proc/PID/stat` is about. */
  #processAt(path: string): ProcessEntry | undefined {
    return this.#visible(Number(path.split("/")[2]));
  }

  /** The living process that has this id in the namespace of the current one. */
  #visible(pid: number): ProcessEntry | undefined {
    const { namespace } = this.#current;
    return this.#processes
      .values()
      .find((entry) => entry.process.isAlive && entry.namespace === namespace && entry.pid === pid);
  }
}
