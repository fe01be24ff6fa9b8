/** Explains a counterexample step by step: the action, its parameters, and only what changed. */
import { type PrintedValue, parseState, showValue } from "../engine/printed-value.ts";
import type { PrintedState } from "./tlc-report.ts";

/** One part of a state that a step changed. */
export interface Change {
  /** The variable, and where in it: `log[s1]`. */
  readonly place: string;
  readonly before: string;
  readonly after: string;
  /** The items that a set or sequence gained and lost. Null for any other change. */
  readonly added: readonly string[] | null;
  readonly removed: readonly string[] | null;
}

/** One step of a counterexample. */
export interface CounterexampleStep {
  /** The number of the state that the step leads to; 1 is the initial state. */
  readonly number: number;
  readonly action: string;
  /** The model's own action, if it has taken `action` as a part of it. */
  readonly within?: string;
  /** Their names and TLA+ values. Empty if the model does not record them. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly changes: readonly Change[];
  /** Present if all behaviors of the model begin with such a step. */
  readonly isOpening?: true;
}

/**
 * A model may record the last step in two variables: `step` has its action and parameters, and
 * `sent` its messages. They describe the step, so they are not shown as changes.
 */
const STEP_VARIABLES = ["step", "sent"];

/** With these, MCFirst.tla schedules the steps. The steps themselves show the same. */
export const FIRST_VARIABLES = ["left", "inFlight", "isIdeal"];

/** The same for MCFirst.tla, MCFirstComplete.tla and MCComplete.tla. */
const SCHEDULES = [FIRST_VARIABLES, ["left", "waiting", "latest"], ["die", "unread", "cutOff"]];

/** The variables with which one of those models schedules its steps. */
export function findSchedule(variables: ReadonlyMap<string, unknown>): string[] | undefined {
  return SCHEDULES.find((names) => names.every((name) => variables.has(name)));
}

function listHidden(
  { call }: PrintedState,
  variables: ReadonlyMap<string, PrintedValue>,
): readonly string[] {
  const ofStep = describesSteps(variables) ? STEP_VARIABLES : [];
  if (call === undefined && ofStep.length === 0) return [];
  // A behavior of MCRandomCalm.tla counts its steps in randomMove.
  return [...ofStep, ...(findSchedule(variables) ?? []), "randomMove"];
}

/** MCFirstComplete.tla counts down the halves of its opening. */
function isInOpening(variables: ReadonlyMap<string, PrintedValue>): boolean {
  const left = variables.get("left");
  const halves = left?.kind === "record" ? left.parts.get("openings") : undefined;
  return halves !== undefined && showValue(halves) !== "0";
}

function describesSteps(variables: ReadonlyMap<string, PrintedValue>): boolean {
  const step = variables.get("step");
  return step?.kind === "record" && step.parts.has("action");
}

/** Turns the states that TLC printed into steps. The first is the initial state. */
export function explain(states: readonly PrintedState[]): readonly CounterexampleStep[] {
  let before: ReadonlyMap<string, PrintedValue> = new Map();
  return states.map((state) => {
    // Stuttering and a loop have no text, and change nothing.
    const after = state.text === "" ? before : parseState(state.text);
    const changes = changesBetween(before, after).filter(
      ({ place }) => !listHidden(state, after).includes(place),
    );
    const opening = isInOpening(before) && { isOpening: true as const };
    before = after;
    return { number: state.number, ...actionOf(state, after), changes, ...opening };
  });
}

function actionOf(
  state: PrintedState,
  variables: ReadonlyMap<string, PrintedValue>,
): Pick<CounterexampleStep, "action" | "within" | "parameters"> {
  if (state.ending === "stuttering") return { action: "(nothing more happens)", parameters: {} };
  if (state.ending === "loop") {
    const by = state.action === null ? "" : ` by ${state.action}`;
    return { action: `(back to state ${state.number}${by}, for ever)`, parameters: {} };
  }
  if (state.action === null) return { action: "Init", parameters: {} };
  if (state.call !== undefined) return state.call;
  const step = variables.get("step");
  const action = step?.kind === "record" ? step.parts.get("action") : undefined;
  if (step?.kind !== "record" || action === undefined) {
    return { action: state.action, parameters: {} };
  }
  const parameters = state.shownAs ? [] : [...step.parts].filter(([name]) => name !== "action");
  const taken = state.shownAs ?? showValue(action).replaceAll('"', "");
  return {
    action: taken,
    ...(state.isOwnAction && state.action !== taken && { within: state.action }),
    parameters: Object.fromEntries(parameters.map(([name, value]) => [name, showValue(value)])),
  };
}

/** The name of a step of a random model in which no server acts. */
export const IDLE_STEP = "(no server acts)";

/**
 * The steps as text: one line for each step, and below it one for each change. A shared opening is
 * folded, unless the counterexample ends in it.
 */
