/**
 * The main file of the proof of the code. The source (program.ts) runs on symbolic values
 * (machine.ts), beside spec/proofs/Code.tla (spec.ts). Each function with a tag (targets.ts) leaves
 * obligations (actions.ts, steps.ts, helpers.ts), which z3 proves (solve.ts).
 */
import type { ts } from "ts-morph";
import { RefusedError } from "../engine/errors.ts";
import { scriptOf } from "../prover/script.ts";
import { Solver, type Z3Command } from "../prover/solver.ts";
import type { ProofTree } from "../prover/syntax.ts";
import { digest } from "../prover/terms.ts";
import { Container, readContainer } from "./container.ts";
import type { Subject } from "./contracts.ts";
import { proveFacts } from "./facts.ts";
import { type Footprint, Footprints } from "./footprints.ts";
import { checkHostCalls } from "./host-calls.ts";
import { and } from "./logic.ts";
import type { Obligation } from "./machine.ts";
import { load } from "./program.ts";
import { followsAtOnce, groupsOf, lostOf, type SolveOptions } from "./solve.ts";
import { placeOf, type Sources } from "./source.ts";
import { Spec } from "./spec.ts";
import { functionsLeftOut, type PlacedFunction, type Target, targetsOf } from "./targets.ts";

export const DEFAULT_CODE_ATTEMPTS = 3;

/** The name under which the facts of CodeLemmas.tla are proved. */
export const FACTS = "CodeLemmas";

export interface CodeOptions extends Pick<SolveOptions, "onAnswer" | "proved"> {
  readonly z3: Z3Command;
  readonly workers: number;
  /** A z3 that is running already, in place of the workers. It is left running. */
  readonly solver?: Solver | undefined;
  readonly seed?: number | undefined;
  readonly attempts?: number | undefined;
  /** Selects by the name of the function, or of its action. */
  readonly only?: RegExp | undefined;
  /** Another source of PackedEntries. */
  readonly container?: Sources | undefined;
  /** Ends after the first function that is not proved. */
  readonly stopsEarly?: boolean | undefined;
  /** The digests of the functions' obligations that are taken as proved. */
  readonly cache?: ReadonlySet<string> | undefined;
  /** What was proved of another core with the same tools. It counts where the code is the same. */
  readonly earlier?: Readonly<Record<string, ProvedFunction>> | undefined;
  readonly onFunction?: ((result: FunctionResult) => void) | undefined;
}

export interface ProvedFunction {
  readonly obligations: number;
  /** The digest of its obligations. */
  readonly digest: string;
  readonly footprint?: Footprint | undefined;
}

export interface FunctionResult extends ProvedFunction, Pick<Target, "name" | "kind" | "action"> {
  readonly place: string;
  readonly isCached: boolean;
  /** The obligations that z3 has not proved. */
  readonly lost: readonly Obligation[];
}

export interface CodeResult {
  readonly functions: readonly FunctionResult[];
  /** No obligation is lost, and no function is missed. */
  readonly holds: boolean;
  /** No function was left out by `only`. */
  readonly isComplete: boolean;
  /** The functions with `@trusted`. */
  readonly trusted: readonly PlacedFunction[];
  /** The functions that no proof has reached. */
  readonly missed: readonly PlacedFunction[];
}

/**
 * Proves a copy of the core.
 *
 * @param tree spec/proofs/CodeLemmas.tla
 * @throws RefusedError for code that cannot be loaded
 */
