/** Recognises the objects of a library in `libraries.ts`, and writes its entries as a trace spells them. */
import { isKind, listFields } from "../../kernel/read/canonical.ts";
import type { Fields } from "../../kernel/read/json.ts";
import { parsePath, readPath, writePath } from "../../kernel/read/notation.ts";
import { fieldNamed, normalizeName } from "../lenient/spelling.ts";
import type { Library, Row } from "./libraries.ts";

/** An entry of a library, with its path as one object spells it. */
interface Respelled {
  readonly text: string;
  /** If it is there, the entry is only for messages that have this field. */
  readonly tag: string | undefined;
  readonly field: string;
  /** The first name of its path. */
  readonly key: string;
  readonly isNested: boolean;
  readonly value: unknown;
  readonly isOptional: boolean;
}

interface FoundRow {
  readonly kind: Row[1];
  readonly entries: readonly Respelled[];
}

export class LibraryNames {
  /** The libraries whose names were read. */
  readonly used = new Set<Library>();
  /** Whether one of those names is in a state. */
  readsState = false;
  readonly #libraries: readonly Library[];

  constructor(libraries: readonly Library[]) {
    this.#libraries = libraries;
  }

  /** The row that fits an object. @param known its kind or place, if that is known */
  findRow(object: Fields, type: string, known?: string): FoundRow | undefined {
    for (const library of this.#libraries) {
      for (const [, kind, texts = ""] of library.rows.filter((row) => isRowFor(row, type, known))) {
        const entries = splitWords(texts).map((text) => respell(text, object));
        if (!this.#isOfLibrary(library, type, entries, object)) continue;

        this.used.add(library);
        this.readsState ||= kind === "state";
        return { kind, entries: [...entries, ...listIgnored(library, { kind, entries }, object)] };
      }
    }
    return undefined;
  }

  /** Entries have common names, so only the messages can show whose they are. */
  spellEntry(entry: Fields): readonly string[] {
    // An empty entry may leave out its data. Go writes that name with a capital, as it does Term.
    const whole = { ...entry, ...("Term" in entry ? { Data: 0, Cmd: 0 } : { data: 0, cmd: 0 }) };

    return [...this.used].flatMap(({ entries: [fields, texts] = ["", ""] }) => {
      const names = splitWords(`term index configuration ${fields}`).map(normalizeName);
      const isOwn = Object.keys(entry).every((key) => names.includes(normalizeName(key)));
      return isOwn ? splitWords(texts).map((it) => `entry.${respell(it, whole).text}`) : [];
    });
  }

  #isOfLibrary(
    library: Library,
    type: string,
    entries: readonly Respelled[],
    object: Fields,
  ): boolean {
    const { signs = "", signsOfNumbers } = library;
    const has = (name: string) => fieldNamed(object, normalizeName(name)) !== undefined;

    // Its logger has given it the format's names already.
    const isRenamed = ({ field, key }: Respelled) =>
      (has(field) && normalizeName(field) !== normalizeName(key)) ||
      (field === "voteGranted" && has("granted"));
    if (entries.some(isRenamed)) return false;
    if (/^\d+$/.test(type) && signsOfNumbers) return splitWords(signsOfNumbers).every(has);

    const isExpected = signs !== "" && this.used.has(library) && type.startsWith("Msg");
    if (isExpected || splitWords(signs).some(has)) return true;

    const isWhole = entries.every(({ value, isOptional }) => value !== undefined || isOptional);
    return isWhole && entries.some(({ value }) => value !== null);
  }
}

const splitWords = (text: string): readonly string[] => text.match(/\S+/g) ?? [];

function isRowFor([types, kind]: Row, type: string, known: string | undefined): boolean {
  if (types === "") return known === kind;
  return (
    (known ?? kind) === kind && splitWords(types).map(normalizeName).includes(normalizeName(type))
  );
}

/** The entries that ignore the library's further fields in this object. */
function listIgnored(
  library: Library,
  { kind, entries }: FoundRow,
  object: Fields,
): readonly Respelled[] {
  if (entries.length === 0) return [];
  const own = isKind(kind) ? listFields("message", kind) : listFields(kind);

  const isReadWhole = (key: string) => entries.some((it) => it.key === key && !it.isNested);
  const isContent = (key: string) => kind === "entry" && key !== entries[0]?.key;
  return splitWords(library.ignored)
    .filter((name) => !own.includes(name))
    .map((name) => respell(`ignore=${name}`, object))
    .filter(({ key, value }) => value !== undefined && !isReadWhole(key) && !isContent(key));
}

/** Parses an entry of the table, and finds its path in an object. */
function respell(entry: string, object: Fields): Respelled {
  const [, tag, field = "", not, names = "", ending, optional] =
    /^(?:(\w+)\/)?([\w.]+)=(!?)([\w.]+)(.*?)(\?)?$/.exec(entry) ?? [];

  const path: string[] = [];
  for (const name of parsePath(names)) {
    const keys = Object.keys(readPath(object, path) ?? {});
    path.push(keys.find((key) => normalizeName(key) === normalizeName(name)) ?? name);
  }

  return {
    text: `${field}=${not}${writePath(path)}${ending}`,
    tag,
    field,
    key: `${path[0]}`,
    isNested: path.length > 1,
    value: readPath(object, path),
    isOptional: optional !== undefined,
  };
}
