/** Runs TLC on traces: in a JVM that is warm, where this process has run it before. */
import { delimiter } from "node:path";
import { TlcInTurn } from "../../src/setup/tlc-in-turn.ts";
import { compileTraceData, type TlcInstallation } from "./installation.ts";
import { runProgram } from "./process.ts";
import type { Feed } from "./workspace.ts";

/** What Java and TLC are told. */
const FLAGS = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xss16m", "-Xmx2g"];
const ARGUMENTS = ["-workers", "1", "-deadlock", "-nowarning", "-config", "Check.cfg", "Check.tla"];

/** Up to here a start for each run takes less than one that stays warm. */
const FEW_RUNS = 2;

/** A run that takes longer is ended. */
const MOST_MILLISECONDS = 600_000;

/** The JVMs of this process, by what they were started with. */
const jvms = new Map<string, TlcInTurn>();
let runs = 0;

/**
 * Has TLC check the module Check of a folder.
 *
 * @param line gets every line that it prints
 * @returns its exit code
 */
export async function runInFolder(
  folder: string,
  line: (line: string) => void,
  options: TlcInstallation & { readonly feed: Feed; readonly javaFlags?: readonly string[] },
): Promise<number> {
  const { java, jar, javac, feed, javaFlags: flags = [] } = options;
  const classes =
    feed === "file" && javac !== undefined ? [await compileTraceData({ ...options, javac })] : [];
  // For literals, TLC must not find the Java module; and flags are for a JVM of its own.
  const isWarm = classes.length > 0 && flags.length === 0 && ++runs > FEW_RUNS;
  const lines = isWarm ? await linesOfWarm(folder, classes, options) : null;
  if (lines !== null) {
    for (const each of lines) line(each);
    return 0;
  }
  const args = [
    ...[...FLAGS, ...flags, `-Djava.io.tmpdir=${folder}`],
    ...["-cp", [jar, ...classes].join(delimiter), "tlc2.TLC"],
    ...["-metadir", "states", ...ARGUMENTS],
  ];
  return await runProgram({
    program: java,
    args,
    cwd: folder,
    timeoutMilliseconds: MOST_MILLISECONDS,
    line,
  });
}

/** Null where it fails: one that runs alone says why. */
async function linesOfWarm(
  folder: string,
  classes: readonly string[],
  { java, jar }: TlcInstallation,
): Promise<readonly string[] | null> {
  const key = [java, jar, ...classes].join("\n");
  const mine =
    jvms.get(key) ??
    new TlcInTurn({ java, jar, classes, flags: FLAGS, mostMilliseconds: MOST_MILLISECONDS });
  jvms.set(key, mine);
  const texts: string[] = [];
  const done = await mine.run(
    { folder, library: folder, arguments: ARGUMENTS },
    { onText: (text) => texts.push(text), onError: () => undefined },
  );
  return done?.code === 0 ? texts.join("").split(/\r?\n/) : null;
}
