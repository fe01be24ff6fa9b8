/**
 * Finds which action of Raft led to each state of a counterexample. This is needed for a model
 * directly on Raft.tla: only MCRestricted.tla records its steps. The model's own actions are
 * evaluated, with its overrides.
 */

import {
  ACTION,
  type ActionName,
  MODULE,
  type ParameterName,
} from "../../../trace/protocol/index.ts";
import type { Configuration } from "../../compiler/configuration.ts";
import { generate } from "../../compiler/generate.ts";
import {
  type Definition,
  definitionsByName,
  reachDefinitions,
  type SpecTree,
} from "../../compiler/tree.ts";
import { EvaluationError } from "../../engine/errors.ts";
import { constantsOf, loadSpec, ModelValues } from "../../engine/load.ts";
import { type PrintedValue, parseState, showValue } from "../../engine/printed-value.ts";
import { engineValueOf } from "../../engine/read-value.ts";
import * as R from "../../engine/runtime.ts";
import type { CompiledSpec, State } from "../../engine/spec.ts";
import type { SetValue, Value } from "../../engine/values.ts";
import { FIRST_VARIABLES, findSchedule } from "../counterexample.ts";
import { isNamedNext, nameActions, nameInnerActions } from "../name-actions.ts";
import { nameCalls } from "../name-calls.ts";
import { isRealState } from "../real-state.ts";
import type { PrintedState } from "../tlc-report.ts";

type Printed = ReadonlyMap<string, PrintedValue>;

/** Whether a state has the variables of Raft.tla. */
export function hasRaftVariables(variables: Printed): boolean {
  return [...MODULE.Raft.variables, "messages"].every((name) => variables.has(name));
}

/** Whether a state records the step that led to it, as those of MCRestricted.tla do. */
export function recordsStep(variables: Printed): boolean {
  return variables.has("step") && variables.has("sent");
}

/**
 * Gives each step its name. On Raft.tla, it also adds the variables `step` and `sent` of
 * MCRestricted.tla, unless the model replaces the network.
 */
export function nameSteps(
  printed: readonly PrintedState[],
  tree: SpecTree,
  configuration: Configuration,
): readonly PrintedState[] {
  const variables = parseState(printed[0]?.text ?? "");
  // No trace has these steps, so their names are all that is needed.
  if (variables.has("snapshotIndex") && findSchedule(variables) !== undefined)
    return nameCalls(printed, tree, configuration);

  const named = nameActions(printed, tree, configuration);
  const replacesNetwork = configuration.overrides.some(({ name }) =>
    /^(Send|CanReceive)$/.test(name),
  );
  try {
    if (replacesNetwork || !hasRaftVariables(variables)) return named;
    return addRaftSteps(named, tree, configuration);
  } catch {
    // Our compiler does not support all specs that TLC does. Their counterexample is still valid.
    return named;
  }
}

/**
 * A step is shown as an action of Raft only if its definition calls that action. An equal effect is not
 * enough: a step that changes only the user's own variable looks like the restart of a follower.
 */
function addRaftSteps(
  printed: readonly PrintedState[],
  tree: SpecTree,
  configuration: Configuration,
): readonly PrintedState[] {
  const listCalled = (name: string | null) => listCalledBy(name ?? "", tree, configuration);
  const callsNext = ({ action }: PrintedState) => listCalled(action)?.includes("Next") === true;
  const inner = nameInnerActions(printed, tree, configuration, callsNext);
  const steps = new StepFinder(tree, configuration);
  const states = printed.filter(isRealState).map(({ text }) => steps.stateOf(text));

  const describe = (index: number): StepText => {
    const [before, after] = [states[index - 1], states[index] as State];
    if (before === undefined) return INITIAL;
    const name = inner[index]?.action ?? null;
    const called = listCalled(name);
    const actions = MODULE.Raft.actions.filter((action) => called?.includes(action) ?? true);
    const isGuess = actions.length > 1 && !showsEffect(before, after);
    const taken = isGuess ? null : steps.between(before, after, actions);
    if (taken !== null) return taken;

    const alike = steps.between(before, after, MODULE.Raft.actions);
    return { ...(alike ?? { step: '[action |-> "Other"]', sent: "{}" }), shownAs: name ?? "Next" };
  };
  return printed.map((state, index) => {
    if (!isRealState(state)) return state;
    const { step, sent, shownAs } = describe(index);
    const text = `${state.text}\n/\\ step = ${step}\n/\\ sent = ${sent}`;
    const module = definitionsByName(tree).get(state.action ?? "")?.place.module ?? "Raft";
    return {
      ...state,
      text,
      ...(shownAs && { shownAs }),
      isOwnAction: module !== "Raft" && !isNamedNext(state),
    };
  });
}