export function showSteps(steps: readonly CounterexampleStep[]): string {
  // Only models on our modules name the parameters, and have a network in `messages`.
  const hasNetwork = steps.some(({ parameters }) => Object.keys(parameters).length > 0);
  const opening = steps.at(-1)?.isOpening ? [] : steps.filter(({ isOpening }) => isOpening);
  return steps
    .flatMap((step) => {
      if (step === opening[0]) return showOpening(opening);
      return opening.includes(step) || step.action === IDLE_STEP ? [] : showStep(step, hasNetwork);
    })
    .join("\n");
}

/** One line for all its steps, and one for each variable that they have changed. */
function showOpening(opening: readonly CounterexampleStep[]): string[] {
  const changes = opening.flatMap((step) => step.changes);
  const first = new Map(changes.toReversed().map(({ place, before }) => [place, before]));
  const last = new Map(changes.map(({ place, after }) => [place, after]));
  const values = [...last]
    .filter(([place, value]) => value !== first.get(place))
    .filter(([place]) => place !== "messages" && !NEXT_INDEX.test(place))
    .map(([place, value]) => `        ${place} = ${plain(value)}`);
  const number = String(opening[0]?.number).padStart(4);
  return [
    `${number}  to ${opening.at(-1)?.number}: the opening that all runs share. s1 is elected, commits and reads. It restarts, is elected and commits again. Then:`,
    ...values.sort(),
  ];
}

function showStep(
  { number, action, within, parameters, changes }: CounterexampleStep,
  hasNetwork: boolean,
): string {
  const call = Object.entries(parameters).map(([name, value]) => `${name} = ${plain(value)}`);
  const first = call.length === 0 ? action : `${action}(${call.join(", ")})`;
  return [
    `${String(number).padStart(4)}  ${first}${within === undefined ? "" : `, in ${within}`}`,
    ...changes.flatMap((change) => showChange(change, hasNetwork)),
  ].join("\n");
}

/** No guard of Raft reads `nextIndex`, so its changes would only distract the reader. */
const NEXT_INDEX = /^nextIndex\b/;

/**
 * New messages are shown as sent. Removed ones are not shown: the step says that they were received
 * or lost.
 */
function showChange(
  { place, before, after, added, removed }: Change,
  hasNetwork: boolean,
): readonly string[] {
  const indent = "        ";
  if (hasNetwork && NEXT_INDEX.test(place)) return [];
  if (added === null || removed === null) {
    return [`${indent}${place}: ${plain(before)} → ${plain(after)}`];
  }
  if (hasNetwork && place === "messages")
    return added.map((item) => `${indent}sends ${plain(item)}`);
  return [
    ...removed.map((item) => `${indent}${place} loses ${plain(item)}`),
    ...added.map((item) => `${indent}${place} gains ${plain(item)}`),
  ];
}

/** Records without the arrows of TLA+: `[term |-> 1]` becomes `[term: 1]`. */
export function plain(value: string): string {
  return value.replaceAll(" |-> ", ": ").replaceAll('"', "");
}

/** What differs from one state to the next, in the smallest parts that have a name. */
export function changesBetween(
  before: ReadonlyMap<string, PrintedValue>,
  after: ReadonlyMap<string, PrintedValue>,
): readonly Change[] {
  return [...after].flatMap(([name, value]) => {
    const old = before.get(name);
    return old === undefined ? [] : changesOf(name, old, value);
  });
}

/**
 * The smallest parts of a value that a step has changed. For a set, and for the end of a sequence,
 * it also gives what was added and removed.
 */
function changesOf(path: string, before: PrintedValue, after: PrintedValue): readonly Change[] {
  if (showValue(before) === showValue(after)) return [];
  if (before.kind === "function" && after.kind === "function") {
    const hasSameDomain = [...before.parts.keys()].join() === [...after.parts.keys()].join();
    if (hasSameDomain) {
      return [...after.parts].flatMap(([argument, value]) => {
        const old = before.parts.get(argument);
        return old === undefined ? [] : changesOf(`${path}[${argument}]`, old, value);
      });
    }
  }
  // A record that holds a function is too long to show whole.
  if (before.kind === "record" && after.kind === "record") {
    const hasSameFields = [...before.parts.keys()].join() === [...after.parts.keys()].join();
    if (hasSameFields && after.parts.values().some(({ kind }) => kind === "function")) {
      return [...after.parts].flatMap(([name, value]) =>
        changesOf(`${path}.${name}`, before.parts.get(name) ?? value, value),
      );
    }
  }
  const change = { place: path, before: showValue(before), after: showValue(after) };
  const replaced = [{ ...change, added: null, removed: null }];
  if (!("items" in before && "items" in after) || before.kind !== after.kind) return replaced;
  const old = before.items.map(showValue);
  const now = after.items.map(showValue);
  if (before.kind === "set") {
    const [had, has] = [new Set(old), new Set(now)];
    const added = [...has.difference(had)];
    const removed = [...had.difference(has)];
    // The same set may be printed in another order.
    return added.length + removed.length === 0 ? [] : [{ ...change, added, removed }];
  }
  const kept = Math.min(old.length, now.length);
  const isTruncatedOrExtended = old.slice(0, kept).every((item, index) => item === now[index]);
  return isTruncatedOrExtended
    ? [{ ...change, added: now.slice(kept), removed: old.slice(kept) }]
    : replaced;
}
