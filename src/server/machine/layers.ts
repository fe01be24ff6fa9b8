/** The wrappers around a user's object. A new wrapper does not make a used object new. */
import { type Form, TEXTS } from "./checks.ts";
import type { HasSnapshot } from "./read-snapshot.ts";

/** A wrapper, or the user's object inside it. */
export type Layer = HasSnapshot & { readonly isReusable?: boolean; readonly mayBeEmpty?: boolean };

/** What a wrapper says about itself. */
interface Wrapping {
  readonly inner: Layer;
  /** What the inner object must give. */
  readonly form: Form<string | Uint8Array>;
  /** Whether the wrapper has sessions or keys. */
  hasAnswers?(): boolean;
  /** Whether its next snapshot is a copy, even without `snapshotIsCopy`. */
  givesCopy?(): boolean;
  /** Takes a long snapshot in parts, even if the inner object has only `restore`. */
  findRestoreParts?(): RestoreParts | undefined;
}

/** Replaces a state by that of a snapshot in parts. */
export type RestoreParts = (parts: AsyncIterable<string>) => Promise<void>;

const wrappings = new WeakMap<Layer, Wrapping>();

/** Called by each wrapper. */
export function noteWrapped(wrapper: Layer, wrapping: Wrapping): void {
  wrappings.set(wrapper, wrapping);
}

/** From the outside to the inside. */
function listWrappings(machine: Layer): readonly Wrapping[] {
  const wrapping = wrappings.get(machine);
  return wrapping === undefined ? [] : [wrapping, ...listWrappings(wrapping.inner)];
}

/** The user's object, inside all wrappers. */
export function findInnermost(machine: Layer): Layer {
  return listWrappings(machine).at(-1)?.inner ?? machine;
}

/** What the snapshot of the user's object is made of. */
export function findInnermostForm(machine: Layer): Form<string | Uint8Array> {
  return listWrappings(machine).at(-1)?.form ?? TEXTS;
}

/** Whether the server may read the pieces of the present snapshot while it applies further commands. */
export function givesCopy(machine: Layer): boolean {
  return machine.snapshotIsCopy === true || wrappings.get(machine)?.givesCopy?.() === true;
}

/** A wrapper's own way to restore a long snapshot. The answers of its sessions then stay off the heap. */
export function findRestoreParts(machine: Layer): RestoreParts | undefined {
  return wrappings.get(machine)?.findRestoreParts?.();
}

/** Whether a wrapper still has sessions or keys. A program cannot clear those. */
export function hasSessions(machine: Layer): boolean {
  return listWrappings(machine).some(({ hasAnswers }) => hasAnswers?.());
}
