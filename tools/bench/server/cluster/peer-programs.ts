import { existsSync } from "node:fs";
import { join } from "node:path";
import { packageFolder } from "../../../../src/support/environment.ts";
import { EnvironmentError } from "../../../../src/support/environment-error.ts";
import { runChild } from "../../../../src/support/processes/children.ts";

const EXTENSION = process.platform === "win32" ? ".exe" : "";

/**
 * Builds a program of tools/bench/programs into a folder.
 *
 * @returns its path
 * @throws EnvironmentError without Go, or outside of a clone
 */
export async function buildGoProgram(
  name: "etcd-raft" | "hashicorp-raft" | "load",
  folder: string,
): Promise<string> {
  const program = join(folder, `${name}${EXTENSION}`);
  await build(name, ["go", "build", "-o", program, "."], "install Go, https://go.dev/dl");
  return program;
}

/** Like `buildGoProgram`, for Rust. Cargo keeps its output in the source's folder. */
export async function buildRustProgram(name: "raft-rs"): Promise<string> {
  await build(name, ["cargo", "build", "--release", "--locked"], "install Rust, https://rustup.rs");
  return join(sourceOf(name), "target", "release", `${name}${EXTENSION}`);
}

function sourceOf(name: string): string {
  return join(packageFolder(), "tools", "bench", "programs", name);
}

async function build(
  name: string,
  [tool, ...args]: readonly [string, ...string[]],
  remedy: string,
): Promise<void> {
  const source = sourceOf(name);
  if (!existsSync(source)) {
    throw new EnvironmentError(
      `tools/bench/programs/${name} is only in a clone of the repository: clone it, and run it there.`,
    );
  }
  try {
    await runChild(tool, args, { cwd: source });
  } catch (error) {
    const reason = error instanceof Error ? (error.message.split("\n")[0] ?? "") : String(error);
    throw new EnvironmentError(
      `tools/bench/programs/${name} cannot be built (${reason}): ${remedy}.`,
    );
  }
}
