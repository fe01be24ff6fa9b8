import { spawn, spawnSync } from "node:child_process";
import {
  cpSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { Defect } from "./defect.ts";
import { plant } from "./plant.ts";
import { readSource } from "./workshop.ts";

const ROOT = resolve(import.meta.dirname, "../..");

/** What is not part of the project, or is the same for both. */
const LEFT_OUT = [".git", ".lockstep", "node_modules"];

/** What runs there. The rest are links, whose times show that the build is as fresh as the original's. */
const COPIED = ["dist", "test"];

/** What a program in the clone came to; its exit code is null where it did not end in time. */
export interface Ended {
  readonly exitCode: number | null;
  readonly stdout: string;
}

/**
 * The project again, as it is built: its tests and its program run there as in the original, whatever
 * is edited or built there meanwhile.
 */
export class Clone {
  readonly folder: string;
  /** The process that runs now. */
  #running: number | undefined;

  constructor() {
    const parent = join(ROOT, ".lockstep");
    mkdirSync(parent, { recursive: true });
    this.folder = mkdtempSync(join(parent, "clone-"));
    for (const name of readdirSync(ROOT)) {
      const [from, to] = [join(ROOT, name), join(this.folder, name)];
      if (COPIED.includes(name)) cpSync(from, to, { recursive: true });
      else if (!LEFT_OUT.includes(name)) linkAll(from, to);
    }
    symlinkSync(join(ROOT, "node_modules"), join(this.folder, "node_modules"), "junction");
  }

  /** Does something while a defect is in the sources of the clone, and in its build. */
  async withDefect<Result>(
    defect: Pick<Defect, "name" | "planted">,
    act: () => Promise<Result>,
  ): Promise<Result> {
    const planted = plant(defect, readSource);
    const before = [...planted.keys()].map((file) => [file, readSource(file)] as const);
    this.#replace(planted);
    try {
      return await act();
    } finally {
      this.#replace(before);
    }
  }

  #replace(sources: Iterable<readonly [file: string, text: string]>): void {
    for (const [file, text] of sources) {
      // A write through the link would change the original too.
      rmSync(join(this.folder, file));
      writeFileSync(join(this.folder, file), text);
    }
    // Tests start the built programs, and their runner may outlive a defect.
    spawnSync(process.execPath, ["tools/build/build.mjs"], { cwd: this.folder });
  }

  /** Runs a program of Node, and ends it with all that it started where it takes too long. */
  run(args: readonly string[], timeout: number): Promise<Ended> {
    return new Promise((done, reject) => {
      const child = spawn(process.execPath, args, {
        cwd: this.folder,
        // A group of its own: a loop without end may be in a process that this one started.
        detached: true,
        stdio: ["ignore", "pipe", "ignore"],
      });
      this.#running = child.pid;
      let stdout = "";
      child.stdout.setEncoding("utf8").on("data", (text: string) => {
        stdout += text;
      });
      const timer = setTimeout(() => endGroup(child.pid), timeout);
      child.on("error", reject);
      child.on("exit", (exitCode) => {
        clearTimeout(timer);
        endGroup(child.pid);
        this.#running = undefined;
        done({ exitCode, stdout });
      });
    });
  }

  remove(): void {
    endGroup(this.#running);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function linkAll(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  let entries: readonly string[];
  try {
    entries = readdirSync(from);
  } catch {
    linkSync(from, to);
    return;
  }
  mkdirSync(to, { recursive: true });
  for (const name of entries) linkAll(join(from, name), join(to, name));
}

/** Ends a process that leads a group, and all that it started. */
export function endGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  try {
    process.kill(process.platform === "win32" ? pid : -pid, "SIGKILL");
  } catch {
    // All of it has ended.
  }
}
