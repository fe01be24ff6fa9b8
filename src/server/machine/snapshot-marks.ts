/**
 * The beginning of a snapshot's text says which wrapper wrote it. So it travels with the snapshot,
 * and with a backup. The server takes and restores snapshots only through this file, and so does a
 * SessionMachine for the state machine in it.
 */
import type { AnyStateMachine } from "../state-machine.ts";
import { type MaybePromise, mapResult } from "../thenable.ts";
import { checkedPieces, TEXTS } from "./checks.ts";
import { type Wrapper, watchWrappers } from "./wrapper-calls.ts";

/**
 * Makes a mark harmless. The wrappers of earlier releases skip it as white space. That matters for a
 * wrapper in another process, or of an earlier release: its text counts as a user's here.
 */
const ESCAPE = "\t\r\t\r ";

export const MARKS = {
  /** All releases begin the line of the sessions like this. */
  SessionMachine: '§sessions {"sessions":[',
  /** It has no character of base64, so earlier releases read it as an empty piece. */
  BytesMachine: "§[#]§,",
  /** A user's text that begins with any of these four marks gets one more ESCAPE. */
  escapedSessions: `§sessions ${ESCAPE}`,
  escapedBytes: `§[#]§${ESCAPE}`,
} as const;

type Mark = keyof typeof MARKS;

const ESCAPED = {
  SessionMachine: "escapedSessions",
  escapedSessions: "escapedSessions",
  BytesMachine: "escapedBytes",
  escapedBytes: "escapedBytes",
} as const satisfies Record<Mark, Mark>;

const LONGEST_MARK = Math.max(...Object.values(MARKS).map(({ length }) => length));

/** A wrapper has written the snapshot, and the state machine that must restore it lacks that one. */
export class MissingWrapper extends Error {}

const wrappers = new WeakMap<object, Wrapper>();

/** For the constructor of a wrapper. */
export function noteWrapper(machine: AnyStateMachine, wrapper: Wrapper): void {
  wrappers.set(machine, wrapper);
}

/**
 * Calls `snapshot`. A text that would be mistaken for a wrapper's is escaped.
 *
 * @throws WrongResult, or the state machine's error; also while the pieces are read
 */
export function markedSnapshot(machine: AnyStateMachine): MaybePromise<Iterable<string>> {
  const calledWrappers = watchWrappers();
  return mapResult(machine.snapshot(), (result) =>
    escaped(machine, checkedPieces(result, TEXTS), calledWrappers()),
  );
}

function* escaped(
  machine: AnyStateMachine,
  pieces: Iterable<string>,
  called: readonly Wrapper[],
): Generator<string> {
  const calledLater = watchWrappers();
  // Null once it has been yielded.
  let beginning: string | null = "";
  const withEscape = (text: string): string => {
    const mark = markOf(text);
    if (mark === null || wrappers.get(machine) === mark) return text;
    // A generator calls its wrapper only when the first piece is taken.
    if (!isWrapper(mark) || ![...called, ...calledLater()].includes(mark)) {
      const escapedMark = MARKS[ESCAPED[mark]];
      return escapedMark + text.slice(escapedMark.length - ESCAPE.length);
    }
    // The object around the wrapper may keep this text, and return it again without a call.
    wrappers.set(machine, mark);
    return text;
  };
  for (const piece of pieces) {
    if (beginning === null) {
      yield piece;
      continue;
    }
    beginning += piece;
    if (mayBecomeMark(beginning)) continue;
    yield withEscape(beginning);
    beginning = null;
  }
  if (beginning !== null) yield withEscape(beginning);
}

/** Calls `restore`. Throws a MissingWrapper instead, if the text is not for this state machine. */
export function restoreWhole(machine: AnyStateMachine, text: string): unknown {
  return mapResult(withoutEscape(machine, text), (own) => machine.restore(own));
}

/** The same for `restoreParts`. */
export async function restoreInParts(
  machine: AnyStateMachine,
  parts: AsyncGenerator<string>,
): Promise<void> {
  try {
    let beginning = "";
    while (mayBecomeMark(beginning)) {
      const next = await parts.next();
      if (next.done === true) break;
      beginning += next.value;
    }
    await machine.restoreParts?.(joined(await withoutEscape(machine, beginning), parts));
  } finally {
    // Closes the snapshot's file, even if the state machine has read nothing.
    await parts.return(undefined);
  }
}

async function* joined(first: string, rest: AsyncIterable<string>): AsyncGenerator<string> {
  yield first;
  yield* rest;
}

/** The text for this state machine. A text without a mark may be of any, or of an earlier release. */
function withoutEscape(machine: AnyStateMachine, text: string): MaybePromise<string> {
  const mark = markOf(text);
  if (mark === null) return text;
  return mapResult(wrapperOf(machine), (own) => {
    // A SessionMachine passes any other text on to the state machine in it, through this file.
    if (own === "SessionMachine") return text;
    if (!isWrapper(mark)) {
      // A BytesMachine refuses the text with its escape, and might accept it without.
      return own === "BytesMachine" ? text : text.replace(ESCAPE, "");
    }
    // An earlier release did not escape the text of a wrapper that is not seen here.
    if (own === mark || own === ESCAPED[mark]) return text;
    throw new MissingWrapper(
      `it was written by a ${mark}, and this server runs none. Wrap the state machine in a ${mark}, as on the server that wrote the snapshot`,
    );
  });
}

/** The outermost wrapper of a state machine. If that is not known, a snapshot of it shows it. */
function wrapperOf(machine: AnyStateMachine): MaybePromise<Mark | null> {
  return (
    wrappers.get(machine) ?? mapResult(markedSnapshot(machine), ([first = ""]) => markOf(first))
  );
}

function isWrapper(mark: Mark): mark is Wrapper {
  return mark !== ESCAPED[mark];
}

function markOf(text: string): Mark | null {
  return (Object.keys(MARKS) as Mark[]).find((name) => text.startsWith(MARKS[name])) ?? null;
}

/** Whether the text is too short to tell its mark. */
function mayBecomeMark(text: string): boolean {
  return text.length < LONGEST_MARK && Object.values(MARKS).some((mark) => mark.startsWith(text));
}
