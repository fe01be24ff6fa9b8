/**
 * The whole loop once: an engine explores the smoke model of the spec, z3 proves the spec and the
 * code of its actions, the implementation runs under simulated faults, and each engine checks its
 * steps against the spec.
 */
import type { Divergence, Engine } from "../../../trace-check/index.ts";
import { FAULT_KINDS, type FaultKind } from "../../fuzz/moves/faults.ts";
import {
  type CampaignResult,
  type ExecutionTrace,
  runCampaign,
} from "../../fuzz/targets/core/campaign.ts";
import type { ProofResult } from "../../prove/prover/prove.ts";
import { type Model, readManifest } from "../../tla/model-check/manifest.ts";
import type { ModelVerdict } from "../../tla/model-check/verdict.ts";
import { ACTIONS, type TraceAction } from "../../trace/format.ts";
import { type RunVerdict, runVerdict } from "../command.ts";
import type { CodeProof } from "../prove-code.ts";

export interface LoopOptions {
  readonly runs: number;
  readonly seed: number;
  readonly sizes: readonly number[];
  /** Null: nothing here can run the model, and it is left out. */
  readonly modelEngine: ModelEngine | null;
  /** TLC, for a model that takes `Spec` as it is written. Absent without Java. */
  readonly plainEngine?: ModelEngine | undefined;
  /** Proves Raft.tla. Absent, or with the result null: Java or z3 is missing, and it is left out. */
  readonly prover?: (() => Promise<TimedProof | null>) | undefined;
  /** Proves what clients get. Absent, or with the result null: it is left out. */
  readonly clientProver?: (() => Promise<ClientProof | null>) | undefined;
  /** Proves the code of Raft.tla's actions. Absent, or with the result null: it is left out. */
  readonly codeProver?: (() => Promise<CodeProof | null>) | undefined;
  /** Smoke and the simulator wait for it. They block the thread, so the server would seem silent. */
  readonly download?: Promise<unknown> | undefined;
  /** The engines that check the traces. Without any, only the simulator's own checks run. */
  readonly checkers: readonly Checker[];
  readonly onStage: (line: string) => void;
}

export interface TimedProof extends ProofResult {
  /** The edits of the spec that it ignores. */
  readonly unchecked?: readonly string[];
  readonly seconds: number;
}

export interface ClientProof extends Pick<TimedProof, "obligations" | "notProved" | "seconds"> {
  /** The modules that differ from the record of the proof. Without any, the proof has not run. */
  readonly edited: readonly string[];
}

/** An engine that checks one in `oneIn` executions. */
export interface Checker {
  readonly engine: Engine;
  readonly oneIn: number;
}

/** An engine that explores all states of a model. */
export type ModelEngine = (model: Model) => Promise<ModelVerdict>;

/** One engine's results for the traces that it was given. */
export interface EngineResult {
  readonly engine: string;
  /** False if it has not checked every event of the traces that it was given. */
  isComplete: boolean;
  traces: number;
  events: number;
  invalid: number;
  seconds: number;
}

export interface LoopResult {
  /** Null: it was left out. */
  readonly model: ModelVerdict | null;
  readonly plainModel: ModelVerdict | null;
  readonly proof: TimedProof | null;
  readonly clientProof: ClientProof | null;
  readonly code: CodeProof | null;
  readonly campaign: CampaignResult<Divergence>;
  readonly fuzzSeconds: number;
  readonly engines: readonly EngineResult[];
  /** The kinds of faults and the actions that no execution had. Both lists must be empty. */
  readonly faultsNotSeen: readonly FaultKind[];
  readonly actionsNotTaken: readonly TraceAction[];
  /** The verdict on everything that was checked. */
  readonly verdict: RunVerdict;
}

/** The models that `npm start` explores. */
export const SMOKE_MODEL = "Smoke";
const PLAIN_MODEL = "Plain";

