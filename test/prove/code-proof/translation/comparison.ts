/**
 * Compares a real call with the executions from which the obligations of its function are made.
 *
 * An execution knows nothing of a step that it calls, or of earlier turns of a loop. It has new
 * unknowns for the server afterwards. They get the values of the real run, and all else must follow.
 */
import type { ts } from "ts-morph";
import type { Server } from "../../../../src/core/index.ts";
import {
  type Parameter,
  parametersOf,
  type Subject,
} from "../../../../src/prove/code-proof/contracts.ts";
import { layoutsOf } from "../../../../src/prove/code-proof/core-layout.ts";
import type { Execution } from "../../../../src/prove/code-proof/execution.ts";
import { Memory } from "../../../../src/prove/code-proof/layout.ts";
import { type Term, visitSubterms } from "../../../../src/prove/code-proof/logic.ts";
import type { Mark, Obligation } from "../../../../src/prove/code-proof/machine.ts";
import { SELF } from "../../../../src/prove/code-proof/spec.ts";
import type { Value } from "../../../../src/prove/code-proof/values.ts";
import {
  bind,
  bindScene,
  bindState,
  compactedOf,
  variablesOf,
} from "../../../../src/prove/code-replay/binding.ts";
import type { RealCall } from "../../../../src/prove/code-replay/real-core.ts";
import type { Scene } from "../../../../src/prove/code-replay/scenes.ts";
import * as V from "../../../../src/prove/prover/values.ts";
import type { Random } from "../../../../src/support/random.ts";
import { type Check, OpenWorld } from "./open-world.ts";
import { sameness } from "./same.ts";

/** What a real run has in the place of a mark. */
interface Point {
  readonly kind: Mark["kind"] | "throws";
  readonly name?: string;
  readonly args: readonly unknown[];
  readonly result?: unknown;
  readonly after?: unknown;
}

/** The ways through a function that a call has gone: one for each turn of a loop, and one to its end. */
function pathsOf({ events, error, args, after, result }: RealCall, isStep: boolean): Point[][] {
  const paths: Point[][] = [];
  let path: Point[] = [];
  for (const event of isStep ? events : []) {
    if ("place" in event) {
      const { place: name, server } = event;
      const k = path.findIndex((point) => point.kind === "loop" && point.name === name);
      if (k >= 0) paths.push([...path, { kind: "turn", name, args: [server] }]);
      const loop: Point = path[k] ?? { kind: "loop", name, args: [server] };
      path = [...(k >= 0 ? path.slice(0, k) : path), { ...loop, after: server }];
    } else if (event.error)
      return [...paths, [...path, { kind: "call", name: event.name, args: event.args }]];
    else path.push({ ...event, kind: "call" });
  }
  const isNotEnabled = error?.name === "ActionNotEnabled" && !isStep;
  const kind = error === undefined ? "returns" : isNotEnabled ? "notEnabled" : "throws";
  return [...paths, [...path, { kind, args: [after, ...args.slice(1)], result }]];
}

/** An obligation that says that the execution is not to be believed where it fails. */
const isNever = ({ name, isRefusal }: Obligation) =>
  isRefusal || /^never (?!throws ActionNotEnabled)/.test(name);

export class Comparison {
  readonly parameters: readonly Parameter[];
  readonly #executions: readonly Execution[];
  readonly #isStep: boolean;
  readonly #server: Value;
  readonly #args: readonly Value[];

