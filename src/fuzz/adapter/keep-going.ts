/** A search of another Raft that continues after a failure, and groups the failures by their cause. */
import type { Deadline } from "../causes/deadline.ts";
import { Groups, maskValues } from "../causes/groups.ts";
import type { Target } from "../sim/driver/campaign.ts";
import type { Plan } from "../sim/search/search.ts";
import { type Example, explainGroups, type ListedCause, makeExample } from "./cause-rows.ts";
import type { Counterexample } from "./counterexample.ts";
import { Detours } from "./detours.ts";
import { AdapterError } from "./protocol.ts";
import type { RunSummary } from "./runner.ts";
import type { Subject } from "./world.ts";

/** For each cause, the search leaves so much time to shrinking and to the search for harm. */
const MILLISECONDS_FOR_A_CAUSE = 20_000;
/** All causes together get at most this share of the time. */
const SHARE_FOR_CAUSES = 0.4;

/** Each hang costs the whole time limit of an answer. */
const MAX_HANGS = 10;

/** What the checker has asked in runs without a verdict. */
export interface AskedQuestion {
  readonly text: string;
  readonly count: number;
  /** How many runs it took until it was first asked. */
  readonly runs: number;
}

/** It takes the place of a target, and never gives the campaign a failure. */
export class CauseSearch implements Target<RunSummary, never> {
  readonly runner;
  readonly clusterOf;
  /** Why the table may be incomplete. */
  readonly notes: string[] = [];
  readonly #target: Target<RunSummary, Counterexample>;
  readonly #deadline: Deadline;
  readonly #maxReserve: number;
  readonly #onNewCause: (failure: Counterexample, runs: number) => void;
  readonly #groups = new Groups<Example>();
  readonly #detours = new Detours();
  readonly #questions = new Map<string, AskedQuestion>();
  #runs = 0;
  #hangs = 0;

  /** @param deadline for the search and for `explain` together */
  constructor(
    target: Target<RunSummary, Counterexample>,
    deadline: Deadline,
    onNewCause: (failure: Counterexample, runs: number) => void,
  ) {
    this.runner = target.runner;
    this.clusterOf = target.clusterOf;
    this.#target = target;
    this.#deadline = deadline;
    this.#maxReserve = SHARE_FOR_CAUSES * deadline.millisecondsLeft;
    this.#onNewCause = onNewCause;
  }

  get hasFailed(): boolean {
    return this.#groups.all.length > 0;
  }

  get questions(): readonly AskedQuestion[] {
    return [...this.#questions.values()];
  }

  readonly steer = (plan: Plan): Plan => this.#detours.steer(plan, this.#runs);

  isOver(): boolean {
    const reserve = Math.min(this.#maxReserve, MILLISECONDS_FOR_A_CAUSE * this.#groups.all.length);
    return this.#deadline.millisecondsLeft <= reserve || this.#hangs === MAX_HANGS;
  }

  async take(run: RunSummary, plan: Plan): Promise<null> {
    this.#runs++;
    const failure = await this.#target.take(run, plan);
    if (run.question !== undefined) this.#noteQuestion(run.question);
    if (failure === null) return null;

    const key = run.cause ?? failure.property;
    this.#detours.note(key, failure, run.moves);
    if (this.#groups.add(makeExample(key, failure))) this.#onNewCause(failure, this.#runs);

    if (failure.property === "NeverHangs" && ++this.#hangs === MAX_HANGS)
      this.notes.push(`The search ended after ${MAX_HANGS} hangs, because each takes much time.`);
    return null;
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
  async explain(subject: Subject, harmMoves: number): Promise<readonly ListedCause[]> {
    const [question] = this.questions;
    if (question !== undefined && !this.hasFailed) throw new AdapterError(question.text);

    const deadline = this.#deadline;
    const { clusterOf } = this;
    const causes = await explainGroups(subject, this.#groups.all, {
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
