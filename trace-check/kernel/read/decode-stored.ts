/** The form of the lines `stored` of a wire trace, and of the header's `stores`. */

import * as form from "./forms.ts";
import { count, type Form, malformed } from "./forms.ts";
import { isObject, toList } from "./json.ts";

/** The kinds of writes that a header may declare. */
export const STORES = ["term", "vote", "entries", "snapshots"] as const;

export type Store = (typeof STORES)[number];

const storeList = form.listOf(
  "the kinds of writes",
  form.oneOf(STORES, "a kind of writes", `Write some of ${STORES.join(", ")}`),
);

/** A value without any of these words is a field of the user's own. */
export const decodeStores: Form<readonly Store[] | undefined> = (value) =>
  Array.isArray(value) && STORES.some((it) => value.includes(it)) ? storeList(value) : undefined;

/** Nobody is null, "", -1, or 0 if no server has that name. The result is then "". */
const vote: Form<string> = (value, servers) => {
  const isNobody = value === "" || value === -1 || (value === 0 && !servers?.includes("0"));
  return isNobody ? "" : form.server(value, servers);
};

const FIELDS = {
  term: count,
  vote,
  voteTerm: count,
  deleteFrom: count,
  deleteTo: form.index,
  first: count,
  terms: form.listOf("the terms", count),
  snapshot: form.index,
  snapshotTerm: form.termAtIndex,
  configuration: form.anything,
  unlogged: form.boolean,
};

/** A part of one atomic write. It deletes before it appends. */
export type StoredChange = form.Formed<typeof FIELDS>;

type Field = keyof typeof FIELDS;

const STORE_OF: Partial<Record<Field, Store>> = {
  term: "term",
  vote: "vote",
  voteTerm: "vote",
  deleteFrom: "entries",
  deleteTo: "entries",
  terms: "entries",
  snapshot: "snapshots",
};

const PAIRS = [
  ["first", "terms"],
  ["terms", "first"],
  ["snapshot", "snapshotTerm"],
  ["snapshotTerm", "snapshot"],
] as const;

const fields = form.objectOf("a write", FIELDS);

/** A misspelled field would look like a write that is missing. So each field must be known. */
function decodeChange(
  value: unknown,
  stores: readonly Store[],
  servers?: readonly string[],
): StoredChange {
  const hasNullVote = isObject(value) && value.vote === null;
  const change = fields(hasNullVote ? { ...value, vote: "" } : value, servers);
  for (const name of Object.keys(change) as Field[]) {
    if (!Object.hasOwn(FIELDS, name))
      malformed(name, "a write has no such field", `Use ${Object.keys(FIELDS).join(", ")}`);
    const store = STORE_OF[name];
    if (store !== undefined && change[name] !== undefined && !stores.includes(store))
      malformed(name, `the header's "stores" lacks "${store}"`, "Add it, and log each such write");
  }
  for (const [one, other] of PAIRS)
    if (change[one] !== undefined && change[other] === undefined)
      malformed(other, "the field is missing", `Write it beside ${one}`);
  return change;
}

/** One change or a list of them. The result is always a list. */
export const decodeStored =
  (stores: readonly Store[]): Form<readonly StoredChange[]> =>
  (value, servers) =>
    toList(form.oneOrMany((it) => decodeChange(it, stores, servers))(value));
