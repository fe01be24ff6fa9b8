/** SANY, TLA+'s parser, run from TLC's jar: it resolves a spec and writes it as XML. */

import { basename, delimiter, dirname, join, resolve } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { runChild } from "../../support/processes/children.ts";
import { waitFor } from "../../support/processes/waiting.ts";
import { makeScratchFolder } from "../../support/scratch.ts";
import { JvmPool } from "../setup/jvm-pool.ts";

/** SANY rejected the spec. The message is SANY's. */
export class ParseError extends Error {
  override name = "ParseError";
}

export interface SanyOptions {
  readonly jar: string;
  /** The root module's file. */
  readonly file: string;
  /** The folders of other modules, besides the root module's own. */
  readonly libraries: readonly string[];
  readonly java?: string;
  /** Gets what SANY printed for a spec without errors. It may throw a ParseError. */
  readonly checkWarnings?: (warnings: string) => void;
}

/**
 * Runs a class of the jar with its own temporary folder. SANY copies the standard modules there and
 * deletes them at its end, which would break another SANY that shared the folder. It is also the
 * current folder, because SANY looks for each module there first.
 */
async function run(
  options: SanyOptions,
  args: readonly string[],
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  await using scratch = makeScratchFolder("lockstep-sany-");
  const { folder } = scratch;
  const { java = "java", jar } = options;
  const classPath = jar.split(delimiter).map((each) => resolve(each));
  const output = runChild(
    basename(java) === java ? java : resolve(java),
    [`-Djava.io.tmpdir=${resolve(folder)}`, "-cp", classPath.join(delimiter), ...args],
    { cwd: folder, maxBuffer: 512 * 1024 * 1024 },
  );
  return await waitFor("SANY", output);
}

/** Lines of SANY's output that do not describe an error. */
const NOISE =
  /^\s*at |^Semantic processing|^Parsing file|XMLExportingException|AbortException|^\*\*\*/;

const MAX_ERROR_LINES = 12;

/** The output of a program that failed. */
function outputOf(error: unknown, stream: string): string {
  if (!(error instanceof Error)) return "";
  const output: unknown = Reflect.get(error, stream);
  return typeof output === "string" ? output : "";
}

/** SANY's errors for a spec. The exporter does not print them, so this runs the parser itself. */
async function parserErrors(
  options: SanyOptions,
  libraries: readonly string[],
  file: string,
  failure: unknown,
): Promise<string> {
  const args = [`-DTLA-Library=${libraries.join(delimiter)}`, "tla2sany.SANY", file];
  const output = await run(options, args).then(
    ({ stdout }) => stdout,
    (error: unknown) => outputOf(error, "stdout"),
  );
  const lines = errorLines(output);
  return (lines.length > 0 ? lines : errorLines(outputOf(failure, "stderr")))
    .slice(0, MAX_ERROR_LINES)
    .join("\n");
}

/** The lines of SANY's output that describe errors. */
function errorLines(text: string): readonly string[] {
  return text.split("\n").filter((line) => line.trim() !== "" && !NOISE.test(line));
}

/** The XML of a spec, from `tla2sany.xml.XMLExporter`, without validating it against the schema. */
export async function exportXml(options: SanyOptions): Promise<string> {
  const file = resolve(options.file);
  const libraries = [dirname(file), ...options.libraries.map((each) => resolve(each))];
  const args = ["-o", ...libraries.flatMap((each) => ["-I", each]), file];
  try {
    const written =
      (await waitFor("SANY", exportInPool(options, args))) ?? (await exportInNewJvm(options, args));
    const start = written.indexOf("<?xml");
    const messages = start < 0 ? written : written.slice(0, start);
    // The exporter also writes XML, and exits with 0, for a module with semantic errors.
    if (start < 0 || messages.includes("*** Errors:"))
      throw new ParseError(errorLines(messages).join("\n"));
    options.checkWarnings?.(messages);
    return written.slice(start, written.lastIndexOf(">") + 1);
  } catch (error) {
    if (error instanceof ParseError) throw error;
    throw new ParseError(await parserErrors(options, libraries, file, error));
  }
}

async function exportInNewJvm(options: SanyOptions, args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await run(options, [...FLAGS, "tla2sany.xml.XMLExporter", ...args]);
  return stderr + stdout;
}

/** Flags for a fast start. Without the last, the locale would decide which text SANY reads. */
const FLAGS = ["-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dfile.encoding=UTF-8"];

const PROGRAM = join(packageFolder(), "src", "tla", "compiler", "SanyLoop.java");

/** This process's pools, by Java and jar. */
const pools = new Map<string, JvmPool>();
let specCount = 0;

/**
 * Runs the exporter in a warm JVM. Starting a JVM takes ten times as long as one more spec.
 *
 * @returns its messages and its XML. Null means that a new JVM must do it: for the first two specs,
 * if this Java cannot run the pool, or to get the errors after a failure.
 */
async function exportInPool(
  { java = "java", jar }: SanyOptions,
  args: readonly string[],
): Promise<string | null> {
  if (++specCount <= 2) return null;
  const key = `${java}\n${jar}`;
  const pool = pools.getOrInsertComputed(
    key,
    () => new JvmPool({ java, classPath: [jar], flags: FLAGS, program: PROGRAM }),
  );
  const written: string[] = [];
  const done = await pool.run(() => args.join("\t"), {
    onText: (text) => written.push(text),
    onError: () => undefined,
  });
  return done?.code === 0 ? written.join("") : null;
}
