import { errorText } from "../../src/support/unknown.ts";
import type { Certificate, Move } from "../kernel/certificate.ts";
import { type Fields, list } from "../kernel/read/json.ts";
import { Mapping } from "../kernel/read/mapping.ts";
import { fieldsOf } from "../read/files/fields.ts";
import { linesOf } from "../read/files/lines.ts";
import type { Source } from "../read/files/source.ts";
import { invalid, WHOLE_FILE } from "../read/files/traces.ts";
import { convertTables } from "./certificate-tables.ts";

const FORMAT = "lockstep-certificate";
const VERSION = 2;
/** The command that an error about a damaged certificate names. */
export const WRITE_CERTIFICATE = "lockstep check --certificate FILE";
const WRITE_IT_AGAIN = `Write it again with ${WRITE_CERTIFICATE}`;

/** The lines of one execution, without their line ends. */
export function* certificateLines(
  trace: string,
  { moves, mapping = new Mapping(), ...others }: Certificate,
): Iterable<string> {
  const entries = { mapping: mapping.statedTexts, spellings: [...mapping.known.keys()] };
  yield JSON.stringify({ format: FORMAT, version: VERSION, trace, ...entries, ...others });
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
      const header = fieldsOf(value);
      const { format, version } = header;
      if (format !== FORMAT) fail("the line is neither the header of a certificate nor a move");
      if (version !== 1 && version !== VERSION)
        fail(`this reads only versions 1 and ${VERSION} of certificates`);
      moves = [];
      try {
        certificates.push({
          ...(header as unknown as Certificate),
          mapping: readMapping(header),
          moves,
        });
      } catch (error) {
        fail(`its names cannot be read: ${errorText(error)}`);
      }
    }
  }
  if (certificates.length === 0)
    invalid({ file, line: WHOLE_FILE }, "", "it has no certificate", WRITE_IT_AGAIN);
  return certificates;
}

function readMapping(header: Fields): Mapping {
  const read = <Item>(name: string) => list(header[name], name) as readonly Item[];
  if (header.version === 1) return convertTables(read("readAs"), read("translations"));
  return new Mapping(read("mapping"), read("spellings"));
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
