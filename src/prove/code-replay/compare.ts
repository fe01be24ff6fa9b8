/**
 * Compares a real call with the spec and with Code.tla. It does not use the symbolic execution of
 * the function, so each fault that it finds is one of the code that ran.
 *
 * A checker makes its formulas once, about unknowns. For each call, a World gives those unknowns
 * the real values (binding.ts), and evaluates the formulas. The state of the spec is named "v"
 * before the call, and "w" after it. States are compared as texts (words.ts).
 */
import type { ts } from "ts-morph";
import type { Entry, Message, Server } from "../../core/index.ts";
import { INIT, NO_ACTION } from "../code-proof/actions.ts";
import { type Parameter, parametersOf, resultOf, type Subject } from "../code-proof/contracts.ts";
import { layoutsOf } from "../code-proof/core-layout.ts";
import { beginPlain } from "../code-proof/execution.ts";
import {
  areOwn,
  assumeConstants,
  assumeRepresents,
  isDelivered,
  withNetwork,
} from "../code-proof/hypotheses.ts";
import { Memory } from "../code-proof/layout.ts";
import { type Term, visitSubterms } from "../code-proof/logic.ts";
import { assume, run } from "../code-proof/machine.ts";
import { specArguments } from "../code-proof/messages.ts";
import { actionOf } from "../code-proof/source.ts";
import { type Conjunct, SELF } from "../code-proof/spec.ts";
import type { Value } from "../code-proof/values.ts";
import type { Branch } from "../prover/branches.ts";
import * as V from "../prover/values.ts";
import { bind, bindScene, bindState, compactedOf, variablesOf } from "./binding.ts";
import type { RealCall } from "./real-core.ts";
import { type Scene, snapshotOf } from "./scenes.ts";
import { wordsFor, wordsForVariables } from "./words.ts";
import { World } from "./world.ts";

/** Something in which a real call differs from what is allowed. */
export interface Difference {
  /** A variable of the spec, `sends`, `outcome`, or the name of a condition. */
  readonly what: string;
  readonly code: string;
  readonly spec: string;
}

/** The requests that the spec sends to all servers, and the code only to members. */
const SKIPPED = ["RequestVoteRequest", "ConfirmLeadershipRequest"];

/** The checker of one function. */
export class Checker {
  readonly parameters: readonly Parameter[];
  /** See `actionOf`. Undefined for a step function or a helper. */
  readonly action: string | undefined;
  readonly #subject: Subject;
  /**
   * Unknowns for the arguments, for the server before and after, and for the result. If the function
   * makes a server, `result` is the same object as `after`.
   */
  readonly #unknowns: { args: Value[]; before: Value; after: Value; result: Value };
  readonly #hypotheses: readonly Term[];
  readonly #requires: readonly Conjunct[];
  readonly #ensures: readonly Conjunct[];
  /** What Code.tla says of the server after a step, and of its output. */
  readonly #represents: readonly Conjunct[];
  readonly #outputClaims: readonly Conjunct[];
  /** The branches of the spec's action. Empty if the function takes none, or makes the first state. */
  readonly #branches: readonly Branch[];
  /** How many messages the function receives. They come first among the parts of the network. */
  readonly #received: number;

