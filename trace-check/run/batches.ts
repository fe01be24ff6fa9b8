/** Takes each trace to its checker, and its verdict into the result. */

import { EnvironmentError } from "../../src/support/environment-error.ts";
import { HeapFullError } from "../../src/support/heap.ts";
import { type CertifiedPart, NOT_SOUGHT, requireProvedSpec } from "../checks/certifying.ts";
import { rereadable } from "../read/files/bytes.ts";
import type { Section } from "../read/files/sections.ts";
import type { Source } from "../read/files/source.ts";
import { type MalformedTrace, malformedBy } from "../read/files/traces.ts";
import { runAsync } from "../read/files/work.ts";
import { groupOf } from "../read/handlers/groups.ts";
import { decodeEvent } from "../read/steps/event-records.ts";
import { Names } from "../read/steps/names.ts";
import { explain } from "../report/explain/explain.ts";
import { rulesIn, type Words } from "../report/explain/meanings.ts";
import { readWords } from "../report/explain/words.ts";
import { type CheckResult, Tally } from "../report/formats/result.ts";
import { createRow, type RowName, type TraceRow } from "../report/formats/rows.ts";
import type { CallChecker } from "../search/calls/checker.ts";
import { countsOf, runOf } from "../search/calls/summary.ts";
import { emptyRuleCounts } from "../search/steps/coverage.ts";
import { EngineError, type Verdict } from "../search/steps/engine.ts";
import { checkLoadedTrace } from "../search/steps/watch.ts";
import { adviseWriting } from "../stages/advice.ts";
import { adviseUnpacking, completeQuestion } from "../stages/questions.ts";
import { checkExecution } from "../stages/stages.ts";
import { checkExactSteps } from "../steps/exact-steps.ts";
import { stepCounter } from "../steps/step-counter.ts";
import { faultsOf, type LoadedSteps, loadSteps, loadStepsBefore } from "../steps/steps.ts";
import { ACCEPTABLE_CAUSES } from "../verdict/contract.ts";
import { findHarmInSteps } from "../violations/harm-of-steps.ts";
import type { CheckedTrace, CheckOptions } from "./check-options.ts";
import { type Sequel, showCalls, showCounted, unpackTrace } from "./checked-trace.ts";
import { executionKey, formatOf, groupSectionsOf, validSteps } from "./executions.ts";
import { nameRow, nameSections } from "./row-names.ts";
import type { Task } from "./task.ts";
import { type CheckThread, inThreads } from "./threads.ts";

/**
 * What one trace adds to the result. `checked` is there if it diverges, or if its events are
 * needed.
 */
type TraceResult = readonly [
  counts: Partial<CheckResult>,
  checked?: CheckedTrace | undefined,
  part?: CertifiedPart,
];

/** The options of a check that may have a thread of its own. */
export interface ThreadedOptions extends CheckOptions {
  /** Checks each trace first. A trace that gets no verdict there is checked in this thread. */
  readonly thread?: CheckThread | undefined;
}

/** The name of a trace, and its first file. */
interface Named extends Pick<Section, "name" | "file"> {
  readonly row: RowName;
  /** Why some lines of a trace cannot be read, although the others show harm. */
  readonly questions?: readonly MalformedTrace[];
}

interface CheckedCalls extends Named {
  readonly checker: CallChecker;
  readonly group: string | undefined;
  readonly part: CertifiedPart;
  readonly sequel: Sequel;
}

/** How many events to have in memory before TLC gets them. */
const EVENTS_PER_BATCH = 100_000;

const ALLOW_NEEDS_CALLS = "--allow does not apply to step traces";
const MAPPING_IS_UNUSED = "--read and --mapping apply only to wire traces and handler traces";
const LATE_START_IS_UNUSED = "--late-start applies only to wire traces and handler traces";

/** An engine that fails on more traces than these is itself broken. */
const MAX_ENGINE_FAULTS = 3;

/** Names a trace that has not been read. */
export function nameByFile(
  file: string,
  execution: string | null = null,
  files: readonly string[] = [],
): Named {
  return { name: file, file, row: nameRow(file, execution, files) };
}

/** Sends traces to the engine in batches, and adds up the results. */
export class Check {
  readonly tally: Tally;
  readonly #options: ThreadedOptions;
  readonly #rules: readonly string[] | null;
  /** 0 if step traces must be loaded whole for the engine. */
  readonly #workers: number;
  /** The current batch: step traces to check, and checked calls for the engine to confirm. */
  readonly #steps: (LoadedSteps & Named)[] = [];
  readonly #calls: CheckedCalls[] = [];
  readonly #rowNames = new WeakMap<Section, string>();
  #eventsWaiting = 0;
  #engineFaults = 0;
  #hasFailure = false;
  #hasAsked = false;
  #readWords: Words | undefined;

