/** A line `stored` in words. */
import { joined } from "../../../src/support/text.ts";
import { decodeStored, STORES } from "../../kernel/read/decode-stored.ts";
import { type DiskChange, readChange } from "../../read/wire/stored.ts";
import { nameOf } from "../../violations/wire/logs.ts";
import { votersText } from "../../violations/wire/members.ts";

/** It follows "n1 stored", as in "term 5 and a vote for n2". */
export function describeWrite(changes: readonly DiskChange[]): string {
  const parts = changes.flatMap(listParts).filter((it) => typeof it === "string");
  return parts.length === 0 ? "nothing" : joined(parts);
}

/** The same for the field `stored` of a line. @throws FormatError */
export function describeLoggedWrite(stored: unknown, servers: readonly string[]): string {
  return describeWrite(decodeStored(STORES)(stored, servers).map(readChange));
}

function listParts(change: DiskChange): (string | false | undefined)[] {
  const { term, vote, voteTerm, snapshot, snapshotTerm = 0, configuration } = change;
  return [
    change.unlogged && "perhaps more than its lines show",
    term !== undefined && `term ${term}`,
    vote !== undefined && (vote === "" ? "no vote" : `a vote for ${vote}`),
    voteTerm !== undefined && `term ${voteTerm} for its vote`,
    snapshot !== undefined && `a snapshot up to ${nameOf({ index: snapshot, term: snapshotTerm })}`,
    describeDeletion(change),
    describeEntries(change),
    configuration && `the voters ${votersText(configuration)}`,
  ];
}

function describeDeletion({ deleteFrom, deleteTo }: DiskChange): string | false {
  const from = deleteFrom === undefined ? "" : ` from ${deleteFrom}`;
  const to = deleteTo === undefined ? "" : ` up to ${deleteTo}`;
  return from + to !== "" && `a deletion of the entries${from}${to}`;
}

function describeEntries({ first = 0, terms = [] }: DiskChange): string | undefined {
  const term = terms.at(-1);
  if (term === undefined) return undefined;
  const last = nameOf({ index: first + terms.length - 1, term });
  return terms.length === 1 ? last : `entry ${first} up to ${last}`;
}
