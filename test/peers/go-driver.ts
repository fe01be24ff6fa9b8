import { execFile } from "node:child_process";
import { cpSync } from "node:fs";
import { cp, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";

const execute = promisify(execFile);

const HERE = import.meta.dirname;

/** A Raft in Go, and the program that drives it. */
export interface Peer {
  /** The folder of the program. */
  readonly source: string;
  /** The Go module of the Raft. */
  readonly module: string;
  /** The last arguments of `go build`, if the program is not the module's root. */
  readonly build?: readonly string[];
}

export const ETCD: Peer = { source: join(HERE, "etcd-raft"), module: "go.etcd.io/raft/v3" };
export const ETCD_ADAPTER: Peer = { ...ETCD, source: join(ETCD.source, "adapter") };
export const ETCD_3_6_ADAPTER: Peer = {
  ...ETCD_ADAPTER,
  build: ["-modfile=v3.6.mod", "-tags=v3.6", "."],
};
/** The same adapter, for patches of the program around the library. */
export const GO_HOST: Peer = { ...ETCD_ADAPTER, module: "lockstep-raft.test/peers/go-host" };
export const DRAGONBOAT_ADAPTER: Peer = {
  source: join(HERE, "dragonboat"),
  module: "github.com/lni/dragonboat/v4",
};
export const HASHICORP: Peer = {
  source: join(HERE, "hashicorp-raft"),
  module: "github.com/hashicorp/raft",
};

/** A copy of that program in a folder, with the files that `lockstep trace-logger` prints. */
export function hashicorpWithLoggers(source: string): Peer {
  cpSync(HASHICORP.source, source, { recursive: true });
  for (const file of ["rafttrace.go", "rafttrace_network.go", "rafttrace_hashicorp.go"])
    cpSync(join(HERE, "../../loggers", file), join(source, "rafttrace", file));
  return { ...HASHICORP, source };
}

/** What the driver of etcd's raft prints of the executions it made. */
export interface Driven {
  readonly executions: number;
  readonly events: number;
  readonly commands: number;
  readonly actions: Readonly<Record<string, number>>;
  readonly counts: Readonly<Record<string, number>>;
  readonly failures: readonly string[];
  readonly planted: number;
}

/** A text of one of raft's files, and what takes its place: `isPlanted` is true where it is to be wrong. */
export interface Patch {
  readonly name: string;
  readonly file: string;
  readonly text: string;
  readonly replacement: string;
}

/** Names the patches that are in force in a run, with commas between them. */
export const PLANTED = "LOCKSTEP_PLANTED";

/** Why the driver cannot be built here, for a test to say; null where it can. */
export async function whyNoDriver({ source, module }: Peer): Promise<string | null> {
  try {
    await execute("go", ["version"]);
  } catch {
    return "Go is not installed";
  }
  try {
    await execute("go", ["mod", "download"], { cwd: source });
    return null;
  } catch (error) {
    return `${module} cannot be fetched: ${messageOf(error)}`;
  }
}

/** Builds the driver into a folder and gives the program. */
export async function buildDriver(
  folder: string,
  { source, build = ["."] }: Omit<Peer, "module">,
): Promise<string> {
  const program = join(folder, process.platform === "win32" ? "driver.exe" : "driver");
  // Without its path a copy that was built before is not compiled again.
  const flags = ["-trimpath", "-ldflags=-s -w"];
  await execute("go", ["build", ...flags, "-o", program, ...build], { cwd: source });
  return program;
}

/** Builds the driver on a copy of raft with all patches in it, of which each run chooses one. */
export async function buildPatchedDriver(
  folder: string,
  patches: readonly Patch[],
  { source, module, build = ["."] }: Peer,
): Promise<string> {
  await execute("go", ["mod", "download"], { cwd: source });
  const { stdout } = await execute("go", ["list", "-m", "-f", "{{.Dir}}", module], { cwd: source });
  const raft = join(folder, "raft");
  await copySource(stdout.trim(), raft);
  for (const [number, patch] of patches.entries()) {
    const file = join(raft, patch.file);
    const original = await readFile(file, "utf8");
    if (original.split(patch.text).length !== 2) {
      throw new Error(`${patch.file} of ${module} does not have "${patch.text}" once`);
    }
    const flag = `isPlanted${number}`;
    const replacement = patch.replacement.replaceAll("isPlanted", flag);
    await writeFile(
      file,
      original.replace(patch.text, () => replacement),
    );
    const [, name = ""] = /^package (\w+)$/m.exec(original) ?? [];
    const lines = [
      `package ${name}`,
      'import ("os"; "strings")',
      `var ${flag} = strings.Contains(","+os.Getenv("${PLANTED}")+",", ${JSON.stringify(`,${patch.name},`)})`,
    ];
    await writeFile(join(dirname(file), `planted${number}.go`), `${lines.join("\n")}\n`);
  }
  for (const name of ["go.mod", "go.sum"]) await cp(join(source, name), join(folder, name));
  const modfile = `-modfile=${join(folder, "go.mod")}`;
  await execute("go", ["mod", "edit", modfile, "-replace", `${module}=${raft}`], { cwd: source });
  return buildDriver(folder, { source, build: [modfile, ...build] });
}

/** Copies what Go builds, as files that may be written: those of the module cache may not. */
async function copySource(from: string, to: string): Promise<void> {
  for (const entry of await readdir(from, { recursive: true, withFileTypes: true })) {
    const isSource = /\.go$|^go\.(mod|sum)$/.test(entry.name) && !entry.name.endsWith("_test.go");
    if (!entry.isFile() || !isSource) continue;
    const path = join(entry.parentPath, entry.name);
    const copy = join(to, path.slice(from.length));
    await mkdir(dirname(copy), { recursive: true });
    await writeFile(copy, await readFile(path));
  }
}

/**
 * Makes executions, one trace each, in a folder. Failures of raft are returned, not thrown.
 *
 * @param planted the name of the patch that is in force
 */
export async function drive<Printed = Driven>(
  program: string,
  out: string,
  flags: readonly string[],
  planted = "",
): Promise<Printed> {
  const args = ["-out", out, ...flags];
  // The wrapper for Go takes its faults from the built file.
  const env = {
    ...process.env,
    [PLANTED]: planted,
    LOCKSTEP: join(HERE, "../../dist/lockstep.mjs"),
  };
  try {
    return JSON.parse((await execute(program, args, { env })).stdout);
  } catch (error) {
    const stdout = error instanceof Error && "stdout" in error ? String(error.stdout) : "";
    if (stdout === "") throw error;
    return JSON.parse(stdout);
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
