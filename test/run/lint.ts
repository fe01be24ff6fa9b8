/** Lints what has not passed yet. None of our rules looks at a second file. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type ProgramResult, ROOT, runProgram } from "../cli/program.ts";
import { digest, digestFiles } from "./clone-files.ts";

const BIOME = join(ROOT, "node_modules/@biomejs/biome/bin/biome");

/** A change of one of these can change the result of any file. */
const SETTINGS = /(^|\/)(biome\.jsonc?|package(-lock)?\.json|\.gitignore|\.editorconfig)$/;

/** A longer command would not fit on Windows. */
const MAX_NAMED = 100;

/** Runs Biome on the files that have changed since its last pass. Without git, on all files. */
export async function lintChanged(root: string): Promise<ProgramResult> {
  const check = (paths: readonly string[]) =>
    runProgram(process.execPath, [BIOME, "check", "--no-errors-on-unmatched", ...paths], {
      cwd: root,
    });
  if (!existsSync(join(root, ".git"))) return await check(["."]);

  const files = [...digestFiles(root)];
  const settings = digest(files.filter(([file]) => SETTINGS.test(file)).join());
  const describe = (file: readonly string[]) => [settings, ...file].join(" ");
  const record = join(root, ".lockstep/checked/linted.txt");
  const passed = new Set(existsSync(record) ? readFileSync(record, "utf8").split("\n") : []);
  const due = files.filter((file) => !passed.has(describe(file))).map(([file]) => `./${file}`);
  if (due.length === 0) return { exitCode: 0, stdout: "", stderr: "" };

  const result = await check(due.length > MAX_NAMED ? ["."] : due);
  if (result.exitCode !== 0) return result;
  mkdirSync(dirname(record), { recursive: true });
  writeFileSync(record, files.map(describe).join("\n"));
  return result;
}
