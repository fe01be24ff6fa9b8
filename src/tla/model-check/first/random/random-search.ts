/** The random behaviors of one command. Nothing that they find counts until an engine confirms it. */
import { endingAtSignal } from "../../../../support/exit-on-signals.ts";
import { EvaluationError, RefusedError } from "../../../engine/errors.ts";
import { parseState } from "../../../engine/printed-value.ts";
import { engineValueOf } from "../../../engine/read-value.ts";
import type { State } from "../../../engine/spec.ts";
import { MissingModuleError, MistakeError, UnreadError } from "../../../parser/mistake.ts";
import { findSchedule } from "../../counterexample.ts";
import type { Model } from "../../manifest.ts";
import type { ModelVerdict } from "../../verdict.ts";
import type { Planned } from "../plan.ts";
import { HARM, STRONG_SIGNS } from "../properties.ts";
import type { SpecEdits } from "../spec-edits.ts";
import type { Past } from "./behavior.ts";
import {
  addNewActions,
  type Cluster,
  ClusterLoader,
  findCluster,
  type LoadedCluster,
  listClusters,
} from "./cluster.ts";
import { type Found, writeFoundModel } from "./found-model.ts";
import { type Lemma, LemmaWatch } from "./lemma-watch.ts";
import { LEMMA, listProperties, type Roamed, type RoamOptions, roam } from "./roam.ts";
import { shrink } from "./shrink.ts";

/** The steps of all behaviors from the first state, unless `--random-steps` is given. */
export const RANDOM_STEPS = 200_000;

/** The search from one early sign gets this share of the steps. */
const SHARE_OF_SIGN = 0.1;

/** The search with backlogs gets so many times the steps. */
const SHARE_OF_BACKLOGS = 2;

/** The search for a lost lemma gets this share of the steps. Each of its steps costs more. */
const SHARE_OF_LEMMA = 0.5;

/** A step that must also be tested against `Next` costs about so many others. */
const COST_OF_GUARD = 4;

/** What the random behaviors have covered. */
export interface RandomCoverage {
  behaviors: number;
  /** Those that have committed an entry, and have had at least two leaders. */
  eventful: number;
  steps: number;
  /** The sizes of the clusters. */
  readonly servers: number[];
  /** How often they have taken each new action, and Timeout. Empty without a new action. */
  readonly taken: Record<string, number>;
  /** A sentence for each part that was not searched. */
  readonly gaps: string[];
}

/** The chosen engine's verdict on a behavior that was found. */
export interface Confirmation {
  readonly model: Model;
  readonly verdict: ModelVerdict;
}

/** What the search for a lost lemma has found. */
export interface Aimed {
  readonly harm: Confirmation | null;
  /** The steps of the shortest behavior that violates the lemma. Null if none does. */
  readonly stepsToLemma: number | null;
}

export interface RandomOptions {
  readonly edits: SpecEdits;
  readonly scratch: string;
  readonly randomSteps: number;
  readonly check: (model: Model) => Promise<ModelVerdict>;
  /** Called before a search, with what it is about to do. */
  readonly announce: (line: string) => void;
}

export class RandomSearch {
  readonly coverage: RandomCoverage = {
    behaviors: 0,
    eventful: 0,
    steps: 0,
    servers: [],
    taken: {},
    gaps: [],
  };
  readonly #planned: readonly Planned[];
  readonly #options: RandomOptions;
  readonly #loader: ClusterLoader;
  /** What the behaviors from the first state have found besides harm. Null until they have run. */
  #others: { cluster: LoadedCluster; roamed: Roamed }[] | null = null;
  /** The clusters that have had their behaviors with backlogs, by name. */
  readonly #hadBacklogs = new Set<string>();

  constructor(planned: readonly Planned[], options: RandomOptions) {
    this.#planned = planned;
    this.#options = options;
    this.#loader = new ClusterLoader(options.edits.folders, options.scratch);
  }

  /** Goes on from the last state of a model's counterexample. Null unless that ends in harm. */
  async findHarmAfter(signed: Planned, sign: ModelVerdict): Promise<Confirmation | null> {
    const { edits, randomSteps } = this.#options;
    const { result, lastState, counterexample } = sign;
    if (result !== "fail" || lastState === undefined || randomSteps === 0) return null;
    const cluster = await this.#load(findCluster(signed, edits.folders));
    if (cluster === null) return null;

    const [origin = {}] = listInitialStates(cluster);
    const printed = parseState(lastState);
    const schedule = findSchedule(printed) ?? [];
    for (const [name, value] of printed)
      if (!schedule.includes(name)) origin[name] = engineValueOf(value, cluster.modelValues);

    const name = `${signed.model.name} from that sign`;
    const roamed = await this.#roam(name, cluster, [origin], randomSteps * SHARE_OF_SIGN);
    const harm = await this.#confirmHarm(cluster, roamed, { name, beginsAtInit: false });
    if (harm === null || harm.verdict.result !== "fail") return harm;
    const rest = harm.verdict.counterexample
      .slice(1)
      .map((step, at) => ({ ...step, number: counterexample.length + at + 1 }));
    return { ...harm, verdict: { ...harm.verdict, counterexample: [...counterexample, ...rest] } };
  }

