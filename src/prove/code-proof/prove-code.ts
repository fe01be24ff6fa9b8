/**
 * The main file of the proof of the code. The source (program.ts) runs on symbolic values
 * (machine.ts), beside spec/proofs/Code.tla (spec.ts). Each function with a tag (targets.ts) leaves
 * obligations (actions.ts, steps.ts, helpers.ts), which z3 proves (solve.ts).
 */
import { readDeclarations } from "../../tla/declared/declarations.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { scriptOf } from "../prover/script.ts";
import { Solver, type Z3Command } from "../prover/solver.ts";
import type { ProofTree } from "../prover/syntax.ts";
import { digest } from "../prover/terms.ts";
import { branchesOf, deadBranches, type PlacedBranch, type Visit } from "./branches.ts";
import { checkSubset } from "./check-subset.ts";
import { Container, readContainer } from "./container.ts";
import type { Subject } from "./contracts.ts";
import { proveFacts } from "./facts.ts";
import { type Footprint, Footprints } from "./footprints.ts";
import { checkHostCalls } from "./host-calls.ts";
import { and } from "./logic.ts";
import type { Obligation, Taken } from "./machine.ts";
import { checkPages } from "./page-memory.ts";
import { load } from "./program.ts";
import {
  followsAtOnce,
  groupsOf,
  isContradictory,
  isDecided,
  lostOf,
  type SolveOptions,
} from "./solve.ts";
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
  /** With `only`, the queries of a host are left out unless it selects them. */
  readonly skipsQueries?: boolean | undefined;
  /** Another source of PackedEntries. */
  readonly container?: Sources | undefined;
  /** Ends after the first function that is not proved. */
  readonly stopsEarly?: boolean | undefined;
  /** The digests of the functions' obligations that are taken as proved. */
  readonly cache?: ReadonlySet<string> | undefined;
  /** What was proved of another core with the same tools. It counts where the code is the same. */
  readonly earlier?: Readonly<Record<string, ProvedFunction>> | undefined;
  readonly onFunction?: ((result: FunctionResult) => void) | undefined;
  /** Gets the first obligation of a function that is not proved, while the proof goes on. */
  readonly onLost?: (target: string, obligation: Obligation) => void;
}

export interface ProvedFunction {
  readonly obligations: number;
  /** The digest of its obligations. */
  readonly digest: string;
  readonly footprint?: Footprint | undefined;
  /** Branches that its execution reaches, by their ids, with spaces between them. */
  readonly reaches?: string | undefined;
}

export interface FunctionResult extends ProvedFunction, Pick<Target, "name" | "kind" | "action"> {
  readonly place: string;
  readonly isCached: boolean;
  /** The obligations that z3 has not proved. */
  readonly lost: readonly Obligation[];
}

