import { createHash } from "node:crypto";
import { BYTES, checkedPieces, type Form, TEXTS } from "./checks.ts";

/** A state machine of text or of bytes. */
export interface HasSnapshot {
  snapshot(): Iterable<string | Uint8Array> | PromiseLike<Iterable<string | Uint8Array>>;
}

/** What a snapshot shows of a state. Other digests mean other states. */
export interface Fingerprint {
  readonly digest: string;
  readonly isEmpty: boolean;
  /** Whether an equal digest means an equal state. An empty snapshot may be a stub. */
  readonly isConclusive: boolean;
}

/** A command waits for the fingerprint, so it covers only the beginning of a large state. */
const MAX_LENGTH = 1024 * 1024;

const EITHER: Form<string | Uint8Array> = {
  has: (value) => TEXTS.has(value) || BYTES.has(value),
  one: "a text or bytes",
  many: "texts or bytes",
};

/** Null if `snapshot` fails. An object may have none before its first command. */
export async function takeFingerprint(machine: HasSnapshot): Promise<Fingerprint | null> {
  const hash = createHash("sha256");
  let length = 0;
  try {
    for (const piece of checkedPieces(await machine.snapshot(), EITHER)) {
      hash.update(piece.slice(0, MAX_LENGTH - length));
      length += piece.length;
      if (length > MAX_LENGTH) break;
    }
  } catch {
    return null;
  }
  return {
    digest: hash.digest("hex"),
    isEmpty: length === 0,
    isConclusive: length > 0 && length <= MAX_LENGTH,
  };
}