/** Without a change of Raft's variables, only MCFirst.tla shows that a message has arrived. */
function showsEffect(before: State, after: State): boolean {
  const hasChanged = (name: string) => !R.equal(before[name] as Value, after[name] as Value);
  const isFirst = FIRST_VARIABLES.every((name) => name in before);
  return isFirst || [...MODULE.Raft.variables, "messages"].some(hasChanged);
}

/** A definition, those that it calls, and those that it replaces. Null for an unknown name. */
function listCalledBy(name: string, tree: SpecTree, { overrides }: Configuration): string[] | null {
  const byName = definitionsByName(tree);
  const definition =
    byName.get(name) ?? tree.definitions.values().find((each) => each.name === name);
  if (definition === undefined) return null;
  const replace = (each: Definition) =>
    byName.get(overrides.find((it) => it.name === each.name)?.target ?? "") ?? each;
  const called = reachDefinitions(tree, [replace(definition).body], replace);
  const replaced = overrides.filter(({ target }) => target === name);
  return [definition, ...called, ...replaced].map((each) => each.name);
}

interface StepText {
  readonly step: string;
  readonly sent: string;
  /** The name of a step of the user's. `step` then only says how the core can replay it. */
  readonly shownAs?: string;
}

const INITIAL: StepText = { step: '[action |-> "Init"]', sent: "{}" };

/** An action's arguments other than the server, and the message that it receives. */
interface Operands {
  /** The action gets them in the order of these keys, which must be that of its parameters. */
  readonly fields: Readonly<Partial<Record<ParameterName, Value>>>;
  /** Null for an action that receives none. */
  readonly message: Value | null;
}

/** A compiled action. It calls its last operand if the action leads from `now` to `after`. */
type StepFunction = (now: State, after: State, ...operands: (Value | (() => void))[]) => void;

class StepFinder {
  readonly #models = new ModelValues();
  /** Maps the engine's text of a message to TLC's. They order the fields differently. */
  readonly #texts = new Map<string, string>();
  readonly #spec: CompiledSpec;

  constructor(tree: SpecTree, configuration: Configuration) {
    const noSearch = { specification: null, init: null, next: null, symmetry: null, view: null };
    const noProperties = { invariants: [], properties: [], constraints: [], actionConstraints: [] };
    const text = generate({
      spec: tree,
      configuration: { ...configuration, ...noSearch, ...noProperties, postcondition: null },
      steps: MODULE.Raft.actions,
    });
    this.#spec = loadSpec(text, constantsOf(configuration.constants, this.#models));
  }

