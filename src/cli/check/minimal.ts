/** Writes minimal traces: the fewest events that still diverge. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type CheckedTrace,
  type Divergence,
  type Explanation,
  minimise,
  minimiseCalls,
  type TraceToCheck,
} from "../../../trace-check/index.ts";
import { makeFolder } from "../../support/folders.ts";
import { traceText } from "../../trace/writer.ts";
import type { CommandIo } from "../command.ts";
import { chooseTraceFile } from "../keep-traces.ts";
import { cannotWrite } from "../out-folder.ts";

/**
 * Writes the minimal trace of each divergence into a folder, named after the trace's path. The
 * folder must not be among the checked ones, or the next check would read these files too. If a
 * file cannot be written, it warns, and the divergence is reported without it.
 */
export function minimalWriter(
  folder: string,
  io: CommandIo,
): (checked: CheckedTrace) => Promise<Explanation["minimal"]> {
  const written = new Set<string>();
  return async ({ loaded, verdict, calls, fromThread }) => {
    // The report on a wire trace already has only the few messages that break the rule.
    if (verdict.divergence === null || loaded.trace.isWire) return null;
    // Harm that the search has not reached is shown with its one line.
    if (loaded.trace.summaries !== undefined && (calls ?? fromThread) === undefined) return null;
    const { text, events, gaveUp } = calls?.failure
      ? await minimiseCalls(calls, calls.failure)
      : (fromThread?.minimal ?? (await minimiseSteps(loaded.trace, verdict.divergence)));
    const file = chooseTraceFile(join(folder, freeName(loaded.trace.name, written)), text);
    try {
      makeFolder(folder);
      writeFileSync(file, text);
    } catch (error) {
      const { message } = cannotWrite(file, error, "name another folder with --out");
      io.stderr(`lockstep check: ${message}\n`);
      return null;
    }
    return { file, events, gaveUp };
  };
}

async function minimiseSteps(whole: TraceToCheck, divergence: Divergence) {
  const {
    header: { replay: _, ...header },
    events,
    gaveUp,
  } = await minimise(whole, divergence);
  const of = `${events.length} of ${whole.events.length} events of ${whole.name}`;
  const note = header.note === undefined ? of : `${of}: ${header.note}`;
  return { text: traceText({ ...header, note }, events), events: events.length, gaveUp };
}

function freeName(trace: string, taken: Set<string>): string {
  const stem = trace
    .replace(/\.ndjson$/, "")
    .replaceAll(/[^\w.-]+/g, "-")
    .replace(/^[.-]+/, "");
  for (let number = 1; ; number++) {
    const name = number === 1 ? stem : `${stem}-${number}`;
    if (taken.has(name)) continue;
    taken.add(name);
    return name;
  }
}