  constructor(options: ThreadedOptions) {
    this.#options = options;
    this.#rules = options.countRules ? rulesIn(this.#words) : null;
    this.#workers = options.needsEvents ? 0 : (options.engine.workers ?? 0);
    this.tally = new Tally(options.engine.name, this.#rules && emptyRuleCounts(this.#rules));
    this.tally.add({
      allowed: (options.allow ?? []).map((rule) => ({ rule, count: 0, first: null })),
    });
  }

  get #words(): Words {
    this.#readWords ??= this.#options.words ?? readWords();
    return this.#readWords;
  }

  /** Worker threads check each item first. Items that get no verdict there go to `read`. */
  async each<Item extends { files: string[]; execution: string | null }>(
    items: readonly Item[],
    read: (item: Item) => Promise<void>,
  ): Promise<void> {
    const {
      from,
      lateStart,
      strict,
      allow,
      read: entries,
      mapping,
      mappingFile,
      onExecution,
      shared,
      onCanonical,
      skipsCertificates,
      onCertificate,
    } = this.#options;
    const tasks = items.map(({ files, execution }, position) => ({
      files,
      execution,
      hasTriedEntries: position > 0,
      from,
      lateStart,
      strict,
      allow,
      read: entries,
      mapping,
      mappingFile,
      hasExpectations: this.#options.hasExpectations,
      rules: this.#rules,
      minimises: this.#options.minimise !== undefined,
    }));
    // The shared guesses are in this thread, so it takes all traces after the first with such names.
    const isOver = () => shared?.isEmpty === false;
    // A thread always certifies, and sends back neither a certificate nor a mapping.
    const needsThisThread = skipsCertificates || onCertificate || onExecution || onCanonical;
    const answers = needsThisThread ? [] : this.#askThreads(tasks, isOver);
    for (const [position, item] of items.entries()) {
      const answer = isOver() ? null : await answers[position];
      const [file = ""] = item.files;
      const checked = answer?.failure && unpackTrace(answer.failure);
      const named = nameByFile(file, item.execution, item.files);
      if (answer) await this.#report(named, answer.counts, checked);
      else await read(item);
    }
  }