  constructor(
    { program }: Subject,
    node: ts.FunctionDeclaration,
    executions: readonly Execution[],
    { isStep = false, messageType = undefined as string | undefined } = {},
  ) {
    const memory = new Memory(program);
    this.parameters = parametersOf(program, node, messageType);
    this.#executions = executions;
    this.#isStep = isStep;
    this.#server = memory.make(layoutsOf(program).server, "server");
    this.#args = this.parameters.map(({ layout, name }) =>
      layout === layoutsOf(program).server ? this.#server : memory.make(layout, `the-${name}`),
    );
  }

  /** An execution beside a path, as far as the two have the same calls and loops. */
  #beside(execution: Execution, path: readonly Point[], scene: Scene, random: Random) {
    const world = new OpenWorld(scene.servers, random);
    const steps = execution.trail.filter(({ after }) => after !== undefined);
    const checks: Check[] = [];
    const bindings: (() => void)[] = [];
    let [sent, next, isWhole] = [scene.server.output.messages.length, 0, true];
    let given = Number.POSITIVE_INFINITY;
    for (const point of path) {
      const isStep = point.kind === "call" || point.kind === "loop";
      const isIt = (mark: Mark) => mark.kind === point.kind && mark.name === point.name;
      const mark = (isStep ? steps.slice(next, next + 1) : execution.trail).find(isIt);
      if (mark === undefined || (!isStep && next < steps.length)) {
        [isWhole, given] = [false, steps[next]?.given ?? given];
        break;
      }
      const [same, where] = [sameness(world, sent), `${point.kind} ${point.name ?? ""}`];
      checks.push(() =>
        world.holds(mark.paths) ? undefined : `the translation does not get to: ${where}`,
      );
      // Only a call has other arguments than the server that could have changed.
      const args = isStep || this.#args[0] === this.#server ? mark.args : [];
      // The mark also has the defaults, which a real call leaves out.
      for (const [k, value] of args.slice(0, isStep ? point.args.length : 1).entries()) {
        checks.push(...same(value, point.args[k], `${where}: argument ${k}`));
      }
      if (point.kind === "returns" && mark.result)
        checks.push(...same(mark.result, point.result, "result"));
      if (mark.after === undefined || point.after === undefined) continue;
      const [server, after] = [point.after as Server, mark.after];
      bindings.push(() => {
        bind(world, after.server, server);
        if (mark.result) bind(world, mark.result, point.result);
        // After an action the state is not unknown: the spec computes it.
        const term = V.as("term", V.as("function", after.state.get("round") ?? V.NOTHING).at(SELF));
        const [, name] = /^(v\d+)-/.exec(term.op) ?? [];
        if (name === undefined || world.roots.has(`${name}-round`)) return;
        bindState(
          world,
          name,
          server.id,
          variablesOf(server, compactedOf(server, scene), scene.servers),
        );
      });
      [sent, next] = [server.output.messages.length, next + 1];
    }
    const prepare = () => {
      bind(world, this.#server, scene.server);
      bindScene(world, scene, this.#args);
      for (const each of bindings) each();
      return world;
    };
    const obligations = execution.obligations.filter((each) => each.given.length <= given);
    return { execution, isWhole, checks, obligations, prepare };
  }

  /**
   * Compares a call. "excused": the translation differs, but an obligation says so.
   *
   * @param isAllowed the proof is about this scene, so all hypotheses and all obligations must hold
   * @throws Error with what differs
   */
  compare(scene: Scene, call: RealCall, random: Random, isAllowed: boolean): "same" | "excused" {
    for (const path of pathsOf(call, this.#isStep)) {
      const all = this.#executions.map((each) => this.#beside(each, path, scene, random));
      const wrongs: string[] = [];
      const isSame = all.some(({ execution, isWhole, checks, obligations, prepare }) => {
        if (!isWhole) return false;
        const world = prepare();
        const { given } = execution.neverReturns;
        const wrong = world.settle([
          ...checks,
          ...(isAllowed ? hypotheses(world, given) : []),
          world.falseFact,
        ]);
        const lost =
          wrong ?? (isAllowed ? obligations.find((each) => isFalse(world, each))?.name : undefined);
        if (lost !== undefined) wrongs.push(wrong ?? `the obligation ${lost} is false`);
        return lost === undefined;
      });
      if (isSame) continue;
      if (!isAllowed && all.some(({ obligations, prepare }) => isExcused(prepare(), obligations)))
        return "excused";
      const way = path.map(({ kind, name }) => name ?? kind).join(", ");
      throw new Error(
        `${call.name} (${way}): ${wrongs.join("; ") || `no execution has this: ${call.error}`}`,
      );
    }
    return "same";
  }

  /** The obligations that are false of a real call, while all their hypotheses are true. */
  refuted(scene: Scene, call: RealCall, random: Random, wanted: RegExp): string[] {
    return pathsOf(call, this.#isStep).flatMap((path) =>
      this.#executions.flatMap((execution) => {
        const { obligations, prepare } = this.#beside(execution, path, scene, random);
        const candidates = obligations.filter(({ name }) => wanted.test(name));
        const world = candidates.length > 0 ? prepare() : undefined;
        const isRefuted = (each: Obligation) =>
          world &&
          !world.settle(
            [
              () => (isFalse(world, each) ? undefined : "it holds"),
              ...hypotheses(world, each.given),
            ],
            60,
          );
        return candidates.filter(isRefuted).map(({ name }) => name);
      }),
    );
  }

  /** `compare` checks the facts of the searches that it meets. This checks those of all symbols. */
  falseFact(scene: Scene, random: Random): string | undefined {
    const [execution] = this.#executions;
    if (execution === undefined) return "there is no execution";
    const world = this.#beside(execution, [], scene, random).prepare();
    const { obligations, neverReturns } = execution;
    visitSubterms([...neverReturns.given, ...obligations.map(({ goal }) => goal)], (term) => {
      if (term.facts && !term.definition) world.meet(term);
    });
    return world.falseFact();
  }
}

/** Whether an obligation says that the execution is not to be believed in this world. */
export function isExcused(world: OpenWorld, obligations: readonly Obligation[]): boolean {
  const nevers = obligations.filter(isNever);
  return !world.settle(
    [() => (nevers.some((each) => isFalse(world, each)) ? undefined : "it holds")],
    50,
  );
}

export function hypotheses(world: OpenWorld, given: readonly Term[]): Check[] {
  return given.map(
    (f) => () => (world.holds(f) ? undefined : `this is assumed: ${f.text.slice(0, 400)}`),
  );
}

/** A variable that only the goal has may have any value. */
export function isFalse(world: OpenWorld, { given, goal }: Obligation): boolean {
  const own = goal.free.filter((x) => !given.some(({ free }) => free.includes(x)));
  return world.some(own, () => !world.holds(goal));
}
