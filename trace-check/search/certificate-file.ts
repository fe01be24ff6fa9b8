/**
 * A certificate as NDJSON: for each execution a header, and then one line for each move. The kernel
 * trusts nothing in it, so this file need not check what it reads.
 */
import type { Certificate, Move } from "../kernel/certificate.ts";
import type { ReadAs } from "../kernel/verdict.ts";

export const CERTIFICATE_FORMAT = "lockstep-certificate";
export const CERTIFICATE_VERSION = 1;

/** By place, the format's own name for each name of the trace. */
type NameTable = Record<string, Record<string, string>>;

/** The certificate with a fixed table: the names that the kernel has used. */
export function withNames(certificate: Certificate, readAs: readonly ReadAs[]): Certificate {
  const names = (place: string, logged: string) =>
    readAs.find((it) => it.place === place && it.logged === logged)?.name;
  return { ...certificate, names: Object.assign(names, { readAs }) };
}

/** The lines of one execution, without their line ends. Its certificate comes from `withNames`. */
export function* certificateLines(
  name: string,
  { moves, names, ...others }: Certificate,
): Iterable<string> {
  const table: NameTable = {};
  for (const { place, logged, name: own } of (names as { readAs?: readonly ReadAs[] }).readAs ?? [])
    table[place] = { ...table[place], [logged]: own };
  yield JSON.stringify({
    format: CERTIFICATE_FORMAT,
    version: CERTIFICATE_VERSION,
    trace: name,
    ...others,
    names: table,
  });
  for (const move of moves) yield JSON.stringify(move);
}

/** A certificate from its parsed header and its moves. */
export function certificateOf(
  header: Readonly<Record<string, unknown>>,
  moves: Iterable<Move>,
): Certificate {
  const table = (header.names ?? {}) as NameTable;
  const names = (place: string, logged: string) =>
    Object.hasOwn(table[place] ?? {}, logged) ? table[place]?.[logged] : undefined;
  return { ...(header as unknown as Certificate), names, moves };
}