  constructor(subject: Subject, node: ts.FunctionDeclaration, messageType?: string) {
    const { spec, program } = subject;
    const contracts = beginPlain(subject, node);
    const layouts = layoutsOf(program);
    const state = spec.anyState("v");
    const parameters = parametersOf(program, node, messageType);
    const action = actionOf(node);
    const [before, after] = [
      contracts.any(layouts.server, "server"),
      contracts.any(layouts.server, "after"),
    ];
    const serverBefore = new Memory(program).view(layouts.server, before, "server");
    const serverAfter = new Memory(program).view(layouts.server, after, "after");
    const args = parameters.map(({ layout, name }) =>
      layout === layouts.server ? before : contracts.any(layout, `the-${name}`),
    );
    // The action of the spec gets the arguments that follow the server. A function without an action
    // gives the spec only its message.
    const isOfSpec = ({ type }: Parameter) =>
      action ? parameters[0]?.type === "Server" : layouts.messages.has(type);
    const ofSpec = specArguments(
      contracts,
      parameters.filter(isOfSpec),
      args.filter((_, index) => isOfSpec(parameters[index] as Parameter)),
    );
    assumeConstants(spec);
    assumeRepresents(spec, serverBefore, state);
    assume(areOwn(ofSpec, args, "server"), ...isDelivered(spec, ofSpec, state));
    // `beginPlain` has begun a run, and each `assume…` has added its hypotheses to it.
    this.#hypotheses = run.given;
    contracts.state = state;
    this.#requires = contracts.of({ node, args }, "requires");
    const result =
      resultOf(program, node) === layouts.server
        ? after
        : contracts.any(resultOf(program, node), "result");
    contracts.state = spec.anyState("w");
    const argsAfter = args.map((each) => (each === before ? after : each));
    this.#ensures = contracts.of({ node, args: argsAfter }, "ensures", { old: before, result });
    this.#represents = spec.conjuncts("Represents", [serverAfter], contracts.state);
    const answers = ofSpec.reads.flatMap((read) =>
      spec.conjuncts("AnswersTheRead", [serverBefore, serverAfter, read]),
    );
    // The function makes a server, or hands its output to the host.
    const leavesNoOutput = result === after || node.type?.getText() === "Output";
    this.#outputClaims = leavesNoOutput
      ? spec.conjuncts("OutputIsEmpty", [serverAfter])
      : [
          ...spec.conjuncts("TellsHost", [serverBefore, serverAfter]),
          ...(answers[0] ? answers : spec.conjuncts("AnswersNoRead", [serverBefore, serverAfter])),
        ];
    const hasStep = action !== undefined && action !== INIT && action !== NO_ACTION;
    this.#branches = hasStep
      ? spec.branches(action, ofSpec.values, withNetwork(state, ofSpec))
      : [];
    this.#received = ofSpec.received.length;
    this.#unknowns = { args, before, after, result };
    this.#subject = subject;
    this.parameters = parameters;
    this.action = action;
  }

  /** The variables of the spec, or else the parts of the output, that an obligation is about. */
  variablesIn(obligation: string): string[] {
    const conditions = [
      ...this.#represents.filter(([name]) => name.startsWith("Same")),
      ...this.#outputClaims,
    ];
    // The symbols after the call are named like `w-log.length` or `after.output.messages`.
    const names = new Set<string>();
    visitSubterms(
      conditions
        .filter(([name]) => name === obligation.split(",")[0])
        .map(([, formula]) => formula),
      ({ op }) => names.add(/^(?:w-|after\.(?=output))((?:output\.)?\w+)/.exec(op)?.[1] ?? ""),
    );
    return [...names].filter((name) => name !== "");
  }

