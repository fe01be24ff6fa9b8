/** Compares the texts of snapshots without keeping them. */
import { createHash } from "node:crypto";

/** What stands for the text of a snapshot. */
export interface Fingerprint {
  readonly digest: string;
  readonly length: number;
  /** Whether it has nothing but the punctuation of empty JSON. */
  readonly isBlank: boolean;
  /** Equal for texts that have the same characters in any order. It covers only the beginning of a long one. */
  readonly sum: number;
}

/** Stands for a call of `snapshot` that has thrown, or has given no text. */
export const NO_TEXT: Fingerprint = { digest: "", length: 0, isBlank: true, sum: 0 };

const BLANK = /^[\s[\]{}"]*$/;

const DIGEST_CHARACTERS = 32;

const MAX_SUMMED_LENGTH = 1024 * 1024;

/** Makes the fingerprint of a text. It does not depend on where the pieces end. */
export class Fingerprinter {
  readonly #hash = createHash("sha256");
  #length = 0;
  #isBlank = true;
  #sum = 0;

  add(piece: string | Uint8Array): void {
    // UTF-8 would change a surrogate pair that is split between two pieces.
    if (typeof piece === "string") this.#hash.update(piece, "utf16le");
    else this.#hash.update(piece);
    const summed = Math.min(piece.length, MAX_SUMMED_LENGTH - this.#length);
    for (let at = 0; at < summed; at++) {
      const code = typeof piece === "string" ? piece.charCodeAt(at) : (piece[at] ?? 0);
      this.#sum = (this.#sum + Math.imul(code * code, code + 0x9e3779b1)) | 0;
    }
    this.#length += piece.length;
    this.#isBlank &&= typeof piece === "string" ? BLANK.test(piece) : piece.length === 0;
  }

  finish(): Fingerprint {
    const digest = this.#hash.digest("hex").slice(0, DIGEST_CHARACTERS);
    return { digest, length: this.#length, isBlank: this.#isBlank, sum: this.#sum };
  }
}

/** The fingerprint of all these pieces together. */
export function takeFingerprint(pieces: Iterable<string | Uint8Array>): Fingerprint {
  const fingerprinter = new Fingerprinter();
  for (const piece of pieces) fingerprinter.add(piece);
  return fingerprinter.finish();
}
