/** From paths to a result: each trace is read, judged and explained, and then added to the result. */
import { EnvironmentError } from "../src/setup/environment-error.ts";
import { lineOfEvent } from "../src/trace/reader.ts";
import { judgeCalls } from "./calls.ts";
import { asEvents } from "./explaining/calls/as-events.ts";
import { explainCall } from "./explaining/calls/explain-call.ts";
import { type Explanation, explain } from "./explaining/explain.ts";
import { rulesIn, type Words } from "./explaining/meanings.ts";
import { type ReadResult, readTraces } from "./files.ts";
import { addEvent, emptyBasis } from "./judging/basis.ts";
import { countRules, noAnswers, noCoverage } from "./judging/coverage.ts";
import { type Engine, EngineError, type Verdict } from "./judging/engine.ts";
import type { Source } from "./reading/lines.ts";
import { type LoadedTrace, malformedBy } from "./reading/traces.ts";
import { type CheckResult, type Counts, Tally } from "./reporting/result.ts";
import type { CallJudge } from "./safety/judge.ts";
import { basisOf, runOf } from "./safety/summary.ts";

export interface CheckOptions {
  readonly engine: Engine;
  readonly words: Words;
  /** Whose own format the files have; by default that of spec/TRACE.md, or by handler. */
  readonly from?: "etcd-raft" | undefined;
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

type Outcome = Judged & { readonly counts: Counts };

/** How many events to have in memory before they are checked. */
const EVENTS_AT_ONCE = 100_000;

/** An engine that fails on more traces than these is itself broken. */
const MAX_ENGINE_FAULTS = 3;

/** Checks the traces of files and folders. @throws EngineError where the engine cannot */
export async function checkPaths(
  paths: readonly (string | Source)[],
  options: CheckOptions,
): Promise<CheckResult> {
  const { engine, from, needsEvents } = options;
  const rules = options.countRules === true ? rulesIn(options.words) : null;
  const streams = needsEvents !== true && from === undefined;
  try {
    const check = new Check(options, rules);
    for await (const read of readTraces(paths, streams ? { engine, rules } : { from }))
      await check.add(read);
    return await check.result();
  } finally {
    await engine.close?.();
  }
}

/** Gives the engine one batch of traces after the other. */
class Check {
  readonly #options: CheckOptions;
  readonly #rules: readonly string[] | null;
  readonly #tally: Tally;
  readonly #started = performance.now();
  /** The batch: steps to be judged, and calls whose steps another engine has to confirm. */
  readonly #steps: (LoadedTrace & { readonly name: string })[] = [];
  readonly #calls: CallJudge[] = [];
  #eventsWaiting = 0;
  #engineFaults = 0;
  #engineMilliseconds = 0;
  /** Whether traces were checked while they were read: then their reading counts as well. */
  #wasStreamed = false;

  constructor(options: CheckOptions, rules: readonly string[] | null) {
    this.#options = options;
    this.#rules = rules;
    this.#tally = new Tally(options.engine.name, rules && noAnswers(rules));
  }

