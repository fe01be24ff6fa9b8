/**
 * A certificate as NDJSON: for each execution a header, and then one line for each move. The kernel
 * trusts nothing in it, so this file checks only enough to give a clear error.
 */
import type { Certificate, Move } from "../kernel/certificate.ts";
import type { ReadAs } from "../kernel/verdict.ts";
import { fieldsOf } from "../read/files/fields.ts";
import { linesOf } from "../read/files/lines.ts";
import type { Source } from "../read/files/source.ts";
import { invalid, WHOLE_FILE } from "../read/files/traces.ts";

const FORMAT = "lockstep-certificate";
const VERSION = 1;
const WRITE_IT_AGAIN = "Write it again with lockstep check --certificate FILE";

/** A certificate whose table of names is a list, so that it can be written. */
export interface StoredCertificate extends Certificate {
  readonly readAs: readonly ReadAs[];
}

/** The certificate with this table of names, and no other. */
export function withNames(
  certificate: Omit<Certificate, "names">,
  readAs: readonly ReadAs[],
): StoredCertificate {
  const names = (place: string, logged: string) =>
    readAs.find((it) => it.place === place && it.logged === logged)?.name;
  return { ...certificate, names, readAs };
}

/** The lines of one execution, without their line ends. */
export function* certificateLines(
  trace: string,
  { moves, names: _, ...others }: Certificate,
): Iterable<string> {
  yield JSON.stringify({ format: FORMAT, version: VERSION, trace, ...others });
  for (const move of moves) yield JSON.stringify(move);
}

/**
 * Reads the certificates of a file.
 *
 * @param maxCharacters the most that certificates of the given traces can have
 * @throws TraceFormatError
 */
export async function readCertificates(
  source: Source,
  maxCharacters: number,
): Promise<readonly Certificate[]> {
  const { file } = source;
  const certificates: Certificate[] = [];
  let moves: Move[] | undefined;
  let characters = 0;
  for await (const lines of linesOf(source)) {
    for (const { text, line } of lines) {
      const fail = (problem: string) => invalid({ file, line }, "", problem, WRITE_IT_AGAIN);
      characters += text.length;
      if (characters > maxCharacters) fail("the certificate is far longer than its trace");
      const value = parsed(text) ?? fail("the line is not JSON");
      if (Array.isArray(value) && moves !== undefined) {
        moves.push(value as unknown as Move);
        continue;
      }
      const { format, version, readAs = [], ...others } = fieldsOf(value);
      if (format !== FORMAT) fail("the line is neither the header of a certificate nor a move");
      if (version !== VERSION) fail(`this reads only version ${VERSION} of certificates`);
      if (!Array.isArray(readAs)) fail("readAs is not a list");
      moves = [];
      certificates.push(
        withNames({ ...(others as unknown as Certificate), moves }, readAs as ReadAs[]),
      );
    }
  }
  if (certificates.length === 0)
    invalid({ file, line: WHOLE_FILE }, "", "it has no certificate", WRITE_IT_AGAIN);
  return certificates;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