export interface CodeResult {
  readonly functions: readonly FunctionResult[];
  /** No obligation is lost, and no function or branch is missed. */
  readonly holds: boolean;
  /** No function was left out by `only`. */
  readonly isComplete: boolean;
  /** Always empty, since the core may have no `@trusted`. Scripts that read `--json` expect it. */
  readonly trusted: readonly PlacedFunction[];
  /** The functions that no proof has reached. */
  readonly missed: readonly PlacedFunction[];
  /** The branches that no proof has reached, except those of dead-branches.ts. */
  readonly deadBranches?: readonly PlacedBranch[];
  /** The entries of dead-branches.ts that name no such branch. */
  readonly unneededExcuses?: readonly string[];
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
  const packed = options.container ?? readContainer();
  checkSubset(sources, packed);
  checkPages();
  const subject: Subject = { program: load(sources), spec: specOf(tree) };
  const footprints = new Footprints(subject.program.files);
  checkHostCalls(subject.program, readDeclarations(tree));
  const isChosen = ({ name, action = name }: Pick<Target, "name" | "action">) =>
    only === undefined || only.test(name) || only.test(action);
  const container = new Container(subject, packed);
  const all = [...targetsOf(subject), ...container.targets];
  // A host acts on what the queries return, after each call. So a part of the proof that has code
  // of the core has them too. They take little time.
  const hasCode =
    !options.skipsQueries && all.some((each) => each.node !== undefined && isChosen(each));
  const targets = all.filter((each) => isChosen(each) || (hasCode && each.kind === "query"));
  if (targets.length === 0 && !isChosen({ name: FACTS })) {
    throw new RefusedError(`${only?.source} matches no function with @action or @step.`);
  }
  const functions: FunctionResult[] = [];
  const visits: Visit[] = [];
  const files = [...subject.program.files, ...container.program.files];
  const isLost = () => functions.some(({ lost }) => lost.length > 0);
  // The caller's own solver is not among `solvers`, so it is not closed below.
  const length = options.solver ? 0 : options.workers;
  const solvers = Array.from({ length }, () => new Solver(options.z3));
  // All workers share this iterator, so each target is taken once.
  const queue = targets.entries();
  const work = async (solver: Solver) => {
    for (const [index, target] of queue) {
      if (stopsEarly && isLost()) return;
      const { result, visit } = await proveTarget(subject, target, footprints, solver, options);
      // Workers finish in any order, and the index keeps that of the targets.
      functions[index] = result;
      visits[index] = visit;
      onFunction?.(result);
    }
  };
  let branches: Awaited<ReturnType<typeof deadBranches>> = { dead: [], unneeded: [] };
  try {
    const running = options.solver ? [options.solver] : solvers;
    await Promise.all(running.map(work));
    // Only all targets together reach all branches. Unsupported code ends its paths, and hides
    // some.
    if (only === undefined && !isLost() && running[0]) {
      const isImpossible = impossibilityBy(running[0], options.seed ?? 0);
      branches = await deadBranches(branchesOf(files), visits, isImpossible);
    }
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
  const called = new Set(visits.flatMap((visit) => [...visit.called]));
  const missed = functionsLeftOut(files, called);
  // A proof of only some targets cannot reach all functions, so there `missed` does not count.
  const holds = !isLost() && (!isComplete || missed.length + branches.dead.length === 0);
  return {
    functions: functions.map((each, index) => ({
      ...each,
      reaches: [...(visits[index]?.reaches ?? [])].join(" "),
    })),
    holds,
    isComplete,
    trusted: [],
    // Unsupported code ends its paths, so a function that is called after it may look missed.
    missed: isComplete && !isLost() ? missed : [],
    deadBranches: branches.dead,
    unneededExcuses: branches.unneeded,
  };
}

/** Asks z3 whether paths are impossible, once for each condition. */
function impossibilityBy(solver: Solver, seed: number): (taken: Taken) => Promise<boolean> {
  const answers = new Map<string, boolean>();
  return async ({ paths }) => {
    const answer = answers.get(paths.text) ?? (await isContradictory(paths, solver, seed));
    answers.set(paths.text, answer);
    return answer;
  };
}

const specs = new WeakMap<ProofTree, Spec>();

/** A spec keeps what it has translated, so all proofs with one tree share one. */
export function specOf(tree: ProofTree): Spec {
  const spec = specs.getOrInsertComputed(tree, () => new Spec(tree));
  return spec;
}

/**
 * Executes one target, and gives its obligations to z3. The execution is skipped if the code that
 * it ran is unchanged. z3 is skipped if the obligations are.
 */
async function proveTarget(
  { spec }: Subject,
  target: Target,
  footprints: Footprints,
  solver: Solver,
  options: CodeOptions,
): Promise<{ result: FunctionResult; visit: Visit }> {
  const { seed = 0, attempts = DEFAULT_CODE_ATTEMPTS, cache, stopsEarly } = options;
  // A footprint covers only the core.
  const earlier = target.kind === "container" ? undefined : options.earlier?.[target.name];
  if (earlier?.footprint && footprints.hasSame(earlier.footprint)) {
    let taken: Taken[] | undefined;
    const visit = {
      called: new Set(footprints.calledIn(earlier.footprint)),
      reaches: new Set(earlier.reaches?.match(/\S+/g)),
      isSkipped: true,
      taken() {
        taken ??= target.execute().flatMap((each) => each.taken);
        return taken;
      },
    };
    return { result: resultOf(target, { ...earlier, isCached: true, lost: [] }), visit };
  }
  // Do not await between `begin` and `take`. All workers share `footprints` and `run`.
  footprints.begin();
  const executions = target.execute();
  const called = new Set(executions.flatMap((each) => [...each.called]));
  const taken = executions.flatMap((each) => each.taken);
  const footprint = footprints.take(called);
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
    if (isDecided(lost, stopsEarly)) break;
    const found = await lostOf(spec, group, solver, { ...options, seed, attempts });
    if (lost.length === 0 && found[0] !== undefined) options.onLost?.(target.name, found[0]);
    lost.push(...found);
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
  const visit = { called, reaches: new Set<string>(), isSkipped: false, taken: () => taken };
  return { result: resultOf(target, { ...proof, isCached, lost }), visit };
}

function resultOf(
  target: Target,
  proof: Omit<FunctionResult, keyof Target | "place">,
): FunctionResult {
  const { name, kind, action, node } = target;
  const place = node ? placeOf(node) : (target.place ?? "Code.tla");
  return { name, kind, ...(action && { action }), place, ...proof };
}
