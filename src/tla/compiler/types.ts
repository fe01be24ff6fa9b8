/**
 * Static types. A type is never a guess, because code that relies on it omits the runtime's checks.
 */

export type Type =
  /** "nothing" is the type of the elements of `{}` and `<<>>`. */
  | ("unknown" | "nothing" | "boolean" | "number" | "string")
  /**
   * A "server" is an element of the constant Server, and has the type `of`. "byServer" is
   * [Server -> of]. For a "function", only the type of its values is known.
   */
  | { readonly kind: Kind; readonly of: Type }
  | RecordType;

type Kind = "set" | "sequence" | "server" | "byServer" | "function";

export interface RecordType {
  readonly kind: "record";
  /** Sorted by name, as the values of a record are. */
  readonly fields: readonly (readonly [name: string, type: Type])[];
  /** Whether each such record has all these fields. Otherwise it has some of them. */
  readonly isExact: boolean;
}

/** The kind of a type that has parts, or else the type itself. */
export function kindOf(type: Type): string {
  return typeof type === "string" ? type : type.kind;
}

/** The type of the parts of a value of this kind; "unknown" if it may be of another kind. */
export function partOf(kind: Kind, type: Type): Type {
  if (type === "nothing") return type;
  return typeof type !== "string" && type.kind === kind ? type.of : "unknown";
}

/** The type of the records with exactly these fields. */
export function recordType(fields: RecordType["fields"]): RecordType {
  const sorted = fields.toSorted(([one], [other]) => (one < other ? -1 : 1));
  return { kind: "record", fields: sorted, isExact: true };
}

/** The type of a field, and its index if that is the same in all records of the type. */
export function fieldOf(
  type: Type,
  name: string,
): { readonly type: Type; readonly index: number | null } {
  if (typeof type === "string" || type.kind !== "record") return { type: "unknown", index: null };
  const place = type.fields.findIndex(([each]) => each === name);
  const isSure = type.isExact && place >= 0;
  return { type: type.fields[place]?.[1] ?? "unknown", index: isSure ? place : null };
}

/** "boolean", "number" or "string" if JavaScript compares such values with `===`; else null. */
export function primitiveOf(type: Type): Type | null {
  const plain = kindOf(type) === "server" ? partOf("server", type) : type;
  return plain === "boolean" || plain === "number" || plain === "string" ? plain : null;
}

/** A text that only equal types share. */
export function showType(type: Type): string {
  if (typeof type === "string") return type;
  if (type.kind !== "record") return `${type.kind}(${showType(type.of)})`;
  const fields = type.fields.map(([name, each]) => `${name}: ${showType(each)}`);
  return `[${fields.join(", ")}${type.isExact ? "" : ", or fewer"}]`;
}

/** The narrowest type that has the values of all these. */
export function join(...types: readonly Type[]): Type {
  return types.reduce(joinTwo, "nothing");
}

/**
 * `join` of two types. Types of different kinds give "unknown", unless JavaScript has one primitive
 * for both.
 */
function joinTwo(a: Type, b: Type): Type {
  if (a === "nothing" || a === b) return b;
  if (b === "nothing") return a;
  if (typeof a === "string" || typeof b === "string" || a.kind !== b.kind)
    // For example, a server that is a string and any other string give "string".
    return (primitiveOf(a) === primitiveOf(b) ? primitiveOf(a) : null) ?? "unknown";
  if (a.kind === "record") return joinRecords(a, b as RecordType);
  return { kind: a.kind, of: joinTwo(a.of, partOf(a.kind, b)) };
}

/** A record with the fields of both. It is exact only if both have just those fields. */
function joinRecords(a: RecordType, b: RecordType): Type {
  const fields = new Map(a.fields);
  for (const [name, type] of b.fields)
    fields.set(name, joinTwo(fields.get(name) ?? "nothing", type));
  const isExact = [a, b].every((each) => each.isExact && each.fields.length === fields.size);
  return { ...recordType([...fields]), isExact };
}

/** Whether each value of `type` is one of `declared`. */
export function fits(type: Type, declared: Type): boolean {
  return showType(join(type, declared)) === showType(declared);
}

/**
 * The parts of `type` that are unknown where `declared` has a primitive, each with its path and that
 * primitive. Null if `type` would not fit even with those.
 */
export function listOpenParts(type: Type, declared: Type): [path: string[], Type][] | null {
  const open: [string[], Type][] = [];
  const fill = (part: Type, wanted: Type, path: string[]): Type => {
    if (part === "unknown" && primitiveOf(wanted) === wanted) {
      open.push([path, wanted]);
      return wanted;
    }
    if (typeof part === "string") return part;
    if (part.kind !== "record") {
      const step = part.kind === "set" ? "{}" : "*";
      return { ...part, of: fill(part.of, partOf(part.kind, wanted), [...path, step]) };
    }
    const fields = part.fields.map(
      ([name, each]) => [name, fill(each, fieldOf(wanted, name).type, [...path, name])] as const,
    );
    return { ...part, fields };
  };
  return fits(fill(type, declared, []), declared) ? open : null;
}
