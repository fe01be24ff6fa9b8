/**
 * Whether the snapshots of an object show its state. A program that has no snapshots yet gives a
 * stub, such as `[]` or `["{}"]`. Only two different snapshots prove that it is none.
 */
import { createHash } from "node:crypto";

/** The snapshots of one object, for as long as all are equal. */
interface EqualSnapshots {
  readonly digest: string;
  readonly count: number;
  readonly isBlank: boolean;
}

const seen = new WeakMap<object, EqualSnapshots | "differ">();

/** Nothing but the punctuation of empty JSON. */
const BLANK = /^[\s[\]{}"]*$/;

/** The same pieces. At their end, they are compared with the object's earlier snapshots. */
export function* watchPieces<Piece extends string | Uint8Array>(
  machine: object,
  pieces: Iterable<Piece>,
): Generator<Piece> {
  if (hasShownChange(machine)) return yield* pieces;

  const hash = createHash("sha256");
  let isBlank = true;
  for (const piece of pieces) {
    hash.update(piece);
    isBlank &&= typeof piece === "string" ? BLANK.test(piece) : piece.length === 0;
    yield piece;
  }

  const digest = hash.digest("hex");
  const before = seen.get(machine) ?? { digest, count: 0 };
  const isEqual = before !== "differ" && before.digest === digest;
  seen.set(machine, isEqual ? { digest, count: before.count + 1, isBlank } : "differ");
}

/** Whether two snapshots of the object have differed. */
export function hasShownChange(machine: object): boolean {
  return seen.get(machine) === "differ";
}

/** Whether the object has given only one text: a blank one, or the same one again. */
export function mayGiveStub(machine: object): boolean {
  const snapshots = seen.get(machine);
  if (snapshots === undefined || snapshots === "differ") return false;
  return snapshots.isBlank || snapshots.count > 1;
}