  /** A world in which the unknowns have the values of the scene. */
  #worldOf(scene: Scene): World {
    const world = new World(scene.servers);
    bindScene(world, scene, this.#unknowns.args);
    // A restart has a server before it too: the one that has crashed.
    if (scene.args[0] !== scene.server) bind(world, this.#unknowns.before, scene.server);
    return world;
  }

  /** Whether the proof of the function is about this scene. */
  allows(scene: Scene): boolean {
    const world = this.#worldOf(scene);
    return [...this.#requires.map(([, formula]) => formula), ...this.#hypotheses].every((formula) =>
      world.holds(formula),
    );
  }

  /** The differences of a call, if the scene is allowed. */
  differences(scene: Scene, call: RealCall): Difference[] {
    const { error, result } = call;
    const world = this.#worldOf(scene);
    const steps = this.#branches.flatMap((branch) =>
      world.each(branch.parameters, branch.guard, () => this.#stepOf(branch, world, scene)),
    );
    const isDisabled = this.#branches.length > 0 && steps.length === 0;
    const threwNotEnabled = error?.name === "ActionNotEnabled";
    // First what a step function does between its actions, then whether the call may return or throw.
    const inner = this.action === undefined ? this.#betweenSteps(scene, call) : [];
    if (inner.length > 0) return inner;
    // The code must throw ActionNotEnabled exactly where the spec has no step, and nothing else.
    const isWrongOutcome = error ? !(threwNotEnabled && isDisabled) : isDisabled;
    if (isWrongOutcome) {
      const code = error ? `throws ${error.name}: ${error.message}` : "takes a step";
      const spec = isDisabled ? "has no such step" : steps[0] ? "takes a step" : "throws nothing";
      return [{ what: "outcome", code, spec }];
    }
    // The outcome is right. What remains is the result, and the server after the call.
    const isNew = this.#unknowns.result === this.#unknowns.after;
    if (!isNew && this.parameters[0]?.type !== "Server") return this.#unensured(world, result);
    const after = (isNew ? result : call.after) as Server;
    if (this.action === undefined) {
      this.#bindAfter(world, scene, after);
      return this.#unensured(world, result);
    }
    // Here an error is a correct ActionNotEnabled, and such a call need not answer its read.
    const outputClaims = error
      ? this.#outputClaims.filter(([name]) => !name.startsWith("Answers"))
      : this.#outputClaims;
    const broken = this.#broken(scene, after, outputClaims, world);
    const unensured = error ? [] : this.#unensured(world, result);
    // Where the spec has a choice, the step that is nearest to the code's counts. Where it has no
    // step, the server must stay as it was, and send nothing.
    const [nearest = []] = (steps[0] ? steps : [wordsOf(scene.server, scene.compacted, scene, [])])
      .map((step) => differing(wordsAfter(after, scene, { isNew }), step))
      .sort((a, b) => a.length - b.length);
    return [...nearest, ...broken, ...unensured];
  }

  /** The first `@ensures` that is false of the result. */
  #unensured(world: World, result: unknown): Difference[] {
    bind(world, this.#unknowns.result, result);
    const [first] = falseAmong(this.#ensures, world, "@ensures ");
    return first
      ? [{ ...first, code: `false${result ? `: result is ${wordsFor(result)}` : ""}` }]
      : [];
  }

  /** The variables and the messages after a step of the spec. */
  #stepOf({ next }: Branch, world: World, scene: Scene): Map<string, string> {
    const { server, compacted, servers } = scene;
    const before = variablesOf(server, compacted, servers, scene.added);
    const now = Object.entries(before).map(([name, old]) => {
      const later = next.get(name);
      return [name, later ? world.read(V.as("function", later).at(SELF)) : old];
    });
    const network = V.as("set", next.get("messages") ?? V.enumerated([]));
    // Only `parts` is read below, so `has` may still be that of the whole network.
    const added = V.set(network.has, () => network.parts().slice(this.#received));
    const sent = (world.read(added) as (Message & { included?: Entry[] })[]).map(
      ({ included, ...rest }) => ({
        ...(included && snapshotOf(included, server.snapshotData)),
        ...rest,
      }),
    );
    return withSent(wordsForVariables(Object.fromEntries(now), server.id), sent, server);
  }

  #bindAfter(world: World, scene: Scene, after: Server): void {
    bind(world, this.#unknowns.after, after);
    const variables = variablesOf(after, compactedOf(after, scene), scene.servers, scene.added);
    bindState(world, "w", after.id, variables);
  }

  /** The conditions of Code.tla that a server breaks, after steps from a scene. */
  #broken(
    scene: Scene,
    after: Server,
    outputClaims: readonly Conjunct[],
    world = this.#worldOf(scene),
  ) {
    this.#bindAfter(world, scene, after);
    return falseAmong([...outputClaims, ...this.#represents], world);
  }

  /**
   * Checks a function with `@step`: between its calls of actions it must change no variable of the
   * spec, and it must meet the `@requires` of each call. Returns the first differences.
   */
  #betweenSteps(first: Scene, call: RealCall): Difference[] {
    if (this.parameters[0]?.type !== "Server") return [];
    let scene = first;
    const sceneWith = (server: Server) => ({
      ...first,
      server,
      compacted: compactedOf(server, first),
      args: [server, ...first.args.slice(1)],
    });
    const changes = (server: Server) => [
      ...differing(wordsAfter(server, scene), wordsOf(scene.server, scene.compacted, scene, [])),
      ...this.#broken(scene, server, this.#outputClaims),
    ];
    for (const inner of call.events) {
      // The head of a loop is not a call.
      if ("place" in inner) continue;
      const server = inner.args[0] as Server;
      const found = changes(server);
      if (found.length > 0) return found;
      const node = this.#subject.program.functions.get(inner.name);
      const callee = checkerOf(this.#subject, node as ts.FunctionDeclaration);
      const world = callee.#worldOf({ ...sceneWith(server), args: inner.args });
      const unmet = falseAmong(callee.#requires, world, `${inner.name} requires `);
      if (unmet.length > 0 || inner.error) return unmet;
      scene = sceneWith(inner.after as Server);
      // If the function that was called has spoilt the server, this one is not to blame.
      if (this.#broken(scene, scene.server, []).length > 0) return [];
    }
    return call.error ? [] : changes(call.after as Server);
  }
}

const checkers = new WeakMap<ts.Node, Map<string | undefined, Checker>>();

/** The checker of a function. One that takes any message has a checker for each type. */
export function checkerOf(
  subject: Subject,
  node: ts.FunctionDeclaration,
  messageType?: string,
): Checker {
  const byType = checkers.get(node) ?? new Map<string | undefined, Checker>();
  const checker = byType.get(messageType) ?? new Checker(subject, node, messageType);
  checkers.set(node, byType.set(messageType, checker));
  return checker;
}

/** A difference for each condition that is false. `prefix` goes before its name. */
function falseAmong(conditions: readonly Conjunct[], world: World, prefix = ""): Difference[] {
  const names = conditions
    .filter(([, formula]) => !world.holds(formula))
    .map(([name]) => prefix + name);
  return [...new Set(names)].map((what) => ({ what, code: "false", spec: "true" }));
}

/** The variables of a server, and the messages that it has sent. */
export function wordsOf(
  server: Server,
  compacted: readonly Entry[],
  scene: Scene,
  sent: readonly Message[],
): Map<string, string> {
  const variables = variablesOf(server, compacted, scene.servers, scene.added);
  return withSent(wordsForVariables(variables, server.id), sent, scene.server);
}

/**
 * `wordsOf` for a server after steps from a scene. `isNew`: the call has made it, so all its
 * messages are new.
 */
export function wordsAfter(
  server: Server,
  scene: Scene,
  { isNew = false } = {},
): Map<string, string> {
  const sent = server.output.messages.slice(isNew ? 0 : scene.server.output.messages.length);
  return wordsOf(server, compactedOf(server, scene), scene, sent);
}

/**
 * Adds the messages to the words, under `sends`. Requests to servers that are not members are left
 * out.
 */
function withSent(words: Map<string, string>, sent: readonly Message[], { peers }: Server) {
  const due = sent.filter(({ type, to }) => !SKIPPED.includes(type) || peers.includes(to));
  return words.set("sends", [...new Set(due.map(wordsFor))].sort().join(" and ") || "nothing");
}

/** The variables for which the code and the spec have different words. */
function differing(code: Map<string, string>, spec: Map<string, string>): Difference[] {
  return [...code]
    .filter(([what, words]) => words !== spec.get(what))
    .map(([what, words]) => ({ what, code: words, spec: spec.get(what) ?? "" }));
}
