import { EnvironmentError } from "../src/setup/environment-error.ts";
import type { TraceAction } from "../src/trace/format.ts";
import { lineOfEvent } from "../src/trace/reader.ts";
import { type CallExecution, judgeCalls } from "./calls.ts";
import { asEvents } from "./explaining/calls/as-events.ts";
import { explainCall } from "./explaining/calls/explain-call.ts";
import { type Explanation, explain } from "./explaining/explain.ts";
import { rulesIn, type Words } from "./explaining/meanings.ts";
import { type ReadResult, readEtcdTraces, readTraces, type ValidFile } from "./files.ts";
import { addEvent, type Basis, emptyBasis, joinBases } from "./judging/basis.ts";
import { countRules, noAnswers, noCoverage, type Tried } from "./judging/coverage.ts";
import { type Engine, EngineError, type RuleCount, type Verdict } from "./judging/engine.ts";
import type { Source } from "./reading/lines.ts";
import { listTraces } from "./reading/list.ts";
import {
  type LoadedTrace,
  type MalformedTrace,
  malformedBy,
  type TraceToCheck,
} from "./reading/traces.ts";
import { type CheckResult, joinDifferences, printable } from "./reporting/result.ts";
import type { CallJudge } from "./safety/judge.ts";
import type { Difference } from "./safety/notes.ts";
import { basisOf, runOf } from "./safety/summary.ts";

export interface CheckOptions {
  readonly engine: Engine;
  readonly words: Words;
  /** Whose own format the files have; by default that of spec/TRACE.md, or by handler. */
  readonly from?: "etcd-raft";
  /** Whether a safe difference from the paper fails. */
  readonly strict?: boolean;
  /** Count what the rules answered, which takes the compiled spec through every trace once more. */
  readonly countRules?: boolean;
  /** Gets every trace with its verdict, and what there is to say of a divergence. */
  readonly onVerdict?: (judged: Judged) => void;
  /** Writes the fewest events that still diverge to a file, and says where and how many. */
  readonly minimise?: (judged: Judged) => Promise<Explanation["minimal"]>;
  /**
   * Whether `onVerdict` needs the events of valid traces: then every trace is held in memory.
   * Otherwise an engine that can checks a file as it reads it, and its trace has no events.
   */
  readonly needsEvents?: boolean;
  /** Gets how far the check is. */
  readonly onProgress?: (traces: number, events: number) => void;
}

/** One trace, its verdict, and the explanation of its divergence. */
export interface Judged {
  readonly loaded: LoadedTrace;
  readonly verdict: Verdict;
  readonly explanation: Explanation | null;
  /** The judge of a trace by handler. Its events then stand for the calls that the judge kept. */
  readonly calls?: CallJudge;
}

/** How many events to have in memory before they are checked. */
const EVENTS_AT_ONCE = 100_000;

/** Checks the traces of files and folders. @throws EngineError where the engine cannot */
export async function checkPaths(
  paths: readonly (string | Source)[],
  options: CheckOptions,
): Promise<CheckResult> {
  const { engine } = options;
  const rules = options.countRules === true ? rulesIn(options.words) : null;
  const isWhole = options.needsEvents === true || options.from !== undefined;
  if (!isWhole) await engine.expect?.(await filesOf(paths));
  try {
    const streaming = { engine: isWhole ? {} : engine, rules };
    const traces =
      options.from === undefined ? readTraces(paths, streaming) : readEtcdTraces(paths);
    const tally = new Tally(options, rules);
    for await (const result of traces) await tally.add(result);
    return await tally.result();
  } finally {
    await engine.close?.();
  }
}

async function filesOf(paths: readonly (string | Source)[]): Promise<readonly string[]> {
  const files: string[] = [];
  for await (const found of listTraces(paths)) if (found.kind === "file") files.push(found.file);
  return files;
}

/** An engine that fails on more traces than these is itself broken. */
const MAX_ENGINE_FAULTS = 3;

