/**
 * Reads the trace of a chaos test together with the file of steps beside it. That file changes no
 * verdict.
 */
import { closeSync, openSync, readSync } from "node:fs";
import type { CheckResult } from "../../../../trace-check/index.ts";
import { STEPS_HEADER } from "../../../chaos/recording.ts";
import { statsOf } from "../../../support/folders.ts";
import { isObject } from "../../../support/unknown.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** A line of the trace. */
export interface RunLine {
  readonly line: number;
  /** Empty unless the line is a JSON object. */
  readonly logged: Fields;
  /** What the plan has done since the line before. */
  readonly faults: readonly string[];
}

const CHUNK = 65_536;

/** The trace shows these itself. */
const LOGGED_STEPS = /^(propose|read|inspect|retry|start) /;

/** Whether a chaos test has written one of its traces. */
export function isOfChaosTest({ rows }: CheckResult): boolean {
  return rows.some(({ name }) => hasSteps(name));
}

/** Whether a chaos test has written this trace. */
export function hasSteps(trace: string): boolean {
  const file = nameSteps(trace);
  if (file === trace || !statsOf(file)?.isFile() || !statsOf(trace)?.isFile()) return false;
  const [first] = readLines(file);
  return first?.toString().trimEnd() === STEPS_HEADER;
}

/** The lines up to `last`, one at a time. The trace must have steps. */
export function* readRun(trace: string, last: number): Generator<RunLine> {
  using steps = readFaults(nameSteps(trace));
  let next = steps.next().value;
  let [line, size] = [0, 0];
  for (const bytes of readLines(trace)) {
    if (++line > last) return;
    const faults: string[] = [];
    for (; next && next.size <= size; next = steps.next().value) faults.push(next.text);
    yield { line, logged: parseObject(bytes.toString()), faults };
    size += bytes.length + 1;
  }
}

/** The time of a line, if it is one that a date can have. */
export function readTime({ time }: Fields): number | undefined {
  return typeof time === "number" && !Number.isNaN(new Date(time).getTime()) ? time : undefined;
}

function nameSteps(trace: string): string {
  return trace.replace(/\.ndjson$/, ".steps");
}

/** Each has the size that the trace had then, in bytes. */
function* readFaults(file: string): Generator<{ size: number; text: string }, undefined> {
  for (const bytes of readLines(file)) {
    const [, size, text] = /^(\d+) (.+)/.exec(bytes.toString()) ?? [];
    if (text !== undefined && !LOGGED_STEPS.test(text)) yield { size: Number(size), text };
  }
}

function* readLines(file: string): Generator<Buffer> {
  using cleanUp = new DisposableStack();
  const descriptor = cleanUp.adopt(openSync(file, "r"), closeSync);
  let parts: Buffer[] = [];
  for (;;) {
    const chunk = Buffer.allocUnsafe(CHUNK);
    let rest = chunk.subarray(0, readSync(descriptor, chunk));
    if (rest.length === 0) break;
    for (let end = rest.indexOf("\n"); end >= 0; end = rest.indexOf("\n")) {
      yield Buffer.concat([...parts, rest.subarray(0, end)]);
      [parts, rest] = [[], rest.subarray(end + 1)];
    }
    if (rest.length > 0) parts.push(rest);
  }
  if (parts.length > 0) yield Buffer.concat(parts);
}

function parseObject(text: string): Fields {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : {};
  } catch {
    // The check reports such a line.
    return {};
  }
}
