/** Runs TLC on traces. After the first few runs, it reuses a warm JVM. */
import { delimiter } from "node:path";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { codeOf } from "../../../src/support/system-error.ts";
import { startTlc } from "../../../src/tla/setup/start-tlc.ts";
import { SHORT_SEARCH_FLAGS, TlcPool } from "../../../src/tla/setup/tlc-pool.ts";
import { EngineError } from "../steps/engine.ts";
import { compileTraceData, type TlcInstallation } from "./installation.ts";
import { readOutput, type TlcOutput } from "./output.ts";
import type { PreparedTrace } from "./prepare.ts";
import { fillWorkspace, type WorkspaceOptions } from "./workspace.ts";

/** The flags for Java, and the arguments for TLC. */
const FLAGS = [...SHORT_SEARCH_FLAGS, "-Xss16m", "-Xmx2g"];
const ARGUMENTS = ["-workers", "1", "-deadlock", "-nowarning", "-config", "Check.cfg", "Check.tla"];

/** Up to this many runs, a new JVM for each is faster than one that stays warm. */
const FEW_RUNS = 2;

/** A run that takes longer is killed. */
const TIMEOUT_MILLISECONDS = 600_000;

/** The warm JVMs of this process, by Java and class path. */
const jvms = new Map<string, TlcPool>();
let runs = 0;

type RunOptions = TlcInstallation &
  WorkspaceOptions & { readonly javaFlags?: readonly string[]; readonly inOneJvm?: boolean };

/**
 * Runs TLC on one batch, in a folder of its own, and reads its output.
 *
 * @throws EngineError unless TLC finishes without an error
 */
export async function runTlc(
  traces: readonly PreparedTrace[],
  options: RunOptions,
): Promise<TlcOutput> {
  const { code, text } = await withScratchFolder("lockstep-check-", async (folder) => {
    await fillWorkspace(folder, traces, options);
    return await runIn(folder, options);
  });
  const output = readOutput(text);
  if (code === 0 && output.errors.length === 0 && output.distinctStates !== undefined)
    return output;
  const more = traces.length === 1 ? "" : ` and ${traces.length - 1} more`;
  const errorText =
    output.errors.length === 0 ? "" : `, saying:\n${output.errors.join("\n").trim()}`;
  const killed = `was killed, by a signal or after ${TIMEOUT_MILLISECONDS / 1000} s,`;
  // A process that a signal has ended has no exit code.
  const end = code === null ? killed : `stopped with exit code ${code}`;
  throw new EngineError(`TLC ${end} on ${traces[0]?.name}${more}${errorText}`);
}

/**
 * Runs TLC in a prepared folder, in a warm JVM if one may be used. Returns its exit code and its
 * output.
 */
async function runIn(folder: string, options: RunOptions) {
  const { java, jar, feed, javaFlags = [], inOneJvm } = options;
  // For literals, TLC must not find the Java module. Extra flags need a JVM of their own.
  const classes = feed === "file" ? [await compileTraceData(options)] : [];
  const flags = [...FLAGS, ...javaFlags];
  const jvm = { java, jar, classes, flags, timeoutMilliseconds: TIMEOUT_MILLISECONDS };
  const key = [java, jar, ...classes].join(delimiter);
  const mayBeWarm = feed === "file" && javaFlags.length === 0 && (++runs > FEW_RUNS || inOneJvm);
  if (mayBeWarm && !jvms.has(key)) jvms.set(key, new TlcPool(jvm));
  const job = {
    ...jvm,
    classPath: [jar, ...classes],
    folder,
    library: folder,
    arguments: ARGUMENTS,
  };
  const pool = mayBeWarm ? jvms.get(key) : undefined;
  return await startTlc({ ...job, pool }, collector, ({ code }) => code !== 0).catch((error) => {
    throw codeOf(error) ? new EngineError(`${java} cannot be started: ${error.message}`) : error;
  });
}

/** Collects what one run prints. Errors come after the other text. */
function collector() {
  const texts: string[] = [];
  const errors: string[] = [];
  return {
    onText: (text: string) => texts.push(text),
    onError: (text: string) => errors.push(text),
    report: (code: number | null) => ({ code, text: [...texts, ...errors].join("") }),
  };
}
