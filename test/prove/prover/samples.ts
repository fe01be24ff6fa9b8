/** Random states of a spec, each with what the translation says of it. */
import { branchesOf } from "../../../src/prove/prover/branches.ts";
import { collecting } from "../../../src/prove/prover/definedness.ts";
import { outlineOf } from "../../../src/prove/prover/outline.ts";
import type { State } from "../../../src/prove/prover/states.ts";
import { and, forall, type Term } from "../../../src/prove/prover/terms.ts";
import type { Translator } from "../../../src/prove/prover/translator.ts";
import { type Data, type Fields, Interpretation, NUMBERS, show } from "./interpretation.ts";

export interface Sample {
  readonly state: Fields;
  readonly isReachable: boolean;
  /** The spec's variables after each possible step. */
  readonly successors: readonly Fields[];
  /** The claims that have a value in this state. Most samples have none, to save time. */
  readonly verdicts: Fields;
}

/** Steps that undo progress, or use up the small numbers, are taken rarely, so that a walk gets far. */
const SETBACK = /Timeout|Restart|StepDown|RaiseTerm|Drop|RecordVote|^Confirm/;

/** Walks by the translated actions. It also damages the states, which reaches the rare branches. */
export class Sampler {
  readonly samples: Sample[] = [];
  readonly branches;
  readonly #claims;
  readonly #translator: Translator;
  readonly #world: Interpretation;
  readonly #dialects: readonly Interpretation[];
  #seed: number;

