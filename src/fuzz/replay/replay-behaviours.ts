/** Replays behaviors of TLC in the core, and compares every state. */

import type { Action, Rules } from "../../core/index.ts";
import type { BehaviourReader, BehaviourState } from "./behaviours.ts";
import { type Difference, ReplayCluster, type StepDivergence } from "./cluster.ts";
import { ReplayInputError } from "./inputs.ts";
import { parametersOf, type ReplayDivergence, type Replayed } from "./report.ts";
import { isSame, SERVER_VARIABLES } from "./server-state.ts";
import type { ReplayStep } from "./take-step.ts";

/**
 * Replays the behaviors of a file in order, one state at a time. After a divergence, the rest of
 * that behavior is skipped.
 *
 * @param rules the core's rules: Raft's own, or with one removed
 * @throws ReplayInputError if the file has no behavior, or one that cannot be read
 */
export async function* replayBehaviours(
  file: string,
  reader: BehaviourReader,
  rules: Rules,
): AsyncGenerator<Replayed> {
  let replay: BehaviourReplay | null = null;
  let number = 0;
  for await (const state of reader.read(file)) {
    if (state.number === 1) {
      if (replay !== null) yield replay.result();
      number++;
      replay = new BehaviourReplay(file, number, state, rules);
    } else {
      replay?.take(state);
    }
  }
  if (replay === null) {
    const expected = "neither a trace (its first line a header) nor an output of TLC with states";
    throw new ReplayInputError(file, 0, `it holds no behavior: it is ${expected}. Check the path`);
  }
  yield replay.result();
}

/** The replay of one behavior. */
class BehaviourReplay {
  readonly #file: string;
  readonly #number: number;
  readonly #cluster: ReplayCluster;
  readonly #actions: Action[] = [];
  #before: BehaviourState;
  #divergence: ReplayDivergence | null = null;

  constructor(file: string, number: number, initial: BehaviourState, rules: Rules) {
    this.#file = file;
    this.#number = number;
    this.#cluster = new ReplayCluster(initial.servers, rules);
    this.#before = initial;
    const differences = initial.servers.flatMap((server) => this.#differencesOf(initial, server));
    if (differences.length > 0) this.#diverge(initial, null, { kind: "mismatch", differences });
  }

  take(state: BehaviourState): void {
    const { step } = state;
    if (this.#divergence !== null || step === null) return;
    this.#actions.push(step.action);
    const divergence = this.#cluster.take(step, {
      sent: state.sent,
      nextIndexOf: (server, peer) => state.variables.nextIndex.get(server)?.[peer] ?? null,
      differences: () => this.#stateDifferences(state, step),
    });
    if (divergence !== null) this.#diverge(state, step, divergence);
    this.#before = state;
  }

  result(): Replayed {
    return { kind: "behaviour", actions: this.#actions, divergence: this.#divergence };
  }

  /** Compares the acting server, and also the others if the step has changed any variable. */
  #stateDifferences(state: BehaviourState, step: ReplayStep): readonly Difference[] {
    const isUnchanged = SERVER_VARIABLES.every(
      (name) => state.variables[name] === this.#before.variables[name],
    );
    if (isUnchanged) return this.#differencesOf(state, step.server);
    return state.servers.flatMap((server) => this.#differencesOf(state, server));
  }

  #differencesOf(state: BehaviourState, server: string): readonly Difference[] {
    const core = this.#cluster.stateOf(server);
    const differences: Difference[] = [];
    for (const name of SERVER_VARIABLES) {
      const recorded = state.variables[name].get(server);
      if (isSame(recorded, core[name])) continue;
      differences.push({ name: `${name}[${server}]`, recorded, core: core[name] });
    }
    return differences;
  }

  #diverge(state: BehaviourState, step: ReplayStep | null, divergence: StepDivergence): void {
    this.#divergence = {
      file: this.#file,
      line: state.line,
      behaviour: this.#number,
      step: state.number,
      server: step?.server ?? null,
      action: step?.action ?? "Init",
      parameters: step === null ? {} : parametersOf(step),
      ...divergence,
    };
  }
}
