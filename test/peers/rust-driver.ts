import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFile, cp, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { type Patch, PLANTED } from "./go-driver.ts";

const SOURCE = join(import.meta.dirname, "raft-rs");
const TARGET = process.env.CARGO_TARGET_DIR ?? join(SOURCE, "target");
const SUFFIX = process.platform === "win32" ? ".exe" : "";
const PROGRAM = `raft-rs-adapter${SUFFIX}`;

/** Tests build at the same time into one target folder. With equal names, one would get the other's patches. */
function nameBuild(patches: readonly Patch[]): string {
  return createHash("sha256").update(JSON.stringify(patches)).digest("hex").slice(0, 12);
}

/** Builds the adapter of raft-rs into a folder. With patches it uses a copy of the crate, and each run chooses one. */
export async function buildRaftRs(folder: string, patches: readonly Patch[] = []): Promise<string> {
  const cargo = (...args: string[]) =>
    promisify(execFile)("cargo", args, { cwd: folder, maxBuffer: 2 ** 26 });
  for (const name of ["Cargo.toml", "Cargo.lock", "src"])
    await cp(join(SOURCE, name), join(folder, name), { recursive: true });

  const build = nameBuild(patches);
  const [binary, crate] = [`adapter-${build}`, `raft-${build}`];
  const manifest = join(folder, "Cargo.toml");
  await appendFile(manifest, `\n[[bin]]\nname = "${binary}"\npath = "src/main.rs"\n`);
  if (patches.length > 0) {
    const { packages } = JSON.parse(
      (await cargo("metadata", "--locked", "--format-version=1")).stdout,
    );
    const { manifest_path } = packages.find(({ name }: { name: string }) => name === "raft");
    await cp(dirname(manifest_path), join(folder, crate), { recursive: true });
    await appendFile(manifest, `\n[patch.crates-io]\nraft = { path = "${crate}" }\n`);
  }
  for (const { name, file, text, replacement } of patches) {
    const path = join(folder, crate, "src", file);
    const parts = (await readFile(path, "utf8")).split(text);
    if (parts.length !== 2) throw new Error(`${file} of raft-rs does not have "${text}" once`);
    const isPlanted = `std::env::var("${PLANTED}").is_ok_and(|all| all.split(',').any(|each| each == "${name}"))`;
    await writeFile(path, parts.join(replacement.replaceAll("isPlanted", isPlanted)));
  }
  await cargo("build", "--target-dir", TARGET);
  await cp(join(TARGET, "debug", binary + SUFFIX), join(folder, PROGRAM));
  return join(folder, PROGRAM);
}
