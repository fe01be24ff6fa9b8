/** A search of another Raft that continues after a failure. */

import type { Causes, Grouping } from "../../../engine/causes.ts";
import type { Deadline } from "../../../engine/deadline.ts";
import { maskValues } from "../../../engine/groups.ts";
import type { MoveTarget, Plan } from "../../../moves/planner.ts";
import type { Counterexample } from "../counterexample/counterexample.ts";
import { AdapterError } from "../protocol/protocol.ts";
import type { Subject } from "../world/world.ts";
import type { AdapterTarget } from "./campaign.ts";
import { type Example, explainGroups, type ListedCause, makeExample } from "./cause-rows.ts";
import { Detours } from "./detours.ts";
import type { RunSummary } from "./runner.ts";

/** For each cause, the search leaves so much time to shrinking and to the search for harm. */
const MILLISECONDS_FOR_A_CAUSE = 20_000;

/** Each hang costs the whole time limit of an answer. */
const MAX_HANGS = 10;

/** What the checker has asked in runs without a verdict. */
export interface AskedQuestion {
  readonly text: string;
  readonly count: number;
  /** How many runs it took until it was first asked. */
  readonly runs: number;
}

/** The runner has named the cause of each failure already. */
export function groupFailures(
  onNew: (failure: Counterexample, runs: number) => void,
): Grouping<Example> {
  return {
    identify: (example) => example,
    millisecondsForEach: MILLISECONDS_FOR_A_CAUSE,
    onNew: ({ counterexample }, runs) => onNew(counterexample, runs),
  };
}

/**
 * An adapter whose later runs go past its frequent failures.
 *
 * For example, a lost vote ends every second run. Later runs waive that rule, so they can go on to
 * a stall behind it. The table then has a row for each.
 */
export class SkippingTarget implements MoveTarget<RunSummary, Example> {
  readonly runner;
  readonly planner;
  /** Why the table may be incomplete. */
  readonly notes: string[] = [];
  hasFailed = false;
  readonly #target: AdapterTarget;
  readonly #detours = new Detours();
  readonly #questions = new Map<string, AskedQuestion>();
  #runs = 0;
  #hangs = 0;

  constructor(target: AdapterTarget) {
    this.runner = target.runner;
    this.planner = target.planner;
    this.#target = target;
    this.planner.steer = (plan) => this.#detours.steer(plan, this.#runs);
  }

  get questions(): readonly AskedQuestion[] {
    return [...this.#questions.values()];
  }

  isOver(): boolean {
    return this.#hangs === MAX_HANGS;
  }

  async take(run: RunSummary, plan: Plan): Promise<Example | null> {
    this.#runs++;
    const failure = await this.#target.take(run, plan);
    if (run.question !== undefined) this.#noteQuestion(run.question);
    if (failure === null) return null;

    const key = run.cause ?? failure.property;
    this.#detours.note(key, failure, run.moves);
    this.hasFailed = true;

    if (failure.property === "NeverHangs" && ++this.#hangs === MAX_HANGS)
      this.notes.push(`The search ended after ${MAX_HANGS} hangs, because each takes much time.`);
    return makeExample(key, failure);
  }

  /** An adapter that breaks the protocol ends the search. The failures before that still count. */
  endWith(error: unknown): void {
    if (!(error instanceof AdapterError && this.hasFailed)) throw error;
    this.notes.push(`The search ended early. ${error.message}`);
  }

  /**
   * Shrinks one failure of each cause, and searches for its harm.
   *
   * @throws AdapterError with a question, if no run has failed and some have no verdict
   */
  async explain(
    subject: Subject & { readonly deadline: Deadline },
    { groups }: Causes<Example>,
    harmMoves: number,
  ): Promise<readonly ListedCause[]> {
    const { deadline } = subject;
    const [question] = this.questions;
    if (question !== undefined && !this.hasFailed) throw new AdapterError(question.text);

    const { clusterOf } = this.planner;
    const causes = await explainGroups(subject, groups, {
      deadline,
      harmMoves,
      clusterOf,
    });
    for (const [index, { counterexample }] of causes.entries())
      if (counterexample.warning !== null)
        this.notes.push(`Row ${index + 1}: ${counterexample.warning}`);
    if (deadline.wasReached)
      this.notes.push("With more time, schedules may get shorter, and more harm may be found.");
    return causes;
  }

  #noteQuestion(text: string): void {
    const key = maskValues(text.split("\n", 1)[0] ?? "");
    const known = this.#questions.get(key) ?? { text, count: 0, runs: this.#runs };
    this.#questions.set(key, { ...known, count: known.count + 1 });
  }
}
