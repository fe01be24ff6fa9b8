/** The words by which programs mark no-ops and retries. Only the mapping gives them to the kernel. */
import type { Fields } from "../../kernel/read/json.ts";
import { escapeName, type Mark, readPath, writePath } from "../../kernel/read/notation.ts";
import { findSerialFields } from "../handlers/retries.ts";

const NO_OP = /^no[-_ ]?op$/i;
const KIND_FIELDS = ["type", "kind", "op"];
const NO_OP_PATHS = [["command"], ...KIND_FIELDS.flatMap((it) => [[it], ["command", it]])];

/** A type that names no operation. */
const USUAL_TYPE = /^(0|(entry)?_?normal)$/i;

/** The entries of a mapping that give these fields a mark. */
export function spellMark(mark: Mark, fields: Fields): readonly string[] {
  if (mark === "serial") {
    const names = findSerialFields(fields).flatMap((name) => (name ? escapeName(name) : []));
    return names.length === 2 ? [`entry.serial=${names}`] : [];
  }
  const types = Object.keys(fields).flatMap((key) => (/type$/i.test(key) ? [[key]] : []));
  const [paths, words] = mark === "noOp" ? [NO_OP_PATHS, NO_OP] : [types, USUAL_TYPE];
  return paths.flatMap((path) => {
    const word = readPath(fields, path);
    return typeof word !== "object" && words.test(`${word}`)
      ? `entry.${mark}=${writePath(path)}=${word}`
      : [];
  });
}
