import type { TraceAction } from "../src/trace/format.ts";
import { lineOfEvent } from "../src/trace/reader.ts";
import { readEtcdTraces } from "./etcd-raft/read.ts";
import { type Explanation, explain } from "./explaining/explain.ts";
import { rulesIn, type Words } from "./explaining/meanings.ts";
import { countRules, noAnswers, noCoverage, type Tried } from "./judging/coverage.ts";
import { type Engine, EngineError, type RuleCount, type Verdict } from "./judging/engine.ts";
import { type ReadResult, readTraces, type ValidFile } from "./reading/files.ts";
import { listTraces } from "./reading/list.ts";
import type { LoadedTrace, MalformedTrace, TraceToCheck } from "./reading/traces.ts";

/** What came of checking traces. */
export interface CheckResult extends Tried {
  readonly engine: string;
  readonly traces: number;
  /** How many events were held against the spec: of a trace that diverges, up to there. */
  readonly events: number;
  readonly valid: number;
  readonly invalid: number;
  /** Of the engine alone, or with reading where it reads as it checks; 0 where it did nothing. */
  readonly eventsPerSecond: number;
  /** The first divergence of each trace that has one. */
  readonly divergences: readonly Explanation[];
  readonly malformed: readonly MalformedTrace[];
  /** What is worth saying and no fault. */
  readonly notes: readonly string[];
}

export interface CheckOptions {
  readonly engine: Engine;
  readonly words: Words;
  /** Whose own format the files have; by default that of spec/TRACE.md, or by handler. */
  readonly from?: "etcd-raft";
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
}

/** How many events to have in memory before they are checked. */
const EVENTS_AT_ONCE = 100_000;

/** Checks the traces of files and folders. @throws EngineError where the engine cannot */
export async function checkPaths(
  paths: readonly string[],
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

async function filesOf(paths: readonly string[]): Promise<readonly string[]> {
  const files: string[] = [];
  for await (const found of listTraces(paths)) if (found.kind === "file") files.push(found.file);
  return files;
}

/** Whether the compiled spec has judged a trace while it was read, and no other engine is asked. */
function isSettledFor(engine: Engine, { isSettled }: LoadedTrace): boolean {
  return isSettled === true && engine.isCompiledSpec === true;
}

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

  /** Adds what came of a file that was checked while it was read. */
  #take(name: string, { header, events, coverage, rules }: ValidFile): void {
    this.#traces++;
    this.#events += events;
    this.#isInOneGo = true;
    for (const action of Object.keys(this.#coverage) as TraceAction[]) {
      this.#coverage[action] += coverage[action];
    }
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
    if (batch.length === 0) return;
    const { engine, words } = this.#options;
    const started = performance.now();
    const open = batch.filter((loaded) => !isSettledFor(engine, loaded));
    const verdicts = (await engine.check(open.map((loaded) => loaded.trace))).values();
    this.#milliseconds += performance.now() - started;
    this.#isInOneGo ||= open.length < batch.length;
    for (const loaded of batch) {
      const { name, events } = loaded.trace;
      const verdict = isSettledFor(engine, loaded)
        ? { trace: name, eventsChecked: events.length, divergence: null }
        : verdicts.next().value;
      if (verdict === undefined) throw new RangeError(`no verdict on ${loaded.trace.name}`);
      if (loaded.diverges === true && verdict.divergence === null) {
        throw new EngineError(
          `${loaded.trace.name}: no steps of the spec fit a call, and the engine found nothing wrong. ` +
            "This is a fault of Lockstep: please report it with the trace",
        );
      }
      this.#count(loaded.trace, verdict);
      const explanation = await this.#explain(loaded, verdict, words);
      if (explanation !== null) this.#divergences.push(explanation);
      this.#options.onVerdict?.({ loaded, verdict, explanation });
    }
    this.#options.onProgress?.(this.#traces, this.#events);
  }

  async #explain(loaded: LoadedTrace, verdict: Verdict, words: Words): Promise<Explanation | null> {
    if (verdict.divergence === null) return null;
    const explanation = explain(loaded, verdict.divergence, words);
    const minimal = await this.#options.minimise?.({ loaded, verdict, explanation });
    return { ...explanation, minimal: minimal ?? null };
  }

  #count(trace: TraceToCheck, { eventsChecked: events, divergence }: Verdict): void {
    this.#traces++;
    this.#events += events;
    if (this.#rules !== null) countRules(trace, divergence?.event ?? events, this.#rules);
    for (const { action } of trace.events.slice(0, events)) this.#coverage[action]++;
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
      malformed: this.#malformed,
      notes: [...new Set(this.#notes)],
    };
  }
}