  async add(read: ReadResult): Promise<void> {
    if ("notes" in read) this.#tally.add({ notes: read.notes });
    this.#wasStreamed ||= read.kind === "valid" || read.kind === "calls";
    if (read.kind === "malformed") this.#tally.add({ malformed: [read.malformed] });
    else if (read.kind === "unread") this.#tally.add({ notes: [read.note] });
    else if (read.kind === "trace") {
      this.#steps.push({ ...read.loaded, name: read.loaded.trace.name });
      this.#eventsWaiting += read.loaded.trace.events.length;
    } else if (read.kind === "calls") await this.#judgeCalls(read);
    else {
      // The traces before it are reported before it.
      await this.#endBatch();
      await this.#report(read.name, () => ofValidFile(read));
    }
    if (this.#eventsWaiting >= EVENTS_AT_ONCE) await this.#endBatch();
  }

  async result(): Promise<CheckResult> {
    await this.#endBatch();
    const all = performance.now() - this.#started;
    return this.#tally.result((this.#wasStreamed ? all : this.#engineMilliseconds) / 1000);
  }

  async #judgeCalls({ name, sections }: ReadResult & { kind: "calls" }): Promise<void> {
    const { engine, from, strict = false, needsEvents, minimise } = this.#options;
    const recordsSteps = engine.confirm !== undefined;
    const keepsCalls = needsEvents === true || minimise !== undefined;
    const options = { name, strict, recordsSteps, keepsCalls, rules: this.#rules };
    try {
      const { judge, notes } = await judgeCalls(sections, from, options);
      this.#tally.add({ notes });
      this.#calls.push(judge);
      this.#eventsWaiting += judge.cluster.spec.steps?.length ?? 0;
    } catch (error) {
      this.#fail(error, sections[0]?.file ?? name);
    }
    if (!recordsSteps) await this.#endBatch();
  }

  async #endBatch(): Promise<void> {
    const { engine } = this.#options;
    this.#eventsWaiting = 0;
    await this.#ask(
      this.#steps.splice(0),
      (some) => engine.check(some.map(({ trace }) => trace)),
      (loaded, verdict) => this.#ofSteps(loaded, verdict),
    );
    await this.#ask(
      this.#calls.splice(0),
      async (some) => (await engine.confirm?.(some.map(runOf))) ?? some.map(() => true),
      (judge, isConfirmed) => this.#ofCalls(judge, isConfirmed),
    );
  }

  /** Asks the engine about traces. If it fails on one of them, the others still get their verdicts. */
  async #ask<Trace extends { readonly name: string }, Answer>(
    traces: readonly Trace[],
    ask: (some: readonly Trace[]) => Promise<readonly Answer[]>,
    outcomeOf: (trace: Trace, answer: Answer) => Outcome,
  ): Promise<void> {
    const [first] = traces;
    if (first === undefined) return;
    let answers: readonly Answer[];
    try {
      const started = performance.now();
      answers = await ask(traces);
      this.#engineMilliseconds += performance.now() - started;
      if (answers.length !== traces.length) throw new RangeError("a trace got no verdict");
    } catch (error) {
      const isOfTrace = error instanceof EngineError && this.#engineFaults < MAX_ENGINE_FAULTS;
      if (error instanceof EnvironmentError && !isOfTrace) throw error;
      const half = traces.length >> 1;
      if (half > 0) {
        await this.#ask(traces.slice(0, half), ask, outcomeOf);
        return await this.#ask(traces.slice(half), ask, outcomeOf);
      }
      this.#engineFaults++;
      return this.#fail(error, first.name);
    }
    for (const [place, trace] of traces.entries())
      await this.#report(trace.name, () => outcomeOf(trace, answers[place] as Answer));
  }

  #ofSteps(loaded: LoadedTrace, verdict: Verdict): Outcome {
    const { trace } = loaded;
    const { eventsChecked, divergence } = verdict;
    const rules = this.#rules && noAnswers(this.#rules);
    if (rules !== null) countRules(trace, divergence?.event ?? eventsChecked, rules);
    const counts = { coverage: noCoverage(), rules, basis: emptyBasis(trace.header) };
    for (const event of trace.events.slice(0, eventsChecked)) {
      counts.coverage[event.action]++;
      addEvent(counts.basis, event);
    }
    const explanation = divergence && explain(loaded, divergence, this.#options.words);
    return { loaded, verdict, explanation, counts };
  }

  #ofCalls(judge: CallJudge, isConfirmed: boolean): Outcome {
    if (!isConfirmed)
      throw new EngineError("TLC and the compiled spec do not allow the same steps");
    const { name, failure, coverage, rules, cluster } = judge;
    const loaded = asEvents(judge, failure !== null || this.#options.needsEvents === true);
    const explanation = failure && explainCall(judge, failure, loaded, this.#options.words);
    const divergence = explanation && { ...explanation, event: loaded.trace.events.length - 1 };
    const verdict = { trace: name, eventsChecked: judge.calls, divergence };
    const counts = { coverage, rules, basis: basisOf(judge), differences: cluster.notes.all };
    return { loaded, verdict, explanation, calls: judge, counts };
  }

  /** Adds a trace to the result. An error while it is explained costs no other trace its verdict. */
  async #report(name: string, outcomeOf: () => Outcome): Promise<void> {
    const { minimise, onVerdict, onProgress } = this.#options;
    let outcome: Outcome;
    try {
      outcome = outcomeOf();
    } catch (error) {
      return this.#fail(error, name);
    }
    const explanation = outcome.explanation && {
      ...outcome.explanation,
      minimal: (await minimise?.(outcome)) ?? null,
    };
    const divergences = explanation === null ? [] : [explanation];
    const events = outcome.calls?.events ?? outcome.verdict.eventsChecked;
    this.#tally.add({ ...outcome.counts, traces: 1, events, divergences });
    onVerdict?.({ ...outcome, explanation });
    onProgress?.(this.#tally.traces, this.#tally.events);
  }

  #fail(error: unknown, name: string): void {
    this.#tally.add({ malformed: [malformedBy(error, name).malformed] });
  }
}

function ofValidFile(read: ReadResult & { kind: "valid" }): Outcome {
  const { name, header, events, coverage, rules, basis } = read;
  const placeOf = (event: number) => ({ file: name, line: lineOfEvent(event) });
  return {
    loaded: { trace: { name, header, events: [] }, placeOf },
    verdict: { trace: name, eventsChecked: events, divergence: null },
    explanation: null,
    counts: { coverage, rules, basis },
  };
}
