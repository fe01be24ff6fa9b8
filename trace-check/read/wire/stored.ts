/** The lines `stored` of a wire trace: what has become durable on a server's disk. */
import { decodeMembers } from "../../kernel/read/decode.ts";
import type { StoredChange } from "../../kernel/read/decode-stored.ts";
import { decodeAt, malformed } from "../../kernel/read/forms.ts";
import { joinSets } from "../../kernel/read/read-entry.ts";
import type { LoggedConfiguration } from "../handlers/call.ts";

/** A part of one atomic write. Its voters belong to its last entry, or else to its snapshot. */
export interface DiskChange extends StoredChange {
  readonly configuration?: LoggedConfiguration | undefined;
}

/** @throws FormatError */
export function readChange(change: StoredChange): DiskChange {
  if (change.configuration === undefined) return change as DiskChange;

  const field = "stored.configuration";
  const members = decodeAt(field, decodeMembers, change.configuration);
  if (members === undefined)
    malformed(field, "it names no voters", 'Write it as {"voters":["n1","n2"]}');
  if (Boolean(change.terms?.length) === (change.snapshot !== undefined))
    malformed(
      field,
      "it must belong to one entry or to one snapshot",
      'Write it beside "terms" for the last of those entries, or beside "snapshot"',
    );
  return { ...change, configuration: { ...joinSets(members.sets), learners: members.learners } };
}
