import { copyFile, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { specFile, specModules } from "../../src/setup/spec-folders.ts";
import { STEP_FIELDS } from "../judging/engine.ts";
import { NIL } from "../judging/names.ts";
import type { Batch } from "./batch.ts";
import { literalModules, moduleText, preparedLines } from "./feeds.ts";

/** How traces come to TLC: a file read by TraceData.java, or literals of TLA+. */
export type Feed = "file" | "literals";

/** What a run of TLC is to check, and how. */
export interface Run extends Omit<Batch, "places"> {
  readonly feed: Feed;
  /** Whether the events are steps of SafeRaft. */
  readonly isSafeRaft?: boolean;
  /** Operators of the spec by what takes their place, as a model forgets a rule. */
  readonly overrides?: Readonly<Record<string, string>>;
  /** The definitions that `overrides` name. */
  readonly definitions?: readonly string[];
}

/** Writes all that TLC needs into a folder: `Check.tla` is the module, `Check.cfg` its configuration. */
export async function fillWorkspace(folder: string, run: Run): Promise<void> {
  const path = (name: string) => join(folder, name);
  for (const file of specModules()) await copyFile(file, path(basename(file)));
  await writeFile(
    path("Check.tla"),
    moduleText("Check", [run.isSafeRaft ? "TraceSafeRaft" : "TraceRaft"], run.definitions ?? []),
  );
  const judging = await readFile(
    specFile(run.isSafeRaft ? "SafeSteps.cfg" : "TraceRaft.cfg"),
    "utf8",
  );
  await writeFile(
    path("Check.cfg"),
    (run.isSafeRaft ? safeConfiguration : configuration)(run, judging),
  );
  const fields = run.isSafeRaft ? STEP_FIELDS : undefined;
  if (run.feed === "file") {
    // Where TraceData.java looks for it.
    await writeFile(path("traces.ndjson"), preparedLines(run.traces, fields));
    return;
  }
  for (const { name, text } of literalModules(run.traces, fields)) {
    await writeFile(path(`${name}.tla`), text);
  }
}

/**
 * Constants are literals, since TLC evaluates an operator in their place again and again.
 *
 * @param judging what the spec has for all traces, an override a line
 */
function configuration({ overrides = {}, ...run }: Run, judging: string): string {
  const servers = Array.from({ length: run.clusterSize }, (_, place) => `"s${place + 1}"`);
  const isReplaced = (line: string): boolean =>
    Object.hasOwn(overrides, line.trim().split(" ")[0] ?? "");
  return [
    "INIT TraceInit",
    "NEXT TraceNext",
    "VIEW Place",
    ...judging.split("\n").filter((line) => !isReplaced(line)),
    "CONSTANTS",
    `  Server = {${servers.join(", ")}}`,
    // Each trace has voters of its own, which FirstConfiguration finds.
    `  InitialVoters = {${servers.join(", ")}}`,
    ...(run.membersChange ? ["  InitialConfiguration <- FirstConfiguration"] : []),
    `  MembersChange = ${run.membersChange ? "TRUE" : "FALSE"}`,
    `  Nil = "${NIL}"`,
    "  NoOp = 0",
    "  WholeProperties = FALSE",
    ...Object.entries(overrides).map(([operator, other]) => `  ${operator} <- ${other}`),
    "",
  ].join("\n");
}

/** Each trace has its own dialect and start, so the two constants only have to be valid. */
function safeConfiguration({ clusterSize, overrides = {} }: Run, judging: string): string {
  return [
    "INIT TraceInit NEXT TraceNext VIEW Place",
    judging,
    `  Server = {${Array.from({ length: clusterSize }, (_, place) => place + 1)}} Nil = 0 Command = {}`,
    "  Dialect <- AnyDialect Start <- EmptyStart DialectOf <- TraceDialect StartOf <- TraceStart",
    ...Object.entries(overrides).map(([operator, other]) => `  ${operator} <- ${other}`),
    "",
  ].join("\n");
}
