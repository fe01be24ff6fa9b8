/** The result of `lockstep replay`, as text and as JSON. */

import type { Action } from "../../core/index.ts";
import { contrast } from "../../support/contrast.ts";
import { RAFT_ACTIONS } from "../../trace/format.ts";
import type { Difference, StepDivergence } from "./cluster.ts";
import type { ReplayStep } from "./take-step.ts";

/** The first step of an execution in which the core differs from the spec. */
export interface ReplayDivergence {
  readonly file: string;
  /** The line where the state or the event begins. */
  readonly line: number;
  /** The number of the behavior in TLC's file, from 1; null for a trace. */
  readonly behaviour: number | null;
  /** In a behavior, the number of the state after the step. In a trace, the event's seq. */
  readonly step: number;
  /** Null if the initial state differs. */
  readonly server: string | null;
  readonly action: Action | "Init";
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly kind: StepDivergence["kind"];
  /** Never empty. */
  readonly differences: readonly Difference[];
}

/** The result of one behavior or trace. */
export interface Replayed {
  readonly kind: "behaviour" | "trace";
  /** The actions that the core took, the diverging one included, in their order. */
  readonly actions: readonly Action[];
  readonly divergence: ReplayDivergence | null;
}

/** The parameters of a step for a report, without the unused ones. */
export function parametersOf(step: ReplayStep): Readonly<Record<string, unknown>> {
  return {
    ...(step.received === null ? {} : { message: step.received }),
    ...(step.command === null ? {} : { command: step.command }),
    ...(step.index === 0 ? {} : { index: step.index }),
    ...(step.round === 0 ? {} : { round: step.round }),
    ...(step.peer === null ? {} : { peer: step.peer }),
    ...(step.slice ?? {}),
  };
}

/** A file or path that could not be replayed. */
export interface MalformedInput {
  readonly file: string;
  /** From 1; 0 for the whole file. */
  readonly line: number;
  readonly message: string;
}

/** The totals of a replay. */
export interface ReplayResult {
  readonly behaviours: number;
  readonly traces: number;
  readonly steps: number;
  readonly valid: number;
  readonly invalid: number;
  /** The rule that was removed from the core; null for none. */
  readonly forgotten: string | null;
  /** How often each action was taken. */
  readonly coverage: Readonly<Record<string, number>>;
  readonly stepsPerSecond: number;
  readonly divergences: readonly ReplayDivergence[];
  readonly malformed: readonly MalformedInput[];
}

/** Adds up the results of behaviors and traces. */
export class ReplayTally {
  readonly #coverage = new Map<Action, number>(RAFT_ACTIONS.map((action) => [action, 0]));
  readonly #divergences: ReplayDivergence[] = [];
  readonly #malformed: MalformedInput[] = [];
  readonly #counts = { behaviour: 0, trace: 0 };
  steps = 0;

  get executions(): number {
    return this.#counts.behaviour + this.#counts.trace;
  }

  add({ kind, actions, divergence }: Replayed): void {
    this.#counts[kind]++;
    this.steps += actions.length;
    for (const action of actions) {
      this.#coverage.set(action, (this.#coverage.get(action) ?? 0) + 1);
    }
    if (divergence !== null) this.#divergences.push(divergence);
  }

  addMalformed(malformed: MalformedInput): void {
    this.#malformed.push(malformed);
  }

  result(forgotten: string | null, seconds: number): ReplayResult {
    return {
      behaviours: this.#counts.behaviour,
      traces: this.#counts.trace,
      steps: this.steps,
      valid: this.executions - this.#divergences.length,
      invalid: this.#divergences.length,
      forgotten,
      coverage: Object.fromEntries(this.#coverage),
      stepsPerSecond: Math.round(this.steps / Math.max(seconds, 0.001)),
      divergences: this.#divergences,
      malformed: this.#malformed,
    };
  }
}

/** Describes a divergence for the user. */
export function divergenceText(divergence: ReplayDivergence): string {
  const { file, line, behaviour, step, server, action } = divergence;
  const where = behaviour === null ? `${server} #${step}` : `behavior ${behaviour}, state ${step}`;
  const parameters = Object.entries({
    ...(behaviour === null || server === null ? {} : { server }),
    ...divergence.parameters,
  }).map(([name, value]) => `${name} = ${typeof value === "string" ? value : brief(value)}`);
  return [
    `FAILED  ${file}:${line}  ${where}: ${action}${parameters.length === 0 ? "" : `(${parameters.join(", ")})`}`,
    `  ${KINDS[divergence.kind]}`,
    ...divergence.differences.flatMap(differenceLines),
    "",
  ].join("\n");
}

const KINDS: Readonly<Record<ReplayDivergence["kind"], string>> = {
  notSent: "no server sent the message",
  notEnabled: "the core does not allow the action",
  mismatch: "the core has a different result",
};

function differenceLines({ name, recorded, core }: Difference): readonly string[] {
  const texts = contrast(writeValue(recorded), writeValue(core), MAX_VALUE_CHARACTERS);
  return [`  differs   ${name}`, `    recorded   ${texts[0]}`, `    core       ${texts[1]}`];
}

const MAX_VALUE_CHARACTERS = 400;

function writeValue(value: unknown): string {
  return JSON.stringify(value) ?? "nothing";
}

function brief(value: unknown): string {
  const text = writeValue(value);
  return text.length <= MAX_VALUE_CHARACTERS ? text : `${text.slice(0, MAX_VALUE_CHARACTERS)}…`;
}