  /** Searches from the first state, in each cluster. A second call does nothing. */
  async findHarm(): Promise<Confirmation | null> {
    const { edits, randomSteps } = this.#options;
    if (this.#others !== null || randomSteps === 0) return null;
    this.#others = [];
    const clusters = listClusters(this.#planned, edits.folders);
    const weights = clusters.reduce((sum, each) => sum + weigh(each), 0);
    for (const each of clusters) {
      const cluster = await this.#load(each);
      if (cluster === null) continue;
      const name = nameCluster(cluster);
      const origins = listInitialStates(cluster);
      const roamed = await this.#roam(
        name,
        cluster,
        origins,
        (randomSteps * weigh(each)) / weights,
      );
      const harm = await this.#confirmHarm(cluster, roamed, { name, beginsAtInit: true });
      if (harm !== null) return harm;
      this.#others.push({ cluster, roamed });
    }
    return null;
  }

  /**
   * A strong sign nearly always has harm behind it. So its cluster gets a further search from the
   * first state, in which many old messages arrive.
   */
  async findRareHarm(signed: Planned, sign: string): Promise<Confirmation | null> {
    const { edits, randomSteps } = this.#options;
    if (!STRONG_SIGNS.includes(sign) || randomSteps === 0) return null;
    const cluster = await this.#load(findCluster(signed, edits.folders));
    if (cluster === null) return null;
    const name = `${nameCluster(cluster)}, with backlogs`;
    if (this.#hadBacklogs.has(name)) return null;
    this.#hadBacklogs.add(name);

    const steps = randomSteps * SHARE_OF_BACKLOGS;
    const roamed = await this.#roam(name, cluster, listInitialStates(cluster), steps, {
      hasBacklogs: true,
    });
    return await this.#confirmHarm(cluster, roamed, { name, beginsAtInit: true });
  }

