/**
 * A server without a snapshot applies its log from the first entry. An object that has these
 * commands already would get them twice. So this process remembers the objects that have had any.
 */
import type { Entry, Index } from "../../core/index.ts";
import { StateMachineFault } from "../host/machine-calls.ts";

/** The state machine inside each wrapper. A new wrapper does not make a used object new. */
const wrapped = new WeakMap<object, object>();

/** For each used object: a name of the first entry that it got, or null after a snapshot. */
const used = new WeakMap<object, string | null>();

/** For each object: whether its last server still runs. */
const running = new WeakMap<object, () => boolean>();

/** A log's first command begins with its time, or with a session's secret. */
const TELLING_CHARACTERS = 200;

/** Called by each wrapper. */
export function noteWrapped(wrapper: object, machine: object): void {
  wrapped.set(wrapper, machine);
}

function findInnermost(machine: object): object {
  const inner = wrapped.get(machine);
  return inner === undefined ? machine : findInnermost(inner);
}

/** Whether the program itself sees to it that no command counts twice. */
function isReusable(machine: object): boolean {
  const inner = wrapped.get(machine);
  if (inner === undefined) return "isReusable" in machine && machine.isReusable === true;

  // A program cannot clear the sessions in a wrapper.
  return !used.has(machine) && isReusable(inner);
}

/** The object has got the state of a snapshot. */
export function noteRestored(machine: object): void {
  const innermost = findInnermost(machine);
  if (!used.has(innermost)) used.set(innermost, null);
  if (!used.has(machine)) used.set(machine, null);
}

/** A server has started with the object. */
export function noteStarted(machine: object, isRunning: () => boolean): void {
  running.set(findInnermost(machine), isRunning);
}

/** For a start from a snapshot. Throws a StateMachineFault if another server runs the object. */
export function assertNotRunning(machine: object): void {
  if (running.get(findInnermost(machine))?.() === true && !isReusable(machine))
    throw describeUsed();
}

/** For a start that will replay commands. Throws a StateMachineFault if the object has had any. */
export function assertUnused(machine: object): void {
  if (used.has(findInnermost(machine)) && !isReusable(machine)) throw describeUsed();
}

/**
 * Called before a server applies the first command of its log. Throws a StateMachineFault if the
 * object has had a snapshot, or that very command, as when two servers share it.
 */
export function noteFirstCommand(machine: object, index: Index, { term, command }: Entry): void {
  const innermost = findInnermost(machine);
  const name = JSON.stringify([index, term, command?.slice(0, TELLING_CHARACTERS)]);
  const first = used.get(innermost);
  if ((first === name || first === null) && !isReusable(machine)) throw describeUsed();
  used.set(innermost, name);
  used.set(machine, name);
}

function describeUsed(): StateMachineFault {
  return new StateMachineFault(
    "this state machine object has had commands already, and would get them twice. Nothing is lost. " +
      "Give each call of startServer a new state machine, in its state before the first command. " +
      "If you clear yours, or it skips known indexes, give it isReusable: true and new wrappers",
  );
}
