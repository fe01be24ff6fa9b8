/** SANY, TLA+'s parser, run from TLC's jar: it resolves a spec and writes it as XML. */
import { execFile } from "node:child_process";
import { delimiter, dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { packageFolder } from "../../support/environment.ts";
import { makeScratchFolder } from "../../support/scratch.ts";
import { JvmPool } from "../setup/jvm-pool.ts";

const execute = promisify(execFile);

/** A spec that SANY does not take; the message is SANY's. */
export class ParseError extends Error {
  override name = "ParseError";
}

export interface SanyOptions {
  readonly jar: string;
  /** The root module's file. */
  readonly file: string;
  /** Folders with modules that it names, its own folder aside. */
  readonly libraries: readonly string[];
  readonly java?: string;
}

/**
 * Runs a class of the jar in a temporary folder of its own: SANY copies the standard modules
 * there and removes them when it ends, and one that runs beside it would read what is gone.
 */
async function run(
  options: SanyOptions,
  args: readonly string[],
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const { folder, remove } = makeScratchFolder("lockstep-sany-");
  try {
    return await execute(
      options.java ?? "java",
      [`-Djava.io.tmpdir=${folder}`, "-cp", options.jar, ...args],
      { maxBuffer: 512 * 1024 * 1024 },
    );
  } finally {
    await remove();
  }
}

/** Lines of SANY that say nothing of what is wrong. */
const NOISE =
  /^\s*at |^Semantic processing|^Parsing file|XMLExportingException|AbortException|^\*\*\*/;

/** What a program that failed had written. */
function outputOf(error: unknown, stream: string): string {
  if (!(error instanceof Error)) return "";
  const output: unknown = Reflect.get(error, stream);
  return typeof output === "string" ? output : "";
}

/** What SANY has against a spec: the exporter keeps it to itself, the parser alone says it. */
async function complaint(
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
  const lines = linesOf(output);
  return (lines.length > 0 ? lines : linesOf(outputOf(failure, "stderr"))).slice(0, 12).join("\n");
}

/** What SANY has against a spec, of what it wrote. */
function linesOf(text: string): readonly string[] {
  return text.split("\n").filter((line) => line.trim() !== "" && !NOISE.test(line));
}

/** The XML of a spec, as `tla2sany.xml.XMLExporter` writes it without asking for its schema. */
export async function exportXml(options: SanyOptions): Promise<string> {
  const file = resolve(options.file);
  const libraries = [dirname(file), ...options.libraries.map((each) => resolve(each))];
  const args = ["-o", ...libraries.flatMap((each) => ["-I", each]), file];
  try {
    const written = (await exportInTurn(options, args)) ?? (await exportAlone(options, args));
    const start = written.indexOf("<?xml");
    const said = start < 0 ? written : written.slice(0, start);
    // The exporter writes the XML of a module with semantic errors as well, and ends well.
    if (start < 0 || said.includes("*** Errors:")) throw new ParseError(linesOf(said).join("\n"));
    return written.slice(start, written.lastIndexOf(">") + 1);
  } catch (error) {
    if (error instanceof ParseError) throw error;
    throw new ParseError(await complaint(options, libraries, file, error));
  }
}

async function exportAlone(options: SanyOptions, args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await run(options, [...FLAGS, "tla2sany.xml.XMLExporter", ...args]);
  return stderr + stdout;
}

/** Java that starts fast. */
const FLAGS = ["-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];

const PROGRAM = join(packageFolder(), "src", "tla", "compiler", "SanyInTurn.java");

/** Those of this process, by the Java and the jar that they run on. */
const jvms = new Map<string, JvmPool>();
let specs = 0;

/**
 * Runs the exporter in a Java that stays: a start takes ten times as long as one more spec.
 *
 * @returns what it wrote, and what it said before that; null where it has to run alone: for the first
 * two specs, where this Java cannot do it, and where it fails, to say why
 */
async function exportInTurn(
  { java = "java", jar }: SanyOptions,
  args: readonly string[],
): Promise<string | null> {
  if (++specs <= 2) return null;
  const key = `${java}\n${jar}`;
  const mine =
    jvms.get(key) ?? new JvmPool({ java, classPath: [jar], flags: FLAGS, program: PROGRAM });
  jvms.set(key, mine);
  const written: string[] = [];
  const done = await mine.run(() => args.join("\t"), {
    onText: (text) => written.push(text),
    onError: () => undefined,
  });
  return done?.code === 0 ? written.join("") : null;
}
