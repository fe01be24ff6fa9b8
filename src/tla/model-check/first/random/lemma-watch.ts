/**
 * Evaluates a lemma of a proof along random behaviors. A lemma reads the proof's ghosts, so this
 * computes them too, from the proof's notes. It only steers the search: no verdict rests on it.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseConfiguration } from "../../../compiler/configuration.ts";
import { generate } from "../../../compiler/generate.ts";
import { readTokens, type Unit } from "../../../edits/outline.ts";
import { type Modules, Uses } from "../../../edits/uses.ts";
import { equal } from "../../../engine/compare.ts";
import { EvaluationError } from "../../../engine/errors.ts";
import { tuple } from "../../../engine/functions.ts";
import { constantsOf, loadSpec } from "../../../engine/load.ts";
import type { CompiledSpec, State } from "../../../engine/spec.ts";
import type { Value } from "../../../engine/values.ts";
import { readTree } from "../../../parser/in-node.ts";
import { readModules } from "../../../setup/read-modules.ts";
import type { Past } from "./behavior.ts";
import type { LoadedCluster } from "./cluster.ts";

/** A claim of a proof in spec/proofs, such as `Raft`. */
export interface Lemma {
  readonly proof: string;
  readonly lemma: string;
}

const MODULE = "MCRandomCalmGhosts";

/** A ghost has a value for each term and each index. A behavior that goes further is not watched. */
const GREATEST = 12;

/** The values that a parameter of a note can have in a step of `s`, by its name. */
const DOMAINS: Readonly<Record<string, string>> = {
  s: "Server",
  p: "Server",
  m: "{each \\in messages : each.to = s}",
  index: "1 .. Len(log[s])",
  command: "{log'[s][i].command : i \\in {Len(log'[s])} \\ {0}}",
};

export class LemmaWatch {
  readonly #spec: CompiledSpec;
  /** The variables of the spec. Each other one is a ghost. */
  readonly #variables: readonly string[];
  /** Each state of a behavior with its ghosts. Null if those have no value. */
  readonly #states = new WeakMap<State, State | null>();

  private constructor(spec: CompiledSpec, variables: readonly string[]) {
    this.#spec = spec;
    this.#variables = variables;
  }

  /** @throws RefusedError, or an error of the parser, if the engine cannot run the proof's text */
  static async load(
    { proof, lemma }: Lemma,
    cluster: LoadedCluster,
    { folders, scratch }: { readonly folders: readonly string[]; readonly scratch: string },
  ): Promise<LemmaWatch> {
    const root = `${proof}Proof`;
    const { text, config, variables } = writeGhosts(root, lemma, readModules(root, folders));
    writeFileSync(join(scratch, `${MODULE}.tla`), text);
    const { constants } = cluster.configuration;
    const own = [...constants].filter(([name]) => !/^s\d$/.test(name));
    const configuration = { ...parseConfiguration(config), constants: new Map(own) };
    const code = generate({ spec: await readTree(MODULE, [scratch, ...folders]), configuration });
    const spec = loadSpec(code, constantsOf(configuration.constants, cluster.modelValues));
    return new LemmaWatch(spec, variables);
  }

