/** Builds one copy of a library in Go that holds all its mutants. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { DRAGONBOAT_ADAPTER, ETCD_ADAPTER, type Peer } from "../go-driver.ts";
import type { Mutant } from "./sample.ts";

export interface Library extends Peer {
  /** The folder of its Raft, within the module. */
  readonly core: string;
  /** The files there that are mutated. */
  readonly files: readonly string[];
  /** The packages there whose tests run mutated code. */
  readonly tested: readonly string[];
}

export const LIBRARIES: Readonly<Record<string, Library>> = {
  etcd: {
    ...ETCD_ADAPTER,
    core: ".",
    files: [
      "raft.go",
      "log.go",
      "log_unstable.go",
      "read_only.go",
      "tracker/inflights.go",
      "tracker/progress.go",
      "tracker/tracker.go",
    ],
    tested: ["tracker", ".", "confchange", "rafttest"],
  },
  dragonboat: {
    ...DRAGONBOAT_ADAPTER,
    core: "internal/raft",
    files: ["raft.go", "logentry.go", "inmemory.go", "readindex.go", "remote.go"],
    tested: ["."],
  },
};

/** A mutant may allocate without end. */
const LIMITED = "ulimit -d 1000000; exec";

/** The number that switches no mutant on. */
export const UNCHANGED = 0;

function run(cwd: string, program: string, ...args: string[]): string {
  return execFileSync(program, args, { cwd, encoding: "utf8" });
}

/** A library with its adapter. The variable MUTANT switches one mutant on. */
export class MutatedLibrary {
  readonly mutants: readonly Mutant[];
  readonly #program: string;
  readonly #tested: readonly string[];

  /** Builds it in a folder, which it empties first. */
  constructor({ source, module, core, files, tested }: Library, folder: string) {
    const copy = join(folder, "library");
    this.#program = join(folder, "adapter");
    this.#tested = tested.map((each) => join(copy, core, each));
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });

    const original = JSON.parse(run(source, "go", "mod", "download", "-json", module)).Dir;
    run(folder, "cp", "-R", original, copy);
    run(folder, "chmod", "-R", "u+w", copy);
    cpSync(join(import.meta.dirname, "mutant"), join(copy, "mutant"), { recursive: true });

    const mutate = join(folder, "mutate");
    run(folder, "go", "build", "-trimpath", "-o", mutate, join(import.meta.dirname, "mutate.go"));
    this.mutants = JSON.parse(run(join(copy, core), mutate, `${module}/mutant`, ...files));

    for (const name of ["go.mod", "go.sum"]) cpSync(join(source, name), join(folder, name));
    const modfile = `-modfile=${join(folder, "go.mod")}`;
    run(source, "go", "mod", "edit", modfile, "-replace", `${module}=${copy}`);
    run(source, "go", "build", modfile, "-trimpath", "-o", this.#program);
  }

  /** The command for a shell that starts the adapter of a mutant. */
  formatCommand(id: number): string {
    return `export MUTANT=${id}; ${LIMITED} "${this.#program}"`;
  }

  /** Call it before `passesTests`. */
  buildTests(): void {
    for (const cwd of this.#tested)
      run(cwd, "go", "test", "-trimpath", "-vet=off", "-c", "-o", "tests");
  }

  /** Whether the library's own tests pass with a mutant. */
  passesTests(id: number): boolean {
    const command = `export MUTANT=${id}; ulimit -t 10; ${LIMITED} ./tests -test.failfast -test.timeout 60s`;
    return this.#tested.every(
      (cwd) => spawnSync(command, { shell: true, cwd, stdio: "ignore" }).status === 0,
    );
  }
}
