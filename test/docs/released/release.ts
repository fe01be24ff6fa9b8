/** The pages and examples of each release, from git's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../documents.ts";

export const RELEASES = Object.entries({
  "0.1.0": "d836773",
  "0.2.0": "5d1fecb",
  "0.3.0": "b549071",
  "0.4.0": "03ecde0",
  "0.5.0": "b7a5161",
  "0.6.0": "b662354",
  "0.7.0": "ff6dbd6",
  "0.8.0": "b74dcc1",
  "0.9.0": "452cb2d",
  "0.10.0": "c1faeb9",
  "0.11.0": "21febd0",
  "0.12.0": "1e45b31",
});

/** A shallow clone lacks the releases. */
export const hasHistory = RELEASES.every(
  ([, commit]) => spawnSync("git", ["cat-file", "-e", commit], { cwd: ROOT }).status === 0,
);

export interface Block {
  readonly page: string;
  readonly language: string;
  readonly text: string;
}

/** What a user has kept of a release. Its code and its spec are left out, since today's must serve. */
const KEPT = /^(?!test\/).*\.md$|^(docs|adapters|spec\/(counter)?examples)\//;

/** Makes the folder of a user who has upgraded from a release. Returns the code blocks of its pages. */
export function unpackRelease(commit: string, folder: string): readonly Block[] {
  const git = (...args: string[]) => execFileSync("git", args, { cwd: ROOT, maxBuffer: 2 ** 28 });
  const files = String(git("ls-tree", "-r", "--name-only", commit))
    .split("\n")
    .filter((file) => KEPT.test(file));
  execFileSync("tar", ["-x"], { cwd: folder, input: git("archive", commit, ...files) });

  mkdirSync(join(folder, "node_modules"));
  symlinkSync(ROOT, join(folder, "node_modules", "lockstep-raft"));
  for (const name of ["traces/a.ndjson", "my-trace.ndjson"])
    cpSync(join(folder, "spec/examples/election.ndjson"), join(folder, name));
  writeFileSync(join(folder, "expected.txt"), "");
  if (readdirSync(folder).includes("adapters"))
    cpSync(join(folder, "adapters"), folder, { recursive: true });

  return files
    .filter((file) => file.endsWith(".md"))
    .flatMap((page) => {
      const blocks = readFileSync(join(folder, page), "utf8").matchAll(
        /^ *```(\w*)\n(.*?)^ *```$/gms,
      );
      return [...blocks].map(([, language = "", text = ""]) => ({ page, language, text }));
    });
}

const COMMAND =
  /^ *(?:\$ )?(?:npx lockstep|node lockstep\.mjs|lockstep) ([a-z]+(?:-[a-z]+)?(?: .*)?)$/gm;

/** The arguments of each call of Lockstep in a block, without comments and redirections. */
export function listCommands({ text }: Block): string[] {
  return [...text.replaceAll(/ *\\\n */g, " ").matchAll(COMMAND)].map(([, line = ""]) =>
    line.replace(/( {2}| [#>|&]| every step,).*/, "").replaceAll('"$traces"', "traces"),
  );
}

/** Splits a command as a shell does. */
export function splitWords(command: string): string[] {
  return (command.match(/"[^"]*"|'[^']*'|\S+/g) ?? []).map((word) =>
    word.replace(/^["']|["']$/g, ""),
  );
}
