/** Builds the adapter from a clone of canonical/raft, with all edits in it and switched off. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PLANTED } from "../go-driver.ts";
import type { Edit } from "../real-bugs/bug.ts";
import { BUGS } from "./bugs.ts";
import { REPAIRS } from "./repairs.ts";

/** The last commit of the library. */
const COMMIT = "c17fecb";
const NOT_CORE = /^(uv|fixture|compress|syscall)/;

/** No name is a part of another, so a search for the text is enough. */
const SWITCH = `#include <stdlib.h>
#include <string.h>
#define planted(name) (getenv("${PLANTED}") && strstr(getenv("${PLANTED}"), name))
`;

function applyEdit(source: string, name: string, { file, text, replacement }: Edit): void {
  const parts = readFileSync(join(source, file), "utf8").split(text);
  if (parts.length !== 2)
    throw new Error(
      `The edit ${name} needs this once in ${file}, not ${parts.length - 1} times: ${text}`,
    );
  writeFileSync(
    join(source, file),
    parts.join(replacement.replaceAll("isPlanted", `planted("${name}")`)),
  );
}

/** Gives the program. The clone is only read. */
export function buildAdapter(clone: string, home: string): string {
  const [copy, program] = [join(home, "library"), join(home, "adapter")];
  const source = join(copy, "src");
  rmSync(copy, { recursive: true, force: true });
  mkdirSync(copy, { recursive: true });
  const archive = join(copy, "source.tar");
  execFileSync("git", ["-C", clone, "archive", "-o", archive, COMMIT, "src", "include"]);
  execFileSync("tar", ["-xf", archive, "-C", copy]);
  const named = [
    ...BUGS.map(({ fix, edits }) => [fix, edits] as const),
    ...Object.entries(REPAIRS),
  ];
  for (const [name, edits] of named) for (const edit of edits) applyEdit(source, name, edit);
  writeFileSync(join(source, "switch.h"), SWITCH);
  const filesIn = (folder: string) =>
    readdirSync(folder)
      .filter((name) => name.endsWith(".c") && !NOT_CORE.test(name))
      .map((name) => join(folder, name));
  const flags = ["-O1", "-w", "-D_GNU_SOURCE", "-iquote", source, "-include", "switch.h"];
  execFileSync("cc", [
    ...flags,
    ...filesIn(source),
    ...filesIn(import.meta.dirname),
    "-o",
    program,
  ]);
  return program;
}