  #askThreads(tasks: readonly Task[], isOver: () => boolean) {
    const { thread, onStage } = this.#options;
    if (thread !== undefined && this.#workers > 0) return tasks.map((task) => thread.check(task));
    return inThreads(tasks, this.#workers, { onStage, isOver });
  }

  /** The sections of a file that are still to be checked. An exact, valid step trace has none. */
  async open(input: Source): Promise<readonly Section[]> {
    const source = await rereadable(input);
    const mayBeSteps = this.#workers > 0 && this.#options.from === undefined;
    const counts = mayBeSteps ? await checkExactSteps([source], { rules: this.#rules }) : null;
    if (counts === null) {
      const sections = await groupSectionsOf(source, this.#options);
      for (const [section, name] of nameSections(sections)) this.#rowNames.set(section, name);
      return sections;
    }
    this.#noteUnusedOptions("steps");
    await this.#report(nameByFile(source.file), counts);
    return [];
  }

  #nameTrace(sections: readonly Section[]): Named {
    const [first] = sections;
    if (first === undefined) throw new RangeError("a trace has no section");
    const { name, file, header } = first;
    const row = nameRow(
      this.#rowNames.get(first) ?? file,
      executionKey(header.value, this.#options),
      sections.map((it) => it.file),
    );
    return { name, file, row };
  }

  #noteUnusedOptions(format: ReturnType<typeof formatOf>): void {
    const { allow, read, mapping, from, lateStart } = this.#options;
    if ((format === "steps" || from) && lateStart)
      this.tally.add({ notes: [{ kind: "lateStartIsUnused", text: LATE_START_IS_UNUSED }] });
    if ((format === "steps" || from) && (read?.length || mapping))
      this.tally.add({ notes: [{ kind: "mappingIsUnused", text: MAPPING_IS_UNUSED }] });
    const hasRule = allow?.some((name) => !ACCEPTABLE_CAUSES.includes(name));
    if (format === "steps" && hasRule)
      this.tally.add({ notes: [{ kind: "allowIsUnused", text: ALLOW_NEEDS_CALLS }] });
  }

  /** Reads the sections of one execution, and checks them or adds them to the batch. */
  async add(sections: readonly Section[]): Promise<void> {
    const format = formatOf(sections, this.#options);
    this.#noteUnusedOptions(format);
    try {
      if (format === "steps") await this.#addSteps(sections);
      else await this.#addExecution(sections);
    } catch (error) {
      // Each file of steps gets its own error, so that a user can correct them all at once.
      const faults = format === "steps" && sections.length > 1 ? await faultsOf(sections) : [];
      const errors = faults.length > 0 ? faults : [error];
      const trace = this.#nameTrace(sections);
      const questions: MalformedTrace[] = [];
      for (const each of errors)
        questions.push({
          ...this.#toFault(each, trace),
          ...(await completeQuestion(each, sections, this.#options)),
        });

      const readable = format === "steps" ? await loadStepsBefore(errors, sections) : null;
      if (readable && findHarmInSteps(readable))
        this.#steps.push({ ...readable, ...trace, questions });
      else this.#leaveOpen(trace, questions);
    }
    // Only TLC gains from a large batch.
    if (!this.#options.engine.confirm || this.#eventsWaiting >= EVENTS_PER_BATCH)
      await this.endBatch();
  }

  /**
   * Checks a step trace while it is read, or else loads it into the batch.
   *
   * @throws TraceFormatError
   */
  async #addSteps(sections: readonly Section[]): Promise<void> {
    const counts = this.#workers > 0 ? await validSteps(sections, this.#rules) : null;
    if (counts !== null) return await this.#report(this.#nameTrace(sections), counts);
    const loaded = await loadSteps(sections);
    this.tally.add({ notes: loaded.notes });
    this.#steps.push({ ...loaded, ...this.#nameTrace(sections), name: loaded.trace.name });
    this.#eventsWaiting += loaded.trace.events.length;
  }

  /** Checks calls or messages. Calls then wait in the batch. @throws TraceFormatError */
  async #addExecution(sections: readonly Section[]): Promise<void> {
    const options = this.#options;
    const { engine, needsEvents, minimise } = options;
    const keeps = { recordsSteps: !!engine.confirm, keepsCalls: needsEvents || !!minimise };
    const settings = {
      ...options,
      ...keeps,
      rules: this.#rules,
      keepsCertificate: !!options.onCertificate,
      hasTriedEntries: this.#hasFailure,
    };
    await options.onExecution?.(sections);
    const outcome = await runAsync(checkExecution(sections, settings));
    const { notes, part, harm = null, setting, needsMapping } = outcome;
    const sequel = { harm, setting, needsMapping };
    this.#hasFailure ||= outcome.broken !== undefined;
    if ("ready" in outcome) {
      await this.endBatch();
      if (engine.confirm) this.tally.add({ notes: [{ kind: "tlcNeedsVerify" }] });
      const { counts } = outcome.ready;
      const shown = showCounted(outcome.ready, sequel);
      return await this.#report(this.#nameTrace(sections), { ...counts, notes }, shown, part);
    }
    const { checker } = outcome;
    this.tally.add({ notes });
    const group = groupOf(sections[0]?.header.value);
    const calls = {
      ...this.#nameTrace(sections),
      name: checker.name,
      checker,
      group,
      part,
      sequel,
    };
    // The verdict is known, but `endBatch` reports it only after the engine has confirmed it.
    this.#calls.push(calls);
    this.#eventsWaiting += checker.cluster.spec.steps?.length ?? 0;
  }

  /**
   * Lets the engine check the waiting step traces and confirm the waiting calls, and reports them.
   */
  async endBatch(): Promise<void> {
    const { engine } = this.#options;
    this.#eventsWaiting = 0;
    await this.#ask(
      this.#steps.splice(0),
      (some) => engine.check(some.map(({ trace }) => trace)),
      (loaded, verdict) => this.#resultOfSteps(loaded, verdict),
    );
    await this.#ask(
      this.#calls.splice(0),
      async (some) =>
        (await engine.confirm?.(some.map(({ checker }) => runOf(checker)))) ?? some.map(() => true),
      (calls, isConfirmed) => {
        if (!isConfirmed) throw new Error("TLC and the compiled spec do not allow the same steps");
        return this.#resultOfCalls(calls);
      },
    );
  }

  /**
   * Asks the engine about traces. If it fails on one of them, the others still get their verdicts.
   */
  async #ask<Trace extends Named, Answer>(
    traces: readonly Trace[],
    ask: (some: readonly Trace[]) => Promise<readonly Answer[]>,
    resultOf: (trace: Trace, answer: Answer) => TraceResult,
  ): Promise<void> {
    let answers: readonly Answer[];
    try {
      answers = traces.length === 0 ? [] : await ask(traces);
      if (answers.length !== traces.length) throw new RangeError("a trace got no verdict");
    } catch (error) {
      // Bisect the batch to find the trace on which the engine fails.
      const half = Math.floor(traces.length / 2);
      if (half === 0 || this.#isFatal(error)) return this.#fail(error, traces[0] ?? nameByFile(""));
      await this.#ask(traces.slice(0, half), ask, resultOf);
      return await this.#ask(traces.slice(half), ask, resultOf);
    }
    for (const [position, trace] of traces.entries()) {
      const answer = answers[position] as Answer;
      const result = await this.guarded(trace, async () => resultOf(trace, answer));
      if (result !== undefined) await this.#report(trace, ...result);
    }
  }

  /** Counts the events up to the engine's verdict, and explains a divergence. */
  #resultOfSteps(loaded: LoadedSteps, verdict: Verdict): TraceResult {
    const { trace } = loaded;
    const { eventsChecked, divergence } = verdict;
    const { counts, count, certified } = stepCounter(trace.header, this.#rules);
    if (counts.rules !== null) checkLoadedTrace(trace, counts);
    const names = new Names(trace.header.servers);
    for (const event of trace.events.slice(0, eventsChecked)) count(decodeEvent(names, event));
    const explanation = divergence && {
      ...explain(loaded, divergence, this.#words),
      harm: findHarmInSteps(loaded),
    };
    const part = divergence === null ? { counts: certified(loaded.values) } : NOT_SOUGHT;
    return [counts, { loaded, verdict, explanation }, part];
  }

  #resultOfCalls({ checker: calls, group, part, sequel }: CheckedCalls): TraceResult {
    const { needsEvents } = this.#options;
    if (calls.failure === null && !needsEvents) return [countsOf(calls), undefined, part];
    return [countsOf(calls), showCalls(calls, { group, ...sequel }, () => this.#words), part];
  }

  /** Adds one trace to the result, and reports it to the caller of `checkPaths`. */
  async #report(trace: Named, ...[counts, checked, found]: TraceResult): Promise<void> {
    // A thread and the quick readers of steps have the certificate among their counts.
    const part = requireProvedSpec(trace, found ?? { counts });
    const { minimise, onVerdict, onCertificate, onProgress } = this.#options;
    const minimal = (checked?.explanation && (await minimise?.(checked))) ?? null;
    const explanation = checked?.explanation ? { ...checked.explanation, minimal } : null;
    const divergences = explanation ? [explanation] : [];
    const all = { ...counts, ...part.counts };
    const row = createRow(trace.row, {
      divergence: explanation,
      questions: trace.questions,
      uncertified: all.uncertified,
      assumptions: all.assumptions,
      certifiedLines: all.certifiedLines,
      allow: all.allowed?.map(({ rule }) => rule),
      isCertified: all.certifiedTraces === 1 && !all.uncertified?.length,
    });
    this.tally.add({
      ...all,
      traces: 1,
      divergences,
      malformed: trace.questions ?? [],
      rows: [this.#watch(row)],
    });
    if (part.lines !== undefined) onCertificate?.(part.lines());
    if (checked !== undefined)
      onVerdict?.({
        ...checked,
        explanation,
        certificates: part.counts,
        row,
        allow: row.allow ?? [],
      });
    onProgress?.(this.tally.traces, this.tally.events);
  }

  /** Reports an error in one trace without stopping the check of the others. */
  async guarded<Result>(trace: Named, work: () => Promise<Result>): Promise<Result | undefined> {
    return await work().catch((error: unknown) => void this.#fail(error, trace));
  }

  /**
   * A fault of the environment ends the check. The engine's first few are blamed on their traces.
   */
  #isFatal(error: unknown): boolean {
    const isCausedByTrace = error instanceof EngineError && this.#engineFaults < MAX_ENGINE_FAULTS;
    return error instanceof EnvironmentError && !isCausedByTrace;
  }

  /**
   * Reports a trace as malformed, or as one without a verdict.
   *
   * @throws the error if it ends the whole check
   */
  #fail(error: unknown, trace: Named): void {
    this.#leaveOpen(trace, [...(trace.questions ?? []), this.#toFault(error, trace)]);
  }

  #leaveOpen({ row }: Named, questions: readonly MalformedTrace[]): void {
    this.tally.add({ malformed: questions, rows: [this.#watch(createRow(row, { questions }))] });
  }

  /** A long check need not end before the user hears that its names must be settled. */
  #watch(row: TraceRow): TraceRow {
    const { folder, proposalFile, onNamesQuestion } = this.#options;
    if (this.#hasAsked || !folder || proposalFile || row.causes[0]?.kind !== "names") return row;
    this.#hasAsked = true;
    onNamesQuestion?.(adviseWriting(folder, this.#options));
    return row;
  }

  /** @throws the error if it ends the whole check */
  #toFault(error: unknown, { name }: Named): MalformedTrace {
    if (this.#isFatal(error)) throw error;
    if (error instanceof EngineError) this.#engineFaults++;
    const fault = { ...malformedBy(error, name), ...adviseUnpacking(error, this.#options) };
    if (!(error instanceof HeapFullError)) return fault;
    return { ...fault, message: `${name}: it has no verdict, because ${error.message}.` };
  }
}
