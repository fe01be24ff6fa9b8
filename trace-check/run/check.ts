/**
 * Checks the traces at some paths. Each trace is read, gets a verdict, is certified or explained,
 * and is added to the result.
 */

import type { Section } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import { listTraces } from "../read/folders/list.ts";
import type { CheckResult } from "../report/formats/result.ts";
import { createPathRows } from "../report/formats/rows.ts";
import { SharedGuesses } from "../survey/names/shared.ts";
import { assumeNoTrace } from "../verdict/assumptions.ts";
import { Check, nameByFile, type ThreadedOptions } from "./batches.ts";
import { executionKey } from "./executions.ts";

/**
 * Checks the traces in files and folders, in the order of their names. Executions of several files
 * come last. A malformed trace is reported, and the check continues.
 *
 * @param listed what `listTraces` gives for these paths, if the caller has it
 * @throws EnvironmentError if the engine cannot run
 */
export async function checkPaths(
  paths: readonly (string | Source)[],
  options: ThreadedOptions,
  listed?: Awaited<ReturnType<typeof listTraces>>,
): Promise<CheckResult> {
  const started = process.uptime();
  const { sources, unreadTraces, ...unread } = listed ?? (await listTraces(paths, options));
  const folder = paths.map((path) => (typeof path === "string" ? path : path.file));
  const isFolder = sources.length > 1;
  const check = new Check(isFolder ? { folder, shared: new SharedGuesses(), ...options } : options);
  const executions = new Map<string, Section[]>();
  const assumptions = unreadTraces.map(assumeNoTrace);
  check.tally.add({ ...unread, assumptions, rows: createPathRows(unread.malformed) });
  const singleFiles = sources.map((source) => ({
    files: source.content ? [] : [source.file],
    execution: null,
    source,
  }));
  await check.each(singleFiles, async ({ source }) => {
    const sections = (await check.guarded(nameByFile(source.file), () => check.open(source))) ?? [];
    // A file of etcd's raft is one execution, whatever its lines look like.
    if (options.from !== undefined && sections.length > 0) return await check.add(sections);
    for (const section of sections) {
      const key = executionKey(section.header.value, options);
      if (key === null) await check.add([section]);
      else executions.getOrInsertComputed(key, () => []).push(section);
    }
  });
  const joined = [...executions].map(([execution, sections]) => ({
    files: sections.map(({ file }) => file),
    execution,
  }));
  await check.each(joined, ({ execution }) => check.add(executions.get(execution) ?? []));
  await check.endBatch();
  const result = check.tally.result(process.uptime() - started);
  return { ...result, engine: enginesOf(result) };
}

/** Which checker gave the verdict. A wire trace has its own, whatever the engine. */
function enginesOf({ engine, traces, basis }: CheckResult): string {
  const byMessages = basis.byMessages ?? 0;
  const engines = [
    ...(traces === 0 || traces > byMessages ? [engine] : []),
    ...(byMessages > 0 ? ["wire"] : []),
  ];
  return engines.join(" and ");
}