/** Runs all stages at once, so that no core is idle. A failure in one does not stop the others. */
export async function runLoop(options: LoopOptions): Promise<LoopResult> {
  const { modelEngine, plainEngine, prover, clientProver, codeProver } = options;
  const follow = followStages(options.onStage);
  const [model, plainModel = null, proof = null, clientProof = null, code = null, fuzzed] =
    await Promise.all([
      modelEngine && follow(`the model ${SMOKE_MODEL}`, checkSmoke(modelEngine, options)),
      plainEngine && follow(`the model ${PLAIN_MODEL}`, plainEngine(findModel(PLAIN_MODEL))),
      prover && follow("the proof", prover()),
      clientProver && follow("the clients' proof", clientProver()),
      codeProver && follow("the code's proof", codeProver()),
      follow("the runs and their traces", fuzz(options)),
    ]);

  const { faults, actions } = fuzzed.campaign;
  const faultsNotSeen = FAULT_KINDS.filter((kind) => faults[kind] === 0);
  const actionsNotTaken = ACTIONS.filter((action) => actions[action] === 0);
  const coversEverything = faultsNotSeen.length === 0 && actionsNotTaken.length === 0;
  const everyEventChecked = fuzzed.engines.every(
    ({ isComplete, invalid }) => isComplete && invalid === 0,
  );
  // A stage that was left out is null, and fails nothing: the summary names it. The last two
  // clauses prevent a pass of runs that met too little, and of events that no engine has checked.
  const isFaultless =
    (model?.ok ?? true) &&
    (plainModel?.ok ?? true) &&
    (proof === null || proof.notProved.length === 0) &&
    !proof?.unchecked?.length &&
    !clientProof?.notProved.length &&
    (code?.holds ?? true) &&
    fuzzed.campaign.failure === null &&
    coversEverything &&
    everyEventChecked;
  const verdict = runVerdict(isFaultless, fuzzed.campaign.undecided);
  const proofs = { proof, clientProof, code };
  return { model, plainModel, ...proofs, ...fuzzed, faultsNotSeen, actionsNotTaken, verdict };
}

/** Returns a function that waits for a stage, and reports its end. The table has its result. */
function followStages(say: (line: string) => void) {
  let begun = 0;
  let ended = 0;
  return async <Result>(name: string, work: Promise<Result>): Promise<Result> => {
    begun++;
    const result = await work;
    say(`${++ended} of ${begun} ended: ${name}`);
    return result;
  };
}

/** A model of the manifest. */
export function findModel(name: string): Model {
  const model = readManifest().find((each) => each.name === name);
  if (model === undefined) throw new Error(`spec/models/manifest.json has no ${name}.`);
  return model;
}

async function checkSmoke(engine: ModelEngine, options: LoopOptions): Promise<ModelVerdict> {
  await options.download;
  const isBesidePlain = options.plainEngine !== undefined;
  return await engine({ ...findModel(SMOKE_MODEL), isBesidePlain });
}

async function fuzz(options: LoopOptions) {
  const { runs, seed, sizes, checkers } = options;
  await options.download;
  const tallies = checkers.map((checker) => {
    const result: EngineResult = {
      engine: checker.engine.name,
      isComplete: true,
      traces: 0,
      events: 0,
      invalid: 0,
      seconds: 0,
    };
    return { ...checker, result };
  });
  const begin = performance.now();
  // The traces come in batches. This count makes `oneIn` apply across them.
  let tracesBefore = 0;
  // A trace passes if every engine passes it. Otherwise the first divergence is reported.
  const checker = async (traces: readonly ExecutionTrace[]) => {
    const first = new Map<ExecutionTrace, Divergence | null>();
    for (const { engine, oneIn, result } of tallies) {
      const chosen = traces.filter((_, index) => (tracesBefore + index) % oneIn === 0);
      for (const [trace, divergence] of await checkAndCount(engine, chosen, result)) {
        first.set(trace, first.get(trace) ?? divergence);
      }
    }
    tracesBefore += traces.length;
    return traces.map((trace) => ({ divergence: first.get(trace) ?? null }));
  };
  const campaign = await runCampaign<Divergence>({
    seed,
    runs,
    sizes,
    forgotten: null,
    checker: checkers.length === 0 ? null : checker,
    checkEvery: 1,
  });
  const engines = tallies.map(({ result }) => result);
  const checkingSeconds = engines.reduce((sum, { seconds }) => sum + seconds, 0);
  return { campaign, fuzzSeconds: (performance.now() - begin) / 1000 - checkingSeconds, engines };
}

/** Gives each trace with its divergence, and adds what the engine did to `sum`. */
async function checkAndCount(engine: Engine, traces: readonly ExecutionTrace[], sum: EngineResult) {
  const begin = performance.now();
  const verdicts = await engine.check(traces);
  sum.seconds += (performance.now() - begin) / 1000;
  return traces.map((trace, index) => {
    const verdict = verdicts[index];
    if (verdict === undefined) throw new Error(`${engine.name} gave no verdict on ${trace.name}`);
    sum.traces += 1;
    sum.events += verdict.eventsChecked;
    sum.isComplete &&= verdict.eventsChecked === trace.events.length;
    if (verdict.divergence !== null) sum.invalid += 1;
    return [trace, verdict.divergence] as const;
  });
}
