/** The kernel's entry point. README.md in this folder explains what its verdict means. */
import type { Certificate } from "./certificate.ts";
import type { Execution } from "./files.ts";
import { Lines } from "./lines.ts";
import { Replay } from "./replay.ts";
import type { Observer } from "./spec.ts";
import { need, Rejection, type Verdict } from "./verdict.ts";

/**
 * A certificate may have this many moves, and one more for each character of its trace.
 * @limit traces
 */
export const MAX_EXTRA_MOVES = 200_000;

/**
 * Checks that a certificate explains every line of an execution. It never throws: after any error,
 * the verdict is "not certified".
 */
export function verify(
  execution: Execution,
  certificate: Certificate,
  observer?: Observer,
): Verdict {
  const lines = new Lines(execution);
  try {
    const replay = new Replay(lines, certificate, observer);
    let movesLeft = MAX_EXTRA_MOVES + lines.size;
    for (const move of certificate.moves) {
      need(movesLeft-- > 0, "the certificate is far longer than its trace");
      replay.move(move);
    }
    return replay.finish();
  } catch (error) {
    const { file, number: line } = lines.current;
    const reason =
      error instanceof Rejection ? error.message : `the certificate is damaged (${error})`;
    return { isCertified: false, file, line, reason };
  }
}