/** Adds up what the engine says of one batch after the other. */
class Tally {
  readonly #malformed: MalformedTrace[] = [];
  readonly #notes: string[] = [];
  readonly #options: CheckOptions;
  readonly #coverage = noCoverage();
  readonly #rules: Record<string, RuleCount> | null;
  readonly #started = performance.now();
  readonly #divergences: Explanation[] = [];
  readonly #waiting: LoadedTrace[] = [];
  /** Executions by handler that another engine has still to confirm. */
  readonly #unconfirmed: { readonly name: string; readonly judge: CallJudge }[] = [];
  #differences: readonly Difference[] = [];
  #basis = emptyBasis();
  #engineFaults = 0;
  #eventsWaiting = 0;
  #traces = 0;
  #events = 0;
  #milliseconds = 0;
  /** Whether files were checked while they were read: then their reading counts as well. */
  #isInOneGo = false;

  constructor(options: CheckOptions, rules: readonly string[] | null) {
    this.#options = options;
    this.#rules = rules === null ? null : noAnswers(rules);
  }

  async add(result: ReadResult): Promise<void> {
    if ("notes" in result) this.#notes.push(...result.notes);
    if (result.kind === "malformed") this.#malformed.push(result.malformed);
    else if (result.kind === "unread") this.#notes.push(result.note);
    else if (result.kind === "calls") await this.#judge(result.execution);
    else if (result.kind === "checked") {
      // Those before it are told before it.
      await this.#checkWaiting();
      this.#take(result.name, result.check);
    } else {
      this.#waiting.push(result.loaded);
      this.#eventsWaiting += result.loaded.trace.events.length;
      if (this.#eventsWaiting >= EVENTS_AT_ONCE) await this.#checkWaiting();
    }
  }

  async #judge(execution: CallExecution): Promise<void> {
    const { engine, strict = false, needsEvents = false, minimise } = this.#options;
    const { name, sections } = execution;
    const recordsSteps = engine.confirm !== undefined;
    try {
      const keepsCalls = needsEvents || minimise !== undefined;
      const { judge, notes } = await judgeCalls(execution, {
        strict,
        recordsSteps,
        keepsCalls,
        rules: this.#rules,
      });
      this.#notes.push(...notes);
      this.#unconfirmed.push({ name, judge });
      this.#eventsWaiting += judge.cluster.spec.steps?.length ?? 0;
    } catch (error) {
      this.#malformed.push(malformedBy(error, sections[0]?.file ?? name).malformed);
    }
    if (!recordsSteps || this.#eventsWaiting >= EVENTS_AT_ONCE) await this.#checkWaiting();
  }

  async #confirm(): Promise<void> {
    const { engine, words, needsEvents = false } = this.#options;
    const confirm = async (some: readonly { name: string; judge: CallJudge }[]) =>
      (await engine.confirm?.(some.map(({ name, judge }) => runOf(name, judge)))) ??
      some.map(() => true);
    for (const [{ name, judge }, isConfirmed] of await this.#isolated(
      this.#unconfirmed.splice(0),
      confirm,
    )) {
      const judged = this.#guarded(name, (): Judged => {
        if (!isConfirmed)
          throw new EngineError("TLC and the compiled spec do not allow the same steps");
        const { failure } = judge;
        const loaded = asEvents(name, judge, failure !== null || needsEvents);
        const explanation = failure && explainCall(judge, failure, loaded, words);
        const divergence = explanation && { ...explanation, event: loaded.trace.events.length - 1 };
        return {
          loaded,
          verdict: { trace: name, eventsChecked: judge.calls, divergence },
          explanation,
          calls: judge,
        };
      });
      if (judged === null) continue;
      this.#addUp(judge.calls, judge.coverage, basisOf(judge));
      this.#differences = joinDifferences([
        ...this.#differences,
        ...judge.cluster.notes.all.values(),
      ]);
      await this.#report(judged);
    }
  }

  /** Asks an engine about traces. If it fails on one of them, the others still get their answers. */
  async #isolated<Trace extends { readonly name: string }, Answer>(
    traces: readonly Trace[],
    ask: (some: readonly Trace[]) => Promise<readonly Answer[]>,
  ): Promise<(readonly [Trace, Answer])[]> {
    const [first] = traces;
    if (first === undefined) return [];
    try {
      const answers = await ask(traces);
      if (answers.length !== traces.length) throw new RangeError("a trace got no verdict");
      return traces.map((trace, place) => [trace, answers[place] as Answer]);
    } catch (error) {
      const isOfTrace =
        error instanceof EngineError
          ? this.#engineFaults < MAX_ENGINE_FAULTS
          : !(error instanceof EnvironmentError);
      if (!isOfTrace) throw error;
      const half = traces.length >> 1;
      if (half > 0)
        return [
          ...(await this.#isolated(traces.slice(0, half), ask)),
          ...(await this.#isolated(traces.slice(half), ask)),
        ];
      this.#engineFaults++;
      this.#malformed.push(malformedBy(error, first.name).malformed);
      return [];
    }
  }

  #guarded(name: string, make: () => Judged): Judged | null {
    try {
      return make();
    } catch (error) {
      this.#malformed.push(malformedBy(error, name).malformed);
      return null;
    }
  }

  async #report(judged: Judged): Promise<void> {
    const { minimise, onVerdict } = this.#options;
    const explanation = judged.explanation && {
      ...judged.explanation,
      minimal: (await minimise?.(judged)) ?? null,
    };
    if (explanation !== null) this.#divergences.push(explanation);
    onVerdict?.({ ...judged, explanation });
  }

  /** Counts a trace that was checked while it was read. */
  #addUp(events: number, coverage: Tried["coverage"], basis: Basis): void {
    this.#traces++;
    this.#events += events;
    this.#isInOneGo = true;
    this.#basis = joinBases(this.#basis, basis);
    for (const action of Object.keys(this.#coverage) as TraceAction[])
      this.#coverage[action] += coverage[action];
  }

  #take(name: string, { header, events, coverage, rules, basis }: ValidFile): void {
    this.#addUp(events, coverage, basis);
    for (const [rule, count] of Object.entries(rules ?? {})) {
      const sum = this.#rules?.[rule];
      if (sum === undefined) continue;
      sum.granted += count.granted;
      sum.refused += count.refused;
    }
    this.#options.onVerdict?.({
      loaded: {
        trace: { name, header, events: [] },
        placeOf: (event) => ({ file: name, line: lineOfEvent(event) }),
      },
      verdict: { trace: name, eventsChecked: events, divergence: null },
      explanation: null,
    });
    this.#options.onProgress?.(this.#traces, this.#events);
  }

  async #checkWaiting(): Promise<void> {
    const batch = this.#waiting.splice(0);
    this.#eventsWaiting = 0;
    if (batch.length + this.#unconfirmed.length === 0) return;
    const { engine, words } = this.#options;
    const started = performance.now();
    const named = batch.map((loaded) => ({ name: loaded.trace.name, loaded }));
    const verdicts = await this.#isolated(named, (some) =>
      engine.check(some.map(({ loaded }) => loaded.trace)),
    );
    this.#milliseconds += performance.now() - started;
    for (const [{ name, loaded }, verdict] of verdicts) {
      const judged = this.#guarded(name, () => ({
        loaded,
        verdict,
        explanation: verdict.divergence && explain(loaded, verdict.divergence, words),
      }));
      if (judged === null) continue;
      this.#count(loaded.trace, verdict);
      await this.#report(judged);
    }
    await this.#confirm();
    this.#options.onProgress?.(this.#traces, this.#events);
  }

  #count(trace: TraceToCheck, { eventsChecked: events, divergence }: Verdict): void {
    this.#traces++;
    this.#events += events;
    if (this.#rules !== null) countRules(trace, divergence?.event ?? events, this.#rules);
    const basis = emptyBasis(trace.header);
    for (const event of trace.events.slice(0, events)) {
      this.#coverage[event.action]++;
      addEvent(basis, event);
    }
    this.#basis = joinBases(this.#basis, basis);
  }

  async result(): Promise<CheckResult> {
    await this.#checkWaiting();
    const invalid = this.#divergences.length;
    const elapsed = this.#isInOneGo ? performance.now() - this.#started : this.#milliseconds;
    return {
      engine: this.#options.engine.name,
      traces: this.#traces,
      events: this.#events,
      valid: this.#traces - invalid,
      invalid,
      coverage: this.#coverage,
      rules: this.#rules,
      eventsPerSecond: elapsed === 0 ? 0 : Math.round((1000 * this.#events) / elapsed),
      divergences: this.#divergences,
      malformed: this.#malformed.map((each) => ({ ...each, message: printable(each.message) })),
      differences: this.#differences,
      basis: this.#basis,
      notes: [...new Set(this.#notes)],
    };
  }
}