export async function proveCode(
  sources: Sources,
  tree: ProofTree,
  options: CodeOptions,
): Promise<CodeResult> {
  const { only, stopsEarly, onFunction } = options;
  const subject: Subject = { program: load(sources), spec: specOf(tree) };
  const footprints = new Footprints(subject.program.files);
  checkHostCalls(subject.program);
  const isChosen = ({ name, action = name }: Pick<Target, "name" | "action">) =>
    only === undefined || only.test(name) || only.test(action);
  const container = new Container(subject, options.container ?? readContainer());
  const targets = [...targetsOf(subject), ...container.targets].filter(isChosen);
  if (targets.length === 0 && !isChosen({ name: FACTS })) {
    throw new RefusedError(`${only?.source} matches no function with @action or @step.`);
  }
  const functions: FunctionResult[] = [];
  const called = new Set<ts.Node>();
  const isLost = () => functions.some(({ lost }) => lost.length > 0);
  // The caller's own solver is not among `solvers`, so it is not closed below.
  const length = options.solver ? 0 : options.workers;
  const solvers = Array.from({ length }, () => new Solver(options.z3));
  // All workers share this iterator, so each target is taken once.
  const queue = targets.entries();
  const work = async (solver: Solver) => {
    for (const [index, target] of queue) {
      if (stopsEarly && isLost()) return;
      const result = await proveTarget(subject, target, { called, footprints }, solver, options);
      // Workers finish in any order, and the index keeps that of the targets.
      functions[index] = result;
      onFunction?.(result);
    }
  };
  try {
    await Promise.all((options.solver ? [options.solver] : solvers).map(work));
  } finally {
    await Promise.all(solvers.map((solver) => solver.close()));
  }
  const isStopped = stopsEarly === true && isLost();
  if (isChosen({ name: FACTS }) && !isStopped) {
    const result = { name: FACTS, kind: "helper", ...(await proveFacts(tree, options)) } as const;
    functions.push(result);
    onFunction?.(result);
  }
  const isComplete = only === undefined && !isStopped;
  const files = [...subject.program.files, ...container.program.files];
  const { trusted, missed } = functionsLeftOut(files, called);
  // A proof of only some targets cannot reach all functions, so there `missed` does not count.
  const holds = !isLost() && (!isComplete || missed.length === 0);
  // A refusal ends its paths, so a function behind one may look missed although the code calls it.
  return { functions, holds, isComplete, trusted, missed: isComplete && !isLost() ? missed : [] };
}

const specs = new WeakMap<ProofTree, Spec>();

/** A spec keeps what it has translated, so all proofs with one tree share one. */
export function specOf(tree: ProofTree): Spec {
  const spec = specs.get(tree) ?? new Spec(tree);
  specs.set(tree, spec);
  return spec;
}

/**
 * Executes one target, and gives its obligations to z3. The execution is skipped if the code that
 * it ran is unchanged. z3 is skipped if the obligations are. It adds the functions that have run to
 * `called`.
 */
async function proveTarget(
  { spec }: Subject,
  target: Target,
  { called, footprints }: { called: Set<ts.Node>; footprints: Footprints },
  solver: Solver,
  options: CodeOptions,
): Promise<FunctionResult> {
  const { seed = 0, attempts = DEFAULT_CODE_ATTEMPTS, cache, stopsEarly } = options;
  // A footprint covers only the core.
  const earlier = target.kind === "container" ? undefined : options.earlier?.[target.name];
  if (earlier?.footprint && footprints.hasSame(earlier.footprint)) {
    // Without this, the functions that only this target reaches would count as missed.
    for (const node of footprints.calledIn(earlier.footprint)) called.add(node);
    return resultOf(target, { ...earlier, isCached: true, lost: [] });
  }
  // Do not await between `begin` and `take`. All workers share `footprints` and `run`.
  footprints.begin();
  const executions = target.execute();
  const calledHere = new Set(executions.flatMap((each) => [...each.called]));
  for (const node of calledHere) called.add(node);
  const footprint = footprints.take(calledHere);
  const obligations = executions.flatMap((each) => each.obligations);
  const groups = groupsOf(obligations);
  // A group shares its hypotheses, so the first obligation has those of all.
  const scripts = groups.map((group) =>
    digest(scriptOf(group[0]?.given ?? [], [and(...group.map(({ goal }) => goal))])),
  );
  const whole = digest(`${target.name} ${scripts.join()}`);
  const isCached = cache?.has(whole) === true;
  const lost: Obligation[] = [];
  for (const group of isCached ? [] : groups) {
    if (stopsEarly && lost.length > 0) break;
    lost.push(...(await lostOf(spec, group, solver, { ...options, seed, attempts })));
  }
  if (!isCached && lost.length === 0) {
    // Hypotheses that contradict each other would prove everything. One execution of a `@step` may
    // well be impossible, so the target is lost only if none can return.
    let isVacuous = true;
    for (const { neverReturns } of executions) {
      isVacuous &&= await followsAtOnce(neverReturns, solver, seed);
    }
    const [first] = executions;
    if (isVacuous && first) lost.push({ ...first.neverReturns, name: "some call of it returns" });
  }
  const proof = { obligations: obligations.length, digest: whole, footprint };
  return resultOf(target, { ...proof, isCached, lost });
}

function resultOf(
  target: Target,
  proof: Omit<FunctionResult, keyof Target | "place">,
): FunctionResult {
  const { name, kind, action, node } = target;
  const place = node ? placeOf(node) : (target.place ?? "Code.tla");
  return { name, kind, ...(action && { action }), place, ...proof };
}
