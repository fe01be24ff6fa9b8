/**
 * Each wrapper begins its snapshot with a mark. A mark proves nothing, because a user's state may be
 * a copy of such a snapshot. So the server adds a seal if the state machine declares its wrappers.
 * The seal names them and the snapshot's index, so a copy in a later state is not sealed.
 *
 * Both are functions of the text, the index and the declaration alone. The server never adds to the
 * text of a state machine that declares no wrapper, and `restore` gets what `snapshot` gave.
 */
import type { Index } from "../../core/index.ts";

/** In the order of their nesting, from the outside. */
export const WRAPPERS = ["SessionMachine", "BytesMachine"] as const;

export type Wrapper = (typeof WRAPPERS)[number];

export const MARKS: Readonly<Record<Wrapper, string>> = {
  // The line of the sessions begins like this.
  SessionMachine: '§sessions {"sessions":[',
  // It has no character of base64, so no piece looks like it.
  BytesMachine: "§[#]§,",
};

type Stack = readonly [outermost: Wrapper, ...Wrapper[]];

const STACKS: readonly Stack[] = [["SessionMachine"], ["BytesMachine"], WRAPPERS];

/** Enough for any safe integer. */
const INDEX_BITS = 53;

/** The state machine's own text has the seal that the server would write. */
export class SealInState extends Error {}

/** What the beginning of a stored text says. */
export interface Beginning {
  /** Without the seal. */
  readonly text: string;
  /** The wrappers in the seal. Empty if there is none. */
  readonly sealed: readonly Wrapper[];
  /** The wrapper whose mark the text begins with. */
  readonly marked: Wrapper | undefined;
}

/** @param text the whole text, or so much of it that `isTooShort` is false */
export function readBeginning(text: string, index: Index): Beginning {
  const stack = STACKS.find((wrappers) => text.startsWith(sealedMark(wrappers, index)));
  return {
    text: stack ? MARKS[stack[0]] + text.slice(sealedMark(stack, index).length) : text,
    sealed: stack ?? [],
    marked: WRAPPERS.find((wrapper) => text.startsWith(MARKS[wrapper])),
  };
}

/** Whether more of the text is needed to tell its mark and its seal. */
export function isTooShort(text: string, index: Index): boolean {
  return STACKS.some((stack) => sealedMark(stack, index).startsWith(text));
}

/**
 * The pieces to store. They are unchanged unless they begin with a declared wrapper's mark.
 *
 * @throws SealInState for a text that has the seal of this very index already
 */
export function* withSeal(
  pieces: Iterable<string>,
  declared: readonly Wrapper[],
  index: Index,
): Generator<string> {
  // Null once it has been yielded.
  let beginning: string | null = "";
  for (const piece of pieces) {
    if (beginning === null) {
      yield piece;
      continue;
    }
    beginning += piece;
    if (isTooShort(beginning, index)) continue;
    yield sealed(beginning, declared, index);
    beginning = null;
  }
  if (beginning !== null) yield sealed(beginning, declared, index);
}

function sealed(text: string, declared: readonly Wrapper[], index: Index): string {
  const [outermost, ...inner] = WRAPPERS.filter((wrapper) => declared.includes(wrapper));
  // A subclass of a wrapper may encode the text, for example to compress it.
  if (outermost !== undefined && text.startsWith(MARKS[outermost])) {
    return sealedMark([outermost, ...inner], index) + text.slice(MARKS[outermost].length);
  }
  if (readBeginning(text, index).sealed.length === 0) return text;
  throw new SealInState(
    "the state begins with a copy of another cluster's snapshot of this same index, and would be taken for it. Put a text of your own before the state",
  );
}

/** The seal is bits, as spaces and tabs. The wrappers skip those after the mark. */
function sealedMark(stack: Stack, index: Index): string {
  const flags = WRAPPERS.map((wrapper) => Number(stack.includes(wrapper))).join("");
  const bits = flags + index.toString(2).padStart(INDEX_BITS, "0");
  return MARKS[stack[0]] + bits.replaceAll("0", " ").replaceAll("1", "\t");
}
