import { copyFile, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { specFile, specModules } from "../../src/setup/spec-folders.ts";
import { STEP_FIELDS } from "../judging/engine.ts";
import { EVENT_FIELDS } from "../judging/event-records.ts";
import { NIL } from "../judging/names.ts";
import type { Batch } from "./batch.ts";
import { literal, literalModules, moduleText, preparedLines } from "./feeds.ts";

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

/** Each spec has a module, a configuration for all traces, the fields of an event, and constants. */
const STEPS = {
  module: "TraceRaft",
  shared: "TraceRaft.cfg",
  fields: EVENT_FIELDS,
  constants: constantsOfRaft,
};
const CALLS = {
  module: "TraceSafeRaft",
  shared: "SafeSteps.cfg",
  fields: STEP_FIELDS,
  constants: constantsOfSafeRaft,
};

/** Writes all that TLC needs into a folder: `Check.tla` is the module, `Check.cfg` its configuration. */
export async function fillWorkspace(folder: string, run: Run): Promise<void> {
  const { module, shared, fields, constants } = run.isSafeRaft ? CALLS : STEPS;
  const { overrides = {}, definitions = [], traces } = run;
  const path = (name: string) => join(folder, name);
  for (const file of specModules()) await copyFile(file, path(basename(file)));
  await writeFile(path("Check.tla"), moduleText("Check", [module], definitions));
  const lines = (await readFile(specFile(shared), "utf8")).split("\n");
  const configuration = [
    "INIT TraceInit NEXT TraceNext VIEW Place",
    ...lines.filter((line) => !Object.hasOwn(overrides, line.trim().split(" ")[0] ?? "")),
    "CONSTANTS",
    ...constants(run),
    ...Object.entries(overrides).map(([operator, other]) => `${operator} <- ${other}`),
  ];
  await writeFile(path("Check.cfg"), `${configuration.join("\n")}\n`);
  // TraceData.java looks for this file.
  if (run.feed === "file")
    return await writeFile(path("traces.ndjson"), preparedLines(traces, fields));
  for (const { name, text } of literalModules(traces, fields))
    await writeFile(path(`${name}.tla`), text);
}

/** Constants are literals, since TLC evaluates an operator in their place again and again. */
function constantsOfRaft({ clusterSize, membersChange }: Run): readonly string[] {
  const servers = `{${Array.from({ length: clusterSize }, (_, place) => `"s${place + 1}"`)}}`;
  return [
    `Server = ${servers} Nil = "${NIL}" NoOp = 0 WholeProperties = FALSE`,
    // Each trace has voters of its own, which FirstConfiguration finds.
    `InitialVoters = ${servers} MembersChange = ${literal(membersChange)}`,
    membersChange ? "InitialConfiguration <- FirstConfiguration" : "",
  ];
}

/** Each trace has its own dialect and start, so the two constants only have to be valid. */
function constantsOfSafeRaft({ clusterSize }: Run): readonly string[] {
  return [
    `Server = {${Array.from({ length: clusterSize }, (_, place) => place + 1)}} Nil = 0 Command = {}`,
    "Dialect <- AnyDialect Start <- EmptyStart DialectOf <- TraceDialect StartOf <- TraceStart",
  ];
}