  /** Whether the lemma holds after the steps from `known` on. It does wherever it has no value. */
  holds({ origin, steps }: Past, known: number): boolean {
    const spec = this.#spec;
    let before = this.#states.getOrInsertComputed(origin, () => this.#begin());
    try {
      for (const { state } of steps.slice(0, known)) before = this.#advance(before, state);
      for (const { state } of steps.slice(known)) {
        const [now, next] = [before, this.#advance(before, state)];
        if (now === null || next === null) return true;
        if (!spec.stepProperties.every((each) => each.holds(now, next))) return false;
        before = next;
      }
      const last = before;
      return last === null || spec.invariants.every((each) => each.holds(last));
    } catch (error) {
      if (error instanceof EvaluationError) return true;
      throw error;
    }
  }

  #begin(): State | null {
    let first: State | null = null;
    this.#spec.init?.(this.#spec.blank(), (state) => {
      first = this.#spec.copy(state);
    });
    return first;
  }

  #advance(before: State | null, state: State): State | null {
    if (before === null) return null;
    if (this.#states.has(state)) return this.#states.get(state) ?? null;
    // It stays null if a note has no value.
    this.#states.set(state, null);
    const spec = this.#spec;
    const [now, after] = [spec.copy(before), spec.copy(before)];
    for (const name of this.#variables) after[name] = state[name] as Value;
    now.ghostsTarget = tuple(this.#variables.map((name) => state[name] as Value));
    const ghosts = spec.variables.filter(
      (name) => name !== "ghostsTarget" && !this.#variables.includes(name),
    );
    // One step may have several notes, each for its own ghosts.
    spec.next?.(now, spec.blank(), (next) => {
      for (const name of ghosts)
        if (!equal(next[name] as Value, now[name] as Value)) after[name] = next[name] as Value;
    });
    this.#states.set(state, after);
    return after;
  }
}

/** A module whose step goes to the state in `ghostsTarget`, and takes a note that fits that step. */
function writeGhosts(root: string, lemma: string, modules: Modules) {
  const uses = new Uses(modules);
  const scope = uses.scope(root);
  const isOfProof = ({ module }: Unit) => /(Proof|Lemmas)$/.test(module);
  const all = [...scope.values()];
  const declared = all.filter(({ kind }) => kind === "variable");
  const variables = declared.filter((unit) => !isOfProof(unit)).map(({ name }) => name);
  const ghosts = declared.filter(isOfProof).map(({ name }) => name);

  const notes = Map.groupBy(
    all.filter((unit) => isOfProof(unit) && /^(Also)?Note[A-Z]/.test(unit.name)),
    ({ name }) => name.replace(/^(Also)?Note/, ""),
  );
  const starts = [...notes].flatMap(([action, units]) => (action.endsWith("Init") ? units : []));
  const steps = [...notes].flatMap(([action, units]) => {
    const parameters = units.slice(0, 1).flatMap((unit) => listParameters(unit, modules));
    if (action.endsWith("Init") || !parameters.every((name) => name in DOMAINS)) return [];
    const words = [...uses.reach(units)].flatMap((unit) => unit.words).join(" ");
    const kept = ghosts.filter((name) => !new RegExp(`\\b${name} '`).test(words));
    const binders = parameters.map((name) => `\\E ${name} \\in ${DOMAINS[name]} : `).join("");
    const calls = [action, ...units.map(({ name }) => name)].map(
      (name) => `${name}(${parameters})`,
    );
    return `     \\/ ${binders}${calls.join(" /\\ ")} /\\ UNCHANGED <<${kept}>>`;
  });

  const hasMembers = scope.has("Configurations");
  const [claim] = uses.find(root, [lemma]);
  const isOfStep = claim !== undefined && uses.isAction(claim);
  const text = [
    `---- MODULE ${MODULE} ----`,
    `EXTENDS ${root}`,
    "VARIABLE ghostsTarget",
    ...(hasMembers ? ["CONSTANT c1", "GhostsCommands == Configurations \\cup {c1}"] : []),
    `GhostsNumbers == 0 .. ${GREATEST}`,
    `GhostsInit == ${["ProofInit", ...starts.map(({ name }) => name), "ghostsTarget = 0"].join(" /\\ ")}`,
    "GhostsNext ==",
    ...variables.map((name, at) => `  /\\ ${name}' = ghostsTarget[${at + 1}]`),
    "  /\\ UNCHANGED ghostsTarget",
    "  /\\ \\/ FALSE",
    ...steps,
    `GhostsClaim == ${isOfStep ? `[][${lemma}]_<<${variables}>>` : lemma}`,
    "====\n",
  ].join("\n");
  const replaced = all.flatMap(({ name }) => /^(\w+)(?<!By)Instead$/.exec(name)?.[1] ?? []);
  const config = [
    "INIT GhostsInit NEXT GhostsNext",
    "CONSTANTS Terms <- GhostsNumbers Indexes <- GhostsNumbers",
    ...replaced.map((name) => `${name} <- ${name}Instead`),
    ...(hasMembers ? ["Command <- GhostsCommands"] : []),
    `${isOfStep ? "PROPERTY" : "INVARIANT"} GhostsClaim`,
  ].join("\n");
  return { text, config, variables };
}

function listParameters(unit: Unit, modules: Modules): string[] {
  const words = readTokens(modules.get(unit.module)?.text ?? "", unit).map(({ text }) => text);
  return words.slice(1, words.indexOf("==")).filter((word) => /^\w/.test(word));
}
