/**
 * Restores a snapshot, and stops a state machine that lacks a wrapper which wrote it. These checks
 * only decide between an error and no error. The text for `restore` never depends on them.
 */
import type { Index } from "../../core/index.ts";
import type { ServedMachine } from "../state-machine.ts";
import { mapResult } from "../thenable.ts";
import { TEXTS } from "./checks.ts";
import { findInnermost, type Layer, type RestoreParts } from "./layers.ts";
import { readUnwatched, takeAll } from "./read-snapshot.ts";
import { watchRestored, watchRestoredParts } from "./sightings.ts";
import {
  type Beginning,
  isTooShort,
  MARKS,
  readBeginning,
  type Wrapper,
} from "./snapshot-marks.ts";

/** A wrapper has written the snapshot, and the state machine that must restore it lacks that one. */
export class MissingWrapper extends Error {
  /** What happened to `restore`, for the server's message. */
  readonly verb: string;

  constructor(verb: string, finding: string, wrapper: Wrapper) {
    super(
      `${finding}. Wrap the state machine in a ${wrapper}, as on the server that wrote it. If your own object hides that wrapper, name it in the object's snapshotWrappers`,
    );
    this.verb = verb;
  }
}

/** Calls `restore`. Rejects with a MissingWrapper if the text is not for this state machine. */
export function restoreWhole(machine: ServedMachine, text: string, index: Index): Promise<void> {
  return restoreChecked(machine, readBeginning(text, index), (own) =>
    machine.restore(watchRestored(machine, own)),
  );
}

/** The same for `restoreParts`. */
export async function restoreInParts(
  machine: ServedMachine,
  restoreParts: RestoreParts,
  parts: AsyncGenerator<string>,
  index: Index,
): Promise<void> {
  try {
    let first = "";
    while (isTooShort(first, index)) {
      const next = await parts.next();
      if (next.done === true) break;
      first += next.value;
    }
    await restoreChecked(machine, readBeginning(first, index), (own) =>
      restoreParts(watchRestoredParts(machine, joined(own, parts))),
    );
  } finally {
    // Closes the snapshot's file, even if the state machine has read nothing.
    await parts.return(undefined);
  }
}

async function* joined(first: string, rest: AsyncIterable<string>): AsyncGenerator<string> {
  yield first;
  yield* rest;
}

/** A hidden wrapper shows in every snapshot. The mark of bytes may follow the line of the sessions. */
export async function showsWrapper(machine: ServedMachine, wrapper: Wrapper): Promise<boolean> {
  const innermost = findInnermost(machine);
  if (innermost.cursorIsStable === true && !(await beginsWithMark(innermost))) return false;
  const at = await findMark(machine, wrapper);
  return typeof at === "number" && (at === 0 || wrapper === "BytesMachine");
}

/** Commands wait for this search. So a stable cursor is read on only if it begins like a wrapper's text. */
async function beginsWithMark(machine: Layer): Promise<boolean> {
  const marks = Object.values(MARKS);
  const mayBeMarked = (text: string) =>
    marks.some((mark) => mark.startsWith(text.slice(0, mark.length)));
  try {
    return mayBeMarked([...(await readUnwatched(machine, TEXTS, 0))].join(""));
  } catch {
    return false;
  }
}

/** Rejects with a MissingWrapper unless the state machine declares or shows each of these. */
async function assertWrappers(machine: ServedMachine, wrappers: readonly Wrapper[]): Promise<void> {
  for (const wrapper of wrappers) {
    if (machine.snapshotWrappers?.includes(wrapper)) continue;
    if (await showsWrapper(machine, wrapper)) continue;
    const finding = `it was written by a ${wrapper}, and this server shows none`;
    throw new MissingWrapper("was not called", finding, wrapper);
  }
}

async function restoreChecked(
  machine: ServedMachine,
  { text, sealed, marked }: Beginning,
  restore: (text: string) => unknown,
): Promise<void> {
  const isUndeclared = (wrapper: Wrapper) => !machine.snapshotWrappers?.includes(wrapper);
  await assertWrappers(machine, sealed);
  await restore(text);
  if (sealed.length > 0 || marked === undefined || !isUndeclared(marked)) return;
  // A hidden wrapper wrote the mark, or it is a user's data. Either way the writer would keep it.
  if ((await findMark(machine, marked)) !== "absent") return;
  const finding = `the snapshot begins with the mark of a ${marked}, and the restored state lacks it`;
  throw new MissingWrapper("lost data", finding, marked);
}

/**
 * Where a wrapper's mark is in a snapshot of the present state. It is "unknown" if `snapshot` throws
 * or gives no text: an object that keeps a snapshot ready may have none before its first command.
 */
async function findMark(
  machine: ServedMachine,
  wrapper: Wrapper,
): Promise<number | "absent" | "unknown"> {
  const mark = MARKS[wrapper];
  let length = 0;
  // The end of the previous pieces, in which the mark may have begun.
  let carried = "";
  let found: number | null = null;
  const take = (piece: string): void => {
    if (found !== null) return;
    const text = carried + piece;
    const at = text.indexOf(mark);
    if (at >= 0) found = length - carried.length + at;
    length += piece.length;
    carried = text.slice(-mark.length);
  };
  try {
    await mapResult(readUnwatched(machine, TEXTS), (pieces) => takeAll(machine, pieces, take));
  } catch {
    return found ?? "unknown";
  }
  return found ?? (length > 0 ? "absent" : "unknown");
}
