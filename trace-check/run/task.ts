/** What a worker thread does with one trace. */

import { firstValueOf, type Section } from "../read/files/sections.ts";
import { runAsync } from "../read/files/work.ts";
import { groupOf } from "../read/handlers/groups.ts";
import { readWords } from "../report/explain/words.ts";
import { lastLogsHtml } from "../report/formats/recording.ts";
import type { CheckResult } from "../report/formats/result.ts";
import { countsOf } from "../search/calls/summary.ts";
import type { OnStage } from "../search/feed.ts";
import { checkExecution } from "../stages/stages.ts";
import { checkExactSteps } from "../steps/exact-steps.ts";
import type { CheckedTrace } from "./check-options.ts";
import { type PackedTrace, showCalls, showCounted } from "./checked-trace.ts";
import {
  type ConformanceOptions,
  executionKey,
  formatOf,
  groupSectionsOf,
  validSteps,
} from "./executions.ts";
import { minimiseCalls } from "./minimise-calls.ts";

/** The files of one trace, for a worker thread. */
export interface Task extends ConformanceOptions {
  readonly files: readonly string[];
  readonly execution: string | null;
  /** The rules whose results are counted. */
  readonly rules: readonly string[] | null;
  /** Whether a failure of calls also gets its minimal trace. */
  readonly minimises?: boolean | undefined;
}

/** What a worker thread sends back for a trace that has a verdict. */
export interface Answer {
  readonly counts: Partial<CheckResult>;
  readonly failure?: PackedTrace | undefined;
}

/**
 * The work of a thread: checks the files of one trace. Null if they are not exactly one trace, or if
 * a step trace diverges. The main thread then reads them itself.
 *
 * @throws TraceFormatError
 */
export async function checkTask(task: Task, onStage?: OnStage): Promise<Answer | null> {
  // Only the main thread notes that --allow and --read do not apply to steps.
  const takesSteps =
    task.from === undefined &&
    !task.lateStart &&
    !task.allow?.length &&
    !task.read?.length &&
    !task.mapping;
  const sources = task.files.map((file) => ({ file }));
  const isAlone = takesSteps && task.execution === null;
  const counts = isAlone ? await checkExactSteps(sources, { rules: task.rules }) : null;
  if (counts !== null) return { counts };
  const sections: Section[] = [];
  for (const file of task.files) {
    if (executionKey(await firstValueOf({ file }), task) !== task.execution) return null;
    sections.push(...(await groupSectionsOf({ file }, task)));
  }
  if (sections.some(({ header }) => executionKey(header.value, task) !== task.execution))
    return null;
  // A file with several headers holds several traces.
  if (sections.length > task.files.length) return null;
  if (formatOf(sections, task) !== "steps")
    return await checkCallsOrMessages(sections, task, onStage);

  const valid = takesSteps ? await validSteps(sections, task.rules) : null;
  return valid && { counts: valid };
}

async function checkCallsOrMessages(
  sections: readonly Section[],
  task: Task,
  onStage: OnStage | undefined,
): Promise<Answer | null> {
  const options = { ...task, onStage, keepsCalls: task.minimises === true };
  const outcome = await runAsync(checkExecution(sections, options));
  const { notes, part, broken, harm = null, setting, needsMapping } = outcome;
  // The main thread asks about names, because it keeps the guesses for the other traces.
  if (part.counts.uncertified?.[0]?.kind === "names") return null;
  const own = "ready" in outcome ? outcome.ready.counts : countsOf(outcome.checker);
  const counts = { ...own, notes, ...part.counts };
  if (!broken) return { counts };

  const group = groupOf(sections[0]?.header.value);
  const checked =
    "ready" in outcome
      ? showCounted(outcome.ready, { harm, setting, needsMapping })
      : showCalls(outcome.checker, { group, harm, setting, needsMapping }, readWords);
  if (!checked?.explanation) throw new RangeError("a failure has no explanation");
  return { counts, failure: await packTrace(checked, task) };
}

/** A checker cannot leave its thread. So this makes now what the reports need of it. */
async function packTrace(
  { loaded, verdict, explanation, calls }: CheckedTrace,
  { minimises }: Task,
): Promise<PackedTrace> {
  const { trace } = loaded;
  const locations = trace.events.map((_, event) => {
    const { file, line, seq } = loaded.locationOf(event);
    return { file, line, ...(seq !== undefined && { seq }) };
  });
  const packed = { trace, locations, verdict, explanation };
  if (!calls?.failure) return packed;

  const minimal = minimises ? await minimiseCalls(calls, calls.failure) : null;
  return { ...packed, fromThread: { logs: lastLogsHtml(calls), minimal } };
}