  constructor(translator: Translator, constants: Fields, seed: number, choices: readonly Fields[]) {
    this.#dialects = choices.map((each) => new Interpretation(translator.shapes, each));
    this.#translator = translator;
    this.#seed = seed;
    this.#world = new Interpretation(translator.shapes, constants);
    this.branches = branchesOf(translator, "ProofNext").map((branch) => {
      const needs = and(...branch.needs);
      const search = this.#world.search(branch.parameters, branch.guard);
      return {
        ...branch,
        search,
        defined: branch.needs.map((f) => forall(needs.free, f)),
        isTaken: false,
        uses: 0,
      };
    });
    const { axioms, types, lemmas, consequences } = outlineOf(translator.syntax);
    this.#claims = [...axioms, ...types, ...lemmas, ...consequences].map((name) => {
      const needs: Term[] = [];
      const formula = collecting(needs, () => translator.formula(name, { now: translator.state }));
      return { name, formula, needs };
    });
  }

  /** Samples states that enable a new branch, and a few others. `isChecked` adds claims at the end. */
  walk(steps: number, isChecked: boolean): void {
    const [init] = branchesOf(this.#translator, "ProofInit");
    let state = this.#after({}, init?.next ?? new Map(), true);
    if (this.samples.length === 0) this.#sample(state, true, false, { ProofInit: true });
    for (const branch of this.branches) branch.uses = 0;
    for (let step = 0; step < steps; step++) {
      for (const each of [state, this.#damaged(state)]) {
        this.#world.enter(each);
        const isNew = this.branches.some(({ isTaken, search }) => !isTaken && search(() => true));
        if (isNew || (isChecked && [1, 2, 4, 8, 16, 32].includes(step) && each !== state))
          this.#sample(each, each === state, false);
      }
      state = this.#step(state);
    }
    if (!isChecked) return;
    for (const each of [state, this.#damaged(state)]) this.#sample(each, each === state, true);
  }

  #random(below: number): number {
    this.#seed = (this.#seed * 48271) % 2147483647;
    return this.#seed % below;
  }

  #step(state: Fields): Fields {
    this.#world.enter(state);
    const failed = new Set<object>();
    for (let tries = 0; tries < 5000 && failed.size < this.branches.length; tries++) {
      const branch = this.branches[this.#random(this.branches.length)];
      if (branch === undefined || (SETBACK.test(branch.action) && this.#random(25) > 0)) continue;
      // Otherwise the actions that are always enabled would take most steps.
      if (this.#random(1 + branch.uses) > 0 || failed.has(branch)) continue;
      failed.add(branch);
      let choices = 0;
      branch.search(() => ++choices < 0);
      if (choices === 0) continue;
      choices = this.#random(choices);
      branch.search(() => choices-- === 0);
      const next = this.#after(state, branch.next, true);
      const changed = Object.entries(next).filter(
        ([name, data]) => show(data) !== show(state[name] ?? 0),
      );
      if (changed.length > 0 && changed.every(([, data]) => isSmall(data))) {
        branch.uses += SETBACK.test(branch.action) ? 10 : 1;
        return next;
      }
    }
    return state;
  }

  #after(state: Fields, next: State, hasGhosts: boolean): Fields {
    const { state: unchanged, ghosts } = this.#translator;
    const entries = [...next]
      .filter(([name]) => hasGhosts || !ghosts.has(name))
      .map(([name, value]) => [
        name,
        value === unchanged.get(name) ? state[name] : this.#world.valueOf(value),
      ]);
    return Object.fromEntries(entries);
  }

  /** Changes some numbers and votes, and makes some followers leaders. */
  #damaged(state: Fields): Fields {
    const damageElement = (data: Data): Data => {
      if (typeof data !== "object" || this.#random(3) > 0) return data;
      // A waiting read becomes due, and one of the terms in a message changes.
      if ("committedBefore" in data && "round" in data) return { ...data, round: 0, index: 0 };
      if ("earlierTermsEnd" in data) return asSoleVoter(data);
      if (!("type" in data)) return data;
      if (data.type === "Commit" && this.#random(2) === 0) return withOtherTerms(data);
      const terms = Object.keys(data).filter((key) => /term$/i.test(key));
      return {
        ...data,
        [terms[this.#random(terms.length)] ?? "term"]: this.#random(NUMBERS.length - 1),
      };
    };
    const damage = (data: Data): Data => {
      if (typeof data === "number")
        return this.#random(4) === 0 ? this.#random(Math.max(data, 1) + 1) : data;
      if ((data === "a" || data === "Nil") && this.#random(2) === 0) return "b";
      if (data === "Follower" && this.#random(2) === 0) return "Leader";
      if (typeof data !== "object" || "0" in data) return data;
      if (data instanceof Set) return new Set([...data].map(damageElement));
      if (Array.isArray(data)) return data.map(damage);
      return Object.fromEntries(Object.entries(data).map(([key, each]) => [key, damage(each)]));
    };
    return damage(state) as Fields;
  }

  #sample(state: Fields, isReachable: boolean, isChecked: boolean, known: Fields = {}): void {
    const world = this.#world;
    world.enter(state);
    const hold = (all: readonly Term[]) => all.every((f) => world.valueOf(f));
    // In an action TLC evaluates both sides of `GoesByApplied(s) \/ X`, so X needs a value anyway.
    const isDefinedIn = (dialect: Interpretation) => {
      dialect.enter(state);
      return this.branches.every(({ defined }) => defined.every((f) => dialect.valueOf(f)));
    };
    if (!isReachable && !this.#dialects.every(isDefinedIn)) return;
    const successors: Fields[] = [];
    for (const branch of this.branches) {
      branch.search(() => {
        branch.isTaken = true;
        return successors.push(this.#after(state, branch.next, false)) < 0;
      });
    }
    const claims = isChecked ? this.#claims.filter(({ needs }) => isReachable || hold(needs)) : [];
    const verdicts = Object.fromEntries(
      claims.map(({ name, formula }) => [name, world.valueOf(formula)]),
    );
    this.samples.push({ state, isReachable, successors, verdicts: { ...known, ...verdicts } });
  }
}

/** A status of SafeClients, as that of the first leader and only voter. It confirms its own read. */
function asSoleVoter(status: Fields): Fields {
  const voters = new Set([status.server as Data]);
  const latest = { ...(status.latest as Fields), voters, newVoters: new Set<Data>() };
  return { ...status, leads: true, term: 1, lastIndex: 0, commitIndex: 0, latest };
}

/** A snapshot whose entries conflict with the log that they came from. */
function withOtherTerms(message: Fields): Fields {
  const entries = (message.entries as Fields[]).map((entry) => ({
    ...entry,
    term: entry.term === 1 ? 2 : 1,
  }));
  return { ...message, entries };
}

/** One more step leaves every number and length within NUMBERS. */
function isSmall(data: Data): boolean {
  const most = NUMBERS.length - 2;
  if (typeof data !== "object") return typeof data !== "number" || data <= most;
  if (Array.isArray(data) && data.length > most) return false;
  return (data instanceof Set ? [...data] : Object.values(data)).every(isSmall);
}
