/** Keeps the files of a failure with its reports, wherever `--out` has put them. */
import { cpSync, lstatSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, isAbsolute, join, relative, sep } from "node:path";
import { parseArgs } from "node:util";
import type { TraceRow } from "../../../trace-check/index.ts";
import { statsOf } from "../../support/folders.ts";
import { LABRPC_FOLDER, MAELSTROM_FOLDER } from "../fuzz/maelstrom-options.ts";
import { FAILURE_FOLDER } from "../fuzz/options.ts";
import { type Inputs, REPORTS } from "./inputs.ts";

/** What the JSON reports of `check` and `fuzz --exec` say about files. */
interface Report {
  readonly divergences?: readonly { readonly minimal: { readonly file: string } | null }[];
  readonly rows?: readonly TraceRow[];
  readonly failures?: readonly { scheduleFile?: string | null; traceFile?: string | null }[];
}

/** Runs of a node for Maelstrom, and schedules. No report names them if the command breaks off. */
const SAVED_DURING_RUNS = /^run-\d+$|\.schedule\.json$/;

/**
 * Call it before the command runs.
 *
 * @returns a function that copies the files to the reports, and returns notes for the job's summary
 */
export function watchEvidence(inputs: Inputs): () => readonly string[] {
  const { job, reports } = inputs;
  const before = new Set(savedFiles(inputs));
  return () => {
    const added = savedFiles(inputs).filter((file) => !before.has(file));
    const files = new Set([...namedFiles(join(reports, REPORTS.json)), ...added]);
    // Workflows rely on getting this folder whole. No folder can be copied into itself.
    if (job === "exec" && statsOf(FAILURE_FOLDER) && !isInside(FAILURE_FOLDER, reports))
      files.add(FAILURE_FOLDER);
    return [...files].flatMap((file) => (isVisibleIn(reports, file) ? [] : keep(file, reports)));
  };
}

/** A copy keeps its path if it can, because the commands in the reports name the file by it. */
function keep(file: string, folder: string): readonly string[] {
  const keepsPath = isVisibleIn(".", file);
  const copy = keepsPath ? relative(".", file) : findFreeName(basename(file), folder);
  // A trace may be named by a link, and the link alone would be useless in the artifact.
  cpSync(realpathSync(file), join(folder, copy), { recursive: true, filter: isFileOrFolder });
  return keepsPath ? [] : ["", `The artifact has \`${file}\` as \`${copy}\`.`];
}

/** The traces of two folders may have the same name. */
function findFreeName(name: string, folder: string): string {
  for (let number = 1; ; number++) {
    const copy = join(number === 1 ? "saved" : `saved-${number}`, name.replace(/^\.+/, ""));
    if (!statsOf(join(folder, copy))) return copy;
  }
}

/** A node for Maelstrom may leave a socket or a link in its folder. */
function isFileOrFolder(path: string): boolean {
  const stats = lstatSync(path);
  return stats.isFile() || stats.isDirectory();
}

function isInside(folder: string, file: string): boolean {
  const path = relative(folder, file);
  return !isAbsolute(path) && path.split(sep)[0] !== "..";
}

/** The upload leaves out hidden files, because the user's may hold secrets. */
function isVisibleIn(folder: string, file: string): boolean {
  const names = relative(folder, file).split(sep);
  return isInside(folder, file) && !names.some((name) => name.startsWith("."));
}

/** The runs and schedules that are now in the folder of `--out`, or in the default folder. */
function savedFiles({ job, options }: Inputs): readonly string[] {
  if (job === "check") return [];
  const known = { out: { type: "string" } } as const;
  const { out } = parseArgs({ args: [...options], options: known, strict: false }).values;
  const byDefault = { exec: FAILURE_FOLDER, maelstrom: MAELSTROM_FOLDER, labrpc: LABRPC_FOLDER }[
    job
  ];
  const folder = typeof out === "string" ? out : byDefault;
  const names = statsOf(folder)?.isDirectory() ? readdirSync(folder) : [];
  return names.filter((name) => SAVED_DURING_RUNS.test(name)).map((name) => join(folder, name));
}

/** The files that the JSON report names. None if the report is missing or empty. */
function namedFiles(reportFile: string): readonly string[] {
  if (!statsOf(reportFile)?.size) return [];
  const report: Report = JSON.parse(readFileSync(reportFile, "utf8"));
  const { divergences = [], failures = [], rows = [] } = report;
  const minimal = divergences.map((divergence) => divergence.minimal?.file);
  const saved = failures.flatMap(({ scheduleFile, traceFile }) => [scheduleFile, traceFile]);
  return [...minimal, ...saved, ...listRedTraces(rows)].filter((file) => typeof file === "string");
}

/** A path that cannot be read has a red row too, and no file to keep. */
function listRedTraces(rows: readonly TraceRow[]): readonly string[] {
  return rows
    .filter(({ accepted }) => !accepted)
    .flatMap(({ files = [], causes }) => [...files, ...causes.map(({ file }) => file)])
    .filter((file) => statsOf(file)?.isFile());
}
