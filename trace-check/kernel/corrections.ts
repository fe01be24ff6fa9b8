/** The corrections in the `read` of a wire trace's header. A certificate must apply them. */
import type { Translation } from "./certificate.ts";
import { type Fields, list } from "./json.ts";
import { type Message, readsField } from "./read-message.ts";
import { OWN_NAMES } from "./reader.ts";
import { sourceOf, valueAt } from "./source.ts";
import { typeNameIn } from "./translate.ts";
import { need } from "./verdict.ts";

/** Whether the header has a correction for all types or for this one, as in `raft/vote:term=t`. */
export function hasCorrection(header: Fields, type: string, correction: string): boolean {
  return list(header.read, "read").some((it) => {
    if (!`${it}`.endsWith(`:${correction}`)) return it === correction;
    return `/${`${it}`.slice(0, -correction.length - 1)}/`.includes(`/${type}/`);
  });
}

/** A message, and how the certificate reads it. */
export interface Reading {
  readonly logged: Fields;
  /** The format's fields of `logged`, before any translation. */
  readonly own: Fields;
  readonly row: Translation | undefined;
  /** The format's type, or "ignore". */
  readonly type: string;
  readonly message: Message;
}

/** The format reads the reply to a snapshot as any other acknowledgement. */
const familyOf = (type: string) => type.replace("InstallSnapshotResponse", "AppendEntriesResponse");

/** Checks that each correction which fits a message is applied to it. */
export function requireCorrections(header: Fields, reading: Reading): void {
  for (const correction of list(header.read, "read")) {
    const [, left = "", right = ""] = /^([^=]+)=(.+)$/s.exec(`${correction}`) ?? [];
    const namesType = right === "ignore" || OWN_NAMES.type.has(right);
    const name = typeNameIn(reading.logged);
    const colon = left.lastIndexOf(":");
    const field = left.slice(colon + 1);
    const isForType = colon < 0 || `${left.slice(0, colon)}/`.startsWith(`${name}/`);
    // A correction for one type comes before one for all types, so any of the header's will do.
    const isApplied = namesType
      ? left !== name || familyOf(right) === familyOf(reading.type)
      : !(isForType && fits(field, right, reading)) ||
        hasCorrection(header, name, `${field}=${reading.row?.fields[field]}`);
    need(isApplied, `the certificate does not apply ${correction}, which the header has in "read"`);
  }
}

/** Whether a source gives a value to a field of this message. */
function fits(field: string, text: string, { logged, own, type, message }: Reading): boolean {
  // Without `entry.command`, more of an entry is compared. So a table may leave that out.
  if (field === "entry.term") return (message.count ?? 0) > 0 && text.toLowerCase() !== "term";
  if (!readsField(type, field) || `${field}=${text}` === "preVote=false") return false;
  if (field === "matchIndex" && type === "InstallSnapshotResponse") return false;
  const { path, read } = sourceOf(text);
  if (path === null || valueAt(logged, path) !== undefined) return true;
  return read(logged) === true && !(field in own);
}
