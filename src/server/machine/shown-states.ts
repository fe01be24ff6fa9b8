/**
 * Whether the snapshots of an object show its state. A program that has no snapshots yet gives a
 * stub, such as `[]` or `["{}"]`. Only two different snapshots prove that it is none.
 */
import { createHash } from "node:crypto";

/** The snapshots of one object, for as long as all are equal. */
interface EqualSnapshots {
  readonly digest: string;
  /** The object's count of commands at the first one. */
  readonly commands: number;
  /** Whether it has given that text again after a further command. */
  readonly isRepeated: boolean;
  readonly isBlank: boolean;
}

const seen = new WeakMap<object, EqualSnapshots | "differ">();

const commandCounts = new WeakMap<object, number>();

/** The object gets a command. */
export function noteCommand(machine: object): void {
  commandCounts.set(machine, countCommands(machine) + 1);
}

/** Read this when `snapshot` is called: a copy is read later. */
export function countCommands(machine: object): number {
  return commandCounts.get(machine) ?? 0;
}

/** Nothing but the punctuation of empty JSON. */
const BLANK = /^[\s[\]{}"]*$/;

/** The same pieces. At their end, they are compared with the object's earlier snapshots. */
export function* watchPieces<Piece extends string | Uint8Array>(
  machine: object,
  pieces: Iterable<Piece>,
  commands: number,
): Generator<Piece> {
  if (givesRealSnapshots(machine)) return yield* pieces;

  const hash = createHash("sha256");
  let isBlank = true;
  for (const piece of pieces) {
    hash.update(piece);
    isBlank &&= typeof piece === "string" ? BLANK.test(piece) : piece.length === 0;
    yield piece;
  }

  const digest = hash.digest("hex");
  const stored = restored.get(machine);
  const before = seen.get(machine) ?? (stored?.digest === digest ? stored : { digest, commands });
  const isEqual = before !== "differ" && before.digest === digest;
  seen.set(
    machine,
    isEqual ? { ...before, isRepeated: commands > before.commands, isBlank } : "differ",
  );
}

/** A stub is short. So a longer text is not worth its digest. */
const MAX_STUB_LENGTH = 1024 * 1024;

/** What each object has restored last, if that was short. */
const restored = new WeakMap<object, Pick<EqualSnapshots, "digest" | "commands">>();

/**
 * Returns the text that the object is about to restore. A later snapshot with the same text is
 * suspected. Another text proves nothing, because the program may have changed since.
 */
export function watchRestored<Text extends string | Uint8Array>(machine: object, text: Text): Text {
  restored.delete(machine);
  if (text.length > MAX_STUB_LENGTH) return text;
  const digest = createHash("sha256").update(text).digest("hex");
  restored.set(machine, { digest, commands: countCommands(machine) });
  return text;
}

/** The same for a text in parts. */
export async function* watchRestoredParts(
  machine: object,
  parts: AsyncIterable<string>,
): AsyncGenerator<string> {
  let beginning = "";
  for await (const part of parts) {
    if (beginning.length <= MAX_STUB_LENGTH) beginning += part;
    yield part;
  }
  watchRestored(machine, beginning);
}

/** Whether its snapshots are real: two have differed, or the program says so. */
export function givesRealSnapshots(machine: object): boolean {
  return seen.get(machine) === "differ" || Reflect.get(machine, "mayBeEmpty") === true;
}

/** Whether the object has given only one text: a blank one, or the same one after more commands. */
export function mayGiveStub(machine: object): boolean {
  const snapshots = seen.get(machine);
  if (typeof snapshots !== "object" || givesRealSnapshots(machine)) return false;
  return snapshots.isBlank || snapshots.isRepeated;
}
