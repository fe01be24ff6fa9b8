/** `lockstep-raft/check`: the check of traces as a function, for tests that start no process. */

import { chooseColumns, layOut } from "../../src/support/layout.ts";
import { lineJson } from "../read/files/json.ts";
import type { Source } from "../read/files/source.ts";
import { findFaultInEntry, parseMappingFile } from "../read/mapping/entries.ts";
import { readWords } from "../report/explain/words.ts";
import { describeAssumptions } from "../report/formats/assumptions.ts";
import { type CheckResult, verdictOf } from "../report/formats/result.ts";
import { type CheckReport, jsonReport, textReport } from "../report/formats/text.ts";
import { requireAllowable } from "../search/calls/allowable.ts";
import { createFileEngine } from "../search/steps/watch.ts";
import { createTlcEngine } from "../search/tlc/engine.ts";
import { locateTlcInstallation } from "../search/tlc/installation.ts";
import { checkPaths } from "./check.ts";
import { parseExpectations } from "./expectations.ts";
import { concludeRun } from "./suite.ts";

/** The check runs in the caller's thread, and starts no worker. */
const THREADS = 1;

/** A trace in memory. */
export interface TraceLines {
  /** What the report calls it. */
  readonly name?: string;
  /** The header and the other lines, each as JSON text or as an object. */
  readonly lines: Iterable<string | object>;
}

/** The options of `checkTraces`. They are those of `lockstep check`. */
export interface CheckTracesOptions {
  /** By default "compiled", which needs no Java. */
  readonly engine?: "compiled" | "tlc";
  /** Whether a safe difference from the paper fails. */
  readonly strict?: boolean;
  /** Whether the cluster may have run before the first line. The report's `assumed` names the start. */
  readonly lateStart?: boolean;
  /** Assumptions to accept, and rules of SafeRaft that may be false. If a rule is, the report's `coveredByProof` is false. */
  readonly allow?: readonly string[];
  /** Single settings of a mapping, such as `leaderCommit=decided`. */
  readonly read?: readonly string[];
  /** The text of a mapping's file. */
  readonly mapping?: string;
  /** Reads the traces that etcd's raft writes itself. */
  readonly from?: "etcd-raft";
  /** Whether to count what each rule answered. */
  readonly coverage?: boolean;
  /** The text of a file of expectations. It changes `accepted`, and neither `passed` nor `certified`. */
  readonly expect?: string;
}

/**
 * Checks files, folders and traces in memory, and gives the report of `lockstep check --json`.
 * A trace that fails or cannot be read does not throw. In a test, use `assertCertified`.
 */
export async function checkTraces(
  traces: string | TraceLines | readonly (string | TraceLines)[],
  options: CheckTracesOptions = {},
): Promise<CheckReport> {
  return JSON.parse(jsonReport(await runCheck(traces, options)));
}

/**
 * Does what `lockstep check` does. Unless that would exit with 0, it rejects
 * with an error whose message is the command's text. A pass prints each accepted assumption to
 * standard error.
 */
export async function assertCertified(
  traces: string | TraceLines | readonly (string | TraceLines)[],
  options: CheckTracesOptions = {},
): Promise<CheckReport> {
  const result = await runCheck(traces, options);
  const columns = chooseColumns(process.env.LOCKSTEP_COLUMNS, undefined);
  // The error has no field with the report, because test runners would print all of it.
  if (verdictOf(result) !== "holds") throw new Error(layOut(textReport(result), columns));
  for (const line of describeAssumptions(result.assumptions))
    console.warn(layOut(`lockstep check: ${line}`, columns));
  return JSON.parse(jsonReport(result));
}

async function runCheck(
  traces: string | TraceLines | readonly (string | TraceLines)[],
  {
    engine = "compiled",
    strict = false,
    lateStart = false,
    allow = [],
    read = [],
    mapping,
    from,
    coverage = false,
    expect,
  }: CheckTracesOptions,
): Promise<CheckResult> {
  if (!["compiled", "tlc"].includes(engine) || ![undefined, "etcd-raft"].includes(from))
    throw new TypeError('checkTraces takes engine "compiled" or "tlc", and from "etcd-raft"');
  requireAllowable(allow);
  const fault = read.map(findFaultInEntry).find((it) => it !== null);
  if (fault !== undefined) throw new TypeError(`read: ${fault}`);
  const entries = mapping === undefined ? undefined : parseMappingFile(mapping);
  if (entries && "fault" in entries)
    throw new TypeError(`mapping, line ${entries.line}: ${entries.fault}`);
  const expectations = expect === undefined ? undefined : requireExpectations(expect);
  const sources = [traces].flat().map(sourceOf);
  const result = await checkPaths(sources, {
    engine:
      engine === "tlc"
        ? createTlcEngine(await locateTlcInstallation(process.env))
        : createFileEngine(THREADS),
    words: readWords(),
    countRules: coverage,
    strict,
    lateStart,
    allow,
    read,
    mapping: entries,
    hasExpectations: expectations !== undefined,
    from,
  });
  const paths = sources.map((source) => (typeof source === "string" ? source : source.file));
  return concludeRun(result, { paths, expectations, allow });
}

/** @throws TypeError */
function requireExpectations(text: string) {
  if (typeof text !== "string" || /^[^\s#]+$/.test(text))
    throw new TypeError('expect takes the text of the file: give readFileSync(path, "utf8")');
  const entries = parseExpectations(text);
  if ("fault" in entries) throw new TypeError(`expect, line ${entries.line}: ${entries.fault}`);
  return entries;
}

/** A path stays as it is. Lines become a file in memory. @throws TypeError */
function sourceOf(trace: string | TraceLines, position: number): string | Source {
  if (typeof trace === "string") return trace;
  if (trace?.lines === undefined)
    throw new TypeError("checkTraces needs paths, or objects like { lines: [header, ...calls] }");
  const lines = typeof trace.lines === "string" ? [trace.lines] : [...trace.lines];
  const text = lines.map(
    (line) => `${typeof line === "string" ? line.trimEnd() : lineJson(line)}\n`,
  );
  return { file: trace.name ?? `trace ${position + 1}`, content: Buffer.from(text.join("")) };
}
