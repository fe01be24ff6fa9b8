/**
 * A server without a snapshot applies its log from the first entry. An object that has these
 * commands already would get them twice. So this process remembers the objects that have had any.
 */
import { createHash } from "node:crypto";
import { StateMachineFault } from "../host/machine-calls.ts";
import { type Form, TEXTS, TEXTS_OR_BYTES, type WrongResult } from "./checks.ts";
import { type HasSnapshot, inspectSnapshot } from "./read-snapshot.ts";
import { givesRealSnapshots, mayGiveStub } from "./shown-states.ts";

type Machine = HasSnapshot & { readonly isReusable?: boolean };

/** The state machine inside each wrapper. A new wrapper does not make a used object new. */
const wrapped = new WeakMap<Machine, Machine>();

/** What each wrapped object must give. Any other gives texts. */
const forms = new WeakMap<Machine, Form<string | Uint8Array>>();

/** For each SessionMachine: whether it has sessions or keys. */
const remembers = new WeakMap<Machine, () => boolean>();

/** For each used object: whether the server that has used it still runs. */
const used = new WeakMap<Machine, () => boolean>();

/** The digest of each object's snapshot before its first command. */
const initial = new WeakMap<Machine, string | null>();

/** The objects whose own `apply` was called. The opening of a session does not reach them. */
const commanded = new WeakSet<Machine>();

/** For each object: whether its last server still runs. */
const running = new WeakMap<Machine, () => boolean>();

/** Called by each wrapper. Only one that remembers answers gives `hasAnswers`. */
export function noteWrapped(
  wrapper: Machine,
  machine: Machine,
  form: Form<string | Uint8Array>,
  hasAnswers?: () => boolean,
): void {
  wrapped.set(wrapper, machine);
  forms.set(machine, form);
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

/** Null if `snapshot` fails. Unless it may be a stub, a result of a wrong type is a StateMachineFault. */
async function takeDigest(machine: Machine, { mayBeStub = true } = {}): Promise<string | null> {
  const hash = createHash("sha256");
  const form = forms.get(machine) ?? TEXTS;
  const onWrong = mayBeStub ? undefined : rejectType;
  const isWhole = await inspectSnapshot(machine, form, (piece) => hash.update(piece), onWrong);
  return isWhole ? hash.digest("hex") : null;
}

/** The first real snapshot would stop the server, and that may be long after the deployment. */
function rejectType({ what, expected }: WrongResult): never {
  throw new StateMachineFault(
    `the state machine's snapshot ${what} before the first command: ${expected}. Nothing is lost. Correct it, and start the server again`,
  );
}

/** False if `snapshot` may be a stub: it fails, is empty, or shows nothing of the commands so far. */
export async function showsState(machine: Machine): Promise<boolean> {
  const innermost = findInnermost(machine);
  return (await inspectSnapshot(innermost, TEXTS_OR_BYTES, () => {})) && !mayGiveStub(innermost);
}

/** The object has got the state of a snapshot. */
export function noteRestored(machine: Machine, isRunning: () => boolean): void {
  used.set(findInnermost(machine), isRunning);
}

/** The object has got a command. */
export function noteCommanded(machine: Machine): void {
  commanded.add(findInnermost(machine));
}

/** Whether a further snapshot could show that the object's `snapshot` is no stub. */
export function needsSecondSnapshot(machine: Machine): boolean {
  const innermost = findInnermost(machine);
  const hasFirst = typeof initial.get(innermost) === "string";
  return hasFirst && !givesRealSnapshots(innermost);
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

/** Rejects with a StateMachineFault if the object may still have the state of earlier commands. */
export async function assertUnused(machine: Machine): Promise<void> {
  const innermost = findInnermost(machine);
  const isInUse = used.get(innermost);
  if (isInUse === undefined || isTrusted(machine)) return;
  if (isInUse() && innermost.isReusable !== true) throw describeUsed(SHARED);
  if (hasSessions(machine)) throw describeUsed(OLD_SESSIONS);

  const before = initial.get(innermost);
  if (before === undefined) throw describeUsed(RESTORED);
  if (!commanded.has(innermost)) return;
  const now = before && (await takeDigest(innermost));
  if (now !== null && now !== before) throw describeUsed(NOT_CLEARED);
  if (now === null || !givesRealSnapshots(innermost)) throw describeUsed(NOT_SHOWN);
}

/**
 * Called before a server applies the first command of its log.
 *
 * @returns a call of `snapshot` to wait for, which rejects as `assertUnused` does; null for none
 */
export function beginUse(
  machine: Machine,
  isRunning: () => boolean,
  { mayBeStub }: { readonly mayBeStub: boolean },
): Promise<void> | null {
  const innermost = findInnermost(machine);
  const isReusable = isTrusted(machine);
  const inspect = async (): Promise<void> => {
    if (used.has(innermost)) return await assertUnused(machine);
    initial.set(innermost, await takeDigest(innermost, { mayBeStub: mayBeStub || isReusable }));
  };
  // A reusable object needs its first snapshot only to show that it has no stub.
  const needsNone = isReusable && (used.has(innermost) || givesRealSnapshots(innermost));
  const inspection = needsNone ? null : inspect();
  // This does not wait for the inspection, because two servers may begin at the same time.
  if (used.get(innermost)?.() !== true) used.set(innermost, isRunning);
  return inspection;
}

const RESTORED = "This one began with a snapshot. If you clear it, give it isReusable: true";
const NOT_SHOWN =
  "The snapshots of this one cannot show that it is cleared. If you clear it, give it isReusable: true";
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
