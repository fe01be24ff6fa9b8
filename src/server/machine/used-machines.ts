/**
 * A server without a snapshot applies its log from the first entry. An object that has these
 * commands already would get them twice. So this process remembers the objects that have had any.
 */
import { StateMachineFault } from "../host/machine-calls.ts";
import type { Log } from "../monitoring/log.ts";
import { type Fingerprint, type HasSnapshot, takeFingerprint } from "./fingerprint.ts";

type Machine = HasSnapshot & { readonly isReusable?: boolean };

/** The state machine inside each wrapper. A new wrapper does not make a used object new. */
const wrapped = new WeakMap<Machine, Machine>();

/** For each SessionMachine: whether it has sessions or keys. */
const remembers = new WeakMap<Machine, () => boolean>();

/** For each used object: whether the server that has used it still runs. */
const used = new WeakMap<Machine, () => boolean>();

/** The state of each object before its first command. */
const initial = new WeakMap<Machine, Fingerprint | null>();

/** For each object: whether its last server still runs. */
const running = new WeakMap<Machine, () => boolean>();

/** Called by each wrapper. Only one that remembers answers gives `hasAnswers`. */
export function noteWrapped(wrapper: Machine, machine: Machine, hasAnswers?: () => boolean): void {
  wrapped.set(wrapper, machine);
  if (hasAnswers !== undefined) remembers.set(wrapper, hasAnswers);
}

/** The object and all that it wraps. */
function listLayers(machine: Machine): readonly Machine[] {
  const inner = wrapped.get(machine);
  return inner === undefined ? [machine] : [machine, ...listLayers(inner)];
}

/** The user's object, inside all wrappers. */
export function findInnermost(machine: Machine): Machine {
  return listLayers(machine).at(-1) ?? machine;
}

/** Whether the program itself sees to it that no command counts twice. It cannot clear sessions. */
function isTrusted(machine: Machine): boolean {
  return findInnermost(machine).isReusable === true && !hasSessions(machine);
}

function hasSessions(machine: Machine): boolean {
  return listLayers(machine).some((layer) => remembers.get(layer)?.());
}

/** False if `snapshot` may be a stub: it fails, is empty, or shows nothing of the commands so far. */
export async function showsState(machine: Machine): Promise<boolean> {
  const innermost = findInnermost(machine);
  const now = await takeFingerprint(innermost);
  return now !== null && !now.isEmpty && now.digest !== initial.get(innermost)?.digest;
}

/** The object has got the state of a snapshot. */
export function noteRestored(machine: Machine, isRunning: () => boolean): void {
  used.set(findInnermost(machine), isRunning);
}

/** A server has started with the object. */
export function noteStarted(machine: Machine, isRunning: () => boolean): void {
  running.set(findInnermost(machine), isRunning);
}

/** For a start from a snapshot. Throws a StateMachineFault if another server runs the object. */
export function assertNotRunning(machine: Machine): void {
  const innermost = findInnermost(machine);
  if (running.get(innermost)?.() === true && innermost.isReusable !== true)
    throw describeUsed(SHARED);
}

/**
 * Rejects with a StateMachineFault if the object still has the state of earlier commands. With
 * `log`, it warns if it cannot tell.
 */
export async function assertUnused(machine: Machine, log?: Log): Promise<void> {
  const innermost = findInnermost(machine);
  const isInUse = used.get(innermost);
  if (isInUse === undefined || isTrusted(machine)) return;
  if (isInUse() && innermost.isReusable !== true) throw describeUsed(SHARED);
  if (hasSessions(machine)) throw describeUsed(OLD_SESSIONS);

  const before = initial.get(innermost);
  if (before === undefined) throw describeUsed(RESTORED);
  const now = before && (await takeFingerprint(innermost));
  if (now && now.digest !== before?.digest) throw describeUsed(NOT_CLEARED);
  if (now?.isConclusive === true || log === undefined) return;

  const remedy = "clear it before each start, or give startServer a new one";
  const warning =
    "this state machine object was used before, and its snapshot cannot show that it is cleared";
  log("warn", warning, { remedy });
  // By default, a server logs nothing.
  process.emitWarning(`${warning}: ${remedy}.`, { code: "LOCKSTEP_USED_MACHINE" });
}

/**
 * Called before a server applies the first command of its log.
 *
 * @returns a call of `snapshot` to wait for, which rejects as `assertUnused` does; null for none
 */
export function beginUse(
  machine: Machine,
  isRunning: () => boolean,
  log: Log,
): Promise<void> | null {
  const innermost = findInnermost(machine);
  const inspect = async (): Promise<void> => {
    if (used.has(innermost)) await assertUnused(machine, log);
    else initial.set(innermost, await takeFingerprint(innermost));
  };
  const inspection = isTrusted(machine) ? null : inspect();
  // This does not wait for the inspection, because two servers may begin at the same time.
  if (used.get(innermost)?.() !== true) used.set(innermost, isRunning);
  return inspection;
}

const RESTORED = "This one began with a snapshot. If you clear it, give it isReusable: true";
const SHARED = "Another server still runs this one";
const OLD_SESSIONS =
  "A cleared one needs new wrappers, because its SessionMachine still has sessions";
const NOT_CLEARED =
  "Or clear this one, so that it gives the same snapshot as then. " +
  "If that cannot show it, or it skips known indexes, give it isReusable: true";

function describeUsed(detail: string): StateMachineFault {
  return new StateMachineFault(
    "this state machine object has had commands already, and would get them twice. Nothing is lost. " +
      `Give each call of startServer a new state machine, in its state before the first command. ${detail}`,
  );
}