  /** A printed state as the engine's values. It also notes TLC's texts of the messages. */
  stateOf(text: string): State {
    const variables = parseState(text);
    const messages = variables.get("messages");
    for (const each of messages?.kind === "set" ? messages.items : []) {
      this.#texts.set(R.show(engineValueOf(each, this.#models)), showValue(each));
    }
    const values = [...variables].map(([name, value]) => [
      name,
      engineValueOf(value, this.#models),
    ]);
    return Object.fromEntries(values);
  }

  /** The first of the actions that leads from one state to the other. */
  between(before: State, after: State, actions: readonly ActionName[]): StepText | null {
    for (const action of actions) {
      for (const server of elements(R.domain(before.role as Value))) {
        for (const operands of this.#operandsOf(action, server, before, after)) {
          const sent = this.#take(action, server, operands, before, after);
          if (sent !== null)
            return { step: this.#stepText(action, server, operands), sent: R.show(sent) };
        }
      }
    }
    return null;
  }

  /**
   * The messages that the action sends if it leads from `before` to `after`, or else null. An
   * action reads only the message that it receives. So it runs without the others, and every new
   * message is one that it sent.
   */
  #take(
    action: ActionName,
    server: Value,
    { fields, message }: Operands,
    before: State,
    after: State,
  ): SetValue | null {
    const received = message === null ? R.EMPTY_SET : R.setOf([message]);
    const now = { ...before, messages: received };
    // The action compares each other variable with `after`, and assigns its own value to `messages`.
    const next = { ...after, messages: R.UNASSIGNED };
    const step = this.#spec.operators[action] as StepFunction | undefined;
    const operands = [...(message === null ? [] : [message]), ...Object.values(fields)];
    let sent: SetValue | null = null;
    const then = (): void => {
      const added = R.difference(next.messages as unknown as Value, received);
      const all = R.union(before.messages as Value, added);
      if (R.equal(all, after.messages as Value)) sent = added;
    };
    try {
      step?.(now, next, server, ...operands, then);
    } catch (error) {
      // The operands are only a guess. With wrong ones, the action may have no value.
      if (!(error instanceof EvaluationError)) throw error;
    }
    return sent;
  }

  /** Every list of arguments that the action may have had, in the order of its parameters. */
  *#operandsOf(
    action: ActionName,
    server: Value,
    before: State,
    after: State,
  ): Generator<Operands> {
    const { receives, parameters } = ACTION[action];
    const message = null;
    const length = R.Len(R.apply(after.log as Value, server));
    // These are only guesses, and `#take` tests each. An action with a new kind of parameter needs
    // a case here.
    if (receives !== null) {
      for (const each of listReceivable(before, after)) yield { fields: {}, message: each };
    } else if (parameters.includes("command")) {
      // If the action took a command, it has appended it. So the last entry has the only candidate.
      const last = length === 0 ? null : R.apply(R.apply(after.log as Value, server), length);
      if (last !== null) yield { fields: { command: R.field(last, COMMAND) }, message };
    } else if (parameters.includes("index")) {
      for (let index = 1; index <= length; index++) yield { fields: { index }, message };
    } else if (parameters.includes("p")) {
      for (const peer of elements(R.domain(before.role as Value))) {
        for (let prevLogIndex = 0; prevLogIndex <= length; prevLogIndex++) {
          for (let count = 0; count <= length - prevLogIndex; count++) {
            yield { fields: { p: peer, prevLogIndex, count }, message };
          }
        }
      }
    } else {
      yield { fields: {}, message };
    }
  }

  /** The variable `step`, as MCRestricted.tla has it. */
  #stepText(action: ActionName, server: Value, { fields, message }: Operands): string {
    const shown = (value: Value): string => this.#texts.get(R.show(value)) ?? R.show(value);
    const { p: peer, ...others } = fields;
    const all: Readonly<Record<string, Value | null | undefined>> = {
      action,
      server,
      message,
      peer,
      ...others,
    };
    const written = Object.entries(all).flatMap(([name, value]) => {
      return value === null || value === undefined ? [] : [`${name} |-> ${shown(value)}`];
    });
    return `[${written.join(", ")}]`;
  }
}

/** All ignored messages have the same effect. MCFirst.tla shows which one has arrived. */
function listReceivable(before: State, after: State): readonly Value[] {
  const isFirst = FIRST_VARIABLES.every((name) => name in before);
  const isDelivery = isFirst && R.equal(before.left as Value, after.left as Value);
  if (!isDelivery) return elements(before.messages as Value);
  return elements(R.difference(before.inFlight as Value, after.inFlight as Value));
}

const COMMAND = R.fieldName("command");

function elements(set: Value): readonly Value[] {
  return (set as SetValue).list();
}