  /**
   * Looks for a violation of a lemma from the first state, and goes on from there to harm. Null if
   * no cluster can evaluate the lemma.
   */
  async aimAt(lost: Lemma): Promise<Aimed | null> {
    const { edits, scratch, randomSteps } = this.#options;
    const clusters = listClusters(this.#planned, edits.folders).filter(
      ({ hasExtensions }) => lost.proof === (hasExtensions ? "RaftComplete" : "Raft"),
    );
    const weights = clusters.reduce((sum, each) => sum + weigh(each), 0);
    const lengths: number[] = [];
    let aimed: Aimed | null = null;
    for (const each of randomSteps === 0 ? [] : clusters) {
      const cluster = await this.#load(each);
      if (cluster === null) continue;
      const watch = await this.#noteFailure(cluster, `${lost.lemma} cannot be evaluated`, () =>
        LemmaWatch.load(lost, cluster, { folders: edits.folders, scratch }),
      );
      if (watch === null) return aimed;
      const name = `${nameCluster(cluster)}, aimed at ${lost.lemma}`;
      const steps = (randomSteps * SHARE_OF_LEMMA * weigh(each)) / weights;
      const roamed = await this.#roam(name, cluster, listInitialStates(cluster), steps, { watch });
      const violation = roamed.violations.get(LEMMA);
      if (violation !== undefined) lengths.push(violation.steps.length);
      const harm = await this.#confirmHarm(cluster, roamed, { name, beginsAtInit: true });
      aimed = { harm, stepsToLemma: lengths.length === 0 ? null : Math.min(...lengths) };
      if (harm !== null) break;
    }
    return aimed;
  }

  /** The early signs that only `findHarm` has seen, and then an expression without a value. */
  async *confirmOthers(known: readonly string[]): AsyncGenerator<Confirmation> {
    const reported = [...known];
    for (const { cluster, roamed } of this.#others ?? []) {
      const where = { name: nameCluster(cluster), beginsAtInit: true };
      for (const [sign, past] of roamed.violations) {
        if (reported.includes(sign)) continue;
        reported.push(sign);
        this.#loader.resume(cluster);
        yield await this.#confirm(cluster, sign, past, where);
      }
    }
    for (const { cluster, roamed } of this.#others ?? []) {
      if (roamed.error === null) continue;
      const { origin, steps } = roamed.error.past;
      const states = [origin, ...steps.map(({ state }) => state)];
      const name = nameCluster(cluster);
      const failed = await this.#check(cluster, {
        name,
        states,
        beginsAtInit: true,
        checked: HARM,
      });
      if (failed.verdict.result !== "pass") return yield failed;
      this.#noteGap(cluster, `Some behaviors ended early: ${roamed.error.message}`);
    }
  }

  /** Null if this cluster cannot run. A user's edit of a first model may not fit our moves. */
  async #load(cluster: Cluster | null): Promise<LoadedCluster | null> {
    if (cluster === null) return null;
    return await this.#noteFailure(cluster, "No behavior could run", async () => {
      const loaded = await this.#loader.load(addNewActions(cluster, this.#options.edits));
      if (!loaded.spec.assumptions.every((holds) => holds()))
        throw new RefusedError("An ASSUME is false.");
      if (listInitialStates(loaded).length === 0) throw new RefusedError("Init has no state.");
      return loaded;
    });
  }

  /** Null, with a note, if the engine cannot run what is loaded. */
  async #noteFailure<T>(cluster: Cluster, what: string, load: () => Promise<T>): Promise<T | null> {
    try {
      return await load();
    } catch (error) {
      const ours = [RefusedError, EvaluationError, MistakeError, UnreadError, MissingModuleError];
      if (!ours.some((kind) => error instanceof kind)) throw error;
      this.#noteGap(cluster, `${what}: ${(error as Error).message}`);
      return null;
    }
  }

  #noteGap(cluster: Cluster, sentence: string): void {
    const gap = `${nameCluster(cluster)}: ${sentence.replaceAll("\n", " ")}`;
    if (!this.coverage.gaps.includes(gap)) this.coverage.gaps.push(gap);
  }

  async #roam(
    name: string,
    cluster: LoadedCluster,
    origins: readonly State[],
    steps: number,
    kinds: RoamOptions = {},
  ): Promise<Roamed> {
    const hasGuard = cluster.configuration.overrides.some((it) => it.name === "CalmStepIsAllowed");
    const bound = Math.ceil(steps / (hasGuard ? COST_OF_GUARD : 1));
    this.#options.announce(`${name}: ${bound.toLocaleString("en-US")} random steps`);
    const roamed = await endingAtSignal(() => roam(cluster, origins, bound, kinds));
    const { coverage } = this;
    coverage.behaviors += roamed.behaviors;
    coverage.eventful += roamed.eventful;
    coverage.steps += roamed.steps;
    for (const [action, count] of roamed.taken)
      coverage.taken[action] = (coverage.taken[action] ?? 0) + count;
    if (!coverage.servers.includes(cluster.size)) coverage.servers.push(cluster.size);
    return roamed;
  }

  async #confirmHarm(cluster: LoadedCluster, { violations }: Roamed, where: Where) {
    const harm = [...violations].find(([name]) => HARM.includes(name));
    return harm === undefined ? null : await this.#confirm(cluster, ...harm, where);
  }

  async #confirm(cluster: LoadedCluster, violated: string, past: Past, where: Where) {
    const property = listProperties(cluster.spec).find(({ name }) => name === violated);
    if (property === undefined) throw new Error(`${violated} is no property of the cluster.`);
    const states = [past.origin, ...shrink(cluster.spec, past, property).map((it) => it.state)];
    const { model, verdict } = await this.#check(cluster, {
      ...where,
      states,
      checked: [violated],
    });
    if (verdict.result !== "pass") return { model, verdict };

    const problem = `A random behavior violates ${violated}, but the spec's next-state relation does not allow its steps. Each action of Reaction must be in that relation.`;
    const failed = { result: "error", ok: false, checked: [], warnings: [] } as const;
    return { model, verdict: { ...verdict, ...failed, problems: [problem] } };
  }

  async #check(cluster: LoadedCluster, found: Found): Promise<Confirmation> {
    const model = writeFoundModel(cluster, found, this.#options.scratch);
    return { model, verdict: await this.#options.check(model) };
  }
}

type Where = Pick<Found, "name" | "beginsAtInit">;

/** Most harm shows with three servers, and in fewer steps than with more. */
function weigh({ size }: Cluster): number {
  return size === 3 ? 2 : 1;
}

function nameCluster({ size, hasExtensions }: Cluster): string {
  return `Random behaviors of ${size} servers${hasExtensions ? " with extensions" : ""}`;
}

function listInitialStates({ spec }: LoadedCluster): State[] {
  const states: State[] = [];
  spec.init?.(spec.blank(), (state) => states.push(spec.copy(state)));
  return states;
}
