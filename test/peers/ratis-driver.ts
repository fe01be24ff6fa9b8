/** Builds and runs the program in ratis/. It needs Java 25 and Maven. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { delimiter, join, resolve } from "node:path";
import { promisify } from "node:util";
import type { Patch } from "./go-driver.ts";

const SOURCE = join(import.meta.dirname, "ratis");
const LOGGERS = resolve(import.meta.dirname, "../../loggers");
const QUICK_START = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
const execute = promisify(execFile);

/** Builds into a folder, and returns the class path. A patched class comes before Ratis's own. */
export async function buildRatis(
  folder: string,
  patches: readonly Patch[] = [],
  version = "3.1.3",
): Promise<string> {
  const run = (program: string, ...args: string[]) =>
    execute(program, args, {
      cwd: folder,
      env: { MAVEN_OPTS: QUICK_START.join(" "), ...process.env },
    });
  const maven = (...args: string[]) =>
    run("mvn", "-B", "-q", "-f", join(SOURCE, "pom.xml"), `-Dratis.version=${version}`, ...args);
  await maven("dependency:copy-dependencies", `-DoutputDirectory=${join(folder, "lib")}`);
  const sources = new Set([...(await javaFiles(LOGGERS)), ...(await javaFiles(SOURCE))]);
  if (patches.length > 0) {
    const artifact = `org.apache.ratis:ratis-server:${version}:jar:sources`;
    await maven("dependency:copy", `-Dartifact=${artifact}`, `-DoutputDirectory=${folder}`);
    await run("jar", "xf", `ratis-server-${version}-sources.jar`);
  }
  for (const { file, text, replacement } of patches) {
    const path = join(folder, "org/apache/ratis/server", file);
    const parts = (await readFile(path, "utf8")).split(text);
    if (parts.length !== 2) throw new Error(`${file} of Ratis does not have "${text}" once`);
    await writeFile(path, parts.join(replacement));
    sources.add(path);
  }
  const classes = join(folder, "classes");
  const classPath = [classes, join(folder, "lib", "*")].join(delimiter);
  const quick = QUICK_START.map((flag) => `-J${flag}`);
  await run("javac", ...quick, "-proc:none", "-cp", classPath, "-d", classes, ...sources);
  return classPath;
}

async function javaFiles(folder: string): Promise<string[]> {
  const names = await readdir(folder);
  return names.filter((name) => name.endsWith(".java")).map((name) => join(folder, name));
}

/** Runs a class of the build, and returns what it prints. */
export async function runJava(classPath: string, cwd: string, ...args: string[]): Promise<string> {
  const flags = [...QUICK_START, "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"];
  const env = { ...process.env, LOCKSTEP: resolve(LOGGERS, "../dist/lockstep.mjs") };
  return (await execute("java", [...flags, "-cp", classPath, ...args], { cwd, env })).stdout;
}

/** Writes traces into `out`, and returns how often each thing happened. */
export async function driveRatis(
  classPath: string,
  out: string,
  ...flags: string[]
): Promise<Record<string, number>> {
  const inMemory = existsSync("/dev/shm") ? ["-storage", "/dev/shm"] : [];
  return JSON.parse(await runJava(classPath, out, "Runs", "-out", out, ...inMemory, ...flags));
}

interface Sent {
  readonly type: string;
  readonly id: number;
  readonly term: number;
  readonly done?: boolean;
  readonly result?: string;
  readonly prevLogIndex?: number;
  readonly entries?: readonly { term: number; configuration?: { newVoters?: string[] } }[];
}

/** How often each thing happened in a run. It goes by the trace, not by what the driver tried. */
export async function countEvents(file: string) {
  const lines: { sent?: Sent; restarted?: true; applied?: object }[] = (
    await readFile(file, "utf8")
  )
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  const sent = lines.flatMap((line) => line.sent ?? []);
  const lastParts = new Set(sent.filter(({ done }) => done).map(({ id }) => id));
  const jointEntries = sent.flatMap(({ entries = [], prevLogIndex = 0 }) =>
    entries.flatMap(({ term, configuration }, place) =>
      configuration?.newVoters ? `${prevLogIndex + 1 + place} ${term}` : [],
    ),
  );
  return {
    leaders: new Set(sent.filter(({ entries }) => entries).map(({ term }) => term)).size,
    restarts: lines.filter(({ restarted }) => restarted).length,
    snapshots: sent.filter(({ id, result }) => result === "SUCCESS" && lastParts.has(id)).length,
    jointEntries: new Set(jointEntries).size,
    applied: lines.filter(({ applied }) => applied).length,
  };
}
