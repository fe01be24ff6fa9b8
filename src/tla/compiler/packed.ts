/**
 * Packs many parsed specs into one text, so that they can be committed and run without Java. Models
 * of one specification share nearly everything, and what they share is stored once.
 */
import { standardOperator } from "./operators.ts";
import type { Declaration, Definition, Id, Parameter, SpecTree } from "./tree.ts";

/**
 * A number or null is stored as it is. An object or a list becomes the index of its form, followed
 * by the values for the nulls of that form.
 */
type Packed = number | null | readonly Packed[];

/**
 * The fields of an object, in order. Strings and booleans are kept, and all other values are null.
 */
type Form = Readonly<Record<string, string | boolean | null>>;

export interface PackedSpecs {
  /** Form 0 stands for a list. */
  readonly forms: readonly Form[];
  /**
   * Definitions, declarations and parameters, by id. Each is a JSON text, because few of them are
   * read.
   */
  readonly entries: readonly string[];
  /** By the name of the root module, as JSON. */
  readonly specs: Readonly<Record<string, string>>;
}

/** The fields with plain numbers. A number in any other field is an id. */
const NUMBER_FIELDS: ReadonlySet<string> = new Set(["line", "column", "value", "arity"]);

/** Packs specs, each by the name of its root module. */
export function pack(trees: readonly SpecTree[]): PackedSpecs {
  const forms = new Map([["{}", 0]]);
  // Two entries are merged if they are equal and refer to merged entries. This is partition
  // refinement: at first all ids are equal, and each round splits them further until none splits.
  let ids = trees.map(() => new Map<Id, number>());
  for (let before = -1; ; ) {
    const entries = new Map<string, number>();
    const specs: Record<string, string> = {};
    ids = trees.map(({ definitions, declarations, parameters, ...root }, i) => {
      const newIds = new Map<Id, number>();
      // Gives the id of the last round. A new key also extends the loop below.
      const idOf = (id: Id): number => {
        if (!newIds.has(id)) newIds.set(id, 0);
        return ids[i]?.get(id) ?? 0;
      };
      specs[root.rootModule] = JSON.stringify(packValue(root, "", forms, idOf));
      for (const id of newIds.keys()) {
        const entry = definitions.get(id) ?? declarations.get(id) ?? parameters.get(id);
        if (entry === undefined) throw new RangeError(`${root.rootModule} has no entry ${id}`);
        const { id: _, ...content } = "body" in entry ? withoutStandardBody(entry) : entry;
        const text = JSON.stringify(packValue(content, "", forms, idOf));
        newIds.set(id, intern(entries, text));
      }
      return newIds;
    });
    // No entry was split in this round. So the ids of the last round, which the texts use, are
    // final.
    if (entries.size === before) {
      const parsedForms = [...forms.keys()].map((form): Form => JSON.parse(form));
      return { forms: parsedForms, entries: [...entries.keys()], specs };
    }
    before = entries.size;
  }
}

/**
 * Packs one value of a tree. `field` is the name under which it stands, and says whether a number
 * is an id.
 */
function packValue(
  value: unknown,
  field: string,
  forms: Map<string, number>,
  idOf: (id: Id) => number,
): Packed {
  if (typeof value === "number") return NUMBER_FIELDS.has(field) ? value : idOf(value);
  if (typeof value !== "object" || value === null) return null;
  if (Array.isArray(value)) return [0, ...value.map((each) => packValue(each, field, forms, idOf))];
  const form = Object.entries(value).map(([name, each]) => {
    return [name, typeof each === "string" || typeof each === "boolean" ? each : null] as const;
  });
  // The form holds the strings and booleans. The other fields follow it, in order.
  const rest = Object.entries(value).filter((_, i) => form[i]?.[1] === null);
  return [
    intern(forms, JSON.stringify(Object.fromEntries(form))),
    ...rest.map(([name, each]) => packValue(each, name, forms, idOf)),
  ];
}

/** The index of a text in the table. A new text is added. */
function intern(texts: Map<string, number>, text: string): number {
  const index = texts.get(text) ?? texts.size;
  texts.set(text, index);
  return index;
}

/** The runtime implements the standard operators, so their bodies are not needed. */
function withoutStandardBody(definition: Definition): Definition {
  if (standardOperator(definition) === null) return definition;
  const { place } = definition;
  return { ...definition, body: { kind: "unsupported", place, what: "a standard operator" } };
}

/** The spec with this root module; null where there is none. */
export function unpack(
  { forms, entries, specs }: PackedSpecs,
  rootModule: string,
): SpecTree | null {
  const usedIds = new Set<Id>();
  // biome-ignore lint/suspicious/noExplicitAny: it is what `packValue` was given, a part of a tree.
  const unpacked = (value: Packed | undefined, field = ""): any => {
    if (typeof value === "number" && !NUMBER_FIELDS.has(field)) usedIds.add(value);
    if (typeof value !== "object" || value === null) return value;
    // Form 0 is a list. Its elements stand under the field of the list, which says if they are ids.
    if (value[0] === 0) return value.slice(1).map((each) => unpacked(each, field));
    const object: Record<string, unknown> = { ...forms[Number(value[0])] };
    // The values after the form's index fill the nulls of the form, in order.
    let next = 1;
    for (const name in object)
      if (object[name] === null) object[name] = unpacked(value[next++], name);
    return object;
  };
  const spec = specs[rootModule];
  if (spec === undefined) return null;
  const root = unpacked(JSON.parse(spec));
  const definitions = new Map<Id, Definition>();
  const declarations = new Map<Id, Declaration>();
  const parameters = new Map<Id, Parameter>();
  // Unpacking an entry adds the ids that it uses, and the loop visits those too.
  for (const id of usedIds) {
    const entry = { id, ...unpacked(JSON.parse(entries[id] ?? "null")) };
    // An entry does not say what it is. Only a definition has a body, and only a declaration a
    // kind.
    if ("body" in entry) definitions.set(id, entry);
    else if ("kind" in entry) declarations.set(id, entry);
    else parameters.set(id, entry);
  }
  return { ...root, definitions, declarations, parameters };
}
